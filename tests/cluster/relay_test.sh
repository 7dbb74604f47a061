#!/usr/bin/env bash
# relay_test.sh: a session at a standby, followed closely: Flush without Sync, settings and
# statements that the session made itself (also in blocks, also beyond a switchover), and the gtid
# of a commit whose primary died under it.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE flushed (a int PRIMARY KEY); CREATE TABLE t (a int PRIMARY KEY)"
primary=$(primary_name)
standby=$(node_names | grep -vx "$primary" | head -n 1)
other=$(node_names | grep -vx "$primary" | tail -n 1)

want='prepared: 1tT
executed: 2DC
synced: Z
prepared: 1tn
executed: 2C
synced: Z
read: 12DC
duplicate: 12E[23505]
synced: Z
begun: 12C
inserted: 12CZ
committed: 12CZ
begun, saved: 12CCZ
committed: CCZ
prepared: 1Z
begun: 12CZ
refused: 2E[25006]Z
rolled back: CZ
answers early: False
flushed: 12DC'
# converse NAME STEP...: the answers of that node, in the notation of conversations.txt.
converse() {
    PYTHONPATH=$ROOT/tests/cluster python3 -B -c 'import sys, conversations_client as c; print(c.converse(int(sys.argv[1]), sys.argv[2:]))' \
        "$(port_of "$1")" "${@:2}"
}
for name in "$primary" "$standby"; do
    got=$(timeout 30 python3 "$ROOT/tests/cluster/flush_client.py" "$(port_of "$name")" 2>&1)
    equal "Flush at $name" "$want" "$got"
    python3 "$ROOT/tests/cluster/conversations_client.py" "$(port_of "$name")" |
        diff -U1 "$ROOT/tests/cluster/conversations.txt" - || fail "conversations at $name"
    # PostgreSQL refuses this TRUNCATE, so the conversation cannot be in that file.
    equal "TRUNCATE behind a Bind at $name" "C[BEGIN] Z[T] 1 2 Z[T] C[TRUNCATE TABLE] Z[T] D[0] C[SELECT 1] Z[T]" \
        "$(converse "$name" "Q BEGIN" "P SELECT count(*) FROM flushed" B@p S "Q TRUNCATE flushed" E@p S)"
    # PostgreSQL ends the session at this COMMIT.
    equal "COMMIT behind an executed BEGIN at $name" "1 Z[I] C[BEGIN] E[25001] Z[I]" "$(converse "$name" "P:a BEGIN" S "Q EXECUTE a; COMMIT")"
    # PostgreSQL refuses this Close. Only from a router does it announce a Parse that works in a failed block.
    equal "bytes behind a Close at $name" "C[BEGIN] Z[T] E[22012] Z[E] 3 E[25P02] Z[E]" \
        "$(converse "$name" "Q BEGIN" "Q SELECT 1 / 0" "C:a P" "P:a SELECT 1" S)"
    equal "rows at $name" "1
2" "$(must "$P" "DELETE FROM flushed RETURNING a" | sort)"
done

# A portal must not get the rights of a later role on the primary, and the rest of its unit must not fail for lack of them.
must "$P" "CREATE ROLE guest; CREATE TABLE guarded AS SELECT 1 AS a; CREATE TABLE hidden (a int);
    ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; GRANT ALL ON guarded TO guest"
equal "a portal behind RESET ROLE" "C[DELETE 0] Z[I] C[SET] Z[I] 1 2 1 2 C[RESET] 1 2 C[DELETE 0] C[SELECT 0] Z[I]" \
    "$(converse "$standby" "Q DELETE FROM hidden" "Q SET ROLE guest" "P TABLE guarded" B@p "P RESET ROLE" R H "W 2" "W 2" "W C" \
        "P DELETE FROM hidden" R E@p S)"
equal "a write behind a portal and SET ROLE" "1 2 1 2 C[SET] 1 2 C[DELETE 0] Z[I]" \
    "$(converse "$standby" "P TABLE hidden" B@p "P SET ROLE guest" R H "W C" "P DELETE FROM guarded" R S)"
equal "a portal and a write behind SET LOCAL" "1 2 C[SET] 1 2 1 2 C[DELETE 0] C[SELECT 0] Z[I]" \
    "$(converse "$standby" "P SET LOCAL ROLE guest" R "P TABLE guarded" B@p H "W C" "W 2" "P DELETE FROM guarded" R E@p S)"
