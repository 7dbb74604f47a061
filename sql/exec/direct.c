/* direct.c: the one row of a query without FROM, computed without running its operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/call_chain.h"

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

static bool is_pure(const struct px *px);

static bool
is_pure_domain(const struct px_domain *domain)
{
    bool is = true;
    for (unsigned i = 0; is && i < domain->count; i++) {
        is = is_pure(domain->conditions[i]);
    }
    return is;
}

static bool
is_pure_cast(const struct px *px)
{
    switch (px->cast.method) {
    case CAST_RELABEL:
        return true;
    case CAST_FUNC:
        return is_pure_function(px->cast.func);
    case CAST_DOMAIN:
        return is_pure_domain(px->domain);
    case CAST_TEXT:
        return has_fixed_text(px->type) && has_fixed_text(px->args[0]->type);
    default:
        return false;
    }
}

static bool
is_pure(const struct px *px)
{
    bool is = px->subplan == NULL && px->user_function == NULL && px->old_part == NULL &&
              is_pure_function(px->func) && (px->kind != EXPR_CAST || is_pure_cast(px)) &&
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

static enum status compute(struct execution *ex, const struct px *px, struct value *value_out);

/* A parameter or a constant is read where it lies, and all else is computed into `room`. */
static inline enum status
find_value(struct execution *ex, const struct px *px, struct value *room,
           const struct value **value_out)
{
    const struct sql_context *cx = ex->cx;
    if (px->kind == EXPR_PARAM && !px->of_executor && px->no < cx->param_count) {
        *value_out = &cx->params[px->no];
        return STATUS_OK;
    }
    if (px->kind == EXPR_CONST) {
        *value_out = &px->constant;
        return STATUS_OK;
    }
    *value_out = room;
    return px__note_outcome(ex, px, compute(ex, px, room));
}

/* The vectors of the call point into values, so it allocates nothing. */
static enum status
compute_call(struct execution *ex, const struct px *px, const struct func *func,
             struct value *value_out)
{
    struct sql_context *cx = ex->cx;
    struct vector args[DIRECT_ARGS_MAX];
    struct value few[DIRECT_ARGS_MAX];
    struct value *rooms = px->type->physical == PHYSICAL_BYTES /* which may borrow from them */
                              ? arena_alloc(cx->arena, sizeof(few))
                              : few;
    bool has_null = false;
    for (unsigned n = 0; n < px->arg_count; n++) {
        const unsigned i = func_nth_argument(func, px->arg_count, n);
        const struct px *arg = px->args[i];
        const struct value *value;
        TRY(find_value(ex, arg, &rooms[i], &value));
        has_null |= value->is_null;
        /* A function does not change its arguments. */
        args[i] = (struct vector){.type = arg->type,
                                  .is_constant = true,
                                  .nulls = value->is_null ? (bool *)&value->is_null : NULL,
                                  .data = (void *)&value->bytes};
    }
    *value_out = (struct value){.is_null = has_null && func->strict};
    if (value_out->is_null) {
        return STATUS_OK;
    }
    struct vector result = {.type = px->type, .data = &value_out->bytes};
    TRY(px__run(ex, px, func, args, px->arg_count, 1, cx->arena, &result));
    if (result.nulls != NULL || result.data != &value_out->bytes) {
        struct value value;
        vector_get(&result, 0, &value);
        *value_out = value;
    }
    return STATUS_OK;
}

static enum status
compute_and_or(struct execution *ex, const struct px *px, struct value *value_out)
{
    const bool deciding = px->kind == EXPR_OR;
    *value_out = (struct value){.b = !deciding};
    for (unsigned i = 0; i < px->arg_count; i++) {
        struct value room;
        const struct value *value;
        TRY(find_value(ex, px->args[i], &room, &value));
        if (!value->is_null && (value->b != 0) == deciding) {
            *value_out = (struct value){.b = deciding};
            break;
        }
        value_out->is_null |= value->is_null;
    }
    return STATUS_OK;
}

/* What has no case here is a batch of one row. */
static enum status
compute(struct execution *ex, const struct px *px, struct value *value_out)
{
    TRY(thread_check_stack(ex->cx->diag));
    if (px->kind == EXPR_FUNC && px->func->run != NULL && px->arg_count <= DIRECT_ARGS_MAX) {
        return compute_call(ex, px, px->func, value_out);
    }
    if (px->kind == EXPR_CAST && px->cast.method == CAST_FUNC && px->typmod < 0 &&
        px->arg_count == 1) {
        return compute_call(ex, px, px->cast.func, value_out);
    }
    return px->kind == EXPR_AND || px->kind == EXPR_OR
               ? compute_and_or(ex, px, value_out)
               : px__value(ex, px, ex->cx->arena, value_out);
}

enum status
execution_compute_directly(struct execution *ex, struct sql_context *cx,
                           struct value *values_out)
{
    const struct plan_node *root = ex->plan->root;
    if (UNLIKELY(!ex->has_tried_chain) && root->column_count == 1) {
        ex->chain = call_chain__make(root->project.targets[0], cx->param_count, &ex->arena);
        ex->has_tried_chain = true;
    }
    if (ex->chain != NULL) {
        bool is_done;
        ex->failed = CONSTANCY_NONE;
        enum status status = call_chain__run(ex->chain, cx, values_out, &is_done);
        if (status != STATUS_OK || is_done) {
            return status;
        }
    }
    execution__renew(ex, cx);
    for (unsigned i = 0; i < root->column_count; i++) {
        const struct value *value;
        TRY(find_value(ex, root->project.targets[i], &values_out[i], &value));
        if (value != &values_out[i]) {
            values_out[i] = *value;
        }
    }
    return STATUS_OK;
}
