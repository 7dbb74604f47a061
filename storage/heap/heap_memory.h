/* heap_memory.h: what is kept in memory beside a table's pages, and which of vacuum, index
 * builds, scans and moves of versions may run together.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

struct page_no heap_memory_target(const struct heap *heap); /* of this thread */
void heap_memory_set_target(const struct heap *heap, struct page_no no);
void heap_memory_note_wait(const struct heap *heap); /* another thread has the target's latch */
/* Has an update moved a row to another page since the node started? */
void heap_memory_note_moved_row(const struct heap *heap);
bool heap_memory_has_moved_rows(const struct heap *heap);
struct key_claims *heap_memory_claims(const struct heap *heap); /* key_claims.h */
struct key_losses *heap_memory_losses(const struct heap *heap); /* key_losses.h */
/* False: another vacuum of this table is under way. */
bool heap_memory_begin_vacuum(struct table_memory *memory);
void heap_memory_end_vacuum(struct table_memory *memory);
/* An index of the table is to be filled, which keeps vacuum out. False: one is still under way;
 * no other begins until heap_memory_end_fill(), which is due in any case. */
bool heap_memory_begin_fill(struct table_memory *memory);
void heap_memory_end_fill(struct table_memory *memory, bool begun);
/* No version moves to another page between these two. Whoever reads the heap in the order of
 * its pages, beside other threads, calls them without holding a latch. */
void heap_memory_begin_scan(struct table_memory *memory);
void heap_memory_end_scan(struct table_memory *memory);
/* Around the move of one version (vacuum/compact.c). False: a scan is open. */
bool heap_memory_begin_move(struct table_memory *memory);
void heap_memory_end_move(struct table_memory *memory);
