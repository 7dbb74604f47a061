/* store_shared.h: the state that the parts of a store share.
 *
 * Lock order: table_locks.mu, the parts of row_locks, txns.mu, a shelf, a part of the numbers,
 * sequences, objects.mu, gate, page latches, state_mu. No mutex is held while waiting for the
 * gate; state_mu is a leaf.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/store.h"
#include "storage/txn/catalog_keys.h"
#include "storage/txn/gtids.h"
#include "storage/txn/locks/lock_table.h"
#include "storage/txn/objects/object_table.h"
#include "storage/txn/part_copies.h"
#include "storage/txn/parts.h"
#include "storage/txn/txn_table.h"
#include "storage/txn/xids.h"

struct apply_scratch;
struct past;

#define VACUUM_PERCENT_AT_FIRST 20u
#define INDEX_PAGES_AT_ONCE 64u           /* a few milliseconds */
#define XIDS_KEPT_MAX ((uint64_t)8 << 20) /* 64 MiB of outcomes */

/* Named snapshots: storage/snapshot/. */
struct snapshots {
    _Atomic(uint64_t) hold_csn; /* of the oldest that awaits a pin; 0: none. Under objects.mu */
    struct mutex mu;            /* SNAPSHOTS */
    struct list pasts;          /* guarded by mu: those that are open for reading */
    struct past *self;          /* of a store that shows a snapshot; else NULL */
};

#define STORE_PATH_BYTES 1024u

#define REDEFINED_SLOTS 4096

struct store {
    struct env *env;
    struct pages *pages;
    struct store_options options;

    struct xids xids;
    struct objects objects;
    struct txns txns;
    struct snapshots snapshots;
    struct lock_table table_locks, row_locks[ROW_LOCK_PARTS];
    /* tables that someone wants or holds in a strong mode, by hash: weak lockers look first */
    _Atomic(uint32_t) strong[STRONG_COUNTERS];
    _Atomic(uint64_t) strong_ended; /* rises when somebody lets such a lock go */
    struct mutex sequences_mu;      /* SEQUENCES: ranges and marks of all sequences */
    uint64_t last_cache_key;        /* under sequences_mu: txn/sequence_cache.h */
    uint64_t deadlock_walks;        /* under locks__freeze() */

    _Atomic(uint64_t) visible_csn; /* published last (rule 6); pairs with txn_take_snapshot */
    _Atomic(uint64_t) catalog_csn; /* published just before it; see sql/session/transaction.c */
    _Atomic(uint64_t) telling_csn; /* of a commit whose messages are being passed on; or 0 */
    _Atomic(uint64_t) writer_term; /* 0: writers are refused (rules 3 and 5) */
    _Atomic(bool) damaged;
    _Atomic(int64_t) applied_commit_time_us;

    _Atomic(const struct defining_column *) defining_columns; /* store_redefined.c */
    _Atomic(const uint32_t *) relation_catalogs;
    _Atomic(uint64_t) common_catalog_csn, foreign_catalog_csn; /* published before it */
    _Atomic(uint64_t) catalog_key_csns[CATALOG_KEY_SLOTS];     /* these, too */
    _Atomic(uint64_t) redefined_csns[REDEFINED_SLOTS];
    _Atomic(uint64_t) upkeep_marks[REDEFINED_SLOTS], last_upkeep_mark;

    struct mutex state_mu; /* LEAF: what moves together at the end of an entry */
    /* guarded by state_mu; written by apply */
    uint64_t applied_index, applied_term;
    uint64_t
        former_term; /* applied_term before its last change; 0: that was before the start */
    uint64_t newest_term; /* of the entry being applied: admits no writers of an older one */
    struct hash128 hash;
    struct gtids gtids;
    struct parts parts;
    struct part_copies part_copies; /* guarded by state_mu; written by the checkpoint */

