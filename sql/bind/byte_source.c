/* byte_source.c: see byte_source.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/byte_source.h"
#include "base/codec.h"
#include "sql/parse/parse_limits.h"
#include "sql/types/byte_text.h"
#include "sql/types/number_text.h"
#include "sql/types/utf8.h"

#include <strings.h>

#define BYTE_ESCAPE_SIZE 4U

static bool
begins_with(struct slice text, const char *prefix)
{
    return text.size >= strlen(prefix) &&
           strncasecmp((const char *)text.data, prefix, strlen(prefix)) == 0;
}

/* Returns the number that `count` digits at `at` spell, or -1. */
static int64_t
number_at(struct slice text, size_t at, unsigned count, int base)
{
    int64_t number = 0;
    for (size_t i = at; i < at + count; i++) {
        const int digit = i < text.size ? hex_digit(text.data[i]) : -1;
        if (digit < 0 || digit >= base) {
            return -1;
        }
        number = number * base + digit;
    }
    return number;
}

static void
spell_literal(struct slice literal, struct buf *out)
{
    size_t blank_count = 0;
    for (size_t at = 0; at < literal.size;) {
        const bool is_escape = literal.data[at] == '\\' && at + 1 < literal.size;
        const int64_t byte = !is_escape                    ? -1
                             : literal.data[at + 1] == 'x' ? number_at(literal, at + 2, 2, 16)
                                                           : number_at(literal, at + 1, 3, 8);
        if (byte >= 0 && (byte & 0x80) != 0) {
            uint8_t character[4];
            buf_append(out, character, utf8_encode((uint8_t)byte, character));
            blank_count += BYTE_ESCAPE_SIZE - 1;
            at += BYTE_ESCAPE_SIZE;
        } else {
            buf_append(out, literal.data + at, is_escape ? 2 : 1);
            at += is_escape ? 2 : 1;
        }
    }
    for (; blank_count > 0; blank_count--) {
        buf_u8(out, ' ');
    }
}

void
byte_source_spell(struct slice text, struct buf *text_out)
{
    const uint8_t *copied = text.data, *end = text.data + text.size;
    for (struct slice token; (token = parse_next_token(&text)).size > 0;) {
        if (begins_with(token, "e'")) {
            buf_append(text_out, copied, (size_t)(token.data - copied));
            spell_literal(token, text_out);
            copied = token.data + token.size;
        }
    }
    buf_append(text_out, copied, (size_t)(end - copied));
}

const char *
byte_source_spelled(enum database_encoding encoding, const char *text, struct arena *arena)
{
    if (encoding == DATABASE_UTF8 || strchr(text, '\\') == NULL) {
        return text;
    }
    struct buf spelled = BUF_EMPTY;
    byte_source_spell(slice_from_text(text), &spelled);
    text = arena_strndup(arena, spelled.data, spelled.size);
    buf_deinit(&spelled);
    return text;
}

/* ---- checks ---- */

/* A quoted token with Unicode escapes. */
struct escaped {
    struct slice text;
    uint8_t mark;
    bool has_letters; /* \u0041 and \U00000041, in place of \0041 and \+000041 */
};

static int64_t
code_behind_mark(const struct escaped *token, size_t at)
{
    const uint8_t next = token->text.data[at];
    if (token->has_letters) {
        return next == 'u' || next == 'U'
                   ? number_at(token->text, at + 1, next == 'u' ? 4 : 8, 16)
                   : -1;
    }
    return next == '+' ? number_at(token->text, at + 1, 6, 16)
                       : number_at(token->text, at, 4, 16);
}

/* What is no character at all is left to the grammar. */
static enum status
check_escapes(enum database_encoding encoding, const struct escaped *token, struct diag *diag)
{
    int64_t high = 0;
    for (size_t at = 0; at + 1 < token->text.size; at++) {
        int64_t code = token->text.data[at] == token->mark ? code_behind_mark(token, ++at) : -1;
        if (code >= 0xd800 && code < 0xdc00) {
            high = 0x10000 + ((code & 0x3ff) << 10);
            continue;
        }
        if (code >= 0xdc00 && code < 0xe000) {
            code = high != 0 ? high + (code & 0x3ff) : -1;
        }
        if (code > 0 && code <= 0x10ffff) {
            TRY(byte_text_check_code(encoding, (uint32_t)code, diag));
        }
    }
    return STATUS_OK;
}

