/* table_views.c: pg_stat_*_tables, pg_statio_*_tables and _sequences, and v$table_statistics.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "sql/catalog/objects/database_share.h"
#include "storage/heap/own_size.h"
#include "storage/txn/usage.h"

#include <math.h>

static void
put_names(struct view_writer *out, const struct table_outline *table)
{
    view_put_int(out, table->id.v);
    view_put_text(out, table->schema_name);
    view_put_text(out, table->name);
}

/* ---- pg_stat_*_tables ---- */

#define USE_COLUMNS                                                                            \
    "relid oid, schemaname name, relname name, seq_scan int8, seq_tup_read int8, "             \
    "idx_scan int8, idx_tup_fetch int8, n_tup_ins int8, n_tup_upd int8, n_tup_del int8, "      \
    "n_tup_hot_upd int8"
#define STAT_COLUMNS                                                                           \
    USE_COLUMNS                                                                                \
    ", n_live_tup int8, n_dead_tup int8, n_mod_since_analyze int8, "                           \
    "n_ins_since_vacuum int8, last_vacuum timestamptz, last_autovacuum timestamptz, "          \
    "last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8, "              \
    "autovacuum_count int8, analyze_count int8, autoanalyze_count int8, tablename name"

static void
put_use(const struct listing *listing, const struct table_outline *table)
{
    struct view_writer *out = listing->out;
    const uint64_t *counts = listing_counts(listing, table->id);
    put_names(out, table);
    view_put_count(out, counts[USAGE_SCANS]);
    view_put_count(out, counts[USAGE_TUPLES_READ]);
    listing_put_index_sum(listing, table, USAGE_SCANS);
    listing_put_index_sum(listing, table, USAGE_TUPLES_FETCHED);
    view_put_count(out, counts[USAGE_INSERTED]);
    view_put_count(out, counts[USAGE_UPDATED]);
    view_put_count(out, counts[USAGE_DELETED]);
    view_put_count(out, counts[USAGE_HOT_UPDATED]);
}

static void
put_stat(const struct listing *listing, const struct table_outline *table)
{
    struct view_writer *out = listing->out;
    const struct tally *tally = listing_tally(listing, table->id);
    const uint64_t *counts = tally->values;
    struct object_size size = table_committed_rows(out->cx->store, table->id);
    uint64_t inserted = counts[USAGE_INSERTED];
    *listing->status = catalog_keep_own_size(out->cx, table->id, &size);
    put_use(listing, table);
    view_put_count(out, size.live_rows);
    view_put_count(out, size.dead_rows);
    view_put_count(out, analyze_state_of(tally).changed_since);
    view_put_count(out, inserted - MIN(inserted, counts[USAGE_INSERTED_AT_VACUUM]));
    view_put_counted_time(out, counts[USAGE_LAST_VACUUM_US]);
    view_put_counted_time(out, counts[USAGE_LAST_AUTOVACUUM_US]);
    view_put_counted_time(out, counts[USAGE_LAST_ANALYZE_US]);
    view_put_counted_time(out, counts[USAGE_LAST_AUTOANALYZE_US]);
    view_put_count(out, counts[USAGE_VACUUMS]);
    view_put_count(out, counts[USAGE_AUTOVACUUMS]);
    view_put_count(out, counts[USAGE_ANALYZES]);
    view_put_count(out, counts[USAGE_AUTOANALYZES]);
    view_put_text(out, table->name);
}

LISTING_VIEW(stat_all_tables_view, STAT_COLUMNS, LISTED_ALL, COUNTS_OF_CLUSTER, put_stat)
LISTING_VIEW(stat_user_tables_view, STAT_COLUMNS, LISTED_USERS, COUNTS_OF_CLUSTER, put_stat)
LISTING_VIEW(stat_sys_tables_view, STAT_COLUMNS, LISTED_CATALOGS, COUNTS_OF_CLUSTER, put_stat)

LISTING_VIEW(stat_xact_all_tables_view, USE_COLUMNS, LISTED_ALL, COUNTS_OF_TRANSACTION, put_use)
LISTING_VIEW(stat_xact_user_tables_view, USE_COLUMNS, LISTED_USERS, COUNTS_OF_TRANSACTION,
             put_use)
LISTING_VIEW(stat_xact_sys_tables_view, USE_COLUMNS, LISTED_CATALOGS, COUNTS_OF_TRANSACTION,
             put_use)

