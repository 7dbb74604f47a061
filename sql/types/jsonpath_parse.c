/* jsonpath_parse.c: the text of a path as a tree. See jsonpath.h.
 *
 *   condition  :=  and || ..          and  :=  not && ..        not  :=  ! (condition)  |  test
 *   test       :=  sum [ == sum | starts with "..." | like_regex "..." ]  |  exists (sum)
 *   sum        :=  product + ..       product  :=  unary * ..   unary  :=  - unary  |  steps
 *   steps      :=  ( value | (condition) ) [ .key | [..] | ?(condition) | .method() ] ..
 *
 * The normal text has no parentheses around `!(..)`, `exists (..)` or `(..) is unknown` before
 * a step. A value is that text, so steps may follow these directly, which PostgreSQL refuses.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "sql/types/jsonpath.h"
#include "sql/types/number_text.h"
#include "sql/types/utf8.h"

#include <strings.h>

/* A chain of operators is read by a loop, but it makes a tree that is as deep as it is long. */
#define OPERATORS_MAX 2500U

enum token {
    TOKEN_END,
    TOKEN_SIGN,   /* text: "==", "(" .. */
    TOKEN_WORD,   /* without quotes */
    TOKEN_STRING, /* in quotes */
    TOKEN_NUMBER,
    TOKEN_VARIABLE, /* $name, $"name" */
};

struct parser {
    const uint8_t *at, *end;
    struct arena *arena;
    struct diag *diag;
    enum token token;
    struct slice text;            /* of the token, escapes replaced */
    const uint8_t *begin;         /* of the token */
    unsigned filters, subscripts; /* that the place is inside of */
    unsigned operators;           /* so far */
    struct path_item *begun;      /* the next operand, whose steps are still to be read */
    bool has_keyvalue;
};

typedef enum status (*parse_fn)(struct parser *p, struct path_item **out);
static enum status parse_condition(struct parser *p, struct path_item **out);
static enum status parse_sum(struct parser *p, struct path_item **out);

static enum status
fail(struct parser *p, const char *what)
{
    return p->token == TOKEN_END
               ? diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "%s at end of jsonpath input", what)
               : diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "%s at or near \"%.*s\" of jsonpath input", what,
                           (int)MIN(p->at - p->begin, 100), (const char *)p->begin);
}

static enum status
bad_syntax(struct parser *p)
{
    return fail(p, "syntax error");
}

/* ---- tokens ---- */

static bool
is_space(uint8_t c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}
static bool
is_special(uint8_t c)
{
    return c != 0 && strchr("?%$.[]{}()|&!=<>@#,*:-+/\"", c) != NULL;
}
static bool
is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static enum status
skip_spaces(struct parser *p)
{
    while (p->at < p->end) {
        if (is_space(*p->at)) {
            p->at++;
        } else if (p->end - p->at >= 2 && p->at[0] == '/' && p->at[1] == '*') {
            p->begin = p->at;
            const uint8_t *close = memmem(p->at + 2, (size_t)(p->end - p->at - 2), "*/", 2);
            if (close == NULL) {
                p->at = p->end;
                return fail(p, "unexpected end of comment");
            }
            p->at = close + 2;
        } else {
            break;
        }
    }
    return STATUS_OK;
}

/* As many hexadecimal digits; false: there are fewer. */
static bool
read_hex(struct parser *p, unsigned digits, uint32_t *out)
{
    for (*out = 0; digits > 0; digits--, p->at++) {
        int digit = p->at < p->end ? hex_digit(*p->at) : -1;
        if (digit < 0) {
            return false;
        }
        *out = *out << 4 | (uint32_t)digit;
    }
    return true;
}

/* Behind \u: four digits, or up to six in braces; a pair of surrogates is one character. */
static enum status
read_unicode(struct parser *p, uint32_t *out)
{
    if (p->at < p->end && *p->at == '{') {
        unsigned count = 0;
        for (*out = 0, p->at++; p->at < p->end && hex_digit(*p->at) >= 0 && count < 6;
             count++) {
            *out = *out << 4 | (uint32_t)hex_digit(*p->at++);
        }
        bool closed = count > 0 && p->at < p->end && *p->at++ == '}';
        return closed ? STATUS_OK : fail(p, "invalid unicode sequence");
    }
    uint32_t low;
    if (!read_hex(p, 4, out)) {
        return fail(p, "invalid unicode sequence");
    }
    if (*out < 0xd800 || *out > 0xdbff) {
        return STATUS_OK;
    }
    bool is_pair = p->end - p->at > 2 && p->at[0] == '\\' && p->at[1] == 'u';
    p->at += is_pair ? 2 : 0;
    if (!is_pair || !read_hex(p, 4, &low) || low < 0xdc00 || low > 0xdfff) {
        (void)diag_fail(p->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                        "invalid input syntax for type jsonpath");
        diag_detail(p->diag, "Unicode low surrogate must follow a high surrogate.");
        return STATUS_INVALID;
    }
    *out = 0x10000 + ((*out - 0xd800) << 10) + (low - 0xdc00);
    return STATUS_OK;
}

