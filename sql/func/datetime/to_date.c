/* to_date.c: to_date() and to_timestamp() by a format.
 *
 * Rules (PostgreSQL's): blanks before and after fields are skipped; a separator of the format
 * eats one of the input if there is one; a number has as many digits as its word has letters,
 * or any number of them when no number follows it in the format. With FX nothing is skipped.
 *
 * The standard mode serves .datetime() of jsonpath. In a key program of release 0.6.0 it has
 * that release's rules (key_basis.h): see `is_of_0_6_0`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/to_date.h"
#include "base/errors.h"
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/types/datetime.h"
#include "sql/types/utf8.h"
#include "sql/types/zone.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define BLANKS " \t\n\v\f\r"

enum field {
    FIELD_YEAR,
    FIELD_MONTH,
    FIELD_DAY,
    FIELD_DAY_OF_YEAR,
    FIELD_JULIAN,
    FIELD_CENTURY,
    FIELD_WEEK,
    FIELD_WEEK_OF_MONTH,
    FIELD_WEEKDAY,
    FIELD_QUARTER, /* read and not used */
    FIELD_ERA,     /* 1: AD, 2: BC */
    FIELD_HOUR,    /* the first field of the time */

    FIELD_HOUR_OF_HALF, /* 1 to 12 */
    FIELD_HALF,         /* 1: AM, 2: PM */
    FIELD_MINUTE,
    FIELD_SECOND,
    FIELD_SECOND_OF_DAY,
    FIELD_MILLISECOND,
    FIELD_MICROSECOND,
    FIELD_ZONE_HOUR,
    FIELD_ZONE_MINUTE,
    FIELD_FIXED,
    FIELD_OUTPUT_ONLY,
    FIELD_COUNT
};

/* Longer ones first where one begins as another does. */
static const struct word {
    const char *text;
    enum field field;
    unsigned digits; /* 0: a name */
} words[] = {
    {"Y,YYY", FIELD_YEAR, 5},
    {"YYYY", FIELD_YEAR, 4},
    {"YYY", FIELD_YEAR, 3},
    {"YY", FIELD_YEAR, 2},
    {"Y", FIELD_YEAR, 1},
    {"MONTH", FIELD_MONTH, 0},
    {"MON", FIELD_MONTH, 0},
    {"MM", FIELD_MONTH, 2},
    {"DAY", FIELD_WEEKDAY, 0},
    {"DDD", FIELD_DAY_OF_YEAR, 3},
    {"DD", FIELD_DAY, 2},
    {"DY", FIELD_WEEKDAY, 0},
    {"J", FIELD_JULIAN, 7},
    {"HH24", FIELD_HOUR, 2},
    {"HH12", FIELD_HOUR_OF_HALF, 2},
    {"HH", FIELD_HOUR_OF_HALF, 2},
    {"MI", FIELD_MINUTE, 2},
    {"SSSSS", FIELD_SECOND_OF_DAY, 5},
    {"SSSS", FIELD_SECOND_OF_DAY, 5},
    {"SS", FIELD_SECOND, 2},
    {"MS", FIELD_MILLISECOND, 3},
    {"US", FIELD_MICROSECOND, 6},
    {"FF1", FIELD_MICROSECOND, 1},
    {"FF2", FIELD_MICROSECOND, 2},
    {"FF3", FIELD_MICROSECOND, 3},
    {"FF4", FIELD_MICROSECOND, 4},
    {"FF5", FIELD_MICROSECOND, 5},
    {"FF6", FIELD_MICROSECOND, 6},
    {"A.M.", FIELD_HALF, 0},
    {"P.M.", FIELD_HALF, 0},
    {"AM", FIELD_HALF, 0},
    {"PM", FIELD_HALF, 0},
    {"B.C.", FIELD_ERA, 0},
    {"A.D.", FIELD_ERA, 0},
    {"BC", FIELD_ERA, 0},
    {"AD", FIELD_ERA, 0},
    {"TZH", FIELD_ZONE_HOUR, 2},
    {"TZM", FIELD_ZONE_MINUTE, 2},
    {"TZ", FIELD_OUTPUT_ONLY, 0},
    {"OF", FIELD_OUTPUT_ONLY, 0},
    {"FX", FIELD_FIXED, 0},
    {"IYYY", FIELD_YEAR, 4},
    {"IYY", FIELD_YEAR, 3},
    {"IY", FIELD_YEAR, 2},
    {"IW", FIELD_WEEK, 2},
    {"IDDD", FIELD_DAY_OF_YEAR, 3},
    {"ID", FIELD_WEEKDAY, 1},
    {"I", FIELD_YEAR, 1},
    {"WW", FIELD_WEEK, 2},
    {"W", FIELD_WEEK_OF_MONTH, 1},
    {"D", FIELD_WEEKDAY, 1},
    {"CC", FIELD_CENTURY, 2},
    {"Q", FIELD_QUARTER, 1},
    {"RM", FIELD_MONTH, 0},
};

