/* sequence_order.c: calls that use one sequence see each other in the order of rows.
 *
 * Operators compute a batch at a time, so nextval('s') in a default would run for many rows
 * before currval('s') in RETURNING runs for the first. Where two calls may meet in a sequence,
 * rows pass one at a time. Calls on different sequences keep their batches. After setseed(),
 * the series of random() counts as a sequence, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "sql/plan/planner.h"

/* Sets of sequences have one bit for all ids that are equal modulo 64. A false match costs only
 * time. */
#define ANY_SEQUENCE UINT64_MAX
#define RANDOM_SERIES UINT64_C(1)

#define RANDOM_OID 1598U
#define SETSEED_OID 1599U

static bool
meet(const struct sequence_use *a, const struct sequence_use *b)
{
    return ((a->moved & b->used) | (b->moved & a->used)) != 0;
}

bool
plan__uses_sequence(const struct func *func)
{
    return (func->flags & (FUNC_WRITES | FUNC_READS_SEQUENCE)) != 0;
}

/* FROM is compiled first, so a setseed() there counts for the select list. */
bool
plan__note_random(struct planner *pl, const struct func *func)
{
    struct plan *plan = pl->plan;
    plan->sets_seed |= func != NULL && func->oid == SETSEED_OID;
    if (func == NULL || func->oid != RANDOM_OID) {
        return false;
    }
    const bool is_seeded =
        plan->sets_seed || (pl->cx->rng_is_seeded != NULL && *pl->cx->rng_is_seeded);
    plan->sequence_count += is_seeded;
    plan->ignores_seed |= !is_seeded;
    return is_seeded;
}

bool
plan_ignores_seed(const struct plan *plan)
{
    return plan->ignores_seed;
}

/* Of the call itself, without its arguments. A volatile sub-query may use any sequence. */
static struct sequence_use
use_of_call(const struct px *px)
{
    if (px->subplan != NULL) {
        return (struct sequence_use){.used = ANY_SEQUENCE, .moved = ANY_SEQUENCE};
    }
    if (px->is_seeded) {
        return (struct sequence_use){.used = RANDOM_SERIES, .moved = RANDOM_SERIES};
    }
    if (px->kind != EXPR_FUNC || !plan__uses_sequence(px->func)) {
        return (struct sequence_use){0};
    }
    const struct px *first = px->arg_count > 0 ? px->args[0] : NULL;
    bool is_named = first != NULL && first->kind == EXPR_CONST && !first->constant.is_null;
    uint64_t used = is_named ? UINT64_C(1) << first->constant.u32 % 64 : ANY_SEQUENCE;
    return (struct sequence_use){.used = used,
                                 .moved = (px->func->flags & FUNC_WRITES) != 0 ? used : 0};
}

static void
add_calls(struct sequence_use *use, struct px *const *exprs, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (exprs[i] != NULL && exprs[i]->is_volatile) {
            struct sequence_use call = use_of_call(exprs[i]);
            use->calls_meet |= meet(use, &call);
            use->used |= call.used;
            use->moved |= call.moved;
            add_calls(use, exprs[i]->args, exprs[i]->arg_count);
        }
    }
}

bool
px__needs_order(struct px *const *exprs, unsigned count)
{
    struct sequence_use use = {0};
    add_calls(&use, exprs, count);
    return use.calls_meet;
}

static void
add_targets(struct sequence_use *use, const struct plan_node *node)
{
    if (node->kind == PLAN_PROJECT) {
        add_calls(use, node->project.targets, node->column_count);
    } else if (node->kind == PLAN_LOCK_ROWS) {
        add_calls(use, node->lock.targets, node->column_count - node->left->column_count);
    }
}

static bool
is_join(const struct plan_node *node)
{
    return node->kind == PLAN_NEST_LOOP || node->kind == PLAN_HASH_JOIN;
}

