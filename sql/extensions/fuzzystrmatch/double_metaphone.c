/* double_metaphone.c: Lawrence Philips' Double Metaphone. It gives a word two codes of up to
 * four letters: for its likely pronunciation, and for that in another language of origin.
 * In a code, A stands for any first vowel, X for "sh" and 0 for "th".
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/fuzzystrmatch/spelling.h"

#define CODE_LETTERS 4U
#define VOWELS "A|E|I|O|U|Y"
/* PostgreSQL takes these bytes for the letters that they are in Latin-1. */
#define C_WITH_CEDILLA '\xc7'
#define N_WITH_TILDE '\xd1'

struct word {
    struct spelling spelling;
    ptrdiff_t at, left; /* how many bytes lie before and behind the one at hand */
    bool is_slavic;     /* or Germanic, by letters that other origins lack */
};

struct sound {
    const char *codes[2];
    int letters; /* that it stands for */
};

#define HAS(distance, choices) spelling_has(&word->spelling, distance, choices)
#define BEGINS(choices) HAS(-word->at, choices)
#define EITHER(first, second, letters) ((struct sound){{first, second}, letters})
#define SOUND(code, letters) EITHER(code, code, letters)
/* One letter, or two if the second is one of `followers`. */
#define SOUND_WITH(code, followers) SOUND(code, HAS(1, followers) ? 2 : 1)

static bool
is_germanic(const struct word *word)
{
    return BEGINS("VAN |VON |SCH");
}

static struct sound
sound_of_ch(const struct word *word)
{
    if (word->at > 0 && HAS(0, "CHAE")) {
        return EITHER("K", "X", 2);
    }
    const bool is_greek =
        word->at == 0 && HAS(1, "HARAC|HARIS|HOR|HYM|HIA|HEM") && !HAS(0, "CHORE");
    if (is_greek || is_germanic(word) || HAS(-2, "ORCHES|ARCHIT|ORCHID") || HAS(2, "T|S") ||
        ((HAS(-1, "A|O|U|E") || word->at == 0) && HAS(2, "L|R|N|M|B|H|F|V|W| "))) {
        return SOUND("K", 2);
    }
    return word->at == 0 ? SOUND("X", 2) : BEGINS("MC") ? SOUND("K", 2) : EITHER("X", "K", 2);
}

static struct sound
sound_of_cc(const struct word *word)
{
    if (!HAS(2, "I|E|H") || HAS(2, "HU")) {
        return SOUND("K", 2);
    }
    return (word->at == 1 && HAS(-1, "A")) || HAS(-1, "UCCEE|UCCES") ? SOUND("KS", 3)
                                                                     : SOUND("X", 3);
}

static struct sound
sound_of_c(const struct word *word)
{
    const bool is_hard_ach = word->at > 1 && !HAS(-2, VOWELS) && HAS(-1, "ACH") &&
                             !HAS(2, "I") && (!HAS(2, "E") || HAS(-2, "BACHER|MACHER"));
    return is_hard_ach || HAS(0, "CHIA|CK|CG|CQ")             ? SOUND("K", 2)
           : word->at == 0 && HAS(0, "CAESAR")                ? SOUND("S", 2)
           : HAS(0, "CH")                                     ? sound_of_ch(word)
           : HAS(0, "CZ") && !HAS(-2, "WICZ")                 ? EITHER("S", "X", 2)
           : HAS(1, "CIA")                                    ? SOUND("X", 3)
           : HAS(0, "CC") && !(word->at == 1 && HAS(-1, "M")) ? sound_of_cc(word)
           : HAS(0, "CIO|CIE|CIA")                            ? EITHER("S", "X", 2)
           : HAS(0, "CI|CE|CY")                               ? SOUND("S", 2)
           : HAS(1, " C| Q| G")                               ? SOUND("K", 3)
           : HAS(1, "CE|CI")                                  ? SOUND("K", 1)
                                                              : SOUND_WITH("K", "C");
}

static struct sound
sound_of_gh(const struct word *word)
{
    if (word->at == 0 || !HAS(-1, VOWELS)) {
        return SOUND(word->at == 0 && HAS(2, "I") ? "J" : "K", 2);
    }
    return HAS(-2, "B|H|D") || HAS(-3, "B|H|D") || HAS(-4, "B|H") ? SOUND("", 2)
           : HAS(-1, "U") && HAS(-3, "C|G|L|R|T")                 ? SOUND("F", 2)
                                                  : SOUND(HAS(-1, "I") ? "" : "K", 2);
}

