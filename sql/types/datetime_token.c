/* datetime_token.c: the tokens of dates, times and intervals. See datetime_internal.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sql/types/datetime_internal.h"

/* Sorted. */
static const struct datetime_word words[] = {
    {"-infinity", PART_SPECIAL, -1},
    {"ad", PART_ERA, 0},
    {"allballs", PARTS_TIME | PART_ZONE, 0},
    {"am", PART_HALF, 0},
    {"apr", PART_MONTH, 4},
    {"april", PART_MONTH, 4},
    {"at", 0, 0},
    {"aug", PART_MONTH, 8},
    {"august", PART_MONTH, 8},
    {"bc", PART_ERA, 1},
    {"d", 0, PART_DAY},
    {"dec", PART_MONTH, 12},
    {"december", PART_MONTH, 12},
    {"dst", PART_DAYLIGHT, 0},
    {"epoch", PART_SPECIAL, 0},
    {"feb", PART_MONTH, 2},
    {"february", PART_MONTH, 2},
    {"fri", PART_WEEKDAY, 0},
    {"friday", PART_WEEKDAY, 0},
    {"h", 0, PART_HOUR},
    {"infinity", PART_SPECIAL, 1},
    {"j", 0, PARTS_DATE},
    {"jan", PART_MONTH, 1},
    {"january", PART_MONTH, 1},
    {"jd", 0, PARTS_DATE},
    {"jul", PART_MONTH, 7},
    {"julian", 0, PARTS_DATE},
    {"july", PART_MONTH, 7},
    {"jun", PART_MONTH, 6},
    {"june", PART_MONTH, 6},
    {"m", 0, PART_MONTH},
    {"mar", PART_MONTH, 3},
    {"march", PART_MONTH, 3},
    {"may", PART_MONTH, 5},
    {"mm", 0, PART_MINUTE},
    {"mon", PART_WEEKDAY, 0},
    {"monday", PART_WEEKDAY, 0},
    {"nov", PART_MONTH, 11},
    {"november", PART_MONTH, 11},
    {"now", PARTS_MOMENT, 0},
    {"oct", PART_MONTH, 10},
    {"october", PART_MONTH, 10},
    {"on", 0, 0},
    {"pm", PART_HALF, 1},
    {"s", 0, PART_SECOND},
    {"sat", PART_WEEKDAY, 0},
    {"saturday", PART_WEEKDAY, 0},
    {"sep", PART_MONTH, 9},
    {"sept", PART_MONTH, 9},
    {"september", PART_MONTH, 9},
    {"sun", PART_WEEKDAY, 0},
    {"sunday", PART_WEEKDAY, 0},
    {"t", 0, PARTS_TIME},
    {"thu", PART_WEEKDAY, 0},
    {"thur", PART_WEEKDAY, 0},
    {"thurs", PART_WEEKDAY, 0},
    {"thursday", PART_WEEKDAY, 0},
    {"today", PARTS_DATE, 0},
    {"tomorrow", PARTS_DATE, 1},
    {"tue", PART_WEEKDAY, 0},
    {"tues", PART_WEEKDAY, 0},
    {"tuesday", PART_WEEKDAY, 0},
    {"wed", PART_WEEKDAY, 0},
    {"wednesday", PART_WEEKDAY, 0},
    {"weds", PART_WEEKDAY, 0},
    {"y", 0, PART_YEAR},
    {"yesterday", PARTS_DATE, -1},
};

static int
compare_word(const void *text, const void *word)
{
    return strcmp(text, ((const struct datetime_word *)word)->text);
}

const struct datetime_word *
datetime__word(const char *text)
{
    return bsearch(text, words, ARRAY_SIZE(words), sizeof(words[0]), compare_word);
}

struct token_cutter {
    const uint8_t *at, *end;
    char *to;
};

enum { TAKE_DIGITS = 1, TAKE_LETTERS = 2 };

static bool
next_is(const struct token_cutter *c, unsigned classes, const char *others)
{
    uint8_t next = c->at < c->end ? *c->at : 0;
    return isdigit(next)   ? (classes & TAKE_DIGITS) != 0
           : isalpha(next) ? (classes & TAKE_LETTERS) != 0
                           : next != 0 && strchr(others, next) != NULL;
}

static void
take_one(struct token_cutter *c)
{
    *c->to++ = (char)tolower(*c->at++);
    *c->to = '\0';
}

static void
take_all(struct token_cutter *c, unsigned classes, const char *others)
{
    while (next_is(c, classes, others)) {
        take_one(c);
    }
}

