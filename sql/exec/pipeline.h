/* pipeline.h: which parts of a plan parallel workers can run (sql/exec only).
 *
 * A pipeline is a sequential scan with the filters, projections and joins above it that take it
 * as their left side. Its rows for a range of pages do not depend on the other pages.
 *
 * Promises: a pipeline that is accepted has no effects, and needs nothing of its session but a
 *           snapshot, the parameters and the text style.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* Is `top` the upper end of such a pipeline, over a table that may be large? */
bool pipeline__is_worth_sharing(const struct execution *ex, const struct plan_node *top);
/* How many times as much as its scan alone the pipeline is expected to do for a page. */
double pipeline__weight(const struct plan_node *top);
/* Does this join of a pipeline read its right side once, so that clones borrow those rows? */
bool pipeline__keeps_right(const struct plan_node *join);
/* Can workers compute this aggregation for parts of its input, to be combined later? */
bool pipeline__may_aggregate(const struct plan_node *aggregate);
