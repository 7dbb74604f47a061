/* window_order.c: below a LIMIT, the windows of a query take their order from an index, and
 * then read no further than their calls look.
 *
 * FROM is planned as for a query whose ORDER BY has the keys of the first window. Where rows
 * have only the first keys of an order, they are sorted in segments (segments.c). That may be
 * needed before each window, and for ORDER BY.
 *
 * An order is described by a copy of the query that has it as its ORDER BY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

const struct query *
query__ordered_by_window(struct arena *arena, const struct query *query,
                         const struct window *window)
{
    const unsigned count = window->partition_count + window->order_count;
    struct query *copy = memcpy(arena_new(arena, struct query), query, sizeof(*copy));
    copy->targets = memcpy(arena_array(arena, struct target, query->target_count + count),
                           query->targets, query->target_count * sizeof(struct target));
    copy->sort_keys = arena_array(arena, struct sort_key, count + 1);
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
    return copy;
}

/* It has no LIMIT of its own, because the window may look at rows behind that. */
static const struct query *
input_of(const struct planner *pl, const struct window *window)
{
    struct query input = *pl->query;
    input.window_count = 0;
    input.limit = input.offset = NULL;
    input.with_ties = input.is_cursor = false;
    return query__ordered_by_window(pl->cx->arena, &input, window);
}

/* Returns the number of keys with which both ORDER BYs begin. */
static unsigned
shared_keys(const struct query *a, const struct query *b)
{
    unsigned count = 0;
    for (; count < MIN(a->sort_count, b->sort_count); count++) {
        const struct sort_key *x = &a->sort_keys[count], *y = &b->sort_keys[count];
        if (x->descending != y->descending || x->nulls_first != y->nulls_first ||
            !expr_equal(a->targets[x->target_no].expr, b->targets[y->target_no].expr)) {
            break;
        }
    }
    return count;
}

/* Does the result keep the order of the windows, and is a key the same each time? */
static bool
keeps_window_order(const struct query *query)
{
    return !query->has_set_calls && !query->distinct && !query__is_volatile(query);
}

bool
query__is_ordered_by_window(struct arena *arena, const struct query *query)
{
    return keeps_window_order(query) &&
           shared_keys(query__ordered_by_window(arena, query, query->windows[0]), query) ==
               query->sort_count;
}

static bool
reads_whole_partition(const struct window *window, const struct expr *call)
{
    const struct window_func *func = call->op.window_func;
    if (func == NULL || func->kind == WINDOW_LAST_VALUE) {
        return window->end.bound == BOUND_LAST ||
               (window->order_count == 0 && window->mode != FRAME_ROWS);
    }
    return func->kind == WINDOW_PERCENT_RANK || func->kind == WINDOW_CUME_DIST ||
           func->kind == WINDOW_NTILE;
}

struct window_use {
    const struct query *query;
    bool *is_used;  /* by window */
    bool reads_all; /* a call needs all rows for its first value */
};

/* expr_visit_fn */
static void
note_use(void *arg, struct expr *expr, unsigned depth)
{
    struct window_use *use = arg;
    if (expr->kind == EXPR_WINDOW && depth == 0) {
        const struct window *window = use->query->windows[expr->op.window_no];
        use->is_used[expr->op.window_no] = true;
        use->reads_all |= window->partition_count == 0 && reads_whole_partition(window, expr);
    }
}

/* Finds the order of the first window. It is NULL if one of the windows would read all rows
 * anyway, for a call or for a sort by another first key. */
static enum status
find_early_order(struct planner *pl, const struct query **order_out)
{
    const struct query *query = pl->query;
    struct window_use use = {.query = query,
                             .is_used = arena_array(pl->cx->arena, bool, query->window_count)};
    const struct window *first = NULL;
    *order_out = NULL;
    for (unsigned i = 0; i < query->target_count; i++) {
        expr_walk(query->targets[i].expr, 0, note_use, &use);
    }
    TRY(use.reads_all ? STATUS_OK : plan__first_window(pl, use.is_used, &first));
    const struct query *order = first != NULL ? input_of(pl, first) : NULL;
    for (unsigned i = 0; order != NULL && i < query->window_count; i++) {
        const struct query *other = use.is_used[i] ? input_of(pl, query->windows[i]) : order;
        order = other->sort_count == 0 || shared_keys(order, other) > 0 ? order : NULL;
    }
    *order_out = order;
    return STATUS_OK;
}

/* The alternative is to run all windows on segments by pl->order_keys. */
static bool
ends_earlier(const struct planner *pl, const struct query *order)
{
    const unsigned shared = shared_keys(order, pl->query);
    return pl->query->sort_count == 0 || shared > pl->order_keys ||
           (shared == pl->query->sort_count && order->sort_count > shared);
}

enum status
plan__from_for_window(struct planner *pl, struct rel *rel_out, bool *is_planned_out)
{
    const struct query *query = pl->query, *order = NULL;
    const double rows_asked = pl->rows_asked;
    if (query->window_count > 0 && pl->rows_wanted != 0 && keeps_window_order(query)) {
        TRY(find_early_order(pl, &order));
    }
    *is_planned_out = order != NULL && ends_earlier(pl, order);
    if (!*is_planned_out) {
        return STATUS_OK;
    }
    pl->query = order;
    pl->rows_asked = pl->rows_wanted;
    plan__want_order(pl);
    enum status status = plan__from(pl, rel_out);
    pl->wants_order = ORDER_ANY;
    if (status == STATUS_OK && (rel_out->ordered > 0 || order->sort_count == 0)) {
        pl->window_order = order;
        status = plan__begin_segments(pl, rel_out);
        rel_out->ordered = 0;
    }
    pl->query = query;
    pl->rows_asked = rows_asked;
    return status;
}

/* Sorts by pl->window_order, of which the rows have `given` keys. That is 0 if their segments
 * have been begun. */
static enum status
sort_segments(struct planner *pl, unsigned given, struct rel *rel)
{
    const struct query *query = pl->query;
    pl->query = pl->window_order;
    rel->ordered = given;
    enum status status = plan__begin_segments(pl, rel);
    if (status == STATUS_OK) {
        status = plan__sort_rows(pl, rel);
    }
    rel->ordered = 0;
    pl->query = query;
    return status;
}

enum status
plan__sort_for_window(struct planner *pl, const struct window *window, struct rel *rel)
{
    if (pl->window_order == NULL) {
        return STATUS_OK;
    }
    TRY(pl->has_segments ? sort_segments(pl, 0, rel) : STATUS_OK);
    const struct query *order = input_of(pl, window);
    const unsigned given = shared_keys(pl->window_order, order);
    if (given == order->sort_count) {
        return STATUS_OK;
    }
    pl->window_order = order;
    return sort_segments(pl, given, rel);
}

enum status
plan__order_after_windows(struct planner *pl, const struct window *sorted_by, struct rel *rel)
{
    const struct query *query = pl->query, *order = pl->window_order;
    rel->ordered = 0;
    if (order == NULL && sorted_by != NULL && !pl->has_segments && keeps_window_order(query)) {
        order = input_of(pl, sorted_by);
    }
    const unsigned given = order != NULL ? shared_keys(order, query) : 0;
    if (given == query->sort_count) {
        rel->ordered = given;
    } else if (pl->window_order != NULL) {
        rel->ordered = given;
        return plan__begin_segments(pl, rel);
    }
    return STATUS_OK;
}
