/* time_func.c: time and time with time zone: arithmetic and conversions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/datetime.h"
#include "sql/types/zone.h"

/* Within the day, which begins anew after its end. */
static int64_t
wrap(int64_t time)
{
    time %= DAY_US;
    return time < 0 ? time + DAY_US : time;
}

DEFINE_ROWS(time_plus_interval, 2)
{
    UNUSED(call);
    out->i64 = wrap(v[0].i64 + v[1].interval.microseconds % DAY_US);
    return STATUS_OK;
}
DEFINE_ROWS(interval_plus_time, 2)
{
    UNUSED(call);
    out->i64 = wrap(v[1].i64 + v[0].interval.microseconds % DAY_US);
    return STATUS_OK;
}
DEFINE_ROWS(time_minus_interval, 2)
{
    UNUSED(call);
    out->i64 = wrap(v[0].i64 - v[1].interval.microseconds % DAY_US);
    return STATUS_OK;
}
DEFINE_ROWS(time_minus_time, 2)
{
    UNUSED(call);
    out->interval = (struct interval){.microseconds = v[0].i64 - v[1].i64};
    return STATUS_OK;
}
DEFINE_ROWS(timetz_plus_interval, 2)
{
    UNUSED(call);
    out->timetz = v[0].timetz;
    out->timetz.time = wrap(v[0].timetz.time + v[1].interval.microseconds % DAY_US);
    return STATUS_OK;
}
DEFINE_ROWS(interval_plus_timetz, 2)
{
    return timetz_plus_interval_row(call, (struct value[]){v[1], v[0]}, out);
}
DEFINE_ROWS(timetz_minus_interval, 2)
{
    UNUSED(call);
    out->timetz = v[0].timetz;
    out->timetz.time = wrap(v[0].timetz.time - v[1].interval.microseconds % DAY_US);
    return STATUS_OK;
}

static enum status
join(struct func_call *call, int32_t date, int64_t time, struct value *out)
{
    TRY(timestamp_from_date(date, &out->i64, call->diag));
    out->i64 += timestamp_is_finite(out->i64) ? time : 0;
    return STATUS_OK;
}
DEFINE_ROWS(date_plus_time, 2)
{
    return join(call, v[0].i32, v[1].i64, out);
}
DEFINE_ROWS(time_plus_date, 2)
{
    return join(call, v[1].i32, v[0].i64, out);
}

/* ---- casts ---- */

DEFINE_ROWS(cast_timestamp_time, 1)
{
    UNUSED(call);
    out->is_null = !timestamp_is_finite(v[0].i64);
    if (!out->is_null) {
        (void)timestamp_date(v[0].i64, &out->i64);
    }
    return STATUS_OK;
}
DEFINE_ROWS(cast_timestamptz_time, 1)
{
    const struct value local = {.i64 = zone_to_local(func__zone(call), v[0].i64)};
    return cast_timestamp_time_row(call, &local, out);
}
DEFINE_ROWS(cast_timestamptz_timetz, 1)
{
    out->is_null = !timestamp_is_finite(v[0].i64);
    if (!out->is_null) {
        int64_t local = zone_to_local(func__zone(call), v[0].i64);
        out->timetz = (struct timetz){.zone = (int32_t)((v[0].i64 - local) / SECOND_US)};
        (void)timestamp_date(local, &out->timetz.time);
    }
    return STATUS_OK;
}
DEFINE_ROWS(cast_timetz_time, 1)
{
    UNUSED(call);
    out->i64 = v[0].timetz.time;
    return STATUS_OK;
}
DEFINE_ROWS(cast_time_interval, 1)
{
    UNUSED(call);
    out->interval = (struct interval){.microseconds = v[0].i64};
    return STATUS_OK;
}
DEFINE_ROWS(cast_interval_time, 1)
{
    UNUSED(call);
    out->i64 = wrap(v[0].interval.microseconds);
    return STATUS_OK;
}
