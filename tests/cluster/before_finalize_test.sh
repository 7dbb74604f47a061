#!/usr/bin/env bash
# before_finalize_test.sh: what release 0.6.0 could not read after a rollback is refused until finalize, and the refusal says so.
# What that release accepts is accepted, and keys keep its results.
"$(dirname "$0")/../releases/build_first.sh" || exit
source "$(dirname "$0")/upgrade_lib.sh"
ln -s "$(realpath "$BUILD/releases/0.6.0")" "$OPT/0.6.0"

WAITING=(
    "CREATE VIEW v1 AS SELECT pg_sleep(0)::text"
    "CREATE TYPE dense AS ENUM ('1', '2'); DO \$\$ BEGIN FOR n IN 3..24 LOOP EXECUTE format('ALTER TYPE dense ADD VALUE %L %s %L',
        n, CASE WHEN n % 4 IN (3, 0) THEN 'BEFORE' ELSE 'AFTER' END, n - 1); END LOOP; END \$\$"
    "GRANT MAINTAIN ON t TO PUBLIC"
    "CREATE TYPE shell"
    "CREATE VIEW set_keys AS SELECT rank() OVER (ORDER BY generate_series(1, 2))"
    "CREATE TABLE hashed (a text); CREATE INDEX ON hashed USING hash (a)"
    "CREATE TABLE tried (a text); CREATE INDEX ON tried USING spgist (a)"
    "CREATE DOMAIN bytewise AS text COLLATE \"C\""
    "CREATE COLLATION by_bytes (locale = 'C')"
    "CREATE VIEW v2 AS SELECT (r).f1 FROM (SELECT (SELECT ROW(1, 2)) AS r) x"
    "CREATE VIEW v7 AS WITH unused AS (SELECT timeofday()) SELECT 1"
    "CREATE POLICY p2 ON t USING (EXISTS (WITH unused AS (TABLE pg_available_extensions) SELECT 1))"
    "CREATE FUNCTION f2() RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (pg_sleep(0))'"
    "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT pg_column_size(1)'"
    "CREATE FUNCTION f3() RETURNS int LANGUAGE sql AS 'SELECT (ROW(1, timeofday())).f1'"
    "CREATE FUNCTION f4() RETURNS int LANGUAGE sql AS 'SELECT (ROW(1, EXISTS (TABLE pg_available_extensions))).f1'"
    "CREATE FUNCTION f5() RETURNS void LANGUAGE sql AS 'INSERT INTO ids VALUES (1) ON CONFLICT (id) WHERE pg_column_size(id) > 0 DO NOTHING'"
    "ALTER SYSTEM SET wal.mark_sync_interval_ms = 20"
    "ALTER SYSTEM SET archive_command = 'true %p %f'"
    "ALTER SYSTEM RESET auth.rules"
    "CREATE TABLE names (c refcursor[])"
    "CREATE VIEW v9 AS SELECT ctid::text AS place FROM t"
    "SELECT xmin FROM t"
    "CREATE VIEW sampled AS SELECT s FROM t TABLESAMPLE SYSTEM (1)"
    "CREATE VIEW forked AS SELECT pg_relation_size('t', 'main')"
    "CREATE VIEW aged AS SELECT age('5'::xid)"
    "CREATE VIEW ends AS SELECT pg_terminate_backend(0, 1)"
    "CREATE TABLE marks (s pg_snapshot)"
    "CREATE TYPE pair AS (a int, b int); CREATE TABLE pairs OF pair"
    "SET standard_conforming_strings = off"
    "CREATE TABLE long1 (s text UNIQUE); INSERT INTO long1 VALUES (repeat('a', 784))"
    "CREATE TABLE long2 AS SELECT repeat('a', 784) AS s; CREATE INDEX ON long2 (s)"
    "CREATE TABLE wide AS SELECT $(seq -s , -f '1::int8 c%g' 493)"
    "CREATE VIEW v10 AS SELECT 1 FROM t, ids FOR UPDATE OF t FOR SHARE OF ids"
    "CREATE VIEW v11 AS $(seq -s ' UNION ALL ' -f 'SELECT %g' 598)"
    "CREATE VIEW v12 AS SELECT ARRAY[$(seq -s , -f '(SELECT %g)' 2000)]"
    "CREATE VIEW v8 AS SELECT s::refcursor::text FROM t"
    "CREATE FUNCTION f6(OUT c refcursor, OUT n int) LANGUAGE plpgsql AS 'BEGIN END'"
    "CREATE FUNCTION f7() RETURNS void LANGUAGE plpgsql AS 'DECLARE c CURSOR FOR SELECT 1; BEGIN END'"
    "CREATE FUNCTION f8(anyelement) RETURNS anyelement LANGUAGE sql AS 'SELECT \$1'"
    "CREATE FUNCTION f9() RETURNS record LANGUAGE sql AS 'SELECT 1, 2'"
    "CREATE FUNCTION f10() RETURNS int RETURN 1"
    "CREATE CAST (int AS date) WITH INOUT"
    "CREATE PROCEDURE p1(OUT n int) LANGUAGE sql AS 'SELECT 1'"
    "CREATE FUNCTION g1() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1'; CREATE TABLE g1 (n int GENERATED ALWAYS AS (g1()) STORED)"
    "CREATE FUNCTION g2(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT \$1'; CREATE TABLE g2 (n int) PARTITION BY LIST (g2(n))"
    "CREATE FUNCTION make_date(text) RETURNS int LANGUAGE sql AS 'SELECT 1'"
    "CREATE TYPE d1 AS (n int); CREATE FUNCTION d1(n int DEFAULT ('(1)'::d1).n) RETURNS int LANGUAGE sql AS 'SELECT 1'"
    "CREATE TYPE r1 AS (n int); CREATE TYPE r2 AS (r r1); CREATE FUNCTION wrapped(r1) RETURNS r2 LANGUAGE sql AS 'SELECT \$1'"
    "CREATE AGGREGATE a1(int) (SFUNC = int4pl, STYPE = int); CREATE FUNCTION a1(text) RETURNS int LANGUAGE sql AS 'SELECT 1'"
    "DO 'BEGIN COMMIT; END'"
    "SET client_encoding = latin1"
    "CREATE DATABASE shop"
    "ALTER SCHEMA public RENAME TO common; ALTER SCHEMA common RENAME TO public"
    "ALTER ROLE postgres SET default_transaction_isolation = serializable; ALTER ROLE postgres RESET ALL"
    "ALTER ROLE postgres SET stats_fetch_consistency = cache; ALTER ROLE postgres RESET ALL"
    "LISTEN news"
    "CREATE TABLE heir () INHERITS (old_arrays)"
    "SELECT pg_notify('news', '')"
    "CREATE FUNCTION tf() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'"
    "CREATE FUNCTION ef() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'"
    "CREATE EVENT TRIGGER eg ON sql_drop EXECUTE FUNCTION ef()"
    "CREATE TRIGGER tg AFTER INSERT ON t EXECUTE FUNCTION tf()"
    "CREATE RULE ru AS ON DELETE TO t DO ALSO NOTHING"
    "COMMENT ON DATABASE postgres IS 'first'"
    'CREATE EXTENSION "uuid-ossp"'
    "CREATE FOREIGN DATA WRAPPER w; CREATE SERVER s FOREIGN DATA WRAPPER w; CREATE FOREIGN TABLE far () SERVER s"
)
# Release 0.6.0 accepts its longest key and its widest rows. It accepts these patterns in a definition, and fails when it runs them.
ACCEPTED=(
    "CREATE TABLE longest (s text UNIQUE); INSERT INTO longest VALUES (repeat('a', 783))"
    "CREATE TABLE widest AS SELECT $(seq -s , -f '1::int8 c%g' 492)"
    "CREATE TABLE texts AS SELECT $(seq -s , -f "md5('') c%g" 500)"
    "CREATE TABLE opted (a int OPTIONS (x '1')); ALTER TABLE opted ADD b int OPTIONS (x '1', x '2')"
    "CREATE VIEW locks AS SELECT 1 FROM t, ids FOR UPDATE"
    "CREATE VIEW arms AS $(seq -s ' UNION ALL ' -f 'SELECT %g' 590)"
    "CREATE VIEW v3 AS SELECT regexp_replace(s, s, '', 1, 1, 'e') FROM t"
    "CREATE VIEW v4 AS SELECT * FROM regexp_matches('a', '(?e)a')"
    "CREATE VIEW v5 AS SELECT s ~ ANY ('{a,(?b)a}') FROM t"
    "CREATE VIEW v6 AS SELECT to_jsonb(s) @? '\$ ? (@ like_regex \"(?<=x.*)y\")' FROM t"
    "ALTER TABLE t ADD CHECK (s !~ '(?<=x.*)y')"
    "CREATE POLICY p ON t USING (s ~ '(?b)a')"
    "CREATE INDEX ON t ((s ~ '(?<=x.*)y'))"
    "CREATE TABLE parts (s text) PARTITION BY LIST ((s ~ '(?b)a')); CREATE TABLE rest PARTITION OF parts DEFAULT"
    "CREATE FUNCTION g() RETURNS bool LANGUAGE sql AS 'SELECT ''a'' ~ ''(?b)a'''"
)
waits() { refused 'HINT: .*rusty-db-cluster finalize' psql -Xp "$P" -c "$1"; }
# The node's own values, and how many of them the catalog has.
own_keys() {
    must "$P" "SELECT string_agg(value, ' ' ORDER BY name), count(s) FROM v_configuration c LEFT JOIN
        (SELECT name AS s FROM rustydb_node_setting) r ON s = section || '.' || name WHERE name IN ('scrub_rate_mb', 'turn_timeout')"
}

