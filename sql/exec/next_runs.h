/* next_runs.h: a plan that runs once for each row of a batch learns the parameters of its next
 * runs (sql/exec only). If it begins with an index look-up, that prepares several keys at once.
 *
 * Promises: it evaluates no expression, and changes no result.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

#define NEXT_RUNS_MIN 4U /* fewer gain nothing */

struct next_runs {
    const struct param_set *sets;
    const struct vector *values; /* by set */
    unsigned set_count, row_count;
    unsigned told_end; /* the rows before it need no telling */
};

MUST_CHECK enum status index_scan__expect_runs(struct node *inner, struct next_runs *runs,
                                               unsigned row);

/* Is due before `inner` is restarted for that row. */
static inline MUST_CHECK enum status
next_runs__tell(struct next_runs *runs, struct node *inner, unsigned row)
{
    return row < runs->told_end || row + NEXT_RUNS_MIN > runs->row_count
               ? STATUS_OK
               : index_scan__expect_runs(inner, runs, row);
}
