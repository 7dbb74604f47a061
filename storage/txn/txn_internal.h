/* txn_internal.h: the insides of a transaction, for storage/ only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/memory.h"
#include "storage/store_internal.h"
#include "storage/txn/locks/locks.h"
#include "storage/txn/snapshot.h"

#define FAST_LOCKS 16u  /* weak table locks kept in the transaction */
#define VIEWS_CACHED 8u /* table views remembered */
#define REDO_CHUNK_BYTES                                                                       \
    ((size_t)960 << 10)    /* a part; leaves room for its head in an entry                    \
                             */
#define TXN_STATE_KILLED 4 /* ABORTED by a newer term; the session must end it */

/* One xid of the transaction. Tail entries belong to the deeper savepoints. */
struct txn_xid {
    struct xid xid;
    uint64_t number; /* savepoint number in the redo; 0: top */
    unsigned depth;
};

/* A savepoint that is on the stack. levels[0] is the transaction itself. */
struct txn_level {
    uint64_t name;   /* what txn_savepoint() returned */
    uint64_t number; /* in the redo; a fresh one after each ROLLBACK TO */
    struct xid xid;  /* 0: wrote nothing yet */
};

/* What the transaction adds to a body when it commits. */
struct txn_delta {
    struct body *body;
    struct hash128 hash;
    int64_t rows;
    unsigned depth;
};

struct ddl_item {
    struct generation *generation;
    bool dropped; /* else made */
    struct xid xid;
    unsigned depth;
};

struct ddl_list {
    struct ddl_item *items;
    size_t count, capacity;
};

enum view_mode { VIEW_READ, VIEW_WRITE, VIEW_APPLY };

struct view_cache {
    struct cached_view {
        struct object_id id;
        enum view_mode mode;
        bool settled; /* nothing about the table is undecided */
        uint64_t version, snapshot, xid;
        struct table_view view;
        unsigned capacity;
    } views[VIEWS_CACHED];
    unsigned next;
};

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
    _Atomic(int) state;          /* enum txn_state, or TXN_STATE_KILLED */
    _Atomic(uint64_t) announced; /* lowest CSN that its snapshot may be; 0: none (rule 7) */
    _Atomic(uint64_t) term;      /* 0: no write and no lock yet (rule 1) */
    struct fast_lock fast[FAST_LOCKS];
    _Atomic(unsigned) fast_count; /* slots ever used in this life */
    _Atomic(bool) has_end_waiters;

    /* ---- the session's ---- */
    bool in_use;
    _Atomic(enum isolation) isolation; /* locks__holds_up() reads that of others */
    bool read_only, has_snapshot, has_ddl;
    bool may_use_reserve;  /* see store_room.h */
    struct waiter *waiter; /* written under txns.mu; NULL: SUBMITTED, or not in use */
    int64_t lock_timeout_ns;
    struct usage *usage;      /* txn_options' */
    struct snapshot snapshot; /* what it looks through now */
    struct memory_claim made; /* for the generations that it made */
    uint64_t own_csn;         /* while it looks at the newest (snapshot.h); else 0 */
    uint64_t first_csn;       /* of its first snapshot; only with has_snapshot */
    uint64_t keep_from;       /* oldest CSN that it will look through again; 0: none */
    uint32_t command;         /* what it writes carries it */
    uint32_t last_command;    /* the newest; see txn_resume_command() */
    uint32_t locking_command; /* that took the newest of `row_locks` */
    uint64_t write_count;     /* see txn_write_count() */
    uint64_t strong_ended;    /* the store's, before the snapshot was taken */
    struct txn_level *levels;
    unsigned depth, level_capacity; /* levels[depth] is the innermost */
    uint64_t last_name, last_number;
    struct txn_xid *xids; /* rising; changed inside the gate and under txns.mu */
    size_t xid_count, xid_capacity;
    struct txn_delta *deltas;
    size_t delta_count, delta_capacity;
    struct ddl_list ddl;
    struct view_cache views;

    /* redo: chunks[0..chunk_count) are full, redo is growing */
    struct buf redo;
    struct buf *chunks;
    size_t chunk_count, chunk_capacity;
    uint64_t redo_number;   /* savepoint number last said in redo */
    struct buf rolled_back; /* varints */
    struct buf left_tables; /* u32 ids: txn_leave_replaced_rows() */
    uint64_t *part_indexes; /* under txns.mu: apply adds */
    size_t part_count, part_capacity;
    bool shipped;     /* a part was proposed: it may be in the log whatever the answer was */
    bool ship_failed; /* ... and the answer was not yes: it must not be sent again */

    /* ---- under txns.mu ---- */
    struct gtid gtid; /* number 0: none yet */
    struct txn *number_next;
    struct list running_link; /* txns.writers, from the first xid on */
    bool in_running;
    struct xid first_xid; /* while in_running; names the transaction in lists of locks */
    uint64_t owner;
    uint64_t life_no;    /* tells the transactions apart that have used this struct */
    bool is_only_writer; /* read without the mutex by whoever ends the transaction */
    struct list end_waiters;
    struct txn *free_next;
    txn_done_fn done;
    void *done_arg;

    /* ---- waits-for graph; under all three lock mutexes to read, under one to write ---- */
    struct txn *waits_for;         /* txns.mu: sleeps until that one ends */
    struct lock_request *requests; /* the lock it queues for, or NULL; that lock table's mu */
    bool sleeps;                   /* deadlock_check() let it: its edges are in the graph */
    bool gives_way;                /* its request fails, whoever closes a cycle through it */
    bool prevails;                 /* when it closes a cycle, another one's request fails */
    int64_t sleeps_since_us;       /* wall clock */
    uint64_t walk_mark;            /* of the deadlock walk */
    struct txn *walk_next, *walk_from;
    bool walk_by_turn; /* walk_from waits for it by the order of a queue alone */

    struct list table_locks; /* holders; table_locks.mu */
    struct list row_locks;   /* holders; row_locks.mu */
};

