/* bit_func.c: functions, operators and casts of bit strings; single bits and bytes of bytea.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/bits.h"

#include <inttypes.h>

static enum status
no_substring(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SUBSTRING_ERROR,
                     "negative substring length not allowed");
}

static struct bits
new_bits(struct func_call *call, uint32_t count, struct value *out)
{
    struct bits bits;
    out->bytes = bits_new(call->arena, count, &bits);
    return bits;
}

/* ---- operators ---- */

#define BITWISE(name, VERB, EXPR)                                                              \
    DEFINE_ROWS(name, 2)                                                                       \
    {                                                                                          \
        struct bits a = bits_open(v[0].bytes), b = bits_open(v[1].bytes);                      \
        if (a.count != b.count) {                                                              \
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_STRING_DATA_LENGTH_MISMATCH, \
                             "cannot " VERB " bit strings of different sizes");                \
        }                                                                                      \
        struct bits bits = new_bits(call, a.count, out);                                       \
        for (size_t i = 0; i < bits_bytes(a.count); i++) {                                     \
            const uint8_t x = a.bytes[i], y = b.bytes[i];                                      \
            bits.bytes[i] = (uint8_t)(EXPR);                                                   \
        }                                                                                      \
        return func__row_done(call, a.count / 8);                                              \
    }
BITWISE(bits_and, "AND", x &y)
BITWISE(bits_or, "OR", x | y)
BITWISE(bits_xor, "XOR", x ^ y)

DEFINE_ROWS(bits_not, 1)
{
    struct bits from = bits_open(v[0].bytes), to = new_bits(call, from.count, out);
    for (uint32_t i = 0; i < from.count; i++) {
        bits_set(&to, i, !bits_at(&from, i));
    }
    return func__row_done(call, from.count);
}

/* `by` > 0: to the left. */
static enum status
shift(struct func_call *call, struct slice value, int64_t by, struct value *out)
{
    struct bits from = bits_open(value), to = new_bits(call, from.count, out);
    uint32_t lost = (uint32_t)MIN((int64_t)from.count, by < 0 ? -by : by);
    bits_copy(&to, by < 0 ? lost : 0, &from, by < 0 ? 0 : lost, from.count - lost);
    return func__row_done(call, from.count);
}
DEFINE_ROWS(bits_shift_left, 2)
{
    return shift(call, v[0].bytes, v[1].i32, out);
}
DEFINE_ROWS(bits_shift_right, 2)
{
    return shift(call, v[0].bytes, -(int64_t)v[1].i32, out);
}

static enum status
join(struct func_call *call, const struct bits *parts, unsigned part_count, struct value *out)
{
    uint64_t count = 0;
    for (unsigned i = 0; i < part_count; i++) {
        count += parts[i].count;
    }
    if (count > INT32_MAX) {
        return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "bit string length exceeds the maximum allowed (%d)", INT32_MAX);
    }
    TRY(func__check_room(call, call->arena, count / 8));
    struct bits to = new_bits(call, (uint32_t)count, out);
    uint32_t at = 0;
    for (unsigned i = 0; i < part_count; i++) {
        bits_copy(&to, at, &parts[i], 0, parts[i].count);
        at += parts[i].count;
    }
    return func__row_done(call, count);
}
DEFINE_ROWS(bits_concat, 2)
{
    return join(call, (struct bits[]){bits_open(v[0].bytes), bits_open(v[1].bytes)}, 2, out);
}

/* ---- lengths, parts ---- */

DEFINE_ROWS(bits_length, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)bits_open(v[0].bytes).count;
    return STATUS_OK;
}
DEFINE_ROWS(bits_octet_length, 1)
{
    UNUSED(call);
    out->i32 = (int32_t)bits_bytes(bits_open(v[0].bytes).count);
    return STATUS_OK;
}
static int64_t
ones(const uint8_t *bytes, size_t size)
{
    int64_t count = 0;
    for (size_t i = 0; i < size; i++) {
        count += __builtin_popcount(bytes[i]);
    }
    return count;
}
DEFINE_ROWS(bits_count, 1)
{
    UNUSED(call);
    struct bits bits = bits_open(v[0].bytes);
    out->i64 = ones(bits.bytes, bits_bytes(bits.count));
    return STATUS_OK;
}
DEFINE_ROWS(bytea_bit_count, 1)
{
    UNUSED(call);
    out->i64 = ones(v[0].bytes.data, v[0].bytes.size);
    return STATUS_OK;
}

