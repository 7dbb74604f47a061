/* file_io_view.c: views of the reads and writes of pages and of the log.
 * Monitors such as postgres_exporter take no NULL in PostgreSQL's views; a zero stands for a
 * mechanism that RustyDB does not have.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/metrics.h"
#include "node/views/views.h"

#include <math.h>

static double
mean_ms(double seconds, double count)
{
    return count > 0 ? 1000 * seconds / count : NAN;
}

static enum status
file_io_rows(void *arg, struct view_writer *out)
{
    struct measurements *measurements = arg;
    struct metrics now, before;
    metrics_read(measurements, &now);
    samples_baseline(measurements, now.uptime_seconds, &before);
#define RISE(counter) (now.counter - before.counter)
    view_put_text(out, "pages");
    view_put_text(out, "data");
    view_put_float(out, RISE(buffer_pool_reads_total) / RISE(uptime_seconds));
    view_put_float(out, RISE(buffer_pool_writes_total) / RISE(uptime_seconds));
    view_put_float(
        out, mean_ms(RISE(buffer_pool_read_seconds_total), RISE(buffer_pool_reads_total)));
    view_put_float(
        out, mean_ms(RISE(buffer_pool_write_seconds_total), RISE(buffer_pool_writes_total)));
    view_put_text(out, "wal");
    view_put_text(out, "log");
    view_put_null(out);
    view_put_float(out, RISE(wal_syncs_total) / RISE(uptime_seconds));
    view_put_null(out);
    view_put_float(out, mean_ms(RISE(wal_write_seconds_total) + RISE(wal_sync_seconds_total),
                                RISE(wal_syncs_total)));
#undef RISE
    return STATUS_OK;
}

/* The last 5 to 15 seconds of this node: a row for the files of pages, tablespaces included,
 * and one for the log. A write of the log is a group of entries with its sync. Reads of the log
 * are not counted. */
const struct view_definition file_io_stats_view = {
    .columns = "file_name text, file_type text, reads_per_sec float8, writes_per_sec float8, "
               "avg_read_latency_ms float8, avg_write_latency_ms float8",
    .rows = file_io_rows,
};

/* clang-format off */
/* PostgreSQL's view, since the start of this node. There is no background writer, so
 * `buffers_backend` has all pages that were written between checkpoints, and `buffers_clean`,
 * `maxwritten_clean` and `buffers_backend_fsync` are 0. */
const struct view_definition stat_bgwriter_view = {
    .columns = "checkpoints_timed int8, checkpoints_req int8, checkpoint_write_time float8, "
               "checkpoint_sync_time float8, buffers_checkpoint int8, buffers_clean int8, "
               "maxwritten_clean int8, buffers_backend int8, buffers_backend_fsync int8, "
               "buffers_alloc int8, stats_reset timestamptz",
    .query =
        "SELECT " VALUE_OF("checkpoints_timed_total") ", "
        VALUE_OF("checkpoints_requested_total") ", "
        "1000 * " VALUE_OF("checkpoint_write_seconds_total") ", "
        "1000 * " VALUE_OF("checkpoint_sync_seconds_total") ", "
        VALUE_OF("checkpoint_pages_total") ", 0, 0, "
        VALUE_OF("buffer_pool_other_writes_total") ", 0, "
        VALUE_OF("buffer_pool_allocations_total") ", pg_postmaster_start_time() FROM v$metrics",
};

/* PostgreSQL's view, since the start of this node. A record is an entry of the log, which may
 * hold many transactions. The log has no page images and no fixed buffers, so `wal_fpi` and
 * `wal_buffers_full` are 0. */
const struct view_definition stat_wal_view = {
    .columns = "wal_records int8, wal_fpi int8, wal_bytes numeric, wal_buffers_full int8, "
               "wal_write int8, wal_sync int8, wal_write_time float8, wal_sync_time float8, "
               "stats_reset timestamptz",
    .query =
        "SELECT " VALUE_OF("wal_written_entries_total") ", 0, "
        VALUE_OF("wal_written_bytes_total") "::int8, 0, "
        VALUE_OF("wal_syncs_total") ", " VALUE_OF("wal_syncs_total") ", "
        "1000 * " VALUE_OF("wal_write_seconds_total") ", "
        "1000 * " VALUE_OF("wal_sync_seconds_total") ", pg_postmaster_start_time() "
        "FROM v$metrics",
};
/* clang-format on */
