#!/usr/bin/env bash
# later_dumps_test.sh: what pg_dump 17 and 18 write and PostgreSQL 15 lacks takes effect, also through a replica:
# NOT NULL as a table's constraint, the privilege MAINTAIN, and statistics.
source "$(dirname "$0")/lib.sh"

up 2
R=$(all_ports | grep -vx "$(port_of "$(primary_name)")")
# states WANTED STATEMENT...: each one ends with that SQLSTATE.
states() {
    local statement
    for statement in "${@:2}"; do equal "$statement" "$1" "$(sqlstate_of "$R" "$statement")"; done
}
# says WANTED STATEMENT: its rows and warnings, on one line.
says() { equal "$2" "$1" "$(must "$R" "$2" 2>&1 | paste -sd ' ')"; }

must "$R" 'CREATE TABLE p (a int, "B" int, c int NOT NULL NO INHERIT DEFAULT 0, d bool CHECK (NOT NULL IS NULL OR d OR NOT d));
    CREATE TABLE child (NOT NULL a, x int, CONSTRAINT named NOT NULL"B") INHERITS (p); INSERT INTO p DEFAULT VALUES'
says 'a B' "SELECT attname FROM pg_attribute WHERE attrelid = 'child'::regclass AND attnum > 0 AND attnotnull ORDER BY attnum"
states 23502 'INSERT INTO child (a) VALUES (1)' 'ALTER TABLE p ADD NOT NULL a'
states 42703 'CREATE TABLE wrong (a int, NOT NULL b)'
states 42601 'CREATE TABLE wrong (a int, NOT NULL a + 1)' 'CREATE TABLE wrong (a int, NOT NULL)'
states ok 'INSERT INTO child VALUES (1, 1, NULL)' 'ALTER TABLE p ADD CONSTRAINT later NOT NULL a NOT VALID'
states 23514 'INSERT INTO p VALUES (1, 1, NULL)' 'INSERT INTO p DEFAULT VALUES' 'ALTER TABLE p VALIDATE CONSTRAINT later'
must "$R" 'UPDATE p SET a = 1, "B" = 1; ALTER TABLE p VALIDATE CONSTRAINT later, ADD CONSTRAINT now NOT NULL "B"'
states 23502 'INSERT INTO p (a) VALUES (1)'

must "$R" "CREATE ROLE keeper LOGIN; CREATE TABLE t (id int PRIMARY KEY, word text, list int[], doc json);
    INSERT INTO t SELECT generate_series(1, 10); CREATE MATERIALIZED VIEW m AS SELECT id FROM t; CREATE UNIQUE INDEX ON m (id)"
counts="pg_restore_relation_stats('version', 180000, 'schemaname', 'public', 'relname'"
column="pg_restore_attribute_stats('schemaname', 'public', 'relname', 't', 'inherited', false, 'attname'"
work=('REINDEX TABLE t' 'CLUSTER t USING t_pkey' 'REFRESH MATERIALIZED VIEW m' 'REFRESH MATERIALIZED VIEW CONCURRENTLY m'
    'BEGIN; LOCK t; COMMIT' "SELECT $counts, 't')")
PGUSER=keeper states 42501 "${work[@]}"
must "$R" 'GRANT MAINTAIN ON t, m TO keeper'
PGUSER=keeper states ok "${work[@]}" 'VACUUM FULL t'
PGUSER=keeper states 42501 'TABLE t' 'TABLE m' 'ALTER TABLE t ADD z int'
PGUSER=keeper says '' 'SET client_min_messages = warning; ANALYZE t'
says '{postgres=arwdDxt/postgres,keeper=m/postgres}|t' "SELECT relacl, has_table_privilege('keeper', oid, 'maintain') FROM pg_class WHERE relname = 't'"
must "$R" 'REVOKE ALL ON t FROM keeper; ALTER DEFAULT PRIVILEGES GRANT SELECT, MAINTAIN ON TABLES TO keeper; CREATE TABLE fresh ()'
says 'f|t' "SELECT has_table_privilege('keeper', 't', 'maintain'), has_table_privilege('keeper', 'fresh', 'maintain')"
states 0LP01 'GRANT MAINTAIN ON SCHEMA public TO keeper' 'GRANT MAINTAIN (id) ON t TO keeper'

must "$R" 'ALTER TABLE t SET (autovacuum_enabled = off); INSERT INTO t SELECT generate_series(11, 1000)'
says 't t' "SELECT * FROM $counts, 't', 'relpages', 7, 'reltuples', 1000::real, 'relallvisible', 0); SELECT $counts, 't_pkey', 'relpages', 3)"
says '7 3' "SELECT relpages FROM pg_class WHERE relname IN ('t', 't_pkey') ORDER BY relname"
says t "SELECT $column, 'word', 'null_frac', 0::real, 'n_distinct', 5::real, 'most_common_vals', '{x}', 'most_common_freqs', '{0.75}'::real[])"
says t "SELECT $column, 'word', 'histogram_bounds', '{a,B,c}')"
says '5|{x}|{B,a,c}' "SELECT n_distinct, most_common_vals, histogram_bounds FROM pg_stats WHERE tablename = 't' AND attname = 'word'"
for port in $(all_ports); do
    must "$port" "EXPLAIN SELECT * FROM t WHERE word = 'x'" | grep -q 'rows=750 ' || fail "the planner at $port ignores the statistics"
done
says 'WARNING:  invalid input syntax for type integer: "x" f' "SELECT $column, 'id', 'histogram_bounds', '{1,x}', 'avg_width', 9)"
says 9 "SELECT avg_width FROM pg_stats WHERE tablename = 't' AND attname = 'id'"
says 'WARNING:  argument "null_frac" is out of range f' "SELECT $column, 'id', 'null_frac', 'NaN'::real)"
says 'WARNING:  could not determine an equality operator for column "doc" f' "SELECT $column, 'doc', 'histogram_bounds', '{1,2}')"
says 'WARNING:  skipping statistics of the elements of column "list" f' "SELECT $column, 'list', 'most_common_elems', '{1}')"
says 'WARNING:  unrecognized argument name: "attnum" f' "SELECT $counts, 't', 'attnum', 1)"
says 't 7' "BEGIN; SELECT $counts, 't', 'relpages', 8); ROLLBACK; SELECT relpages FROM pg_class WHERE relname = 't'"
says 2 "SELECT count(*) FROM pg_class, $counts, relname::text, 'relpages', 1) WHERE relname IN ('p', 'child') AND relkind = 'r'"
states 22023 "SELECT $counts)" "SELECT $counts, NULL)"
states 42P01 "SELECT $counts, 'nowhere')"
states 42703 "SELECT $column, 'nowhere')"
states 25006 "BEGIN READ ONLY; SELECT $counts, 't')"
expect_one_hash
