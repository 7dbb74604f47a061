#!/usr/bin/env bash
# maintenance_test.sh: maintenance statements on a cluster, sent to a replica: each node's outcome, space that goes back to
# the file system, indexes that are built beside writers, jobs and their cancel, REST, and what runs by itself.
source "$(dirname "$0")/lib.sh"
up 3
primary_name=$(primary_name)
replica_name=$(node_names | grep -vx "$primary_name" | head -n 1)
primary=$(port_of "$primary_name") replica=$(port_of "$replica_name")
api=http://127.0.0.1:$((replica + 1000))/api/v1/admin/maintenance
export PGOPTIONS='-c rustydb.read_consistency=strong'

# told TEXT: what the nodes say about the statement, sorted, without the figures of a checkpoint.
told() { must "$replica" "$1" 2>&1 | sed 's/position [0-9]*/position/' | sort | paste -sd'|'; }
by_each() { node_names | sed "s/.*/NOTICE:  &: $1/" | paste -sd'|'; }
is() { [ "$(sql "$1" "$2")" = "$3" ]; }
disk_kb() { du -sk "$DIR/$1/data/pages" | cut -f1; }
uses_index() { sql "$1" "EXPLAIN SELECT id FROM customers WHERE email = 'x'" | grep -q idx_customers_email; }
quietly() { must "$@" 2>/dev/null; }

# ---- VACUUM ----

quietly "$primary" "ALTER SYSTEM SET auto_vacuum = false"
must "$primary" "CREATE TABLE customers (id int PRIMARY KEY, email text, note text); CREATE TABLE orders (id int PRIMARY KEY);
                 INSERT INTO customers SELECT g, md5(g::text), repeat(md5(g::text), 20) FROM generate_series(1, 10000) g"
must "$primary" "DELETE FROM customers WHERE id % 5 > 0"
for port in $(all_ports); do equal "rows at $port" 2000 "$(must "$port" "SELECT count(*) FROM customers")"; done
[[ $(told "VACUUM customers") =~ ^(NOTICE:\ \ n[123]:\ vacuumed\ 1\ table,\ removed\ [0-9]+\ row[^|]*\|?){3}$ ]] || fail "outcomes of VACUUM"
equal "CHECKPOINT" "$(by_each 'checkpoint at position')" "$(told CHECKPOINT)"
declare -A before
for name in $(node_names); do before[$name]=$(disk_kb "$name"); done
quietly "$replica" "VACUUM FULL ANALYZE customers"
has_shrunk() { [ "$(disk_kb "$1")" -lt $((before[$1] - 3000)) ]; }
for name in $(node_names); do wait_for 70 has_shrunk "$name"; done
expect_one_hash

# ---- CREATE INDEX CONCURRENTLY waits for a writer, and nobody waits behind it ----

running="SELECT job_id FROM v_maintenance_jobs WHERE operation = 'CREATE INDEX CONCURRENTLY' AND status = 'running'"
waits="SELECT relid::regclass FROM pg_stat_progress_create_index WHERE phase = 'waiting for writers before validation'"
# call PATH FILTER [options of curl]: the HTTP status, and what jq's filter makes of the answer.
call() {
    local status
    status=$(curl -sm 60 -o "$WORK/answer" -w '%{http_code}' -H 'Content-Type: application/json' "$api$1" "${@:3}")
    echo "$status $(jq -rc "$2" "$WORK/answer")"
}
open_session 1 "$primary"
open_session 2 "$replica"
expect 1 "BEGIN\\; INSERT INTO customers VALUES (1, 'one')" BEGIN
send 2 "CREATE UNIQUE INDEX CONCURRENTLY idx_customers_email ON customers(email)"
wait_for 30 is "$primary" "$waits" customers
must "$primary" "INSERT INTO customers VALUES (2, 'two')"
job=$(must "$replica" "$running")
equal "a cancel" "202 cancelling" "$(call /cancel .status -d "{\"job_id\": $job}")"
answer 2
[[ $GOT == "ERROR:  57014"* ]] || fail "the cancelled statement said $GOT"
equal "a cancelled job" "200 cancelled" "$(call "/job?job_id=$job" .status)"
equal "no trace of the index" "" "$(must "$replica" "SELECT to_regclass('idx_customers_email')")"
send 2 "CREATE UNIQUE INDEX CONCURRENTLY idx_customers_email ON customers(email)"
wait_for 30 is "$primary" "$waits" customers
expect 1 COMMIT COMMIT
answer 2
[[ $GOT == *"built 1 index"*"built 1 index"*"built 1 index"*"CREATE INDEX" ]] || fail "CREATE INDEX CONCURRENTLY said $GOT"
for port in $(all_ports); do uses_index "$port" || fail "port $port does not use the index"; done

# ---- REINDEX CONCURRENTLY beside a writer that stays open, and an old snapshot on a replica ----

