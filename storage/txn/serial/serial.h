/* serial.h: SERIALIZABLE, as REPEATABLE READ with a watch on read/write dependencies.
 *
 * Promises: the serializable transactions that commit have the effect of some serial order,
 *           provided that each notes what it reads and writes, and passes txn_certify().
 * Does not: wait, except in txn_await_safe_snapshot(), or watch other isolation levels.
 * Thread:   the transaction's session, outside the gate.
 * Fails:    40001 (STATUS_CONFLICT), after which the transaction can never commit; 40001
 *           (STATUS_NOT_LEADER) unless the snapshot is of the term that this node leads. For a
 *           transaction that only reads, it may also be of a term that this node has led.
 * See:      docs/adr/0096-serializable.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

struct span;

/* Before the snapshot is taken. The isolation must be set to REPEATABLE READ as well. */
void txn_set_serializable(struct txn *txn, bool is_serializable);
bool txn_is_serializable(const struct txn *txn);
/* For a READ ONLY transaction with a snapshot: waits for the writers that could make the
 * snapshot part of an anomaly. If it is safe, the transaction is watched no longer. Otherwise
 * the caller takes a new snapshot and asks again. */
MUST_CHECK enum status txn_await_safe_snapshot(struct txn *txn, bool *is_safe_out,
                                               struct diag *diag);
/* Appends the owners (txn_options), as uint64_t, that `owner` waits for there. Any thread. */
void serial_list_blockers(struct store *store, uint64_t owner, struct buf *owners_out);
/* The last step before any commit, whatever the isolation level. */
MUST_CHECK enum status txn_certify(struct txn *txn, struct diag *diag);

/* ---- for the heap ---- */
/* Must it note its reads and writes? The other calls are only for such a transaction. */
bool serial_is_watched(const struct txn *txn);
/* It has read the span as of `seen`, which may be later than its snapshot. */
MUST_CHECK enum status serial_note_read(struct txn *txn, const struct span *span,
                                        struct csn seen, struct diag *diag);
/* `replaced` is the commit of the row's version that the write replaces, or 0. */
MUST_CHECK enum status serial_note_write(struct txn *txn, const struct span *span,
                                         struct csn replaced, struct diag *diag);
bool serial_is_concurrent(const struct txn *txn, struct csn commit);
/* Its next read, write or commit fails. */
void serial_doom(struct txn *txn);

/* ---- for the life of a transaction ---- */
struct serial_set *serial_set_new(void);
void serial_set_delete(struct serial_set *set);
/* Begins the watch, and returns the CSN for the snapshot. */
struct csn serial_take_snapshot(struct txn *txn);
/* Begins the watch at the snapshot of the transaction of `owner`; false if that has ended. */
bool serial_share_snapshot(struct txn *txn, uint64_t owner, struct csn snapshot);
/* Before the CSN is visible. Takes no lock. */
void serial_committed(struct txn *txn, struct csn csn);
/* After an abort, or after the commit has become visible. Any thread. */
void serial_end(struct txn *txn);
