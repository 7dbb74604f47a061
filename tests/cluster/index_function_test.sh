#!/usr/bin/env bash
# index_function_test.sh: indexes that call functions of users. No change of a function lets a query read other keys
# than it means, or stops a node, and the indexes are rebuilt by themselves.
source "$(dirname "$0")/runbook_lib.sh"

by_index() { must "$1" "SET enable_seqscan = off; $2"; }
uses() { grep -qw "${3:-by_outer}" <<<"$(by_index "$1" "EXPLAIN $2")"; }
health_says() { must "$1" "SELECT status || ': ' || message FROM v_database_health WHERE component = 'storage'" | grep -qE "$2"; }
found() { echo "SELECT string_agg(n::text, ' ' ORDER BY n) FROM numbers WHERE public.outer_of(n) = $1"; }
# define NAME BODY [LANGUAGE]
define() { echo "CREATE OR REPLACE FUNCTION $1(n int) RETURNS int LANGUAGE ${3:-sql} IMMUTABLE AS '$2'"; }

up 3
primary=$(port_of "$(primary_name)")
must "$P" "$(define inner_of 'SELECT n * 2'); $(define outer_of 'SELECT inner_of(n) + 0');
           CREATE TABLE numbers (n int); CREATE INDEX by_outer ON numbers (outer_of(n)); INSERT INTO numbers VALUES (2), (3), (6)"
for port in $(all_ports); do
    wait_for 30 uses "$port" "$(found 6)"
    equal "the first body" 3 "$(by_index "$port" "$(found 6)")"
done

say "a search path that leads to another function"
must "$P" "CREATE SCHEMA other; $(define other.inner_of 'SELECT n')"
equal "another path" "3 6" "$(by_index "$primary" "PREPARE p AS $(found 6); EXECUTE p; SET search_path = other, public; EXECUTE p" | xargs)"
equal "an index under that path" 0A000 "$(sqlstate_of "$P" "SET search_path = other, public; CREATE INDEX ON numbers (outer_of(n))")"

say "a replaced function"
equal "a plan does not outlast the body" "3 2" "$(by_index "$primary" "PREPARE p AS $(found 6); EXECUTE p;
    $(define inner_of 'SELECT n * 3'); EXECUTE p" | xargs)"
for port in $(all_ports); do
    equal "the second body" 2 "$(by_index "$port" "$(found 6)")"
    wait_for 60 uses "$port" "$(found 6)"
    equal "after the rebuild" 2 "$(by_index "$port" "$(found 6)")"
done

say "a function that no unique index can have"
must "$P" "CREATE TABLE singles (n int); CREATE UNIQUE INDEX once ON singles (outer_of(n))"
must "$P" "$(define inner_of 'BEGIN EXECUTE $$SELECT 1$$; RETURN n; END' plpgsql); INSERT INTO numbers VALUES (6)"
wait_for 60 health_says "$primary" '^degraded.*public.once.*statement EXECUTE'
for port in $(all_ports); do
    equal "the third body" "6 6" "$(by_index "$port" "$(found 6)")"
done
equal "a missing function" 42883 "$(sqlstate_of "$P" "DROP FUNCTION public.inner_of; INSERT INTO numbers VALUES (2)")"
must "$P" "DROP FUNCTION public.inner_of; $(define inner_of 'SELECT n * 3'); INSERT INTO numbers VALUES (2)"
wait_for 60 health_says "$primary" '^healthy'
for port in $(all_ports); do
    wait_for 60 uses "$port" "$(found 6)"
    equal "the second body again" "2 2" "$(by_index "$port" "$(found 6)")"
done

say "functions that give no keys"
must "$P" "CREATE DOMAIN positive AS int CHECK (VALUE > 0)"
for body in 'SELECT CASE WHEN n > 0 THEN bad(n - 1) + 1 ELSE 0 END' 'SELECT max(bad.n) FROM numbers' 'SELECT n::positive' \
    'SELECT n FROM generate_series(1, 2) a, generate_series(1, 2) b' 'SELECT max(n) FROM pg_get_keywords()' \
    'SELECT DISTINCT ON (a) n FROM generate_series(1, 2) a, generate_series(1, 2) b'; do
    must "$P" "$(define bad 'SELECT 1'); $(define bad "$body")"
    for keys in '(bad(n))' '(n) WHERE bad(n) = 3'; do
        equal "$body, unique" 0A000 "$(sqlstate_of "$P" "CREATE UNIQUE INDEX ON numbers $keys")"
        grep -q 'WARNING.*will not use index "by_bad"' <<<"$(must "$P" "CREATE INDEX by_bad ON numbers $keys" 2>&1)" || fail "no warning: $body"
        equal "$body" 3 "$(by_index "$primary" "SELECT n FROM numbers WHERE bad(n) = 3 AND n > 0")"
        must "$P" "REINDEX INDEX by_bad; DROP INDEX by_bad"
    done
done
must "$P" "CREATE VIEW shown AS SELECT relname FROM pg_class, numbers; $(define counted 'SELECT count(*) FROM shown, pg_tables');
           CREATE INDEX ON numbers (counted(n))"
