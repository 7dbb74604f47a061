/* interval_text.c: intervals from text: "1 year 2 mons 3 days 04:05:06.7", "1-2", "P1Y2M3DT4H",
 * "1.5 hours ago".
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/datetime.h"
#include "sql/types/datetime_internal.h"
#include "sql/types/number_text.h"
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#define WORD_LETTERS_MAX 10U

enum unit {
    UNIT_NONE,
    UNIT_MICROSECOND,
    UNIT_MILLISECOND,
    UNIT_SECOND,
    UNIT_MINUTE,
    UNIT_HOUR,
    UNIT_DAY,
    UNIT_WEEK,
    UNIT_MONTH,
    UNIT_YEAR,
    UNIT_DECADE,
    UNIT_CENTURY,
    UNIT_MILLENNIUM,
};

static const struct {
    const char *word;
    enum unit unit;
} words[] = {
    {"us", UNIT_MICROSECOND},
    {"usec", UNIT_MICROSECOND},
    {"usecs", UNIT_MICROSECOND},
    {"usecond", UNIT_MICROSECOND},
    {"useconds", UNIT_MICROSECOND},
    {"microsecond", UNIT_MICROSECOND},
    {"microseconds", UNIT_MICROSECOND},
    {"microsecon", UNIT_MICROSECOND},
    {"ms", UNIT_MILLISECOND},
    {"msec", UNIT_MILLISECOND},
    {"msecs", UNIT_MILLISECOND},
    {"mseconds", UNIT_MILLISECOND},
    {"msecond", UNIT_MILLISECOND},
    {"millisecond", UNIT_MILLISECOND},
    {"milliseconds", UNIT_MILLISECOND},
    {"millisecon", UNIT_MILLISECOND},
    {"s", UNIT_SECOND},
    {"sec", UNIT_SECOND},
    {"secs", UNIT_SECOND},
    {"second", UNIT_SECOND},
    {"seconds", UNIT_SECOND},
    {"m", UNIT_MINUTE},
    {"min", UNIT_MINUTE},
    {"mins", UNIT_MINUTE},
    {"minute", UNIT_MINUTE},
    {"minutes", UNIT_MINUTE},
    {"h", UNIT_HOUR},
    {"hr", UNIT_HOUR},
    {"hrs", UNIT_HOUR},
    {"hour", UNIT_HOUR},
    {"hours", UNIT_HOUR},
    {"d", UNIT_DAY},
    {"day", UNIT_DAY},
    {"days", UNIT_DAY},
    {"w", UNIT_WEEK},
    {"week", UNIT_WEEK},
    {"weeks", UNIT_WEEK},
    {"mon", UNIT_MONTH},
    {"mons", UNIT_MONTH},
    {"month", UNIT_MONTH},
    {"months", UNIT_MONTH},
    {"y", UNIT_YEAR},
    {"yr", UNIT_YEAR},
    {"yrs", UNIT_YEAR},
    {"year", UNIT_YEAR},
    {"years", UNIT_YEAR},
    {"dec", UNIT_DECADE},
    {"decs", UNIT_DECADE},
    {"decade", UNIT_DECADE},
    {"decades", UNIT_DECADE},
    {"c", UNIT_CENTURY},
    {"cent", UNIT_CENTURY},
    {"century", UNIT_CENTURY},
    {"centuries", UNIT_CENTURY},
    {"mil", UNIT_MILLENNIUM},
    {"mils", UNIT_MILLENNIUM},
    {"millennia", UNIT_MILLENNIUM},
    {"millennium", UNIT_MILLENNIUM},
};

/* Of a long word its first letters count, as in PostgreSQL: "millenniums". */
static enum unit
unit_of(struct slice word)
{
    word.size = MIN(word.size, WORD_LETTERS_MAX);
    for (unsigned i = 0; i < ARRAY_SIZE(words); i++) {
        if (strlen(words[i].word) == word.size &&
            strncasecmp((const char *)word.data, words[i].word, word.size) == 0) {
            return words[i].unit;
        }
    }
    return UNIT_NONE;
}

/* INTERVAL '1' DAY: a number without a unit is of the smallest field. */
static enum unit
last_unit(unsigned fields)
{
    return (fields & INTERVAL_SECOND) != 0   ? UNIT_SECOND
           : (fields & INTERVAL_MINUTE) != 0 ? UNIT_MINUTE
           : (fields & INTERVAL_HOUR) != 0   ? UNIT_HOUR
           : (fields & INTERVAL_DAY) != 0    ? UNIT_DAY
           : (fields & INTERVAL_MONTH) != 0  ? UNIT_MONTH
                                             : UNIT_YEAR;
}

#define SECOND_UNITS (1U << UNIT_MICROSECOND | 1U << UNIT_MILLISECOND | 1U << UNIT_SECOND)
#define CLOCK_UNITS (SECOND_UNITS | 1U << UNIT_MINUTE | 1U << UNIT_HOUR)

