/* arms.c: what all arms of an OR say about one range is a condition on that range alone, too.
 * It drops rows before they are joined; the OR itself stays, for it says more.
 *
 *   (a.x = 1 AND b.y < 5) OR (a.x = 2 AND b.y > 8)
 *   says   a.x = 1 OR a.x = 2   and   b.y < 5 OR b.y > 8
 *
 * And what each arm makes equal in the two sides of a loop is a key to find the pairs by.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/value_text.h"
#include "sql/plan/path.h"
#include "sql/plan/rewrite.h"

#define KEYED_ARMS_MAX 16U /* each has a hash table */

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

/* ---- keys of a loop ---- */

/* A key is also computed for rows that the terms before it would have spared. So it has no
 * effects, and the executor must be able to forget its failure. */
static bool
may_be_tried(const struct px *px)
{
    const struct func *func = px->kind == EXPR_CAST ? px->cast.func : px->func;
    bool may = px_is_repeatable(px) &&
               (func == NULL || func->volatility == VOLATILITY_IMMUTABLE) &&
               px->type->oid < CATALOG_OBJECT_ID_END && !type_is_named(px->type);
    for (unsigned i = 0; may && i < px->arg_count; i++) {
        may = may_be_tried(px->args[i]);
    }
    return may || px->is_safe;
}

/* Whether it may make a value that is far longer than those it reads, as repeat() does. */
static bool
may_grow(const struct px *px)
{
    bool may = !px->is_safe && px->type->length < 0;
    for (unsigned i = 0; !may && i < px->arg_count; i++) {
        may = may_grow(px->args[i]);
    }
    return may;
}

struct arm_keys {
    struct planner *pl;
    const struct rel *left, *right;
    unsigned count;
    struct px **left_keys, **right_keys;
};

/* `is_guarded`: other terms of its arm come first. */
static enum status
add_key(struct arm_keys *keys, const struct expr *term, bool is_guarded)
{
    bool flipped;
    if (!path__is_hash_key(keys->left->mask, keys->right->mask, term, &flipped) ||
        expr__has_query_inside(term)) {
        return STATUS_OK;
    }
    struct px **left = &keys->left_keys[keys->count], **right = &keys->right_keys[keys->count];
    TRY(plan__scalar(keys->pl, term->args[flipped ? 1 : 0], &keys->left->layout, left));
    TRY(plan__scalar(keys->pl, term->args[flipped ? 0 : 1], &keys->right->layout, right));
    keys->count += may_be_tried(*left) && may_be_tried(*right) &&
                   !(is_guarded && (may_grow(*left) || may_grow(*right)));
    return STATUS_OK;
}

struct arms {
    unsigned count; /* above KEYED_ARMS_MAX: there are too many */
    unsigned term_count;
    const struct expr *list[KEYED_ARMS_MAX]; /* each as an AND */
};

/* x IN (a, b) has the arms x = a and x = b. */
static void
add_arms(struct arena *arena, const struct expr *expr, struct arms *arms)
{
    if (expr->kind == EXPR_OR) {
        for (unsigned i = 0; i < expr->arg_count && arms->count <= KEYED_ARMS_MAX; i++) {
            add_arms(arena, expr->args[i], arms);
        }
    } else if (expr->kind == EXPR_IN_LIST && !expr->op.negated) {
        add_arms(arena, expr__list_as_or(arena, expr), arms);
    } else if (arms->count++ < KEYED_ARMS_MAX) {
        const struct expr *terms = expr__flatten(arena, expr, EXPR_AND);
        arms->list[arms->count - 1] = terms;
        arms->term_count += terms->arg_count;
    }
}

enum status
plan__key_arms(struct planner *pl, const struct rel *left, const struct rel *right,
               const struct expr *condition, struct plan_node *loop)
{
    struct arena *arena = pl->cx->arena;
    struct arms arms = {0};
    if (!loop->join.depends && loop->join.on != NULL && !loop->join.on->is_volatile) {
        add_arms(arena, condition, &arms);
    }
    if (arms.count < 2 || arms.count > KEYED_ARMS_MAX) {
        return STATUS_OK;
    }
    struct arm_keys keys = {.pl = pl,
                            .left = left,
                            .right = right,
                            .left_keys = arena_array(arena, struct px *, arms.term_count),
                            .right_keys = arena_array(arena, struct px *, arms.term_count)};
    unsigned *starts = arena_array(arena, unsigned, arms.count + 1);
    for (unsigned i = 0; i < arms.count; i++) {
        for (unsigned k = 0; k < arms.list[i]->arg_count; k++) {
            TRY(add_key(&keys, arms.list[i]->args[k], k > 0));
        }
        if (keys.count == starts[i]) {
            return STATUS_OK;
        }
        starts[i + 1] = keys.count;
    }
    loop->join.key_count = keys.count;
    loop->join.left_keys = keys.left_keys;
    loop->join.right_keys = keys.right_keys;
    loop->join.arm_count = arms.count;
    loop->join.arm_starts = starts;
    return STATUS_OK;
}