/* Names of a field's values, in order from 1. */
static const char *const months[] = {"January",  "February", "March",  "April",     "May",
                                     "June",     "July",     "August", "September", "October",
                                     "November", "December", NULL};
static const char *const weekdays[] = {"Sunday",   "Monday", "Tuesday",  "Wednesday",
                                       "Thursday", "Friday", "Saturday", NULL};
static const char *const roman_months[] = {"I",    "II", "III", "IV", "V",   "VI", "VII",
                                           "VIII", "IX", "X",   "XI", "XII", NULL};
static const char *const halves[] = {"AM", "PM", NULL};
static const char *const dotted_halves[] = {"A.M.", "P.M.", NULL};
static const char *const eras[] = {"AD", "BC", NULL};
static const char *const dotted_eras[] = {"A.D.", "B.C.", NULL};

/* One piece of the format: a word, or a blank or separator (word NULL). */
struct node {
    const struct word *word;
    bool fills;         /* FM: any number of digits */
    bool passes;        /* any other character, or one in quotes */
    bool is_ordinal;    /* TH */
    bool skips_ordinal; /* two characters of the input follow the number */
    unsigned width;     /* of a number that another one follows */
    const char *text;
};

struct reading {
    struct func_call *call;
    const char *at; /* of the input, which ends with a zero */
    int64_t fields[FIELD_COUNT];
    bool zone_is_west, is_fixed, is_standard, is_of_0_6_0, is_iso, is_gregorian, has_half_hours;
    int skipped;   /* blanks and separators of the input beyond those of the format */
    int precision; /* FF1 to FF6; 0: none */
    unsigned year_digits;
    int64_t as_written; /* the last value before adjust_number(); of a name, its index from 0 */
    struct formatted_moment moment;
};

static bool
is_separator(char c)
{
    return c > ' ' && c < 0x7f && !isalnum((unsigned char)c);
}

/* A word is written in capitals or in small letters; names also as Month, Mon, Day and Dy. */
static bool
begins_with(const char *at, const char *word, bool is_of_0_6_0)
{
    size_t size = strlen(word);
    if (strncasecmp(at, word, size) != 0) {
        return false;
    }
    bool is_name = strncmp(word, "MON", 3) == 0 || (word[0] == 'D' && word[size - 1] == 'Y');
    bool has_capital = false, has_small = false;
    for (size_t i = is_name && isupper((uint8_t)at[0]) ? 1 : 0; i < size; i++) {
        has_capital |= isupper((uint8_t)at[i]) != 0;
        has_small |= islower((uint8_t)at[i]) != 0;
    }
    return is_of_0_6_0 || !has_capital || !has_small;
}

static const struct word *
find_word(const char *at, bool is_of_0_6_0)
{
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (begins_with(at, words[i].text, is_of_0_6_0)) {
            return &words[i];
        }
    }
    return NULL;
}

/* Reads what stands at `at`, behind a word; gives the size of the suffix. */
static size_t
read_suffix(const char *at, bool is_of_0_6_0, struct node *node)
{
    enum field field = node->word->field;
    bool counts_letters =
        !is_of_0_6_0 && (field == FIELD_JULIAN || field == FIELD_SECOND_OF_DAY);
    node->width = counts_letters ? (unsigned)strlen(node->text) : node->word->digits;
    node->is_ordinal = begins_with(at, "TH", is_of_0_6_0);
    node->skips_ordinal = node->is_ordinal && (is_of_0_6_0 || field < FIELD_ZONE_HOUR);
    return node->is_ordinal || (!is_of_0_6_0 && strncmp(at, "SP", 2) == 0) ? 2 : 0;
}

