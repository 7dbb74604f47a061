/* acl_rows.c: see acl_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/acl_rows.h"

#include "sql/func/value_text.h"
#include "sql/session/session_internal.h"

static bool
has_items(const struct vector *column)
{
    return column->type == TYPE_ACLITEM || column->type == TYPE_ACLITEM_ARRAY;
}

bool
acl_rows_have_items(const struct batch *batch)
{
    bool have = false;
    for (unsigned i = 0; i < batch->column_count; i++) {
        have |= has_items(&batch->columns[i]);
    }
    return have;
}

static enum status
make_texts(struct sql_context *cx, struct vector *column, unsigned row_count)
{
    const struct type *type = column->type == TYPE_ACLITEM ? TYPE_TEXT : TYPE_TEXT_ARRAY;
    struct slice *values = arena_array(cx->arena, struct slice, row_count + 1);
    for (unsigned row = 0; row < row_count; row++) {
        if (vector_is_null(column, row)) {
            continue;
        }
        struct value value;
        struct buf shown = BUF_EMPTY;
        vector_get(column, row, &value);
        const enum status status = value_show(cx, column->type, &value, &shown);
        const struct slice text = arena_copy(cx->arena, buf_slice(&shown));
        buf_deinit(&shown);
        TRY(status);
        TRY(value_from_text(type, -1, text, cx->arena, &value, cx->diag));
        values[row] = value.bytes;
    }
    column->type = type;
    column->data = values;
    return STATUS_OK;
}

enum status
acl_rows_make_texts(struct sql_context *cx, struct batch *batch)
{
    for (unsigned i = 0; i < batch->column_count; i++) {
        struct vector *column = &batch->columns[i];
        TRY(has_items(column) ? make_texts(cx, column, batch->row_count) : STATUS_OK);
    }
    return STATUS_OK;
}
