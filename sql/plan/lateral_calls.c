/* lateral_calls.c: see lateral_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/lateral_calls.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* expr_visit_fn */
static void
note_outer_column(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= expr->kind == EXPR_COLUMN && expr->column.level > depth;
}

bool
query__names_outer_row(const struct query *query)
{
    bool found = false;
    query_walk(query, 0, note_outer_column, &found);
    return found;
}

bool
expr__names_outer_row(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, note_outer_column, &found);
    return found;
}

/* Does a term of the condition read an outer row together with one of the ranges? */
static bool
links_outer_row(struct arena *arena, const struct expr *where, uint64_t ranges)
{
    const struct expr *terms = where == NULL ? NULL : expr__flatten(arena, where, EXPR_AND);
    for (unsigned i = 0; terms != NULL && i < terms->arg_count; i++) {
        if (expr__names_outer_row(terms->args[i]) &&
            (expr__mask(terms->args[i]) & ranges) != 0) {
            return true;
        }
    }
    return false;
}

/* Below an outer join, PostgreSQL computes such a target within the join. */
static bool
gives_outer_value(const struct query *query)
{
    bool found = false;
    for (unsigned i = 0; i < query->target_count; i++) {
        if (expr__null_with(query->targets[i].expr) == 0) {
            expr_walk(query->targets[i].expr, 0, note_outer_column, &found);
        }
    }
    return found;
}

/* expr_visit_fn */
static void
count_column(void *count, struct expr *expr, unsigned depth)
{
    *(unsigned *)count += expr->kind == EXPR_COLUMN && expr->column.level == depth;
}

struct parting {
    struct arena *arena;
    struct query *join;
    struct range *range; /* that the join becomes */
};

/* expr_replace_fn: makes the column one of the join's targets. */
static struct expr *
read_from_join(void *arg, const struct expr *expr, unsigned depth)
{
    const struct parting *parting = arg;
    struct query *join = parting->join;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth) {
        return NULL;
    }
    struct expr *inner = arena_new(parting->arena, struct expr),
                *outer = arena_new(parting->arena, struct expr);
    *inner = *outer = *expr;
    inner->column.level = 0;
    outer->column.range_no = 0;
    outer->column.column_no = join->target_count;
    const struct range_column *column =
        range_column(&join->ranges[expr->column.range_no], expr->column.column_no);
    parting->range->columns[parting->range->column_count++] = *column;
    join->targets[join->target_count++] = (struct target){.expr = inner, .name = column->name};
    return outer;
}

#define JOIN_COLUMNS_MAX 1600U

const struct query *
query__join_apart(struct arena *arena, const struct query *query, bool may_lack)
{
    struct query bare = *query;
    uint64_t plain = 0;
    bool has_lateral = false;
    unsigned count = 0;
    bare.where = NULL;
    bare.target_count = 0;
    for (unsigned i = 0; i < query->range_count; i++) {
        const bool is_lateral = range__depends(&query->ranges[i]) != 0;
        has_lateral |= is_lateral;
        plain |= (uint64_t)!is_lateral << i;
    }
    if (!has_lateral || (may_lack && gives_outer_value(query)) || !query__is_volatile(&bare) ||
        query__names_outer_row(&bare) || !query__names_outer_row(query) ||
        links_outer_row(arena, query->where, plain)) {
        return query;
    }
    query_walk(query, 0, count_column, &count);
    if (count > JOIN_COLUMNS_MAX) {
        return query;
    }
    struct query *join = arena_new(arena, struct query),
                 *outer = arena_new(arena, struct query);
    *join = bare;
    join->targets = arena_array(arena, struct target, count + 1);
    *outer = *query;
    outer->range_count = outer->from_count = 1;
    outer->ranges = arena_new(arena, struct range);
    *outer->ranges =
        (struct range){.kind = RANGE_SUBQUERY,
                       .alias = "joined",
                       .columns = arena_array(arena, struct range_column, count + 1),
                       .subquery = join};
    outer->from = arena_new(arena, struct from_item *);
    outer->from[0] = arena_new(arena, struct from_item);
    const struct tree_copy copy = {arena, read_from_join,
                                   &(struct parting){arena, join, outer->ranges}};
    outer->where = query->where == NULL ? NULL : expr_copy(&copy, query->where, 0);
    outer->targets = arena_array(arena, struct target, query->target_count + 1);
    for (unsigned i = 0; i < query->target_count; i++) {
        outer->targets[i] = query->targets[i];
        outer->targets[i].expr = expr_copy(&copy, query->targets[i].expr, 0);
    }
    return outer;
}

/* expr_visit_fn */
static void
find_column(void *found, struct expr *expr, unsigned depth)
{
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        *(struct expr **)found = expr;
    }
}

/* Returns a column of an earlier range that an unused WITH query of this one reads; or NULL. */
static const struct expr *
unused_column(const struct query *query, unsigned range_no)
{
    const struct range *range = &query->ranges[range_no];
    struct expr *found = NULL;
    if (range->kind != RANGE_SUBQUERY || !range->lateral) {
        return NULL;
    }
    for (unsigned i = 0; i < range->subquery->with_count; i++) {
        if (range->subquery->with[i]->use_count == 0) {
            query_walk(range->subquery->with[i]->query, 2, find_column, (void *)&found);
        }
    }
    if (found == NULL || found->column.range_no >= range_no) {
        return NULL;
    }
    const struct range *left = &query->ranges[found->column.range_no];
    return found->column.column_no < left->column_count &&
                   left->columns[found->column.column_no].type == found->type
               ? found
               : NULL;
}

static struct expr *
null_test(struct arena *arena, struct expr *operand)
{
    struct expr *test = arena_new(arena, struct expr);
    *test = (struct expr){.kind = EXPR_IS_NOT_NULL,
                          .type = TYPE_BOOL,
                          .typmod = -1,
                          .arg_count = 1,
                          .args = arena_new(arena, struct expr *)};
    test->args[0] = operand;
    return test;
}

const struct query *
query__heed_unused_with(struct arena *arena, const struct query *query)
{
    for (unsigned i = 1; query->lock.mode == 0 && i < query->range_count; i++) {
        const struct expr *column = unused_column(query, i);
        const struct query *before = query->ranges[i].subquery;
        if (column == NULL || before->kind != QUERY_SELECT ||
            before->set_operation != SET_NONE || query__mask(before) != 0 ||
            !query__is_volatile(before)) {
            continue;
        }
        struct query *outer = arena_new(arena, struct query),
                     *inner = arena_new(arena, struct query);
        struct expr *read = arena_new(arena, struct expr);
        *read = *column;
        read->column.level = 1;
        struct expr *always = null_test(arena, null_test(arena, read));
        *inner = *before;
        inner->where = inner->where == NULL ? always : expr__both(arena, inner->where, always);
        *outer = *query;
        outer->ranges = arena_array(arena, struct range, query->range_count);
        memcpy(outer->ranges, query->ranges, query->range_count * sizeof(*query->ranges));
        outer->ranges[i].subquery = inner;
        query = outer;
    }
    return query;
}
