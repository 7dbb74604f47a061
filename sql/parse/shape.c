/* shape.c: see shape.h. In the key, a literal is a zero byte and its kind.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/shape.h"
#include "sql/parse/parse_limits.h"

struct cutter {
    struct slice text;
    size_t at;
    size_t copied; /* the key has the text up to here */
    struct shape *shape;
};

static inline bool
is_digit(uint8_t byte)
{
    return (uint8_t)(byte - '0') < 10;
}

static inline bool
is_letter(uint8_t byte)
{
    return (uint8_t)((byte | 0x20) - 'a') < 26 || byte == '_' || byte >= 0x80;
}

static inline uint8_t
peek(const struct cutter *c, size_t offset)
{
    return c->at + offset < c->text.size ? c->text.data[c->at + offset] : 0;
}

static void
cut(struct cutter *c, enum literal_kind kind, size_t start)
{
    const struct shape_literal literal = {kind, (uint32_t)start, (uint32_t)(c->at - start)};
    const uint8_t mark[] = {0, (uint8_t)kind};
    buf_append(&c->shape->key, c->text.data + c->copied, start - c->copied);
    buf_append(&c->shape->key, mark, sizeof(mark));
    buf_append(&c->shape->literals, &literal, sizeof(literal));
    c->copied = c->at;
}

static void
skip_digits(struct cutter *c)
{
    while (is_digit(peek(c, 0))) {
        c->at++;
    }
}

/* An integer whose type depends on a minus before it stays in the key, as do longer ones. */
static void
cut_integer(struct cutter *c, size_t start)
{
    const uint64_t int4_end = (uint64_t)INT32_MAX + 1;
    uint64_t value = 0;
    for (size_t at = start; at < c->at; at++) {
        value = value * 10 + (c->text.data[at] - '0');
    }
    if (c->at - start <= 19 && value != int4_end && value <= INT64_MAX) {
        cut(c, value < int4_end ? LITERAL_INT4 : LITERAL_INT8, start);
    }
}

static bool
read_number(struct cutter *c)
{
    const size_t start = c->at;
    skip_digits(c);
    const size_t integer_end = c->at;
    if (peek(c, 0) == '.') {
        c->at++;
        skip_digits(c);
    }
    const size_t sign_size = peek(c, 1) == '+' || peek(c, 1) == '-';
    if ((peek(c, 0) | 0x20) == 'e' && is_digit(peek(c, 1 + sign_size))) {
        c->at += 1 + sign_size;
        skip_digits(c);
    }
    if (c->at == integer_end) {
        cut_integer(c, start);
    } else {
        cut(c, LITERAL_NUMERIC, start);
    }
    const uint8_t before = start == 0 ? 0 : c->text.data[start - 1];
    return !is_letter(peek(c, 0)) && peek(c, 0) != '.' && !is_letter(before) && before != '.';
}

/* Returns false if the quote does not end. *all_io collects the bits of the bytes within. */
static bool
skip_quoted(struct cutter *c, uint8_t *all_io)
{
    const uint8_t quote = peek(c, 0);
    for (c->at++; c->at < c->text.size; c->at++) {
        const uint8_t byte = c->text.data[c->at];
        *all_io |= byte;
        if (byte == quote && peek(c, 1) != quote) {
            c->at++;
            return true;
        }
        c->at += byte == quote;
    }
    return false;
}

static bool
read_string(struct cutter *c)
{
    const size_t start = c->at;
    const uint8_t before = start == 0 ? 0 : c->text.data[start - 1];
    uint8_t all = 0;
    if (is_letter(before) || before == '&' || !skip_quoted(c, &all)) {
        return false;
    }
    cut(c, LITERAL_STRING, start);
    if (all < 0x80) {
        return true;
    }
    struct diag ignored;
    diag_clear(&ignored);
    return parse_limits_check(slice_make(c->text.data + start, c->at - start), NULL,
                              &ignored) == STATUS_OK;
}

static bool
skip_block_comment(struct cutter *c)
{
    for (size_t depth = 0; c->at < c->text.size;) {
        const bool opens = peek(c, 0) == '/' && peek(c, 1) == '*';
        const bool closes = peek(c, 0) == '*' && peek(c, 1) == '/';
        c->at += opens || closes ? 2 : 1;
        depth = depth + opens - closes;
        if (depth == 0) {
            return true;
        }
    }
    return false;
}

/* *after_string_io: another string here would continue the last one. */
static inline bool
read_token(struct cutter *c, bool *after_string_io)
{
    const uint8_t byte = peek(c, 0), next = peek(c, 1);
    if (byte <= ' ') {
        c->at++;
        return true;
    }
    if (byte == '-' && next == '-') {
        while (peek(c, 0) != 0 && peek(c, 0) != '\n' && peek(c, 0) != '\r') {
            c->at++;
        }
        return true;
    }
    const bool continues = *after_string_io;
    *after_string_io = byte == '\'';
    if (is_letter(byte)) {
        while (is_letter(peek(c, 0)) || is_digit(peek(c, 0)) || peek(c, 0) == '$') {
            c->at++;
        }
        return true;
    }
    if (is_digit(byte) || (byte == '.' && is_digit(next))) {
        return read_number(c);
    }
    uint8_t all = 0;
    if (byte == '\'' || byte == '"') {
        return byte == '"' ? skip_quoted(c, &all) : !continues && read_string(c);
    }
    if (byte == '/' && next == '*') {
        return skip_block_comment(c);
    }
    c->at++;
    return byte != '$';
}

bool
shape_read(struct slice text, struct shape *shape)
{
    struct cutter c = {.text = text, .shape = shape};
    bool after_string = false;
    buf_clear(&shape->key);
    buf_clear(&shape->literals);
    while (c.at < text.size) {
        if (!read_token(&c, &after_string)) {
            return false;
        }
    }
    buf_append(&shape->key, text.data + c.copied, text.size - c.copied);
    return shape->literals.size > 0;
}

void
shape_deinit(struct shape *shape)
{
    buf_deinit(&shape->key);
    buf_deinit(&shape->literals);
}

struct slice
shape_string(const char *text, const struct shape_literal *literal, struct arena *arena)
{
    char *chars = arena_alloc(arena, literal->size);
    size_t size = 0;
    for (size_t at = literal->offset + 1; at + 1 < literal->offset + literal->size; at++) {
        chars[size++] = text[at];
        at += text[at] == '\'';
    }
    chars[size] = '\0';
    return slice_make(chars, size);
}