static enum status
bad_format(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT, "%s",
                     message);
}

/* The last node has no text. */
static enum status
read_format(const struct reading *reading, struct slice format, struct node **nodes_out)
{
    struct func_call *call = reading->call;
    bool is_standard = reading->is_standard, is_of_0_6_0 = reading->is_of_0_6_0;
    TRY(func__check_room(call, call->arena, format.size * 2 * sizeof(struct node)));
    struct node *node = *nodes_out = arena_array(call->arena, struct node, format.size + 1);
    bool quoted = false;
    const char *prefix_end = NULL; /* a prefix counts only for the word right behind it */
    for (const char *at = arena_strndup(call->arena, format.data, format.size); *at != '\0';) {
        if (*at == '"') {
            quoted = !quoted;
            node->fills &= is_of_0_6_0;
            at++;
            continue;
        }
        if (!quoted && (is_of_0_6_0 || at != prefix_end) &&
            (begins_with(at, "FM", is_of_0_6_0) || begins_with(at, "TM", is_of_0_6_0))) {
            node->fills = toupper((uint8_t)*at) == 'F';
            at += 2;
            prefix_end = at;
            continue;
        }
        node->word = quoted ? NULL : find_word(at, is_of_0_6_0);
        at += *at == '\\' && (quoted ? at[1] != '\0' : at[1] == '"');
        size_t size = node->word == NULL ? strnlen(at, utf8_size((uint8_t)*at))
                                         : strlen(node->word->text);
        node->text = arena_strndup(call->arena, at, size);
        node->passes =
            node->word == NULL && (quoted || !(isspace((uint8_t)*at) || is_separator(*at)));
        if (is_standard && !quoted && node->word == NULL && strchr("-./,':; ", *at) == NULL) {
            return bad_format(call, arena_printf(call->arena,
                                                 "invalid datetime format separator: \"%s\"",
                                                 node->text));
        }
        at += size + (node->word != NULL ? read_suffix(at + size, is_of_0_6_0, node) : 0);
        node++;
        TRY(func__row_done(call, ROW_STEPS));
    }
    return STATUS_OK;
}

static enum status
invalid_value(struct reading *reading, const char *value, const struct node *node,
              const char *detail)
{
    enum status status =
        diag_fail(reading->call->diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                  "invalid value \"%.60s\" for \"%s\"", value, node->text);
    diag_detail(reading->call->diag, "%s", detail);
    return status;
}

/* A number of exactly `digits` bytes. */
static enum status
read_exact(struct reading *reading, const struct node *node, int64_t *value_out)
{
    struct diag *diag = reading->call->diag;
    unsigned digits = node->width;
    size_t there = strnlen(reading->at, digits);
    if (there < digits) {
        enum status status =
            diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                      "source string too short for \"%s\" formatting field", node->text);
        diag_detail(diag, "Field requires %u characters, but only %zu remain.", digits, there);
        diag_hint(diag,
                  "If your source string is not fixed-width, try using the \"FM\" modifier.");
        return status;
    }
    char copy[8] = "", *end;
    memcpy(copy, reading->at, digits);
    *value_out = strtol(copy, &end, 10);
    if (end == copy) {
        return invalid_value(reading, copy, node, "Value must be an integer.");
    }
    if (end < copy + digits) {
        enum status status = invalid_value(reading, copy, node, "");
        diag_detail(diag, "Field requires %u characters, but only %td could be parsed.", digits,
                    end - copy);
        diag_hint(diag,
                  "If your source string is not fixed-width, try using the \"FM\" modifier.");
        return status;
    }
    reading->at += digits;
    return STATUS_OK;
}

/* A year of few digits is the one nearest to 2020; a fraction of seconds counts from its first
 * digit. */
