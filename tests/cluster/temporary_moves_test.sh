#!/usr/bin/env bash
# temporary_moves_test.sh: temporary objects and cursors WITH HOLD follow their session at a switchover, through every node,
# also if the former primary stops. A session that cannot have them back is ended. SPDX-License-Identifier: Apache-2.0
source "$(dirname "$0")/lib.sh"
up 3
name_of_next() { node_names | grep -vx "$(primary_name)" | head -n 1; }
move_to() { cluster switchover --to "$1" "${@:2}" >/dev/null || fail "switchover to $1"; }
is_ended() {
    send "$1" "$2"
    last_words "$1"
    [[ $GOT == *"FATAL:  57P01"* ]] || fail "session $1 goes on: $GOT"
}
must "$P" "CREATE TYPE mood AS ENUM ('low', 'high'); CREATE TYPE pair AS (m mood, n int); CREATE TABLE kept (n int); CREATE ROLE guest;
    CREATE FUNCTION twice(int) RETURNS int LANGUAGE sql IMMUTABLE RETURN \$1 * 2" >/dev/null

say "all kinds of objects"
MAKE="CREATE TEMP TABLE t (id serial PRIMARY KEY, gone int, p pair, tags int[], body text CHECK (body <> ''));
    CREATE INDEX ON t (twice(id)); CREATE INDEX ON t USING gin (tags);
    INSERT INTO t (p, tags, body) SELECT ('low', i)::pair, ARRAY[i], (SELECT string_agg(md5((i * k)::text), '')
        FROM generate_series(1, i * i) k) FROM generate_series(1, 40) i;
    ALTER TABLE t DROP gone, ADD late text DEFAULT 'late'; DELETE FROM t WHERE id = 3;
    CREATE TEMP TABLE child (id int REFERENCES t ON DELETE CASCADE); CREATE TEMP VIEW v AS SELECT count(*) FROM t, kept;
    CREATE TEMP TABLE parts (n int) PARTITION BY LIST (n); CREATE TEMP TABLE rest PARTITION OF parts DEFAULT;
    CREATE TEMP TABLE brief (n int) ON COMMIT DELETE ROWS; INSERT INTO parts VALUES (5); CREATE POLICY few ON brief TO guest USING (n < 3);
    CREATE TEMP TABLE nested AS SELECT parts AS one, ARRAY[parts] AS list FROM parts; PREPARE typed (parts) AS SELECT (\$1).n;
    CREATE FUNCTION pg_temp.listed(parts, parts[]) RETURNS regtype LANGUAGE sql RETURN 'parts[]'::regtype;
    CREATE FUNCTION pg_temp.one() RETURNS int LANGUAGE sql AS 'SELECT 1'; PREPARE last AS SELECT max(id) FROM t;
    DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT i, i / 4.0 AS x, nullif(i % 2, 0) AS odd, ('high', i)::pair, ROW(i, 'low'::mood, ARRAY[ROW('r')]),
        i * interval '1 day 1 s' AS d, point(i, 0), ROW(i)::parts AS own, ROW(ARRAY[ROW(i)::parts]) AS owns FROM generate_series(1, 3000) i; MOVE 1500 IN c"
LOOK="SET enable_seqscan = off; SELECT md5(string_agg(t::text, '' ORDER BY id)), 't'::regclass::oid, pg_temp.one(),
    (SELECT id FROM t WHERE twice(id) = 8), (SELECT id FROM t WHERE tags @> '{7}'), (TABLE v), (TABLE parts) FROM t WHERE id <= 40;
    INSERT INTO brief VALUES (1); TABLE brief; FETCH RELATIVE 0 IN c; FETCH RELATIVE 1500 IN c; MOVE RELATIVE -1500 IN c;
    TABLE nested; EXECUTE typed ('(8)'); SELECT * FROM pg_cursors"