equal "a portal behind a later SET LOCAL" "1 2 1 2 C[SET] D[1] C[SELECT 1] Z[I]" \
    "$(converse "$standby" "P TABLE guarded" B@p H "W 2" "P SET LOCAL app.tenant = 1" R H "W C" E@p S)"
equal "a later SET TRANSACTION" "1 2 D[1] C[SELECT 1] 1 2 E[25001] Z[I]" \
    "$(converse "$standby" "P SELECT 1" R H "W C" "P SET TRANSACTION ISOLATION LEVEL REPEATABLE READ" R H "W E" S)"
equal "an isolation level behind a portal without a snapshot" "1 2 1 2 C[SET] 1 2 C[BEGIN] 1 2 C[COMMIT] Z[I]" \
    "$(converse "$standby" "P SHOW work_mem" B@p "P SET search_path = public" R H "W C" \
        "P BEGIN ISOLATION LEVEL REPEATABLE READ" R "P COMMIT" R S)"

# A unit that reads, waits for the answers and then needs the primary is one transaction.
must "$P" "CREATE TABLE counter AS SELECT 0 AS n;
    CREATE FUNCTION remember(v text) RETURNS text STABLE LANGUAGE sql AS \$\$ SELECT set_config('app.v', v, false) \$\$"
# moved WHAT ANSWERS STEP...
moved() {
    equal "$1" "$2" "$(converse "$standby" "${@:3}")"
}
there="FROM counter FOR UPDATE"
moved "SET LOCAL in a later part" "1 2 D[1] C[SELECT 1] 1 2 C[SET] 1 2 C[DELETE 0] Z[I] T D[1] C[SELECT 1] Z[I]" \
    "P SELECT 1" R H "W C" "P SET LOCAL ROLE guest" R H "W C" "P DELETE FROM guarded" R S "Q TABLE guarded"
moved "SET and SET LOCAL of one name" "1 2 C[SET] 1 2 C[SET] T D[b] C[SELECT 1] Z[I] T D[a] C[SHOW] Z[I] T D[a] C[SELECT 1] Z[I]" \
    "P SET app.v = a" R H "W C" "P SET LOCAL app.v = b" R H "W C" "Q SELECT current_setting('app.v') $there" \
    "Q SHOW app.v" "Q SELECT current_setting('app.v') $there"
moved "a setting that a function makes" "1 2 D[a] C[SELECT 1] 1 2 D[a] C[SELECT 1] Z[I] T D[a] C[SHOW] Z[I]" \
    "P SELECT remember('a')" R H "W C" "P SELECT current_setting('app.v') $there" R S "Q SHOW app.v"
moved "an error undoes an earlier SET" "C[SET] Z[I] 1 2 C[RESET] E[42703] Z[I] T D[guest] C[SHOW] Z[I]" \
    "Q SET ROLE guest" "P RESET ROLE" R H "W C" "P DELETE FROM counter WHERE nothing" S "Q SHOW role"
moved "READ ONLY" "1 2 C[SET] 1 2 E[25006] Z[I]" "P SET TRANSACTION READ ONLY" R H "W C" "P DELETE FROM counter" R S
moved "the start time" "1 2 C[SET] 1 2 D[] C[SELECT 1] 1 2 D[t] C[SELECT 1] Z[I]" \
    "P SET timezone = UTC" R H "W C" "P SELECT substr(remember(now()::text), 0, 0)" R H "W C" \
    "P SELECT now() = current_setting('app.v')::timestamptz $there" R S
moved "a deferred constraint" "C[CREATE TABLE] Z[I] 1 2 C[SET CONSTRAINTS] 1 2 C[INSERT 0 1] 1 2 C[INSERT 0 1] Z[I]" \
    "Q CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree DEFERRABLE)" "P SET CONSTRAINTS ALL DEFERRED" R H "W C" \
    "P INSERT INTO tree VALUES (1, 2)" R "P INSERT INTO tree VALUES (2, 2)" R S
moved "DISCARD ALL" "C[PREPARE] C[SET] Z[I] 1 2 C[DISCARD ALL] 1 2 E[26000] Z[I] T D[none] C[SHOW] Z[I]" \
    "Q PREPARE q AS DELETE FROM counter; SET ROLE guest" "P DISCARD ALL" R H "W C" "P EXECUTE q" R S "Q SHOW role"