    _Atomic(uint64_t) checkpoint_index; /* of the newest durable root */
    _Atomic(uint64_t) checkpoint_needs; /* oldest log index that root needs (parts); 0: none */
    _Atomic(bool) checkpoint_running;
    uint64_t cut_index, cut_needs; /* of the checkpoint in flight */
    uint64_t xids_kept_max;        /* tables with older xids ask for a vacuum */
    struct {                       /* the checkpoint's: see store__forget_xids() */
        uint64_t oldest;           /* 0: nothing proposed */
        uint64_t after;            /* CSN that every snapshot must have passed */
    } xid_cut;
    _Atomic(unsigned) vacuum_percent; /* store_set_vacuum_threshold() */
    _Atomic(uint64_t) no_vacuum_mark; /* when no table asked for one: vacuum/needs.c */
    _Atomic(unsigned) quiet_call_count;
    struct gtids_image gtids_image; /* the checkpoint's */

    /* index_fill.c */
    _Atomic(bool) builds_wanted;     /* there is an index to fill */
    _Atomic(uint64_t) index_changes; /* rises when an index may or must not be read any more */
    uint32_t index_pages_at_once;    /* of tables whose indexes apply fills itself */
    struct temp_files temp_files;    /* also where index builds sort */
    struct core_pool *core_pool;     /* NULL: none; see store_workers.h */
    size_t sort_bytes;               /* in memory before that; 0: as much as is usual */

    store_propose_fn propose;
    void *propose_arg;
    store_receive_fn receive;
    void *receive_arg;
    struct apply_scratch *apply;     /* store_apply.c: buffers kept between entries */
    _Atomic(uint64_t) room_bytes;    /* see store_room.h; 0: no limit was set */
    _Atomic(bool) checkpoint_failed; /* the last one that was not cancelled */
};

/* ---- snapshot.c ---- */
/* Everything at or below this CSN is the past of every snapshot: versions that ended there can
 * go (rule 7). */
struct csn store_horizon(struct store *store);
/* The same or an older one: it walks the transactions about once for each visible CSN. */
struct csn store_recent_horizon(struct store *store);
/* The last result of store_recent_horizon(), without a walk; 0 before its first call. */
struct csn store_last_horizon(struct store *store);

/* ---- store_apply.c ---- */
/* Latches the node as damaged: divergence, corruption. */
enum status store_damage(struct store *store, enum status status, struct diag *diag);

/* ---- store_state.c ---- */
/* 57P03 in a store that was opened for a repair. */
MUST_CHECK enum status store__refuse_under_repair(const struct store *store, struct diag *diag);

/* ---- store_open.c ---- */
/* store_checkpoint() without that refusal; no other one runs. */
MUST_CHECK enum status
store__checkpoint(struct store *store, struct checkpoint_result *result_out, struct diag *diag);
/* A store that only reads a pinned root of `present`. Both that store and the pin must outlive
 * it. */
MUST_CHECK enum status store__open_pinned(struct store *present, uint64_t pin_id,
                                          struct store **store_out, struct diag *diag);

/* ---- xid_horizon.c ---- */
/* Cuts the table of xids where no page and no reader can need it. Before each checkpoint. */
void store__forget_xids(struct store *store);

/* ---- redo.c ---- */
/* Ships redo as TXN_PART entries when it has grown large. Outside the gate, no latch held; call
 * it after each change. Cheap when there is nothing to do. */
MUST_CHECK enum status txn_ship_if_large(struct txn *txn, struct diag *diag);

/* ---- store_room.c ---- */
/* 53100 while growth is refused. */
MUST_CHECK enum status store__check_growth(struct store *store, struct diag *diag);

struct generation;
/* Apply has inserted or updated a row of a catalog table. `old` is empty for an insert. */
bool store__is_common_catalog(struct store *store, uint32_t table);
void store__note_catalog_row(struct store *store, const struct generation *table,
                             struct slice tuple, struct slice old);
