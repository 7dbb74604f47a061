/* row_sieve.h: a set of row ids that may also seem to have others. It is one bit for a hash of
 * each id, so a scan can ask it about an entry before it visits the heap.
 * Owns:   nothing. The words are the caller's, and begin as zeros.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "proto/ids.h"

struct row_sieve {
    uint64_t *words;
    unsigned bit_count_log2; /* at least 6 */
    uint64_t added_count;
};

static inline uint64_t
row_sieve__bit(const struct row_sieve *sieve, struct row_id row)
{
    return row.v * UINT64_C(0x9e3779b97f4a7c15) >> (64 - sieve->bit_count_log2);
}

static inline void
row_sieve_add(struct row_sieve *sieve, struct row_id row)
{
    const uint64_t bit = row_sieve__bit(sieve, row);
    sieve->words[bit / 64] |= UINT64_C(1) << bit % 64;
    sieve->added_count++;
}

static inline bool
row_sieve_may_have(const struct row_sieve *sieve, struct row_id row)
{
    const uint64_t bit = row_sieve__bit(sieve, row);
    return (sieve->words[bit / 64] >> bit % 64 & 1) != 0;
}

/* With so many ids, it lets most others pass as well. */
static inline bool
row_sieve_is_full(const struct row_sieve *sieve)
{
    return sieve->added_count >> sieve->bit_count_log2 != 0;
}