static void
adjust_number(const struct reading *reading, const struct node *node, unsigned digits,
              int64_t *value)
{
    unsigned width = node->word->digits;
    if (node->word->field == FIELD_YEAR && width < 4 && digits < 4 &&
        (*value >= 0 || !reading->is_of_0_6_0)) {
        *value += *value < 70     ? 2000
                  : *value < 100  ? 1900
                  : *value < 520  ? 2000
                  : *value < 1000 ? 1000
                                  : 0;
    }
    unsigned decimals = node->word->field == FIELD_MICROSECOND   ? 6
                        : node->word->field == FIELD_MILLISECOND ? 3
                                                                 : 0;
    for (; digits < decimals; digits++) {
        *value *= 10;
    }
    if (strcmp(node->word->text, "ID") == 0) { /* Sunday is 1 */
        *value = reading->is_of_0_6_0 ? *value % 7 + 1 : *value < 7 ? *value + 1 : 1;
    }
}

static enum status
read_number(struct reading *reading, const struct node *node, bool exact, int64_t *value_out)
{
    const char *blanks = reading->at;
    reading->at += strspn(reading->at, BLANKS);
    const char *start = reading->at;
    if (exact) {
        TRY(read_exact(reading, node, value_out));
    } else {
        char *end, copy[8] = "";
        *value_out = strtol(start, &end, 10);
        if (end == start) {
            memcpy(copy, start, strnlen(start, node->width));
            return invalid_value(reading, copy, node, "Value must be an integer.");
        }
        reading->at = end;
    }
    if (*value_out < INT32_MIN || *value_out > INT32_MAX) {
        enum status status =
            diag_fail(reading->call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                      "value for \"%s\" in source string is out of range", node->text);
        diag_detail(reading->call->diag, "Value must be in the range %d to %d.", INT32_MIN,
                    INT32_MAX);
        return status;
    }
    reading->as_written = *value_out;
    /* With FX, blanks before a number count as digits. */
    adjust_number(reading, node,
                  (unsigned)(reading->at - (reading->is_of_0_6_0 ? start : blanks)), value_out);
    return STATUS_OK;
}

static const char *const *
names_of(const struct word *word)
{
    bool dotted = word->text[1] == '.';
    return word->field == FIELD_MONTH     ? (word->text[0] == 'R' ? roman_months : months)
           : word->field == FIELD_WEEKDAY ? weekdays
           : word->field == FIELD_HALF    ? (dotted ? dotted_halves : halves)
                                          : (dotted ? dotted_eras : eras);
}

static enum status
read_name(struct reading *reading, const struct node *node, int64_t *value_out)
{
    const char *const *names = names_of(node->word);
    bool is_short = strcmp(node->word->text, "MON") == 0 || strcmp(node->word->text, "DY") == 0;
    size_t longest = 0;
    for (size_t i = 0; names[i] != NULL; i++) {
        size_t size = is_short ? 3 : strlen(names[i]);
        if (size > longest && strncasecmp(reading->at, names[i], size) == 0) {
            *value_out = (int64_t)i + 1;
            longest = size;
        }
    }
    if (longest > 0) {
        reading->at += longest;
        reading->as_written = *value_out - (node->word->field == FIELD_WEEKDAY);
        return STATUS_OK;
    }
    const char *word =
        arena_strndup(reading->call->arena, reading->at, strcspn(reading->at, BLANKS));
    return invalid_value(reading, word, node,
                         "The given value did not match any of the allowed values for this "
                         "field.");
}

static void
skip_blanks(struct reading *reading)
{
    while (isspace((unsigned char)*reading->at)) {
        reading->at++;
        reading->skipped++;
    }
}

static void
skip_character(struct reading *reading)
{
    reading->at += strnlen(reading->at, utf8_size((uint8_t)*reading->at));
}

/* Notes what the word itself says about the result. */
static enum status
note_word(struct reading *reading, const struct node *node)
{
    const struct word *word = node->word;
    enum field field = word->field;
    if (field == FIELD_OUTPUT_ONLY) {
        return diag_fail(reading->call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "formatting field \"%s\" is only supported in to_char", node->text);
    }
    reading->moment.has_date |= field < FIELD_HOUR;
    reading->moment.has_time |= field >= FIELD_HOUR && field < FIELD_ZONE_HOUR;
    reading->moment.has_zone |= field >= FIELD_ZONE_HOUR;
    reading->has_half_hours |= field == FIELD_HALF || field == FIELD_HOUR_OF_HALF;
    reading->year_digits = field == FIELD_YEAR ? word->digits : reading->year_digits;
    reading->precision = word->text[0] == 'F' ? (int)word->digits : reading->precision;
    reading->is_iso |= word->text[0] == 'I';
    reading->is_gregorian |=
        word->text[0] != 'I' &&
        (field < FIELD_JULIAN || word->text[0] == 'W' || strcmp(word->text, "D") == 0);
    if (reading->is_iso && reading->is_gregorian) {
        enum status status =
            bad_format(reading->call, "invalid combination of date conventions");
        diag_hint(
            reading->call->diag,
            "Do not mix Gregorian and ISO week date conventions in a formatting template.");
        return status;
    }
    return STATUS_OK;
}

