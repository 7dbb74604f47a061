#!/usr/bin/env bash
# stop_while_accepting_test.sh [ROUNDS]: a node that is stopped (8 times) while connections keep coming
# ends in good order. The first lane accepts for all, so it may hand a connection to a lane that has
# ended already. A node that has fetched a checkpoint closes itself in the same way.
# No connection is reset, so libpq, which does not try its next host after a reset, always goes on to it.
source "$(dirname "$0")/lib.sh"
rounds=${1:-8}
up 1
node=$(node_names)
restart_with "$node" server "lanes = 40"
log=$DIR/$node/logs/rustydb.log

# Logs in until the port is closed, with a second host that nobody serves; says when it is under way.
connect_on() {
    python3 - "$P" "$WORK" <<'PYTHON'
import ctypes, itertools, sys
from concurrent.futures import ThreadPoolExecutor
pq = ctypes.CDLL("libpq.so.5")
pq.PQconnectdb.restype, pq.PQerrorMessage.restype = ctypes.c_void_p, ctypes.c_char_p

def log_in(_):
    for count in itertools.count():
        connection = ctypes.c_void_p(pq.PQconnectdb(f"host=127.0.0.1,{sys.argv[2]} port={sys.argv[1]}".encode()))
        error = pq.PQerrorMessage(connection).decode() if pq.PQstatus(connection) != 0 else ""
        pq.PQfinish(connection)
        assert error == "" or sys.argv[2] in error, error
        if "refused" in error:
            return
        if count == 20:
            print("under way", flush=True)

with ThreadPoolExecutor(8) as pool:
    list(pool.map(log_in, range(8)))
PYTHON
}

for ((round = 1; round <= rounds; round++)); do
    connect_on >"$WORK/connections" &
    connector=$!
    wait_for 30 test -s "$WORK/connections"
    cluster local stop "$node" >/dev/null || fail "round $round: stopping"
    wait $connector || fail "round $round: libpq has not tried its next host"
    rm "$WORK/connections"
    tail -n 1 "$log" | grep -q 'node: stopped$' || fail "round $round: the node did not stop in good order"
    up_again
done
