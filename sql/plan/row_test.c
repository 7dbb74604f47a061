/* row_test.c: conditions of WHERE that ask whether another query has a fitting row become joins
 * of FROM, which the search for the best order of joins may then move.
 *
 *   FROM a WHERE a.i = 1 AND EXISTS (SELECT 1 FROM b WHERE b.x = a.y AND b.z = 2)
 *   FROM a SEMI JOIN b ON b.x = a.y AND b.z = 2 WHERE a.i = 1
 *
 * A semi join keeps the rows that fit one of the other side, an anti join the others. Both take
 * a condition that is unknown for one that is false. So does IN in WHERE. NOT IN drops a row
 * also where "=" is unknown: its condition is (x = y) IS NOT FALSE.
 *
 * A test that reads no row of FROM is computed once and stays a condition, but for IN: its rows
 * may come first and find theirs in FROM by an index. That also holds if it locks them, as the
 * reader of a queue does.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/lateral_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* Rows, and the condition on them that may hold tests. */
struct site {
    struct arena *arena;
    struct query *query;
    struct from_item **from;
    struct expr **condition;
};

struct row_test
expr__row_test(const struct expr *expr)
{
    struct row_test test = {0};
    while (expr->kind == EXPR_NOT) {
        test.negated = !test.negated;
        expr = expr->args[0];
    }
    if (expr->kind == EXPR_EXISTS || expr->kind == EXPR_IN_SUBQUERY) {
        test.query = expr->op.subquery;
        test.in = expr->kind == EXPR_IN_SUBQUERY ? expr : NULL;
        test.negated = test.negated != expr->op.negated;
    }
    return test;
}

static bool
has_row_test(struct expr *expr)
{
    if (expr == NULL || expr->kind != EXPR_AND) {
        return expr != NULL && expr__row_test(expr).query != NULL;
    }
    bool found = false;
    for (unsigned i = 0; i < expr->arg_count && !found; i++) {
        found = has_row_test(expr->args[i]);
    }
    return found;
}

static bool
has_test_in_on(const struct from_item *item)
{
    return item->is_join && ((item->join == JOIN_INNER && has_row_test(item->on)) ||
                             has_test_in_on(item->left) || has_test_in_on(item->right));
}

bool
query__has_row_tests(const struct query *query)
{
    bool found = has_row_test(query->where);
    for (unsigned i = 0; !found && i < query->from_count; i++) {
        found = has_test_in_on(query->from[i]) && !query_rows_have_effects(query);
    }
    return found;
}

/* ---- may it? ---- */

bool
row_test__is_plain(const struct row_test *test)
{
    const struct query *query = test->query;
    bool is_cut =
        query->limit != NULL && (test->in != NULL || plan__constant_rows(query->limit) <= 0);
    is_cut |= test->in != NULL && query->distinct_on_count > 0;
    return query->kind == QUERY_SELECT && query->set_operation == SET_NONE && !is_cut &&
           query->from_count > 0 && !query->has_aggregates && !query->has_set_calls &&
           query->having == NULL && query->offset == NULL && query->window_count == 0 &&
           query->grouping_set_count == 0 && query->lock.mode == 0 && query->with_count == 0;
}

static bool
is_of_one_side(const struct expr *expr, bool outer)
{
    return (expr__mask(expr) == 0) == outer && (expr__outer_mask(expr) != 0) == outer;
}

bool
row_test__has_link(const struct expr *expr)
{
    bool found = false;
    if (expr != NULL && expr->kind == EXPR_AND) {
        for (unsigned i = 0; i < expr->arg_count && !found; i++) {
            found = row_test__has_link(expr->args[i]);
        }
        return found;
    }
    for (unsigned i = 0; expr != NULL && plan__is_hashable(expr) && i < 2; i++) {
        found = found || (is_of_one_side(expr->args[i], true) &&
                          is_of_one_side(expr->args[1 - i], false));
    }
    return found;
}

static bool
in_is_link(const struct row_test *test)
{
    return test->in != NULL && !test->negated && expr__mask(test->in->args[0]) != 0 &&
           !expr__has_query_inside(test->in->args[0]) &&
           plan__types_hash(test->in->args[0]->type, test->query->targets[0].expr->type);
}

