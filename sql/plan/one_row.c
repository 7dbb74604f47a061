/* one_row.c: conditions get the values of sub-queries that have one row, so that they rule out
 * rows of the other ranges early. The sub-query stays in FROM.
 *
 *   FROM (VALUES (2)) v (x), t WHERE t.a = v.x
 *   FROM (VALUES (2)) v (x), t WHERE t.a = 2
 *
 * An expression may fail as a constant although no row reaches it. So only a constant or a
 * parameter moves, and only into a comparison that cannot fail. Beside a sub-query with effects
 * all values move, as in PostgreSQL: there the conditions decide which rows are locked.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/barrier.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct giver {
    struct arena *arena;
    const struct query *query;
    bool gives_all;
    unsigned level; /* of `query`, as seen from the condition */
};

static void
note_dependence(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN || expr_has_query(expr);
}

static bool
may_give(const struct giver *giver, const struct expr *value)
{
    bool depends = false;
    expr_walk(value, 0, note_dependence, &depends);
    return value->kind == EXPR_CONST || value->kind == EXPR_PARAM ||
           (giver->gives_all && !depends && !expr__is_volatile(value));
}

/* The value in column `no` of `VALUES (1, $2)` or `SELECT 1`, if it may move; else NULL. */
static struct expr *
only_value(const struct giver *giver, const struct query *inner, unsigned no)
{
    struct expr *value = NULL;
    if (inner->sort_count > 0 || inner->limit != NULL || inner->offset != NULL) {
        return NULL;
    }
    if (inner->kind == QUERY_VALUES && inner->ranges[0].row_count == 1) {
        value = inner->ranges[0].rows[0][no];
    } else if (query__is_flat(inner) && inner->from_count == 0) {
        value = inner->targets[no].expr;
    }
    return value != NULL && may_give(giver, value) ? value : NULL;
}

static struct expr *
value_behind(const struct giver *giver, const struct expr *column)
{
    if (column->kind != EXPR_COLUMN || column->column.level != giver->level) {
        return NULL;
    }
    const struct range *range = &giver->query->ranges[column->column.range_no];
    if (range->kind != RANGE_SUBQUERY || range_is_barrier(range) ||
        column->column.column_no >= range->column_count ||
        query_may_lack_range(giver->query, column->column.range_no)) {
        return NULL;
    }
    struct expr *value = only_value(giver, range->subquery, column->column.column_no);
    return value != NULL && value->type == column->type ? value : NULL;
}

static struct expr *with_values(const struct giver *giver, struct expr *expr, bool is_term);

/* `(a, b) IN (SELECT 1, 2)` is bound as `EXISTS (SELECT FROM (SELECT 1, 2) v (x, y) WHERE a = x
 * AND b = y)`. Returns `a = 1 AND b = 2`; NULL if the query has another form. */
static struct expr *
fields_compared(const struct giver *giver, const struct query *query)
{
    if (!giver->gives_all || !query->compares_rows) {
        return NULL;
    }
    const struct query *row = query->ranges[0].subquery;
    const struct giver inner = {giver->arena, query, .gives_all = true};
    if (row->where != NULL || only_value(&inner, row, 0) == NULL) {
        return NULL;
    }
    struct expr *fields = with_values(&inner, query->where, false);
    return expr__mask(fields) != 0 || expr__has_query_inside(fields)
               ? NULL
               : expr_move(giver->arena, fields, -1);
}

/* `a IN (SELECT 2)` is `a = 2`. Any other condition is returned as it is. */
static struct expr *
without_in(const struct giver *giver, struct expr *condition)
{
    struct row_test test = expr__row_test(condition);
    if (test.query == NULL || test.negated || !test.query->reads_only) {
        return condition;
    }
    if (test.in == NULL) {
        struct expr *fields = fields_compared(giver, test.query);
        return fields != NULL ? fields : condition;
    }
    struct expr *value = test.query->where == NULL ? only_value(giver, test.query, 0) : NULL;
    return value != NULL && value->type == test.query->targets[0].expr->type
               ? row_test__compare(giver->arena, &test, value)
               : condition;
}

/* The query of an IN may then read no outer row, so that its rows can come first. */
static void
give_to_in(const struct giver *giver, const struct expr *term)
{
    const struct row_test test = expr__row_test(term);
    if (test.in != NULL && !query_has_effects(test.query)) {
        const struct giver outer = {giver->arena, giver->query, .level = 1};
        test.query->where = with_values(&outer, test.query->where, false);
    }
}

/* `is_term`: the expression is the whole condition, or one of its terms under AND. */
static struct expr *
with_values(const struct giver *giver, struct expr *expr, bool is_term)
{
    if (expr != NULL && is_term) {
        expr = without_in(giver, expr);
        give_to_in(giver, expr);
    }
    if (expr == NULL || expr_has_query(expr)) {
        return expr;
    }
    bool is_logic = expr->kind == EXPR_AND || expr->kind == EXPR_OR;
    struct expr *copy = NULL;
    for (unsigned i = 0; i < expr->arg_count; i++) {
        struct expr *arg = expr->args[i];
        struct expr *value = value_behind(giver, arg);
        if (value == NULL && (is_logic || giver->gives_all)) {
            value = with_values(giver, arg, is_term && expr->kind == EXPR_AND);
        }
        if (value == NULL || value == arg ||
            !(is_logic || giver->gives_all || expr_is_leakproof(expr))) {
            continue;
        }
        if (copy == NULL) {
            size_t size = expr->arg_count * sizeof(struct expr *);
            copy = arena_new(giver->arena, struct expr);
            *copy = *expr;
            copy->args = memcpy(arena_alloc(giver->arena, size), expr->args, size);
        }
        copy->args[i] = value;
    }
    return copy != NULL ? copy : expr;
}

static void
give_to_joins(const struct giver *giver, struct from_item *item)
{
    if (!item->is_join) {
        return;
    }
    give_to_joins(giver, item->left);
    give_to_joins(giver, item->right);
    if (item->join != JOIN_FULL && !from__is_test(item)) {
        item->on = with_values(giver, item->on, true);
    }
}

/* expr_replace_fn */
static struct expr *
put_value(void *arg, const struct expr *expr, unsigned depth)
{
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    struct expr own = *expr;
    own.column.level = 0;
    return value_behind(arg, &own);
}

/* A volatile range that takes only such values from its left side runs once. */
static void
give_to_lateral(struct giver *giver, struct range *range)
{
    const struct tree_copy copy = {giver->arena, put_value, giver};
    if (range->kind == RANGE_SUBQUERY && query__mask(range->subquery) != 0 &&
        query__is_volatile(range->subquery)) {
        query_edit(&copy, range->subquery, 1);
    }
    for (unsigned i = 0; range->kind == RANGE_FUNCTION && i < range->call_count; i++) {
        if (expr__mask(range->calls[i]) != 0 && expr__is_volatile(range->calls[i])) {
            range->calls[i] = expr_copy(&copy, range->calls[i], 0);
        }
    }
}

void
query__give_values(struct arena *arena, struct query *query)
{
    struct giver giver = {arena, query, .gives_all = false};
    for (unsigned i = 0; i < query->range_count; i++) {
        give_to_lateral(&giver, &query->ranges[i]);
    }
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct range *range = &query->ranges[i];
        giver.gives_all |=
            range->kind == RANGE_SUBQUERY &&
            (query_has_effects(range->subquery) || query__locks_range(query, range));
    }
    query->where = with_values(&giver, query->where, true);
    for (unsigned i = 0; i < query->from_count; i++) {
        give_to_joins(&giver, query->from[i]);
    }
}
