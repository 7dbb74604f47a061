/* rewrite.c: see rewrite.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/rewrite.h"
#include "sql/exec/exec_internal.h"
#include "sql/exec/spill.h"
#include "sql/exec/spool.h"
#include "storage/heap/scan_value.h"
#include "storage/txn/snapshot.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

struct rewrite {
    struct sql_context *cx;
    struct table_scan *scan; /* of the generation before */
    struct object_id refilled_before;
    struct arena arena;
    struct execution *ex;     /* of the expressions */
    const struct px **values; /* by column */
    struct row_writer from, to;
    struct scratch scratch;
    struct spool *computed;    /* rewrite_compute_first(): the new values, then the old tuple */
    const struct batch *batch; /* of `computed`, with the row that is being written */
    unsigned batch_row;
    unsigned key_count; /* rewrite_rows_in_order() */
    const struct px *keys[INDEX_COLUMNS_MAX];
    struct row_sorter sorter; /* of the keys and the tuple */
};

static enum status
open_old_rows(struct sql_context *cx, const struct table_def *table,
              struct rewrite **rewrite_out)
{
    struct rewrite *rewrite = *rewrite_out = calloc(1, sizeof(*rewrite));
    ASSERT(rewrite != NULL);
    rewrite->cx = cx;
    rewrite->refilled_before = cx->refilled;
    cx->refilled = cx->refilled.v != 0 ? cx->refilled : table->id; /* its parent stays */
    arena_init(&rewrite->arena);
    row_writer__init(&rewrite->from, table, &rewrite->arena);
    txn_look_at_newest(cx->txn);
    enum status status = table_scan_open(cx->txn, table->id, &rewrite->scan, cx->diag);
    txn_look_again(cx->txn);
    return status;
}

enum status
rewrite_begin(struct sql_context *cx, const struct table_def *table, bool is_visible,
              struct rewrite **rewrite_out)
{
    TRY(open_old_rows(cx, table, rewrite_out));
    return (is_visible ? table_truncate : table_renew)(cx->txn, table->id, cx->diag);
}

/* All expressions in one plan, for their functions' states. They are its px's arguments. */
static enum status
plan_together(struct rewrite *rewrite, struct expr *const *exprs, unsigned count,
              struct px_scope *scope_out)
{
    struct sql_context *cx = rewrite->cx;
    struct expr *all = arena_new(cx->arena, struct expr);
    *all = (struct expr){.kind = EXPR_COALESCE, .type = TYPE_TEXT, .typmod = -1};
    all->args = arena_array(cx->arena, struct expr *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        if (exprs[i] != NULL) {
            all->args[all->arg_count++] = exprs[i];
        }
    }
    if (all->arg_count > 0) {
        TRY(plan_over_row(cx, rewrite->from.table, all, scope_out));
        rewrite->ex = execution__make(cx, scope_out->plan);
    }
    return STATUS_OK;
}

static enum status
plan_values(struct rewrite *rewrite, const struct table_def *table, struct expr *const *values)
{
    struct px_scope scope = {0};
    rewrite->values =
        arena_array(&rewrite->arena, const struct px *, MAX(table->column_count, 1U));
    TRY(plan_together(rewrite, values, table->column_count, &scope));
    for (unsigned i = 0, next = 0; scope.px != NULL && i < table->column_count; i++) {
        rewrite->values[i] = values[i] == NULL ? NULL : scope.px->args[next++];
    }
    return STATUS_OK;
}

/* Long values lie beside the old rows, and go with them. */
static enum status
load_values(struct rewrite *rewrite)
{
    struct sql_context *cx = rewrite->cx;
    for (unsigned i = 0; i < rewrite->from.table->column_count; i++) {
        struct column_value *value = &rewrite->from.values[i];
        if (value->is_null || value->form == COLUMN_PLAIN) {
            continue;
        }
        size_t size = column_value_size(value);
        uint8_t *bytes = arena_try_alloc(&rewrite->scratch.arena, size + 1);
        if (bytes == NULL) {
            return sql_out_of_memory(cx);
        }
        TRY(table_scan_read_value(rewrite->scan, value, bytes, size, cx->diag));
        *value = (struct column_value){.bytes = slice_make(bytes, size)};
    }
    return STATUS_OK;
}

