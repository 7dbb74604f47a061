/* lock_entry.c: see lock_entry.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/locks/lock_entry.h"
#include "storage/txn/locks/lock_table.h"

#include <stdatomic.h>

#include <stdlib.h>

#define BUCKET_GROWTH ((size_t)4)

static struct lock_entry **
bucket_of(const struct lock_table *locks, uint32_t table, uint64_t row)
{
    return &locks->buckets[lock_entry__hash(table, row) & (locks->bucket_count - 1)];
}

static void
link_entry(struct lock_table *locks, struct lock_entry *entry)
{
    struct lock_entry **bucket = bucket_of(locks, entry->table, entry->row);
    entry->next = *bucket;
    *bucket = entry;
}

/* One statement may lock millions of rows. Long chains would make taking and releasing them
 * quadratic. Without memory the chains stay long. */
static void
grow_buckets(struct lock_table *locks)
{
    unsigned old_count = locks->bucket_count;
    struct lock_entry **old = locks->buckets;
    struct lock_entry **grown = calloc(old_count * BUCKET_GROWTH, sizeof(struct lock_entry *));
    if (grown == NULL) {
        return;
    }
    locks->buckets = grown;
    locks->bucket_count *= BUCKET_GROWTH;
    for (unsigned i = 0; i < old_count; i++) {
        for (struct lock_entry *entry = old[i], *next; entry != NULL; entry = next) {
            next = entry->next;
            link_entry(locks, entry);
        }
    }
    free(old);
}

struct lock_entry *
lock_entry__find(struct lock_table *locks, uint32_t table, uint64_t row)
{
    struct lock_entry *entry = *bucket_of(locks, table, row);
    while (entry != NULL && (entry->table != table || entry->row != row)) {
        entry = entry->next;
    }
    return entry;
}

struct lock_entry *
lock_entry__find_or_add(struct lock_table *locks, uint32_t table, uint64_t row)
{
    struct lock_entry *entry = lock_entry__find(locks, table, row);
    if (entry != NULL) {
        return entry;
    }
    entry = locks->free_entries;
    if (entry != NULL) {
        locks->free_entries = entry->next;
    } else {
        entry = malloc(sizeof(*entry));
        ASSERT(entry != NULL);
    }
    if (++locks->entry_count > locks->bucket_count) {
        grow_buckets(locks);
    }
    *entry = (struct lock_entry){.table = table, .row = row};
    list_init(&entry->holders);
    list_init(&entry->queue);
    link_entry(locks, entry);
    atomic_fetch_add(lock_entry__counter(locks, table, row), 1);
    return entry;
}

void
lock_entry__remove(struct lock_table *locks, struct lock_entry *entry)
{
    struct lock_entry **at = bucket_of(locks, entry->table, entry->row);
    while (*at != entry) {
        at = &(*at)->next;
    }
    *at = entry->next;
    locks->entry_count--;
    atomic_fetch_sub(lock_entry__counter(locks, entry->table, entry->row), 1);
    entry->next = locks->free_entries;
    locks->free_entries = entry;
}
