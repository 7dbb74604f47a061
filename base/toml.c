/* toml.c: see toml.h. A recursive-descent reader over one cursor. Inline tables nest
 * only as deep as the length of a table's name allows.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/toml.h"
#include "base/byte_order_mark.h"
#include "base/codec.h"
#include "base/errors.h"

#include <ctype.h>
#include <stdlib.h>

#define NAME_MAX_BYTES 128

struct cursor {
    const char *at, *end;
    int line;
    struct arena *arena;
    struct toml_document *document;
    const char *section;
    struct diag *diag;
};

/* Text from a web page or a word processor has characters that look like blanks or quotes. */
static enum status
refuse(struct cursor *c, const char *what)
{
    bool is_odd = c->at < c->end && (uint8_t)*c->at >= 0xc2;
    return diag_fail(c->diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "line %d: %s%s",
                     c->line, what,
                     is_odd ? "; the character here is not ASCII, like a no-break space" : "");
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

/* A comment ends only at LF, as in release 0.6.0, so it hides the lines behind a bare CR. If
 * they took effect now, a node could start on another data directory than before. */
static void
skip_comment(struct cursor *c)
{
    if (peek(c) != '#') {
        return;
    }
    for (bool is_behind_cr = false; c->at < c->end && *c->at != '\n'; c->at++) {
        is_behind_cr |= *c->at == '\r';
        if (is_behind_cr && (*c->at == '=' || *c->at == '[') && c->document->hiding_line == 0) {
            c->document->hiding_line = c->line;
        }
    }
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

static bool
take_line_end(struct cursor *c)
{
    bool is_taken = take_word(c, "\r\n") || take_word(c, "\n") || take_word(c, "\r");
    c->line += is_taken;
    return is_taken;
}

/* Blanks, comments and line ends: between values of an array, and between lines. */
static void
skip_space(struct cursor *c)
{
    do {
        skip_blanks(c);
        skip_comment(c);
    } while (take_line_end(c));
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

/* Reads one byte or escape. A string in single quotes has no escapes. */
static enum status
read_character(struct cursor *c, char quote, struct buf *text)
{
    uint8_t byte = (uint8_t)peek(c);
    if (c->at == c->end || byte == '\n' || byte == '\r') {
        return refuse(c, "a string is not closed on its line");
    }
    if (byte < 0x20 && byte != '\t') {
        return refuse(c, "a string has a control character");
    }
    if (byte == '\\' && quote == '"') {
        TRY(read_escape(c, text));
    } else {
        buf_u8(text, byte);
    }
    c->at++;
    return STATUS_OK;
}

/* A backslash at the end of a line removes the white space that follows it. */
static bool
take_continuation(struct cursor *c)
{
    const char *start = c->at;
    bool is_taken = false;
    if (take_word(c, "\\")) {
        for (skip_blanks(c); take_line_end(c); skip_blanks(c)) {
            is_taken = true;
        }
    }
    c->at = is_taken ? c->at : start;
    return is_taken;
}

/* The cursor is behind the three opening quotes, which `quotes` repeats. */
static enum status
read_lines(struct cursor *c, const char *quotes, struct buf *text)
{
    int first_line = c->line;
    take_line_end(c);
    while (!take_word(c, quotes)) {
        if (c->at == c->end) {
            c->line = first_line;
            return refuse(c, "a multi-line string is not closed");
        }
        if (take_line_end(c)) {
            buf_u8(text, '\n');
        } else if (quotes[0] != '"' || !take_continuation(c)) {
            TRY(read_character(c, quotes[0], text));
        }
    }
    for (int i = 0; i < 2 && peek(c) == quotes[0]; i++) { /* the text may end with two quotes */
        buf_u8(text, (uint8_t)*c->at++);
    }
    return STATUS_OK;
}

static enum status
read_characters(struct cursor *c, struct buf *text)
{
    const char *quotes = peek(c) == '"' ? "\"\"\"" : "'''";
    if (take_word(c, quotes)) {
        return read_lines(c, quotes, text);
    }
    for (c->at++; peek(c) != quotes[0];) {
        TRY(read_character(c, quotes[0], text));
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
read_name(struct cursor *c, const char **name_out)
{
    if (is_at_string(c)) {
        return read_string(c, name_out);
    }
    const char *start = c->at;
    while (is_bare(peek(c))) {
        c->at++;
    }
    size_t size = (size_t)(c->at - start);
    if (size == 0 || size > NAME_MAX_BYTES) {
        return refuse(c, "a name of letters, digits, _ and - is expected");
    }
    *name_out = arena_strndup(c->arena, start, size);
    return STATUS_OK;
}

/* Makes the key the last part of the table's name. A part that is empty or has a dot keeps its
 * quotes, so that it is not taken for another table. */
static enum status
descend(struct cursor *c, struct toml_value *value)
{
    const char *quote = value->key[0] == '\0' || strchr(value->key, '.') != NULL ? "\"" : "";
    value->section =
        arena_printf(c->arena, "%s%s%s%s%s", value->section,
                     value->section[0] != '\0' ? "." : "", quote, value->key, quote);
    return strlen(value->section) > NAME_MAX_BYTES
               ? refuse(c, "the name of a table is too long")
               : STATUS_OK;
}

/* The parts of a dotted key before the last one go on with the name of the table. */
static enum status
read_key(struct cursor *c, struct toml_value *value)
{
    for (;;) {
        skip_blanks(c);
        TRY(read_name(c, &value->key));
        skip_blanks(c);
        if (!take_word(c, ".")) {
            return STATUS_OK;
        }
        TRY(descend(c, value));
    }
}

/* Names the kinds of value that TOML has and no key takes. */
static enum status
refuse_other_kinds(struct cursor *c)
{
    char word[NAME_MAX_BYTES] = "", *end = NULL;
    size_t size = 0;
    for (const char *at = c->at; at < c->end && size + 1 < sizeof(word) &&
                                 (is_bare(*at) || *at == '.' || *at == '+' || *at == ':');
         at++) {
        if (*at != '_') {
            word[size++] = *at;
        }
    }
    size_t digits = strspn(word, "0123456789");
    if ((digits == 4 && word[4] == '-') || (digits == 2 && word[2] == ':')) {
        return refuse(c, "no key takes a date or a time");
    }
    UNUSED(strtod(word, &end));
    return *end == '\0' && strchr(word, 'x') == NULL && strpbrk(word, ".eEn") != NULL
               ? refuse(c, "no key takes a floating-point number")
               : STATUS_OK;
}

static bool
is_at_digit(const struct cursor *c, int base)
{
    return isxdigit((unsigned char)peek(c)) && (int)hex_digit((uint8_t)peek(c)) < base;
}

/* Leading zeros and stray underscores are no TOML, but release 0.6.0 took them. */
static enum status
read_integer(struct cursor *c, int64_t *integer_out)
{
    TRY(refuse_other_kinds(c));
    int base = take_word(c, "0x") ? 16 : take_word(c, "0o") ? 8 : take_word(c, "0b") ? 2 : 10;
    int sign = base == 10 && !take_word(c, "+") && take_word(c, "-") ? -1 : 1;
    if (!is_at_digit(c, base)) {
        return refuse(c, "a string, integer, boolean or array of strings is expected");
    }
    int64_t value = 0;
    for (; is_at_digit(c, base) || peek(c) == '_'; c->at++) {
        if (*c->at != '_' &&
            (__builtin_mul_overflow(value, base, &value) ||
             __builtin_add_overflow(value, sign * (int)hex_digit((uint8_t)*c->at), &value))) {
            return refuse(c, "integer out of range");
        }
    }
    *integer_out = value;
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

/* Makes the key a table, to which the pairs that follow belong. TOML forbids to open a table
 * twice, but operators append snippets, and two of the maintenance guide's have one table. */
static enum status
open_table(struct cursor *c, struct toml_value *name)
{
    TRY(descend(c, name));
    c->section = name->section;
    return STATUS_OK;
}

static enum status read_pair(struct cursor *c);

/* An empty one is refused, because the document would have no trace of its key. */
static enum status
read_inline_table(struct cursor *c, struct toml_value *name)
{
    const char *outer = c->section;
    TRY(open_table(c, name));
    skip_blanks(c);
    if (peek(c) == '}') {
        return refuse(c, "an empty inline table sets no key");
    }
    do {
        TRY(read_pair(c));
        skip_blanks(c);
    } while (take_word(c, ","));
    c->section = outer;
    return take_word(c, "}") ? STATUS_OK
                             : refuse(c, "',' or '}' is expected on an inline table's line");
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
    if (!take_word(c, "=")) {
        return refuse(c, "'=' is expected after the key");
    }
    skip_blanks(c);
    if (take_word(c, "{")) {
        return read_inline_table(c, &value);
    }
    TRY(read_value(c, &value));
    *add_value(c) = value;
    return STATUS_OK;
}

static enum status
read_section(struct cursor *c)
{
    struct toml_value name = {.section = ""};
    c->at++; /* [ */
    if (peek(c) == '[') {
        return refuse(c, "no key takes an array of tables");
    }
    TRY(read_key(c, &name));
    return take_word(c, "]") ? open_table(c, &name)
                             : refuse(c, "']' is expected after the table's name");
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
    if (take_word(&c, "\xff\xfe") || take_word(&c, "\xfe\xff")) {
        return refuse(&c, "the text is in UTF-16 or UTF-32: save it as UTF-8");
    }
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
