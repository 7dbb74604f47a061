/* inline.c: the body of a function in LANGUAGE sql takes the place of its call, so that indexes
 * serve its conditions and no row opens a query. The rules are PostgreSQL's.
 *
 *   FROM articles(false) WHERE is_id(id, 77)
 *   FROM (SELECT * FROM article WHERE false OR NOT hidden) WHERE id = 77
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/call_body.h"
#include "sql/bind/implied.h"
#include "sql/bind/inline_calls.h"
#include "sql/func/user_function.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define BODIES_MAX 500U       /* that one plan reads; further calls stay calls */
#define REPEATED_NODES_MAX 8U /* of an argument that the body names twice */
#define VALUE_NODES_MAX 2000U /* of what replaces a call */

/* A call whose body is being expanded. */
struct open_call {
    struct planner *pl;
    struct open_call *outer;
    const struct expr *call; /* args[0] is the function's oid; NULL: this is the query itself */
    unsigned levels;         /* queries between the call and its body */
    bool is_recursive;
    bool has_columns; /* of the rows that it passes; see groups_by_row() */
};

static bool
is_user_call(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.user_call != NULL;
}

/* Marks the calls that lead back to the function. They stay calls. */
static bool
closes_circle(struct open_call *outer, const struct expr *call)
{
    const uint32_t oid = call->op.user_call->function->func.oid;
    struct open_call *same = outer;
    while (same->call != NULL && same->call->op.user_call->function->func.oid != oid) {
        same = same->outer;
    }
    for (; same->call != NULL && outer != same->outer; outer = outer->outer) {
        outer->is_recursive = true;
    }
    return same->call != NULL;
}

static bool
may_read_body(struct open_call *outer, const struct expr *call)
{
    struct planner *pl = outer->pl;
    const struct user_function *function = call->op.user_call->function;
    const bool may = !function->is_plpgsql && function->library == NULL &&
                     pl->plan->body_count < BODIES_MAX && !closes_circle(outer, call);
    struct sql_context quiet = *pl->cx;
    quiet.diag = &(struct diag){0};
    pl->plan->body_count += may;
    return may && plan__require_call(&(struct planner){.cx = &quiet}, call) == STATUS_OK;
}

static bool
may_repeat(const struct expr *argument)
{
    return !expr__is_volatile(argument) && !expr__has_query_inside(argument);
}

/* The column that `expr` of the body selects from a row of columns that the call passes; NULL:
 * it is no such selection. */
static const struct expr *
selected_column(const struct open_call *open, const struct expr *expr)
{
    if (!open->has_columns || !expr_calls(expr, "record_field") ||
        expr->args[0]->kind != EXPR_PARAM) {
        return NULL;
    }
    const struct expr *row = open->call->args[expr->args[0]->param_no];
    bool is_plain = expr_makes_row(row) && row->type == expr->args[0]->type;
    for (unsigned i = 1; is_plain && i < row->arg_count; i++) {
        is_plain = row->args[i]->kind == EXPR_COLUMN && row->args[i]->column.level == 0;
    }
    const struct expr *column = is_plain ? row->args[expr->args[1]->constant.i32 + 1] : NULL;
    return column != NULL && column->type == expr->type ? column : NULL;
}

/* expr_replace_fn. An argument that stays in its query is not copied, because the column of a
 * volatile aggregate is found by the address of its call. */
static struct expr *
put_argument(void *arg, const struct expr *expr, unsigned depth)
{
    const struct open_call *open = arg;
    const unsigned levels = depth + open->levels;
    const struct expr *column = selected_column(open, expr);
    if (expr->kind != EXPR_PARAM) {
        return column != NULL ? expr_move(open->pl->cx->arena, column, (int)levels) : NULL;
    }
    struct expr *argument = open->call->args[expr->param_no];
    return levels == 0 && !may_repeat(argument)
               ? argument
               : expr_move(open->pl->cx->arena, argument, (int)levels);
}

/* ---- values ---- */

struct uses {
    const struct open_call *open;
    unsigned counts[FUNC_ARGS_MAX + 1];
    unsigned selections[FUNC_ARGS_MAX + 1]; /* those of the uses that become a column */
    const struct expr *params[FUNC_ARGS_MAX + 1];
};

/* expr_visit_fn, over a body that nobody else reads. Its positions are not in the statement. */
static void
count_use(void *arg, struct expr *expr, unsigned depth)
{
    struct uses *uses = arg;
    UNUSED(depth);
    expr->position = 0;
    if (expr->kind == EXPR_PARAM) {
        uses->counts[expr->param_no]++;
        uses->params[expr->param_no] = expr;
    } else if (selected_column(uses->open, expr) != NULL) {
        uses->selections[expr->args[0]->param_no]++;
    }
}

static bool
takes_arguments(const struct open_call *open, const struct expr *body)
{
    const struct expr *call = open->call;
    struct uses *uses = arena_new(open->pl->cx->arena, struct uses);
    bool takes = true;
    uses->open = open;
    expr_walk(body, 0, count_use, uses);
    for (unsigned i = 1; takes && i < call->arg_count; i++) {
        takes = (uses->counts[i] - uses->selections[i] <= 1 ||
                 (may_repeat(call->args[i]) &&
                  expr__node_count(call->args[i]) <= REPEATED_NODES_MAX)) &&
                (!call->op.user_call->function->func.strict ||
                 (uses->counts[i] > 0 && expr_is_null_with(body, uses->params[i])));
    }
    return takes;
}

