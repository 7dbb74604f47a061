#!/usr/bin/env bash
# queue_test.sh: 16 clients at all nodes work off a queue with SKIP LOCKED, in the sub-query, WITH and join forms, while the
# primary is killed again and again. By the committed rows, each job is done exactly once (queue_client.py).
# The primary is killed at least twice, and until QUEUE_SECONDS have passed. The long form, by hand: QUEUE_SECONDS=300.
source "$(dirname "$0")/lib.sh"

up 3
must "$P" "CREATE TABLE kind (id int PRIMARY KEY, is_active boolean);
    INSERT INTO kind VALUES (0, true), (1, true);
    CREATE TABLE job (id int PRIMARY KEY, kind int REFERENCES kind, steps int, step int DEFAULT 0, state text DEFAULT 'open');
    CREATE INDEX ON job (id) WHERE state = 'open';
    CREATE TABLE result (job int, step int, worker int, form text)"
python3 "$ROOT/tests/cluster/queue_client.py" "$SEED" "$(all_ports | paste -sd,)" "$WORK/stop" &
CLIENT=$!
HELPERS+=("$CLIENT")

results_exceed() { [ "$(sql "$P" "SELECT count(*) > $1 FROM result")" = t ]; }
await_progress() {
    local results
    results=$(must "$P" "SELECT count(*) FROM result") || exit 1
    wait_for 120 results_exceed $((results + 200 + RANDOM % 200))
}

end=$((SECONDS + ${QUEUE_SECONDS:-0}))
for ((kills = 0; kills < 2 || SECONDS < end; kills++)); do
    await_progress
    victim=$(primary_name) || fail "no primary before kill $kills"
    kill_node "$victim"
    wait_for 60 a_primary_that_is_not "$victim"
    cluster local start "$victim" --dir "$DIR" >/dev/null || fail "local start $victim"
    wait_for 60 all_healthy
done
await_progress
touch "$WORK/stop"
wait "$CLIENT" || fail "the queue's clients found something"
say "$kills kills"
expect_one_hash