static enum status
append_character(struct parser *p, uint32_t code, struct buf *out)
{
    uint8_t bytes[4];
    if (code == 0 || code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) {
        (void)diag_fail(p->diag, STATUS_INVALID,
                        code == 0 ? SQLSTATE_UNTRANSLATABLE_CHARACTER
                                  : SQLSTATE_INVALID_TEXT_REPRESENTATION,
                        code == 0 ? "unsupported Unicode escape sequence"
                                  : "invalid input syntax for type jsonpath");
        diag_detail(p->diag, code == 0 ? "\\u0000 cannot be converted to text."
                                       : "Unicode low surrogate must follow a high surrogate.");
        return STATUS_INVALID;
    }
    buf_append(out, bytes, utf8_encode(code, bytes));
    return STATUS_OK;
}

static enum status
read_escape(struct parser *p, struct buf *out)
{
    static const char letters[] = "bfnrtv", meant[] = "\b\f\n\r\t\v";
    uint32_t code;
    if (p->at == p->end) {
        return fail(p, "unexpected end after backslash");
    }
    uint8_t c = *p->at++;
    const char *letter = c == 0 ? NULL : strchr(letters, c);
    if (c == 'u') {
        TRY(read_unicode(p, &code));
        return append_character(p, code, out);
    }
    if (c == 'x') {
        return read_hex(p, 2, &code) ? append_character(p, code, out)
                                     : fail(p, "invalid hex character sequence");
    }
    buf_u8(out, letter == NULL ? c : (uint8_t)meant[letter - letters]);
    return STATUS_OK;
}

