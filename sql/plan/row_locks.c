/* row_locks.c: FOR UPDATE: which ranges are locked. Only the rows that LIMIT asks for are
 * locked.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

bool
query__locks_range(const struct query *query, const struct range *range)
{
    return query->lock.mode != 0 && !range->is_tested && !range->is_unlocked &&
           (range->kind == RANGE_TABLE ? !range->table->is_transition
                                       : range->kind == RANGE_SUBQUERY);
}

static bool
locks_permanent(const struct query *query, bool is_locked_from_above)
{
    bool locks = false;
    for (unsigned i = 0; !locks && i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        const bool is_table = range->kind == RANGE_TABLE && !range->table->is_transition;
        const bool is_query = range->kind == RANGE_SUBQUERY;
        const bool is_locked = (is_locked_from_above && (is_table || is_query)) ||
                               query__locks_range(query, range);
        locks = (is_locked && range->table != NULL && !object_is_temporary(range->table->id)) ||
                (is_query && locks_permanent(range->subquery, is_locked));
    }
    return locks;
}

bool
query__locks_permanent(const struct query *query)
{
    return !query->reads_only && locks_permanent(query, false);
}

void
query__pass_locks(struct query *query)
{
    for (unsigned i = 0; i < query->range_count; i++) {
        struct query *inner = query->ranges[i].subquery;
        if (query->ranges[i].kind != RANGE_SUBQUERY ||
            !query__locks_range(query, &query->ranges[i])) {
            continue;
        }
        inner->lock = bind_join_locks(inner->lock, bind_range_lock(query, &query->ranges[i]));
        inner->reads_only = false;
    }
}

/* As in PostgreSQL, a target with effects is computed before its row is locked, and again if
 * the row has changed. So it takes its own locks first. Other targets are computed
 * afterwards. */
static enum status
add_early_targets(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    const struct layout input = rel->layout;
    struct plan_node *node = rel->node;
    plan__set_types(pl, node, input.count + query->target_count);
    memcpy(node->types, node->left->types, input.count * sizeof(*node->types));
    node->lock.targets = arena_array(pl->cx->arena, struct px *, query->target_count + 1);
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if ((expr__is_volatile(target) || expr__locks_rows(target)) &&
            !query->targets[i].junk) {
            unsigned slot = rel->layout.count;
            node->types[slot] = target->type;
            TRY(plan__scalar(pl, target, &input, &node->lock.targets[slot - input.count]));
            layout__add(pl, &rel->layout,
                        (struct slot_ref){.range_no = RANGE_NO_EXPR, .expr = target});
        }
    }
    node->column_count = rel->layout.count;
    plan__order_sequences(pl, node);
    return STATUS_OK;
}

enum status
plan__row_locks(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    struct plan_node *node = rel->node;
    node->lock.requests =
        arena_array(pl->cx->arena, struct row_lock_request, query->range_count + 1);
    node->lock.ranges = arena_array(pl->cx->arena, struct row_slots, query->range_count + 1);
    const unsigned *order = bind_lock_order(pl->cx->arena, query);
    /* In a second round come the partitioned tables, which PostgreSQL locks last. */
    for (unsigned n = 0; n < 2 * query->range_count; n++) {
        unsigned i = order[n % query->range_count];
        if (range_has_partitions(&query->ranges[i]) != (n >= query->range_count)) {
            continue;
        }
        const struct row_lock_request request = bind_range_lock(query, &query->ranges[i]);
        if (query__locks_range(query, &query->ranges[i]) && query_may_lack_range(query, i)) {
            return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "%s cannot be applied to the nullable side of an outer join",
                             bind_lock_name(request.mode));
        }
        if (pl->needs_row[i]) {
            node->lock.requests[node->lock.range_count] = request;
            TRY(plan__row_slots(pl, i, &rel->layout,
                                &node->lock.ranges[node->lock.range_count++]));
        }
    }
    TRY(plan__recheck(pl, &rel->layout, &node->lock.recheck));
    return add_early_targets(pl, rel);
}
