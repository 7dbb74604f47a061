/* shifted.c: an equation with an integer and a constant added to it, solved for that integer.
 *
 *   ON b.id = a.id OR b.id = a.id + 1      can look a.id up at b.id and at b.id - 1
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static bool
is_plain_integer(const struct type *type)
{
    return type == TYPE_INT2 || type == TYPE_INT4 || type == TYPE_INT8;
}

/* Returns 0 for any other expression. The bound keeps a sum with an int4 within an int8. */
static int64_t
small_constant(const struct expr *expr)
{
    const struct value *value = is_plain_integer(expr->type) ? expr_constant(expr) : NULL;
    const int64_t number =
        value != NULL && !value->is_null ? value_integer(expr->type, value) : 0;
    return number >= INT32_MIN && number <= INT32_MAX ? number : 0;
}

struct shifted
expr__as_shifted(const struct expr *expr)
{
    const char *sign = expr->kind == EXPR_FUNC && expr->arg_count == 2 &&
                               is_plain_integer(expr->type) && expr->op.func->origin == NULL
                           ? func_operator_sign(expr->op.func)
                           : NULL;
    const bool adds = sign != NULL && strcmp(sign, "+") == 0;
    const unsigned places = adds ? 2 : sign != NULL && strcmp(sign, "-") == 0;
    for (unsigned i = 0; i < places; i++) {
        const int64_t number = small_constant(expr->args[1 - i]);
        if (number != 0 && is_plain_integer(expr->args[i]->type)) {
            return (struct shifted){expr->args[i], adds ? number : -number};
        }
    }
    return (struct shifted){0};
}

static struct expr *
with_number(struct arena *arena, enum expr_kind kind, const struct expr *value, int64_t number)
{
    struct expr *constant = arena_new(arena, struct expr),
                *both = arena_new(arena, struct expr);
    *constant = (struct expr){.kind = EXPR_CONST, .type = TYPE_INT8, .typmod = -1};
    constant->constant.i64 = number;
    *both = (struct expr){.kind = kind, .type = TYPE_INT8, .typmod = -1, .arg_count = 2};
    both->args = arena_array(arena, struct expr *, 2);
    both->args[0] = (struct expr *)value;
    both->args[1] = constant;
    return both;
}

/* expr_visit_fn */
static void
note_row_value(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN ||
                      (expr->kind == EXPR_PARAM && expr->param_no >= LOOP_PARAM_FIRST);
}

struct expr *
expr__solve(struct arena *arena, const struct expr *equation, unsigned no)
{
    const int64_t offset = expr__as_shifted(equation->args[no]).offset;
    const struct expr *sum = equation->args[1 - no];
    bool is_of_row = false;
    expr_walk(sum, 0, note_row_value, &is_of_row);
    if (offset == 0 || !is_of_row || !is_plain_integer(sum->type) ||
        expr__has_query_inside(sum)) {
        return NULL;
    }
    if (sum->type == TYPE_INT8) {
        sum = offset > 0 ? with_number(arena, EXPR_GREATEST, sum, INT64_MIN + offset)
                         : with_number(arena, EXPR_LEAST, sum, INT64_MAX + offset);
    }
    struct expr *back = with_number(arena, EXPR_FUNC, sum, offset > 0 ? offset : -offset);
    back->op.func = operator_func(offset > 0 ? "-" : "+", sum->type, TYPE_INT8);
    ASSERT(back->op.func != NULL);
    return back;
}

struct expr *
expr__with_solutions(struct arena *arena, const struct expr *condition)
{
    struct expr *copy = (struct expr *)condition;
    if (condition->kind == EXPR_AND || condition->kind == EXPR_OR) {
        for (unsigned i = 0; i < condition->arg_count; i++) {
            copy = expr__with_arg(arena, condition, copy, i,
                                  expr__with_solutions(arena, condition->args[i]));
        }
        return copy;
    }
    for (unsigned i = 0; plan__is_hashable(condition) && i < 2; i++) {
        const bool has_outer_value =
            expr__mask(condition->args[i]) != 0 && expr__mask(condition->args[1 - i]) == 0;
        struct expr *solution = has_outer_value ? expr__solve(arena, condition, i) : NULL;
        if (solution != NULL) {
            const struct expr *operand = expr__as_shifted(condition->args[i]).operand;
            copy = expr__with_arg(arena, condition, copy, 0, (struct expr *)operand);
            copy = expr__with_arg(arena, condition, copy, 1, solution);
            copy->op.func = operator_func("=", operand->type, solution->type);
            ASSERT(copy->op.func != NULL);
            break;
        }
    }
    return copy;
}
