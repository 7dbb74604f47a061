/* store_room.h: the pace of work that changes pages, on a disk that is nearly full.
 *
 * A changed page lies on disk twice until the next checkpoint, and a checkpoint that does not
 * fit frees nothing. So work that adds no rows could still fill the disk for good.
 *
 * Promises: a checkpoint is due when changed pages need a quarter of the room. Vacuum, writers,
 *           index builds and apply wait for it when they need half.
 * Does not: take the checkpoint.
 * Thread:   any; a thread that waits holds no latch and is outside the gate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/volume.h"
#include "storage/store.h"

/* The volume of the data directory. While it refuses growth, new row versions get 53100.
 * DELETE, DROP, TRUNCATE, checkpoints and apply go on. */
struct volume *store_volume(struct store *store);

/* The pages may take so many more bytes of their disk. The caller must take checkpoints by
 * store_room_need(). Until the first call, and with UINT64_MAX, the room has no limit. */
void store_set_room(struct store *store, uint64_t free_bytes);
/* A checkpoint is due at 1. */
double store_room_need(struct store *store);

/* 53100 if the room is used up, as when a snapshot keeps the old pages. */
MUST_CHECK enum status store_check_room(struct store *store, struct diag *diag);
/* Waits while too many pages have changed. 53100 instead if the room is used up, or if the last
 * checkpoint has failed. */
MUST_CHECK enum status store_await_room(struct store *store, struct waiter *waiter,
                                        struct diag *diag);
/* The same for apply, which must go on: it never fails, and sleeps for *patience_ns_io at most,
 * because the thread of the checkpoints may be waiting for apply. */
void store_pause_for_room(struct store *store, int64_t *patience_ns_io);

/* 53100 if the transaction may not add or change rows of the table now. It may wait, because
 * the pool can hold more changed pages than the reserve of the disk takes. */
MUST_CHECK enum status store_check_growth_of(struct txn *txn, struct object_id table,
                                             struct diag *diag);
