/* min_max.c: the least and the greatest value of an index's key are found at the ends of the
 * index.
 *
 *   SELECT max(id) FROM t
 *   SELECT (SELECT id FROM t ORDER BY id DESC LIMIT 1)
 *
 * A condition may make the search long: it is only done if the same index answers the
 * condition, or if many rows fit it. A UNION ALL counts as indexed if each of its arms is.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"

#define COMMON_SHARE_LEAST 0.05 /* of the rows, for a condition that many fit */

struct ends {
    struct arena *arena;
    const struct query *query;
    const struct table_def *table; /* NULL: FROM is a UNION ALL */
    bool possible;
    const struct planner *pl;
};

/* The number of the only range of FROM. The query may have others, whose joins were dropped. */
static unsigned
read_no(const struct query *query)
{
    return query->from[0]->range_no;
}

static const struct range *
read_range(const struct query *query)
{
    return &query->ranges[read_no(query)];
}

static bool
has_column(const struct index_definition *index, unsigned column_no)
{
    for (unsigned i = 0; i < index->column_count; i++) {
        if (index->columns[i].column_no == column_no) {
            return true;
        }
    }
    return false;
}

struct columns_read {
    const struct index_definition *index;
    bool others; /* than the index has */
};

static void
visit_column(void *arg, struct expr *expr, unsigned depth)
{
    struct columns_read *read = arg;
    if (expr_has_query(expr) || (expr->kind == EXPR_COLUMN && expr->column.level == depth &&
                                 !has_column(read->index, expr->column.column_no))) {
        read->others = true;
    }
}

static bool
index_answers(const struct index_definition *index, const struct expr *condition)
{
    struct columns_read read = {.index = index};
    expr_walk(condition, 0, visit_column, &read);
    return !read.others;
}

/* Only statistics count. A range does not, because its rows often lie together at one end, as
 * the recent ones do. */
static double
known_share(struct planner *pl, const struct expr *condition)
{
    if (condition->kind == EXPR_AND || condition->kind == EXPR_OR) {
        double share = condition->kind == EXPR_AND;
        for (unsigned i = 0; i < condition->arg_count; i++) {
            const double own = known_share(pl, condition->args[i]);
            share = condition->kind == EXPR_AND ? share * own : MAX(share, own);
        }
        return share;
    }
    const struct expr *tested = condition->arg_count > 0 ? condition->args[0] : condition;
    return plan__column_stats(pl, tested) != NULL && !expr__has_query_inside(condition) &&
                   (condition->kind != EXPR_FUNC || plan__is_hashable(condition))
               ? plan__selectivity(pl, condition)
               : 0;
}

/* Of the rows that fit the terms which `index` answers, the share that fits the others, too.
 * `index` may be NULL. */
static double
share_beside(struct planner *pl, const struct expr *condition,
             const struct index_definition *index)
{
    if (condition == NULL || (index != NULL && index_answers(index, condition))) {
        return 1;
    }
    if (condition->kind != EXPR_AND) {
        return known_share(pl, condition);
    }
    double share = 1;
    for (unsigned i = 0; i < condition->arg_count; i++) {
        share *= share_beside(pl, condition->args[i], index);
    }
    return share;
}

/* Does a walk along the index soon meet a row that fits WHERE? */
static bool
ends_soon(const struct ends *ends, const struct index_definition *index)
{
    if (ends->pl == NULL) { /* an arm of a UNION ALL */
        return index_answers(index, ends->query->where);
    }
    struct planner estimator = *ends->pl;
    estimator.total_rows = arena_array(ends->arena, double, ends->query->range_count);
    estimator.total_rows[read_no(ends->query)] = access__table_rows(&estimator, ends->table);
    return share_beside(&estimator, ends->query->where, index) >= COMMON_SHARE_LEAST;
}

/* Does a term of the condition give the column one value? */
static bool
is_fixed(const struct expr *condition, unsigned range_no, unsigned column_no)
{
    bool found = false;
    for (unsigned i = 0; condition != NULL && !found && i < condition->arg_count; i++) {
        const struct expr *arg = condition->args[i];
        found = condition->kind == EXPR_AND
                    ? is_fixed(arg, range_no, column_no)
                    : plan__is_hashable(condition) && expr__mask(condition->args[1 - i]) == 0 &&
                          plan__find_key(
                              arg, range_no,
                              &(struct index_key){.column_no = (uint16_t)column_no}) != NULL;
    }
    return found;
}

