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

#define DIGIT_BITS 16U
#define HALF_END UINT64_C(100000000) /* of two digits */

static const uint64_t powers[WORD_DIGITS + 1] = {1, 10000, HALF_END, 1000000000000, WORD_END};

/* The numbers of digits vary at random from row to row, so a loop over them would mispredict.
 * Here all digits are handled as one word, in which the last digit has the highest bits. */
static inline uint64_t
read_magnitude(struct slice bytes, unsigned count)
{
    static const uint8_t zeros[sizeof(uint64_t)];
    static const uint64_t masks[WORD_DIGITS + 1] = {0, UINT64_MAX << 48, UINT64_MAX << 32,
                                                    UINT64_MAX << 16, UINT64_MAX};
    const uint8_t *const ends[2] = {zeros + sizeof(zeros),
                                    bytes.data + DIGITS_AT + 2 * (size_t)count};
    const uint64_t word = get_u64(ends[count > 0] - sizeof(word)) & masks[count];
    const uint64_t lanes = UINT64_C(0x0000ffff0000ffff);
    const uint64_t halves = (word & lanes) * NUMERIC_BASE + (word >> DIGIT_BITS & lanes);
    return (halves & UINT32_MAX) * HALF_END + (halves >> 32);
}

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
    out->magnitude = read_magnitude(bytes, (unsigned)out->count);
    return true;
}

static inline void
write_header(const struct short_numeric *n, int weight, unsigned count, uint8_t *out)
{
    out[0] = n->is_negative && count > 0 ? NUMERIC_MINUS : NUMERIC_PLUS;
    put_u16(out + 1, (uint16_t)n->scale);
    put_u16(out + 3, (uint16_t)(count > 0 ? weight : 0));
    put_u16(out + 5, (uint16_t)count);
}

/* Of a magnitude below WORD_END. */
static inline size_t
write_word(struct short_numeric n, uint8_t *out)
{
    const uint32_t high = (uint32_t)(n.magnitude / HALF_END),
                   low = (uint32_t)(n.magnitude % HALF_END);
    const uint64_t word = high / NUMERIC_BASE | (high % NUMERIC_BASE) << DIGIT_BITS |
                          (uint64_t)(low / NUMERIC_BASE | (low % NUMERIC_BASE) << DIGIT_BITS)
                              << 32;
    const unsigned leading = (unsigned)__builtin_ctzll(word | UINT64_C(1) << 63) / DIGIT_BITS;
    const unsigned trailing = (unsigned)__builtin_clzll(word | 1) / DIGIT_BITS;
    const unsigned count = word == 0 ? 0 : WORD_DIGITS - leading - trailing;
    write_header(&n, n.exponent + WORD_DIGITS - 1 - (int)leading, count, out);
    put_u64(out + DIGITS_AT, word >> leading * DIGIT_BITS);
    return DIGITS_AT + 2 * (size_t)count;
}

/* Writes (high * WORD_END + n.magnitude) * 10000 ^ n.exponent. */
static inline size_t
write_short(struct short_numeric n, uint64_t high, uint8_t *out)
{
    if (LIKELY(high == 0 && n.magnitude < WORD_END)) {
        return write_word(n, out);
    }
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
    write_header(&n, n.exponent + count - 1, (unsigned)(count - lowest), out);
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
    const int steps = (n->exponent - exponent) * (n->count > 0);
    if (n->count + steps > WORD_DIGITS) {
        return false;
    }
    n->magnitude *= powers[steps];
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

bool
numeric_short_scale(struct slice bytes, int fraction_digits, __int128 *out)
{
    struct short_numeric n;
    if (!read_short(bytes, &n)) {
        return false;
    }
    const unsigned steps = (unsigned)((n.exponent + fraction_digits) * (n.count > 0));
    if (steps > WORD_DIGITS) {
        return false;
    }
    *out = (__int128)(n.is_negative ? -(int64_t)n.magnitude : (int64_t)n.magnitude) *
           (int64_t)powers[steps];
    return true;
}
