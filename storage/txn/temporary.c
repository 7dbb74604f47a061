/* temporary.c: temporary objects: their numbers, and their end with the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/txn_objects.h"

struct object_id
object_id_temporary(struct store *store)
{
    struct object_id id;
    mutex_lock(&store->objects.mu);
    do { /* the first ones may still be there when the numbers begin anew */
        id.v = TEMPORARY_OBJECT_ID + store->objects.next_temporary++ %
                                         (TEMPORARY_OBJECT_ID_END - TEMPORARY_OBJECT_ID);
    } while (objects__newest(store, id) != NULL);
    mutex_unlock(&store->objects.mu);
    return id;
}

void
store_forget_temporary(struct store *store, const struct object_id *objects, size_t count)
{
    mutex_lock(&store->objects.mu);
    for (size_t i = 0; i < count; i++) {
        ASSERT(object_is_temporary(objects[i]));
        for (struct generation *g = objects__newest(store, objects[i]); g != NULL;
             g = g->older) {
            if (!g->created_aborted && g->dropped_csn.v == 0) {
                objects_note_garbage(store, g);
            }
            g->created_aborted = true;
        }
    }
    atomic_fetch_add(&store->objects.version, 1);
    mutex_unlock(&store->objects.mu);
    objects_collect(store);
}
