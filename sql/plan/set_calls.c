/* set_calls.c: functions that give rows. In FROM they are a scan. In the select list an
 * operator above groups and windows repeats each row of its input, once for each row of the
 * calls.
 *
 *   SELECT g, unnest(array_agg(x)), generate_series(1, 2) FROM t GROUP BY g
 *
 * A call inside another call's arguments comes first, in an operator of its own. Calls in what
 * is grouped by are made below the groups.
 *
 * PostgreSQL computes the other targets together with the last calls, and once more when those
 * have ended, unless a target has one of them inside a larger expression. So nextval() leaves a
 * gap after each set. Only targets with effects are computed in that way here.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/collate.h"
#include "sql/func/user_function.h"
#include "sql/parse/ast.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define ROWS_OF_CALL 1000.0
#define ROWS_OF_JSON 100.0  /* the elements or fields of one value */
#define ROWS_OF_TARGET 10.0 /* they are made for each row, mostly of arrays */

static enum status
compile_call(struct planner *pl, const struct expr *expr, const struct layout *layout,
             struct plan_set_call *out)
{
    *out = (struct plan_set_call){.column_count = 1};
    if (expr->kind != EXPR_SET_CALL) {
        TRY(plan__scalar(pl, expr, layout, &out->scalar));
        out->is_volatile = out->scalar->is_volatile;
        out->is_ordered = out->scalar->is_ordered;
        return STATUS_OK;
    }
    if (expr->op.domain != NULL) {
        out->check = arena_new(pl->cx->arena, struct px);
        out->check->type = expr->type;
        TRY(plan__domain(pl, expr->op.domain, out->check));
    }
    TRY(plan__require_call(pl, expr));
    out->function = expr->op.set_func;
    out->is_ascii = call_is_ascii(pl->cx, expr);
    out->column_count = MAX(out->function->column_count, 1U);
    out->is_volatile = out->function->func.volatility == VOLATILITY_VOLATILE;
    out->is_ordered = plan__note_call(pl, &out->function->func);
    out->arg_count = expr->arg_count;
    out->args = arena_array(pl->cx->arena, struct px *, MAX(expr->arg_count, 1U));
    for (unsigned i = 0; i < expr->arg_count; i++) {
        TRY(plan__scalar(pl, expr->args[i], layout, &out->args[i]));
        out->is_volatile |= out->args[i]->is_volatile;
        out->is_ordered |= out->args[i]->is_ordered;
    }
    return STATUS_OK;
}

/* The ROWS that a user's function was declared with, or `otherwise`. */
static double
declared_rows(const struct expr *call, double otherwise)
{
    const struct user_call *user = call->kind == EXPR_SET_CALL ? call->op.user_call : NULL;
    return user != NULL && user->function->rows > 0 ? MAX((double)user->function->rows, 1.0)
                                                    : otherwise;
}

/* ---- in the select list ---- */

struct set_parts {
    const struct layout *layout;
    unsigned count, capacity;
    const struct expr **calls; /* that can be made now; the columns of one call count as one */
    struct arena *arena;
};

/* What is grouped by is a column of the groups, whose calls were made below them. */
static bool
is_computed(const struct layout *layout, const struct expr *expr)
{
    return layout__find_expr(layout, expr) >= 0;
}

static bool has_open_call(const struct layout *layout, const struct expr *expr);

static bool
has_open_argument(const struct layout *layout, const struct expr *expr)
{
    bool found = false;
    for (unsigned i = 0; !found && i < expr->arg_count; i++) {
        found = has_open_call(layout, expr->args[i]);
    }
    return found;
}

/* Does it need a call that has not been made? */
static bool
has_open_call(const struct layout *layout, const struct expr *expr)
{
    return expr != NULL && (expr->kind == EXPR_SET_CALL || has_open_argument(layout, expr)) &&
           !is_computed(layout, expr);
}

static void
add_part(struct set_parts *parts, const struct expr *call)
{
    if (parts->count == parts->capacity) {
        parts->capacity = MAX(4U, 2 * parts->capacity);
        const struct expr **grown =
            arena_array(parts->arena, const struct expr *, parts->capacity);
        if (parts->count > 0) {
            memcpy(grown, parts->calls, parts->count * sizeof(*grown));
        }
        parts->calls = grown;
    }
    parts->calls[parts->count++] = call;
}

/* Notes the calls in `expr` that can be made now. */
static void
note_calls(struct set_parts *parts, const struct expr *expr)
{
    if (parts->count > TARGETS_MAX || !has_open_call(parts->layout, expr)) {
        return;
    }
    if (has_open_argument(parts->layout, expr)) {
        for (unsigned i = 0; i < expr->arg_count; i++) {
            note_calls(parts, expr->args[i]);
        }
        return;
    }
    const struct expr *first = set_call_column(parts->arena, expr, 0);
    for (unsigned i = 0; i < parts->count; i++) {
        if (expr_equal(parts->calls[i], first)) {
            return;
        }
    }
    add_part(parts, first);
}

/* Is the target, as a whole, a call that can be made now? */
static bool
is_next_call(const struct layout *layout, const struct expr *target)
{
    /* A call with several columns stands as a row of them. */
    bool is_row = expr_makes_row(target) &&
                  target->op.func == func_behind_syntax("row_of_join") && target->arg_count > 1;
    const struct expr *call = is_row ? target->args[1] : target;
    return call->kind == EXPR_SET_CALL && is_row == (call->op.set_func->column_count > 1) &&
           !has_open_argument(layout, call);
}

