/* unicode.c: see unicode.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/unicode.h"
#include "base/macros.h"

#include <stddef.h>

/* The code points from `first` to `last`, at a step of 1 or 2. */
struct run {
    uint32_t first, last, step;
    int32_t distance;
};

#include "base/unicode.def"

static const struct run *
find_run(const struct run *runs, size_t count, uint32_t code)
{
    size_t low = 0, high = count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (runs[middle].last < code) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool is_inside = low < count && runs[low].first <= code &&
                     ((code - runs[low].first) & (runs[low].step - 1)) == 0;
    return is_inside ? &runs[low] : NULL;
}
#define FIND_RUN(runs, code) find_run(runs, ARRAY_SIZE(runs), code)

static bool
is_digit(uint32_t code)
{
    return code - '0' < 10;
}

static bool
is_alpha(uint32_t code)
{
    return code < 0x80 ? (code | 0x20) - 'a' < 26 : FIND_RUN(alpha_runs, code) != NULL;
}

bool
unicode_is(enum unicode_class class, uint32_t code)
{
    switch (class) {
    case UNICODE_ALNUM:
        return is_digit(code) || is_alpha(code);
    case UNICODE_ALPHA:
        return is_alpha(code);
    case UNICODE_ASCII:
        return code < 0x80;
    case UNICODE_BLANK:
        return code == ' ' || code == '\t';
    case UNICODE_CNTRL:
        return code < 0x20 || (code >= 0x7f && code < 0xa0);
    case UNICODE_DIGIT:
        return is_digit(code);
    case UNICODE_GRAPH:
        return FIND_RUN(print_runs, code) != NULL && FIND_RUN(space_runs, code) == NULL;
    case UNICODE_LOWER:
        return FIND_RUN(lower_runs, code) != NULL;
    case UNICODE_PRINT:
        return FIND_RUN(print_runs, code) != NULL;
    case UNICODE_PUNCT:
        return FIND_RUN(punct_runs, code) != NULL;
    case UNICODE_SPACE:
        return FIND_RUN(space_runs, code) != NULL;
    case UNICODE_UPPER:
        return FIND_RUN(upper_runs, code) != NULL;
    case UNICODE_WORD:
        return code == '_' || is_digit(code) || is_alpha(code);
    case UNICODE_XDIGIT:
        return is_digit(code) || (code | 0x20) - 'a' < 6;
    case UNICODE_CLASS_COUNT:
        break;
    }
    return false;
}

static uint32_t
other_case(const struct run *run, uint32_t code)
{
    return run == NULL ? code : code + (uint32_t)run->distance;
}

uint32_t
unicode_lower(uint32_t code)
{
    return code < 0x80 ? (code - 'A' < 26 ? code | 0x20 : code)
                       : other_case(FIND_RUN(to_lower, code), code);
}

uint32_t
unicode_upper(uint32_t code)
{
    return code < 0x80 ? (code - 'a' < 26 ? code ^ 0x20 : code)
                       : other_case(FIND_RUN(to_upper, code), code);
}

void
unicode_each_other_case(uint32_t first, uint32_t last, void (*each)(void *arg, uint32_t code),
                        void *arg)
{
    for (size_t i = 0; i < ARRAY_SIZE(to_lower) + ARRAY_SIZE(to_upper); i++) {
        const struct run *run =
            i < ARRAY_SIZE(to_lower) ? &to_lower[i] : &to_upper[i - ARRAY_SIZE(to_lower)];
        bool stays_inside =
            other_case(run, run->first) >= first && other_case(run, run->last) <= last;
        if (run->last < first || stays_inside) {
            continue;
        }
        for (uint32_t code = run->first; code <= MIN(run->last, last); code += run->step) {
            uint32_t other = other_case(run, code);
            if (code >= first && (other < first || other > last)) {
                each(arg, other);
            }
        }
    }
}

uint32_t
utf8_decode(const uint8_t *at)
{
    uint8_t c = at[0];
    if (c < 0x80) {
        return c;
    }
    if (c < 0xe0) {
        return (uint32_t)(c & 0x1f) << 6 | (at[1] & 0x3f);
    }
    if (c < 0xf0) {
        return (uint32_t)(c & 0x0f) << 12 | (uint32_t)(at[1] & 0x3f) << 6 | (at[2] & 0x3f);
    }
    return (uint32_t)(c & 0x07) << 18 | (uint32_t)(at[1] & 0x3f) << 12 |
           (uint32_t)(at[2] & 0x3f) << 6 | (at[3] & 0x3f);
}

size_t
utf8_encode(uint32_t code, uint8_t *at)
{
    if (code < 0x80) {
        at[0] = (uint8_t)code;
        return 1;
    }
    if (code < 0x800) {
        at[0] = (uint8_t)(0xc0 | code >> 6);
        at[1] = (uint8_t)(0x80 | (code & 0x3f));
        return 2;
    }
    if (code < 0x10000) {
        at[0] = (uint8_t)(0xe0 | code >> 12);
        at[1] = (uint8_t)(0x80 | (code >> 6 & 0x3f));
        at[2] = (uint8_t)(0x80 | (code & 0x3f));
        return 3;
    }
    at[0] = (uint8_t)(0xf0 | code >> 18);
    at[1] = (uint8_t)(0x80 | (code >> 12 & 0x3f));
    at[2] = (uint8_t)(0x80 | (code >> 6 & 0x3f));
    at[3] = (uint8_t)(0x80 | (code & 0x3f));
    return 4;
}

void
unicode_append_lower(struct slice text, bool ascii_only, struct buf *out)
{
    for (size_t at = 0; at < text.size && utf8_size(text.data[at]) <= text.size - at;
         at += utf8_size(text.data[at])) {
        uint8_t *end = buf_reserve(out, 4);
        out->size +=
            utf8_encode(unicode_lower_of(utf8_decode(text.data + at), ascii_only), end);
    }
}
