/* direct.c: the one row of a query without FROM, computed without running its operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

static bool
is_pure_function(const struct func *func)
{
    return func == NULL || (func->volatility == VOLATILITY_IMMUTABLE && func->origin == NULL);
}

static bool
has_fixed_text(const struct type *type)
{
    return type_is_integer(type) || type == TYPE_TEXT || type == TYPE_NUMERIC;
}

static bool
is_pure_cast(const struct px *px)
{
    switch (px->cast.method) {
    case CAST_RELABEL:
        return true;
    case CAST_FUNC:
        return is_pure_function(px->cast.func);
    case CAST_TEXT:
        return has_fixed_text(px->type) && has_fixed_text(px->args[0]->type);
    default:
        return false;
    }
}

static bool
is_pure(const struct px *px)
{
    bool is = px->subplan == NULL && px->user_function == NULL && is_pure_function(px->func) &&
              (px->kind != EXPR_CAST || is_pure_cast(px)) &&
              thread_check_stack(&(struct diag){0}) == STATUS_OK;
    for (unsigned i = 0; is && i < px->arg_count; i++) {
        is = px->args[i] == NULL || is_pure(px->args[i]);
    }
    return is;
}

bool
plan_is_direct(const struct plan *plan)
{
    const struct plan_node *root = plan->root;
    bool is = root != NULL && root->kind == PLAN_PROJECT && root->filter == NULL &&
              root->left->kind == PLAN_RESULT && root->left->filter == NULL &&
              plan->lock_count == 0 && plan->with_count == 0;
    for (unsigned i = 0; is && i < root->column_count; i++) {
        is = is_pure(root->project.targets[i]);
    }
    return is;
}

enum status
execution_compute_directly(struct execution *ex, struct sql_context *cx,
                           struct value *values_out)
{
    const struct plan_node *root = ex->plan->root;
    execution__renew(ex, cx);
    for (unsigned i = 0; i < root->column_count; i++) {
        TRY(px__value(ex, root->project.targets[i], cx->arena, &values_out[i]));
    }
    return STATUS_OK;
}
