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

/* expr_visit_fn */
static void
list_node(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (!expr__has_query_inside(expr)) {
        buf_append(arg, &expr, sizeof(expr));
    }
}

/* The text of a sub-query is from before its outer query was pulled up, so two of the same text
 * may read different columns. */
static bool
is_same_term(const struct expr *a, const struct expr *b)
{
    bool same = expr_equal(a, b);
    if (!same || !expr__has_query_inside(a)) {
        return same;
    }
    struct buf of_a = BUF_EMPTY, of_b = BUF_EMPTY;
    expr_walk(a, 0, list_node, &of_a);
    expr_walk(b, 0, list_node, &of_b);
    same = of_a.size == of_b.size;
    for (size_t at = 0; same && at < of_a.size; at += sizeof(a)) {
        memcpy(&a, of_a.data + at, sizeof(a));
        memcpy(&b, of_b.data + at, sizeof(b));
        same = expr_equal(a, b);
    }
    buf_deinit(&of_a);
    buf_deinit(&of_b);
    return same;
}

static bool
has_term(const struct expr *all, const struct expr *term)
{
    for (unsigned i = 0; i < all->arg_count; i++) {
        if (is_same_term(all->args[i], term)) {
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
    expr = expr_lower_nots(arena, expr);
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
