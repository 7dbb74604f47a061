/* common_terms.c: a term that all arms of an OR have is taken out of it, so that it can be
 * the key of a join or the bound of an index. The law holds for NULL, too.
 *
 *   (a.x = b.x AND a.k = 1) OR (a.x = b.x AND b.k = 2)
 *   a.x = b.x AND (a.k = 1 OR b.k = 2)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/implied.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define TERMS_TRIED_MAX 32U /* of the first arm: each is looked for in all others */

static bool
has_term(const struct expr *all, const struct expr *term)
{
    for (unsigned i = 0; i < all->arg_count; i++) {
        if (expr_equal(all->args[i], term)) {
            return true;
        }
    }
    return false;
}

/* A volatile term counts, too, as in PostgreSQL: it is then computed once for all arms. */
static bool
is_common(const struct expr *either, const struct expr *term)
{
    for (unsigned i = 1; i < either->arg_count; i++) {
        if (!has_term(either->args[i], term)) {
            return false;
        }
    }
    return true;
}

/* Changes `arm`. NULL: no term is left. */
static struct expr *
remove_terms(struct expr *arm, const struct expr *common)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < arm->arg_count; i++) {
        if (!has_term(common, arm->args[i])) {
            arm->args[kept++] = arm->args[i];
        }
    }
    arm->arg_count = kept;
    return kept > 1 ? arm : kept == 1 ? arm->args[0] : NULL;
}

static struct expr *
factor_or(struct arena *arena, struct expr *expr)
{
    struct expr *either = expr__flatten(arena, expr, EXPR_OR);
    struct expr *common = expr__flatten(arena, either->args[0], EXPR_AND);
    for (unsigned i = 0; i < either->arg_count; i++) {
        either->args[i] = expr__flatten(arena, either->args[i], EXPR_AND);
    }
    unsigned tried = MIN(common->arg_count, TERMS_TRIED_MAX);
    common->arg_count = 0;
    for (unsigned i = 0; i < tried; i++) {
        if (is_common(either, common->args[i])) {
            common->args[common->arg_count++] = common->args[i];
        }
    }
    if (common->arg_count == 0) {
        return expr;
    }
    for (unsigned i = 0; i < either->arg_count; i++) {
        either->args[i] = remove_terms(either->args[i], common);
        if (either->args[i] == NULL) { /* a OR (a AND b) is a */
            return common;
        }
    }
    return expr__both(arena, common, either);
}

const struct expr *
expr__factor(struct arena *arena, const struct expr *expr)
{
    expr = expr != NULL ? expr__turn_nots(arena, expr_lower_nots(arena, expr)) : NULL;
    if (expr == NULL || (expr->kind != EXPR_AND && expr->kind != EXPR_OR)) {
        return expr;
    }
    struct expr *all = expr__flatten(arena, expr, EXPR_AND);
    for (unsigned i = 0; i < all->arg_count; i++) {
        if (all->args[i]->kind == EXPR_OR) {
            all->args[i] = factor_or(arena, all->args[i]);
        }
    }
    return all->arg_count == 1 ? all->args[0] : all;
}
