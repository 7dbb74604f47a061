/* rule_steps.c: runs the statements that rules have made of one, each to its end.
 *
 * All of them run before the first row is returned, because a reader may stop early.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"
#include "sql/exec/spool.h"
#include "sql/func/func_session.h"

static enum status
drain(struct execution *ex, struct execution *step, const struct query *query)
{
    for (;;) {
        struct batch *batch;
        TRY(execution_next(step, &batch));
        if (batch == NULL) {
            break;
        }
        if (query == ex->plan->steps->answering && batch->row_count > 0) {
            ex->answer = ex->answer != NULL ? ex->answer : spool_new(ex->cx, batch);
            TRY(spool_add(ex->answer, batch));
        }
    }
    ex->changed = query == ex->plan->steps->counted ? step->changed : ex->changed;
    return STATUS_OK;
}

static enum status
run_steps(struct execution *ex)
{
    const struct plan *plan = ex->plan;
    struct plan_counts *counts = ex->counts;
    for (unsigned i = 0; i < plan->steps->count; i++) {
        struct execution *step;
        TRY(i == 0 ? STATUS_OK : ex->cx->session_hooks->end_rule_step(ex->cx));
        TRY(execution_open(ex->cx, plan->step_plans[i], &step));
        if (counts != NULL) {
            execution_measure(step, ex->clock, counts);
            counts += step->plan->node_count;
        }
        const enum status status = drain(ex, step, plan->steps->queries[i]);
        execution_close(step);
        TRY(status);
    }
    return STATUS_OK;
}

enum status
rule_steps__next(struct execution *ex, struct batch **batch_out)
{
    if (ex->begun_run_no != ex->run_no) {
        ex->begun_run_no = ex->run_no;
        TRY(run_steps(ex));
    }
    TRY(ex->answer == NULL ? STATUS_OK : spool_next(ex->answer, batch_out));
    if (*batch_out == NULL) {
        execution_stop(ex);
    }
    return STATUS_OK;
}
