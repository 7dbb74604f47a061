/* store_sizes.c: store_sizes() of store.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/pages_work.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"

struct measuring {
    struct pages *pages;
    struct store_sizes sizes;
};

static void
measure(void *arg, struct generation *generation)
{
    struct measuring *measuring = arg;
    const struct body *body = generation->body;
    if (generation->created_by.v != 0 || generation->created_aborted ||
        generation->dropped_csn.v != 0) {
        return;
    }
    if (generation->kind == OBJECT_INDEX) {
        measuring->sizes.index_bytes += space_bytes(measuring->pages, body->heap);
    }
    for (; generation->kind == OBJECT_TABLE && body != NULL; body = body_pieces(body)) {
        measuring->sizes.table_bytes += space_bytes(measuring->pages, body->heap) +
                                        space_bytes(measuring->pages, body->row_map);
    }
}

/* A node asks every few seconds, so it visits its tables only if a size may have changed. */
struct store_sizes
store_sizes(struct store *store)
{
    struct objects *objects = &store->objects;
    mutex_lock(&objects->mu);
    const uint64_t changes = atomic_load(&objects->version) + pages_work(store->pages).resizes;
    if (changes != objects->measured_changes) {
        struct measuring measuring = {.pages = store->pages};
        objects_foreach(store, measure, &measuring);
        objects->table_bytes = measuring.sizes.table_bytes;
        objects->index_bytes = measuring.sizes.index_bytes;
        objects->measured_changes = changes;
    }
    const struct store_sizes sizes = {objects->table_bytes, objects->index_bytes};
    mutex_unlock(&objects->mu);
    return sizes;
}
