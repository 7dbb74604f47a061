/* whole_row.c: tells a row whose columns are all NULL from one that an outer join left out.
 *
 * row_of_join() takes both for missing. If its first field is a table's column, the row id of
 * that table decides: CASE WHEN id IS NOT NULL THEN row_make(..) ELSE row_of_join(..) END.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

struct row_search {
    struct arena *arena;
    const struct query *query;
    bool in_aggregate;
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

/* A row that is made of group keys has no row id. */
static bool
needs_row_id(const struct row_search *search, const struct expr *first, unsigned depth)
{
    if (first->kind != EXPR_COLUMN || first->column.level != depth) {
        return false;
    }
    const struct range *range = &search->query->ranges[first->column.range_no];
    return range->kind == RANGE_TABLE && relation_stores_rows(range->table) && !range->by_key &&
           !range->table->columns[first->column.column_no].not_null &&
           (search->in_aggregate || !is_group_key(search->query, first));
}

static void
test_row_id(struct arena *arena, struct expr *row)
{
    struct expr *id = expr__duplicate(arena, row->args[1]);
    id->type = TYPE_INT8;
    id->typmod = -1;
    id->column.column_no = COLUMN_NO_ROW_ID;
    struct expr *exists = arena_new(arena, struct expr);
    *exists = (struct expr){.kind = EXPR_IS_NOT_NULL,
                            .type = TYPE_BOOL,
                            .typmod = -1,
                            .arg_count = 1,
                            .args = arena_array(arena, struct expr *, 1)};
    exists->args[0] = id;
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
        expr_walk(expr, 0, visit, &(struct row_search){search->arena, search->query, true});
    } else if (expr_calls(expr, "row_of_join") && expr->op.is_whole_row &&
               needs_row_id(search, expr->args[1], depth)) {
        test_row_id(search->arena, expr);
    }
}

void
query__test_whole_rows(struct arena *arena, struct query *query)
{
    query_walk(query, 0, visit, &(struct row_search){arena, query, false});
}
