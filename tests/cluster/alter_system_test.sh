#!/usr/bin/env bash
# alter_system_test.sh: ALTER SYSTEM reaches all nodes, names each one's outcome, is validated and lasts; the
# maintenance mode refuses changes of rows through every node, also after a change of primary and a restart.
source "$(dirname "$0")/lib.sh"
up 3
primary=$(primary_name)
mapfile -t others < <(node_names | grep -vx "$primary")
port=$(port_of "${others[0]}")
said() { timeout 60 psql -XAtq -p "$port" -c "$1" 2>&1 | sort | paste -sd'|'; }
each_node() { node_names | sort | sed "s/.*/NOTICE:  &: $1/" | paste -sd'|'; }
overrides() { grep -hv '^#' "$DIR"/*/conf/rustydb.auto.toml | sort -u | paste -sd' '; }
now="in force now; no reload or restart is needed"

# ---- keys of the nodes ----
equal "a key that counts at once" "$(each_node "$now")" "$(said "ALTER SYSTEM SET wal.checkpoint_interval_ms = 1000")"
checkpoints() { grep -c 'checkpoint at position' "$DIR/${others[1]}/logs/rustydb.log"; }
has_checkpointed() { [ "$(checkpoints)" -gt "$before" ]; }
before=$(checkpoints)
must "$port" "CREATE TABLE t (a serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES; CREATE ROLE owner LOGIN; ALTER TABLE t OWNER TO owner"
wait_for 20 has_checkpointed
equal "a key that needs a restart" "$(each_node "stored; a restart is needed for server.max_connections")" \
    "$(said "ALTER SYSTEM SET max_connections = 77")"
while IFS='|' read -r state text; do
    equal "$text" "$state" "$(sqlstate_of "$port" "$text")"
done <<'CASES'
22023|ALTER SYSTEM SET max_connections = 5
22023|ALTER SYSTEM SET buffer_pool_pages = '1GB'
22023|ALTER SYSTEM SET buffer_pool_pages = 1073741824
22023|ALTER SYSTEM SET superuser_reserved_connections = 77
22023|ALTER SYSTEM SET work_mem = 'much'
22023|ALTER SYSTEM SET maintenance_mode = 'off'
55P02|ALTER SYSTEM SET listen_port = 5000
55P02|ALTER SYSTEM SET encryption_key_command = 'id'
55P02|SET maintenance_mode = 'read_only'
55P02|ALTER ROLE ALL SET maintenance_mode = 'normal'
42704|ALTER SYSTEM SET wal.keep_mbb = 100
25001|BEGIN; ALTER SYSTEM SET keep_mb = 100
CASES
equal "another role" 42501 "$(PGUSER=owner sqlstate_of "$port" "ALTER SYSTEM SET keep_mb = 100")"
repeat_setting() { yes "ALTER SYSTEM SET max_connections = 77;" | head -10 | timeout 60 psql -Xq -p "$port" 2>&1; }
equal "two sessions at once" "" "$({ repeat_setting & repeat_setting; wait $!; } | grep -v ^NOTICE)"
equal "the files" "[server] [wal] checkpoint_interval_ms = 1000 max_connections = 77" "$(LC_ALL=C overrides)"

# ---- defaults of sessions, and the maintenance mode ----
must "$port" "ALTER SYSTEM SET work_mem = '5MB'" 2>/dev/null
open_session 1 "$port"
expect 1 "BEGIN ISOLATION LEVEL REPEATABLE READ\\; INSERT INTO t DEFAULT VALUES" BEGIN
equal "the mode" "NOTICE:  all nodes: $now" "$(said "ALTER SYSTEM SET maintenance_mode = 'read_only'")"
expect 1 "INSERT INTO t DEFAULT VALUES" "ERROR:  25006: "
close_session 1
for text in "DELETE FROM t" "TRUNCATE t" "COPY t FROM STDIN" "COPY (DELETE FROM t RETURNING a) TO STDOUT" \
    "WITH d AS (DELETE FROM t) SELECT 1" "EXPLAIN ANALYZE DELETE FROM t" "SELECT nextval('t_a_seq')" \
    "PREPARE p AS SELECT \$1::int8; EXECUTE p(nextval('t_a_seq'))" "DO 'BEGIN DELETE FROM t; END'" "CREATE TABLE u AS TABLE t"; do
    equal "$text" 25006 "$(sqlstate_of "$port" "$text" </dev/null)"
done
equal "a definition by its owner" 25006 "$(PGUSER=owner sqlstate_of "$port" "DROP TABLE t")"
for text in "TABLE t" "TABLE pg_sequences" "ANALYZE ALL" "VACUUM ANALYZE t" CHECKPOINT "REINDEX SCHEMA public" "ALTER TABLE t ADD b serial"; do
    equal "$text" ok "$(sqlstate_of "$port" "$text")"
done

# ---- a node that is away; another primary; a restart ----
cluster local stop "$primary" >/dev/null || fail "stopping $primary"
wait_for 20 a_primary_that_is_not "$primary"
equal "under a new primary" 25006 "$(sqlstate_of "$port" "DELETE FROM t")"
[[ $(said "ALTER SYSTEM RESET checkpoint_interval_ms") == *"$now|WARNING:  $primary: did not answer"* ]] ||
    fail "the node that is away was not named"
up_again
equal "after a restart" "77|5MB|read_only" "$(must "$(port_of "$primary")" \
    "SELECT current_setting('max_connections'), current_setting('work_mem'), current_setting('maintenance_mode')")"
must "$port" "ALTER SYSTEM SET maintenance_mode = 'normal'" 2>/dev/null
equal "the mode has ended" normal "$(must "$port" "SHOW maintenance_mode")"
must "$port" "DELETE FROM t"
wait_for 20 all_healthy
must "$port" "ALTER SYSTEM SET default_transaction_read_only = on" 2>/dev/null
up_again
PGOPTIONS='-c default_transaction_read_only=off' must "$port" "ALTER SYSTEM RESET ALL" 2>/dev/null
equal "after RESET ALL" " 64MB" "$(overrides) $(must "$port" "SHOW work_mem")"
expect_one_hash
