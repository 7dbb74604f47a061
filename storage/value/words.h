/* words.h: reads stored tsvector and tsquery values, which were checked when they were made.
 * Thread: pure functions.
 * See:    docs/format/tuple.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#define WORDS_HEADER_BYTES 4 /* the number of words or nodes */
#define WORD_BYTES_MAX 2046U

/* One word of a tsvector. */
struct vector_word {
    struct slice text;
    unsigned weights;       /* a bit for each weight of its positions: A is 8, D is 1 */
    struct slice positions; /* two bytes each */
};

static inline struct vector_word
vector_word_next(const uint8_t **at)
{
    struct vector_word word = {.text = slice_from_text((const char *)*at)};
    *at += word.text.size + 3;
    word.positions = slice_make(*at, 2 * ((size_t)(*at)[-2] << 8 | (*at)[-1]));
    for (; *at < word.positions.data + word.positions.size; *at += 2) {
        word.weights |= 1U << (**at >> 6);
    }
    return word;
}

/* The numbers of both enums are stored. */
enum tsquery_tag { TSQUERY_TAG_WORD = 1, TSQUERY_TAG_OPERATOR = 2 };
enum tsquery_kind { TSQUERY_WORD, TSQUERY_NOT, TSQUERY_AND, TSQUERY_OR, TSQUERY_PHRASE };

/* An operator is followed by its right operand, then by its left one. */
struct tsquery_node {
    enum tsquery_kind kind;
    struct vector_word word; /* without weights it matches all */
    bool is_prefix;
};

static inline unsigned
tsquery_operand_count(enum tsquery_kind kind)
{
    return kind == TSQUERY_WORD ? 0 : kind == TSQUERY_NOT ? 1 : 2;
}

static inline struct tsquery_node
tsquery_next(const uint8_t **at)
{
    const uint8_t *bytes = *at;
    if (bytes[0] == TSQUERY_TAG_OPERATOR) {
        *at += 2;
        return (struct tsquery_node){.kind = (enum tsquery_kind)bytes[1]};
    }
    struct slice text = slice_from_text((const char *)bytes + 3);
    *at += text.size + 4;
    return (struct tsquery_node){
        TSQUERY_WORD, {.text = text, .weights = bytes[1]}, bytes[2] != 0};
}

/* Returns the end of the operand that begins at `at`. */
static inline const uint8_t *
tsquery_skip(const uint8_t *at)
{
    for (unsigned open = 1; open > 0; open--) {
        open += tsquery_operand_count(tsquery_next(&at).kind);
    }
    return at;
}
