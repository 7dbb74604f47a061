#!/usr/bin/env bash
# notify_test.sh: LISTEN and NOTIFY answer as in PostgreSQL on the primary and through replicas. A listener gets
# every committed notification once and in order, across a switchover and a failover, or its connection ends.
source "$(dirname "$0")/postgres_lib.sh"
sessions() { timeout 200 python3 "$ROOT/tests/cluster/notify_client.py" "$@" || fail "notify_client.py $*"; }

up 3
for name in $(node_names); do
    restart_with "$name" wal 'keep_mb = 64' 'max_segment_mb = 16' 'checkpoint_interval_ms = 1000'
done
postgres_up
read -r primary first second <<<"$(primary_name) $(node_names | grep -vx "$(primary_name)" | xargs)"
sessions dialogue "$PG_PORT" "$PG_PORT" >"$WORK/expected"
for pair in "$primary $first" "$first $primary" "$first $second"; do
    ports=("$(port_of "${pair% *}")" "$(port_of "${pair#* }")")
    sessions dialogue "${ports[@]}" >"$WORK/got"
    diff -U3 "$WORK/expected" "$WORK/got" >&2 || fail "listener and sender at $pair differ from PostgreSQL"
    sessions large "${ports[@]}"
done
sessions limits "$(port_of "$first")"
sessions left_behind "$(port_of "$second")" "$(node_pid "$second")" "$(port_of "$primary")"
wait_for 60 all_healthy

port=$(port_of "$second")
must "$port" "CREATE TABLE sent (n int)"
count() { sql "$port" "SELECT count(*) FROM sent"; }
has_more_than() { [ "$(count)" -gt "$1" ]; }
goes_on() { wait_for 60 has_more_than $(($(count) + 50)); }
sessions stream "$WORK" "$port" "$(port_of "$primary")" &
HELPERS+=($!)
streamer=$!
goes_on
cluster --switchover --from "$primary" --to "$first" --dir "$DIR" >/dev/null || fail "switchover"
goes_on
kill_node "$first"
wait_for 60 a_primary_that_is_not "$first"
goes_on
touch "$WORK/stop"
wait "$streamer" || fail "the listeners"
