/* compare.c: = <> < <= > >= of all types. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"
#include "sql/types/datetime.h"
#include "sql/types/numeric.h"

#define COMPARE(suffix, TA, TB, EQ, NE, LT, LE, GT, GE)                                        \
    DEFINE_BINARY(compare_eq_##suffix, TA, TB, uint8_t, EQ)                                    \
    DEFINE_BINARY(compare_ne_##suffix, TA, TB, uint8_t, NE)                                    \
    DEFINE_BINARY(compare_lt_##suffix, TA, TB, uint8_t, LT)                                    \
    DEFINE_BINARY(compare_le_##suffix, TA, TB, uint8_t, LE)                                    \
    DEFINE_BINARY(compare_gt_##suffix, TA, TB, uint8_t, GT)                                    \
    DEFINE_BINARY(compare_ge_##suffix, TA, TB, uint8_t, GE)

#define COMPARE_PLAIN(suffix, TA, TB)                                                          \
    COMPARE(suffix, TA, TB, x == y, x != y, x<y, x <= y, x> y, x >= y)

COMPARE_PLAIN(u8, uint8_t, uint8_t)
COMPARE_PLAIN(i16, int16_t, int16_t)
COMPARE_PLAIN(i16_i32, int16_t, int32_t)
COMPARE_PLAIN(i16_i64, int16_t, int64_t)
COMPARE_PLAIN(i32_i16, int32_t, int16_t)
COMPARE_PLAIN(i32, int32_t, int32_t)
COMPARE_PLAIN(i32_i64, int32_t, int64_t)
COMPARE_PLAIN(i64_i16, int64_t, int16_t)
COMPARE_PLAIN(i64_i32, int64_t, int32_t)
COMPARE_PLAIN(i64, int64_t, int64_t)
COMPARE_PLAIN(u32, uint32_t, uint32_t)

/* NaN is equal to itself and above all else: !(x < y) is not (x >= y). */
#define COMPARE_FLOAT(suffix, TA, TB)                                                          \
    COMPARE(suffix, TA, TB, func__compare_double((double)x, (double)y) == 0,                   \
            func__compare_double((double)x, (double)y) != 0,                                   \
            func__compare_double((double)x, (double)y) < 0,                                    \
            func__compare_double((double)x, (double)y) <= 0,                                   \
            func__compare_double((double)x, (double)y) > 0,                                    \
            func__compare_double((double)x, (double)y) >= 0)

COMPARE_FLOAT(f32, float, float)
COMPARE_FLOAT(f32_f64, float, double)
COMPARE_FLOAT(f64_f32, double, float)
COMPARE_FLOAT(f64, double, double)

/* Types whose rows must not be touched when NULL. ORDER(x, y) is below, equal to or above 0. */
#define COMPARE_ROWS(name, T, ORDER, TEST)                                                     \
    enum status name(FUNC_PARAMETERS)                                                          \
    {                                                                                          \
        UNUSED(call);                                                                          \
        uint8_t *r = result->data;                                                             \
        const T *a = args[0].data, *b = args[1].data;                                          \
        size_t step_a = !args[0].is_constant, step_b = !args[1].is_constant;                   \
        EACH_ROW(i)                                                                            \
        {                                                                                      \
            r[i] = ORDER(&a[i * step_a], &b[i * step_b]) TEST;                                 \
        }                                                                                      \
        return STATUS_OK;                                                                      \
    }
