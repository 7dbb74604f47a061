/* forms.c: ltree, lquery and ltxtquery as text, and in the binary form of the wire.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "base/wait.h"
#include "sql/extensions/formula.h"
#include "sql/extensions/ltree/labels.h"

#define LABEL_CHARACTERS_MAX 255
#define WORD_BYTES_MAX 255 /* of an ltxtquery */
#define BINARY_VERSION 1

struct scanner {
    struct slice rest;
    int position; /* of the next character, from 1 */
    const char *type;
    struct diag *diag;
};

/* 0 at the end. */
static uint32_t
peek(const struct scanner *s)
{
    return s->rest.size > 0 ? utf8_decode(s->rest.data) : 0;
}

static void
advance(struct scanner *s)
{
    size_t size = utf8_size(s->rest.data[0]);
    s->rest = slice_make(s->rest.data + size, s->rest.size - size);
    s->position++;
}

static bool
skip(struct scanner *s, uint8_t c)
{
    bool is_there = peek(s) == c;
    if (is_there) {
        advance(s);
    }
    return is_there;
}

static enum status
refuse_at(const struct scanner *s, int position)
{
    return diag_fail(s->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "%s syntax error at character %d", s->type, position);
}

static enum status
refuse(const struct scanner *s)
{
    if (s->rest.size > 0) {
        return refuse_at(s, s->position);
    }
    diag_fail(s->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s syntax error", s->type);
    diag_detail(s->diag, "Unexpected end of input.");
    return STATUS_INVALID;
}

enum status
labels_check_count(const char *what, int32_t count, struct diag *diag)
{
    return count <= LEVELS_MAX ? STATUS_OK
                               : diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                                           "number of %s (%d) exceeds the maximum allowed (%d)",
                                           what, count, LEVELS_MAX);
}

/* ---- labels ---- */

struct label {
    struct slice text;
    int characters, end;
    unsigned modifiers;
};

static struct label
take_label(struct scanner *s, bool takes_modifiers)
{
    const struct scanner before = *s;
    while (unicode_is(UNICODE_WORD, peek(s))) {
        advance(s);
    }
    struct label label = {slice_make(before.rest.data, before.rest.size - s->rest.size),
                          s->position - before.position, s->position, 0};
    while (takes_modifiers && s->rest.size > 0 && labels_modifier(s->rest.data[0]) != 0) {
        label.modifiers |= labels_modifier(s->rest.data[0]);
        advance(s);
    }
    return label;
}

static void
append_label(struct label label, struct buf *out)
{
    buf_append(out, label.text.data, label.text.size);
    for (const char *sign = MODIFIER_SIGNS; *sign != 0; sign++) {
        if ((label.modifiers & labels_modifier((uint8_t)*sign)) != 0) {
            buf_u8(out, (uint8_t)*sign);
        }
    }
}

/* The label is followed by the end or by one of `followers`. */
static enum status
check_label(const struct scanner *s, struct label label, const char *followers)
{
    if (s->rest.size > 0 && strchr(followers, s->rest.data[0]) == NULL) {
        return refuse(s);
    }
    if (label.characters == 0) {
        (void)refuse_at(s, label.end);
        diag_detail(s->diag, "Empty labels are not allowed.");
        return STATUS_INVALID;
    }
    if (label.characters > LABEL_CHARACTERS_MAX) {
        diag_fail(s->diag, STATUS_INVALID, SQLSTATE_NAME_TOO_LONG, "label string is too long");
        diag_detail(s->diag, "Label length is %d, must be at most %d, at character %d.",
                    label.characters, LABEL_CHARACTERS_MAX, label.end);
        return STATUS_INVALID;
    }
    return waiter_progress(label.text.size, s->diag);
}

/* ---- ltree ---- */

static enum status
read_path(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    struct scanner s = {source->text, 1, "ltree", diag};
    TRY(value_from_text(TYPE_TEXT, -1, source->text, arena, out, diag));
    TRY(labels_check_count("ltree labels", labels_count(s.rest), diag));
    for (bool has_more = s.rest.size > 0; has_more; has_more = skip(&s, '.')) {
        const struct label label = take_label(&s, false);
        TRY(label.characters == 0 ? refuse(&s) : check_label(&s, label, "."));
    }
    return STATUS_OK;
}

/* ---- lquery ---- */

