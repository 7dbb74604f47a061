#!/usr/bin/env bash
# stop_while_accepting_test.sh [ROUNDS]: a node that is stopped (8 times) while connections keep coming
# ends in good order. The first lane accepts for all, so it may hand a connection to a lane that has
# ended already. A node that has fetched a checkpoint closes itself in the same way.
source "$(dirname "$0")/lib.sh"
rounds=${1:-8}
up 1
node=$(node_names)
restart_with "$node" server "lanes = 16"
log=$DIR/$node/logs/rustydb.log

# Connects until the port is closed; says when it is under way.
connect_on() {
    python3 - "$P" <<'PYTHON'
import itertools, socket, sys
try:
    for count in itertools.count():
        socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=30).close()
        if count == 20:
            print("under way", flush=True)
except OSError:
    print("refused")
PYTHON
}

for ((round = 1; round <= rounds; round++)); do
    connect_on >"$WORK/connections" &
    connector=$!
    wait_for 30 test -s "$WORK/connections"
    cluster local stop "$node" >/dev/null || fail "round $round: stopping"
    wait $connector
    rm "$WORK/connections"
    tail -n 1 "$log" | grep -q 'node: stopped$' || fail "round $round: the node did not stop in good order"
    up_again
done
