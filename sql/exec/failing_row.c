/* failing_row.c: a row that fails does not take the rows before it along.
 *
 * PostgreSQL computes row by row, so LIMIT, EXISTS or a cursor may stop before a bad row. Here
 * the whole batch fails. The rows before the bad one are then found by bisection and given out,
 * and the operator keeps the error for its next call. Batches that succeed pay nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

/* The targets of a projection, or the one condition of a filter. */
struct computation {
    struct node *node;
    struct px *const *exprs;
    unsigned count;
    uint16_t *rows; /* those that a filter selects; NULL for a projection */
    unsigned row_count;
};

/* Forgets what functions have kept from the failed call. Returns false if `px` cannot be
 * repeated, because it has effects or may run a query. */
static bool
reset_for_repeat(struct execution *ex, const struct px *px)
{
    bool can = px_is_repeatable(px) && thread_check_stack(NULL) == STATUS_OK;
    if (can && (px->func != NULL || px->kind == EXPR_CAST)) {
        ex->func_states[px->state_no] = NULL;
    }
    for (unsigned i = 0; can && i < px->arg_count; i++) {
        can = reset_for_repeat(ex, px->args[i]);
    }
    return can;
}

/* A value can cause a data exception, be one that a function does not support, as NaN as an
 * integer, or exceed a limit, as the length of a text. */
static bool
belongs_to_row(const char *sqlstate)
{
    return strncmp(sqlstate, "22", 2) == 0 ||
           strcmp(sqlstate, SQLSTATE_FEATURE_NOT_SUPPORTED) == 0 ||
           strcmp(sqlstate, SQLSTATE_PROGRAM_LIMIT_EXCEEDED) == 0;
}

/* An error with a context comes out of a statement of a routine, which may have done half of
 * its work: also a STABLE function may call one that writes. Only a rollback may get rid of
 * that error. */
bool
exec__prepare_repeat(struct execution *ex, struct px *const *exprs, unsigned count)
{
    const struct diag *diag = ex->cx->diag;
    bool can = diag != NULL && belongs_to_row(diag->sqlstate) && diag->while_chain[0] == '\0';
    for (unsigned i = 0; can && i < count; i++) {
        can = reset_for_repeat(ex, exprs[i]);
    }
    return can;
}

static inline enum status
compute(struct computation *c, const struct batch *in, unsigned row_count)
{
    struct node *node = c->node;
    struct batch first = *in;
    c->row_count = first.row_count = row_count;
    return c->rows != NULL
               ? px__select(node->ex, c->exprs[0], &first, &node->scratch.arena, c->rows,
                            &c->row_count)
               : px__eval_all(node->ex, c->exprs, c->count, node->plan->project.by_row, &first,
                              &node->scratch.arena, node->out.columns);
}

static void
keep_failure(struct node *node)
{
    if (node->failure == NULL) {
        node->failure = arena_new(&node->ex->arena, struct diag);
    }
    *node->failure = *node->ex->cx->diag;
    diag_clear(node->ex->cx->diag);
}

enum status
exec__report_failure(struct node *node)
{
    *node->ex->cx->diag = *node->failure;
    return node->failure->status;
}

/* The first `bad` rows have failed with `status`. */
static enum status
compute_good_rows(struct computation *c, const struct batch *in, unsigned bad,
                  enum status status)
{
    struct node *node = c->node;
    struct arena_mark mark = arena_mark(&node->scratch.arena);
    unsigned good = 0;
    for (unsigned tried = bad;;) {
        if (status == STATUS_OK) {
            good = tried;
        } else if (tried > 1 && exec__prepare_repeat(node->ex, c->exprs, c->count)) {
            bad = tried;
            keep_failure(node);
        } else {
            return status;
        }
        if (tried + 1 == bad) {
            node->has_failed = true;
            return c->row_count > 0 ? STATUS_OK : exec__report_failure(node);
        }
        tried = (MIN(good, bad - 1) + bad) / 2;
        arena_rewind(&node->scratch.arena, mark);
        status = compute(c, in, tried);
    }
}

enum status
exec__filter_rows(struct node *node, const struct batch *in, uint16_t *rows_out,
                  unsigned *count_out)
{
    struct computation c = {node, &node->plan->filter, 1, rows_out, 0};
    enum status status = compute(&c, in, in->row_count);
    if (UNLIKELY(status != STATUS_OK)) {
        status = compute_good_rows(&c, in, in->row_count, status);
    }
    *count_out = c.row_count;
    return status;
}

enum status
exec__project_rows(struct node *node, const struct batch *in, unsigned row_count)
{
    struct computation c = {node, node->plan->project.targets, node->out.column_count, NULL, 0};
    enum status status = compute(&c, in, row_count);
    if (UNLIKELY(status != STATUS_OK)) {
        status = compute_good_rows(&c, in, row_count, status);
    }
    node->out.row_count = c.row_count;
    return status;
}
