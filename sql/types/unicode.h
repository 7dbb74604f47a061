/* unicode.h: classes and cases of characters, as PostgreSQL has them in the locale C.UTF-8.
 *
 * Promises: the answers come from RustyDB's own tables. They are the same on every system, so
 *           indexes may hold them.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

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