static struct sound
sound_of_g(const struct word *word)
{
    if (HAS(1, "H")) {
        return sound_of_gh(word);
    }
    if (HAS(1, "N")) {
        return word->is_slavic                    ? SOUND("KN", 2)
               : word->at == 1 && HAS(-1, VOWELS) ? EITHER("KN", "N", 2)
               : HAS(2, "EY")                     ? SOUND("KN", 2)
                                                  : EITHER("N", "KN", 2);
    }
    if (HAS(1, "LI") && !word->is_slavic) {
        return EITHER("KL", "L", 2);
    }
    if ((word->at == 0 && HAS(1, "Y|ES|EP|EB|EL|EY|IB|IL|IN|IE|EI|ER")) ||
        (HAS(1, "ER|Y") && !BEGINS("DANGER|RANGER|MANGER") && !HAS(-1, "E|I|RGY|OGY"))) {
        return EITHER("K", "J", 2);
    }
    if (HAS(1, "E|I|Y") || HAS(-1, "AGGI|OGGI")) {
        return is_germanic(word) || HAS(1, "ET") ? SOUND("K", 2)
               : HAS(1, "IER ")                  ? SOUND("J", 2)
                                                 : EITHER("J", "K", 2);
    }
    return SOUND_WITH("K", "G");
}

static struct sound
sound_of_j(const struct word *word)
{
    if (HAS(0, "JOSE") || BEGINS("SAN ")) {
        return (word->at == 0 && HAS(4, " ")) || BEGINS("SAN ") ? SOUND("H", 1)
                                                                : EITHER("J", "H", 1);
    }
    const int letters = HAS(1, "J") ? 2 : 1;
    return word->at == 0                                          ? EITHER("J", "A", letters)
           : HAS(-1, VOWELS) && !word->is_slavic && HAS(1, "A|O") ? EITHER("J", "H", letters)
           : word->left == 0                                      ? EITHER("J", "", letters)
           : HAS(1, "L|T|K|S|N|M|B|Z") || HAS(-1, "S|K|L")        ? SOUND("", letters)
                                                                  : SOUND("J", letters);
}

static struct sound
sound_of_l(const struct word *word)
{
    const bool is_spanish =
        (word->left == 2 && HAS(-1, "ILLO|ILLA|ALLE")) ||
        (HAS(-1, "ALLE") && (HAS(word->left - 1, "AS|OS") || HAS(word->left, "A|O")));
    return is_spanish ? EITHER("L", "", 2) : SOUND_WITH("L", "L");
}

static struct sound
sound_of_sc(const struct word *word)
{
    return HAS(2, "HER|HEN")           ? EITHER("X", "SK", 3)
           : HAS(2, "HOO|HUY|HED|HEM") ? SOUND("SK", 3)
           : !HAS(2, "H")              ? SOUND(HAS(2, "I|E|Y") ? "S" : "SK", 3)
           : word->at == 0 && !HAS(3, VOWELS) && !HAS(3, "W") ? EITHER("X", "S", 3)
                                                              : SOUND("X", 3);
}

static struct sound
sound_of_s(const struct word *word)
{
    return HAS(-1, "ISL|YSL")                 ? SOUND("", 1)
           : word->at == 0 && HAS(0, "SUGAR") ? EITHER("X", "S", 1)
           : HAS(1, "H")     ? SOUND(HAS(1, "HEIM|HOEK|HOLM|HOLZ") ? "S" : "X", 2)
           : HAS(1, "IO|IA") ? EITHER("S", word->is_slavic ? "S" : "X", 3)
           : HAS(1, "Z")     ? EITHER("S", "X", 2)
           : word->at == 0 && HAS(1, "M|N|L|W")  ? EITHER("S", "X", 1)
           : HAS(1, "C")                         ? sound_of_sc(word)
           : word->left == 0 && HAS(-2, "AI|OI") ? EITHER("", "S", 1)
                                                 : SOUND_WITH("S", "S");
}

static struct sound
sound_of_t(const struct word *word)
{
    if (HAS(0, "TH|TTH")) {
        return HAS(2, "OM|AM") || is_germanic(word) ? SOUND("T", 2) : EITHER("0", "T", 2);
    }
    return HAS(0, "TION|TIA|TCH") ? SOUND("X", 3) : SOUND_WITH("T", "T|D");
}

static struct sound
sound_of_w(const struct word *word)
{
    if (HAS(1, "R")) {
        return SOUND("R", 2);
    }
    /* At the start, it adds an A before a vowel or H, which the rules below may add to. */
    const bool before_vowel = word->at == 0 && HAS(1, VOWELS);
    if (HAS(0, "WICZ|WITZ") && !BEGINS("SCH")) {
        return before_vowel ? EITHER("ATS", "FFX", 4) : EITHER("TS", "FX", 4);
    }
    if (word->at == 0) {
        return before_vowel ? EITHER("A", "F", 1) : SOUND(HAS(1, "H") ? "A" : "", 1);
    }
    const bool may_be_f = (word->left == 0 && HAS(-1, VOWELS)) ||
                          HAS(-1, "EWSKI|EWSKY|OWSKI|OWSKY") || BEGINS("SCH");
    return EITHER("", may_be_f ? "F" : "", 1);
}

