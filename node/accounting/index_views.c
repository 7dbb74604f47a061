/* index_views.c: pg_stat_*_indexes, pg_statio_*_indexes and v$index_usage.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "storage/txn/usage.h"

#define NAME_COLUMNS                                                                           \
    "relid oid, indexrelid oid, schemaname name, relname name, indexrelname name, "

static void
put_names(struct view_writer *out, const struct table_outline *table,
          const struct index_outline *index)
{
    view_put_int(out, table->id.v);
    view_put_int(out, index->id.v);
    view_put_text(out, table->schema_name);
    view_put_text(out, table->name);
    view_put_text(out, index->name);
}

/* ---- pg_stat_*_indexes ---- */

#define STAT_COLUMNS                                                                           \
    NAME_COLUMNS "idx_scan int8, idx_tup_read int8, idx_tup_fetch int8, tablename name, "      \
                 "indexname name"

static void
put_stat(const struct listing *listing, const struct table_outline *table)
{
    struct view_writer *out = listing->out;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_outline *index = &table->indexes[i];
        const uint64_t *counts = listing_counts(listing, index->id);
        put_names(out, table, index);
        view_put_count(out, counts[USAGE_SCANS]);
        view_put_count(out, counts[USAGE_TUPLES_READ]);
        view_put_count(out, counts[USAGE_TUPLES_FETCHED]);
        view_put_text(out, table->name);
        view_put_text(out, index->name);
    }
}

LISTING_VIEW(stat_all_indexes_view, STAT_COLUMNS, LISTED_ALL, COUNTS_OF_CLUSTER, put_stat)
LISTING_VIEW(stat_user_indexes_view, STAT_COLUMNS, LISTED_USERS, COUNTS_OF_CLUSTER, put_stat)
LISTING_VIEW(stat_sys_indexes_view, STAT_COLUMNS, LISTED_CATALOGS, COUNTS_OF_CLUSTER, put_stat)

/* ---- pg_statio_*_indexes ---- */

#define IO_COLUMNS NAME_COLUMNS "idx_blks_read int8, idx_blks_hit int8"

static void
put_io(const struct listing *listing, const struct table_outline *table)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const uint64_t *counts = listing_counts(listing, table->indexes[i].id);
        put_names(listing->out, table, &table->indexes[i]);
        view_put_count(listing->out, counts[USAGE_PAGES_READ]);
        view_put_count(listing->out, counts[USAGE_PAGES_HIT]);
    }
}

LISTING_VIEW(statio_all_indexes_view, IO_COLUMNS, LISTED_ALL, COUNTS_OF_NODE, put_io)
LISTING_VIEW(statio_user_indexes_view, IO_COLUMNS, LISTED_USERS, COUNTS_OF_NODE, put_io)
LISTING_VIEW(statio_sys_indexes_view, IO_COLUMNS, LISTED_CATALOGS, COUNTS_OF_NODE, put_io)

/* ---- v$index_usage ---- */

#define USAGE_COLUMNS                                                                          \
    "table_name text, index_name text, scans int8, last_used timestamptz, "                    \
    "created_at timestamptz, rows_read int8, rows_fetched int8, schema_name text, "            \
    "size_mb float8, is_unique bool"

/* An index of which nothing is known yet has been counted from now on: it never looks older
 * than its counts are. */
static void
put_usage(const struct listing *listing, const struct table_outline *table)
{
    struct view_writer *out = listing->out;
    uint64_t now_us = (uint64_t)(out->cx->txn_start_us + EPOCH_2000_US);
    uint64_t reset_us = (uint64_t)accounting_database_reset_us(
        sql_engine_accounting(out->cx->engine), out->cx->database_id);
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_outline *index = &table->indexes[i];
        const uint64_t *counts = listing_counts(listing, index->id);
        uint64_t since_us = counts[USAGE_COUNTED_SINCE_US];
        view_put_text(out, table->name);
        view_put_text(out, index->name);
        view_put_count(out, counts[USAGE_SCANS]);
        view_put_counted_time(out, counts[USAGE_LAST_SCAN_US]);
        view_put_counted_time(out, since_us != 0 ? MAX(since_us, reset_us) : now_us);
        view_put_count(out, counts[USAGE_TUPLES_READ]);
        view_put_count(out, counts[USAGE_TUPLES_FETCHED]);
        view_put_text(out, table->schema_name);
        view_put_float(out, (double)listing_size(listing, index->id).index_bytes / MIB_BYTES);
        view_put_bool(out, index->is_unique);
    }
}

/* How often and when each index was used: [more](statistics.md). */
LISTING_VIEW(index_usage_view, USAGE_COLUMNS, LISTED_USERS, COUNTS_OF_CLUSTER, put_usage)
