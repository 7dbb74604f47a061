/* datetime_func.c: arithmetic of dates, timestamps and intervals; the current time; AT TIME
 * ZONE. Fields (extract, date_trunc) are in datetime_field.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/types/datetime.h"
#include "sql/types/number_text.h"
#include "sql/types/zone.h"

#include <math.h>

static enum status
date_overflow(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                     "date out of range");
}

static enum status
interval_overflow(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                     "interval out of range");
}

/* ---- dates and days ---- */

static enum status
shift_days(struct func_call *call, int32_t date, int64_t days, struct value *out)
{
    out->i32 = date;
    if (!date_is_finite(date)) {
        return STATUS_OK;
    }
    int64_t sum = date + days;
    if (sum < DATE_MIN || sum >= DATE_END) {
        return date_overflow(call);
    }
    out->i32 = (int32_t)sum;
    return STATUS_OK;
}
DEFINE_ROWS(date_add_days, 2)
{
    return shift_days(call, v[0].i32, v[1].i32, out);
}
DEFINE_ROWS(days_add_date, 2)
{
    return shift_days(call, v[1].i32, v[0].i32, out);
}
DEFINE_ROWS(date_subtract_days, 2)
{
    return shift_days(call, v[0].i32, -(int64_t)v[1].i32, out);
}
DEFINE_ROWS(date_subtract, 2)
{
    if (!date_is_finite(v[0].i32) || !date_is_finite(v[1].i32)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "cannot subtract infinite dates");
    }
    out->i32 = v[0].i32 - v[1].i32;
    return STATUS_OK;
}

/* ---- timestamps and intervals ---- */

static enum status
negate(struct func_call *call, const struct interval *x, struct interval *out)
{
    if (__builtin_sub_overflow(0, x->months, &out->months) ||
        __builtin_sub_overflow(0, x->days, &out->days) ||
        __builtin_sub_overflow((int64_t)0, x->microseconds, &out->microseconds)) {
        return interval_overflow(call);
    }
    return STATUS_OK;
}
static enum status
plus(struct func_call *call, int64_t timestamp, const struct interval *interval,
     struct value *out)
{
    return timestamp_add_interval(timestamp, interval, &out->i64, call->diag);
}
static enum status
minus(struct func_call *call, int64_t timestamp, const struct interval *interval,
      struct value *out)
{
    struct interval back;
    TRY(negate(call, interval, &back));
    return plus(call, timestamp, &back, out);
}
DEFINE_ROWS(timestamp_plus_interval, 2)
{
    return plus(call, v[0].i64, &v[1].interval, out);
}
DEFINE_ROWS(interval_plus_timestamp, 2)
{
    return plus(call, v[1].i64, &v[0].interval, out);
}
DEFINE_ROWS(timestamp_minus_interval, 2)
{
    return minus(call, v[0].i64, &v[1].interval, out);
}
/* Months and days count on the clock of the session's zone, hours do not: a day after noon is
 * noon, also where the clocks change in between. */
