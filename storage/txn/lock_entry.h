/* lock_entry.h: the entries of a lock table, found by table and row.
 *
 * Promises: finding, adding and removing take constant time on average, at any size.
 * Owns:     nothing; entries belong to their lock table, which keeps removed ones for reuse.
 * Thread:   any, with the table's mutex held, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn_internal.h"

struct lock_entry {
    uint32_t table;
    uint64_t row; /* 0: the table itself */
    struct lock_entry *next;
    struct list holders, queue;
    bool strong; /* counted in store->strong */
};

/* One transaction's hold at one savepoint depth. */
struct lock_holder {
    struct list entry_link, txn_link;
    struct lock_entry *entry;
    struct txn *txn;
    unsigned modes;    /* bits */
    unsigned arriving; /* the one of them that still waits for weak holders; 0: none */
    unsigned depth;
    struct lock_holder *free_next;
};

struct lock_request {
    struct list link;
    struct lock_table *locks;
    struct lock_entry *entry;
    struct txn *txn;
    unsigned mode;
    unsigned held; /* bits: what the transaction has of the entry already */
    bool own;      /* row_lock_own() */
    bool passes;   /* goes in front of those that are arriving: let_pass() */
    bool granted;
    bool is_turned_away; /* by another transaction's deadlock_check() */
};

/* NULL: there is none. */
struct lock_entry *lock_entry__find(struct lock_table *locks, uint32_t table, uint64_t row);
struct lock_entry *lock_entry__find_or_add(struct lock_table *locks, uint32_t table,
                                           uint64_t row);
void lock_entry__remove(struct lock_table *locks, struct lock_entry *entry);

static inline uint64_t
lock_entry__hash(uint32_t table, uint64_t row)
{
    return hash_word(hash_word(table) + row);
}

/* May be read without the mutex. While it is 0, the row has no entry. */
static inline _Atomic(uint32_t) *
lock_entry__counter(const struct lock_table *locks, uint32_t table, uint64_t row)
{
    return &locks->used[lock_entry__hash(table, row) & (locks->used_count - 1)];
}

/* ---- locks.c; all three lock mutexes are held ---- */
typedef void (*txn_visit_fn)(void *arg, const struct txn *txn);
/* The holders that keep a queued request from being granted, and who queues in front of it. */
void locks__visit_in_the_way(const struct lock_request *request, txn_visit_fn visit, void *arg);
/* The transactions whose ends an arriving holder waits for. */
void locks__visit_before_arrival(const struct lock_holder *holder, txn_visit_fn visit,
                                 void *arg);
