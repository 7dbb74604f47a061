#!/usr/bin/env bash
# cursors_test.sh: cursors through a replica: psql's FETCH_COUNT, those of functions, WITH HOLD beyond
# its block, and a primary that dies with it: the client's connection ends, for it must not go on without.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE numbers AS SELECT n FROM generate_series(1, 5000) n"
replica=$(port_of "$(node_names | grep -vx "$(primary_name)" | head -n 1)")

equal "FETCH_COUNT at a replica" "5000 12502500" \
    "$(timeout 30 psql -XAtq -p "$replica" -v FETCH_COUNT=300 -c 'SELECT n FROM numbers' | awk '{s += $1} END {print NR, s}')"

must "$P" "CREATE FUNCTION above(c refcursor, low int) RETURNS refcursor LANGUAGE plpgsql AS
               'BEGIN OPEN c FOR SELECT n FROM numbers WHERE n > low ORDER BY n; RETURN c; END';
           CREATE FUNCTION locked() RETURNS refcursor LANGUAGE plpgsql AS
               'DECLARE c CURSOR FOR SELECT n FROM numbers WHERE n = 7 FOR UPDATE; BEGIN OPEN c; RETURN c; END'"
at_replica() { timeout 30 psql -XAtq -p "$replica" "$@" 2>&1 | xargs; }
for begin in "BEGIN" "BEGIN READ ONLY"; do
    equal "the cursor of a function after $begin" "c 4999 5000" \
        "$(at_replica -c "$begin" -c "SELECT above('c', 4998)" -c "FETCH ALL IN c" -c COMMIT)"
done
equal "the cursor of a function in one query" "c 5000" "$(at_replica -c "SELECT above('c', 4999); FETCH ALL IN c")"
equal "a cursor that locks" "c 7" "$(at_replica -c "SELECT locked(); FETCH ALL IN c")"

# No lock of a replica's cursor keeps the primary from giving a table's name to another one.
must "$P" "CREATE TABLE items AS SELECT 1 AS n; CREATE TABLE spare AS SELECT 2 AS n;
           ALTER TABLE items ENABLE ROW LEVEL SECURITY;
           CREATE FUNCTION amount(int) RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM items'"
must "$replica" "SELECT amount(0)" >/dev/null
open_session 1 "$replica"
expect 1 "BEGIN READ ONLY" BEGIN
expect 1 "DECLARE c CURSOR FOR SELECT amount(i) FROM generate_series(1, 2) i" "DECLARE CURSOR"
expect 1 "FETCH c" "amount; 1"
must "$P" "SET lock_timeout = '10s'; ALTER TABLE items RENAME TO former; ALTER TABLE spare RENAME TO items"
must "$replica" "TABLE former" >/dev/null
expect 1 "FETCH c" "amount; 1"
close_session 1

# Only a table that the transaction has read keeps its definition, and a GRANT does not open its dropped column.
must "$P" "CREATE ROLE fetcher; CREATE SCHEMA closed; CREATE TABLE moved AS SELECT 1 AS n; GRANT SELECT ON moved TO fetcher;
           CREATE TABLE words AS SELECT 1 AS n, 'secret' AS word; GRANT SELECT (n) ON words TO fetcher;
           CREATE FUNCTION asked(text, OUT a text) STABLE LANGUAGE plpgsql
               AS 'BEGIN EXECUTE \$1 INTO a; EXCEPTION WHEN OTHERS THEN a := SQLSTATE; END'"
must "$replica" "TABLE words" >/dev/null
open_session 2 "$replica"
expect 2 "SET ROLE fetcher" SET
expect 2 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 2 "SELECT n FROM words" "n; 1"
expect 2 "DECLARE c CURSOR FOR SELECT asked(q) FROM unnest('{TABLE moved, SELECT word FROM words}'::text[]) q" "DECLARE CURSOR"
must "$P" "SET lock_timeout = '10s'; ALTER TABLE moved SET SCHEMA closed; ALTER TABLE words DROP word; GRANT SELECT ON words TO fetcher"
must "$replica" "TABLE closed.moved" >/dev/null
expect 2 "FETCH c" "asked; 42P01"
expect 2 "FETCH c" "asked; 42501"
close_session 2

# Without a lock from before the change, a former name finds only a table that exists in a schema with USAGE.
must "$P" "CREATE SCHEMA open; GRANT USAGE ON SCHEMA open TO fetcher; CREATE TABLE open.inside AS SELECT 1 AS n"
for table in held hidden renamed restored dropped; do must "$P" "CREATE TABLE $table AS SELECT 1 AS n"; done
must "$P" "CREATE VIEW behind AS TABLE restored; GRANT SELECT ON ALL TABLES IN SCHEMA public, open TO fetcher"
must "$replica" "TABLE behind" >/dev/null
open_session 3 "$replica"
expect 3 "SET ROLE fetcher" SET
expect 3 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 3 "SELECT held.n FROM held, open.inside" "n; 1"
must "$P" "SET lock_timeout = '10s'; ALTER TABLE held RENAME TO loose; ALTER TABLE hidden SET SCHEMA closed; ALTER TABLE renamed RENAME TO called;
           ALTER TABLE restored ADD long text DEFAULT repeat('x', 5000); ALTER TABLE restored SET SCHEMA closed; DROP TABLE dropped;
           REVOKE USAGE ON SCHEMA open FROM fetcher; ALTER SCHEMA open RENAME TO shut"
