/* regex_words.c: see regex_words.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pg_trgm/regex_words.h"
#include "base/unicode.h"

#include <string.h>

#define NOT_UNDERSTOOD SIZE_MAX

static bool
is_one_of(struct slice regex, size_t at, const char *signs)
{
    return at < regex.size && regex.data[at] != 0 && strchr(signs, regex.data[at]) != NULL;
}

static size_t
skip_bracket(struct slice regex, size_t at)
{
    at += is_one_of(regex, at + 1, "^") ? 2 : 1;
    at += is_one_of(regex, at, "]");
    while (at < regex.size && !is_one_of(regex, at, "[]\\")) {
        at++;
    }
    return is_one_of(regex, at, "]") ? at + 1 : NOT_UNDERSTOOD;
}

/* The place behind the element of the syntax that begins at `at`. */
static size_t
skip_element(struct slice regex, size_t at)
{
    switch (regex.data[at]) {
    case '[':
        return skip_bracket(regex, at);
    case '\\':
        return is_one_of(regex, at + 1, "dDsSwWmMyYAZ.\\/-+*?()[]{}^$ ") ? at + 2
                                                                         : NOT_UNDERSTOOD;
    case '(': /* options and comments change what the rest means */
        return !is_one_of(regex, at + 1, "?")  ? at + 1
               : is_one_of(regex, at + 2, ":") ? at + 3
                                               : NOT_UNDERSTOOD;
    case '{':
        do {
            at++;
        } while (is_one_of(regex, at, "0123456789,"));
        return at;
    default:
        return at + utf8_size(regex.data[at]);
    }
}

/* Such a character has the same trigrams as all that it matches when case is ignored. */
static bool
is_word_character(uint32_t code)
{
    return unicode_is(UNICODE_ALNUM, code) &&
           unicode_lower(unicode_upper(code)) == unicode_lower(code);
}

void
regex_as_like(struct slice regex, struct buf *out)
{
    const bool is_plain = !is_one_of(regex, 0, "*") && /* as in the prefix ***= */
                          (regex.size == 0 || memchr(regex.data, '|', regex.size) == NULL);
    int depth = 0;
    buf_u8(out, '%');
    for (size_t at = 0, next; is_plain && at < regex.size; at = next) {
        next = skip_element(regex, at);
        depth += is_one_of(regex, at, "(") - is_one_of(regex, at, ")");
        /* A quantifier may also follow behind a comment. */
        if (depth == 0 && is_word_character(utf8_decode(regex.data + at)) &&
            !is_one_of(regex, next, "*?{(")) {
            buf_append(out, regex.data + at, next - at);
        } else {
            buf_u8(out, '%');
        }
    }
    buf_u8(out, '%');
}
