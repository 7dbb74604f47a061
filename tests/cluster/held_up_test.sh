#!/usr/bin/env bash
# held_up_test.sh [--rounds N]: a primary that stands still for less than the election timeout stays
# the primary, also in the first moments after its election, when the others had been in haste. Its log
# says that it was held up.
source "$(dirname "$0")/lib.sh"
rounds=3
[ "${1:-}" = --rounds ] && rounds=$2

elections() { cat "$DIR"/*/logs/rustydb.log | grep 'won the election' | sort; }
count() { elections | wc -l; }

up 3
for ((round = 1; round <= rounds; round++)); do
    before=$(count)
    kill_node n1 n2 n3
    timeout 90 "$BIN/rusty-db-cluster" local up --dir "$DIR" >"$WORK/up.log" 2>&1 &
    starter=$!
    end=$((SECONDS + 60))
    until [ "$(count)" -gt "$before" ]; do
        [ $SECONDS -lt $end ] || fail "nobody was elected"
    done
    # Two nodes that start together may both win, one after the other: the last one counts.
    until [ "$(count)" = "$before" ]; do
        before=$(count)
        sleep 0.1 # the others have heard of it
    done
    primary=$(elections | tail -n 1 | cut -d' ' -f3)
    pid=$(node_pid "$primary")
    kill -STOP "$pid"
    sleep 0.5
    said=$(<"$DIR/$primary/logs/rustydb.log")
    kill -CONT "$pid"
    wait "$starter" || { cat "$WORK/up.log" >&2; fail "local up"; }
    if [[ ${said##*won the election} == *"no longer primary"* ]]; then
        say "$primary had given way to another candidate before the pause: once more"
        round=$((round - 1))
        continue
    fi
    equal "elections after the pause" "$before" "$(count)"
    grep -q 'held up: members heard nothing' "$DIR/$primary/logs/rustydb.log" || fail "$primary does not say that it was held up"
done
