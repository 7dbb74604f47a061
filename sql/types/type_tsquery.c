/* type_tsquery.c: tsquery: a condition on words: 'cat':A & !( 'do':* | 'ox' ).
 *
 * A value is stored in the binary form of the protocol (storage/value/words.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/thread.h"
#include "sql/types/type_internal.h"
#include "storage/value/words.h"

#include <ctype.h>

#define NODES_MAX 1000U /* bounds every recursion over a value */

static const char weights[] = "DCBA";

static enum status
check_node(const struct tsquery_node *node, size_t count_before, struct diag *diag)
{
    if (node->kind == TSQUERY_PHRASE) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "the phrase operator of tsquery is not supported");
    }
    if (count_before == NODES_MAX || node->word.text.size > WORD_BYTES_MAX) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED, "%s",
                         count_before == NODES_MAX ? "tsquery is too large"
                                                   : "word is too long in tsquery");
    }
    return STATUS_OK;
}

/* ---- reading text ---- */

struct reading {
    struct slice source;
    char *at;
    struct arena *arena;
    struct diag *diag;
    struct buf nodes; /* in postfix order, the reverse of the stored one */
};

static enum status
bad_text(const struct reading *r, const char *what)
{
    return diag_fail(r->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s in tsquery: \"%.*s\"",
                     what, (int)r->source.size, (const char *)r->source.data);
}

static char
peek(struct reading *r)
{
    r->at += strspn(r->at, " \t\n\v\f\r");
    return *r->at;
}

static bool
take(struct reading *r, char sign)
{
    bool found = peek(r) == sign;
    r->at += found;
    return found;
}

static enum status
add_node(struct reading *r, struct tsquery_node node)
{
    TRY(check_node(&node, r->nodes.size / sizeof(node), r->diag));
    buf_append(&r->nodes, &node, sizeof(node));
    return STATUS_OK;
}

static enum status
read_word(struct reading *r)
{
    char first = peek(r);
    const char *word = first == ':' ? NULL : type__read_word(r->arena, &r->at, "!&|()<");
    if (word == NULL) {
        return bad_text(r, first == '\0' ? "no operand" : "syntax error");
    }
    struct tsquery_node node = {.word.text = slice_from_text(word)};
    for (size_t left = *r->at == ':' ? strspn(++r->at, "*abcdABCD") : 0; left > 0; left--) {
        const char *weight = strchr(weights, toupper((uint8_t)*r->at++));
        node.is_prefix |= weight == NULL;
        node.word.weights |= weight == NULL ? 0 : 1U << (weight - weights);
    }
    return add_node(r, node);
}

/* Reads an expression whose weakest operator is `level`. */
static enum status
read_level(struct reading *r, enum tsquery_kind level)
{
    const struct tsquery_node node = {.kind = level};
    TRY(thread_check_stack(r->diag));
    if (level != TSQUERY_NOT) {
        TRY(read_level(r, level - 1));
        while (take(r, level == TSQUERY_OR ? '|' : '&')) {
            TRY(read_level(r, level - 1));
            TRY(add_node(r, node));
        }
        return take(r, '<') ? add_node(r, (struct tsquery_node){.kind = TSQUERY_PHRASE})
                            : STATUS_OK;
    }
    if (take(r, '!')) {
        TRY(read_level(r, level));
        return add_node(r, node);
    }
    if (!take(r, '(')) {
        return read_word(r);
    }
    TRY(read_level(r, TSQUERY_OR));
    return take(r, ')') ? STATUS_OK : bad_text(r, "syntax error");
}

static struct slice
encode(const struct reading *r)
{
    const struct tsquery_node *all = (const void *)r->nodes.data;
    size_t count = r->nodes.size / sizeof(*all);
    struct buf out = BUF_EMPTY;
    type__put_big(&out, count, WORDS_HEADER_BYTES);
    while (count > 0) {
        const struct tsquery_node *node = &all[--count];
        if (node->kind == TSQUERY_WORD) {
            buf_u8(&out, TSQUERY_TAG_WORD);
            buf_u8(&out, (uint8_t)node->word.weights);
            buf_u8(&out, node->is_prefix);
            buf_append(&out, node->word.text.data, node->word.text.size + 1);
        } else {
            buf_u8(&out, TSQUERY_TAG_OPERATOR);
            buf_u8(&out, (uint8_t)node->kind);
        }
    }
    struct slice bytes = arena_copy(r->arena, buf_slice(&out));
    buf_deinit(&out);
    return bytes;
}

