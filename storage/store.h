/* store.h: one node's durable state, whole: pages, transactions, tables; and how the log drives
 * it.
 *
 * Promises: store_apply() is a pure function of (state, entry), idempotent, and moves the
 * applied index in the same step as everything else (rule 6). After a crash store_open() shows
 *           the newest checkpoint; the log is replayed after applied_index. Equal applied index
 *           means equal state hash on every node.
 * Owns:     data/pages and data/meta of the node.  Borrows: env.
 * Thread:   store_apply() on apply only; sessions use txn.h, table.h, locks.h; the rest any.
 * Fails:    STATUS_CORRUPT from apply is divergence: the node stops serving.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "storage/heap/table.h"
#include "storage/page/pages.h"
#include "storage/temp/temp_files.h"
#include "storage/txn/txn.h"

struct store;

struct store_options {
    struct env *env;
    const char *dir; /* the data directory */
    uint32_t page_size, pool_pages;
    uint64_t log_segment_bytes; /* for the reserve of the volume; 0: it has none */
    uint64_t origin;            /* Raft id of this node */
    uint64_t incarnation;       /* durable, new at each start */
    /* Reads the entry at `index` for parts of large transactions. Borrowed context. */
    enum status (*read_entry)(void *arg, uint64_t index, struct buf *bytes_out, struct diag *);
    enum status (*log_durable)(void *arg, uint64_t index,
                               struct diag *); /* rule 10; may wait */
    void *log_arg;
    /* The store is damaged from now on; may be NULL. Once or twice, any thread. */
    void (*on_damage)(void *arg, const struct diag *diag);
    void *damage_arg;
    /* Of indexes that compute their keys; NULL: such indexes cannot be had here. */
    const struct key_program_ops *key_programs;
    bool for_repair; /* see repair/repair.h */
};

MUST_CHECK enum status store_open(const struct store_options *options, struct store **store_out,
                                  struct diag *diag);
/* Running transactions must have ended. Takes store. */
void store_close(struct store *store);

/* ---- driven by the log (apply thread) ---- */
/* Applies entry `index` = applied + 1. `bytes` is an envelope (proto/entry.h), or empty for the
 * consensus core's own entries. Calls the done functions of this node's transactions. */
MUST_CHECK enum status store_apply(struct store *store, uint64_t index, uint64_t term,
                                   struct slice bytes, struct diag *diag);
/* Before these entries are applied, in this order: asks the disk for pages that the first of
 * them will need. Returns how many entries that covered, at least one. It may also apply
 * their rows, which stay invisible until each entry has its turn. */
unsigned store_prefetch(struct store *store, const struct slice *entries, unsigned count);
uint64_t store_applied_index(struct store *store);
/* The same, but a commit that is visible counts only once the receiver has had its messages. */
uint64_t store_told_index(struct store *store);
uint64_t store_visible_csn(struct store *store); /* a snapshot taken now would have it */
uint64_t store_applied_term(struct store *store);
/* The applied entries are of `term`, or of the one that directly follows it in the log. */
bool store_is_at_most_one_term_past(struct store *store, uint64_t term);
int64_t
store_applied_commit_time_us(struct store *store); /* of the newest applied transaction */
/* Called with the store still consistent after each applied entry; for replies and views. */

/* ---- leadership ---- */
/* This node leads `term` and its TERM_START is applied: admits writers of that term (rule 5).
 */
void store_admit_writers(struct store *store, uint64_t term);
/* No longer: running transactions of the term get 40001 at their next step; submitted ones wait
 * for the log. */
void store_refuse_writers(struct store *store);
uint64_t store_writer_term(struct store *store); /* 0: refused */
/* Are so many rows locked that a commit may take more than milliseconds, to release its own
 * locks or to wait until another transaction has? Any thread. */
bool store_has_many_locks(struct store *store);

/* ---- in doubt ---- */
enum txn_outcome { OUTCOME_UNKNOWN, OUTCOME_IN_PROGRESS, OUTCOME_COMMITTED, OUTCOME_ABORTED };
enum txn_outcome store_txn_outcome(struct store *store, struct gtid gtid);
/* The same by a transaction id, on the primary. 22023 for an id that has not been given yet. */
MUST_CHECK enum status store_id_outcome(struct store *store, uint64_t id,
                                        enum txn_outcome *outcome_out, struct diag *diag);

/* ---- messages of transactions: txn_add_message() ---- */
/* Apply thread: the entry at `csn` is visible, and no session has heard of its commits yet.
 * `messages` are its messages in their order, each as by buf_bytes(). */
typedef void (*store_receive_fn)(void *arg, struct csn csn, struct slice messages);
/* Only while no entry is applied. NULL: messages are dropped. */
void store_set_receiver(struct store *store, store_receive_fn receive, void *arg);

