/* common_terms.c: a term that all arms of an OR have is taken out of it, so that it can be
 * the key of a join or the bound of an index. The law holds for NULL, too.
 *
 *   (a.x = b.x AND a.k = 1) OR (a.x = b.x AND b.k = 2)
 *   a.x = b.x AND (a.k = 1 OR b.k = 2)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/plan/premises.h"
#include "sql/plan/rewrite.h"

#define TERMS_TRIED_MAX 32U /* of the first arm: each is looked for in all others */

/* Could values of the parameters make them equal? */
static bool
may_be_equal(const struct planner *pl, const struct expr *a, const struct expr *b)
{
    if (a->arg_count == 0 || a->arg_count != b->arg_count) {
        return (premises__see(pl, a) && premises__see(pl, b)) || expr_equal(a, b);
    }
    bool may = a->kind == b->kind && a->op.func == b->op.func;
    for (unsigned i = 0; may && i < a->arg_count; i++) {
        may = may_be_equal(pl, a->args[i], b->args[i]);
    }
    return may;
}

/* inquiry_fn */
static struct finding
find_equality(struct planner *pl, const struct inquiry *inquiry)
{
    UNUSED(pl);
    return (struct finding){.is_known = true,
                            .value.b = expr_equal(inquiry->exprs[0], inquiry->exprs[1])};
}

static bool
is_equal(const struct planner *pl, const struct expr *a, const struct expr *b)
{
    const bool is = expr_equal(a, b);
    if (is || pl->plan->premises == NULL || !may_be_equal(pl, a, b)) {
        return is;
    }
    const struct expr *const both[] = {a, b};
    const struct premise *premise = premises__ask(pl, &(struct inquiry){.find = find_equality,
                                                                        .use = FINDING_DECISION,
                                                                        .type = TYPE_BOOL,
                                                                        .count = 2,
                                                                        .exprs = both});
    return premise != NULL && premise->finding.value.b != 0;
}

static bool
has_term(const struct planner *pl, const struct expr *all, const struct expr *term)
{
    for (unsigned i = 0; i < all->arg_count; i++) {
        if (is_equal(pl, all->args[i], term)) {
            return true;
        }
    }
    return false;
}

/* A volatile term counts, too, as in PostgreSQL: it is then computed once for all arms. */
static bool
is_common(const struct planner *pl, const struct expr *either, const struct expr *term)
{
    for (unsigned i = 1; i < either->arg_count; i++) {
        if (!has_term(pl, either->args[i], term)) {
            return false;
        }
    }
    return true;
}

/* Changes `arm`. NULL: no term is left. */
static struct expr *
remove_terms(const struct planner *pl, struct expr *arm, const struct expr *common)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < arm->arg_count; i++) {
        if (!has_term(pl, common, arm->args[i])) {
            arm->args[kept++] = arm->args[i];
        }
    }
    arm->arg_count = kept;
    return kept > 1 ? arm : kept == 1 ? arm->args[0] : NULL;
}

static struct expr *
factor_or(const struct planner *pl, struct expr *expr)
{
    struct arena *arena = pl->cx->arena;
    struct expr *either = expr__flatten(arena, expr, EXPR_OR);
    struct expr *common = expr__flatten(arena, either->args[0], EXPR_AND);
    for (unsigned i = 0; i < either->arg_count; i++) {
        either->args[i] = expr__flatten(arena, either->args[i], EXPR_AND);
    }
    unsigned tried = MIN(common->arg_count, TERMS_TRIED_MAX);
    common->arg_count = 0;
    for (unsigned i = 0; i < tried; i++) {
        if (is_common(pl, either, common->args[i])) {
            common->args[common->arg_count++] = common->args[i];
        }
    }
    if (common->arg_count == 0) {
        return expr;
    }
    for (unsigned i = 0; i < either->arg_count; i++) {
        either->args[i] = remove_terms(pl, either->args[i], common);
        if (either->args[i] == NULL) { /* a OR (a AND b) is a */
            return common;
        }
    }
    return expr__both(arena, common, either);
}

const struct expr *
expr__factor(const struct planner *pl, const struct expr *expr)
{
    struct arena *arena = pl->cx->arena;
    expr = expr != NULL ? expr__turn_nots(arena, expr_lower_nots(arena, expr)) : NULL;
    if (expr == NULL || (expr->kind != EXPR_AND && expr->kind != EXPR_OR)) {
        return expr;
    }
    struct expr *all = expr__flatten(arena, expr, EXPR_AND);
    for (unsigned i = 0; i < all->arg_count; i++) {
        if (all->args[i]->kind == EXPR_OR) {
            all->args[i] = factor_or(pl, all->args[i]);
        }
    }
    return all->arg_count == 1 ? all->args[0] : all;
}
