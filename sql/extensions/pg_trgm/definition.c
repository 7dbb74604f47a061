/* definition.c: pg_trgm, the similarity of texts, and a GIN class that searches by it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/unicode.h"
#include "sql/extensions/extension.h"
#include "sql/extensions/pg_trgm/regex_words.h"
#include "sql/extensions/pg_trgm/trigrams.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

#include <stdlib.h>

#define GIN_CLASS 15010U
#define ASCII_GIN_CLASS 15011U
#define TERMS_TRIGRAMS TERMS_SPLIT_FIRST
#define TERMS_ASCII_TRIGRAMS (TERMS_SPLIT_FIRST + 4)
#define THRESHOLD "pg_trgm.similarity_threshold"

enum measure { WHOLE, WORD, STRICT_WORD };
static const struct extension_setting thresholds[] = {
    [WHOLE] = {"pg_trgm", THRESHOLD, "0.3", 0, 1, "The similarity from which % is true."},
    [WORD] = {"pg_trgm", "pg_trgm.word_similarity_threshold", "0.6", 0, 1,
              "The word similarity from which <% is true."},
    [STRICT_WORD] = {"pg_trgm", "pg_trgm.strict_word_similarity_threshold", "0.5", 0, 1,
                     "The strict word similarity from which <<% is true."},
};

static enum status
read_threshold(struct sql_context *cx, enum measure measure, double *threshold_out)
{
    const struct extension_setting *setting = &thresholds[measure];
    const char *text = NULL;
    if (cx->session_hooks != NULL && cx->session_hooks->setting != NULL) {
        TRY(cx->session_hooks->setting(cx, setting->name, &text));
    }
    char *end = NULL;
    double given = text != NULL ? strtod(text, &end) : 0;
    bool is_valid = end != text && end[strspn(end, " ")] == '\0' && given >= setting->min &&
                    given <= setting->max;
    *threshold_out = is_valid ? given : strtod(setting->value, NULL);
    return STATUS_OK;
}

/* ---- functions ---- */

static struct trigram_text
text_in(const struct sql_context *cx, struct slice bytes)
{
    return (struct trigram_text){bytes, cx->knows_ascii_only};
}

/* These functions follow no collation, so the flag tells the LC_CTYPE of the database. Unlike
 * the context, an index keeps it. */
static struct trigram_text
argument(const struct func_call *call, struct slice bytes)
{
    return (struct trigram_text){bytes, call->is_ascii};
}

static enum status
measure_texts(struct func_call *call, enum measure measure, struct slice a, struct slice b,
              float *out)
{
    TRY(func__check_room(call, call->arena, (a.size + b.size) * TRIGRAM_MEMORY_PER_BYTE));
    struct arena_mark mark = arena_mark(call->arena);
    *out = measure == WHOLE
               ? trigrams_similarity(argument(call, a), argument(call, b), call->arena)
               : trigrams_word_similarity(argument(call, a), argument(call, b),
                                          measure == STRICT_WORD, call->arena);
    arena_rewind(call->arena, mark);
    return func__row_done(call, a.size + b.size);
}

