/* listing.c: see listing.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "node/accounting/keeper_internal.h"
#include "sql/accounting/counters.h"

static void
put_all(const struct listing *listing, struct outlines all)
{
    for (unsigned i = 0; *listing->status == STATUS_OK && i < all.count; i++) {
        listing->put_rows(listing, &all.tables[i]);
    }
}

enum status
listing_run(struct keeper *keeper, struct view_writer *out, struct listing_options options)
{
    enum status status = STATUS_OK;
    struct listing listing = {.out = out, .status = &status, .put_rows = options.put_rows};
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
    struct outlines catalogs = {0}, users = {0};
    if ((options.tables & LISTED_CATALOGS) != 0) {
        catalogs = catalog_outline_builtins(out->cx);
    }
    if ((options.tables & LISTED_USERS) != 0) {
        status = catalog_outline_tables(out->cx, &users);
    }
    view_rows_reserve(&out->rows, catalogs.count + users.count);
    put_all(&listing, catalogs);
    put_all(&listing, users);
    tally_set_clear(&listing.counts);
    return status;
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
