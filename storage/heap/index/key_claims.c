/* key_claims.c: see key_claims.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/key_claims.h"

#include <stdlib.h>

void
key_claims_init(struct key_claims *claims)
{
    mutex_init(&claims->mu, LOCK_RANK_LEAF);
    list_init(&claims->batches);
    list_init(&claims->watches);
    atomic_init(&claims->batch_count, 0);
    atomic_init(&claims->watch_count, 0);
}

void
key_claims_deinit(struct key_claims *claims)
{
    mutex_deinit(&claims->mu);
}

/* ---- batches ---- */

void
key_batch_begin(struct key_claims *claims, struct key_batch *batch)
{
    ASSERT(batch->count <= TABLE_ROWS_MAX);
    mutex_lock(&claims->mu);
    list_push_back(&claims->batches, &batch->link);
    atomic_fetch_add(&claims->batch_count, 1);
    mutex_unlock(&claims->mu);
}

unsigned
key_batch_claim(struct key_claims *claims, struct key_batch *batch, unsigned end)
{
    mutex_lock(&claims->mu);
    unsigned at = batch->claimed;
    while (at < end && !batch->passed[at]) {
        at++;
    }
    if (at < end) {
        batch->passed[at] = false;
    }
    batch->claimed = at;
    mutex_unlock(&claims->mu);
    return at;
}

void
key_batch_end(struct key_claims *claims, struct key_batch *batch)
{
    mutex_lock(&claims->mu);
    list_remove(&batch->link);
    atomic_fetch_sub(&claims->batch_count, 1);
    mutex_unlock(&claims->mu);
}

bool
key_batches_pass(struct key_claims *claims, struct row_id row)
{
    bool passed = false;
    if (atomic_load(&claims->batch_count) == 0) {
        return false;
    }
    mutex_lock(&claims->mu);
    LIST_EACH(it, &claims->batches)
    {
        struct key_batch *batch = LIST_ITEM(it, struct key_batch, link);
        if (row.v >= batch->first.v + batch->claimed && row.v < batch->first.v + batch->count) {
            batch->passed[row.v - batch->first.v] = passed = true;
        }
    }
    mutex_unlock(&claims->mu);
    return passed;
}

/* ---- watches ---- */

/* *at_out: where the row is, or belongs. */
static bool
find_row(const struct key_watch *watch, struct row_id row, size_t *at_out)
{
    size_t low = 0, high = watch->count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (watch->rows[middle].v < row.v) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *at_out = low;
    return low < watch->count && watch->rows[low].v == row.v;
}

static void
set_row(struct key_watch *watch, struct row_id row, bool member)
{
    size_t at;
    if (find_row(watch, row, &at) == member) {
        return;
    }
    if (!member) {
        watch->count--;
        memmove(watch->rows + at, watch->rows + at + 1, (watch->count - at) * sizeof(row));
        return;
    }
    if (watch->count == watch->capacity) {
        watch->capacity = watch->capacity * 2 + 16;
        watch->rows = realloc(watch->rows, watch->capacity * sizeof(row));
        ASSERT(watch->rows != NULL);
    }
    memmove(watch->rows + at + 1, watch->rows + at, (watch->count - at) * sizeof(row));
    watch->rows[at] = row;
    watch->count++;
}

void
key_watch_begin(struct key_claims *claims, struct key_watch *watch, struct slice key)
{
    *watch = (struct key_watch){.key = key};
    mutex_lock(&claims->mu);
    list_push_back(&claims->watches, &watch->link);
    atomic_fetch_add(&claims->watch_count, 1);
    mutex_unlock(&claims->mu);
}

void
key_watch_set(struct key_claims *claims, struct key_watch *watch, struct row_id row,
              bool member)
{
    mutex_lock(&claims->mu);
    set_row(watch, row, member);
    mutex_unlock(&claims->mu);
}

bool
key_watch_has(struct key_claims *claims, const struct key_watch *watch, struct row_id row)
{
    size_t at;
    mutex_lock(&claims->mu);
    bool found = find_row(watch, row, &at);
    mutex_unlock(&claims->mu);
    return found;
}

void
key_watch_end(struct key_claims *claims, struct key_watch *watch)
{
    mutex_lock(&claims->mu);
    list_remove(&watch->link);
    atomic_fetch_sub(&claims->watch_count, 1);
    mutex_unlock(&claims->mu);
    free(watch->rows);
}

void
key_watches_outdate(struct key_claims *claims, struct slice key)
{
    /* The entry is on its leaf by now, where a watch that begins later finds it. */
    if (atomic_load(&claims->watch_count) == 0) {
        return;
    }
    mutex_lock(&claims->mu);
    LIST_EACH(it, &claims->watches)
    {
        struct key_watch *watch = LIST_ITEM(it, struct key_watch, link);
        if (slice_equal(watch->key, key)) {
            atomic_store(&watch->is_outdated, true);
        }
    }
    mutex_unlock(&claims->mu);
}

void
key_watches_tell(struct key_claims *claims, struct btree_entry entry)
{
    /* This is a write, so that a watch that begins after it sees the linked version. */
    if (atomic_fetch_add(&claims->watch_count, 0) == 0) {
        return;
    }
    mutex_lock(&claims->mu);
    LIST_EACH(it, &claims->watches)
    {
        struct key_watch *watch = LIST_ITEM(it, struct key_watch, link);
        if (slice_equal(watch->key, entry.key)) {
            set_row(watch, entry.row, false);
        }
    }
    mutex_unlock(&claims->mu);
}
