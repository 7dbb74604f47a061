#!/usr/bin/env bash
# readers_test.sh: a switchover does not wait for a block that has only read, whatever it has set or opened. The block reads on
# at the former primary although its rows change, and its first write replays it. Its client may be at any node.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE t AS SELECT k, 0 AS n FROM generate_series(0, 99) k; CREATE TABLE written (k int);
    CREATE ROLE reader; GRANT SELECT ON t TO reader"
client() {
    choose_nodes
    python3 -B "$ROOT/tests/cluster/readers_client.py" "$1" "$own" "$own $others" \
        "$BIN/rusty-db-cluster switchover --drain-timeout 20 --dir $DIR" || fail "readers_client.py $1"
}

say "blocks read on, and each is counted once"
client CASES
for port in $own $others; do equal "the fates at port $port" "carried|12 differed|2" "$(fates "$port")"; done

say "what follows such a block runs on the primary"
client SEQUELS

say "a snapshot keeps its promise when its node leads again"
choose_nodes
for n in 1 2; do
    open_session $n "${others% *}"
    expect $n "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE k = $n" "BEGIN; n; 1"
done
cluster switchover --dir "$DIR" >/dev/null || fail "switchover"
must "$P" "UPDATE t SET n = 2 WHERE k = 1"
wait_for 60 cluster switchover --to "$primary" --dir "$DIR"
expect 1 "SELECT n FROM t WHERE k = 1" "n; 1"
expect 1 "UPDATE t SET n = n + 1 WHERE k = 1" "ERROR:  40001"
expect 2 "UPDATE t SET n = n + 1 WHERE k = 2; COMMIT" "UPDATE 1; COMMIT"
for n in 1 2; do close_session $n; done

say "SERIALIZABLE blocks stay, and so do those of sessions with locks, temporary tables and held cursors"
client KEEPERS

stop_node() { cluster local stop "$1" --dir "$DIR" >/dev/null || fail "local stop"; }
switch_at_once() {
    local said
    said=$(cluster switchover --drain-timeout 20 --dir "$DIR" "$@" 2>&1) || fail "switchover: $said"
    [[ $said != *40001* ]] || fail "the switchover has waited in vain: $said"
}

say "a SERIALIZABLE reader that stays is still checked against the writers of its term"
choose_nodes
must "$P" "UPDATE t SET n = 0"
for n in 1 2; do open_session $n "${others% *}"; done
expect 1 "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT n FROM t WHERE k = 1" "BEGIN; n; 0"
expect 2 "BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE t SET n = 1 WHERE k = 1; COMMIT" "BEGIN; UPDATE 1; COMMIT"
expect 2 "BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY; SELECT n FROM t WHERE k = 1" "BEGIN; n; 1"
expect 1 "INSERT INTO written VALUES (-1); COMMIT" "INSERT 0 1; COMMIT"
switch_at_once
expect 2 "SELECT n FROM t WHERE k = 1" "n; 1"
expect 2 "SELECT count(*) FROM written WHERE k = -1" "ERROR:  40001"
for n in 1 2; do close_session $n; done

say "a query that calls functions is waited for only once it has written, and runs anew if it writes later"
must "$P" "CREATE TABLE gate (is_open bool); INSERT INTO gate VALUES (false); TRUNCATE written;
    CREATE FUNCTION await_gate(writes bool) RETURNS bool LANGUAGE plpgsql AS 'BEGIN
        WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
        IF writes THEN INSERT INTO written VALUES (1); END IF;
        RETURN pg_is_in_recovery(); END'"
await_gates() { [[ $(sql "$own" "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'SELECT await_gate%'") == "$1" ]]; }
choose_nodes
pids=()
for port in $own ${others% *}; do
    for writes in false true; do
        psql -XqAt -h 127.0.0.1 -p "$port" -U postgres -c "SELECT pg_advisory_lock_shared(0)" -c "SELECT await_gate($writes)" \
            -c "SELECT pg_advisory_unlock_shared(0)" >"$DIR/gate.$port.$writes" 2>&1 &
        pids+=($!)
    done
