/* value.c: one value: text in and out, binary forms, order, hash, columns of tuples. What
 * depends on the type is asked of its object. See type.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/types/byte_text.h"
#include "sql/types/encoding_map.h"
#include "sql/types/number_text.h"
#include "sql/types/text_style.h"
#include "sql/types/type_internal.h"
#include "sql/types/utf8.h"

/* ---- errors ---- */

enum status
type__bad_text(const char *type, struct slice text, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                     "invalid input syntax for type %s: \"%.*s\"", type,
                     number_text_shown(text), (const char *)text.data);
}

enum status
type__check_utf8(struct slice text, struct diag *diag)
{
    size_t valid = utf8_valid_prefix(text);
    if (LIKELY(valid == text.size)) {
        return STATUS_OK;
    }
    char shown[32] = "";
    size_t count = MIN(text.size - valid, utf8_size(text.data[valid]));
    for (size_t i = 0; i < count; i++) {
        static const char hex[] = "0123456789abcdef";
        uint8_t c = text.data[valid + i];
        memcpy(shown + i * 5, " 0x", 3);
        shown[i * 5 + 3] = hex[c >> 4];
        shown[i * 5 + 4] = hex[c & 15];
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE,
                     "invalid byte sequence for encoding \"UTF8\": %s", shown + 1);
}

enum status
type__bad_binary(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                     "incorrect binary data format");
}

enum status
type__short_binary(struct slice bytes, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     bytes.size == 0 ? "no data left in message"
                                     : "insufficient data left in message");
}

enum status
type__bad_typmod(struct diag *diag, const char *message)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s", message);
}

/* ---- text ---- */

enum status
value_from_text(const struct type *type, int32_t typmod, struct slice text, struct arena *arena,
                struct value *out, struct diag *diag)
{
    const struct styled_text source = {.type = type, .typmod = typmod, .text = text};
    return value_from_styled_text(&source, arena, out, diag);
}

enum status
value_from_styled_text(const struct styled_text *source, struct arena *arena, struct value *out,
                       struct diag *diag)
{
    *out = (struct value){0};
    return UNLIKELY(source->style != NULL && source->style->encoding != DATABASE_UTF8)
               ? byte_text_read(source, arena, out, diag)
               : source->type->ops->read(source, arena, out, diag);
}

void
value_to_text(const struct type *type, const struct value *value, struct buf *out)
{
    value_to_styled_text(type, value, NULL, out);
}

void
value_to_styled_text(const struct type *type, const struct value *value,
                     const struct text_style *style, struct buf *out)
{
    ASSERT(!value->is_null);
    type->ops->show(type, value, style, out);
}

#define ROW_BYTES_MAX ((size_t)0x3fffffff)

enum status
value_make_room(struct buf *out, size_t start, size_t size, struct diag *diag)
{
    size_t before = out->size - start;
    if (UNLIKELY(size > ROW_BYTES_MAX - MIN(before, ROW_BYTES_MAX))) {
        (void)diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED, "out of memory");
        diag_detail(diag,
                    "Cannot enlarge string buffer containing %zu bytes by %zu more bytes.",
                    before, size);
        return STATUS_LIMIT;
    }
    if (UNLIKELY(!buf_try_reserve(out, size * 2 + 16))) { /* escapes double it at most */
        return memory_report(diag);
    }
    return STATUS_OK;
}

/* ---- the wire's binary form ---- */

enum status
type__receive_fixed(enum physical physical, struct slice bytes, struct value *out,
                    struct diag *diag)
{
    if (bytes.size != physical_size(physical)) {
        return bytes.size < physical_size(physical) ? type__short_binary(bytes, diag)
                                                    : type__bad_binary(diag);
    }
    switch (bytes.size) {
    case 1:
        out->b = bytes.data[0];
        return STATUS_OK;
    case 2:
        out->i16 = (int16_t)get_be16(bytes.data);
        return STATUS_OK;
    case 4:
        out->u32 = get_be32(bytes.data); /* the same bytes, whatever they mean */
        return STATUS_OK;
    case 8:
        out->i64 = (int64_t)get_be64(bytes.data);
        return STATUS_OK;
    default:
        return type__bad_binary(diag);
    }
}

