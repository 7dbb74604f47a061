/* toml.c: see toml.h. A recursive-descent reader over one cursor; no value nests.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/toml.h"
#include "base/byte_order_mark.h"
#include "base/codec.h"
#include "base/errors.h"

#include <ctype.h>

#define NAME_MAX_BYTES 128
#define SECTIONS_MAX 64

struct cursor {
    const char *at, *end;
    int line;
    struct arena *arena;
    struct toml_document *document;
    const char *section;
    const char *sections[SECTIONS_MAX];
    unsigned section_count;
    struct diag *diag;
};

static enum status
refuse(struct cursor *c, const char *what)
{
    return diag_fail(c->diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "line %d: %s",
                     c->line, what);
}

static char
peek(const struct cursor *c)
{
    return c->at < c->end ? *c->at : '\0';
}

static void
skip_blanks(struct cursor *c)
{
    while (peek(c) == ' ' || peek(c) == '\t') {
        c->at++;
    }
}

/* Some editors end lines with a bare CR. In a comment it is text only if no key or table can
 * follow it before the next LF. */
static void
skip_comment(struct cursor *c)
{
    if (peek(c) != '#') {
        return;
    }
    for (const char *first_cr = NULL; c->at < c->end && *c->at != '\n'; c->at++) {
        if (first_cr == NULL) {
            first_cr = *c->at == '\r' ? c->at : NULL;
        } else if (*c->at == '=' || *c->at == '[') {
            c->at = first_cr;
            return;
        }
    }
}

/* Blanks, comments and line ends: between values of an array, and between lines. */
static void
skip_space(struct cursor *c)
{
    for (;;) {
        skip_blanks(c);
        skip_comment(c);
        if (peek(c) == '\r') {
            c->at++;
            c->line += peek(c) != '\n';
        } else if (peek(c) == '\n') {
            c->at++;
            c->line++;
        } else {
            return;
        }
    }
}

static bool
is_bare(char ch)
{
    return isalnum((unsigned char)ch) || ch == '_' || ch == '-';
}

static bool
is_at_string(const struct cursor *c)
{
    return peek(c) == '"' || peek(c) == '\'';
}

/* The cursor is at the u or U, and is left at the last digit. */
static enum status
read_code_point(struct cursor *c, struct buf *text)
{
    uint32_t code = 0;
    for (int left = peek(c) == 'u' ? 4 : 8; left > 0; left--) {
        c->at++;
        if (!isxdigit((unsigned char)peek(c))) {
            return refuse(c, "\\u takes 4 hexadecimal digits, and \\U takes 8");
        }
        code = code << 4 | (uint32_t)hex_digit((uint8_t)peek(c));
    }
    if (code == 0 || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) {
        return refuse(c, "an escape in a string stands for no character");
    }
    static const uint8_t first_bytes[] = {0x00, 0xc0, 0xe0, 0xf0};
    unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    buf_u8(text, (uint8_t)(first_bytes[more] | code >> (6 * more)));
    while (more-- > 0) {
        buf_u8(text, (uint8_t)(0x80 | (code >> (6 * more) & 0x3f)));
    }
    return STATUS_OK;
}

/* The cursor is at the backslash, and is left at the escape's last character. */
static enum status
read_escape(struct cursor *c, struct buf *text)
{
    static const char from[] = "\"\\ntrbf", to[] = "\"\\\n\t\r\b\f";
    c->at++;
    if (peek(c) == 'u' || peek(c) == 'U') {
        return read_code_point(c, text);
    }
    const char *found = peek(c) == '\0' ? NULL : strchr(from, peek(c));
    if (found == NULL) {
        return refuse(c, "unknown escape in a string");
    }
    buf_append(text, &to[found - from], 1);
    return STATUS_OK;
}

/* A string in single quotes has no escapes. */
static enum status
read_characters(struct cursor *c, struct buf *text)
{
    char quote = *c->at++;
    for (; peek(c) != quote; c->at++) {
        uint8_t byte = (uint8_t)peek(c);
        if (byte < 0x20 && byte != '\t') {
            return refuse(c, "a string is not closed on its line");
        }
        if (byte == '\\' && quote == '"') {
            TRY(read_escape(c, text));
        } else {
            buf_u8(text, byte);
        }
    }
    c->at++;
    return STATUS_OK;
}

static enum status
read_string(struct cursor *c, const char **text_out)
{
    struct buf text = BUF_EMPTY;
    enum status status = read_characters(c, &text);
    if (status == STATUS_OK) {
        *text_out = arena_strndup(c->arena, text.data, text.size);
    }
    buf_deinit(&text);
    return status;
}

static enum status
read_name(struct cursor *c, bool dotted, const char **name_out)
{
    const char *start = c->at;
    while (is_bare(peek(c)) || (dotted && peek(c) == '.')) {
        c->at++;
    }
    size_t size = (size_t)(c->at - start);
    if (size == 0 || size > NAME_MAX_BYTES || start[0] == '.' || c->at[-1] == '.') {
        return refuse(c, "a name of letters, digits, _ and - is expected");
    }
    *name_out = arena_strndup(c->arena, start, size);
    return STATUS_OK;
}

/* The parts of a dotted key before the last one go on with the name of the table. */
static enum status
read_key(struct cursor *c, struct toml_value *value)
{
    for (;;) {
        TRY(read_name(c, false, &value->key));
        skip_blanks(c);
        if (peek(c) != '.') {
            return STATUS_OK;
        }
        c->at++;
        skip_blanks(c);
        value->section = arena_printf(c->arena, "%s%s%s", value->section,
                                      value->section[0] != '\0' ? "." : "", value->key);
        if (strlen(value->section) > NAME_MAX_BYTES) {
            return refuse(c, "the name of a table is too long");
        }
    }
}

