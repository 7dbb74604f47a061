/* type_record.c: rows as values; see record.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/thread.h"
#include "base/wait.h"
#include "sql/types/number_text.h"
#include "sql/types/record.h"
#include "sql/types/type_internal.h"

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
record_show_with(struct record record, array_element_show show, void *arg, struct buf *out,
                 struct diag *diag)
{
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
            if (status == STATUS_OK) { /* each level of nesting doubles the quotes */
                status = waiter_work(text.size)
                             ? waiter_report_work(diag)
                             : value_make_room(out, out->size, text.size, diag);
            }
            if (status == STATUS_OK) {
                append_field(buf_slice(&text), out);
            }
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
    if (record_show_with(record_open(type, value->bytes), show_field, &style, out, NULL) !=
        STATUS_OK) {
        buf_append_text(out, "..."); /* in a message; value_show() reports the error */
    }
}

static enum status
check_composite(const struct type *type, struct diag *diag)
{
    return type_is_composite(type)
               ? thread_check_stack(diag)
               : diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "input of anonymous composite types is not implemented");
}

static bool
skip(struct reader *in, char wanted)
{
    bool found = reader_left(in) > 0 && *in->next == (uint8_t)wanted;
    in->next += found;
    return found;
}

/* Copies a field without its quotes to `*to`, and advances that. False: the text ends in it. */
static bool
unquote_field(struct reader *in, uint8_t **to)
{
    bool quoted = false;
    while (reader_left(in) > 0 && (quoted || (*in->next != ',' && *in->next != ')'))) {
        uint8_t c = read_u8(in);
        if (c == '"' && !(quoted && skip(in, '"'))) {
            quoted = !quoted;
        } else {
            *(*to)++ = c == '\\' ? read_u8(in) : c;
        }
    }
    return reader_left(in) > 0;
}

enum status
record_read_with(const struct styled_text *source, record_field_read read, void *arg,
                 struct arena *arena, struct slice *bytes_out, struct diag *diag)
{
    TRY(check_composite(source->type, diag));
    struct reader in = reader_make(number_text_trim(source->text));
    struct record shape = record_open(source->type, slice_from_text(""));
    struct record_builder builder;
    struct record_field field;
    uint8_t *to = arena_alloc(arena, source->text.size + 1);
    const char *fault = skip(&in, '(') ? NULL : "Missing left parenthesis.";
    enum status status = STATUS_OK;
    record_begin(&builder, source->type);
    while (fault == NULL && status == STATUS_OK && record_next(&shape, &field)) {
        if (builder.count > 0 && !skip(&in, ',')) {
            fault = "Too few columns.";
            break;
        }
        const uint8_t *from = in.next, *text = to;
        if (!unquote_field(&in, &to)) {
            fault = "Unexpected end of input.";
        } else if (in.next > from) {
            const struct styled_text part = {type_without_domain(field.type), field.typmod,
                                             slice_make(text, (size_t)(to - text)),
                                             source->style};
            status = read(arg, &part, arena, &field.value, diag);
        }
        if (status == STATUS_OK) {
            record_add(&builder, &field);
        }
    }
    if (fault == NULL) {
        fault = !skip(&in, ')')        ? "Too many columns."
                : reader_left(&in) > 0 ? "Junk after right parenthesis."
                                       : NULL;
    }
    if (status == STATUS_OK && fault != NULL) {
        status = diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                           "malformed record literal: \"%.*s\"",
                           number_text_shown(source->text), (const char *)source->text.data);
        diag_detail(diag, "%s", fault);
    }
    return record_finish(&builder, status, arena, bytes_out, diag);
}

static enum status
read_field(void *arg, const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    UNUSED(arg);
    return value_from_styled_text(source, arena, out, diag);
}

static enum status
record_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    return record_read_with(source, read_field, NULL, arena, &out->bytes, diag);
}

/* ---- the wire's binary form: the number of fields; of each its type, size, own form ---- */

static enum status
receive_field(const struct binary_source *row, struct reader *in, struct record_field *field,
              struct record_builder *builder, struct arena *arena, struct diag *diag)
{
    const uint32_t sent = read_be32(in);
    /* Release 0.6.0 takes a number that names no type, such as 0, for the right one. */
    const char *wrong =
        type_by_oid(sent) == NULL ? NULL : type__wrongly_sent(sent, field->type);
    if (wrong != NULL) {
        return diag_fail(
            diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
            "binary data has type %u (%s) instead of expected %u (%s) in record column %u",
            sent, wrong, field->type->oid, field->type->sql_name, builder->count + 1);
    }
    TRY(type__receive_part(row, type_without_domain(field->type), field->typmod, in, arena,
                           &field->value, diag));
    record_add(builder, field);
    return STATUS_OK;
}

static enum status
record_receive(const struct binary_source *source, struct arena *arena, struct value *out,
               struct diag *diag)
{
    const struct type *type = source->type;
    const struct slice bytes = source->bytes;
    TRY(check_composite(type, diag));
    struct reader in = reader_make(bytes);
    uint32_t count = read_be32(&in);
    if (in.failed) {
        return type__short_binary(bytes, diag);
    }
    if (count != type->field_count) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "wrong number of columns: %d, expected %u", (int32_t)count,
                         type->field_count);
    }
    struct record shape = record_open(type, slice_from_text(""));
    struct record_builder builder;
    struct record_field field;
    enum status status = STATUS_OK;
    record_begin(&builder, type);
    while (status == STATUS_OK && record_next(&shape, &field)) {
        status = receive_field(source, &in, &field, &builder, arena, diag);
    }
    if (status == STATUS_OK && reader_left(&in) > 0) {
        status = type__bad_binary(diag);
    }
    return record_finish(&builder, status, arena, &out->bytes, diag);
}

static enum status
record_send(const struct type *type, const struct value *value, const struct encoding_map *map,
            struct buf *out, struct diag *diag)
{
    struct record record = record_open(type, value->bytes);
    struct record_field field;
    buf_be32(out, record.left);
    while (record_next(&record, &field)) {
        buf_be32(out, field.is_literal ? TYPE_UNKNOWN->oid : field.type->oid);
        size_t start = out->size;
        buf_be32(out, SIZE_OF_NULL);
        if (!field.value.is_null) {
            TRY(value_send(field.type, &field.value, map, out, diag));
            put_be32(out->data + start, (uint32_t)(out->size - start - 4));
        }
    }
    return STATUS_OK;
}

/* ---- order: field by field, NULLs last ---- */

static int
record_compare(const struct type *type, const struct value *a, const struct value *b)
{
    struct record left = record_open(type, a->bytes), right = record_open(type, b->bytes);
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
    struct record record = record_open(type, value->bytes);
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
                                         .receive_parts = record_receive,
                                         .send_parts = record_send,
                                         .compare = record_compare,
                                         .hash = record_hash};
