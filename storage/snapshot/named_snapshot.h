/* named_snapshot.h: what CREATE SNAPSHOT makes: the store at one position of the log, by name.
 *
 * Promises: a named snapshot is a storage object, so every node lists the same ones, with the
 *           same positions and state hashes. Its position is the commit that created it. A node
 *           that applies this commit keeps the snapshot's pages from then on, also through a
 *           crash. Creating one writes no page and makes nobody wait.
 * Does not: copy those pages to a node that got a later checkpoint in place of the log.
 * Thread:   a session's, unless a function says otherwise.
 * Fails:    42704 no such snapshot, 42710 the name is taken, 55000 this node lacks the pages.
 * See:      README.md, ADR 0069.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "storage/store.h"

#define SNAPSHOT_NAME_BYTES 64u /* with the terminating zero */

struct named_snapshot {
    struct object_id id;
    char name[SNAPSHOT_NAME_BYTES];
    int64_t created_us;  /* the primary's wall clock */
    uint64_t position;   /* 0: its transaction has not committed */
    struct hash128 hash; /* of the state there; zero: this node was under repair then */
    bool is_new;         /* it awaited a checkpoint when it was looked up */
};

/* ---- the list, as the transaction sees it ---- */
/* Until the transaction ends, others wait to create, drop or restore a snapshot. Call it before
 * named_snapshot_create() and named_snapshot_drop(). */
MUST_CHECK enum status named_snapshots_lock(struct txn *txn, struct diag *diag);
/* The oldest first. */
struct named_snapshot *named_snapshots_list(struct txn *txn, struct arena *arena,
                                            unsigned *count_out);
/* Sees all that is committed by now, whatever the transaction's isolation level is. */
MUST_CHECK enum status named_snapshot_find(struct txn *txn, const char *name,
                                           struct named_snapshot *snapshot_out,
                                           struct diag *diag);
MUST_CHECK enum status named_snapshot_create(struct txn *txn, const char *name,
                                             struct diag *diag);
MUST_CHECK enum status named_snapshot_drop(struct txn *txn, const char *name,
                                           struct diag *diag);

/* ---- the pages on this node; any thread ---- */
/* Its creation is committed, and its drop is not. */
bool named_snapshot_exists(struct store *store, struct object_id id);
/* A new snapshot holds vacuum back, and cannot be read, until a checkpoint has pinned it. */
bool named_snapshots_await_checkpoint(struct store *store);
struct held_snapshot {
    struct object_id id;
    uint64_t bytes; /* of pages that no newer root needs */
};
/* Appends a `struct held_snapshot` for each one whose pages are here. Does not wait. */
void named_snapshots_held(struct store *store, struct buf *held_out);
/* Releases the pins of dropped snapshots, and the memory of those that nobody has read lately.
 * One thread calls it about every second. */
void named_snapshots_tidy(struct store *store);

/* ---- reading ---- */
/* A read-only transaction for table.h that sees the snapshot's state. It stays good when the
 * snapshot is dropped. Borrows the waiter of `present`. */
MUST_CHECK enum status named_snapshot_begin(struct txn *present,
                                            const struct named_snapshot *snapshot,
                                            struct txn **past_out, struct diag *diag);
void named_snapshot_end(struct txn *past); /* takes past; NULL is fine */

/* ---- restoring ---- */
struct restore_counts {
    uint64_t tables_written, tables_dropped, rows; /* without catalogs */
};
/* Changes all tables and indexes to what `past` sees, as ordinary effects of `txn`: at its
 * commit the state hash is `hash`. No sequence moves back, and the list of snapshots stays.
 * `txn` is the only writer (txn_shut_out_writers()), and has a snapshot from after that.
 * XX001, with nothing changed, if the rows of `past` do not add up to `hash`. */
MUST_CHECK enum status named_snapshot_restore(struct txn *txn, struct txn *past,
                                              struct hash128 hash,
                                              struct restore_counts *counts_out,
                                              struct diag *diag);
