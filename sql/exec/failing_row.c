/* failing_row.c: a row that fails does not take the rows before it along.
 *
 * PostgreSQL computes row by row, so LIMIT, EXISTS or a cursor may stop before a bad row. Here
 * the whole batch fails. Its rows are then tried one by one, those before the bad one are given
 * out, and the operator keeps the error until more are wanted. Batches that succeed pay
 * nothing. Scalars that must not be repeated get single rows from the start (plan/pace.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

/* A value can cause a data exception, violate a domain, give a sub-query several rows, be one
 * that a function does not support, as NaN as an integer, or exceed a limit. */
static bool
belongs_to_row(const struct diag *diag)
{
    return strncmp(diag->sqlstate, "22", 2) == 0 ||
           (strncmp(diag->sqlstate, "23", 2) == 0 && diag->data_type_name[0] != '\0') ||
           strcmp(diag->sqlstate, SQLSTATE_CARDINALITY_VIOLATION) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_FEATURE_NOT_SUPPORTED) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_PROGRAM_LIMIT_EXCEEDED) == 0;
}

/* Only a rollback may get rid of an error that has left a change half done. That can be a
 * change in WITH, or one in a routine, whose errors have a context: even a STABLE function may
 * call one that writes. */
static bool
may_postpone(const struct execution *ex)
{
    const struct diag *diag = ex->cx->diag;
    return diag != NULL && belongs_to_row(diag) && diag->while_chain[0] == '\0' &&
           !with__has_failed_change(ex);
}

bool
exec__may_repeat(const struct execution *ex, struct px *const *exprs, unsigned count)
{
    bool may = may_postpone(ex);
    for (unsigned i = 0; may && i < count; i++) {
        may = !px_needs_pacing(exprs[i]);
    }
    return may;
}

static void
copy_failure(struct node *node)
{
    if (node->failure == NULL) {
        node->failure = arena_new(&node->ex->arena, struct diag);
    }
    *node->failure = *node->ex->cx->diag;
}

enum status
exec__postpone_failure(struct node *node, enum status status)
{
    if (!may_postpone(node->ex)) {
        return status;
    }
    copy_failure(node);
    diag_clear(node->ex->cx->diag);
    return STATUS_OK;
}

enum status
exec__remember_failure(struct node *node, enum status status)
{
    if (status != STATUS_OK && may_postpone(node->ex)) {
        copy_failure(node);
        node->has_failed = true;
    }
    return status;
}

enum status
exec__report_failure(struct node *node)
{
    *node->ex->cx->diag = *node->failure;
    return node->failure->status;
}

/* Scalars that have failed for a batch. */
struct failed_scalars {
    struct px *const *exprs;
    unsigned count;
    bool is_condition; /* its outermost AND stops at NULL */
    struct arena *arena;
};

static enum status
try_row(struct execution *ex, const struct failed_scalars *scalars, const struct batch *in,
        uint16_t row_no)
{
    for (unsigned i = 0; i < scalars->count; i++) {
        const struct px *px = scalars->exprs[i];
        struct batch row;
        struct vector value;
        bool holds;
        if (!scalars->is_condition) {
            TRY(px__eval_rows(ex, px, in, &row_no, 1, scalars->arena, &value));
            continue;
        }
        static const unsigned no_slots[1];
        batch__gather(&row, in, &row_no, 1, px->slots == NULL ? no_slots : px->slots,
                      px->slot_count, scalars->arena);
        TRY(px__holds(ex, px, &row, scalars->arena, &holds));
    }
    return STATUS_OK;
}

/* Shortens the batch to the rows before the first bad one, and postpones that row's error. */
static enum status
cut_at_bad_row(struct node *node, const struct failed_scalars *scalars, enum status status,
               struct batch *in)
{
    if (in->row_count == 1) {
        in->row_count = 0;
        return exec__postpone_failure(node, status);
    }
    if (!exec__may_repeat(node->ex, scalars->exprs, scalars->count)) {
        return status;
    }
    TRY(exec__postpone_failure(node, status));
    const struct arena_mark mark = arena_mark(scalars->arena);
    for (unsigned row = 0; row < in->row_count; row++) {
        status = try_row(node->ex, scalars, in, (uint16_t)row);
        if (status != STATUS_OK) {
            in->row_count = row;
            return exec__postpone_failure(node, status);
        }
        arena_rewind(scalars->arena, mark);
    }
    return exec__report_failure(node);
}

enum status
exec__eval_good_rows(struct node *node, struct px *px, struct batch *in, struct arena *arena,
                     struct vector *out)
{
    const enum status status = px__eval(node->ex, px, in, arena, out);
    if (LIKELY(status == STATUS_OK)) {
        return status;
    }
    TRY(cut_at_bad_row(node, &(struct failed_scalars){&px, 1, false, arena}, status, in));
    return in->row_count > 0 ? px__eval(node->ex, px, in, arena, out)
                             : exec__report_failure(node);
}

enum status
exec__select_good_rows(struct node *node, struct px *px, struct batch *in, struct arena *arena,
                       uint16_t *rows_out, unsigned *count_out)
{
    const enum status status = px__select(node->ex, px, in, arena, rows_out, count_out);
    if (LIKELY(status == STATUS_OK)) {
        return status;
    }
    TRY(cut_at_bad_row(node, &(struct failed_scalars){&px, 1, true, arena}, status, in));
    return in->row_count > 0 ? px__select(node->ex, px, in, arena, rows_out, count_out)
                             : STATUS_OK;
}

enum status
exec__filter_rows_by(struct node *node, struct px *filter, const struct batch *in,
                     uint16_t *rows_out, unsigned *count_out)
{
    struct batch good = *in;
    TRY(exec__select_good_rows(node, filter, &good, &node->scratch.arena, rows_out, count_out));
    node->has_failed = good.row_count < in->row_count;
    return node->has_failed && *count_out == 0 ? exec__report_failure(node) : STATUS_OK;
}

enum status
exec__filter_rows(struct node *node, const struct batch *in, uint16_t *rows_out,
                  unsigned *count_out)
{
    return exec__filter_rows_by(node, node->plan->filter, in, rows_out, count_out);
}

static enum status
project(struct node *node, const struct batch *in)
{
    node->out.row_count = in->row_count;
    return px__eval_all(node->ex, node->plan->project.targets, node->out.column_count,
                        node->plan->project.by_row, in, &node->scratch.arena,
                        node->out.columns);
}

enum status
exec__project_rows(struct node *node, const struct batch *in, unsigned row_count)
{
    struct batch good = *in;
    good.row_count = row_count;
    const enum status status = project(node, &good);
    if (LIKELY(status == STATUS_OK)) {
        return status;
    }
    const struct failed_scalars targets = {node->plan->project.targets, node->out.column_count,
                                           false, &node->scratch.arena};
    TRY(cut_at_bad_row(node, &targets, status, &good));
    node->has_failed = true;
    return good.row_count > 0 ? project(node, &good) : exec__report_failure(node);
}
