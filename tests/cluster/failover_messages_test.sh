#!/usr/bin/env bash
# failover_messages_test.sh [ROUNDS [options of failovers.py]]: random sessions of protocol messages are cut by a switchover, by
# one that is taken back, and by a kill of the primary. tests/compat/README.md describes them.
source "$(dirname "$0")/postgres_lib.sh"
rounds=${1:-1} options=("${@:2}") first_seed=${RUSTYDB_SEED:-1} count=200
up 3
postgres_up
switchover="$BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1"

find_primary() {
    wait_for 60 all_healthy
    primary=$(primary_name)
    mapfile -t others < <(all_ports | grep -vx "$(port_of "$primary")")
}
# play COMMAND [options of failovers.py]
play() {
    python3 -B "$ROOT/tests/compat/failovers.py" "$@" --postgres-port "$PG_PORT" --seed "$first_seed" --count "$count" \
        "${options[@]}" || fail "the sessions from seed $first_seed"
    first_seed=$((first_seed + count))
}

for _ in $(seq "$rounds"); do
    find_primary
    play "$switchover" --change switchover --ports "${others[@]}" "$(port_of "$primary")"
    find_primary
    play "$switchover && until $switchover --to $primary; do sleep 0.2; done" --change return \
        --ports "${others[@]}" "$(port_of "$primary")"
    find_primary
    play "kill -9 $(node_pid "$primary")" --change kill --ports "${others[@]}"
    wait_for 30 stopped "$primary"
    cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
done
wait_for 60 all_healthy
expect_one_hash
