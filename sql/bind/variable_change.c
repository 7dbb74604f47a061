/* variable_change.c: assignments that PL/pgSQL can make in place. See variables.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/tree_walk.h"
#include "sql/bind/variables.h"

#define ARRAY_APPEND_OID 378U
#define TEXTCAT_OID 1258U

static enum variable_change
change_of(const struct expr *call)
{
    if (call->kind != EXPR_FUNC || call->op.user_call != NULL || call->op.place_no != 0) {
        return CHANGE_NONE;
    }
    return call->op.func->oid == TEXTCAT_OID        ? CHANGE_APPENDS_TEXT
           : call->op.func->oid == ARRAY_APPEND_OID ? CHANGE_APPENDS_ELEMENT
           : expr_calls(call, "array_set_element") && call->arg_count == 3 ? CHANGE_SETS_ELEMENT
                                                                           : CHANGE_NONE;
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

void
bind_as_change(struct arena *arena, struct query *query, unsigned param_no)
{
    if (!is_expression(query) || query->target_count != 1) {
        return;
    }
    const struct target whole = query->targets[0];
    const struct expr *call = whole.expr;
    if (change_of(call) == CHANGE_NONE || call->args[0]->kind != EXPR_PARAM ||
        call->args[0]->param_no != param_no || call->args[0]->type != call->type) {
        return;
    }
    query->target_count = call->arg_count;
    query->targets = arena_array(arena, struct target, call->arg_count);
    for (unsigned i = 1; i < call->arg_count; i++) {
        const unsigned no = func_nth_argument(call->op.func, call->arg_count, i);
        query->targets[i - 1] = (struct target){.expr = call->args[no], .name = whole.name};
    }
    query->targets[call->arg_count - 1] =
        (struct target){.expr = whole.expr, .name = whole.name, .junk = true};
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
    return (*call_out)->arg_count == 3 ? CHANGE_SETS_ELEMENT : change_of(*call_out);
}
