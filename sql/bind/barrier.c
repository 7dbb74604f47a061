/* barrier.c: see barrier.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"

#include "sql/bind/tree_walk.h"
#include "sql/func/user_function.h"

static void
find_column(void *arg, struct expr *expr, unsigned depth)
{
    *(bool *)arg |= expr->kind == EXPR_COLUMN && expr->column.level == depth;
}

/* Comparisons of arrays, rows and documents can fail on their contents, and those of two types
 * on a conversion. */
static bool
compares_safely(const struct func *func)
{
    if (func == NULL || func->arg_count != 2 || func_comparison_name(func) == NULL) {
        return false;
    }
    const struct type *left = func->args[0], *right = func->args[1];
    if (left != right) {
        return (type_is_integer(left) && type_is_integer(right)) ||
               (left->category == 'S' && right->category == 'S');
    }
    return strchr("BDNS", left->category) != NULL || left == TYPE_UUID || left == TYPE_BYTEA;
}

static bool
cannot_fail(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_COLUMN:
    case EXPR_AND:
    case EXPR_OR:
    case EXPR_NOT:
    case EXPR_IS_NULL:
    case EXPR_IS_NOT_NULL:
        return true;
    case EXPR_CAST:
        return (expr->op.cast.method == CAST_RELABEL && expr->typmod < 0) ||
               (expr->type == TYPE_INT8 && type_is_integer(expr->args[0]->type));
    case EXPR_FUNC:
        return expr->op.user_call != NULL ? expr->op.user_call->function->is_leakproof
                                          : compares_safely(expr->op.func);
    case EXPR_IN_LIST:
    case EXPR_ANY_ARRAY:
        return compares_safely(expr->op.func);
    default:
        return false;
    }
}

static bool
is_leakproof(const struct expr *expr, bool is_conditional)
{
    if (!cannot_fail(expr)) {
        bool reads_row = false;
        expr_walk(expr, 0, find_column, &reads_row);
        /* In "secret = 1 OR f()", whether f() runs tells of the row. */
        return !reads_row &&
               (!is_conditional || expr->kind == EXPR_CONST || expr->kind == EXPR_PARAM);
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!is_leakproof(expr->args[i],
                          is_conditional || expr->kind == EXPR_AND || expr->kind == EXPR_OR)) {
            return false;
        }
    }
    return true;
}

bool
expr_is_leakproof(const struct expr *expr)
{
    return !expr__is_volatile(expr) && is_leakproof(expr, false);
}

static struct expr *
new_condition(struct arena *arena, enum expr_kind kind, unsigned arg_count)
{
    struct expr *expr = arena_new(arena, struct expr);
    *expr = (struct expr){.kind = kind,
                          .type = TYPE_BOOL,
                          .typmod = -1,
                          .arg_count = arg_count,
                          .args = arena_array(arena, struct expr *, arg_count + 1)};
    return expr;
}

struct expr *
expr_guarded(struct arena *arena, struct expr *guard, struct expr *condition)
{
    if (guard == NULL || condition == NULL) {
        return guard == NULL ? condition : guard;
    }
    struct expr *guarded = new_condition(arena, EXPR_CASE, 3);
    guarded->args[0] = guard;
    guarded->args[1] = condition;
    guarded->args[2] = new_condition(arena, EXPR_CONST, 0);
    return guarded;
}

static unsigned
count_conjuncts(const struct expr *condition)
{
    unsigned count = condition->kind != EXPR_AND;
    for (unsigned i = 0; condition->kind == EXPR_AND && i < condition->arg_count; i++) {
        count += count_conjuncts(condition->args[i]);
    }
    return count;
}

static void
sort_conjuncts(struct expr *condition, struct expr *safe, struct expr *leaky)
{
    if (condition->kind != EXPR_AND) {
        struct expr *list = expr_is_leakproof(condition) ? safe : leaky;
        list->args[list->arg_count++] = condition;
        return;
    }
    for (unsigned i = 0; i < condition->arg_count; i++) {
        sort_conjuncts(condition->args[i], safe, leaky);
    }
}

struct expr *
expr_behind_barrier(struct arena *arena, const struct expr *guard, struct expr *condition)
{
    if (guard == NULL || condition == NULL) {
        return condition;
    }
    unsigned count = count_conjuncts(condition);
    struct expr *safe = new_condition(arena, EXPR_AND, count),
                *leaky = new_condition(arena, EXPR_AND, count);
    safe->arg_count = leaky->arg_count = 0;
    sort_conjuncts(condition, safe, leaky);
    if (leaky->arg_count > 0) {
        safe->args[safe->arg_count++] =
            expr_guarded(arena, expr_copy(&(struct tree_copy){.arena = arena}, guard, 0),
                         leaky->arg_count == 1 ? leaky->args[0] : leaky);
    }
    return safe->arg_count == 1 ? safe->args[0] : safe;
}
