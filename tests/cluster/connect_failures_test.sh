#!/usr/bin/env bash
# connect_failures_test.sh: a tool that cannot log in prints libpq's message and the hint for its cause, whatever words the
# message has. A silent host of a list is given up after five seconds, and the next one is tried.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
up 1
must "$P" "CREATE ROLE guarded LOGIN PASSWORD 'right'; CREATE ROLE limited LOGIN CONNECTION LIMIT 0"
(umask 077 && echo "the secret of this test cluster" >"$WORK/secret")
RUSTYDB_CLUSTERING_SECRET_FILE=$WORK/secret restart_with n1 auth 'rules = ["host all guarded all scram-sha-256", "host all barred all reject", "host all all all trust"]'

# fails HINT [ARGUMENT...]: the message is that of psql, and there is one hint.
fails() {
    local said psql_said
    said=$(timeout 60 "$BIN/rusty-db-cli" --port "$P" "${@:2}" -c 'SELECT 1' 2>&1) && fail "${*:2}: it connected"
    psql_said=$(PGCONNECT_TIMEOUT=5 timeout 60 psql -w --port "$P" "${@:2}" -c 'SELECT 1' 2>&1)
    equal "the message for ${*:2}" "$(grep -v '^HINT:' <<<"${psql_said#psql: error: }")" "$(grep -v '^HINT:' <<<"$said")"
    [ "$(grep -c '^HINT:' <<<"$said")" = 1 ] && grep -q "^HINT: .*$1" <<<"$said" || fail "${*:2}: expected \"$1\", got \"$said\""
}
fails 'Give --user' -U nobody
fails 'Leave --database out' -d 'role "HINT:'
fails 'auth. rules' -U barred
fails PGPASSWORD -U guarded
PGPASSWORD=wrong fails PGPASSWORD -U guarded
fails max_connections -U limited
PGSSLMODE=require fails PGSSLMODE
fails listen_port --port $((P + 1000))
fails 'Start the server' --port $((P + 4))

# The first port takes connections and is silent. The queue of the second is full, so it does not even take them.
python3 -c "import socket, time
kept = [socket.create_server(('127.0.0.1', $((P + 2)))), socket.create_server(('127.0.0.1', $((P + 3))), backlog=0)]
kept.append(socket.create_connection(('127.0.0.1', $((P + 3)))))
open('$WORK/listening', 'w')
time.sleep(600)" &
HELPERS+=($!)
disown
wait_for 30 test -e "$WORK/listening"
fails listen_port --port $((P + 2)) &
waits=($!)
fails listen_port --port $((P + 3)) &
waits+=($!)
PGHOST=127.0.0.1,127.0.0.1,127.0.0.1,127.0.0.1 PGPORT=$((P + 4)),$((P + 3)),$((P + 2)),$P RUSTYDB_DIR='' \
    timeout 60 "$BIN/rusty-db-cli" -c 'SELECT 1' >/dev/null || fail "the host behind silent ones"
wait "${waits[@]}"
