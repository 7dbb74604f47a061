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

/* The planner calls this one for a column of a table, with its storage and its compression. */
DEFINE_ROWS_OF(stored_column_size, 3)
{
    struct form_column column = {
        .type = types[0], .value = v[0], .storage = (char)v[1].b, .compression = (char)v[2].b};
    form_store_row(call->arena, &column, 1);
    out->i32 = (int32_t)MIN(column.size, (size_t)INT32_MAX);
    return waiter_report_work(call->diag);
}
