/* size_func.c: pg_column_size(): the bytes that PostgreSQL takes for a value, or those that a
 * table takes for it if it is long enough to be compressed.
 *
 * A value of varying size begins with four bytes for its length. Inside a row or range, and so
 * in a table, a short one has one byte instead and needs no padding.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"
#include "sql/types/inet.h"
#include "sql/types/json.h"
#include "sql/types/numeric.h"
#include "sql/types/record.h"
#include "sql/types/span.h"
#include "storage/heap/long_value.h"

#define LENGTH_BYTES 4U
#define SHORT_BYTES_MAX 127U /* with its byte of length */
#define WORD_BYTES 4U
#define ARRAY_HEADER_BYTES 16U
#define ROW_HEADER_BYTES 23U

static size_t value_size(struct arena *arena, const struct type *type,
                         const struct value *value);

static size_t
padded(size_t size, char align)
{
    const size_t unit = align == 'd' ? 8 : align == 'i' ? 4 : align == 's' ? 2 : 1;
    return (size + unit - 1) / unit * unit;
}

/* Where a field of a row or a bound of a range ends, if the one before ends at `at`. */
static size_t
add_field(struct arena *arena, size_t at, const struct type *type, const struct value *value)
{
    const size_t size = value_size(arena, type, value);
    const bool is_short =
        type->length == -1 && type->storage != 'p' && size - LENGTH_BYTES < SHORT_BYTES_MAX;
    return is_short ? at + size - LENGTH_BYTES + 1 : padded(at, type->align) + size;
}

static size_t
numeric_size(struct arena *arena, struct slice bytes)
{
    struct numeric n;
    numeric_decode(bytes, arena, &n);
    if (numeric_is_special(&n)) {
        return LENGTH_BYTES + 2;
    }
    const bool fits_two_bytes = n.scale < 64 && n.weight >= -64 && n.weight < 64;
    return LENGTH_BYTES + (fits_two_bytes ? 2 : 4) + 2 * (size_t)n.count;
}

static size_t
array_size(struct arena *arena, const struct type *type, struct slice bytes)
{
    struct array array = array_open(type, bytes);
    const size_t dimensions = type_is_array(type) ? array.shape.dimensions : 1;
    size_t size = ARRAY_HEADER_BYTES + 2 * dimensions * WORD_BYTES;
    size = padded(size + (array.nulls != NULL ? (array.count + 7) / 8 : 0), 'd');
    for (struct value one; array_next(&array, &one);) {
        if (!one.is_null) {
            size = padded(size + value_size(arena, array.element, &one), array.element->align);
        }
    }
    return size;
}

static size_t
row_size(struct arena *arena, const struct type *type, struct slice bytes)
{
    struct record row = record_open(type, bytes);
    const size_t bitmap_size = (row.left + 7) / 8;
    size_t size = 0;
    bool has_null = false;
    for (struct record_field field; record_next(&row, &field);) {
        has_null |= field.value.is_null;
        if (!field.value.is_null) {
            size = add_field(arena, size, field.is_literal ? TYPE_UNKNOWN : field.type,
                             &field.value);
        }
    }
    return padded(ROW_HEADER_BYTES + (has_null ? bitmap_size : 0), 'd') + size;
}

static size_t
bounds_size(struct arena *arena, const struct type *subtype, const struct span *span)
{
    size_t size = span->lower.infinite ? 0 : add_field(arena, 0, subtype, &span->lower.value);
    return span->upper.infinite ? size : add_field(arena, size, subtype, &span->upper.value);
}

/* A range has the oid of its type, its bounds and a byte of flags. A multirange has the oid, a
 * count, a word for each range but the first, the flags, and the bounds. */
static size_t
ranges_size(struct arena *arena, const struct type *type, struct slice bytes)
{
    const struct spans spans = spans_open(type, bytes, arena);
    const size_t count = spans.count, header_size = LENGTH_BYTES + WORD_BYTES;
    if (type_is_range(type)) {
        return header_size + 1 +
               (count == 0 ? 0 : bounds_size(arena, type->element_type, spans.items));
    }
    const struct type *subtype = type->element_type->element_type;
    size_t size = padded(header_size + WORD_BYTES * MAX(count, 1U) + count, subtype->align);
    for (size_t i = 0; i < count; i++) {
        size = padded(size + bounds_size(arena, subtype, &spans.items[i]), subtype->align);
    }
    return size;
}

/* Where the value ends, if the one before ends at `at`. A container has a word for itself and
 * for each key and value, then all keys, then all values. */