static enum datetime_token_kind
cut_digits(struct token_cutter *c)
{
    take_all(c, TAKE_DIGITS, "");
    if (next_is(c, 0, ":")) {
        take_all(c, TAKE_DIGITS, ":.");
        return DATETIME_CLOCK;
    }
    if (!next_is(c, 0, "-/.")) {
        return DATETIME_NUMBER;
    }
    const char separator[] = {(char)*c->at, '\0'};
    take_one(c);
    if (!next_is(c, TAKE_DIGITS, "")) {
        take_all(c, TAKE_DIGITS | TAKE_LETTERS, separator);
        return DATETIME_JOINED;
    }
    take_all(c, TAKE_DIGITS, "");
    bool is_decimal = separator[0] == '.' && !next_is(c, 0, separator);
    take_all(c, TAKE_DIGITS, separator);
    return is_decimal ? DATETIME_NUMBER : DATETIME_JOINED;
}

/* Letters before a digit are a zone (est5edt), unless they are a known word (t0405). */
static enum datetime_token_kind
cut_letters(struct token_cutter *c)
{
    const char *word = c->to;
    take_all(c, TAKE_LETTERS, "");
    if (next_is(c, 0, "-/.") ||
        (next_is(c, TAKE_DIGITS, "+") && datetime__word(word) == NULL)) {
        take_all(c, TAKE_DIGITS | TAKE_LETTERS, "+-/_.:");
        return DATETIME_JOINED;
    }
    return DATETIME_WORD;
}

static enum datetime_token_kind
cut_token(struct token_cutter *c)
{
    uint8_t first = *c->at;
    if (isalnum(first)) {
        return isdigit(first) ? cut_digits(c) : cut_letters(c);
    }
    take_one(c);
    if (first == '.') {
        take_all(c, TAKE_DIGITS, "");
        return DATETIME_NUMBER;
    }
    while (c->at < c->end && isspace(*c->at)) {
        c->at++;
    }
    bool is_number = next_is(c, TAKE_DIGITS, "");
    take_all(c, is_number ? TAKE_DIGITS : TAKE_LETTERS, is_number ? ":.-" : "");
    return is_number ? DATETIME_SIGNED : DATETIME_WORD;
}

bool
datetime__tokens(struct slice text, struct datetime_tokens *out)
{
    if (text.size == 0 || text.size > DATETIME_TEXT_MAX) {
        return false;
    }
    struct token_cutter c = {text.data, text.data + text.size, out->room};
    for (out->count = 0; c.at < c.end;) {
        if (!next_is(&c, TAKE_DIGITS | TAKE_LETTERS, "+-.")) {
            if (!isspace(*c.at) && !ispunct(*c.at)) {
                return false;
            }
            c.at++;
            continue;
        }
        if (out->count == DATETIME_TOKENS_MAX) {
            return false;
        }
        out->items[out->count].text = c.to;
        out->items[out->count++].kind = cut_token(&c);
        c.to++;
    }
    return true;
}

bool
datetime__fraction(const char *text, double *out)
{
    *out = text[0] == '.' ? strtod(text, NULL) : 0;
    return text[0] == '\0' || (text[0] == '.' && text[1 + strspn(text + 1, DIGITS)] == '\0');
}

enum datetime_fault
datetime__clock(const char *text, int sign, bool of_minutes, int64_t *time_out)
{
    char *end;
    double fraction;
    int64_t hour = strtoll(text, &end, 10), second = 0;
    if (*end != ':') {
        return DATETIME_SYNTAX;
    }
    int64_t minute = strtoll(end + 1, &end, 10);
    if (*end == ':') {
        second = strtoll(end + 1, &end, 10);
    } else if (*end == '.' || of_minutes) {
        second = minute;
        minute = hour;
        hour = 0;
    }
    if (!datetime__fraction(end, &fraction)) {
        return DATETIME_SYNTAX;
    }
    bool fits = minute >= 0 && minute < 60 && second >= 0 && second <= 60 &&
                !__builtin_add_overflow(
                    (__int128)hour * HOUR_US * sign,
                    (minute * MINUTE_US + second * SECOND_US + llrint(fraction * 1e6)) * sign,
                    time_out);
    return fits ? DATETIME_OK : DATETIME_FIELD;
}

enum datetime_fault
datetime__offset(const char *text, int *seconds_out)
{
    if (text[0] != '+' && text[0] != '-') {
        return DATETIME_SYNTAX;
    }
    char *end;
    long hour = strtol(text + 1, &end, 10), minute = 0, second = 0;
    if (*end == ':') {
        minute = strtol(end + 1, &end, 10);
        second = *end == ':' ? strtol(end + 1, &end, 10) : 0;
    } else if (*end == '\0' && strlen(text) > 3) {
        minute = hour % 100;
        hour /= 100;
    }
    if (hour < 0 || hour > 15 || minute < 0 || minute > 59 || second < 0 || second > 59) {
        return DATETIME_ZONE_RANGE;
    }
    *seconds_out = (int)(hour * 3600 + minute * 60 + second) * (text[0] == '-' ? -1 : 1);
    return *end == '\0' ? DATETIME_OK : DATETIME_SYNTAX;
}
