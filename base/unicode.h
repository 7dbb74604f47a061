/* unicode.h: classes and cases of characters, as PostgreSQL has them in the locale C.UTF-8.
 *
 * Promises: the answers come from RustyDB's own tables. They are the same on every system, so
 *           indexes may hold them.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

enum unicode_class {
    UNICODE_ALNUM,
    UNICODE_ALPHA,
    UNICODE_ASCII,
    UNICODE_BLANK,
    UNICODE_CNTRL,
    UNICODE_DIGIT,
    UNICODE_GRAPH,
    UNICODE_LOWER,
    UNICODE_PRINT,
    UNICODE_PUNCT,
    UNICODE_SPACE,
    UNICODE_UPPER,
    UNICODE_WORD, /* UNICODE_ALNUM and the underscore */
    UNICODE_XDIGIT,
    UNICODE_CLASS_COUNT,
};

bool unicode_is(enum unicode_class class, uint32_t code);
uint32_t unicode_lower(uint32_t code);
uint32_t unicode_upper(uint32_t code);
/* Calls `each` for the other cases of the characters in a range, if they lie outside it. */
void unicode_each_other_case(uint32_t first, uint32_t last,
                             void (*each)(void *arg, uint32_t code), void *arg);

/* Bytes of the character that starts with `first`; a byte that starts none stands alone. */
static inline size_t
utf8_size(uint8_t first)
{
    return first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf8 ? 4 : 1;
}
/* The code point at `at` (a whole valid character). */
uint32_t utf8_decode(const uint8_t *at);
/* Writes up to 4 bytes and answers how many. */
size_t utf8_encode(uint32_t code, uint8_t *at);
/* Appends a valid UTF-8 text in lower case. */
void unicode_append_lower(struct slice text, bool ascii_only, struct buf *out);
/* With `ascii_only`, other characters have no case, as in the locale "C". */
static inline uint32_t
unicode_lower_of(uint32_t code, bool ascii_only)
{
    return ascii_only && code >= 0x80 ? code : unicode_lower(code);
}