struct sums {
    int32_t years, months, days;
    int64_t microseconds;
    unsigned seen; /* a bit for each unit: none counts twice */
    bool too_large;
};

#define ADD_TO(sums, field, amount)                                                            \
    ((sums)->too_large |= __builtin_add_overflow((sums)->field, (amount), &(sums)->field))

/* Halves are rounded towards zero. */
static void
add_time_fraction(struct sums *sums, double microseconds)
{
    ADD_TO(sums, microseconds, (int64_t)copysign(ceil(fabs(microseconds) - 0.5), microseconds));
}

/* The whole part counts exactly; the fraction, of the same sign, spills into smaller units. */
static void
add(struct sums *sums, int64_t whole, double fraction, enum unit unit)
{
    static const int64_t sizes[] = {
        [UNIT_MICROSECOND] = 1,    [UNIT_MILLISECOND] = 1000, [UNIT_SECOND] = SECOND_US,
        [UNIT_MINUTE] = MINUTE_US, [UNIT_HOUR] = HOUR_US,     [UNIT_DAY] = 1,
        [UNIT_WEEK] = 7,           [UNIT_MONTH] = 30,         [UNIT_YEAR] = 1,
        [UNIT_DECADE] = 10,        [UNIT_CENTURY] = 100,      [UNIT_MILLENNIUM] = 1000};
    __int128 amount = (__int128)whole * sizes[unit];
    fraction *= (double)sizes[unit];
    if (unit <= UNIT_HOUR) {
        ADD_TO(sums, microseconds, amount);
        add_time_fraction(sums, fraction);
    } else if (unit <= UNIT_MONTH) {
        ADD_TO(sums, months, unit == UNIT_MONTH ? whole : 0);
        ADD_TO(sums, days, (unit == UNIT_MONTH ? 0 : amount) + (int)fraction);
        add_time_fraction(sums, (fraction - trunc(fraction)) * (double)DAY_US);
    } else {
        ADD_TO(sums, years, amount);
        ADD_TO(sums, months, llrint(fraction * 12));
    }
}

static bool
note_units(struct sums *sums, unsigned units)
{
    bool is_new = (sums->seen & units) == 0;
    sums->seen |= units;
    return is_new;
}

/* ---- "1 day 02:03" ---- */

/* `text` is without its sign. "1-2" is a year and two months. */
static bool
take_number(struct sums *sums, const char *text, int sign, enum unit *unit_io)
{
    char *end;
    double fraction = 0;
    int64_t whole;
    __int128 number = strtoull(text, &end, 10);
    if (*end == '-') {
        long months = strtol(end + 1, &end, 10);
        sums->too_large |= months < 0 || months > 11;
        number = number * 12 + months;
        *unit_io = UNIT_MONTH;
        if (*end != '\0') {
            return false;
        }
    }
    sums->too_large |= __builtin_mul_overflow(number, sign, &whole);
    if (!datetime__fraction(end, &fraction)) {
        return false;
    }
    enum unit unit = *unit_io;
    add(sums, whole, sign * fraction, unit);
    *unit_io = unit == UNIT_HOUR ? UNIT_DAY : unit; /* "1 2 hours" */
    return note_units(sums, unit == UNIT_SECOND && fraction != 0 ? SECOND_UNITS : 1U << unit);
}

/* It replaces the time so far: PostgreSQL loses the half day of "02:03 0.5 days", too. */
static bool
take_clock(struct sums *sums, const char *text, int sign, unsigned fields)
{
    int64_t time;
    enum datetime_fault fault =
        datetime__clock(text, sign, fields == (INTERVAL_MINUTE | INTERVAL_SECOND), &time);
    sums->too_large |= fault == DATETIME_FIELD;
    sums->microseconds = fault == DATETIME_OK ? time : 0;
    return fault == DATETIME_OK && note_units(sums, CLOCK_UNITS);
}

/* In sql_standard the sign of "-1 2:03:04" is that of all parts, if no other part has one. */
static bool
is_all_negative(const struct datetime_tokens *tokens)
{
    for (unsigned i = 1; i < tokens->count; i++) {
        if (tokens->items[i].kind == DATETIME_SIGNED) {
            return false;
        }
    }
    return tokens->count > 0 && tokens->items[0].text[0] == '-';
}

