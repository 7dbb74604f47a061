/* writers.h: the transactions that have written, found by a search or by their gtid's number.
 *
 * Promises: no function takes txns.mu. A writer is listed on its own shelf, and its number lies
 *           in one of many parts, so writers of different sessions rarely share a mutex.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"

struct txn;
struct txns;

/* The caller holds the mutex of the transaction's shelf for these three. */
void writers_join(struct txn *txn);
void writers_leave(struct txn *txn); /* does nothing if it has not joined */
void writers_assign_gtid(struct txn *txn);

/* Takes an ended transaction off its shelf's list and frees its number. */
void writers_forget(struct txn *txn);

/* Returns the first writer that `matches`, or NULL. The test runs under the mutex of the
 * writer's shelf. Afterwards the writer may end, unless the caller holds txns.mu and the test
 * has set has_end_waiters. The search meets every writer that had joined before it began. */
typedef bool (*writer_test_fn)(struct txn *writer, void *arg);
struct txn *writers_search(struct txns *txns, writer_test_fn matches, void *arg);

/* The mutex that guards the gtid and the part_indexes of the transaction with this number. */
struct mutex *writers_number_mutex(struct txns *txns, uint64_t number);
/* Under that mutex. NULL: no transaction has the number. */
struct txn *writers_by_number(struct txns *txns, uint64_t number);
