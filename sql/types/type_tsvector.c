/* type_tsvector.c: tsvector: a sorted set of words, each with its positions: 'cat':2,7A 'sat'.
 *
 * A value is stored in the binary form of the protocol (docs/format/tuple.md). Words and
 * positions are sorted and unique, so equal values have equal bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "base/wait.h"
#include "sql/types/type_internal.h"
#include "storage/value/words.h"

#include <ctype.h>
#include <stdlib.h>

#define MENTIONS_MAX (1U << 19)
#define POSITIONS_MAX 256U /* of a word; later ones are left out */
#define POSITION_BITS 14   /* the weight has the two bits above */
#define POSITION_MAX ((1U << POSITION_BITS) - 1)

static const char weights[] = "DCBA";

/* One word at one position; position 0: none. */
struct mention {
    const char *word;
    unsigned position, weight;
};

struct reading {
    struct slice source;
    struct arena *arena;
    struct diag *diag;
    struct buf mentions;
};

static enum status
add_mention(struct reading *r, struct mention mention)
{
    size_t size = strlen(mention.word);
    if (size > WORD_BYTES_MAX) {
        return diag_fail(r->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "word is too long (%zu bytes, max %u bytes)", size, WORD_BYTES_MAX);
    }
    if (r->mentions.size == MENTIONS_MAX * sizeof(mention)) {
        return diag_fail(r->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "string is too long for tsvector");
    }
    buf_append(&r->mentions, &mention, sizeof(mention));
    return waiter_progress(size, r->diag);
}

/* Of equal positions the heaviest comes first, and is kept. */
static int
compare_mentions(const void *left, const void *right)
{
    const struct mention *a = left, *b = right;
    int order = a->word == b->word ? 0 : strcmp(a->word, b->word);
    order = order != 0 ? order : (int)a->position - (int)b->position;
    return order != 0 ? order : (int)b->weight - (int)a->weight;
}

/* Writes the first word with its positions; returns how many mentions that word has. */
static size_t
encode_word(const struct mention *all, size_t count, struct buf *out)
{
    unsigned kept[POSITIONS_MAX], kept_count = 0, last = 0;
    size_t i = 0;
    for (; i < count && strcmp(all[i].word, all[0].word) == 0; i++) {
        if (all[i].position != last && kept_count < POSITIONS_MAX) {
            last = all[i].position;
            kept[kept_count++] = all[i].weight << POSITION_BITS | last;
        }
    }
    buf_append(out, all[0].word, strlen(all[0].word) + 1);
    type__put_big(out, kept_count, 2);
    for (unsigned k = 0; k < kept_count; k++) {
        type__put_big(out, kept[k], 2);
    }
    return i;
}

/* Ends a reading whose outcome is `status`. */
static enum status
finish(struct reading *r, enum status status, struct value *out)
{
    struct mention *all = (struct mention *)(void *)r->mentions.data;
    size_t count = status == STATUS_OK ? r->mentions.size / sizeof(*all) : 0, word_count = 0;
    struct buf bytes = BUF_EMPTY;
    if (count > 0) {
        qsort(all, count, sizeof(*all), compare_mentions);
    }
    for (size_t i = 0; i < count; i++) {
        word_count += i == 0 || strcmp(all[i - 1].word, all[i].word) != 0;
    }
    type__put_big(&bytes, word_count, 4);
    for (size_t i = 0; i < count;) {
        i += encode_word(all + i, count - i, &bytes);
    }
    out->bytes = arena_copy(r->arena, buf_slice(&bytes));
    buf_deinit(&bytes);
    buf_deinit(&r->mentions);
    return status;
}

/* ---- text ---- */

static enum status
bad_text(const struct reading *r, const char *what)
{
    return diag_fail(r->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "%s in tsvector: \"%.*s\"",
                     what, (int)r->source.size, (const char *)r->source.data);
}