static enum status
plus_in_zone(struct func_call *call, int64_t timestamp, const struct interval *interval,
             struct value *out)
{
    const struct zone *zone = func__zone(call);
    const struct interval parts[] = {{.months = interval->months}, {.days = interval->days}};
    for (unsigned i = 0; i < ARRAY_SIZE(parts); i++) {
        if (parts[i].months != 0 || parts[i].days != 0) {
            TRY(plus(call, zone_to_local(zone, timestamp), &parts[i], out));
            timestamp = zone_from_local(zone, out->i64);
        }
    }
    return plus(call, timestamp, &(struct interval){.microseconds = interval->microseconds},
                out);
}
enum status
func__add_in_zone(struct func_call *call, int64_t timestamp, const struct interval *interval,
                  int64_t *out)
{
    struct value sum = {0};
    TRY(plus_in_zone(call, timestamp, interval, &sum));
    *out = sum.i64;
    return STATUS_OK;
}
DEFINE_ROWS(timestamptz_plus_interval, 2)
{
    return plus_in_zone(call, v[0].i64, &v[1].interval, out);
}
DEFINE_ROWS(interval_plus_timestamptz, 2)
{
    return plus_in_zone(call, v[1].i64, &v[0].interval, out);
}
DEFINE_ROWS(timestamptz_minus_interval, 2)
{
    struct interval back;
    TRY(negate(call, &v[1].interval, &back));
    return plus_in_zone(call, v[0].i64, &back, out);
}
DEFINE_ROWS(date_plus_interval, 2)
{
    int64_t timestamp = 0;
    TRY(timestamp_from_date(v[0].i32, &timestamp, call->diag));
    return plus(call, timestamp, &v[1].interval, out);
}
DEFINE_ROWS(interval_plus_date, 2)
{
    int64_t timestamp = 0;
    TRY(timestamp_from_date(v[1].i32, &timestamp, call->diag));
    return plus(call, timestamp, &v[0].interval, out);
}
DEFINE_ROWS(date_minus_interval, 2)
{
    int64_t timestamp = 0;
    TRY(timestamp_from_date(v[0].i32, &timestamp, call->diag));
    return minus(call, timestamp, &v[1].interval, out);
}
DEFINE_ROWS(timestamp_subtract, 2)
{
    if (!timestamp_is_finite(v[0].i64) || !timestamp_is_finite(v[1].i64)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "cannot subtract infinite timestamps");
    }
    struct interval interval = {0};
    if (__builtin_sub_overflow(v[0].i64, v[1].i64, &interval.microseconds)) {
        return interval_overflow(call);
    }
    interval_justify_hours(&interval);
    out->interval = interval;
    return STATUS_OK;
}
DEFINE_ROWS(interval_negate, 1)
{
    return negate(call, &v[0].interval, &out->interval);
}
DEFINE_ROWS(interval_add, 2)
{
    struct interval a = v[0].interval, b = v[1].interval, sum;
    if (__builtin_add_overflow(a.months, b.months, &sum.months) ||
        __builtin_add_overflow(a.days, b.days, &sum.days) ||
        __builtin_add_overflow(a.microseconds, b.microseconds, &sum.microseconds)) {
        return interval_overflow(call);
    }
    out->interval = sum;
    return STATUS_OK;
}
DEFINE_ROWS(interval_subtract, 2)
{
    struct interval a = v[0].interval, b = v[1].interval, rest;
    if (__builtin_sub_overflow(a.months, b.months, &rest.months) ||
        __builtin_sub_overflow(a.days, b.days, &rest.days) ||
        __builtin_sub_overflow(a.microseconds, b.microseconds, &rest.microseconds)) {
        return interval_overflow(call);
    }
    out->interval = rest;
    return STATUS_OK;
}

static double
round_to_microsecond(double seconds)
{
    return rint(seconds * 1e6) / 1e6;
}

/* Fractions of months become days, fractions of days microseconds (PostgreSQL's interval_mul).
 */