/* From the end, because a unit stands behind its number. */
static bool
parse_verbose(struct slice text, unsigned fields, bool is_sql, struct sums *sums)
{
    struct datetime_tokens tokens;
    enum unit unit = last_unit(fields);
    bool ago = false;
    if (!datetime__tokens(text, &tokens)) {
        return false;
    }
    bool all_negative = is_sql && is_all_negative(&tokens), ok = true;
    for (unsigned i = tokens.count; ok && i-- > 0;) {
        const struct datetime_token *token = &tokens.items[i];
        const char *digits = token->text + (token->kind == DATETIME_SIGNED);
        int sign = all_negative || token->text[0] == '-' ? -1 : 1;
        if (token->kind == DATETIME_WORD) {
            unit = unit_of(slice_from_text(token->text));
            ago |= unit == UNIT_NONE;
            ok = unit != UNIT_NONE || strcmp(token->text, "ago") == 0;
        } else if (strchr(digits, ':') != NULL) {
            ok = take_clock(sums, digits, sign, fields);
            unit = UNIT_DAY;
        } else {
            ok = take_number(sums, digits, sign, &unit) && unit != UNIT_NONE;
        }
    }
    if (ago) {
        ADD_TO(sums, years, (__int128)-2 * sums->years);
        ADD_TO(sums, months, (__int128)-2 * sums->months);
        ADD_TO(sums, days, (__int128)-2 * sums->days);
        ADD_TO(sums, microseconds, (__int128)-2 * sums->microseconds);
    }
    return ok && sums->seen != 0;
}

/* ---- ISO 8601 ---- */

static bool
read_iso_number(char **at, struct sums *sums, int64_t *whole_out, double *fraction_out)
{
    const char *start = *at;
    double number = strspn(start, DIGITS "-.") > 0 ? strtod(start, at) : 0;
    sums->too_large |= !(fabs(number) <= 1e15);
    *whole_out = sums->too_large ? 0 : (int64_t)number;
    *fraction_out = number - (double)*whole_out;
    return *at > start && !sums->too_large;
}

/* The date or the time, in one of three forms: 1Y2M3D, 0001-02-03, 00010203. */
static bool
parse_iso_half(char *at, bool is_time, struct sums *sums)
{
    static const enum unit all_units[2][4] = {{UNIT_YEAR, UNIT_MONTH, UNIT_DAY, UNIT_WEEK},
                                              {UNIT_HOUR, UNIT_MINUTE, UNIT_SECOND}};
    const enum unit *units = all_units[is_time];
    const char *letters = is_time ? "HMS" : "YMDW";
    bool has_letters = strpbrk(at, letters) != NULL,
         is_packed = strspn(at + (*at == '-'), DIGITS) == (is_time ? 6U : 8U);
    for (unsigned i = 0; *at != '\0'; i++) {
        int64_t whole;
        double fraction;
        if (!has_letters && i > 0 && (i > 2 || *at++ != (is_time ? ':' : '-'))) {
            return false;
        }
        if (!read_iso_number(&at, sums, &whole, &fraction)) {
            return false;
        }
        if (has_letters) {
            const char *letter = *at == '\0' ? NULL : strchr(letters, *at++);
            if (letter == NULL) {
                return false;
            }
            add(sums, whole, fraction, units[letter - letters]);
        } else if (is_packed && i == 0 && *at == '\0') {
            add(sums, whole / 10000, 0, units[0]);
            add(sums, whole / 100 % 100, 0, units[1]);
            add(sums, whole % 100, fraction, units[2]);
        } else {
            add(sums, whole, fraction, units[i]);
        }
    }
    return true;
}

static bool
parse_iso(struct slice text, struct sums *sums)
{
    char date[DATETIME_TEXT_MAX] = "";
    if (text.size > sizeof(date)) {
        return false;
    }
    memcpy(date, text.data + 1, text.size - 1);
    char *time = strchr(date, 'T');
    if (time != NULL) {
        *time++ = '\0';
    }
    return parse_iso_half(date, false, sums) &&
           (time == NULL || parse_iso_half(time, true, sums));
}

enum status
interval_from_text(struct slice whole, int32_t typmod, const struct text_style *style,
                   struct interval *out, struct diag *diag)
{
    struct slice text = number_text_trim(whole);
    struct sums sums = {0};
    text_style_note_read(style);
    bool is_sql = style != NULL && style->interval_style == INTERVAL_STYLE_SQL;
    bool ok = text.size > 1 && text.data[0] == 'P'
                  ? parse_iso(text, &sums)
                  : parse_verbose(text, interval_fields(typmod), is_sql, &sums);
    *out = (struct interval){.microseconds = sums.microseconds, .days = sums.days};
    if (sums.too_large) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERVAL_FIELD_OVERFLOW,
                         "interval field value out of range: \"%.*s\"",
                         number_text_shown(whole), (const char *)whole.data);
    }
    if (!ok) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                         "invalid input syntax for type interval: \"%.*s\"",
                         number_text_shown(whole), (const char *)whole.data);
    }
    return __builtin_add_overflow((int64_t)sums.years * 12, sums.months, &out->months)
               ? diag_fail(diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                           "interval out of range")
               : STATUS_OK;
}
