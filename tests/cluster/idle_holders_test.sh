#!/usr/bin/env bash
# idle_holders_test.sh: a client that sends nothing keeps its advisory lock through a failover and the switchovers behind it,
# because its node claims the lock after each. One that waits in a block claims it when it goes on. A client whose lock is lost hears of that without asking.
source "$(dirname "$0")/lib.sh"

are_locked() { [ "$(sql "$(port_of "$(primary_name)")" "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'")" = 4001 ]; }
switch_to() { cluster switchover --dir "$DIR" --to "$1" >/dev/null || fail "switchover to $1"; }
kill_primary() {
    local former
    former=$(primary_name)
    kill_node "$former"
    wait_for 60 a_primary_that_is_not "$former"
    wait_for 30 are_locked
    cluster local start "$former" --dir "$DIR" >/dev/null || fail "local start"
    wait_for 60 all_healthy
}
another_node() { node_names | grep -vx -e "$home" -e "$(primary_name)" | head -n 1; }

up 3
home=$(node_names | grep -vx "$(primary_name)" | head -n 1)
PGAPPNAME=holder open_session 1 "$(port_of "$home")"
ask 1 "SELECT pg_advisory_lock(1)"
for number in 2 3 4 5; do # So many keys must not be taken for each other.
    PGAPPNAME=holder open_session "$number" "$(port_of "$home")"
    ask "$number" "SELECT count(pg_advisory_lock($number, i)) FROM generate_series(1001, 2000) i"
done
for _ in 1 2; do
    kill_primary
    primary_is "$home" || switch_to "$home"
    switch_to "$(another_node)"
    are_locked || fail "locks are gone after the switchovers"
    # No view shows that a router has heard the answer to its claim, which the next kill must wait for.
    for number in 1 2 3 4 5; do expect "$number" "SELECT 'alive' AS holder" "holder; alive"; done
done
equal "another session" f "$(must "$(port_of "$home")" "SELECT pg_try_advisory_lock(1)")"
expect 1 "SELECT 'held' AS lock WHERE pg_advisory_unlock(1)" "lock; held"
for number in 2 3 4 5; do
    expect "$number" "SELECT bool_and(pg_advisory_unlock($number, i)) FROM generate_series(1001, 2000) i" "bool_and; t"
done

# Of three holders that wait in their blocks, one is overtaken under a primary that has handed over since.
for number in 7 8 9; do open_session "$number" "$(port_of "$home")"; done
ask 7 "SELECT pg_advisory_lock(7); BEGIN; CREATE TABLE of_session ()"
ask 8 "SELECT pg_advisory_lock(8); BEGIN; CREATE TABLE overtaken ()"
ask 9 "BEGIN; SELECT pg_advisory_xact_lock(9); CREATE TABLE of_block ()"
former=$(primary_name)
kill_node "$former"
wait_for 60 a_primary_that_is_not "$former"
equal "a lock that is not claimed" t "$(must "$(port_of "$home")" "SELECT pg_try_advisory_xact_lock(8)")"
cluster local start "$former" --dir "$DIR" >/dev/null || fail "local start"
wait_for 60 all_healthy
sleep 6 # A primary that has not heard of such holders for 5 s does not tell its successor what they need.
primary_is "$home" || switch_to "$home"
switch_to "$(another_node)"
switch_to "$(another_node)"
expect 7 "COMMIT; SELECT pg_advisory_unlock(7) AS held" "COMMIT; held; t"
expect 9 "COMMIT" COMMIT
send 8 "COMMIT"
last_words 8
[[ $GOT == *57P01* ]] || fail "the holder that was overtaken has heard: $GOT"
equal "tables" "of_block of_session" "$(must "$(port_of "$home")" "SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1" | xargs)"
for number in 7 8 9; do close_session "$number"; done

# A notification does not restart the idle timeout.
PGAPPNAME=listener open_session 6 "$(port_of "$home")"
ask 6 "LISTEN news; SET idle_session_timeout = '3s'"
has_timed_out() { must "$P" "NOTIFY news" && sessions_are "$(port_of "$home")" 0 "application_name = 'listener'"; }
wait_for 30 has_timed_out

# The primary frees the lock of a node that is silent.
ask 1 "SELECT pg_advisory_lock(2)"
is_free() { [ "$(sql "$1" "SELECT pg_try_advisory_xact_lock(2)")" = t ]; }
primary_port=$(port_of "$(primary_name)")
pause_pids "$(node_pid "$home")"
wait_for 60 is_free "$primary_port"
kill -CONT "$(node_pid "$home")"
wait_for 30 sessions_are "$(port_of "$home")" 4 "application_name = 'holder'"
send 1 "SELECT 1"
last_words 1
[[ $GOT == *57P01* ]] || fail "the holder has heard: $GOT"
for number in 2 3 4 5 6; do close_session "$number"; done
