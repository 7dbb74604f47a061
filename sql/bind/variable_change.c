/* variable_change.c: assignments that PL/pgSQL can make in place. See variables.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/tree_walk.h"
#include "sql/bind/variables.h"
#include "sql/types/array.h"

#define ARRAY_APPEND_OID 378U
#define ARRAY_PREPEND_OID 379U
#define ARRAY_CAT_OID 383U
#define TEXTCAT_OID 1258U

static enum variable_change
change_of(const struct expr *call)
{
    if (call->kind != EXPR_FUNC || call->op.user_call != NULL || call->op.place_no != 0) {
        return CHANGE_NONE;
    }
    switch (call->op.func->oid) {
    case TEXTCAT_OID:
        return CHANGE_APPENDS_TEXT;
    case ARRAY_APPEND_OID:
        return CHANGE_APPENDS_ELEMENT;
    case ARRAY_PREPEND_OID:
        return CHANGE_PREPENDS_ELEMENT;
    case ARRAY_CAT_OID:
        return CHANGE_APPENDS_ARRAY;
    default:
        return expr_calls(call, "array_set_element") &&
                       call->arg_count <= 2 + ARRAY_DIMENSIONS_MAX
                   ? CHANGE_SETS_ELEMENT
                   : CHANGE_NONE;
    }
}

unsigned
variable_change_argument(enum variable_change change, const struct expr *call, unsigned n)
{
    return change == CHANGE_PREPENDS_ELEMENT
               ? 1 - n
               : func_nth_argument(call->op.func, call->arg_count, n);
}

/* The query has one row, and its targets are computed for it. */
static bool
is_expression(const struct query *query)
{
    return query->kind == QUERY_SELECT && query->range_count == 0 && query->left == NULL &&
           query->where == NULL && query->having == NULL && query->limit == NULL &&
           query->offset == NULL && query->sort_count == 0 && query->group_count == 0 &&
           query->grouping_count == 0 && query->window_count == 0 && !query->distinct &&
           !query->has_aggregates && !query->has_set_calls;
}

bool
query_is_simple(const struct query *query)
{
    bool is_simple = is_expression(query);
    for (unsigned i = 0; is_simple && i < query->target_count; i++) {
        is_simple = !expr__has_query_inside(query->targets[i].expr);
    }
    return is_simple;
}

/* Without the casts that the binder has put between a domain and its base type. */
static struct expr *
without_relabeling(struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL &&
           !expr->op.cast_explicit) {
        expr = expr->args[0];
    }
    return expr;
}

/* Returns the use of parameter `param_no` that the value of `query` is a change of, or NULL. */
static const struct expr *
changed_variable(const struct query *query, unsigned param_no)
{
    if (!is_expression(query) || query->target_count != 1) {
        return NULL;
    }
    const struct expr *call = without_relabeling(query->targets[0].expr);
    const enum variable_change change = change_of(call);
    const struct expr *variable =
        change == CHANGE_NONE
            ? NULL
            : without_relabeling(call->args[variable_change_argument(change, call, 0)]);
    return variable != NULL && variable->kind == EXPR_PARAM && variable->param_no == param_no
               ? variable
               : NULL;
}

enum status
bind_domain_of_change(struct sql_context *cx, struct query *query, unsigned param_no)
{
    const struct expr *variable = changed_variable(query, param_no);
    if (variable == NULL) {
        return STATUS_OK;
    }
    struct expr **value = &query->targets[0].expr;
    return (*value)->type != variable->type &&
                   (*value)->type == type_without_domain(variable->type)
               ? bind_variable_conversion(cx, *value, variable->type, -1, value)
               : STATUS_OK;
}

void
bind_as_change(struct sql_context *cx, struct query *query, unsigned param_no)
{
    const struct expr *variable = changed_variable(query, param_no);
    if (variable == NULL || query->targets[0].expr->type != variable->type) {
        return;
    }
    const struct target whole = query->targets[0];
    struct expr *call = without_relabeling(whole.expr);
    const enum variable_change change = change_of(call);
    query->target_count = call->arg_count;
    query->targets = arena_array(cx->arena, struct target, call->arg_count);
    for (unsigned i = 1; i < call->arg_count; i++) {
        const unsigned no = variable_change_argument(change, call, i);
        query->targets[i - 1] = (struct target){.expr = call->args[no], .name = whole.name};
    }
    query->targets[call->arg_count - 1] =
        (struct target){.expr = call, .name = whole.name, .junk = true};
}

enum variable_change
query_variable_change(const struct query *query, const struct expr **call_out)
{
    if (!is_expression(query) || query->target_count < 2 ||
        !query->targets[query->target_count - 1].junk) {
        return CHANGE_NONE;
    }
    *call_out = query->targets[query->target_count - 1].expr;
    /* Only bind_as_change() makes such a query, so the name needs no second look. */
    return (*call_out)->arg_count > 2 ? CHANGE_SETS_ELEMENT : change_of(*call_out);
}
