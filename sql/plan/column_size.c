/* column_size.c: pg_column_size() of a table's column. Whether PostgreSQL compresses a value
 * depends on the rest of its row, so the call gets all columns as arguments.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define COLUMN_SIZE_OID 1269U

/* NULL unless it is a column of varying size. */
static const struct expr *
as_column(const struct expr *expr)
{
    while (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_RELABEL) {
        expr = expr->args[0];
    }
    return expr->kind == EXPR_COLUMN && expr->type->length == -1 &&
                   !column_is_system(expr->column.column_no)
               ? expr
               : NULL;
}

const struct expr *
expr__measured_column(const struct expr *expr)
{
    return expr->kind == EXPR_FUNC && expr->op.func->oid == COLUMN_SIZE_OID
               ? as_column(expr->args[0])
               : NULL;
}

static struct expr *
constant(struct arena *arena, const struct type *type, struct value value)
{
    struct expr *expr = arena_new(arena, struct expr);
    *expr = (struct expr){.kind = EXPR_CONST, .type = type, .typmod = -1, .constant = value};
    return expr;
}

/* `owner` has the column's range. Above a grouping, the other columns are gone. The inner side
 * of a loop gets them as parameters. */
static bool
can_read(const struct planner *owner, const struct layout *layout, const struct expr *column,
         unsigned no)
{
    const struct query *query = owner->query;
    const unsigned range_no = column->column.range_no;
    if (column->column.level > 0) {
        return query->kind == QUERY_SELECT && !query->has_aggregates &&
               query->group_count == 0 && query->having == NULL;
    }
    return layout__find(layout, range_no, no) >= 0 ||
           (owner->loop != NULL &&
            layout__find(layout, range_no, column->column.column_no) < 0);
}

/* Follows a column that sub-queries pass on unchanged. Returns its table, and changes *no_io to
 * its number there. NULL: it is computed. */
static const struct table_def *
table_behind(const struct range *range, unsigned *no_io)
{
    while (range->kind == RANGE_SUBQUERY || range->kind == RANGE_WITH) {
        const struct query *inner =
            range->kind == RANGE_WITH ? range->with->query : range->subquery;
        if (inner->kind != QUERY_SELECT || inner->set_operation != SET_NONE) {
            return NULL;
        }
        const struct expr *target =
            as_column(inner->targets[query__target_of_column(inner, *no_io)].expr);
        if (target == NULL || target->column.level > 0) {
            return NULL;
        }
        *no_io = target->column.column_no;
        range = &inner->ranges[target->column.range_no];
    }
    return range->kind == RANGE_TABLE ? range->table : NULL;
}

/* `row` has the values of the columns `defs`, of which number `no` is measured. */
static const struct expr *
call_with_row(struct arena *arena, const struct expr *call, const struct column_def *defs,
              struct expr *row, unsigned count, unsigned no)
{
    const size_t size = 2 * (size_t)count;
    char *modes = arena_array(arena, char, size);
    struct expr *wide = arena_new(arena, struct expr);
    *wide = *call;
    wide->op.func = func_behind_syntax("stored_column_size");
    wide->arg_count = 2 + count;
    wide->args = arena_array(arena, struct expr *, wide->arg_count);
    wide->args[0] = constant(arena, TYPE_INT4, (struct value){.i32 = (int32_t)no});
    wide->args[1] =
        constant(arena, TYPE_BYTEA, (struct value){.bytes = slice_make(modes, size)});
    for (unsigned i = 0; i < count; i++) {
        wide->args[2 + i] = &row[i];
        *modes++ =
            (char)(defs[i].storage_mode != 0 ? defs[i].storage_mode : row[i].type->storage);
        *modes++ = defs[i].compression;
    }
    return wide;
}

const struct expr *
plan__measure_in_row(struct planner *pl, const struct expr *call, const struct layout *layout)
{
    struct arena *arena = pl->cx->arena;
    const struct expr *column = expr__measured_column(call);
    for (unsigned i = 0; column != NULL && i < column->column.level && pl != NULL; i++) {
        pl = pl->parent;
    }
    const struct query *owner = column == NULL || pl == NULL ? NULL : pl->query;
    if (owner == NULL || column->column.range_no >= owner->range_count) {
        return call;
    }
    const struct range *range = &owner->ranges[column->column.range_no];
    unsigned no = column->column.column_no;
    const struct table_def *table = table_behind(range, &no);
    if (table == NULL) {
        return call;
    }
    if (range->kind != RANGE_TABLE) {
        return call_with_row(arena, call, &table->columns[no], expr__duplicate(arena, column),
                             1, 0);
    }
    struct expr *row = arena_array(arena, struct expr, table->column_count);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *def = &table->columns[i];
        row[i] = *column;
        row[i].type = def->type;
        row[i].typmod = def->typmod;
        row[i].column.column_no = i;
        if (def->dropped || (i != no && !can_read(pl, layout, column, i))) {
            row[i] = *constant(arena, TYPE_BOOL, (struct value){.is_null = true});
        }
    }
    return call_with_row(arena, call, table->columns, row, table->column_count, no);
}
