/* free_space.h: which pages of a heap have room.
 *
 * Promises: finds a page that may have room for a version, the one nearest to the front of the
 *           heap, so that its end empties. What is known outlives a restart, and comes along
 *           with a checkpoint that another node fetches.
 * Does not: know for certain. A page named may be full by now, and room may be unknown until
 *           the next vacuum; a version is placed all the same.
 * Owns:     nothing: the map is a space of the table's body, a byte for each heap page, in
 *           pages of the buffer pool like others.
 * Thread:   any, inside the gate but for free_space_reach(). The latch of a map page comes
 *           after that of a heap page.
 * See:      docs/format/heap.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

/* What is known of the map's pages without looking at them: no byte there is above. */
struct free_space {
    struct mutex mu; /* LEAF; guards all below */
    uint8_t *most;   /* by map page; 255 until one was looked at */
    uint32_t count, capacity;
};
void free_space_init(struct free_space *known);
void free_space_deinit(struct free_space *known);

/* Outside the gate: a note on page `no` will not be lost before warm_release(). */
MUST_CHECK enum status free_space_reach(const struct heap *heap, struct page_no no,
                                        struct warm *warm, struct diag *diag);
/* The page, which is latched, has `room` free bytes now, with compaction. */
void free_space_note(const struct heap *heap, struct page_no no, size_t room);
/* A page that may have `need` bytes; nobody else is given it before the next note.
 * PAGE_NO_NONE: none is known. STATUS_AGAIN: warm_fetch(), then again. */
MUST_CHECK enum status free_space_find(const struct heap *heap, struct warm *warm, size_t need,
                                       struct page_no *no_out, struct diag *diag);
