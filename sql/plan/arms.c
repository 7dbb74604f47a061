/* arms.c: what all arms of an OR say about one range is a condition on that range alone, too.
 * It drops rows before they are joined; the OR itself stays, for it says more.
 *
 *   (a.x = 1 AND b.y < 5) OR (a.x = 2 AND b.y > 8)
 *   says   a.x = 1 OR a.x = 2   and   b.y < 5 OR b.y > 8
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static bool
is_of_range(const struct expr *expr, uint64_t range)
{
    return expr__mask(expr) == range && !expr__has_query_inside(expr) &&
           !expr__is_volatile(expr);
}

/* What the arm says about the range; NULL: nothing. */
static struct expr *
part_of_arm(struct planner *pl, struct expr *arm, uint64_t range)
{
    if (is_of_range(arm, range)) {
        return arm;
    }
    struct logic_list all = {.kind = EXPR_AND};
    for (unsigned i = 0; arm->kind == EXPR_AND && i < arm->arg_count; i++) {
        logic_list_add(&all, pl->cx->arena, part_of_arm(pl, arm->args[i], range));
    }
    return all.expr;
}

static struct expr *
part_of_or(struct planner *pl, const struct expr *either, uint64_t range)
{
    struct expr *parts = arena_new(pl->cx->arena, struct expr);
    *parts = *either;
    parts->args = arena_array(pl->cx->arena, struct expr *, either->arg_count);
    for (unsigned i = 0; i < either->arg_count; i++) {
        parts->args[i] = part_of_arm(pl, either->args[i], range);
        if (parts->args[i] == NULL) {
            return NULL;
        }
    }
    return parts;
}

void
plan__split_arms(struct planner *pl, struct conjuncts *conds)
{
    unsigned written = conds->count;
    for (unsigned i = 0; i < written; i++) {
        const struct conjunct cond = conds->list[i];
        bool has_several = (cond.mask & (cond.mask - 1)) != 0;
        if (cond.placed || cond.inside != 0 || cond.expr->kind != EXPR_OR || !has_several) {
            continue;
        }
        for (uint64_t left = cond.mask; left != 0; left &= left - 1) {
            conjuncts__add(pl, conds, part_of_or(pl, cond.expr, left & -left));
        }
    }
}