#define COMPARE_ORDERED(suffix, T, ORDER)                                                      \
    COMPARE_ROWS(compare_lt_##suffix, T, ORDER, < 0)                                           \
    COMPARE_ROWS(compare_le_##suffix, T, ORDER, <= 0)                                          \
    COMPARE_ROWS(compare_gt_##suffix, T, ORDER, > 0)                                           \
    COMPARE_ROWS(compare_ge_##suffix, T, ORDER, >= 0)

static inline int
order_bytes(const struct slice *a, const struct slice *b)
{
    return waiter_pass(MIN(a->size, b->size)) ? 0 : slice_compare(*a, *b);
}

/* Most texts are so short that a call of memcmp() costs more than the comparison. Two loads of
 * a fixed size, which may overlap, cover each of them. */
static inline bool
bytes_differ(const uint8_t *a, const uint8_t *b, size_t size)
{
    if (size > 16) {
        return waiter_pass(size) || memcmp(a, b, size) != 0;
    }
    if (size >= 8) {
        return memcmp(a, b, 8) != 0 || memcmp(a + size - 8, b + size - 8, 8) != 0;
    }
    if (size >= 4) {
        return memcmp(a, b, 4) != 0 || memcmp(a + size - 4, b + size - 4, 4) != 0;
    }
    return size > 0 &&
           ((a[0] ^ b[0]) | (a[size / 2] ^ b[size / 2]) | (a[size - 1] ^ b[size - 1])) != 0;
}

/* 0 when equal: lengths tell most texts apart without reading them. */
static inline int
differ_bytes(const struct slice *a, const struct slice *b)
{
    return a->size != b->size || bytes_differ(a->data, b->data, a->size);
}

static inline struct slice
unpadded(struct slice text)
{
    while (text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    return text;
}

static inline int
order_bpchar(const struct slice *a, const struct slice *b)
{
    return waiter_pass(a->size + b->size) ? 0 : slice_compare(unpadded(*a), unpadded(*b));
}

/* 0 when equal. The common length tells most texts apart, without a look at their padding. */
static inline int
differ_bpchar(const struct slice *a, const struct slice *b)
{
    const struct slice *longer = a->size > b->size ? a : b;
    const size_t common = MIN(a->size, b->size);
    return bytes_differ(a->data, b->data, common) ||
           (longer->size > common &&
            (waiter_pass(longer->size) ||
             unpadded(slice_make(longer->data + common, longer->size - common)).size > 0));
}

static inline int
order_numeric(const struct slice *a, const struct slice *b)
{
    return numeric_compare_bytes(*a, *b);
}

static inline int
order_interval(const struct interval *a, const struct interval *b)
{
    __int128 x = interval_span(a), y = interval_span(b);
    return (x > y) - (x < y);
}

COMPARE_ORDERED(bytes, struct slice, order_bytes)
COMPARE_ROWS(compare_eq_bytes, struct slice, differ_bytes, == 0)
COMPARE_ROWS(compare_ne_bytes, struct slice, differ_bytes, != 0)
COMPARE_ORDERED(bpchar, struct slice, order_bpchar)
COMPARE_ROWS(compare_eq_bpchar, struct slice, differ_bpchar, == 0)
COMPARE_ROWS(compare_ne_bpchar, struct slice, differ_bpchar, != 0)
COMPARE_ORDERED(numeric, struct slice, order_numeric)
COMPARE_ROWS(compare_eq_numeric, struct slice, order_numeric, == 0)
COMPARE_ROWS(compare_ne_numeric, struct slice, order_numeric, != 0)
COMPARE_ORDERED(interval, struct interval, order_interval)
COMPARE_ROWS(compare_eq_interval, struct interval, order_interval, == 0)
COMPARE_ROWS(compare_ne_interval, struct interval, order_interval, != 0)

/* ---- types that compare themselves ---- */

#define COMPARE_ANY(name, TEST)                                                                \
    DEFINE_ROWS_OF(name, 2)                                                                    \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->b = value_compare(types[0], &v[0], &v[1]) TEST;                                   \
        return STATUS_OK;                                                                      \
    }
COMPARE_ANY(any_eq, == 0)
COMPARE_ANY(any_ne, != 0)
COMPARE_ANY(any_lt, < 0)
COMPARE_ANY(any_le, <= 0)
COMPARE_ANY(any_gt, > 0)
COMPARE_ANY(any_ge, >= 0)
