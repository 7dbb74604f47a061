/* lock_table.h: a store's hash tables of table locks and of row locks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"

#define STRONG_COUNTERS 1024u
#define TABLE_LOCK_BUCKETS 1024u
#define ROW_LOCK_BUCKETS 16384u
#define ROW_LOCKS_FEW 16384u              /* store_has_many_locks() */
#define ROW_LOCKS_MAX ((uint64_t)4 << 20) /* beyond: 53200 */

struct lock_entry; /* locks.c */
struct lock_holder;

/* One of two: tables by id, rows by (table, row). */
struct lock_table {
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
