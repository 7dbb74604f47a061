/* missing_value_func.c: pg_attribute.attmissingval as queries see it.
 *
 * The catalog holds the stored bytes of the value in hexadecimal (catalog/rows/added_column.c).
 * The binder puts this function around the column, so that a query gets the value's text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"

/* The arguments are attmissingval and atttypid. A dropped column has no type any more. */
DEFINE_ROWS(missing_value, 2)
{
    struct sql_context *cx = call->cx;
    struct array stored = array_open(TYPE_TEXT_ARRAY, v[0].bytes);
    const struct type *type = type_by_oid(v[1].u32);
    struct value hex, bytes, value;
    TRY(type == NULL ? cx->catalog_hooks->type_by_oid(cx, v[1].u32, &type) : STATUS_OK);
    out->is_null = type == NULL || !array_next(&stored, &hex);
    if (out->is_null) {
        return STATUS_OK;
    }
    TRY(value_from_text(TYPE_BYTEA, -1, hex.bytes, call->arena, &bytes, cx->diag));
    value_from_column(type, &(struct column_value){.bytes = bytes.bytes}, &value);
    struct buf text = BUF_EMPTY;
    const enum status status = value_show(cx, type, &value, &text);
    if (status == STATUS_OK) {
        struct array_builder shown;
        array_begin(&shown, TYPE_TEXT);
        array_add(&shown, &(struct value){.bytes = buf_slice(&text)});
        out->bytes = array_finish(&shown, call->arena);
    }
    buf_deinit(&text);
    return status;
}
