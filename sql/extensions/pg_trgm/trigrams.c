/* trigrams.c: see trigrams.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pg_trgm/trigrams.h"
#include "base/unicode.h"
#include "base/wait.h"

#include <stdlib.h>

/* ---- splitting ---- */

/* show_trgm() shows this hash, so it is PostgreSQL's: the table of the reflected CRC-32, used
 * with the shifts of the unreflected one. */
static uint32_t
hash_bytes(const uint8_t *bytes, size_t size)
{
    uint32_t crc = UINT32_MAX;
    for (size_t i = 0; i < size; i++) {
        uint32_t entry = (crc >> 24) ^ bytes[i];
        for (unsigned bit = 0; bit < 8; bit++) {
            entry = (entry >> 1) ^ ((entry & 1) != 0 ? 0xedb88320U : 0);
        }
        crc = entry ^ (crc << 8);
    }
    return ~crc;
}

struct splitter {
    trigram_visit_fn *visit;
    void *arg;
    uint32_t codes[3]; /* the last characters; 0: unknown, because of a wildcard */
    bool has_ended;
};

/* A space stands for each character that is no part of a word. */
static void
feed(struct splitter *s, uint32_t code)
{
    uint32_t *codes = s->codes;
    codes[0] = codes[1];
    codes[1] = codes[2];
    codes[2] = code;
    if (codes[0] != 0 && codes[1] != 0 && code != 0 && (codes[1] != ' ' || code != ' ')) {
        struct trigram one = {.begins_word = codes[1] == ' ', .ends_word = code == ' '};
        uint8_t bytes[12];
        size_t size = 0;
        for (unsigned i = 0; i < 3; i++) {
            size += utf8_encode(codes[i], bytes + size);
        }
        if (size > TRIGRAM_BYTES) {
            put_u32(bytes, hash_bytes(bytes, size));
        }
        memcpy(one.bytes, bytes, TRIGRAM_BYTES);
        s->has_ended = !s->visit(s->arg, one);
    }
    codes[1] = code == ' ' ? code : codes[1];
}

void
trigrams_each(struct trigram_text text, bool is_pattern, trigram_visit_fn *visit, void *arg)
{
    struct splitter s = {.visit = visit, .arg = arg, .codes = {' ', ' ', ' '}};
    bool is_escaped = false;
    for (size_t at = 0; at < text.bytes.size && !s.has_ended;
         at += utf8_size(text.bytes.data[at])) {
        uint32_t code = utf8_decode(text.bytes.data + at);
        code = text.ascii_only && code >= 0x80 ? ' ' : unicode_lower(code);
        bool is_special = is_pattern && !is_escaped;
        is_escaped = is_special && code == '\\';
        if (is_special && (code == '%' || code == '_')) {
            feed(&s, 0);
        } else if (!is_escaped) {
            feed(&s, unicode_is(UNICODE_ALNUM, code) ? code : ' ');
        }
    }
    if (!s.has_ended) {
        feed(&s, ' ');
    }
}

/* ---- lists ---- */

static bool
append(void *list_io, struct trigram trigram)
{
    struct trigrams *list = list_io;
    list->items[list->count++] = trigram;
    return true;
}

/* A word has one trigram more than characters, and a character ends it. */
static struct trigrams
list_of(struct trigram_text text, struct arena *arena)
{
    struct trigrams list = {.items = arena_array(arena, struct trigram, text.bytes.size + 1)};
    trigrams_each(text, false, append, &list);
    return list;
}

static int
compare(const void *a, const void *b)
{
    const struct trigram *x = a, *y = b;
    for (unsigned i = 0; i < TRIGRAM_BYTES; i++) {
        if (x->bytes[i] != y->bytes[i]) {
            return (int8_t)x->bytes[i] - (int8_t)y->bytes[i];
        }
    }
    return 0;
}

struct trigrams
trigrams_distinct(struct trigram_text text, struct arena *arena)
{
    struct trigrams list = list_of(text, arena);
    size_t kept = 0;
    qsort(list.items, list.count, sizeof(*list.items), compare);
    for (size_t i = 0; i < list.count; i++) {
        if (kept == 0 || compare(&list.items[kept - 1], &list.items[i]) != 0) {
            list.items[kept++] = list.items[i];
        }
    }
    list.count = kept;
    return list;
}

static const struct trigram *
find(struct trigrams distinct, const struct trigram *wanted)
{
    return bsearch(wanted, distinct.items, distinct.count, sizeof(*wanted), compare);
}

/* ---- similarity ---- */

static float
share(size_t common, size_t a_count, size_t b_count)
{
    return common == 0 ? 0 : (float)common / (float)(a_count + b_count - common);
}

float
trigrams_similarity(struct trigram_text a, struct trigram_text b, struct arena *arena)
{
    struct trigrams x = trigrams_distinct(a, arena), y = trigrams_distinct(b, arena);
    size_t common = 0;
    for (size_t i = 0; i < x.count; i++) {
        common += find(y, &x.items[i]) != NULL;
    }
    return share(common, x.count, y.count);
}

/* A trigram in the text. */
struct place {
    bool is_wanted; /* the word has it */
    bool recurs;    /* it has come again, up to the trigram at hand */
};

/* The trigrams from `first` up to the one at hand: how many differ, and how many of those the
 * word has. */
struct run {
    size_t first, distinct, common;
};

/* The end of the run that is most similar. `last` is the trigram at hand. */
static struct run
best_tail(struct run run, size_t last, const struct place *places, const struct trigram *starts,
          size_t word_count)
{
    struct run best = run;
    for (; run.first <= last; run.first++) {
        if ((starts == NULL || starts[run.first].begins_word) &&
            share(run.common, word_count, run.distinct) >
                share(best.common, word_count, best.distinct)) {
            best = run;
        }
        if (!places[run.first].recurs) {
            run.distinct--;
            run.common -= places[run.first].is_wanted;
        }
    }
    return best;
}

/* The search is greedy, as PostgreSQL's is: it does not return to an earlier beginning. */
float
trigrams_word_similarity(struct trigram_text word, struct trigram_text text, bool is_strict,
                         struct arena *arena)
{
    const struct trigrams wanted = trigrams_distinct(word, arena), all = list_of(text, arena),
                          distinct = trigrams_distinct(text, arena);
    struct place *places = arena_array(arena, struct place, all.count + 1);
    size_t *latest = arena_array(arena, size_t, distinct.count + 1); /* place, plus 1 */
    struct run run = {0};
    float best = 0;
    for (size_t i = 0; i < all.count && !waiter_work(1); i++) {
        size_t *seen = &latest[find(distinct, &all.items[i]) - distinct.items];
        places[i] = (struct place){find(wanted, &all.items[i]) != NULL, false};
        if (*seen > run.first) {
            places[*seen - 1].recurs = true;
        } else {
            run.distinct++;
            run.common += places[i].is_wanted;
        }
        *seen = i + 1;
        if ((is_strict ? all.items[i].ends_word : places[i].is_wanted) &&
            !waiter_work(i - run.first)) {
            run = best_tail(run, i, places, is_strict ? all.items : NULL, wanted.count);
            best = MAX(best, share(run.common, wanted.count, run.distinct));
        }
    }
    return best;
}
