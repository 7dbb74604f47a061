/* row_cache.h: brings scattered rows into the processor's cache together.
 *
 * A row is found through a chain of loads, each of which waits for memory: the frame of its row
 * map page, the entry there, the frame of its heap page, the line and the version. Here several
 * rows take each of these steps in turn, so that their waits overlap.
 *
 * Promises: it changes nothing, counts no page and never reads the disk.
 * Thread:   any, with no latch held.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

#define ROW_CACHE_MAX 64U

void row_cache_fetch(const struct heap *heap, const struct row_id *rows, unsigned count);
