/* own_size.h: the size of a table or index for a transaction that may have made it.
 * Thread: the transaction's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

/* As object_size() of a table, with only live_rows and dead_rows. Zeros if there is none. */
struct object_size table_committed_rows(struct store *store, struct object_id table);
/* As object_size(), but what the transaction has created, truncated or rewritten counts. */
MUST_CHECK enum status object_size_for(struct txn *txn, struct object_id object,
                                       struct object_size *size_out, struct diag *diag);
