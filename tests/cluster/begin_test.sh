#!/usr/bin/env bash
# begin_test.sh: a replica answers BEGIN without waiting for the primary. Nothing that was sent behind a BEGIN commits alone,
# whether that BEGIN fails with 57P03, or is never answered by its primary.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int)"

without_majority() {
    local primary replica third status=0
    wait_for 60 all_healthy
    primary=$(primary_name)
    read -r replica third < <(node_names | grep -vx "$primary" | paste -s)
    python3 "$ROOT/tests/cluster/begin_client.py" "$(port_of "$replica")" "$(node_pid "$primary")" "$(node_pid "$third")" || status=$?
    [ $status = 0 ] || [ $status = 3 ] || fail "begin_client.py"
    [ $status = 0 ] || LATE="BEGIN has waited for the primary"
}
in_time without_majority

say "a BEGIN that its primary never answers"
wait_for 60 all_healthy
primary=$(primary_name)
begins=("BEGIN" "BEGIN ISOLATION LEVEL SERIALIZABLE, READ WRITE")
mapfile -t replicas < <(node_names | grep -vx "$primary")
for n in 0 1 2 3; do
    open_session $((n + 1)) "$(port_of "${replicas[n % 2]}")"
    expect $((n + 1)) "SET rustydb.replay_limit = 0; DELETE FROM t" "SET; DELETE 0"
done
pause_pids "$(node_pid "$primary")"
for n in 0 1 2 3; do expect $((n + 1)) "${begins[n / 2]}" "BEGIN"; done
kill_node "$primary"
wait_for 60 a_primary_that_is_not "$primary"
for n in 1 2 3 4; do expect $n "INSERT INTO t VALUES ($n); ROLLBACK" "INSERT 0 1; ROLLBACK"; done
for n in 1 2 3 4; do close_session $n; done
equal "rows" 0 "$(must "$(port_of "${replicas[0]}")" "SELECT count(*) FROM t")"
