/* forms.c: hstore as text, in the binary form of the wire, and as JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/unicode.h"
#include "base/wait.h"
#include "sql/extensions/hstore/pairs.h"
#include "sql/types/json.h"

#include <strings.h>

/* ---- text ---- */

struct parser {
    struct slice text;
    size_t at;
    uint8_t *words; /* where the next key or value goes, without quotes and escapes */
    struct diag *diag;
};

/* 0 at the end. */
static uint8_t
peek(const struct parser *p)
{
    return p->at < p->text.size ? p->text.data[p->at] : 0;
}

static bool
is_space(uint8_t c)
{
    return c != 0 && strchr(" \t\n\r\f", c) != NULL;
}

static uint8_t
skip_spaces(struct parser *p)
{
    while (is_space(peek(p))) {
        p->at++;
    }
    return peek(p);
}

/* Bad input is no internal error, so the SQLSTATE is that of PostgreSQL 16 and later. */
static enum status
refuse(const struct parser *p)
{
    if (peek(p) == 0) {
        return diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "Unexpected end of string");
    }
    return diag_fail(p->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "Syntax error near \"%.*s\" at position %zu", (int)utf8_size(peek(p)),
                     (const char *)p->text.data + p->at, p->at);
}

static enum status
expect(struct parser *p, uint8_t c)
{
    TRY(peek(p) == c ? STATUS_OK : refuse(p));
    p->at++;
    return STATUS_OK;
}

/* Without quotes, a word ends at a space, or at a `stop` that is not its first character. */
static enum status
read_word(struct parser *p, uint8_t stop, struct value *out)
{
    const uint8_t *begin = p->words;
    bool is_quoted = skip_spaces(p) == '"';
    TRY(peek(p) == 0 || (peek(p) == '=' && stop == '=') ? refuse(p) : STATUS_OK);
    p->at += is_quoted;
    for (uint8_t c; (c = peek(p)) != 0; p->at++) {
        if (is_quoted ? c == '"' : is_space(c) || (c == stop && p->words != begin)) {
            break;
        }
        p->at += c == '\\';
        TRY(peek(p) == 0 ? refuse(p) : STATUS_OK);
        *p->words++ = peek(p);
    }
    out->bytes = slice_make(begin, (size_t)(p->words - begin));
    out->is_null =
        !is_quoted && out->bytes.size == 4 && strncasecmp((const char *)begin, "null", 4) == 0;
    return is_quoted ? expect(p, '"') : STATUS_OK;
}

static enum status
read_pairs(struct parser *p, struct buf *builder)
{
    while (skip_spaces(p) != 0) {
        struct value key = {0}, value = {0};
        TRY(read_word(p, '=', &key));
        (void)skip_spaces(p);
        TRY(expect(p, '='));
        TRY(expect(p, '>'));
        TRY(read_word(p, ',', &value));
        pairs_add(builder, (struct pair){key.bytes, value});
        TRY(skip_spaces(p) == 0 ? STATUS_OK : expect(p, ','));
        TRY(waiter_progress(1, p->diag));
    }
    return STATUS_OK;
}

static enum status
read_text(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    struct buf builder = BUF_EMPTY;
    TRY(value_from_text(TYPE_TEXT, -1, source->text, arena, out, diag));
    struct parser p = {
        .text = source->text, .words = arena_alloc(arena, source->text.size + 1), .diag = diag};
    return pairs_finish(&builder, read_pairs(&p, &builder), arena, out, diag);
}

static void
append_quoted(struct slice text, struct buf *out)
{
    buf_u8(out, '"');
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '"' || text.data[i] == '\\') {
            buf_u8(out, '\\');
        }
        buf_u8(out, text.data[i]);
    }
    buf_u8(out, '"');
}

static void
show_text(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    const struct pairs pairs = pairs_open(value->bytes);
    for (uint32_t i = 0; i < pairs.count; i++) {
        const struct pair pair = pairs_at(pairs, i);
        buf_append_text(out, i == 0 ? "" : ", ");
        append_quoted(pair.key, out);
        buf_append_text(out, pair.value.is_null ? "=>NULL" : "=>");
        if (!pair.value.is_null) {
            append_quoted(pair.value.bytes, out);
        }
    }
}

/* ---- binary: the number of pairs, then each text behind its size (-1: NULL) ---- */

static enum status
take_bytes(struct reader *in, size_t size, struct slice *out, struct diag *diag)
{
    *out = read_slice(in, size);
    return !in->failed ? STATUS_OK
                       : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                                   "insufficient data left in message");
}