static void
add_own_calls(struct sequence_use *use, const struct plan_node *node)
{
    add_calls(use, &node->filter, 1);
    if (is_join(node)) {
        add_calls(use, &node->join.on, 1);
    } else if (node->kind == PLAN_WINDOW) {
        add_calls(use, node->window->values, node->window->value_count);
    }
    for (unsigned i = 0; node->kind == PLAN_PROJECT_SET && i < node->sets.call_count; i++) {
        add_calls(use, &node->sets.calls[i].scalar, 1);
        add_calls(use, node->sets.calls[i].args, node->sets.calls[i].arg_count);
    }
}

static void
add_operators(struct sequence_use *use, const struct plan_node *node)
{
    for (; node != NULL; node = node->left) {
        add_own_calls(use, node);
        add_targets(use, node);
        if (node->kind == PLAN_WITH_SCAN) {
            use->used |= node->with.query->sequences.used;
            use->moved |= node->with.query->sequences.moved;
        } else if (plan_node_changes(node) && node->kind != PLAN_MERGE) {
            add_calls(use, node->modify.values, node->modify.value_count);
            add_calls(use, node->modify.returning, node->column_count);
        }
        for (unsigned r = 0; node->kind == PLAN_VALUES_SCAN && r < node->values.row_count;
             r++) {
            add_calls(use, node->values.rows[r], node->column_count);
        }
        add_operators(use, node->right);
    }
}

struct sequence_use
plan__sequence_use(const struct plan_node *root)
{
    struct sequence_use use = {0};
    add_operators(&use, root);
    return use;
}

bool
plan__own_calls_need_order(const struct plan_node *node)
{
    struct sequence_use own = {0};
    add_own_calls(&own, node);
    if (own.used == 0 || own.calls_meet) {
        return own.calls_meet;
    }
    struct sequence_use below = node->kind == PLAN_WITH_SCAN ? node->with.query->sequences
                                                             : plan__sequence_use(node->left);
    return meet(&own, &below);
}

/* Paces the input if it uses a sequence of the operator, or if `is_needed` anyway. */
static void
order_input(struct planner *pl, struct plan_node *node, const struct sequence_use *own,
            bool is_needed)
{
    struct sequence_use below = {0};
    if (own->used == 0) {
        return;
    }
    add_operators(&below, node->left);
    if (meet(own, &below)) {
        plan__pace_calls(pl, &node->left);
        is_needed = true;
    }
    if (is_needed) {
        node->left = plan__filter_above(pl, node->left, NULL);
    }
}

static void
order_change(struct planner *pl, struct plan_node *node)
{
    const struct plan_conflict *conflict = node->modify.conflict;
    struct sequence_use own = {0}, later = {0}; /* before and after a row is written */
    add_calls(&own, node->modify.values, node->modify.value_count);
    if (conflict != NULL) {
        add_calls(&later, conflict->values, conflict->value_count);
    }
    add_calls(&later, node->modify.returning, node->column_count);
    if (table_has_trigger(node->modify.table, TRIGGER_ROW | TRIGGER_BEFORE) ||
        table_has_trigger(node->modify.table, TRIGGER_INSTEAD)) {
        later.used = later.moved = ANY_SEQUENCE;
    }
    bool is_needed = meet(&own, &later) || later.calls_meet;
    own.used |= later.used;
    own.moved |= later.moved;
    order_input(pl, node, &own, is_needed);
}

void
plan__order_sequences(struct planner *pl, struct plan_node *node)
{
    struct sequence_use own = {0};
    add_targets(&own, node);
    if (node->kind == PLAN_PROJECT) {
        node->project.by_row = own.calls_meet;
        order_input(pl, node, &own, false);
    } else if (node->kind == PLAN_LOCK_ROWS) {
        order_input(pl, node, &own, false);
    } else if (node->kind == PLAN_AGGREGATE) {
        add_calls(&own, node->aggregate.groups, node->aggregate.group_count);
        for (unsigned i = 0; i < node->aggregate.aggregate_count; i++) {
            const struct plan_aggregate *one = &node->aggregate.aggregates[i];
            add_calls(&own, &one->filter, 1);
            add_calls(&own, one->args, one->arg_count);
        }
        order_input(pl, node, &own, own.calls_meet);
    } else if (node->kind != PLAN_MERGE) { /* which acts on one row at a time */
        order_change(pl, node);
    }
}
