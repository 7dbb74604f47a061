#!/usr/bin/env bash
# stop_drains_test.sh: a replica that gets SIGTERM lets an open transaction commit, starts no other one, and answers
# a COMMIT that outlasts the drain. It tells 57P03 to a client that connected before the stop and says who it is only
# when the port is closed.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); CREATE TABLE slow ();
    CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER waits AFTER INSERT ON slow INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f()"
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
port=$(port_of "$replica")
open_session 1 "$port"
open_session 2 "$port"
expect 1 "BEGIN; INSERT INTO t VALUES (1)" "BEGIN; INSERT 0 1"
ask 2 "SELECT 1"
open_session 3 "$port"
open_session 4 "$(port_of "$primary")"
ask 4 "SELECT pg_advisory_lock(1)"
expect 3 "BEGIN; INSERT INTO slow DEFAULT VALUES" "BEGIN; INSERT 0 1"
send 3 "COMMIT"
wait_for 30 sessions_are "$(port_of "$primary")" 1 "query = 'COMMIT;'"

python3 - "$port" >"$WORK/late" <<'PYTHON' &
import socket, struct, sys, time
address = ("127.0.0.1", int(sys.argv[1]))
early = socket.create_connection(address, timeout=60)
print("connected", flush=True)
try:
    while True:
        socket.create_connection(address, timeout=60).close()
        time.sleep(0.01)
except OSError:
    body = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
    early.sendall(struct.pack("!I", len(body) + 4) + body)
    print(early.recv(1000))
PYTHON
late=$!
HELPERS+=("$late")
wait_for 30 test -s "$WORK/late"

kill -TERM "$(node_pid "$replica")"
refuses() { [[ $(sql "$port" "SELECT 1" 2>&1) == *"shutting down"* ]]; }
wait_for 30 refuses
send 2 "INSERT INTO t VALUES (2)"
ask 1 "INSERT INTO t VALUES (3); COMMIT"
drain_has_ended() { grep -q "transactions still run" "$DIR/$replica/logs/rustydb.log"; }
drain_has_ended || # only on a machine that has stood still for seconds
    equal "what is committed" "{1,3}" "$(must "$(port_of "$primary")" "SELECT array_agg(n ORDER BY n) FROM t")"
last_words 2
[[ $GOT == *"FATAL:  57P01: "* ]] || fail "a new transaction: $GOT"
wait_for 30 drain_has_ended
ask 4 "SELECT pg_advisory_unlock(1)"
answer 3
[[ $GOT == *COMMIT ]] || fail "the slow commit: $GOT" # psql may show the 57P01 behind it first
wait "$late"
grep -q 57P03 "$WORK/late" || fail "the late login: $(cat "$WORK/late")"
wait_for 30 stopped "$replica"