moved "DISCARD ALL commits" "C[SET] Z[I] 1 2 C[DISCARD ALL] 1 2 C[DELETE 0] Z[I]" \
    "Q SET default_transaction_read_only = on" "P DISCARD ALL" R H "W C" "P DELETE FROM hidden" R S
# The literals of a statement keep their values on the node that first needs it under other settings.
literals="SELECT to_char('01/02/2020 9:00'::timestamptz AT TIME ZONE 'UTC', 'MM HH24')"
styles="Q SET datestyle = dmy; SET timezone = '<+09>-09:00'"
moved "literals" "C[SET] C[SET] Z[I] 1 Z[I] C[PREPARE] C[RESET] Z[I] C[BEGIN] T D[02 00] C[SELECT 1] Z[T] 2 D[02 00] C[SELECT 1] Z[T]" \
    "$styles" "P:s $literals" S "Q PREPARE q AS $literals; RESET ALL" "Q BEGIN; EXECUTE q" R:s S
moved "literals that the primary has read" "C[SET] C[SET] Z[I] C[BEGIN] C[PREPARE] C[RESET] C[COMMIT] Z[I] T D[02 00] C[SELECT 1] Z[I]" \
    "$styles" "Q BEGIN; PREPARE q AS $literals; RESET ALL; COMMIT" "Q EXECUTE q"
moved "literals behind a change of their table" "C[SET] C[SET] Z[I] C[PREPARE] C[RESET] Z[I] C[ALTER TABLE] T D[01 09] C[SELECT 1] Z[I]" \
    "$styles" "Q PREPARE q AS $literals FROM counter; RESET ALL" "Q ALTER TABLE counter ADD m int; EXECUTE q"
moved "the same from the primary" "C[SET] C[SET] Z[I] C[BEGIN] C[PREPARE] Z[T] C[ALTER TABLE] C[COMMIT] Z[I] C[RESET] T D[01 09] C[SELECT 1] Z[I]" \
    "$styles" "Q BEGIN; PREPARE q AS $literals FROM counter" "Q ALTER TABLE counter DROP m; COMMIT" "Q RESET ALL; EXECUTE q"
moved "literals in CREATE TABLE AS" "C[SET] C[SET] Z[I] C[PREPARE] C[RESET] Z[I] C[SELECT 1] T D[02 00] C[SELECT 1] Z[I]" \
    "$styles" "Q PREPARE q AS $literals; RESET ALL" "Q CREATE TABLE made AS EXECUTE q; TABLE made"
for name in "$primary" "$standby"; do
    by_another="! psql -X -h 127.0.0.1 -p $(port_of "$name") -U postgres -c"
    for change in "CREATE INDEX passing ON counter (n); DROP INDEX passing" "CREATE SCHEMA passing; DROP SCHEMA passing"; do
        equal "literals at $name after another session's $change" \
            "C[SET] C[SET] Z[I] C[PREPARE] C[RESET] Z[I] T D[01 09] C[SELECT 1] Z[I]" \
            "$(converse "$name" "$styles" "W Z" "Q PREPARE q AS $literals FROM counter; RESET ALL" "W Z" "$by_another '$change'" "Q EXECUTE q")"
    done
done
equal "a client's setting with the name of a router's option" f "$(PGOPTIONS='-c _pq_.rustydb.tls=on' must "$(port_of "$standby")" \
    "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND EXISTS (SELECT $there)")"
moved "a Parse alone stays under REPEATABLE READ" "C[SET] Z[I] 1 2 D[t] C[SELECT 1] Z[I]" \
    "Q SET default_transaction_isolation = 'repeatable read'" "P SELECT pg_is_in_recovery()" H "W 1" R S
moved "a strong read between a Bind and its Execute" "C[SET] Z[I] 1 2 D[1] C[SELECT 1] 1 2 D[1] C[SELECT 1] Z[I]" \
    "Q SET rustydb.read_consistency = strong" "P TABLE guarded" B@p H "W 2" E@p "P SELECT length(remember('a'))" R S

PYTHONPATH=$ROOT/tests/cluster timeout 100 python3 -B "$ROOT/tests/cluster/relay_changes_client.py" \
    "$(port_of "$standby")" "$(port_of "$primary")" || fail "changes by another session"

