/* segments.c: operators that gather their whole input work on one segment of it at a time, so
 * that a LIMIT or a cursor ends the work early.
 *
 *   LIMIT <- INCREMENTAL <- SORT <- groups, windows, DISTINCT <- SEGMENT <- FROM
 *
 * FROM gives its rows by the first keys of ORDER BY. SEGMENT ends its output where these keys
 * change, and INCREMENTAL then starts the operators between the two again. No group or window
 * spans two segments (order.c), so those operators need to know nothing of this.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"

enum status
plan__begin_segments(struct planner *pl, struct rel *rel)
{
    const struct query *query = pl->query;
    if (rel->ordered == 0 || plan__is_final_order(pl, rel->ordered)) {
        return STATUS_OK;
    }
    struct plan_node *node = plan__filter_above(pl, rel->node, NULL);
    node->kind = PLAN_SEGMENT;
    node->sort.key_count = rel->ordered;
    node->sort.keys = arena_array(pl->cx->arena, struct plan_sort_key, rel->ordered);
    for (unsigned i = 0; i < rel->ordered; i++) {
        const struct sort_key *key = &query->sort_keys[i];
        node->sort.keys[i].descending = key->descending;
        node->sort.keys[i].nulls_first = key->nulls_first;
        TRY(plan__scalar(pl, query->targets[key->target_no].expr, &rel->layout,
                         &node->sort.keys[i].px));
    }
    rel->node = node;
    rel->ordered = 0;
    pl->has_segments = true;
    return STATUS_OK;
}

struct plan_node *
plan__end_segments(struct planner *pl, struct plan_node *sort)
{
    if (!pl->has_segments) {
        return sort;
    }
    struct plan_node *node = plan__filter_above(pl, sort, NULL);
    node->kind = PLAN_INCREMENTAL;
    pl->has_segments = false;
    return node;
}
