/* snapshots.h: what the store tells its named snapshots: that it opens and closes, applies an
 * entry, or has taken a checkpoint. named_snapshot.h has the calls of statements.
 *
 * Thread:   the one that opens the store, apply, or the one of the checkpoint.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "proto/entry.h"
#include "storage/txn/txn.h"

void snapshots_init(struct store *store);
void snapshots_deinit(struct store *store);

/* GENERATION_SNAPSHOT; `txn` NULL: at apply. Inside the gate. */
MUST_CHECK enum status snapshots_add(struct store *store, struct txn *txn, struct xid xid,
                                     const struct effect *effect, struct diag *diag);

/* In the last step of an entry that creates snapshots; objects.mu and state_mu held. */
void snapshots_commit(struct store *store, struct csn csn);
/* The objects are loaded: vacuum is held back for those that the root has not pinned yet. */
void snapshots_open(struct store *store);
/* The root of `index` has just become the newest. */
MUST_CHECK enum status snapshots_pin(struct store *store, uint64_t index, struct diag *diag);
