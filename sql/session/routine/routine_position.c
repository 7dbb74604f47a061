/* routine_position.c: where an error in a body is, in the client's text or in an internal one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "sql/parse/parse_limits.h"
#include "sql/session/routine/routine.h"
#include "sql/types/utf8.h"

/* Returns byte `offset` of the body in a token $tag$..$tag$; NULL if it has another text. */
static const uint8_t *
find_in_dollars(struct slice token, struct slice body, size_t offset)
{
    const uint8_t *tag_end = memchr(token.data + 1, '$', token.size - 1);
    if (tag_end == NULL || token.size != body.size + 2 * (size_t)(tag_end + 1 - token.data)) {
        return NULL;
    }
    return memcmp(tag_end + 1, body.data, body.size) == 0 ? tag_end + 1 + offset : NULL;
}

/* The same for '..' and E'..'. Of the escapes, only those of a quote or backslash match. */
static const uint8_t *
find_in_quotes(struct slice token, struct slice body, size_t offset)
{
    const bool has_escapes = token.data[0] != '\'';
    const uint8_t *at = token.data + 1 + has_escapes, *end = token.data + token.size - 1;
    const uint8_t *found = end;
    for (size_t i = 0; i < body.size; i++, at++) {
        found = i == offset ? at : found;
        at += at < end && (*at == '\'' || (has_escapes && *at == '\\'));
        if (at >= end || *at != body.data[i]) {
            return NULL;
        }
    }
    return at == end ? found : NULL;
}

static bool
place_in_source(const struct routine *routine, struct diag *diag)
{
    const uint8_t *text = (const uint8_t *)routine->source->prepared->text, *found = NULL;
    const struct ast_statement *ast = routine->source->compiled->ast;
    const struct slice body = slice_from_text(routine->function->body);
    const size_t offset = utf8_offset(body, (size_t)diag->position - 1);
    struct slice rest = slice_make(text + ast->text_offset, ast->text_size), token;
    while (found == NULL && (token = parse_next_token(&rest)).size > 0) {
        if (token.data[0] == '$') {
            found = find_in_dollars(token, body, offset);
        } else if (token.size > 1 && token.data[token.size - 1] == '\'') {
            found = find_in_quotes(token, body, offset);
        }
    }
    if (found != NULL) {
        diag->position = (int)utf8_length(slice_make(text, (size_t)(found - text))) + 1;
    }
    return found != NULL;
}

bool
routine__place_error(const struct routine *routine, struct diag *diag)
{
    if (diag->position > 0 && routine->source != NULL && place_in_source(routine, diag)) {
        return true;
    }
    const bool is_do_block = routine->function->func.oid == 0;
    return routine__quote_query(diag, routine->function->body) &&
           (routine->is_checked || is_do_block);
}

bool
routine__quote_query(struct diag *diag, const char *text)
{
    if (diag->position == 0) {
        return false;
    }
    diag_set_internal_query(diag, text, diag->position);
    return true;
}
