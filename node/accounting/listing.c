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

static void
list_keys(uint32_t owner, struct outlines all, struct buf *keys)
{
    for (const struct table_outline *table = all.tables; all.count > 0; all.count--, table++) {
        for (unsigned i = 0; i <= table->index_count; i++) {
            const uint64_t key =
                usage_key(owner, i < table->index_count ? table->indexes[i].id : table->id);
            buf_append(keys, &key, sizeof(key));
        }
    }
}

static enum status
read_counts(struct keeper *keeper, enum listed_counts listed, struct outlines catalogs,
            struct outlines users, struct listing *listing)
{
    struct sql_context *cx = listing->out->cx;
    struct accounting *accounting = sql_engine_accounting(keeper->services->engine);
    const enum accounting_scope scope =
        listed == COUNTS_OF_CLUSTER ? ACCOUNTING_OF_CLUSTER : ACCOUNTING_OF_NODE;
    if (listed == COUNTS_OF_TRANSACTION) {
        listing->counts = usage_of_transaction(cx->txn);
        return STATUS_OK;
    }
    listing->owner = database_tally_owner(cx->database_id);
    TRY(listed == COUNTS_OF_CLUSTER
            ? keeper_exchange(keeper, BOOK_RELATIONS, txn_waiter(cx->txn), cx->diag)
            : STATUS_OK);
    if (listing->out->wanted == NULL) {
        listing->counts = accounting_read(accounting, BOOK_RELATIONS, scope);
        return STATUS_OK;
    }
    struct buf keys = BUF_EMPTY;
    list_keys(listing->owner, catalogs, &keys);
    list_keys(listing->owner, users, &keys);
    listing->counts = accounting_read_relations(accounting, scope, (const void *)keys.data,
                                                keys.size / sizeof(uint64_t));
    buf_deinit(&keys);
    return STATUS_OK;
}

enum status
listing_run(struct keeper *keeper, struct view_writer *out, struct listing_options options)
{
    enum status status = STATUS_OK;
    struct listing listing = {.out = out, .status = &status, .put_rows = options.put_rows};
    struct outlines catalogs = {0}, users = {0};
    if ((options.tables & LISTED_CATALOGS) != 0) {
        catalogs = catalog_outline_builtins(out->cx);
    }
    if ((options.tables & LISTED_USERS) != 0) {
        TRY(catalog_outline_tables(out->cx, out->wanted, &users));
    }
    TRY(read_counts(keeper, options.scope, catalogs, users, &listing));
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
