#!/usr/bin/env bash
# open_files_test.sh: a low limit of open files, and more silent connections than it allows: the node
# keeps descriptors for its own files, begins new log segments, and is not marked as damaged.
# It reports the number of connections that it really admits, and lets an operator in when it is full.
source "$(dirname "$0")/lib.sh"
ulimit -n 512
up 1
must "$P" "ALTER SYSTEM SET max_connections = 400" 2>/dev/null
restart_with n1 wal 'max_segment_mb = 8' 'keep_mb = 64'
grep -q 'the limit of open files allows' "$DIR/n1/logs/rustydb.log" || fail "the low limit is not in the log"
limit=$(must "$P" "SHOW max_connections")
[ "$limit" -lt 128 ] || fail "max_connections is shown as $limit"
equal "the metric" "$limit" "$(must "$P" "SELECT value FROM v_metrics WHERE name = 'max_connections'")"
equal "the key in force" "$limit" "$(must "$P" "SELECT value FROM v_configuration WHERE name = 'max_connections'")"
names_limit() { [[ $(cluster status) == *"max_connections is $limit on n1; raise the limit of open files"* ]]; }
wait_for 30 names_limit
python3 - "$P" "$limit" "$BIN/rusty-db-cluster" <<'PY' || fail "a node that is full"
import socket, struct, subprocess, sys, time
port, limit, program = sys.argv[1:]
def log_in():
    link = socket.create_connection(("127.0.0.1", int(port)), 30)
    link.sendall(struct.pack("!II", 8, 80877103))
    assert link.recv(1) == b"N", "SSLRequest is not answered"
    body = struct.pack("!I", 196608) + b"user\0postgres\0\0"
    link.sendall(struct.pack("!I", len(body) + 4) + body)
    said = b""
    while not said.endswith(b"Z\0\0\0\5I") and (more := link.recv(4096)):
        said += more
    return None if b"C53300" in said else link
held, end = [], time.monotonic() + 30
while len(held) < int(limit):  # an earlier session may not have ended yet
    assert time.monotonic() < end, len(held)
    held += filter(None, [log_in()])
assert log_in() is None, "one client too many is admitted"
subprocess.run([program, "status", "--port", port], check=True, stdout=subprocess.DEVNULL)
PY
wait_for 30 sessions_are "$P" 1 "backend_type = 'client backend'"
open_session 1 "$P"
expect 1 "CREATE TABLE t (a text)" "CREATE TABLE"
python3 "$ROOT/tests/cluster/hostile_client.py" silent "$P" 600 60 >"$WORK/silent" 2>&1 &
HELPERS+=($!)
wait_for 30 grep -q . "$WORK/silent"
for ((i = 0; i < 10; i++)); do
    expect 1 "INSERT INTO t SELECT repeat('x', 1000) FROM generate_series(1, 4000)" "INSERT 0 4000"
done
[ ! -e "$DIR/n1/data/raft/damaged" ] || fail "marked as damaged"
