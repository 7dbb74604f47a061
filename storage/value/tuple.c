/* tuple.c: see tuple.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/value/tuple.h"
#include "base/errors.h"

#define COPY_IS_NULL 0x8000U /* in the column number of a stand-in's copy */

unsigned
column_kind_size(enum column_kind kind)
{
    static const uint8_t sizes[] = {
        [COLUMN_BOOL] = 1,      [COLUMN_INT2] = 2,           [COLUMN_INT4] = 4,
        [COLUMN_INT8] = 8,      [COLUMN_UINT4] = 4,          [COLUMN_FLOAT8] = 8,
        [COLUMN_BYTES] = 0,     [COLUMN_BPCHAR] = 0,         [COLUMN_NUMERIC] = 0,
        [COLUMN_DATE] = 4,      [COLUMN_TIMESTAMP] = 8,      [COLUMN_FLOAT4] = 4,
        [COLUMN_INTERVAL] = 16, [COLUMN_UUID] = 16,          [COLUMN_TIMETZ] = 16,
        [COLUMN_BITS] = 0,      [COLUMN_ARRAY] = 0,          [COLUMN_JSONB] = 0,
        [COLUMN_RANGE] = 0,     [COLUMN_COMPOSITE] = 0,      [COLUMN_CASELESS] = 0,
        [COLUMN_KEYED] = 0,     [COLUMN_ASCII_CASELESS] = 0,
    };
    ASSERT((unsigned)kind < ARRAY_SIZE(sizes));
    return sizes[kind];
}

struct slice
keyed_key(struct slice value)
{
    if (value.size < KEYED_HEADER_BYTES) {
        return value;
    }
    return slice_make(value.data + KEYED_HEADER_BYTES,
                      MIN((size_t)get_u32(value.data), value.size - KEYED_HEADER_BYTES));
}

static uint64_t
varying_head(const struct column_value *value)
{
    uint64_t size = value->bytes.size;
    return value->form == COLUMN_PLAIN ? size << 1 : size << 3 | (uint64_t)value->form << 1 | 1;
}

size_t
tuple_column_bytes(const struct column_value *value)
{
    size_t size = value->bytes.size + 1;
    for (uint64_t head = varying_head(value); head > 0x7f; head >>= 7) {
        size++;
    }
    return size;
}

static void
encode_varying(struct buf *out, const struct column_value *value)
{
    buf_varint(out, varying_head(value));
    buf_append(out, value->bytes.data, value->bytes.size);
}

static void
encode(struct buf *out, const enum column_kind *kinds, const struct column_value *values,
       unsigned count, size_t copied_max)
{
    ASSERT(count <= TUPLE_COLUMNS_MAX);
    size_t start = out->size;
    bool plain = true;
    size_t bitmap_size = (count + 7U) / 8U;
    size_t bitmap_at = start + TUPLE_HEADER_BYTES;
    uint8_t *header = buf_extend(out, TUPLE_HEADER_BYTES + bitmap_size);
    memset(header, 0, TUPLE_HEADER_BYTES + bitmap_size);
    header[0] = TUPLE_VERSION_PLAIN;
    put_u16(header + 2, (uint16_t)count);
    for (unsigned i = 0; i < count; i++) {
        const struct column_value *value = &values[i];
        if (value->is_null) {
            out->data[bitmap_at + i / 8] |= (uint8_t)(1U << (i % 8));
            continue;
        }
        unsigned size = column_kind_size(kinds[i]);
        if (size != 0) {
            ASSERT(value->bytes.size == size);
            buf_append(out, value->bytes.data, size);
            continue;
        }
        if (UNLIKELY(value->form == COLUMN_PLAIN && value->bytes.size > copied_max)) {
            encode_varying(out, &(struct column_value){
                                    .form = COLUMN_LENT,
                                    .bytes = slice_make(&value->bytes, sizeof(value->bytes))});
            plain = false;
            continue;
        }
        encode_varying(out, value);
        plain = plain && value->form == COLUMN_PLAIN;
    }
    if (!plain) {
        out->data[start] = TUPLE_VERSION;
        out->data[start + 1] = (TUPLE_VERSION - 1) << TUPLE_MIN_READER_SHIFT;
    }
}