static struct sound
sound_of_x(const struct word *word)
{
    const bool is_french = word->left == 0 && HAS(-2, "AU|OU");
    return word->at == 0 ? SOUND("S", 1) : SOUND_WITH(is_french ? "" : "KS", "C|X");
}

static struct sound
sound_of_z(const struct word *word)
{
    const bool may_be_ts =
        HAS(1, "ZO|ZI|ZA") || (word->is_slavic && word->at > 0 && !HAS(-1, "T"));
    return HAS(1, "H") ? SOUND("J", 2)
                       : EITHER("S", may_be_ts ? "TS" : "S", HAS(1, "Z") ? 2 : 1);
}

static struct sound
sound_of_r(const struct word *word)
{
    const bool is_french =
        word->left == 0 && !word->is_slavic && HAS(-2, "IE") && !HAS(-4, "ME|MA");
    return is_french ? EITHER("", "R", 1) : SOUND_WITH("R", "R");
}

static struct sound
next_sound(const struct word *word)
{
    switch (spelling_byte(&word->spelling, 0)) {
    case 'B':
        return SOUND_WITH("P", "B");
    case 'C':
        return sound_of_c(word);
    case C_WITH_CEDILLA:
        return SOUND("S", 1);
    case 'D':
        return HAS(1, "GE|GI|GY") ? SOUND("J", 3)
               : HAS(1, "G")      ? SOUND("TK", 2)
                                  : SOUND_WITH("T", "T|D");
    case 'F':
        return SOUND_WITH("F", "F");
    case 'G':
        return sound_of_g(word);
    case 'H':
        return (word->at == 0 || HAS(-1, VOWELS)) && HAS(1, VOWELS) ? SOUND("H", 2)
                                                                    : SOUND("", 1);
    case 'J':
        return sound_of_j(word);
    case 'K':
        return SOUND_WITH("K", "K");
    case 'L':
        return sound_of_l(word);
    case 'M':
        return HAS(-1, "UMB") && (word->left == 1 || HAS(2, "ER")) ? SOUND("M", 2)
                                                                   : SOUND_WITH("M", "M");
    case 'N':
        return SOUND_WITH("N", "N");
    case N_WITH_TILDE:
        return SOUND("N", 1);
    case 'P':
        return HAS(1, "H") ? SOUND("F", 2) : SOUND_WITH("P", "P|B");
    case 'Q':
        return SOUND_WITH("K", "Q");
    case 'R':
        return sound_of_r(word);
    case 'S':
        return sound_of_s(word);
    case 'T':
        return sound_of_t(word);
    case 'V':
        return SOUND_WITH("F", "V");
    case 'W':
        return sound_of_w(word);
    case 'X':
        return sound_of_x(word);
    case 'Z':
        return sound_of_z(word);
    default:
        return SOUND(word->at == 0 && HAS(0, VOWELS) ? "A" : "", 1);
    }
}

/* `no` is 0 for the first code, and 1 for the second. */
static enum status
give_code(struct func_call *call, struct slice text, unsigned no, struct value *out)
{
    struct word word = {.spelling = {.text = text, .filler = ' '}};
    const ptrdiff_t end = (ptrdiff_t)text.size;
    for (ptrdiff_t i = 0; i < end && !word.is_slavic; i++) {
        word.is_slavic = spelling_has(&word.spelling, i, "W|K|CZ");
    }
    char code[2 * CODE_LETTERS] = "", *to = code;
    word.at = spelling_has(&word.spelling, 0, "GN|KN|PN|WR|PS") ? 1 : 0;
    while (word.at < end && to < code + CODE_LETTERS) {
        word.spelling.at = word.at;
        word.left = end - word.at - 1;
        const struct sound sound = next_sound(&word);
        to = stpcpy(to, sound.codes[no]);
        word.at += sound.letters;
    }
    code[CODE_LETTERS] = '\0';
    out->bytes = func__text(call, code);
    return func__row_done(call, text.size * 2);
}

DEFINE_ROWS(fuzzystrmatch__first_code, 1)
{
    return give_code(call, v[0].bytes, 0, out);
}

DEFINE_ROWS(fuzzystrmatch__second_code, 1)
{
    return give_code(call, v[0].bytes, 1, out);
}