static bool
may_join(const struct site *site, const struct row_test *test, const struct expr *expr)
{
    if ((expr__mask(expr) & ~from__mask(*site->from)) != 0 ||
        site->query->range_count >= RANGES_MAX ||
        (test->in != NULL && expr__is_volatile(test->in->args[0]))) {
        return false;
    }
    if (query_has_effects(test->query)) { /* its range runs once (leaf.c), as the test would */
        return in_is_link(test) && !query__names_outer_row(test->query);
    }
    if (query__mask(test->query) == 0) {
        return in_is_link(test);
    }
    return row_test__is_plain(test) && !query__reads_outer_in_from(test->query) &&
           (row_test__has_link(test->query->where) || in_is_link(test));
}

/* ---- the join ---- */

/* What does not change the answer goes: it would keep the query from being pulled up. The locks
 * of the outer query spare its ranges, but its own locks do not. */
static void
reduce_to_rows(const struct row_test *test)
{
    struct query *query = test->query;
    for (unsigned i = 0; query->lock.mode == 0 && i < query->range_count; i++) {
        query->ranges[i].is_tested = true;
    }
    if (row_test__is_plain(test) && !query_has_effects(query)) {
        query->distinct = query->with_ties = false;
        query->limit = NULL;
        query->distinct_on_count = query->sort_count = query->group_count = 0;
        query->target_count = test->in != NULL ? 1 : 0;
    }
}

static unsigned
add_range(const struct site *site, const struct row_test *test)
{
    struct query *query = site->query;
    unsigned range_no = query->range_count++;
    struct range *ranges = arena_array(site->arena, struct range, range_no + 1);
    memcpy(ranges, query->ranges, range_no * sizeof(*ranges));
    struct range *range = &ranges[range_no];
    *range = (struct range){
        .kind = RANGE_SUBQUERY,
        .alias = test->in != NULL ? "in" : "exists",
        .subquery = test->query,
        .is_tested = true,
    };
    if (test->in != NULL) {
        const struct target *target = &test->query->targets[0];
        range->column_count = 1;
        range->columns = arena_new(site->arena, struct range_column);
        *range->columns = (struct range_column){
            .name = target->name, .type = target->expr->type, .typmod = target->expr->typmod};
    }
    query->ranges = ranges;
    return range_no;
}

static struct expr *
operation(struct arena *arena, enum expr_kind kind, unsigned arg_count)
{
    struct expr *expr = arena_new(arena, struct expr);
    *expr =
        (struct expr){.kind = kind, .type = TYPE_BOOL, .typmod = -1, .arg_count = arg_count};
    expr->args = arena_array(arena, struct expr *, arg_count);
    return expr;
}

struct expr *
row_test__compare(struct arena *arena, const struct row_test *test, struct expr *value)
{
    struct expr *equal = operation(arena, EXPR_FUNC, 2);
    equal->position = test->in->position;
    equal->op.func = test->in->op.func;
    equal->args[0] = test->in->args[0];
    equal->args[1] = value;
    return equal;
}

/* The "=" of IN, with the only column of range `range_no`. */
static struct expr *
in_condition(struct arena *arena, const struct row_test *test, unsigned range_no)
{
    if (test->in == NULL) {
        return NULL;
    }
    const struct expr *value = test->query->targets[0].expr;
    struct expr *column = arena_new(arena, struct expr);
    *column = (struct expr){.kind = EXPR_COLUMN, .type = value->type, .typmod = value->typmod};
    column->column.range_no = range_no;
    struct expr *equal = row_test__compare(arena, test, column);
    if (!test->negated) {
        return equal;
    }
    struct expr *not_false = operation(arena, EXPR_IS_NOT_FALSE, 1);
    not_false->args[0] = equal;
    return not_false;
}

/* Only columns can come first and be looked up in FROM (test_part.c). So the query of an IN
 * that computes its value stays a range, of which that value is a column. With effects, the
 * other order of the join would change the order in which they take place. A query with effects
 * of its own always stays a range. */
static bool
stays_apart(const struct site *site, const struct row_test *test)
{
    if (query_has_effects(test->query)) {
        return true;
    }
    if (test->in == NULL || test->negated || query_rows_have_effects(site->query)) {
        return false;
    }
    const struct expr *value = test->query->targets[0].expr;
    return value->kind != EXPR_COLUMN && expr__mask(value) != 0;
}