const char *
type__read_word(struct arena *arena, char **at_io, const char *stops)
{
    char *begin = *at_io, *to = begin;
    bool quoted = *begin == '\'';
    char *at = begin + quoted;
    while (quoted ? at[0] != '\'' || at[1] == '\''
                  : strchr(stops, *at) == NULL && !isspace((uint8_t)*at) &&
                        (*at != ':' || at == begin)) {
        at += *at == '\\' || (quoted && *at == '\'');
        if (*at == '\0') {
            return NULL;
        }
        *to++ = *at++;
    }
    *at_io = at + quoted;
    return to == begin ? NULL : arena_strndup(arena, begin, (size_t)(to - begin));
}

/* ":2,7A" */
static enum status
read_positions(struct reading *r, const char *word, char **at)
{
    do {
        if (!isdigit((uint8_t)(*at)[1])) {
            return bad_text(r, "syntax error");
        }
        unsigned long number = strtoul(*at + 1, at, 10);
        if (number == 0) {
            return bad_text(r, "wrong position info");
        }
        const char *weight = **at == '\0' ? NULL : strchr(weights, toupper((uint8_t)(*at)[0]));
        *at += weight != NULL;
        TRY(add_mention(r,
                        (struct mention){word, (unsigned)MIN(number, POSITION_MAX),
                                         weight == NULL ? 0 : (unsigned)(weight - weights)}));
    } while (**at == ',');
    return **at == '\0' || isspace((uint8_t)(*at)[0]) ? STATUS_OK : bad_text(r, "syntax error");
}

static enum status
tsvector_read(const struct styled_text *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    struct reading r = {.source = source->text, .arena = arena, .diag = diag};
    char *at = arena_strndup(arena, source->text.data, source->text.size);
    enum status status = type__check_utf8(source->text, diag);
    while (status == STATUS_OK && *(at += strspn(at, " \t\n\v\f\r")) != '\0') {
        const char *word = type__read_word(arena, &at, "");
        status = word == NULL ? bad_text(&r, "syntax error")
                 : *at == ':' ? read_positions(&r, word, &at)
                              : add_mention(&r, (struct mention){.word = word});
    }
    return finish(&r, status, out);
}

static unsigned
take_u16(const uint8_t **at)
{
    *at += 2;
    return (unsigned)(*at)[-2] << 8 | (*at)[-1];
}

void
type__show_word(const uint8_t *at, struct buf *out)
{
    buf_append_text(out, "'");
    for (; *at != '\0'; at++) {
        buf_printf(out, *at == '\'' || *at == '\\' ? "%c%c" : "%c", *at, *at);
    }
    buf_append_text(out, "'");
}

static void
tsvector_show(const struct type *type, const struct value *value,
              const struct text_style *style, struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    const uint8_t *end = value->bytes.data + value->bytes.size;
    for (const uint8_t *at = value->bytes.data + 4; at < end;) {
        type__show_word(at, out);
        at += strlen((const char *)at) + 1;
        for (unsigned i = 0, count = take_u16(&at); i < count; i++) {
            unsigned entry = take_u16(&at), weight = entry >> POSITION_BITS;
            buf_printf(out, "%c%u%.*s", i == 0 ? ':' : ',', entry & POSITION_MAX, weight > 0,
                       &weights[weight]);
        }
        buf_append_text(out, at < end ? " " : "");
    }
}

/* ---- binary ---- */

