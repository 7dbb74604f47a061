/* row_locks.h: row locks, and the order in which transactions get a row that is in use.
 *
 * A row is held by the transaction whose xid is on its newest version (storage/heap knows that
 * one) and by those that have a lock here. As in PostgreSQL, a request that gets along with all
 * of them is granted at once, even if others wait. Any other request waits for a *turn*:
 *
 *   row_lock_try() -- conflict --> row_lock_await_turn() --> wait for the writer, if any
 *          ^                                                          |
 *          +----------------------------------------------------------+
 *
 * A turn is no lock. It only keeps later waiters behind this one. It also keeps some
 * newcomers behind it, although no holder is in their way (passes_waiters() in row_locks.c).
 *
 * Promises: PostgreSQL's four modes and its conflict table. Waiters get their turns in order,
 *           but holders of the row go first, and a new version can change the order as it does
 *           in PostgreSQL. A holder that waits for other holders keeps nobody behind it.
 *           Locks go when their transaction ends or its savepoint is rolled back.
 * Owns:     nothing; locks belong to the store, and a request lies on its caller's stack.
 * Thread:   sessions.
 * Fails:    40P01, 55P03, 57014 or 53200, as each function says.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/locks/locks.h"

/* One transaction's attempt to get one row. It must end with row_lock_end(). */
struct row_request {
    struct txn *txn;
    struct object_id table;
    struct row_id row;
    enum row_lock_mode mode;
    bool only_locks;      /* SELECT .. FOR UPDATE and its kin, as against an update or delete */
    bool has_waited;      /* for the row's writer, elsewhere and without a turn */
    bool is_writer;       /* the transaction itself has written the newest version */
    bool has_writer;      /* another running one has, in a mode that `mode` gets along with */
    bool skips_queue;     /* it waits for the row's holders, but behind no other waiter */
    bool lockers_requeue; /* those who only lock have lost their places of before `newest` */
    struct csn newest;    /* the commit of the newest committed version that was met */
    struct csn queued_at; /* what was committed when the turn was asked for */

    /* Set by the functions below. */
    bool has_turn;
    enum row_lock_mode held;  /* the transaction's strongest lock of the row; 0: none */
    enum row_lock_mode added; /* the lock that this request has taken; 0: none */
};

/* Has the row got a new version while the request waited for its turn? */
static inline bool
row_lock_has_changed(const struct row_request *request)
{
    return request->newest.v > request->queued_at.v;
}

/* Never waits. Call it inside the gate and under the latch of the newest version, so that no
 * writer comes in between. `keeps` false is for a caller that writes the row next, whose xid
 * is its lock. Fails with 53200; STATUS_CONFLICT, without a diag, means that the caller must
 * wait. */
MUST_CHECK enum status row_lock_try(struct row_request *request, bool keeps, struct diag *diag);
/* Waits for the holders of conflicting locks, and for conflicting requests that came earlier.
 * A request that has its turn already waits only for holders. Outside the gate. Fails with
 * 40P01, 55P03, 57014 or 53200. */
MUST_CHECK enum status row_lock_await_turn(struct row_request *request, struct diag *diag);
/* Does a transaction whose rank (txn_rank_of()) is below `rank` hold a lock of the row? */
bool row_lock_has_holder_before(const struct row_request *request, uint64_t rank);
/* Wakes the row's waiters that are in REPEATABLE READ, so that their 40001 does not wait for
 * the request. row_lock_try() does this by itself when the row has changed. */
void row_lock_wake_repeatable_readers(const struct row_request *request);
/* Gives up the turn, if the request has one. */
void row_lock_end(struct row_request *request);
/* Gives back request->added, if there is one. */
void row_lock_undo(struct row_request *request);