BIN=$OPT/0.6.0/bin up_installed 1
must "$P" "CREATE TABLE t (s text); CREATE TABLE patterns (s text); CREATE INDEX ON patterns (('a' ~ s));
           CREATE TABLE unusable (a int, s text, g bool GENERATED ALWAYS AS (s ~ '(?b)a') STORED);
           CREATE TABLE keys (s text); CREATE UNIQUE INDEX ON keys (regexp_instr(s, 'a', 1, 1, 0, '', 1));
           INSERT INTO keys VALUES ('a'); CREATE TABLE ids (id int PRIMARY KEY);
           CREATE TABLE w (a int, b int); CREATE VIEW whole AS SELECT count(w) FROM w;
           CREATE TABLE elder (n int); CREATE VIEW only_elder AS SELECT n FROM ONLY elder;
           CREATE VIEW elder_type AS SELECT NULL::elder AS e, 'elder'::regclass::text; CREATE POLICY own ON elder USING (n > 0);
           CREATE POLICY only_elder ON ids USING (id IN (SELECT n FROM ONLY elder));
           CREATE DOMAIN old_grid AS int[][]; CREATE TABLE old_arrays (a int[][]);
           CREATE VIEW frozen AS SELECT datfrozenxid FROM pg_database"
for statement in "${ACCEPTED[@]}"; do
    must "$P" "BEGIN; $statement; ROLLBACK"