static enum status
receive_words(struct reading *r)
{
    if (r->source.size < 4) {
        return type__short_binary(r->source, r->diag);
    }
    const uint8_t *at = r->source.data, *end = at + r->source.size;
    unsigned high = take_u16(&at);
    for (unsigned left = high << 16 | take_u16(&at); left > 0; left--) {
        const char *word = (const char *)at;
        size_t size = strnlen(word, (size_t)(end - at));
        if (size == 0 || size + 3 > (size_t)(end - at)) {
            return type__bad_binary(r->diag);
        }
        TRY(type__check_utf8(slice_make(word, size), r->diag));
        at += size + 1;
        size_t count = take_u16(&at);
        if (2 * count > (size_t)(end - at)) {
            return type__bad_binary(r->diag);
        }
        for (size_t i = 0; i < MAX(count, 1U); i++) {
            unsigned entry = count == 0 ? 0 : take_u16(&at);
            TRY(add_mention(
                r, (struct mention){word, entry & POSITION_MAX, entry >> POSITION_BITS}));
        }
    }
    return at == end ? STATUS_OK : type__bad_binary(r->diag);
}

static enum status
tsvector_receive(const struct type *type, int32_t typmod, struct slice bytes,
                 struct arena *arena, struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    struct reading r = {.source = bytes, .arena = arena, .diag = diag};
    return finish(&r, receive_words(&r), out);
}

static enum status
tsvector_recode(const struct binary_source *source, recode_fn *each, struct buf *out,
                struct diag *diag)
{
    struct reader in = reader_make(source->bytes);
    type__copy_bytes(&in, WORDS_HEADER_BYTES, out);
    while (reader_left(&in) > 0) {
        TRY(type__recode_word(source->map, &in, each, out, diag));
        type__copy_bytes(&in, reader_left(&in) < 2 ? 1 : 2 + (size_t)2 * get_be16(in.next),
                         out);
    }
    return STATUS_OK;
}

enum status
type__send_words(const struct type *type, const struct value *value, struct buf *out,
                 struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_append(out, value->bytes.data, value->bytes.size);
    return STATUS_OK;
}

/* ---- order ---- */

/* The bytes that PostgreSQL needs for the value, which it sorts by first: four for each word,
 * then the words, each with its aligned positions. */
static size_t
sorting_size(struct slice vector)
{
    size_t size = 0;
    for (const uint8_t *at = vector.data + WORDS_HEADER_BYTES;
         at < vector.data + vector.size;) {
        struct vector_word word = vector_word_next(&at);
        size += 4 + word.text.size;
        size += word.positions.size == 0 ? 0 : size % 2 + 2 + word.positions.size;
    }
    return size;
}

/* Words with positions come first. Of equal words, more, later and heavier positions come
 * first. */
static int
compare_words(struct vector_word a, struct vector_word b)
{
    int order = (b.positions.size > 0) - (a.positions.size > 0);
    order = order != 0 ? order : slice_compare(a.text, b.text);
    order = order != 0 ? order : (int)b.positions.size - (int)a.positions.size;
    for (size_t i = 0; order == 0 && i < a.positions.size; i += 2) {
        unsigned x = take_u16(&a.positions.data), y = take_u16(&b.positions.data);
        order = (int)(y & POSITION_MAX) - (int)(x & POSITION_MAX);
        order = order != 0 ? order : (int)y - (int)x;
    }
    return order;
}

static int
tsvector_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    size_t a_size = sorting_size(a->bytes), b_size = sorting_size(b->bytes);
    if (a_size != b_size) {
        return a_size < b_size ? -1 : 1;
    }
    const uint8_t *x = a->bytes.data + WORDS_HEADER_BYTES,
                  *y = b->bytes.data + WORDS_HEADER_BYTES;
    int order = memcmp(a->bytes.data, b->bytes.data, WORDS_HEADER_BYTES);
    while (order == 0 && x < a->bytes.data + a->bytes.size) {
        order = compare_words(vector_word_next(&x), vector_word_next(&y));
    }
    return order;
}

static uint64_t
tsvector_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return hash64(value->bytes, 0);
}

const struct type_ops type_tsvector_ops = {.read = tsvector_read,
                                           .show = tsvector_show,
                                           .receive = tsvector_receive,
                                           .send = type__send_words,
                                           .recode = tsvector_recode,
                                           .compare = tsvector_compare,
                                           .hash = tsvector_hash};
