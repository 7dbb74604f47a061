/* objects.h: the directory of storage objects: object id -> generations -> spaces.
 *
 * Promises: a snapshot finds the generation of its time; a writer and apply find the newest
 *           that is neither aborted nor dropped. What a transaction created or dropped takes
 *           effect with its xid, and is undone with it (savepoints too). The spaces of a
 *           generation go when no snapshot can need them (objects_collect).
 * Picture:
 *
 *   object 4711 -> generation (dropped by TRUNCATE) -> body: heap, row map, hash, row ids
 *               -> generation (current)             -> body
 *               -> generation after ALTER shares the body of its predecessor
 *
 * Owns:     generations and bodies; a pointer to one is good while the caller's snapshot is
 *           announced, or while generation_pin() holds it.
 * Thread:   any; making, dropping and collecting only inside the gate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "base/list.h"
#include "storage/heap/table.h"
#include "storage/heap/table_apply.h"

#include <stdatomic.h>

/* Numbers are stored. */
enum object_kind {
    OBJECT_TABLE = 1,
    OBJECT_INDEX = 2,
    OBJECT_SEQUENCE = 3,
    OBJECT_SNAPSHOT = 4
};

static inline bool
object_kind_has_pages(enum object_kind kind)
{
    return kind == OBJECT_TABLE || kind == OBJECT_INDEX;
}

/* Of an index on this node; rule 8. Saved as flags (objects.c). */
enum index_state {
    INDEX_COMPLETE,
    INDEX_BUILDING, /* kept up by writers, filled beside them, not read yet */
    INDEX_INVALID,  /* could not be had here (rule 9): not kept up, not read, to be rebuilt */
};

struct sequence_state; /* sequences.c */

/* What generations share when only the definition changed: the pages and what sums them up. */
struct body {
    enum object_kind kind;
    bool is_catalog;            /* a change to it moves store_catalog_csn() */
    bool is_temporary;          /* no log, no hash and no checkpoint has it */
    bool follows_truncation;    /* tables: table_truncate() made it; not saved */
    bool lacks_rows;            /* only during a repair: apply may miss its targets */
    uint32_t table;             /* its own id, or that of the table of an index */
    unsigned reference_count;   /* generations; under the directory's mutex */
    uint32_t tablespace;        /* that its spaces were told; under the same mutex */
    struct space_id heap;       /* a table's versions, or an index's tree */
    struct space_id row_map;    /* tables only */
    struct space_id free_map;   /* tables only: heap/free_space.h */
    _Atomic(uint64_t) next_row; /* tables: the row id to give out next, from 1 */
    _Atomic(int64_t) live_rows; /* rows of committed transactions, moved at commit */
    _Atomic(int64_t) dead_rows; /* estimate; the heap and vacuum keep it */
    /* What running transactions will add to live_rows, or else leave dead. An estimate. */
    _Atomic(int64_t) pending_rows;
    _Atomic(uint64_t) writer_count; /* rises with each commit or rollback of a write */
    /* temporary tables: one more than the last xid of the last commit that wrote the table */
    _Atomic(uint64_t) committed_xid_end;
    /* tables: commits up to this CSN are visible here to every snapshot; not saved */
    _Atomic(uint64_t) frozen_csn;
    /* tables: the transaction of this xid sees what it wrote here before this command through
     * every snapshot; set before others can reach the body, and not saved */
    struct xid frozen_by;
    uint32_t frozen_command;
    uint64_t first_xid; /* the next xid when the body was created or loaded */
    /* tables: versions name xids below this by their CSN only; raised by vacuum */
    _Atomic(uint64_t) oldest_xid;
    _Atomic(uint64_t) vacuumed_at; /* the next xid when a vacuum last began */
    _Atomic(uint64_t) vacuumed_to; /* its horizon */
    _Atomic(int64_t) dead_left;    /* dead rows that it had to leave */
    /* At least so many of those were ended by this xid, which was running. */
    _Atomic(int64_t) open_left;
    _Atomic(uint64_t) open_xid;
    /* pages last changed before this epoch hold only versions that every snapshot sees */
    _Atomic(uint64_t) changed_since;
    _Atomic(uint32_t) last_leaf; /* indexes: see struct btree */
    struct hash128 hash;         /* under store.state_mu: sum over the live rows */
    struct sequence_state *sequence;
    struct { /* of a named snapshot, under the directory's mutex: snapshot/pinning.c */
        struct hash128 hash;
        bool awaits_pin;
    } snapshot;
    struct table_memory *memory; /* tables: what the heap keeps beside the pages */
    /* tables: the heap of their long values' pieces; NULL: there was none yet. Set once. */
    _Atomic(struct body *) pieces;
};

