/* parse_tokens.c: the tokens of a body. Quotes and comments are SQL's (sql/parse). Each sign is
 * a token of its own, except for := and ..
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "sql/parse/parse_limits.h"
#include "sql/plpgsql/parser.h"
#include "sql/types/utf8.h"

#include <strings.h>

static bool
is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

static bool
is_sign(uint8_t byte)
{
    return strchr("+-*/<>=~!@#%^&|`?", byte) != NULL;
}

/* Corrects the size of a token of SQL. The body ends with a zero byte. */
static size_t
own_size(struct slice token)
{
    const char *text = (const char *)token.data;
    if (strncmp(text, ":=", 2) == 0 || strncmp(text, "..", 2) == 0) {
        return 2;
    }
    if (text[0] == '$' && is_digit(token.data[1])) {
        return 1 + strspn(text + 1, "0123456789");
    }
    bool ends_range = is_digit(token.data[0]) && strncmp(text + token.size - 1, "..", 2) == 0;
    return token.size - ends_range;
}

/* A string goes on in the quoted parts that follow it. The grammar of SQL checks the gaps. */
static size_t
string_size(struct slice token, struct slice rest)
{
    for (struct slice next;
         (next = parse_next_token(&rest)).size > 0 && next.data[0] == '\'';) {
        token.size = (size_t)(rest.data - token.data);
    }
    return token.size;
}

enum status
pl__tokenize(struct sql_context *cx, const char *body, struct buf *tokens_out)
{
    struct slice rest = slice_from_text(body);
    const uint8_t *end = rest.data + rest.size, *counted = rest.data, *signs_end = rest.data;
    struct pl_token token = {.line = 1};
    do {
        token.text = rest.data < signs_end ? slice_make(rest.data, 1) : parse_next_token(&rest);
        if (token.text.size > 0 && is_sign(token.text.data[0])) {
            signs_end = MAX(signs_end, token.text.data + token.text.size);
            token.text.size = 1;
        } else if (token.text.size > 0 && token.text.data[0] == '\'') {
            token.text.size = string_size(token.text, rest);
        } else if (token.text.size > 0) {
            token.text.size = own_size(token.text);
        }
        for (; counted < token.text.data; counted++) {
            token.line += *counted == '\n';
        }
        rest.data = token.text.data + token.text.size;
        rest.size = (size_t)(end - rest.data);
        buf_append(tokens_out, &token, sizeof(token));
        TRY(waiter_progress(50, cx->diag));
        if (cx->arena->budget_bytes != 0 && tokens_out->size > cx->arena->budget_bytes) {
            return sql_out_of_memory(cx);
        }
    } while (token.text.size > 0);
    return STATUS_OK;
}

bool
pl__is(const struct pl_token *token, const char *words)
{
    while (*words != '\0') {
        size_t size = strcspn(words, " ");
        if (size == token->text.size &&
            strncasecmp(words, (const char *)token->text.data, size) == 0) {
            return true;
        }
        words += size + (words[size] == ' ');
    }
    return false;
}

bool
pl__is_name(const struct pl_token *token)
{
    const struct slice text = token->text;
    return parse_is_name(text) ||
           (text.size > 1 && text.data[0] == '$' && is_digit(text.data[1]));
}

bool
pl__is_string(const struct pl_token *token)
{
    const struct slice text = token->text;
    return text.size > 1 && (text.data[text.size - 1] == '\'' ||
                             (text.data[0] == '$' && text.data[text.size - 1] == '$'));
}

bool
pl__take(struct pl_parser *p, const char *words)
{
    bool fits = pl__is(p->at, words);
    p->at += fits;
    return fits;
}

static void
set_position(struct pl_parser *p, const struct pl_token *token, ptrdiff_t distance)
{
    const struct slice body = slice_from_text(p->routine->function->body);
    const size_t offset = (size_t)MAX(token->text.data - body.data + distance, 0);
    p->diag->position = (int)utf8_length(slice_make(body.data, MIN(offset, body.size))) + 1;
}

