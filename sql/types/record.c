/* record.c: the bytes of rows. See record.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "base/errors.h"
#include "sql/types/record.h"

#define FIELD_IS_NULL 1U
#define FIELD_IS_LITERAL 2U
#define DEPTH_AT 4 /* in the header of a `record` */

struct record
record_open(const struct type *type, struct slice bytes)
{
    struct record record = {type, type->field_count, reader_make(bytes)};
    if (!type_is_composite(type)) {
        record.left = read_u32(&record.reader);
        (void)read_u8(&record.reader);
    }
    return record;
}

static struct column_value
read_column(struct reader *reader, enum column_kind kind)
{
    size_t size = column_kind_size(kind);
    return (struct column_value){
        .bytes = read_slice(reader, size != 0 ? size : (size_t)read_varint(reader))};
}

static uint32_t
stored_oid(const struct type_field *field)
{
    return field->declared_oid != 0 ? field->declared_oid : field->type->oid;
}

struct stored_field {
    uint64_t attribute_no, oid;
    struct column_value column;
};

static struct stored_field
read_stored(struct reader *reader)
{
    struct stored_field stored;
    stored.attribute_no = read_varint(reader);
    stored.oid = read_varint(reader);
    stored.column = read_column(reader, (enum column_kind)read_u8(reader));
    return stored;
}

/* Skips the fields that were dropped since the value was written. A field that has got another
 * type since then reads as NULL. */
static struct column_value
find_stored(struct reader *reader, const struct type_field *field)
{
    struct reader ahead = *reader;
    while (reader_left(&ahead) > 0) {
        const struct stored_field stored = read_stored(&ahead);
        if (ahead.failed || stored.attribute_no > field->attribute_no) {
            break;
        }
        *reader = ahead;
        if (stored.attribute_no == field->attribute_no && stored.oid == stored_oid(field)) {
            return stored.column;
        }
    }
    return (struct column_value){.is_null = true};
}

bool
record_next(struct record *record, struct record_field *out)
{
    struct reader *reader = &record->reader;
    struct column_value column = {.is_null = true};
    if (record->left == 0) {
        return false;
    }
    if (type_is_composite(record->type)) {
        const struct type_field *field =
            &record->type->fields[record->type->field_count - record->left];
        out->name = slice_from_text(field->name);
        out->type = field->type;
        out->is_literal = false;
        out->typmod = type_base_typmod(field->type, field->typmod);
        column = find_stored(reader, field);
    } else {
        memcpy(&out->type, read_slice(reader, sizeof(void *)).data, sizeof(void *));
        out->name = read_slice(reader, (size_t)read_varint(reader));
        out->typmod = (int32_t)((uint32_t)read_varint(reader) - 1);
        uint8_t flags = read_u8(reader);
        out->is_literal = (flags & FIELD_IS_LITERAL) != 0;
        if ((flags & FIELD_IS_NULL) == 0) {
            column = read_column(reader, out->type->column_kind);
        }
    }
    value_from_column(out->type, &column, &out->value);
    record->left--;
    return true;
}

void
record_begin(struct record_builder *builder, const struct type *type)
{
    *builder = (struct record_builder){.type = type};
    if (!type_is_composite(type)) {
        (void)buf_extend(&builder->bytes, DEPTH_AT + 1);
    }
}

/* A recursive query can put a record into a record in each round. */
static unsigned
depth_of(const struct type *type, const struct value *value)
{
    unsigned depth = !value->is_null && type == TYPE_RECORD ? value->bytes.data[DEPTH_AT] : 0;
    if (!value->is_null && type == TYPE_RECORD_ARRAY) {
        struct array array = array_open(type, value->bytes);
        struct value element;
        while (array_next(&array, &element)) {
            unsigned own = depth_of(TYPE_RECORD, &element);
            depth = MAX(depth, own);
        }
    }
    return depth;
}

void
record_add(struct record_builder *builder, const struct record_field *field)
{
    struct buf *out = &builder->bytes;
    uint8_t scratch[16];
    struct column_value column;
    value_to_column(field->type, &field->value, scratch, &column);
    if (!type_is_composite(builder->type)) {
        unsigned depth = depth_of(field->type, &field->value);
        builder->depth = MAX(builder->depth, depth);
        buf_append(out, &field->type, sizeof(void *));
        buf_varint(out, field->name.size);
        buf_append(out, field->name.data, field->name.size);
        buf_varint(out, (uint32_t)field->typmod + 1);
        buf_u8(out, (uint8_t)((column.is_null ? FIELD_IS_NULL : 0) |
                              (field->is_literal ? FIELD_IS_LITERAL : 0)));
    } else if (!column.is_null) {
        const struct type_field *declared = &builder->type->fields[builder->count];
        buf_varint(out, declared->attribute_no);
        buf_varint(out, stored_oid(declared));
        buf_u8(out, (uint8_t)declared->type->column_kind);
    }
    if (!column.is_null) {
        if (column_kind_size(field->type->column_kind) == 0) {
            buf_varint(out, column.bytes.size);
        }
        buf_append(out, column.bytes.data, column.bytes.size);
    }
    builder->count++;
}

