/* trigrams.h: the groups of three characters in the words of a text, and similarity by them.
 *
 * Promises: a word is a run of letters and digits, in lower case, with two spaces before it and
 *           one behind. Indexes store trigrams, so those of a text never change.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/codec.h"

#define TRIGRAM_BYTES 3

struct trigram {
    uint8_t bytes[TRIGRAM_BYTES]; /* a hash, if a character is beyond ASCII */
    bool begins_word, ends_word;
};

/* With `ascii_only`, other characters are no letters, as in the locale "C". */
struct trigram_text {
    struct slice bytes;
    bool ascii_only;
};

/* Returns false to end the walk. */
typedef bool trigram_visit_fn(void *arg, struct trigram trigram);
/* Visits the trigrams in the order of the text. Of a LIKE pattern, it visits those that each
 * matching text has. */
void trigrams_each(struct trigram_text text, bool is_pattern, trigram_visit_fn *visit,
                   void *arg);

struct trigrams {
    struct trigram *items;
    size_t count;
};
/* What the functions below take from the arena at most, for each byte of their texts. */
#define TRIGRAM_MEMORY_PER_BYTE 64U
/* Each trigram once, in the order in which PostgreSQL shows them. */
struct trigrams trigrams_distinct(struct trigram_text text, struct arena *arena);
/* The share of their trigrams that both have. */
float trigrams_similarity(struct trigram_text a, struct trigram_text b, struct arena *arena);
/* The greatest similarity of `word` and a run of the trigrams of `text`; if `is_strict`, a run
 * of whole words. It ends early if waiter_work() says so. */
float trigrams_word_similarity(struct trigram_text word, struct trigram_text text,
                               bool is_strict, struct arena *arena);