/* Of a U&".." whose escapes have been checked. */
static enum status
check_escaped_name(enum database_encoding encoding, const struct escaped *token,
                   struct arena *arena, struct diag *diag)
{
    const struct slice text = token->text;
    uint8_t *name = arena_alloc(arena, text.size + 1);
    size_t size = 0;
    for (size_t at = 1; at + 1 < text.size; at++) {
        const int64_t code =
            text.data[at] == token->mark ? code_behind_mark(token, at + 1) : -1;
        if (code > 0 && code <= UINT8_MAX) {
            size += utf8_encode((uint32_t)code, name + size);
            at += text.data[at + 1] == '+' ? strlen("+000041") : strlen("0041");
        } else {
            name[size++] = text.data[at];
            at += text.data[at] == token->mark || text.data[at] == '"'; /* these are doubled */
        }
    }
    return byte_text_check_name(encoding, slice_make(name, size), diag);
}

/* Takes what follows a U&, which is several tokens if it has doubled quotes or several
 * lines. */
static struct escaped
take_unicode_token(struct slice *text_io)
{
    const uint8_t *start = text_io->data, quote = start[0];
    struct slice rest = *text_io, next;
    while ((next = parse_next_token(&rest)).size > 0 && next.data[0] == quote) {
        *text_io = rest;
    }
    struct escaped token = {slice_make(start, (size_t)(text_io->data - start)), '\\', false};
    if (next.size == strlen("uescape") && begins_with(next, "uescape")) {
        next = parse_next_token(&rest);
        token.mark = next.size >= 3 ? next.data[next.size - 2] : token.mark;
    }
    return token;
}

enum status
byte_source_check(enum database_encoding encoding, const char *text, struct arena *arena,
                  struct diag *diag)
{
    if (encoding == DATABASE_UTF8) {
        return STATUS_OK;
    }
    struct slice rest = slice_from_text(text);
    for (struct slice token; (token = parse_next_token(&rest)).size > 0;) {
        if (begins_with(token, "e'")) {
            TRY(check_escapes(encoding, &(struct escaped){token, '\\', true}, diag));
        } else if (token.size == 1 && begins_with(token, "u") &&
                   (begins_with(rest, "&'") || begins_with(rest, "&\""))) {
            rest = slice_make(rest.data + 1, rest.size - 1);
            const struct escaped escaped = take_unicode_token(&rest);
            TRY(check_escapes(encoding, &escaped, diag));
            TRY(escaped.text.data[0] == '"'
                    ? check_escaped_name(encoding, &escaped, arena, diag)
                    : STATUS_OK);
        } else if (parse_is_name(token) && !utf8_is_ascii(token)) {
            TRY(byte_text_check_name(encoding, slice_from_text(parse_name_of(token, arena)),
                                     diag));
        }
    }
    return STATUS_OK;
}

static bool
is_about_shared(const struct ast_statement *statement)
{
    switch (statement->kind) {
    case AST_ALTER_ROLE:
    case AST_ALTER_SYSTEM:
    case AST_ALTER_TABLESPACE:
    case AST_ALTER_DATABASE:
    case AST_CREATE_DATABASE:
    case AST_CREATE_ROLE:
    case AST_CREATE_TABLESPACE:
    case AST_RENAME_ROLE:
        return true;
    default:
        return false;
    }
}

static enum status
check_shared(enum database_encoding encoding, const char *text,
             const struct parsed_script *script, struct diag *diag)
{
    for (unsigned i = 0; encoding != DATABASE_UTF8 && i < script->count; i++) {
        const struct ast_statement *statement = script->statements[i];
        struct slice rest = slice_make(text + statement->text_offset,
                                       is_about_shared(statement) ? statement->text_size : 0);
        for (struct slice token; (token = parse_next_token(&rest)).size > 0;) {
            if (!utf8_is_ascii(token)) {
                (void)byte_text_refuse(
                    encoding, "a name or password beyond ASCII that all databases share", diag);
                diag_hint(diag, "Run the statement in a database with encoding UTF8.");
                return STATUS_UNSUPPORTED;
            }
        }
    }
    return STATUS_OK;
}

enum status
byte_source_parse(enum database_encoding encoding, const char *text, struct arena *arena,
                  struct parsed_script *script_out, struct diag *diag)
{
    TRY(parse_script(text, arena, script_out, diag));
    TRY(byte_source_check(encoding, text, arena, diag));
    return check_shared(encoding, text, script_out, diag);
}
