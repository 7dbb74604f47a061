#!/usr/bin/env bash
# reading_units_test.sh: a switchover does not wait for a routine that has only read although it may commit, nor for the
# reading rest of a unit that has committed or taken a lock, nor for a reader that waits behind a Flush.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE gate (is_open bool); INSERT INTO gate VALUES (false); CREATE TABLE written (k int);
    CREATE FUNCTION poll_gate() RETURNS bool LANGUAGE plpgsql AS 'BEGIN
        WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
        RETURN pg_is_in_recovery(); END';
    CREATE FUNCTION await_gate() RETURNS bool STABLE LANGUAGE plpgsql AS 'BEGIN RETURN poll_gate(); END';
    CREATE SEQUENCE s; CREATE FUNCTION draws(really bool) RETURNS int LANGUAGE plpgsql AS 'BEGIN
        IF really THEN RETURN nextval(''s''); END IF; RETURN 0; END';
    CREATE PROCEDURE polls(INOUT was_moved bool) LANGUAGE plpgsql AS 'BEGIN
        WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.05); COMMIT; END LOOP;
        ROLLBACK;
        was_moved := pg_is_in_recovery(); END';
    CREATE PROCEDURE works(k int, INOUT was_moved bool) LANGUAGE plpgsql AS 'BEGIN
        CALL polls(was_moved); INSERT INTO written VALUES (k); COMMIT; INSERT INTO written VALUES (k); END'"
for cases in ROUTINES RESTS COMMITS PARTS COMMITTED; do
    say "$cases"
    choose_nodes
    python3 -B "$ROOT/tests/cluster/reading_units_client.py" "$cases" "$own" "$own $others" \
        "$BIN/rusty-db-cluster switchover --drain-timeout 20 --dir $DIR" || fail "reading_units_client.py $cases"
done

say "nor does it wait for a writer that waits for the lock of a reader"
choose_nodes
must "$P" "CREATE TABLE a (k int); CREATE TABLE b (k int); CREATE TABLE c (k int); TRUNCATE written"
open_session 1 "$own"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM a, b, c" "BEGIN; count; 0"
open_session 2 "$own"
send 2 "ALTER TABLE a ADD n int"
open_session 3 "${others% *}"
expect 3 "BEGIN; INSERT INTO written VALUES (1)" "BEGIN; INSERT 0 1"
send 3 "ALTER TABLE b ADD n int; COMMIT"
open_session 4 "${others% *}"
expect 4 "SET client_min_messages = warning" SET
send 4 "VACUUM FULL c"
wait_for 60 sessions_are "$own" 3 "wait_event_type = 'Lock'"
open_session 5 "$own"
send 5 "INSERT INTO a VALUES (1)"
wait_for 60 sessions_are "$own" 4 "wait_event_type = 'Lock'"
said=$(cluster switchover --drain-timeout 20 --dir "$DIR" 2>&1) || fail "switchover: $said"
[[ $said != *40001* ]] || fail "the switchover has waited in vain: $said"
expect 1 COMMIT COMMIT
answers=
for n in 2 3 4 5; do answer $n && answers+="$GOT. "; done
equal "the writers' answers" "ALTER TABLE. ALTER TABLE; COMMIT. VACUUM. INSERT 0 1. " "$answers"
equal "rows written" 1 "$(must "$P" "SELECT count(*) FROM written")"
for n in 1 2 3 4 5; do close_session $n; done

say "it waits for a unit that could not run anew and may still write, also unseen"
choose_nodes
must "$P" "TRUNCATE written; CREATE VIEW locked AS SELECT pg_try_advisory_lock_shared(1) AS got"
n=0
for port in "$own" "${others% *}"; do
    open_session $((++n)) "$port"
    expect $n "SET rustydb.replay_limit = 0" SET
    send $n "BEGIN \\; INSERT INTO written VALUES (0) \\; COMMIT \\; SELECT FROM pg_sleep(2) \\; TABLE locked"
    open_session $((++n)) "$port"
    expect $n "DECLARE c CURSOR WITH HOLD FOR SELECT generate_series(1, 2)" "DECLARE CURSOR"
    send $n "DO 'DECLARE c refcursor := ''c''; k int; BEGIN
        FETCH c INTO k; ROLLBACK; PERFORM pg_sleep(2); INSERT INTO written VALUES (k); END'"
