/* size_func.c: pg_column_size(): the bytes that PostgreSQL takes for a value (postgres_form.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"
#include "sql/func/system/postgres_form.h"

DEFINE_ROWS_OF(column_size, 1)
{
    struct buf form = BUF_EMPTY;
    form_append(&form, call->arena, types[0], v);
    out->i32 = (int32_t)MIN(form.size, (size_t)INT32_MAX);
    buf_deinit(&form);
    return STATUS_OK;
}

/* The planner calls this one for a column of a table. The arguments are the number of that
 * column, the storage and the compression of each column, and their values. */
DEFINE_ROWS_OF(stored_column_size, call->arg_count)
{
    const unsigned count = call->arg_count - 2, no = (unsigned)v[0].i32;
    if (v[2 + no].is_null) {
        out->is_null = true;
        return STATUS_OK;
    }
    const struct arena_mark mark = arena_mark(call->arena);
    struct form_column *columns = arena_array(call->arena, struct form_column, count);
    const char *modes = (const char *)v[1].bytes.data;
    for (size_t i = 0; i < count; i++) {
        columns[i] = (struct form_column){.type = types[2 + i],
                                          .value = v[2 + i],
                                          .storage = modes[2 * i],
                                          .compression = modes[2 * i + 1]};
    }
    const bool is_tiny = form_is_untouched(call->arena, &columns[no]);
    form_store_row(call->arena, is_tiny ? &columns[no] : columns, is_tiny ? 1 : count);
    out->i32 = (int32_t)MIN(columns[no].size, (size_t)INT32_MAX);
    arena_rewind(call->arena, mark);
    return waiter_report_work(call->diag);
}
