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

/* A constraint may refuse the new value, and then the old one must still be there. */
static enum status
takes_any_result(struct sql_context *cx, const struct type *type, struct expr *call,
                 bool *takes_out)
{
    struct expr *converted = NULL;
    TRY(type != call->type && type_without_domain(type) == call->type
            ? bind_variable_conversion(cx, call, type, -1, &converted)
            : STATUS_OK);
    *takes_out =
        type == call->type || (converted != NULL && without_relabeling(converted) == call);
    return STATUS_OK;
}

enum status
bind_as_change(struct sql_context *cx, struct query *query, unsigned param_no)
{
    if (!is_expression(query) || query->target_count != 1) {
        return STATUS_OK;
    }
    const struct target whole = query->targets[0];
    struct expr *call = without_relabeling(whole.expr);
    const enum variable_change change = change_of(call);
    const struct expr *variable =
        change == CHANGE_NONE
            ? NULL
            : without_relabeling(call->args[variable_change_argument(change, call, 0)]);
    if (variable == NULL || variable->kind != EXPR_PARAM || variable->param_no != param_no ||
        (call != whole.expr && whole.expr->type != variable->type)) {
        return STATUS_OK;
    }
    bool takes;
    TRY(takes_any_result(cx, variable->type, call, &takes));
    if (!takes) {
        return STATUS_OK;
    }
    query->target_count = call->arg_count;
    query->targets = arena_array(cx->arena, struct target, call->arg_count);
    for (unsigned i = 1; i < call->arg_count; i++) {
        const unsigned no = variable_change_argument(change, call, i);
        query->targets[i - 1] = (struct target){.expr = call->args[no], .name = whole.name};
    }
    query->targets[call->arg_count - 1] =
        (struct target){.expr = call, .name = whole.name, .junk = true};
    return STATUS_OK;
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
