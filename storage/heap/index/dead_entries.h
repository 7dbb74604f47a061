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
