/* row_ids.h: which row ids of a table are in use.
 *
 * Promises: every row that the transaction can see is found. So are rows that it cannot see.
 * Thread:   the transaction's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

struct row_span {
    uint64_t first, last; /* both belong to it */
};

enum span_end { SPAN_FIRST, SPAN_LAST };

/* The first or last id of the span that has a row version; 0: none. */
MUST_CHECK enum status table_find_row_id(struct txn *txn, struct object_id table,
                                         struct row_span span, enum span_end end,
                                         struct row_id *row_out, struct diag *diag);
