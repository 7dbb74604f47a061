/* text_search.c: tsvector @@ tsquery. SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/func/implement.h"
#include "storage/value/words.h"

/* A word without positions has every weight. */
static bool
has_word(struct slice vector, const struct tsquery_node *node)
{
    const struct vector_word *wanted = &node->word;
    for (const uint8_t *at = vector.data + WORDS_HEADER_BYTES;
         at < vector.data + vector.size;) {
        struct vector_word word = vector_word_next(&at);
        if (node->is_prefix) {
            word.text.size = MIN(word.text.size, wanted->text.size);
        }
        if (slice_equal(word.text, wanted->text) &&
            (word.weights == 0 || wanted->weights == 0 ||
             (word.weights & wanted->weights) != 0)) {
            return true;
        }
    }
    return false;
}

static enum status
match_node(struct slice vector, const uint8_t **at, bool *matches_out, struct diag *diag)
{
    const struct tsquery_node node = tsquery_next(at);
    if (node.kind == TSQUERY_WORD) {
        *matches_out = has_word(vector, &node);
        return waiter_progress(vector.size, diag);
    }
    TRY(match_node(vector, at, matches_out, diag));
    if (node.kind == TSQUERY_NOT) {
        *matches_out = !*matches_out;
    } else if (*matches_out == (node.kind == TSQUERY_OR)) {
        *at = tsquery_skip(*at);
    } else {
        TRY(match_node(vector, at, matches_out, diag));
    }
    return STATUS_OK;
}

static enum status
match(struct slice vector, const struct value *query, struct value *out, struct diag *diag)
{
    const uint8_t *at = query->bytes.data + WORDS_HEADER_BYTES;
    bool matches = false;
    if (query->bytes.size > WORDS_HEADER_BYTES) {
        TRY(match_node(vector, &at, &matches, diag));
    }
    out->b = matches;
    return STATUS_OK;
}

DEFINE_ROWS(tsvector_matches, 2)
{
    return match(v[0].bytes, &v[1], out, call->diag);
}

DEFINE_ROWS(tsquery_matches, 2)
{
    return match(v[1].bytes, &v[0], out, call->diag);
}
