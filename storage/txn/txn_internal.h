/* txn_internal.h: the functions that only the files directly in storage/txn call.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct store;
struct txn;

/* ---- txn.c ---- */
/* Locks go, sleepers wake, the transaction leaves the tables. Any thread; not in the gate. */
void txn__release(struct txn *txn);
/* Rule 4: gate closed. Collects the submitted ones that it aborted into `out` (a list by
 * free_next); the caller releases them and calls done. */
void txn__abort_older_terms(struct store *store, uint64_t term, struct txn **submitted_out);

/* ---- redo.c ---- */
/* What was added at that depth or deeper is undone. Before the bodies may go (ddl_undo). */
void txn__drop_deltas(struct txn *txn, unsigned depth);
MUST_CHECK enum status txn__ship_all_but_tail(struct txn *txn, struct diag *diag);
struct txn_level;
struct redo_mark redo_mark(const struct txn *txn);
/* The effects of the level and of those within it are rolled back. True: they were cut from the
 * redo, so the commit need not name them. */
bool redo_take_back(struct txn *txn, const struct txn_level *level);
void redo_reset(struct txn *txn);
void redo_free(struct txn *txn);