/* *row_out lies in rewrite->scratch, until the next call. */
static enum status
read_row(struct rewrite *rewrite, struct slice old, struct batch *row_out)
{
    scratch__reset(&rewrite->scratch);
    row_writer__load(&rewrite->from, old);
    TRY(load_values(rewrite));
    row_writer__lend(&rewrite->from, &rewrite->scratch.arena, row_out);
    return STATUS_OK;
}

static enum status
write_row(struct rewrite *rewrite, struct slice old)
{
    struct sql_context *cx = rewrite->cx;
    struct row_writer *from = &rewrite->from, *to = &rewrite->to;
    struct batch row;
    TRY(read_row(rewrite, old, &row));
    for (unsigned i = 0, next = 0; i < to->table->column_count; i++) {
        if (rewrite->values[i] != NULL && rewrite->batch != NULL) {
            row_writer__set(to, i, &rewrite->batch->columns[next++], rewrite->batch_row);
        } else if (rewrite->values[i] != NULL) {
            struct vector value;
            TRY(px__eval(rewrite->ex, rewrite->values[i], &row, &rewrite->scratch.arena,
                         &value));
            row_writer__set(to, i, &value, 0);
        } else if (i < from->table->column_count) {
            to->values[i] = from->values[i];
        }
    }
    struct slice tuple;
    struct change_result result = {0};
    TRY(row_writer__encode(to, cx, &tuple));
    struct usage *usage = usage_suspend(cx->txn); /* the row is not a new one */
    enum status status = table_insert(cx->txn, to->table->id, tuple, &result, cx->diag);
    usage_resume(cx->txn, usage);
    return status == STATUS_OK ? STATUS_OK : row_writer__refused(to, cx, &result, status);
}

static enum status
each_old_row(struct rewrite *rewrite, enum status (*take)(struct rewrite *, struct slice))
{
    struct sql_context *cx = rewrite->cx;
    struct row_view rows[64];
    unsigned count = 0;
    do {
        TRY(table_scan_next(rewrite->scan, rows, ARRAY_SIZE(rows), &count, cx->diag));
        for (unsigned i = 0; i < count; i++) {
            TRY(take(rewrite, rows[i].tuple));
        }
        TRY(txn_check(cx->txn, cx->diag));
    } while (count > 0);
    return STATUS_OK;
}

static enum status
compute_row(struct rewrite *rewrite, struct slice old)
{
    struct arena *arena = &rewrite->scratch.arena;
    const unsigned column_count = rewrite->from.table->column_count;
    struct batch row, kept = {.row_count = 1};
    TRY(read_row(rewrite, old, &row));
    kept.columns = arena_array(arena, struct vector, column_count + 1);
    for (unsigned i = 0; i < column_count; i++) {
        if (rewrite->values[i] != NULL) {
            TRY(px__eval(rewrite->ex, rewrite->values[i], &row, arena,
                         &kept.columns[kept.column_count++]));
        }
    }
    vector_set_constant(&kept.columns[kept.column_count++], TYPE_BYTEA,
                        &(struct value){.bytes = old}, arena);
    if (rewrite->computed == NULL) {
        rewrite->computed = spool_new(rewrite->cx, &kept);
    }
    return spool_add(rewrite->computed, &kept);
}

enum status
rewrite_compute_first(struct sql_context *cx, const struct table_def *table,
                      struct expr *const *values, struct rewrite **rewrite_out)
{
    TRY(open_old_rows(cx, table, rewrite_out));
    TRY(plan_values(*rewrite_out, table, values));
    txn_look_at_newest(cx->txn);
    const enum status status = each_old_row(*rewrite_out, compute_row);
    txn_look_again(cx->txn);
    return status;
}

enum status
rewrite_empty(struct rewrite *rewrite)
{
    return table_truncate(rewrite->cx->txn, rewrite->from.table->id, rewrite->cx->diag);
}

static enum status
write_computed(struct rewrite *rewrite)
{
    while (rewrite->computed != NULL) { /* else the table had no row */
        struct batch *batch;
        TRY(spool_next(rewrite->computed, &batch));
        if (batch == NULL) {
            break;
        }
        rewrite->batch = batch;
        for (rewrite->batch_row = 0; rewrite->batch_row < batch->row_count;
             rewrite->batch_row++) {
            struct value old;
            vector_get(&batch->columns[batch->column_count - 1], rewrite->batch_row, &old);
            TRY(write_row(rewrite, old.bytes));
        }
        TRY(txn_check(rewrite->cx->txn, rewrite->cx->diag));
    }
    return STATUS_OK;
}