/* ---- txn.c ---- */
bool txn__alive(const struct txn *txn); /* RUNNING or SUBMITTED: its locks count */
/* 40001 when a newer term or a demotion ended it; assigns the term when it has none. */
MUST_CHECK enum status txn__claim_term(struct txn *txn, struct diag *diag);
MUST_CHECK enum status txn__killed(struct diag *diag);
/* Locks go, sleepers wake, the transaction leaves the tables. Any thread; not in the gate. */
void txn__release(struct txn *txn);
void txn__wake_end_waiters(struct txn *txn);
/* Rule 4: gate closed. Collects the submitted ones that it aborted into `out` (a list by
 * free_next); the caller releases them and calls done. */
void txn__abort_older_terms(struct store *store, uint64_t term, struct txn **submitted_out);
void txn__wake_everyone(struct store *store);
void txns_init(struct store *store);
void txns_deinit(struct store *store);
/* The submitted transaction of this gtid, or NULL; txns.mu held. */
struct txn *txn__by_number(struct store *store, uint64_t number);
int64_t txn__deadline(const struct txn *txn);

/* ---- only_writer.c ---- */
/* Before a transaction's first write; txns.mu held. */
MUST_CHECK enum status txn__admit_writer(struct txn *txn, struct diag *diag);
void txn__readmit_writers(struct txn *txn); /* the only writer has ended */

/* ---- redo.c ---- */
void txn__delta(struct txn *txn, struct body *body, struct hash128 hash, int64_t rows);
/* What was added at that depth or deeper is undone. Before the bodies may go (ddl_undo). */
void txn__drop_deltas(struct txn *txn, unsigned depth);
MUST_CHECK enum status txn__ship_all_but_tail(struct txn *txn, struct diag *diag);
void redo_reset(struct txn *txn);
void redo_free(struct txn *txn);

/* ---- bodies.c: under objects.mu ---- */
struct body *body_new(enum object_kind kind);
/* Inside the gate. */
struct body *body_create(struct store *store, enum object_kind kind, bool temporary);
void body_unref(struct body *body);
void body_drop_spaces(struct store *store, struct body *body); /* inside the gate */
struct hash128 body_hash(const struct body *body); /* under state_mu; with its pieces */
struct hash128 body_take_hash(struct body *body);  /* leaves 0 */
void body_save(const struct body *body, struct buf *out);
struct body *body_load(enum object_kind kind, struct slice definition, struct reader *in);

/* ---- objects.c ---- */
void objects_init(struct store *store);
void objects_deinit(struct store *store);
void ddl_add(struct ddl_list *list, struct generation *generation, bool dropped, struct xid xid,
             unsigned depth);
/* In the last step of an entry, objects.mu and state_mu held: what the list did is true from
 * csn on; returns by how much the sum of all hashes falls (dropped bodies). */
