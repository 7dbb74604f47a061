/* database_views.c: pg_stat_database, of this node alone: monitors ask each node, and would
 * count a sum several times.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper_internal.h"
#include "node/accounting/listing.h"
#include "sql/accounting/counters.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/database.h"
#include "sql/monitor.h"
#include "storage/txn/usage.h"

static const enum usage_counter tuple_counters[] = {
    USAGE_TUPLES_READ, USAGE_TUPLES_FETCHED, USAGE_INSERTED, USAGE_UPDATED, USAGE_DELETED};

/* Adds the counts of each relation, also of dropped ones, to the tally of its database. */
static void
sum_tuples(struct accounting *accounting, struct tally_set *sums)
{
    struct tally_set relations =
        accounting_read(accounting, BOOK_RELATIONS, ACCOUNTING_OF_NODE);
    for (unsigned i = 0; i < relations.count; i++) {
        const uint64_t *counts = relations.items[i].values, owner = counts[USAGE_OWNER];
        for (unsigned k = 0; k < ARRAY_SIZE(tuple_counters); k++) {
            tally_set_add(sums, owner != 0 ? owner : DATABASE_POSTGRES_OID, k,
                          counts[tuple_counters[k]]);
        }
    }
    tally_set_clear(&relations);
}

static int64_t
count_sessions(const struct buf *list, uint32_t database)
{
    const struct session_report *sessions = (const void *)list->data;
    int64_t count = 0;
    for (size_t i = 0; i < list->size / sizeof(*sessions); i++) {
        count += sessions[i].database_id == database;
    }
    return count;
}

/* The columns from xact_commit to sessions_killed. */
static void
put_counts(struct view_writer *out, const uint64_t *counts, const uint64_t *tuples)
{
    view_put_count(out, counts[DATABASE_COMMITS]);
    view_put_count(out, counts[DATABASE_ROLLBACKS]);
    view_put_count(out, counts[DATABASE_PAGES_READ]);
    view_put_count(out, counts[DATABASE_PAGES_HIT]);
    for (unsigned k = 0; k < ARRAY_SIZE(tuple_counters); k++) {
        view_put_count(out, tuples[k]);
    }
    view_put_count(out, 0); /* a replica never cancels a query for what it applies */
    view_put_nulls(out, 2); /* temporary files */
    view_put_count(out, counts[DATABASE_DEADLOCKS]);
    /* Wrong checksums end the node's run; v$metrics times reads and writes. */
    view_put_nulls(out, 4);
    view_put_float(out, (double)counts[DATABASE_SESSION_US] / 1e3);
    view_put_float(out, (double)counts[DATABASE_ACTIVE_NS] / 1e6);
    view_put_nulls(out, 1);
    view_put_count(out, counts[DATABASE_SESSIONS]);
    view_put_nulls(out, 3);
}

static enum status
database_rows(void *arg, struct view_writer *out)
{
    static const struct tally_layout sums_only = {0};
    struct keeper *keeper = arg;
    struct accounting *accounting = sql_engine_accounting(keeper->services->engine);
    struct database_list all;
    TRY(catalog_databases(out->cx, &all));
    struct tally_set set = accounting_read(accounting, BOOK_DATABASE, ACCOUNTING_OF_NODE),
                     tuples = {.layout = &sums_only};
    struct buf sessions = BUF_EMPTY;
    sql_list_sessions(keeper->services->engine, &sessions);
    sum_tuples(accounting, &tuples);
    for (unsigned i = 0; i < all.count; i++) {
        uint32_t id = all.items[i].id;
        view_put_int(out, id);
        view_put_text(out, all.items[i].name);
        view_put_int(out, count_sessions(&sessions, id));
        const uint64_t *counts = tally_set_get(&set, database_tally_key(id))->values;
        put_counts(out, counts, tally_set_get(&tuples, id)->values);
        view_put_time(out, accounting_database_reset_us(accounting, id));
    }
    buf_deinit(&sessions);
    tally_set_clear(&tuples);
    tally_set_clear(&set);
    return STATUS_OK;
}

const struct view_definition stat_database_view = {
    .columns =
        "datid oid, datname name, numbackends int4, xact_commit int8, xact_rollback int8, "
        "blks_read int8, blks_hit int8, tup_returned int8, tup_fetched int8, "
        "tup_inserted int8, tup_updated int8, tup_deleted int8, conflicts int8, "
        "temp_files int8, temp_bytes int8, deadlocks int8, checksum_failures int8, "
        "checksum_last_failure timestamptz, blk_read_time float8, blk_write_time float8, "
        "session_time float8, active_time float8, idle_in_transaction_time float8, "
        "sessions int8, sessions_abandoned int8, sessions_fatal int8, "
        "sessions_killed int8, stats_reset timestamptz",
    .rows = database_rows,
};

/* A replica never cancels a query for what it applies. */
const struct view_definition stat_database_conflicts_view = {
    .columns = "datid oid, datname name, confl_tablespace int8, confl_lock int8, "
               "confl_snapshot int8, confl_bufferpin int8, confl_deadlock int8",
    .query = "SELECT oid, datname, 0, 0, 0, 0, 0 FROM pg_database",
};
