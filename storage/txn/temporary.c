/* temporary.c: temporary objects: their numbers, and their end with the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/txn_objects.h"

#define ID_COUNT (TEMPORARY_OBJECT_ID_END - TEMPORARY_OBJECT_ID)
#define TERM_STRIDE UINT64_C(2654435761) /* a prime, which spreads the terms over the ids */

/* Objects keep their ids when they move to the next primary. So each term begins with other
 * numbers than the ones before it. objects.mu is held. */
static void
follow_term(struct store *store)
{
    const uint64_t term = store_writer_term(store);
    if (term > store->objects.temporary_term) {
        store->objects.temporary_term = term;
        store->objects.next_temporary = (uint32_t)((term - 1) * TERM_STRIDE % ID_COUNT);
    }
}

struct object_id
object_id_temporary(struct store *store)
{
    struct object_id id;
    mutex_lock(&store->objects.mu);
    follow_term(store);
    do { /* the first ones may still be there when the numbers begin anew */
        id.v = TEMPORARY_OBJECT_ID + store->objects.next_temporary++ % ID_COUNT;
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