done
sleep_or_wrote() { sessions_are "$own" 4 "wait_event = 'PgSleep'" || [[ $(sql "$own" "SELECT count(*) FROM written") -gt 2 ]]; }
wait_for 60 sleep_or_wrote
cluster switchover --drain-timeout 20 --dir "$DIR" >/dev/null || fail "switchover"
for n in 1 2 3 4; do
    answer $n
    [[ $GOT != *ERROR* ]] || fail "session $n: $GOT"
done
equal "rows written" "{0,0,1,1}" "$(must "$P" "SELECT array_agg(k ORDER BY k) FROM written")"

say "a routine that has used a held cursor does not run anew when it is cut off"
choose_nodes
must "$P" "UPDATE gate SET is_open = false"
for n in 2 4; do
    send $n "DO 'DECLARE c refcursor := ''c''; k int; BEGIN
        FETCH c INTO k; ROLLBACK; PERFORM await_gate(); INSERT INTO written VALUES (k); END'"
done
wait_for 60 sessions_are "$own" 2 "wait_event = 'PgSleep'"
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
must "$P" "UPDATE gate SET is_open = true"
for n in 2 4; do
    answer $n
    [[ $GOT == "ERROR:  40001"* ]] || fail "session $n: $GOT"
done

say "a pipeline that is cut off behind a READ ONLY block is replayed"
choose_nodes
python3 -B "$ROOT/tests/cluster/reading_units_client.py" CUT "$own" "$own $others" \
    "$BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR" || fail "reading_units_client.py CUT"

say "so is a rest that holds an advisory lock, and a READ ONLY block of the former primary that notifies"
choose_nodes
must "$P" "UPDATE gate SET is_open = false; TRUNCATE written"
open_session 5 "${others% *}"
open_session 7 "$own"
expect 7 "BEGIN READ ONLY" BEGIN
send 5 "BEGIN \\; INSERT INTO written VALUES (1) \\; COMMIT \\;
    INSERT INTO written SELECT 2 FROM pg_advisory_xact_lock(-1) \\; SELECT FROM poll_gate()"
wait_for 60 sessions_are "$own" 1 "wait_event = 'PgSleep'"
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
must "$P" "UPDATE gate SET is_open = true"
answer 5
[[ $GOT != *ERROR* ]] || fail "the rest: $GOT"
equal "rows written" "{1,2}" "$(must "$P" "SELECT array_agg(k ORDER BY k) FROM written")"
expect 7 "NOTIFY c; SHOW transaction_read_only; COMMIT" "NOTIFY; transaction_read_only; on; (1 row); COMMIT"
for n in 5 7; do close_session $n; done

say "a reader that began on a replica is not waited for when that node hands over"
choose_nodes
for node in $(node_names); do [[ $(port_of "$node") != "${others% *}" ]] || next=$node; done
switch="$BIN/rusty-db-cluster switchover --drain-timeout 20 --dir $DIR"
python3 -B "$ROOT/tests/cluster/reading_units_client.py" RETURNS "$own" "${others% *}" \
    "$switch --to $next && $switch --to $primary" || fail "reading_units_client.py RETURNS"

say "a Query with a block runs anew as often as its own node refuses it"
choose_nodes
for node in $(node_names); do [[ $(port_of "$node") != "${others% *}" ]] || next=$node; done
must "$P" "TRUNCATE written; CREATE TABLE turn AS SELECT 1 AS n; CREATE FUNCTION await_turn() RETURNS void LANGUAGE plpgsql AS '
    DECLARE first int := n FROM turn; BEGIN RAISE LOG ''turn % has begun'', first;
        WHILE first < 4 AND first = (SELECT n FROM turn) LOOP PERFORM pg_sleep(0.05); END LOOP; END'"
