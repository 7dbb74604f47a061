#!/usr/bin/env bash
# advisory_locks_test.sh: an advisory lock that was taken through one node counts on all of them, goes with its
# session, and a deadlock is found. After a failover a session has its locks again, unless
# another one has held them in between, on either primary. So has a transaction. A session does not outlive a lock that its
# router has not heard of.
source "$(dirname "$0")/lib.sh"

ask() { timeout 60 psql -XAtq -p "$@" 2>&1; }
try="SELECT pg_try_advisory_xact_lock_shared(7)"
is_free() { [ "$(ask "$P" -c "$try")" = t ]; }
is_taken() { [ "$(ask "$P" -c "$try")" = f ]; }
until_file() { echo "\\! for i in \$(seq 500); do [ -e $WORK/$1 ] && break; sleep 0.1; done"; }

up 3
for holder in $(all_ports); do
    for port in $(all_ports); do
        equal "held through $holder, asked through $port" "t f" \
            "$(ask "$holder" -c "SELECT pg_try_advisory_lock(7)" -c "\\! psql -XAtq -p $port -c '$try'" | xargs)"
        wait_for 30 is_free
    done
done

ask "$P" -c "SELECT pg_advisory_lock(7)" -c "$(until_file both)" -c "SELECT pg_advisory_lock(8)" >"$WORK/first" &
wait_for 30 is_taken
ask "$P" -c "SELECT pg_advisory_lock(8)" -c "\\! touch $WORK/both" -c "SELECT pg_advisory_lock(7)" >"$WORK/second"
wait $!
equal "deadlocks" 1 "$(cat "$WORK/first" "$WORK/second" | grep -c 'deadlock detected')"
wait_for 30 is_free

nodes=$(for name in $(node_names); do echo "$name $(port_of "$name") $(node_pid "$name")"; done)
PYTHONPATH=$ROOT/tests/cluster python3 -B - "$(primary_name)" "$nodes" <<'PY' || fail "see above"
import os, pathlib, signal, sys, time
from conversations_client import encode
from protocol_client import Client
NODES = sorted((name != sys.argv[1], int(port), int(pid)) for name, port, pid in map(str.split, sys.argv[2].splitlines()))
(_, PRIMARY, PID), *REPLICAS = NODES
def expect(client, text, wanted):
    said = client.query(text)
    assert said == wanted, f"{text}: {said}"
def until(client, text, wanted):
    end = time.monotonic() + 60
    while client.query(text) != wanted:
        assert time.monotonic() < end, text
        time.sleep(0.05)
def holder(port, key, more=""):
    client = Client(port)
    assert "ERROR" not in client.query(f"SELECT pg_advisory_lock({key}); {more}")
    return client
def takes(key):
    return f"SELECT pg_try_advisory_xact_lock({key})"
YES, NO, ENDS = "t SELECT 1 I", "f SELECT 1 I", "FATAL 57P01 end"
other = Client(PRIMARY)
other.query("""CREATE TABLE t (k int); CREATE TABLE locked ();
    CREATE PROCEDURE leaves(k int) LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_unlock(k); LOCK locked; END'""")

# The primary ends the sessions of a silent node, and gives their locks to others.
silent, silent_block, retries = holder(REPLICAS[0][1], 1), Client(REPLICAS[0][1]), holder(REPLICAS[1][1], 4)
silent_block.query("BEGIN; SELECT pg_advisory_xact_lock(3)")
os.kill(REPLICAS[0][2], signal.SIGSTOP)
try:
    until(other, takes(1), YES)
    until(other, takes(3), YES)
finally:
    os.kill(REPLICAS[0][2], signal.SIGCONT)
until(Client(REPLICAS[0][1]), takes(1), YES)

# The forfeit of a transaction that has failed harms neither its session nor the next transaction.
expect(retries, "BEGIN; SELECT pg_advisory_xact_lock(5); SELECT 1 / count(*) FROM t", "BEGIN  SELECT 1 ERROR 22012 E")
expect(other, takes(5), YES)
retries.query("ROLLBACK")
retries.query("BEGIN; SELECT pg_advisory_xact_lock(5)")