/* ---- pg_statio_*_tables; sql/catalog/views/system_views.def joins the two ---- */

#define IO_COLUMNS                                                                             \
    "relid oid, schemaname name, relname name, heap_blks_read int8, heap_blks_hit int8, "      \
    "idx_blks_read int8, idx_blks_hit int8, toast_blks_read int8, toast_blks_hit int8, "       \
    "tidx_blks_read int8, tidx_blks_hit int8"

static void
put_io(const struct listing *listing, const struct table_outline *table)
{
    const uint64_t *counts = listing_counts(listing, table->id);
    put_names(listing->out, table);
    view_put_count(listing->out, counts[USAGE_PAGES_READ]);
    view_put_count(listing->out, counts[USAGE_PAGES_HIT]);
    listing_put_index_sum(listing, table, USAGE_PAGES_READ);
    listing_put_index_sum(listing, table, USAGE_PAGES_HIT);
    view_end_row(listing->out);
}

LISTING_VIEW(statio_user_tables_view, IO_COLUMNS, LISTED_USERS, COUNTS_OF_NODE, put_io)
LISTING_VIEW(statio_sys_tables_view, IO_COLUMNS, LISTED_CATALOGS, COUNTS_OF_NODE, put_io)

/* ---- pg_statio_*_sequences: a sequence has no page whose reads could be counted ---- */

#define SEQUENCE_COLUMNS                                                                       \
    "relid oid, schemaname name, relname name, blks_read int8, blks_hit int8"

const struct view_definition statio_all_sequences_view = {
    .columns = SEQUENCE_COLUMNS,
    .query = "SELECT c.oid, nspname, relname, NULL::int8, NULL::int8 FROM pg_class c "
             "JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'S'",
};

const struct view_definition statio_user_sequences_view = {
    .columns = SEQUENCE_COLUMNS,
    .query = "SELECT * FROM pg_statio_all_sequences WHERE schemaname <> 'pg_catalog'",
};

const struct view_definition statio_sys_sequences_view = {
    .columns = SEQUENCE_COLUMNS,
    .query = "SELECT * FROM pg_statio_all_sequences WHERE schemaname = 'pg_catalog'",
};

/* ---- v$table_statistics ---- */

#define STATISTICS_COLUMNS                                                                     \
    "schema_name text, table_name text, row_count int8, rows int8, dead_rows int8, "           \
    "dead_percent float8, size_bytes int8, size_mb float8, index_size_bytes int8, "            \
    "total_size_bytes int8, last_analyzed timestamptz, stale_percent float8, "                 \
    "last_vacuumed timestamptz"

/* The rows changed since the last ANALYZE, of those that it found. */
static double
stale_percent(const struct table_outline *table, uint64_t changed)
{
    return table->row_count < 0 ? 100
                                : MIN(100, 100 * (double)changed / MAX(table->row_count, 1));
}

static void
put_statistics(const struct listing *listing, const struct table_outline *table)
{
    struct view_writer *out = listing->out;
    const struct tally *tally = listing_tally(listing, table->id);
    struct analyze_state analyzed = analyze_state_of(tally);
    struct object_size size = listing_size(listing, table->id);
    uint64_t bytes = size.heap_bytes + size.row_map_bytes + size.long_value_bytes;
    uint64_t versions = size.live_rows + size.dead_rows;
    view_put_text(out, table->schema_name);
    view_put_text(out, table->name);
    view_put_count(out, size.live_rows);
    view_put_count(out, size.live_rows);
    view_put_count(out, size.dead_rows);
    view_put_float(out, versions == 0 ? NAN : 100 * (double)size.dead_rows / (double)versions);
    view_put_count(out, bytes);
    view_put_float(out, (double)bytes / MIB_BYTES);
    view_put_count(out, size.index_bytes);
    view_put_count(out, bytes + size.index_bytes);
    view_put_counted_time(out, (uint64_t)analyzed.last_us);
    view_put_float(out, stale_percent(table, analyzed.changed_since));
    view_put_counted_time(
        out, MAX(tally->values[USAGE_LAST_VACUUM_US], tally->values[USAGE_LAST_AUTOVACUUM_US]));
}

/* Rows, sizes and the age of the planner's statistics of each table: [more](statistics.md). */
LISTING_VIEW(table_statistics_view, STATISTICS_COLUMNS, LISTED_USERS, COUNTS_OF_CLUSTER,
             put_statistics)
