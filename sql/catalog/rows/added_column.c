/* added_column.c: the value that a column has in rows that were written before ADD COLUMN.
 *
 * pg_attribute.attmissingval holds its stored bytes in hexadecimal, which no setting and no
 * rename changes. Storage gets the values of all columns as one tuple, to make index keys.
 * See docs/adr/0038-added-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"

void
catalog__write_missing(struct arena *arena, struct slice missing, struct value *values)
{
    values[COL_PG_ATTRIBUTE_ATTHASMISSING] = value_bool(missing.data != NULL);
    values[COL_PG_ATTRIBUTE_ATTMISSINGVAL] = (struct value){.is_null = missing.data == NULL};
    if (missing.data == NULL) {
        return;
    }
    struct buf text = BUF_EMPTY;
    struct array_builder array;
    value_to_text(TYPE_BYTEA, &(struct value){.bytes = missing}, &text);
    array_begin(&array, TYPE_TEXT);
    array_add(&array, &(struct value){.bytes = buf_slice(&text)});
    values[COL_PG_ATTRIBUTE_ATTMISSINGVAL].bytes = array_finish(&array, arena);
    buf_deinit(&text);
}

struct slice
catalog__read_missing(struct arena *arena, const struct value *values)
{
    if (values[COL_PG_ATTRIBUTE_ATTHASMISSING].b == 0) {
        return (struct slice){0};
    }
    struct array array =
        array_open(TYPE_TEXT_ARRAY, values[COL_PG_ATTRIBUTE_ATTMISSINGVAL].bytes);
    struct value text, value = {0};
    bool is_read =
        array_next(&array, &text) &&
        value_from_text(TYPE_BYTEA, -1, text.bytes, arena, &value, NULL) == STATUS_OK;
    ASSERT(is_read);
    return value.bytes.size == 0 ? slice_from_text("") : value.bytes;
}

void
catalog__encode_missing(struct arena *arena, const struct table_def *table, unsigned no,
                        struct slice missing, struct table_definition *definition)
{
    struct column_value values[TUPLE_COLUMNS_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < definition->column_count; i++) {
        struct slice bytes = i == no ? missing : table->columns[i].missing;
        values[i] = (struct column_value){.is_null = bytes.data == NULL, .bytes = bytes};
        count = bytes.data == NULL ? count : i + 1;
    }
    definition->missing = (struct slice){0};
    if (count > 0) {
        struct buf tuple = BUF_EMPTY;
        tuple_encode_whole(&tuple, definition->kinds, values, count);
        definition->missing = arena_copy(arena, buf_slice(&tuple));
        buf_deinit(&tuple);
    }
}

static void
edit_no_missing(struct value *values, const void *arg)
{
    UNUSED(arg);
    catalog__write_missing(NULL, (struct slice){0}, values);
}

enum status
catalog_drop_missing(struct sql_context *cx, struct object_id table_id, unsigned attribute_no)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    if (table->columns[attribute_no - 1].missing.data == NULL) {
        return STATUS_OK;
    }
    struct value keys[] = {value_oid(table_id.v), value_i16((int)attribute_no)};
    struct table_definition *definition = arena_new(cx->arena, struct table_definition);
    *definition = table->storage;
    catalog__encode_missing(cx->arena, table, attribute_no - 1, (struct slice){0}, definition);
    TRY(table_alter(cx->txn, table_id, definition, cx->diag));
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_no_missing, NULL));
    return catalog__finish_change(cx);
}