/* The bits from place `from` (the first is 1) up to before `end`, as far as there are any. */
static enum status
part(struct func_call *call, struct bits from, int64_t begin, int64_t end, struct value *out)
{
    begin = MAX(begin, 1);
    end = MIN(end, (int64_t)from.count + 1);
    uint32_t count = end > begin ? (uint32_t)(end - begin) : 0;
    struct bits to = new_bits(call, count, out);
    bits_copy(&to, 0, &from, (uint32_t)(begin - 1), count);
    return func__row_done(call, count);
}
DEFINE_ROWS(bits_substring, 3)
{
    return v[2].i32 < 0
               ? no_substring(call)
               : part(call, bits_open(v[0].bytes), v[1].i32, (int64_t)v[1].i32 + v[2].i32, out);
}
DEFINE_ROWS(bits_substring_from, 2)
{
    return part(call, bits_open(v[0].bytes), v[1].i32, INT64_MAX, out);
}

static enum status
overlay(struct func_call *call, const struct value *v, int64_t length, struct value *out)
{
    struct bits bits = bits_open(v[0].bytes), in = bits_open(v[1].bytes);
    int64_t from = v[2].i32;
    if (from <= 0) {
        return no_substring(call);
    }
    if (from + length > INT32_MAX) {
        return func__out_of_range(call, "integer");
    }
    struct value before, after;
    TRY(part(call, bits, 1, from, &before));
    TRY(part(call, bits, from + length, INT64_MAX, &after));
    return join(call, (struct bits[]){bits_open(before.bytes), in, bits_open(after.bytes)}, 3,
                out);
}
DEFINE_ROWS(bits_overlay, 4)
{
    return overlay(call, v, v[3].i32, out);
}
DEFINE_ROWS(bits_overlay_all, 3)
{
    return overlay(call, v, bits_open(v[1].bytes).count, out);
}

static bool
lies_at(const struct bits *text, uint32_t place, const struct bits *part)
{
    uint32_t i = 0;
    while (i < part->count && bits_at(text, place + i) == bits_at(part, i)) {
        i++;
    }
    return i == part->count;
}
DEFINE_ROWS(bits_position, 2)
{
    struct bits text = bits_open(v[0].bytes), wanted = bits_open(v[1].bytes);
    out->i32 = 0;
    for (uint32_t at = 0; text.count > 0 && (uint64_t)at + wanted.count <= text.count; at++) {
        if (lies_at(&text, at, &wanted)) {
            out->i32 = (int32_t)at + 1;
            break;
        }
        TRY(func__row_done(call, 1));
    }
    return STATUS_OK;
}

/* ---- single bits ---- */

static enum status
bad_bit_index(struct func_call *call, int32_t index, uint32_t count)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                     "bit index %d out of valid range (0..%d)", index, (int32_t)count - 1);
}
static enum status
bad_index(struct func_call *call, int64_t index, int64_t count)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                     "index %" PRId64 " out of valid range, 0..%" PRId64, index, count - 1);
}
static enum status
bad_bit(struct func_call *call)
{
    return func__invalid(call, "new bit must be 0 or 1");
}

DEFINE_ROWS(bits_get, 2)
{
    struct bits bits = bits_open(v[0].bytes);
    if (v[1].i32 < 0 || (uint32_t)v[1].i32 >= bits.count) {
        return bad_bit_index(call, v[1].i32, bits.count);
    }
    out->i32 = bits_at(&bits, (uint32_t)v[1].i32);
    return STATUS_OK;
}
DEFINE_ROWS(bits_set_one, 3)
{
    struct bits from = bits_open(v[0].bytes);
    if (v[1].i32 < 0 || (uint32_t)v[1].i32 >= from.count) {
        return bad_bit_index(call, v[1].i32, from.count);
    }
    if (v[2].i32 != 0 && v[2].i32 != 1) {
        return bad_bit(call);
    }
    struct bits to = new_bits(call, from.count, out);
    bits_copy(&to, 0, &from, 0, from.count);
    bits_set(&to, (uint32_t)v[1].i32, v[2].i32 == 1);
    return func__row_done(call, from.count / 8);
}