enum status
type__receive_part(const struct binary_source *whole, const struct type *type, int32_t typmod,
                   struct reader *in, struct arena *arena, struct value *out, struct diag *diag)
{
    const uint32_t size = read_be32(in);
    if (in->failed) {
        return type__short_binary(whole->bytes, diag);
    }
    if (size == SIZE_OF_NULL) {
        *out = (struct value){.is_null = true};
        return STATUS_OK;
    }
    const struct binary_source part = {type, typmod, read_slice(in, size), whole->map};
    return in->failed ? diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                                  "insufficient data left in message")
                      : value_receive(&part, arena, out, diag);
}

#define BUILTIN_OID_END 10000U /* lower numbers are the same in every cluster of PostgreSQL */

/* Types of users have other numbers in the cluster that a dump comes from. And where an array
 * of a domain is read, `wanted` is the domain's base type. */
const char *
type__wrongly_sent(uint32_t sent, const struct type *wanted)
{
    if (sent == wanted->oid || sent >= BUILTIN_OID_END || wanted->oid >= BUILTIN_OID_END) {
        return NULL;
    }
    const struct type *known = type_by_oid(sent);
    return known != NULL ? known->sql_name : sent == 0 ? "-" : "???";
}

enum status
type_recode_text(const struct binary_source *source, recode_fn *each, struct buf *out,
                 struct diag *diag)
{
    return each(source->map, source->bytes, out, diag);
}

enum status
type__recode_word(const struct encoding_map *map, struct reader *in, recode_fn *each,
                  struct buf *out, struct diag *diag)
{
    const char *word = read_cstring(in);
    if (word == NULL) {
        return type__bad_binary(diag);
    }
    TRY(each(map, slice_from_text(word), out, diag));
    buf_u8(out, 0);
    return STATUS_OK;
}

void
type__copy_bytes(struct reader *in, size_t size, struct buf *out)
{
    const struct slice bytes = read_slice(in, MIN(size, reader_left(in)));
    buf_append(out, bytes.data, bytes.size);
}

static enum status
decode_texts(const struct binary_source *source, struct arena *arena, struct slice *bytes_out,
             struct diag *diag)
{
    struct buf utf8 = BUF_EMPTY;
    enum status status = source->type->ops->recode(source, encoding_to_utf8, &utf8, diag);
    status = status == STATUS_OK ? memory_check_room(utf8.size, diag) : status;
    if (status == STATUS_OK) {
        *bytes_out = arena_copy(arena, buf_slice(&utf8));
    }
    buf_deinit(&utf8);
    return status;
}

enum status
value_receive(const struct binary_source *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    const struct type *type = source->type;
    struct slice bytes = source->bytes;
    *out = (struct value){0};
    if (type->ops->receive_parts != NULL) {
        return type->ops->receive_parts(source, arena, out, diag);
    }
    if (source->map != NULL && type->ops->recode != NULL && !utf8_is_ascii(bytes)) {
        TRY(decode_texts(source, arena, &bytes, diag));
    }
    if (type->ops->receive == NULL) {
        return type__receive_fixed(type->physical, bytes, out, diag);
    }
    TRY(type->ops->receive(type, source->typmod, bytes, arena, out, diag));
    return LIKELY(source->map == NULL)
               ? STATUS_OK
               : byte_text_check_input(encoding_map_database(source->map),
                                       &(struct styled_text){.type = type, .text = bytes}, out,
                                       diag);
}

enum status
value_from_binary(const struct type *type, int32_t typmod, struct slice bytes,
                  struct arena *arena, struct value *out, struct diag *diag)
{
    return value_receive(&(struct binary_source){type, typmod, bytes, NULL}, arena, out, diag);
}

void
type__put_big(struct buf *out, uint64_t value, unsigned size)
{
    uint8_t *at = buf_extend(out, size);
    for (unsigned i = 0; i < size; i++) {
        at[i] = (uint8_t)(value >> (8 * (size - 1 - i)));
    }
}

static enum status
send_encoded(const struct type *type, const struct value *value, const struct encoding_map *map,
             struct buf *out, struct diag *diag)
{
    struct buf utf8 = BUF_EMPTY;
    enum status status = type->ops->send(type, value, &utf8, diag);
    if (status == STATUS_OK) {
        const struct binary_source source = {type, -1, buf_slice(&utf8), map};
        status = type->ops->recode(&source, encoding_from_utf8, out, diag);
    }
    buf_deinit(&utf8);
    return status;
}

enum status
value_to_binary(const struct type *type, const struct value *value, struct buf *out,
                struct diag *diag)
{
    return value_send(type, value, NULL, out, diag);
}

