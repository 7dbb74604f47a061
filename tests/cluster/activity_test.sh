#!/usr/bin/env bash
# activity_test: a client of a replica is one session on both nodes, with one pid and its own address, and can be
# cancelled and ended on both. The measurements count each transaction once, on the node that ran it.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 3
wait_for 30 all_healthy
PRIMARY=$(port_of "$(primary_name)")
REPLICA_NAME=$(node_names | grep -vx "$(primary_name)" | head -n 1)
REPLICA=$(port_of "$REPLICA_NAME")
must "$PRIMARY" "CREATE TABLE seat (id int); INSERT INTO seat VALUES (1)"

shows() { [ "$(sql "$1" "$2")" = "$3" ]; }
activity() { echo "SELECT state, wait_event, query FROM pg_stat_activity WHERE pid = $1"; }
pid_of() { ask "$1" "SELECT pg_backend_pid() AS pid \\gset"$'\n'"\\echo :pid"$'\n' && echo "$GOT"; }

say "a relayed session has the pid and the address of its client"
open_session 1 "$REPLICA"
open_session 2 "$REPLICA"
HOLDER=$(pid_of 1) WAITER=$(pid_of 2)
expect 1 "BEGIN; UPDATE seat SET id = 2" "BEGIN; UPDATE 1"
equal "the pid inside a block" "$HOLDER" "$(pid_of 1)"
expect 1 "UPDATE seat SET id = 3" "UPDATE 1"
WHO="SELECT client_addr, client_port, client_node, application_name FROM rustydb_sessions WHERE pid = $HOLDER"
equal "the client on the primary" "$(must "$REPLICA" "$WHO")" "$(must "$PRIMARY" "$WHO")"
send 2 "UPDATE seat SET id = 4"
wait_for 30 shows "$PRIMARY" "SELECT blocked_session, blocker_session, table_name IS NULL OR table_name = 'seat', blocked_query
    FROM v_lock_waits" "$WAITER|$HOLDER|t|UPDATE seat SET id = 4;"
for port in "$PRIMARY" "$REPLICA"; do
    wait_for 30 shows "$port" "$(activity "$HOLDER")" "idle in transaction|ClientRead|UPDATE seat SET id = 3;"
done
equal "the waiter on its own node" "active|Primary|UPDATE seat SET id = 4;" "$(must "$REPLICA" "$(activity "$WAITER")")"
equal "v_active_sessions" "active|$REPLICA_NAME|t" \
    "$(must "$PRIMARY" "SELECT status, client_node, execution_time_ms >= 0 FROM v_active_sessions WHERE session_id = $WAITER")"
equal "measurements" "1,1" "$(must "$PRIMARY" "SELECT string_agg(value::text, ',') FROM v_metrics
    WHERE name IN ('blocked_sessions', 'idle_in_transaction_sessions')")"

say "it can be cancelled and ended on either node"
for port in "$PRIMARY" "$REPLICA"; do
    equal "pg_cancel_backend" t "$(must "$port" "SELECT pg_cancel_backend($WAITER)")"
    answer 2
    [[ $GOT == *57014* ]] || fail "the cancelled statement said \"$GOT\""
    wait_for 30 shows "$REPLICA" "SELECT state FROM pg_stat_activity WHERE pid = $WAITER" idle
    send 2 "UPDATE seat SET id = 4"
    wait_for 30 shows "$PRIMARY" "SELECT pg_blocking_pids($WAITER)" "{$HOLDER}"
done
exec 12>&- # psql ends with its input
# Each write of the node is late, so psql has ended before a second one comes.
strace -f -o /dev/null -e trace=sendto -e inject=sendto:delay_enter=20ms -p "$(node_pid "$REPLICA_NAME")" 2>"$WORK/tracer" &
TRACERS+=($!) HELPERS+=($!)
wait_for 30 grep -q attached "$WORK/tracer"
equal "pg_terminate_backend" t "$(must "$PRIMARY" "SELECT pg_terminate_backend($WAITER)")"
last_words 2
let_go
[[ $GOT == *FATAL*57P01* ]] || fail "the ended session said \"$GOT\""
equal "pg_terminate_backend" t "$(must "$REPLICA" "SELECT pg_terminate_backend($HOLDER)")"
for port in "$PRIMARY" "$REPLICA"; do
    wait_for 30 shows "$port" "SELECT count(*) FROM pg_stat_activity WHERE pid IN ($HOLDER, $WAITER)" 0
