/* numeric_short.c: see numeric_short.h. docs/format/tuple.md has the stored bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/numeric_short.h"
#include "base/codec.h"

#define DIGITS_AT 7
#define WORD_DIGITS 4 /* of base 10000, in an operand */
#define WORD_END UINT64_C(10000000000000000)
#define REACH_MAX 1000 /* of weights and scales, so that no result meets the format's limits */

/* magnitude * 10000 ^ exponent */
struct short_numeric {
    uint64_t magnitude;
    int exponent, count, scale;
    bool is_negative;
};

static inline bool
read_short(struct slice bytes, struct short_numeric *out)
{
    const int weight = (int16_t)get_u16(bytes.data + 3);
    *out = (struct short_numeric){.scale = get_u16(bytes.data + 1),
                                  .count = get_u16(bytes.data + 5),
                                  .is_negative = bytes.data[0] == NUMERIC_MINUS};
    if (bytes.data[0] >= NUMERIC_NAN || out->count > WORD_DIGITS || out->scale > REACH_MAX ||
        weight > REACH_MAX || weight < -REACH_MAX) {
        return false;
    }
    out->exponent = weight - out->count + 1;
    for (size_t i = 0; i < (size_t)out->count; i++) {
        out->magnitude =
            out->magnitude * NUMERIC_BASE + get_u16(bytes.data + DIGITS_AT + 2 * i);
    }
    return true;
}

/* Writes (high * WORD_END + n.magnitude) * 10000 ^ n.exponent. */
static inline size_t
write_short(struct short_numeric n, uint64_t high, uint8_t *out)
{
    uint16_t digits[2 * WORD_DIGITS]; /* the lowest first */
    int count = 0, lowest = 0;
    for (; n.magnitude != 0 || (high != 0 && count < WORD_DIGITS);
         n.magnitude /= NUMERIC_BASE) {
        digits[count++] = (uint16_t)(n.magnitude % NUMERIC_BASE);
    }
    for (; high != 0; high /= NUMERIC_BASE) {
        digits[count++] = (uint16_t)(high % NUMERIC_BASE);
    }
    while (lowest < count && digits[lowest] == 0) {
        lowest++;
    }
    out[0] = n.is_negative && count > 0 ? NUMERIC_MINUS : NUMERIC_PLUS;
    put_u16(out + 1, (uint16_t)n.scale);
    put_u16(out + 3, (uint16_t)(count > 0 ? n.exponent + count - 1 : 0));
    put_u16(out + 5, (uint16_t)(count - lowest));
    size_t size = DIGITS_AT;
    for (; count > lowest; size += 2) {
        put_u16(out + size, digits[--count]);
    }
    return size;
}

/* Gives `n` that lower exponent. False: it would have too many digits. */
static inline bool
align(struct short_numeric *n, int exponent)
{
    if (n->count > 0 && n->count + n->exponent - exponent > WORD_DIGITS) {
        return false;
    }
    for (; n->count > 0 && n->exponent > exponent; n->exponent--) {
        n->magnitude *= NUMERIC_BASE;
    }
    return true;
}

static inline size_t
add(struct slice a, struct slice b, bool negates_b, uint8_t *out)
{
    struct short_numeric x, y;
    if (!read_short(a, &x) || !read_short(b, &y)) {
        return 0;
    }
    const int exponent = MIN(x.exponent, y.exponent);
    if (!align(&x, exponent) || !align(&y, exponent)) {
        return 0;
    }
    const int64_t sum =
        (x.is_negative ? -(int64_t)x.magnitude : (int64_t)x.magnitude) +
        (y.is_negative != negates_b ? -(int64_t)y.magnitude : (int64_t)y.magnitude);
    return write_short((struct short_numeric){.magnitude = (uint64_t)(sum < 0 ? -sum : sum),
                                              .exponent = exponent,
                                              .scale = MAX(x.scale, y.scale),
                                              .is_negative = sum < 0},
                       0, out);
}

size_t
numeric_short_add(struct slice a, struct slice b, uint8_t *out)
{
    return add(a, b, false, out);
}

size_t
numeric_short_subtract(struct slice a, struct slice b, uint8_t *out)
{
    return add(a, b, true, out);
}

size_t
numeric_short_multiply(struct slice a, struct slice b, uint8_t *out)
{
    struct short_numeric x, y;
    if (!read_short(a, &x) || !read_short(b, &y)) {
        return 0;
    }
    const unsigned __int128 product = (unsigned __int128)x.magnitude * y.magnitude;
    const uint64_t high = product >> 64 == 0 ? 0 : (uint64_t)(product / WORD_END);
    return write_short((struct short_numeric){.magnitude = (uint64_t)product - high * WORD_END,
                                              .exponent = x.exponent + y.exponent,
                                              .scale = x.scale + y.scale,
                                              .is_negative = x.is_negative != y.is_negative},
                       high, out);
}