static void join_tests(const struct site *site);

/* What is left of the condition: NULL if it is a join now. */
static struct expr *
join_test(const struct site *site, struct expr *expr)
{
    struct row_test test = expr__row_test(expr);
    if (test.query == NULL || !may_join(site, &test, expr)) {
        return expr;
    }
    struct arena *arena = site->arena;
    bool must_move = query__mask(test.query) != 0;
    /* A copy is moved: `expr` is still part of the query, and must keep its levels there. */
    test = expr__row_test(expr__duplicate(arena, expr));
    reduce_to_rows(&test);
    unsigned range_no = add_range(site, &test);
    struct from_item *join = arena_new(arena, struct from_item), *before = *site->from;
    *join = (struct from_item){
        .is_join = true,
        .join = test.negated ? JOIN_ANTI : JOIN_SEMI,
        .left = before,
        .right = arena_new(arena, struct from_item),
        .on = in_condition(arena, &test, range_no),
    };
    join->right->range_no = range_no;
    *site->from = join;
    if ((must_move || !stays_apart(site, &test)) &&
        !query__pull_up_range(arena, site->query, range_no) && must_move) {
        *site->from = before;
        site->query->range_count--;
        return expr;
    }
    join->asked = expr;
    join_tests(&(struct site){arena, site->query, &join->right, &join->on});
    return NULL;
}

static void
join_tests(const struct site *site)
{
    struct expr *all = *site->condition;
    if (!has_row_test(all)) {
        return;
    }
    if (all->kind != EXPR_AND) {
        *site->condition = join_test(site, all);
        return;
    }
    struct expr *rest = operation(site->arena, EXPR_AND, all->arg_count);
    rest->arg_count = 0;
    for (unsigned i = 0; i < all->arg_count; i++) {
        struct expr *part = all->args[i];
        join_tests(&(struct site){site->arena, site->query, site->from, &part});
        if (part != NULL) {
            rest->args[rest->arg_count++] = part;
        }
    }
    *site->condition = rest->arg_count > 1 ? rest : rest->arg_count == 1 ? rest->args[0] : NULL;
}

/* The ON of an inner join is a WHERE for its rows. */
static void
join_tests_of_on(struct arena *arena, struct query *query, struct from_item **place)
{
    struct from_item *item = *place;
    if (!item->is_join) {
        return;
    }
    join_tests_of_on(arena, query, &item->left);
    join_tests_of_on(arena, query, &item->right);
    if (item->join == JOIN_INNER && has_row_test(item->on) && !query_rows_have_effects(query)) {
        join_tests(&(struct site){arena, query, place, &item->on});
    }
}

/* FROM as one item; of UPDATE and DELETE with the table that is changed. */
static void
join_all(struct arena *arena, struct query *query)
{
    struct from_item *all = NULL;
    uint64_t mask = 0;
    for (unsigned i = 0; i < query->from_count; i++) {
        mask |= from__mask(query->from[i]);
    }
    if (query->table != NULL && (mask & 1) == 0) {
        all = arena_new(arena, struct from_item);
    }
    for (unsigned i = 0; i < query->from_count; i++) {
        struct from_item *join = arena_new(arena, struct from_item);
        *join = (struct from_item){
            .is_join = true, .join = JOIN_CROSS, .left = all, .right = query->from[i]};
        all = all == NULL ? query->from[i] : join;
    }
    query->from = arena_new(arena, struct from_item *);
    query->from[0] = all;
    query->from_count = 1;
}

void
query__join_row_tests(struct arena *arena, struct query *query)
{
    bool has_rows = query->from_count > 0 || query->table != NULL;
    if (query__has_row_tests(query) && has_rows && query->current_of == NULL) {
        join_all(arena, query);
        join_tests_of_on(arena, query, &query->from[0]);
        join_tests(&(struct site){arena, query, &query->from[0], &query->where});
    }
}

/* ---- an IN whose values are looked up ---- */

struct expr *
expr__in_as_exists(struct arena *arena, const struct expr *condition)
{
    const unsigned range_no = RANGES_MAX - 1; /* stands for the query */
    const struct row_test test = expr__row_test(condition);
    if (!in_is_link(&test) || test.query->with_count > 0 ||
        (expr__mask(condition) >> range_no) != 0) {
        return NULL;
    }
    struct expr *exists = operation(arena, EXPR_EXISTS, 0);
    exists->op.subquery = (struct query *)query__push_down(
        arena, test.query, range_no, in_condition(arena, &test, range_no));
    return exists->op.subquery != NULL ? exists : NULL;
}

