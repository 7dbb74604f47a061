/* lock_table.c: the memory and the mutexes of the lock tables. See lock_table.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/locks/lock_table.h"
#include "storage/store_shared.h"
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/txn_locks.h"

#include <stdlib.h>

void
lock_table__init(struct lock_table *locks, enum lock_rank rank, const uint16_t *conflicts,
                 unsigned bucket_count, uint64_t held_max)
{
    mutex_init(&locks->mu, rank);
    locks->conflicts = conflicts;
    locks->bucket_count = locks->used_count = bucket_count;
    locks->held_max = held_max;
    locks->buckets = calloc(bucket_count, sizeof(struct lock_entry *));
    locks->used = calloc(bucket_count, sizeof(*locks->used));
    ASSERT(locks->buckets != NULL && locks->used != NULL);
}

void
lock_table__deinit(struct lock_table *locks)
{
    ASSERT(locks->held_count == 0);
    while (locks->free_entries != NULL) {
        struct lock_entry *entry = locks->free_entries;
        locks->free_entries = entry->next;
        free(entry);
    }
    while (locks->free_holders != NULL) {
        struct lock_holder *holder = locks->free_holders;
        locks->free_holders = holder->free_next;
        free(holder);
    }
    free(locks->buckets);
    free(locks->used);
    mutex_deinit(&locks->mu);
}

void
row_locks__enter(struct store *store, unsigned parts) NO_THREAD_SAFETY_ANALYSIS
{
    for (; parts != 0; parts &= parts - 1) {
        mutex_lock(&store->row_locks[__builtin_ctz(parts)].mu);
    }
}

void
row_locks__leave(struct store *store, unsigned parts) NO_THREAD_SAFETY_ANALYSIS
{
    for (; parts != 0; parts &= parts - 1) {
        mutex_unlock(&store->row_locks[__builtin_ctz(parts)].mu);
    }
}

void
locks__freeze(struct store *store) NO_THREAD_SAFETY_ANALYSIS
{
    mutex_lock(&store->table_locks.mu);
    row_locks__enter(store, ROW_LOCK_ALL_PARTS);
    mutex_lock(&store->txns.mu);
}

void
locks__thaw(struct store *store) NO_THREAD_SAFETY_ANALYSIS
{
    mutex_unlock(&store->txns.mu);
    row_locks__leave(store, ROW_LOCK_ALL_PARTS);
    mutex_unlock(&store->table_locks.mu);
}