/* A word, or what is in quotes. */
static enum status
read_text(struct parser *p, bool quoted)
{
    struct buf text = BUF_EMPTY;
    enum status status = STATUS_OK;
    p->at += quoted;
    while (status == STATUS_OK && p->at < p->end &&
           (quoted ? *p->at != '"' : !is_special(*p->at) && !is_space(*p->at))) {
        if (*p->at == '\\') {
            p->at++;
            status = read_escape(p, &text);
        } else {
            buf_u8(&text, *p->at++);
        }
    }
    if (status == STATUS_OK && quoted && p->at++ == p->end) {
        p->at = p->end;
        status = fail(p, "unterminated quoted string");
    }
    p->text = arena_copy(p->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

static enum status
read_number(struct parser *p)
{
    const uint8_t *begin = p->at;
    bool leading_zero = *begin == '0' && p->end - begin > 1 && is_digit(begin[1]);
    while (p->at < p->end && is_digit(*p->at)) {
        p->at++;
    }
    if (p->at < p->end && *p->at == '.') {
        for (p->at++; p->at < p->end && is_digit(*p->at); p->at++) {
        }
    }
    if (p->at < p->end && (*p->at | 0x20) == 'e') {
        p->at++;
        p->at += p->at < p->end && (*p->at == '+' || *p->at == '-');
        bool any = p->at < p->end && is_digit(*p->at);
        while (p->at < p->end && is_digit(*p->at)) {
            p->at++;
        }
        if (!any) {
            return fail(p, "invalid numeric literal");
        }
    }
    bool junk = p->at < p->end && !is_special(*p->at) && !is_space(*p->at);
    p->at += junk;
    if (junk || leading_zero) {
        return fail(p, "trailing junk after numeric literal");
    }
    p->text = slice_make(begin, (size_t)(p->at - begin));
    return STATUS_OK;
}

static enum status
read_sign(struct parser *p)
{
    static const char *const signs[] = {"**", "==", "!=", "<>", "<=", ">=", "&&", "||"};
    size_t size = 1;
    for (size_t i = 0; i < ARRAY_SIZE(signs) && size == 1; i++) {
        size = p->end - p->at >= 2 && memcmp(p->at, signs[i], 2) == 0 ? 2 : 1;
    }
    p->text = slice_make(p->at, size);
    p->at += size;
    return STATUS_OK;
}

static enum status
advance(struct parser *p)
{
    TRY(skip_spaces(p));
    p->begin = p->at;
    p->text = slice_make(p->at, 0);
    if (p->at == p->end) {
        p->token = TOKEN_END;
        return STATUS_OK;
    }
    uint8_t c = p->at[0], next = p->end - p->at > 1 ? p->at[1] : 0;
    if (is_digit(c) || (c == '.' && is_digit(next))) {
        p->token = TOKEN_NUMBER;
        return read_number(p);
    }
    if (c == '$' &&
        (next == '"' || (next != 0 && next != '\\' && !is_special(next) && !is_space(next)))) {
        p->token = TOKEN_VARIABLE;
        p->at++;
        return read_text(p, next == '"');
    }
    p->token = c == '"' ? TOKEN_STRING : is_special(c) ? TOKEN_SIGN : TOKEN_WORD;
    return p->token == TOKEN_SIGN ? read_sign(p) : read_text(p, c == '"');
}

static bool
is_sign(const struct parser *p, const char *sign)
{
    return p->token == TOKEN_SIGN && slice_equal(p->text, slice_from_text(sign));
}

static bool
is_word(const struct parser *p, const char *word)
{
    return p->token == TOKEN_WORD && p->text.size == strlen(word) &&
           strncasecmp((const char *)p->text.data, word, p->text.size) == 0;
}

static enum status
expect(struct parser *p, const char *sign)
{
    return is_sign(p, sign) ? advance(p) : bad_syntax(p);
}

/* ---- steps ---- */

static struct path_item *
new_item(struct parser *p, enum path_kind kind)
{
    struct path_item *item = arena_new(p->arena, struct path_item);
    item->kind = kind;
    return item;
}

static enum status
parse_level(struct parser *p, uint32_t *out)
{
    *out = PATH_LEVEL_LAST;
    if (!is_word(p, "last")) {
        int64_t level = 0;
        for (size_t i = 0; i < p->text.size && p->token == TOKEN_NUMBER; i++) {
            bool fits = is_digit(p->text.data[i]) && level < INT32_MAX;
            level = fits ? level * 10 + (p->text.data[i] - '0') : INT64_MAX / 16;
        }
        if (p->token != TOKEN_NUMBER || level > INT32_MAX) {
            return bad_syntax(p);
        }
        *out = (uint32_t)level;
    }
    return advance(p);
}

static enum status
parse_descendants(struct parser *p, struct path_item *item)
{
    item->kind = PATH_DESCENDANTS;
    item->last = PATH_LEVEL_LAST;
    TRY(advance(p));
    if (!is_sign(p, "{")) {
        return STATUS_OK;
    }
    TRY(advance(p));
    TRY(parse_level(p, &item->first));
    item->last = item->first;
    if (is_word(p, "to")) {
        TRY(advance(p));
        TRY(parse_level(p, &item->last));
    }
    return expect(p, "}");
}

static enum status
parse_method(struct parser *p, struct path_item *item)
{
    static const char *const methods[] = {"abs",    "size",    "type",     "floor",
                                          "double", "ceiling", "datetime", "keyvalue"};
    bool known = false;
    for (size_t i = 0; i < ARRAY_SIZE(methods) && !known; i++) {
        known = strlen(methods[i]) == item->text.size &&
                strncasecmp((const char *)item->text.data, methods[i], item->text.size) == 0;
        item->text = known ? slice_from_text(methods[i]) : item->text;
    }
    if (!known) {
        return bad_syntax(p);
    }
    item->kind = PATH_METHOD;
    p->has_keyvalue |= slice_equal(item->text, slice_from_text("keyvalue"));
    TRY(advance(p));
    if (p->token == TOKEN_STRING && slice_equal(item->text, slice_from_text("datetime"))) {
        item->left = new_item(p, PATH_STRING);
        item->left->text = p->text;
        TRY(advance(p));
    }
    return expect(p, ")");
}

/* Behind a point. */
static enum status
parse_key(struct parser *p, struct path_item *item)
{
    bool is_name = p->token == TOKEN_WORD || p->token == TOKEN_STRING;
    if (is_sign(p, "**")) {
        return parse_descendants(p, item);
    }
    if (is_sign(p, "*")) {
        item->kind = PATH_ANY_KEY;
        return advance(p);
    }
    if (!is_name) {
        return bad_syntax(p);
    }
    bool may_call = p->token == TOKEN_WORD;
    item->text = p->text;
    TRY(advance(p));
    return may_call && is_sign(p, "(") ? parse_method(p, item) : STATUS_OK;
}

static enum status
parse_subscripts(struct parser *p, struct path_item *item)
{
    unsigned capacity = 0;
    TRY(advance(p));
    if (is_sign(p, "*")) {
        item->kind = PATH_ANY_ELEMENT;
        TRY(advance(p));
        return expect(p, "]");
    }
    item->kind = PATH_ELEMENTS;
    p->subscripts++;
    for (bool more = true; more;) {
        if (item->subscript_count == capacity) {
            capacity = 2 * capacity + 2;
            struct path_subscript *grown =
                arena_array(p->arena, struct path_subscript, capacity);
            if (item->subscript_count > 0) {
                memcpy(grown, item->subscripts, item->subscript_count * sizeof(*grown));
            }
            item->subscripts = grown;
        }
        struct path_subscript *subscript = &item->subscripts[item->subscript_count++];
        TRY(parse_sum(p, &subscript->from));
        if (is_word(p, "to")) {
            TRY(advance(p));
            TRY(parse_sum(p, &subscript->to));
        }
        more = is_sign(p, ",");
        TRY(more ? advance(p) : STATUS_OK);
    }
    p->subscripts--;
    return expect(p, "]");
}

static enum status
parse_parentheses(struct parser *p, parse_fn inner, struct path_item **out)
{
    TRY(expect(p, "("));
    TRY(inner(p, out));
    return expect(p, ")");
}

/* A condition, not a value. */
static enum status
parse_test_only(struct parser *p, struct path_item **out)
{
    TRY(parse_condition(p, out));
    return path_is_condition(*out) ? STATUS_OK : bad_syntax(p);
}

static bool
is_step(const struct parser *p)
{
    return is_sign(p, ".") || is_sign(p, "[") || is_sign(p, "?");
}

static enum status
parse_steps(struct parser *p, struct path_item *item)
{
    while (item->next != NULL) {
        item = item->next;
    }
    for (;; item = item->next) {
        if (!is_step(p)) {
            return STATUS_OK;
        }
        struct path_item *next = new_item(p, PATH_KEY);
        if (is_sign(p, "[")) {
            TRY(parse_subscripts(p, next));
        } else if (is_sign(p, ".")) {
            TRY(advance(p));
            TRY(parse_key(p, next));
        } else {
            next->kind = PATH_FILTER;
            p->filters++;
            TRY(advance(p));
            TRY(parse_parentheses(p, parse_test_only, &next->left));
            p->filters--;
        }
        item->next = next;
    }
}

/* ---- values ---- */

static bool
is_literal(const struct parser *p, const char *word) /* in small letters only */
{
    return p->token == TOKEN_WORD && slice_equal(p->text, slice_from_text(word));
}

static enum status
parse_value(struct parser *p, struct path_item **out)
{
    struct path_item *item = new_item(p, PATH_NULL);
    *out = item;
    item->text = p->text;
    if (p->token == TOKEN_STRING || p->token == TOKEN_NUMBER || p->token == TOKEN_VARIABLE) {
        item->kind = p->token == TOKEN_STRING   ? PATH_STRING
                     : p->token == TOKEN_NUMBER ? PATH_NUMBER
                                                : PATH_VARIABLE;
    } else if (is_literal(p, "true") || is_literal(p, "false")) {
        item->kind = is_literal(p, "true") ? PATH_TRUE : PATH_FALSE;
    } else if (is_sign(p, "$")) {
        item->kind = PATH_ROOT;
    } else if (is_sign(p, "@")) {
        item->kind = PATH_CURRENT;
    } else if (is_word(p, "last")) {
        item->kind = PATH_LAST;
    } else if (!is_literal(p, "null")) {
        return bad_syntax(p);
    }
    if (item->kind == PATH_CURRENT && p->filters == 0) {
        return diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "@ is not allowed in root expressions");
    }
    if (item->kind == PATH_LAST && p->subscripts == 0) {
        return diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "LAST is allowed only in array subscripts");
    }
    return advance(p);
}