void
tuple_encode(struct buf *out, const enum column_kind *kinds, const struct column_value *values,
             unsigned count)
{
    encode(out, kinds, values, count, TUPLE_COPIED_MAX);
}

void
tuple_encode_whole(struct buf *out, const enum column_kind *kinds,
                   const struct column_value *values, unsigned count)
{
    encode(out, kinds, values, count, SIZE_MAX);
}

unsigned
tuple_column_count(struct slice tuple)
{
    ASSERT(tuple.size >= TUPLE_HEADER_BYTES);
    return get_u16(tuple.data + 2);
}

/* `value` is zeroed. */
static inline void
decode_value(enum column_kind kind, const uint8_t **at, struct column_value *value)
{
    uint64_t size = column_kind_size(kind);
    if (size == 0) {
        size = tuple_next_varint(at);
        if (UNLIKELY((size & 1) != 0)) {
            value->form = (enum column_form)(size >> 1 & 3);
            size >>= 2;
        }
        size >>= 1;
    }
    value->bytes = slice_make(*at, (size_t)size);
    *at += size;
}

void
tuple_begin_stand_in(struct buf *out, unsigned count, const struct column_value *reference)
{
    ASSERT(reference->form == COLUMN_LONG);
    buf_u8(out, TUPLE_VERSION_STAND_IN);
    buf_u8(out, (TUPLE_VERSION_STAND_IN - 1) << TUPLE_MIN_READER_SHIFT);
    buf_u16(out, (uint16_t)count);
    encode_varying(out, reference);
}

void
tuple_add_copy(struct buf *out, unsigned column_no, enum column_kind kind,
               const struct column_value *value)
{
    buf_u16(out, (uint16_t)(column_no | (value->is_null ? COPY_IS_NULL : 0)));
    if (value->is_null) {
        return;
    }
    if (column_kind_size(kind) != 0) {
        buf_append(out, value->bytes.data, value->bytes.size);
    } else {
        encode_varying(out, value);
    }
}

struct column_value
tuple_whole_reference(struct slice stand_in)
{
    struct column_value reference = {0};
    const uint8_t *next = stand_in.data + TUPLE_HEADER_BYTES;
    decode_value(COLUMN_BYTES, &next, &reference);
    return reference;
}

static void
decode_stand_in(struct slice tuple, const enum column_kind *kinds, unsigned count,
                struct column_value *values_out)
{
    struct slice reference = tuple_whole_reference(tuple).bytes;
    const struct column_value elsewhere = {.form = COLUMN_ELSEWHERE, .bytes = reference};
    unsigned stored = tuple_column_count(tuple);
    for (unsigned i = 0; i < count; i++) {
        values_out[i] = i < stored ? elsewhere : (struct column_value){0};
    }
    const uint8_t *next = reference.data + reference.size;
    while (next < tuple.data + tuple.size && (get_u16(next) & ~COPY_IS_NULL) < count) {
        unsigned no = get_u16(next) & ~COPY_IS_NULL;
        values_out[no] = (struct column_value){.is_null = (get_u16(next) & COPY_IS_NULL) != 0};
        next += sizeof(uint16_t);
        if (!values_out[no].is_null) {
            decode_value(kinds[no], &next, &values_out[no]);
        }
    }
    ASSERT(next <= tuple.data + tuple.size);
}

void
tuple_decode(struct slice tuple, const enum column_kind *kinds, unsigned count,
             struct column_value *values_out)
{
    unsigned stored = tuple_column_count(tuple);
    if (UNLIKELY(tuple_is_stand_in(tuple))) {
        decode_stand_in(tuple, kinds, count, values_out);
        return;
    }
    const uint8_t *bitmap = tuple.data + TUPLE_HEADER_BYTES;
    const uint8_t *next = bitmap + (stored + 7U) / 8U;
    for (unsigned i = 0; i < count; i++) {
        values_out[i] = (struct column_value){0};
        if (i >= stored) {
            continue;
        }
        if (((unsigned)bitmap[i / 8] >> (i % 8) & 1U) != 0) {
            values_out[i].is_null = true;
            continue;
        }
        decode_value(kinds[i], &next, &values_out[i]);
    }
    ASSERT(next <= tuple.data + tuple.size);
}