/* Leaves *limit_io as it is if no digit follows. */
static enum status
take_limit(struct scanner *s, const char *which, int low, int *limit_io)
{
    int position = s->position;
    int64_t number = 0;
    for (; peek(s) >= '0' && peek(s) <= '9'; advance(s)) {
        number = MIN(number * 10 + (peek(s) - '0'), INT32_MAX);
        *limit_io = (int)number;
    }
    if (*limit_io > LEVELS_MAX) {
        diag_fail(s->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                  "lquery syntax error");
        diag_detail(s->diag, "%s limit (%d) exceeds the maximum allowed (%d), at character %d.",
                    which, *limit_io, LEVELS_MAX, position);
        return STATUS_LIMIT;
    }
    if (*limit_io < low) {
        diag_fail(s->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "lquery syntax error");
        diag_detail(s->diag, "Low limit (%d) is greater than high limit (%d), at character %d.",
                    low, *limit_io, position);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* Behind the opening brace. */
static enum status
read_limits(struct scanner *s, bool is_star, struct buf *out)
{
    int low = 0, high = LEVELS_MAX;
    TRY(peek(s) == '}' ? refuse(s) : take_limit(s, "Low", 0, &low));
    if (skip(s, ',')) {
        TRY(take_limit(s, "High", low, &high));
    } else {
        high = low;
    }
    TRY(skip(s, '}') ? STATUS_OK : refuse(s));
    if (low == high) {
        buf_printf(out, "{%d}", low);
    } else if (!is_star || low > 0 || high < LEVELS_MAX) {
        /* With this precision, 0 has no digit. */
        buf_printf(out, "{%.0d,%.0d}", low, high == LEVELS_MAX ? 0 : high);
    }
    return STATUS_OK;
}

static enum status
read_choices(struct scanner *s, struct buf *out)
{
    bool is_behind_not = skip(s, '!');
    buf_append_text(out, is_behind_not ? "!" : "");
    for (;; is_behind_not = false) {
        TRY(is_behind_not || unicode_is(UNICODE_WORD, peek(s)) ? STATUS_OK : refuse(s));
        const struct label label = take_label(s, true);
        TRY(check_label(s, label, ".|{"));
        append_label(label, out);
        if (!skip(s, '|')) {
            return STATUS_OK;
        }
        buf_u8(out, '|');
    }
}

static enum status
read_items(struct scanner *s, struct buf *out)
{
    for (;;) {
        bool is_star = skip(s, '*');
        buf_append_text(out, is_star ? "*" : "");
        TRY(is_star ? STATUS_OK : read_choices(s, out));
        TRY(skip(s, '{') ? read_limits(s, is_star, out) : STATUS_OK);
        if (!skip(s, '.')) {
            return s->rest.size == 0 ? STATUS_OK : refuse(s);
        }
        buf_u8(out, '.');
    }
}

static enum status
read_pattern(const struct styled_text *source, struct arena *arena, struct value *out,
             struct diag *diag)
{
    struct scanner s = {source->text, 1, "lquery", diag};
    struct buf text = BUF_EMPTY;
    TRY(value_from_text(TYPE_TEXT, -1, source->text, arena, out, diag));
    TRY(labels_check_count("lquery items", labels_count(s.rest), diag));
    enum status status = read_items(&s, &text);
    if (status == STATUS_OK) {
        out->bytes = arena_copy(arena, buf_slice(&text));
    }
    buf_deinit(&text);
    return status;
}

/* ---- ltxtquery ---- */

static enum status
take_word(struct slice *text, struct arena *arena, struct slice *word_out, struct diag *diag)
{
    struct scanner s = {.rest = *text};
    if (unicode_is(UNICODE_SPACE, peek(&s))) {
        advance(&s);
        *text = s.rest;
        return STATUS_OK;
    }
    const struct label label = take_label(&s, true);
    if (label.characters == 0 || unicode_is(UNICODE_WORD, peek(&s))) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s syntax error",
                         label.characters == 0 ? "operand" : "modifiers");
    }
    if (label.text.size > WORD_BYTES_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "operand is too long");
    }
    struct buf word = BUF_EMPTY;
    append_label(label, &word);
    *word_out = arena_copy(arena, buf_slice(&word));
    buf_deinit(&word);
    *text = s.rest;
    return STATUS_OK;
}

static enum status
read_search(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    TRY(value_from_text(TYPE_TEXT, -1, source->text, arena, out, diag));
    return formula_read(source->text, take_word, arena, &out->bytes, diag);
}

/* ---- all three ---- */

static void
show_text(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    value_to_styled_text(TYPE_TEXT, value, style, out);
}

static enum status
receive_binary(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    struct value text;
    if (bytes.size == 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "insufficient data left in message");
    }
    if (bytes.data[0] != BINARY_VERSION) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                         "unsupported %s version number %d", type_model(type)->name,
                         bytes.data[0]);
    }
    TRY(value_from_binary(TYPE_TEXT, -1, slice_make(bytes.data + 1, bytes.size - 1), arena,
                          &text, diag));
    return value_from_text(type, typmod, text.bytes, arena, out, diag);
}

static enum status
send_binary(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    buf_u8(out, BINARY_VERSION);
    return value_to_binary(TYPE_TEXT, value, out, diag);
}

#define FORMS                                                                                  \
    .show = show_text, .receive = receive_binary, .send = send_binary,                         \
    .recode = type_recode_text
const struct type_ops labels_path_ops = {.read = read_path, FORMS};
const struct type_ops labels_pattern_ops = {.read = read_pattern, FORMS};
const struct type_ops labels_search_ops = {.read = read_search, FORMS};
