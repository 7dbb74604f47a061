/* pipeline.h: which parts of a plan parallel workers can run (sql/exec only).
 *
 * A pipeline is a source with the filters, projections and joins above it that take it as their
 * left side. Its rows for one part of the source do not depend on the other parts. A sequential
 * scan is divided by pages. Any other source, and a scan of too few pages, is divided by rows.
 *
 * Promises: a pipeline that is accepted has no effects, and needs nothing of its session but a
 *           snapshot, the parameters and the text style.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct pipeline {
    const struct plan_node *source;
    bool is_fed;   /* clones do not run the source, but take its rows (row_feed.h) */
    double weight; /* else: how many times as much as the scan alone it does for a page */
};

/* Is `top` the upper end of a pipeline that may have much work? */
bool pipeline__find(const struct execution *ex, const struct plan_node *top,
                    struct pipeline *pipeline_out);
/* Does this join of a pipeline read its right side once, so that clones borrow those rows? */
bool pipeline__keeps_right(const struct plan_node *join);
/* Can workers compute this aggregation for parts of its input, to be combined later? */
bool pipeline__may_aggregate(const struct plan_node *aggregate);