/* The rest of Y,YYY; `year_io` has the thousands. */
static enum status
read_behind_comma(struct reading *reading, int64_t *year_io)
{
    char copy[4] = "", *end = copy;
    const char *at = reading->at;
    if (*at == ',') {
        at += 1 + (reading->is_of_0_6_0 ? 0 : strspn(at + 1, BLANKS));
        memcpy(copy, at, strnlen(at, 3));
        *year_io = *year_io * 1000 + strtol(copy, &end, 10);
    }
    reading->at = at + (end - copy);
    return (reading->is_of_0_6_0 ? strspn(copy, "0123456789") == 3 : end > copy)
               ? STATUS_OK
               : bad_format(reading->call, "invalid input string for \"Y,YYY\"");
}

static enum status
read_value(struct reading *reading, const struct node *node, int64_t *value_out)
{
    const struct node *next = node + 1;
    bool number_follows = next->word != NULL
                              ? next->word->digits > 0 && next->word->field != FIELD_ZONE_HOUR
                              : next->text != NULL && isdigit((uint8_t)next->text[0]);
    if (node->word->digits == 0) {
        return read_name(reading, node, value_out);
    }
    if (node->word->field == FIELD_ZONE_HOUR) { /* a separator may have eaten the sign */
        bool has_sign = strspn(reading->at, "+- ") > 0;
        reading->zone_is_west =
            has_sign ? *reading->at == '-' : reading->skipped > 0 && reading->at[-1] == '-';
        reading->at += has_sign;
    }
    bool has_comma = node->word->text[1] == ',';
    TRY(read_number(reading, node,
                    number_follows && !node->fills && !node->is_ordinal && !has_comma,
                    value_out));
    if (has_comma) {
        TRY(read_behind_comma(reading, value_out));
        reading->as_written = *value_out;
    }
    for (unsigned i = 0; node->skips_ordinal && i < 2; i++) {
        skip_character(reading);
    }
    return STATUS_OK;
}

/* PostgreSQL keeps no trace of a quarter, AM and AD, and compares any other earlier value with
 * the new one as that is written. */
static bool
may_replace(const struct reading *reading, enum field field, int64_t earlier)
{
    bool is_void =
        field == FIELD_QUARTER || ((field == FIELD_HALF || field == FIELD_ERA) && earlier == 1);
    return !reading->is_of_0_6_0 && (is_void || earlier == reading->as_written);
}

static enum status
read_field(struct reading *reading, const struct node *node)
{
    int64_t value = 0,
            *field =
                &reading->fields[node->word->field == FIELD_HOUR_OF_HALF ? FIELD_HOUR
                                                                         : node->word->field];
    TRY(note_word(reading, node));
    TRY(read_value(reading, node, &value));
    if (*field != 0 && *field != value && !may_replace(reading, node->word->field, *field)) {
        enum status status =
            diag_fail(reading->call->diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                      "conflicting values for \"%s\" field in formatting string", node->text);
        diag_detail(reading->call->diag,
                    "This value contradicts a previous setting for the same "
                    "field type.");
        return status;
    }
    *field = value;
    return STATUS_OK;
}

static enum status
read_literal(struct reading *reading, const struct node *node)
{
    if (reading->is_standard && strncmp(reading->at, node->text, strlen(node->text)) != 0) {
        return bad_format(reading->call,
                          arena_printf(reading->call->arena, "unmatched format %s \"%s\"",
                                       node->passes ? "character" : "separator", node->text));
    }
    if (reading->is_fixed ||
        (node->passes ? reading->skipped <= 0
                      : isspace((uint8_t)*reading->at) || is_separator(*reading->at))) {
        skip_character(reading);
    } else {
        reading->skipped--;
    }
    return STATUS_OK;
}