struct generation {
    struct object_id id, table; /* table: of an index; else the same as id */
    enum object_kind kind;
    struct body *body;
    struct generation *older;
    struct xid created_by, dropped_by;   /* 0: settled, see the CSNs; changed under the mutex */
    struct csn created_csn, dropped_csn; /* dropped 0: alive */
    uint32_t created_command;            /* of the transaction `created_by`; 0 in apply */
    bool created_aborted;
    _Atomic(int) index_state; /* enum index_state */
    _Atomic(unsigned) pin_count;
    struct slice definition;            /* owned */
    struct table_definition *table_def; /* tables */
    struct index_definition *index_def; /* indexes */
};

/* Of an index: objects_swap_trees() may change it at any moment. */
static inline struct space_id
body_tree(const struct body *body)
{
    return (struct space_id){__atomic_load_n(&body->heap.v, __ATOMIC_SEQ_CST)};
}

static inline struct body *
body_pieces(const struct body *body)
{
    return atomic_load_explicit(&body->pieces, memory_order_acquire);
}
/* Of a table: its rows, or the pieces of its long values. */
static inline bool
body_lacks_rows(const struct body *body)
{
    return body->lacks_rows || (body_pieces(body) != NULL && body_pieces(body)->lacks_rows);
}
/* Whether table_freeze_own_rows() shows the transaction a version that its snapshot is too old
 * for. `command` has written the version. */
bool body_froze_own_row(const struct body *body, const struct txn *txn, uint32_t command);
/* For a row whose id comes from the log. Call it before the row is written: a checkpoint may
 * come at any step. */
void body_raise_row_mark(struct body *body, struct row_id row);
static inline void
body_add_pending(struct body *body, int64_t rows)
{
    if (rows != 0) {
        atomic_fetch_add_explicit(&body->pending_rows, rows, memory_order_relaxed);
    }
}
/* The transaction that added these pending rows has ended. */
void body_settle_pending(struct body *body, int64_t rows, bool committed);
static inline uint32_t
generation_tablespace(const struct generation *generation)
{
    return generation->kind == OBJECT_TABLE   ? generation->table_def->tablespace
           : generation->kind == OBJECT_INDEX ? generation->index_def->tablespace
                                              : 0;
}
/* Its pages belong in that tablespace from now on. Under the directory's mutex. */
void body_place(struct store *store, struct body *body, uint32_t tablespace);
/* Makes it if need be. Outside the gate. */
struct body *body_make_pieces(struct store *store, struct body *body);

/* A table and its indexes at one look. */
struct table_view {
    struct generation *table;
    unsigned index_count;
    struct generation **indexes;
};

/* As the transaction's snapshot sees it; NULL: there is none. The view is the transaction's own
 * and good until its next objects_*() call; the generations live longer (above). Cheap: cached
 * until the directory changes. */
const struct table_view *objects_table_read(struct txn *txn, struct object_id table);
/* What a writer changes: the newest; all its indexes that must be kept up, also those this
 * transaction just made. Inside the gate or under a table lock. */
