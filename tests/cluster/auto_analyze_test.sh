#!/usr/bin/env bash
# auto_analyze_test.sh: the primary analyzes a table when a share of its rows has changed, by the table's own storage
# parameters, in every database, and also after a switchover.
source "$(dirname "$0")/lib.sh"
unset RUSTYDB_MAINTENANCE_STATISTICS_CHANGE_PERCENT
up 3
old=$(primary_name)
primary=$(port_of "$old")
replica=$(all_ports | grep -vx "$primary" | head -n 1)
runs_of() { must "$primary" "SELECT autoanalyze_count FROM pg_stat_user_tables WHERE relname = '$1'"; }
has_statistics() { [ "$(sql "$replica" "SELECT count(*) > 0 FROM pg_stats WHERE tablename = '$1'")" = t ]; }
is_counted() { [ "$(sql "$replica" "SELECT reltuples FROM pg_class WHERE relname = '$1'")" = "$2" ]; }

# whole_round: returns when the primary has looked at every table since the call. The first of two tables shows that a
# round has begun since, and the second that this round has ended.
marks=0
whole_round() {
    for _ in first second; do
        marks=$((marks + 1))
        must "$primary" "CREATE TABLE mark$marks AS SELECT generate_series(1, 100) n"
        wait_for 90 has_statistics "mark$marks"
    done
}

say "the share of changed rows decides"
must "$replica" "CREATE DATABASE shop"
PGDATABASE=shop must "$replica" 'CREATE SCHEMA "Odd one"; CREATE TABLE "Odd one"."Far away" AS SELECT generate_series(1, 51) n'
must "$replica" "CREATE TABLE grown (n int); CREATE TABLE updated (n int); CREATE TABLE steady (n int); CREATE TABLE tiny (n int);
                 CREATE TABLE off (n int) WITH (autovacuum_enabled = off); CREATE TABLE loaded (n int);
                 CREATE TABLE eager (n int) WITH (autovacuum_analyze_threshold = 1, autovacuum_analyze_scale_factor = 0);
                 INSERT INTO updated SELECT generate_series(1, 1000); INSERT INTO steady TABLE updated; ANALYZE updated, steady" 2>/dev/null
must "$replica" "INSERT INTO grown SELECT generate_series(1, 4000); INSERT INTO off TABLE grown;
                 INSERT INTO tiny SELECT generate_series(1, 50); INSERT INTO eager VALUES (1), (2);
                 UPDATE updated SET n = -n WHERE n <= 151; UPDATE steady SET n = -n WHERE n <= 150"
open_session 1 "$replica"
expect 1 "CREATE TEMPORARY TABLE mine AS SELECT generate_series(1, 100) n" "SELECT 100"
expect 1 "BEGIN; INSERT INTO loaded SELECT generate_series(1, 500)" BEGIN
must "$replica" "ANALYZE loaded" 2>/dev/null
expect 1 COMMIT COMMIT
whole_round
equal "runs" "1 1 1 0 0 0" "$(for t in grown updated eager steady tiny off; do runs_of $t; done | xargs)"
wait_for 90 is_counted grown 4000
wait_for 90 is_counted loaded 500
PGDATABASE=shop has_statistics "Far away" || fail "the table of another database is not analyzed"
! grep -h "AUTO ANALYZE" "$DIR"/n*/logs/*.log || fail "a job has failed"
close_session 1

say "it gives way to DDL"
must "$primary" "CREATE FUNCTION slowly(n int) RETURNS bool IMMUTABLE LANGUAGE plpgsql
                 AS 'BEGIN FOR i IN 1..10000 LOOP n := n + 1; END LOOP; RETURN true; END'"
is_analyzed_now() { [ "$(sql "$primary" "SELECT count(*) > 0 FROM pg_locks WHERE relation = '$1'::regclass")" = t ]; }
has_begun() { is_analyzed_now "$1" || [ "$(runs_of "$1")" != 0 ]; }
alter_during_analyze() {
    marks=$((marks + 1))
    must "$primary" "CREATE TABLE slow$marks (n int); CREATE INDEX ON slow$marks (n) WHERE slowly(n)" 2>/dev/null
    must "$primary" "INSERT INTO slow$marks SELECT generate_series(1, 2000)"
    wait_for 90 has_begun "slow$marks"
    must "$primary" "ALTER TABLE slow$marks ADD COLUMN added int"
    [ "$(runs_of "slow$marks")" = 0 ] || LATE="the ANALYZE ran to its end"
}
in_time alter_during_analyze

say "a new primary goes on"
# Each replica computes the slow index's keys itself, which takes seconds, and a switchover refuses a target that lags.
expect_one_hash
cluster switchover >/dev/null || fail "switchover"
primary=$(port_of "$(primary_name)")
must "$replica" "INSERT INTO tiny SELECT generate_series(1, 60)"
wait_for 90 is_counted tiny 110
