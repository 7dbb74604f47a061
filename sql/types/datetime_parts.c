/* datetime_parts.c: what the tokens of a date or time mean. Each token gives some parts; the
 * first fault is kept and ends the reading.
 * SPDX-License-Identifier: Apache-2.0 */
#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sql/types/datetime_internal.h"
#include "sql/types/number_text.h"

struct decoder {
    struct datetime_parts *out;
    const struct text_style *style;
    enum datetime_fault fault;
    bool only_time;
    unsigned label; /* the parts that the next number gives; 0: its place tells */
    bool month_is_word, year_is_short, year_is_settled, is_bc, is_pm;
    int day_of_year;
};

static void
fail(struct decoder *d, enum datetime_fault fault)
{
    d->fault = d->fault != DATETIME_OK ? d->fault : fault;
}

static void
require(struct decoder *d, bool holds)
{
    fail(d, holds ? DATETIME_OK : DATETIME_SYNTAX);
}

static bool
has_all(const struct decoder *d, unsigned parts)
{
    return (d->out->given & parts) == parts;
}

static void
give(struct decoder *d, unsigned parts)
{
    require(d, (d->out->given & parts) == 0);
    d->out->given |= parts;
}

static void
give_part(struct decoder *d, unsigned part, int value)
{
    give(d, part);
    if ((part & PARTS_TIME) != 0) {
        d->out->time_us += value * (part == PART_HOUR     ? HOUR_US
                                    : part == PART_MINUTE ? MINUTE_US
                                                          : SECOND_US);
    } else {
        *(part == PART_YEAR    ? &d->out->year
          : part == PART_MONTH ? &d->out->month
                               : &d->out->day) = value;
    }
}

static void
set_date(struct decoder *d, int32_t date)
{
    struct calendar at;
    date_to_calendar(date, &at);
    d->out->year = at.year;
    d->out->month = at.month;
    d->out->day = at.day;
    d->year_is_settled = true;
}

/* Of the first `size` characters. */
static int
integer_of(struct decoder *d, const char *text, size_t size)
{
    int64_t value = 0;
    for (size_t i = 0; i < size && value <= INT32_MAX; i++) {
        value = value * 10 + (text[i] - '0');
    }
    fail(d, size == 0 ? DATETIME_SYNTAX : value > INT32_MAX ? DATETIME_FIELD : DATETIME_OK);
    return value > INT32_MAX ? 0 : (int)value;
}

static void
add_fraction(struct decoder *d, const char *text, int64_t unit_us)
{
    double fraction;
    require(d, datetime__fraction(text, &fraction));
    d->out->time_us += d->fault == DATETIME_OK ? llrint(fraction * (double)unit_us) : 0;
}

/* ---- numbers ---- */

/* 19990108 if it may be a date, else 0405 or 040506.7. */
static void
take_packed(struct decoder *d, const char *text, bool may_be_date)
{
    size_t size = strspn(text, DIGITS);
    if (may_be_date && !has_all(d, PARTS_DATE) && text[size] == '\0' && size >= 6) {
        give_part(d, PART_YEAR, integer_of(d, text, size - 4));
        give_part(d, PART_MONTH, integer_of(d, text + size - 4, 2));
        give_part(d, PART_DAY, integer_of(d, text + size - 2, 2));
        d->year_is_short = size == 6;
        return;
    }
    require(d, size == 4 || size == 6);
    for (unsigned i = 0; i < 3 && d->fault == DATETIME_OK; i++) {
        int value = 2 * i < size ? integer_of(d, text + 2 * i, 2) : 0;
        give_part(d, (unsigned)PART_HOUR << i, value);
        fail(d, d->only_time && value > (i == 2 ? 60 : 59) ? DATETIME_FIELD : DATETIME_OK);
    }
    add_fraction(d, text + size, SECOND_US);
}