done
must "$P" "ALTER SYSTEM SET scrub_rate_mb = 7" 2>/dev/null
must "$P" "SELECT lo_from_bytea(4710, 'old')" >/dev/null
must "$P" "CREATE SNAPSHOT early" 2>/dev/null
old_views=$(must "$P" "SELECT array_agg(oid) FROM pg_class WHERE relkind = 'v'")
cluster upgrade --to 0.6.1 --accept-downtime >/dev/null || fail "upgrade"
wait_for 30 all_healthy

say "before finalize"
must "$P" "CREATE TABLE covered AS SELECT 1 AS a, 2 AS b; CREATE INDEX ON covered (a) INCLUDE (b)"
covered_scan() { PGOPTIONS="-c enable_seqscan=off" must "$P" "EXPLAIN SELECT b FROM covered WHERE a = 1" | grep -o 'Index.* Scan'; }
equal "INCLUDE before finalize" "Index Scan" "$(covered_scan)"
public_comment() { must "$P" "SELECT description FROM pg_description WHERE objoid = 2200 AND description = obj_description(2200, 'pg_namespace')"; }
equal "the implied comment" "standard public schema" "$(public_comment)"
for statement in "${WAITING[@]}" "INSERT INTO patterns VALUES ('(?b)a')" "ALTER TABLE w DROP a" "ALTER TABLE w ALTER a TYPE text"; do
    waits "$statement"
done
for change in "preferred_primaries = 'n1'" "failback_interval = 5" "statistics_change_percent = 5"; do
    waits "ALTER SYSTEM SET $change"
done
PGDATABASE=template1 waits "CREATE SCHEMA s"
new_views=$(must "$P" "SELECT oid::regclass FROM pg_class WHERE relkind = 'v' AND oid <> ALL ('$old_views')")
[ -n "$new_views" ] || fail "no new views"
for view in $new_views; do
    waits "CREATE VIEW reader AS TABLE $view"
