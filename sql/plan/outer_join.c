/* outer_join.c: outer joins whose additional rows are dropped later are inner joins.
 *
 * The rows that an outer join adds have NULL in all columns of one side. A condition that is
 * never true for such a row drops them all: "t LEFT JOIN u ON .. WHERE u.c = 5".
 *
 * If the ON of an outer join is such a condition for its kept side, the join adds nothing to
 * the rows that lack that side. So it may also be made after an outer join around it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* What all arguments have in common. */
static uint64_t
common(const struct expr *expr, uint64_t (*of)(const struct expr *))
{
    uint64_t mask = UINT64_MAX;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        mask &= of(expr->args[i]);
    }
    return expr->arg_count > 0 ? mask : 0;
}

static uint64_t
of_any(const struct expr *expr, uint64_t (*of)(const struct expr *))
{
    uint64_t mask = 0;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        mask |= of(expr->args[i]);
    }
    return mask;
}

uint64_t
expr__null_with(const struct expr *expr)
{
    switch (expr->kind) {
    case EXPR_COLUMN:
        return expr->column.level == 0 ? UINT64_C(1) << expr->column.range_no : 0;
    case EXPR_FUNC:
        return expr->op.func->strict ? of_any(expr, expr__null_with) : 0;
    case EXPR_CAST:
    case EXPR_NOT:
    case EXPR_NULLIF:
    case EXPR_IN_LIST:
        return expr__null_with(expr->args[0]);
    case EXPR_AND:
    case EXPR_OR:
    case EXPR_COALESCE:
    case EXPR_GREATEST:
    case EXPR_LEAST:
        return common(expr, expr__null_with);
    default:
        return 0;
    }
}

/* Ranges: if all columns of one of them are NULL, the condition is not true. */
static uint64_t
refuses(const struct expr *expr)
{
    if (expr == NULL) {
        return 0;
    }
    switch (expr->kind) {
    case EXPR_AND:
        return of_any(expr, refuses);
    case EXPR_OR:
        return common(expr, refuses);
    case EXPR_IS_TRUE:
        return refuses(expr->args[0]);
    case EXPR_IS_NOT_NULL:
    case EXPR_IS_FALSE:
        return expr__null_with(expr->args[0]);
    case EXPR_IN_SUBQUERY:
    case EXPR_ANY_ARRAY: /* negated: true of no values */
        return expr->op.negated ? 0 : expr__null_with(expr->args[0]);
    default:
        return expr__null_with(expr);
    }
}

static enum join_kind
reduced(const struct from_item *item, uint64_t refused)
{
    bool left = (from__mask(item->left) & refused) != 0;
    bool right = (from__mask(item->right) & refused) != 0;
    switch (item->join) {
    case JOIN_LEFT:
        return right ? JOIN_INNER : JOIN_LEFT;
    case JOIN_RIGHT:
        return left ? JOIN_INNER : JOIN_RIGHT;
    case JOIN_FULL:
        return left && right ? JOIN_INNER : left ? JOIN_LEFT : right ? JOIN_RIGHT : JOIN_FULL;
    default:
        return item->join;
    }
}

/* `refused`: rows in which one of these ranges is all NULL are dropped above. A side that may
 * be missing from the result of a join also loses the rows that ON refuses. */
static void
reduce(struct from_item *item, uint64_t refused)
{
    if (!item->is_join) {
        return;
    }
    item->join = reduced(item, refused);
    uint64_t on = refuses(item->on), left = refused | on, right = refused | on;
    if (item->join == JOIN_LEFT || item->join == JOIN_ANTI) {
        left = refused;
        right = on;
    } else if (item->join == JOIN_RIGHT) {
        left = on;
        right = refused;
    } else if (item->join == JOIN_FULL) {
        left = right = 0;
    }
    reduce(item->left, left);
    reduce(item->right, right);
}

void
query__reduce_outer_joins(struct query *query)
{
    uint64_t refused = refuses(query->where);
    for (unsigned i = 0; i < query->from_count; i++) {
        reduce(query->from[i], refused);
    }
}

/* Does a term read one of the ranges `some`, and none of `none`? */
static bool
has_term_on(const struct expr *condition, uint64_t some, uint64_t none)
{
    if (condition->kind != EXPR_AND) {
        const uint64_t mask = expr__mask(condition);
        return (mask & some) != 0 && (mask & none) == 0;
    }
    bool has = false;
    for (unsigned i = 0; !has && i < condition->arg_count; i++) {
        has = has_term_on(condition->args[i], some, none);
    }
    return has;
}

static bool
may_lift(const struct from_item *outer, const struct expr *where)
{
    const struct from_item *inner = from__optional_side(outer);
    if (!from__is_one_sided(outer) || !from__is_one_sided(inner) || outer->on == NULL) {
        return false;
    }
    const uint64_t kept = from__mask(from__kept_side(inner));
    const uint64_t last = from__mask(from__optional_side(inner));
    return (refuses(inner->on) & kept) != 0 && (expr__mask(outer->on) & last) == 0 &&
           has_term_on(where, kept, last);
}

struct from_item *
from__join_like(struct arena *arena, const struct from_item *like, struct from_item *kept,
                struct from_item *optional)
{
    struct from_item *join = memcpy(arena_new(arena, struct from_item), like, sizeof(*like));
    join->left = like->join == JOIN_RIGHT ? optional : kept;
    join->right = like->join == JOIN_RIGHT ? kept : optional;
    return join;
}

struct from_item *
from__lift_joins(struct arena *arena, struct from_item *item, const struct expr *where)
{
    if (!item->is_join || item->join == JOIN_FULL) {
        return item;
    }
    struct from_item *first = from__kept_side(item), *second = from__optional_side(item);
    if (may_lift(item, where)) {
        struct from_item *below = from__join_like(arena, item, first, from__kept_side(second));
        return from__lift_joins(
            arena, from__join_like(arena, second, below, from__optional_side(second)), where);
    }
    struct from_item *new_first = from__lift_joins(arena, first, where);
    struct from_item *new_second = item->join == JOIN_INNER || item->join == JOIN_CROSS
                                       ? from__lift_joins(arena, second, where)
                                       : second;
    return new_first == first && new_second == second
               ? item
               : from__join_like(arena, item, new_first, new_second);
}
