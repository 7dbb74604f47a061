/* commit.h: how the log ends the transactions that began on this node (rules 2, 4 and 6).
 *
 * A submitted transaction has its row versions in place already. Apply only marks it as
 * committed, or aborts it when a newer term begins, and then tells its session.
 *
 * Thread:   apply, unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/objects/directory.h"

/* What the transaction adds to a body when it commits. */
struct txn_delta {
    struct body *body;
    struct hash128 hash;
    int64_t rows;
    unsigned depth;
};

/* What a transaction has changed. Borrowed from the transaction. */
struct txn_changes {
    const struct ddl_list *ddl;
    const struct txn_delta *deltas;
    size_t delta_count;
    struct slice messages; /* as for store_receive_fn */
};

/* The tables of transactions and of locks, when the store opens and closes. */
void txns_init(struct store *store);
void txns_deinit(struct store *store);
void locks_init(struct store *store);
void locks_deinit(struct store *store);

/* Returns the transaction with that number in its gtid if it waits for the log, or NULL. */
struct txn *txn_find_submitted(struct store *store, uint64_t number);
/* Is that transaction running or submitted here? Any thread. */
bool txn_runs_here(struct store *store, struct gtid gtid);
/* The entry at `index` is a part of the transaction with that number, which may have ended. */
void txn_note_part(struct store *store, uint64_t number, uint64_t index);
struct txn_changes txn_changes(const struct txn *txn);

/* What the transaction did is true from `csn` on. The caller is inside the gate and holds
 * state_mu, and objects.mu if the transaction made or dropped anything. Any thread. */
void txn_commit_changes(struct txn *txn, struct csn csn);
/* The same for one delta, also of another node's transaction. */
void txn_commit_delta(struct store *store, const struct txn_delta *delta);
/* After `csn` is visible: releases the locks and tells the session, which may free `txn`. */
void txn_tell_committed(struct txn *txn, struct csn csn);
/* Aborts each transaction of a term before `term`, and tells the sessions of submitted ones. */
void txn_end_older_terms(struct store *store, uint64_t term);
