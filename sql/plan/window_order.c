/* window_order.c: below a LIMIT, the only window of a query takes its order from an index, and
 * then reads no further than its calls look.
 *
 * FROM is planned as for a query whose ORDER BY has the keys of the window.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static bool
may_end_early(const struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->window_count != 1 || pl->rows_wanted == 0 || pl->wants_order != ORDER_ANY ||
        query->has_aggregates || query->group_count > 0 || query->having != NULL ||
        query->has_set_calls || query->distinct) {
        return false;
    }
    const struct window *window = query->windows[0];
    return (window->partition_count > 0 ||
            (window->order_count > 0 && window->end.bound != BOUND_LAST)) &&
           !query__is_volatile(query);
}

/* It has no LIMIT of its own, because the window may look at rows behind that. */
static struct query *
ordered_by_window(struct arena *arena, const struct query *query)
{
    const struct window *window = query->windows[0];
    const unsigned count = window->partition_count + window->order_count;
    struct query *copy = memcpy(arena_new(arena, struct query), query, sizeof(*copy));
    copy->targets = memcpy(arena_array(arena, struct target, query->target_count + count),
                           query->targets, query->target_count * sizeof(struct target));
    copy->sort_keys = arena_array(arena, struct sort_key, count);
    for (unsigned i = 0; i < count; i++) {
        const bool is_partition = i < window->partition_count;
        const unsigned no = is_partition ? i : i - window->partition_count;
        copy->sort_keys[i] = (struct sort_key){
            .target_no = copy->target_count,
            .descending = !is_partition && window->directions[no].descending,
            .nulls_first = !is_partition && window->directions[no].nulls_first};
        copy->targets[copy->target_count++] = (struct target){
            .expr = is_partition ? window->partition[no] : window->order_by[no], .junk = true};
    }
    copy->sort_count = count;
    copy->window_count = 0;
    copy->limit = copy->offset = NULL;
    copy->with_ties = copy->is_cursor = false;
    return copy;
}

/* Are rows in the order of `ordered` also in that of `query`? */
static bool
serves_order(const struct query *ordered, const struct query *query)
{
    bool serves = query->sort_count <= ordered->sort_count;
    for (unsigned i = 0; serves && i < query->sort_count; i++) {
        const struct sort_key *own = &query->sort_keys[i], *given = &ordered->sort_keys[i];
        serves = own->descending == given->descending &&
                 own->nulls_first == given->nulls_first &&
                 expr_equal(query->targets[own->target_no].expr,
                            ordered->targets[given->target_no].expr);
    }
    return serves;
}

enum status
plan__from_for_window(struct planner *pl, struct rel *rel_out, bool *is_planned_out)
{
    const struct query *query = pl->query;
    const struct query *ordered =
        may_end_early(pl) ? ordered_by_window(pl->cx->arena, query) : NULL;
    const double rows_asked = pl->rows_asked;
    *is_planned_out = ordered != NULL && serves_order(ordered, query);
    if (!*is_planned_out) {
        return STATUS_OK;
    }
    pl->query = ordered;
    pl->rows_asked = pl->rows_wanted;
    plan__want_order(pl);
    pl->may_segment = false;
    enum status status = plan__from(pl, rel_out);
    pl->query = query;
    pl->rows_asked = rows_asked;
    pl->wants_order = ORDER_ANY;
    TRY(status);
    pl->has_window_order = rel_out->ordered == ordered->sort_count;
    rel_out->ordered = 0;
    return STATUS_OK;
}
