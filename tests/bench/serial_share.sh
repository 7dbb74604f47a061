#!/usr/bin/env bash
# serial_share.sh [--nodes N (1)] [--clients N (8)] [--scale N (20)] [--seconds S (10)]: the part of a prepared pgbench
# transaction that no further core can take, as a share of the primary's processor time, and what Amdahl's law makes of it.
# That part is the time of the cluster loop, and the time for which mutexes are held (mutex_times/). Of the mutexes that one
# line of code makes, such as the parts of a table, the busiest counts. Those of a single session do not count.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/machine.sh"

nodes=1 clients=8 scale=20 seconds=10
while [ $# -gt 0 ]; do
    case $1 in
    --nodes) nodes=$2 ;;
    --clients) clients=$2 ;;
    --scale) scale=$2 ;;
    --seconds) seconds=$2 ;;
    *) sed -n '2,5p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done
library=$BUILD/tests/libmutex_times.so
[ -f "$library" ] || fail "$library is missing: build the target mutex_times"
session_ranks=$(sed -nE 's/^LOCK_RANK\((WAITER|CONNECTION), ([0-9]+),.*/\2/p' "$(dirname "$0")/../../base/lock_ranks.def" | xargs)

process_ns() { cut -d')' -f2- "/proc/$pid/stat" | awk -v hz="$(getconf CLK_TCK)" '{ printf "%.0f\n", ($12 + $13) * 1e9 / hz }'; }
loop_ns() { cut -d' ' -f1 "$(dirname "$(grep -lx cluster "/proc/$pid"/task/*/comm)")/schedstat"; }
# A line for each mutex: address, two callers of its initialization, rank, holds and nanoseconds.
mutex_times() { od -An -v -tu8 -w48 "$WORK/mutexes.$pid" | awk '$5 > 0'; }

# busiest BEFORE AFTER: nanoseconds, holds and the function that made it, for the busiest mutex of each kind.
busiest() {
    awk -v skipped=" $session_ranks " '
        FILENAME == ARGV[1] { holds[$1] = $5; ns[$1] = $6; next }
        { kind = sprintf("%x %x", $2, $3) }
        !index(skipped, " " $4 " ") && $6 - ns[$1] > most[kind] + 0 { most[kind] = $6 - ns[$1]; count[kind] = $5 - holds[$1] }
        END { for (kind in count) printf "%.0f %.0f %s\n", most[kind], count[kind], kind }' "$1" "$2" | sort -rn |
        while read -r ns holds first second; do
            echo "$ns $holds $(addr2line -fi -e "/proc/$pid/exe" "$first" "$second" | awk 'NR % 2 && !/^mutex_init/ && !n++')"
        done
}

measure() {
    local options=(-b "$1" -M prepared -c "$clients" -p "$port") whole loop
    bench warm "${options[@]}" -T 2
    mutex_times >"$WORK/before"
    whole=$(process_ns) loop=$(loop_ns)
    bench load "${options[@]}" -T "$seconds"
    whole=$(($(process_ns) - whole)) loop=$(($(loop_ns) - loop))
    mutex_times >"$WORK/after"
    busiest "$WORK/before" "$WORK/after" | awk -v load="$1" -v whole="$whole" -v loop="$loop" \
        -v n="$(awk '/transactions actually processed/ { print $NF }' "$WORK/load.bench")" '
        function speedup(cores) { return 1 / (serial + (1 - serial) / cores) }
        { held += $1 }
        NR <= 8 { list = list sprintf("  %6.3f %%, %5.2f holds a transaction, made by %s\n", 100 * $1 / whole, $2 / n, $3) }
        END {
            serial = (held + loop) / whole
            printf "%s: %.1f us a transaction; mutexes %.2f %%, cluster loop %.2f %%, serial %.2f %%\n", load, whole / n / 1000,
                100 * held / whole, 100 * loop / whole, 100 * serial
            printf "  16 cores give %.1f, 64 cores %.1f, and no number more than %.0f\n%s", speedup(16), speedup(64), 1 / serial, list
        }'
}

export RUSTYDB_SERVER_BUSY_POLL_US=0 RUSTYDB_STORAGE_BUFFER_POOL_PAGES=131072
MUTEX_TIMES=$WORK/mutexes LD_PRELOAD=$library up "$nodes"
primary=$(primary_name) || fail "no primary"
port=$(port_of "$primary") pid=$(node_pid "$primary")
say "$(machine)"
pgbench -q -i -s "$scale" -p "$port" >/dev/null 2>&1 || fail "pgbench -i"
must "$port" CHECKPOINT
measure select-only
measure tpcb-like
