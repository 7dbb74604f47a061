/* like.c: LIKE and ILIKE. % is any run of characters, _ one character, \ quotes the next one.
 *
 * The matcher keeps one point to come back to, that of the last %: an earlier % never has to be
 * tried again, for what follows it matched already (as in globs). So it needs no recursion and
 * its work is at most text times pattern.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/func/text/text_func.h"
#include "sql/types/utf8.h"

/* What a pattern without _ and \ comes down to. */
enum shape {
    SHAPE_GENERAL,
    SHAPE_EXACT,
    SHAPE_PREFIX,
    SHAPE_SUFFIX,
    SHAPE_CONTAINS,
    SHAPE_WORDS
};

/* What _ stands for, and where the pattern behind a % may go on. */
enum unit {
    UNIT_CHARACTER,
    UNIT_BYTE,
    UNIT_OF_FIRST_RELEASE /* 0.6.0 has read a bytea as UTF-8, and its index keys still do */
};

struct like_pattern {
    enum shape shape;
    enum unit unit;
    struct slice text; /* of the shape: without its % */
};

static struct like_pattern
shape_of(struct slice p, enum unit unit)
{
    bool front = p.size > 0 && p.data[0] == '%';
    bool back = p.size > (front ? 1U : 0U) && p.data[p.size - 1] == '%';
    struct slice inner =
        slice_make(p.data + front, p.size - (front ? 1U : 0U) - (back ? 1U : 0U));
    bool has_gaps = false;
    for (size_t i = 0; i < inner.size; i++) {
        has_gaps |= inner.data[i] == '%';
        if ((has_gaps && !(front && back && unit != UNIT_OF_FIRST_RELEASE)) ||
            inner.data[i] == '_' || inner.data[i] == '\\') {
            return (struct like_pattern){.shape = SHAPE_GENERAL, .unit = unit, .text = p};
        }
    }
    enum shape shape = has_gaps        ? SHAPE_WORDS
                       : front && back ? SHAPE_CONTAINS
                       : front         ? SHAPE_SUFFIX
                       : back          ? SHAPE_PREFIX
                                       : SHAPE_EXACT;
    return (struct like_pattern){.shape = shape, .unit = unit, .text = inner};
}

static enum status
bad_escape(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_ESCAPE_SEQUENCE,
                     "LIKE pattern must not end with escape character");
}

/* The first place from `from` on where the pattern behind a % may match, by its first byte.
 * In UTF-8 the first byte of a character is found only where a character begins. */
static size_t
next_start(struct slice text, size_t from, uint8_t first)
{
    if (first == '_' || first == '%' || first == '\\' || from >= text.size) {
        return from;
    }
    const uint8_t *found = memchr(text.data + from, first, text.size - from);
    return found != NULL ? (size_t)(found - text.data) : text.size;
}

static size_t
unit_size(enum unit unit, uint8_t first)
{
    return unit == UNIT_BYTE ? 1 : utf8_size(first);
}

/* One step of the pattern against one of the text: bytes compare alone, _ takes a character. */
static enum status
match_general(struct func_call *call, struct slice text, const struct like_pattern *like,
              bool *out)
{
    const struct slice pattern = like->text;
    size_t t = 0, p = 0, back_t = 0, back_p = SIZE_MAX;
    *out = false;
    while (t < text.size || p < pattern.size) {
        if (p < pattern.size && pattern.data[p] == '%') {
            back_p = ++p;
            back_t = t;
            if (p == pattern.size) {
                *out = true;
                return STATUS_OK;
            }
            continue;
        }
        bool quoted = p < pattern.size && pattern.data[p] == '\\';
        if (quoted && p + 1 == pattern.size) {
            if (t < text.size) {
                return bad_escape(call);
            }
            return STATUS_OK;
        }
        if (t < text.size && p < pattern.size) {
            if (!quoted && pattern.data[p] == '_') {
                t += unit_size(like->unit, text.data[t]);
                p++;
                continue;
            }
            if (pattern.data[p + quoted] == text.data[t]) {
                t++;
                p += 1U + quoted;
                continue;
            }
        }
        if (back_p == SIZE_MAX || back_t >= text.size || waiter_work(t - back_t + 1)) {
            return STATUS_OK;
        }
        back_t += unit_size(like->unit, text.data[back_t]);
        if (like->unit != UNIT_OF_FIRST_RELEASE) {
            back_t = next_start(text, back_t, pattern.data[back_p]);
        }
        t = back_t;
        p = back_p;
    }
    *out = true;
    return STATUS_OK;
}

/* Does the text have the words, which % separates, in their order? */
static bool
has_words(struct slice text, struct slice words)
{
    for (;;) {
        const uint8_t *gap = memchr(words.data, '%', words.size);
        const struct slice word = {words.data,
                                   gap == NULL ? words.size : (size_t)(gap - words.data)};
        const uint8_t *found = word.size == 0 ? text.data : func__find(text, word);
        if (word.size > 0 && found == NULL) {
            return false;
        }
        if (gap == NULL) {
            return true;
        }
        if (word.size > 0) {
            text = slice_make(found + word.size,
                              text.size - (size_t)(found - text.data) - word.size);
        }
        words = slice_make(gap + 1, words.size - word.size - 1);
    }
}

