#!/usr/bin/env bash
# held_up_test.sh [--rounds N]: a primary that stands still for less than the election timeout stays
# the primary, also after an election for which the others had been in haste. A node that stands
# still for a quarter of the timeout says in its log that it was held up. A longer pause of all
# nodes at once causes no election.
source "$(dirname "$0")/lib.sh"
rounds=3
[ "${1:-}" = --rounds ] && rounds=$2

elections() { cat "$DIR"/*/logs/rustydb.log | grep -c 'won the election'; }
complaints() { grep -c 'held up: members heard nothing' "$DIR/$1/logs/rustydb.log"; }
complained_more_than() { [ "$(complaints "$1")" -gt "$2" ]; }

# Half a second is longer than any hasty try to elect waits.
hold_up() {
    local pid
    pid=$(node_pid "$1")
    pause_pids "$pid"
    sleep 0.5
    kill -CONT "$pid"
}

# The primary goes on last, so the others find no word of it.
pause_all() {
    local before primary name others=()
    wait_for 30 all_healthy
    before=$(elections) primary=$(primary_name)
    for name in $(node_names | grep -vxF "$primary"); do others+=("$(node_pid "$name")"); done
    primary=$(node_pid "$primary")
    pause_pids "$primary" "${others[@]}"
    sleep 1.6
    kill -CONT "${others[@]}"
    sleep 0.1
    kill -CONT "$primary"
    sleep 1
    [ "$(elections)" = "$before" ] || LATE="an election after a pause of all nodes"
}

# A hasty candidate with a higher term may depose the winner, and be unable to win itself. The next
# election then comes after the election timeout. Such a start does not count.
elects_in_haste() {
    timeout 15 "$BIN/rusty-db-cluster" local up --dir "$DIR" >/dev/null && return
    cluster local down --dir "$DIR" >/dev/null
    return 1
}

up 3
in_time pause_all
before=$(complaints n1)
hold_up n1
wait_for 30 complained_more_than n1 "$before"

# With this timeout no stall of the machine starts an election: only haste can.
for name in n1 n2 n3; do
    sed -i 's/^\[clustering\]$/&\nelection_timeout_ms = 60000/' "$DIR/$name/conf/rustydb.toml"
done
for ((round = 1; round <= rounds; round++)); do
    kill_node n1 n2 n3
    wait_for 120 elects_in_haste
    # Two nodes that start together may both win, one after the other. Once a write is on every
    # node, each has heard of the last winner.
    must "$P" "CREATE TABLE round_$round ()"
    for port in $(all_ports); do must "$port" "TABLE round_$round"; done
    before=$(elections)
    primary=$(primary_name)
    hold_up "$primary"
    must "$P" "DROP TABLE round_$round"
    equal "elections after the pause" "$before" "$(elections)"
    equal "the primary after the pause" "$primary" "$(primary_name)"
done