# A statement runs first after a change of its table. The primary refuses it as PostgreSQL does. A node that has only then
# heard of the statement answers as 0.6.0 did, unless the rows do not fit the client's description.
# after_change CHANGE STATEMENT USE AT_PRIMARY AT_STANDBY: the steps of USE are separated by " | ".
after_change() {
    local -A answers=([$primary]=$4 [$standby]=$5)
    local name got use
    readarray -t use <<<"${3// | /$'\n'}"
    for name in "$primary" "$standby"; do
        must "$P" "CREATE TABLE changing (a int, v varchar(3)); INSERT INTO changing VALUES (1, 'x')"
        got=$(converse "$name" "Q BEGIN" "$2" S "Q ALTER TABLE changing $1" "Q COMMIT" "${use[@]}")
        equal "$3 after $1 at $name" "${answers[$name]}" "${got#*'C[COMMIT] Z[I] '}"
        must "$P" "DROP TABLE changing"
    done
}
stale="E[0A000 stale plan] Z[I]" row="D[1] C[SELECT 1]" column="SELECT a FROM changing"
after_change "ALTER a TYPE real" "Q PREPARE q AS $column" "Q EXECUTE q" "$stale" "T $row Z[I]"
after_change "ALTER a TYPE real" "Q PREPARE q AS $column" "R:q | S" "$stale" "2 $stale"
after_change "ALTER a TYPE real" "Q PREPARE q AS $column" "Q EXECUTE q | Q ALTER TABLE changing ALTER a TYPE int | R:q | S" \
    "$stale C[ALTER TABLE] Z[I] 2 $row Z[I]" "T $row Z[I] C[ALTER TABLE] Z[I] 2 $row Z[I]"
after_change "ALTER a TYPE real" "P:q $column" "R:q | S" "$stale" "2 $stale"
after_change "ALTER a TYPE real" "P:q $column" "B:q@p | D@p | E@p | R:q | S" "$stale" "2 T $row 2 $row Z[I]"
after_change "ALTER a TYPE real" "P:q $column" "D:q | R:q | S" "t T $stale" "t T 2 $row Z[I]"
after_change "ADD b int" "P:q TABLE changing" "R:q | S" "$stale" "2 $stale"
after_change "DROP v, DROP a, ADD v int, ADD a varchar(3)" "P:q TABLE changing" "R:q | S" "$stale" "2 $stale"
after_change "ALTER v TYPE varchar(9)" "P:q SELECT v FROM changing" "R:q | S" "$stale" "2 D[x] C[SELECT 1] Z[I]"
after_change "RENAME a TO z" "P:q TABLE changing LIMIT 0" "R:q | S" "$stale" "2 C[SELECT 0] Z[I]"
# A parameter gets its new type if the statement or the value does not suit the former one.
after_change "ALTER a TYPE text" "P:q SELECT 1 FROM changing WHERE a = \$1" "B:q 1 | E | S" "E[42883] Z[I]" "2 $row Z[I]"
after_change "ALTER a TYPE real" "P:q SELECT 1 FROM changing WHERE a < \$1" "B:q 1.5 | E | S" "E[22P02] Z[I]" "2 $row Z[I]"
after_change "ALTER a TYPE bigint" "P:q SELECT 1 FROM changing WHERE a < \$1" "b:q 11111111 | E | S" "E[22P03] Z[I]" "E[22P03] Z[I]"
after_change "ALTER a TYPE text" "P:q SELECT 1 FROM changing WHERE a = \$1" "b:q 1111 | E | S" "E[42883] Z[I]" "$stale"
after_change "ALTER a TYPE real" "Q PREPARE q AS SELECT 1 FROM changing WHERE a < \$1" "Q EXECUTE q('1.5')" "E[22P02] Z[I]" "T $row Z[I]"

# The same in the other direction: a block takes the first run to the primary.
must "$P" "CREATE TABLE changing AS SELECT 1 AS a"
equal "rows of another type on the primary" "1 Z[I] C[BEGIN] Z[T] C[ALTER TABLE] Z[T] 2 E[0A000 stale plan] Z[E]" \
    "$(converse "$standby" "P:q $column" S "Q BEGIN" "Q ALTER TABLE changing ALTER a TYPE real" R:q S)"
equal "the same of the unnamed statement" "1 1 Z[I] 1 Z[I] 2 C[BEGIN] 2 C[ALTER TABLE] 2 E[0A000 stale plan] Z[E]" \
    "$(converse "$standby" "P:b BEGIN" "P:d ALTER TABLE changing ALTER a TYPE real" S "P $column" S R:b R:d R S)"