/* Are the next calls the last ones, and is each of them a whole target? */
static bool
ends_select_list(const struct query *query, const struct layout *layout)
{
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if (has_open_call(layout, target) && !is_next_call(layout, target)) {
            return false;
        }
    }
    return true;
}

static bool
is_beside(const struct layout *layout, const struct expr *target)
{
    return expr__has_effects(target) && !has_open_call(layout, target) &&
           !is_computed(layout, target);
}

/* The columns of the calls come behind those of `rel`. */
static enum status
add_calls(struct planner *pl, const struct set_parts *parts, struct rel *rel)
{
    struct plan_node *input = rel->node, *node = plan__node(pl, PLAN_PROJECT_SET);
    struct layout layout = rel->layout;
    node->left = input;
    double rows_of_row = 1;
    for (unsigned i = 0; i < parts->count; i++) {
        const double rows = parts->calls[i]->kind == EXPR_SET_CALL ? ROWS_OF_TARGET : 1;
        rows_of_row = MAX(rows_of_row, declared_rows(parts->calls[i], rows));
    }
    node->rows = input->rows * rows_of_row;
    node->cost = input->cost + node->rows * 0.1;
    node->sets.call_count = parts->count;
    node->sets.calls = arena_array(pl->cx->arena, struct plan_set_call, parts->count);
    for (unsigned i = 0; i < parts->count; i++) {
        struct plan_set_call *call = &node->sets.calls[i];
        TRY(compile_call(pl, parts->calls[i], &rel->layout, call));
        call->is_beside = call->function == NULL;
        for (unsigned c = 0; c < call->column_count; c++) {
            const struct expr *column =
                call->is_beside ? parts->calls[i]
                                : set_call_column(pl->cx->arena, parts->calls[i], c);
            layout__add(pl, &layout,
                        (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = column});
        }
    }
    plan__set_types(pl, node, layout.count);
    if (input->column_count > 0) {
        memcpy(node->types, input->types, input->column_count * sizeof(*node->types));
    }
    for (unsigned i = input->column_count; i < layout.count; i++) {
        node->types[i] = layout.slots[i].expr->type;
    }
    rel->node = node;
    rel->layout = layout;
    return STATUS_OK;
}

enum status
plan__set_calls(struct planner *pl, const bool *is_wanted, struct rel *rel)
{
    const struct query *query = pl->query;
    while (query->has_set_calls) {
        struct set_parts parts = {.layout = &rel->layout, .arena = pl->cx->arena};
        const bool is_last = ends_select_list(query, &rel->layout);
        unsigned beside_count = 0;
        for (unsigned i = 0; i < query->target_count; i++) {
            const struct expr *target = query->targets[i].expr;
            if (is_wanted != NULL && !is_wanted[i]) {
                continue;
            }
            note_calls(&parts, target);
            if (is_last && is_beside(&rel->layout, target)) {
                add_part(&parts, target);
                beside_count++;
            }
        }
        if (parts.count == beside_count) {
            break;
        }
        if (parts.count > TARGETS_MAX) {
            return diag_fail(pl->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                             "a query can call at most %u set-returning functions",
                             TARGETS_MAX);
        }
        ASSERT(rel->layout.count == rel->node->column_count);
        TRY(add_calls(pl, &parts, rel));
    }
    return STATUS_OK;
}

/* ---- in FROM ---- */

static const bool *
dropped_fields(struct planner *pl, const struct range *range, unsigned call_no)
{
    unsigned count = range->call_rows[call_no]->field_count,
             first = range_first_column(range, call_no);
    bool *is_dropped = arena_array(pl->cx->arena, bool, count + 1);
    for (unsigned i = 0; i < count; i++) {
        is_dropped[i] = range_field_is_dropped(range, first + i);
    }
    return is_dropped;
}

static double
usual_rows(const struct expr *call)
{
    bool reads_json = false;
    for (unsigned i = 0; i < call->arg_count; i++) {
        reads_json |= call->args[i]->type == TYPE_JSON || call->args[i]->type == TYPE_JSONB;
    }
    return call->kind != EXPR_SET_CALL ? 1 : reads_json ? ROWS_OF_JSON : ROWS_OF_CALL;
}

enum status
plan__function_scan(struct planner *pl, const struct range *range, struct plan_node **node_out)
{
    static const struct layout none = {0};
    struct plan_node *node = *node_out = plan__node(pl, PLAN_FUNCTION_SCAN);
    node->rows = 1;
    node->range = range;
    node->sets.with_ordinality = range->with_ordinality;
    node->sets.call_count = range->call_count;
    node->sets.calls = arena_array(pl->cx->arena, struct plan_set_call, range->call_count);
    for (unsigned i = 0; i < range->call_count; i++) {
        TRY(compile_call(pl, range->calls[i], &none, &node->sets.calls[i]));
        node->sets.calls[i].keeps_rows = node->sets.calls[i].is_volatile &&
                                         (range->call_count > 1 || !plan__starts_once(pl));
        if (range->call_rows[i] != NULL) {
            node->sets.calls[i].row = range->calls[i]->type;
            node->sets.calls[i].column_count = range->call_rows[i]->field_count;
            node->sets.calls[i].is_dropped = dropped_fields(pl, range, i);
        }
        node->rows =
            MAX(node->rows, declared_rows(range->calls[i], usual_rows(range->calls[i])));
    }
    node->cost = node->rows;
    return STATUS_OK;
}