/* Which part of the date is a number of `size` digits, after the parts that came before it? */
static unsigned
part_of_number(const struct decoder *d, size_t size)
{
    enum date_order order = d->style->date_order;
    bool looks_like_year = size >= 3 || order == DATE_ORDER_YMD;
    switch (d->out->given & PARTS_DATE) {
    case 0:
        return looks_like_year ? PART_YEAR : order == DATE_ORDER_DMY ? PART_DAY : PART_MONTH;
    case PART_MONTH:
        return d->month_is_word && looks_like_year ? PART_YEAR : PART_DAY;
    case PART_YEAR | PART_MONTH:
        return PART_DAY;
    case PART_MONTH | PART_DAY:
        return PART_YEAR;
    default:
        return PART_MONTH;
    }
}

static void
take_date_number(struct decoder *d, const char *text, size_t size)
{
    int value = integer_of(d, text, size);
    unsigned part = part_of_number(d, size), before = d->out->given & PARTS_DATE;
    if (size == 3 && before == PART_YEAR && value >= 1 && value <= 366) {
        give(d, PART_MONTH | PART_DAY);
        d->day_of_year = value;
    } else if (part == PART_DAY && d->month_is_word && size >= 3 && d->year_is_short) {
        give_part(d, PART_DAY, d->out->year); /* 08-Jan-1999 in the order YMD */
        d->out->year = value;
        d->year_is_short = false;
    } else {
        give_part(d, part, value);
        d->year_is_short |= part == PART_YEAR && size <= 2;
    }
}

/* 1999-01-08, 8/jan/99. The name of a month counts first, because it is not ambiguous. */
static void
take_date(struct decoder *d, char *text)
{
    for (char *at = text; *at != '\0'; at++) {
        char *word = at;
        while (isalpha((uint8_t)*at)) {
            at++;
        }
        if (at > word) {
            char after = *at;
            *at = '\0';
            const struct datetime_word *month = datetime__word(word);
            *at-- = after;
            require(d, month != NULL && month->parts == PART_MONTH);
            give_part(d, PART_MONTH, month != NULL ? month->value : 0);
            d->month_is_word = true;
        }
    }
    for (const char *at = text; *at != '\0';) {
        size_t size = strspn(at, DIGITS);
        if (size > 0) {
            take_date_number(d, at, size);
        }
        at += MAX(size, 1U);
    }
    require(d, (d->out->given & ~(unsigned)PART_ZONE) == PARTS_DATE);
}

/* The number behind a label: J2451187.5, T0405, Y1999. */
static void
take_labelled(struct decoder *d, const char *text)
{
    size_t size = strspn(text, DIGITS);
    unsigned label = d->label;
    int value = integer_of(d, text, size);
    d->label = 0;
    if (label == PARTS_TIME) {
        take_packed(d, text, false);
    } else if (label == PARTS_DATE) {
        give(d, text[size] == '.' ? PARTS_DATE | PARTS_TIME : PARTS_DATE);
        set_date(d, value + DATE_MIN);
        add_fraction(d, text + size, DAY_US);
    } else {
        bool is_minute = label == PART_MONTH && has_all(d, PART_MONTH | PART_HOUR);
        give_part(d, is_minute ? PART_MINUTE : label, value);
        require(d, text[size] == '\0' || label == PART_SECOND);
        add_fraction(d, text + size, SECOND_US);
    }
}

static void
take_number(struct decoder *d, char *text, bool may_be_date)
{
    size_t size = strspn(text, DIGITS);
    bool has_point = text[size] == '.', has_date = (d->out->given & PARTS_DATE) != 0,
         has_time = (d->out->given & PARTS_TIME) != 0;
    if (d->label != 0) {
        take_labelled(d, text);
    } else if (has_point && !has_date && may_be_date) {
        take_date(d, text);
    } else if (d->only_time || has_point || has_all(d, PARTS_DATE) ||
               (size >= 6 && !(has_date && has_time))) {
        take_packed(d, text, !d->only_time);
    } else {
        take_date_number(d, text, size);
    }
}

static void
take_clock(struct decoder *d, const char *text)
{
    int64_t time = 0;
    require(d, d->label == 0 || d->label == PARTS_TIME);
    fail(d, datetime__clock(text, 1, false, &time));
    fail(d, time > DAY_US ? DATETIME_FIELD : DATETIME_OK);
    give(d, PARTS_TIME);
    d->out->time_us = time;
    d->label = 0;
}

