/* whole_row.c: tells a row whose columns are all NULL from one that an outer join left out.
 *
 * row_of_join() takes both for missing. So a witness decides, a value that is NULL only in a
 * missing row: CASE WHEN witness IS NOT NULL THEN row_make(..) ELSE row_of_join(..) END.
 * The witness of a table is its row id. Any other range r becomes (SELECT r.*, true FROM r).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct row_search {
    struct arena *arena;
    struct query *query;
    bool is_pulled_up, in_aggregate;
    uint64_t *with_witness; /* ranges that have got the column */
};

static bool
is_group_key(const struct query *query, const struct expr *column)
{
    struct expr own = *column;
    own.column.level = 0;
    for (unsigned i = 0; i < query->group_count; i++) {
        if (expr_equal(query->targets[query->group_targets[i]].expr, &own)) {
            return true;
        }
    }
    return false;
}

/* Will the column be that of a table which has a row whenever the sub-query has one? */
static bool
becomes_table_column(const struct range *range, unsigned column_no)
{
    if (range->kind != RANGE_SUBQUERY || !query__is_flat(range->subquery)) {
        return false;
    }
    const struct query *inner = range->subquery;
    const struct expr *target = inner->targets[column_no].expr;
    return target->kind == EXPR_COLUMN && target->column.level == 0 &&
           inner->ranges[target->column.range_no].kind == RANGE_TABLE &&
           !query_may_lack_range(inner, target->column.range_no);
}

/* `first` is the first field of the row. A row that is made of group keys has no witness. */
static bool
needs_witness(const struct row_search *search, const struct expr *first, unsigned depth)
{
    if (first->kind != EXPR_COLUMN || first->column.level != depth ||
        first->column.range_no >= RANGES_MAX || /* the planner will refuse the query */
        (!search->in_aggregate && is_group_key(search->query, first))) {
        return false;
    }
    const struct range *range = &search->query->ranges[first->column.range_no];
    if (range->kind != RANGE_TABLE) {
        return search->is_pulled_up || !becomes_table_column(range, first->column.column_no);
    }
    return relation_stores_rows(range->table) && !range->by_key &&
           !column_is_never_null(&range->table->columns[first->column.column_no]);
}

static struct expr *
move_inwards(void *arena, const struct expr *expr, unsigned depth)
{
    return expr->kind == EXPR_COLUMN && expr->column.level >= depth ? expr_move(arena, expr, 1)
                                                                    : NULL;
}

/* SELECT FROM range, as a sub-query in the place of that range. */
static struct query *
query_around(struct arena *arena, const struct range *range)
{
    struct query *query = arena_new(arena, struct query);
    *query = (struct query){.kind = QUERY_SELECT,
                            .reads_only = true,
                            .range_count = 1,
                            .ranges = arena_new(arena, struct range),
                            .from_count = 1,
                            .from = arena_array(arena, struct from_item *, 1)};
    query->ranges[0] = *range;
    query->from[0] = arena_new(arena, struct from_item);
    query_edit(&(struct tree_copy){arena, move_inwards, arena}, query, 0);
    return query;
}

static void
add_witness_column(struct arena *arena, struct range *range)
{
    struct query *query = query_around(arena, range);
    unsigned count = query->target_count = range->column_count + 1;
    struct range_column *columns = arena_array(arena, struct range_column, count);
    memcpy(columns, range->columns, range->column_count * sizeof(*columns));
    columns[count - 1] = (struct range_column){"exists", TYPE_BOOL, -1};
    query->targets = arena_array(arena, struct target, count);
    for (unsigned i = 0; i < count; i++) {
        struct expr *expr = arena_new(arena, struct expr);
        *expr = (struct expr){.type = columns[i].type, .typmod = columns[i].typmod};
        if (i < range->column_count) {
            expr->kind = EXPR_COLUMN;
            expr->column.column_no = i;
        } else {
            expr->kind = EXPR_CONST;
            expr->constant = (struct value){.b = true};
        }
        query->targets[i] = (struct target){.expr = expr, .name = columns[i].name};
    }
    *range = (struct range){.kind = RANGE_SUBQUERY,
                            .alias = range->alias,
                            .column_count = count,
                            .columns = columns,
                            .subquery = query,
                            .lock = range->lock,
                            .is_unlocked = range->is_unlocked,
                            .is_tested = range->is_tested};
}

/* The witness of the range that `first` is a column of. */
static struct expr *
witness_of(const struct row_search *search, const struct expr *first)
{
    struct range *range = &search->query->ranges[first->column.range_no];
    uint64_t bit = UINT64_C(1) << first->column.range_no;
    bool is_table = range->kind == RANGE_TABLE;
    if (!is_table && (*search->with_witness & bit) == 0) {
        *search->with_witness |= bit;
        add_witness_column(search->arena, range);
    }
    struct expr *witness = expr__duplicate(search->arena, first);
    witness->type = is_table ? TYPE_INT8 : TYPE_BOOL;
    witness->typmod = -1;
    witness->column.column_no = is_table ? COLUMN_NO_ROW_ID : range->column_count - 1;
    return witness;
}

static void
test_witness(struct arena *arena, struct expr *row, struct expr *witness)
{
    struct expr *exists = arena_new(arena, struct expr);
    *exists = (struct expr){.kind = EXPR_IS_NOT_NULL,
                            .type = TYPE_BOOL,
                            .typmod = -1,
                            .arg_count = 1,
                            .args = arena_array(arena, struct expr *, 1)};
    exists->args[0] = witness;
    struct expr **args = arena_array(arena, struct expr *, 3);
    row->op.is_whole_row = false; /* the copies are not changed again */
    args[0] = exists;
    args[1] = expr__duplicate(arena, row);
    args[1]->op.func = func_behind_syntax("row_make");
    args[2] = expr__duplicate(arena, row);
    *row = (struct expr){.kind = EXPR_CASE,
                         .type = row->type,
                         .typmod = -1,
                         .op = {0},
                         .arg_count = 3,
                         .args = args};
}

static void
visit(void *arg, struct expr *expr, unsigned depth)
{
    const struct row_search *search = arg;
    if (expr->kind == EXPR_AGGREGATE && depth == 0 && !search->in_aggregate) {
        struct row_search inside = *search;
        inside.in_aggregate = true;
        expr_walk(expr, 0, visit, &inside);
    } else if (expr_calls(expr, "row_of_join") && expr->op.is_whole_row &&
               needs_witness(search, expr->args[1], depth)) {
        test_witness(search->arena, expr, witness_of(search, expr->args[1]));
    }
}

void
query__test_whole_rows(struct arena *arena, struct query *query, bool is_pulled_up)
{
    uint64_t with_witness = 0;
    struct row_search search = {.arena = arena,
                                .query = query,
                                .is_pulled_up = is_pulled_up,
                                .with_witness = &with_witness};
    if (query->range_count > 0) {
        query_walk(query, 0, visit, &search);
    }
}