done
refused 'HINT: +Use DROP ... CASCADE' psql -Xp "$P" -c "CREATE VIEW reader AS SELECT a FROM w; ALTER TABLE w DROP a"
refused 'duplicate key' psql -Xp "$P" -c "INSERT INTO keys VALUES ('ba')" # both keys are 0 in release 0.6.0
must "$P" "CREATE VIEW accepted AS SELECT s ~ '(?<=x)y' AS a, s ~ '(' AS b, regexp_like(s, '(?b)', 'q') AS c, s || pg_sleep(0) AS d FROM t;
           ALTER TABLE unusable DROP a"
must "$P" "CREATE VIEW first_field AS SELECT (ROW(1, timeofday())).f1" # a view stores only the field
must "$P" "ALTER SYSTEM RESET wal.mark_sync_interval_ms"
must "$P" "ALTER SYSTEM SET turn_timeout = 77"
must "$P" "SELECT pg_database_size('postgres')" >/dev/null
equal "extensions" plpgsql "$(must "$P" "DROP EXTENSION IF EXISTS other, plpgsql; CREATE EXTENSION pg_stat_statements; SELECT extname FROM pg_extension" 2>/dev/null)"
must "$P" "VACUUM ANALYZE"
equal "a catalog table that waits" 42P01 "$(sqlstate_of "$P" "TABLE rustydb_node_setting")"
for statement in "${ACCEPTED[@]}"; do
    must "$P" "$statement"
done
waits "INSERT INTO t VALUES ('a')"
waits "INSERT INTO parts VALUES ('a')"
must "$P" "INSERT INTO t VALUES (NULL); REINDEX TABLE t"
must "$P" "CREATE TABLE repeated (a int); CREATE INDEX filled ON repeated (a);
           INSERT INTO repeated SELECT g % 3 FROM generate_series(1, 9000) g; CREATE INDEX built ON repeated ((-a))"
repeated_keys() {
    PGOPTIONS="-c enable_seqscan=off" must "$P" "SELECT (SELECT count(*) FROM repeated WHERE a = 1), (SELECT count(*) FROM repeated WHERE -a = -2)"
}
must "$P" "CREATE DOMAIN new_grid AS int[][]; CREATE TABLE new_arrays AS TABLE old_arrays"
equal "marks in a dump" 1 "$(pg_dump -p "$P" -t only_elder | grep -c 'ONLY unknown')"

say "after a rollback"
cluster upgrade --rollback --accept-downtime >/dev/null || fail "rollback"
wait_for 30 all_healthy
pg_dump -p "$P" >/dev/null || fail "pg_dump"
must "$P" "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r'" >/dev/null
equal "keys after a rollback" 2 "$(grep -cE '= (7|77)$' "$DIR/n1/conf/rustydb.auto.toml")"
equal "brackets after a rollback" "0|{1}" "$(must "$P" "SELECT min(attndims), '{1}'::new_grid FROM pg_attribute")"
equal "a field of a row" 1 "$(must "$P" "TABLE first_field")"
equal "repeated keys after a rollback" "3000|3000" "$(repeated_keys)"
equal "rows" 1 "$(must "$P" "SELECT count(*) FROM t")"
cluster upgrade --to 0.6.1 --accept-downtime >/dev/null || fail "the second upgrade"
wait_for 30 all_healthy

say "after finalize"
cluster finalize >/dev/null || fail "finalize"
equal "INCLUDE of an older index" "Index Scan" "$(covered_scan)"
must "$P" "REINDEX TABLE covered"
equal "INCLUDE after REINDEX" "Index Only Scan" "$(covered_scan)"
for statement in "${WAITING[@]}"; do
    must "$P" "$statement"
done
must "$P" "CREATE TABLE last_arrays AS TABLE old_arrays"
equal "brackets of columns" "{1,1,0}" \
    "$(must "$P" "SELECT array_agg(attndims ORDER BY attrelid) FROM pg_attribute WHERE attrelid::regclass::text LIKE '%_arrays' AND attnum = 1")"