/* ---- sequences: a value reaches a client only after its range's entry is committed ---- */
/* Proposes an entry and returns when it is applied here; set by node. Without a waiter it
 * returns at once, from any thread, and nobody hears of the entry's fate. */
typedef enum status (*store_propose_fn)(void *arg, enum entry_kind kind, struct slice payload,
                                        struct waiter *waiter, struct diag *diag);
void store_set_propose(struct store *store, store_propose_fn propose, void *arg);
struct sequence_definition {
    int64_t start, increment, min, max;
    bool cycle;
    int64_t cache; /* values reserved by one entry, >= 1; at least 32 are taken anyway */
};
MUST_CHECK enum status sequence_create(struct txn *txn, struct object_id sequence,
                                       const struct sequence_definition *definition,
                                       struct diag *diag);
MUST_CHECK enum status sequence_next(struct txn *txn, struct object_id sequence,
                                     int64_t *value_out, struct diag *diag);
MUST_CHECK enum status sequence_set(struct txn *txn, struct object_id sequence, int64_t value,
                                    bool is_called, struct diag *diag);
/* Begins anew at its start, for all others once the transaction commits (sequence_set() does
 * not wait for that and is not undone). Waits for those who have drawn from it. */
MUST_CHECK enum status sequence_restart(struct txn *txn, struct object_id sequence,
                                        struct diag *diag);
MUST_CHECK enum status sequence_describe(struct txn *txn, struct object_id sequence,
                                         struct sequence_definition *definition_out,
                                         struct diag *diag);
/* last_value and is_called as PostgreSQL shows them. */
MUST_CHECK enum status sequence_read(struct txn *txn, struct object_id sequence,
                                     int64_t *last_value_out, bool *is_called_out,
                                     struct diag *diag);
/* Cluster-wide object ids for the catalog: like sequence_next on a built-in sequence. */
MUST_CHECK enum status object_id_next(struct txn *txn, struct object_id *id_out,
                                      struct diag *diag);
/* For objects of one session. Costs no log. */
struct object_id object_id_temporary(struct store *store);
/* Their session is over: temporary tables, indexes and sequences that nobody reads any more.
 * Needs no transaction, and no leadership. Those that are gone already are fine. */
void store_forget_temporary(struct store *store, const struct object_id *objects, size_t count);
/* Frees dropped and truncated objects that no snapshot needs. Vacuum and checkpoints do it,
 * too, but temporary tables cause neither. */
void store_free_dropped(struct store *store);
bool store_keeps_dropped(struct store *store); /* some are not freed yet */

/* ---- upkeep ---- */
/* Tells the spaces of committed SET TABLESPACE, so that pages_move_strays() finds them. */
void store_place_objects(struct store *store);
MUST_CHECK enum status
store_checkpoint(struct store *store, struct checkpoint_result *result_out, struct diag *diag);
/* The newest durable root's applied index: log up to it may go (minus retention). */
uint64_t store_checkpoint_index(struct store *store);
/* The oldest log entry that the newest durable root still needs, besides those after its index:
 * the oldest part of a transaction that was running then. 0: none. */
uint64_t store_checkpoint_needs(struct store *store);
struct vacuum_result {
    uint64_t pages_scanned, versions_removed, index_entries_removed, rows_live;
};
MUST_CHECK enum status store_vacuum(struct store *store, struct object_id table,
                                    struct waiter *waiter, struct vacuum_result *result_out,
                                    struct diag *diag);
/* The same without waiting. STATUS_CONFLICT: another vacuum or the fill of an index has the
 * table, and nothing was done. */
MUST_CHECK enum status store_vacuum_if_free(struct store *store, struct object_id table,
                                            struct waiter *waiter,
                                            struct vacuum_result *result_out,
                                            struct diag *diag);
/* The share of dead rows among live and dead ones at which a table asks for a vacuum, 20 at
 * first. 0: only old xids make it ask. Any thread. */
void store_set_vacuum_threshold(struct store *store, unsigned percent);
/* Tables that ask for a vacuum, by their dead versions or their old xids, the neediest first;
 * for the background worker. */
unsigned store_vacuum_candidates(struct store *store, struct object_id *tables_out,
                                 unsigned capacity);

/* Indexes of large tables that the log brought are filled beside apply (rule 8). Wanted: there
 * are such; fill: builds them all, one after the other; returns early with an error (a full
 * disk: try again later) or 57014 when `waiter` is cancelled. One thread at a time. */
bool store_fill_wanted(struct store *store);
bool store_has_unfilled_index(struct store *store); /* also while it is being filled */
MUST_CHECK enum status store_fill_indexes(struct store *store, struct waiter *waiter,
                                          struct diag *diag);
/* Builds this node's tree of the index anew from the table's rows, beside readers, writers and
 * apply. An invalid index becomes usable. The log is not involved; the old tree is freed after
 * the next entry. STATUS_NOT_FOUND: the index was dropped or replaced, and the diag is left
 * alone. Any thread that may block. */