declare -a SEEN
for n in 1 2 3; do
    open_session $n "$(port_of n$n)"
    ask $n "SELECT pg_advisory_lock($n); $MAKE"
    [[ $GOT != *ERROR* ]] || fail "$GOT"
    ask $n "$LOOK"
    [[ $GOT == *"|1|4|7|0|5"*"1500|375"*"3000|750"* ]] || fail "$GOT"
    SEEN[n]=$GOT
done
id=40
for _ in 1 2; do
    for next in $(node_names | grep -vx "$(primary_name)"); do
        move_to "$next"
        id=$((id + 1))
        for n in 1 2 3; do
            expect $n "SELECT lastval()" "lastval; $((id - 1))"
            ask $n "$LOOK"
            equal "session $n on $next" "${SEEN[n]}" "$GOT"
            expect $n "INSERT INTO t (body) VALUES ('new'); EXECUTE last" "INSERT 0 1; max; $id"
            expect $n "INSERT INTO t (id) VALUES (1)" "ERROR:  23505"
            expect $n "INSERT INTO child VALUES (3)" "ERROR:  23503"
            expect $n "CREATE TEMP TABLE more_$id (n int UNIQUE)" "CREATE TABLE"
        done
    done
done
equal "a type that they use" 2BP01 "$(sqlstate_of "$P" "DROP TYPE pair CASCADE")"

say "there and back while the sessions are idle"
HOME_NODE=$(primary_name)
move_to "$(name_of_next)"
move_to "$HOME_NODE"
for n in 1 2 3; do
    ask $n "$LOOK"
    equal "session $n" "${SEEN[n]}" "$GOT"
done

say "open blocks"
for n in 1 2 3; do expect $n "BEGIN; FETCH c" "BEGIN; i|"; done
move_to "$(name_of_next)"
for n in 1 2 3; do expect $n "INSERT INTO parts VALUES (6); COMMIT; FETCH c" "INSERT 0 1; COMMIT; i|x|odd|row|row|d|point|own|owns; 1502|"; done
for n in 1 2 3; do expect $n "BEGIN; INSERT INTO parts VALUES (7); INSERT INTO t DEFAULT VALUES" "BEGIN; INSERT 0 1; INSERT"; done
move_to "$(name_of_next)" --drain-timeout 0
for n in 1 2 3; do expect $n "SELECT sum(n) FROM parts; COMMIT" "sum; 18; (1 row); COMMIT"; done
# A replay fetches the same rows again. The cursor stays where its client has left it, also if the replay differs.
for last in "SELECT 1|INSERT 0 1" "SELECT clock_timestamp()|ERROR:  40001"; do
    for n in 1 2 3; do
        ask $n "MOVE ABSOLUTE 1502 IN c"
        expect $n "BEGIN; INSERT INTO parts VALUES (8); FETCH c; ${last%|*}; MOVE 2 IN c" "BEGIN; INSERT 0 1; i|x|odd|row|row|d|point|own|owns; 1503|"
    done
    move_to "$(name_of_next)" --drain-timeout 0
    for n in 1 2 3; do
        expect $n "INSERT INTO parts VALUES (9)" "${last#*|}"
        expect $n "ROLLBACK; SELECT sum(n) FROM parts; FETCH c" "ROLLBACK; sum; 18; (1 row); i|x|odd|row|row|d|point|own|owns; 1506|"
    done
done

say "what follows a failed block finds the objects again"
# Before the bar is a statement that meets the loss first, if any. Behind it the block ends, and the next one begins.
for texts in "|ROLLBACK AND CHAIN" "SELECT|ROLLBACK AND CHAIN\; TABLE parts" "SELECT|ROLLBACK\; BEGIN"; do
    for n in 1 2 3; do expect $n "BEGIN; INSERT INTO parts VALUES (9); SELECT 1 / 0" "BEGIN; INSERT 0 1; ERROR:  22012"; done
    move_to "$(name_of_next)" --drain-timeout 0
    for n in 1 2 3; do
        ask $n "${texts%|*}"
        expect $n "${texts#*|}" ROLLBACK
        expect $n "SELECT sum(n) FROM parts; COMMIT" "sum; 18; (1 row); COMMIT"
    done
