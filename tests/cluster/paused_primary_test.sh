#!/usr/bin/env bash
# paused_primary_test.sh: the primary hangs (SIGSTOP), so that its connections stay open and say
# nothing. The others take over at once: new sessions, sessions with a link to it, statements
# and blocks under way there. When it comes back its sessions go on as those of a replica.
source "$(dirname "$0")/lib.sh"

# pause: sets FROZEN, the primary by then, and OTHERS.
pause_primary() {
    FROZEN=$(primary_name) || fail "no primary"
    OTHERS=($(node_names | grep -vx "$FROZEN"))
    cluster local pause "$FROZEN" --dir "$DIR" || fail "local pause $FROZEN"
    await_pause "$(node_pid "$FROZEN")"
}

resume() {
    cluster local resume "$FROZEN" --dir "$DIR" || fail "local resume $FROZEN"
    wait_for 20 all_healthy
}

up 3
must "$P" "CREATE TABLE notes (words text); CREATE TABLE others (words text)"
must "$P" "CREATE TABLE one (n int); INSERT INTO one VALUES (0); CREATE TABLE reads (n int)"

# ---- whoever comes new, and COPYs under way: alone, and in a block that its text begins ----
until_enough() { while [ ! -e "$WORK/enough" ]; do yes copied | head -n 5000; sleep 0.1; done; }
copy_with() { # NAME TEXT
    { echo "$2"; until_enough; printf '\\.\nSELECT 1;\n'; } |
        PGOPTIONS='-c rustydb.replay_limit=0' timeout 60 psql -XAtq -v VERBOSITY=sqlstate -p "$port" >"$WORK/$1" 2>&1 &
    HELPERS+=($!)
}
# Under way, it has the table's lock.
copies() { [ "$(sqlstate_of "$(port_of "$primary")" "SET lock_timeout = '50ms'; TRUNCATE $1")" = 55P03 ]; }
newcomers() {
    rm -f "$WORK/enough"
    primary=$(primary_name)
    port=$(port_of "$(node_names | grep -vx "$primary" | head -n 1)")
    copy_with alone 'COPY notes FROM STDIN;'
    copy_with in_block 'BEGIN\; COPY others FROM STDIN;'
    wait_for 20 copies notes
    wait_for 20 copies others
    pause_primary
    for name in "${OTHERS[@]}"; do
        within 3000 sql "$(port_of "$name")" "INSERT INTO notes VALUES ('new')"
    done
    touch "$WORK/enough"
    wait "${HELPERS[@]: -2}"
    equal "a COPY under way" "ERROR:  40001 1" "$(xargs -d '\n' <"$WORK/alone")"
    equal "a COPY under way in a block" "ERROR:  40001 ERROR:  25P02" "$(xargs -d '\n' <"$WORK/in_block")"
    resume
}
in_time newcomers