/* Above such a grouping, the row is at hand, but its columns are not. */
static bool
groups_by_row(const struct query *query)
{
    bool found = false;
    for (unsigned i = 0; query != NULL && i < query->group_count; i++) {
        found |= expr_makes_row(query->targets[query->group_targets[i]].expr);
    }
    return found;
}

static struct expr *expand(struct open_call *outer, struct expr *expr);

static struct expr *
expand_call(struct open_call *outer, struct expr *call)
{
    struct planner *pl = outer->pl;
    struct open_call open = {
        .pl = pl, .outer = outer, .call = call, .has_columns = !groups_by_row(pl->query)};
    struct expr *body = may_read_body(outer, call) ? call_body_value(pl->cx, call) : NULL;
    body = body != NULL ? expand(&open, body) : NULL;
    if (body == NULL || open.is_recursive || !takes_arguments(&open, body)) {
        return call;
    }
    body = expr_copy(&(struct tree_copy){pl->cx->arena, put_argument, &open}, body, 0);
    return expr__node_count(body) <= VALUE_NODES_MAX ? body : call;
}

/* Copies only what changes, and leaves sub-queries and CASE x WHEN as they are. */
static struct expr *
expand(struct open_call *outer, struct expr *expr)
{
    struct expr *result = expr;
    if (expr->arg_count == 0 || expr_has_query(expr) || expr->kind == EXPR_SET_CALL ||
        (expr->kind == EXPR_CASE && expr->op.has_operand) ||
        thread_check_stack(&(struct diag){0}) != STATUS_OK) {
        return expr;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        result =
            expr__with_arg(outer->pl->cx->arena, expr, result, i, expand(outer, expr->args[i]));
    }
    return is_user_call(result) ? expand_call(outer, result) : result;
}

const struct expr *
plan__inline_calls(struct planner *pl, const struct expr *expr)
{
    return expr != NULL && expr_calls_user_function(expr)
               ? expand(&(struct open_call){.pl = pl}, (struct expr *)expr)
               : expr;
}

const struct expr *
plan__inline_call(struct planner *pl, const struct expr *expr)
{
    return is_user_call(expr) && pl->query != NULL
               ? expand_call(&(struct open_call){.pl = pl}, (struct expr *)expr)
               : expr;
}

/* ---- functions of FROM ---- */

static bool
has_columns_of(const struct query *body, const struct range *range)
{
    unsigned no = 0;
    for (unsigned i = 0; i < body->target_count; i++) {
        const struct expr *target = body->targets[i].expr;
        if (body->targets[i].junk) {
            continue;
        }
        if (no == range->column_count || range_field_is_dropped(range, no) ||
            target->type != range->columns[no].type ||
            (range->columns[no].typmod >= 0 && target->typmod != range->columns[no].typmod)) {
            return false;
        }
        no++;
    }
    return no == range->column_count;
}

static const struct query *expand_ranges(struct open_call *outer, const struct query *query);

/* The sub-query that may stand for the function; NULL: none. */
static const struct query *
expand_function(struct open_call *outer, const struct range *range)
{
    const struct expr *rows = range->call_count == 1 ? range->calls[0] : NULL;
    if (rows == NULL || rows->kind != EXPR_SET_CALL || range->with_ordinality ||
        rows->op.set_func != &user_function_rows || rows->op.domain != NULL) {
        return NULL;
    }
    struct planner *pl = outer->pl;
    struct open_call open = {.pl = pl, .outer = outer, .call = rows->args[0], .levels = 1};
    const struct func *func = &open.call->op.user_call->function->func;
    for (unsigned i = 1; i < open.call->arg_count; i++) {
        if (!may_repeat(open.call->args[i])) {
            return NULL;
        }
    }
    if (func->strict || func->volatility == VOLATILITY_VOLATILE ||
        func->result != type_without_domain(func->result) || !may_read_body(outer, open.call)) {
        return NULL;
    }
    const struct query *body = call_body(pl->cx, open.call);
    if (body == NULL || !has_columns_of(body, range)) {
        return NULL;
    }
    body = expand_ranges(&open, body);
    return open.is_recursive
               ? NULL
               : query_copy(&(struct tree_copy){pl->cx->arena, put_argument, &open}, body, 0);
}

/* Sub-queries of FROM are entered, because they may be pulled up before they are planned. */
static const struct query *
expand_ranges(struct open_call *outer, const struct query *query)
{
    struct arena *arena = outer->pl->cx->arena;
    struct query *copy = NULL;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        const struct query *rows = range->kind == RANGE_FUNCTION ? expand_function(outer, range)
                                   : range->kind == RANGE_SUBQUERY
                                       ? expand_ranges(outer, range->subquery)
                                       : NULL;
        if (rows == NULL || rows == range->subquery) {
            continue;
        }
        if (copy == NULL) {
            const size_t size = query->range_count * sizeof(*range);
            copy = arena_new(arena, struct query);
            *copy = *query;
            copy->ranges = memcpy(arena_alloc(arena, size), query->ranges, size);
        }
        if (range->kind == RANGE_FUNCTION) {
            copy->ranges[i] = (struct range){.kind = RANGE_SUBQUERY,
                                             .alias = range->alias,
                                             .column_count = range->column_count,
                                             .columns = range->columns,
                                             .lateral = true,
                                             .is_unlocked = true};
        }
        copy->ranges[i].subquery = (struct query *)rows;
    }
    return copy != NULL ? copy : query;
}

const struct query *
plan__inline_functions(struct planner *pl, const struct query *query)
{
    return expand_ranges(&(struct open_call){.pl = pl}, query);
}
