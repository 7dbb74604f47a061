/* index_union.c: an OR whose arms have an index each. The ids of the rows that these indexes
 * find are united, and the rows are then fetched in the order of their ids.
 *
 *   WHERE sender = 77 OR receiver = 77
 *   WHERE (basket, place) IN ((77, 0), (84, 1))
 *   WHERE name LIKE ANY (ARRAY['%oak%', '%elm%'])
 *
 * The terms of an arm that read no row of the table guard its scan, and so its bounds:
 *
 *   WHERE a = 1 OR ($1 <> 0 AND b = 10 / $1)
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/inline_calls.h"
#include "sql/plan/access.h"
#include "sql/plan/prune.h"
#include "sql/plan/rewrite.h"
#include "sql/types/array.h"

#define ARM_COST 0.1        /* of asking one row, in rows of a sequential scan */
#define ELEMENTS_MAX 1000.0 /* of an ANY that is planned as an OR */

/* "= ANY" is a list, which one scan serves. */
static bool
is_any_of_arms(const struct expr *expr)
{
    if (expr->kind != EXPR_ANY_ARRAY || expr->op.negated || !expr->op.func->strict) {
        return false;
    }
    const struct expr *array = expr->args[1];
    const char *name = func_comparison_name(expr->op.func);
    const bool is_listed = array->kind == EXPR_CONST
                               ? !array->constant.is_null
                               : array->kind == EXPR_ARRAY && array->arg_count > 0 &&
                                     array->args[0]->type == array->type->element_type;
    return is_listed && (name == NULL || strcmp(name, "=") != 0) &&
           plan__list_length(NULL, expr) <= ELEMENTS_MAX;
}

static bool
has_arms(const struct expr *expr)
{
    return expr->kind == EXPR_OR || is_any_of_arms(expr);
}

/* The OR that `either` is or stands for. */
static const struct expr *
arms_of(struct arena *arena, const struct expr *either)
{
    if (either->kind == EXPR_OR) {
        return expr__flatten(arena, either, EXPR_OR);
    }
    const struct expr *list = either->args[1];
    const bool is_constant = list->kind == EXPR_CONST;
    struct array array =
        is_constant ? array_open(list->type, list->constant.bytes) : (struct array){0};
    struct expr *arms = arena_new(arena, struct expr);
    *arms = (struct expr){.kind = EXPR_OR, .type = TYPE_BOOL, .typmod = -1};
    const unsigned count = is_constant ? array.count : list->arg_count;
    arms->args = arena_array(arena, struct expr *, count);
    for (unsigned i = 0; i < count; i++) {
        struct expr *element = is_constant ? arena_new(arena, struct expr) : list->args[i];
        if (is_constant) {
            *element = (struct expr){.kind = EXPR_CONST, .type = array.element, .typmod = -1};
            (void)array_next(&array, &element->constant);
        }
        if (element->kind != EXPR_CONST || !element->constant.is_null) {
            struct expr *arm = expr__with_arg(arena, either, (struct expr *)either, 1, element);
            arm->kind = EXPR_FUNC;
            arms->args[arms->arg_count++] = arm;
        }
    }
    return arms;
}

/* The terms of one arm, and behind them the other conditions of the scan, which may bound
 * further columns of the same index. */
struct arm {
    struct scan_request request;
    struct conjuncts conds;
    unsigned term_count;
};

static void
take_arm(struct arm *arm, const struct scan_request *request, const struct expr *terms)
{
    arm->conds.count = 0;
    conjuncts__add(request->pl, &arm->conds, terms);
    arm->term_count = arm->conds.count;
    for (unsigned i = 0; i < request->count; i++) {
        if (!has_arms(request->conjuncts[i].expr)) {
            conjuncts__add(request->pl, &arm->conds, request->conjuncts[i].expr);
        }
    }
    arm->request = *request;
    arm->request.gives_ids = true;
    arm->request.conjuncts = arm->conds.list;
    arm->request.count = arm->conds.count;
}

/* The executor computes a guard ahead, and cannot take back the error of a routine. */
static bool
is_guard(const struct scan_request *request, const struct conjunct *term)
{
    return (term->mask & ~request->outer_mask) == 0 && !expr__has_query_inside(term->expr) &&
           !expr_calls_user_function(term->expr);
}

/* *guard_out is NULL if the arm has none. */
static enum status
plan_guard(const struct arm *arm, struct px **guard_out)
{
    struct planner *pl = arm->request.pl;
    const struct expr **terms =
        arena_array(pl->cx->arena, const struct expr *, arm->term_count);
    unsigned count = 0;
    for (unsigned i = 0; i < arm->term_count; i++) {
        if (is_guard(&arm->request, &arm->conds.list[i])) {
            terms[count++] = arm->conds.list[i].expr;
        }
    }
    TRY(plan__conjunction(pl, terms, count, &(struct layout){0}, guard_out));
    *guard_out = *guard_out != NULL && px_needs_pacing(*guard_out) ? NULL : *guard_out;
    return STATUS_OK;
}

/* Conditions with an index each, one of which is true wherever the OR is. */
struct searches {
    unsigned count, capacity;
    const struct expr **list;
    bool is_exact; /* the reverse holds, too */
    double rows, cost;
};

