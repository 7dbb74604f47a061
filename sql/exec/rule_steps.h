/* rule_steps.h: the rows of the SELECTs among the actions of rules.
 *
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/exec/exec.h"

/* A NOTIFY also runs as a query without a table, but it is not joined to the change. */
static inline bool
rule_step_is_select(const struct query *step)
{
    return step->table == NULL && step->fired_by != NULL;
}

/* Runs all steps before the first execution_next(), and keeps the rows of each SELECT.
 * execution_next() gives those of rule_steps.answering. */
MUST_CHECK enum status rule_steps_run_keeping_rows(struct execution *execution);
/* As execution_next(), for the step `no`, and before that function is called. */
MUST_CHECK enum status rule_steps_next_of(struct execution *execution, unsigned no,
                                          struct batch **batch_out);
