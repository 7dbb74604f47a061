/* compared_row.c: a condition that compares a row with a sub-query gets the fields of that
 * sub-query as values, so that an index can serve it. The sub-query runs once.
 *
 *   SELECT .. WHERE (a, b) < (SELECT x, y FROM u ..)
 *   WITH w AS MATERIALIZED (SELECT x, y FROM u ..)
 *   SELECT .. WHERE (a, b) < ((SELECT x FROM w), (SELECT y FROM w))
 *
 * The binder has put the comparison into a query over the sub-query (bind_subquery.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/user_function.h"
#include "sql/plan/lateral_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct sharing {
    struct arena *arena;
    struct query *query; /* a copy, which gets the WITH queries */
};

struct kept_row {
    struct arena *arena;
    const struct query *comparison;
    struct with_query *with;
};

/* expr_visit_fn */
static void
note_lax_call(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= depth == 0 && expr->kind == EXPR_FUNC && expr->op.user_call != NULL &&
                      expr->type == TYPE_BOOL && !expr->op.user_call->function->func.strict;
}

/* Without a row the comparison is NULL. With NULL fields it is so only if its operators are
 * strict. */
static bool
may_keep(const struct expr *expr)
{
    const struct query *query = expr->kind == EXPR_SUBQUERY ? expr->op.subquery : NULL;
    if (query == NULL || !query->compares_rows || query->ranges[0].kind != RANGE_SUBQUERY ||
        query__names_outer_row(query->ranges[0].subquery)) {
        return false;
    }
    bool is_lax = false;
    expr_walk(query->targets[0].expr, 0, note_lax_call, &is_lax);
    return !is_lax;
}

/* expr_replace_fn */
static struct expr *
read_field(void *arg, const struct expr *column, unsigned depth)
{
    const struct kept_row *row = arg;
    if (column->kind != EXPR_COLUMN || column->column.level != depth) {
        return NULL;
    }
    struct query *query = arena_new(row->arena, struct query);
    *query = *row->comparison;
    query->compares_rows = false;
    query->ranges = arena_new(row->arena, struct range);
    query->ranges[0] = row->comparison->ranges[0];
    query->ranges[0].kind = RANGE_WITH;
    query->ranges[0].subquery = NULL;
    query->ranges[0].with = row->with;
    query->targets = arena_new(row->arena, struct target);
    query->targets[0] =
        (struct target){.expr = expr_move(row->arena, column, -(int)depth), .name = "field"};
    row->with->use_count++;
    struct expr *field = arena_new(row->arena, struct expr);
    *field =
        (struct expr){.kind = EXPR_SUBQUERY, .type = column->type, .typmod = column->typmod};
    field->op.subquery = query;
    /* The text only tells which sub-queries are equal. An ordering names a field twice. */
    field->op.subquery_text =
        arena_printf(row->arena, "%p.%u", (void *)row->with, column->column.column_no);
    return field;
}

static struct expr *
compare_with_fields(const struct sharing *s, const struct query *comparison)
{
    const struct range *range = &comparison->ranges[0];
    struct kept_row row = {s->arena, comparison, arena_new(s->arena, struct with_query)};
    *row.with = (struct with_query){.name = range->alias,
                                    .query = range->subquery,
                                    .column_count = range->column_count,
                                    .columns = range->columns,
                                    .rows = WITH_ROWS_KEPT};
    struct query *query = s->query;
    struct with_query **list =
        arena_array(s->arena, struct with_query *, query->with_count + 1);
    for (unsigned i = 0; i < query->with_count; i++) {
        list[i] = query->with[i];
    }
    list[query->with_count++] = row.with;
    query->with = list;
    const struct tree_copy copy = {s->arena, read_field, &row};
    return expr_move(s->arena, expr_copy(&copy, comparison->targets[0].expr, 0), -1);
}

/* Returns `condition` itself if nothing changes. */
static struct expr *
in_condition(const struct sharing *s, struct expr *condition)
{
    if (condition == NULL) {
        return NULL;
    }
    if (may_keep(condition)) {
        return compare_with_fields(s, condition->op.subquery);
    }
    const bool is_logic = condition->kind == EXPR_AND || condition->kind == EXPR_OR ||
                          condition->kind == EXPR_NOT;
    struct expr *changed = condition;
    for (unsigned i = 0; is_logic && i < condition->arg_count; i++) {
        changed = expr__with_arg(s->arena, condition, changed, i,
                                 in_condition(s, condition->args[i]));
    }
    return changed;
}

/* Returns `item` itself if nothing changes. */
static struct from_item *
in_joins(const struct sharing *s, struct from_item *item)
{
    if (!item->is_join) {
        return item;
    }
    struct from_item join = *item;
    join.left = in_joins(s, item->left);
    join.right = in_joins(s, item->right);
    join.on = in_condition(s, item->on);
    if (join.left == item->left && join.right == item->right && join.on == item->on) {
        return item;
    }
    struct from_item *changed = arena_new(s->arena, struct from_item);
    *changed = join;
    return changed;
}

const struct query *
query__keep_compared_rows(struct arena *arena, const struct query *query)
{
    struct query copy = *query;
    const struct sharing s = {arena, &copy};
    copy.where = in_condition(&s, query->where);
    for (unsigned i = 0; i < query->from_count; i++) {
        struct from_item *item = in_joins(&s, query->from[i]);
        if (item == query->from[i]) {
            continue;
        }
        if (copy.from == query->from) {
            const size_t size = query->from_count * sizeof(struct from_item *);
            copy.from = memcpy(arena_alloc(arena, size), (void *)query->from, size);
        }
        copy.from[i] = item;
    }
    if (copy.with_count == query->with_count) {
        return query;
    }
    struct query *changed = arena_new(arena, struct query);
    *changed = copy;
    return changed;
}