open_session 5 "$own"
send 5 "BEGIN \\; SELECT FROM await_turn() \\; INSERT INTO written VALUES (1) \\; COMMIT"
turn=0
for node in "$next" "$primary" "$next"; do
    wait_for 60 grep -q "turn $((++turn)) has begun" "$DIR"/*/logs/rustydb.log
    cluster switchover --to "$node" --drain-timeout 20 --dir "$DIR" >/dev/null || fail "switchover"
    must "$own" "UPDATE turn SET n = n + 1"
done
answer 5
equal "the answers" "BEGIN; ; (1 row); INSERT 0 1; COMMIT" "$GOT"
equal "rows written" 1 "$(must "$P" "SELECT count(*) FROM written")"
close_session 5

say "a client whose statement is held is not idle"
choose_nodes
for n in 6 7; do
    open_session $n "$own"
    expect $n "BEGIN; INSERT INTO written VALUES (0)" "BEGIN; INSERT 0 1"
done
cluster switchover --drain-timeout 4 --dir "$DIR" >/dev/null 2>&1 &
sleep 1
expect 7 "SET idle_session_timeout = '1500ms'; COMMIT; RESET idle_session_timeout" "SET; COMMIT; RESET"
wait $! || fail "switchover"
for n in 6 7; do close_session $n; done

say "the position of an error in the rest of a Query counts characters"
choose_nodes
said=$(PGCLIENTENCODING=UTF8 psql -X -v VERBOSITY=terse -p "${others% *}" -c "BEGIN READ ONLY" \
    -c "SELECT '€'; COMMIT; DELETE FROM written WHERE unknown" 2>&1 >/dev/null)
equal "the error" 'ERROR:  column "unknown" does not exist at character 47' "$said"

say "rows of a temporary table are a committed part, too"
choose_nodes
must "$own" "UPDATE gate SET is_open = false"
for n in 5 6 7 8; do
    if ((n % 2)); then open_session $n "$own"; else open_session $n "${others% *}"; fi
    expect $n "CREATE TEMP TABLE mine (k int)" "CREATE TABLE"
    ((n > 6)) || expect $n "SET rustydb.replay_limit = 0" SET
    send $n "INSERT INTO mine VALUES (1) \\; COMMIT \\;
        INSERT INTO written SELECT setval('s', 1) \\; SELECT FROM poll_gate()"
done
open_session 9 "$own"
expect 9 "CREATE TEMP TABLE mine (k int)" "CREATE TABLE"
send 9 "BEGIN \\; TABLE mine \\; COMMIT \\; INSERT INTO written SELECT setval('s', 1) \\; SELECT FROM poll_gate()"
wait_for 60 sessions_are "$own" 5 "wait_event = 'PgSleep'"
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
must "$own" "UPDATE gate SET is_open = true"
for n in 5 6 7 8; do
    answer $n
    [[ $GOT == *"ERROR:  08007"* ]] || fail "the rest of session $n: $GOT"
    expect $n "TABLE mine" "k; 1; (1 row)"
    close_session $n
done
answer 9
[[ $GOT == *"ERROR:  40001"* ]] || fail "the rest behind a read: $GOT"
close_session 9

say "a Query that has committed a part gets no 40001 when the replay of its rest is lost"
choose_nodes
for node in $(node_names); do [[ $(port_of "$node") != "${others% *}" ]] || next=$node; done
must "$own" "TRUNCATE written; UPDATE gate SET is_open = false"
open_session 8 "$own"
open_session 9 "${others#* }"
for n in 8 9; do
    send $n "BEGIN \\; INSERT INTO written VALUES ($n) \\; COMMIT AND CHAIN \\;
        INSERT INTO written VALUES (0) \\; SELECT FROM poll_gate() \\; COMMIT"
done
# These run again behind the loss, and their setval() is refused. Either node may be the primary by then.
open_session 5 "${others#* }"
open_session 6 "$own"
open_session 7 "${others#* }"
send 5 "DO 'BEGIN INSERT INTO written VALUES (5); PERFORM poll_gate(); COMMIT; PERFORM setval(''s'', 1); END'"
for n in 6 7; do
    send $n "BEGIN \\; INSERT INTO written VALUES ($n) \\; COMMIT \\;
        INSERT INTO written VALUES (0) \\; SELECT FROM poll_gate() \\; SELECT setval('s', 1)"
done
wait_for 60 sessions_are "$own" 5 "wait_event = 'PgSleep'"
cluster switchover --to "$next" --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
wait_for 60 sessions_are "${others% *}" 5 "wait_event = 'PgSleep'"
kill -9 "$(node_pid "$next")"
for n in 9 8 7 6 5; do
    [ $n != 7 ] || must "$own" "UPDATE gate SET is_open = true"
    answer $n
    [[ $GOT == *"ERROR:  08007"* ]] || fail "the rest of session $n: $GOT"
    close_session $n
done
equal "rows written" "{5,6,7,8,9}" "$(must "$own" "SELECT array_agg(k ORDER BY k) FROM written")"
