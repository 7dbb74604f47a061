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
# is_told_its_limit ROLE: a node that refuses for a connection limit counts as a node of the local cluster that answers.
is_told_its_limit() {
    [[ $("$BIN/rusty-db-cli" --dir "$DIR" -U "$1" -c 'SELECT 1' 2>&1) == *'CONNECTION LIMIT'* ]] || fail "the limit of $1 with --dir"
}
fails 'Give --user .* log in.$' -U nobody
fails 'Leave --database out' -d 'role "HINT:'
fails 'auth. rules' -U barred
fails PGPASSWORD -U guarded
PGPASSWORD=wrong fails PGPASSWORD -U guarded
fails 'CONNECTION LIMIT' -U limited
is_told_its_limit limited
must "$P" "CREATE ROLE plain LOGIN; ALTER DATABASE postgres CONNECTION LIMIT 0"
fails 'CONNECTION LIMIT' -U plain
is_told_its_limit plain
PGSSLMODE=require fails PGSSLMODE
fails listen_port --port $((P + 1000))
fails 'Start the server' --port $((P + 4))

# answers_once FIELD...: what the tool says to a server whose first answer is 57P03 with these fields, and its next one 3D000.
answers_once() {
    python3 - "$BIN/rusty-db-cli" "$@" <<'PYTHON' 2>&1
import socket, subprocess, sys, threading
server = socket.create_server(('127.0.0.1', 0))
def serve():
    for fields in (['C57P03', 'Mfirst', *sys.argv[2:]], ['C3D000', 'Msecond']):
        with server.accept()[0] as client:
            client.recv(4096)
            body = '\0'.join(['SFATAL', *fields, '\0']).encode()
            client.sendall(b'E' + (len(body) + 4).to_bytes(4, 'big') + body)
threading.Thread(target=serve, daemon=True).start()
subprocess.run([sys.argv[1], '--port', str(server.getsockname()[1]), '-c', 'SELECT 1'], env={'PGSSLMODE': 'disable'}, timeout=60)
PYTHON
}
[[ $(answers_once) == *second* ]] || fail "a node that is not ready was not waited for"
[[ $(answers_once 'HRenew the certificate.' RProcessStartupPacket) == *second* ]] || fail "a node that starts up was not waited for"
[[ $(answers_once 'HConnect to another node.') == *first* ]] || fail "a node that is out of service was waited for"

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