static enum status
scale_interval(struct func_call *call, const struct interval *x, double factor, bool divide,
               struct interval *out)
{
    double months = divide ? x->months / factor : x->months * factor;
    double days = divide ? x->days / factor : x->days * factor;
    if (__builtin_isnan(months) || months > INT32_MAX || months < INT32_MIN ||
        __builtin_isnan(days) || days > INT32_MAX || days < INT32_MIN) {
        return interval_overflow(call);
    }
    out->months = (int32_t)months;
    out->days = (int32_t)days;
    double month_days = round_to_microsecond((months - out->months) * 30);
    double seconds =
        round_to_microsecond((days - out->days + month_days - (int)month_days) * 86400);
    if (fabs(seconds) >= 86400) {
        days = trunc(days) + trunc(seconds / 86400);
        seconds -= (int32_t)(seconds / 86400) * 86400.0;
    }
    if (__builtin_add_overflow((int64_t)days, (int64_t)month_days, &out->days)) {
        return interval_overflow(call);
    }
    double time = divide ? (double)x->microseconds / factor : (double)x->microseconds * factor;
    double total = rint(time + seconds * 1e6);
    if (__builtin_isnan(total) || fabs(total) >= 9223372036854775807.0) {
        return interval_overflow(call);
    }
    out->microseconds = (int64_t)total;
    return STATUS_OK;
}
DEFINE_ROWS(interval_multiply, 2)
{
    return scale_interval(call, &v[0].interval, v[1].f64, false, &out->interval);
}
DEFINE_ROWS(multiply_interval, 2)
{
    return scale_interval(call, &v[1].interval, v[0].f64, false, &out->interval);
}
enum status
func__interval_divide(struct func_call *call, const struct interval *x, double divisor,
                      struct interval *out)
{
    if (divisor == 0) {
        return func__division_by_zero(call);
    }
    return scale_interval(call, x, divisor, true, out);
}
DEFINE_ROWS(interval_divide, 2)
{
    return func__interval_divide(call, &v[0].interval, v[1].f64, &out->interval);
}
DEFINE_ROWS(justify_hours, 1)
{
    int32_t days;
    out->interval = v[0].interval;
    if (__builtin_add_overflow(out->interval.days, out->interval.microseconds / DAY_US,
                               &days)) {
        return interval_overflow(call);
    }
    interval_justify_hours(&out->interval);
    return STATUS_OK;
}
static enum status
age(struct func_call *call, int64_t a, int64_t b, struct value *out)
{
    if (!timestamp_is_finite(a) || !timestamp_is_finite(b)) {
        return func__unsupported(call, "age() of an infinite timestamp");
    }
    out->interval = timestamp_age(a, b);
    return STATUS_OK;
}
DEFINE_ROWS(age_two, 2)
{
    return age(call, v[0].i64, v[1].i64, out);
}
DEFINE_ROWS(age_two_in_zone, 2)
{
    const struct zone *zone = func__zone(call);
    return age(call, zone_to_local(zone, v[0].i64), zone_to_local(zone, v[1].i64), out);
}

/* ---- now ---- */

static enum status
fill_i64(int64_t value, unsigned count, struct vector *result)
{
    for (unsigned i = 0; i < count; i++) {
        ((int64_t *)result->data)[i] = value;
    }
    return STATUS_OK;
}
enum status
now(FUNC_PARAMETERS)
{
    UNUSED(args);
    ASSERT(call->cx != NULL);
    return fill_i64(call->cx->txn_start_us, count, result);
}
enum status
statement_timestamp(FUNC_PARAMETERS)
{
    UNUSED(args);
    ASSERT(call->cx != NULL);
    return fill_i64(call->cx->statement_start_us, count, result);
}
enum status
clock_timestamp(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = call->cx->session_hooks;
    if (hooks == NULL || hooks->now_us == NULL) {
        return func__unsupported(call, "clock_timestamp()");
    }
    return fill_i64(hooks->now_us(call->cx), count, result);
}
/* On the clock of the session's zone. */
static int64_t
start_of_today(struct func_call *call)
{
    int64_t time = 0;
    ASSERT(call->cx != NULL);
    return timestamp_date(zone_to_local(func__zone(call), call->cx->txn_start_us), &time) *
           DAY_US;
}
enum status
current_date(FUNC_PARAMETERS)
{
    UNUSED(args);
    for (unsigned i = 0; i < count; i++) {
        ((int32_t *)result->data)[i] = (int32_t)(start_of_today(call) / DAY_US);
    }
    return STATUS_OK;
}
DEFINE_ROWS(age_one, 1)
{
    return age(call, start_of_today(call), v[0].i64, out);
}
DEFINE_ROWS(age_one_in_zone, 1)
{
    return age(call, start_of_today(call), zone_to_local(func__zone(call), v[0].i64), out);
}

/* ---- made from other things ---- */