/* ---- zones and words ---- */

static void
take_offset(struct decoder *d, const char *text)
{
    int seconds = 0;
    fail(d, datetime__offset(text, &seconds));
    give(d, PART_ZONE);
    d->out->clock = (struct wall_clock){.offset_us = seconds * SECOND_US};
}

static void
take_zone(struct decoder *d, const char *name, enum datetime_fault if_unknown)
{
    snprintf(d->out->zone_name, sizeof(d->out->zone_name), "%s", name);
    if (zones_find(d->style->zones, name, &d->out->clock.zone, &(struct diag){0}) !=
        STATUS_OK) {
        fail(d, if_unknown);
    }
    give(d, PART_ZONE);
}

static void
take_joined(struct decoder *d, char *text, bool may_be_date)
{
    char *offset = strchr(text, '-');
    if (may_be_date && d->label == 0 && !has_all(d, PART_MONTH | PART_DAY)) {
        take_date(d, text);
    } else if (!isdigit((uint8_t)text[0])) {
        take_zone(d, text,
                  d->style->zones == NULL ? DATETIME_NO_SESSION
                  : d->label != 0         ? DATETIME_SYNTAX
                                          : DATETIME_ZONE_UNKNOWN);
    } else if (offset == NULL || has_all(d, PARTS_TIME)) {
        fail(d, DATETIME_SYNTAX);
    } else { /* 040506-08 */
        take_offset(d, offset);
        *offset = '\0';
        d->label = d->label != 0 ? d->label : PARTS_TIME;
        take_labelled(d, text);
    }
}

/* now, today, tomorrow, yesterday */
static void
take_relative(struct decoder *d, const struct datetime_word *word)
{
    int64_t local = zone_to_local(d->style->zone, d->style->now_us), time;
    if (d->style->now_was_read == NULL) {
        fail(d, DATETIME_NO_SESSION);
        return;
    }
    *d->style->now_was_read = true;
    set_date(d, timestamp_date(local, &time) + word->value);
    if (word->parts == PARTS_MOMENT) {
        d->out->time_us = time;
        d->out->clock = (struct wall_clock){.offset_us = local - d->style->now_us};
    }
}

static void
take_month(struct decoder *d, int month)
{
    struct datetime_parts *out = d->out;
    if ((out->given & (PART_MONTH | PART_DAY)) == PART_MONTH && !d->month_is_word &&
        out->month >= 1 && out->month <= 31) {
        give_part(d, PART_DAY, out->month); /* the 8 of "8 Jan" was taken for the month */
        out->month = month;
    } else {
        give_part(d, PART_MONTH, month);
    }
    d->month_is_word = true;
}

/* Release 0.6.0 passes over more forms of a date in a time of day than PostgreSQL does. */
static bool
is_strict_time(const struct decoder *d)
{
    return d->only_time && d->style->has_strict_times;
}

static void
take_word(struct decoder *d, const char *text)
{
    const struct datetime_word *word = datetime__word(text);
    if (word == NULL) {
        if (wall_clock_find(d->style->zones, text, &d->out->clock)) {
            give(d, PART_ZONE);
        } else {
            take_zone(d, text, DATETIME_SYNTAX);
        }
        return;
    }
    require(d, !is_strict_time(d) || (word->parts != PARTS_DATE && word->parts != PART_MONTH &&
                                      word->parts != PART_WEEKDAY));
    switch (word->parts) {
    case 0:
        d->label = (unsigned)word->value;
        require(d, d->label != PARTS_TIME || d->only_time || has_all(d, PARTS_DATE));
        break;
    case PART_MONTH:
        take_month(d, word->value);
        return;
    case PARTS_DATE:
    case PARTS_MOMENT:
        take_relative(d, word);
        break;
    case PARTS_TIME | PART_ZONE:
        d->out->clock = (struct wall_clock){0};
        break;
    case PART_DAYLIGHT:
        require(d, has_all(d, PART_ZONE) && d->out->clock.zone == NULL);
        d->out->clock.offset_us += HOUR_US;
        break;
    case PART_SPECIAL:
        d->out->special = word->value;
        break;
    default:
        d->is_pm |= word->parts == PART_HALF && word->value != 0;
        d->is_bc |= word->parts == PART_ERA && word->value != 0;
    }
    give(d, word->parts);
}

