/* snapshot_internal.h: what the files of this folder ask of each other.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/page/pins.h"
#include "storage/snapshot/named_snapshot.h"
#include "storage/snapshot/snapshots.h"
#include "storage/txn/objects/directory.h"

/* ---- pinning.c ---- */
/* 0: this node has no pin of the snapshot. */
uint64_t snapshots__pin_id(struct store *store, struct object_id id);

/* ---- past.c ---- */
/* Closes the stores of dropped and of idle snapshots. */
void snapshots__close_unused(struct store *store);
bool snapshots__is_open(struct store *store, struct object_id id);

/* ---- restore_rows.c ---- */
/* What the rows and long values of a table that `past` sees add to the state hash. */
MUST_CHECK enum status restore__hash_rows(struct txn *past, struct generation *table,
                                          struct hash128 *hash_out, struct diag *diag);
/* Copies them, with their numbers, into the table that `txn` has just created with that id. */
MUST_CHECK enum status restore__copy_rows(struct txn *txn, struct txn *past,
                                          struct generation *table, uint64_t *row_count_out,
                                          struct diag *diag);
/* Of the table's heaps. The two calls above report each such page to `past`'s waiter. */
uint64_t restore__count_pages(struct txn *past, struct generation *table);