struct hash128 ddl_commit(struct store *store, struct ddl_list *list, struct csn csn);
/* Undoes items from `first` on; takes objects.mu. */
void ddl_undo(struct store *store, struct ddl_list *list, size_t first);
void objects_save(struct store *store, struct buf *out);
MUST_CHECK enum status objects_load(struct store *store, struct reader *in, struct diag *diag);
void view_cache_free(struct view_cache *cache);
/* Current generation for a sequence: newest, as a writer sees it. objects.mu held. */
struct generation *objects__find(struct store *store, struct txn *txn, struct xid xid,
                                 enum view_mode mode, struct object_id id);
/* The first of its generations, whoever sees it; NULL: there is none. objects.mu held. */
struct generation *objects__newest(struct store *store, struct object_id id);
/* A sequence or a named snapshot, as objects_create_table(). Takes body. */
MUST_CHECK enum status objects_create_unpaged(struct store *store, struct txn *txn,
                                              struct xid xid, struct object_id id,
                                              struct slice definition, struct body *body,
                                              struct diag *diag);
/* A generation of the same definition, without a body and not linked. */
struct generation *objects__copy(struct store *store, const struct generation *from,
                                 struct diag *diag);
void objects__foreach(struct store *store, void (*each)(void *arg, struct generation *),
                      void *arg);

/* ---- store_apply.c ---- */
struct ddl_list *store__apply_ddl(struct store *store);
/* What the transaction did is true from csn on. Inside the gate, state_mu held, and objects.mu
 * if it made or dropped anything. */
void store__commit_own(struct store *store, struct txn *txn, struct csn csn);

/* ---- sequences.c ---- */
void sequence_state_delete(struct sequence_state *state); /* NULL is fine */
/* NULL: unreadable. */
struct sequence_state *sequence_state_new(struct slice definition, int64_t value);
void sequence_state_save(const struct sequence_state *state, struct buf *out);
/* `definition` as in the generation. */
struct sequence_state *sequence_state_load(struct slice definition, struct reader *in);
/* At submit: the final state of the sequences that this transaction made, as effects. */
void sequences_log_final(struct txn *txn);
/* `then` is the generation in a named snapshot. Has `now` its definition, and has it given out
 * at least its values? */
bool sequence_continues(struct store *store, const struct generation *now,
                        const struct generation *then);
/* A new generation with the definition of `then`, at the further one of the two positions.
 * `now` may be NULL. The caller holds ACCESS EXCLUSIVE. */
MUST_CHECK enum status sequence_restore(struct txn *txn, const struct generation *now,
                                        const struct generation *then, struct diag *diag);
/* An applied mark. Inside the gate. */
void sequence_raise(struct store *store, const struct sequence_mark *mark);
/* EFFECT_SEQUENCE_SET at apply. Inside the gate. */
MUST_CHECK enum status sequence_apply_set(struct store *store, struct xid xid,
                                          const struct effect *effect, struct diag *diag);
/* The built-in sequence of object ids; at open of an empty store. */
void sequences_create_builtin(struct store *store);

/* ---- locks.c ---- */
void locks_init(struct store *store);
void locks_deinit(struct store *store);
void locks__release(struct txn *txn, unsigned depth); /* taken at that depth or deeper */
/* Does `holder` use the table so that a gentle lock in `mode` waits for it? EXCLUSIVE also
 * waits for readers in REPEATABLE READ. Under table_locks.mu; any thread. */
bool locks__holds_up(const struct txn *holder, struct object_id table,
                     enum table_lock_mode mode);
void locks__move_up(struct txn *txn, unsigned depth); /* RELEASE SAVEPOINT */
/* 40P01 when `txn`, about to sleep, would close a cycle of sleepers; else it is one from here
 * on, until it clears `sleeps`. Takes the three mutexes. */
MUST_CHECK enum status deadlock_check(struct txn *txn, struct diag *diag);
/* Names the reason why a sleep ended: 57014 or 55P03; STATUS_OK for woken. */
MUST_CHECK enum status txn__woken(struct txn *txn, enum status status, struct diag *diag);
/* Sleeps until `owner` (alive, found under txns.mu, which is held and given up) ended or the
 * sleeper is woken otherwise. */
MUST_CHECK enum status txn__sleep_until_end(struct txn *txn, struct txn *owner,
                                            int64_t deadline_ns, struct diag *diag);

/* Does REPEATABLE READ read the newest generation of a table or index? So it does if the table
 * is newer than the snapshot (`is_missing`), or after txn_leave_replaced_rows(). */
bool txn__reads_newest(struct txn *txn, struct object_id id, bool is_missing);
