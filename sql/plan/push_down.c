/* push_down.c: what the query around a sub-query wants of it, said inside: conditions on its
 * columns, and which columns nobody reads.
 *
 *   SELECT n FROM (SELECT g, count(*) AS n, max(x) FROM t GROUP BY g) s WHERE g = 5
 *   SELECT n FROM (SELECT g, count(*) AS n, NULL FROM t WHERE g = 5 GROUP BY g) s
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/bare_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* The condition on its way in. */
struct descent {
    struct arena *arena;
    unsigned range_no; /* of the query that it goes into */
    unsigned levels;   /* queries between */
    const struct query *into;
};

static struct expr *
raise_level(void *arg, const struct expr *expr, unsigned depth)
{
    const struct descent *down = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return NULL;
    }
    struct expr *column = arena_new(down->arena, struct expr);
    *column = *expr;
    column->column.level += down->levels;
    return column;
}

unsigned
query__target_of_column(const struct query *query, unsigned column_no)
{
    unsigned target_no = 0;
    while (query->targets[target_no].junk || column_no-- > 0) {
        target_no++;
    }
    return target_no;
}

/* The condition's own sub-queries do not read the range. */
static struct expr *
put_in(void *arg, const struct expr *expr, unsigned depth)
{
    const struct descent *down = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
        expr->column.range_no == down->range_no) {
        ASSERT(depth == 0);
        return down->into->targets[query__target_of_column(down->into, expr->column.column_no)]
            .expr;
    }
    return raise_level(arg, expr, depth);
}

bool
query__is_grouped_by(const struct query *query, unsigned target_no)
{
    for (unsigned i = 0; i < query->group_count; i++) {
        if (query->group_targets[i] == target_no) {
            return true;
        }
    }
    return false;
}

bool
query__partitions_all_windows(const struct query *query, const struct expr *expr)
{
    bool found = true;
    for (unsigned w = 0; found && w < query->window_count; w++) {
        const struct window *window = query->windows[w];
        found = false;
        for (unsigned i = 0; !found && i < window->partition_count; i++) {
            found = expr_equal(window->partition[i], expr);
        }
    }
    return found;
}

/* Rows that DISTINCT ON takes for equal agree in this target. */
static bool
is_kept_apart_by(const struct query *query, unsigned target_no)
{
    bool found = query->distinct_on_count == 0;
    for (unsigned i = 0; !found && i < query->distinct_on_count; i++) {
        found = query->distinct_on[i] == target_no;
    }
    return found;
}

struct question {
    const struct query *into;
    unsigned range_no; /* of `into` */
    unsigned nodes_added, operation_count;
    bool refused;
    bool needs_groups; /* so it belongs to HAVING */
};

/* query_visit_fn: does it name a WITH query, or does one inside? */
static void
find_with(void *found, struct query *query)
{
    for (unsigned i = 0; i < query->range_count; i++) {
        *(bool *)found |= query->ranges[i].kind == RANGE_WITH;
    }
    query_each_child(query, find_with, found);
}

static void
ask(void *arg, struct expr *expr, unsigned depth)
{
    struct question *question = arg;
    const struct query *into = question->into;
    question->operation_count += expr->arg_count > 0;
    if (question->refused || depth > 0) {
        question->refused |= expr->kind == EXPR_COLUMN && expr->column.level >= depth;
    } else if (expr_has_query(expr)) {
        /* As in PostgreSQL, only a sub-query that gives one value for all rows goes along.
         * In the arms of a set operation, a WITH query would get further readers, and a
         * volatile sub-query further runs. */
        question->refused =
            expr->kind == EXPR_IN_SUBQUERY || query__is_volatile(expr->op.subquery);
        if (into->set_operation != SET_NONE) {
            find_with(&question->refused, expr->op.subquery);
        }
    } else if (expr->kind == EXPR_COLUMN && expr->column.level == 0 &&
               expr->column.range_no == question->range_no && into->set_operation == SET_NONE) {
        unsigned target_no = query__target_of_column(into, expr->column.column_no);
        question->needs_groups |=
            into->group_count > 0 && !query__is_grouped_by(into, target_no);
        question->nodes_added += expr__node_count(into->targets[target_no].expr) - 1;
        question->refused =
            question->nodes_added > NODES_ADDED_MAX || !is_kept_apart_by(into, target_no) ||
            !query__partitions_all_windows(into, into->targets[target_no].expr) ||
            expr__has_query_inside(into->targets[target_no].expr) ||
            expr__is_volatile(into->targets[target_no].expr) ||
            expr__has_set_call(into->targets[target_no].expr);
    }
}

/* An operand that reads no row, as in "a = 1 OR a = $1 + 1", fails for all rows or for none. */
static bool
may_fail_by_row(const struct expr *condition)
{
    if (condition->kind != EXPR_AND && condition->kind != EXPR_OR) {
        return !expr_is_leakproof(condition);
    }
    bool may = false;
    for (unsigned i = 0; !may && i < condition->arg_count; i++) {
        may = may_fail_by_row(condition->args[i]);
    }
    return may;
}

