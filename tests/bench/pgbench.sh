#!/usr/bin/env bash
# pgbench.sh: RustyDB on one node and on three beside PostgreSQL 15, on this machine, in one run.
#
#   --scale N (20)  --seconds S (20)  --runs R (3)  --clients "1 8 32"  --tests "select tpcb"
#   --mode prepared  --systems "postgresql one three"  --pool-mb M (512)  --tls
#
# A system postgresql3 is PostgreSQL with two standbys (ANY 1); ratios are to the PostgreSQL named
# last before a system: "postgresql one postgresql3 three" compares like with like. With --old BUILD,
# the build folder of another commit, old_one and old_three are systems and rivals, too:
# "old_one one old_three three" shows what has changed since. `encrypted` is `one` with encryption at rest.
#
# All systems are loaded alike and have the same buffer pool; each commit is synced (PostgreSQL:
# fsync and synchronous_commit on; three nodes: on a majority). They take turns within each round,
# the ones not measured are stopped by SIGSTOP (PostgreSQL idles). Printed are medians of the
# runs, ratios to PostgreSQL and server CPU per transaction, summed over all processes of a
# system, from /proc/PID/stat.
# Needs root, to run PostgreSQL as the user postgres.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/machine.sh"
source "$(dirname "$0")/systems.sh"

scale=20 seconds=20 runs=3 clients="1 8 32" tests="select tpcb" mode=prepared pool_mb=512
systems="postgresql one three" old= tls=
while [ $# -gt 0 ]; do
    case $1 in
    --scale) scale=$2 ;;
    --seconds) seconds=$2 ;;
    --runs) runs=$2 ;;
    --clients) clients=$2 ;;
    --tests) tests=$2 ;;
    --mode) mode=$2 ;;
    --systems) systems=$2 ;;
    --pool-mb) pool_mb=$2 ;;
    --old) old=$(realpath "$2") ;;
    --tls) tls=yes; shift; continue ;;
    *) sed -n '2,16p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done

# ---- measuring ----

# measure SYSTEM TEST CLIENTS: appends "tps cpu_us latency_ms" to a file.
measure() {
    local system=$1 test=$2 count=$3 port before after script=select-only log=$WORK/run.log
    [ "$test" = select ] || script=tpcb-like
    port=$(resume "$system") || fail "$system does not come back"
    timeout 60 pgbench -n -b $script -M "$mode" -c "$count" -j 1 -T 1 --max-tries=10 -p "$port" >/dev/null 2>&1 # warm
    sleep 0.3
    before=$(ticks_of "$system")
    PGSSLMODE=$([ -n "$tls" ] && echo require || echo prefer) timeout $((seconds + 60)) pgbench -n -b $script -M "$mode" -c "$count" -j 1 -T "$seconds" --max-tries=10 \
        -p "$port" >"$log" 2>&1 || { cat "$log" >&2; fail "$system: pgbench $test with $count clients"; }
    sleep 0.3
    after=$(ticks_of "$system")
    pause "$system"
    bench_clean "$log"
    awk -v ticks=$((after - before)) -v hz="$TICKS" '
        /transactions actually processed/ { n = $NF }
        /^latency average/ { latency = $4 }
        /^tps/ { tps = $3 }
        END { printf "%.0f %.1f %.3f\n", tps, ticks * 1e6 / hz / n, latency }' "$log" |
        tee -a "$WORK/figures.$test.$count.$system" | sed "s/^/  $test, $count clients, $system: tps, cpu us, ms: /"
}

# ---- reporting ----

report() {
    local test count system tps cpu base_tps base_cpu cpu_ratio ratio
    printf '\n%s\n' "$(machine)"
    printf '\n%-7s %7s  %-11s %9s %9s %9s %9s %7s\n' test clients system tps 'x rival' 'cpu us' 'cpu x' ms
    for test in $tests; do
        for count in $clients; do
            base_tps='' base_cpu=''
            for system in $systems; do
                local file=$WORK/figures.$test.$count.$system
                tps=$(median "$file" 1) cpu=$(median "$file" 2)
                ! is_rival $system || { base_tps=$tps base_cpu=$cpu; }
                ratio=$(awk -v a="$tps" -v b="${base_tps:-0}" 'BEGIN { if (b > 0) printf "%.2f", a / b; else print "-" }')
                cpu_ratio=$(awk -v a="$cpu" -v b="${base_cpu:-0}" 'BEGIN { if (b > 0) printf "%.2f", a / b; else print "-" }')
                printf '%-7s %7s  %-11s %9s %9s %9s %9s %7s\n' "$test" "$count" "$system" "$tps" "$ratio" "$cpu" "$cpu_ratio" \
                    "$(median "$file" 3)"
            done
        done
    done
}

# ---- the run ----

base=${PORT:-$(free_base)} || fail "no free ports"
PG_PORT=$((base + 5)) PG3_PORT=$((base + 6))
for system in $systems; do
    case $system in
    postgresql) start_postgresql "$PG_PORT"; port=$PG_PORT ;;
    postgresql3) start_postgresql3 "$PG3_PORT"; port=$PG3_PORT ;;
    one) PORT=$((base)) start_ours one 1; port=$P ;;
    encrypted) PORT=$((base + 10)) start_ours encrypted 1; port=$P ;;
    three) PORT=$((base + 1)) start_ours three 3; port=$(port_of "$(primary_name)") ;;
    old_one) BIN=$old/bin PORT=$((base + 4)) start_ours old_one 1; port=$P ;;
    old_three) BIN=$old/bin PORT=$((base + 7)) start_ours old_three 3; port=$(port_of "$(primary_name)") ;;
    *) fail "there is no system \"$system\"" ;;
    esac
    begin=${EPOCHREALTIME/[.,]/}
    timeout 600 pgbench -q -i -s "$scale" -p "$port" >"$WORK/init.log" 2>&1 || { cat "$WORK/init.log" >&2; fail "$system: pgbench -i"; }
    sql "$port" CHECKPOINT
    say "$system: loaded at scale $scale in $(((${EPOCHREALTIME/[.,]/} - begin) / 1000)) ms"
    pause "$system"
done
for ((run = 1; run <= runs; run++)); do
    for test in $tests; do
        for count in $clients; do
            for system in $systems; do measure "$system" "$test" "$count"; done
        done
    done
done
report
