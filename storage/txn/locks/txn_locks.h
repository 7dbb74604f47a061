/* txn_locks.h: what a transaction does with its locks when it waits, rolls back or ends.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/locks/locks.h"

/* ---- only_writer.c ---- */
/* Before a transaction's first write, after writers_join(). */
MUST_CHECK enum status txn__admit_writer(struct txn *txn, struct diag *diag);
void txn__readmit_writers(struct txn *txn); /* the only writer has ended */

/* ---- locks.c ---- */
void locks__release(struct txn *txn, unsigned depth); /* taken at that depth or deeper */
/* Does `holder` use the table so that a gentle lock in `mode` waits for it? EXCLUSIVE also
 * waits for readers in REPEATABLE READ. Under table_locks.mu; any thread. */
bool locks__holds_up(const struct txn *holder, struct object_id table,
                     enum table_lock_mode mode);
void locks__move_up(struct txn *txn, unsigned depth); /* RELEASE SAVEPOINT */
/* Takes table_locks.mu, every part of the row locks and txns.mu. Then no edge of the waits-for
 * graph moves. Transactions that nobody waits for may still begin and end. */
void locks__freeze(struct store *store);
void locks__thaw(struct store *store);

/* ---- deadlock.c ---- */
/* 40P01 when `txn`, about to sleep, would close a cycle of sleepers; else it is one from here
 * on, until it clears `sleeps`. Calls locks__freeze(). */
MUST_CHECK enum status deadlock_check(struct txn *txn, struct diag *diag);
enum status deadlock_report(struct diag *diag); /* 40P01 */