static bool
has_index(const struct ends *ends, unsigned column_no)
{
    for (unsigned i = 0; i < ends->table->index_count; i++) {
        const struct index_definition *index = &ends->table->indexes[i].storage;
        unsigned first = 0;
        while (first + 1 < index->column_count &&
               index->columns[first].column_no != column_no &&
               is_fixed(ends->query->where, read_no(ends->query),
                        index->columns[first].column_no)) {
            first++;
        }
        if (index->columns[first].column_no == column_no && !index_is_inverted(index) &&
            ends->table->indexes[i].condition == NULL && ends_soon(ends, index)) {
            return true;
        }
    }
    return false;
}

/* Does an index begin with this expression? IS NOT NULL would test the fields of a row. */
static bool
has_computed_index(const struct ends *ends, const struct expr *expr)
{
    if (ends->table == NULL || type_is_row(expr->type) || !ends_soon(ends, NULL)) {
        return false;
    }
    struct planner reader = *ends->pl;
    reader.index_keys =
        arena_array(ends->arena, struct index_keys **, ends->query->range_count);
    for (unsigned i = 0; i < ends->table->index_count; i++) {
        const struct index_keys *keys = plan__index_keys(&reader, read_no(ends->query), i);
        if (keys->is_known && keys->condition == NULL && keys->columns[0].expr != NULL &&
            !index_is_inverted(&keys->index->storage) &&
            expr_same_values(keys->columns[0].expr, expr)) {
            return true;
        }
    }
    return false;
}

/* Such a range holds the aggregates that sub-queries name. */
static bool
has_lifted_aggregates(const struct query *query)
{
    bool has = false;
    for (unsigned i = 0; !has && i < query->range_count; i++) {
        has = query->ranges[i].kind == RANGE_AGGREGATES;
    }
    return has;
}

/* Does it give the rows of one range that fit its WHERE, or aggregate them? */
static bool
reads_one_range(const struct query *query)
{
    return query->kind == QUERY_SELECT && query->set_operation == SET_NONE &&
           query->group_count == 0 && query->having == NULL && query->grouping_set_count == 0 &&
           query->window_count == 0 && query->lock.mode == 0 && query->from_count == 1 &&
           !query->from[0]->is_join && query->range_count <= RANGES_MAX &&
           !has_lifted_aggregates(query) && !expr__is_volatile(query->where);
}

/* Does each arm of a UNION ALL have an index for this column? The arms are then merged. */
static bool
arms_have_index(const struct query *query, unsigned column_no)
{
    if (query->limit != NULL || query->offset != NULL || query->sort_count > 0 ||
        query_has_effects(query) || thread_check_stack(NULL) != STATUS_OK) {
        return false;
    }
    if (query->set_operation != SET_NONE) {
        return query->set_operation == SET_UNION_ALL &&
               arms_have_index(query->left, column_no) &&
               arms_have_index(query->right, column_no);
    }
    if (!reads_one_range(query) || query->has_aggregates || query->has_set_calls ||
        query->distinct || query->distinct_on_count > 0 ||
        !range__is_stored_table(read_range(query))) {
        return false;
    }
    const struct expr *column =
        expr_without_bare_casts(query->targets[query__target_of_column(query, column_no)].expr);
    return column->kind == EXPR_COLUMN && column->column.level == 0 &&
           has_index(&(struct ends){.query = query, .table = read_range(query)->table},
                     column->column.column_no);
}

bool
expr__is_min_or_max(const struct expr *call)
{
    const char *name = call->op.aggregate->name;
    return (strcmp(name, "min") == 0 || strcmp(name, "max") == 0) &&
           aggregate_is_as_named(call->op.aggregate);
}

static bool
is_end(const struct ends *ends, const struct expr *call)
{
    const struct expr *arg =
        call->arg_count == 1 ? expr_without_bare_casts(call->args[0]) : NULL;
    return expr__is_min_or_max(call) && call->op.filter == NULL && arg != NULL &&
           arg->type == call->type &&
           (arg->kind != EXPR_COLUMN || arg->column.level != 0 ? has_computed_index(ends, arg)
            : ends->table != NULL
                ? has_index(ends, arg->column.column_no) || has_computed_index(ends, arg)
                : arms_have_index(read_range(ends->query)->subquery, arg->column.column_no));
}

