/* dead_arms.c: operands that a constant rules out, and that would count even if no row reached
 * them. PostgreSQL drops them before it looks for aggregates and windows.
 *
 *   CASE WHEN 1 = 2 THEN sum(1 / k) END       divides nothing
 *
 * Such an operand becomes NULL. All places of a query are changed alike, because the keys of
 * groups are found again by their expressions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/dead_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct search {
    struct planner *pl;
    bool is_found;
};

/* Is operand `no` ruled out by operand `by`? */
static bool
rules_out(const struct search *search, const struct expr *expr, unsigned by, unsigned no)
{
    struct planner *pl = search->pl;
    const struct expr *operand = expr->args[by];
    switch (expr->kind) {
    case EXPR_CASE:
        return by % 2 == 0 && by < no &&
               plan__always_passes(pl, operand, no == by + 1 ? EXPR_IS_NOT_TRUE : EXPR_IS_TRUE);
    case EXPR_COALESCE:
        return by < no && plan__always_passes(pl, operand, EXPR_IS_NOT_NULL);
    case EXPR_AND:
        return plan__always_passes(pl, operand, EXPR_IS_FALSE);
    case EXPR_OR:
        return plan__always_passes(pl, operand, EXPR_IS_TRUE);
    default:
        return by < expr_strict_arg_count(expr) &&
               plan__always_passes(pl, operand, EXPR_IS_NULL);
    }
}

/* Of two operands that rule each other out, the first one stays. */
static bool
prevails(const struct search *search, const struct expr *expr, unsigned one, unsigned other)
{
    return rules_out(search, expr, one, other) &&
           (one < other || !rules_out(search, expr, other, one));
}

/* Those of sub-queries do not count. */
static bool
has_aggregate(struct expr *expr)
{
    bool has = expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW;
    for (unsigned i = 0; !has && i < expr->arg_count; i++) {
        has = has_aggregate(expr->args[i]);
    }
    return has;
}

static bool
is_dead(const struct search *search, const struct expr *expr, unsigned no)
{
    enum { OPERANDS_MAX = 256 }; /* each is compared with each */
    bool is = false;
    if (expr->arg_count > 1 && has_aggregate(expr->args[no])) {
        for (unsigned by = 0; !is && by < MIN(expr->arg_count, OPERANDS_MAX); by++) {
            is = by != no && prevails(search, expr, by, no);
        }
    }
    return is;
}

/* expr_visit_fn */
static void
note_dead(void *arg, struct expr *expr, unsigned depth)
{
    struct search *search = arg;
    UNUSED(depth);
    for (unsigned i = 0; !search->is_found && i < expr->arg_count; i++) {
        search->is_found = is_dead(search, expr, i);
    }
}

/* expr_replace_fn */
static struct expr *
drop_dead(void *arg, const struct expr *expr, unsigned depth)
{
    struct search *search = arg;
    struct arena *arena = search->pl->cx->arena;
    struct expr *result = (struct expr *)expr;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!is_dead(search, expr, i)) {
            continue;
        }
        result = expr__with_arg(arena, expr, result, i, expr__null_like(arena, expr->args[i]));
        if (expr->kind == EXPR_CASE && i % 2 == 0 && i + 1 < expr->arg_count) {
            result->op.has_operand = false; /* a constant, which a NULL does not compare */
        }
    }
    return result == expr
               ? NULL
               : expr_copy(&(struct tree_copy){arena, drop_dead, search}, result, depth);
}

static const struct query *
without_dead(struct search *search, const struct query *query)
{
    query_walk(query, 0, note_dead, search);
    const struct tree_copy copy = {search->pl->cx->arena, drop_dead, search};
    return search->is_found ? query_copy(&copy, query, 0) : query;
}

void
plan__drop_dead_aggregates(struct planner *pl)
{
    if (pl->query->has_aggregates || pl->query->window_count > 0) {
        pl->query = without_dead(&(struct search){.pl = pl}, pl->query);
    }
}
