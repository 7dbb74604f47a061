/* json_parse.c: JSON texts checked and taken apart, with PostgreSQL's details of what is wrong:
 * the token that did not fit, and the line up to it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "base/wait.h"
#include "sql/types/json.h"
#include "sql/types/utf8.h"
#include <ctype.h>
#include <stdio.h>

#define CONTEXT_MAX 50
#define TOKEN_STEPS 4

enum token {
    TOKEN_END = 0,
    TOKEN_STRING = 's',
    TOKEN_NUMBER = '0',
    TOKEN_TRUE = 't',
    TOKEN_FALSE = 'f',
    TOKEN_NULL = 'n',
    /* the others are their characters: { } [ ] , : */
};

struct parser {
    struct slice text;
    const uint8_t *end, *line_start;
    const uint8_t *token_start, *token_end;
    unsigned line, depth;
    enum token token;
    bool builds, unescapes; /* the document is wanted; escapes must stand for characters */
    struct arena *arena;
    struct diag *diag;
};

/* ---- errors ---- */

static void
add_context(struct parser *p)
{
    const uint8_t *start = p->line_start;
    while (p->token_end - start >= CONTEXT_MAX) {
        start += utf8_size(*start);
    }
    start = start - p->line_start <= 3 ? p->line_start : start;
    bool goes_on = p->token != TOKEN_END && p->token_end < p->end && *p->token_end != '\n' &&
                   *p->token_end != '\r';
    diag_while(p->diag, "JSON data, line %u: %s%.*s%s", p->line,
               start > p->line_start ? "..." : "", (int)(p->token_end - start), start,
               goes_on ? "..." : "");
}

#define TOKEN_SHOWN(p) (int)((p)->token_end - (p)->token_start), (p)->token_start

static enum status
begin_error(struct parser *p)
{
    return diag_fail(p->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                     "invalid input syntax for type json");
}

static enum status
bad_token(struct parser *p)
{
    enum status status = begin_error(p);
    diag_detail(p->diag, "Token \"%.*s\" is invalid.", TOKEN_SHOWN(p));
    add_context(p);
    return status;
}

static enum status
bad_escape(struct parser *p, const char *detail)
{
    enum status status = begin_error(p);
    diag_detail(p->diag, "%s", detail);
    add_context(p);
    return status;
}

static enum status
expected(struct parser *p, const char *what)
{
    enum status status = begin_error(p);
    if (p->token == TOKEN_END) {
        diag_detail(p->diag, "The input string ended unexpectedly.");
    } else {
        diag_detail(p->diag, "Expected %s, but found \"%.*s\".", what, TOKEN_SHOWN(p));
    }
    add_context(p);
    return status;
}

/* ---- words ---- */

static bool
is_word(uint8_t c)
{
    return isalnum(c) != 0 || c == '_' || c >= 0x80;
}

static const uint8_t *
skip_digits(const uint8_t *at, const uint8_t *end, bool *wrong)
{
    const uint8_t *begin = at;
    while (at < end && *at >= '0' && *at <= '9') {
        at++;
    }
    *wrong |= at == begin;
    return at;
}

static enum status
read_number(struct parser *p)
{
    const uint8_t *at = p->token_start + (*p->token_start == '-');
    bool wrong = false;
    at = at < p->end && *at == '0' ? at + 1 : skip_digits(at, p->end, &wrong);
    if (at < p->end && *at == '.') {
        at = skip_digits(at + 1, p->end, &wrong);
    }
    if (at < p->end && (*at == 'e' || *at == 'E')) {
        at++;
        at += at < p->end && (*at == '+' || *at == '-');
        at = skip_digits(at, p->end, &wrong);
    }
    for (; at < p->end && is_word(*at); at++) {
        wrong = true;
    }
    p->token_end = at;
    p->token = TOKEN_NUMBER;
    return wrong ? bad_token(p) : STATUS_OK;
}

static enum status
read_word(struct parser *p)
{
    static const struct {
        const char *word;
        enum token token;
    } words[] = {{"true", TOKEN_TRUE}, {"false", TOKEN_FALSE}, {"null", TOKEN_NULL}};
    const uint8_t *at = p->token_start;
    while (at < p->end && is_word(*at)) {
        at++;
    }
    p->token_end = MAX(at, p->token_start + 1);
    struct slice word = slice_make(p->token_start, (size_t)(at - p->token_start));
    for (unsigned i = 0; i < ARRAY_SIZE(words); i++) {
        if (slice_equal(word, slice_from_text(words[i].word))) {
            p->token = words[i].token;
            return STATUS_OK;
        }
    }
    p->token = TOKEN_STRING; /* anything but the end */
    return bad_token(p);
}