static struct slice
take_bytes(const struct record_builder *builder, struct arena *arena)
{
    return builder->bytes.size == 0 ? slice_from_text("")
                                    : arena_copy(arena, buf_slice(&builder->bytes));
}

enum status
record_finish(struct record_builder *builder, enum status status, struct arena *arena,
              struct slice *bytes_out, struct diag *diag)
{
    if (status == STATUS_OK && MAX(builder->depth + 1, builder->type->depth) > TYPE_DEPTH_MAX) {
        status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                           "records are nested more than %u levels deep", TYPE_DEPTH_MAX);
    }
    if (!type_is_composite(builder->type)) {
        put_u32(builder->bytes.data, builder->count);
        builder->bytes.data[DEPTH_AT] = (uint8_t)(builder->depth + 1);
    }
    if (status == STATUS_OK) {
        *bytes_out = take_bytes(builder, arena);
    }
    buf_deinit(&builder->bytes);
    return status;
}

/* ---- fields that the type does not have ---- */

bool
type_may_have_strays(const struct type *type)
{
    while (type_is_array(type) && type->element_type != NULL) {
        type = type->element_type;
    }
    return type_is_composite(type);
}

static enum stray_fields find_strays(const struct type *type, struct slice bytes);

static enum stray_fields
find_strays_in_row(const struct type *type, struct slice bytes)
{
    const struct type_field *field = type->fields, *end = field + type->field_count;
    enum stray_fields worst = STRAY_NONE;
    struct reader reader = reader_make(bytes);
    while (reader_left(&reader) > 0 && !reader.failed) {
        const struct stored_field stored = read_stored(&reader);
        while (field < end && field->attribute_no < stored.attribute_no) {
            field++;
        }
        enum stray_fields own = STRAY_UNKNOWN;
        if (field < end && field->attribute_no == stored.attribute_no) {
            own = stored.oid == stored_oid(field)
                      ? find_strays(field->type, stored.column.bytes)
                      : STRAY_UNKNOWN;
        } else if (stored.attribute_no <= type->field_count + type->dropped_count) {
            own = STRAY_DROPPED;
        }
        worst = MAX(worst, own);
    }
    return worst;
}

static enum stray_fields
find_strays(const struct type *type, struct slice bytes)
{
    if (!type_may_have_strays(type)) {
        return STRAY_NONE;
    }
    if (!type_is_array(type)) {
        return find_strays_in_row(type, bytes);
    }
    enum stray_fields worst = STRAY_NONE;
    struct array array = array_open(type, bytes);
    for (struct value one; array_next(&array, &one);) {
        const enum stray_fields own =
            one.is_null ? STRAY_NONE : find_strays(array.element, one.bytes);
        worst = MAX(worst, own);
    }
    return worst;
}

enum stray_fields
record_find_strays(const struct type *type, const struct column_value *value)
{
    return value->is_null ? STRAY_NONE : find_strays(type, value->bytes);
}

static void
rebuild(const struct type *type, struct value *value_io, struct arena *arena)
{
    if (value_io->is_null || !type_may_have_strays(type)) {
        return;
    }
    if (type_is_array(type)) {
        struct array array = array_open(type, value_io->bytes);
        struct array_builder elements;
        array_begin(&elements, array.element);
        for (struct value one; array_next(&array, &one);) {
            rebuild(array.element, &one, arena);
            array_add(&elements, &one);
        }
        value_io->bytes = array_finish_shaped(&elements, &array.shape, arena);
        return;
    }
    struct record record = record_open(type, value_io->bytes);
    struct record_builder fields;
    record_begin(&fields, type);
    for (struct record_field one; record_next(&record, &one);) {
        rebuild(one.type, &one.value, arena);
        record_add(&fields, &one);
    }
    value_io->bytes = take_bytes(&fields, arena);
    buf_deinit(&fields.bytes);
}

void
record_remove_strays(const struct type *type, struct column_value *value_io,
                     struct arena *arena)
{
    if (record_find_strays(type, value_io) != STRAY_NONE) {
        struct value value = {.bytes = value_io->bytes};
        rebuild(type, &value, arena);
        value_io->bytes = value.bytes;
    }
}
