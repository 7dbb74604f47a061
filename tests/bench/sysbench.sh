#!/usr/bin/env bash
# sysbench.sh [--seconds S (5)] [--runs R (3)] [--tpcc FOLDER]: four of sysbench's oltp loads with literals and four
# clients, on one RustyDB node and on PostgreSQL in turn. FOLDER is a copy of Percona's sysbench-tpcc, which then runs too, with one
# warehouse, foreign keys and two clients. Prints medians. PG_BIN names another PostgreSQL. Needs root.
source "$(dirname "$0")/../cluster/lib.sh"
source "$(dirname "$0")/systems.sh"

seconds=5 runs=3 tpcc='' pool_mb=512
while [ $# -gt 0 ]; do
    case $1 in
    --seconds) seconds=$2 ;;
    --runs) runs=$2 ;;
    --tpcc) tpcc=$(realpath "$2") ;;
    *) sed -n '2,4p' "$0" >&2; exit 2 ;;
    esac
    shift 2
done

# drive LOAD PORT ARGUMENTS...
drive() {
    local load=$1 options=(--db-driver=pgsql --pgsql-host=127.0.0.1 --pgsql-port="$2" --pgsql-user=postgres --pgsql-db=postgres --db-ps-mode=disable)
    shift 2
    if [ "$load" = tpcc ]; then
        (cd "$tpcc" && sysbench ./tpcc.lua "${options[@]}" --scale=1 --use_fk=1 --trx_level=RC --threads=2 "$@")
    else
        sysbench "$load" "${options[@]}" --table-size=100000 --threads=4 "$@"
    fi >"$WORK/run.log" 2>&1 || { tail "$WORK/run.log" >&2; fail "sysbench $load $*"; }
}

# measure SYSTEM LOAD: appends the transactions a second, and the microseconds of the server's processor time for each.
measure() {
    local port before
    port=$(resume "$1") || fail "$1 does not come back"
    before=$(ticks_of "$1")
    drive "$2" "$port" --time="$seconds" run
    sleep 0.3
    awk -v ticks=$(($(ticks_of "$1") - before)) -v hz="$TICKS" -v seconds="$seconds" \
        '$1 == "transactions:" { printf "%.0f %.1f\n", $2 / seconds, ticks * 1e6 / hz / $2 }' "$WORK/run.log" >>"$WORK/figures.$2.$1"
    pause "$1"
}

base=$(free_base) || fail "no free ports"
PG_PORT=$((base + 5))
system=postgresql && start_postgresql "$PG_PORT"
system=one && PORT=$base start_ours one 1
for port in "$PG_PORT" "$P"; do
    for load in oltp_read_only ${tpcc:+tpcc}; do drive "$load" "$port" prepare; done
    psql -Xq -p "$port" -c ANALYZE -c CHECKPOINT
done
for load in oltp_read_only oltp_update_index oltp_read_write oltp_insert ${tpcc:+tpcc}; do
    for ((run = 0; run < runs; run++)); do
        for system in postgresql one; do measure "$system" "$load"; done
    done
    ours=$WORK/figures.$load.one theirs=$WORK/figures.$load.postgresql
    awk -v load="$load" -v tps="$(median "$ours" 1)" -v us="$(median "$ours" 2)" -v their_tps="$(median "$theirs" 1)" -v their_us="$(median "$theirs" 2)" \
        'BEGIN { printf "%-17s %6d a second, %.2f of PostgreSQL; %7.1f us, its processor time by ours %.2f\n", load, tps, tps / their_tps, us, their_us / us }'
done
