#!/usr/bin/env bash
# load.sh: COPY, INSERT .. SELECT and CREATE INDEX of a million rows on one node beside PostgreSQL 15, in turn.
#
#   --rows N (1000000)  --runs R (3)  --tests "copy insert index"  --pool-mb M (512)
#
# copy:   COPY FROM STDIN into a table with a primary key, rows in the order of the key
# insert: INSERT .. SELECT of the same rows into another such table
# index:  CREATE INDEX on a column of values in no order
# Each in one transaction that is synced; the table is new each time. Printed are medians, all runs, and ratios of
# the medians; CPU is that of the server's processes.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/machine.sh"
source "$(dirname "$0")/systems.sh"

rows=1000000 runs=3 tests="copy insert index" pool_mb=512
while [ $# -gt 0 ]; do
    case $1 in
    --rows) rows=$2 ;;
    --runs) runs=$2 ;;
    --tests) tests=$2 ;;
    --pool-mb) pool_mb=$2 ;;
    *) sed -n '2,11p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done

# The statement that is measured; its input is $WORK/rows.
declare -A statements=(
    [copy]="COPY loaded FROM STDIN"
    [insert]="INSERT INTO copied SELECT * FROM loaded"
    [index]="CREATE INDEX loaded_n ON loaded (n)")

# measure SYSTEM TEST: appends "ms cpu_ms" to a file.
measure() {
    local system=$1 test=$2 port before after begin end
    port=$(resume "$system") || fail "$system does not come back"
    case $test in
    copy) sql "$port" "DROP TABLE IF EXISTS loaded; CREATE TABLE loaded (id int PRIMARY KEY, n int, t text)" 2>/dev/null ;;
    insert) sql "$port" "DROP TABLE IF EXISTS copied; CREATE TABLE copied (id int PRIMARY KEY, n int, t text)" 2>/dev/null ;;
    index) sql "$port" "DROP INDEX IF EXISTS loaded_n" 2>/dev/null ;;
    esac || fail "$system: preparing $test"
    sql "$port" CHECKPOINT
    before=$(ticks_of "$system") begin=${EPOCHREALTIME/[.,]/}
    timeout 600 psql -XAtq -v ON_ERROR_STOP=1 -p "$port" -c "${statements[$test]}" <"$WORK/rows" >/dev/null || fail "$system: $test"
    end=${EPOCHREALTIME/[.,]/}
    sleep 0.2
    after=$(ticks_of "$system")
    pause "$system"
    echo "$(((end - begin) / 1000)) $(((after - before) * 1000 / TICKS))" | tee -a "$WORK/figures.$test.$system" |
        sed "s/^/  $test, $system: ms, cpu ms: /"
}

all_of() { awk -v c="$2" '{ print $c }' "$1" | sort -g | paste -sd/; }

report() {
    local test ours theirs ratio cpu
    for test in $tests; do
        ours=$WORK/figures.$test.one theirs=$WORK/figures.$test.postgresql
        ratio=$(awk -v a="$(median "$theirs" 1)" -v b="$(median "$ours" 1)" 'BEGIN { printf "%.2f", a / b }')
        cpu=$(awk -v a="$(median "$theirs" 2)" -v b="$(median "$ours" 2)" 'BEGIN { printf "%.2f", a / b }')
        say "$test: $(median "$ours" 1) ms, PostgreSQL $(median "$theirs" 1) ms: ${ratio}x as fast, ${cpu}x by CPU"
    done
}

say "$(machine), load $(cut -d' ' -f1 /proc/loadavg)"
base=${PORT:-$(free_base)} || fail "no free ports"
PG_PORT=$((base + 5))
awk -v rows="$rows" 'BEGIN { for (i = 1; i <= rows; i++) printf "%d\t%d\trow number %d\n", i, i * 7919 % 1000003, i }' >"$WORK/rows"
system=postgresql start_postgresql "$PG_PORT"
system=one PORT=$base start_ours one 1
pause one
for ((run = 1; run <= runs; run++)); do
    for test in $tests; do
        measure postgresql "$test"
        measure one "$test"
    done
done
report
