#!/usr/bin/env bash
# replay_test.sh: open transactions whose primary is killed or deposed go on if their replay gives the same answers, and get
# 40001 otherwise. Their clients are at the next primary, at another replica and at the deposed one. A preloaded library is
# the fault point: its cbrt(1) crashes, and its cbrt(2) crashes while the report of that crash is being written.
source "$(dirname "$0")/replay_lib.sh"
[ -z "$SANITIZER" ] || { echo "SKIPPED: a sanitizer reports crashes itself"; exit 77; }
ulimit -c 0

cc -shared -fPIC -o "$WORK/fault.so" -DWORK="\"$WORK\"" -x c - <<'C' || fail "building the fault point"
#include <fcntl.h>
#include <stdatomic.h>
#include <unistd.h>
static atomic_int is_reporting, is_paused;
int pause(void) { is_paused = 1; return sleep(60); }
int backtrace(void **frames, int count) {
    for (is_reporting = count > 1; is_reporting && !is_paused;) usleep(1000);
    return 0;
}
double cbrt(double x) {
    if (x == 2) close(creat(WORK "/second", 0600));
    while (x == 2 && !is_reporting) usleep(1000);
    return x < 3 ? *(volatile int *)8 : x;
}
C
LD_PRELOAD=$WORK/fault.so up 3
must "$P" "CREATE TABLE account (k int PRIMARY KEY, n int); CREATE TABLE locked (k int); CREATE SEQUENCE s;
    CREATE TABLE item (id serial PRIMARY KEY, k int, at timestamptz DEFAULT now(), chance float8 DEFAULT random(),
                       token uuid DEFAULT gen_random_uuid())"

client() { python3 -B "$ROOT/tests/cluster/replay_client.py" "$@" || fail "replay_client.py $1 $2"; }
# counts PORT FATE...
counts() {
    local fate
    for fate in "${@:2}"; do must "$1" "SELECT value::int FROM v\$metrics WHERE name = 'replays_${fate}_total'"; done | xargs
}

say "the primary is killed"
choose_nodes
client cases 1 "$own" "$others" "kill -9 $(node_pid "$primary")"
for port in $others; do
    equal "the counts of port $port" "134 38 13 7" "$(counts "$port" carried differed unrepeatable over_limit)"
done
# A busy machine may hold a second election, which has events of its own.
history_counts() {
    [ "$(sql "${others% *}" "SELECT sum(substring(event, 'over (\\d+)')::int), sum(substring(cost, '(\\d+) other answers')::int)
                              FROM v_cluster_history WHERE kind = 'transactions'")" = "$1" ]
}
wait_for 30 history_counts "268|76"
restart_primary

say "the primary is deposed"
choose_nodes
client cases 2 "$own" "$others $own" "$BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1"

say "a hung primary gets the COMMIT of blocks that have written nothing, but need it"
choose_nodes
for n in 1 2 3; do open_session $n "${others% *}"; done
expect 1 "LISTEN news" LISTEN
expect 1 "BEGIN; NOTIFY news" "BEGIN; NOTIFY"
for end in "; COMMIT" ""; do
    expect 2 "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT clock_timestamp()$end" BEGIN
done
ask 3 "CREATE FUNCTION writes() RETURNS int LANGUAGE sql AS 'INSERT INTO locked VALUES (-1) RETURNING k'"
expect 3 "BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT writes()" "BEGIN; DECLARE CURSOR"
pause_pids "$(node_pid "$primary")"
for n in 1 2 3; do send $n COMMIT; done
answer 3
expect 3 "SELECT count(*) FROM locked WHERE k = -1" "count; 1"
answer 2
[[ $GOT == "ERROR:  40001"* ]] || fail "reads that no primary has checked: $GOT"
answer 1
[[ $GOT == COMMIT* ]] || fail "the COMMIT of a notification: $GOT"
is_notified() { [[ $GOT == *'notification "news"'* ]] || { ask 1 "SELECT" && false; }; }
wait_for 30 is_notified
for n in 1 2 3; do close_session $n; done
kill -CONT "$(node_pid "$primary")"

