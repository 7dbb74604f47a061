/* aggregate.c: calls of aggregates: what they are fed with, and in which order. Grouping sets
 * stream (sql/exec/rollup.c) if they are prefixes of an order that FROM has, at least in part.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/plan/planner.h"

#include <stdlib.h>

static bool
orders_by(const struct plan_aggregate *aggregate, unsigned arg_no)
{
    for (unsigned i = 0; i < aggregate->order_count; i++) {
        if (aggregate->order[i].arg_no == arg_no) {
            return true;
        }
    }
    return false;
}

/* With DISTINCT rows come in the order of all arguments, as PostgreSQL, which sorts to find
 * equal ones, gives them: array_agg(DISTINCT x) is sorted. Only count() does not care. */
static void
order_distinct(struct planner *pl, struct plan_aggregate *aggregate)
{
    if (!aggregate->distinct || (!aggregate_is_of_user(aggregate->aggregate) &&
                                 strcmp(aggregate->aggregate->name, "count") == 0)) {
        return;
    }
    struct arg_order *order = arena_array(pl->cx->arena, struct arg_order,
                                          aggregate->order_count + aggregate->arg_count);
    if (aggregate->order_count > 0) {
        memcpy(order, aggregate->order, aggregate->order_count * sizeof(*order));
    }
    aggregate->order = order;
    for (unsigned i = 0; i < aggregate->arg_count; i++) {
        if (!orders_by(aggregate, i)) {
            order[aggregate->order_count++] = (struct arg_order){.arg_no = i};
        }
    }
}

enum status
plan__aggregate(struct planner *pl, const struct expr *expr, const struct layout *input,
                struct plan_aggregate *out)
{
    *out = (struct plan_aggregate){
        .aggregate = expr->op.aggregate,
        .type = expr->type,
        .arg_count = expr->arg_count,
        .order_only_count = expr->op.order_only_count,
        .args = arena_array(pl->cx->arena, struct px *, MAX(expr->arg_count, 1U)),
        .distinct = expr->op.distinct,
        .order_count = expr->op.order_count,
        .order = expr->op.order,
        .state_no = pl->plan->state_count++,
    };
    TRY(plan__require_call(pl, expr));
    order_distinct(pl, out);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        TRY(plan__scalar(pl, expr->args[i], input, &out->args[i]));
    }
    return expr->op.filter == NULL ? STATUS_OK
                                   : plan__scalar(pl, expr->op.filter, input, &out->filter);
}

static unsigned
slot_of(const struct layout *layout, const struct expr *expr)
{
    unsigned slot = 0;
    while (!expr_equal(layout->slots[slot].expr, expr)) {
        slot++;
        ASSERT(slot < layout->count);
    }
    return slot;
}

void
plan__grouping(struct planner *pl, const struct expr *expr, const struct layout *layout,
               struct plan_aggregate *out)
{
    out->type = expr->type;
    out->grouping_count = expr->arg_count;
    out->groupings = arena_array(pl->cx->arena, unsigned, expr->arg_count);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        out->groupings[i] = slot_of(layout, expr->args[i]);
    }
}

/* A set may have only one of two equal keys. As in PostgreSQL, an expression that is neither of
 * them takes the value of the one that stands first among the targets. */
bool
query__is_second_key(const struct query *query, unsigned no)
{
    const unsigned own = query->group_targets[no];
    bool is = false;
    for (unsigned i = 0; !is && query->grouping_set_count > 0 && i < query->group_count; i++) {
        const unsigned other = query->group_targets[i];
        const struct expr *a = query->targets[other].expr, *b = query->targets[own].expr;
        is = other < own && expr_equal(a, b) &&
             expr_without_bare_casts(a)->is_constant_key ==
                 expr_without_bare_casts(b)->is_constant_key;
    }
    return is;
}

/* A set comes before all that lie within it. */
static int
compare_sets(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x < y) - (x > y);
}

/* Returns the query with an ORDER BY of which each grouping set is a prefix, or NULL. */
static struct query *
ordered_by_sets(struct arena *arena, const struct query *query)
{
    const unsigned count = query->grouping_set_count;
    uint64_t *sets = memcpy(arena_array(arena, uint64_t, count), query->grouping_sets,
                            count * sizeof(*sets));
    struct query *ordered = memcpy(arena_new(arena, struct query), query, sizeof(*query));
    uint64_t prefix = 0;
    qsort(sets, count, sizeof(*sets), compare_sets);
    ordered->grouping_set_count = 0;
    ordered->sort_keys = arena_array(arena, struct sort_key, query->group_count);
    for (unsigned s = count; s-- > 0; prefix = sets[s]) {
        if ((prefix & ~sets[s]) != 0) {
            return NULL;
        }
        for (uint64_t added = sets[s] & ~prefix; added != 0; added &= added - 1) {
            const unsigned target_no = query->group_targets[__builtin_ctzll(added)];
            if (query->targets[target_no].expr->type->acts_as->operator_class == 0) {
                return NULL;
            }
            ordered->sort_keys[ordered->sort_count++].target_no = target_no;
        }
    }
    return ordered;
}

/* Sorts in segments by the keys that the rows lack. */
static enum status
complete_order(struct planner *pl, struct rel *rel)
{
    if (rel->ordered < pl->query->sort_count) {
        TRY(plan__begin_segments(pl, rel));
        TRY(plan__sort_rows(pl, rel));
    }
    rel->ordered = 0;
    return STATUS_OK;
}

enum status
plan__from_for_rollup(struct planner *pl, struct rel *rel_out, bool *is_planned_out)
{
    const struct query *query = pl->query;
    const bool may_stream =
        query->grouping_set_count > 0 && query->group_count > 0 && query->sort_count == 0 &&
        !query->distinct && query->window_count == 0 && !query->has_set_calls &&
        (query->is_cursor || plan__rows_wanted(pl) != 0) && !query_has_effects(query);
    const struct query *ordered = may_stream ? ordered_by_sets(pl->cx->arena, query) : NULL;
    *is_planned_out = ordered != NULL;
    if (!*is_planned_out) {
        return STATUS_OK;
    }
    pl->query = ordered;
    plan__want_order(pl);
    enum status status = plan__from(pl, rel_out);
    pl->wants_order = ORDER_ANY;
    pl->streams_sets = status == STATUS_OK && rel_out->ordered > 0;
    status = pl->streams_sets ? complete_order(pl, rel_out) : status;
    pl->query = query;
    return status;
}

/* The groups of the query are the first columns of the operator.
 * Columns that only depend on groups belong to every set. */
void
plan__grouping_sets(struct planner *pl, unsigned group_count, struct plan_node *node)
{
    const struct query *query = pl->query;
    if (query->grouping_set_count == 0) {
        return;
    }
    uint64_t named =
        query->group_count >= 64 ? UINT64_MAX : (UINT64_C(1) << query->group_count) - 1;
    uint64_t all = group_count >= 64 ? UINT64_MAX : (UINT64_C(1) << group_count) - 1;
    uint64_t *sets = arena_array(pl->cx->arena, uint64_t, query->grouping_set_count);
    for (unsigned s = 0; s < query->grouping_set_count; s++) {
        sets[s] = (all & ~named) | query->grouping_sets[s];
    }
    node->aggregate.is_ordered = pl->streams_sets && group_count <= 64;
    if (node->aggregate.is_ordered) {
        qsort(sets, query->grouping_set_count, sizeof(*sets), compare_sets);
    }
    node->aggregate.set_count = query->grouping_set_count;
    node->aggregate.sets = sets;
}