/* In a bytea the lowest bit of each byte is its first. */
DEFINE_ROWS(bytea_get_bit, 2)
{
    int64_t count = (int64_t)v[0].bytes.size * 8;
    if (v[1].i64 < 0 || v[1].i64 >= count) {
        return bad_index(call, v[1].i64, count);
    }
    out->i32 = v[0].bytes.data[v[1].i64 / 8] >> (v[1].i64 % 8) & 1;
    return STATUS_OK;
}
DEFINE_ROWS(bytea_get_byte, 2)
{
    if (v[1].i32 < 0 || (size_t)v[1].i32 >= v[0].bytes.size) {
        return bad_index(call, v[1].i32, (int64_t)v[0].bytes.size);
    }
    out->i32 = v[0].bytes.data[v[1].i32];
    return STATUS_OK;
}
static uint8_t *
copy_bytes(struct func_call *call, struct slice bytes, struct value *out)
{
    uint8_t *copy = arena_alloc(call->arena, bytes.size);
    memcpy(copy, bytes.data, bytes.size);
    out->bytes = slice_make(copy, bytes.size);
    return copy;
}
DEFINE_ROWS(bytea_set_bit, 3)
{
    int64_t count = (int64_t)v[0].bytes.size * 8;
    if (v[1].i64 < 0 || v[1].i64 >= count) {
        return bad_index(call, v[1].i64, count);
    }
    if (v[2].i32 != 0 && v[2].i32 != 1) {
        return bad_bit(call);
    }
    uint8_t *byte = copy_bytes(call, v[0].bytes, out) + v[1].i64 / 8;
    uint8_t mask = (uint8_t)(1U << v[1].i64 % 8);
    *byte = (uint8_t)(v[2].i32 == 1 ? *byte | mask : *byte & ~mask);
    return func__row_done(call, v[0].bytes.size / 8);
}
DEFINE_ROWS(bytea_set_byte, 3)
{
    if (v[1].i32 < 0 || (size_t)v[1].i32 >= v[0].bytes.size) {
        return bad_index(call, v[1].i32, (int64_t)v[0].bytes.size);
    }
    copy_bytes(call, v[0].bytes, out)[v[1].i32] = (uint8_t)v[2].i32;
    return func__row_done(call, v[0].bytes.size / 8);
}

/* ---- casts ---- */

/* The lowest bits of a number; more than it has repeat its sign. bit alone is bit(1). */
static enum status
of_number(struct func_call *call, int64_t number, struct value *out)
{
    uint32_t count = call->typmod > 0 ? (uint32_t)call->typmod : 1;
    struct bits bits = new_bits(call, count, out);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t weight = MIN(count - 1 - i, 63U);
        bits_set(&bits, i, (number >> weight & 1) != 0);
    }
    return func__row_done(call, count);
}
DEFINE_ROWS(cast_i32_bits, 1)
{
    return of_number(call, v[0].i32, out);
}
DEFINE_ROWS(cast_i64_bits, 1)
{
    return of_number(call, v[0].i64, out);
}

static enum status
to_number(struct func_call *call, struct slice value, uint32_t most, const char *type,
          uint64_t *out)
{
    struct bits bits = bits_open(value);
    *out = 0;
    if (bits.count > most) {
        return func__out_of_range(call, type);
    }
    for (uint32_t i = 0; i < bits.count; i++) {
        *out = *out << 1 | bits_at(&bits, i);
    }
    return STATUS_OK;
}
DEFINE_ROWS(cast_bits_i32, 1)
{
    uint64_t number;
    TRY(to_number(call, v[0].bytes, 32, "integer", &number));
    out->i32 = (int32_t)(uint32_t)number;
    return STATUS_OK;
}
DEFINE_ROWS(cast_bits_i64, 1)
{
    uint64_t number;
    TRY(to_number(call, v[0].bytes, 64, "bigint", &number));
    out->i64 = (int64_t)number;
    return STATUS_OK;
}
