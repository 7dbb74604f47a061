/* advisory.h: advisory locks: keys that applications lock, for a transaction or a session.
 *
 * Promises: PostgreSQL's modes and counting; waiters are served in order. Only the primary
 *           gives locks. Those of sessions follow a switchover or an upgrade (sql/sql_move.h);
 *           otherwise sessions that hold some end when it steps down, and their routers may
 *           take the locks again. So may the replay of a transaction (sql/sql_trace.h).
 *           A deadlock that also has waits for rows or tables is found within a second.
 * Thread:   the session's.
 * Fails:    40P01, 55P03 (lock_timeout), 57014, 53200 (too many), 25006 (on a replica).
 * See:      docs/adr/0039-advisory-locks.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/names.h"
#include "sql/func/func_session.h"

/* The locks that a primary has offered to this node, in case it leads the next term. */
struct advisory_offer {
    uint64_t number, term, size;
    bool is_confirmed;
    struct buf bytes;
};

#define ADVISORY_FILTER_BLOCKS 4096U
#define ADVISORY_FILTER_WORDS 8U

/* A Bloom filter of keys. A key sets one bit in each word of one block. With 10,000 keys in it,
 * about one other key in a billion seems to be there; with 100,000, one in 5,000. */
struct advisory_filter {
    uint64_t blocks[ADVISORY_FILTER_BLOCKS][ADVISORY_FILTER_WORDS];
};

/* The keys that somebody has held: at all, and alone. */
struct advisory_grants {
    bool has_any;
    struct advisory_filter at_all, alone;
};

/* Of an engine. */
struct advisory_locks {
    struct mutex mu; /* rank SESSIONS; guards all of this, and the owners */
    struct names locks;
    struct list all;     /* the same, as a list */
    struct list waiting; /* the owners in all queues */
    uint64_t walk_count;
    uint64_t stamp_count; /* begins at a random number */

    /* advisory_move.c */
    uint64_t term;         /* that this node leads; 0: none */
    bool is_frozen;        /* nothing is granted, and no session releases a lock of its own */
    struct list releasing; /* the owners that wait to do so */
    bool stays_frozen;
    struct advisory_offer offer;
    struct list reserved; /* for sessions that have yet to claim their locks */
    struct names reserved_by_stamp;
    uint64_t offer_number; /* that they came with */
    bool is_confirmed;     /* they may be claimed */
    int64_t reserved_ns;

    /* advisory_retake.c */
    uint64_t term_before;           /* that of the entries before those of `term` */
    struct buf forfeits;            /* that the log does not have yet */
    uint64_t logged_bytes;          /* of earlier ones */
    struct advisory_grants granted; /* in this term */
    /* The oldest term whose locks may be taken again. It is before `term_before` if the offer
     * has brought the grants of the terms in between. */
    uint64_t vouched_term;
    struct advisory_grants inherited;
    int64_t awaited_ns; /* when a client was last known to lack the locks of `vouched_term` */
};

/* Of a session, or of a reservation. Any thread may read the atomic fields. */
struct advisory_owner {
    struct list of_session;         /* its holds */
    struct list of_transaction;     /* the same; only its own thread changes this list */
    _Atomic(uint64_t) relayed_term; /* sql_locks_note_relayed() */
    uint64_t session_term, transaction_term; /* in which it has got the first of each list */
    _Atomic(unsigned) hold_count;
    _Atomic(uint64_t) stamp;           /* sql_lock_stamp() */
    _Atomic(uint64_t) discarded_stamp; /* that it had before its last DISCARD ALL */
    _Atomic(bool) is_away;             /* sql_locks_are_away() */
    _Atomic(bool) is_blocked;
    _Atomic(bool) unit_has_changed;   /* the session's own locks: sql_end_unit() */
    _Atomic(uint64_t) forfeited_term; /* the last one in which the log has a forfeit of it */
    _Atomic(int64_t) forfeited_us;    /* the latest start of a transaction that has one */
    _Atomic(uint64_t) logged_stamp;   /* that a commit of the unit at hand has carried; or 0 */
    int64_t traced_us; /* the start of its transaction, if a replay may take its locks; or 0 */
    uint64_t unit_stamp;          /* at the start of the unit at hand */
    bool unit_configures;         /* sql_block_configures() at that time */
    bool logs_stamps;             /* sql_locks_begin_unit() was called */
    bool is_listed;               /* its router may have a list of its locks */
    bool may_release;             /* sql_locks_expect_release() */
    struct waiter *waiter;        /* NULL in a reservation */
    struct advisory_lock *wanted; /* that it queues for; NULL: none */
    bool wants_shared;
    int64_t wanted_since_us; /* wall clock */
    uint64_t session_no;
    uint64_t node_id; /* that the client is connected to */
    struct list queue_link, waiting_link;
    uint64_t walk_mark; /* of the search for a deadlock */
    struct advisory_owner *walk_next;
};

void advisory_locks_init(struct advisory_locks *locks, uint64_t seed);
void advisory_locks_deinit(struct advisory_locks *locks);
void advisory_owner_init(struct advisory_owner *owner, struct waiter *waiter,
                         uint64_t session_no, uint64_t node_id);
/* func_session_hooks.advisory */
MUST_CHECK enum status advisory_run(struct sql_context *cx,
                                    const struct advisory_request *request, bool *done_out);
/* Releases the transaction's locks that were taken since the savepoint; 0: all of them. */
void advisory_release_since(struct sql_session *session, uint64_t savepoint);
/* The transaction ends as its client has asked, so its locks need no forfeit. */
void advisory_expect_end(struct sql_session *session);
/* Before a commit: adds a message with the session's stamp, if its router may not know that. */
MUST_CHECK enum status advisory_add_stamp(struct sql_session *session, struct diag *diag);
/* 40001 if the transaction has locks of a term that is over: others may have got them since.
 * The same for a block on a former primary, unless advisory_locks_are_safe(). */
MUST_CHECK enum status advisory_check_transaction(struct sql_session *session,
                                                  struct diag *diag);
/* The same for a transaction that commits without an entry, by asking a majority. */
MUST_CHECK enum status advisory_confirm_block(struct sql_session *session, struct diag *diag);
/* Nobody else can have got the session's own locks: they are held in the term that this node
 * leads, or it has handed them to the present primary. */
bool advisory_locks_are_safe(struct sql_session *session);
void advisory_release_session(struct sql_session *session);
/* Apply thread: the body of a commit message with FORFEIT_MARK, or with STAMP_MARK. */
void advisory_hear_forfeits(struct sql_engine *engine, struct reader *in);
void advisory_hear_stamp(struct sql_engine *engine, struct reader *in);
/* Any thread. The first appends as locks_list() does. */
void advisory_list(struct advisory_locks *locks, struct buf *reports_out);
struct lock_counts;
void advisory_count_waiting(struct advisory_locks *locks, struct lock_counts *counts_io);
