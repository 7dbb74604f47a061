/* call_order.c: a statement with an ordered call runs row by row.
 *
 * A call is ordered if it may read or change what the statement does to other rows: a VOLATILE
 * function of a user, set_config(), a lock. So is a sub-query that locks rows for each outer
 * row, because what it finds may change while an earlier row waits.
 *
 * An operator that makes such a call takes its rows one at a time. The operators above it then
 * get single rows, too, so an INSERT has written a row before the call runs for the next one.
 * A plan without such a call keeps its batches.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/prune.h"

static bool
func_is_ordered(const struct func *func)
{
    return func->volatility == VOLATILITY_VOLATILE && (func->flags & FUNC_UNORDERED) == 0;
}

static void
visit_effect(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_FUNC &&
                      (func_is_ordered(expr->op.func) || plan__uses_sequence(expr->op.func));
}

bool
expr__has_effects(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, visit_effect, &found);
    return found;
}

bool
plan__note_call(struct planner *pl, const struct func *func)
{
    bool is_ordered = func != NULL && func_is_ordered(func);
    pl->plan->ordered_count += is_ordered;
    pl->plan->sequence_count += func != NULL && plan__uses_sequence(func);
    return is_ordered;
}

static bool
any_ordered(struct px *const *exprs, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; i < count; i++) {
        found |= exprs[i] != NULL && exprs[i]->is_ordered;
    }
    return found;
}

static bool
change_is_ordered(const struct plan_node *node)
{
    const struct plan_conflict *conflict = node->modify.conflict;
    bool found = any_ordered(node->modify.values, node->modify.value_count) ||
                 any_ordered(node->modify.returning, node->column_count) ||
                 (conflict != NULL && (any_ordered(conflict->values, conflict->value_count) ||
                                       any_ordered(&conflict->where, 1)));
    for (unsigned i = 0; i < node->modify.check_count; i++) {
        found |= node->modify.checks[i].condition->is_ordered;
    }
    for (unsigned i = 0; i < node->modify.action_count; i++) {
        const struct plan_action *action = &node->modify.actions[i];
        found |= any_ordered(&action->condition, 1) ||
                 (action->change != NULL && change_is_ordered(action->change));
    }
    return found;
}

/* Of an operator that gathers its input, or writes it. */
static bool
consumer_is_ordered(const struct plan_node *node)
{
    bool found = false;
    switch (node->kind) {
    case PLAN_AGGREGATE:
        for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
            const struct plan_aggregate *one = &node->aggregate.aggregates[i];
            found |= any_ordered(&one->filter, 1) || any_ordered(one->args, one->arg_count);
        }
        return found || any_ordered(node->aggregate.groups, node->aggregate.group_count);
    case PLAN_WINDOW:
        return any_ordered(node->window->values, node->window->kept_count);
    case PLAN_SORT:
        for (unsigned i = 0; i < node->sort.key_count; i++) {
            found |= node->sort.keys[i].px->is_ordered;
        }
        return found;
    case PLAN_LOCK_ROWS:
        return any_ordered(node->lock.targets, node->column_count - node->left->column_count);
    default:
        return plan_node_changes(node) && change_is_ordered(node);
    }
}

/* Of an operator that computes each row as it is asked for. */
static bool
stream_is_ordered(const struct plan_node *node)
{
    bool found = false;
    switch (node->kind) {
    case PLAN_PROJECT:
        return any_ordered(node->project.targets, node->column_count);
    case PLAN_FUNCTION_SCAN:
    case PLAN_PROJECT_SET:
        for (unsigned i = 0; i < node->sets.call_count; i++) {
            found |= node->sets.calls[i].is_ordered;
        }
        return found;
    case PLAN_WINDOW:
        return any_ordered(node->window->values, node->window->value_count);
    case PLAN_VALUES_SCAN:
        for (unsigned i = 0; i < node->values.row_count; i++) {
            found |= any_ordered(node->values.rows[i], node->column_count);
        }
        return found;
    case PLAN_NEST_LOOP:
    case PLAN_HASH_JOIN:
        return any_ordered(&node->join.on, 1) ||
               any_ordered(node->join.left_keys, node->join.key_count);
    default:
        return false;
    }
}

/* Returns whether there is an ordered call in the operator or below it. */
static bool
order(struct planner *pl, struct plan_node **link)
{
    struct plan_node *node = *link;
    if (node == NULL) {
        return false;
    }
    bool below = order(pl, &node->left), in_right = order(pl, &node->right);
    for (unsigned i = 0; node->kind == PLAN_APPEND && i < node->scan.append->count; i++) {
        below |= order(pl, &node->scan.append->scans[i]);
    }
    below |= node->kind == PLAN_WITH_SCAN && node->with.query->is_ordered;
    bool consumes = consumer_is_ordered(node);
    if (consumes || (node->kind == PLAN_WINDOW &&
                     px__needs_order(node->window->values, node->window->kept_count))) {
        plan__pace_rows(pl, &node->left);
    }
    bool repeats = node->kind == PLAN_NEST_LOOP && node->join.depends &&
                   (in_right || plan__locks_rows(node->right));
    bool streams = repeats || any_ordered(&node->filter, 1) || stream_is_ordered(node);
    if (streams || plan__own_calls_need_order(node)) {
        plan__pace_calls(pl, link);
    }
    return below || in_right || consumes || streams;
}

bool
plan__order_calls(struct planner *pl, struct plan_node **root)
{
    const struct plan *plan = pl->plan;
    return (plan->ordered_count + plan->row_lock_count > 0 || plan->sequence_count > 1) &&
           order(pl, root);
}