enum status
pl__point_at(struct pl_parser *p, const struct pl_token *token, enum status status)
{
    if (status != STATUS_OK) {
        set_position(p, token, 0);
    }
    return status;
}

enum status
pl__point_into(struct pl_parser *p, const struct pl_token *token, const char *text,
               size_t added_size, enum status status)
{
    if (status == STATUS_OK || p->diag->position == 0) {
        return pl__point_at(p, token, status);
    }
    const size_t offset = utf8_offset(slice_from_text(text), (size_t)p->diag->position - 1);
    set_position(p, token, (ptrdiff_t)offset - (ptrdiff_t)added_size);
    return status;
}

enum status
pl__fail_at(struct pl_parser *p, const struct pl_token *token, const char *sqlstate,
            const char *format, ...)
{
    if (p->diag->status == STATUS_OK) {
        va_list args;
        va_start(args, format);
        diag_vfail(p->diag, STATUS_INVALID, sqlstate, format, args);
        va_end(args);
        set_position(p, token, 0);
    }
    return STATUS_INVALID;
}

enum status
pl__syntax_error(struct pl_parser *p, const char *message)
{
    const struct slice text = p->at->text;
    return text.size == 0
               ? pl__fail_at(p, p->at, SQLSTATE_SYNTAX_ERROR, "%s at end of input", message)
               : pl__fail_at(p, p->at, SQLSTATE_SYNTAX_ERROR, "%s at or near \"%.*s\"", message,
                             (int)text.size, (const char *)text.data);
}

enum status
pl__expect(struct pl_parser *p, const char *word)
{
    return pl__take(p, word) ? STATUS_OK : pl__syntax_error(p, "syntax error");
}

enum status
pl__name(struct pl_parser *p, const char **name_out)
{
    *name_out = "";
    if (!pl__is_name(p->at)) {
        return pl__syntax_error(p, "syntax error");
    }
    *name_out = parse_name_of(p->at++->text, p->arena);
    return STATUS_OK;
}

enum status
pl__names(struct pl_parser *p, const char **names_out, unsigned count_max, unsigned *count_out)
{
    *count_out = 0;
    do {
        TRY(pl__name(p, &names_out[(*count_out)++]));
    } while (*count_out < count_max && pl__take(p, "."));
    return STATUS_OK;
}

/* The positions of parse_expression() count in a SELECT of its text. */
enum status
pl__parse_expression(struct pl_parser *p, const struct pl_token *first, const char *before,
                     const char *after, struct ast_expr **expr_out)
{
    const size_t select_size = strlen("SELECT ");
    const char *query =
        arena_printf(p->arena, "SELECT %s%s%s", before, pl__text(p, first, p->at), after);
    return pl__point_into(p, first, query, select_size + strlen(before),
                          parse_expression(query + select_size, p->arena, expr_out, p->diag));
}

enum status
pl__string(struct pl_parser *p, const char **text_out)
{
    const struct pl_token *first = p->at;
    struct ast_expr *expr = NULL;
    *text_out = "";
    while (pl__is_string(p->at)) { /* a string may go on in the next line */
        p->at++;
    }
    TRY(p->at == first ? STATUS_OK : pl__parse_expression(p, first, "", "", &expr));
    if (expr == NULL || expr->kind != AST_STRING) {
        return pl__syntax_error(p, "syntax error");
    }
    *text_out = expr->text;
    return STATUS_OK;
}

const struct pl_token *
pl__find(const struct pl_token *from, const char *words)
{
    for (int depth = 0; from->text.size > 0 && !pl__is(from, ";"); from++) {
        if (depth == 0 && pl__is(from, words)) {
            break;
        }
        depth += pl__is(from, "( [") - pl__is(from, ") ]");
    }
    return from;
}

char *
pl__text(struct pl_parser *p, const struct pl_token *first, const struct pl_token *end)
{
    const uint8_t *stop =
        first == end ? first->text.data : end[-1].text.data + end[-1].text.size;
    return arena_strndup(p->arena, first->text.data, (size_t)(stop - first->text.data));
}
