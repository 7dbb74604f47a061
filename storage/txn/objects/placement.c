/* placement.c: the spaces of a table or index follow the tablespace in its definition.
 *
 * A new body is placed at once, so that its rows are written to the right volume before its
 * transaction commits. A body that gets another definition is placed after the commit, by
 * store_place_objects(): the commit itself holds a lock under which no space can be reached.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/tablespaces.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"

void
body_place(struct store *store, struct body *body, uint32_t tablespace)
{
    ASSERT(mutex_held(&store->objects.mu));
    body->tablespace = tablespace;
    if (object_kind_has_pages(body->kind)) {
        space_set_tablespace(store->pages, body->heap, tablespace);
    }
    if (body->kind == OBJECT_TABLE) {
        space_set_tablespace(store->pages, body->row_map, tablespace);
        space_set_tablespace(store->pages, body->free_map, tablespace);
    }
    if (body_pieces(body) != NULL) {
        body_place(store, body_pieces(body), tablespace);
    }
}

static void
place_if_current(void *store, struct generation *g)
{
    bool is_current = !g->created_aborted && g->created_by.v == 0 && g->dropped_csn.v == 0;
    if (is_current && g->body->tablespace != generation_tablespace(g)) {
        body_place(store, g->body, generation_tablespace(g));
    }
}

void
store_place_objects(struct store *store)
{
    mutex_lock(&store->objects.mu);
    if (store->objects.has_misplaced) {
        store->objects.has_misplaced = false;
        objects_foreach(store, place_if_current, store);
    }
    mutex_unlock(&store->objects.mu);
}