static bool
is_prefixed_test(const struct parser *p)
{
    return is_sign(p, "!") || is_word(p, "exists");
}

/* !(..), exists (..) or !exists (..) */
static enum status
parse_prefixed_test(struct parser *p, struct path_item **out)
{
    bool negated = is_sign(p, "!");
    TRY(negated ? advance(p) : STATUS_OK);
    struct path_item *inner = NULL;
    if (is_word(p, "exists")) {
        inner = new_item(p, PATH_EXISTS);
        TRY(advance(p));
        TRY(parse_parentheses(p, parse_sum, &inner->left));
    } else {
        TRY(parse_parentheses(p, parse_test_only, &inner));
    }
    *out = inner;
    if (negated) {
        *out = new_item(p, PATH_NOT);
        (*out)->left = inner;
    }
    return STATUS_OK;
}

static enum status
parse_operand(struct parser *p, struct path_item **out)
{
    if (p->begun != NULL) {
        *out = p->begun;
        p->begun = NULL;
        return parse_steps(p, *out);
    }
    if (is_prefixed_test(p)) { /* only a step makes a value of it */
        struct parser start = *p;
        TRY(parse_prefixed_test(p, out));
        return is_step(p) ? parse_steps(p, *out) : bad_syntax(&start);
    }
    if (!is_sign(p, "(")) {
        TRY(parse_value(p, out));
        return parse_steps(p, *out);
    }
    TRY(parse_parentheses(p, parse_condition, out));
    if (path_is_condition(*out) && is_word(p, "is")) {
        struct path_item *test = new_item(p, PATH_IS_UNKNOWN);
        test->left = *out;
        *out = test;
        TRY(advance(p));
        TRY(is_word(p, "unknown") ? advance(p) : bad_syntax(p));
    }
    return parse_steps(p, *out);
}

