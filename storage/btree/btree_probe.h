/* btree_probe.h: several keys descend a tree together, a level at a time.
 *
 * One descent is a chain of loads, each of which waits for memory. Keys that take each step in
 * turn wait at the same time, and those that meet on a page share its pin and latch.
 * Several pages are latched at once, so a page that a writer holds is left out, not awaited.
 *
 * Promises: nothing about its answers. They are hints, which the reader of a leaf must verify.
 * Does not: read a leaf from disk, or count it as a page that was touched.
 * Thread:   any, outside the gate and with no latch held.
 * Fails:    as pages.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree.h"

#define PROBES_MAX 16U
#define PROBE_ROWS_MAX 4U

struct btree_probe {
    struct slice key;                   /* a whole key or a prefix; borrowed */
    struct btree_link leaf;             /* where its entries begin; PAGE_NO_NONE: unknown */
    unsigned slot;                      /* in that leaf; 0: perhaps unknown */
    unsigned row_count;                 /* 0: it has no entry, or that is unknown */
    struct row_id rows[PROBE_ROWS_MAX]; /* of its first entries */
};

/* Sets `leaf`, `slot` and `rows` of each of up to PROBES_MAX probes. */
MUST_CHECK enum status btree_probe_all(const struct btree *tree, struct btree_probe *probes,
                                       unsigned count, struct diag *diag);

/* The cursor, which has just been started, tries the probe's place before it descends. */
static inline void
btree_cursor_hint(struct btree_cursor *cursor, const struct btree_probe *probe)
{
    cursor->first_leaf = probe->leaf;
    cursor->first_slot = (uint16_t)probe->slot;
    cursor->has_stayed = probe->leaf.page.v != PAGE_NO_NONE;
}
