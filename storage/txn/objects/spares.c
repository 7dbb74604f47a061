/* spares.c: generations that only wait to be freed: dropped ones, and the spare tree of an
 * index that is rebuilt. See objects.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/txn_objects.h"

struct generation *
objects_make_spare(struct store *store, struct generation *index)
{
    struct generation *spare = objects__copy(store, index, NULL);
    spare->created_aborted = true;
    generation_pin(spare);
    gate_enter(store->pages);
    mutex_lock(&store->objects.mu);
    spare->body = body_create(store, OBJECT_INDEX, index->body->is_temporary);
    spare->body->reference_count = 1;
    body_place(store, spare->body, index->body->tablespace);
    spare->older = index->older;
    index->older = spare;
    objects_note_garbage(store, spare);
    mutex_unlock(&store->objects.mu);
    gate_leave(store->pages);
    return spare;
}

/* A session that still uses the old tree has a snapshot of the visible CSN or an older one, and
 * apply is within the next entry at most. body.last_leaf may name a page of the other tree for
 * a while, which is harmless: it is checked at each use. */
void
objects_swap_trees(struct store *store, struct generation *index, struct generation *spare)
{
    ASSERT(gate_held(store->pages));
    ASSERT(mutex_held(&store->objects.mu));
    spare->body->heap.v =
        __atomic_exchange_n(&index->body->heap.v, spare->body->heap.v, __ATOMIC_SEQ_CST);
    spare->dropped_csn.v = atomic_load(&store->visible_csn) + 1;
    atomic_store(&index->body->last_leaf, 0);
}

bool
store_keeps_dropped(struct store *store)
{
    mutex_lock(&store->objects.mu);
    bool any = store->objects.garbage_count > 0;
    mutex_unlock(&store->objects.mu);
    return any;
}

void
store_free_dropped(struct store *store)
{
    if (store_keeps_dropped(store)) {
        objects_collect(store);
    }
}
