/* row_image.c: what REFRESH .. CONCURRENTLY calls to compare rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/types/record.h"

static struct slice
image_of(const struct type *type, const struct value *value, uint8_t *scratch)
{
    struct column_value column;
    value_to_column(type, value, scratch, &column);
    return column.bytes;
}

/* The bytes that a table keeps of the fields. They tell rows of one form apart. */
DEFINE_ROWS_OF(row_image, 1)
{
    struct record record = record_open(types[0], v[0].bytes);
    struct buf all = BUF_EMPTY;
    for (struct record_field field; record_next(&record, &field);) {
        uint8_t scratch[16];
        if (field.type->column_kind == 0 || field.type->category == 'P') {
            buf_deinit(&all);
            return func__unsupported(call, "the image of a value that no table can hold");
        }
        const struct slice image = field.value.is_null
                                       ? (struct slice){0}
                                       : image_of(field.type, &field.value, scratch);
        buf_u32(&all, field.value.is_null ? UINT32_MAX : (uint32_t)image.size);
        buf_append(&all, image.data, image.size);
    }
    out->bytes = arena_copy(call->arena, buf_slice(&all));
    buf_deinit(&all);
    return func__row_done(call, out->bytes.size);
}

/* Of the name of the view, and the text of the row. */
DEFINE_ROWS(refuse_duplicate, 2)
{
    UNUSED(out);
    diag_fail(call->diag, STATUS_INVALID, SQLSTATE_CARDINALITY_VIOLATION,
              "new data for materialized view \"%.*s\" contains duplicate rows without any "
              "null columns",
              (int)v[0].bytes.size, (const char *)v[0].bytes.data);
    diag_detail(call->diag, "Row: %.*s", (int)v[1].bytes.size, (const char *)v[1].bytes.data);
    return STATUS_INVALID;
}