done

say "a block that is lost stays failed, and the session keeps its objects"
# The first cannot be replayed, and the second cannot move behind a commit that it has not seen.
for begin in "BEGIN; INSERT INTO kept VALUES (0); SELECT clock_timestamp()" "BEGIN ISOLATION LEVEL REPEATABLE READ; MOVE 0 IN c; MOVE c" \
    "BEGIN READ ONLY, DEFERRABLE; SELECT 1 / 0"; do
    for n in 1 2 3; do expect $n "$begin" BEGIN; done
    move_to "$(name_of_next)" --drain-timeout 0
    must "$P" "INSERT INTO kept VALUES (1); DELETE FROM kept" >/dev/null
    for n in 1 2 3; do
        ask $n "SELECT 1 / count(*) FROM kept WHERE n = 2"
        expect $n "INSERT INTO kept VALUES (2)" "ERROR:  25P02"
        expect $n "ROLLBACK AND CHAIN\; SELECT sum(n) FROM parts; COMMIT" "ROLLBACK; sum; 18; (1 row); COMMIT"
    done
done

say "cancel requests, also for a query on the former primary"
# shellcheck disable=SC2046
PYTHONPATH=$ROOT/tests/cluster python3 -B - "$BIN/rusty-db-cluster" $(all_ports) <<'PYTHON' || fail "cancel requests"
import subprocess
import sys
from protocol_client import Client


def cancel(client):
    while not client.speaks(0):
        client.cancel()
    assert client.until_ready() == "ERROR 57014 I"


clients = [Client(int(port)) for port in sys.argv[2:]]
for client in clients:
    assert client.query("CREATE TEMP TABLE t AS SELECT 7") == "SELECT 1 I"
    for _ in range(20):
        client.send("Q", b"SELECT pg_sleep(50) FROM t\0")
        cancel(client)
    client.send("Q", b"SELECT pg_sleep(50) FROM t\0")
subprocess.run([sys.argv[1], "switchover"], check=True, stdout=subprocess.DEVNULL)
for client in clients:
    cancel(client)
    assert client.query("TABLE t") == "7 SELECT 1 I"
    assert client.query("INSERT INTO t SELECT generate_series(1, 99999)") == "INSERT 0 99999 I"

# These requests come while the tables are packed and unpacked.
switchover = subprocess.Popen([sys.argv[1], "switchover"], stdout=subprocess.DEVNULL)
while switchover.poll() is None:
    for client in clients:
        client.cancel()
assert switchover.returncode == 0
for client in clients:
    client.send("Q", b"SELECT pg_sleep(50) FROM t\0")
    cancel(client)
    assert client.query("SELECT count(*) FROM t") == "100000 SELECT 1 I"

# One of these comes while the next primary unpacks, and the next statement follows at once.
subprocess.run([sys.argv[1], "switchover"], check=True, stdout=subprocess.DEVNULL)
for client in clients:
    for power in range(8):
        client.send("Q", b"SELECT pg_sleep(50) FROM t\0")
        client.speaks(0.001 * 2 ** power)
        cancel(client)
    assert client.query("SELECT count(*) FROM t") == "100000 SELECT 1 I"
PYTHON

say "the primary stops, and has 20 MiB of each session"
OLD=$(primary_name)
for n in 1 2 3; do
    expect $n "CREATE TEMP TABLE big AS SELECT i, repeat(md5(i::text), 32) FROM generate_series(1, 20000) i" "SELECT 20000"
done
cluster local stop "$OLD" --dir "$DIR" >/dev/null || fail "stopping $OLD"
for n in 1 2 3; do
    [ "n$n" = "$OLD" ] || expect $n "SELECT count(*) FROM big WHERE repeat = repeat(md5(i::text), 32)" "count; 20000"
    close_session $n