/* The operator and the distance of one measure. It searches for argument `word_no`. */
#define DEFINE_OPERATORS(name, measure, word_no)                                               \
    EXTENSION_ROWS(name##_test)                                                                \
    {                                                                                          \
        float similarity;                                                                      \
        double threshold;                                                                      \
        TRY(read_threshold(call->cx, measure, &threshold));                                    \
        TRY(measure_texts(call, measure, v[word_no].bytes, v[1 - (word_no)].bytes,             \
                          &similarity));                                                       \
        out->b = (double)similarity >= threshold;                                              \
        return STATUS_OK;                                                                      \
    }                                                                                          \
    EXTENSION_ROWS(name##_distance)                                                            \
    {                                                                                          \
        TRY(measure_texts(call, measure, v[word_no].bytes, v[1 - (word_no)].bytes,             \
                          &out->f32));                                                         \
        out->f32 = 1 - out->f32;                                                               \
        return STATUS_OK;                                                                      \
    }
#define DEFINE_MEASURE(name, measure)                                                          \
    EXTENSION_ROWS(name)                                                                       \
    {                                                                                          \
        return measure_texts(call, measure, v[0].bytes, v[1].bytes, &out->f32);                \
    }                                                                                          \
    DEFINE_OPERATORS(name, measure, 0)

DEFINE_MEASURE(whole, WHOLE)
DEFINE_MEASURE(word, WORD)
DEFINE_MEASURE(strict_word, STRICT_WORD)
DEFINE_OPERATORS(word_commuted, WORD, 1)
DEFINE_OPERATORS(strict_word_commuted, STRICT_WORD, 1)

static enum status
show_limit(struct func_call *call, const struct value *v, struct value *out)
{
    UNUSED(v);
    double threshold;
    TRY(read_threshold(call->cx, WHOLE, &threshold));
    out->f32 = (float)threshold;
    return STATUS_OK;
}

EXTENSION_ROWS(show_trigrams)
{
    TRY(func__check_room(call, call->arena, v[0].bytes.size * TRIGRAM_MEMORY_PER_BYTE));
    const struct trigrams all = trigrams_distinct(argument(call, v[0].bytes), call->arena);
    struct array_builder texts;
    array_begin(&texts, TYPE_TEXT);
    for (size_t i = 0; i < all.count; i++) {
        const uint8_t *bytes = all.items[i].bytes;
        struct value text = {.bytes = slice_make(bytes, TRIGRAM_BYTES)};
        for (unsigned k = 0; k < TRIGRAM_BYTES; k++) {
            if (bytes[k] >= 0x80 || (bytes[k] != ' ' && !unicode_is(UNICODE_ALNUM, bytes[k]))) {
                text.bytes = slice_from_text(
                    arena_printf(call->arena, "0x%02x%02x%02x", bytes[0], bytes[1], bytes[2]));
                break;
            }
        }
        array_add(&texts, &text);
    }
    out->bytes = array_finish(&texts, call->arena);
    return STATUS_OK;
}

#define OF_TEXTS(name, code, result)                                                           \
    EXTENSION_BATCH(name, name, code, result, TYPE_TEXT, TYPE_TEXT)
#define TEST(name, code, sign)                                                                 \
    EXTENSION_FUNCTION(name, name, NULL, STABLE, TYPE_BOOL, TYPE_TEXT, TYPE_TEXT),             \
        .batch = (code), .signs = {sign}
#define DISTANCE(name, code, sign) OF_TEXTS(name, code, TYPE_FLOAT4), .signs = {sign}
static const struct extension_function functions[] = {
    {EXTENSION_FUNCTION("set_limit", "", NULL, VOLATILE, TYPE_FLOAT4, TYPE_FLOAT4),
     .sql = "SELECT pg_catalog.set_config('" THRESHOLD "', $1::pg_catalog.text, false)::real",
     .is_parallel_unsafe = true},
    {EXTENSION_FUNCTION("show_limit", "show_limit", show_limit, STABLE, TYPE_FLOAT4, NULL)},
    {EXTENSION_BATCH("show_trgm", "show_trgm", show_trigrams, TYPE_TEXT_ARRAY, TYPE_TEXT)},
    {OF_TEXTS("similarity", whole, TYPE_FLOAT4)},
    {OF_TEXTS("word_similarity", word, TYPE_FLOAT4)},
    {OF_TEXTS("strict_word_similarity", strict_word, TYPE_FLOAT4), .since = "1.4"},
    {TEST("similarity_op", whole_test, "%")},
    {TEST("word_similarity_op", word_test, "<%")},
    {TEST("word_similarity_commutator_op", word_commuted_test, "%>")},
    {TEST("strict_word_similarity_op", strict_word_test, "<<%"), .since = "1.4"},
    {TEST("strict_word_similarity_commutator_op", strict_word_commuted_test, "%>>"),
     .since = "1.4"},
    {DISTANCE("similarity_dist", whole_distance, "<->")},
    {DISTANCE("word_similarity_dist_op", word_distance, "<<->")},
    {DISTANCE("word_similarity_dist_commutator_op", word_commuted_distance, "<->>")},
    {DISTANCE("strict_word_similarity_dist_op", strict_word_distance, "<<<->"), .since = "1.4"},
    {DISTANCE("strict_word_similarity_dist_commutator_op", strict_word_commuted_distance,
              "<->>>"),
     .since = "1.4"},
};

/* ---- gin_trgm_ops ---- */

static bool
add_term(void *sink, struct trigram trigram)
{
    return term_sink_add(sink, slice_make(trigram.bytes, TRIGRAM_BYTES));
}

static void
split_text(struct slice text, struct term_sink *sink)
{
    trigrams_each((struct trigram_text){text, false}, false, add_term, sink);
}

static void
split_ascii_text(struct slice text, struct term_sink *sink)
{
    trigrams_each((struct trigram_text){text, true}, false, add_term, sink);
}

static bool
search_equal(void *cx, struct slice text, struct term_sink *sink)
{
    trigrams_each(text_in(cx, text), false, add_term, sink);
    return true;
}

static bool
search_like(void *cx, struct slice pattern, struct term_sink *sink)
{
    trigrams_each(text_in(cx, pattern), true, add_term, sink);
    return true;
}

static bool
search_regex(void *cx, struct slice regex, struct term_sink *sink)
{
    struct buf pattern = BUF_EMPTY;
    regex_as_like(regex, &pattern);
    const bool needs_all = search_like(cx, buf_slice(&pattern), sink);
    buf_deinit(&pattern);
    return needs_all;
}

/* By each measure, a match has at least the threshold's share of the text's trigrams. So it has
 * one of those that remain when fewer are left out. The first to be left out are those with
 * spaces, which most rows have. */
static bool
search_similar(struct sql_context *cx, enum measure measure, struct slice text,
               struct term_sink *sink)
{
    double threshold = 0;
    if (text.size > TERMS_MAX || read_threshold(cx, measure, &threshold) != STATUS_OK ||
        !(threshold > 0)) {
        return true; /* all rows */
    }
    struct arena arena;
    arena_init(&arena);
    const struct trigrams all = trigrams_distinct(text_in(cx, text), &arena);
    size_t spare = 0;
    while (spare < all.count && (double)((float)(spare + 1) / (float)all.count) < threshold) {
        spare++;
    }
    for (int spaces = 2; spaces >= 0; spaces--) {
        for (size_t i = 0; i < all.count; i++) {
            const struct trigram *one = &all.items[i];
            if ((one->begins_word ? 2 : one->bytes[0] == ' ' || one->ends_word) != spaces) {
                continue;
            }
            if (spare > 0) {
                spare--;
            } else {
                (void)add_term(sink, *one);
            }
        }
    }
    arena_deinit(&arena);
    return false;
}

#define DEFINE_SEARCH(name, measure)                                                           \
    static bool name(void *cx, struct slice text, struct term_sink *sink)                      \
    {                                                                                          \
        return search_similar(cx, measure, text, sink);                                        \
    }
DEFINE_SEARCH(search_whole, WHOLE)
DEFINE_SEARCH(search_word, WORD)
DEFINE_SEARCH(search_strict_word, STRICT_WORD)

static const struct class_operator operators[] = {
    {"~~", "", TYPE_TEXT, search_like, 3, NULL},
    {"~~*", "", TYPE_TEXT, search_like, 4, NULL},
    {"~", "", TYPE_TEXT, search_regex, 5, NULL},
    {"~*", "", TYPE_TEXT, search_regex, 6, NULL},
    {"=", "=", TYPE_TEXT, search_equal, 11, "1.6"},
    {"%", "%", TYPE_TEXT, search_whole, 1, NULL},
    {"%>", "<%", TYPE_TEXT, search_word, 7, NULL},
    {"%>>", "<<%", TYPE_TEXT, search_strict_word, 9, "1.4"},
};
#define CLASS(id, kind, code, which)                                                           \
    {                                                                                          \
        .oid = (id), .family = (id), .name = "gin_trgm_ops", .family_name = "gin_trgm_ops",    \
        .input = TYPE_TEXT, .key_type = TYPE_INT4, .method = METHOD_GIN, .terms = (kind),      \
        .extension = "pg_trgm", .split = (code), .operators = operators,                       \
        .operator_count = ARRAY_SIZE(operators), .letters = (which)                            \
    }
static const struct operator_class classes[] = {
    CLASS(GIN_CLASS, TERMS_TRIGRAMS, split_text, LETTERS_OF_UNICODE),
    CLASS(ASCII_GIN_CLASS, TERMS_ASCII_TRIGRAMS, split_ascii_text, LETTERS_OF_ASCII),
};

const struct extension extension_pg_trgm = {
    .name = "pg_trgm",
    .version = "1.6",
    .older_versions = EXTENSION_VERSIONS("1.3", "1.4", "1.5"),
    .has_older_members = true,
    .comment = "text similarity measurement and index searching based on trigrams",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = classes,
    .class_count = ARRAY_SIZE(classes),
    .settings = thresholds,
    .setting_count = ARRAY_SIZE(thresholds),
    .unbuilt_functions = EXTENSION_NAMES(
        "gin_extract_query_trgm", "gin_extract_value_trgm", "gin_trgm_consistent",
        "gin_trgm_triconsistent", "gtrgm_compress", "gtrgm_consistent", "gtrgm_decompress",
        "gtrgm_distance", "gtrgm_in", "gtrgm_options", "gtrgm_out", "gtrgm_penalty",
        "gtrgm_picksplit", "gtrgm_same", "gtrgm_union"),
    .unbuilt_type = "gtrgm",
};
