/* definition.c: the extension fuzzystrmatch, and its Levenshtein distance and Soundex.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/extensions/fuzzystrmatch/spelling.h"
#include "sql/types/utf8.h"

#define CHARACTERS_MAX 255U /* of each text of a distance */
#define SOUNDEX_BYTES 4U

/* ---- Levenshtein ---- */

struct costs {
    int64_t insertion, deletion, substitution;
};
static const struct costs unit_costs = {1, 1, 1};

/* Keeps one row of the table: row[k] is the cost of turning the source, as far as it is read,
 * into the first k characters of the target. */
static int64_t
edit_distance(struct slice source, struct slice target, struct costs costs)
{
    uint32_t wanted[CHARACTERS_MAX];
    int64_t row[CHARACTERS_MAX + 1] = {0};
    size_t count = 0;
    for (size_t at = 0; at < target.size; at += utf8_size(target.data[at])) {
        wanted[count++] = utf8_decode(target.data + at);
        row[count] = row[count - 1] + costs.insertion;
    }
    for (size_t at = 0; at < source.size; at += utf8_size(source.data[at])) {
        const uint32_t character = utf8_decode(source.data + at);
        int64_t diagonal = row[0];
        row[0] += costs.deletion;
        for (size_t k = 0; k < count; k++) {
            int64_t replaced = diagonal + (character == wanted[k] ? 0 : costs.substitution);
            int64_t skipped = MIN(row[k] + costs.insertion, row[k + 1] + costs.deletion);
            diagonal = row[k + 1];
            row[k + 1] = MIN(replaced, skipped);
        }
    }
    return row[count];
}

/* `v` begins with source and target. A distance above `bound` may be given as any value above
 * it; a negative one is no bound. */
static enum status
give_distance(struct func_call *call, const struct value *v, struct costs costs, int64_t bound,
              struct value *out)
{
    const size_t source = utf8_length(v[0].bytes), target = utf8_length(v[1].bytes);
    int64_t distance = (int64_t)source * costs.deletion + (int64_t)target * costs.insertion;
    if (source > 0 && target > 0) {
        if (MAX(source, target) > CHARACTERS_MAX) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "levenshtein argument exceeds maximum length of %u characters",
                             CHARACTERS_MAX);
        }
        distance = edit_distance(v[0].bytes, v[1].bytes, costs);
        distance = bound >= 0 ? MIN(distance, bound + 1) : distance;
    }
    out->i32 = (int32_t)distance;
    return out->i32 == distance ? func__row_done(call, source * target)
                                : func__out_of_range(call, "integer");
}

EXTENSION_ROWS(levenshtein)
{
    return give_distance(call, v, unit_costs, -1, out);
}

EXTENSION_ROWS(levenshtein_with_costs)
{
    return give_distance(call, v, (struct costs){v[2].i32, v[3].i32, v[4].i32}, -1, out);
}

EXTENSION_ROWS(bounded)
{
    return give_distance(call, v, unit_costs, v[2].i32, out);
}

EXTENSION_ROWS(bounded_with_costs)
{
    return give_distance(call, v, (struct costs){v[2].i32, v[3].i32, v[4].i32}, v[5].i32, out);
}

/* ---- Soundex ---- */

/* In upper case; 0: the byte is no ASCII letter. */
static char
letter_of(uint8_t byte)
{
    const uint8_t upper = byte & 0xdfU;
    return (char)(upper >= 'A' && upper <= 'Z' ? upper : 0);
}

/* The digit of a letter, '0' if it has none. Any other byte stands for itself. */
static char
sound_of(uint8_t byte)
{
    static const char *const groups[] = {"AEHIOUWY", "BFPV", "CGJKQSXZ", "DT", "L", "MN", "R"};
    for (size_t i = 0; letter_of(byte) != 0 && i < ARRAY_SIZE(groups); i++) {
        if (strchr(groups[i], letter_of(byte)) != NULL) {
            return (char)('0' + i);
        }
    }
    return (char)byte;
}

struct soundex {
    char code[SOUNDEX_BYTES + 1]; /* all zero if the text has no letter */
};

/* As in PostgreSQL, any byte between two letters of one sound makes both count, H and W too. */
static struct soundex
soundex_of(struct slice text)
{
    struct soundex result = {0};
    size_t size = 0;
    for (size_t at = 0; at < text.size && size < SOUNDEX_BYTES; at++) {
        const char letter = letter_of(text.data[at]), sound = sound_of(text.data[at]);
        if (letter != 0 && size == 0) {
            memset(result.code, '0', SOUNDEX_BYTES);
            result.code[size++] = letter;
        } else if (letter != 0 && sound != '0' && sound != sound_of(text.data[at - 1])) {
            result.code[size++] = sound;
        }
    }
    return result;
}

EXTENSION_ROWS(soundex)
{
    const struct soundex result = soundex_of(v[0].bytes);
    out->bytes = func__text(call, result.code);
    return STATUS_OK;
}

EXTENSION_ROWS(difference)
{
    UNUSED(call);
    const struct soundex a = soundex_of(v[0].bytes), b = soundex_of(v[1].bytes);
    out->i32 = 0;
    for (size_t i = 0; i < SOUNDEX_BYTES; i++) {
        out->i32 += a.code[i] == b.code[i];
    }
    return STATUS_OK;
}

#define TEXT TYPE_TEXT
#define INT TYPE_INT4
#define ROW EXTENSION_BATCH
static const struct extension_function functions[] = {
    {ROW("levenshtein", "levenshtein", levenshtein, INT, TEXT, TEXT)},
    {ROW("levenshtein", "levenshtein_with_costs", levenshtein_with_costs, INT, TEXT, TEXT, INT,
         INT, INT)},
    {ROW("levenshtein_less_equal", "levenshtein_less_equal", bounded, INT, TEXT, TEXT, INT)},
    {ROW("levenshtein_less_equal", "levenshtein_less_equal_with_costs", bounded_with_costs, INT,
         TEXT, TEXT, INT, INT, INT, INT)},
    {ROW("metaphone", "metaphone", fuzzystrmatch__metaphone, TEXT, TEXT, INT)},
    {ROW("soundex", "soundex", soundex, TEXT, TEXT)},
    {ROW("text_soundex", "soundex", soundex, TEXT, TEXT)},
    {ROW("difference", "difference", difference, INT, TEXT, TEXT)},
    {ROW("dmetaphone", "dmetaphone", fuzzystrmatch__first_code, TEXT, TEXT)},
    {ROW("dmetaphone_alt", "dmetaphone_alt", fuzzystrmatch__second_code, TEXT, TEXT)},
};

const struct extension extension_fuzzystrmatch = {
    .name = "fuzzystrmatch",
    .version = "1.1",
    .comment = "determine similarities and distance between strings",
    .is_trusted = true,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
