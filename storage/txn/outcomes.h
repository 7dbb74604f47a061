/* outcomes.h: what became of a transaction id (txn_id.h), and a snapshot in terms of such ids.
 *
 * Promises: a logged commit is known on every later primary for as long as gtids.h keeps it,
 *           because the number of a gtid is its transaction's rank. A commit without a log
 *           entry changed nothing that lasts, and only its own process knows of it.
 *           The rank of a savepoint that was not rolled back shares its transaction's outcome.
 * Thread:   the transaction's session, unless a function says otherwise.
 * Fails:    with STATUS_NOT_LEADER on a replica, which does not know who is running.
 * See:      store_id_outcome() in store.h, which is computed here.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "proto/entry.h"
#include "storage/txn/txn.h"

/* Ids below `end` have ended, except those of `running`. */
struct id_snapshot {
    uint64_t first,
        end; /* `first` is the lowest id that had not ended; it may be the own one */
    size_t running_count;
    uint64_t *running; /* ascending, without the own id and those of savepoints */
};

/* What the transaction looks through now. 72000 after too many later commits. */
MUST_CHECK enum status txn_id_snapshot(struct txn *txn, struct arena *arena,
                                       struct id_snapshot *snapshot_out, struct diag *diag);
/* How many ids lie between one with these low bits and the transaction's own, or the next that
 * this node knows of if it has none. Works on a replica too. */
int32_t txn_id_age(struct txn *txn, uint32_t low);
/* To be called before a transaction without redo ends by COMMIT. */
void txn_note_unlogged_commit(struct txn *txn);

/* ---- for storage/ ---- */
struct outcomes *outcomes_new(void);
void outcomes_delete(struct outcomes *outcomes);
/* Apply, under state_mu. */
void outcomes_note_commit(struct store *store, const struct txn_record *record, struct csn csn);