enum status
rewrite_rows(struct rewrite *rewrite, const struct table_def *table, struct expr *const *values)
{
    struct sql_context *cx = rewrite->cx;
    const bool is_computed = rewrite->values != NULL;
    row_writer__init(&rewrite->to, table, &rewrite->arena);
    TRY(is_computed ? STATUS_OK : plan_values(rewrite, table, values));
    txn_look_at_newest(cx->txn);
    enum status status =
        is_computed ? write_computed(rewrite) : each_old_row(rewrite, write_row);
    txn_look_again(cx->txn);
    txn_next_command(cx->txn); /* what comes next sees the rows */
    return status;
}

/* ---- in the order of an index ---- */

static enum status
sort_row(struct rewrite *rewrite, struct slice old)
{
    struct arena *arena = &rewrite->scratch.arena;
    struct vector columns[INDEX_COLUMNS_MAX + 1];
    struct batch row;
    TRY(read_row(rewrite, old, &row));
    for (unsigned i = 0; i < rewrite->key_count; i++) {
        TRY(px__eval(rewrite->ex, rewrite->keys[i], &row, arena, &columns[i]));
    }
    vector_set_constant(&columns[rewrite->key_count], TYPE_BYTEA, &(struct value){.bytes = old},
                        arena);
    return row_sorter__add(&rewrite->sorter, columns, 1);
}

static enum status
write_sorted(struct rewrite *rewrite)
{
    struct sql_context *cx = rewrite->cx;
    struct vector columns[INDEX_COLUMNS_MAX + 1];
    struct scratch batch = {0};
    unsigned count = 1;
    enum status status = row_sorter__finish(&rewrite->sorter);
    while (status == STATUS_OK && count > 0) {
        scratch__reset(&batch);
        status = row_sorter__next(&rewrite->sorter, columns, &count, &batch.arena);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
            struct value tuple;
            vector_get(&columns[rewrite->key_count], i, &tuple);
            status = write_row(rewrite, tuple.bytes);
        }
        status = status == STATUS_OK ? txn_check(cx->txn, cx->diag) : status;
    }
    scratch__deinit(&batch);
    return status;
}

enum status
rewrite_rows_in_order(struct rewrite *rewrite, const struct index_definition *index,
                      struct expr *const *keys)
{
    struct sql_context *cx = rewrite->cx;
    const struct table_def *table = rewrite->from.table;
    const unsigned count = rewrite->key_count = index->column_count;
    const struct type *types[INDEX_COLUMNS_MAX + 1];
    struct row_order_key order[INDEX_COLUMNS_MAX];
    struct px_scope scope;
    row_writer__init(&rewrite->to, table, &rewrite->arena);
    rewrite->values = arena_array(&rewrite->arena, const struct px *, table->column_count + 1);
    TRY(plan_together(rewrite, keys, count, &scope));
    for (unsigned i = 0; i < count; i++) {
        const struct index_column *column = &index->columns[i];
        rewrite->keys[i] = scope.px->args[i];
        types[i] = keys[i]->type;
        order[i] = (struct row_order_key){i, column->descending, column->nulls_first};
    }
    types[count] = TYPE_BYTEA;
    row_sorter__init(&rewrite->sorter, rewrite->ex, types, count + 1, order, count);
    txn_look_at_newest(cx->txn);
    enum status status = each_old_row(rewrite, sort_row);
    status = status == STATUS_OK ? write_sorted(rewrite) : status;
    txn_look_again(cx->txn);
    row_sorter__deinit(&rewrite->sorter);
    txn_next_command(cx->txn);
    return status;
}

void
rewrite_end(struct rewrite *rewrite)
{
    if (rewrite == NULL) {
        return;
    }
    rewrite->cx->refilled = rewrite->refilled_before;
    spool_delete(rewrite->computed);
    table_scan_close(rewrite->scan);
    row_writer__deinit(&rewrite->from);
    row_writer__deinit(&rewrite->to);
    execution_close(rewrite->ex);
    scratch__deinit(&rewrite->scratch);
    arena_deinit(&rewrite->arena);
    free(rewrite);
}
