/* pins.c: a generation that a worker holds without a snapshot; see objects.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"

struct generation *
objects_pin(struct store *store, struct object_id object)
{
    mutex_lock(&store->objects.mu);
    struct generation *g = objects_find(store, NULL, (struct xid){0}, VIEW_WRITE, object);
    if (g != NULL) {
        generation_pin(g);
    }
    mutex_unlock(&store->objects.mu);
    return g;
}

void
generation_unpin(struct generation *generation)
{
    ASSERT(atomic_fetch_sub(&generation->pin_count, 1) > 0);
}

bool
objects_is_dropped(struct store *store, const struct generation *generation)
{
    mutex_lock(&store->objects.mu);
    bool dropped = generation->dropped_csn.v != 0;
    mutex_unlock(&store->objects.mu);
    return dropped;
}
