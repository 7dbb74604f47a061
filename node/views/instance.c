/* instance.c: views of this node: its configuration, and other forms of what is measured.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/overrides.h"
#include "node/views/views.h"

static enum status
configuration_rows(void *arg, struct view_writer *out)
{
    struct settings settings = overrides_in_force(arg, out->cx->arena);
    struct buf text = BUF_EMPTY;
    settings_list(&settings, &text);
    buf_u8(&text, 0);
    for (char *rest = (char *)text.data, *value; (value = strsep(&rest, "\n")) != NULL;) {
        char *key = strsep(&value, "="), *section = strsep(&key, ".");
        if (key != NULL && value != NULL) {
            view_put_text(out, section);
            view_put_text(out, key);
            view_put_text_from(out, DATABASE_UTF8, value);
        }
    }
    buf_deinit(&text);
    return STATUS_OK;
}

/* The [keys](configuration.md) in force on this node. Commands are withheld. `pg_settings` has
 * the settings of sessions. Needs `pg_read_all_stats`. */
const struct view_definition configuration_view = {
    .columns = "section text, name text, value text",
    .rows = configuration_rows,
    .for_monitors = true,
};

/* clang-format off */
/* This node. */
const struct view_definition instance_view = {
    .columns = "instance_name text, is_primary bool, role text, status text, version text, "
               "host_name text, startup_time timestamptz",
    .query =
        "SELECT node_name, role = 'primary', role, status, version, host, "
        "    pg_postmaster_start_time() "
        "FROM v$raft_status JOIN v$cluster_nodes USING (node_name)",
};

/* `v$database_health` without the messages. */
const struct view_definition component_health_view = {
    .columns = "component text, status text, last_check_time timestamptz",
    .query = "SELECT component, status, last_check_time FROM v$database_health",
};

/* How far this node has replayed the log. `in_recovery` is true on a standby. */
const struct view_definition recovery_status_view = {
    .columns = "node_name text, in_recovery bool, timeline int8, received_position int8, "
               "agreed_position int8, applied_position int8, entries_to_apply int8, "
               "last_replay_time timestamptz",
    .query =
        "SELECT node_name, pg_is_in_recovery(), timeline, last_index, commit_index, "
        "    applied_index, greatest(commit_index - applied_index, 0), last_replay_time "
        "FROM v$raft_status LEFT JOIN v$replication_status ON standby_name = node_name",
};

/* The memory of the buffer pool, of all sessions, and of the whole server, which includes both.
 * `allocated_bytes` and `total_mb` are the limit. */
const struct view_definition memory_usage_view = {
    .columns = "component text, allocated_bytes int8, used_bytes int8, allocated_mb float8, "
               "used_mb float8, free_mb float8, total_mb float8, usage_percent float8",
    .query =
        "SELECT component, size, used, size / 1048576, used / 1048576, "
        "    (size - used) / 1048576, "
        "    size / 1048576, round(10000 * used / size) / 100 "
        "FROM (SELECT ARRAY['buffer_pool', 'sessions', 'server'] AS components, ARRAY["
        VALUE_OF("buffer_pool_pages") " * " VALUE_OF("page_size_bytes") ", "
        VALUE_OF("client_memory_limit_bytes") ", " VALUE_OF("memory_limit_bytes") "] AS sizes, "
        "    ARRAY["
        VALUE_OF("buffer_pool_used_pages") " * " VALUE_OF("page_size_bytes") ", "
        VALUE_OF("client_memory_bytes") ", " VALUE_OF("memory_usage_bytes") "] AS uses "
        "FROM v$metrics) m, unnest(components, sizes, uses) u (component, size, used)",
};

/* The connections of this node's clients, as one pool. `waiting_connections` wait for a lock,
 * and `wait_queue_depth` counts those that have not logged in yet. A connection beyond the
 * limit is refused and does not wait. */
const struct view_definition connection_pools_view = {
    .columns = "pool_name text, active_connections int8, idle_connections int8, "
               "max_connections int8, waiting_connections int8, wait_queue_depth int8, "
               "refused_connections int8",
    .query =
        "SELECT 'default', " VALUE_OF("active_sessions") ", greatest("
        VALUE_OF("active_connections") " + " VALUE_OF("relayed_connections") " - "
        VALUE_OF("active_sessions") ", 0), " VALUE_OF("max_connections") ", "
        VALUE_OF("blocked_sessions") ", " VALUE_OF("connections_logging_in") ", "
        VALUE_OF("refused_connections_total") " FROM v$metrics",
};

/* `v$connection_pools` with the columns of a pooler. They are 0, because the node opens no
 * connection in advance and lets none wait. */
const struct view_definition connection_pool_stats_view = {
    .columns = "pool_name text, active_connections int8, idle_connections int8, "
               "max_connections int8, waiting_connections int8, wait_queue_depth int8, "
               "refused_connections int8, min_connections int8, avg_wait_time_ms float8, "
               "connection_timeouts int8",
    .query = "SELECT *, 0, 0, 0 FROM v$connection_pools",
};

/* For each member, the last pass of the [scrubber](damage.md) and the comparison of state
 * hashes. Reading this view starts no pass. */
const struct view_definition data_integrity_check_view = {
    .columns = "node_name text, check_name text, status text, detail text, "
               "checked_at timestamptz",
    .query =
        "SELECT node_name, 'page checksums', coalesce(result, state), detail, finished_at "
        "FROM v$scrub_status "
        "UNION ALL "
        "SELECT node_name, 'state hash', CASE WHEN state_hash IS NULL THEN 'unknown' "
        "    WHEN 2 * count(*) OVER (PARTITION BY state_hash) > count(state_hash) OVER () "
        "    THEN 'clean' ELSE 'differs' END, state_hash || ' at position ' || log_position, "
        "    now() FROM v$state_hash",
};

/* Each version that a member has begun to run, and each rise of the cluster version. */
const struct view_definition upgrade_history_view = {
    .columns = "event_time timestamptz, node_name text, event text, reason text",
    .query = "SELECT event_time, node_name, event, reason FROM v$cluster_history "
             "WHERE kind = 'version'",
};
/* clang-format on */