static enum status
read_integer(struct cursor *c, int64_t *integer_out)
{
    bool negative = peek(c) == '-';
    if (negative || peek(c) == '+') {
        c->at++;
    }
    if (!isdigit((unsigned char)peek(c))) {
        return refuse(c, "a string, integer, boolean or array of strings is expected");
    }
    int64_t value = 0;
    while (isdigit((unsigned char)peek(c)) || peek(c) == '_') {
        if (*c->at != '_') {
            if (__builtin_mul_overflow(value, 10, &value) ||
                __builtin_add_overflow(value, *c->at - '0', &value)) {
                return refuse(c, "integer out of range");
            }
        }
        c->at++;
    }
    *integer_out = negative ? -value : value;
    return STATUS_OK;
}

static enum status
read_strings(struct cursor *c, struct toml_value *value)
{
    unsigned capacity = 0;
    c->at++; /* [ */
    for (skip_space(c); peek(c) != ']'; skip_space(c)) {
        if (!is_at_string(c)) {
            return refuse(c, "an array may hold strings only");
        }
        if (value->string_count == capacity) {
            capacity = MAX(capacity * 2, 8u);
            const char **grown = arena_array(c->arena, const char *, capacity);
            if (value->string_count > 0) {
                memcpy(grown, value->strings, value->string_count * sizeof(*grown));
            }
            value->strings = grown;
        }
        TRY(read_string(c, &value->strings[value->string_count++]));
        skip_space(c);
        if (peek(c) == ',') {
            c->at++;
        } else if (peek(c) != ']') {
            return refuse(c, "',' or ']' is expected");
        }
    }
    c->at++;
    return STATUS_OK;
}

static bool
take_word(struct cursor *c, const char *word)
{
    size_t size = strlen(word);
    if ((size_t)(c->end - c->at) < size || memcmp(c->at, word, size) != 0) {
        return false;
    }
    c->at += size;
    return true;
}

static enum status
read_value(struct cursor *c, struct toml_value *value)
{
    if (is_at_string(c)) {
        value->kind = TOML_STRING;
        return read_string(c, &value->string);
    }
    if (peek(c) == '[') {
        value->kind = TOML_STRINGS;
        return read_strings(c, value);
    }
    bool yes = take_word(c, "true");
    if (yes || take_word(c, "false")) {
        value->kind = TOML_BOOLEAN;
        value->integer = yes;
        return STATUS_OK;
    }
    value->kind = TOML_INTEGER;
    return read_integer(c, &value->integer);
}

static struct toml_value *
add_value(struct cursor *c)
{
    struct toml_document *document = c->document;
    if (document->count == document->capacity) {
        document->capacity = MAX(document->capacity * 2, 32u);
        struct toml_value *grown = arena_array(c->arena, struct toml_value, document->capacity);
        if (document->count > 0) {
            memcpy(grown, document->values, document->count * sizeof(*grown));
        }
        document->values = grown;
    }
    return &document->values[document->count++];
}

static enum status
read_pair(struct cursor *c)
{
    struct toml_value value = {.section = c->section, .line = c->line};
    TRY(read_key(c, &value));
    for (unsigned i = 0; i < c->document->count; i++) {
        const struct toml_value *other = &c->document->values[i];
        if (strcmp(other->section, value.section) == 0 && strcmp(other->key, value.key) == 0) {
            return diag_fail(c->diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "line %d: key \"%s\" is set twice, first on line %d", c->line,
                             value.key, other->line);
        }
    }
    if (peek(c) != '=') {
        return refuse(c, "'=' is expected after the key");
    }
    c->at++;
    skip_blanks(c);
    TRY(read_value(c, &value));
    *add_value(c) = value;
    return STATUS_OK;
}

static enum status
read_section(struct cursor *c)
{
    c->at++; /* [ */
    skip_blanks(c);
    TRY(read_name(c, true, &c->section));
    skip_blanks(c);
    if (peek(c) != ']') {
        return refuse(c, "']' is expected after the table's name");
    }
    c->at++;
    for (unsigned i = 0; i < c->section_count; i++) {
        if (strcmp(c->sections[i], c->section) == 0) {
            return diag_fail(c->diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "line %d: table [%s] is opened twice: merge the two", c->line,
                             c->section);
        }
    }
    if (c->section_count == SECTIONS_MAX) {
        return refuse(c, "too many tables");
    }
    c->sections[c->section_count++] = c->section;
    return STATUS_OK;
}

enum status
toml_parse(struct slice text, struct arena *arena, struct toml_document *document_out,
           struct diag *diag)
{
    memset(document_out, 0, sizeof(*document_out));
    struct cursor c = {.at = (const char *)text.data + byte_order_mark_size(text),
                       .end = (const char *)text.data + text.size,
                       .line = 1,
                       .arena = arena,
                       .document = document_out,
                       .section = "",
                       .diag = diag};
    for (skip_space(&c); c.at < c.end; skip_space(&c)) {
        TRY(peek(&c) == '[' ? read_section(&c) : read_pair(&c));
        skip_blanks(&c);
        skip_comment(&c);
        if (c.at < c.end && peek(&c) != '\n' && peek(&c) != '\r') {
            return refuse(&c, "the line should end here");
        }
    }
    return STATUS_OK;
}
