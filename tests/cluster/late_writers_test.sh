#!/usr/bin/env bash
# late_writers_test.sh: readers that the drain of a switchover has passed over commit a part, or change their locks, before
# the handover. The target is paused meanwhile, so the primary waits for it to take the advisory locks.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE written (k int);
    CREATE FUNCTION await_gate() RETURNS void LANGUAGE plpgsql AS 'BEGIN
        WHILE EXISTS (SELECT FROM pg_stat_activity WHERE application_name = ''gate'') LOOP
            PERFORM pg_sleep(0.01); END LOOP; END';
    CREATE PROCEDURE works(k int) LANGUAGE plpgsql AS 'BEGIN
        PERFORM await_gate(); INSERT INTO written VALUES (k); COMMIT; PERFORM pg_sleep(2); INSERT INTO written VALUES (k); END';
    CREATE FUNCTION swaps(k int) RETURNS bool LANGUAGE sql AS
        'SELECT await_gate(); SELECT pg_advisory_unlock(k, 1) AND pg_try_advisory_lock(k, 3)'"
choose_nodes
for node in $(node_names); do [[ $(port_of "$node") != "${others#* }" ]] || target=$node; done
open_session 5 "$own"
expect 5 "SET application_name = gate" SET
open_session 6 "$own"
expect 6 "BEGIN; INSERT INTO written VALUES (0)" "BEGIN; INSERT 0 1"
n=0
for port in "$own" "${others% *}"; do
    open_session $((++n)) "$port"
    send $n "CALL works($n)"
    open_session $((++n)) "$port"
    expect $n "SELECT pg_try_advisory_lock($n, 1) AND pg_try_advisory_lock($n, 2) AS got" "got; t"
    send $n "SELECT swaps($n)"
done
wait_for 60 sessions_are "$own" 4 "wait_event = 'PgSleep'"

cluster switchover --to "$target" --drain-timeout 20 --dir "$DIR" >"$WORK/switchover.out" 2>&1 &
switchover=$!
is_held() { ! timeout 1 psql -XAtq -p "$own" -c 'SELECT 1' >/dev/null; }
wait_for 60 is_held
pause_pids "$(node_pid "$target")"
expect 6 COMMIT COMMIT
sleep 0.2 # The drain ends. If it does not, the test only shows less.
printf '%s\n' '\q' >&15
sleep 0.3
kill -CONT "$(node_pid "$target")"
wait $switchover || say "the switchover was put off: $(cat "$WORK/switchover.out")"

for n in 1 3; do
    answer $n
    equal "the call of session $n" CALL "$GOT"
    equal "its rows" 2 "$(must "$P" "SELECT count(*) FROM written WHERE k = $n")"
done
for n in 2 4; do
    answer $n
    equal "the query of session $n" "swaps; t; (1 row)" "$GOT"
    expect $n "SELECT pg_advisory_unlock($n, 2) AND pg_advisory_unlock($n, 3) AS had" "had; t"
    equal "the released lock" t "$(must "$P" "SELECT pg_try_advisory_lock($n, 1)")"
done
