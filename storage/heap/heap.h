/* heap.h: one generation of a table, for the code that works on its pages: the heap, vacuum,
 * the verifier, repair and named snapshots.
 *
 * Picture:  row map [row id] -> head -> previous -> .. (older versions). Undone versions
 *           (aborted, or VERSION_DEAD) may stand at the head, never behind a live one. A
 *           version that was linked over is an orphan: it is on a page, but in no chain.
 * Claim:    the writer that sets xmax on the newest version that is not undone, under the latch
 *           of its page, has the row. It links the successor afterwards, which may take several
 *           visits of the gate.
 * Thread:   any. Pages change only inside the gate.
 * Latches:  index leaf, then row map page, then heap page; one heap page at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"
#include "storage/heap/heap_page.h"
#include "storage/txn/objects/objects.h"

struct page_watch;

/* A value that borrows from the generation. */
struct heap {
    struct store *store;
    struct pages *pages;
    uint32_t page_size;
    struct object_id table;
    struct space_id space, row_map, free_map;
    struct body *body;
    struct table_memory *memory;
    struct free_space *free_space; /* free_space.h */
    struct page_watch *watch;
    const struct table_definition *definition;
    bool is_in_log_order; /* new versions follow those of apply, whichever thread places them */
};
struct heap heap_of(struct store *store, struct generation *table);
/* Of the table, or of its long values: the rest stays. */
void heap_set_body(struct heap *heap, struct body *body);
struct btree btree_of(struct store *store, const struct generation *index);

/* heap_page_collect() of a pinned page, under its latch, for a reader that goes through the
 * pages in order. The tuples are lent while the page is pinned. */
unsigned heap_collect(const struct heap *heap, struct page *page, struct version_test test,
                      struct row_view *rows_out);