static enum status
match(struct func_call *call, struct slice text, const struct like_pattern *like, bool *out)
{
    size_t size = like->text.size;
    switch (like->shape) {
    case SHAPE_EXACT:
        *out = slice_equal(text, like->text);
        return STATUS_OK;
    case SHAPE_PREFIX:
        *out = text.size >= size && memcmp(text.data, like->text.data, size) == 0;
        return STATUS_OK;
    case SHAPE_SUFFIX:
        *out = text.size >= size &&
               memcmp(text.data + text.size - size, like->text.data, size) == 0;
        return STATUS_OK;
    case SHAPE_CONTAINS:
        *out = size == 0 || func__find(text, like->text) != NULL;
        return STATUS_OK;
    case SHAPE_WORDS:
        *out = has_words(text, like->text);
        return STATUS_OK;
    case SHAPE_GENERAL:
        break;
    }
    return match_general(call, text, like, out);
}

static enum status
run_like(FUNC_PARAMETERS, enum unit unit, bool wanted)
{
    uint8_t *r = result->data;
    struct like_pattern like = {0};
    if (args[1].is_constant && !vector_is_null(&args[1], 0)) {
        like = shape_of(VECTOR_AT(&args[1], struct slice, 0), unit);
    }
    EACH_ROW(i)
    {
        bool matches = false;
        if (!args[1].is_constant) {
            like = shape_of(VECTOR_AT(&args[1], struct slice, i), unit);
        }
        TRY(match(call, VECTOR_AT(&args[0], struct slice, i), &like, &matches));
        TRY(func__row_done(call, 1));
        r[i] = matches == wanted;
    }
    return STATUS_OK;
}
enum status
text_like(FUNC_PARAMETERS)
{
    return run_like(call, args, count, result, UNIT_CHARACTER, true);
}
enum status
text_not_like(FUNC_PARAMETERS)
{
    return run_like(call, args, count, result, UNIT_CHARACTER, false);
}

static enum unit
unit_of_bytea(const struct func_call *call)
{
    return func_follows_release(call, RELEASE_NUMBER(0, 6, 1)) ? UNIT_BYTE
                                                               : UNIT_OF_FIRST_RELEASE;
}
enum status
bytea_like(FUNC_PARAMETERS)
{
    return run_like(call, args, count, result, unit_of_bytea(call), true);
}
enum status
bytea_not_like(FUNC_PARAMETERS)
{
    return run_like(call, args, count, result, unit_of_bytea(call), false);
}

/* ---- without regard to case: both sides in lower case first ---- */

static struct slice
lower(struct func_call *call, struct slice text)
{
    uint8_t *bytes = arena_alloc(call->arena, text.size * 2 + 4);
    size_t size = 0;
    for (size_t at = 0; at < text.size; at += utf8_size(text.data[at])) {
        uint8_t c = text.data[at];
        if (c < 0x80) {
            bytes[size++] = (uint8_t)(c - 'A') < 26 ? c | 0x20 : c;
        } else {
            if (waiter_work(WIDE_STEPS)) {
                break;
            }
            uint32_t code = utf8_decode(text.data + at);
            size += utf8_encode(func_knows_ascii_only(call) ? code : unicode_lower(code),
                                bytes + size);
        }
    }
    return slice_make(bytes, size);
}

static enum status
run_ilike(FUNC_PARAMETERS, bool wanted)
{
    uint8_t *r = result->data;
    EACH_ROW(i)
    {
        struct arena_mark mark = arena_mark(call->arena);
        TRY(func__check_room(call, call->arena,
                             2 * (VECTOR_AT(&args[0], struct slice, i).size +
                                  VECTOR_AT(&args[1], struct slice, i).size)));
        struct slice text = lower(call, VECTOR_AT(&args[0], struct slice, i));
        struct like_pattern like =
            shape_of(lower(call, VECTOR_AT(&args[1], struct slice, i)), UNIT_CHARACTER);
        bool matches = false;
        TRY(match(call, text, &like, &matches));
        r[i] = matches == wanted;
        arena_rewind(call->arena, mark);
        TRY(func__row_done(call, 1));
    }
    return STATUS_OK;
}
enum status
text_ilike(FUNC_PARAMETERS)
{
    return run_ilike(call, args, count, result, true);
}
enum status
text_not_ilike(FUNC_PARAMETERS)
{
    return run_ilike(call, args, count, result, false);
}

/* LIKE .. ESCAPE: the pattern with the escape character turned into a backslash. */
DEFINE_ROWS(like_escape, 2)
{
    struct slice pattern = v[0].bytes, escape = v[1].bytes;
    bool is_binary = call->result_type == TYPE_BYTEA; /* then each byte is a character */
    TRY(func__check_escape(call, is_binary ? slice_make("..", MIN(escape.size, 2U)) : escape));
    if (escape.size == 1 && escape.data[0] == '\\') {
        out->bytes = pattern;
        return STATUS_OK;
    }
    uint8_t *bytes = arena_alloc(call->arena, pattern.size * 2 + 1);
    size_t size = 0;
    bool after_escape = false;
    for (size_t at = 0; at < pattern.size;) {
        size_t width = is_binary ? 1 : utf8_size(pattern.data[at]);
        struct slice c = slice_make(pattern.data + at, width);
        if (escape.size > 0 && slice_equal(c, escape) && !after_escape) {
            bytes[size++] = '\\';
            after_escape = true;
        } else {
            if (c.data[0] == '\\' && !after_escape) {
                bytes[size++] = '\\'; /* an ordinary character here */
            }
            memcpy(bytes + size, c.data, width);
            size += width;
            after_escape = false;
        }
        at += width;
    }
    out->bytes = slice_make(bytes, size);
    return STATUS_OK;
}

enum status
func__check_escape(struct func_call *call, struct slice escape)
{
    if (escape.size > 0 && utf8_size(escape.data[0]) != escape.size) {
        (void)diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_ESCAPE_SEQUENCE,
                        "invalid escape string");
        diag_hint(call->diag, "Escape string must be empty or one character.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}
