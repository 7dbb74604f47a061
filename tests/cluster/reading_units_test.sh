#!/usr/bin/env bash
# reading_units_test.sh: a switchover does not wait for a routine that has only read although it may commit, nor for a unit
# that has committed or taken a lock and has only reads left, nor for a reader that waits behind a Flush.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE gate (is_open bool); INSERT INTO gate VALUES (false); CREATE TABLE written (k int);
    CREATE FUNCTION await_gate() RETURNS bool LANGUAGE plpgsql AS 'BEGIN
        WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
        RETURN pg_is_in_recovery(); END';
    CREATE SEQUENCE s; CREATE FUNCTION draws(really bool) RETURNS int LANGUAGE plpgsql AS 'BEGIN
        IF really THEN RETURN nextval(''s''); END IF; RETURN 0; END';
    CREATE PROCEDURE polls(INOUT was_moved bool) LANGUAGE plpgsql AS 'BEGIN
        WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.05); COMMIT; END LOOP;
        ROLLBACK;
        was_moved := pg_is_in_recovery(); END';
    CREATE PROCEDURE works(k int, INOUT was_moved bool) LANGUAGE plpgsql AS 'BEGIN
        CALL polls(was_moved); INSERT INTO written VALUES (k); COMMIT; INSERT INTO written VALUES (k); END'"
for cases in ROUTINES RESTS PARTS; do
    say "$cases"
    choose_nodes
    python3 -B "$ROOT/tests/cluster/reading_units_client.py" $cases "$own" "$own $others" \
        "$BIN/rusty-db-cluster switchover --drain-timeout 20 --dir $DIR" || fail "reading_units_client.py $cases"
done
