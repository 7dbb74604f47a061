#!/usr/bin/env bash
# kept_plans_test.sh: a prepared statement at a replica follows each change of its table's definition, however the change is logged.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (k int, n int); INSERT INTO t VALUES (1, 1); CREATE TABLE apart (s text); CREATE ROLE reader;
    GRANT SELECT ON t TO reader; CREATE POLICY everyone ON t USING (true); ALTER TABLE t ENABLE ROW LEVEL SECURITY"
wait_for 60 all_healthy
open_session 1 "$(all_ports | grep -vx "$(port_of "$(primary_name)")" | head -n 1)"
expect 1 "SET rustydb.read_consistency = strong" "SET"
expect 1 "SET ROLE reader; PREPARE s AS SELECT pg_is_in_recovery() AS r, sum(n) FROM t" "SET; PREPARE"

# follows DDL SUM: the plan has outlived a change of another table when the DDL comes.
follows() {
    must "$P" "ALTER TABLE apart ALTER s SET DEFAULT '$RANDOM'"
    expect 1 "EXECUTE s" "r|sum; t|$sum;"
    must "$P" "$1"
    sum=$2
    expect 1 "EXECUTE s" "r|sum; t|$sum;"
}
sum=1

say "rows of the catalogs are updated, inserted and deleted"
follows "ALTER TABLE t RENAME n TO old; ALTER TABLE t ADD n int DEFAULT 2" 2
follows "CREATE POLICY nobody ON t AS RESTRICTIVE USING (false)" ""
follows "DROP POLICY nobody ON t" 2

say "a large transaction is applied in parts, and another DDL commits before it"
open_session 2 "$P"
expect 2 "BEGIN; SAVEPOINT a; CREATE TABLE heir () INHERITS (t); INSERT INTO heir (n) VALUES (5); RELEASE a" "BEGIN"
expect 2 "CREATE TABLE filler AS SELECT md5(g::text) FROM generate_series(1, 100000) g" "SELECT 100000"
follows "COMMENT ON TABLE apart IS 'apart'" 2
expect 2 "COMMIT" "COMMIT"
expect 1 "EXECUTE s" "r|sum; t|7;"
for n in 1 2; do close_session $n; done
