#!/usr/bin/env bash
# relayed_session_test.sh: a session behaves the same through a replica as on the primary when it is
# cancelled, rolls settings back, idles in a block, or vanishes in the middle of a statement.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); INSERT INTO t VALUES (0)"
primary=$(primary_name)
for name in "$primary" "$(node_names | grep -vx "$primary" | head -n 1)"; do
    python3 "$ROOT/tests/cluster/relayed_session_client.py" "$(port_of "$name")" || fail "through $name"
done