DEFINE_ROWS(to_timestamp_epoch, 1)
{
    double seconds = v[0].f64;
    if (__builtin_isinf(seconds)) {
        out->i64 = seconds > 0 ? TIMESTAMP_INFINITY : TIMESTAMP_MINUS_INFINITY;
        return STATUS_OK;
    }
    if (__builtin_isnan(seconds)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "timestamp cannot be NaN");
    }
    double since = rint((seconds - EPOCH_DAYS * 86400.0) * 1e6);
    if (since < (double)TIMESTAMP_MIN || since >= (double)TIMESTAMP_END) {
        struct buf text = BUF_EMPTY;
        double_to_text(seconds, &text);
        enum status status =
            diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                      "timestamp out of range: \"%.*s\"", (int)text.size, (char *)text.data);
        buf_deinit(&text);
        return status;
    }
    out->i64 = (int64_t)since;
    return STATUS_OK;
}
/* ---- intervals whose parts have one sign, and no more than 30 days or 24 hours ---- */

static void
days_to_months(struct interval *interval, int64_t time)
{
    interval->months += interval->days / 30;
    interval->days %= 30;
    int sign = interval->days != 0 ? (interval->days > 0) - (interval->days < 0)
                                   : (time > 0) - (time < 0);
    if (interval->months > 0 && sign < 0) {
        interval->days += 30;
        interval->months--;
    } else if (interval->months < 0 && sign > 0) {
        interval->days -= 30;
        interval->months++;
    }
}

static enum status
check_justified(struct func_call *call, const struct interval *interval)
{
    int64_t days = interval->days + interval->microseconds / DAY_US;
    int64_t months = interval->months + days / 30;
    return days == (int32_t)days && months == (int32_t)months
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                           "interval out of range");
}

DEFINE_ROWS(justify_days, 1)
{
    out->interval = v[0].interval;
    TRY(check_justified(call, &out->interval));
    days_to_months(&out->interval, 0);
    return STATUS_OK;
}

DEFINE_ROWS(justify_interval, 1)
{
    struct interval *interval = &out->interval;
    *interval = v[0].interval;
    if ((interval->days > 0) ==
        (interval->microseconds > 0)) { /* the days alone may overflow */
        TRY(check_justified(
            call, &(struct interval){.days = interval->days, .months = interval->months}));
        interval->months += interval->days / 30;
        interval->days %= 30;
    }
    TRY(check_justified(call, interval));
    interval->days += (int32_t)(interval->microseconds / DAY_US);
    interval->microseconds %= DAY_US;
    days_to_months(interval, interval->microseconds);
    if (interval->days > 0 && interval->microseconds < 0) {
        interval->microseconds += DAY_US;
        interval->days--;
    } else if (interval->days < 0 && interval->microseconds > 0) {
        interval->microseconds -= DAY_US;
        interval->days++;
    }
    return STATUS_OK;
}

/* Years, months, weeks, days, hours, minutes, seconds. */
DEFINE_ROWS(make_interval, 7)
{
    __int128 months = (__int128)v[0].i32 * 12 + v[1].i32;
    __int128 days = (__int128)v[2].i32 * 7 + v[3].i32;
    double seconds = rint(v[6].f64 * (double)SECOND_US);
    bool fits = isfinite(seconds) && fabs(seconds) < 0x1p63 && months == (int32_t)months &&
                days == (int32_t)days;
    out->interval = (struct interval){.days = (int32_t)days, .months = (int32_t)months};
    int64_t time = v[4].i32 * HOUR_US + v[5].i32 * MINUTE_US;
    if (!fits || __builtin_add_overflow(time, (int64_t)seconds, &out->interval.microseconds)) {
        return interval_overflow(call);
    }
    return STATUS_OK;
}

DEFINE_ROWS(make_date, 3)
{
    int year = v[0].i32 < 0 ? v[0].i32 + 1 : v[0].i32, month = v[1].i32, day = v[2].i32;
    if (v[0].i32 == 0 || month < 1 || month > 12 || day < 1 || !year_is_valid(year) ||
        day > days_in_month(year, month)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "date field value out of range: %d-%02d-%02d", v[0].i32, month, day);
    }
    out->i32 = date_from_calendar(year, month, day);
    return STATUS_OK;
}

/* ---- AT TIME ZONE ---- */
const struct zone *
func__zone(const struct func_call *call)
{
    return call->cx != NULL && call->cx->style != NULL ? call->cx->style->zone : NULL;
}

