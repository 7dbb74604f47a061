/* row_locks.c: FOR UPDATE: which ranges are locked, and what is asked again of a newer version
 * of a row. Rows are locked before targets are computed, and only those that LIMIT asks for.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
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

static enum status
refuse_optional(struct planner *pl, uint64_t optional)
{
    const struct query *query = pl->query;
    for (unsigned i = 0; i < query->range_count; i++) {
        if ((optional >> i & 1) != 0 && query__locks_range(query, &query->ranges[i])) {
            return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "%s cannot be applied to the nullable side of an outer join",
                             bind_lock_name(query->lock_mode));
        }
    }
    return STATUS_OK;
}

/* Lists the outer joins above the locked ranges, the innermost first. */
static enum status
note_outer_joins(struct planner *pl, const struct from_item *item, struct rel *rel)
{
    if (!item->is_join) {
        return STATUS_OK;
    }
    if (item->join == JOIN_FULL) {
        return refuse_optional(pl, from__mask(item));
    }
    TRY(note_outer_joins(pl, item->join == JOIN_RIGHT ? item->right : item->left, rel));
    if (item->join != JOIN_LEFT && item->join != JOIN_RIGHT) {
        return item->asked != NULL ? STATUS_OK : note_outer_joins(pl, item->right, rel);
    }
    uint64_t optional = from__mask(item->join == JOIN_LEFT ? item->right : item->left);
    TRY(refuse_optional(pl, optional));
    if (item->on == NULL) {
        return STATUS_OK;
    }
    struct optional_side *side = &rel->node->lock.sides[rel->node->lock.side_count++];
    side->has_slot = arena_array(pl->cx->arena, bool, rel->layout.count + 1);
    for (unsigned i = 0; i < rel->layout.count; i++) {
        const struct slot_ref *slot = &rel->layout.slots[i];
        side->has_slot[i] = slot->level == 0 && slot->range_no < RANGES_MAX &&
                            (optional >> slot->range_no & 1) != 0;
    }
    return plan__scalar(pl, item->on, &rel->layout, &side->on);
}

enum status
plan__row_locks(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    struct arena *arena = pl->cx->arena;
    struct plan_node *node = rel->node;
    node->lock.mode = query->lock_mode;
    node->lock.wait = query->lock_wait;
    node->lock.ranges = arena_array(arena, struct row_slots, query->range_count + 1);
    node->lock.sides = arena_array(arena, struct optional_side, query->range_count + 1);
    for (unsigned i = 0; i < query->from_count; i++) {
        TRY(note_outer_joins(pl, query->from[i], rel));
    }
    struct expr *conditions = query__conditions(arena, query);
    for (unsigned i = 0; i < query->range_count; i++) {
        if (pl->needs_row[i]) {
            conditions = expr_guarded(arena, query->ranges[i].policy, conditions);
            TRY(plan__row_slots(pl, i, &rel->layout,
                                &node->lock.ranges[node->lock.range_count++]));
        }
    }

    return conditions == NULL ? STATUS_OK
                              : plan__scalar(pl, conditions, &rel->layout, &node->filter);
}
