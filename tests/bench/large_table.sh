#!/usr/bin/env bash
# large_table.sh: a table much larger than the buffer pool, on a primary and a standby: load, update every
# row twice at random, vacuum, scan, kill -9 and recover. Prints for each step its time, how much longer the
# standby needed, and the largest files and the most memory of either node.
#
#   --mb N (2048)  --pool-mb N (64)  --row-bytes N (1000)  --run N (1)
#
# The updates go through the primary key in a scattered order, 2,000 rows a statement; with --run N they
# take N neighbouring rows at each place. Exit status 1: the files are above twice those of the fresh load,
# memory is above the pool and 256 MiB, or rows are lost.
source "$(dirname "$0")/../cluster/lib.sh"

mb=2048 pool_mb=64 row_bytes=1000 run=1
while [ $# -gt 0 ]; do
    case $1 in
    --mb) mb=$2 ;;
    --pool-mb) pool_mb=$2 ;;
    --row-bytes) row_bytes=$2 ;;
    --run) run=$2 ;;
    *) sed -n '2,10p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done
part=2000
rows=$((mb * 1024 * 1024 / row_bytes / part * part))
((part % run == 0)) || fail "--run must divide $part"

long_sql() { psql -XAtq -v ON_ERROR_STOP=1 -p "$(port_of "$1")" "${@:2}" || fail "a statement at $1"; }
files_mb() { du -sm "$DIR"/n?/data/pages | sort -n | tail -n 1 | cut -f1; }
memory_mb() { awk '/^VmHWM/ && $2 > most { most = $2 } END { print int(most / 1024) }' "/proc/$(node_pid n1)/status" "/proc/$(node_pid n2)/status"; }
has_mark() { [ "$(sql "$(port_of "$1")" 'SELECT n FROM mark')" = "$2" ]; }
catch_up() {
    local mark name
    mark=$(long_sql "$(primary_name)" -c 'UPDATE mark SET n = n + 1 RETURNING n')
    for name in n1 n2; do wait_for 3600 has_mark "$name" "$mark"; done
}

most_memory=0 most_files=0
# step WHAT COMMAND...
step() {
    local what=$1 begun=$SECONDS ended memory files
    shift
    "$@"
    ended=$SECONDS
    catch_up
    memory=$(memory_mb) files=$(files_mb)
    most_memory=$((memory > most_memory ? memory : most_memory)) most_files=$((files > most_files ? files : most_files))
    say "$(printf '%-14s %5d s, standby %3d s more, files %5d MiB, most memory %4d MiB' \
        "$what" $((ended - begun)) $((SECONDS - ended)) "$files" "$memory")"
}
# for_all_rows FORMAT: a statement for each part; the format takes its first and last number.
for_all_rows() {
    long_sql "$(primary_name)" < <(awk -v rows="$rows" -v part="$part" -v text="$1;\n" \
        'BEGIN { for (i = 0; i < rows; i += part) printf text, i, i + part - 1 }')
}
# update_all PRIME: multiplying by a prime above the count of runs permutes them.
update_all() {
    for_all_rows "UPDATE large SET n = n + 1 WHERE id = ANY (ARRAY(SELECT g / $run * $1 %% $((rows / run)) * $run + g %% $run FROM generate_series(%d::bigint, %d) g))"
}
scan() {
    local name
    for name in n1 n2; do
        equal "rows and updates at $name" "$rows|2|2" "$(long_sql "$name" -c 'SELECT count(*), min(n), max(n) FROM large')"
    done
}
recover() {
    kill_node n1 n2
    up_again
}

up 2
for name in n1 n2; do restart_with "$name" storage "buffer_pool_pages = $((pool_mb * 256))"; done
must "$P" "CREATE TABLE large (id bigint PRIMARY KEY, n int, what text); CREATE TABLE mark AS SELECT 0 AS n"
step load for_all_rows "INSERT INTO large SELECT g, 0, repeat('x', $((row_bytes - 60))) FROM generate_series(%d, %d) g"
fresh=$(files_mb)
step 'first update' update_all 2654435761
step 'second update' update_all 2246822519
step vacuum long_sql "$(primary_name)" -c 'VACUUM large'
step scan scan
step recover recover
step 'scan again' scan
say "$rows rows; files at most $most_files MiB, $fresh MiB after the load; most memory $most_memory MiB with a pool of $pool_mb MiB"
[ "$most_files" -le $((2 * fresh)) ] || fail "the files are more than twice as large as after the load"
[ "$most_memory" -le $((pool_mb + 256)) ] || fail "memory is above the pool and 256 MiB"
