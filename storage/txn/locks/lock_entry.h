/* lock_entry.h: the entries of a lock table, found by table and row.
 *
 * Promises: finding, adding and removing take constant time on average, at any size.
 * Owns:     nothing; entries belong to their lock table, which keeps removed ones for reuse.
 * Thread:   any, with the table's mutex held, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "base/list.h"
#include "base/status.h"
#include "storage/txn/locks/lock_table.h"

struct lock_entry {
    uint32_t table;
    uint64_t row; /* 0: the table itself */
    struct lock_entry *next;
    struct list holders, queue;
    bool strong;        /* counted in store->strong */
    bool was_exclusive; /* a row had an exclusive lock when it was last locked */
};

/* One transaction's hold at one savepoint depth. */
struct lock_holder {
    struct list entry_link, txn_link;
    struct lock_entry *entry;
    struct txn *txn;
    unsigned modes; /* bits */
    /* A mode that has left the queue but is not held yet; 0: none. A strong table lock still
     * waits for the holders of weak ones; for a row it is the turn of row_locks.h. */
    unsigned arriving;
    unsigned depth;
    struct lock_holder *free_next;
};

struct lock_request {
    struct list link;
    struct lock_table *locks;
    struct lock_entry *entry;
    struct txn *txn;
    unsigned mode;
    unsigned held;      /* bits: what the transaction has of the entry already */
    bool passes;        /* goes in front of waiters and those arriving */
    bool only_locks;    /* of a row: as in struct row_request */
    uint64_t queued_at; /* the same */
    bool upgrades_row;  /* it holds the row in a weaker mode, and keeps no waiter behind it */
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

/* The part of the row locks that has the row. The buckets go by the low bits of the hash. */
static inline unsigned
lock_entry__part(uint32_t table, uint64_t row)
{
    return (unsigned)(lock_entry__hash(table, row) >> 48) % ROW_LOCK_PARTS;
}

/* May be read without the mutex. While it is 0, the row has no entry. */
static inline _Atomic(uint32_t) *
lock_entry__counter(const struct lock_table *locks, uint32_t table, uint64_t row)
{
    return &locks->used[lock_entry__hash(table, row) & (locks->used_count - 1)];
}

/* ---- locks.c; the table's mutex is held ---- */
/* The transaction's holder at its present savepoint depth; a new one has no modes. */
struct lock_holder *locks__holder(struct lock_table *locks, struct lock_entry *entry,
                                  struct txn *txn);
unsigned locks__modes_held(const struct lock_entry *entry, const struct txn *txn);
/* Does the request conflict with a holder or, unless it passes them, with a waiter? */
bool locks__is_blocked(const struct lock_request *request);
MUST_CHECK enum status locks__check_room(const struct lock_table *locks, struct diag *diag);
/* Gives their turns to all waiters for a row that are in REPEATABLE READ. */
void locks__wake_repeatable_readers(struct lock_entry *entry);
/* Ends the holder's arrival and serves the queue. Frees the holder if it has no modes. */
void locks__settle(struct lock_table *locks, struct lock_holder *holder);

/* ---- locks.c; no mutex is held ---- */
/* Waits until the request is held or arriving. The caller sets its locks, txn, mode and
 * held. */
MUST_CHECK enum status locks__queue(struct lock_request *request, uint32_t table, uint64_t row,
                                    bool no_wait, int64_t deadline_ns, bool *busy_out,
                                    struct diag *diag);
/* Takes back an arrival and `mode` (0: none), both of the present savepoint depth. */
void locks__give_back(struct txn *txn, struct lock_table *locks, uint32_t table, uint64_t row,
                      unsigned mode);

/* ---- locks.c; under locks__freeze() ---- */
/* The queued or arriving request of a transaction that sleeps or is about to; or NULL. */
struct lock_request *locks__awaited(const struct txn *txn);
/* `by_turn`: the blocker holds nothing that conflicts, and has only come earlier. */
typedef void (*blocker_visit_fn)(void *arg, struct txn *blocker, bool by_turn);
/* Visits all that keep such a request from its lock, perhaps some of them twice. */
void locks__visit_in_the_way(const struct lock_request *request, blocker_visit_fn visit,
                             void *arg);
/* From now on such a request waits only for holders. */
void locks__let_pass(struct lock_request *request);
