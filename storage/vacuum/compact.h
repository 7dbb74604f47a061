/* compact.h: the rows of a table move together on this node, so that pages become empty.
 *
 * Promises: no reader and no writer can tell. A row keeps its id, its bytes and its visibility,
 *           so indexes, the log and the state hash are not involved. Each move is whole in
 *           every checkpoint, and the work may stop anywhere. It runs beside apply.
 * Does not: remove dead versions (vacuum first), or move a row that is being changed.
 * Thread:   any that may block.
 * See:      docs/adr/0080-one-node-at-a-time.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

/* No row moves while a scan reads the table in the order of its pages. The call waits for such
 * scans, for `patience_ns` in all, and then fails with 55006. Adds the number of rows that
 * moved to *moved_io. STATUS_NOT_FOUND leaves the diag alone: there is no such table, or it
 * was dropped or emptied meanwhile. */
MUST_CHECK enum status store_compact(struct store *store, struct object_id table,
                                     struct waiter *waiter, int64_t patience_ns,
                                     uint64_t *moved_io, struct diag *diag);