say "what is skipped behind an error leaves no doubt, and a COMMIT that has failed leaves no block"
choose_nodes
client failed 0 "$(node_pid "$primary")" "${others% *}"
restart_primary

say "a transaction is replayed only once"
choose_nodes
open_session 1 "$own"
expect 1 "BEGIN; INSERT INTO locked VALUES (0)" "BEGIN; INSERT 0 1"
for wanted in "INSERT 0 1" "ERROR:  40001"; do
    wait_for 60 all_healthy
    cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null 2>&1 || fail "switchover"
    expect 1 "INSERT INTO locked VALUES (0)" "$wanted"
done
close_session 1
equal "transactions that lost two primaries" 1 "$(counts "$own" lost_again)"

say "a Query that runs again in its own session finds the prepared statements of its first run"
choose_nodes
open_session 1 "$own"
expect 1 "PREPARE old AS SELECT 1" PREPARE
send 1 'EXECUTE old\; DEALLOCATE old\; PREPARE new AS SELECT 2\; SELECT pg_sleep(4)\; INSERT INTO locked VALUES (0)'
is_asleep() { [ "$(sql "$own" "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")" = 1 ]; }
wait_for 30 is_asleep
cluster switchover --drain-timeout 0 --dir "$DIR" >/dev/null 2>&1 || fail "switchover"
wait_for 60 cluster switchover --drain-timeout 0 --to "$primary" --dir "$DIR"
answer 1
[[ $GOT == *"DEALLOCATE; PREPARE;"*"INSERT 0 1" ]] || fail "the Query has answered: $GOT"
expect 1 "SELECT string_agg(name, ',') AS names FROM pg_prepared_statements" "names; new"
close_session 1

say "a block that its primary gives up for the session's temporary tables does not fail without an error"
choose_nodes
away_and_back="until $BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1; do sleep 0.2; done &&
    until $BIN/rusty-db-cluster switchover --drain-timeout 0 --to $primary --dir $DIR 2>&1; do sleep 0.2; done"
client silent 0 "$own" "${others% *}" "$away_and_back"

say "a COPY that was replayed does not begin anew without its data"
client copy 0 "$own" "$own" "$away_and_back"

say "a pipeline on the deposed primary goes on behind a long answer"
client long 0 "$own" "$own" "until $BIN/rusty-db-cluster switchover --drain-timeout 0 --dir $DIR 2>&1; do sleep 0.2; done"

say "statements that crash the primary stay there, also the second one"
choose_nodes
for n in 1 2; do
    open_session $n "${others% *}"
    expect $n "BEGIN; INSERT INTO locked VALUES (0)" "BEGIN; INSERT 0 1"
done
send 2 "INSERT INTO locked VALUES (cbrt(2))"
wait_for 30 test -e "$WORK/second"
send 1 "INSERT INTO locked VALUES (cbrt(1))"
for n in 1 2; do
    answer $n
    [[ $GOT == "ERROR:  40001"* ]] || fail "the error of crash $n: $GOT"
    close_session $n
done
equal "transactions with a crash" 2 "$(counts "${others% *}" crashed)"
restart_primary
equal "crashes" 1 "$(cat "$DIR"/*/logs/rustydb.log | grep -c 'crash: RustyDB .* ends by')"

say "writers without any retry, over three kills and a hang"
for round in 3 4 5; do
    choose_nodes
    client writers $round "$(node_pid "$primary")" "$others" >>"$WORK/acknowledged"
    restart_primary
done
choose_nodes
client writers 6 "$(node_pid "$primary")" "$others" "$own" >>"$WORK/acknowledged"
equal "the ledger" "$(sort "$WORK/acknowledged")" "$(must "$P" "SELECT item FROM item WHERE k >= 3000" | sort)"
expect_one_hash
