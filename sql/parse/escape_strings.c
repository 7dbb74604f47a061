/* escape_strings.c: see escape_strings.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/escape_strings.h"
#include "base/arena.h"
#include "base/codec.h"
#include "base/errors.h"
#include "sql/parse/parse_limits.h"

#include <string.h>
#include <strings.h>

/* Takes a literal with escapes from the start of a text, with the parts that continue it.
 * Returns its first backslash, or NULL. */
static const uint8_t *
take_literal(struct slice *text_io)
{
    const uint8_t *at = text_io->data, *end = at + text_io->size, *first = NULL;
    for (struct slice next = *text_io; next.size > 0 && next.data[0] == '\'';) {
        for (at = next.data + 1; at < end && *at != '\''; at++) {
            if (*at == '\\' && at + 1 < end) {
                first = first == NULL ? at : first;
                at++;
            }
        }
        at += at < end;
        next = *text_io = slice_make(at, (size_t)(end - at));
        if (at == end || *at != '\'') { /* else the quote was doubled */
            struct slice rest = next;
            next = parse_next_token(&rest);
        }
    }
    return first;
}

/* Is `token` that prefix, with a literal right behind it? */
static bool
is_prefix(struct slice token, struct slice rest, const char *letters)
{
    return token.size == 1 && strchr(letters, token.data[0]) != NULL && rest.size > 0 &&
           rest.data[0] == '\'';
}

static bool
is_unicode_prefix(struct slice token, struct slice rest)
{
    return token.size == 1 && rest.size >= 2 &&
           strncasecmp((const char *)token.data, "u&'", 3) == 0;
}

static void
warn(const struct escape_warner *warner, const uint8_t *backslash, int position)
{
    struct diag warning = {0};
    const char escaped = (char)backslash[1];
    diag_fail(&warning, STATUS_INVALID, SQLSTATE_NONSTANDARD_USE_OF_ESCAPE_CHARACTER,
              "nonstandard use of %s in a string literal",
              escaped == '\''   ? "\\'"
              : escaped == '\\' ? "\\\\"
                                : "escape");
    diag_hint(
        &warning, "%s",
        escaped == '\''
            ? "Use '' to write quotes in strings, or use the escape string syntax (E'...')."
        : escaped == '\\' ? "Use the escape string syntax for backslashes, e.g., E'\\\\'."
                          : "Use the escape string syntax for escapes, e.g., E'\\r\\n'.");
    diag_position(&warning, position);
    warner->warn(warner->arg, &warning);
}

void
parse_mark_escape_strings(struct slice text, const struct escape_warner *warner,
                          struct buf *text_out)
{
    const uint8_t *copied = text.data, *end = text.data + text.size;
    int position = 1;
    for (struct slice token; (token = parse_next_token(&text)).size > 0;) {
        const bool is_national = is_prefix(token, text, "nN");
        if (is_unicode_prefix(token, text)) {
            (void)parse_next_token(&text);
            (void)parse_next_token(&text); /* it stays, and is refused later */
        } else if (is_prefix(token, text, "bBxX")) {
            (void)parse_next_token(&text); /* a bit string has no escapes */
        }
        if (token.data[0] != '\'' && !is_national) {
            continue;
        }
        text = is_national ? text : slice_make(token.data, (size_t)(end - token.data));
        const uint8_t *quote = text.data, *backslash = take_literal(&text);
        if (backslash == NULL) {
            continue;
        }
        buf_append(text_out, copied, (size_t)(quote - copied));
        for (; copied < quote; copied++) {
            position += (*copied & 0xc0) != 0x80;
        }
        const bool stands_apart = position == 1 || strchr(" \n(,", quote[-1]) != NULL;
        buf_append_text(text_out, is_national ? "CHAR E" : stands_apart ? "E" : " E");
        if (warner != NULL) {
            warn(warner, backslash, position);
        }
    }
    buf_append(text_out, copied, (size_t)(end - copied));
}

const char *
parse_marked_text(const char *text, struct arena *arena)
{
    struct buf marked = BUF_EMPTY;
    parse_mark_escape_strings(slice_from_text(text), NULL, &marked);
    text = arena_strndup(arena, marked.data, marked.size);
    buf_deinit(&marked);
    return text;
}

bool
parse_escapes_quote(struct slice text)
{
    for (struct slice token; (token = parse_next_token(&text)).size > 0;) {
        if (token.size < 2 || strncasecmp((const char *)token.data, "e'", 2) != 0) {
            continue;
        }
        for (size_t at = 2; at + 1 < token.size; at++) {
            if (token.data[at] == '\\' && token.data[++at] == '\'') {
                return true;
            }
        }
    }
    return false;
}

bool
parse_has_unicode_string(struct slice text)
{
    for (struct slice token; (token = parse_next_token(&text)).size > 0;) {
        if (is_unicode_prefix(token, text)) {
            return true;
        }
    }
    return false;
}
