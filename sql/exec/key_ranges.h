/* key_ranges.h: the ranges of an index that the arms of an OR ask for (sql/exec only).
 *
 * Promises: after key_ranges__merge() they are in the order of the index and do not overlap, so
 *           a scan of one after the other gives each entry once, in order.
 * Owns:     the ranges and their keys lie in the arena that was given.
 * Thread:   that of the scan.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "storage/heap/table.h"

/* All zeros is an empty set. */
struct key_ranges {
    struct index_range *list;
    unsigned count, capacity;
    unsigned at; /* how many of them the scan has opened */
};

/* Returns the range with copies of its keys. */
struct index_range key_ranges__copy(struct index_range range, struct arena *arena);
/* Adds the part of `range` that lies within `frame`. */
void key_ranges__add(struct key_ranges *ranges, const struct index_range *range,
                     const struct index_range *frame, struct arena *arena);
void key_ranges__merge(struct key_ranges *ranges);