/* -5 is a number, -(5) and -$ are computed. */
static enum status
parse_unary(struct parser *p, struct path_item **out)
{
    TRY(thread_check_stack(p->diag));
    bool minus = is_sign(p, "-");
    if (!minus && !is_sign(p, "+")) {
        return parse_operand(p, out);
    }
    TRY(advance(p));
    struct path_item *operand = NULL;
    TRY(parse_unary(p, &operand));
    if (path_is_condition(operand)) {
        return bad_syntax(p);
    }
    *out = operand;
    if (operand->kind != PATH_NUMBER || operand->next != NULL) {
        *out = new_item(p, minus ? PATH_MINUS : PATH_PLUS);
        (*out)->left = operand;
    } else if (minus) {
        bool was_minus = operand->text.data[0] == '-';
        struct slice text = operand->text;
        uint8_t *bytes = arena_alloc(p->arena, text.size + 1);
        bytes[0] = '-';
        memcpy(bytes + 1, text.data, text.size);
        operand->text = was_minus ? slice_make(text.data + 1, text.size - 1)
                                  : slice_make(bytes, text.size + 1);
    }
    return STATUS_OK;
}

struct sign {
    const char *text;
    enum path_kind kind;
};

static const struct sign *
find_sign(const struct parser *p, const struct sign *signs, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (is_sign(p, signs[i].text)) {
            return &signs[i];
        }
    }
    return NULL;
}

/* Operands with operators of one rank between them, from the left. */
static enum status
parse_chain(struct parser *p, const struct sign *signs, size_t count, parse_fn operand,
            struct path_item **out)
{
    TRY(operand(p, out));
    for (const struct sign *sign; (sign = find_sign(p, signs, count)) != NULL;) {
        if (++p->operators > OPERATORS_MAX) {
            return diag_fail(p->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                             "a jsonpath may have at most %u operators", OPERATORS_MAX);
        }
        struct path_item *both = new_item(p, sign->kind);
        both->left = *out;
        *out = both;
        TRY(advance(p));
        TRY(operand(p, &both->right));
        bool of_conditions = sign->kind == PATH_OR || sign->kind == PATH_AND;
        if (path_is_condition(both->left) != of_conditions ||
            path_is_condition(both->right) != of_conditions) {
            return bad_syntax(p);
        }
    }
    return STATUS_OK;
}

static enum status
parse_product(struct parser *p, struct path_item **out)
{
    static const struct sign signs[] = {
        {"*", PATH_MULTIPLY}, {"/", PATH_DIVIDE}, {"%", PATH_MODULO}};
    return parse_chain(p, signs, ARRAY_SIZE(signs), parse_unary, out);
}

static enum status
parse_sum(struct parser *p, struct path_item **out)
{
    static const struct sign signs[] = {{"+", PATH_ADD}, {"-", PATH_SUBTRACT}};
    return parse_chain(p, signs, ARRAY_SIZE(signs), parse_product, out);
}

