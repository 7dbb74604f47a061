#!/usr/bin/env bash
# read_lease_test.sh: under a lease the primary answers strong reads without its voters, but not beyond the lease, and never
# after another node has committed.
source "$(dirname "$0")/lib.sh"
export RUSTYDB_CLUSTERING_ELECTION_TIMEOUT_MS=4000 RUSTYDB_CLUSTERING_READ_LEASE_MS=2000
up 3
find_roles() {
    primary=$(primary_name)
    port=$(port_of "$primary")
    mapfile -t others < <(node_names | grep -vx "$primary")
    voter_pids=("$(node_pid "${others[0]}")" "$(node_pid "${others[1]}")")
}
reads() { [ "$(PGOPTIONS='-c statement_timeout=500' sql "$port" "SELECT n FROM t" 2>/dev/null)" = "$1" ]; }
does_not_read() { ! reads "$1"; }
# A busy machine may let the lease run out first, so the caller tries again.
reads_alone() {
    find_roles
    pause_pids "${voter_pids[@]}"
    reads "$1"
    local status=$?
    kill -CONT "${voter_pids[@]}"
    return $status
}
find_roles
must "$port" "CREATE TABLE t AS SELECT 1 n"

say "the lease serves, and ends"
wait_for 60 reads_alone 1
pause_pids "${voter_pids[@]}"
wait_for 30 does_not_read 1
kill -CONT "${voter_pids[@]}"

say "a switchover ends the lease at once"
for n in 2 3 4; do
    wait_for 60 all_healthy
    find_roles
    open_session 1 "$port"
    expect 1 "SELECT n FROM t" "n; $((n - 1))"
    wait_for 60 cluster switchover --to "${others[0]}"
    must "$(port_of "${others[0]}")" "UPDATE t SET n = $n"
    expect 1 "SELECT n FROM t" "n; $n"
    close_session 1
done
wait_for 60 reads_alone 4

say "a primary that was paused has no lease when it goes on"
wait_for 60 all_healthy
find_roles
open_session 1 "$port"
expect 1 "SELECT n FROM t" "n; 4"
pid=$(node_pid "$primary")
pause_pids "$pid"
wait_for 90 sql "$(port_of "${others[0]}")" "UPDATE t SET n = 5"
send 1 "SELECT n FROM t"
kill -CONT "$pid"
answer 1
[[ $GOT == "n; 5"* || $GOT == ERROR* ]] || fail "the former primary answers \"$GOT\""
close_session 1

expect_one_hash
