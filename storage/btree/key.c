/* key.c: see key.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "storage/btree/key_internal.h"

#define DAY_MICROSECONDS INT64_C(86400000000)
#define SIGN_64 ((uint64_t)1 << 63)
#define SIGN_32 ((uint32_t)1 << 31)

/* IEEE bits as an unsigned number in the order of the values: NaN above all, -0 as 0. */
static uint64_t
ordered_float8(uint64_t bits)
{
    if ((bits & ~SIGN_64) > UINT64_C(0x7ff0000000000000)) {
        return UINT64_MAX;
    }
    if (bits == SIGN_64) {
        bits = 0;
    }
    return (bits & SIGN_64) != 0 ? ~bits : bits | SIGN_64;
}

static uint32_t
ordered_float4(uint32_t bits)
{
    if ((bits & ~SIGN_32) > 0x7f800000U) {
        return UINT32_MAX;
    }
    if (bits == SIGN_32) {
        bits = 0;
    }
    return (bits & SIGN_32) != 0 ? ~bits : bits | SIGN_32;
}

/* A zero byte becomes 00 ff, the end is 00 01: a shorter text sorts before its continuations.
 */
void
key__encode_bytes(struct buf *out, struct slice bytes)
{
    uint8_t *at = buf_reserve(out, bytes.size * 2 + 2);
    uint8_t *begin = at;
    const uint8_t *from = bytes.data, *end = from + bytes.size;
    while (from < end) {
        const uint8_t *zero = memchr(from, 0, (size_t)(end - from));
        size_t run = (size_t)((zero != NULL ? zero : end) - from);
        memcpy(at, from, run);
        at += run;
        from += run;
        if (zero != NULL) {
            *at++ = 0;
            *at++ = 0xff;
            from++;
        }
    }
    *at++ = 0;
    *at++ = 1;
    out->size += (size_t)(at - begin);
}

static void
encode_digits(struct buf *out, struct slice bytes, bool negative)
{
    int weight = (int16_t)get_u16(bytes.data + 3);
    size_t count = get_u16(bytes.data + 5);
    const uint8_t *digits = bytes.data + NUMERIC_HEADER_BYTES;
    while (count > 0 && get_u16(digits) == 0) { /* tolerated: the format has none */
        digits += 2;
        count--;
        weight--;
    }
    while (count > 0 && get_u16(digits + 2 * (count - 1)) == 0) {
        count--;
    }
    if (count == 0) {
        buf_u8(out, NUMERIC_ZERO);
        return;
    }
    buf_u8(out, negative ? NUMERIC_MINUS : NUMERIC_PLUS);
    uint16_t invert = negative ? 0xffffU : 0;
    buf_be32(out, (uint32_t)(weight + 0x10000) ^ (negative ? UINT32_MAX : 0));
    for (size_t i = 0; i < count; i++) {
        buf_be16(out, (uint16_t)((get_u16(digits + 2 * i) + 1U) ^ invert));
    }
    buf_be16(out, invert); /* below every digit: 1 sorts before 1.5 */
}

static void
encode_numeric(struct buf *out, struct slice bytes)
{
    unsigned flags = bytes.size >= NUMERIC_HEADER_BYTES ? bytes.data[0] : STORED_NAN;
    if ((flags & STORED_NAN) != 0) {
        buf_u8(out, NUMERIC_NAN);
    } else if ((flags & STORED_INFINITY) != 0) {
        buf_u8(out, NUMERIC_PLUS_INFINITY);
    } else if ((flags & STORED_MINUS_INFINITY) != 0) {
        buf_u8(out, NUMERIC_MINUS_INFINITY);
    } else if (bytes.size < NUMERIC_HEADER_BYTES + 2 * (size_t)get_u16(bytes.data + 5)) {
        buf_u8(out, NUMERIC_NAN); /* damaged: sorted somewhere, read nowhere */
    } else {
        encode_digits(out, bytes, (flags & STORED_MINUS) != 0);
    }
}