const struct table_view *objects_table_write(struct txn *txn, struct object_id table);
struct generation *objects_index_read(struct txn *txn, struct object_id index);
/* Whether a command of the transaction that its snapshot does not show has built this index. It
 * lacks the versions that only the snapshot sees. */
bool objects_filled_later(struct txn *txn, const struct generation *index);
/* For apply: what the log says at this point, with what `xid` itself made. */
const struct table_view *objects_table_apply(struct store *store, struct xid xid,
                                             struct object_id table);
/* For vacuum, verify and sizes: the newest committed generation, pinned (generation_unpin), or
 * NULL. Indexes of a table come with objects_pin_indexes. */
struct generation *objects_pin(struct store *store, struct object_id object);
/* The newest committed generations of the table's indexes, pinned; the caller frees the array.
 * They belong to a generation of the table that objects_pin() gives before and after. */
struct generation **objects_pin_indexes(struct store *store, struct object_id table,
                                        unsigned *count_out);
void generation_unpin(struct generation *generation);
/* Did a committed transaction drop it? */
bool objects_is_dropped(struct store *store, const struct generation *generation);
/* Ids of all tables that have a committed generation; the caller frees the array. */
struct object_id *objects_tables(struct store *store, unsigned *count_out);

/* ---- making and dropping: inside the gate ----
 * `txn` is NULL at apply; then `xid` is the apply xid. With a txn, xid comes from
 * txn_write_xid(). Spaces are made (empty); trees and heaps are the caller's to fill. Logging
 * the effect is the caller's too (txn_log_effect). */
/* CREATE: a table; its definition bytes as in the effect. */
MUST_CHECK enum status objects_create_table(struct store *store, struct txn *txn,
                                            struct xid xid, struct object_id table,
                                            struct slice definition, struct generation **out,
                                            struct diag *diag);
/* TRUNCATE and REWRITE: a new body for the table and for each of its indexes. */
MUST_CHECK enum status objects_replace_table(struct store *store, struct txn *txn,
                                             struct xid xid, struct object_id table,
                                             bool is_truncation, struct diag *diag);
/* ALTER: a new definition over the same body. An index changes only its tablespace. */
MUST_CHECK enum status objects_alter(struct store *store, struct txn *txn, struct xid xid,
                                     struct object_id id, struct slice definition,
                                     struct diag *diag);
MUST_CHECK enum status objects_create_index(struct store *store, struct txn *txn,
                                            struct xid xid, struct slice definition,
                                            struct generation **out, struct diag *diag);
/* A table takes its indexes along. Dropping what is dropped already by this transaction: OK. */
MUST_CHECK enum status objects_drop(struct store *store, struct txn *txn, struct xid xid,
                                    struct object_id object, struct diag *diag);
/* Rows that the transaction has inserted into `body`, less those that it has deleted. */
int64_t txn_added_rows(const struct txn *txn, const struct body *body);

/* ---- spares.c: a second tree for an index, on this node alone ---- */
/* Makes a generation with an empty tree, pinned, that no view shows. It counts as aborted, so
 * it is freed once it is unpinned, and after a crash. Outside the gate. */
struct generation *objects_make_spare(struct store *store, struct generation *index);
/* The two exchange their trees. The spare keeps the old one until every snapshot is newer than
 * this moment. Inside the gate, under the directory's mutex. */
void objects_swap_trees(struct store *store, struct generation *index,
                        struct generation *spare);

/* Nobody will need the generation some day. Under the directory's mutex. */
void objects_note_garbage(struct store *store, const struct generation *generation);
/* Frees the generations (and spaces) that nobody can need: aborted, or dropped at or below the
 * horizon, and not pinned. Enters the gate itself. */
void objects_collect(struct store *store);

static inline enum index_state
generation_index_state(const struct generation *index)
{
    return (enum index_state)atomic_load_explicit(&index->index_state, memory_order_acquire);
}

static inline void
generation_pin(struct generation *generation)
{
    atomic_fetch_add(&generation->pin_count, 1);
}
