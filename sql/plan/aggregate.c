/* aggregate.c: calls of aggregates: what they are fed with, and in which order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/plan/planner.h"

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
    node->aggregate.set_count = query->grouping_set_count;
    node->aggregate.sets = sets;
}