static void
add_search(struct arena *arena, struct searches *found, const struct expr *terms)
{
    if (found->count == found->capacity) {
        found->capacity = MAX(2 * found->capacity, 4U);
        const struct expr **grown = arena_array(arena, const struct expr *, found->capacity);
        for (unsigned i = 0; i < found->count; i++) {
            grown[i] = found->list[i];
        }
        found->list = grown;
    }
    found->list[found->count++] = terms;
}

static bool find_searches(const struct scan_request *request, const struct expr *either,
                          struct searches *found);

/* Puts the guards among the first `count` terms in front of `search`. */
static const struct expr *
with_guards(const struct scan_request *request, const struct conjuncts *terms, unsigned count,
            const struct expr *search)
{
    struct arena *arena = request->pl->cx->arena;
    struct expr *all = arena_new(arena, struct expr);
    *all = (struct expr){.kind = EXPR_AND, .type = TYPE_BOOL, .typmod = -1};
    all->args = arena_array(arena, struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        if (is_guard(request, &terms->list[i])) {
            all->args[all->arg_count++] = (struct expr *)terms->list[i].expr;
        }
    }
    all->args[all->arg_count++] = (struct expr *)search;
    return all;
}

/* An arm without an index may have a term that is an OR again. Its rows are among those. */
static bool
find_inner_searches(const struct scan_request *request, const struct conjuncts *terms,
                    unsigned count, struct searches *found)
{
    const struct searches before = *found;
    for (unsigned i = 0; i < count; i++) {
        if (has_arms(terms->list[i].expr) &&
            find_searches(request, terms->list[i].expr, found)) {
            for (unsigned k = before.count; k < found->count; k++) {
                found->list[k] = with_guards(request, terms, count, found->list[k]);
            }
            found->is_exact = false;
            return true;
        }
        *found = before;
    }
    return false;
}

static bool
find_searches(const struct scan_request *request, const struct expr *either,
              struct searches *found)
{
    struct planner *pl = request->pl;
    const struct expr *arms = arms_of(pl->cx->arena, either);
    struct arm arm = {0};
    for (unsigned i = 0; i < arms->arg_count; i++) {
        double rows, cost;
        take_arm(&arm, request, arms->args[i]);
        if (access__estimate_search(&arm.request, &rows, &cost)) {
            add_search(pl->cx->arena, found, arms->args[i]);
            found->rows += rows;
            found->cost += cost;
        } else if (!find_inner_searches(request, &arm.conds, arm.term_count, found)) {
            return false;
        }
    }
    return arms->arg_count > 0;
}

bool
index_union__estimate(const struct scan_request *request, const struct conjunct *either,
                      struct union_estimate *out)
{
    const struct table_def *table = request->table;
    if (!has_arms(either->expr) || table->index_count == 0 || table->as_of != NULL ||
        table->id.v < CATALOG_OBJECT_ID_END ||
        (request->outer_mask != 0 && (either->mask & request->outer_mask) == 0) ||
        expr__is_volatile(either->expr)) {
        return false;
    }
    struct searches found = {0};
    if (!find_searches(request, either->expr, &found) ||
        request->pl->plan->node_count + found.count > PLAN_NODES_MAX / 2) {
        return false;
    }
    *out = (struct union_estimate){.rows = MIN(found.rows, request->table_rows),
                                   .cost = found.cost,
                                   .filter_cost = found.count * ARM_COST};
    out->cost += out->rows * FETCH_COST;
    return true;
}

static void
give_ids_only(struct planner *pl, struct plan_node *node)
{
    plan__set_types(pl, node, 1);
    node->types[0] = TYPE_INT8;
    node->scan.columns = arena_new(pl->cx->arena, struct scan_column);
    *node->scan.columns =
        (struct scan_column){.column_no = COLUMN_NO_ROW_ID, .type = TYPE_INT8};
}

enum status
index_union__plan(const struct scan_request *request, const struct conjunct *either,
                  bool *is_exact_out, struct rel *rel)
{
    struct planner *pl = request->pl;
    struct arena *arena = pl->cx->arena;
    struct searches found = {.is_exact = true};
    const bool has_searches = find_searches(request, either->expr, &found);
    ASSERT(has_searches);
    struct plan_node *ids = rel->node->left = plan__node(pl, PLAN_ID_UNION);
    struct plan_append *members = ids->scan.append = arena_new(arena, struct plan_append);
    struct arm arm = {0};
    members->scans = arena_array(arena, struct plan_node *, found.count);
    members->guards = arena_array(arena, struct px *, found.count);
    ids->rows = rel->node->rows;
    give_ids_only(pl, ids);
    *is_exact_out = found.is_exact;
    for (unsigned i = 0; i < found.count; i++) {
        take_arm(&arm, request, found.list[i]);
        bool *taken = arena_array(arena, bool, arm.conds.count);
        struct rel scan = {.loop = rel->loop}; /* all scans share the parameters of a loop */
        TRY(access__search(&arm.request, taken, &scan));
        rel->loop = scan.loop;
        TRY(plan_guard(&arm, &members->guards[i]));
        const bool is_gin = scan.node->kind == PLAN_GIN_FETCH;
        for (unsigned k = 0; k < arm.term_count; k++) {
            *is_exact_out &= taken[k] && !is_gin;
        }
        struct plan_node *member = is_gin ? scan.node->left : scan.node;
        give_ids_only(pl, member);
        members->scans[members->count++] = member;
        ids->cost += member->cost;
    }
    return STATUS_OK;
}