static struct slice
without_trailing_spaces(struct slice bytes)
{
    while (bytes.size > 0 && bytes.data[bytes.size - 1] == ' ') {
        bytes.size--;
    }
    return bytes;
}

/* The span that the interval is compared by: a month has 30 days, a day 24 hours. */
static void
encode_interval(struct buf *out, const uint8_t *bytes)
{
    int64_t days = (int32_t)get_u32(bytes + 8) + (int64_t)(int32_t)get_u32(bytes + 12) * 30;
    __int128 span = (int64_t)get_u64(bytes) + (__int128)days * DAY_MICROSECONDS;
    buf_be64(out, (uint64_t)(span >> 64) ^ SIGN_64);
    buf_be64(out, (uint64_t)span);
}

/* By the moment in UTC, then by the zone. */
static void
encode_timetz(struct buf *out, const uint8_t *bytes)
{
    uint32_t zone = get_u32(bytes + 8);
    buf_be64(out, (get_u64(bytes) + (uint64_t)((int64_t)(int32_t)zone * 1000000)) ^ SIGN_64);
    buf_be32(out, zone ^ SIGN_32);
}

#define BITS_HEADER_BYTES 4
static void
encode_bits(struct buf *out, struct slice bytes)
{
    size_t header = MIN(bytes.size, BITS_HEADER_BYTES);
    key__encode_bytes(out, slice_make(bytes.data + header, bytes.size - header));
    buf_be32(out, header == BITS_HEADER_BYTES ? get_u32(bytes.data) : 0);
}

static void
encode_caseless(struct buf *out, struct slice text, bool ascii_only)
{
    struct buf lower = BUF_EMPTY;
    unicode_append_lower(text, ascii_only, &lower);
    key__encode_bytes(out, lower.size > 0 ? buf_slice(&lower) : slice_from_text(""));
    buf_deinit(&lower);
}

void
key__encode_value(struct buf *out, enum column_kind kind, struct slice bytes)
{
    switch (kind) {
    case COLUMN_BOOL:
        buf_u8(out, bytes.data[0]);
        return;
    case COLUMN_INT2:
        buf_be16(out, (uint16_t)(get_u16(bytes.data) ^ 0x8000U));
        return;
    case COLUMN_INT4:
    case COLUMN_DATE:
        buf_be32(out, get_u32(bytes.data) ^ SIGN_32);
        return;
    case COLUMN_INT8:
    case COLUMN_TIMESTAMP:
        buf_be64(out, get_u64(bytes.data) ^ SIGN_64);
        return;
    case COLUMN_UINT4:
        buf_be32(out, get_u32(bytes.data));
        return;
    case COLUMN_FLOAT8:
        buf_be64(out, ordered_float8(get_u64(bytes.data)));
        return;
    case COLUMN_FLOAT4:
        buf_be32(out, ordered_float4(get_u32(bytes.data)));
        return;
    case COLUMN_BYTES:
        key__encode_bytes(out, bytes);
        return;
    case COLUMN_BPCHAR:
        key__encode_bytes(out, without_trailing_spaces(bytes));
        return;
    case COLUMN_CASELESS:
    case COLUMN_ASCII_CASELESS:
        encode_caseless(out, bytes, kind == COLUMN_ASCII_CASELESS);
        return;
    case COLUMN_KEYED:
        key__encode_bytes(out, keyed_key(bytes));
        return;
    case COLUMN_NUMERIC:
        encode_numeric(out, bytes);
        return;
    case COLUMN_INTERVAL:
        encode_interval(out, bytes.data);
        return;
    case COLUMN_UUID:
        buf_append(out, bytes.data, bytes.size);
        return;
    case COLUMN_TIMETZ:
        encode_timetz(out, bytes.data);
        return;
    case COLUMN_BITS:
        encode_bits(out, bytes);
        return;
    case COLUMN_ARRAY:
        key__encode_array(out, bytes);
        return;
    case COLUMN_JSONB:
        key__encode_jsonb(out, bytes);
        return;
    case COLUMN_RANGE:
        key__encode_range(out, bytes);
        return;
    case COLUMN_COMPOSITE:
        key__encode_composite(out, bytes);
        return;
    }
    ASSERT(false);
}