/* ---- an EXISTS that is no join: under OR, or in a target ---- */

/* Puts true in the place of the first link among the conditions, and returns the link. */
static struct expr *
take_link(struct arena *arena, struct expr **condition)
{
    struct expr *expr = *condition;
    if (expr->kind != EXPR_AND) {
        *condition = operation(arena, EXPR_CONST, 0);
        (*condition)->constant.b = true;
        return expr;
    }
    unsigned i = 0;
    while (!row_test__has_link(expr->args[i])) {
        i++;
    }
    return take_link(arena, &expr->args[i]);
}

static void
note_dependence(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |=
        expr_has_query(expr) || (expr->kind == EXPR_COLUMN && expr->column.level > depth);
}

struct expr *
expr__exists_as_in(struct arena *arena, const struct expr *exists)
{
    struct row_test test = expr__row_test(exists);
    if (!row_test__is_plain(&test) || test.query->range_count > RANGES_MAX ||
        !row_test__has_link(test.query->where) || expr__is_volatile(exists)) {
        return NULL;
    }
    struct expr *in = expr__duplicate(arena, exists);
    struct query *query = test.query = in->op.subquery;
    reduce_to_rows(&test);
    const struct expr *link = take_link(arena, &query->where);
    unsigned outer = is_of_one_side(link->args[0], true) ? 0 : 1;
    query->target_count = 1;
    query->targets = arena_new(arena, struct target);
    query->targets[0] = (struct target){.expr = link->args[1 - outer], .name = "key"};
    bool depends = expr__has_query_inside(link);
    query_walk(query, 0, note_dependence, &depends);
    const struct type *left = link->args[outer]->type, *right = query->targets[0].expr->type;
    in->op.func = left == right ? link->op.func : operator_func("=", left, right);
    if (depends || in->op.func == NULL) {
        return NULL;
    }
    in->kind = EXPR_IN_SUBQUERY;
    in->op.negated = false;
    in->op.subquery_text = NULL;
    in->arg_count = 1;
    in->args = arena_new(arena, struct expr *);
    in->args[0] = expr_move(arena, link->args[outer], -1);
    struct expr *is_true = operation(arena, test.negated ? EXPR_IS_NOT_TRUE : EXPR_IS_TRUE, 1);
    is_true->args[0] = in;
    return is_true;
}

/* ---- an IN of a row that is no join ---- */

static bool
compares_fields(const struct expr *expr)
{
    if (expr->kind != EXPR_AND) {
        return plan__is_hashable(expr) && expr__mask(expr->args[0]) == 0 &&
               !expr__has_query_inside(expr) && !expr__is_volatile(expr);
    }
    bool all = true;
    for (unsigned i = 0; all && i < expr->arg_count; i++) {
        all = compares_fields(expr->args[i]);
    }
    return all;
}

struct expr *
expr__in_by_fields(struct arena *arena, const struct expr *in)
{
    const struct expr *sought = in->args[0];
    struct query *query = in->op.subquery;
    bool seeks_true = sought->kind == EXPR_CONST && sought->type == TYPE_BOOL &&
                      !sought->constant.is_null && sought->constant.b;
    if (!seeks_true || !query__is_flat(query) || query->target_count != 1 ||
        query->sort_count > 0 || query->range_count != 1 ||
        !compares_fields(query->targets[0].expr)) {
        return NULL;
    }
    struct expr *copy = expr__duplicate(arena, in);
    query = copy->op.subquery;
    const struct expr *all = expr__flatten(arena, query->targets[0].expr, EXPR_AND);
    copy->op.subquery_text = NULL;
    copy->arg_count = query->target_count = all->arg_count;
    copy->args = arena_array(arena, struct expr *, all->arg_count);
    query->targets = arena_array(arena, struct target, all->arg_count);
    for (unsigned i = 0; i < all->arg_count; i++) {
        copy->args[i] = expr_move(arena, all->args[i]->args[0], -1);
        query->targets[i] = (struct target){.expr = all->args[i]->args[1], .name = "key"};
    }
    return copy;
}