done
wait_for 60 await_gates 4
switch_at_once
must "$P" "UPDATE gate SET is_open = true"
wait "${pids[@]}"
for port in $own ${others% *}; do
    equal "the reader at $port" "t t" "$(xargs <"$DIR/gate.$port.false")"
    equal "the writer at $port" "f t" "$(xargs <"$DIR/gate.$port.true")"
done
equal "rows written" 2 "$(sql "$P" "SELECT count(*) FROM written")"

say "nor is any other form of a long read waited for, at this switchover or at one away from its client's node"
choose_nodes
port=${others% *}
for node in n1 n2 n3; do [[ $(port_of $node) != "$port" ]] || next=$node; done
must "$P" "UPDATE gate SET is_open = false;
    CREATE FUNCTION unlocks() RETURNS bool LANGUAGE sql AS 'SELECT await_gate(false); SELECT pg_advisory_unlock_all(); SELECT true'"
pids=()
long_read() {
    printf '%s;\n' "SELECT pg_advisory_lock_shared(0)" "CREATE TEMP TABLE own (i int)" "${@:2}" "TABLE own" >"$WORK/read.${#pids[@]}"
    pgbench -n -t 1 -M "${mode:-simple}" -f "$WORK/read.${#pids[@]}" -p "$1" >"$WORK/read.${#pids[@]}.out" 2>&1 &
    pids+=($!)
}
for at in "$own" "$port"; do
    long_read "$at" "PREPARE p AS SELECT await_gate(false)" "EXECUTE p"
    long_read "$at" 'BEGIN \; SELECT await_gate(false) \; COMMIT'
    long_read "$at" "SELECT set_config('app.user', 'a', true), await_gate(false)"
    long_read "$at" "DECLARE c CURSOR WITH HOLD FOR SELECT await_gate(false)" "FETCH c"
    mode=extended long_read "$at" "SET default_transaction_isolation = 'repeatable read'" \
        "SELECT pg_sleep(0.05) FROM generate_series(1, 200)"
    mode=extended long_read "$at" "SELECT unlocks()"
