#!/usr/bin/env bash
# hung_disk_test.sh: syncs of the log hang while the nodes go on answering heartbeats. Such nodes are
# shown as unhealthy, a commit without a majority gets an answer, and a primary hands over.
source "$(dirname "$0")/lib.sh"

# hang NAME: its log writer stays in its next sync, until let_go.
TRACERS=()
hang() {
    local task
    task=$(dirname "$(grep -l log-writer "/proc/$(node_pid "$1")"/task/*/comm)")
    strace -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=100s -p "${task##*/}" &
    HELPERS+=($!)
    TRACERS+=($!)
    wait_for 20 grep -q '^TracerPid:.[1-9]' "$task/status"
}
let_go() {
    kill -9 "${TRACERS[@]}"
    wait "${TRACERS[@]}" 2>/dev/null
    TRACERS=()
    wait_for 30 all_healthy
}
unhealthy_are() { # PORT COUNT
    [ "$(sql "$1" "SET rustydb.read_consistency = session; SELECT count(*) FROM v_cluster_nodes WHERE status = 'unhealthy'")" = "$2" ]
}

up 3
must "$P" "CREATE TABLE t (a int)"
primary=$(primary_name)
port=$(port_of "$primary")
replicas=($(node_names | grep -vx "$primary"))
for name in "${replicas[@]}"; do hang "$name"; done
equal "a commit that no majority can sync" 08007 "$(sqlstate_of "$port" "INSERT INTO t VALUES (1)")"
wait_for 20 unhealthy_are "$port" 2
grep -q 'the disk has not finished a write' "$DIR/${replicas[0]}/logs/rustydb.log" || fail "the log is silent"
let_go

primary=$(primary_name)
hang "$primary"
must "$(port_of "$primary")" "INSERT INTO t VALUES (2)"
wait_for 40 grep -q 'asked to take over: the disk of this one hangs' "$DIR/$primary/logs/rustydb.log"
wait_for 30 a_primary_that_is_not "$primary"
let_go
equal "the acknowledged row" 1 "$(must "$(port_of "$(primary_name)")" "SELECT count(*) FROM t WHERE a = 2")"
expect_one_hash
