/* locks.h: row locks and table locks, with queues and deadlock detection.
 *
 * Promises: PostgreSQL's four row lock modes and eight table lock modes with its conflict
 * tables; waiters are served in order; a cycle of waits is found and one of its members gets
 *           40P01. Locks go when their transaction ends (after its CSN is visible, rule 6) or
 *           its savepoint is rolled back.
 * Does not: decide who gets a row: row_locks.h does that with these queues.
 * Thread:   sessions; never inside the gate and under no latch.
 * Fails:    STATUS_CONFLICT 40P01 or 55P03; STATUS_CANCELLED 57014; STATUS_LIMIT 53200.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

enum row_lock_mode { /* PostgreSQL's, weakest first; numbers are stored */
                     ROW_LOCK_KEY_SHARE = 1,
                     ROW_LOCK_SHARE = 2,
                     ROW_LOCK_NO_KEY_UPDATE = 3,
                     ROW_LOCK_UPDATE = 4,
};

enum lock_wait { LOCK_WAIT, LOCK_NOWAIT, LOCK_SKIP_LOCKED };

enum table_lock_mode {
    TABLE_LOCK_ACCESS_SHARE = 1,
    TABLE_LOCK_ROW_SHARE,
    TABLE_LOCK_ROW_EXCLUSIVE,
    TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE,
    TABLE_LOCK_SHARE,
    TABLE_LOCK_SHARE_ROW_EXCLUSIVE,
    TABLE_LOCK_EXCLUSIVE,
    TABLE_LOCK_ACCESS_EXCLUSIVE,
};

MUST_CHECK enum status table_lock(struct txn *txn, struct object_id table,
                                  enum table_lock_mode mode, enum lock_wait wait,
                                  struct diag *diag);
/* Takes SHARE so that writers hardly wait behind the request. It first waits outside the queue
 * for the writers that are there, calls `prepare` (NULL is fine), and then stands in the queue
 * for 25 ms only. Each further try stands there twice as long, so that it comes through among
 * long transactions, too. */
MUST_CHECK enum status table_lock_gently(struct txn *txn, struct object_id table,
                                         enum status (*prepare)(void *arg, struct diag *diag),
                                         void *arg, struct diag *diag);
/* The same for several tables, all or none: a try that fails gives back what it has taken, and
 * no writer is the victim of a deadlock with it. Reorders `locks`. */
struct gentle_lock {
    struct object_id table;
    enum table_lock_mode mode; /* EXCLUSIVE awaits row lockers as writers, too */
};
MUST_CHECK enum status tables_lock_gently(struct txn *txn, struct gentle_lock *locks,
                                          size_t count, struct diag *diag);
/* Takes locks of any mode, and comes through among others that take theirs in any order: it
 * gives way in the first few deadlocks, and in further ones the others get 40P01. Reorders
 * `locks`. */
MUST_CHECK enum status tables_lock_together(struct txn *txn, struct gentle_lock *locks,
                                            size_t count, struct diag *diag);
/* Waits until it could have the lock, unless that would be a deadlock; takes nothing. */
MUST_CHECK enum status table_lock_await(struct txn *txn, struct gentle_lock lock,
                                        struct diag *diag);
/* While a transaction gives way, it gets the 40P01 of each deadlock in which it takes part,
 * whoever closes the cycle. Returns the former choice. */
bool txn_give_way(struct txn *txn, bool gives_way);
/* After a 40P01 and the rollback to a savepoint: waits for the end of the transaction that
 * waited for this one. If it still does, that is another deadlock. */
MUST_CHECK enum status txn_await_winner(struct txn *txn, struct diag *diag);
/* Waits for the end of the transactions that read or write the table now; takes nothing. */
MUST_CHECK enum status table_await_users(struct txn *txn, struct object_id table,
                                         bool only_repeatable, struct diag *diag);
/* Waits until nobody's lock would keep ACCESS SHARE from this transaction; takes nothing. */
MUST_CHECK enum status table_lock_pass(struct txn *txn, struct object_id table,
                                       struct diag *diag);
bool table_lock_held(struct txn *txn, struct object_id table, enum table_lock_mode mode);
/* store_catalog_csn() when the transaction got its last new table lock; or 0. */
uint64_t table_lock_catalog_csn(const struct txn *txn);
/* For layers that keep locks of their own and look for deadlocks: if the transaction of
 * `waiter` sleeps for a lock, calls `visit` with the waiter of each transaction that it waits
 * for, directly or through others. All lock mutexes are held meanwhile. */
void locks_visit_awaited(struct store *store, const struct waiter *waiter,
                         void (*visit)(void *arg, const struct waiter *awaited), void *arg);