done
sleepers_are() { [[ $(sql "$own" "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") == "$1" ]]; }
all_read() { for pid in "${pids[@]}"; do wait "$pid" || fail "pgbench: $(cat "$WORK"/read.*.out)"; done; }
wait_for 60 sleepers_are ${#pids[@]}
switch_at_once --to "$next"
switch_at_once
must "$P" "UPDATE gate SET is_open = true"
all_read
equal "reads that have ended" 12 "$(cat "$WORK"/read.*.out | grep -c "actually processed: 1/1")"

say "a CALL or DO is a reader, too, and runs anew if it writes later, whatever it catches"
choose_nodes
must "$P" "UPDATE gate SET is_open = false; TRUNCATE written;
    CREATE PROCEDURE reports(writes bool, INOUT was_moved bool) LANGUAGE plpgsql AS 'BEGIN
        was_moved := await_gate(writes); EXCEPTION WHEN OTHERS THEN NULL; END'"
rm "$WORK"/read.*
pids=()
for at in "$own" "${others% *}"; do
    for writes in false true; do
        long_read "$at" "DO 'BEGIN RAISE NOTICE ''begun''; PERFORM await_gate($writes); END'"
        mode=extended long_read "$at" "CALL reports($writes, NULL)"
        long_read "$at" BEGIN "CALL reports($writes, NULL)" COMMIT
    done
done
wait_for 60 sleepers_are ${#pids[@]}
switch_at_once
must "$P" "UPDATE gate SET is_open = true"
all_read
equal "rows written" 6 "$(must "$P" "SELECT count(*) FROM written")"

say "a routine that only reads ends where it has begun"
choose_nodes
must "$P" "UPDATE gate SET is_open = false"
open_session 1 "$own"
open_session 2 "${others% *}"
for n in 1 2; do send $n "CALL reports(false, NULL)"; done
pids=()
mode=extended long_read "$own" BEGIN "TABLE gate" "SELECT await_gate(false)" COMMIT # A replay would differ.
wait_for 60 sleepers_are 3
switch_at_once
must "$P" "UPDATE gate SET is_open = true"
all_read
for n in 1 2; do
    answer $n
    equal "the call of session $n" "was_moved; t; (1 row)" "$GOT"
    close_session $n
done

say "a unit that goes on behind a COMMIT is waited for, since it could not run anew"
choose_nodes
must "$P" "TRUNCATE written;
    CREATE FUNCTION naps() RETURNS void LANGUAGE sql AS 'SELECT pg_sleep(2); INSERT INTO written VALUES (1)'"
rm "$WORK"/read.*
pids=()
for at in "$own" "${others% *}"; do
    long_read "$at" 'BEGIN \; INSERT INTO written VALUES (1) \; COMMIT \; SELECT naps()'
    mode=extended long_read "$at" $'\\startpipeline\nBEGIN' "INSERT INTO written VALUES (1)" COMMIT "SELECT naps()" \
        $'\\endpipeline\nSELECT 1'
    long_read "$at" "DO 'BEGIN PERFORM pg_sleep(2); INSERT INTO written VALUES (1); COMMIT; PERFORM naps(); END'"
    mode=extended long_read "$at" $'\\startpipeline\nVACUUM t' "SELECT naps()" $'\\endpipeline\nSELECT 1'
    long_read "$at" 'SELECT pg_advisory_unlock_shared(0) \; SELECT naps()' # No rollback takes that back, either.
done
sleepers_or_rows() { sleepers_are 10 || [[ $(sql "$own" "SELECT count(*) FROM written") -gt 4 ]]; }
wait_for 60 sleepers_or_rows
switch_at_once
all_read
equal "rows written" 16 "$(must "$P" "SELECT count(*) FROM written")"

say "a session keeps the lock and the setting of a statement that outlasts the drain"
choose_nodes
must "$P" "UPDATE gate SET is_open = false"
open_session 1 "${others% *}"
open_session 2 "$own"
send 1 "SELECT pg_advisory_lock(-5), await_gate(false)"
expect 2 "SET app.tenant = a" SET
send 2 "BEGIN \\; SELECT set_config('app.tenant', 'b', false), 1 \\; COMMIT \\; SELECT pg_sleep(100)"
wait_for 60 sleepers_are 2
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null || fail "switchover"
sleep 3 # The new primary asks whose reservations are still wanted.
must "$own" "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query LIKE 'BEGIN%pg_sleep(100)%'" >/dev/null
must "$P" "UPDATE gate SET is_open = true"
for n in 1 2; do answer $n; done
expect 1 "SELECT pg_advisory_unlock(-5) AS had" "had; t"
expect 2 "SELECT current_setting('app.tenant') AS tenant FROM t WHERE k = 0 FOR UPDATE" "tenant; b"
for n in 1 2; do close_session $n; done

say "a query that outlasts a planned stop of its node runs anew, and its session keeps what it has"
choose_nodes
must "$P" "UPDATE gate SET is_open = false"
pids=()
one_naps() { [[ $(sql "$own" "SELECT count(*) FROM written") -le 1 ]]; }
long_read "${others% *}" "SELECT await_gate(false)"
wait_for 60 sleepers_are 1
long_read "${others% *}" "DO 'BEGIN TRUNCATE written; COMMIT; PERFORM naps(); END'" # is waited for
wait_for 60 one_naps
stop_node "$primary"
must "${others% *}" "UPDATE gate SET is_open = true"
all_read
grep -q "actually processed: 1/1" "$WORK/read.0.out" || fail "pgbench: $(cat "$WORK/read.0.out")"
equal "rows behind the commit" 1 "$(must "${others% *}" "SELECT count(*) FROM written")"
cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
choose_nodes

say "a query runs anew as often as the primary changes, also if its own node becomes the primary in between"
must "$P" "TRUNCATE written;
    CREATE FUNCTION writes_late() RETURNS void LANGUAGE sql AS 'SELECT pg_sleep(random() * 0.3); INSERT INTO written VALUES (1)'"
printf '%s\n' '\if :is_new' 'CREATE TEMP TABLE own (i int);' '\set is_new 0' '\endif' 'SELECT writes_late();' >"$WORK/late.sql"
pids=()
for port in $(all_ports); do
    pgbench -n -c 20 -t 40 -M prepared -D is_new=1 -f "$WORK/late.sql" -p "$port" >"$WORK/late.$port" 2>&1 &
    pids+=($!)
done
for _ in $(seq 60); do
    for node in n1 n2; do cluster switchover --to $node --dir "$DIR" >/dev/null 2>&1 || true; done
    sleep 0.1
done
for pid in "${pids[@]}"; do wait "$pid" || fail "pgbench: $(cat "$WORK"/late.*)"; done
equal "rows written" 2400 "$(must "$P" "SELECT count(*) FROM written")"

say "a function that has used a sequence is waited for"
must "$P" "CREATE SEQUENCE s; CREATE FUNCTION draws() RETURNS void LANGUAGE plpgsql AS 'DECLARE n int; BEGIN
    n := nextval(''s''); PERFORM pg_sleep(3); END'"
choose_nodes
sql "$own" "SELECT draws()" >/dev/null 2>&1 &
has_drawn() { [[ $(sql "$own" "SELECT is_called FROM s") == t ]]; }
wait_for 60 has_drawn
said=$(cluster switchover --drain-timeout 0.2 --dir "$DIR" 2>&1)
wait $! || true
[[ $said == *40001* ]] || fail "a function with an effect was not waited for: $said"

say "a block stays with its session's locks for one change, and not beyond a change of what its temporary table needs"
choose_nodes
must "$P" "UPDATE t SET n = 0; CREATE TYPE mood AS ENUM ('good')"
open_session 1 "$own"
open_session 2 "${others% *}"
open_session 3 "${others% *}"
open_session 4 "$own"
for n in 1 2 4; do
    expect $n "SELECT pg_try_advisory_lock(-$n) AS got" "got; t"
    expect $n "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE k = $n" "BEGIN; n; 0"
done
expect 3 "CREATE TEMP TABLE moods AS SELECT 'good'::mood" "SELECT 1"
expect 3 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1 AS n" "BEGIN; n; 1"
former=$primary
switch_at_once
must "$P" "UPDATE t SET n = 1; DROP TYPE mood"
send 3 "SELECT * FROM moods"
last_words 3
[[ $GOT == "FATAL:  57P01"* ]] || fail "a table whose type is gone was read: $GOT"
for n in 1 2; do expect $n "SELECT n FROM t WHERE k = $n" "n; 0"; done
choose_nodes
for node in n1 n2 n3; do [[ $node == "$former" || $node == "$primary" ]] || third=$node; done
wait_for 60 cluster switchover --to "$third" --dir "$DIR"
must "$P" "UPDATE t SET n = 1"
must "$(port_of "$former")" "SELECT min(n) FROM t" >/dev/null # That node has applied the new term now.
expect 4 COMMIT "ERROR:  40001"
close_session 4
for n in 1 2; do
    expect $n "SELECT n FROM t WHERE k = $n" "ERROR:  40001"
    expect $n "ROLLBACK" "ROLLBACK"
    expect $n "SELECT pg_advisory_unlock(-$n) AS had" "had; t"
    close_session $n
done

say "a block is replayed when its former primary is gone, and a planned stop hands its temporary table on"
for how in stop_node kill_node; do
    choose_nodes
    open_session 1 "${others% *}"
    [[ $how == kill_node ]] || expect 1 "CREATE TEMP TABLE own AS SELECT 7 AS i" "SELECT 1"
    expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE k = 4" "BEGIN; n; 1"
    switch_at_once
    expect 1 "SELECT n FROM t WHERE k = 4" "n; 1"
    $how "$primary"
    expect 1 "SELECT n FROM t WHERE k = 4; COMMIT" "n; 1; (1 row); COMMIT"
    [[ $how == kill_node ]] || expect 1 "SELECT i FROM own" "i; 7"
    close_session 1
    [[ $how == kill_node ]] || cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
done