expect 1 "BEGIN\\; UPDATE customers SET email = 'uno' WHERE id = 1" BEGIN
expect 2 "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY\\; SELECT 1" BEGIN
must "$primary" "UPDATE customers SET email = 'due' WHERE id = 2"
equal "REINDEX" "$(by_each 'built 2 indexes')" "$(told "REINDEX TABLE CONCURRENTLY customers")"
expect 2 "SELECT id FROM customers WHERE email = 'two'" "id; 2"
expect 1 COMMIT COMMIT
close_session 1
close_session 2
for port in $(all_ports); do
    equal "port $port" "1 2" "$(must "$port" "SELECT id FROM customers WHERE email = 'uno' UNION ALL
                                              SELECT id FROM customers WHERE email = 'due'" | paste -sd' ')"
done

equal "ANALYZE" "$(by_each 'has the new statistics')" "$(told "ANALYZE customers")"
equal "a block" "$(by_each 'built 1 index; has the new statistics')" "$(told "BEGIN; ANALYZE customers; REINDEX TABLE orders; COMMIT")"
equal "what is before a savepoint" "$(by_each 'has the new statistics')" "$(told "BEGIN; ANALYZE customers; SAVEPOINT s; ROLLBACK TO s; COMMIT")"
equal "what is rolled back" "" "$(told "BEGIN; SAVEPOINT s; ANALYZE customers; ROLLBACK TO s; INSERT INTO customers VALUES (3); COMMIT;
                                        BEGIN; REINDEX TABLE orders; ROLLBACK; DELETE FROM customers WHERE id = 3")"
equal "the extended protocol" "$(by_each 'has the new statistics')" \
    "$(pgbench -n -M extended -t 1 -p "$replica" -f - <<<"ANALYZE customers" 2>&1 | grep NOTICE | sort | paste -sd'|')"
equal "CREATE SNAPSHOT" "$(by_each 'has the snapshot')" "$(told "CREATE SNAPSHOT s")"
must "$primary" "INSERT INTO orders VALUES (0)"
open_session 1 "$primary"
open_session 2 "$replica"
expect 1 "BEGIN\\; TABLE orders" BEGIN # a restore locks the tables that differ after it has verified the snapshot
send 2 "RESTORE SNAPSHOT s"
wait_for 30 is "$replica" "SELECT progress_percent FROM v_maintenance_jobs WHERE operation = 'RESTORE SNAPSHOT' AND status = 'running'" 20
expect 1 COMMIT COMMIT
answer 2
[[ $GOT == *"has the restored state"*"has the restored state"*"has the restored state"*"RESTORE SNAPSHOT" ]] || fail "the restore said $GOT"
close_session 1
close_session 2
equal "DROP SNAPSHOT" "$(by_each 'dropped the snapshot')" "$(told "DROP SNAPSHOT s")"
must "$primary" "CREATE INDEX spare ON orders (id)"
equal "DROP INDEX" "$(by_each 'dropped the index')" "$(told "DROP INDEX CONCURRENTLY spare")"

# ---- whole blocks through rusty-db-cli, in the read-only maintenance mode ----

cli() { "$BIN/rusty-db-cli" --port "$replica" "$@" >"$WORK/cli.log" 2>&1 || { cat "$WORK/cli.log" >&2; fail "rusty-db-cli $*"; }; }
quietly "$primary" "ALTER SYSTEM SET maintenance_mode = 'read_only'"
cli --command "VACUUM customers; VACUUM ANALYZE customers;  -- Also updates statistics"
cli <<<"REINDEX INDEX idx_customers_email; REINDEX INDEX CONCURRENTLY idx_customers_email;
        REINDEX TABLE customers; REINDEX SCHEMA public; VACUUM FULL customers; ANALYZE ALL; CHECKPOINT;"
echo "DROP INDEX CONCURRENTLY idx_customers_email; SELECT 1; CREATE INDEX CONCURRENTLY idx_customers_email ON customers(email);" >"$WORK/block.sql"
cli --file "$WORK/block.sql"
quietly "$primary" "ALTER SYSTEM SET maintenance_mode = 'normal'"

# ---- REST, on a replica ----

has_ended() { [[ $(call "/job?job_id=$1" .status) != 200\ @(queued|running) ]]; }
# job BODY: the status of the job, and of each of its nodes, once it has ended.
job() {
    local started
    started=$(call "" .job_id -d "$1")
    [ "${started% *}" = 202 ] || fail "$1: $(cat "$WORK/answer")"
    wait_for 60 has_ended "${started#* }"
    call "/job?job_id=${started#* }" '[.status, (.nodes[] | "\(.status) \(.progress_percent)")] | join(", ")'
}
all_done="200 completed, completed 100, completed 100, completed 100"
# Any role that may create a function could have these run as the superuser.
must "$primary" "CREATE FUNCTION public.format(text, name, name) RETURNS text LANGUAGE sql AS 'SELECT current_user::text';
    CREATE FUNCTION public.quote_ident(name) RETURNS text LANGUAGE sql AS 'SELECT current_user::text'" >/dev/null
