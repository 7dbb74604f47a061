/* lock_list.h: who holds locks and who waits for whom, for views and metrics.
 *
 * Promises: a list shows one instant. As in PostgreSQL, row locks that are held are not listed,
 *           and a transaction that has written holds a lock on its own xid.
 * Thread:   any, outside the gate. Making a list holds up all who take a lock meanwhile.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/locks/locks.h"

enum lock_kind {
    LOCK_OF_TABLE,
    LOCK_OF_ROW,
    LOCK_OF_TRANSACTION,
    LOCK_OF_KEY,      /* advisory, by one bigint */
    LOCK_OF_KEY_PAIR, /* advisory, by two integers */
};

struct lock_report {
    uint64_t owner; /* txn_options.owner */
    enum lock_kind kind;
    uint32_t table;            /* 0 unless it is of a table or row */
    uint64_t number;           /* the row id, xid or key */
    enum table_lock_mode mode; /* other kinds use the mode that PostgreSQL shows for them */
    bool granted, is_fast;
    /* of one that is not granted: */
    uint64_t blocker; /* an owner that is in its way */
    int64_t waits_since_us;
};

/* Appends a struct lock_report for each lock that is held, and one for each pair of a waiter
 * and a transaction in its way. A report may repeat. */
void locks_list(struct store *store, struct buf *reports_out);

struct lock_counts {
    uint64_t held; /* of tables and rows, without the rows that writers have changed */
    uint64_t waiting;
    int64_t waiting_since_us; /* of the longest wait, on the wall clock; 0: nobody waits */
};
static inline void
lock_counts_add_waiter(struct lock_counts *counts, int64_t since_us)
{
    counts->waiting_since_us =
        counts->waiting++ == 0 ? since_us : MIN(counts->waiting_since_us, since_us);
}
struct lock_counts locks_count(struct store *store);
/* Does another transaction wait for this one, or for one of its locks? */
bool locks_keep_waiting(const struct txn *holder);
