/* walk.h: an iterator over the versions of one row, newest first.
 *
 * Owns:     a pin of the current version's page, until walk_end().
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

struct walk {
    const struct heap *heap;
    struct warm *warm; /* NULL: outside the gate */
    struct row_id row;
    struct version_at head; /* what the row map said */
    struct version_at at;   /* of the version */
    struct page *page;      /* pinned while `version` is used */
    struct version version; /* as of one look; the tuple is borrowed from the page */
    unsigned restarts, pages_visited;
    bool has_moved;        /* by walk_move(), and has not stepped since */
    bool keeps_map;        /* it has ever moved */
    struct page *map_page; /* then: of the row map, pinned; or NULL */
};
/* A walk inside the gate starts over after each miss, so it is certain to end only while its
 * pages fit `warm`. True: the caller must walk this chain outside the gate. */
static inline bool
walk_is_too_long(const struct walk *walk)
{
    return walk->warm != NULL && walk->pages_visited > WARM_PAGES_MAX / 2;
}
void walk_init(struct walk *walk, const struct heap *heap, struct row_id row,
               struct warm *warm);
/* Begins anew with another row, outside the gate. The pages of the last row stay pinned until
 * other ones are needed, because rows that are read in turn are often neighbours. */
void walk_move(struct walk *walk, struct row_id row);
/* The head, or the next older version. After a restart newer ones may come again.
 * *there_out false: the end. */
MUST_CHECK enum status walk_step(struct walk *walk, bool *there_out, struct diag *diag);
void walk_end(struct walk *walk);
/* Steps to the newest version that is not undone. */
MUST_CHECK enum status walk_newest(struct walk *walk, bool *there_out, struct diag *diag);
/* Steps to the version that the snapshot sees. */
MUST_CHECK enum status walk_visible(struct walk *walk, const struct txn *txn, bool *there_out,
                                    struct diag *diag);
