/* datetime_compare.c: dates beside timestamps; OVERLAPS; finite or not; date_bin.
 *
 * A date is the timestamp of its first moment. One that no timestamp reaches is beyond all of
 * them, so that comparing never fails.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/cross_type.h"

static int64_t
in_zone(const struct func_call *call, int64_t local)
{
    return moment_of_local(func__zone(call), local);
}

/* The six operators between two types whose moments are given by LEFT and RIGHT. */
#define COMPARE_MOMENT(name, LEFT, RIGHT, TEST)                                                \
    DEFINE_ROWS(name, 2)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        out->b = (LEFT)TEST(RIGHT);                                                            \
        return STATUS_OK;                                                                      \
    }
#define COMPARE_MOMENTS(pair, LEFT, RIGHT)                                                     \
    COMPARE_MOMENT(pair##_lt, LEFT, RIGHT, <)                                                  \
    COMPARE_MOMENT(pair##_le, LEFT, RIGHT, <=)                                                 \
    COMPARE_MOMENT(pair##_eq, LEFT, RIGHT, ==)                                                 \
    COMPARE_MOMENT(pair##_gt, LEFT, RIGHT, >)                                                  \
    COMPARE_MOMENT(pair##_ge, LEFT, RIGHT, >=)                                                 \
    COMPARE_MOMENT(pair##_ne, LEFT, RIGHT, !=)
COMPARE_MOMENTS(date_timestamptz, in_zone(call, moment_of_date(v[0].i32)), v[1].i64)
COMPARE_MOMENTS(timestamptz_date, v[0].i64, in_zone(call, moment_of_date(v[1].i32)))
COMPARE_MOMENTS(timestamp_timestamptz, in_zone(call, v[0].i64), v[1].i64)
COMPARE_MOMENTS(timestamptz_timestamp, v[0].i64, in_zone(call, v[1].i64))

/* Without a time zone they are cheap enough to be computed for whole vectors. */
#define COMPARE_LOCAL(name, TEST)                                                              \
    DEFINE_BINARY(date_timestamp_##name, int32_t, int64_t, uint8_t, moment_of_date(x) TEST y)  \
    DEFINE_BINARY(timestamp_date_##name, int64_t, int32_t, uint8_t, x TEST moment_of_date(y))
COMPARE_LOCAL(lt, <)
COMPARE_LOCAL(le, <=)
COMPARE_LOCAL(eq, ==)
COMPARE_LOCAL(gt, >)
COMPARE_LOCAL(ge, >=)
COMPARE_LOCAL(ne, !=)

/* ---- finite ---- */

#define IS_FINITE(name, EXPR)                                                                  \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        UNUSED(v);                                                                             \
        out->b = (EXPR);                                                                       \
        return STATUS_OK;                                                                      \
    }
IS_FINITE(date_isfinite, date_is_finite(v[0].i32))
IS_FINITE(timestamp_isfinite, timestamp_is_finite(v[0].i64))
IS_FINITE(interval_isfinite, true)

/* ---- OVERLAPS ---- */

/* SQL's rule for two periods, either of whose ends may be missing or come first: they share a
 * moment; one without length counts as its moment. NULL when what is missing would decide. */
struct period {
    struct value from, to;
};
static struct period
in_order(const struct type *type, const struct value *from, const struct value *to)
{
    bool turned = from->is_null || (!to->is_null && value_compare(type, from, to) > 0);
    return turned ? (struct period){*to, *from} : (struct period){*from, *to};
}
static void
overlaps(const struct type *type, const struct value *v, struct value *out)
{
    struct period a = in_order(type, &v[0], &v[1]), b = in_order(type, &v[2], &v[3]);
    out->is_null = a.from.is_null || b.from.is_null;
    if (out->is_null) {
        return;
    }
    int order = value_compare(type, &a.from, &b.from);
    const struct period *first = order > 0 ? &b : &a, *second = order > 0 ? &a : &b;
    if (order == 0) {
        out->is_null = a.to.is_null || b.to.is_null;
        out->b = 1;
    } else if (first->to.is_null) {
        out->is_null = true;
    } else {
        out->b = value_compare(type, &second->from, &first->to) < 0;
        out->is_null = !out->b && second->to.is_null;
    }
}
DEFINE_ROWS_OF(overlaps_moments, 4)
{
    struct value ends[] = {v[0], v[1], v[2], v[3]};
    for (unsigned i = 1; i < ARRAY_SIZE(ends);
         i += 2) { /* an interval is the length of its period */
        ends[i].is_null |= types[i] == TYPE_INTERVAL && v[i - 1].is_null;
        if (types[i] != TYPE_INTERVAL || ends[i].is_null) {
            continue;
        }
        if (types[0] == TYPE_TIME) {
            (void)timestamp_date(v[i - 1].i64 + v[i].interval.microseconds % DAY_US,
                                 &ends[i].i64);
        } else {
            TRY(types[0] == TYPE_TIMESTAMPTZ
                    ? func__add_in_zone(call, v[i - 1].i64, &v[i].interval, &ends[i].i64)
                    : timestamp_add_interval(v[i - 1].i64, &v[i].interval, &ends[i].i64,
                                             call->diag));
        }
    }
    overlaps(types[0], ends, out);
    return STATUS_OK;
}

/* ---- date_bin ---- */

static enum status
bin(struct func_call *call, const struct interval *stride, int64_t moment, int64_t origin,
    int64_t *out)
{
    int64_t step, distance;
    *out = moment;
    if (!timestamp_is_finite(moment)) {
        return STATUS_OK;
    }
    if (!timestamp_is_finite(origin)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "origin out of range");
    }
    if (stride->months != 0) {
        return diag_fail(
            call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "timestamps cannot be binned into intervals containing months or years");
    }
    if (__builtin_mul_overflow((int64_t)stride->days, DAY_US, &step) ||
        __builtin_add_overflow(step, stride->microseconds, &step) ||
        __builtin_sub_overflow(moment, origin, &distance)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "interval out of range");
    }
    if (step <= 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                         "stride must be greater than zero");
    }
    int64_t rest = distance % step;
    *out = moment - (rest < 0 ? rest + step : rest);
    return STATUS_OK;
}
DEFINE_ROWS(date_bin, 3)
{
    return bin(call, &v[0].interval, v[1].i64, v[2].i64, &out->i64);
}
