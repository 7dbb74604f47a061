#!/usr/bin/env bash
# catalog.sh [--tables N] [--partitions N] [--perf DIR]: milliseconds of server processor time for DDL, catalog queries
# and pg_dump among 100 and among N tables (10000), on a RustyDB node and on a PostgreSQL 15. With --perf, DIR gets a
# profile of the node for each row. Run as root.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
OURS=15964 THEIRS=15998 tables=10000 partitions=1000 profiles=''
while [ $# -gt 0 ]; do
    case $1 in
    --tables) tables=$2; shift 2 ;;
    --partitions) partitions=$2; shift 2 ;;
    --perf) profiles=$2; shift 2 ;;
    *) sed -n '2,4s/^# //p' "$0" >&2; exit 2 ;;
    esac
done
start_both -c autovacuum=off -c jit=off -c max_parallel_workers_per_gather=0 -c max_locks_per_transaction=1024
node=$(pgrep -f "rusty-db-server.*$WORK/cluster" | head -n 1)
postmaster=$(head -n 1 "$WORK/pg/data/postmaster.pid")

# PostgreSQL's is that of the sessions that have ended, in steps of 10 ms.
used_ms() {
    if [ "$1" = "$OURS" ]; then
        awk '{ ns += $1 } END { print ns / 1e6 }' /proc/"$node"/task/*/schedstat
    else
        sleep 0.2
        awk '{ print ($16 + $17) * 10 }' "/proc/$postmaster/stat"
    fi
}

# row NAME RUNS COMMAND..: the command gets a port as its last argument.
row() {
    local name=$1 runs=$2 port before recorder
    shift 2
    printf '%-12s %6s' "$name" "$size"
    for port in $OURS $THEIRS; do
        recorder=''
        if [ -n "$profiles" ] && [ "$port" = "$OURS" ]; then
            perf record -q -g -F 999 -p "$node" -o "$profiles/perf.$name" &
            recorder=$!
            sleep 0.3
        fi
        before=$(used_ms "$port")
        "$@" "$port" || exit 1
        awk "BEGIN { printf \" %10.2f\", ($(used_ms "$port") - $before) / $runs }"
        [ -z "$recorder" ] || { kill -INT "$recorder" && wait "$recorder"; }
    done
    echo
}

run() { psql -Xq -v ON_ERROR_STOP=1 -o /dev/null -p "$1"; }
repeat() { for _ in $(seq "$1"); do echo "$2"; done | run "$3"; }
each() { row "$1" "$2" repeat "$2" "$3"; }
dump() { "$PG_BIN/pg_dump" -s -f /dev/null -p "$1"; }
idle() { sleep 5; }

make_tables() {
    local i
    for i in $(seq "$1" "$2"); do
        [ $((i % 100)) != 1 ] || echo "BEGIN;"
        echo "CREATE TABLE t$i (id serial PRIMARY KEY, a int DEFAULT 1, b text CHECK (b <> ''),
                                r int REFERENCES t$((i - (i - 1) % 10)));"
        [ $((i % 100)) != 0 ] && [ "$i" != "$2" ] || echo "COMMIT;"
    done | run "$3"
}

make_partitions() {
    {
        echo "CREATE TABLE p (id int PRIMARY KEY, v text) PARTITION BY LIST (id);"
        seq "$size" | sed 's/.*/CREATE TABLE p& PARTITION OF p FOR VALUES IN (&);/'
    } | run "$1"
}

echo "work           size    RustyDB PostgreSQL"
made=0
for size in 100 "$tables"; do
    row make $((size - made)) make_tables $((made + 1)) "$size"
    made=$size
    each first_drop 1 "CREATE TABLE z (); DROP TABLE z;"
    each column 100 "ALTER TABLE t6 ADD x int; ALTER TABLE t6 DROP x;"
    each table 100 "CREATE TABLE z (id serial PRIMARY KEY, r int REFERENCES t1); DROP TABLE z;"
    each temporary 100 "CREATE TEMP TABLE z (id serial PRIMARY KEY); DROP TABLE z;"
    each index 100 "CREATE INDEX z ON t5 (a); DROP INDEX z;"
    each view 100 "CREATE VIEW z AS SELECT * FROM t5; DROP VIEW z;"
    each type 100 "CREATE TYPE z AS ENUM (); DROP TYPE z;"
    each rename 100 "ALTER TABLE t5 RENAME TO z; ALTER TABLE z RENAME TO t5;"
    each grant 100 "GRANT SELECT ON t5 TO PUBLIC; REVOKE SELECT ON t5 FROM PUBLIC;"
    each truncate 100 "TRUNCATE t5 RESTART IDENTITY;"
    each analyze 100 "ANALYZE t5;"
    each pg_type 100 "SELECT * FROM pg_type WHERE typname = 't5';"
    each describe 20 '\d+ t5'
    each columns 20 "SELECT * FROM information_schema.columns WHERE table_name = 't5';"
    each counts 1 "SELECT count(*) FROM pg_stat_user_tables;"
    sleep 25 # the node first looks at what the rows above have changed
    row idle_second 5 idle
    each analyze_all 1 "ANALYZE;"
    each vacuum_all 1 "VACUUM;"
    row pg_dump 1 dump
done
for size in 100 "$partitions"; do
    row partition "$size" make_partitions
    row drop_parent "$size" repeat 1 "DROP TABLE p;"
done
