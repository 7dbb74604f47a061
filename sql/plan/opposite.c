/* opposite.c: NOT over a test becomes the opposite test, which an index, the pruning of
 * partitions or a hash join can use. Both are NULL for the same rows.
 *
 *   NOT (a < 5)   NOT (a <> b)   NOT (a IS NOT NULL)   NOT (a NOT IN (1, 2))
 *   a >= 5        a = b          a IS NULL             a IN (1, 2)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/rewrite.h"

/* The comparisons of a type that a B-tree orders are those of a total order. "=" is left out,
 * because nothing gains from its opposite. Returns NULL if there is none. */
static const struct func *
opposite_operator(const struct expr *test)
{
    static const char *const opposites[][2] = {
        {"<>", "="}, {"<", ">="}, {"<=", ">"}, {">", "<="}, {">=", "<"}};
    const struct func *func = test->op.func;
    const char *name =
        test->arg_count == 2 && func->origin == NULL ? func_comparison_name(func) : NULL;
    for (size_t i = 0; name != NULL && i < ARRAY_SIZE(opposites); i++) {
        if (strcmp(name, opposites[i][0]) == 0 && func->args[0]->extras == NULL &&
            func->args[0]->operator_class != 0 && func->args[1]->operator_class != 0) {
            return operator_func(opposites[i][1], func->args[0], func->args[1]);
        }
    }
    return NULL;
}

/* Returns NULL if it has none. A row with some NULL fields is neither NULL nor NOT NULL. */
static struct expr *
opposite_test(struct arena *arena, const struct expr *test)
{
    struct expr opposite = *test;
    if (test->kind == EXPR_FUNC) {
        opposite.op.func = opposite_operator(test);
        if (opposite.op.func == NULL) {
            return NULL;
        }
    } else if (test->kind == EXPR_IS_NOT_NULL && !type_is_row(test->args[0]->type)) {
        opposite.kind = EXPR_IS_NULL;
    } else if (test->kind == EXPR_IN_LIST && test->op.negated) {
        opposite.op.negated = false;
    } else {
        return NULL;
    }
    return memcpy(arena_new(arena, struct expr), &opposite, sizeof(opposite));
}

struct expr *
expr__turn_nots(struct arena *arena, const struct expr *condition)
{
    struct expr *turned = (struct expr *)condition;
    if (condition->kind == EXPR_NOT) {
        struct expr *opposite = opposite_test(arena, condition->args[0]);
        return opposite != NULL ? opposite : turned;
    }
    for (unsigned i = 0; (condition->kind == EXPR_AND || condition->kind == EXPR_OR) &&
                         i < condition->arg_count;
         i++) {
        turned = expr__with_arg(arena, condition, turned, i,
                                expr__turn_nots(arena, condition->args[i]));
    }
    return turned;
}