static void
visit_aggregate(void *arg, struct expr *expr, unsigned depth)
{
    struct ends *ends = arg;
    if (expr->kind == EXPR_AGGREGATE && depth == 0) {
        ends->possible = ends->possible && is_end(ends, expr);
    }
}

static struct expr *
new_expr(struct arena *arena, enum expr_kind kind, const struct type *type)
{
    struct expr *expr = arena_new(arena, struct expr);
    *expr = (struct expr){.kind = kind, .type = type, .typmod = -1};
    return expr;
}

/* Columns of outer queries are one level further away. */
static struct expr *
raise_level(void *arg, const struct expr *expr, unsigned depth)
{
    if (expr->kind != EXPR_COLUMN || expr->column.level <= depth) {
        return NULL;
    }
    struct expr *column = arena_new(arg, struct expr);
    *column = *expr;
    column->column.level++;
    return column;
}

static struct query *
first_row(const struct ends *ends, struct expr *column, bool descending)
{
    struct arena *arena = ends->arena;
    const struct tree_copy copy = {arena, raise_level, arena};
    struct query *query = arena_new(arena, struct query);
    *query = (struct query){
        .kind = QUERY_SELECT,
        .range_count = ends->query->range_count,
        .ranges = ends->query->ranges,
        .from_count = 1,
        .from = ends->query->from,
        .where = ends->query->where,
        .target_count = 1,
        .targets = arena_new(arena, struct target),
        .sort_count = 1,
        .sort_keys = arena_new(arena, struct sort_key),
        .limit = new_expr(arena, EXPR_CONST, TYPE_INT8),
        .reads_only = true,
    };
    query->targets[0] = (struct target){.expr = column, .name = "end"};
    query->sort_keys[0] =
        (struct sort_key){.descending = descending, .nulls_first = descending};
    query->limit->constant.i64 = 1;
    if (ends->table == NULL || column->kind != EXPR_COLUMN ||
        !column_is_never_null(&ends->table->columns[column->column.column_no]) ||
        ends->table->child_count > 0) { /* a child may have dropped NOT NULL */
        query->where = expr__both(arena, query->where, expr__is_not_null(arena, column));
    }
    return query_copy(&copy, query, 0);
}

static struct expr *
replace_aggregate(void *arg, const struct expr *expr, unsigned depth)
{
    const struct ends *ends = arg;
    if (expr->kind != EXPR_AGGREGATE || depth > 0) {
        return NULL;
    }
    struct expr *value = new_expr(ends->arena, EXPR_SUBQUERY, expr->type);
    value->op.subquery =
        first_row(ends, expr->args[0], strcmp(expr->op.aggregate->name, "max") == 0);
    return value;
}

static bool
reads_whole_union(const struct query *query)
{
    const struct range *range = read_range(query);
    return range->kind == RANGE_SUBQUERY && range->subquery->set_operation == SET_UNION_ALL &&
           query->where == NULL;
}

const struct query *
plan__find_ends(const struct planner *pl)
{
    struct arena *arena = pl->cx->arena;
    const struct query *query = pl->query;
    if (!query->has_aggregates || !reads_one_range(query) ||
        !(range__is_stored_table(read_range(query)) || reads_whole_union(query))) {
        return query;
    }
    const struct range *range = read_range(query);
    const struct table_def *table = range->kind == RANGE_TABLE ? range->table : NULL;
    struct ends ends = {arena, query, table, true, pl};
    for (unsigned i = 0; i < query->target_count; i++) {
        expr_walk(query->targets[i].expr, 0, visit_aggregate, &ends);
    }
    if (!ends.possible) {
        return query;
    }
    struct query *found = arena_new(arena, struct query);
    *found = *query;
    found->targets = arena_array(arena, struct target, query->target_count);
    const struct tree_copy copy = {arena, replace_aggregate, &ends};
    for (unsigned i = 0; i < query->target_count; i++) {
        found->targets[i] = query->targets[i];
        found->targets[i].expr = expr_copy(&copy, query->targets[i].expr, 0);
    }
    found->has_aggregates = false;
    found->from_count = found->range_count = 0;
    found->where = NULL;
    return found;
}
