/* first_rows.c: see first_rows.h. Each of these reads about 20 keys of an index:
 *
 *   SELECT * FROM (SELECT row_number() OVER (ORDER BY id) AS n FROM t) s WHERE n <= 20
 *   SELECT * FROM (SELECT rank() OVER (ORDER BY day) AS n FROM t) s WHERE n <= 20
 *   SELECT * FROM (SELECT * FROM t ORDER BY day, id) s LIMIT 20
 *   SELECT day, count(*) FROM t GROUP BY day LIMIT 20
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/first_rows.h"
#include "sql/plan/rewrite.h"

#define NUMBERED_ROWS_MAX 1e15 /* a double holds this exactly */

/* Does row_number() count the rows of the result in the order in which they come? */
static bool
numbers_its_result(struct arena *arena, const struct query *query)
{
    return query->kind == QUERY_SELECT && query->window_count == 1 &&
           query->windows[0]->partition_count == 0 && !query->distinct &&
           !query->has_set_calls && query->limit == NULL && query->offset == NULL &&
           !query_has_effects(query) &&
           (query->sort_count == 0 || query__is_ordered_by_window(arena, query));
}

static bool
is_call_of(const struct query *query, const struct expr *column, enum window_kind kind)
{
    if (column->kind != EXPR_COLUMN || column->column.level != 0 ||
        column->column.column_no >= COLUMN_NO_ROW_ID) {
        return false;
    }
    const struct expr *call =
        query->targets[query__target_of_column(query, column->column.column_no)].expr;
    return call->kind == EXPR_WINDOW && call->op.window_func != NULL &&
           call->op.window_func->kind == kind;
}

/* No row with a higher number fits the condition. The result is negative if any row may. */
static double
last_number(struct planner *pl, const struct query *query, const struct expr *condition,
            enum window_kind kind)
{
    const char *name = condition->kind == EXPR_FUNC && condition->arg_count == 2
                           ? func_comparison_name(condition->op.func)
                           : NULL;
    for (unsigned i = 0; name != NULL && strcmp(name, "<>") != 0 && i < 2; i++) {
        if ((name[0] == '=' || name[0] == (i == 0 ? '<' : '>')) &&
            is_call_of(query, condition->args[i], kind)) {
            return plan__constant_rows(plan__as_constant(pl, condition->args[1 - i]));
        }
    }
    return -1;
}

static double
least_bound(struct planner *pl, const struct query *query, const struct conjuncts *conds,
            enum window_kind kind)
{
    double rows = NUMBERED_ROWS_MAX;
    for (unsigned i = 0; i < conds->count; i++) {
        const double last = last_number(pl, query, conds->list[i].expr, kind);
        rows = last >= 0 ? MIN(rows, last) : rows;
    }
    return rows;
}

/* The rows with a rank() of at most n are the first n rows and their ties. Those with such a
 * dense_rank() are the first n sets of ties. */
const struct query *
plan__limit_numbered(struct planner *pl, const struct query *query,
                     const struct conjuncts *conds)
{
    struct arena *arena = pl->cx->arena;
    if (!numbers_its_result(arena, query)) {
        return query;
    }
    double rows = least_bound(pl, query, conds, WINDOW_ROW_NUMBER);
    const bool has_ties = rows >= NUMBERED_ROWS_MAX && query->windows[0]->order_count > 0 &&
                          !query__is_volatile(query);
    rows = has_ties ? least_bound(pl, query, conds, WINDOW_RANK) : rows;
    const bool is_dense = has_ties && rows >= NUMBERED_ROWS_MAX;
    rows = is_dense ? least_bound(pl, query, conds, WINDOW_DENSE_RANK) : rows;
    if (rows >= NUMBERED_ROWS_MAX) {
        return query;
    }
    query = has_ties ? query__ordered_by_window(arena, query, query->windows[0]) : query;
    struct query *limited = memcpy(arena_new(arena, struct query), query, sizeof(*query));
    limited->with_ties = has_ties;
    limited->counts_ties_once = is_dense;
    limited->sort_count = has_ties ? limited->sort_count : 0; /* the window gives that order */
    limited->limit = plan__row_count(arena, rows);
    return limited;
}

/* Nothing is known about the share that a condition on a computed column keeps. */
double
plan__rows_asked_of_range(const struct planner *pl, const struct conjuncts *conds)
{
    const struct query *query = pl->query;
    return pl->rows_wanted != 0 && conds->count == 0 && query->from_count == 1 &&
                   !query->from[0]->is_join && plan__is_final_order(pl, 0) &&
                   !query_rows_have_effects(query)
               ? pl->rows_wanted
               : 0;
}

const struct query *
plan__order_by_groups(const struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->group_count == 0 || query->sort_count > 0 || query->distinct ||
        query->window_count > 0 || plan__rows_wanted(pl) == 0 ||
        query->targets[query->group_targets[0]].expr->type->acts_as->operator_class == 0 ||
        query_has_effects(query)) {
        return query;
    }
    struct arena *arena = pl->cx->arena;
    struct query *ordered = memcpy(arena_new(arena, struct query), query, sizeof(*query));
    ordered->sort_count = 1;
    ordered->sort_keys = arena_new(arena, struct sort_key);
    ordered->sort_keys->target_no = query->group_targets[0];
    return ordered;
}