blocker, groups = Client(PRIMARY), []
blocker.query("BEGIN; LOCK locked")
for k, (_, port, _) in zip((10, 20), REPLICAS):
    idle = holder(port, k, f"SELECT pg_advisory_lock({k}), pg_advisory_lock_shared(0)")
    overtaken, migrates, calls, unlocks = (holder(port, k + i) for i in range(1, 5))
    overtaken.query("BEGIN; INSERT INTO t SELECT 1 WHERE false")  # Else its node would claim its lock at once.
    migrates.query(f"BEGIN; CREATE TABLE t{k} ()")
    for client, text in ((migrates, "LOCK locked IN SHARE MODE"), (calls, f"CALL leaves({k + 3})"),
                         (unlocks, f"SELECT pg_advisory_unlock({k + 4}); LOCK locked")):
        client.send("Q", text.encode() + b"\0")
    until(other, takes(k + 3), YES)
    until(other, takes(k + 4), YES)
    groups.append((k, idle, overtaken, migrates, calls, unlocks))
fetches = Client(REPLICAS[0][1])  # It has a row that tells of its lock, and its portal has more.
for kind, body in (("P", b"\0SELECT pg_try_advisory_lock(2) FROM generate_series(1, 2)" + bytes(3)), ("B", bytes(8)),
                   ("E", bytes(4) + b"\1"), ("H", b"")):
    fetches.send(kind, body)
while fetches.message()[0] != "s":
    pass
streams = Client(REPLICAS[0][1], options="-c rustydb.replay_limit=512kB")  # The same in the middle of a long answer.
streams.send("Q", b"""SELECT pg_try_advisory_lock(6), repeat('x', 100000), pg_sleep(i / 30 * 60)
                      FROM generate_series(1, 30) i\0""")
while streams.message()[0] != "D":
    pass
# These are lost on their way, and run again.
releases = [(holder(port, k, f"SELECT pg_advisory_lock({k + 1})"), k) for k, (_, port, _) in zip((30, 40), REPLICAS)]
watchers = [Client(port, options="-c rustydb.read_consistency=local") for _, port, _ in REPLICAS]
os.kill(PID, signal.SIGSTOP)
while any(stat.read_text().rpartition(") ")[2][0] != "T" for stat in pathlib.Path(f"/proc/{PID}/task").glob("*/stat")):
    time.sleep(0.01)
releases[0][0].socket.sendall(encode("Q SELECT pg_advisory_unlock(30)"))
releases[1][0].socket.sendall(b"".join(map(encode, ["P SELECT pg_advisory_unlock($1::bigint)", "B 40", "E", "S"])))
for watcher in watchers:
    until(watcher, "SELECT count(*) FROM pg_stat_activity WHERE query ~ '^SELECT pg_advisory_unlock.(30|.1::)'", "1 SELECT 1 I")
os.kill(PID, signal.SIGKILL)
other = Client(REPLICAS[1][1])
until(other, takes(0) + " FROM t", "SELECT 0 I")
for k, idle, overtaken, migrates, calls, unlocks in groups:
    expect(other, takes(k + 1), YES)
    expect(overtaken, "SELECT 1", ENDS)
    for client in (calls, unlocks):
        assert client.until_ready().endswith(ENDS)
    assert migrates.until_ready() == "LOCK TABLE T"
    expect(migrates, "COMMIT", "COMMIT I")
    expect(other, takes(k + 2), NO)
    for is_free in (NO, YES):
        expect(idle, f"SELECT pg_advisory_unlock({k})", YES)
        expect(other, takes(k), is_free)
    expect(other, takes(0), NO)
for client, k in releases:
    assert (said := client.until_ready()) == YES, said
    expect(other, takes(k), YES)
    expect(other, takes(k + 1), NO)
expect(silent, "SELECT 1", ENDS)
expect(silent_block, "SELECT 1", "ERROR 40001 E")
expect(retries, "SELECT pg_advisory_unlock(4)", "t SELECT 1 T")
expect(other, takes(5), NO)
assert (said := streams.until_ready()).endswith(ENDS) or streams.query("SELECT 1") == ENDS, said[-40:]
expect(other, takes(2), YES)
fetches.send("S")
assert (said := fetches.until_ready()).endswith(ENDS) or fetches.query("SELECT 1") == ENDS, said
PY
