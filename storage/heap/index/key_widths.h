/* key_widths.h: what an index-only scan must know to give numerics and char(n).
 *
 * Promises: a wrong width costs visits to the heap, but changes no value.
 * Thread:   the scan's.
 * See:      storage/btree/key_decode.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

/* Follows index_scan_spare_heap(). For each key column, the scale of a numeric or the length of
 * a char(n); else -1. All scans of an index must agree on them. They are borrowed. */
void index_scan_use_widths(struct index_scan *scan, const int32_t *widths);