/* Rows that the condition drops must have no part in those that stay. */
static bool
takes(const struct query *query, unsigned range_no, const struct expr *condition,
      bool *needs_groups_out)
{
    bool is_one_group =
        (query->has_aggregates || query->having != NULL) && query->group_count == 0;
    const bool is_volatile = expr__is_volatile(condition);
    struct question question = {
        .into = query,
        .range_no = range_no,
        .needs_groups = is_one_group || (is_volatile && query->group_count > 0),
    };
    if (query->kind != QUERY_SELECT || query->limit != NULL || query->offset != NULL ||
        query->grouping_set_count > 0 || query->recursion != NULL ||
        query->set_operation == SET_EXCEPT || query->set_operation == SET_EXCEPT_ALL) {
        return false;
    }
    /* As in PostgreSQL, these steps keep a volatile condition out, and UNION does not. It also
     * stays above an order. PostgreSQL stops early there if an index gives the order, and a job
     * queue relies on that. Below a sort, pg_try_advisory_lock() would lock every job. */
    if (is_volatile && (query->distinct || query->window_count > 0 || query->has_set_calls ||
                        query->sort_count > 0)) {
        return false;
    }
    /* Below a window the condition meets rows that another one on its result would drop. */
    if (query->window_count > 0 && may_fail_by_row(condition) && !query_has_effects(query)) {
        return false;
    }
    expr_walk(condition, 0, ask, &question);
    *needs_groups_out = question.needs_groups;
    return !question.refused &&
           rewrite__may_grow(question.operation_count, question.nodes_added);
}

static const struct query *
push(struct descent down, const struct query *query, const struct expr *condition)
{
    bool needs_groups;
    if (!takes(query, down.range_no, condition, &needs_groups)) {
        return NULL;
    }
    struct query *into = arena_new(down.arena, struct query);
    *into = *query;
    if (query->set_operation != SET_NONE) {
        down.levels++;
        const struct query *left = push(down, query->left, condition);
        const struct query *right = push(down, query->right, condition);
        into->left = (struct query *)left;
        into->right = (struct query *)right;
        return left == NULL || right == NULL ? NULL : into;
    }
    down.into = query;
    const struct tree_copy copy = {down.arena, put_in, &down};
    struct expr **clause = needs_groups ? &into->having : &into->where;
    *clause = expr__both(down.arena, *clause, expr_copy(&copy, condition, 0));
    return into;
}

const struct query *
query__push_down(struct arena *arena, const struct query *query, unsigned range_no,
                 const struct expr *condition)
{
    if (query__tests_before_calls(query, condition)) {
        return query__call_for_pairs(arena, query, condition);
    }
    return push((struct descent){.arena = arena, .range_no = range_no, .levels = 1}, query,
                condition);
}

/* ---- columns that nobody reads ---- */

static bool
serves_order_or_groups(const struct query *query, unsigned target_no)
{
    for (unsigned i = 0; i < query->sort_count; i++) {
        if (query->sort_keys[i].target_no == target_no) {
            return true;
        }
    }
    return query->targets[target_no].junk || query__is_grouped_by(query, target_no);
}

/* expr_visit_fn */
static void
note_window_call(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= expr->kind == EXPR_WINDOW && depth == 0;
}

/* Then EXISTS needs neither targets, nor groups, nor windows, nor an order. */
static bool
has_row_if_from_has(const struct query *query)
{
    bool uses_window = false;
    for (unsigned i = 0; query->window_count > 0 && i < query->target_count; i++) {
        expr_walk(query->targets[i].expr, 0, note_window_call, &uses_window);
    }
    return !query->has_aggregates && query->having == NULL && query->grouping_set_count == 0 &&
           !uses_window && query->offset == NULL && query->lock.mode == 0 &&
           !query->has_set_calls;
}

const struct query *
query__drop_targets(struct arena *arena, const struct query *query, const bool *wanted)
{
    struct query *less = arena_new(arena, struct query);
    *less = *query;
    if (query->set_operation == SET_UNION_ALL && query->sort_count == 0 &&
        query->recursion == NULL && wanted != NULL) {
        less->left = (struct query *)query__drop_targets(arena, query->left, wanted);
        less->right = (struct query *)query__drop_targets(arena, query->right, wanted);
        return less;
    }
    if (query->kind != QUERY_SELECT || query->set_operation != SET_NONE) {
        return query;
    }
    if (wanted == NULL && has_row_if_from_has(query)) {
        less->distinct = less->with_ties = false;
        less->target_count = less->group_count = less->sort_count = less->distinct_on_count = 0;
        less->window_count = 0;
        return less;
    }
    if (query->distinct && query->distinct_on_count == 0) {
        return query;
    }
    less->targets = arena_array(arena, struct target, MAX(query->target_count, 1U));
    unsigned column_no = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        struct target *target = &less->targets[i];
        *target = query->targets[i];
        bool is_wanted = target->junk || (wanted != NULL && wanted[column_no]);
        column_no += !target->junk;
        if (!is_wanted && !serves_order_or_groups(query, i) &&
            !expr__has_set_call(target->expr) &&
            (wanted == NULL || !expr__is_volatile(target->expr))) {
            target->expr = expr__null_like(arena, target->expr);
        }
    }
    return less;
}
