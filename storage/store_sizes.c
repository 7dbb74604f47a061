/* store_sizes.c: store_sizes() of store.h. SPDX-License-Identifier: Apache-2.0 */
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

struct store_sizes
store_sizes(struct store *store)
{
    struct measuring measuring = {.pages = store->pages};
    mutex_lock(&store->objects.mu);
    objects_foreach(store, measure, &measuring);
    mutex_unlock(&store->objects.mu);
    return measuring.sizes;
}