void
key_encode_column(struct buf *out, const struct index_column *column,
                  const struct column_value *value)
{
    if (value->is_null) {
        buf_u8(out, column->nulls_first ? MARK_NULL_FIRST : MARK_NULL_LAST);
        return;
    }
    buf_u8(out, MARK_VALUE);
    size_t begin = out->size;
    key__encode_value(out, column->kind, value->bytes);
    if (column->descending) {
        for (size_t i = begin; i < out->size; i++) {
            out->data[i] = (uint8_t)~out->data[i];
        }
    }
}

void
index_key_encode(struct buf *out, const struct index_definition *definition,
                 const struct column_value *values, unsigned count)
{
    ASSERT(count <= definition->column_count);
    for (unsigned i = 0; i < count; i++) {
        key_encode_column(out, &definition->columns[i], &values[i]);
    }
}

unsigned
key_columns_needed(const struct index_definition *definition)
{
    unsigned count = 0;
    for (unsigned i = 0; i < index_source_count(definition); i++) {
        uint16_t no = index_source(definition, i);
        count = no == COLUMN_COMPUTED ? count : MAX(count, no + 1U);
    }
    return count;
}

enum status
key__run_program(const struct index_definition *definition, const struct column_value *values,
                 struct buf *bytes, struct column_value *keys, bool *holds_out,
                 struct diag *diag)
{
    struct column_value reads[INDEX_READS_MAX];
    if (definition->opened == NULL) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "this node cannot compute the keys of index %u", definition->index.v);
    }
    for (unsigned i = 0; i < definition->read_count; i++) {
        reads[i] = values[definition->reads[i]];
        ASSERT(reads[i].is_null || reads[i].form == COLUMN_PLAIN); /* key_source.c */
    }
    return definition->ops->run(definition->opened, reads, bytes, keys, holds_out, diag);
}

enum status
key_from_tuple(struct buf *out, const struct index_definition *definition,
               const struct table_definition *table, struct slice tuple,
               enum key_form *form_out, struct diag *diag)
{
    struct column_value values[TUPLE_COLUMNS_MAX]; /* only the first ones are touched */
    struct column_value computed[INDEX_COLUMNS_MAX];
    struct buf bytes = BUF_EMPTY;
    unsigned count = key_columns_needed(definition), next = 0;
    ASSERT(count <= table->column_count);
    table_decode_row(table, tuple, count, values);
    buf_clear(out);
    *form_out = KEY_ABSENT;
    bool holds = true;
    enum status status =
        LIKELY(definition->program.size == 0)
            ? STATUS_OK
            : key__run_program(definition, values, &bytes, computed, &holds, diag);
    if (status == STATUS_OK && holds) {
        *form_out = KEY_WHOLE;
        for (unsigned i = 0; i < definition->column_count; i++) {
            uint16_t no = definition->columns[i].column_no;
            const struct column_value *value =
                no == COLUMN_COMPUTED ? &computed[next++] : &values[no];
            ASSERT(value->is_null || value->form == COLUMN_PLAIN); /* key_source.c */
            *form_out =
                value->is_null && !definition->nulls_not_distinct ? KEY_HAS_NULL : *form_out;
            key_encode_column(out, &definition->columns[i], value);
        }
    }
    buf_deinit(&bytes);
    return status;
}

enum key_form
key_of_version(struct buf *out, const struct index_definition *definition,
               const struct table_definition *table, struct slice tuple)
{
    enum key_form form;
    struct diag ignored;
    diag_clear(&ignored);
    enum status status = key_from_tuple(out, definition, table, tuple, &form, &ignored);
    return status == STATUS_OK ? form : KEY_ABSENT;
}
