/* erase.h: the values of a table's discarded columns leave this node's pages.
 *
 * Promises: no reader and no writer can tell, and the state hash stays (heap/discard.h). Rows
 *           become shorter where they lie; compact.h then moves them together. The work may
 *           stop anywhere, and runs beside apply and writers.
 * Thread:   any that may block.
 * See:      docs/adr/0087-discarded-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

/* Snapshots that are older than the table's definition may still read the values, and are
 * waited for up to `patience_ns`. *keeps_out: values stay for such a snapshot, or for a reader
 * that kept their page pinned. STATUS_NOT_FOUND leaves the diag alone: there is no such table,
 * or it was dropped or emptied meanwhile. */
MUST_CHECK enum status store_erase_discarded(struct store *store, struct object_id table,
                                             struct waiter *waiter, int64_t patience_ns,
                                             bool *keeps_out, struct diag *diag);
