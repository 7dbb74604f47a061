/* ctid_blocks.h: how many blocks the ctids of a table span.
 *
 * Programs read a table in ranges of ctids up to its number of blocks. A ctid is made from the
 * row id, and ids are not used again, so that number can exceed the pages that a table stores.
 * Promises: each row that the transaction can see has its ctid in a block below that number.
 * Thread:   the session's.
 * See:      sql/types/tid.h, docs/adr/0097-transaction-ids.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* `table` has a heap. It spans no block if it is a catalog, or unknown to the snapshot. */
MUST_CHECK enum status catalog_ctid_blocks(struct sql_context *cx, struct object_id table,
                                           uint64_t *count_out);
