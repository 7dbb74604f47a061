#!/usr/bin/env bash
# hung_disk_test.sh: syncs of the log hang while the nodes go on answering heartbeats. Such nodes are
# shown as unhealthy, a commit without a majority gets an answer, and a primary hands over. No change
# of members, restart or switchover relies on them. A primary whose pages hang hands over, too.
# One that cannot even write the new term stops calling itself the primary, and lets its clients go.
source "$(dirname "$0")/upgrade_lib.sh"

# hang NAME: its log writer stays in its next sync, until recover.
hang() { hang_thread "$1" log-writer fdatasync; }
recover() {
    let_go
    wait_for 30 all_healthy
}
unhealthy_are() { # PORT COUNT
    [ "$(sql "$1" "SET rustydb.read_consistency = session; SELECT count(*) FROM v_cluster_nodes WHERE status = 'unhealthy'")" = "$2" ]
}

up_installed 3
must "$P" "CREATE TABLE t (a int)"
primary=$(primary_name)
port=$(port_of "$primary")
replicas=($(node_names | grep -vx "$primary"))
for name in "${replicas[@]}"; do hang "$name"; done
equal "a commit that no majority can sync" 08007 "$(sqlstate_of "$port" "INSERT INTO t VALUES (1)")"
wait_for 20 unhealthy_are "$port" 2
wait_for 20 grep -q 'the disk has not finished a write' "$DIR/${replicas[0]}/logs/rustydb.log"
health_is() { curl -s --noproxy '*' -m 60 -w ' %{http_code}' "http://127.0.0.1:$(($(port_of "$1") + 1000))/api/v1/health" | grep -E "$2"; }
wait_for 20 health_is "${replicas[0]}" '^\{"status":"unhealthy","version":"[0-9.]+","uptime_seconds":[0-9]+\} 503$'
recover
wait_for 20 health_is "${replicas[0]}" '^\{"status":"healthy",.* 200$'

say "a voter whose disk hangs is no part of the quorum that a change must leave"
primary=$(primary_name)
port=$(port_of "$primary")
replicas=($(node_names | grep -vx "$primary"))
hang "${replicas[0]}"
must "$port" "INSERT INTO t VALUES (3)"
wait_for 20 unhealthy_are "$port" 1
for verb in remove-node demote replace; do
    refused "would lose its quorum" "$BIN/rusty-db-cluster" $verb "${replicas[1]}" --dry-run -p "$port"
done
refused "only 1 of 3 voters are ready" curl -sS --noproxy '*' --fail-with-body -H 'Content-Type: application/json' \
    -d '{"version": "0.6.2", "dry_run": true}' "http://127.0.0.1:$(($(port_of "${replicas[1]}") + 1000))/api/v1/cluster/upgrade-node"
refused "has a disk that hangs.*--to ${replicas[1]}" "$BIN/rusty-db-cluster" switchover --from "$primary" --to "${replicas[0]}" -p "$port"
cluster remove-node "${replicas[0]}" --dry-run -p "$port" >/dev/null || fail "removing the node whose disk hangs"
recover

primary=$(primary_name)
hang "$primary"
must "$(port_of "$primary")" "INSERT INTO t VALUES (2)"
wait_for 40 grep -q 'asked to take over: the disk of this one hangs' "$DIR/$primary/logs/rustydb.log"
wait_for 30 a_primary_that_is_not "$primary"
recover
equal "the acknowledged row" 1 "$(must "$(port_of "$(primary_name)")" "SELECT count(*) FROM t WHERE a = 2")"

say "a replica that cannot apply what was written through it still tells the status"
replica=$(node_names | grep -vx -m 1 "$(primary_name)")
open_session 4 "$(port_of "$replica")"
expect 4 "INSERT INTO t VALUES (7)" INSERT
expect_one_hash # the apply thread is idle, and holds no lock
hang_thread "$replica" apply futex,restart_syscall # a wait with a timeout resumes as restart_syscall
wait_for 30 test -s "$HUNG"
expect 4 "INSERT INTO t VALUES (8)" INSERT
cluster status -p "$(port_of "$replica")" >/dev/null || fail "the status"
recover

say "a switchover away from a primary that cannot write the new term"
probe_says() { [ "$(curl -s --noproxy '*' -m 60 -o /dev/null -w '%{http_code}' "http://127.0.0.1:$((port + 1000))/primary")" = "$1" ]; }
hang_primary_at_next_term() {
    primary=$(primary_name)
    port=$(port_of "$primary")
    successor=$(node_names | grep -vx -m 1 "$primary")
    hang_thread "$primary" cluster fsync,fdatasync
}
hang_primary_at_next_term
for session in 1 2 3; do
    open_session $session "$port"
    expect $session "SET application_name = waits" SET
done
timeout 30 "$BIN/rusty-db-cluster" switchover --from "$primary" --to "$successor" -p "$(port_of "$successor")" || fail "the switchover"
send 1 "TABLE t"
send 2 "INSERT INTO t VALUES (6)"
wait_for 30 probe_says 503
last_words 1
[[ $GOT == *"57P03: terminating connection because this node has lost contact"* ]] || fail "a strong read: $GOT"
ask 3 "SET rustydb.read_consistency = local; SELECT status FROM v_database_health WHERE component = 'disk'"
[[ $GOT == *unhealthy* ]] || fail "the health of the disk: $GOT"
refused "this node is stalled" psql -X -p "$port" -c ""
answer 2
[[ $GOT == *08007* ]] || fail "a commit: $GOT"
recover
equal "the commit of a term that was over" 0 "$(must "$port" "SELECT count(*) FROM t WHERE a = 6")"
hang_primary_at_next_term
refused "has lost contact with the cluster" timeout 30 "$BIN/rusty-db-cluster" switchover --from "$primary" --to "$successor" -p "$port"
recover

say "only the pages hang, in the creation of a file"
primary=$(primary_name)
port=$(port_of "$primary")
mkdir "$WORK/volume"
must "$port" "CREATE TABLESPACE fresh LOCATION '$WORK/volume'"
# A replica hangs in the line that it logs about its checkpoint, so the other one takes over.
replica=$(node_names | grep -vx -m 1 "$primary")
hang_thread "$replica" checkpoint write -P "$DIR/$replica/logs/rustydb.log"
must "$port" "CREATE SNAPSHOT first"
wait_for 30 grep -q write "$HUNG"
wait_for 120 unhealthy_are "$port" 1 # The primary must know of that before it hands over.
hang_thread "$primary" checkpoint openat
must "$port" "CREATE TABLE u TABLESPACE fresh AS SELECT 4"
must "$port" "CREATE SNAPSHOT s"
wait_for 120 a_primary_that_is_not "$primary"
wait_for 20 health_is "$primary" '"unhealthy".* 503$'
successor=$(primary_name)
wait_for 20 probe_says 503
refused "this node is stalled" psql -X -p "$port" -c ""
wait_for 60 unhealthy_are "$(port_of "$successor")" 2
refused "has a disk that hangs" "$BIN/rusty-db-cluster" switchover --from "$successor" --to "$primary" -p "$(port_of "$successor")"
must "$(port_of "$successor")" "INSERT INTO t VALUES (5)"
recover
expect_one_hash
