#!/usr/bin/env bash
# relayed_session_test.sh: a session behaves the same through a replica as on the primary when it is
# cancelled, rolls settings back, idles in a block, or vanishes in the middle of a statement.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); INSERT INTO t VALUES (0)"
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
for name in "$primary" "$replica"; do
    python3 "$ROOT/tests/cluster/relayed_session_client.py" "$(port_of "$name")" || fail "through $name"
done

say "a role of the start-up that was dropped has only the rights of PUBLIC"
must "$(port_of "$replica")" "CREATE ROLE gone"
PGOPTIONS='-c role=gone' open_session 1 "$(port_of "$replica")"
expect 1 "SHOW role" "role; gone"
must "$P" "DROP ROLE gone"
expect 1 "INSERT INTO t VALUES (1)" 'ERROR:  42501: permission denied for table t'
close_session 1