enum status
func__find_clock(struct func_call *call, struct slice text, struct wall_clock *clock_out)
{
    const char *name = arena_strndup(call->arena, text.data, text.size);
    const struct text_style *style = call->cx != NULL ? call->cx->style : NULL;
    struct zones *zones = style != NULL ? style->zones : NULL;
    *clock_out = (struct wall_clock){0};
    int west;
    if (zone_offset_from_text(name, &west) == STATUS_OK) {
        clock_out->offset_us = -west * SECOND_US; /* the sign is that of POSIX */
        return STATUS_OK;
    }
    enum status status = wall_clock_find(zones, name, clock_out)
                             ? STATUS_OK
                             : zones_find(zones, name, &clock_out->zone, call->diag);
    if (status != STATUS_NOT_FOUND) {
        return status;
    }
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "time zone \"%s\" not recognized", name);
}

static enum status
clock_of_interval(struct func_call *call, const struct interval *interval,
                  struct wall_clock *out)
{
    *out = (struct wall_clock){.offset_us = interval->microseconds / SECOND_US * SECOND_US};
    if (interval->months == 0 && interval->days == 0) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    interval_to_text(interval, call->cx != NULL ? call->cx->style : NULL, &text);
    enum status status =
        diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "interval time zone \"%.*s\" must not include months or days", (int)text.size,
                  (const char *)text.data);
    buf_deinit(&text);
    return status;
}

/* An interval can be as large as a bigint: 22008 where it leads out of range. */
static enum status
move_by(int64_t timestamp, int64_t offset_us, int64_t *out, struct diag *diag)
{
    struct interval offset = {.microseconds = offset_us};
    return timestamp_add_interval(timestamp, &offset, out, diag);
}

static enum status
read_clock(const struct wall_clock *clock, int64_t timestamp, int64_t *out, struct diag *diag)
{
    *out = timestamp;
    return timestamp_is_finite(timestamp)
               ? move_by(timestamp, wall_clock_offset(clock, timestamp), out, diag)
               : STATUS_OK;
}

static enum status
when_clock_shows(const struct wall_clock *clock, int64_t local, int64_t *out, struct diag *diag)
{
    *out = local;
    return timestamp_is_finite(local)
               ? move_by(local, -wall_clock_offset_showing(clock, local), out, diag)
               : STATUS_OK;
}
/* timestamptz AT TIME ZONE z: the clock on the wall there. */
DEFINE_ROWS(timezone_of_timestamptz, 2)
{
    struct wall_clock clock = {0};
    TRY(timestamp_is_finite(v[1].i64) ? func__find_clock(call, v[0].bytes, &clock) : STATUS_OK);
    return read_clock(&clock, v[1].i64, &out->i64, call->diag);
}
DEFINE_ROWS(timezone_of_timestamp, 2)
{
    struct wall_clock clock = {0};
    TRY(timestamp_is_finite(v[1].i64) ? func__find_clock(call, v[0].bytes, &clock) : STATUS_OK);
    return when_clock_shows(&clock, v[1].i64, &out->i64, call->diag);
}
/* An infinite time needs no zone, but an index refuses the same rows as in release 0.6.0. */
static bool
reads_interval(const struct func_call *call, int64_t time)
{
    return timestamp_is_finite(time) || !func_follows_release(call, RELEASE_NUMBER(0, 6, 1));
}
DEFINE_ROWS(interval_zone_of_timestamptz, 2)
{
    struct wall_clock clock = {0};
    TRY(reads_interval(call, v[1].i64) ? clock_of_interval(call, &v[0].interval, &clock)
                                       : STATUS_OK);
    return read_clock(&clock, v[1].i64, &out->i64, call->diag);
}
DEFINE_ROWS(interval_zone_of_timestamp, 2)
{
    struct wall_clock clock = {0};
    TRY(reads_interval(call, v[1].i64) ? clock_of_interval(call, &v[0].interval, &clock)
                                       : STATUS_OK);
    return when_clock_shows(&clock, v[1].i64, &out->i64, call->diag);
}

