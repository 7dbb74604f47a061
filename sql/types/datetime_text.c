/* datetime_text.c: dates, times and timestamps out of the parts of their texts.
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/errors.h"
#include "sql/types/datetime_internal.h"
#include "sql/types/number_text.h"

static enum status
report(enum datetime_fault fault, struct slice text, const char *type,
       const struct datetime_parts *parsed, struct diag *diag)
{
    int shown = number_text_shown(text);
    const char *data = (const char *)text.data;
    switch (fault) {
    case DATETIME_OK:
        return STATUS_OK;
    case DATETIME_FIELD:
    case DATETIME_MONTH_DAY:
        (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                        "date/time field value out of range: \"%.*s\"", shown, data);
        if (fault == DATETIME_MONTH_DAY) {
            diag_hint(diag, "Perhaps you need a different \"datestyle\" setting.");
        }
        return STATUS_INVALID;
    case DATETIME_ZONE_RANGE:
        return diag_fail(diag, STATUS_INVALID, "22009",
                         "time zone displacement out of range: \"%.*s\"", shown, data);
    case DATETIME_NO_SESSION:
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "named time zones and relative words (now, today) in date and time "
                         "texts are not supported here: \"%.*s\"",
                         shown, data);
    case DATETIME_ZONE_UNKNOWN:
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "time zone \"%s\" not recognized", parsed->zone_name);
    case DATETIME_SYNTAX:
        break;
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                     "invalid input syntax for type %s: \"%.*s\"", type, shown, data);
}

static enum status
report_range(struct slice text, const char *type, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                     "%s out of range: \"%.*s\"", type, number_text_shown(text),
                     (const char *)text.data);
}

/* False: it is outside of the calendar. */
static bool
date_of(const struct datetime_parts *parts, int32_t *out)
{
    bool fits = year_is_valid(parts->year);
    *out = fits ? date_from_calendar(parts->year, parts->month, parts->day) : 0;
    return fits;
}

enum status
date_from_text(struct slice text, const struct text_style *style, int32_t *out,
               struct diag *diag)
{
    struct datetime_parts parts;
    *out = 0;
    TRY(report(datetime__parts(text, style, false, &parts), text, "date", &parts, diag));
    if ((parts.given & PART_SPECIAL) != 0) {
        *out = parts.special > 0   ? DATE_INFINITY
               : parts.special < 0 ? DATE_MINUS_INFINITY
                                   : -EPOCH_DAYS;
        return STATUS_OK;
    }
    return date_of(&parts, out) && *out >= DATE_MIN ? STATUS_OK
                                                    : report_range(text, "date", diag);
}

static enum status
read_timestamp(struct slice text, const struct text_style *style, bool with_zone, int64_t *out,
               struct diag *diag)
{
    struct datetime_parts parts;
    int32_t date;
    *out = 0;
    TRY(report(datetime__parts(text, style, false, &parts), text,
               with_zone ? "timestamp with time zone" : "timestamp", &parts, diag));
    if ((parts.given & PART_SPECIAL) != 0) {
        *out = parts.special > 0   ? TIMESTAMP_INFINITY
               : parts.special < 0 ? TIMESTAMP_MINUS_INFINITY
                                   : -EPOCH_US;
        return STATUS_OK;
    }
    return date_of(&parts, &date) &&
                   timestamp_make(date, parts.time_us, with_zone ? &parts.clock : NULL, out)
               ? STATUS_OK
               : report_range(text, "timestamp", diag);
}

enum status
timestamp_from_text(struct slice text, const struct text_style *style, int64_t *out,
                    struct diag *diag)
{
    return read_timestamp(text, style, false, out, diag);
}

enum status
timestamptz_from_text(struct slice text, const struct text_style *style, int64_t *out,
                      struct diag *diag)
{
    return read_timestamp(text, style, true, out, diag);
}

enum status
time_from_text(struct slice text, const struct text_style *style, int32_t *zone_out,
               int64_t *out, struct diag *diag)
{
    struct datetime_parts parts;
    int32_t date = 0;
    int64_t local;
    *out = 0;
    TRY(report(datetime__parts(text, style, true, &parts), text,
               zone_out == NULL ? "time" : "time with time zone", &parts, diag));
    *out = parts.time_us;
    if (zone_out == NULL) {
        return STATUS_OK;
    }
    if (style != NULL) {
        date = timestamp_date(zone_to_local(style->zone, style->now_us), &local);
    }
    if (((parts.given & PARTS_DATE) != 0 && !date_of(&parts, &date)) ||
        !timestamp_make(date, parts.time_us, NULL, &local)) {
        return report_range(text, "date", diag);
    }
    *zone_out = (int32_t)(-wall_clock_offset_showing(&parts.clock, local) / SECOND_US);
    return STATUS_OK;
}

enum status
zone_offset_from_text(const char *text, int *seconds_out)
{
    enum datetime_fault fault = datetime__offset(text, seconds_out);
    return fault == DATETIME_OK       ? STATUS_OK
           : fault == DATETIME_SYNTAX ? STATUS_NOT_FOUND
                                      : STATUS_INVALID;
}
