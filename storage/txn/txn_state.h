/* txn_state.h: the state of a transaction, which its locks and its DDL use, too.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/memory.h"
#include "storage/store_workers.h"
#include "storage/txn/catalog_keys.h"
#include "storage/txn/objects/directory.h"
#include "storage/txn/snapshot.h"

struct lock_request;
struct serial;
struct txn_delta;
struct txn_shelf;

#define FAST_LOCKS 16u   /* weak table locks kept in the transaction */
#define VIEWS_CACHED 32u /* views remembered: a table or index has one for each mode */
#define VIEW_HINTS 128u

#define REDO_CHUNK_BYTES                                                                       \
    ((size_t)960 << 10) /* a part; leaves room for its head in an entry                    \
                             */

#define TXN_STATE_KILLED 4 /* ABORTED by a newer term; the session must end it */

/* One xid of the transaction. Tail entries belong to the deeper savepoints. */
struct txn_xid {
    struct xid xid;
    uint64_t number; /* savepoint number in the redo; 0: top */
    unsigned depth;
};

/* A place in the redo of a transaction. */
struct redo_mark {
    uint64_t closed_count; /* the fields of the transaction at that time */
    size_t size;
    uint64_t number;
    uint32_t writer;
};

/* A savepoint that is on the stack. levels[0] is the transaction itself. */
struct txn_level {
    uint64_t name;           /* what txn_savepoint() returned */
    uint64_t number;         /* in the redo; a fresh one after each ROLLBACK TO */
    struct xid xid;          /* 0: wrote nothing yet */
    uint32_t writer;         /* see txn_writer(); 0: neither it nor one within it wrote yet */
    size_t outer_rank_count; /* of the savepoint ranks before its own; only with `writer` */
    struct redo_mark start;
};

struct view_cache {
    struct cached_view {
        struct object_id id;
        enum view_mode mode;
        bool settled; /* nothing about the table is undecided */
        uint64_t version, snapshot, xid;
        struct table_view view;
        unsigned capacity;
    } views[VIEWS_CACHED];
    uint8_t hints[VIEW_HINTS]; /* by id and mode: where in `views` to look first */
    unsigned next;
    struct table_view former; /* what objects__before_renewal() has returned last */
};

/* NULL: it has no view of the object in that mode. */
static inline struct cached_view *
view_cache_find(struct view_cache *cache, struct object_id id, enum view_mode mode)
{
    uint8_t *hint = &cache->hints[(2 * id.v + mode) % VIEW_HINTS];
    for (unsigned i = 0; i < VIEWS_CACHED; i++) {
        const unsigned at = (*hint + i) % VIEWS_CACHED;
        if (cache->views[at].id.v == id.v && cache->views[at].mode == mode) {
            *hint = (uint8_t)at;
            return &cache->views[at];
        }
    }
    return NULL;
}

/* Somebody asleep until a transaction ends. Lives on the sleeper's stack; under txns.mu. */
struct end_wait {
    struct list link;
    struct txn *sleeper;
};

struct fast_lock {
    _Atomic(uint64_t) word; /* table id << 8 | 1 << mode, modes joined; 0: free */
    unsigned depth;         /* the owner's: savepoint depth at which it was taken */
};

struct txn {
    /* ---- read by anyone ---- */
    struct store *store;
    struct txn *all_next;        /* set once */
    struct txn_shelf *shelf;     /* set once */
    _Atomic(int) state;          /* enum txn_state, or TXN_STATE_KILLED */
    _Atomic(uint64_t) announced; /* lowest CSN that its snapshot may be; 0: none (rule 7) */
    _Atomic(uint64_t) term;      /* 0: no write and no lock yet (rule 1) */
    _Atomic(uint64_t) rank;      /* see txn_rank_of(); only with a term */
    _Atomic(uint64_t) id_use;    /* see txn_show_id() */
    struct fast_lock fast[FAST_LOCKS];
    _Atomic(unsigned) fast_count; /* slots ever used in this life */
    _Atomic(bool) has_end_waiters, is_taking_rank;

    /* ---- written under the shelf's mutex ---- */
    bool in_use;
    uint64_t owner;
    uint64_t life_no;         /* tells the transactions apart that have used this struct */
    struct waiter *waiter;    /* NULL: SUBMITTED, or not in use */
    struct txn *free_next;    /* while SUBMITTED, rule 4 may use it */
    struct list running_link; /* the shelf's writers, from the first xid on */
    _Atomic(bool) in_running;
    struct buf savepoint_ranks; /* uint64_t, rising; not those that were rolled back */
    txn_done_fn done;
    void *done_arg;