static size_t
add_json(struct arena *arena, size_t at, const struct json *json)
{
    if (json->kind == JSON_STRING) {
        return at + json_unquoted(json, arena).size;
    }
    if (json->kind == JSON_NUMBER) {
        return padded(at, 'i') + numeric_size(arena, json_number(json));
    }
    if (json->kind < JSON_ARRAY) {
        return at;
    }
    struct slice key;
    struct json item;
    at = padded(at, 'i') + WORD_BYTES;
    for (struct json_items items = json_items(json); json_next(&items, arena, &key, &item);) {
        at += WORD_BYTES + (json->kind == JSON_OBJECT ? WORD_BYTES + key.size : 0);
    }
    for (struct json_items items = json_items(json); json_next(&items, arena, &key, &item);) {
        at = add_json(arena, at, &item);
    }
    return at;
}

/* A scalar is kept as an array of one element. */
static size_t
jsonb_size(struct arena *arena, struct slice bytes)
{
    const struct json json = json_open(true, bytes);
    return add_json(arena, LENGTH_BYTES + (json.kind < JSON_ARRAY ? 2 * WORD_BYTES : 0), &json);
}

/* A count, a word for each lexeme, and the lexemes with their positions. */
static size_t
tsvector_size(struct slice bytes)
{
    size_t size = LENGTH_BYTES + WORD_BYTES;
    for (const uint8_t *at = bytes.data + WORD_BYTES; at < bytes.data + bytes.size;) {
        const size_t length = strlen((const char *)at);
        const size_t position_count = (size_t)at[length + 1] << 8 | at[length + 2];
        size += WORD_BYTES + length;
        size = position_count == 0 ? size : padded(size, 's') + 2 + 2 * position_count;
        at += length + 3 + 2 * position_count;
    }
    return size;
}

static size_t
value_size(struct arena *arena, const struct type *type, const struct value *value)
{
    type = type_without_domain(type);
    const struct slice bytes = value->bytes;
    if (type == TYPE_UNKNOWN) {
        return bytes.size + 1; /* it ends with a zero byte */
    }
    if (type->length > 0) {
        return (size_t)type->length;
    }
    if (type_is_range(type) || type_is_multirange(type)) {
        return ranges_size(arena, type, bytes);
    }
    if (type_is_array(type) || type == TYPE_INT2VECTOR || type == TYPE_OIDVECTOR) {
        return array_size(arena, type, bytes);
    }
    if (type == TYPE_INET || type == TYPE_CIDR) {
        return LENGTH_BYTES + 2 + inet_open(bytes).size;
    }
    return type_is_row(type)       ? row_size(arena, type, bytes)
           : type == TYPE_NUMERIC  ? numeric_size(arena, bytes)
           : type == TYPE_JSONB    ? jsonb_size(arena, bytes)
           : type == TYPE_TSVECTOR ? tsvector_size(bytes)
                                   : LENGTH_BYTES + bytes.size;
}

static struct value
measure(struct arena *arena, const struct type *type, const struct value *value, bool is_stored)
{
    const struct arena_mark mark = arena_mark(arena);
    const size_t size =
        is_stored ? add_field(arena, 0, type, value) : value_size(arena, type, value);
    arena_rewind(arena, mark);
    return (struct value){.i32 = (int32_t)MIN(size, (size_t)INT32_MAX)};
}

DEFINE_ROWS_OF(column_size, 1)
{
    *out = measure(call->arena, types[0], v, false);
    return STATUS_OK;
}

/* Without the heads of the blocks. 0: compression does not pay. */
static size_t
packed_size(struct arena *arena, struct slice bytes)
{
    const struct arena_mark mark = arena_mark(arena);
    uint8_t *packed = arena_alloc(arena, pack_bound(MIN(bytes.size, PACK_BLOCK_BYTES)));
    size_t total = 0;
    for (size_t at = 0; at < bytes.size; at += PACK_BLOCK_BYTES) {
        const struct slice block =
            slice_make(bytes.data + at, MIN(bytes.size - at, PACK_BLOCK_BYTES));
        const size_t size = pack(block, packed);
        total += size == 0 ? block.size : size;
    }
    arena_rewind(arena, mark);
    return total < bytes.size ? total : 0;
}

/* The planner calls this one for a column of a table whose long values are compressed. */
DEFINE_ROWS_OF(packed_column_size, 1)
{
    const bool is_long = types[0]->length == -1 && v[0].bytes.size > ROW_BYTES_GOAL;
    const size_t size = is_long ? packed_size(call->arena, v[0].bytes) : 0;
    const size_t block_count = is_long ? (v[0].bytes.size - 1) / PACK_BLOCK_BYTES + 1 : 0;
    *out = size == 0 ? measure(call->arena, types[0], v, true)
                     : (struct value){.i32 = (int32_t)(size + block_count * BLOCK_HEAD_BYTES)};
    return waiter_progress(block_count * PACK_BLOCK_BYTES, call->diag);
}

/* It calls this one for the other columns of tables. */
DEFINE_ROWS_OF(stored_column_size, 1)
{
    *out = measure(call->arena, types[0], v, true);
    return STATUS_OK;
}