/* ---- strings ---- */

/* `at` is the u; *high keeps the first half of a pair. */
static enum status
read_unicode(struct parser *p, const uint8_t **at, unsigned *high)
{
    unsigned code = 0;
    for (unsigned i = 0; i < 4; i++) {
        const uint8_t *digit = ++*at;
        if (digit >= p->end) {
            p->token_end = p->end;
            return bad_token(p);
        }
        if (isxdigit(*digit) == 0) {
            p->token_end = MIN(digit + utf8_size(*digit), p->end);
            return bad_escape(p, "\"\\u\" must be followed by four hexadecimal digits.");
        }
        code =
            code << 4 | (*digit <= '9' ? *digit - (unsigned)'0' : (*digit | 0x20U) - 'a' + 10U);
    }
    if (!p->unescapes) {
        return STATUS_OK;
    }
    p->token_end = *at + 1;
    bool is_low = code >= 0xdc00 && code < 0xe000;
    if (code >= 0xd800 && code < 0xdc00) {
        if (*high != 0) {
            return bad_escape(p, "Unicode high surrogate must not follow a high surrogate.");
        }
        *high = code;
        return STATUS_OK;
    }
    if (is_low != (*high != 0)) {
        return bad_escape(p, "Unicode low surrogate must follow a high surrogate.");
    }
    *high = 0;
    if (code == 0) {
        (void)diag_fail(p->diag, STATUS_INVALID, SQLSTATE_UNTRANSLATABLE_CHARACTER,
                        "unsupported Unicode escape sequence");
        diag_detail(p->diag, "\\u0000 cannot be converted to text.");
        add_context(p);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
read_string(struct parser *p)
{
    unsigned high = 0;
    const uint8_t *at = p->token_start + 1;
    p->token = TOKEN_STRING;
    for (;; at++) {
        if (at >= p->end) {
            p->token_end = p->end;
            return bad_token(p);
        }
        if (*at == '"' && high == 0) {
            break;
        }
        if (*at < ' ') {
            char detail[64];
            p->token_end = at;
            (void)snprintf(detail, sizeof(detail),
                           "Character with value 0x%02x must be escaped.", *at);
            return bad_escape(p, detail);
        }
        bool continues_pair = at[0] == '\\' && at + 1 < p->end && at[1] == 'u';
        if (high != 0 && !continues_pair) {
            p->token_end = MIN(at + (*at == '\\' ? 2 : utf8_size(*at)), p->end);
            return bad_escape(p, "Unicode low surrogate must follow a high surrogate.");
        }
        if (*at != '\\') {
            continue;
        }
        if (++at >= p->end) {
            p->token_end = p->end;
            return bad_token(p);
        }
        if (*at == 'u') {
            TRY(read_unicode(p, &at, &high));
        } else if (*at == 0 || strchr("\"\\/bfnrt", *at) == NULL) {
            p->token_start = at;
            p->token_end = MIN(at + utf8_size(*at), p->end);
            enum status status = begin_error(p);
            diag_detail(p->diag, "Escape sequence \"\\%.*s\" is invalid.", TOKEN_SHOWN(p));
            add_context(p);
            return status;
        }
    }
    p->token_end = at + 1;
    return STATUS_OK;
}

/* The next token. */
static enum status
advance(struct parser *p)
{
    const uint8_t *at = p->token_end;
    for (; at < p->end && (*at == ' ' || *at == '\t' || *at == '\n' || *at == '\r'); at++) {
        if (*at == '\n') {
            p->line++;
            p->line_start = at + 1;
        }
    }
    p->token_start = at;
    if (at >= p->end) {
        p->token = TOKEN_END;
        p->token_end = at;
        return STATUS_OK;
    }
    if (UNLIKELY(waiter_work(TOKEN_STEPS))) {
        return waiter_report_work(p->diag);
    }
    switch (*at) {
    case '{':
    case '}':
    case '[':
    case ']':
    case ',':
    case ':':
        p->token = (enum token) * at;
        p->token_end = at + 1;
        return STATUS_OK;
    case '"':
        return read_string(p);
    default:
        return *at == '-' || isdigit(*at) != 0 ? read_number(p) : read_word(p);
    }
}

/* ---- values ---- */

static enum status
make_scalar(struct parser *p, struct json_node **out)
{
    struct slice raw = slice_make(p->token_start, (size_t)(p->token_end - p->token_start));
    struct value number;
    struct json string = {.kind = JSON_STRING, .raw = raw};
    switch (p->token) {
    case TOKEN_STRING:
        *out = json_node_new(p->arena, JSON_STRING, json_unquoted(&string, p->arena));
        return STATUS_OK;
    case TOKEN_NUMBER:
        TRY(value_from_text(TYPE_NUMERIC, -1, raw, p->arena, &number, p->diag));
        *out = json_node_new(p->arena, JSON_NUMBER, number.bytes);
        return STATUS_OK;
    default:
        *out = json_node_new(p->arena,
                             p->token == TOKEN_TRUE    ? JSON_TRUE
                             : p->token == TOKEN_FALSE ? JSON_FALSE
                                                       : JSON_NULL,
                             slice_make(NULL, 0));
        return STATUS_OK;
    }
}

static enum status read_value(struct parser *p, struct json_node **out);

/* One element, or one pair. */
static enum status
read_item(struct parser *p, bool is_object, struct json_node *parent)
{
    struct slice key = slice_make(NULL, 0);
    struct json_node *child = NULL;
    if (is_object) {
        if (p->token != TOKEN_STRING) {
            return expected(p, "string");
        }
        struct json name = {
            .kind = JSON_STRING,
            .raw = slice_make(p->token_start, (size_t)(p->token_end - p->token_start))};
        key = p->builds ? json_unquoted(&name, p->arena) : key;
        TRY(advance(p));
        if (p->token != (enum token)':') {
            return expected(p, "\":\"");
        }
        TRY(advance(p));
    }
    TRY(read_value(p, &child));
    if (p->builds) {
        json_node_add(parent, key, child);
    }
    return STATUS_OK;
}

static enum status
read_container(struct parser *p, struct json_node **out)
{
    bool is_object = p->token == (enum token)'{';
    enum token last = (enum token)(is_object ? '}' : ']');
    if (++p->depth > JSON_DEPTH_MAX) {
        return diag_fail(p->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                         "stack depth limit exceeded");
    }
    TRY(thread_check_stack(p->diag));
    if (p->builds) {
        *out =
            json_node_new(p->arena, is_object ? JSON_OBJECT : JSON_ARRAY, slice_make(NULL, 0));
    }
    TRY(advance(p));
    if (is_object && p->token != TOKEN_STRING && p->token != last) {
        return expected(p, "string or \"}\"");
    }
    if (p->token != last) {
        TRY(read_item(p, is_object, *out));
        while (p->token == (enum token)',') {
            TRY(advance(p));
            TRY(read_item(p, is_object, *out));
        }
    }
    if (p->token != last) {
        return expected(p, is_object ? "\",\" or \"}\"" : "\",\" or \"]\"");
    }
    p->depth--;
    return advance(p);
}

static enum status
read_value(struct parser *p, struct json_node **out)
{
    switch (p->token) {
    case TOKEN_STRING:
    case TOKEN_NUMBER:
    case TOKEN_TRUE:
    case TOKEN_FALSE:
    case TOKEN_NULL:
        if (p->builds) {
            TRY(make_scalar(p, out));
        }
        return advance(p);
    default:
        return p->token == (enum token)'{' || p->token == (enum token)'['
                   ? read_container(p, out)
                   : expected(p, "JSON value");
    }
}

static enum status
parse(struct slice text, bool unescapes, struct arena *arena, struct json_node **node_out,
      struct diag *diag)
{
    const uint8_t *begin = text.data != NULL ? text.data : (const uint8_t *)"";
    struct parser p = {.text = text,
                       .end = begin + text.size,
                       .line_start = begin,
                       .token_end = begin,
                       .line = 1,
                       .builds = node_out != NULL,
                       .unescapes = unescapes,
                       .arena = arena,
                       .diag = diag};
    struct json_node *ignored = NULL;
    TRY(advance(&p));
    TRY(read_value(&p, node_out != NULL ? node_out : &ignored));
    return p.token == TOKEN_END ? STATUS_OK : expected(&p, "end of input");
}

enum status
json_parse(struct slice text, struct arena *arena, struct json_node **node_out,
           struct diag *diag)
{
    return parse(text, node_out != NULL, arena, node_out, diag);
}

/* Only a text with a surrogate or a zero is parsed again. */
enum status
json_check_escapes(struct slice text, struct diag *diag)
{
    const uint8_t *at = text.data, *end = at + text.size;
    while ((at = memchr(at, '\\', (size_t)(end - at))) != NULL) {
        if (at[1] == 'u' && ((at[2] | 0x20U) == 'd' || memcmp(at + 2, "0000", 4) == 0)) {
            return parse(text, true, NULL, NULL, diag);
        }
        at += 2;
    }
    return STATUS_OK;
}