DEFINE_ROWS_OF(timezone_of_timetz, 2)
{
    struct wall_clock clock;
    TRY(types[0] == TYPE_INTERVAL ? clock_of_interval(call, &v[0].interval, &clock)
                                  : func__find_clock(call, v[0].bytes, &clock));
    int64_t east = wall_clock_offset(&clock, call->cx != NULL ? call->cx->txn_start_us : 0);
    if (east / SECOND_US < -ZONE_OFFSET_MAX || east / SECOND_US > ZONE_OFFSET_MAX) {
        return interval_overflow(call);
    }
    out->timetz = (struct timetz){.zone = (int32_t)(-east / SECOND_US)};
    (void)timestamp_date(v[1].timetz.time + v[1].timetz.zone * SECOND_US + east,
                         &out->timetz.time);
    return STATUS_OK;
}

/* With the offset that the session's zone has today. */
DEFINE_ROWS(cast_time_timetz, 1)
{
    int64_t local = start_of_today(call) + v[0].i64;
    out->timetz = (struct timetz){
        .time = v[0].i64,
        .zone = (int32_t)((zone_from_local(func__zone(call), local) - local) / SECOND_US)};
    return STATUS_OK;
}

/* ---- out of fields ---- */

DEFINE_ROWS(make_time, 3)
{
    bool fits = v[0].u32 <= 24 && v[1].u32 < 60 && v[2].f64 >= 0 && v[2].f64 <= 60;
    out->i64 = fits ? v[0].i32 * HOUR_US + v[1].i32 * MINUTE_US + llrint(v[2].f64 * 1e6) : 0;
    return fits && out->i64 <= DAY_US
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                           "time field value out of range: %d:%02d:%02g", v[0].i32, v[1].i32,
                           v[2].f64);
}

/* As func__find_clock(), but "+02" is east, as in the text of a timestamp. */
static enum status
find_iso_clock(struct func_call *call, struct slice text, struct wall_clock *out)
{
    const char *name = arena_strndup(call->arena, text.data, text.size);
    int east = 0;
    enum status status = zone_offset_from_text(name, &east);
    *out = (struct wall_clock){.offset_us = east * SECOND_US};
    if (name[0] >= '0' && name[0] <= '9') {
        status = func__invalid(
            call,
            arena_printf(call->arena, "invalid input syntax for type numeric time zone: \"%s\"",
                         name));
        diag_hint(call->diag,
                  "Numeric time zones must have \"-\" or \"+\" as first character.");
        return status;
    }
    return status == STATUS_OK ? STATUS_OK
           : status == STATUS_NOT_FOUND
               ? func__find_clock(call, text, out)
               : func__invalid(
                     call,
                     arena_printf(call->arena, "numeric time zone \"%s\" out of range", name));
}

static enum status
join_in(struct func_call *call, int32_t date, int64_t time, const struct wall_clock *clock,
        struct value *out)
{
    if (!date_is_finite(date)) {
        return timestamp_from_date(date, &out->i64, call->diag);
    }
    return timestamp_make(date, time, clock, &out->i64)
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                           "timestamp out of range");
}

DEFINE_ROWS(make_timestamp, call->arg_count)
{
    struct wall_clock clock = {.zone = call->result_type == TYPE_TIMESTAMPTZ ? func__zone(call)
                                                                             : NULL};
    struct value date = {0}, time = {0};
    TRY(make_date_row(call, v, &date));
    TRY(make_time_row(call, v + 3, &time));
    if (call->arg_count == 7) {
        TRY(find_iso_clock(call, v[6].bytes, &clock));
    }
    return join_in(call, date.i32, time.i64, &clock, out);
}

/* A date and a time, with or without zone, in either order. */
DEFINE_ROWS_OF(timestamptz_of_parts, 2)
{
    unsigned time = types[0] == TYPE_DATE;
    struct wall_clock clock = {.zone = func__zone(call)};
    if (types[time] == TYPE_TIMETZ) {
        clock = (struct wall_clock){.offset_us = -v[time].timetz.zone * SECOND_US};
    }
    return join_in(call, v[1 - time].i32, v[time].i64, &clock, out);
}
