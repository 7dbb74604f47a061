/* rule_steps.c: runs the statements that rules have made of one, each to its end.
 *
 * All of them run before the first row is returned, because a reader may stop early.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/rule_steps.h"
#include "sql/exec/exec_internal.h"
#include "sql/exec/spool.h"
#include "sql/func/func_session.h"

static enum status
drain(struct execution *ex, struct execution *step, unsigned no, bool keeps_selects)
{
    const struct query *query = ex->plan->steps->queries[no];
    const bool is_kept =
        query == ex->plan->steps->answering || (keeps_selects && rule_step_is_select(query));
    struct spool **answer = &ex->answers[no];
    for (;;) {
        struct batch *batch;
        TRY(execution_next(step, &batch));
        if (batch == NULL) {
            break;
        }
        if (is_kept && batch->row_count > 0) {
            *answer = *answer != NULL ? *answer : spool_new(ex->cx, batch);
            TRY(spool_add(*answer, batch));
        }
    }
    ex->changed = query == ex->plan->steps->counted ? step->changed : ex->changed;
    return STATUS_OK;
}

static enum status
run_steps(struct execution *ex, bool keeps_selects)
{
    const struct plan *plan = ex->plan;
    struct plan_counts *counts = ex->counts;
    ex->begun_run_no = ex->run_no;
    if (ex->answers == NULL) {
        ex->answers = arena_array(&ex->arena, struct spool *, plan->steps->count + 1);
    }
    for (unsigned i = 0; i < plan->steps->count; i++) {
        struct execution *step;
        TRY(i == 0 ? STATUS_OK : ex->cx->session_hooks->end_rule_step(ex->cx));
        TRY(execution_open(ex->cx, plan->step_plans[i], &step));
        if (counts != NULL) {
            execution_measure(step, ex->clock, counts);
            counts += step->plan->node_count;
        }
        const enum status status = drain(ex, step, i, keeps_selects);
        execution_close(step);
        TRY(status);
    }
    return STATUS_OK;
}

enum status
rule_steps_run_keeping_rows(struct execution *ex)
{
    TRY(txn_check(ex->cx->txn, ex->cx->diag));
    return run_steps(ex, true);
}

enum status
rule_steps_next_of(struct execution *ex, unsigned no, struct batch **batch_out)
{
    *batch_out = NULL;
    return ex->answers[no] == NULL ? STATUS_OK : spool_next(ex->answers[no], batch_out);
}

enum status
rule_steps__next(struct execution *ex, struct batch **batch_out)
{
    const struct rule_steps *steps = ex->plan->steps;
    TRY(ex->begun_run_no == ex->run_no ? STATUS_OK : run_steps(ex, false));
    for (unsigned i = 0; i < steps->count; i++) {
        if (steps->queries[i] == steps->answering) {
            TRY(rule_steps_next_of(ex, i, batch_out));
        }
    }
    if (*batch_out == NULL) {
        execution_stop(ex);
    }
    return STATUS_OK;
}
