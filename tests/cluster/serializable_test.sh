#!/usr/bin/env bash
# serializable_test.sh [SECONDS]: SERIALIZABLE runs on the primary for the clients of every node. A list-append history has
# no cycle, under switchovers and kills, for at least two rounds and so many seconds. Under REPEATABLE READ it has one.
source "$(dirname "$0")/lib.sh"
DURATION=${1:-0}

up 3
primary=$(primary_name)
other=$(node_names | grep -vx "$primary" | head -n 1)
replica=$(port_of "$other")
must "$P" "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)"

say "the choice of the node"
WHERE="SELECT pg_is_in_recovery(), current_setting('transaction_isolation') FROM t"
equal "a read-only block" "f|serializable" "$(must "$replica" "BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY; $WHERE")"
equal "SET TRANSACTION" "f|serializable" "$(must "$replica" "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; $WHERE")"
runs_at() { expect 1 "EXECUTE place" "pg_is_in_recovery|current_setting; $1; (1 row)"; }
open_session 1 "$replica"
expect 1 "SET rustydb.read_consistency = strong" SET
expect 1 "PREPARE place AS $WHERE" PREPARE
runs_at "t|read committed"
expect 1 "BEGIN READ ONLY" BEGIN
expect 1 "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE" "ERROR:  0A000"
expect 1 ROLLBACK ROLLBACK
expect 1 "SET default_transaction_isolation = serializable" SET
runs_at "f|serializable"
expect 1 "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ" BEGIN
runs_at "t|repeatable read"
expect 1 COMMIT COMMIT
close_session 1

say "a check of a unique key is a read, which it is not in PostgreSQL"
must "$P" "CREATE TABLE u (id int PRIMARY KEY, v int); CREATE TABLE seen (n int); INSERT INTO u VALUES (1)"
open_session 1 "$replica"
expect 1 "SET default_transaction_isolation = serializable" SET
# fails_beside OTHER STATEMENT: session 1 reads `seen`, and another transaction commits. Then the statement must fail.
fails_beside() {
    ask 1 "BEGIN; SELECT * FROM seen"
    must "$P" "BEGIN ISOLATION LEVEL SERIALIZABLE; $1; INSERT INTO seen VALUES (1); COMMIT"
    ask 1 "$2"
    [[ $GOT == *"ERROR:  40001"* ]] || fail "$2 beside $1: $GOT"
    ask 1 ROLLBACK
}
fails_beside "INSERT INTO u VALUES (1) ON CONFLICT DO NOTHING" "DELETE FROM u WHERE id = 1"
fails_beside "INSERT INTO u VALUES (2)" "DO 'BEGIN INSERT INTO u VALUES (2); EXCEPTION WHEN unique_violation THEN END'; COMMIT"
must "$P" "CREATE INDEX ON u (v); INSERT INTO u VALUES (3, 3)"
fails_beside "SET LOCAL enable_seqscan = off; DELETE FROM u WHERE v = 3" "INSERT INTO u VALUES (3, 4)"
must "$P" "CREATE TABLE child (id int REFERENCES u); INSERT INTO child VALUES (1)"
fails_beside "DELETE FROM child" "DELETE FROM u WHERE id = 1"
close_session 1

say "a transaction that has only read does not outlive its primary's term"
switch_to() { wait_for 60 all_healthy && { cluster switchover --from "$(primary_name)" --to "$1" --dir "$DIR" >/dev/null || fail "switchover"; }; }
open_session 1 "$(port_of "$primary")"
expect 1 "BEGIN ISOLATION LEVEL SERIALIZABLE" BEGIN
expect 1 "SELECT * FROM t" "id; 1; (1 row)"
switch_to "$other"
switch_to "$primary"
must "$P" "INSERT INTO t VALUES (3)" # so that its replay differs
expect 1 "INSERT INTO t VALUES (2)" "ERROR:  40001"
close_session 1

progress() { sql "$P" "SELECT count(*) FROM progress" 2>/dev/null; }
has_more_than() { [ "$(progress)" -gt "$1" ] 2>/dev/null; }
goes_on() { wait_for 60 has_more_than 0 && wait_for 120 has_more_than $(($(progress) + 25)); }
switch_over() { switch_to "$(node_names | grep -vx "$(primary_name)" | sed -n "$((RANDOM % 2 + 1))p")"; }
kill_primary() {
    local victim
    victim=$(primary_name)
    kill_node "$victim"
    wait_for 60 a_primary_that_is_not "$victim"
    up_again
}
# round LEVEL SEED DISTURBANCE: leaves the verdict in $VERDICT.
round() {
    rm -f "$WORK/stop" "$WORK/round"
    # shellcheck disable=SC2046
    python3 "$ROOT/tests/cluster/list_append_client.py" "$1" "$2" "$WORK/stop" $(all_ports) >"$WORK/round" &
    local clients=$!
    HELPERS+=("$clients")
    wait_for 60 grep -qs ready "$WORK/round"
    goes_on
    "$3"
    goes_on
    touch "$WORK/stop"
    wait "$clients" || fail "$1, seed $2"
    say "$1, seed $2, $3: $(tail -n 2 "$WORK/round" | paste -sd,)"
    VERDICT=$(tail -n 1 "$WORK/round")
}

seed=$RANDOM
end=$((SECONDS + DURATION))
for ((n = 0; n < 2 || SECONDS < end; n++)); do
    if (((n + n / 2) % 2)); then disturbance=kill_primary; else disturbance=switch_over; fi
    round serializable $((seed + n)) "$disturbance"
    equal "seed $((seed + n))" "no cycle" "$VERDICT"
done
for n in {1..10}; do
    round "repeatable read" $((seed + n)) true
    [ "$VERDICT" != cycle ] || break
done
equal "the checker under REPEATABLE READ" cycle "$VERDICT"