/* A compressed value: its size, then at least a byte. A long one: its size, that of its pieces
 * together, the number of the first. */
static void
check_form(struct reader *reader, uint64_t head)
{
    struct slice bytes = read_slice(reader, (size_t)(head >> 3));
    struct reader in = reader_make(bytes);
    enum column_form form = (enum column_form)(head >> 1 & 3);
    uint64_t size = read_varint(&in);
    if (form == COLUMN_PACKED) {
        reader->failed =
            reader->failed || in.failed || size > TUPLE_PACKED_MAX || reader_left(&in) == 0;
        return;
    }
    uint64_t stored = read_varint(&in);
    uint64_t first = read_varint(&in);
    reader->failed = reader->failed || form != COLUMN_LONG || !reader_done(&in) ||
                     size > TUPLE_VALUE_MAX || stored == 0 || first == 0;
}

static void
check_varying(struct reader *reader, bool plain)
{
    uint64_t head = read_varint(reader);
    if (UNLIKELY((head & 1) != 0)) {
        check_form(reader, head);
        reader->failed = reader->failed || plain;
        return;
    }
    (void)read_slice(reader, (size_t)(head >> 1));
}

static inline void
check_value(struct reader *reader, enum column_kind kind, bool plain)
{
    unsigned size = column_kind_size(kind);
    if (size != 0) {
        (void)read_slice(reader, size);
    } else {
        check_varying(reader, plain);
    }
}

static bool
has_columns(struct reader *reader, const enum column_kind *kinds, unsigned stored, bool plain)
{
    size_t bitmap_size = (stored + 7U) / 8U;
    struct slice bitmap = read_slice(reader, bitmap_size);
    if (reader->failed) {
        return false;
    }
    if (stored % 8 != 0 && bitmap.data[bitmap_size - 1] >> (stored % 8) != 0) {
        return false; /* one encoding only: spare bits are zero */
    }
    for (unsigned i = 0; i < stored; i++) {
        if (((unsigned)bitmap.data[i / 8] >> (i % 8) & 1U) == 0) {
            check_value(reader, kinds[i], plain);
        }
    }
    return reader_done(reader);
}

static bool
has_reference_and_copies(struct reader *reader, const enum column_kind *kinds, unsigned stored)
{
    uint64_t head = read_varint(reader);
    if ((head & 7) != (COLUMN_LONG << 1 | 1)) {
        return false;
    }
    check_form(reader, head);
    for (unsigned least = 0; !reader->failed && reader_left(reader) > 0;) {
        unsigned word = read_u16(reader), no = word & ~COPY_IS_NULL;
        if (no < least || no >= stored) {
            return false;
        }
        if ((word & COPY_IS_NULL) == 0) {
            check_value(reader, kinds[no], false);
        }
        least = no + 1;
    }
    return reader_done(reader);
}

enum status
tuple_check(struct slice tuple, const enum column_kind *kinds, unsigned count,
            struct diag *diag)
{
    struct reader reader = reader_make(tuple);
    unsigned version = read_u8(&reader);
    unsigned flags = read_u8(&reader);
    unsigned stored = read_u16(&reader);
    if (reader.failed || version == 0 || stored > count) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "bytes that are no row: %zu bytes, version %u, %u of %u columns",
                         tuple.size, version, stored, count);
    }
    unsigned min_reader = (flags >> TUPLE_MIN_READER_SHIFT) + 1;
    bool known = version <= TUPLE_VERSION_STAND_IN
                     ? flags == (version - 1) << TUPLE_MIN_READER_SHIFT
                     : min_reader <= TUPLE_VERSION;
    if (!known) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a stored row of format %u asks for a reader of format %u; this "
                         "version reads format %d",
                         version, MAX(min_reader, version), TUPLE_VERSION_STAND_IN);
    }
    if (tuple_is_stand_in(tuple) ? has_reference_and_copies(&reader, kinds, stored)
                                 : has_columns(&reader, kinds, stored, tuple_is_plain(tuple))) {
        return STATUS_OK;
    }
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "a stored row of %zu bytes does not hold the %u columns it names",
                     tuple.size, stored);
}