open_session 1 "$(port_of "$standby")"
expect 1 "PREPARE q AS $column" PREPARE
must "$P" "ALTER TABLE changing ALTER a TYPE real"
expect 1 BEGIN BEGIN
expect 1 "EXECUTE q" "a; 1; (1 row)"
close_session 1

# Describe names the table that the statement reads now.
PYTHONPATH=$ROOT/tests/cluster python3 -B - "$(port_of "$primary")" <<'PYTHON' || fail "Describe after a new table"
import sys
from conversations_client import Client, encode
client = Client(int(sys.argv[1]))
def described(*steps):
    client.socket.sendall(b"".join(map(encode, steps)))
    return next(body for kind, body in iter(client.message, None) if kind == "T")
before = described("P:q TABLE changing", "D:q", "S")
after = described("Q DROP TABLE changing; CREATE TABLE changing (a real)", "D:q", "S")
assert before != after == described("Q TABLE changing")
PYTHON

# A statement that was refused is not kept: 160 MB of them take no room. (A sanitizer keeps what was freed.)
read -r -a said <<<"$(timeout 60 python3 "$ROOT/tests/cluster/hostile_client.py" refused "$(port_of "$standby")" "$(node_pid "$standby")" 2>&1)"
equal "a Parse that fails" "ERROR 42601 I" "${said[*]:0:3}"
[ "${said[3]}" -lt 80 ] || grep -q __asan_init "$BIN/rusty-db-server" || fail "refused statements took ${said[3]} MB"

# What a relayed INSERT drew from a sequence is known to the session; and a result that is larger than
# what a replica keeps of it arrives whole, in a time that grows with it and not with its square.
must "$P" "CREATE TABLE numbered (id serial, words text)"
equal "currval and lastval at a standby" "1|1" "$(timeout 20 psql -XAtq -p "$(port_of "$standby")" <<'SQL'
INSERT INTO numbered (words) VALUES ('a');
SELECT currval('numbered_id_seq'), lastval();
SQL
)"
equal "last_value at a standby, for a session that has not written" "1|1" "$(timeout 20 psql -XAtq -p "$(port_of "$standby")" <<'SQL'
SET rustydb.read_consistency = strong;
SELECT last_value, pg_sequence_last_value('numbered_id_seq') FROM numbered_id_seq;
SQL
)"
equal "a large result in a block at a standby" "$(seq 400000 | sed 's/$/ and some more words, to make it a row of some length/' | md5sum)" \
    "$(echo "BEGIN; SELECT n || ' and some more words, to make it a row of some length' FROM generate_series(1, 400000) n;" |
        timeout 60 psql -XAtq -p "$(port_of "$standby")" | md5sum)"

# A session of the standby over two switchovers: away from the primary, then to its own node.
mkfifo "$WORK/in"
timeout 60 psql -XAtq -p "$(port_of "$standby")" <"$WORK/in" >"$WORK/session.log" 2>&1 &
session=$!
exec 5>"$WORK/in"
cat >&5 <<'SQL'
SET application_name = 'first';
PREPARE put (int) AS INSERT INTO t VALUES ($1);
EXECUTE put (1);
BEGIN;
SET lock_timeout = '7s';
SET LOCAL statement_timeout = '9s';
INSERT INTO t VALUES (2);
COMMIT;
BEGIN;
INSERT INTO t VALUES (3);
SET application_name = 'rolled back';
ROLLBACK;
SHOW lock_timeout;
SHOW application_name;
SET statement_timeout = '1min'\; INSERT INTO t VALUES (100);
SELECT 'before';
SQL
wait_for 30 grep -q before "$WORK/session.log"
both="current_setting('app.v') || current_setting('app.w')"
for to in "$other" "$standby"; do
    moved "a unit over the switchover to $to" "1 2 C[SET] 1 2 C[SET] 1 2 D[ab] C[SELECT 1] Z[I] T D[a] C[SELECT 1] Z[I]" \
        "P SET app.v = a" R H "W C" "P SET LOCAL app.w = b" R H "W C" \
        "! '$BIN/rusty-db-cluster' --switchover --from $(primary_name) --to $to --dir '$DIR'" \
        "P SELECT $both $there" R S "Q SELECT $both"
    number=$(($([ "$to" = "$other" ] && echo 10 || echo 20)))
    cat >&5 <<SQL
EXECUTE put ($number);
BEGIN;
EXECUTE put ($number + 1);
SHOW lock_timeout;
SHOW application_name;
SHOW statement_timeout;
COMMIT;
SHOW lock_timeout;
SELECT 'after $to';
SQL
    wait_for 30 grep -q "after $to" "$WORK/session.log"
