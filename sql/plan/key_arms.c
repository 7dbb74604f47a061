/* key_arms.c: an OR whose arms all bound the same column of an index. One scan reads their
 * ranges in the order of the index, so it can serve ORDER BY and spare the heap, which a union
 * of scans cannot (index_union.c).
 *
 *   WHERE day IN (3, 9) OR day BETWEEN 20 AND 25 OR (day > 90 AND state = 'new')
 *
 * The OR stays in the filter, so an arm may have further terms.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"

#define ARMS_MAX 64U /* the filter asks each row all of them */

/* The terms of an arm that bound the column. "=" is both `low` and `high`. */
struct arm_terms {
    const struct expr *list, *low, *high;
};

/* expr_visit_fn */
static void
note_variable(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN || expr->kind == EXPR_PARAM;
}

/* expr_visit_fn: a call of a routine, or a domain, which may call one, on a varying value. */
static void
note_routine(void *found, struct expr *expr, unsigned depth)
{
    if ((expr->kind == EXPR_FUNC && expr->op.user_call != NULL) ||
        (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN)) {
        expr_walk(expr, depth, note_variable, found);
    }
}

/* The scan computes all bounds ahead, and cannot take back the error of a routine. */
static bool
may_compute_ahead(const struct scan_request *request, const struct key_arms *arms,
                  const struct expr *term)
{
    const struct index_key *key = &arms->keys->columns[arms->no];
    bool calls = false;
    for (unsigned i = 0; i < term->arg_count; i++) {
        if (plan__find_key(term->args[i], request->range_no, key) == NULL) {
            expr_walk(term->args[i], 0, note_routine, &calls);
        }
    }
    return !calls;
}

static bool
find_terms(const struct scan_request *request, const struct key_arms *arms,
           const struct expr *arm, struct arm_terms *terms)
{
    const struct expr *all = expr__flatten(request->pl->cx->arena, arm, EXPR_AND);
    for (unsigned i = 0; i < all->arg_count; i++) {
        const struct expr *term = all->args[i];
        if (!may_compute_ahead(request, arms, term)) {
            continue;
        }
        struct key_side side;
        const bool is_low = key_match__side(request, term, arms->keys, arms->no, '>', &side);
        const bool is_high = key_match__side(request, term, arms->keys, arms->no, '<', &side);
        if (key_match__list(request, term, &arms->keys->columns[arms->no])) {
            *terms = (struct arm_terms){.list = term};
            return true;
        }
        if (is_low && is_high) {
            *terms = (struct arm_terms){.low = term, .high = term};
            return true;
        }
        terms->low = is_low ? term : terms->low;
        terms->high = is_high ? term : terms->high;
    }
    return terms->low != NULL || terms->high != NULL;
}

static double
share_of_terms(const struct scan_request *request, const struct arm_terms *terms)
{
    return terms->list != NULL ? plan__selectivity(request->pl, terms->list)
                               : key_match__range_share(request, terms->low, terms->high);
}

static bool
read_arms(const struct scan_request *request, struct key_arms *arms)
{
    struct arena *arena = request->pl->cx->arena;
    const struct expr *either = arms->either->expr;
    if (either->kind != EXPR_OR || either->arg_count > ARMS_MAX ||
        (request->outer_mask != 0 && (arms->either->mask & request->outer_mask) == 0) ||
        expr__is_volatile(either) || expr__has_query_inside(either)) {
        return false;
    }
    either = expr__flatten(arena, either, EXPR_OR);
    arms->terms = arena_array(arena, struct arm_terms, either->arg_count);
    for (; arms->count < either->arg_count; arms->count++) {
        if (arms->count == ARMS_MAX ||
            !find_terms(request, arms, either->args[arms->count], &arms->terms[arms->count])) {
            return false;
        }
    }
    for (unsigned i = 0; i < arms->count; i++) {
        const struct arm_terms *terms = &arms->terms[i];
        arms->share = MIN(arms->share + share_of_terms(request, terms), 1);
        arms->look_ups +=
            terms->list != NULL ? MAX(plan__list_length(request->pl, terms->list), 1) : 1;
    }
    return true;
}

/* Without ORDER BY, rows and their locks keep the order of the table, as PostgreSQL's union
 * gives them. The executor finds the system attributes of a catalog for one range only. */
const struct key_arms *
key_arms__find(const struct scan_request *request, const struct index_keys *keys, unsigned no)
{
    if (request->pl->query->sort_count == 0 || request->table->id.v < CATALOG_OBJECT_ID_END) {
        return NULL;
    }
    struct key_arms best = {0};
    for (unsigned i = 0; i < request->count; i++) {
        struct key_arms arms = {.either = &request->conjuncts[i], .keys = keys, .no = no};
        if (read_arms(request, &arms) && (best.either == NULL || arms.share < best.share)) {
            best = arms;
        }
    }
    return best.either == NULL ? NULL
                               : memcpy(arena_new(request->pl->cx->arena, struct key_arms),
                                        &best, sizeof(best));
}

enum status
key_arms__plan(const struct scan_request *request, const struct key_arms *arms,
               struct index_bounds *bounds)
{
    bounds->arm_count = arms->count;
    bounds->arms = arena_array(request->pl->cx->arena, struct index_arm, arms->count);
    for (unsigned i = 0; i < arms->count; i++) {
        const struct arm_terms *terms = &arms->terms[i];
        struct index_arm *arm = &bounds->arms[i];
        if (terms->list != NULL) {
            TRY(key_match__list_scalar(request, terms->list, &arms->keys->columns[arms->no],
                                       &arm->list));
        }
        TRY(key_match__side_scalars(request, terms->low, arms->keys, arms->no, '>', &arm->low));
        TRY(key_match__side_scalars(request, terms->high, arms->keys, arms->no, '<',
                                    &arm->high));
    }
    return STATUS_OK;
}
