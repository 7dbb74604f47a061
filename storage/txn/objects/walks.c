/* walks.c: visits of all generations, or of those of the few indexes with key programs. See
 * directory.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"
#include "storage/txn/objects/txn_objects.h"

void
objects_foreach(struct store *store, void (*each)(void *arg, struct generation *), void *arg)
{
    ASSERT(mutex_held(&store->objects.mu));
    for (unsigned i = 0; i < OBJECT_BUCKETS; i++) {
        for (struct object *o = store->objects.buckets[i]; o != NULL; o = o->next) {
            for (struct generation *g = o->newest; g != NULL; g = g->older) {
                each(arg, g);
            }
        }
    }
}

void
objects_foreach_computed(struct store *store, void (*each)(void *arg, struct generation *),
                         void *arg)
{
    ASSERT(mutex_held(&store->objects.mu));
    LIST_EACH(it, &store->objects.computed)
    {
        const struct object *index = LIST_ITEM(it, struct object, computed_link);
        for (struct generation *g = index->newest; g != NULL; g = g->older) {
            each(arg, g);
        }
    }
}

void
objects__list_if_computed(struct store *store, struct object *object,
                          const struct generation *g)
{
    if (g->kind == OBJECT_INDEX && g->index_def->program.size > 0 &&
        list_empty(&object->computed_link)) {
        list_push_back(&store->objects.computed, &object->computed_link);
    }
}