static enum status
read_fields(struct reading *reading, const struct node *nodes)
{
    const struct node *node = nodes;
    for (; node->text != NULL && *reading->at != '\0'; node++) {
        if (node->word != NULL && node->word->field == FIELD_FIXED) {
            reading->is_fixed = true;
            continue;
        }
        if (!reading->is_fixed && (node->word != NULL || node == nodes)) {
            skip_blanks(reading);
        }
        if (node->word == NULL) {
            TRY(read_literal(reading, node));
            continue;
        }
        TRY(read_field(reading, node));
        if (!reading->is_fixed) {
            reading->skipped = 0;
            skip_blanks(reading);
        }
    }
    skip_blanks(reading);
    return !reading->is_standard ? STATUS_OK
           : node->text != NULL
               ? bad_format(reading->call, "input string is too short for datetime format")
           : *reading->at != '\0'
               ? bad_format(reading->call,
                            "trailing characters remain in input string after datetime format")
               : STATUS_OK;
}

/* ---- what the fields mean ---- */

static enum status
out_of_range(const struct reading *reading, const char *what, const char *text)
{
    return diag_fail(reading->call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                     "%s out of range: \"%s\"", what, text);
}

/* Astronomical: without any field it is 0, which is 1 BC. */
static int64_t
year_of(const struct reading *reading)
{
    int64_t year = reading->fields[FIELD_YEAR], century = reading->fields[FIELD_CENTURY];
    if (century != 0 && year % 100 < 0 && reading->year_digits <= 2 && !reading->is_of_0_6_0) {
        bool is_bc = (century < 0) != (reading->fields[FIELD_ERA] == 2);
        year = (llabs(century) - 1) * 100 + year % 100; /* may cross the start of the era */
        return is_bc ? 1 - year : year;
    }
    if (century != 0 && (year == 0 || reading->year_digits <= 2)) {
        int64_t within = year % 100 != 0 ? year % 100
                         : year == 0 && (century > 0) != (reading->fields[FIELD_ERA] == 2)
                             ? 1
                             : 100;
        year = ((llabs(century) - 1) * 100 + within) * (century < 0 ? -1 : 1);
    }
    year = reading->fields[FIELD_ERA] == 2 ? -year : year;
    return year + (year < 0);
}

/* A day is looked up in its month only where a year was given: 30 February is then 1 March. */
static enum status
make_date_of_0_6_0(struct reading *reading, const char *text)
{
    const int64_t *fields = reading->fields;
    int64_t year = year_of(reading), date, week = fields[FIELD_WEEK];
    bool has_year = fields[FIELD_YEAR] != 0 || fields[FIELD_CENTURY] != 0, fits = true;
    int64_t of_year = week != 0 ? (week - 1) * 7 + 1 : fields[FIELD_DAY_OF_YEAR];
    int64_t month = fields[FIELD_MONTH] != 0 ? fields[FIELD_MONTH] : 1;
    int64_t day = fields[FIELD_WEEK_OF_MONTH] != 0 ? (fields[FIELD_WEEK_OF_MONTH] - 1) * 7 + 1
                  : fields[FIELD_DAY] != 0         ? fields[FIELD_DAY]
                                                   : 1;
    if (!year_is_valid(year)) {
        return out_of_range(reading, "date", text);
    }
    if (fields[FIELD_JULIAN] != 0) {
        date = fields[FIELD_JULIAN] + DATE_MIN;
    } else if (of_year == 0 || (month > 1 && day > 1)) {
        fits = month >= 1 && month <= 12 && day >= 1 &&
               day <= (has_year ? days_in_month((int)year, (int)month) : 31);
        date = fits ? date_from_calendar((int)year, (int)month, 1) + day - 1 : 0;
    } else if (!has_year && !(reading->is_iso && week != 0)) {
        return bad_format(reading->call,
                          "cannot calculate day of year without year information");
    } else if (reading->is_iso) {
        date = iso_year_start((int)year) + of_year - 1 +
               (week != 0 && fields[FIELD_WEEKDAY] != 0 ? (fields[FIELD_WEEKDAY] + 5) % 7 : 0);
    } else {
        fits = of_year >= 1 && of_year <= (days_in_month((int)year, 2) == 29 ? 366 : 365);
        date = date_from_calendar((int)year, 1, 1) + of_year - 1;
    }
    reading->moment.date = (int32_t)date;
    return fits && date >= DATE_MIN && date < DATE_END
               ? STATUS_OK
               : out_of_range(reading, fits ? "date" : "date/time field value", text);
}

