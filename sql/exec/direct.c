/* direct.c: the one row of a query without FROM, computed without running its operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

#define DIRECT_ARGS_MAX 3U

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

/* NULL: it must be computed. */
static const struct value *
known_value(const struct sql_context *cx, const struct px *px)
{
    if (px->kind == EXPR_PARAM && !px->of_executor && px->no < cx->param_count) {
        return &cx->params[px->no];
    }
    return px->kind == EXPR_CONST ? &px->constant : NULL;
}

/* Calls read their parameters and constants where they lie. All else is a batch of one row. */
static enum status
compute(struct execution *ex, const struct px *px, struct vector *out)
{
    struct sql_context *cx = ex->cx;
    if (px->kind != EXPR_FUNC || px->func->run == NULL || px->arg_count > DIRECT_ARGS_MAX) {
        return px__eval(ex, px, &(const struct batch){.row_count = 1}, cx->arena, out);
    }
    struct vector args[DIRECT_ARGS_MAX];
    for (unsigned i = 0; i < px->arg_count; i++) {
        const struct px *arg = px->args[i];
        const struct value *value = known_value(cx, arg);
        if (value != NULL && !value->is_null) { /* a function does not change its arguments */
            args[i] = (struct vector){
                .type = arg->type, .is_constant = true, .data = (void *)&value->bytes};
        } else {
            TRY(thread_check_stack(cx->diag));
            TRY(compute(ex, arg, &args[i]));
        }
    }
    return px__call(ex, px, px->func, px->type, args, px->arg_count, 1, cx->arena, out);
}

enum status
execution_compute_directly(struct execution *ex, struct sql_context *cx,
                           struct value *values_out)
{
    const struct plan_node *root = ex->plan->root;
    execution__renew(ex, cx);
    for (unsigned i = 0; i < root->column_count; i++) {
        const struct value *known = known_value(cx, root->project.targets[i]);
        if (known != NULL) {
            values_out[i] = *known;
            continue;
        }
        struct vector result;
        TRY(compute(ex, root->project.targets[i], &result));
        vector_get(&result, 0, &values_out[i]);
    }
    return STATUS_OK;
}