/* ---- the whole ---- */

static void
settle_date(struct decoder *d)
{
    struct datetime_parts *out = d->out;
    if (has_all(d, PART_YEAR) && !d->year_is_settled) {
        fail(d,
             out->year == 0 && (d->is_bc || !d->year_is_short) ? DATETIME_FIELD : DATETIME_OK);
        out->year = d->is_bc            ? 1 - out->year
                    : !d->year_is_short ? out->year
                                        : out->year + (out->year < 70 ? 2000 : 1900);
    }
    if (d->day_of_year != 0) {
        out->month = out->day = 1;
        if (year_is_valid(out->year)) { /* else the caller refuses it */
            set_date(d, date_from_calendar(out->year, 1, 1) + d->day_of_year - 1);
        }
    }
    if ((has_all(d, PART_MONTH) && (out->month < 1 || out->month > 12)) ||
        (has_all(d, PART_DAY) && (out->day < 1 || out->day > 31))) {
        fail(d, DATETIME_MONTH_DAY);
    } else if (has_all(d, PARTS_DATE) && out->day > days_in_month(out->year, out->month)) {
        fail(d, DATETIME_FIELD);
    }
}

static void
settle_time(struct decoder *d)
{
    struct datetime_parts *out = d->out;
    if (has_all(d, PART_HALF)) {
        fail(d, out->time_us >= 13 * HOUR_US ? DATETIME_FIELD : DATETIME_OK);
        out->time_us = out->time_us % (12 * HOUR_US) + (d->is_pm ? 12 * HOUR_US : 0);
    }
    if (!d->only_time) {
        require(d, has_all(d, PARTS_DATE) || has_all(d, PART_SPECIAL));
        return;
    }
    fail(d, out->time_us > DAY_US ? DATETIME_FIELD : DATETIME_OK);
    require(d, has_all(d, PARTS_TIME) && !has_all(d, PART_SPECIAL));
    bool needs_date = (out->given & PARTS_DATE) != 0 ||
                      (out->zone_name[0] != '\0' && !zone_is_fixed(out->clock.zone));
    require(d, !needs_date || has_all(d, PARTS_DATE));
}

enum datetime_fault
datetime__parts(struct slice text, const struct text_style *style, bool only_time,
                struct datetime_parts *out)
{
    static const struct text_style stored = {0};
    struct decoder d = {
        .out = out, .style = style != NULL ? style : &stored, .only_time = only_time};
    struct datetime_tokens tokens;
    text_style_note_read(style);
    *out = (struct datetime_parts){.clock.zone = d.style->zone};
    if (!datetime__tokens(number_text_trim(text), &tokens)) {
        return DATETIME_SYNTAX;
    }
    for (unsigned i = 0; i < tokens.count && d.fault == DATETIME_OK; i++) {
        char *token = tokens.items[i].text;
        const bool may_lead_clock =
            tokens.items[i].kind != DATETIME_NUMBER || !is_strict_time(&d);
        bool may_be_date =
            !only_time || (i == 0 && tokens.count > 1 &&
                           ((tokens.items[1].kind == DATETIME_CLOCK && may_lead_clock) ||
                            tokens.items[tokens.count - 1].kind == DATETIME_JOINED));
        switch (tokens.items[i].kind) {
        case DATETIME_NUMBER:
            take_number(&d, token, may_be_date);
            break;
        case DATETIME_CLOCK:
            take_clock(&d, token);
            break;
        case DATETIME_JOINED:
            take_joined(&d, token, may_be_date);
            break;
        case DATETIME_SIGNED:
            take_offset(&d, token);
            break;
        case DATETIME_WORD:
            take_word(&d, token);
            break;
        }
    }
    require(&d, d.label != PARTS_TIME);
    if (d.fault == DATETIME_OK) {
        settle_date(&d);
        settle_time(&d);
    }
    return d.fault;
}