done
equal "neither has changed the row" 1 "$(must "$PRIMARY" "SELECT id FROM seat")"

say "a session that is on one node only can be cancelled and ended from the others, with the same privileges"
OTHER=$(port_of "$(node_names | grep -vx -e "$(primary_name)" -e "$REPLICA_NAME")")
must "$PRIMARY" "CREATE ROLE bystander"
expect_one_hash # every node has the role
open_session 4 "$OTHER"
SLEEPER=$(pid_of 4)
for port in "$PRIMARY" "$REPLICA"; do
    send 4 "SELECT pg_sleep(600)"
    wait_for 30 shows "$OTHER" "SELECT state FROM pg_stat_activity WHERE pid = $SLEEPER" active
    equal "a role without privileges" 42501 "$(sqlstate_of "$port" "SET ROLE bystander; SELECT pg_terminate_backend($SLEEPER)")"
    equal "pg_cancel_backend" t "$(must "$port" "SELECT pg_cancel_backend($SLEEPER)")"
    answer 4
    [[ $GOT == *57014* ]] || fail "the cancelled statement said \"$GOT\""
done
equal "pg_terminate_backend" t "$(must "$REPLICA" "SELECT pg_terminate_backend($SLEEPER, 30000)")"
equal "after its wait" 0 "$(must "$OTHER" "SELECT count(*) FROM pg_stat_activity WHERE pid = $SLEEPER")"
equal "a pid that nobody has" f "$(must "$REPLICA" "SELECT pg_cancel_backend($SLEEPER)")"
close_session 4

say "a password is not shown"
open_session 3 "$REPLICA"
expect 3 "CREATE ROLE clerk PASSWORD 'not for others'" "CREATE ROLE"
for port in "$PRIMARY" "$REPLICA"; do
    equal "texts" "1|0" "$(must "$port" "SELECT count(*) FILTER (WHERE query ~ '^.withheld'), count(*) FILTER (WHERE query ~ 'not.for')
        FROM pg_stat_activity WHERE pid <> pg_backend_pid()")"
done

say "transactions count where they run, also after their session has ended"
counts() {
    must "$1" "SELECT string_agg(value::text, ' ' ORDER BY name) FROM v_metrics
        WHERE name IN ('commits_total', 'queries_total', 'rollbacks_total')"
}
rise() { paste -d' ' <(echo "$2") <(counts "$1") | awk '{ print $4 - $1 - 1, $5 - $2 - 1, $6 - $3 }'; }
ON_PRIMARY=$(counts "$PRIMARY") ON_REPLICA=$(counts "$REPLICA")
printf '%s\n' "BEGIN;" "INSERT INTO seat VALUES (5);" "ROLLBACK;" "INSERT INTO seat VALUES (6);" "SELECT 1;" >"$WORK/script"
for mode in simple prepared; do bench "$mode" -M "$mode" -t 5 -f "$WORK/script" -p "$REPLICA"; done
equal "on the primary" "10 40 10" "$(rise "$PRIMARY" "$ON_PRIMARY")"
equal "on the replica" "10 10 0" "$(rise "$REPLICA" "$ON_REPLICA")"

say "logins are those of the whole cluster"
must "$PRIMARY" "ALTER ROLE clerk LOGIN"
wait_for 30 env PGUSER=clerk psql -Xc "SELECT 1" -p "$REPLICA"
PGUSER=stranger sql "$REPLICA" "SELECT 1" 2>/dev/null && fail "a stranger came in"
equal "last login" t "$(must "$PRIMARY" "SELECT last_login IS NOT NULL FROM v_users WHERE username = 'clerk'")"
equal "failed login" "$REPLICA_NAME" "$(must "$PRIMARY" "SELECT node_name FROM v_failed_logins WHERE username = 'stranger'")"