/* The month and the day are set from the day of the year, each unless it is above 1. */
static void
apply_day_of_year(int64_t of_year, struct calendar *date)
{
    int month = 1;
    for (; month <= 12 && of_year > days_in_month(date->year, month); month++) {
        of_year -= days_in_month(date->year, month);
    }
    date->month = date->month <= 1 ? month : date->month;
    date->day = date->day <= 1 ? (int)MAX(MIN(of_year, 32), 0) : date->day;
}

static bool
apply_date(int64_t days, struct calendar *date)
{
    bool fits = days >= DATE_MIN - 366 && days < DATE_END;
    if (fits) {
        date_to_calendar((int32_t)days, date);
    }
    return fits;
}

/* Fields override each other in this order: the year, J, the ISO week, the month and the day,
 * the day of the year. False: a field is out of range. */
static bool
apply_fields(const struct reading *reading, struct calendar *date)
{
    const int64_t *fields = reading->fields;
    int64_t weekday = fields[FIELD_WEEKDAY], of_month = fields[FIELD_WEEK_OF_MONTH];
    int64_t day = of_month != 0 ? (of_month - 1) * 7 + 1 : fields[FIELD_DAY];
    if (fields[FIELD_JULIAN] != 0 && !apply_date(fields[FIELD_JULIAN] + DATE_MIN, date)) {
        return false;
    }
    if (reading->is_iso && fields[FIELD_WEEK] != 0 &&
        !apply_date(iso_year_start(date->year) + (fields[FIELD_WEEK] - 1) * 7 +
                        (weekday == 0  ? 0
                         : weekday > 1 ? weekday - 2
                                       : 6),
                    date)) {
        return false;
    }
    date->day = day != 0 ? (int)MAX(MIN(day, 32), 0) : date->day;
    date->month = fields[FIELD_MONTH] != 0 ? (int)fields[FIELD_MONTH] : date->month;
    return true;
}

static enum status
make_date_of(struct reading *reading, const char *text)
{
    const int64_t *fields = reading->fields;
    int64_t year = fields[FIELD_JULIAN] != 0 ? 0 : year_of(reading), week = fields[FIELD_WEEK];
    int64_t of_year =
        week != 0 && !reading->is_iso ? (week - 1) * 7 + 1 : fields[FIELD_DAY_OF_YEAR];
    if (!year_is_valid(year)) {
        return out_of_range(reading, "date", text);
    }
    struct calendar date = {.year = (int)year, .month = 1, .day = 1};
    bool fits = apply_fields(reading, &date);
    if (fits && of_year != 0 && (date.month <= 1 || date.day <= 1)) {
        if (date.year == 0 && fields[FIELD_ERA] != 2) {
            return bad_format(reading->call,
                              "cannot calculate day of year without year information");
        }
        if (reading->is_iso) {
            fits = apply_date(iso_year_start(date.year) + of_year - 1, &date);
        } else {
            apply_day_of_year(of_year, &date);
        }
    }
    bool has_year =
        fields[FIELD_YEAR] != 0 || fields[FIELD_CENTURY] != 0 || fields[FIELD_JULIAN] != 0;
    if (!fits || date.month < 1 || date.month > 12 || date.day < 1 ||
        date.day > (has_year ? days_in_month(date.year, date.month) : 31)) {
        return out_of_range(reading, fits ? "date/time field value" : "date", text);
    }
    reading->moment.date = date_from_calendar(date.year, date.month, date.day);
    return reading->moment.date >= DATE_MIN && reading->moment.date < DATE_END
               ? STATUS_OK
               : out_of_range(reading, "date", text);
}

