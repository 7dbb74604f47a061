#!/usr/bin/env bash
# message_orders_test.sh [SECONDS]: for SECONDS (10), clients send well-formed messages in any order while the
# primary moves to and fro. No order may lead client or router to an illegal transition, which stops the node.
source "$(dirname "$0")/lib.sh"
seconds=${1:-10} clients=() moves=0
up 3
wait_for 30 sql "$P" "CREATE TABLE t (a int)"
for i in $(seq 8); do
    python3 "$ROOT/tests/cluster/message_orders_client.py" "$seconds" $((SEED + i)) $(all_ports) >"$WORK/count.$i" &
    clients+=($!)
done
HELPERS+=("${clients[@]}")
for ((end = SECONDS + seconds; SECONDS < end; moves++)); do
    sleep 0.5
    wait_for 30 primary_name >/dev/null
    from=$(primary_name)
    if ((moves % 2 == 0)); then # open blocks may make it give up
        cluster --switchover --from "$from" --to "$(node_names | grep -vm1 "$from")" --dir "$DIR" >/dev/null 2>&1
    else # deposed in the middle of its units
        pid=$(node_pid "$from")
        kill -STOP "$pid" && sleep 2.5
        kill -CONT "$pid"
    fi
done
for pid in "${clients[@]}"; do
    wait "$pid" || fail "a client failed"
done
wait_for 30 all_healthy
expect_one_hash
say "$(($(cat "$WORK"/count.* | paste -sd+))) connections, $moves attempts to move the primary"
