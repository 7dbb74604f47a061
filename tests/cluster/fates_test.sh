#!/usr/bin/env bash
# fates_test.sh: the metrics and the history count each transaction that a change of the primary has met, once and with its
# reason. These are the fates that need no replay; replay_test.sh and lost_answers_test.sh check the others.
# The history also has the pause of writes if the new primary was away at its beginning.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE t (n int)"

has_fates() { [ "$(fates "$1")" = "$2" ]; }
has_failure() { [ "$(sql "$1" "SELECT count(*) FROM v_cluster_history WHERE kind = 'transactions' AND cost = 'failed: $2'")" = 1 ]; }
are_asleep() { [ "$(sql "$(port_of "$1")" "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")" = 2 ]; }

say "a switchover carries a block that has only read, and a statement that it cuts off"
choose_nodes
replica=${others% *}
next=$(node_names | grep -vx "$primary" | tail -n 1)
for n in 1 3; do open_session $n "$own"; done
for n in 2 4; do open_session $n "$replica"; done
for n in 1 2; do expect $n "BEGIN; SELECT count(*) FROM t" "BEGIN; count; 0"; done
for n in 3 4; do
    send $n "DO 'BEGIN WHILE inet_server_port() = $own AND NOT pg_is_in_recovery() LOOP PERFORM pg_sleep(0.2); END LOOP; INSERT INTO t VALUES (1); END'"
done
wait_for 30 are_asleep "$primary"
cluster switchover --drain-timeout 0 --to "$next" --dir "$DIR" >/dev/null 2>&1 || fail "switchover"
for n in 3 4; do
    answer $n
    equal "the answer of statement $n" DO "$GOT"
done
for n in 1 2; do expect $n "SELECT count(*) FROM t; COMMIT" "count; 2"; done
for n in 1 2 3 4; do close_session $n; done
for port in $own $replica; do equal "the fates at port $port" "carried|2" "$(fates "$port")"; done

say "a session that was idle at a switchover is not counted, and failures are counted at the client's node"
open_session 1 "$replica"
expect 1 "CREATE TEMP TABLE own (n int)" "CREATE TABLE"
must "$own" "CREATE SEQUENCE s"
LOOP="WHILE NOT pg_is_in_recovery() LOOP PERFORM pg_sleep(0.2); END LOOP; INSERT INTO t VALUES (1);"
sqlstate_of "$replica" "DO 'BEGIN PERFORM setval(''s'', 5); $LOOP END'" >"$WORK/setval" &
waiting=($!)
sqlstate_of "$replica" "DO 'BEGIN INSERT INTO t VALUES (1); COMMIT; $LOOP END'" >"$WORK/part" &
waiting+=($!)
wait_for 30 are_asleep "$next"
cluster switchover --drain-timeout 0 --to "$primary" --dir "$DIR" >/dev/null 2>&1 || fail "switchover"
wait "${waiting[@]}"
equal "the errors" "40001 08007" "$(cat "$WORK/setval" "$WORK/part" | xargs)"
must "$own" "INSERT INTO t VALUES (0)"
must "$replica" "SELECT FROM t" >/dev/null # a new connection waits until its node has applied the new term
expect 1 "SELECT count(*) FROM own" "count; 0"
close_session 1
equal "the fates" "carried|2 unrepeatable|2" "$(fates "$replica")"
# The history trails the metrics, and would otherwise add these failures to the event of the next loss.
are_in_history() { [ "$(sql "$own" "SELECT sum(substring(cost, '(\d+) not repeatable')::int) FROM v_cluster_history")" = 2 ]; }
wait_for 30 are_in_history
cluster switchover --to "$next" --dir "$DIR" >/dev/null 2>&1 || fail "switchover"

say "a failover ends a session with a temporary table"
open_session 1 "$replica"
expect 1 "CREATE TEMP TABLE own (n int)" "CREATE TABLE"
kill -9 "$(node_pid "$next")"
wait_for 60 sql "$own" "INSERT INTO t VALUES (2)"
send 1 "SELECT FROM own"
wait_for 30 has_fates "$replica" "carried|2 session_ended|1 unrepeatable|2"
wait_for 30 has_failure "$replica" "1 lost their session"

say "a statement finds no primary"
kill -9 "$(node_pid "$primary")"
[ "$(sqlstate_of "$replica" "INSERT INTO t VALUES (3)")" != ok ] || fail "a write without a majority"
equal "the fates" "carried|2 no_primary|1 session_ended|1 unrepeatable|2" "$(fates "$replica")"
survivor=$(node_names | grep -vx -e "$primary" -e "$next")
cluster local stop "$survivor" --dir "$DIR" >/dev/null || fail "local stop"
up_again
wait_for 60 has_failure "$own" "1 found no primary"

# The new primary has not seen the beginning of these pauses. Their lower bound holds on any machine.
has_long_pause() {
    [ "$(sql "$own" "SELECT count(*) > 0 FROM v_cluster_history WHERE kind = 'primary' AND event_time > '$1' AND pause_ms >= 3000")" = t ]
}
is_deposed() { grep -c 'no longer primary' "$DIR/$primary/logs/rustydb.log" | grep -qvx "$1"; }
for fault in STOP KILL; do
    say "the primary loses its majority by $fault, and ends a session with an advisory lock"
    choose_nodes
    open_session 5 "$own"
    ask 5 "SELECT pg_advisory_lock(1)"
    ENDED="SELECT value::int FROM v\$metrics WHERE name = 'replays_session_ended_total'"
    ended=$(must "$own" "$ENDED") since=$(must "$own" "SELECT now()")
    depositions=$(grep -c 'no longer primary' "$DIR/$primary/logs/rustydb.log")
    mapfile -t pids < <(node_names | grep -vx "$primary" | while read -r name; do node_pid "$name"; done)
    if [ $fault = STOP ]; then pause_pids "${pids[@]}"; else kill -9 "${pids[@]}"; fi
    wait_for 30 is_deposed "$depositions"
    pause_pids "$(node_pid "$primary")" # so that another node wins
    sleep 3
    for name in $(node_names | grep -vx "$primary"); do
        if [ $fault = STOP ]; then kill -CONT "$(node_pid "$name")"; else cluster local start "$name" --dir "$DIR" >/dev/null; fi
    done
    wait_for 60 sql "${others% *}" "INSERT INTO t VALUES (4)"
    kill -CONT "$(node_pid "$primary")"
    wait_for 60 all_healthy
    wait_for 30 has_long_pause "$since"
    equal "sessions that have ended" $((ended + 1)) "$(must "$own" "$ENDED")"
    close_session 5
done

say "a commit outlasts the term of its primary"
choose_nodes
CARRIED="SELECT value::int FROM v\$metrics WHERE name = 'replays_carried_total'"
carried=$(must "$own" "$CARRIED")
open_session 6 "$own"
expect 6 "BEGIN; INSERT INTO t VALUES (6)" "BEGIN; INSERT 0 1"
depositions=$(grep -c 'no longer primary' "$DIR/$primary/logs/rustydb.log")
mapfile -t pids < <(node_names | grep -vx "$primary" | while read -r name; do node_pid "$name"; done)
pause_pids "${pids[@]}"
send 6 "COMMIT"
wait_for 30 is_deposed "$depositions"
kill -CONT "${pids[@]}"
answer 6
equal "its answer" COMMIT "$GOT"
close_session 6
equal "transactions that were carried" $((carried + 1)) "$(must "$own" "$CARRIED")"
