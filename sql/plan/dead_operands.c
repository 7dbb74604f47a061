/* dead_operands.c: in a volatile query, operands become NULL if a constant rules them out, or
 * if the one expression of a function in SQL does not read them.
 *
 *   FROM t, LATERAL f(coalesce(1, t.a))
 *   FROM t, LATERAL f(coalesce(1, NULL))
 *
 * A function of FROM or a sub-query that has thus ceased to read an outer row runs only once.
 * As in PostgreSQL, a sub-query of FROM stays lateral, because the query around it has looked
 * at it before.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/call_body.h"
#include "sql/func/user_function.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* expr_visit_fn */
static void
count_column(void *count, struct expr *expr, unsigned depth)
{
    *(unsigned *)count += expr->kind == EXPR_COLUMN && expr->column.level >= depth;
}

/* *value_out is NULL unless the operand is a constant. */
static enum status
find_value(struct planner *pl, const struct expr *operand, const struct value **value_out)
{
    static const struct layout no_columns = {0};
    struct px *px;
    TRY(plan__scalar(pl, operand, &no_columns, &px));
    *value_out = px->kind == EXPR_CONST ? &px->constant : NULL;
    return STATUS_OK;
}

/* Gives the operands that never count if operand `no` has the value. The end is exclusive. */
static void
rule_out(const struct expr *expr, unsigned no, const struct value *value, unsigned *first_out,
         unsigned *end_out)
{
    *first_out = *end_out = expr->arg_count;
    if (expr->kind == EXPR_CASE && no % 2 == 0 && no + 1 < expr->arg_count) {
        const bool holds = !value->is_null && value->b;
        *first_out = no + (holds ? 2 : 1);
        *end_out = holds ? expr->arg_count : no + 2;
    } else if (expr->kind == EXPR_COALESCE && !value->is_null) {
        *first_out = no + 1;
    } else if (expr->kind == EXPR_AND || expr->kind == EXPR_OR) {
        *first_out = !value->is_null && value->b == (expr->kind == EXPR_OR) ? 0 : *end_out;
    } else if (expr->kind == EXPR_FUNC && expr->op.func->strict) {
        *first_out = value->is_null ? 0 : *end_out;
    }
}

static struct expr *
without_ignored_args(struct planner *pl, struct expr *call)
{
    struct arena *arena = pl->cx->arena;
    const bool *is_ignored = call_body_ignored_args(pl->cx, call);
    struct expr *result = call;
    for (unsigned i = 1; i < call->arg_count; i++) {
        if (is_ignored[i]) {
            result =
                expr__with_arg(arena, call, result, i, expr__null_like(arena, call->args[i]));
        }
    }
    return result;
}

/* Copies only what changes. *is_closed_out: the result is the same for all rows. */
static enum status
prune(struct planner *pl, struct expr **expr_io, bool *is_closed_out)
{
    struct arena *arena = pl->cx->arena;
    const struct expr *expr = *expr_io;
    *is_closed_out = expr->kind == EXPR_CONST;
    if (expr->arg_count == 0 || expr_has_query(expr) ||
        (expr->kind == EXPR_CASE && expr->op.has_operand)) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(pl->cx->diag));
    bool *is_closed = arena_array(arena, bool, expr->arg_count), are_closed = true;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct expr *arg = expr->args[i];
        TRY(prune(pl, &arg, &is_closed[i]));
        *expr_io = expr__with_arg(arena, expr, *expr_io, i, arg);
        are_closed &= is_closed[i];
    }
    if (expr->kind == EXPR_FUNC && expr->op.user_call != NULL) {
        const bool gives_one = !expr->op.user_call->function->returns_set;
        *expr_io = gives_one && !are_closed ? without_ignored_args(pl, *expr_io) : *expr_io;
        return STATUS_OK;
    }
    *is_closed_out =
        are_closed && expr->kind != EXPR_SET_CALL && expr__operation_is_immutable(expr);
    for (unsigned i = 0; !are_closed && i < expr->arg_count; i++) {
        const struct value *value = NULL;
        unsigned first = 0, end = 0;
        TRY(is_closed[i] ? find_value(pl, (*expr_io)->args[i], &value) : STATUS_OK);
        if (value != NULL) {
            rule_out(expr, i, value, &first, &end);
        }
        TRY(waiter_progress(end - first, pl->cx->diag));
        for (unsigned k = first; k < end; k++) {
            if (k != i) {
                is_closed[k] = false;
                *expr_io = expr__with_arg(arena, expr, *expr_io, k,
                                          expr__null_like(arena, expr->args[k]));
            }
        }
    }
    return STATUS_OK;
}