/* The date is made between the checks of the time, for the order of PostgreSQL's errors. */
static enum status
make_moment(struct reading *reading, const char *text)
{
    const int64_t *fields = reading->fields;
    int64_t of_day = fields[FIELD_SECOND_OF_DAY];
    int64_t hour = fields[FIELD_HOUR] != 0 ? fields[FIELD_HOUR] : of_day / 3600;
    int64_t minute = fields[FIELD_MINUTE] != 0 ? fields[FIELD_MINUTE] : of_day / 60 % 60;
    int64_t second = fields[FIELD_SECOND] != 0 ? fields[FIELD_SECOND] : of_day % 60;
    int64_t fraction = fields[FIELD_MILLISECOND] * 1000 + fields[FIELD_MICROSECOND];
    if (reading->has_half_hours && (hour < 1 || hour > 12)) {
        enum status status =
            bad_format(reading->call,
                       arena_printf(reading->call->arena,
                                    "hour \"%d\" is invalid for the 12-hour clock", (int)hour));
        diag_hint(reading->call->diag,
                  "Use the 24-hour clock, or give an hour between 1 and 12.");
        return status;
    }
    TRY(reading->is_of_0_6_0 ? make_date_of_0_6_0(reading, text) : make_date_of(reading, text));
    hour = reading->has_half_hours ? hour % 12 + (fields[FIELD_HALF] == 2 ? 12 : 0) : hour;
    if ((uint64_t)hour > 23 || (uint64_t)minute > 59 || (uint64_t)second > 59 ||
        (uint64_t)fraction >= SECOND_US) {
        return out_of_range(reading, "date/time field value", text);
    }
    if ((uint64_t)fields[FIELD_ZONE_HOUR] > 15 || (uint64_t)fields[FIELD_ZONE_MINUTE] > 59) {
        return diag_fail(reading->call->diag, STATUS_INVALID, "22009",
                         "time zone displacement out of range: \"%s\"", text);
    }
    reading->moment.precision = reading->precision != 0 ? reading->precision : -1;
    reading->moment.time_us =
        timestamp_round(hour * HOUR_US + minute * MINUTE_US + second * SECOND_US + fraction,
                        reading->is_standard ? reading->moment.precision : -1);
    reading->moment.zone_seconds =
        (int)(fields[FIELD_ZONE_HOUR] * 3600 + fields[FIELD_ZONE_MINUTE] * 60) *
        (reading->zone_is_west ? -1 : 1);
    return STATUS_OK;
}

static struct reading
new_reading(struct func_call *call, bool is_standard)
{
    return (struct reading){
        .call = call,
        .is_standard = is_standard,
        .is_fixed = is_standard,
        .is_of_0_6_0 = is_standard && !func_follows_release(call, RELEASE_NUMBER(0, 6, 1))};
}

static enum status
read_by_format(struct func_call *call, struct slice input, struct slice format,
               bool is_standard, struct formatted_moment *out)
{
    const char *text = arena_strndup(call->arena, input.data, input.size);
    struct node *nodes = NULL;
    struct reading reading = new_reading(call, is_standard);
    reading.at = text;
    TRY(read_format(&reading, format, &nodes));
    TRY(read_fields(&reading, nodes));
    TRY(make_moment(&reading, text));
    *out = reading.moment;
    return STATUS_OK;
}

enum status
to_date__standard(struct func_call *call, struct slice text, struct slice format,
                  struct formatted_moment *out)
{
    return read_by_format(call, text, format, true, out);
}

enum status
to_date__check_format(struct func_call *call, struct slice format)
{
    struct node *nodes;
    const struct reading reading = new_reading(call, true);
    return read_format(&reading, format, &nodes);
}

DEFINE_ROWS(to_date, 2)
{
    struct formatted_moment moment;
    TRY(read_by_format(call, v[0].bytes, v[1].bytes, false, &moment));
    out->i32 = moment.date;
    return STATUS_OK;
}

DEFINE_ROWS(to_timestamp_by_format, 2)
{
    struct formatted_moment moment;
    TRY(read_by_format(call, v[0].bytes, v[1].bytes, false, &moment));
    const struct wall_clock clock = {.zone = moment.has_zone ? NULL : func__zone(call),
                                     .offset_us = moment.zone_seconds * SECOND_US};
    if (!timestamp_make(moment.date, moment.time_us, &clock, &out->i64)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "timestamp out of range");
    }
    out->i64 = timestamp_round(out->i64, moment.precision);
    return STATUS_OK;
}