static enum status
tsquery_read(const struct styled_text *source, struct arena *arena, struct value *out,
             struct diag *diag)
{
    struct reading r = {.source = source->text, .arena = arena, .diag = diag};
    TRY(type__check_utf8(source->text, diag));
    r.at = arena_strndup(arena, source->text.data, source->text.size);
    enum status status = peek(&r) == '\0' ? STATUS_OK : read_level(&r, TSQUERY_OR);
    if (status == STATUS_OK && peek(&r) != '\0') {
        status = bad_text(&r, "syntax error");
    }
    out->bytes = encode(&r);
    buf_deinit(&r.nodes);
    return status;
}

/* ---- showing ---- */

static void
show_node(const uint8_t *at, enum tsquery_kind parent, struct buf *out)
{
    const struct tsquery_node node = tsquery_next(&at);
    if (node.kind == TSQUERY_WORD) {
        type__show_word(node.word.text.data, out);
        buf_append_text(out, node.is_prefix ? ":*" : node.word.weights != 0 ? ":" : "");
        for (size_t i = strlen(weights); i-- > 0;) {
            buf_append(out, &weights[i], node.word.weights >> i & 1);
        }
        return;
    }
    buf_append_text(out, node.kind > parent ? "( " : "");
    if (node.kind != TSQUERY_NOT) {
        show_node(tsquery_skip(at), node.kind, out);
    }
    buf_append_text(out, node.kind == TSQUERY_NOT  ? "!"
                         : node.kind == TSQUERY_OR ? " | "
                                                   : " & ");
    show_node(at, node.kind, out);
    buf_append_text(out, node.kind > parent ? " )" : "");
}

static void
tsquery_show(const struct type *type, const struct value *value, const struct text_style *style,
             struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    if (value->bytes.size > WORDS_HEADER_BYTES) {
        show_node(value->bytes.data + WORDS_HEADER_BYTES, TSQUERY_OR, out);
    }
}

/* ---- binary ---- */

static bool
begins_with_node(const uint8_t *at, size_t size)
{
    if (size >= 2 && at[0] == TSQUERY_TAG_OPERATOR) {
        return at[1] >= TSQUERY_NOT && at[1] <= TSQUERY_PHRASE;
    }
    return size > 4 && at[0] == TSQUERY_TAG_WORD && at[1] >> strlen(weights) == 0 &&
           at[2] <= 1 && at[3] != 0 && memchr(at + 3, 0, size - 3) != NULL;
}

static enum status
tsquery_receive(const struct type *type, int32_t typmod, struct slice bytes,
                struct arena *arena, struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    if (bytes.size < WORDS_HEADER_BYTES) {
        return type__short_binary(bytes, diag);
    }
    const uint8_t *at = bytes.data + WORDS_HEADER_BYTES, *end = bytes.data + bytes.size;
    uint32_t count = 0;
    for (unsigned open = at != end; open > 0; open--) {
        if (!begins_with_node(at, (size_t)(end - at))) {
            return type__bad_binary(diag);
        }
        const struct tsquery_node node = tsquery_next(&at);
        TRY(check_node(&node, count++, diag));
        TRY(node.kind == TSQUERY_WORD ? type__check_utf8(node.word.text, diag) : STATUS_OK);
        open += tsquery_operand_count(node.kind);
    }
    if (at != end || count != __builtin_bswap32(get_u32(bytes.data))) {
        return type__bad_binary(diag);
    }
    out->bytes = arena_copy(arena, bytes);
    return STATUS_OK;
}

static enum status
tsquery_recode(const struct binary_source *source, recode_fn *each, struct buf *out,
               struct diag *diag)
{
    struct reader in = reader_make(source->bytes);
    type__copy_bytes(&in, WORDS_HEADER_BYTES, out);
    while (reader_left(&in) > 0) {
        if (in.next[0] == TSQUERY_TAG_WORD) {
            type__copy_bytes(&in, 3, out);
            TRY(type__recode_word(source->map, &in, each, out, diag));
        } else {
            bool has_distance = reader_left(&in) > 1 && in.next[1] == TSQUERY_PHRASE;
            type__copy_bytes(&in, has_distance ? 4 : 2, out);
        }
    }
    return STATUS_OK;
}

const struct type_ops type_tsquery_ops = {.read = tsquery_read,
                                          .show = tsquery_show,
                                          .receive = tsquery_receive,
                                          .send = type__send_words,
                                          .recode = tsquery_recode};