done
exec 5>&-
wait "$session"
equal "what the session saw" "7s
first
before
7s
first
1min
7s
after $other
7s
first
1min
7s
after $standby" "$(cat "$WORK/session.log")"
equal "what it wrote" "1 2 10 11 20 21 100" "$(must "$P" 'SELECT a FROM t ORDER BY a' | xargs)"

# What a text of several statements does to a session: SETs of it are the session's once it went well;
# in a block that failed here, the end of the block runs here and what is behind it there.
primary=$(primary_name)
standby=$(node_names | grep -vx "$primary" | head -n 1)
open_session 1 "$(port_of "$standby")"
expect 1 "SET application_name = 'along'\\; INSERT INTO t VALUES (200)" "SET; INSERT 0 1"
expect 1 "SHOW application_name" "application_name; along"
expect 1 "SET application_name = 'lost'\\; INSERT INTO t VALUES (200)" "SET; ERROR:  23505"
expect 1 "BEGIN\\; SET application_name = 'lost'\\; DELETE FROM t\\; ROLLBACK" "BEGIN; SET; DELETE"
expect 1 "SHOW application_name" "application_name; along"
expect 1 "BEGIN\\; SET application_name = 'kept'\\; COMMIT\\; SET lock_timeout = '8s'" "BEGIN; SET; COMMIT; SET"
expect 1 "SHOW application_name" "application_name; kept"
for text in "SELECT 1 / 0" "SELECT nosuch"; do
    expect 1 "BEGIN READ ONLY" "BEGIN"
    expect 1 "$text" "ERROR:  "
    expect 1 "ROLLBACK\\; BEGIN\\; DELETE FROM t WHERE a = 200\\; SHOW application_name\\; SHOW lock_timeout" \
        "ROLLBACK; BEGIN; DELETE 1; application_name; kept; (1 row); lock_timeout; 8s"
    expect 1 "ROLLBACK" "ROLLBACK"
done
expect 1 "BEGIN READ ONLY" "BEGIN"
expect 1 "SELECT 1 / 0" "ERROR:  "
expect 1 "COMMIT\\; DELETE FROM t WHERE a = 200\\; SELECT nosuch" "ROLLBACK; DELETE 1; ERROR:  42703: column \"nosuch\" does not exist; LINE 1: COMMIT; DELETE FROM t WHERE a = 200; SELECT nosuch;;"
expect 1 "DELETE FROM t WHERE a = 200" "DELETE 1"

# A session at rest does not keep a switchover waiting, whether it ran here and there or there only.
open_session 2 "$(port_of "$standby")"
expect 2 "INSERT INTO t VALUES (300)" "INSERT 0 1"
for to in "$standby" "$primary"; do
    cluster --switchover --from "$(primary_name)" --to "$to" --dir "$DIR" >"$WORK/switchover" || fail "switchover to $to"
    ! grep 'still running' "$WORK/switchover" || fail "a session at rest held the switchover up"
    expect 1 "SHOW lock_timeout" "lock_timeout; 8s"
    expect 1 "INSERT INTO t VALUES (200)" "INSERT 0 1"
    expect 1 "DELETE FROM t WHERE a = 200" "DELETE 1"
done
expect 2 "DELETE FROM t WHERE a = 300" "DELETE 1"
close_session 1
close_session 2

# A strong read runs on its replica, so it outlives the primary.
primary=$(primary_name)
open_session 3 "$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")"
expect 3 "SET rustydb.read_consistency = strong" "SET"
send 3 "SELECT 7 AS n FROM pg_sleep(1)"
sleep 0.5
kill_node "$primary"
answer 3
equal "a read whose primary died" "n; 7; (1 row)" "$GOT"
expect 3 "SELECT 1" "?column?; 1"
close_session 3
cluster local start "$primary" --dir "$DIR" || fail "local start $primary"
wait_for 30 all_healthy

standby=$(node_names | grep -vx "$(primary_name)" | head -n 1)
expect_one_hash

# A node that is cut off takes the PREPARE of a write at every level.
for name in $(node_names | grep -vx "$standby"); do
    kill_node "$name"
done
equal "PREPARE without a primary" "C[SET] Z[I] C[PREPARE] Z[I]" \
    "$(converse "$standby" "Q SET rustydb.read_consistency = strong" 'Q PREPARE s AS INSERT INTO t VALUES ($1)')"
