#!/usr/bin/env bash
# commit_in_flight_test.sh: a COMMIT through a replica is on its way when the primary is killed. The client
# hears what became of it, and not that nobody knows: 40001 where it was not taken and replay is off, and COMMIT where
# there was nothing to commit. Nothing of the former is there. In round 2 the blocks were begun by the end of
# others, whose outcome is not theirs. In rounds 2 and 3 the block is replayed.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (n int); CREATE TABLE earlier (n int)"
for round in 1 2 3; do
    wait_for 60 all_healthy
    primary=$(primary_name)
    replica=$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")
    open_session 1 "$replica"
    open_session 2 "$replica"
    [ $round != 1 ] || expect 1 "SET rustydb.replay_limit = 0" SET
    expect 1 "BEGIN" BEGIN
    expect 2 "BEGIN" BEGIN
    if [ $round = 2 ]; then
        expect 1 "INSERT INTO earlier VALUES (1); COMMIT AND CHAIN" "INSERT 0 1; COMMIT"
        expect 2 "INSERT INTO earlier VALUES (2); ROLLBACK AND CHAIN" "INSERT 0 1; ROLLBACK"
    fi
    expect 1 "INSERT INTO t VALUES ($round)" "INSERT 0 1"
    expect 2 "SELECT count(*) FROM t WHERE n = $round" "count; 0"
    pause_pids "$(node_pid "$primary")"
    send 1 COMMIT
    send 2 COMMIT
    wait_for 30 sessions_are "$replica" 2 "query = 'COMMIT;'"
    kill_node "$primary"
    answer 1
    wanted=("ERROR:  40001: " COMMIT)
    [[ $GOT == "${wanted[round > 1]}"* ]] || fail "the commit of a change: $GOT"
    answer 2
    equal "the commit of a block that only read" COMMIT "$GOT"
    expect 1 "SELECT count(*) FROM t" "count; $((round - 1))"
    close_session 1
    close_session 2
    cluster local start "$primary" --dir "$DIR" >/dev/null || fail "local start $primary"
done

say "a COMMIT that an earlier unit has bound goes through, and its answer is lost"
wait_for 60 all_healthy
primary=$(primary_name)
replica=$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")
# commit_and_sleep FILE BLOCK: commits the block and sleeps before the answer is sent; FILE gets what the client heard.
clients=()
commit_and_sleep() {
    PYTHONPATH=$ROOT/tests/cluster python3 -B -c 'import sys, conversations_client as c; print(c.converse(int(sys.argv[1]), sys.argv[2:]))' \
        "$replica" "Q BEGIN; $2" "P COMMIT" B@p S E@p "P SELECT pg_sleep(60)" B@unused R S >"$WORK/$1" &
    clients+=($!)
    HELPERS+=($!)
}
commit_and_sleep said "INSERT INTO t VALUES (3)"
commit_and_sleep listener "INSERT INTO earlier VALUES (3); LISTEN jobs"
wait_for 30 sessions_are "$(port_of "$primary")" 2 "query = 'SELECT pg_sleep(60)'"
kill_node "$primary"
wait "${clients[@]}"
equal "committed rows" 3 "$(must "$replica" "SELECT count(*) FROM t")"
grep -qF 'E[08007]' "$WORK/said" || fail "the client heard: $(cat "$WORK/said")"
# A session that cannot know whether it listens might miss notifications, so it ends.
grep -qF 'E[57P01]' "$WORK/listener" || fail "the listener heard: $(cat "$WORK/listener")"
