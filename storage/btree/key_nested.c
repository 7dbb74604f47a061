/* key_nested.c: keys of values with values inside: arrays, ranges, rows and jsonb documents.
 * Their layouts are in docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "storage/btree/key_internal.h"
#include "storage/value/jsonb_layout.h"

enum { ARRAY_END = 1, ARRAY_VALUE = 2, ARRAY_NULL = 3 };
#define ARRAY_FLAG_NULLS 1
#define SIGN_32 ((uint32_t)1 << 31)

struct array_reader
key__open_array(struct slice bytes)
{
    struct array_reader array = {.in = reader_make(bytes)};
    size_t dimensions = read_u8(&array.in);
    bool has_nulls = (read_u8(&array.in) & ARRAY_FLAG_NULLS) != 0;
    array.kind = (enum column_kind)read_u8(&array.in);
    array.shape = read_slice(&array.in, 8 * dimensions);
    array.count = dimensions > 0;
    for (size_t at = 0; at < array.shape.size; at += 8) {
        array.count *= get_u32(array.shape.data + at);
    }
    array.nulls = read_slice(&array.in, has_nulls ? ((size_t)array.count + 7) / 8 : 0);
    return array;
}

bool
key__next_element(struct array_reader *array, struct column_value *element_out)
{
    if (array->position == array->count) {
        return false;
    }
    uint32_t i = array->position++;
    *element_out = (struct column_value){
        .is_null =
            array->nulls.size > 0 && ((unsigned)array->nulls.data[i / 8] >> (i % 8) & 1U) != 0};
    if (!element_out->is_null) {
        unsigned size = column_kind_size(array->kind);
        element_out->bytes = size == 0 ? read_bytes(&array->in) : read_slice(&array->in, size);
    }
    return !array->in.failed;
}

/* Element by element, NULLs last, a shorter array before its continuations; then dimensions,
 * their sizes and their lower bounds. */
void
key__encode_array(struct buf *out, struct slice bytes)
{
    struct array_reader array = key__open_array(bytes);
    struct column_value element;
    size_t dimensions = array.shape.size / 8;
    while (key__next_element(&array, &element)) {
        buf_u8(out, element.is_null ? ARRAY_NULL : ARRAY_VALUE);
        if (!element.is_null) {
            key__encode_value(out, array.kind, element.bytes);
        }
    }
    buf_u8(out, ARRAY_END);
    buf_u8(out, (uint8_t)dimensions);
    for (unsigned part = 0; part < 2; part++) {
        for (unsigned i = 0; i < dimensions; i++) {
            buf_be32(out, get_u32(array.shape.data + 8 * i + 4 * part) ^ SIGN_32);
        }
    }
}

enum { /* of ranges */
       RANGE_EMPTY = 1,
       RANGE_LOWER_INCLUSIVE = 2,
       RANGE_UPPER_INCLUSIVE = 4,
       RANGE_LOWER_INFINITE = 8,
       RANGE_UPPER_INFINITE = 16,
};

/* The empty range, then by the lower bound, then by the upper one. A lower bound that is left
 * out comes after the one that is in, an upper one before it. */
void
key__encode_range(struct buf *out, struct slice bytes)
{
    enum { BELOW_ALL = 1, FINITE = 2, ABOVE_ALL = 3 };
    unsigned flags = bytes.data[0];
    enum column_kind kind = (enum column_kind)bytes.data[1];
    const uint8_t *at = bytes.data + 2;
    buf_u8(out, (flags & RANGE_EMPTY) == 0);
    for (unsigned upper = 0; upper < 2 && (flags & RANGE_EMPTY) == 0; upper++) {
        if ((flags & (upper ? RANGE_UPPER_INFINITE : RANGE_LOWER_INFINITE)) != 0) {
            buf_u8(out, upper ? ABOVE_ALL : BELOW_ALL);
            continue;
        }
        unsigned size = column_kind_size(kind);
        struct slice bound = size == 0 ? read_sized(&at) : slice_make(at, size);
        bool inclusive = (flags & (upper ? RANGE_UPPER_INCLUSIVE : RANGE_LOWER_INCLUSIVE)) != 0;
        at += size;
        buf_u8(out, FINITE);
        key__encode_value(out, kind, bound);
        buf_u8(out, inclusive == (upper != 0));
    }
}

/* Field by field. A NULL field is not stored, so a higher field number comes in its place:
 * NULLs sort last, and adding a field to the type changes no key. */
void
key__encode_composite(struct buf *out, struct slice bytes)
{
    struct reader in = reader_make(bytes);
    while (reader_left(&in) > 0 && !in.failed) {
        buf_be16(out, (uint16_t)read_varint(&in));
        (void)read_varint(&in); /* the field's type */
        enum column_kind kind = (enum column_kind)read_u8(&in);
        size_t size = column_kind_size(kind);
        key__encode_value(out, kind,
                          read_slice(&in, size != 0 ? size : (size_t)read_varint(&in)));
    }
    buf_be16(out, UINT16_MAX);
}

/* The kind comes first, then the number of items: that is the order of documents. */
static void
encode_json(struct buf *out, const uint8_t **at)
{
    const uint8_t *value = (*at)++;
    uint8_t kind = jsonb_kind(*value);
    buf_u8(out, kind);
    if (kind == JSONB_STRING) {
        key__encode_bytes(out, read_sized(at));
    } else if (kind == JSONB_NUMBER) {
        key__encode_value(out, COLUMN_NUMERIC, read_sized(at));
    } else if (kind >= JSONB_ARRAY) {
        uint32_t count = get_u32(*at);
        buf_be32(out, count);
        *at = jsonb_first_item(value);
        for (uint32_t i = 0; i < count; i++) {
            if (kind == JSONB_OBJECT) {
                key__encode_bytes(out, read_sized(at));
            }
            encode_json(out, at);
        }
    }
}

/* A scalar alone lies between the empty array and all others. */
void
key__encode_jsonb(struct buf *out, struct slice bytes)
{
    enum { EMPTY_ARRAY = 1, SCALAR = 2, CONTAINER = 3 };
    const uint8_t *at = bytes.data;
    bool is_empty = at[0] == JSONB_ARRAY && get_u32(at + 1) == 0;
    buf_u8(out, is_empty ? EMPTY_ARRAY : at[0] < JSONB_ARRAY ? SCALAR : CONTAINER);
    encode_json(out, &at);
}