must "$P" "$(define early 'BEGIN RETURN late(n); END' plpgsql); CREATE INDEX by_early ON singles (early(n)); $(define late 'SELECT n')"
wait_for 60 uses "$primary" "SELECT FROM singles WHERE early(n) = 1" by_early
must "$P" "$(define twice 'SELECT n + n')"
equal "a body that doubles" 54000 "$(sqlstate_of "$P" "CREATE INDEX ON numbers ($(printf 'twice(%.0s' {1..40})n$(printf ')%.0s' {1..40}))")"

say "a unique index that comes before the privileges of its function"
must "$P" "CREATE ROLE keeper; CREATE SCHEMA hidden; CREATE FUNCTION hidden.half(int) RETURNS int IMMUTABLE RETURN \$1 / 2;
           $(define wrapper 'BEGIN RETURN hidden.half(n); END' plpgsql);
           CREATE TABLE restored (n int); ALTER TABLE restored OWNER TO keeper; CREATE UNIQUE INDEX by_half ON restored (wrapper(n))"
equal "before the GRANT" 42501 "$(sqlstate_of "$P" "INSERT INTO restored VALUES (2)")"
must "$P" "GRANT USAGE ON SCHEMA hidden TO keeper"
equal "after the GRANT" 23505 "$(sqlstate_of "$P" "INSERT INTO restored VALUES (2), (3)")"
wait_for 60 uses "$primary" "SELECT FROM restored WHERE wrapper(n) = 1" by_half

say "loops, also endless ones"
must "$P" "$(define inner_of 'DECLARE r int := 0; BEGIN FOR i IN 1..n LOOP r := r + 3; END LOOP; RETURN r; END' plpgsql)"
for port in $(all_ports); do
    wait_for 60 uses "$port" "$(found 6)"
done
must "$P" "INSERT INTO numbers VALUES (1000)"
for port in $(all_ports); do
    equal "a loop" 1000 "$(by_index "$port" "SET rustydb.read_consistency = strong; $(found 3000)")"
done
for body in 'LOOP END LOOP' 'LOOP BEGIN n := 1 / (n - n); EXCEPTION WHEN others THEN END; END LOOP' \
    'LOOP n := length(repeat(n::text, 500000)); END LOOP' 'PERFORM generate_series(1, 9e18::bigint)' \
    'PERFORM count(*) FROM generate_series(1, 9999) a, generate_series(1, 9999) b' \
    'PERFORM array_agg(repeat(i::text, 99999)) FROM generate_series(1, 9999) i' \
    'WITH RECURSIVE r AS (SELECT 1 UNION ALL TABLE r) SELECT count(*) INTO n FROM r'; do
    must "$P" "$(define endless "BEGIN $body; END" plpgsql)"
    equal "$body" 54000 "$(sqlstate_of "$P" "CREATE INDEX ON numbers (endless(n))")"
done

say "a query, through a replica and across a restart"
replica=$(node_names | tr ' ' '\n' | grep -vx "$(primary_name)" | tail -1)
must "$(port_of "$replica")" "$(define inner_of 'SELECT sum(DISTINCT i) FROM generate_series(1, n) i'); INSERT INTO numbers VALUES (4)"
wait_for 60 uses "$(port_of "$replica")" "$(found 10)"
equal "a row beyond the bound" 54000 "$(sqlstate_of "$(port_of "$replica")" "INSERT INTO numbers VALUES (2000000000)")"
kill_node "$replica"
must "$primary" "INSERT INTO numbers VALUES (4)"
up_again
for port in $(all_ports); do
    wait_for 60 uses "$port" "$(found 10)"
    equal "a query" "4 4" "$(by_index "$port" "SET rustydb.read_consistency = strong; $(found 10)")"
done

say "a function that reads the clock"
must "$P" "$(define aged 'BEGIN RETURN n + (now() < to_timestamp(0))::int; END' plpgsql)"
must "$P" "CREATE INDEX by_age ON numbers (aged(n))" 2>&1 | grep -q 'WARNING.*will not use index "by_age"' || fail "no warning"
must "$P" "INSERT INTO numbers VALUES (77); REINDEX INDEX by_age"
equal "its rows" 77 "$(by_index "$primary" "SELECT n FROM numbers WHERE aged(n) = 77")"
equal "its unique keys" 0A000 "$(sqlstate_of "$P" "CREATE UNIQUE INDEX ON numbers (aged(n))")"

say "a VOLATILE function in SQL"
must "$P" "CREATE FUNCTION unmarked(n int) RETURNS int LANGUAGE sql AS 'SELECT -n'; CREATE INDEX by_sign ON numbers (unmarked(n))"
by_index "$primary" "EXPLAIN SELECT FROM numbers WHERE unmarked(n) = unmarked(77)" | grep -q 'Index Cond' || fail "no index condition"

say "a copy of the database"
must "$P" "CREATE DATABASE model"
PGDATABASE=model must "$P" "$(define inner_of 'SELECT n * 2'); $(define outer_of 'SELECT inner_of(n) + 0');
           CREATE TABLE numbers (n int); CREATE INDEX by_outer ON numbers (outer_of(n)); INSERT INTO numbers VALUES (3)"
must "$P" "CREATE DATABASE copied TEMPLATE model"
PGDATABASE=copied uses "$primary" "$(found 6)" || fail "the copy does not use the index"
equal "the copy" 3 "$(PGDATABASE=copied by_index "$primary" "$(found 6)")"
expect_one_hash
