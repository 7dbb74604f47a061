/* row_locks.c: FOR UPDATE: which ranges are locked. Rows are locked before targets are
 * computed, and only those that LIMIT asks for.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

bool
query__locks_range(const struct query *query, const struct range *range)
{
    return query->lock_mode != 0 && !range->is_tested && !range->is_unlocked &&
           (range->kind == RANGE_TABLE || range->kind == RANGE_SUBQUERY);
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
        inner->lock_mode = MAX(inner->lock_mode, query->lock_mode);
        if (inner->lock_wait != LOCK_NOWAIT && query->lock_wait != LOCK_WAIT) {
            inner->lock_wait = query->lock_wait;
        }
        inner->reads_only = false;
    }
}

enum status
plan__row_locks(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    struct plan_node *node = rel->node;
    node->lock.mode = query->lock_mode;
    node->lock.wait = query->lock_wait;
    node->lock.ranges = arena_array(pl->cx->arena, struct row_slots, query->range_count + 1);
    for (unsigned i = 0; i < query->range_count; i++) {
        if (query__locks_range(query, &query->ranges[i]) && query_may_lack_range(query, i)) {
            return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "%s cannot be applied to the nullable side of an outer join",
                             bind_lock_name(query->lock_mode));
        }
        if (pl->needs_row[i]) {
            TRY(plan__row_slots(pl, i, &rel->layout,
                                &node->lock.ranges[node->lock.range_count++]));
        }
    }
    return plan__recheck(pl, &rel->layout, &node->lock.recheck);
}
