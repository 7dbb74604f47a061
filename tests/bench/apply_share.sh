#!/usr/bin/env bash
# apply_share.sh [--runs N (3)]: the part of apply that no further core can take. A replica with two apply workers is paused
# during each load, and then catches up. Prints the processor time of its apply thread, and that with its workers,
# divided by that of the primary's lanes for the same writes, as medians.
source "$(dirname "$0")/../cluster/lib.sh"
runs=3
[ $# = 0 ] || { [ "$1" = --runs ] && runs=$2; } || { sed -n '2,4p' "$0" >&2; exit 2; }

# thread_ns NODE PATTERN: the processor time of the threads with such a name.
thread_ns() {
    grep -lxE "$2" "/proc/$(node_pid "$1")"/task/*/comm | sed 's/comm$/schedstat/' | xargs -r cat | awk '{ ns += $1 } END { printf "%.0f\n", ns }'
}
# A strong read at the replica waits until it has applied all that is committed.
caught_up() { PGOPTIONS="-c rustydb.read_consistency=strong" sql "$(port_of "$replica")" "SELECT 1 FROM t LIMIT 1"; }

export RUSTYDB_SERVER_BUSY_POLL_US=0
up 3
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
restart_with "$replica" storage "apply_workers = 2"
wait_for 60 all_healthy
primary=$(primary_name)
port=$(port_of "$primary")
pgbench -q -i -s 5 -p "$port" >/dev/null 2>&1 || fail "pgbench -i"
must "$port" "CREATE TABLE t (id bigserial PRIMARY KEY, a int, b text); CREATE INDEX ON t (a); CREATE INDEX ON t (b)"
echo "INSERT INTO t (a, b) VALUES ((random() * 1e6)::int, md5(random()::text))" >"$WORK/insert.sql"

tpcb() { bench load -M prepared -c 8 -t 2000 -p "$port"; }
inserts() { bench load -M prepared -c 8 -t 4000 -f "$WORK/insert.sql" -p "$port"; }
bulk_insert() { must "$port" "INSERT INTO t (a, b) SELECT g::bigint * 7919 % 1000003, md5(g::text) FROM generate_series(1, 200000) g"; }
bulk_update() { must "$port" "BEGIN; SAVEPOINT s; UPDATE t SET a = a + 1 WHERE id <= 200000; COMMIT"; }

for load in tpcb inserts bulk_insert bulk_update; do
    for ((run = 0; run < runs; run++)); do
        wait_for 120 caught_up
        lanes=$(thread_ns "$primary" 'lane.*') serial=$(thread_ns "$replica" apply) all=$(thread_ns "$replica" 'apply|parallel')
        cluster local pause "$replica"
        "$load"
        lanes=$(($(thread_ns "$primary" 'lane.*') - lanes))
        cluster local resume "$replica"
        wait_for 120 caught_up
        echo "$((($(thread_ns "$replica" apply) - serial) * 1000 / lanes)) $((($(thread_ns "$replica" 'apply|parallel') - all) * 1000 / lanes))"
    done | sort -n | awk -v load="$load" -v middle=$((runs / 2 + 1)) \
        'NR == middle { printf "%-12s serial %.3f, whole %.3f\n", load, $1 / 1000, $2 / 1000 }'
done
