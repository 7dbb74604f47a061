/* dead_calls.c: see dead_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/dead_calls.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/call_body.h"

unsigned
expr_strict_arg_count(const struct expr *expr)
{
    if (expr->kind == EXPR_CAST) {
        const struct cast *cast = &expr->op.cast;
        return cast->method == CAST_RELABEL || cast->method == CAST_TEXT ||
               (cast->method == CAST_FUNC && cast->func->strict);
    }
    if (expr->kind != EXPR_FUNC || expr->op.aggregate != NULL) {
        return 0;
    }
    const struct user_call *user = expr->op.user_call;
    if (user != NULL) {
        /* PostgreSQL folds no call that returns a set or an anonymous record. */
        const struct func *func = &user->function->func;
        const bool folds = !user->function->returns_set && func->result != TYPE_RECORD;
        return folds && func->strict && user->form == CALL_PLAIN ? expr->arg_count : 0;
    }
    const struct func *func = expr->op.func;
    if (!func->strict || func->run == NULL) {
        return 0;
    }
    /* The values for a VARIADIC parameter are one array to PostgreSQL, and subscripts are no
     * arguments, so only a NULL before them counts. */
    return func->variadic ? func->arg_count > 1 : expr->arg_count;
}

static bool
is_subscript(const struct expr *expr)
{
    return expr_calls(expr, "array_subscript") || expr_calls(expr, "array_slice") ||
           expr_calls(expr, "name_subscript") || expr_calls(expr, "point_subscript");
}

/* Those of sub-queries do not count. */
static bool
has_set_call(const struct expr *expr)
{
    bool has = expr != NULL && expr->kind == EXPR_SET_CALL;
    for (unsigned i = 0; expr != NULL && !has && i < expr->arg_count; i++) {
        has = has_set_call(expr->args[i]);
    }
    return has;
}

/* Subscripts are folded only if all operands are constants, so their sets give rows. */
static bool
is_always_null(const struct expr *expr)
{
    if (is_subscript(expr) && has_set_call(expr)) {
        return false;
    }
    bool is = expr->kind == EXPR_CONST && expr->constant.is_null;
    for (unsigned i = expr_strict_arg_count(expr); !is && i > 0; i--) {
        is = is_always_null(expr->args[i - 1]);
    }
    return is;
}

static struct expr *
null_for(struct sql_context *cx, const struct expr *expr)
{
    struct expr *null = bind__null(&(struct binder){.cx = cx, .arena = cx->arena}, expr->type);
    null->typmod = expr->typmod;
    null->collation = expr->collation;
    return null;
}

/* expr_replace_fn */
static struct expr *
drop_sets(void *arg, const struct expr *expr, unsigned depth)
{
    struct sql_context *cx = arg;
    if (expr->kind != EXPR_FUNC || !has_set_call(expr)) {
        return NULL;
    }
    if (is_always_null(expr)) {
        return null_for(cx, expr);
    }
    if (expr->op.user_call == NULL || expr->op.user_call->function->returns_set) {
        return NULL;
    }
    const bool *is_ignored = call_body_ignored_args(cx, expr);
    bool drops = false;
    for (unsigned i = 1; !drops && i < MIN(expr->arg_count, FUNC_ARGS_MAX + 1U); i++) {
        drops = is_ignored[i] && has_set_call(expr->args[i]);
    }
    if (!drops) {
        return NULL;
    }
    struct expr *call = arena_new(cx->arena, struct expr);
    *call = *expr;
    call->args = arena_array(cx->arena, struct expr *, expr->arg_count);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        call->args[i] = is_ignored[i] ? null_for(cx, expr->args[i])
                                      : expr_copy(&(struct tree_copy){cx->arena, drop_sets, cx},
                                                  expr->args[i], depth);
    }
    return call;
}

static bool
has_dead_set(struct sql_context *cx, const struct expr *expr)
{
    if (!has_set_call(expr)) {
        return false;
    }
    bool has = drop_sets(cx, expr, 0) != NULL;
    for (unsigned i = 0; !has && i < expr->arg_count; i++) {
        has = has_dead_set(cx, expr->args[i]);
    }
    return has;
}

/* All places of the query are changed alike, because the keys of groups are found again by
 * their expressions. */
const struct query *
query_without_dead_sets(struct sql_context *cx, const struct query *query)
{
    for (unsigned i = 0; query->has_set_calls && i < query->target_count; i++) {
        if (has_dead_set(cx, query->targets[i].expr)) {
            return query_copy(&(struct tree_copy){cx->arena, drop_sets, cx}, query, 0);
        }
    }
    return query;
}
