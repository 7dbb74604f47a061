/* listing.c: see listing.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "node/accounting/keeper_internal.h"
#include "sql/accounting/counters.h"

static void
visit(void *arg, const struct table_outline *table)
{
    const struct listing *listing = arg;
    if (*listing->status == STATUS_OK) {
        listing->put_rows(listing, table);
    }
}

enum status
listing_run(struct keeper *keeper, struct view_writer *out, struct listing_options options)
{
    enum status status = STATUS_OK, put_status = STATUS_OK;
    struct listing listing = {.out = out, .status = &put_status, .put_rows = options.put_rows};
    if (options.scope != COUNTS_OF_TRANSACTION) {
        listing.owner = database_tally_owner(out->cx->database_id);
    }
    if (options.scope == COUNTS_OF_CLUSTER) {
        TRY(keeper_read(keeper, BOOK_RELATIONS, out->cx, &listing.counts));
    } else if (options.scope == COUNTS_OF_NODE) {
        listing.counts = accounting_read(sql_engine_accounting(keeper->services->engine),
                                         BOOK_RELATIONS, ACCOUNTING_OF_NODE);
    } else {
        listing.counts = usage_of_transaction(out->cx->txn);
    }
    if ((options.tables & LISTED_CATALOGS) != 0) {
        catalog_outline_builtins(out->cx, visit, &listing);
    }
    if ((options.tables & LISTED_USERS) != 0) {
        status = catalog_outline_tables(out->cx, visit, &listing);
    }
    tally_set_clear(&listing.counts);
    return put_status != STATUS_OK ? put_status : status;
}

struct object_size
listing_size(const struct listing *listing, struct object_id relation)
{
    struct object_size size;
    STATUS_IGNORED(object_size(listing->out->cx->store, relation, &size, NULL));
    return size;
}

void
listing_put_index_sum(const struct listing *listing, const struct table_outline *table,
                      unsigned counter)
{
    uint64_t sum = 0;
    for (unsigned i = 0; i < table->index_count; i++) {
        sum += listing_counts(listing, table->indexes[i].id)[counter];
    }
    view_put(listing->out,
             (struct value){.is_null = table->index_count == 0, .i64 = (int64_t)sum});
}
