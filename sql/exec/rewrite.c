/* rewrite.c: see rewrite.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/rewrite.h"
#include "sql/exec/exec_internal.h"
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
};

enum status
rewrite_begin(struct sql_context *cx, const struct table_def *table, bool is_visible,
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
    TRY(status);
    return (is_visible ? table_truncate : table_renew)(cx->txn, table->id, cx->diag);
}

/* All expressions in one plan, for their functions' states. */
static enum status
plan_values(struct rewrite *rewrite, const struct table_def *table, struct expr *const *values)
{
    struct sql_context *cx = rewrite->cx;
    struct expr *all = arena_new(cx->arena, struct expr);
    *all = (struct expr){.kind = EXPR_COALESCE, .type = TYPE_TEXT, .typmod = -1};
    all->args = arena_array(cx->arena, struct expr *, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        if (values[i] != NULL) {
            all->args[all->arg_count++] = values[i];
        }
    }
    rewrite->values =
        arena_array(&rewrite->arena, const struct px *, MAX(table->column_count, 1U));
    if (all->arg_count == 0) {
        return STATUS_OK;
    }
    struct px_scope scope;
    TRY(plan_over_row(cx, rewrite->from.table, all, &scope));
    for (unsigned i = 0, next = 0; i < table->column_count; i++) {
        rewrite->values[i] = values[i] == NULL ? NULL : scope.px->args[next++];
    }
    rewrite->ex = execution__make(cx, scope.plan);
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

static enum status
write_row(struct rewrite *rewrite, struct slice old)
{
    struct sql_context *cx = rewrite->cx;
    struct row_writer *from = &rewrite->from, *to = &rewrite->to;
    struct batch row;
    scratch__reset(&rewrite->scratch);
    row_writer__load(from, old);
    TRY(load_values(rewrite));
    row_writer__lend(from, &rewrite->scratch.arena, &row);
    for (unsigned i = 0; i < to->table->column_count; i++) {
        if (rewrite->values[i] != NULL) {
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

enum status
rewrite_rows(struct rewrite *rewrite, const struct table_def *table, struct expr *const *values)
{
    struct sql_context *cx = rewrite->cx;
    struct row_view rows[64];
    unsigned count = 0;
    row_writer__init(&rewrite->to, table, &rewrite->arena);
    TRY(plan_values(rewrite, table, values));
    txn_look_at_newest(cx->txn);
    enum status status = STATUS_OK;
    do {
        status = table_scan_next(rewrite->scan, rows, ARRAY_SIZE(rows), &count, cx->diag);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
            status = write_row(rewrite, rows[i].tuple);
        }
        if (status == STATUS_OK) {
            status = txn_check(cx->txn, cx->diag);
        }
    } while (status == STATUS_OK && count > 0);
    txn_look_again(cx->txn);
    txn_next_command(cx->txn); /* what comes next sees the rows */
    return status;
}

void
rewrite_end(struct rewrite *rewrite)
{
    if (rewrite == NULL) {
        return;
    }
    rewrite->cx->refilled = rewrite->refilled_before;
    table_scan_close(rewrite->scan);
    row_writer__deinit(&rewrite->from);
    row_writer__deinit(&rewrite->to);
    execution_close(rewrite->ex);
    scratch__deinit(&rewrite->scratch);
    arena_deinit(&rewrite->arena);
    free(rewrite);
}
