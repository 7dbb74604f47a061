#!/usr/bin/env bash
# chaos_test.sh [--steps N | --seconds N]: the ledger runs while nodes are killed, paused, stopped,
# emptied, demoted, replaced, added and removed, as the seed has it: one node at a time, or all at
# once. After each step the state hashes must be equal. Long form: --seconds 3600.
# Not a stage of tests/run.sh.
source "$(dirname "$0")/lib.sh"
steps=8 seconds=0
[ "${1:-}" = --steps ] && steps=$2
[ "${1:-}" = --seconds ] && seconds=$2

up 3
names=($(node_names))
ledger_start
start_node() { cluster local start "$1" --dir "$DIR" >/dev/null || fail "local start $1"; }
nap() { sleep "$((RANDOM % ${1:-2})).$((RANDOM % 10))"; }
whole() { cluster wait --timeout 120 >"$WORK/said" 2>&1 || fail "step $step: $(cat "$WORK/said")"; }

# change VERB..: repeated, as an operator would, if a change of primary is in its way.
change() { wait_for 60 tries "$@"; }
tries() { cluster "$@" -o json >"$WORK/answer"; }
join_and_start() {
    change join --token "$(jq -r .token "$WORK/answer")"
    start_node "$1"
}

for ((step = 1; step <= steps || SECONDS < seconds; step++)); do
    victim=${names[RANDOM % 3]}
    action=$((RANDOM % 12))
    case $action in
    0 | 1) # the primary, whoever it is
        victim=$(primary_name) || fail "step $step: no primary"
        kill_node "$victim"
        nap 3
        start_node "$victim"
        ;;
    2) # any node, and again before it has caught up
        kill_node "$victim"
        nap
        start_node "$victim"
        nap 1
        wait_for 30 node_pid "$victim"
        kill_node "$victim"
        start_node "$victim"
        ;;
    3 | 4) # a node that is not dead: longer and shorter than an election
        victim=${names[RANDOM % 3]}
        [ $action = 3 ] || victim=$(primary_name)
        cluster local pause "$victim" --dir "$DIR" || fail "local pause $victim"
        await_pause "$(node_pid "$victim")"
        nap 4
        cluster local resume "$victim" --dir "$DIR" || fail "local resume $victim"
        ;;
    5)
        cluster local stop "$victim" --dir "$DIR" || fail "local stop $victim"
        nap
        start_node "$victim"
        ;;
    6) # may be refused while a node catches up
        from=$(primary_name)
        [ "$from" = "$victim" ] || cluster --switchover --from "$from" --to "$victim" --dir "$DIR" >>"$WORK/switchovers" 2>&1
        ;;
    7)
        kill_node "${names[@]}"
        victim=all
        up_again
        ;;
    8)
        kill_node "$victim"
        rm -r "${DIR:?}/$victim/data"
        start_node "$victim"
        ;;
    9)
        change demote "$victim"
        nap
        change promote "$victim"
        ;;
    10)
        change replace "$victim"
        wait_for 60 stopped "$victim"
        rm -r "${DIR:?}/$victim/data"
        join_and_start "$victim"
        ;;
    11) # a fourth voter comes and goes, and another node dies while it joins
        change add-node n4 --address "127.0.0.1:$((P + 2003))"
        join_and_start n4
        nap 1
        kill_node "$victim"
        start_node "$victim"
        whole
        change remove-node n4
        wait_for 60 stopped n4
        rm -r "${DIR:?}/n4"
        ;;
    esac
    say "step $step: action $action, $victim"
    wait_for 60 all_healthy
    whole
    [ $((RANDOM % 4)) != 0 ] || must "$(port_of "${names[RANDOM % 3]}")" CHECKPOINT
    nap
    ledger_runs
done
ledger_end
expect_one_hash
