/* listing.h: what the views of this folder share.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/accounting/keeper.h"
#include "node/views/views.h"
#include "sql/catalog/cache/outlines.h"
#include "storage/txn/usage.h"

/* A view with a row for each table, or for each of its indexes. */
struct listing {
    struct view_writer *out;
    struct tally_set counts; /* of BOOK_RELATIONS */
    uint32_t owner;          /* for usage_key() */
    enum status *status;     /* put_rows may leave a failure there, which ends the listing */
    void (*put_rows)(const struct listing *listing, const struct table_outline *table);
};
enum listed { LISTED_USERS = 1, LISTED_CATALOGS = 2, LISTED_ALL = 3 };
enum listed_counts { COUNTS_OF_TRANSACTION, COUNTS_OF_NODE, COUNTS_OF_CLUSTER };
struct listing_options {
    enum listed tables;
    enum listed_counts scope;
    void (*put_rows)(const struct listing *listing, const struct table_outline *table);
};
MUST_CHECK enum status listing_run(struct keeper *keeper, struct view_writer *out,
                                   struct listing_options options);

/* Defines a `struct view_definition` that is such a listing. */
#define LISTING_VIEW(name, column_list, ...)                                                   \
    static enum status name##_rows(void *keeper, struct view_writer *out)                      \
    {                                                                                          \
        return listing_run(keeper, out, (struct listing_options){__VA_ARGS__});                \
    }                                                                                          \
    const struct view_definition name = {.columns = (column_list), .rows = name##_rows};

static inline const struct tally *
listing_tally(const struct listing *listing, struct object_id relation)
{
    return tally_set_get(&listing->counts, usage_key(listing->owner, relation));
}

static inline const uint64_t *
listing_counts(const struct listing *listing, struct object_id relation)
{
    return listing_tally(listing, relation)->values;
}
/* Of what is committed; zeros for a relation that is not. */
struct object_size listing_size(const struct listing *listing, struct object_id relation);
/* Writes the sum of a counter over the indexes; NULL for a table that has none. */
void listing_put_index_sum(const struct listing *listing, const struct table_outline *table,
                           unsigned counter);

/* Writes a counter that is a point in time. */
static inline void
view_put_counted_time(struct view_writer *out, uint64_t wall_us)
{
    view_put_time(out, (int64_t)(wall_us & (UINT64_MAX >> 8))); /* a valid timestamp */
}

#define MIB_BYTES (1024.0 * 1024.0)