equal "vacuum" "$all_done" "$(job '{"operation":"vacuum","tables":["customers","public.orders"]}')"
equal "reindex" "$all_done" "$(job '{"operation":"reindex"}')"
must "$primary" "DROP FUNCTION public.format(text, name, name), public.quote_ident(name)" >/dev/null
equal "checkpoint" "$all_done" "$(job '{"operation":"checkpoint"}')"
must "$primary" "INSERT INTO orders VALUES (1), (2), (3)"
equal "analyze" "$all_done" "$(job '{"operation":"analyze","tables":[]}')"
rows_known="SELECT reltuples FROM pg_class WHERE relname = 'orders'"
equal "statistics" 3 "$(must "$replica" "$rows_known")"
open_session 1 "$primary"
expect 1 "BEGIN\\; LOCK orders" BEGIN
held=$(call "" .job_id -d '{"operation":"analyze","tables":["orders"]}')
behind=$(call "" .job_id -d '{"operation":"checkpoint"}')
equal "a job in the queue" "200 queued" "$(call "/job?job_id=${behind#* }" .status)"
for id in "${behind#* }" "${held#* }"; do
    equal "its cancel" "202 cancelling" "$(call /cancel .status -d "{\"job_id\": $id}")"
    wait_for 30 has_ended "$id"
    equal "its end" "200 cancelled" "$(call "/job?job_id=$id" .status)"
done
close_session 1
equal "an operation" '400 ["INVALID_INPUT","Invalid maintenance operation"]' "$(call "" '[.code, .message]' -d '{"operation":"polish"}')"
equal "a table" "404 DB_TABLE_NOT_FOUND" "$(call "" .code -d '{"operation":"vacuum","tables":["orders","nosuch"]}')"
equal "a job" "404 NOT_FOUND" "$(call "/job?job_id=7" .code)"
equal "a job that has ended" "404 NOT_FOUND" "$(call /cancel .code -d "{\"job_id\": $job}")"

# ---- what runs by itself ----

routine() { echo "SELECT $2 FROM v_scheduled_jobs WHERE job_name = '$1'"; }
equal "auto-vacuum is off" disabled "$(must "$replica" "$(routine auto_vacuum status)")"
equal "an interval" 22023 "$(sqlstate_of "$primary" "ALTER SYSTEM SET statistics_gather_interval = 'daily'")"
must "$primary" "INSERT INTO orders VALUES (4); DELETE FROM customers WHERE id > 1000"
dead="SELECT n_dead_tup FROM pg_stat_user_tables WHERE relname = 'customers'"
equal "dead rows stay" 1800 "$(must "$primary" "$dead")"
# 500 dead rows beside 500 live ones are due at 47 % (443 and 50 more), and not at 48 % (462 and 50 more).
must "$primary" "CREATE TABLE half AS SELECT generate_series(1, 1000) AS n"
must "$primary" "DELETE FROM half WHERE n > 500"
quietly "$primary" "ALTER SYSTEM SET vacuum_threshold_percent = 48"
quietly "$primary" "ALTER SYSTEM SET auto_vacuum = true"
wait_for 30 is "$primary" "$dead" 0
equal "dead rows below the threshold" 500 "$(must "$primary" "${dead/customers/half}")"
quietly "$primary" "ALTER SYSTEM SET vacuum_threshold_percent = 47"
wait_for 30 is "$primary" "${dead/customers/half}" 0
quietly "$primary" "ALTER SYSTEM SET statistics_gather_interval = '1 second'"
wait_for 30 is "$replica" "$(routine auto_vacuum 'last_run IS NOT NULL')" t
wait_for 30 is "$replica" "$rows_known" 4
quietly "$primary" "ALTER SYSTEM SET statistics_gather_interval = '1 day'"
equal "the schedule" "every 86400 s|standby" "$(must "$replica" "$(routine auto_analyze 'schedule, status')")"

# ---- a node that is away ----

away=$(node_names | grep -vx -e "$primary_name" -e "$replica_name")
pause_pids "$(node_pid "$away")"
PGOPTIONS="-c statement_timeout=700" sql "$primary" "ANALYZE half" 2>"$WORK/said" || ! grep committed "$WORK/said" ||
    fail "a timeout after the commit has failed ANALYZE"
kill_node "$away"
[[ $(told "VACUUM orders") == *"WARNING:  $away: did not answer; repeat the statement when it is back" ]] || fail "no warning"
equal "its part" failed "$(must "$replica" "SELECT status FROM v_maintenance_jobs WHERE target = 'orders' AND node_name = '$away'")"
[[ $(told "ANALYZE customers") == *"WARNING:  $away: did not answer, and follows when it is back" ]] || fail "no warning of ANALYZE"
cluster local stop "$replica_name" >/dev/null && cluster local start "$replica_name" >/dev/null || fail "restarting $replica_name"
wait_for 60 is "$replica" "SELECT standby_name FROM v_replication_status WHERE lag_seconds > 1" "$away"
up_again
expect_one_hash
