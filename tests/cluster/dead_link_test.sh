#!/usr/bin/env bash
# dead_link_test.sh: the network drops the packets of relayed sessions, while the members still hear
# each other. Both ends notice: a COMMIT in flight gets an answer, and the primary frees the locks.
# Not a stage of tests/run.sh: it needs nftables and a network namespace, which containers refuse.
if [ -z "${OWN_NETWORK:-}" ]; then
    OWN_NETWORK=1 exec unshare --map-root-user --net "$0"
fi
PATH=$PATH:/usr/sbin
ip link set lo up
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); INSERT INTO t VALUES (0)"
primary=$(primary_name)
port=$(port_of "$primary")
open_session 1 "$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")"
expect 1 "BEGIN" "BEGIN"
expect 1 "UPDATE t SET n = 1" "UPDATE 1"

link=$(ss -Htn state established dport "$port" | awk '{ sub(/.*:/, "", $3); print $3 }' | paste -sd,)
nft "table ip cut { chain in { type filter hook input priority 0; tcp sport { $link } drop; }; }" || fail "nft"
expect 1 "COMMIT" "COMMIT"
equal "the row" 3 "$(must "$port" "SET lock_timeout = '20s'; UPDATE t SET n = n + 2 RETURNING n")"
close_session 1
