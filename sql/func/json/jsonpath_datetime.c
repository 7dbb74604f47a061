/* jsonpath_datetime.c: the dates and times that .datetime() of a path makes.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>

#include "base/errors.h"
#include "sql/context.h"
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/implement.h"
#include "sql/func/json/json_func.h"
#include "sql/func/json/jsonpath_internal.h"
#include "sql/types/datetime.h"
#include "sql/types/zone.h"

const struct type *
path__moment_type(const struct formatted_moment *moment)
{
    return !moment->has_time  ? TYPE_DATE
           : moment->has_date ? (moment->has_zone ? TYPE_TIMESTAMPTZ : TYPE_TIMESTAMP)
                              : (moment->has_zone ? TYPE_TIMETZ : TYPE_TIME);
}

static enum status
read_iso(struct func_call *call, struct slice text, struct formatted_moment *out)
{
    static const char *const dates[] = {"", "yyyy-mm-dd ", "yyyy-mm-dd\"T\""},
                             *const fractions[] = {"", ".US"},
                             *const zones[] = {"", "TZH", "TZH:TZM"};
    struct func_call quiet = *call;
    struct arena_mark mark = arena_mark(call->arena);
    quiet.diag = NULL;
    enum status status = to_date__standard(&quiet, text, slice_from_text("yyyy-mm-dd"), out);
    for (size_t i = 0; status == STATUS_INVALID &&
                       i < ARRAY_SIZE(dates) * ARRAY_SIZE(fractions) * ARRAY_SIZE(zones);
         i++) {
        const char *format = arena_printf(call->arena, "%sHH24:MI:SS%s%s", dates[i / 6],
                                          fractions[i / 3 % 2], zones[i % 3]);
        status = to_date__standard(&quiet, text, slice_from_text(format), out);
        arena_rewind(call->arena, mark);
    }
    if (status != STATUS_OK) {
        TRY(func__row_done(call, ROW_STEPS));
        diag_fail(call->diag, status, SQLSTATE_INVALID_JSON_DATETIME_ARGUMENT,
                  "datetime format is not recognized: \"%.*s\"", (int)text.size,
                  (const char *)text.data);
        diag_hint(call->diag,
                  "Use a datetime template argument to specify the input data format.");
    }
    return status;
}

enum status
path__datetime(struct func_call *call, struct slice text, const struct slice *format,
               struct json *out)
{
    struct formatted_moment *moment = arena_new(call->arena, struct formatted_moment);
    TRY(format != NULL ? to_date__standard(call, text, *format, moment)
                       : read_iso(call, text, moment));
    if (!moment->has_time && (moment->has_zone || !moment->has_date)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_DATETIME_FORMAT,
                         "datetime format is %s not timed",
                         moment->has_date ? "zoned but" : "not dated and");
    }
    struct value local = {.i32 = moment->date};
    struct slice shown;
    if (moment->has_time && !timestamp_make(moment->has_date ? moment->date : 0,
                                            moment->time_us, NULL, &local.i64)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "timestamp out of range");
    }
    TRY(func__json_key(call,
                       !moment->has_time  ? TYPE_DATE
                       : moment->has_date ? TYPE_TIMESTAMP
                                          : TYPE_TIME,
                       &local, &shown));
    if (moment->has_zone) {
        int minutes = abs(moment->zone_seconds) / 60;
        shown = slice_from_text(arena_printf(
            call->arena, "%.*s%c%02d:%02d", (int)shown.size, (const char *)shown.data,
            moment->zone_seconds < 0 ? '-' : '+', minutes / 60, minutes % 60));
    }
    *out = json_open(true,
                     json_encode(json_node_new(call->arena, JSON_STRING, shown), call->arena));
    out->moment = moment;
    return STATUS_OK;
}

/* Microseconds east: the moment's own, else those of `zone` on its date or today. */
static int64_t
offset_of(struct func_call *call, const struct zone *zone,
          const struct formatted_moment *moment)
{
    int64_t local;
    if (moment->has_zone || zone == NULL) {
        return moment->zone_seconds * SECOND_US;
    }
    int32_t date = moment->has_date
                       ? moment->date
                       : timestamp_date(zone_to_local(zone, call->cx->txn_start_us), &local);
    return timestamp_make(date, moment->time_us, NULL, &local)
               ? local - zone_from_local(zone, local)
               : 0;
}

enum status
path__compare_moments(struct func_call *call, bool uses_zone, const struct formatted_moment *a,
                      const struct formatted_moment *b, int *order_out)
{
    if (a->has_zone != b->has_zone && !uses_zone) {
        diag_fail(call->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot convert value from %s to %s without time zone usage",
                  path__moment_type(a->has_zone ? b : a)->name,
                  path__moment_type(a->has_zone ? a : b)->name);
        diag_hint(call->diag, "Use *_tz() function for time zone support.");
        return STATUS_INVALID;
    }
    const struct zone *zone = a->has_zone != b->has_zone ? func__zone(call) : NULL;
    int64_t zones = offset_of(call, zone, b) - offset_of(call, zone, a);
    __int128 distance =
        ((__int128)a->date - b->date) * DAY_US + a->time_us - b->time_us + zones;
    distance = distance == 0 && !a->has_date ? zones : distance; /* as timetz is ordered */
    *order_out = (distance > 0) - (distance < 0);
    return STATUS_OK;
}