enum status
value_send(const struct type *type, const struct value *value, const struct encoding_map *map,
           struct buf *out, struct diag *diag)
{
    ASSERT(!value->is_null);
    if (type->ops->send_parts != NULL) {
        return type->ops->send_parts(type, value, map, out, diag);
    }
    if (map != NULL && type->ops->recode != NULL) {
        return send_encoded(type, value, map, out, diag);
    }
    if (type->ops->send != NULL) {
        return type->ops->send(type, value, out, diag);
    }
    unsigned size = physical_size(type->physical);
    type__put_big(out,
                  size == 1   ? value->b
                  : size == 2 ? (uint16_t)value->i16
                  : size == 4 ? value->u32
                              : (uint64_t)value->i64,
                  size);
    return STATUS_OK;
}

enum status
value_apply_typmod(const struct type *type, int32_t typmod, bool is_explicit,
                   struct value *value, struct arena *arena, struct diag *diag)
{
    return typmod < 0 || value->is_null || type->ops->apply_typmod == NULL
               ? STATUS_OK
               : type->ops->apply_typmod(type, typmod, is_explicit, value, arena, diag);
}

/* ---- order and hash ---- */

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

static struct slice
without_padding(struct slice text)
{
    while (text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    return text;
}

int
value_compare(const struct type *type, const struct value *a, const struct value *b)
{
    switch (type->order) {
    case ORDER_U8:
        return ORDER(a->b, b->b);
    case ORDER_I16:
        return ORDER(a->i16, b->i16);
    case ORDER_I32:
        return ORDER(a->i32, b->i32);
    case ORDER_U32:
        return ORDER(a->u32, b->u32);
    case ORDER_I64:
        return ORDER(a->i64, b->i64);
    case ORDER_WIDE:
        return memcmp(a->wide, b->wide, sizeof(a->wide));
    case ORDER_BYTES:
        return slice_compare(a->bytes, b->bytes);
    case ORDER_PADDED:
        return slice_compare(without_padding(a->bytes), without_padding(b->bytes));
    case ORDER_OWN:
        break;
    }
    return type->ops->compare(type, a, b);
}

uint64_t
value_hash(const struct type *type, const struct value *value)
{
    switch (type->order) {
    case ORDER_U8:
        return hash_word(value->b);
    case ORDER_I16:
        return hash_word((uint64_t)value->i16);
    case ORDER_I32:
        return hash_word((uint64_t)value->i32);
    case ORDER_U32:
        return hash_word(value->u32);
    case ORDER_I64:
        return hash_word((uint64_t)value->i64);
    case ORDER_WIDE:
        return hash64(slice_make(value->wide, sizeof(value->wide)), 0);
    case ORDER_BYTES:
        return hash64(value->bytes, 0);
    case ORDER_PADDED:
        return hash64(without_padding(value->bytes), 0);
    case ORDER_OWN:
        break;
    }
    return type->ops->hash(type, value);
}

/* ---- columns of tuples ---- */

void
value_from_column(const struct type *type, const struct column_value *column, struct value *out)
{
    *out = (struct value){.is_null = column->is_null};
    if (column->is_null) {
        return;
    }
    if (type->physical == PHYSICAL_BYTES) {
        out->bytes = column->bytes;
        return;
    }
    ASSERT(column->bytes.size == physical_size(type->physical));
    /* All members begin at `b`. A copy of a constant size needs no call. */
    if (column->bytes.size == sizeof(out->b)) {
        out->b = column->bytes.data[0];
    } else if (column->bytes.size == sizeof(out->u32)) {
        memcpy(&out->u32, column->bytes.data, sizeof(out->u32));
    } else {
        memcpy(&out->b, column->bytes.data, column->bytes.size);
    }
}

void
value_to_column(const struct type *type, const struct value *value, uint8_t *scratch,
                struct column_value *column_out)
{
    *column_out = (struct column_value){.is_null = value->is_null};
    if (value->is_null) {
        return;
    }
    if (type->physical == PHYSICAL_BYTES) {
        column_out->bytes = value->bytes;
        return;
    }
    unsigned size = physical_size(type->physical);
    memcpy(scratch, &value->b, size);
    column_out->bytes = slice_make(scratch, size);
}

enum status
type__send_stored(const struct type *type, const struct value *value, struct buf *out,
                  struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_append(out, value->bytes.data, value->bytes.size);
    return STATUS_OK;
}