/* Changes the expression only if it then reads fewer columns. */
static enum status
close_expr(struct planner *pl, struct expr **expr_io)
{
    unsigned before = 0, after = 0;
    bool ignored;
    if (*expr_io != NULL) {
        expr_walk(*expr_io, 0, count_column, &before);
    }
    if (before == 0) {
        return STATUS_OK;
    }
    struct expr *pruned = (struct expr *)plan__inline_calls(pl, *expr_io);
    TRY(prune(pl, &pruned, &ignored));
    expr_walk(pruned, 0, count_column, &after);
    *expr_io = after < before ? pruned : *expr_io;
    return STATUS_OK;
}

static enum status
close_list(struct planner *pl, struct expr ***list_io, unsigned count)
{
    struct expr **list = arena_array(pl->cx->arena, struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        list[i] = (*list_io)[i];
        TRY(close_expr(pl, &list[i]));
    }
    *list_io = list;
    return STATUS_OK;
}

static enum status
close_range(struct planner *pl, struct range *range)
{
    if (range->kind == RANGE_FUNCTION) {
        return close_list(pl, &range->calls, range->call_count);
    }
    if (range->kind == RANGE_VALUES) {
        struct expr ***rows = arena_array(pl->cx->arena, struct expr **, range->row_count + 1);
        for (unsigned i = 0; i < range->row_count; i++) {
            rows[i] = range->rows[i];
            TRY(close_list(pl, &rows[i], range->column_count));
        }
        range->rows = rows;
    }
    return STATUS_OK;
}

/* VALUES is bound as a sub-query, but is lateral only by what is left of its rows. */
static enum status
close_ranges(struct planner *pl, struct query *query)
{
    struct arena *arena = pl->cx->arena;
    struct range *ranges = arena_array(arena, struct range, query->range_count + 1);
    for (unsigned i = 0; i < query->range_count; i++) {
        ranges[i] = query->ranges[i];
        TRY(close_range(pl, &ranges[i]));
        if (ranges[i].kind == RANGE_SUBQUERY && ranges[i].subquery->kind == QUERY_VALUES) {
            ranges[i].subquery = arena_new(arena, struct query);
            *ranges[i].subquery = *query->ranges[i].subquery;
            TRY(close_ranges(pl, ranges[i].subquery));
        }
    }
    query->ranges = ranges;
    return STATUS_OK;
}

enum status
plan__drop_dead_operands(struct planner *pl)
{
    const struct query *query = pl->query;
    bool may_repeat = !pl->runs_once;
    for (unsigned i = 0; !may_repeat && i < query->range_count; i++) {
        may_repeat = range__depends(&query->ranges[i]) != 0;
    }
    if (!may_repeat || query->set_operation != SET_NONE || !query__is_volatile(query)) {
        return STATUS_OK;
    }
    struct query *copy = arena_new(pl->cx->arena, struct query);
    *copy = *query;
    pl->query = copy;
    TRY(close_ranges(pl, copy));
    if (pl->runs_once || query->kind != QUERY_SELECT) {
        return STATUS_OK;
    }
    TRY(close_expr(pl, &copy->where));
    if (query->group_count == 0 && !query->has_aggregates && !query->has_set_calls &&
        query->window_count == 0) { /* those are found again by their expressions */
        copy->targets = arena_array(pl->cx->arena, struct target, query->target_count + 1);
        for (unsigned i = 0; i < query->target_count; i++) {
            copy->targets[i] = query->targets[i];
            TRY(close_expr(pl, &copy->targets[i].expr));
        }
    }
    return STATUS_OK;
}