equal "brackets of domains" "{1,2}" "$(must "$P" "SELECT array_agg(typndims ORDER BY oid) FROM pg_type WHERE typname IN ('old_grid', 'new_grid')")"
equal "the stored comment" "standard public schema" "$(public_comment)"
must "$P" "INSERT INTO repeated SELECT g % 3 FROM generate_series(1, 9000) g"
equal "repeated keys of both formats" "6000|6000" "$(repeated_keys)"
equal "keys from before finalize" "7 77|0" "$(own_keys)"
must "$P" "ALTER SYSTEM RESET scrub_rate_mb"
equal "after RESET" "16 77|1" "$(own_keys)"
must "$P" "CREATE ROLE plain LOGIN; ALTER ROLE plain SET work_mem = 999"
equal "what a plain role reads" "work_mem 42501" "$(export PGUSER=plain
    echo "$(sql "$P" "SELECT name FROM rustydb_role_setting") $(sqlstate_of "$P" "TABLE rustydb_node_setting")")"
must "$P" "CREATE OR REPLACE VIEW whole AS SELECT count(w) FROM w; ALTER TABLE w DROP a"
wait_for 60 sql "$P" "INSERT INTO t VALUES ('a'); INSERT INTO parts VALUES ('a')" 2>/dev/null
child="CREATE TABLE younger () INHERITS (elder)"
must "$P" "ALTER POLICY only_elder ON ids RENAME TO renamed; ALTER POLICY renamed ON ids RENAME TO only_elder;
           ALTER POLICY only_elder ON ids TO postgres WITH CHECK (id IN (SELECT n FROM elder))"
refused 'policy only_elder on table ids from before the upgrade' psql -Xp "$P" -c "$child"
must "$P" "ALTER POLICY only_elder ON ids USING (id IN (SELECT n FROM ONLY elder))"
refused 'view "only_elder" from before the upgrade' psql -Xp "$P" -c "CREATE TABLE other (n int); ALTER TABLE other INHERIT elder"
must "$P" "CREATE VIEW newer AS TABLE elder; CREATE POLICY newer ON ids USING (id IN (TABLE elder)); ALTER POLICY newer ON ids TO postgres"
must "$P" "CREATE OR REPLACE VIEW only_elder AS SELECT n FROM ONLY elder; $child; INSERT INTO younger VALUES (1)"
equal "views with and without ONLY" "0|1" "$(must "$P" "SELECT (SELECT count(*) FROM only_elder), count(*) FROM newer")"
must "$P" "RESTORE SNAPSHOT early" 2>/dev/null
equal "keys after the restore of a snapshot that lacks their table" "16 77|1" "$(own_keys)"
refused 'policy only_elder on table ids from before the upgrade' psql -Xp "$P" -c "$child"
must "$P" "CREATE DATABASE copied TEMPLATE postgres"
refused 'policy only_elder on table ids from before the upgrade' psql -Xp "$P" -d copied -c "$child"
must "$P" "CREATE DATABASE loaded"
pg_dump -p "$P" -t elder -t only_elder -t ids | psql -Xq -p "$P" -d loaded -v ON_ERROR_STOP=1 >/dev/null || fail "a dump with marks"
refused 'policy only_elder on table ids from before the upgrade' psql -Xp "$P" -d loaded -c "$child"
for name in postgres copied loaded; do
    refused 'view "only_elder" from before the upgrade' psql -Xp "$P" -d "$name" -c "DROP POLICY only_elder ON ids; $child"
done
must "$P" "DROP DATABASE copied"
must "$P" "DROP DATABASE loaded"
must "$P" "CREATE DATABASE shop"
equal "tables of a new database" 0 "$(PGDATABASE=shop must "$P" "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'")"
for name in postgres shop; do
    PGDATABASE=$name must "$P" "SELECT lo_from_bytea(4711, '$name'); ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC" >/dev/null
done
equal "a large object from before" old "$(must "$P" "SELECT encode(lo_get(4710), 'escape')")"
equal "a view of 0.6.0 keeps its type" oid "$(must "$P" "SELECT DISTINCT pg_typeof(datfrozenxid) FROM frozen")"
equal "the age after finalize" 0 "$(must "$P" "SELECT max(age(datfrozenxid)) FROM pg_database")"
equal "keys that differ in COLLATE, as 0.6.0 accepts them" 2 \
    "$(must "$P" "SELECT DISTINCT ON (a COLLATE \"C\") b FROM (VALUES ('x', 1), ('x', 2)) v (a, b) ORDER BY a, b DESC")"
