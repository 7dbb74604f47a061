#!/usr/bin/env bash
# hostile.sh [--seconds N] [--only KIND]: runs of N seconds (60) that tests/run.sh leaves out, half of
# each on the primary and half on a standby. KIND: cuts, connections that are reset at random under
# pgbench; fuzz, protocol messages that are changed at random; statements, those of tests/sql changed
# at random. Two ordinary sessions run beside them and lose no transaction. Afterwards no session and
# no lock is left, and memory is level; statements create tables without an end, so that only a build
# with AddressSanitizer can tell what they leak.
source "$(dirname "$0")/lib.sh"
seconds=60 kinds='cuts fuzz statements'
while [ $# -gt 0 ]; do
    case $1 in
    --seconds) seconds=$2; shift 2 ;;
    --only) kinds=$2; shift 2 ;;
    *) sed -n '2,7p' "$0" >&2; exit 2 ;;
    esac
done
up 2
for name in $(node_names); do
    restart_with "$name" server 'max_connections = 20'
    restart_with "$name" storage 'buffer_pool_pages = 2048' # full from the start: it cannot hide a leak
done
timeout 60 pgbench -q -i -s 1 -p "$P" >"$WORK/init.log" 2>&1 || fail "pgbench -i"
# Random statements may drop the tables of pgbench, so the sessions beside them use a table that no test names.
must "$P" "CREATE SCHEMA bystanders; CREATE TABLE bystanders.counter AS SELECT 0 AS n"
echo 'UPDATE bystanders.counter SET n = n + 1' >"$WORK/count.sql"

# run KIND PORT SECONDS
run() {
    local script=() bystanders
    [ "$1" != statements ] || script=(-f "$WORK/count.sql")
    pgbench -n -c 2 -R 10 -T "$3" -p "$2" "${script[@]}" >"$WORK/bystanders" 2>&1 &
    bystanders=$!
    HELPERS+=("$bystanders")
    wait_for 20 grep -q '^pgbench (' "$WORK/bystanders"
    timeout $((seconds + 120)) python3 "$ROOT/tests/cluster/hostile_client.py" "$@" "$SEED" >"$WORK/said" || fail "$*"
    cat "$WORK/said"
    ! grep -q 'no answer' "$WORK/said" || fail "$1 at port $2"
    wait "$bystanders"
    bench_clean "$WORK/bystanders"
    grep -E 'actually processed|latency average' "$WORK/bystanders"
}
resident_kb() { sed -n 's/^VmRSS:[^0-9]*\([0-9]*\).*/\1/p' "/proc/$(node_pid "$1")/status"; }
# As many sessions as a node admits can be opened.
all_places_free() {
    [ "$(python3 "$ROOT/tests/cluster/hostile_client.py" sessions "$1" 20 0)" = "$(yes I | head -n 20 | paste -sd' ')" ]
}

all_tables_free() {
    local tables
    tables=$(sql "$P" "SELECT string_agg(oid::regclass::text, ', ') FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p' AND oid >= 16384") &&
        sql "$P" "SET lock_timeout = '1s'; BEGIN; LOCK $tables; COMMIT"
}

for kind in $kinds; do
    for name in $(node_names); do
        port=$(port_of "$name")
        run "$kind" "$port" $((seconds / 4)) # caches have their size then
        before=$(resident_kb "$name")
        run "$kind" "$port" $((seconds / 4))
        grown=$(($(resident_kb "$name") - before))
        say "$kind at $name: memory grew by $grown KiB"
        [ "$kind" = statements ] || [ "$grown" -lt 30000 ] || fail "$kind at $name took $grown KiB"
        wait_for 20 all_places_free "$port"
    done
    wait_for 20 all_tables_free
done
