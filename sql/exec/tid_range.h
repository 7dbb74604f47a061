/* tid_range.h: the range of ctids that a scan reads (sql/exec only).
 *
 * Updated rows have higher offsets than PostgreSQL's last one of a block. A client that ends a
 * range at that offset would miss them, and is warned.
 * Thread: the session's.
 * See:    docs/sql/system-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct tid_range {
    int64_t first, last; /* both belong to it; it is empty if first > last */
    int64_t bound;       /* the upper one as it was written */
    bool may_warn;       /* it has both bounds */
};

MUST_CHECK enum status tid_range__compute(struct node *node, const struct index_bounds *bounds,
                                          struct arena *arena, struct tid_range *range_out);
/* Removes the first block that has any row from the range, and the empty ones before it.
 * *block_out is the part of the range in that block, and empty if there is no such block. */
MUST_CHECK enum status tid_range__take_block(struct node *node, struct tid_range *range_io,
                                             struct tid_range *block_out);
/* Sends the warning if the range calls for it. */
MUST_CHECK enum status tid_range__warn(struct node *node, struct tid_range range,
                                       bool *has_warned_out);
/* The same for a sorted list, which may count off the offsets of whole blocks. */
MUST_CHECK enum status tid_range__warn_of_list(struct node *node, const int64_t *tids,
                                               unsigned count, bool *has_warned_out);
/* The same for the ranges that other scans have in their filters, at the start of a run. */
MUST_CHECK enum status tid_range__warn_of_filters(struct execution *ex);
