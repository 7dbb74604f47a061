/* datetime.h: the calendar: days and microseconds since 2000-01-01 UTC, and intervals.
 *
 * Promises: PostgreSQL's proleptic Gregorian calendar, its limits and its text forms.
 * Thread:   pure functions.
 * Fails:    22007, 22008, 22009 with PostgreSQL's messages.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/text_style.h"
#include "sql/types/type.h"

#define SECOND_DIGITS_MAX 6 /* after the point */
#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define HOUR_US (60 * MINUTE_US)
#define DAY_US (24 * HOUR_US)
#define EPOCH_DAYS 10957 /* from 1970-01-01 to 2000-01-01 */
#define EPOCH_US (EPOCH_DAYS * DAY_US)

#define DATE_INFINITY INT32_MAX
#define DATE_MINUS_INFINITY INT32_MIN
#define TIMESTAMP_INFINITY INT64_MAX
#define TIMESTAMP_MINUS_INFINITY INT64_MIN
#define TIMESTAMP_MIN INT64_C(-211813488000000000) /* 4714-11-24 BC */
#define TIMESTAMP_END INT64_C(9223371331200000000) /* 294277-01-01 */
#define DATE_MIN (-2451545)
#define DATE_END (2147483494 - 2451545) /* 5874898-01-01 */

struct calendar {
    int year; /* astronomical: 0 is 1 BC */
    int month, day, hour, minute, second, microsecond;
};

static inline bool
timestamp_is_finite(int64_t timestamp)
{
    return timestamp != TIMESTAMP_INFINITY && timestamp != TIMESTAMP_MINUS_INFINITY;
}
static inline bool
date_is_finite(int32_t date)
{
    return date != DATE_INFINITY && date != DATE_MINUS_INFINITY;
}

static inline bool
year_is_valid(int64_t year)
{
    return year >= -4713 && year <= 5874897;
}

struct wall_clock; /* sql/types/zone.h */
/* The moment when `clock` shows that date and time; NULL: UTC. False: it is out of range. */
bool timestamp_make(int64_t date, int64_t time_us, const struct wall_clock *clock,
                    int64_t *out);
int iso_weekday(int32_t date);    /* Monday is 1, Sunday 7 */
int32_t iso_year_start(int year); /* the Monday of the week that has January 4 */
int32_t date_from_calendar(int year, int month, int day);
void date_to_calendar(int32_t date, struct calendar *out); /* time of day is zero */
void timestamp_to_calendar(int64_t timestamp, struct calendar *out);
int days_in_month(int year, int month);
/* Days and the rest, which is never negative. */
int32_t timestamp_date(int64_t timestamp, int64_t *time_of_day_out);
/* 22008 "timestamp out of range". */
MUST_CHECK enum status timestamp_add_interval(int64_t timestamp,
                                              const struct interval *interval, int64_t *out,
                                              struct diag *diag);
MUST_CHECK enum status timestamp_from_date(int32_t date, int64_t *out, struct diag *diag);
struct interval timestamp_age(int64_t a, int64_t b);
/* Whole days of the microseconds become days: as timestamp - timestamp has it. */
void interval_justify_hours(struct interval *interval);
__int128 interval_span(const struct interval *interval); /* microseconds; months have 30 days */

/* `style` NULL: that of stored texts. */
MUST_CHECK enum status date_from_text(struct slice text, const struct text_style *style,
                                      int32_t *out, struct diag *diag);
/* Of a timestamp without time zone: a zone in the text does not count. */
MUST_CHECK enum status timestamp_from_text(struct slice text, const struct text_style *style,
                                           int64_t *out, struct diag *diag);
MUST_CHECK enum status timestamptz_from_text(struct slice text, const struct text_style *style,
                                             int64_t *out, struct diag *diag);
/* INTERVAL DAY TO SECOND(3): the fields are the upper half of the typmod, the digits of the
 * fraction the lower one. PostgreSQL's numbers. */
enum {
    INTERVAL_MONTH = 1 << 1,
    INTERVAL_YEAR = 1 << 2,
    INTERVAL_DAY = 1 << 3,
    INTERVAL_HOUR = 1 << 10,
    INTERVAL_MINUTE = 1 << 11,
    INTERVAL_SECOND = 1 << 12,
    INTERVAL_ALL_FIELDS = 0x7fff,
    INTERVAL_ALL_DIGITS = 0xffff,
};
static inline unsigned
interval_fields(int32_t typmod)
{
    return typmod < 0 ? INTERVAL_ALL_FIELDS : (unsigned)typmod >> 16;
}
MUST_CHECK enum status interval_from_text(struct slice text, int32_t typmod,
                                          const struct text_style *style, struct interval *out,
                                          struct diag *diag);
void date_to_text(int32_t date, const struct text_style *style, struct buf *out);
void timestamp_to_text(int64_t timestamp, const struct text_style *style, struct buf *out);
void timestamptz_to_text(int64_t timestamp, const struct text_style *style, struct buf *out);
void interval_to_text(const struct interval *interval, const struct text_style *style,
                      struct buf *out);
/* `zone_out` NULL: of a time without time zone. Seconds west of Greenwich: those of the text,
 * of its date in the style's zone, or, without a date, of that zone today. */
MUST_CHECK enum status time_from_text(struct slice text, const struct text_style *style,
                                      int32_t *zone_out, int64_t *out, struct diag *diag);
void time_to_text(int64_t time, const int32_t *zone, struct buf *out);
/* Rounds to `precision` decimals of a second, 0..6. */
int64_t timestamp_round(int64_t timestamp, int precision);
/* "+05:30" as seconds east. Without a message: NOT_FOUND for another text, INVALID for too
 * many. */
MUST_CHECK enum status zone_offset_from_text(const char *text, int *seconds_out);
