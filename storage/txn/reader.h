/* reader.h: reads of another thread through the snapshot of a transaction.
 *
 * Promises: a reader sees what its transaction saw when the reader was opened, its own writes
 *           included. It passes for a transaction in scans and in txn_check(). It must not
 *           write or lock, and the store does not list it.
 * Borrows:  the transaction's locks and its hold on vacuum, so it may read only while the
 *           transaction keeps that snapshot.
 * Thread:   opened and closed by the transaction's session; used by one thread at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

/* False if its reads are watched for SERIALIZABLE, or it has left its snapshot for a moment. */
bool txn_allows_readers(const struct txn *txn);
struct txn *txn_reader_open(const struct txn *txn, struct waiter *waiter);
/* Adds the reader's scans to the statistics of its session. All of them are closed. */
void txn_reader_close(struct txn *reader);
