/* dead_entries.h: a scan removes the index entries that it has found dead for everybody.
 *
 * Otherwise each read of a queue's head would pass all the rows that were taken from it since
 * the last vacuum. The versions stay in the heap, and vacuum finds their entries gone.
 *
 * Promises: an entry goes only if rule 8 lets vacuum remove it. Nothing happens while the table
 *           is vacuumed, after DDL on it, or on a nearly full disk. The reader gets no error.
 * Thread:   any, outside the gate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key_list.h"
#include "storage/heap/heap.h"

/* `heap` is that of the pinned generation `table`. The list has no pieces of long keys. */
void dead_entries_remove(const struct heap *heap, const struct generation *table,
                         const struct generation *index, struct key_list *entries);
/* Does the row seem to have left entries in an inverted index? Then `needed_out` has the terms
 * whose entries must stay. The answer is only a hint for dead_entries_remove(). */
bool dead_entries_suspect(const struct heap *heap, const struct generation *table,
                          const struct generation *index, struct row_id row, struct csn horizon,
                          struct term_set *needed_out);