static enum status
take_text(struct reader *in, struct arena *arena, struct value *out, struct diag *diag)
{
    struct slice bytes;
    TRY(take_bytes(in, sizeof(int32_t), &bytes, diag));
    int32_t size = (int32_t)get_be32(bytes.data);
    *out = (struct value){.is_null = size < 0};
    TRY(take_bytes(in, (size_t)MAX(size, 0), &bytes, diag));
    return size < 0 ? STATUS_OK : value_from_binary(TYPE_TEXT, -1, bytes, arena, out, diag);
}

static enum status
take_pairs(struct reader *in, struct arena *arena, struct buf *builder, struct diag *diag)
{
    struct slice head;
    TRY(take_bytes(in, sizeof(uint32_t), &head, diag));
    for (uint32_t count = get_be32(head.data); count > 0; count--) {
        struct value key, value;
        TRY(take_text(in, arena, &key, diag));
        if (key.is_null) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                             "null value not allowed for hstore key");
        }
        TRY(take_text(in, arena, &value, diag));
        pairs_add(builder, (struct pair){key.bytes, value});
    }
    return reader_done(in)
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_BINARY_REPRESENTATION,
                           "incorrect binary data format");
}

static enum status
receive_binary(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    struct reader in = reader_make(bytes);
    struct buf builder = BUF_EMPTY;
    return pairs_finish(&builder, take_pairs(&in, arena, &builder, diag), arena, out, diag);
}

static enum status
send_binary(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    const struct pairs pairs = pairs_open(value->bytes);
    buf_be32(out, pairs.count);
    for (uint32_t i = 0; i < pairs.count; i++) {
        const struct pair pair = pairs_at(pairs, i);
        buf_be32(out, (uint32_t)pair.key.size);
        buf_append(out, pair.key.data, pair.key.size);
        buf_be32(out, pair.value.is_null ? UINT32_MAX : (uint32_t)pair.value.bytes.size);
        buf_append(out, pair.value.bytes.data, pair.value.bytes.size);
    }
    return STATUS_OK;
}

static enum status
recode_binary(const struct binary_source *source, recode_fn *each, struct buf *out,
              struct diag *diag)
{
    const uint8_t *at = source->bytes.data, *end = at + source->bytes.size;
    for (bool is_count = true; end - at >= 4; is_count = false) {
        int32_t size = is_count ? -1 : (int32_t)get_be32(at);
        if (size > end - at - 4) {
            break;
        }
        buf_append(out, at, 4);
        at += 4;
        if (size > 0) {
            size_t begin = out->size;
            TRY(each(source->map, slice_make(at, (size_t)size), out, diag));
            put_be32(out->data + begin - 4, (uint32_t)(out->size - begin));
            at += size;
        }
    }
    buf_append(out, at, (size_t)(end - at));
    return STATUS_OK;
}

const struct type_ops pairs_type_ops = {.read = read_text,
                                        .show = show_text,
                                        .receive = receive_binary,
                                        .send = send_binary,
                                        .recode = recode_binary};

/* ---- JSON ---- */

static bool
is_json_number(struct slice text, struct arena *arena)
{
    struct diag ignored;
    diag_clear(&ignored);
    return text.size > 0 && (text.data[0] == '-' || unicode_is(UNICODE_DIGIT, text.data[0])) &&
           unicode_is(UNICODE_DIGIT, text.data[text.size - 1]) &&
           json_parse(text, arena, NULL, &ignored) == STATUS_OK;
}

void
pairs_append_json(struct pairs pairs, bool is_loose, struct arena *arena, struct buf *out)
{
    buf_u8(out, '{');
    for (uint32_t i = 0; i < pairs.count; i++) {
        const struct pair pair = pairs_at(pairs, i);
        const struct slice text = pair.value.bytes;
        buf_append_text(out, i == 0 ? "" : ", ");
        json_append_string(pair.key, out);
        buf_append_text(out, ": ");
        if (pair.value.is_null) {
            buf_append_text(out, "null");
        } else if (is_loose && text.size == 1 && (text.data[0] == 't' || text.data[0] == 'f')) {
            buf_append_text(out, text.data[0] == 't' ? "true" : "false");
        } else if (is_loose && is_json_number(text, arena)) {
            buf_append(out, text.data, text.size);
        } else {
            json_append_string(text, out);
        }
    }
    buf_u8(out, '}');
}