/* ---- conditions ---- */

static enum status
parse_pattern(struct parser *p, struct path_item *item)
{
    static const char known[] = "ismxq";
    if (p->token != TOKEN_STRING) {
        return bad_syntax(p);
    }
    item->text = p->text;
    TRY(advance(p));
    if (!is_word(p, "flag")) {
        return STATUS_OK;
    }
    TRY(advance(p));
    uint8_t *flags = arena_alloc(p->arena, sizeof(known));
    for (size_t i = 0; i < p->text.size && p->token == TOKEN_STRING; i++) {
        if (p->text.data[i] == 0 || strchr(known, p->text.data[i]) == NULL) {
            (void)diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                            "invalid input syntax for type jsonpath");
            diag_detail(p->diag, "Unrecognized flag character \"%c\" in LIKE_REGEX predicate.",
                        p->text.data[i]);
            return STATUS_INVALID;
        }
    }
    for (const char *flag = known; *flag != '\0'; flag++) {
        if (p->text.size > 0 && memchr(p->text.data, *flag, p->text.size) != NULL) {
            flags[item->flags.size++] = (uint8_t)*flag;
        }
    }
    item->flags.data = flags;
    return p->token == TOKEN_STRING ? advance(p) : bad_syntax(p);
}

static enum status
parse_comparison(struct parser *p, struct path_item **out)
{
    static const struct sign signs[] = {{"==", PATH_EQUAL},        {"!=", PATH_NOT_EQUAL},
                                        {"<", PATH_LESS},          {"<>", PATH_NOT_EQUAL},
                                        {"<=", PATH_LESS_EQUAL},   {">", PATH_GREATER},
                                        {">=", PATH_GREATER_EQUAL}};
    TRY(parse_sum(p, out));
    const struct sign *sign = find_sign(p, signs, ARRAY_SIZE(signs));
    bool starts = is_word(p, "starts"), like = is_word(p, "like_regex");
    if (sign == NULL && !starts && !like) {
        return STATUS_OK;
    }
    if (path_is_condition(*out)) {
        return bad_syntax(p);
    }
    struct path_item *test = new_item(p, starts ? PATH_STARTS_WITH
                                         : like ? PATH_LIKE_REGEX
                                                : sign->kind);
    test->left = *out;
    *out = test;
    TRY(advance(p));
    if (like) {
        return parse_pattern(p, test);
    }
    if (!starts) {
        TRY(parse_sum(p, &test->right));
        return path_is_condition(test->right) ? bad_syntax(p) : STATUS_OK;
    }
    TRY(is_word(p, "with") ? advance(p) : bad_syntax(p));
    return p->token == TOKEN_STRING || p->token == TOKEN_VARIABLE ? parse_value(p, &test->right)
                                                                  : bad_syntax(p);
}

static enum status
parse_test(struct parser *p, struct path_item **out)
{
    if (is_prefixed_test(p)) {
        TRY(parse_prefixed_test(p, out));
        if (!is_step(p)) {
            return STATUS_OK;
        }
        p->begun = *out;
    }
    return parse_comparison(p, out);
}

static enum status
parse_and(struct parser *p, struct path_item **out)
{
    static const struct sign signs[] = {{"&&", PATH_AND}};
    return parse_chain(p, signs, 1, parse_test, out);
}

static enum status
parse_condition(struct parser *p, struct path_item **out)
{
    static const struct sign signs[] = {{"||", PATH_OR}};
    TRY(thread_check_stack(p->diag));
    return parse_chain(p, signs, 1, parse_and, out);
}

enum status
path_parse(struct slice text, struct arena *arena, struct path *out, struct diag *diag)
{
    struct parser parser = {
        .at = text.data, .end = text.data + text.size, .arena = arena, .diag = diag};
    *out = (struct path){0};
    TRY(advance(&parser));
    if (parser.token == TOKEN_END) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         "invalid input syntax for type jsonpath: \"%.*s\"",
                         number_text_shown(text), (const char *)text.data);
    }
    out->is_strict = is_word(&parser, "strict");
    if (out->is_strict || is_word(&parser, "lax")) {
        TRY(advance(&parser));
    }
    TRY(parse_condition(&parser, &out->root));
    out->has_keyvalue = parser.has_keyvalue;
    return parser.token == TOKEN_END ? STATUS_OK : bad_syntax(&parser);
}