for round in 1 2; do
    must "$P" "CREATE TABLE round$round ()"
    must "$replica" "TABLE round$round" >/dev/null
    expect 3 "SELECT held.n FROM held, called, behind" "n; 1"
    expect 3 "TABLE renamed" "n; 1"
    for table in hidden restored dropped open.inside; do
        expect 3 "SELECT asked('SELECT n FROM $table')" "asked; 42P01"
    done
done
close_session 3

# So it is with columns and partitions. No snapshot shows the columns between two changes.
for table in early late twice swapped prepared; do must "$P" "CREATE TABLE $table AS SELECT 1 AS a, 2 AS b, 3 AS c"; done
must "$P" "CREATE TABLE tree (a int, b int) PARTITION BY LIST (a); CREATE TABLE leaf PARTITION OF tree DEFAULT; INSERT INTO tree VALUES (1, 2);
           CREATE TABLE list (a int) PARTITION BY LIST (a); CREATE TABLE one PARTITION OF list FOR VALUES IN (1);
           CREATE TABLE two PARTITION OF list DEFAULT; INSERT INTO list VALUES (1), (2)"
must "$replica" "TABLE list" >/dev/null
open_session 4 "$replica"
expect 4 "PREPARE q AS SELECT to_json(prepared) AS j FROM prepared" PREPARE
expect 4 "EXECUTE q" 'j; {"a":1,"b":2,"c":3}'
expect 4 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 4 "TABLE early" "a|b|c; 1|2|3"
must "$P" "SET lock_timeout = '10s'; ALTER TABLE early DROP b; ALTER TABLE late DROP b; ALTER TABLE twice DROP b; ALTER TABLE prepared DROP b;
           ALTER TABLE swapped DROP b; ALTER TABLE swapped ADD b int DEFAULT 4; ALTER TABLE tree DROP b; ALTER TABLE list DETACH PARTITION two"
for round in 3 4; do
    must "$P" "CREATE TABLE round$round ()"
    must "$replica" "TABLE round$round" >/dev/null
    expect 4 "EXECUTE q" 'j; {"a":1,"c":3}'
    expect 4 "TABLE early" "a|b|c; 1|2|3"
    expect 4 "TABLE late" "a|c; 1|3"
    expect 4 "TABLE twice" "a|c; 1|3"
    expect 4 "SELECT b FROM swapped" "b; 4"
    expect 4 "TABLE list" "a; 1"
    expect 4 "TABLE tree" "a; 1"
done
must "$P" "SET lock_timeout = '10s'; ALTER TABLE twice DROP c; CREATE TABLE three PARTITION OF list FOR VALUES IN (3); CREATE TABLE round5 ()"
must "$replica" "TABLE round5" >/dev/null
expect 4 "SELECT asked('TABLE twice')" "asked; 40001"
expect 4 "TABLE list" "a; 1"
close_session 4

# A partition that was read by itself keeps its columns, and so do the tables below one that was read.
must "$P" "CREATE TABLE whole (a int, b int) PARTITION BY LIST (a); CREATE TABLE part PARTITION OF whole DEFAULT; INSERT INTO whole VALUES (1, 2);
           CREATE TABLE elder (a int, b int); CREATE TABLE child () INHERITS (elder); INSERT INTO child VALUES (1, 2)"
must "$replica" "TABLE child" >/dev/null
open_session 5 "$replica"
expect 5 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" BEGIN
expect 5 "SELECT * FROM part, elder" "a|b|a|b; 1|2|1|2"
must "$P" "SET lock_timeout = '10s'; ALTER TABLE whole DROP b; ALTER TABLE elder DROP b; CREATE TABLE round6 ()"
must "$replica" "TABLE round6" >/dev/null
expect 5 "SELECT * FROM part, elder" "a|b|a|b; 1|2|1|2"
expect 5 "SELECT asked('TABLE whole')" "asked; 40001"
close_session 5

mkfifo "$WORK/in"
timeout 60 psql -XAtq -p "$replica" <"$WORK/in" >"$WORK/session.log" 2>&1 &
session=$!
exec 5>"$WORK/in"
cat >&5 <<'SQL'
BEGIN;
DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT n FROM numbers ORDER BY n;
FETCH 2 FROM c;
COMMIT;
DELETE FROM numbers WHERE n < 10;
FETCH 2 FROM c;
SELECT name FROM pg_cursors;
FETCH LAST FROM c;
\echo ready
SQL
wait_for 30 grep -q ready "$WORK/session.log"
equal "a held cursor at a replica" "1 2 3 4 c 5000 ready" "$(xargs <"$WORK/session.log")"
kill_node "$(primary_name)"
echo "FETCH PRIOR FROM c;" >&5
exec 5>&-
wait "$session"
grep -q "terminating connection because the primary has changed" "$WORK/session.log" ||
    fail "the session went on without its cursor: $(cat "$WORK/session.log")"