    /* ---- the session's ---- */
    _Atomic(enum isolation) isolation; /* locks__holds_up() reads that of others */
    bool read_only, has_snapshot, has_ddl;
    bool is_serializable;
    struct serial *serial; /* NULL: its reads and writes are not watched */
    bool may_use_reserve;  /* txn_grant_reserve() */
    int64_t lock_timeout_ns;
    struct build_workers build_workers;
    struct usage *usage;          /* txn_options' */
    struct snapshot snapshot;     /* what it looks through now */
    struct memory_claim made;     /* for the generations that it made */
    uint64_t own_csn;             /* while it looks at the newest (snapshot.h); else 0 */
    uint64_t catalog_csn_at_lock; /* table_lock_catalog_csn() */
    uint64_t snapshot_rank;       /* last_rank just after its newest snapshot */
    uint64_t first_csn;           /* of its first snapshot; only with has_snapshot */
    uint64_t first_term;          /* store_writer_term() at that moment */
    bool is_imported;             /* that snapshot is another transaction's */
    uint64_t keep_from;           /* oldest CSN that it will look through again; 0: none */
    uint64_t exported_from;       /* oldest CSN of `exports`; 0: none */
    uint32_t command;             /* what it writes carries it */
    uint32_t last_command;        /* the newest; see txn_resume_command() */
    uint32_t locking_command;     /* that took the newest of `row_locks` */
    uint32_t savepoint_id_count;  /* ever given in this life */
    uint64_t write_count;         /* see txn_write_count() */
    uint64_t strong_ended;        /* the store's, before the snapshot was taken */
    struct txn_level *levels;
    unsigned depth, level_capacity; /* levels[depth] is the innermost */
    uint64_t last_name, last_number;
    struct txn_xid *xids; /* rising; changed under the shelf's mutex */
    size_t xid_count, xid_capacity;
    struct txn_delta *deltas;
    size_t delta_count, delta_capacity;
    struct ddl_list ddl;
    struct view_cache views;

    /* redo: chunks[0..chunk_count) are full, redo is growing */
    struct buf redo;
    struct buf messages; /* those in the redo, for apply on this node */
    struct buf *chunks;
    size_t chunk_count, chunk_capacity;
    uint64_t redo_number;   /* savepoint number last said in redo */
    uint64_t closed_count;  /* chunks that were set aside, ever */
    uint32_t redo_writer;   /* that EFFECT_WRITER last said in `redo`; 0: none */
    struct buf rolled_back; /* varints */
    struct buf left_tables; /* struct left_table of snapshot.c */
    struct buf late_tables; /* struct late_table: txn_note_late() */
    uint64_t *part_indexes; /* under writers_number_mutex(): apply adds */
    size_t part_count, part_capacity;
    bool shipped;     /* a part was proposed: it may be in the log whatever the answer was */
    bool ship_failed; /* ... and the answer was not yes: it must not be sent again */

    /* ---- written under writers_number_mutex() ---- */
    struct gtid gtid; /* number 0: none yet */
    struct txn *number_next;

    /* ---- under txns.mu ---- */
    bool is_only_writer; /* read without the mutex by whoever ends the transaction */
    struct buf exports;  /* struct exported_snapshot */
    struct list end_waiters;

    /* ---- waits-for graph; under locks__freeze() to read, under one mutex to write ---- */
    struct txn *waits_for;         /* txns.mu: sleeps until that one ends */
    struct lock_request *requests; /* the lock it queues for, or NULL; that lock table's mu */
    struct lock_request *arrival; /* its strong lock that awaits weak ones; read if it sleeps */
    _Atomic(bool) sleeps;         /* its edges are in the graph; set only under txns.mu */
    bool gives_way;               /* its request fails, whoever closes a cycle through it */
    bool prevails;                /* when it closes a cycle, another one's request fails */
    struct txn *winner;           /* waited for it in the last deadlock that it lost */
    uint64_t winner_life_no;
    int64_t sleeps_since_us; /* wall clock */
    uint64_t walk_mark;      /* of the deadlock walk */
    struct txn *walk_next, *walk_from;
    bool walk_by_turn; /* walk_from waits for it by the order of a queue alone */

    struct list table_locks; /* holders; table_locks.mu */
    /* Holders. The list is the owner's; another thread adds to it only while the owner stands
     * in a queue, and under the mutex of that queue. */
    struct list row_locks;
    struct catalog_keys
        catalog_keys; /* it has written them, maybe in a savepoint that is gone */
};

/* ---- txn.c ---- */
bool txn__alive(const struct txn *txn); /* RUNNING or SUBMITTED: its locks count */
MUST_CHECK enum status txn__killed(struct diag *diag);
void txn__wake_end_waiters(struct txn *txn);

/* ---- snapshot.c ---- */
/* Sleeps until `owner` (alive, found under txns.mu, which is held and given up) ended or the
 * sleeper is woken otherwise. */
MUST_CHECK enum status txn__sleep_until_end(struct txn *txn, struct txn *owner,
                                            int64_t deadline_ns, struct diag *diag);
/* Does the transaction read the newest generation of a table or index? So it does if the table
 * is newer than the snapshot (`is_missing`), or after txn_leave_replaced_rows(). */
bool txn__reads_newest(struct txn *txn, struct object_id id, bool is_missing);
void txn__note_first_snapshot(struct txn *txn, bool is_imported); /* it is in txn->snapshot */

/* Whether later commands have run since the one whose snapshot it reads through. */
static inline bool
txn__looks_back(const struct txn *txn)
{
    return txn->snapshot.command < txn->last_command;
}