done
up_again

say "what cannot follow ends its session"
OLD=$(primary_name)
NEW=$(name_of_next)
must "$P" "CREATE TYPE passing AS ENUM ('a'); CREATE TYPE changing AS (n int)" >/dev/null
for n in 4 5 6 9; do open_session $n "$(port_of "$NEW")"; done
for n in 7 8; do open_session $n "$(port_of "$OLD")"; done
for n in 4 7; do expect $n "CREATE TEMP TABLE t AS SELECT 'a'::passing" "SELECT 1"; done
expect 5 "CREATE TEMP TABLE t AS SELECT ARRAY[ROW(1)::changing]" "SELECT 1"
expect 9 "DECLARE c CURSOR WITH HOLD FOR SELECT ROW(1)::changing" "DECLARE"
for n in 6 8; do
    expect $n "CREATE TEMP TABLE t AS SELECT repeat('x', 1000000) FROM generate_series(1, 140)" "SELECT 140"
done
move_to "$NEW"
must "$(port_of "$NEW")" "DROP TYPE passing; ALTER TYPE changing ALTER ATTRIBUTE n TYPE text" >/dev/null
for n in 4 5 6 7 8; do is_ended $n "TABLE t LIMIT 0"; done
is_ended 9 "FETCH c"

say "a child follows unless its permanent parent has changed on the way"
OLD=$(primary_name)
NEW=$(name_of_next)
must "$(port_of "$OLD")" "CREATE TABLE parent4 (n int); CREATE TABLE parent5 (n int); CREATE TABLE parent6 (n int)" >/dev/null
for n in 4 5 6; do
    open_session $n "$(port_of "$NEW")"
    expect $n "CREATE TEMP TABLE t () INHERITS (parent$n); INSERT INTO t VALUES ($n)" "CREATE TABLE; INSERT 0 1"
done
move_to "$NEW"
must "$(port_of "$NEW")" "CREATE INDEX ON parent4 (n); ALTER TABLE parent5 ADD m int; ALTER TABLE parent6 ADD CHECK (n < 0)" >/dev/null
equal "rows for another session" 0 "$(must "$(port_of "$NEW")" "SELECT count(*) FROM parent4")"
expect 4 "TABLE parent4" "n; 4"
equal "a RENAME" 0A000 "$(sqlstate_of "$(port_of "$NEW")" "ALTER TABLE parent4 RENAME n TO m")"
close_session 4
for n in 5 6; do is_ended $n "TABLE parent$n"; done

say "rows are checked against the rules that their domain got on the way"
OLD=$(primary_name)
NEW=$(name_of_next)
must "$(port_of "$OLD")" "CREATE DOMAIN small AS int; CREATE DOMAIN smaller AS small; CREATE DOMAIN known AS int NOT NULL" >/dev/null
open_session 4 "$(port_of "$OLD")"
for n in 5 6 7; do open_session $n "$(port_of "$NEW")"; done
expect 4 "CREATE TEMP TABLE t AS SELECT 10::smaller n" "SELECT 1"
expect 5 "CREATE TEMP TABLE t AS SELECT 10::small n" "SELECT 1"
expect 6 "CREATE TEMP TABLE t AS SELECT NULL::small n" "SELECT 1"
# An outer join gets a NULL past the domain, and an older rule is not asked again.
expect 7 "CREATE TEMP TABLE t AS SELECT 1::small n, k FROM (SELECT) a LEFT JOIN (SELECT 1::known k) b ON false" "SELECT 1"
move_to "$NEW"
must "$(port_of "$NEW")" "ALTER DOMAIN small ADD CHECK (VALUE < 5); ALTER DOMAIN small SET NOT NULL; ALTER DOMAIN small ADD CHECK (VALUE > 1) NOT VALID" >/dev/null
for n in 4 5 6; do is_ended $n "TABLE t"; done
expect 7 "TABLE t" "n|k; 1|"
