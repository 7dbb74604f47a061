/* metaphone.c: Lawrence Philips' Metaphone, in the variant whose codes PostgreSQL gives.
 * In a code, X stands for "sh" and 0 for "th".
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/fuzzystrmatch/spelling.h"

#define BYTES_MAX 255 /* of a word, and of its code */
#define VOWELS "A|E|I|O|U"
#define SOFTENING "E|I|Y"
#define HAS(distance, choices) spelling_has(word, distance, choices)

struct sound {
    const char *code;
    int letters; /* that it stands for */
};

static bool
is_letter(char byte)
{
    return byte >= 'A' && byte <= 'Z';
}

/* Only the first letter can give a vowel, and some pairs lose a letter there. */
static struct sound
first_sound(const struct spelling *word)
{
    static const char *const rules[][2] = {
        {"AE", "E"}, {"GN|KN|PN", "N"}, {"WR", "R"}, {"WH", "H"}, {"WA|WE|WI|WO|WU", "W"},
        {"X", "S"},  {"A", "A"},        {"E", "E"},  {"I", "I"},  {"O", "O"},
        {"U", "U"}};
    for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
        if (HAS(0, rules[i][0])) {
            return (struct sound){rules[i][1], (int)strcspn(rules[i][0], "|")};
        }
    }
    return (struct sound){"", 0};
}

static struct sound
sound_of_c(const struct spelling *word)
{
    if (HAS(1, SOFTENING)) {
        return (struct sound){HAS(1, "IA") ? "X" : HAS(-1, "S") ? "" : "S", 1};
    }
    return HAS(1, "H") ? (struct sound){HAS(2, "R") || HAS(-1, "S") ? "K" : "X", 2}
                       : (struct sound){"K", 1};
}

static struct sound
sound_of_g(const struct spelling *word)
{
    if (HAS(1, "H")) {
        return HAS(-3, "B|D|H") || HAS(-4, "H") ? (struct sound){"", 1}
                                                : (struct sound){"F", 2};
    }
    if (HAS(1, "N")) {
        return (struct sound){!is_letter(spelling_byte(word, 2)) || HAS(2, "ED") ? "" : "K", 1};
    }
    return (struct sound){HAS(1, SOFTENING) ? "J" : "K", 1};
}

/* The code of a letter whose rule takes no further letter. */
static const char *
code_of_single(const struct spelling *word)
{
    static const char *const fixed[][2] = {{"F|V", "F"}, {"J", "J"},   {"L", "L"},  {"M", "M"},
                                           {"N", "N"},   {"Q", "K"},   {"R", "R"},  {"X", "KS"},
                                           {"Z|S", "S"}, {"D|T", "T"}, {"PH", "F"}, {"P", "P"}};
    switch (spelling_byte(word, 0)) {
    case 'B':
        return HAS(-1, "M") ? "" : "B";
    case 'H':
        return HAS(1, VOWELS) && !HAS(-1, "C|G|P|S|T") ? "H" : "";
    case 'K':
        return HAS(-1, "C") ? "" : "K";
    case 'W':
        return HAS(1, VOWELS) ? "W" : "";
    case 'Y':
        return HAS(1, VOWELS) ? "Y" : "";
    default:
        break;
    }
    for (size_t i = 0; i < ARRAY_SIZE(fixed); i++) {
        if (HAS(0, fixed[i][0])) {
            return fixed[i][1];
        }
    }
    return "";
}

static struct sound
next_sound(const struct spelling *word)
{
    if (HAS(0, "C")) {
        return sound_of_c(word);
    }
    return spelling_byte(word, 0) == spelling_byte(word, -1) ? (struct sound){"", 1}
           : HAS(0, "G")                                     ? sound_of_g(word)
           : HAS(0, "DGE|DGI|DGY")                           ? (struct sound){"J", 2}
           : HAS(0, "SIA|SIO|TIA|TIO")                       ? (struct sound){"X", 1}
           : HAS(0, "SH")                                    ? (struct sound){"X", 2}
           : HAS(0, "SCHW")                                  ? (struct sound){"X", 3}
           : HAS(0, "TH")                                    ? (struct sound){"0", 2}
                          : (struct sound){code_of_single(word), 1};
}

static enum status
check_sizes(struct func_call *call, size_t size, int32_t wanted)
{
    if (size > BYTES_MAX || wanted > BYTES_MAX) {
        return func__invalid(
            call, arena_printf(call->arena, "%s exceeds the maximum length of %d bytes",
                               size > BYTES_MAX ? "argument" : "output", BYTES_MAX));
    }
    return wanted > 0 ? STATUS_OK
                      : diag_fail(call->diag, STATUS_INVALID, "2200F",
                                  "output cannot be empty string");
}

DEFINE_ROWS(fuzzystrmatch__metaphone, 2)
{
    struct spelling word = {.text = v[0].bytes};
    const ptrdiff_t end = (ptrdiff_t)word.text.size;
    char code[2 * BYTES_MAX + 1] = "";
    TRY(end > 0 ? check_sizes(call, word.text.size, v[1].i32) : STATUS_OK);
    while (word.at < end && !is_letter(spelling_byte(&word, 0))) {
        word.at++;
    }
    char *to = code;
    for (struct sound sound = first_sound(&word); word.at < end; sound = next_sound(&word)) {
        to = stpcpy(to, sound.code);
        word.at += sound.letters;
    }
    code[end > 0 ? v[1].i32 : 0] = '\0';
    out->bytes = func__text(call, code);
    return func__row_done(call, word.text.size * ROW_STEPS);
}
