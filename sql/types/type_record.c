/* type_record.c: rows as values; see record.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/wait.h"
#include "sql/types/record.h"
#include "sql/types/type_internal.h"

#define SIZE_OF_NULL UINT32_MAX

struct record
record_open(struct slice bytes)
{
    struct record record = {.reader = reader_make(bytes)};
    record.left = read_u32(&record.reader);
    return record;
}

bool
record_next(struct record *record, struct record_field *out)
{
    struct reader *reader = &record->reader;
    if (record->left == 0) {
        return false;
    }
    record->left--;
    memcpy(&out->type, read_slice(reader, sizeof(void *)).data, sizeof(void *));
    out->name = read_slice(reader, (size_t)read_varint(reader));
    out->value = (struct value){.is_null = read_u8(reader) != 0};
    if (!out->value.is_null && out->type->physical == PHYSICAL_BYTES) {
        out->value.bytes = read_slice(reader, (size_t)read_varint(reader));
    } else if (!out->value.is_null) {
        size_t size = physical_size(out->type->physical);
        memcpy(out->value.wide, read_slice(reader, size).data, size);
    }
    return true;
}

void
record_begin(struct buf *out, uint32_t count)
{
    buf_u32(out, count);
}

void
record_add(struct buf *out, const struct record_field *field)
{
    const struct value *value = &field->value;
    buf_append(out, &field->type, sizeof(void *));
    buf_varint(out, field->name.size);
    buf_append(out, field->name.data, field->name.size);
    buf_u8(out, value->is_null);
    if (!value->is_null && field->type->physical == PHYSICAL_BYTES) {
        buf_varint(out, value->bytes.size);
        buf_append(out, value->bytes.data, value->bytes.size);
    } else if (!value->is_null) {
        buf_append(out, value->wide, physical_size(field->type->physical));
    }
}

/* ---- text ---- */

static bool
needs_quotes(struct slice text)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        if (c == ' ' || (c >= '\t' && c <= '\r') || memchr("\"\\(),", c, 5) != NULL) {
            return true;
        }
    }
    return text.size == 0;
}

static void
append_field(struct slice text, struct buf *out)
{
    if (!needs_quotes(text)) {
        buf_append(out, text.data, text.size);
        return;
    }
    buf_u8(out, '"');
    for (size_t i = 0; i < text.size && !waiter_work(1); i++) {
        if (text.data[i] == '"' || text.data[i] == '\\') {
            buf_u8(out, text.data[i]);
        }
        buf_u8(out, text.data[i]);
    }
    buf_u8(out, '"');
}

enum status
record_show_with(struct slice bytes, record_field_show show, void *arg, struct buf *out)
{
    struct record record = record_open(bytes);
    struct record_field field;
    struct buf text = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_u8(out, '(');
    for (bool first = true;
         status == STATUS_OK && !waiter_work(text.size) && record_next(&record, &field);
         first = false) {
        buf_append_text(out, first ? "" : ",");
        if (!field.value.is_null) {
            text.size = 0;
            status = show(arg, field.type, &field.value, &text);
            append_field(buf_slice(&text), out);
        }
    }
    buf_u8(out, ')');
    buf_deinit(&text);
    return status;
}

static enum status
show_field(void *arg, const struct type *type, const struct value *value, struct buf *out)
{
    const struct text_style *const *style = arg;
    value_to_styled_text(type, value, *style, out);
    return STATUS_OK;
}

static void
record_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    UNUSED(type);
    enum status status = record_show_with(value->bytes, show_field, &style, out);
    ASSERT(status == STATUS_OK);
}

static enum status
record_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    UNUSED(source);
    UNUSED(arena);
    UNUSED(out);
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "input of anonymous composite types is not implemented");
}

/* ---- the wire's binary form: the number of fields; of each its type, size, own form ---- */

static enum status
record_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    UNUSED(bytes);
    UNUSED(arena);
    UNUSED(out);
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "input of anonymous composite types is not implemented");
}

static enum status
record_send(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    struct record record = record_open(value->bytes);
    struct record_field field;
    buf_be32(out, record.left);
    while (record_next(&record, &field)) {
        buf_be32(out, field.type->oid);
        size_t start = out->size;
        buf_be32(out, SIZE_OF_NULL);
        if (!field.value.is_null) {
            TRY(value_to_binary(field.type, &field.value, out, diag));
            put_be32(out->data + start, (uint32_t)(out->size - start - 4));
        }
    }
    return STATUS_OK;
}

/* ---- order: field by field, NULLs last ---- */

static int
record_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    struct record left = record_open(a->bytes), right = record_open(b->bytes);
    struct record_field x, y;
    while (record_next(&left, &x)) {
        if (!record_next(&right, &y)) {
            return 1;
        }
        int order = x.type != y.type ? (x.type->oid > y.type->oid ? 1 : -1)
                    : x.value.is_null || y.value.is_null
                        ? x.value.is_null - y.value.is_null
                        : value_compare(x.type, &x.value, &y.value);
        if (order != 0) {
            return order;
        }
    }
    return right.left > 0 ? -1 : 0;
}

static uint64_t
record_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    struct record record = record_open(value->bytes);
    struct record_field field;
    uint64_t hash = record.left;
    while (record_next(&record, &field)) {
        hash = hash_word(hash * 31 +
                         (field.value.is_null ? 0 : value_hash(field.type, &field.value)));
    }
    return hash;
}

const struct type_ops type_record_ops = {.read = record_read,
                                         .show = record_show,
                                         .receive = record_receive,
                                         .send = record_send,
                                         .compare = record_compare,
                                         .hash = record_hash};
