#!/usr/bin/env bash
# hung_replica_test.sh: a replica hangs (SIGSTOP) while a session of its clients has rows locked on
# the primary. The primary ends that session after some seconds, and the rows are free; when the replica
# goes on, its block is replayed, or its client hears of it.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE t (a int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)"
primary=$(primary_name)
replica=$(node_names | grep -vx "$primary" | head -n 1)
port=$(port_of "$primary")

open_session 1 "$(port_of "$replica")" # idle in its block
expect 1 "BEGIN" "BEGIN"
expect 1 "UPDATE t SET n = 1 WHERE a = 1" "UPDATE 1"
open_session 2 "$(port_of "$replica")" # waits for a row itself
expect 2 "SET rustydb.replay_limit = 0; BEGIN" "SET; BEGIN"
expect 2 "UPDATE t SET n = 1 WHERE a = 2" "UPDATE 1"
send 2 "UPDATE t SET n = 2 WHERE a = 1"
wait_for 30 sessions_are "$port" 1 "wait_event_type = 'Lock'"
cluster local pause "$replica" --dir "$DIR" || fail "local pause $replica"
await_pause "$(node_pid "$replica")"
equal "rows that a hung replica's clients had locked" "3
3" "$(must "$port" "SET lock_timeout = '20s'; UPDATE t SET n = 3 RETURNING n")"
equal "the primary" "$primary" "$(sql "$port" "SELECT node_name FROM v_cluster_nodes WHERE role = 'primary'")"
cluster local resume "$replica" --dir "$DIR" || fail "local resume $replica"
answer 2 # its own end may come after that of session 1, whose row it then got
wanted=("UPDATE 1" "ERROR:  ")
for number in 1 2; do
    expect $number "UPDATE t SET n = 4 WHERE a = 1" "${wanted[number - 1]}"
    expect $number "ROLLBACK" "ROLLBACK"
    expect $number "UPDATE t SET n = n + 1" "UPDATE 2"
    close_session $number
done
equal "rows at the end" "5
5" "$(must "$port" "SELECT n FROM t")"
wait_for 20 all_healthy
expect_one_hash
