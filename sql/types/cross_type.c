/* cross_type.c: see cross_type.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/cross_type.h"

#include <math.h>

static bool
is_float(const struct type *type)
{
    return type == TYPE_FLOAT4 || type == TYPE_FLOAT8;
}

static bool
is_local(const struct type *type)
{
    return type == TYPE_DATE || type == TYPE_TIMESTAMP;
}

static bool
is_moment(const struct type *type)
{
    return is_local(type) || type == TYPE_TIMESTAMPTZ;
}

const struct type *
cross_type_common(const struct type *a, const struct type *b)
{
    if (type_is_integer(a) && type_is_integer(b)) {
        return TYPE_INT8;
    }
    if (a == b) {
        return a;
    }
    if (is_float(a) && is_float(b)) {
        return TYPE_FLOAT8;
    }
    if (is_moment(a) && is_moment(b)) {
        return is_local(a) && is_local(b) ? TYPE_TIMESTAMP : TYPE_TIMESTAMPTZ;
    }
    bool are_texts = type_is_text(a) && type_is_text(b);
    return are_texts && type_compares_bytes(a) && type_compares_bytes(b) ? TYPE_TEXT : NULL;
}

bool
cross_type_is_ambiguous(const struct type *type, const struct type *other)
{
    return is_local(type) && other == TYPE_TIMESTAMPTZ;
}

static struct value_place
place_at(struct value nearest, bool is_exact)
{
    return (struct value_place){nearest, nearest, is_exact};
}

static struct value_place
place_among_dates(int64_t low, int64_t high)
{
    if (!timestamp_is_finite(low)) {
        int32_t date = low == TIMESTAMP_INFINITY ? DATE_INFINITY : DATE_MINUS_INFINITY;
        return place_at((struct value){.i32 = date}, true);
    }
    int64_t time_of_day;
    int32_t last = timestamp_date(high, &time_of_day);
    int32_t first = timestamp_date(MIN(low, TIMESTAMP_END), &time_of_day);
    return (struct value_place){
        .low = {.i32 = first + (time_of_day != 0)},
        .high = {.i32 = last},
        .is_exact = low == high && time_of_day == 0 && low < TIMESTAMP_END,
    };
}

static struct value_place
place_moment(const struct type *from, const struct value *value, const struct type *to,
             const struct zone *zone)
{
    int64_t low = from == TYPE_DATE ? moment_of_date(value->i32) : value->i64, high = low;
    if (to == TYPE_TIMESTAMPTZ) {
        return place_at((struct value){.i64 = moment_of_local(zone, low)}, true);
    }
    if (from == TYPE_TIMESTAMPTZ && timestamp_is_finite(low)) {
        struct zone_offsets offsets = zone_offsets_near(zone, low);
        low += offsets.least_seconds * SECOND_US;
        high += offsets.greatest_seconds * SECOND_US;
    }
    return to == TYPE_DATE ? place_among_dates(low, high)
                           : (struct value_place){{.i64 = low}, {.i64 = high}, low == high};
}

struct value_place
cross_type_place(const struct type *from, const struct value *value, const struct type *to,
                 const struct zone *zone)
{
    if (from == to) {
        return place_at(*value, true);
    }
    if (type_is_integer(from) && type_is_integer(to)) {
        int64_t number = value_integer(from, value), least, greatest;
        type_integer_range(to, &least, &greatest);
        int64_t nearest = MIN(MAX(number, least), greatest);
        return place_at(value_of_integer(to, nearest), nearest == number);
    }
    if (from == TYPE_FLOAT4 && to == TYPE_FLOAT8) {
        return place_at((struct value){.f64 = (double)value->f32}, true);
    }
    if (from == TYPE_FLOAT8 && to == TYPE_FLOAT4) {
        float nearest = (float)value->f64;
        return place_at((struct value){.f32 = nearest},
                        !islessgreater((double)nearest, value->f64));
    }
    return is_moment(from) && is_moment(to) ? place_moment(from, value, to, zone)
                                            : place_at(*value, true);
}
