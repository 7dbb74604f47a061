#!/usr/bin/env bash
# hash_alarm_test.sh: a row of the primary changes without a trace in its checksum. When the row is deleted the state
# hashes part: the node is marked, gives its role up, and does not get it back until it is resynchronized.
source "$(dirname "$0")/lib.sh"
source "$(dirname "$0")/repair_lib.sh"

ALARMS="SELECT string_agg(node_name || ': ' || alarm || ', ' || status, '; ' ORDER BY node_name) FROM v_cluster_nodes"

up 3
must "$P" "CREATE TABLE t (what text, n int8); INSERT INTO t VALUES ('forge behind this', 1), ('another row', 2)"
expect_one_hash
odd=n1 port=$(port_of n2)
stop_node $odd
spoil $odd forge 'forge behind this'
up_again
make_primary $odd
equal "alarms of a sound cluster" '' "$(must "$port" "$ALARMS")"

say "the primary is marked and hands over"
must "$port" "DELETE FROM t WHERE what LIKE 'forge%'"
wait_for 30 says "$port" "$ALARMS" 'n1: state hash differs, unhealthy'
wait_for 30 a_primary_that_is_not $odd
said=$(cluster --status) || fail "--status"
[[ $said == *"the rows of n1 differ from the majority's, so run \`rusty-db-cluster resync n1 --force\`"*'state hash differs'* ]] ||
    fail "--status says: $said"
wait_for 20 says "$port" "SELECT node_name FROM v_cluster_history WHERE kind = 'hash' AND event LIKE '%does not lead'" n1
grep -q 'ERROR .*another state hash than the majority' "$DIR/$odd/logs/rustydb.log" || fail "no alarm in the log"
said=$(RUSTYDB_HOME=$WORK/no-instance "$BIN/rusty-db-backup" --port "$(port_of $odd)" --type full --output "$WORK/odd.backup" 2>&1) &&
    fail "the odd node gives a backup"
[[ $said == *"differ from the majority's"* ]] || fail "the backup says: $said"

equal "a read on the odd node" 57P03 "$(sqlstate_of "$P" "SELECT * FROM t")"
wait_for 30 says "$P" "SELECT failure_tolerance FROM v_cluster_status" 1

say "it does not lead again: not by switchover, and not with the best log after a restart"
primary=$(primary_name)
other=$(node_names | grep -vx -e $odd -e "$primary")
said=$(cluster switchover --from "$primary" --to $odd 2>&1) && fail "switchover to the odd node"
[[ $said == *'node "n1" must not lead: state hash differs'* ]] || fail "switchover says: $said"
stop_node "$other"
must "$(port_of "$primary")" "INSERT INTO t VALUES ('only two nodes have this', 3)"
kill_node "$primary" $odd
: >"$DIR/$odd/logs/rustydb.log"
launch $odd
launch "$other"
wait_for 60 says "$(port_of "$other")" "SELECT node_name, (SELECT sum(n) FROM t) FROM v_cluster_nodes WHERE role = 'primary'" "$other|5"
grep -q 'this one must not lead' "$DIR/$odd/logs/rustydb.log" || fail "the odd node has not won the election"
grep -q 'primary in term' "$DIR/$odd/logs/rustydb.log" && fail "the odd node has served as the primary"

wait_for 30 says "$(port_of "$other")" "SELECT status FROM v_cluster_status" degraded

say "it is not the one to go on after a lost quorum"
kill_node "$other"
refuses_recovery() { [[ $(cluster recover --dry-run 2>&1) == *'no node with sound rows is within reach'* ]]; }
wait_for 30 refuses_recovery

say "a resync ends the alarm"
launch "$other"
launch "$primary"
wait_for 30 says "$(port_of "$other")" "SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy'" 2
# The odd node may win this election too, and a resync is refused until it has handed over. A commit proves that it has.
commits() { sql "$(port_of "$other")" "UPDATE t SET n = n WHERE n = 3" >/dev/null 2>&1; }
wait_for 30 commits
wait_for 30 a_primary_that_is_not $odd
cluster resync $odd --force >/dev/null || fail "resync"
wait_for 30 all_healthy
expect_one_hash