MUST_CHECK enum status store_rebuild_index(struct store *store, struct object_id index,
                                           struct waiter *waiter, struct diag *diag);
/* A generation of an index with a key program. */
struct computed_index {
    struct object_id index, table;
    struct csn created;
    enum index_staleness staleness; /* as far as the program alone tells */
};
/* Appends a struct computed_index for each that a new snapshot sees, but not for those of
 * temporary tables. */
void store_computed_indexes(struct store *store, struct buf *out);
/* Appends the struct object_id of the table for each unique index whose key program has these
 * bytes, whichever transactions see that index. */
void store_find_key_programs(struct store *store, struct slice part, struct buf *tables_out);
/* Waits until the index is no longer being filled. XX002 if it is invalid here;
 * STATUS_NOT_FOUND as above. */
MUST_CHECK enum status store_await_index(struct store *store, struct object_id index,
                                         struct waiter *waiter, struct diag *diag);
/* Rises whenever an index becomes usable or ceases to be: plans look again. A load. */
uint64_t store_index_changes(struct store *store);

/* Tables with ids below this are catalogs: a change to one moves store_catalog_csn(). */
#define CATALOG_OBJECT_ID_END 16384
/* ---- observers ---- */
/* CSN of the newest transaction that changed a catalog table or an object. It is published just
 * before that transaction becomes visible: definitions loaded by a snapshot at or above it, and
 * taken before it was read, are still good. A load. */
uint64_t store_catalog_csn(struct store *store);
/* `tables` is constant and ends with 0. All other catalog tables are the common ones. */
void store_set_relation_catalogs(struct store *store, const uint32_t *tables);
/* As store_catalog_csn(), for the common catalog tables and the cluster's version. */
uint64_t store_common_catalog_csn(struct store *store);
/* The same for the changes that no transaction of this run has made row by row: those of other
 * nodes, and replaced catalog tables. */
uint64_t store_foreign_catalog_csn(struct store *store);
/* A column of a catalog table that names the object which its row helps to define. */
#define DEFINING_COLUMN_NO_MAX 15
struct defining_column {
    uint32_t table; /* 0 ends a list */
    unsigned column_no;
    uint32_t index;    /* it begins with that column; 0: there is none */
    bool is_rewritten; /* the row may be written again as it is, which changes nothing */
    bool concerns_all; /* a change counts for the object 0 */
};
/* From now on apply notes the objects whose rows other nodes write. `columns` is constant. */
void store_watch_definitions(struct store *store, const struct defining_column *columns);
/* A transaction that has changed the object is about to commit. */
void store_note_redefined(struct store *store, uint32_t id);
/* Snapshots below this CSN lack a noted change of the object, or of one with its hash. */
uint64_t store_redefined_csn(struct store *store, uint32_t id);
/* VACUUM and REINDEX CONCURRENTLY commit nothing, so marks order them. Marks grow with the
 * visible CSN, so those of two nodes can be compared. With `needs_commit`, nothing is noted
 * unless there has been a commit since the table's last mark. */
void store_note_upkeep(struct store *store, struct object_id table, bool needs_commit);
/* The last mark of the table, or of one with its hash; 0: none. */
uint64_t store_upkeep_mark(struct store *store, struct object_id table);
uint64_t store_present_mark(struct store *store); /* later upkeep gets a higher one */
/* Sum over all tables at the applied index; both taken in one step. */
void store_state_hash(struct store *store, uint64_t *index_out, struct hash128 *hash_out);
/* The same of a pinned root (page/pins.h), with the time of its newest commit. */
MUST_CHECK enum status store_pinned_state(struct store *store, uint64_t pin_id,
                                          struct hash128 *hash_out, int64_t *commit_time_us_out,
                                          struct diag *diag);
void store_stats(struct store *store, struct pages_stats *stats_out);
/* Of all committed tables and indexes, also of pages that are only in memory so far. */
struct store_sizes {
    uint64_t table_bytes, index_bytes;
};
struct store_sizes store_sizes(struct store *store);
bool store_damaged(struct store *store);
bool store_is_under_repair(const struct store *store); /* as it was opened */
/* What a space holds, and so who could replace a page of it. */
enum space_use {
    SPACE_UNUSED,
    SPACE_DERIVED,  /* an index, row map or map of free space: this node */
    SPACE_OF_ROWS,  /* a heap: another node */
    SPACE_OF_STORE, /* outcomes of transactions, or a byte string of the root: nobody */
};
enum space_use store_space_use(struct store *store, struct space_id space);
/* Room for what a statement cannot keep in memory. */
struct temp_files *store_temp_files(struct store *store);
/* For pinned roots: page/pins.h, page/pages_copy.h. */
struct pages *store_pages(struct store *store);
bool store_check(struct store *store, bool deep, struct diag *diag);
