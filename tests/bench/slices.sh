#!/usr/bin/env bash
# slices.sh --old BUILD [--scale N (10)] [--seconds N (8)] [--runs N (3)] [--nodes "1 3"] [--clients "1 8 32"]
#           [--tests "select tpcb"] [--modes "prepared simple"]: pgbench on this build and on that of another commit, for a noisy machine.
# Both systems run, each with its own pgbench. The two pgbench processes take turns in slices of 50 ms, so a disturbance
# that lasts longer hits both alike. Prints the transactions, and the servers' processor time for each transaction, as
# shares of the old build's: the median and each run.
# Background work of one system also falls into the slices of the other; pgbench.sh does not have that error.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/systems.sh"

old='' scale=10 seconds=8 runs=3 nodes="1 3" clients="1 8 32" tests="select tpcb" modes="prepared simple" pool_mb=512
usage() { sed -n '2,7p' "$0" >&2; exit 2; }
while [ $# -gt 0 ]; do
    [[ $1 =~ ^--(old|scale|seconds|runs|nodes|clients|tests|modes)$ ]] || usage
    declare "${1#--}=$2"
    shift 2
done
[ -n "$old" ] || usage

# prepare NAME NODES FIRST_PORT: a loaded system; sets ports[NAME] to the port of its primary.
declare -A ports
prepare() {
    PORT=$3 start_ours "$1" "$2"
    ports[$1]=$(port_of "$(primary_name)")
    timeout 600 pgbench -q -i -s "$scale" -p "${ports[$1]}" >"$WORK/init.log" 2>&1 || fail "$1: pgbench -i"
    must "${ports[$1]}" CHECKPOINT 2>/dev/null
}

processed() { awk '/transactions actually processed/ { print $NF }' "$WORK/$1.log"; }

# take_turns SCRIPT CLIENTS FIRST SECOND: prints the new build's transactions and processor time, by the old build's.
take_turns() {
    local name slice pids=() old_ticks new_ticks
    old_ticks=$(ticks_of old) new_ticks=$(ticks_of new)
    for name in "$3" "$4"; do
        pgbench -n -b "$1" -M "$mode" -c "$2" -T 3600 --max-tries=10 -p "${ports[$name]}" >"$WORK/$name.log" 2>&1 &
        pids+=($!)
    done
    sleep 0.5 # both connect
    kill -STOP "${pids[@]}"
    for ((slice = 0; slice < seconds * 20; slice++)); do
        kill -CONT "${pids[slice % 2]}" && sleep 0.05 && kill -STOP "${pids[slice % 2]}"
    done
    kill -ALRM "${pids[@]}" # as when the time of -T is over
    kill -CONT "${pids[@]}"
    wait "${pids[@]}" || fail "pgbench $1 with $2 clients"
    awk -v new="$(processed new)" -v old="$(processed old)" -v new_ticks=$(($(ticks_of new) - new_ticks)) \
        -v old_ticks=$(($(ticks_of old) - old_ticks)) 'BEGIN { printf "%.2f %.2f\n", new / old, new_ticks / new / (old_ticks / old) }'
}

base=${PORT:-$(free_base)} || fail "no free ports"
ROW='%-7s %-8s %5s %7s %12s %9s  %s\n'
# shellcheck disable=SC2059
printf "$ROW" test mode nodes clients transactions processor runs
for node_count in $nodes; do
    BIN=$(realpath "$old")/bin prepare old "$node_count" "$base"
    prepare new "$node_count" $((base + 5))
    for test in $tests; do
        script=$([ "$test" = select ] && echo select-only || echo tpcb-like)
        for mode in $modes; do
            for count in $clients; do
                for ((run = 0; run < runs; run++)); do
                    if ((run % 2)); then take_turns "$script" "$count" new old; else take_turns "$script" "$count" old new; fi
                done >"$WORK/ratios"
                # shellcheck disable=SC2059
                printf "$ROW" "$test" "$mode" "$node_count" "$count" "$(median "$WORK/ratios" 1)" "$(median "$WORK/ratios" 2)" \
                    "$(tr ' ' / <"$WORK/ratios" | xargs)"
            done
        done
    done
    for name in old new; do
        cluster local down --dir "$WORK/$name" >/dev/null || fail "local down"
        rm -r "${WORK:?}/$name"
    done
done
