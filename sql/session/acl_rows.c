/* acl_rows.c: see acl_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/acl_rows.h"

#include "sql/session/session_internal.h"
#include "sql/types/record.h"

struct conversion {
    struct sql_context *cx;
    struct arena *arena;
};

const struct type *
acl_type_as_text(const struct type *type)
{
    return type == TYPE_ACLITEM         ? TYPE_TEXT
           : type == TYPE_ACLITEM_ARRAY ? TYPE_TEXT_ARRAY
                                        : type;
}

static bool
value_has_items(const struct type *type, const struct value *value)
{
    bool has = acl_type_as_text(type) != type;
    if (type_named(type) != TYPE_RECORD || value->is_null) {
        return has;
    }
    if (type == TYPE_RECORD) {
        struct record record = record_open(type, value->bytes);
        for (struct record_field field; !has && record_next(&record, &field);) {
            has = value_has_items(field.type, &field.value);
        }
        return has;
    }
    struct array array = array_open(type, value->bytes);
    for (struct value element; !has && array_next(&array, &element);) {
        has = value_has_items(TYPE_RECORD, &element);
    }
    return has;
}

static bool
column_has_items(const struct vector *column, unsigned row_count)
{
    bool has = acl_type_as_text(column->type) != column->type;
    for (unsigned row = 0; !has && type_named(column->type) == TYPE_RECORD && row < row_count;
         row++) {
        struct value value;
        vector_get(column, row, &value);
        has = value_has_items(column->type, &value);
    }
    return has;
}

static enum status convert(const struct conversion *c, const struct type *type,
                           struct value *value_io);

static enum status
convert_record(const struct conversion *c, struct value *value_io)
{
    struct record record = record_open(TYPE_RECORD, value_io->bytes);
    struct record_builder builder;
    enum status status = STATUS_OK;
    record_begin(&builder, TYPE_RECORD);
    for (struct record_field field; status == STATUS_OK && record_next(&record, &field);) {
        status = convert(c, field.type, &field.value);
        field.type = acl_type_as_text(field.type);
        record_add(&builder, &field);
    }
    return record_finish(&builder, status, c->arena, &value_io->bytes, c->cx->diag);
}

static enum status
convert_array(const struct conversion *c, const struct type *type, struct value *value_io)
{
    struct array array = array_open(type, value_io->bytes);
    struct array_builder builder;
    array_begin(&builder, acl_type_as_text(type->element_type));
    for (struct value element; array_next(&array, &element);) {
        const enum status status = convert(c, type->element_type, &element);
        if (status != STATUS_OK) {
            array_abandon(&builder);
            return status;
        }
        array_add(&builder, &element);
    }
    value_io->bytes = array_finish_shaped(&builder, &array.shape, c->arena);
    return STATUS_OK;
}

static enum status
convert(const struct conversion *c, const struct type *type, struct value *value_io)
{
    if (value_io->is_null || !value_has_items(type, value_io)) {
        return STATUS_OK;
    }
    if (type != TYPE_ACLITEM) {
        return type == TYPE_RECORD ? convert_record(c, value_io)
                                   : convert_array(c, type, value_io);
    }
    struct buf shown = BUF_EMPTY;
    const enum status status =
        sql_value_show(c->cx->session, type, value_io, &shown, c->cx->diag);
    value_io->bytes = arena_copy(c->arena, buf_slice(&shown));
    buf_deinit(&shown);
    return status;
}

static enum status
convert_column(const struct conversion *c, struct vector *column, unsigned row_count)
{
    struct slice *values = arena_array(c->arena, struct slice, row_count + 1);
    struct value last = {.is_null = true}, shown = last; /* most objects have the same ACL */
    for (unsigned row = 0; row < row_count; row++) {
        struct value value;
        vector_get(column, row, &value);
        if (!value.is_null && (last.is_null || !slice_equal(value.bytes, last.bytes))) {
            last = shown = value;
            TRY(convert(c, column->type, &shown));
        }
        values[row] = value.is_null ? (struct slice){0} : shown.bytes;
    }
    column->type = acl_type_as_text(column->type);
    column->data = values;
    return STATUS_OK;
}

enum status
acl_rows_make_texts(struct sql_context *cx, struct arena *arena, const struct batch **batch_io)
{
    const struct conversion c = {cx, arena};
    const struct batch *batch = *batch_io;
    struct batch *copy = NULL;
    for (unsigned i = 0; i < batch->column_count; i++) {
        if (column_has_items(&batch->columns[i], batch->row_count)) {
            copy = copy != NULL ? copy : run_cut_batch(arena, batch, 0, batch->row_count);
            *batch_io = copy;
            TRY(convert_column(&c, &copy->columns[i], batch->row_count));
        }
    }
    return STATUS_OK;
}

enum status
acl_rows_send(struct sql_context *cx, struct sql_sink *sink, const struct batch *batch)
{
    struct arena arena;
    arena_init(&arena);
    enum status status =
        sink == cx->session->sink ? acl_rows_make_texts(cx, &arena, &batch) : STATUS_OK;
    status = status == STATUS_OK ? sink->rows(sink, batch, cx->diag) : status;
    arena_deinit(&arena);
    return status;
}
