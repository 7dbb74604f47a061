/* column_size.c: pg_column_size() of a table's column. The stored row tells the size of a value
 * that is compressed or lies outside it, so the scan passes that row on and nothing is loaded.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"
#include "storage/heap/long_value.h"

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

static bool
has_stored_rows(const struct range *range)
{
    const struct table_def *table = range->kind == RANGE_TABLE ? range->table : NULL;
    return table != NULL && table->id.v >= CATALOG_OBJECT_ID_END && table->as_of == NULL &&
           table->view_rows == NULL && !table->is_transition &&
           (relation_stores_rows(table) || table->partitioning != NULL);
}

void
plan__note_measured(struct planner *pl, unsigned range_no)
{
    const struct range *range = &pl->query->ranges[range_no];
    const bool is_target =
        pl->query->table != NULL && range_no == 0; /* it has its row anyway */
    if (has_stored_rows(range) && !is_target) {
        pl->needs_tuple[range_no] = true;
        pl->system_columns[range_no] |=
            range_has_partitions(range) ? system_column_bit(COLUMN_NO_PARTITION) : 0;
    }
}

/* expr_visit_fn: sets the pointer at `arg` to NULL when it meets that expression. */
static void
cross_off(void *arg, struct expr *expr, unsigned depth)
{
    const struct expr **wanted = arg;
    UNUSED(depth);
    *wanted = *wanted == expr ? NULL : *wanted;
}

/* RETURNING has the new values of its table, but the old stored row. */
static bool
is_returned(const struct query *query, const struct expr *call)
{
    for (unsigned i = 0; i < query->returning_count; i++) {
        expr_walk(query->returning[i].expr, 0, cross_off, &call);
    }
    return call == NULL;
}

/* `owner` has the column's range. Above a grouping, the row is gone. The inner side of a loop
 * gets it as a parameter. */
static bool
can_read_row(const struct planner *owner, const struct layout *layout, const struct expr *call)
{
    const struct query *query = owner->query;
    const struct expr *column = expr__measured_column(call);
    const unsigned range_no = column->column.range_no;
    if (!has_stored_rows(&query->ranges[range_no]) ||
        (range_no == 0 && is_returned(query, call))) {
        return false;
    }
    if (column->column.level > 0) {
        return query->kind == QUERY_SELECT && query->group_count == 0;
    }
    return layout__find(layout, range_no, COLUMN_NO_TUPLE) >= 0 ||
           (owner->loop != NULL &&
            layout__find(layout, range_no, column->column.column_no) < 0);
}

/* The arguments are a stored row, its table and the name of a column, whose number differs
 * between partitions. The result is NULL if the value lies in the row as it is. */
static enum status
run_size_in_row(struct func_call *call, const struct vector *args, unsigned count,
                struct vector *result)
{
    const struct table_def *table = NULL;
    struct column_value *values = NULL;
    unsigned no = 0;
    if (result->nulls == NULL) {
        result->nulls = memset(arena_alloc(call->arena, count), 0, count);
    }
    for (unsigned row = 0; row < count; row++) {
        if (vector_is_null(result, row)) {
            continue;
        }
        const struct object_id id = {VECTOR_AT(&args[1], uint32_t, row)};
        if (table == NULL || table->id.v != id.v) {
            const struct slice name = VECTOR_AT(&args[2], struct slice, row);
            TRY(catalog_table_by_id(call->cx, id, &table));
            for (no = 0; table != NULL && no < table->column_count &&
                         !slice_equal(name, slice_from_text(table->columns[no].name));
                 no++) {
            }
            if (table == NULL || no == table->column_count) {
                return diag_fail(
                    call->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                    "could not serialize access due to a concurrent change of table %u", id.v);
            }
            values = arena_array(call->arena, struct column_value, no + 1);
        }
        table_decode_row(&table->storage, VECTOR_AT(&args[0], struct slice, row), no + 1,
                         values);
        const struct column_value *value = &values[no];
        const bool is_plain = value->is_null || value->form == COLUMN_PLAIN;
        const uint64_t size = is_plain                     ? 0
                              : value->form == COLUMN_LONG ? long_value_of(value).stored
                                                           : value->bytes.size;
        ((int32_t *)result->data)[row] = (int32_t)size;
        result->nulls[row] = is_plain;
    }
    return STATUS_OK;
}

static const struct func size_in_row = {
    .name = "size_in_row",
    .result = TYPE_INT4,
    .arg_count = 3,
    .args = (const struct type *const[]){TYPE_BYTEA, TYPE_OID, TYPE_TEXT},
    .strict = true,
    .volatility = VOLATILITY_STABLE,
    .run = run_size_in_row};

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

/* A copy of `call` with another function. */
static struct expr *
call_of(struct arena *arena, const struct expr *call, const struct func *func,
        struct expr *const *args)
{
    struct expr *copy = arena_new(arena, struct expr);
    *copy = *call;
    copy->op.func = func;
    copy->arg_count = func->arg_count;
    copy->args = memcpy(arena_array(arena, struct expr *, func->arg_count), args,
                        func->arg_count * sizeof(struct expr *));
    return copy;
}

static struct expr *
call_with_value(struct arena *arena, const struct expr *call, const struct column_def *def)
{
    struct expr *args[] = {
        expr__duplicate(arena, expr__measured_column(call)),
        constant(arena, TYPE_CHAR,
                 (struct value){.b = (uint8_t)(def->storage_mode != 0 ? def->storage_mode
                                                                      : def->type->storage)}),
        constant(arena, TYPE_CHAR, (struct value){.b = (uint8_t)def->compression})};
    return call_of(arena, call, func_behind_syntax("stored_column_size"), args);
}

/* Another column of the same range. */
static struct expr *
beside(struct arena *arena, const struct expr *column, unsigned no, const struct type *type)
{
    struct expr *other = expr__duplicate(arena, column);
    other->type = type;
    other->typmod = -1;
    other->column.column_no = no;
    return other;
}

static struct expr *
call_with_row(struct arena *arena, const struct expr *call, const struct range *range)
{
    const struct expr *column = expr__measured_column(call);
    const char *name = range->table->columns[column->column.column_no].name;
    struct expr *args[] = {
        beside(arena, column, COLUMN_NO_TUPLE, TYPE_BYTEA),
        range_has_partitions(range)
            ? beside(arena, column, COLUMN_NO_PARTITION, TYPE_OID)
            : constant(arena, TYPE_OID, (struct value){.u32 = range->table->id.v}),
        constant(arena, TYPE_TEXT,
                 (struct value){.bytes = arena_copy(arena, slice_from_text(name))})};
    return call_of(arena, call, &size_in_row, args);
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
    struct expr *of_value = call_with_value(arena, call, &table->columns[no]);
    if (!can_read_row(pl, layout, call)) {
        return of_value;
    }
    struct expr *either = arena_new(arena, struct expr);
    *either = (struct expr){.kind = EXPR_COALESCE,
                            .type = TYPE_INT4,
                            .typmod = -1,
                            .arg_count = 2,
                            .args = arena_array(arena, struct expr *, 2)};
    either->args[0] = call_with_row(arena, call, range);
    either->args[1] = of_value;
    return either;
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
