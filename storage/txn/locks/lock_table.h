/* lock_table.h: a store's hash tables of table locks and of row locks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"

#define STRONG_COUNTERS 1024u
#define TABLE_LOCK_BUCKETS 1024u
#define ROW_LOCK_PARTS 16u
#define ROW_LOCK_ALL_PARTS ((1u << ROW_LOCK_PARTS) - 1)
#define ROW_LOCK_BUCKETS 1024u            /* of each part */
#define ROW_LOCKS_FEW 16384u              /* store_has_many_locks() */
#define ROW_LOCKS_MAX ((uint64_t)4 << 20) /* a part that has its share gives 53200 */

struct lock_entry; /* locks.c */
struct lock_holder;
struct store;

/* The tables by id, or one part of the rows by (table, row). */
struct lock_table {
    char apart[64]; /* from the cache line of its neighbour */
    struct mutex mu;
    const uint16_t *conflicts; /* by mode: bits of the modes it cannot stand */
    struct lock_entry **buckets;
    unsigned bucket_count; /* a power of 2; it grows with entry_count */
    uint64_t entry_count;
    _Atomic(uint64_t) held_count; /* written under mu */
    uint64_t held_max;
    struct lock_entry *free_entries; /* kept for reuse */
    struct lock_holder *free_holders;
    _Atomic(uint32_t) *used; /* entries by hash: read without mu, so it never moves */
    unsigned used_count;     /* a power of 2 */
};

void lock_table__init(struct lock_table *locks, enum lock_rank rank, const uint16_t *conflicts,
                      unsigned bucket_count, uint64_t held_max);
void lock_table__deinit(struct lock_table *locks);
/* Takes the mutexes of several parts of the row locks, in order. `parts` has a bit for each. */
void row_locks__enter(struct store *store, unsigned parts);
void row_locks__leave(struct store *store, unsigned parts);

/* Adds up the holders of the ROW_LOCK_PARTS parts, without their mutexes. */
static inline uint64_t
row_locks_held(const struct lock_table *parts)
{
    uint64_t count = 0;
    for (unsigned i = 0; i < ROW_LOCK_PARTS; i++) {
        count += parts[i].held_count;
    }
    return count;
}
