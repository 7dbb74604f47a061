#!/usr/bin/env bash
# replica_lag.sh [--rows N (2000000)] [--seconds N (30)] [--clients N (16)] [--cached] [--keys] [--backlog]: do replicas
# keep up with the primary's full write rate? Clients update scattered rows of a table many times the buffer pool; with
# --keys they change an indexed column. Unless --cached, the slot files of all nodes are dropped from the kernel's cache
# ten times a second, as if the data did not fit in memory. TMPDIR must be on a disk. Prints the lag of the slower replica
# and the time that it needs after the load has ended. With --backlog one replica is paused during the load, so that
# this time shows its highest rate from a cold cache.
source "$(dirname "$0")/../cluster/lib.sh"

rows=2000000 seconds=30 clients=16 cached=no keys=no backlog=no
while [ $# -gt 0 ]; do
    case $1 in
    --rows) rows=$2 && shift ;;
    --seconds) seconds=$2 && shift ;;
    --clients) clients=$2 && shift ;;
    --cached) cached=yes ;;
    --keys) keys=yes ;;
    --backlog) backlog=yes ;;
    *) sed -n '2,7p' "$0" >&2; exit 2 ;;
    esac
    shift
done

drop_cache() {
    exec python3 - "$DIR" <<'PY'
import glob, os, sys, time
while True:
    for path in glob.glob(sys.argv[1] + "/*/data/pages/slots.*"):
        with open(path) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    time.sleep(0.1)
PY
}
lag() { sql "$port" "SELECT max(applied_position) - min(applied_position), max(replication_lag_seconds) FROM v_cluster_nodes"; }
caught_up() { [[ $(lag) == 0\|* ]]; }
# How often the node's apply thread has slept: for the disk, or for lack of work.
apply_waits() { grep -lx 'Name:.*apply' "/proc/$(node_pid "$1")"/task/*/status | xargs sed -n 's/^voluntary_ctxt_switches:\s*//p'; }

up 3
for name in $(node_names); do restart_with "$name" storage "buffer_pool_pages = 2048"; done
port=$(port_of "$(primary_name)")
must "$port" "CREATE TABLE t (id int PRIMARY KEY, n int, filler text)"
for ((i = 0; i < rows; i += 100000)); do
    must "$port" "INSERT INTO t SELECT g, g, repeat('x', 100) FROM generate_series($i + 1, least($i + 100000, $rows)) g"
done
[ $keys = no ] || must "$port" "CREATE INDEX ON t (n, filler)"
wait_for 600 caught_up
for each in $(all_ports); do must "$each" CHECKPOINT; done

printf '\\set id random(1, %d)\nUPDATE t SET n = n + 1 WHERE id IN (%s);\n' $((rows / 4)) \
    ":id, :id + $((rows / 4)), :id + $((rows / 2)), :id + $((rows * 3 / 4))" >"$WORK/update.sql"
[ $cached = yes ] || { drop_cache & dropper=$!; HELPERS+=($!); }
while sleep 1; do lag; done >"$WORK/lags" &
HELPERS+=($!)
replica=$(node_names | grep -vx "$(primary_name)" | head -n 1)
waits_before=$(apply_waits "$replica")
[ $backlog = no ] || cluster local pause "$replica"
bench load -M prepared -c "$clients" -T "$seconds" -f "$WORK/update.sql" -p "$port"
if [ $backlog = yes ]; then
    [ $cached = yes ] || kill "$dropper" # it would drop prefetched pages, too
    cluster local resume "$replica"
fi
ended_us=${EPOCHREALTIME/[.,]/}
wait_for 600 caught_up
say "$(grep -o '^tps = [0-9]*' "$WORK/load.bench"), four rows each"
say "entries behind, second by second: $(cut -d'|' -f1 "$WORK/lags" | paste -sd' ')"
say "longest lag: $(cut -d'|' -f2 "$WORK/lags" | sort -g | tail -n 1) s"
say "caught up $(((${EPOCHREALTIME/[.,]/} - ended_us) / 1000)) ms after the load"
say "apply slept $(($(apply_waits "$replica") - waits_before)) times for $(sed -n 's/.*actually processed: //p' "$WORK/load.bench") transactions"
