/* term_set.h: a set of 64-bit hashes, which are the keys of an inverted index.
 *
 * Owns:     its memory. A zeroed set is empty.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

#define TERM_BYTES 8

struct term_set {
    uint64_t *items; /* big-endian, so that their bytes are the keys */
    size_t count, capacity;
};

void term_set_deinit(struct term_set *set);
void term_set_add(struct term_set *set, uint64_t term);
/* Puts the terms in the order of their keys and removes duplicates. */
void term_set_sort(struct term_set *set);
/* The set must be sorted. */
bool term_set_has(const struct term_set *set, uint64_t term);
/* `others` must be sorted. */
void term_set_subtract(struct term_set *set, const struct term_set *others);

/* The key is borrowed until the set changes. */
static inline struct slice
term_set_key(const struct term_set *set, size_t i)
{
    return slice_make(&set->items[i], TERM_BYTES);
}

static inline uint64_t
term_set_at(const struct term_set *set, size_t i)
{
    return get_be64(term_set_key(set, i).data);
}
