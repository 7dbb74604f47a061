/* key_losses.h: when each group of a table's rows last lost an index key, by a delete or by an
 * update of an indexed column. The clock is the visible CSN.
 *
 * Promises: let a reader take a snapshot, get the stamps, and find a row's version without an
 *           end. If the row loses a key afterwards, its stamp reaches that snapshot's CSN
 *           before anybody can see the change. A stamp that a reader finds below its snapshot's
 *           CSN rises to that CSN with any loss that it does not show yet.
 * Owns:     stamps, from the first reader on. Those that a table has outgrown stay allocated.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

#define LOSS_GROUP_ROWS 16U

struct loss_stamps {
    uint64_t mask; /* it differs between any two sets of stamps of a table */
    struct loss_stamps *outgrown;
    _Atomic(uint64_t) csns[];
};

struct key_losses {
    _Atomic(struct loss_stamps *) stamps;
};

void key_losses_deinit(struct key_losses *losses);
/* The stamps that writers keep from now on. NULL: there is no memory for any. */
const struct loss_stamps *key_losses_watch(const struct heap *heap);
/* Call it after the row's xmax is set, and before the change can be seen. */
void key_losses_note(const struct heap *heap, struct row_id row);

static inline const _Atomic(uint64_t) *
stamp_of_row(const struct loss_stamps *stamps, struct row_id row)
{
    return &stamps->csns[row.v / LOSS_GROUP_ROWS & stamps->mask];
}

static inline struct csn
last_key_loss(const struct loss_stamps *stamps, struct row_id row)
{
    return (struct csn){atomic_load(stamp_of_row(stamps, row))};
}