# ---- whoever has a link to it: at rest, in a block, in a statement ----
strong_readers_said() { [ "$(cat "$WORK"/strong/? | wc -l)" = "$1" ]; }
sessions_go_on() {
    answer 4
    equal "a statement outside a block" "UPDATE 1" "$GOT"
    answer 8
    equal "a statement behind the end of a block" "ROLLBACK; UPDATE 1" "$GOT"
    for number in 1 5; do
        expect $number "INSERT INTO notes VALUES ('rest')" "INSERT 0 1"
        expect $((number + 1)) "ROLLBACK" "ROLLBACK"
        expect $((number + 1)) "INSERT INTO notes VALUES ('rest')" "INSERT 0 1"
        expect $((number + 2)) "INSERT INTO notes VALUES ('lost')" "ERROR:  40001: "
        expect $((number + 2)) "INSERT INTO notes VALUES ('lost')" "ERROR:  25P02: "
        expect $((number + 2)) "ROLLBACK" "ROLLBACK"
        expect $((number + 2)) "INSERT INTO notes VALUES ('rest')" "INSERT 0 1"
        expect $((number + 3)) "UPDATE one SET n = 3" "UPDATE 1"
    done
}
linked_sessions() {
    must "$P" "TRUNCATE reads"
    FROZEN=$(primary_name)
    number=0
    for name in $(node_names | grep -vx "$FROZEN"); do
        for kind in rest block commit lock; do
            number=$((number + 1))
            open_session $number "$(port_of "$name")"
            expect $number "INSERT INTO notes VALUES ('$kind')" "INSERT 0 1"
        done
        expect $((number - 2)) "BEGIN" "BEGIN"
        expect $((number - 1)) "SET rustydb.replay_limit = 0; BEGIN" "SET; BEGIN"
        expect $((number - 1)) "INSERT INTO notes VALUES ('lost')" "INSERT 0 1"
    done
    open_session 9 "$(port_of "$FROZEN")"
    rm -rf "$WORK/strong" && mkdir "$WORK/strong"
    for i in {1..8}; do # each was told that its reads are strong, and reads once the others have gone on
        { echo "SHOW rustydb.read_consistency;"; while [ ! -e "$WORK/strong/go" ]; do sleep 0.05; done; echo "SELECT max(n) FROM reads;"; } |
            timeout 60 psql -XAtq -v VERBOSITY=sqlstate -p "$(port_of "$FROZEN")" >"$WORK/strong/$i" 2>&1 &
        HELPERS+=($!)
    done
    expect 9 "BEGIN" "BEGIN"
    expect 9 "UPDATE one SET n = 1" "UPDATE 1"
    expect 8 "BEGIN" "BEGIN"
    send 4 "UPDATE one SET n = 2" # waits for session 9, as does the next, which is in no block by then
    send 8 "ROLLBACK\\; UPDATE one SET n = 2"
    wait_for 30 sessions_are "$(port_of "$FROZEN")" 2 "wait_event_type = 'Lock'"
    wait_for 30 strong_readers_said 8
    pause_primary
    within 5000 sessions_go_on

    # A session of the frozen one.
    port=$(port_of "$FROZEN")
    must "$(port_of "${OTHERS[0]}")" "INSERT INTO reads SELECT n FROM generate_series(1, 100000) n" # what it has to catch up with
    touch "$WORK/strong/go"
    sqlstate_of "$port" "SELECT count(*) FROM notes WHERE words = 'lost'" >"$WORK/late_read" &
    HELPERS+=($!)
    for i in {1..6}; do # it may have won a new term by the time that it refuses them
        sqlstate_of "$port" "INSERT INTO notes VALUES ('late')" >"$WORK/late_insert.$i" &
        HELPERS+=($!)
    done
    sleep 0.3
    resume
    wait "${HELPERS[@]: -7}"
    equal "a read begun while it hung" ok "$(cat "$WORK"/late_read)"
    equal "inserts begun while it hung" "6 ok" "$(sort "$WORK"/late_insert.? | uniq -c | xargs)"
    wait_for 20 strong_readers_said 16
    equal "strong reads of a former primary" "8 100000 8 strong" "$(sort "$WORK"/strong/? | uniq -c | xargs)"
    expect 9 "UPDATE one SET n = 1" "UPDATE 1" # after a replay
    expect 9 "ROLLBACK" "ROLLBACK"
    for number in {1..9}; do close_session "$number"; done
    equal "lost blocks" 0 "$(must "$P" "SELECT count(*) FROM notes WHERE words = 'lost'")"
}
in_time linked_sessions

# ---- pgbench through the others, retrying ----
timeout 60 pgbench -q -i -s 1 -p "$P" >"$WORK/init.log" 2>&1 || { cat "$WORK/init.log" >&2; fail "pgbench -i"; }
must "$P" "ALTER TABLE pgbench_history ADD client int DEFAULT pg_backend_pid()"
frozen=$(primary_name)
pids=()
for name in $(node_names | grep -vx "$frozen"); do
    for mode in simple prepared; do
        pgbench -n --max-tries=100 -M $mode -c 2 -T 600 -p "$(port_of "$name")" >"$WORK/$name-$mode.bench" 2>&1 &
        pids+=($!)
        HELPERS+=($!)
    done
done
# pgbench prepares its statements in each client's first transaction, and does not try that again.
all_have_committed() { [ "$(sql "$P" "SELECT count(DISTINCT client) FROM pgbench_history")" = 8 ]; }
wait_for 60 all_have_committed
pause_primary
wait_for 30 sql "$(port_of "${OTHERS[0]}")" "INSERT INTO notes VALUES ('bench')"
resume
kill -ALRM "${pids[@]}" 2>/dev/null # their time is over
wait "${pids[@]}"
# A commit in flight when it froze is in doubt, which pgbench takes for the end of its client.
for log in "$WORK"/*.bench; do
    ! grep 'ERROR' "$log" | grep -v 'may have been committed' || fail "pgbench: $log"
done
bank_agrees
expect_one_hash
