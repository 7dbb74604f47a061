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

static const struct expr *
target_of(const struct query *query, unsigned no)
{
    return query->targets[query__target_of_column(query, no)].expr;
}

/* Follows a column that sub-queries pass on unchanged, and the first arm of a set operation.
 * Returns its table, and changes *no_io to its number there. NULL: it is computed. */
static const struct table_def *
table_behind(const struct range *range, unsigned *no_io)
{
    while (range->kind == RANGE_SUBQUERY || range->kind == RANGE_WITH) {
        const struct query *inner =
            range->kind == RANGE_WITH ? range->with->query : range->subquery;
        while (inner->set_operation != SET_NONE) {
            inner = inner->left;
        }
        if (inner->kind != QUERY_SELECT) {
            return NULL;
        }
        const struct expr *target = as_column(target_of(inner, *no_io));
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

/* ---- columns of sub-queries ---- */

/* Can the query give the size of its column `no` as a further column, with the same rows? */
static bool
can_measure(const struct query *query, unsigned no)
{
    for (; query->set_operation == SET_UNION_ALL && query->recursion == NULL;
         query = query->left) {
        if (!can_measure(query->right, no)) {
            return false;
        }
    }
    return query->kind == QUERY_SELECT && query->set_operation == SET_NONE &&
           !query->has_aggregates && query->group_count == 0 &&
           (!query->distinct || query->distinct_on_count > 0) &&
           (as_column(target_of(query, no)) != NULL ||
            target_of(query, no)->kind == EXPR_CONST);
}

/* Gives the query, which is a copy, a column with `call` of its column `no`. */
static void
add_measure(struct arena *arena, struct query *query, const struct expr *call, unsigned no)
{
    for (; query != NULL; query = query->set_operation == SET_NONE ? NULL : query->left) {
        struct expr *size = constant(arena, TYPE_INT4, (struct value){.is_null = true});
        if (query->set_operation == SET_NONE) {
            *size = *call;
            size->args = arena_new(arena, struct expr *);
            size->args[0] = expr__duplicate(arena, target_of(query, no));
        } else {
            add_measure(arena, query->right, call, no);
        }
        struct target *targets = arena_array(arena, struct target, query->target_count + 1);
        memcpy(targets, query->targets, query->target_count * sizeof(*targets));
        targets[query->target_count++] = (struct target){.expr = size, .name = "size"};
        query->targets = targets;
    }
}

struct measuring {
    struct arena *arena;
    const struct query *query;
    const struct expr *call; /* the one that moves next; NULL: none */
    unsigned range_no, column_no;
};

static bool
is_measured(const struct measuring *m, const struct expr *column, unsigned depth)
{
    return column != NULL && column->column.level == depth &&
           column->column.range_no == m->range_no && column->column.column_no == m->column_no;
}

/* expr_visit_fn. The size of a column that the query groups by would not be grouped. */
static void
find_call(void *arg, struct expr *expr, unsigned depth)
{
    struct measuring *m = arg;
    const struct query *query = m->query;
    const struct expr *column = expr__measured_column(expr);
    if (m->call != NULL || column == NULL || column->column.level != depth) {
        return;
    }
    m->range_no = column->column.range_no;
    m->column_no = column->column.column_no;
    for (unsigned i = 0; i < query->group_count; i++) {
        if (is_measured(m, as_column(query->targets[query->group_targets[i]].expr), 0)) {
            return;
        }
    }
    const struct range *range = &query->ranges[m->range_no];
    if (range->kind == RANGE_SUBQUERY && can_measure(range->subquery, m->column_no)) {
        m->call = expr;
    }
}

/* expr_replace_fn */
static struct expr *
read_measure(void *arg, const struct expr *expr, unsigned depth)
{
    const struct measuring *m = arg;
    const struct expr *column = expr__measured_column(expr);
    if (!is_measured(m, column, depth)) {
        return NULL;
    }
    struct expr *size = expr__duplicate(m->arena, column);
    size->type = TYPE_INT4;
    size->typmod = -1;
    size->column.column_no = m->query->ranges[m->range_no].column_count;
    return size;
}

const struct query *
query__measure_below(struct arena *arena, const struct query *query)
{
    bool has_subquery = false;
    for (unsigned i = 0; i < query->range_count; i++) {
        has_subquery |= query->ranges[i].kind == RANGE_SUBQUERY;
    }
    while (has_subquery && query->kind == QUERY_SELECT && query->lock.mode == 0) {
        struct measuring m = {.arena = arena, .query = query};
        query_walk(query, 0, find_call, &m);
        if (m.call == NULL) {
            break;
        }
        struct query *copy = query_copy(&(struct tree_copy){arena, read_measure, &m}, query, 0);
        struct range *range = &copy->ranges[m.range_no];
        struct range_column *columns =
            arena_array(arena, struct range_column, range->column_count + 1);
        memcpy(columns, range->columns, range->column_count * sizeof(*columns));
        columns[range->column_count++] = (struct range_column){"size", TYPE_INT4, -1};
        range->columns = columns;
        add_measure(arena, range->subquery, m.call, m.column_no);
        query = copy;
    }
    return query;
}
