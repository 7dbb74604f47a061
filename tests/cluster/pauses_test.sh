#!/usr/bin/env bash
# pauses_test.sh: the history and the metrics have the pause of writes of a switchover that is put off, fails or loses its primary.
# Only lower bounds of pauses are checked, which hold on any machine.
source "$(dirname "$0")/lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=5000 # A busy machine must not move the primary.
up 3
wait_for 30 all_healthy
first=$(primary_name)
read -r second third <<<"$(node_names | grep -vx "$first" | xargs)"
own=$(port_of "$first") port=$(port_of "$third")
must "$own" "CREATE TABLE t (n int)"

here() { PGOPTIONS="-c rustydb.read_consistency=local" sql "$port" "$1"; }
holds() { [ "$(here "$1")" = t ]; }
metric() { echo "(SELECT value FROM v\$metrics WHERE name = '$1')"; }
has_event() { holds "SELECT count(*) = 1 FROM v_cluster_history WHERE $1"; }
alter() { must "$own" "ALTER SYSTEM $1" 2>/dev/null; }
ATTEMPTS="coalesce(substring(event, '(\d+) attempts')::int, 1)"
metrics_agree() {
    holds "SELECT sum($ATTEMPTS) = $(metric write_pauses_total) AND sum(pause_ms) = round(1000 * $(metric write_pause_seconds_total))
           FROM v_cluster_history WHERE kind IN ('primary', 'switchover') AND pause_ms >= 0"
}

say "failbacks that are put off share one event"
alter "SET failback_interval = '1 second'"
open_session 1 "$own"
expect 1 "BEGIN; INSERT INTO t VALUES (1)" BEGIN
alter "SET preferred_primaries = '$second'"
wait_for 60 has_event "kind = 'switchover' AND node_name = '$second' AND $ATTEMPTS >= 2 AND pause_ms >= 1000 * $ATTEMPTS
                       AND reason LIKE '%is preferred; %still running' AND cost = 'none'"
alter "RESET preferred_primaries"
has_event "kind = 'switchover'" || fail "an event for each attempt: $(cluster history)"
wait_for 30 metrics_agree
holds "SELECT $(metric last_write_pause_seconds) >= 1" || fail "the last pause"

# The switchover waits for session 1. It has begun when a new statement gets no answer.
is_held() {
    timeout 2 psql -XqAt -p "$own" -c "INSERT INTO t VALUES (2)"
    [ $? = 124 ]
}
begin_switchover() {
    until cluster switchover --from "$first" --to "$second" --drain-timeout 60 -p "$own" >"$WORK/switchover" 2>&1 ||
        ! grep -q "changing roles already" "$WORK/switchover"; do sleep 0.2; done &
    command_pid=$!
    wait_for 60 is_held
}

say "the target is lost during the drain"
begin_switchover
kill -9 "$(node_pid "$second")"
expect 1 COMMIT COMMIT
wait "$command_pid"
wait_for 60 has_event "kind = 'switchover' AND event = 'did not become the primary' AND pause_ms >= 1000
                       AND reason LIKE 'switchover from $first by postgres; %'"
wait_for 30 metrics_agree
cluster local start "$second" >/dev/null || fail "starting $second"
wait_for 60 all_healthy

say "the primary is lost during the drain"
expect 1 "BEGIN; INSERT INTO t VALUES (1)" BEGIN
begin_switchover
sleep 1
kill -9 "$(node_pid "$first")"
wait "$command_pid"
wait_for 60 has_event "kind = 'primary' AND reason LIKE '$first % during a switchover' AND pause_ms >= 2000"
wait_for 30 metrics_agree
holds "SELECT $(metric last_write_pause_seconds) >= 2" || fail "the last pause"
