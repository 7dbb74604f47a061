/* absent.c: PostgreSQL's views of things that RustyDB does not have, or does not count.
 * Monitors read them, so they answer with no rows or with NULLs, and not with an error.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"

static enum status
no_rows(void *services, struct view_writer *out)
{
    UNUSED(services);
    UNUSED(out);
    return STATUS_OK;
}

/* PostgreSQL's view. It has no rows, because members need no slots: `[wal] keep_mb` keeps log
 * for them. */
const struct view_definition replication_slots_view = {
    .columns = "slot_name name, plugin name, slot_type text, datoid oid, database name, "
               "temporary bool, active bool, active_pid int4, xmin xid, catalog_xmin xid, "
               "restart_lsn pg_lsn, confirmed_flush_lsn pg_lsn, wal_status text, "
               "safe_wal_size int8, two_phase bool",
    .rows = no_rows,
};

/* PostgreSQL's view. It has no rows, because there are no slots. */
const struct view_definition stat_replication_slots_view = {
    .columns = "slot_name text, spill_txns int8, spill_count int8, spill_bytes int8, "
               "stream_txns int8, stream_count int8, stream_bytes int8, total_txns int8, "
               "total_bytes int8, stats_reset timestamptz",
    .rows = no_rows,
};

/* PostgreSQL's view. It has no rows, because there is no logical replication. */
const struct view_definition stat_subscription_view = {
    .columns = "subid oid, subname name, pid int4, relid oid, received_lsn pg_lsn, "
               "last_msg_send_time timestamptz, last_msg_receipt_time timestamptz, "
               "latest_end_lsn pg_lsn, latest_end_time timestamptz",
    .rows = no_rows,
};

/* PostgreSQL's view. It has no rows, because there is no logical replication. */
const struct view_definition stat_subscription_stats_view = {
    .columns = "subid oid, subname name, apply_error_count int8, sync_error_count int8, "
               "stats_reset timestamptz",
    .rows = no_rows,
};

/* PostgreSQL's view. It has no rows, because the buffer pool is the only cache of pages. */
const struct view_definition stat_slru_view = {
    .columns = "name text, blks_zeroed int8, blks_hit int8, blks_read int8, blks_written int8, "
               "blks_exists int8, flushes int8, truncates int8, stats_reset timestamptz",
    .rows = no_rows,
};

/* PostgreSQL's view. It has no rows, because PREPARE TRANSACTION is refused. */
const struct view_definition prepared_xacts_view = {
    .columns = "transaction xid, gid text, prepared timestamptz, owner name, database name",
    .rows = no_rows,
};

static enum status
null_row(void *services, struct view_writer *out)
{
    UNUSED(services);
    view_put_nulls(out, out->table->column_count);
    return STATUS_OK;
}

/* PostgreSQL's view. Its one row is all NULL: a standby prefetches, but does not count it. */
const struct view_definition stat_recovery_prefetch_view = {
    .columns = "stats_reset timestamptz, prefetch int8, hit int8, skip_init int8, "
               "skip_new int8, skip_fpw int8, skip_rep int8, wal_distance int4, "
               "block_distance int4, io_depth int4",
    .rows = null_row,
};
