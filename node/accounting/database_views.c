/* database_views.c: pg_stat_database, of this node alone: monitors ask each node, and would
 * count a sum several times.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/keeper_internal.h"
#include "node/accounting/listing.h"
#include "sql/accounting/counters.h"
#include "sql/catalog/access/access.h"
#include "storage/txn/usage.h"

static void
put_tuples(struct view_writer *out, struct accounting *accounting)
{
    static const enum usage_counter shown[] = {USAGE_TUPLES_READ, USAGE_TUPLES_FETCHED,
                                               USAGE_INSERTED, USAGE_UPDATED, USAGE_DELETED};
    struct tally_set relations =
        accounting_read(accounting, BOOK_RELATIONS, ACCOUNTING_OF_NODE);
    for (unsigned k = 0; k < ARRAY_SIZE(shown); k++) {
        uint64_t sum = 0;
        for (unsigned i = 0; i < relations.count; i++) {
            sum += relations.items[i].values[shown[k]];
        }
        view_put_count(out, sum);
    }
    tally_set_clear(&relations);
}

static enum status
database_rows(void *arg, struct view_writer *out)
{
    struct keeper *keeper = arg;
    struct accounting *accounting = sql_engine_accounting(keeper->services->engine);
    struct tally_set set = accounting_read(accounting, BOOK_DATABASE, ACCOUNTING_OF_NODE);
    const uint64_t *counts = tally_set_get(&set, DATABASE_KEY)->values;
    view_put_int(out, DATABASE_POSTGRES_OID);
    view_put_text(out, "postgres");
    view_put_int(out, tally_book_writer_count(accounting_book(accounting, BOOK_DATABASE)));
    view_put_count(out, counts[DATABASE_COMMITS]);
    view_put_count(out, counts[DATABASE_ROLLBACKS]);
    view_put_count(out, counts[DATABASE_PAGES_READ]);
    view_put_count(out, counts[DATABASE_PAGES_HIT]);
    put_tuples(out, accounting);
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
    view_put_time(out, accounting_reset_us(accounting, BOOK_DATABASE));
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
