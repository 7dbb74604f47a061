#!/usr/bin/env bash
# cloned_node_test.sh: a copy of a member's home runs on another address and has called first. Status and logs say
# that it is not at the member's address. The member gets its place back, the logs name the copy, and a failover works.
source "$(dirname "$0")/access_lib.sh"
source "$(dirname "$0")/repair_lib.sh"
up 3
make_primary n1
must "$P" "CREATE TABLE t (n int)"
stop_node n2
cp -aL "$DIR/n2" "$DIR/copy"
"$BIN/rusty-db-server" --home "$DIR/copy" --host 127.0.0.2 >"$WORK/copy.out" 2>&1 &
copy=$!
HELPERS+=("$copy")
disown
calls_of_copy() { [ "$(ss -Htnp state established | grep -c "pid=$copy,")" -ge 2 ]; }
wait_for 30 calls_of_copy
logged n1 'node=n2 calls from=.* not reached at its address'
names_copy() { [[ $(cluster status) == *"n2 runs, but no member reaches it at "*"if it is a copy"* ]]; }
wait_for 30 names_copy
launch n2
for name in n1 n3; do logged $name 'turned away node=n2 .* it is a copy'; done
kill_node n1
wait_for 60 sql "$(port_of n3)" "INSERT INTO t VALUES (1)"