say "views of the node"
for port in "$PRIMARY" "$REPLICA"; do
    sed -n 's/^VIEW([0-9]*, \(".*"\),.*/SELECT * FROM \1;/p' "$ROOT/node/views/views.def" |
        psql -Xq -v ON_ERROR_STOP=1 -p "$port" >/dev/null || fail "a view cannot be read"
done
equal "v_instance" "$REPLICA_NAME|f|t" "$(must "$REPLICA" "SELECT instance_name, is_primary, in_recovery FROM v_instance, v_recovery_status")"
wait_for 30 shows "$REPLICA" "SELECT count(*) FROM v_data_integrity_check WHERE (check_name, status) = ('state hash', 'clean')" 3
equal "v_upgrade_history" t "$(must "$REPLICA" "SELECT count(*) > 0 FROM v_upgrade_history")"
equal "v_memory_usage" 128 "$(must "$REPLICA" "SELECT total_mb FROM v_memory_usage WHERE component = 'buffer_pool'")"
equal "v_connection_pools" "t|500" "$(must "$REPLICA" "SELECT active_connections > 0, max_connections FROM v_connection_pools")"
equal "v_tuning_advisor" t "$(must "$REPLICA" "SELECT recommended_buffer_pool_size_mb > 0 FROM v_tuning_advisor")"
equal "slots" 0 "$(must "$REPLICA" "SELECT count(*) FROM pg_replication_slots")"
for view in memory_leaks split_brain_detection suspicious_queries transaction_log; do
    equal "a view that is not built" 0A000 "$(sqlstate_of "$REPLICA" "SELECT * FROM v\$$view")"
done
POSITION=$(must "$PRIMARY" "SELECT pg_current_wal_lsn() WHERE pg_last_wal_replay_lsn() IS NULL")
wait_for 30 shows "$REPLICA" "SELECT pg_last_wal_replay_lsn() >= '$POSITION', pg_last_wal_receive_lsn() >= '$POSITION',
    pg_last_xact_replay_timestamp() BETWEEN pg_postmaster_start_time() AND now()" "t|t|t"
equal "pg_current_wal_lsn() on a standby" 55000 "$(sqlstate_of "$REPLICA" "SELECT pg_current_wal_lsn()")"
wait_for 30 shows "$PRIMARY" "SELECT (SELECT count(*) FROM v_replication_lag WHERE lag_seconds < 30 AND last_wal_replay_time <= now()),
    (SELECT count(*) FROM v_replication_status WHERE status = 'streaming' AND lag_bytes = 0),
    (SELECT count(*) FROM v_cluster_nodes WHERE status = 'healthy' AND version = '0.6.1'), failure_tolerance,
    (SELECT count(*) FROM v_component_health WHERE component = 'database' AND status = 'healthy'),
    (SELECT applied_index >= '$POSITION'::pg_lsn - '0/0' FROM v_raft_status),
    (SELECT max_connections + min_connections FROM v_connection_pool_stats) FROM v_cluster_status" "2|2|3|1|1|t|500"
wait_for 30 shows "$PRIMARY" "SELECT count(*) > 0 FROM v_performance_history" t
equal "pg_stat_replication" "2" "$(must "$PRIMARY" "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")"
equal "pg_stat_replication of a standby" "" "$(must "$REPLICA" "SELECT * FROM pg_stat_replication")"
equal "limits" "buffer_pool=32768 connections=500" "$(must "$REPLICA" "SELECT string_agg(resource_type || '=' || limit_value, ' ')
    FROM v_resource_usage WHERE resource_type IN ('buffer_pool', 'connections')")"
equal "the pool" t "$(must "$REPLICA" "SELECT buffer_hit_ratio BETWEEN 0 AND 1 AND page_hits > 0 FROM v_buffer_pool_stats")"
AILING="SELECT string_agg(component, ' ') FROM v_database_health WHERE status <> 'healthy' AND component <> 'disk'"
wait_for 30 shows "$PRIMARY" "$AILING" backup
must "$PRIMARY" "ALTER SYSTEM SET maintenance_mode = 'read_only'" 2>/dev/null
kill_node "$REPLICA_NAME"
wait_for 30 shows "$PRIMARY" "$AILING" "replication backup maintenance_mode"
close_session 1
close_session 3
