/* tid_range.h: the range of ctids that a scan reads (sql/exec only).
 *
 * Row ids are not used again, so a table can have rows in blocks beyond its size. A client that
 * reads ranges up to that size would miss them, and is warned. So is one that ends a range at
 * PostgreSQL's last offset of a block, which updated rows exceed.
 * Thread: the session's.
 * See:    docs/sql/system-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct tid_range {
    int64_t first, last; /* both belong to it; it is empty if first > last */
    int64_t bound;       /* the upper one as it was written */
    bool may_warn;       /* its upper bound may have been computed from the table's size */
    bool may_be_of_row;  /* that bound is the only one, and a row may have it */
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
/* The same for the ranges that other scans have in their filters, at the start of a run and
 * when a sub-query is opened. Only the nodes that are newer than `checked` count; NULL: all. */
MUST_CHECK enum status tid_range__warn_of_filters(struct execution *ex,
                                                  const struct node *checked);
