/* word_sort.h: a stable radix sort of items by one 64-bit word.
 *
 * Callers turn the beginning of each key into a word that has the key's order, sort by these
 * words, and compare whole keys only where words are equal.
 *
 * Promises: items with equal words keep their order. Items that are in order cost one pass.
 * Owns:     nothing; it allocates no memory.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

struct sort_item {
    uint64_t word;
    uint64_t payload; /* the caller's */
};

/* Hears of the steps made since its last call, as waiter_work() does; true ends the sort. */
typedef bool (*sort_progress_fn)(uint64_t steps);

/* `spare` has room for `count` items, too. False: `progress` (may be NULL) has ended the sort;
 * all items are still there, in no particular order. */
bool word_sort(struct sort_item *items, struct sort_item *spare, size_t count,
               sort_progress_fn progress);

/* How many items, one at least, have the word of the first. */
static inline size_t
word_sort_ties(const struct sort_item *items, size_t count)
{
    size_t ties = 1;
    while (ties < count && items[ties].word == items[0].word) {
        ties++;
    }
    return ties;
}

/* The eight bytes from `offset` on as a word in their memcmp() order, filled up with zeros. */
static inline uint64_t
word_of_bytes(struct slice bytes, size_t offset)
{
    if (offset + 8 <= bytes.size) {
        return get_be64(bytes.data + offset);
    }
    uint64_t word = 0;
    for (size_t i = offset; i < bytes.size; i++) {
        word |= (uint64_t)bytes.data[i] << (56 - 8 * (i - offset));
    }
    return word;
}
