#!/usr/bin/env bash
# second_run_test.sh: a Query that is repeated behind a dead primary stays in its second run behind a COMMIT.
# The first run may have got further, because its COMMIT had no effects.
source "$(dirname "$0")/replay_lib.sh"
up 3
must "$P" "CREATE TABLE gate AS SELECT false AS is_open; CREATE TABLE t (k int); CREATE TABLE due (k int);
    CREATE FUNCTION poll_gate() RETURNS void LANGUAGE plpgsql AS
    'BEGIN WHILE NOT (SELECT is_open FROM gate) LOOP PERFORM pg_sleep(0.1); END LOOP; END'" >/dev/null
sleepers_are() { [[ $(sql "$1" "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") == "$2" ]]; }
lose_primary() {
    kill_node "$primary"
    cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start"
    choose_nodes
}

say "setval() is not called again"
choose_nodes
FRONTS=("BEGIN \\; SELECT 1 \\; COMMIT" "BEGIN \\; SELECT 1 \\; COMMIT AND CHAIN" "COMMIT"
    "BEGIN \\; INSERT INTO t SELECT k FROM due \\; COMMIT")
# Each front runs once on the node that becomes the primary, and once on the other one.
for n in {1..8}; do
    must "$own" "CREATE SEQUENCE s$n" >/dev/null
    open_session "$n" "$( ((n % 2)) && echo "${others% *}" || echo "${others#* }")"
    front=${FRONTS[(n - 1) / 2]}
    [[ $front != COMMIT ]] || expect "$n" "BEGIN; SELECT 1 AS one" "BEGIN; one; 1"
    send "$n" "$front \\; SELECT setval('s$n', 100) \\; SELECT FROM poll_gate() \\; INSERT INTO t VALUES (0)"
done
wait_for 60 sleepers_are "$own" 8
must "$own" "INSERT INTO due VALUES (1)" >/dev/null # so the last front writes only in its second run
for n in {1..8}; do equal "the value of s$n" 101 "$(must "$own" "SELECT nextval('s$n')")"; done
lose_primary
must "$own" "UPDATE gate SET is_open = true" >/dev/null
for n in {1..8}; do
    answer "$n"
    [[ $GOT == *"ERROR:  $( ((n > 6)) && echo 08007 || echo 40001)"* ]] || fail "session $n: $GOT"
    equal "s$n has not gone back" t "$(must "$own" "SELECT nextval('s$n') > 101")"
    close_session "$n"
done
equal "rows written" "{1,1}" "$(must "$own" "SELECT array_agg(k) FROM t")"

say "a block that the second run has left open does not run a third time"
must "$own" "UPDATE gate SET is_open = false" >/dev/null
for n in 1 2; do
    open_session $n "$( ((n % 2)) && echo "${others% *}" || echo "${others#* }")"
    send $n "BEGIN \\; SELECT 1 \\; COMMIT \\; BEGIN \\; INSERT INTO t VALUES (2) \\; SELECT FROM poll_gate()"
done
wait_for 60 sleepers_are "$own" 2
first=${others% *}
lose_primary
must "$own" "UPDATE gate SET is_open = true" >/dev/null
for n in 1 2; do
    answer $n
    [[ $GOT != *ERROR* ]] || fail "session $n: $GOT"
done
if [[ $own == "$first" ]]; then n=2; else n=1; fi
close_session $((3 - n))
lose_primary
expect $n "COMMIT" "ERROR:  40001"
close_session $n
equal "rows written" 0 "$(must "$own" "SELECT count(*) FROM t WHERE k = 2")"
