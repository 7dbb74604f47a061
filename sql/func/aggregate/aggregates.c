/* aggregates.c: count, sum, avg, min, max, bool_and, bool_or, string_agg. Those that
 * collect their values are in aggregate_collect.c.
 *
 * Sums of integers run in 128 bits; sums of numerics in 128 bits of fixed point with 16
 * decimals, and what does not fit there goes to a numeric beside it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/aggregate/aggregate_states.h"
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/types/numeric_short.h"

struct count_state {
    int64_t count;
};
struct int_state {
    __int128 sum;
    int64_t count;
};
struct float_state {
    double sum;
    int64_t count;
};
struct bool_state {
    bool any, value;
};
struct interval_state {
    struct interval sum;
    int64_t count;
};

struct extreme_state {
    bool any;
    struct value value;
    struct kept bytes;
};
struct text_state {
    bool any;
    struct kept text;
};

#define FIXED_DIGITS 4     /* base-10000 digits after the point of `fixed` */
#define FIXED_WEIGHT_MAX 3 /* largest weight that goes there: below 10^16 */
struct numeric_state {
    __int128 fixed;
    int64_t count; /* of finite ones */
    int64_t nan_count, infinity_count, minus_infinity_count;
    int scale; /* the largest seen */
    int64_t count_at_scale;
    bool has_rest;
    struct kept rest; /* encoded numeric */
};

/* ---- count ---- */

static enum status
count_rows_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    UNUSED(args);
    for (unsigned i = 0; i < count; i++) {
        ((struct count_state *)states[i])->count++;
    }
    return STATUS_OK;
}

static enum status
count_any_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    EACH_VALUE(i)
    {
        ((struct count_state *)states[i])->count++;
    }
    return STATUS_OK;
}

static enum status
count_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    *out = (struct value){.i64 = ((const struct count_state *)state)->count};
    return STATUS_OK;
}

/* ---- sums of integers ---- */

#define INT_SUM(T)                                                                             \
    EACH_VALUE(i)                                                                              \
    {                                                                                          \
        struct int_state *s = states[i];                                                       \
        s->sum += VECTOR_AT(&args[0], T, i);                                                   \
        s->count++;                                                                            \
    }

static enum status
int_sum_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    switch (args[0].type->physical) {
    case PHYSICAL_I16:
        INT_SUM(int16_t);
        break;
    case PHYSICAL_I32:
        INT_SUM(int32_t);
        break;
    default:
        ASSERT(args[0].type->physical == PHYSICAL_I64);
        INT_SUM(int64_t);
        break;
    }
    return STATUS_OK;
}

static enum status
int_sum_finish(FINISH_PARAMETERS)
{
    const struct int_state *s = state;
    *out = (struct value){.is_null = s->count == 0, .i64 = (int64_t)s->sum};
    if (s->sum > INT64_MAX || s->sum < INT64_MIN) {
        return func__out_of_range(call, "bigint");
    }
    return STATUS_OK;
}

static enum status
int_sum_numeric_finish(FINISH_PARAMETERS)
{
    const struct int_state *s = state;
    struct numeric n;
    *out = (struct value){.is_null = s->count == 0};
    numeric_from_int128(s->sum, call->arena, &n);
    return func__numeric_result(call, &n, out);
}

static enum status
divide_by_count(struct func_call *call, const struct numeric *sum, int64_t count,
                struct value *out)
{
    struct numeric divisor, quotient;
    numeric_from_int64(count, call->arena, &divisor);
    TRY(numeric_divide(sum, &divisor, call->arena, &quotient, call->diag));
    return func__numeric_result(call, &quotient, out);
}

static enum status
int_avg_finish(FINISH_PARAMETERS)
{
    const struct int_state *s = state;
    struct numeric sum;
    *out = (struct value){.is_null = s->count == 0};
    if (s->count == 0) {
        return STATUS_OK;
    }
    numeric_from_int128(s->sum, call->arena, &sum);
    return divide_by_count(call, &sum, s->count, out);
}

/* ---- sums of binary fractions ---- */

static enum status
float_overflow(struct func_call *call)
{
    return func__report_float(call, false);
}

static enum status
float_sum_update(UPDATE_PARAMETERS)
{
    bool single = args[0].type->physical == PHYSICAL_F32;
    EACH_VALUE(i)
    {
        struct float_state *s = states[i];
        double x =
            single ? (double)VECTOR_AT(&args[0], float, i) : VECTOR_AT(&args[0], double, i);
        double before = s->sum;
        s->sum = s->count == 0 ? x : before + x; /* the first one may be -0 */
        s->count++;
        if (__builtin_isinf(s->sum) && !__builtin_isinf(before) && !__builtin_isinf(x)) {
            return float_overflow(call);
        }
    }
    return STATUS_OK;
}

static enum status
float_sum_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct float_state *s = state;
    *out = (struct value){.is_null = s->count == 0, .f64 = s->sum};
    return STATUS_OK;
}

static enum status
float_avg_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct float_state *s = state;
    *out = (struct value){.is_null = s->count == 0};
    if (s->count != 0) {
        out->f64 = (0.0 + s->sum) / (double)s->count;
    }
    return STATUS_OK;
}

/* sum(real) adds in single precision, as PostgreSQL does. */
static enum status
float4_sum_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        struct float_state *s = states[i];
        float x = VECTOR_AT(&args[0], float, i), before = (float)s->sum,
              sum = s->count == 0 ? x : before + x;
        s->sum = (double)sum;
        s->count++;
        if (__builtin_isinf(sum) && !__builtin_isinf(before) && !__builtin_isinf(x)) {
            return float_overflow(call);
        }
    }
    return STATUS_OK;
}

static enum status
float4_sum_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct float_state *s = state;
    *out = (struct value){.is_null = s->count == 0, .f32 = (float)s->sum};
    return STATUS_OK;
}

/* ---- sums of numerics ---- */

/* Adds to the numeric beside the fixed-point sum. */
static enum status
add_rest(struct func_call *call, struct numeric_state *s, const struct numeric *n)
{
    struct numeric rest, sum;
    struct slice bytes;
    if (!s->has_rest) {
        sum = *n;
    } else {
        numeric_decode(slice_make(s->rest.data, s->rest.size), call->arena, &rest);
        numeric_add(&rest, n, call->arena, &sum);
    }
    TRY(numeric_encode(&sum, call->arena, &bytes, call->diag));
    TRY(func__row_done(call, bytes.size));
    s->has_rest = true;
    s->rest.size = 0;
    func__keep(&s->rest, call->state_arena, bytes);
    return STATUS_OK;
}

/* The fixed-point sum as a numeric. */
static void
fixed_to_numeric(__int128 fixed, struct arena *arena, struct numeric *out)
{
    numeric_from_int128(fixed, arena, out);
    out->weight -= out->count > 0 ? FIXED_DIGITS : 0;
    out->scale = FIXED_DIGITS * 4;
}

/* false: too large or too fine for fixed point. */
static bool
fixed_of(struct slice bytes, __int128 *out)
{
    int weight = (int16_t)get_u16(bytes.data + 3), digits = get_u16(bytes.data + 5);
    if (digits == 0) {
        *out = 0;
        return true;
    }
    if (weight > FIXED_WEIGHT_MAX || digits - 1 - weight > FIXED_DIGITS) {
        return false;
    }
    static const uint64_t powers[] = {1, 10000, 100000000, 1000000000000, 10000000000000000};
    const uint8_t *at = bytes.data + 7;
    const int whole = MAX(MIN(weight + 1, digits), 0);
    uint64_t high = 0, low = 0; /* before and after the point: four base-10000 digits at most */
    for (int i = 0; i < whole; i++) {
        high = high * NUMERIC_BASE + get_u16(at + 2 * i);
    }
    for (int i = whole; i < digits; i++) {
        low = low * NUMERIC_BASE + get_u16(at + 2 * i);
    }
    high *= powers[MAX(weight + 1 - whole, 0)];
    low *= powers[FIXED_DIGITS - MAX(digits - 1 - weight, 0)];
    __int128 magnitude = (__int128)high * powers[FIXED_DIGITS] + low;
    *out = bytes.data[0] == NUMERIC_MINUS ? -magnitude : magnitude;
    return true;
}

static enum status
accumulate(struct func_call *call, struct numeric_state *s, struct slice bytes)
{
    uint8_t flags = bytes.data[0];
    if (UNLIKELY(flags >= NUMERIC_NAN)) {
        s->nan_count += flags == NUMERIC_NAN;
        s->infinity_count += flags == NUMERIC_INFINITY;
        s->minus_infinity_count += flags == NUMERIC_MINUS_INFINITY;
        return STATUS_OK;
    }
    s->count++;
    int scale = get_u16(bytes.data + 1);
    if (scale > s->scale) {
        s->scale = scale;
        s->count_at_scale = 0;
    }
    s->count_at_scale += scale == s->scale;
    __int128 fixed;
    struct numeric n;
    if (LIKELY(numeric_short_scale(bytes, FIXED_DIGITS, &fixed) || fixed_of(bytes, &fixed))) {
        if (LIKELY(!__builtin_add_overflow(s->fixed, fixed, &s->fixed))) {
            return STATUS_OK;
        }
        /* wrapped: undo, move the sum so far aside, begin anew */
        __int128 before = (__int128)((unsigned __int128)s->fixed - (unsigned __int128)fixed);
        s->fixed = fixed;
        fixed_to_numeric(before, call->arena, &n);
        return add_rest(call, s, &n);
    }
    numeric_decode(bytes, call->arena, &n);
    return add_rest(call, s, &n);
}

static enum status
numeric_sum_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        TRY(accumulate(call, states[i], VECTOR_AT(&args[0], struct slice, i)));
    }
    return STATUS_OK;
}

static bool
special_sum(const struct numeric_state *s, struct numeric *out)
{
    if (s->nan_count == 0 && s->infinity_count == 0 && s->minus_infinity_count == 0) {
        return false;
    }
    uint8_t flags = NUMERIC_NAN;
    if (s->nan_count == 0 && s->minus_infinity_count == 0) {
        flags = NUMERIC_INFINITY;
    } else if (s->nan_count == 0 && s->infinity_count == 0) {
        flags = NUMERIC_MINUS_INFINITY;
    }
    *out = (struct numeric){.flags = flags};
    return true;
}

/* false: no rows. */
static bool
numeric_total(struct func_call *call, const struct numeric_state *s, struct numeric *out)
{
    struct numeric fixed, rest;
    if (special_sum(s, out)) {
        return true;
    }
    fixed_to_numeric(s->fixed, call->arena, &fixed);
    *out = fixed;
    if (s->has_rest) {
        numeric_decode(slice_make(s->rest.data, s->rest.size), call->arena, &rest);
        numeric_add(&fixed, &rest, call->arena, out);
    }
    out->scale = s->scale;
    return s->count > 0;
}

static enum status
numeric_sum_finish(FINISH_PARAMETERS)
{
    struct numeric sum;
    *out = (struct value){0};
    out->is_null = !numeric_total(call, state, &sum);
    return out->is_null ? STATUS_OK : func__numeric_result(call, &sum, out);
}

static enum status
numeric_avg_finish(FINISH_PARAMETERS)
{
    const struct numeric_state *s = state;
    struct numeric sum;
    *out = (struct value){0};
    out->is_null = !numeric_total(call, s, &sum);
    if (out->is_null) {
        return STATUS_OK;
    }
    if (numeric_is_special(&sum)) {
        return func__numeric_result(call, &sum, out);
    }
    return divide_by_count(call, &sum, s->count, out);
}

/* ---- sums of intervals ---- */

static enum status
interval_sum_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        struct interval_state *s = states[i];
        struct interval x = VECTOR_AT(&args[0], struct interval, i);
        s->count++;
        if (__builtin_add_overflow(s->sum.months, x.months, &s->sum.months) ||
            __builtin_add_overflow(s->sum.days, x.days, &s->sum.days) ||
            __builtin_add_overflow(s->sum.microseconds, x.microseconds, &s->sum.microseconds)) {
            return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                             "interval out of range");
        }
    }
    return STATUS_OK;
}

static enum status
interval_sum_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct interval_state *s = state;
    *out = (struct value){.is_null = s->count == 0, .interval = s->sum};
    return STATUS_OK;
}

static enum status
interval_avg_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct interval_state *s = state;
    *out = (struct value){.is_null = s->count == 0};
    if (s->count != 0) {
        struct value v[2] = {{.interval = s->sum}, {.f64 = (double)s->count}};
        return func__interval_divide(call, &v[0].interval, v[1].f64, &out->interval);
    }
    return STATUS_OK;
}

/* ---- min and max ---- */

/* `sign` 1: max, -1: min. Of equal values, such as 1.0 and 1.00, PostgreSQL gives the last one,
 * except for the type character. */
static enum status
extreme_update(UPDATE_PARAMETERS, int sign)
{
    const struct type *type = args[0].type;
    bool has_memory = type->physical == PHYSICAL_BYTES;
    const int least_lead = type == TYPE_BPCHAR;
    EACH_VALUE(i)
    {
        struct extreme_state *s = states[i];
        struct value value;
        vector_get(&args[0], i, &value);
        if (has_memory && waiter_pass(value.bytes.size)) {
            return waiter_report_work(call->diag);
        }
        if (s->any && value_compare(type, &value, &s->value) * sign < least_lead) {
            continue;
        }
        s->any = true;
        s->value = value;
        if (has_memory) {
            s->bytes.size = 0;
            func__keep(&s->bytes, call->state_arena, value.bytes);
            s->value.bytes = slice_make(s->bytes.data, s->bytes.size);
        }
    }
    return STATUS_OK;
}

#define EXTREME_LOOP(T, member, TEST)                                                          \
    EACH_VALUE(i)                                                                              \
    {                                                                                          \
        struct extreme_state *s = states[i];                                                   \
        T x = VECTOR_AT(&args[0], T, i);                                                       \
        if (!s->any || x TEST s->value.member) {                                               \
            s->any = true;                                                                     \
            s->value.member = x;                                                               \
        }                                                                                      \
    }

static enum status
max_update(UPDATE_PARAMETERS)
{
    switch (args[0].type->physical) {
    case PHYSICAL_I32:
        EXTREME_LOOP(int32_t, i32, >);
        return STATUS_OK;
    case PHYSICAL_I64:
        EXTREME_LOOP(int64_t, i64, >);
        return STATUS_OK;
    default:
        return extreme_update(call, states, args, count, 1);
    }
}

static enum status
min_update(UPDATE_PARAMETERS)
{
    switch (args[0].type->physical) {
    case PHYSICAL_I32:
        EXTREME_LOOP(int32_t, i32, <);
        return STATUS_OK;
    case PHYSICAL_I64:
        EXTREME_LOOP(int64_t, i64, <);
        return STATUS_OK;
    default:
        return extreme_update(call, states, args, count, -1);
    }
}

static enum status
extreme_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct extreme_state *s = state;
    *out = s->value;
    out->is_null = !s->any;
    return STATUS_OK;
}

/* ---- booleans ---- */

static enum status
bool_and_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    EACH_VALUE(i)
    {
        struct bool_state *s = states[i];
        s->value = VECTOR_AT(&args[0], uint8_t, i) != 0 && (!s->any || s->value);
        s->any = true;
    }
    return STATUS_OK;
}

static enum status
bool_or_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    EACH_VALUE(i)
    {
        struct bool_state *s = states[i];
        s->value = VECTOR_AT(&args[0], uint8_t, i) != 0 || s->value;
        s->any = true;
    }
    return STATUS_OK;
}

static enum status
bool_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct bool_state *s = state;
    *out = (struct value){.is_null = !s->any, .b = s->value};
    return STATUS_OK;
}

/* ---- texts ---- */

static enum status
string_agg_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        struct text_state *s = states[i];
        size_t size = VECTOR_AT(&args[0], struct slice, i).size;
        size += vector_is_null(&args[1], i) ? 0 : VECTOR_AT(&args[1], struct slice, i).size;
        TRY(func__check_room(call, call->state_arena, size));
        if (s->any && !vector_is_null(&args[1], i)) {
            func__keep(&s->text, call->state_arena, VECTOR_AT(&args[1], struct slice, i));
        }
        s->any = true;
        func__keep(&s->text, call->state_arena, VECTOR_AT(&args[0], struct slice, i));
    }
    return STATUS_OK;
}

static enum status
string_agg_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct text_state *s = state;
    *out = (struct value){.is_null = !s->any};
    out->bytes = slice_make(s->text.data, s->text.size);
    return STATUS_OK;
}

/* ---- rows that leave a window frame ---- */

static bool
count_subtract(void *state, const void *part)
{
    ((struct count_state *)state)->count -= ((const struct count_state *)part)->count;
    return true;
}

static bool
int_subtract(void *state, const void *part)
{
    struct int_state *s = state;
    const struct int_state *gone = part;
    s->sum -= gone->sum;
    s->count -= gone->count;
    return true;
}

/* The scale of the sum is unknown once the last value with the largest scale has left. */
static bool
numeric_sum_subtract(void *state, const void *part)
{
    struct numeric_state *s = state;
    const struct numeric_state *gone = part;
    s->count -= gone->count;
    s->nan_count -= gone->nan_count;
    s->infinity_count -= gone->infinity_count;
    s->minus_infinity_count -= gone->minus_infinity_count;
    s->count_at_scale -= gone->scale == s->scale ? gone->count_at_scale : 0;
    return (s->count_at_scale > 0 || s->scale == 0) && !gone->has_rest &&
           !__builtin_sub_overflow(s->fixed, gone->fixed, &s->fixed);
}

/* ---- states of parallel workers ---- */

static enum status
count_combine(struct func_call *call, void *state, const void *part)
{
    UNUSED(call);
    ((struct count_state *)state)->count += ((const struct count_state *)part)->count;
    return STATUS_OK;
}

static enum status
int_combine(struct func_call *call, void *state, const void *part)
{
    UNUSED(call);
    struct int_state *s = state;
    const struct int_state *more = part;
    s->sum += more->sum;
    s->count += more->count;
    return STATUS_OK;
}

static enum status
numeric_sum_combine(struct func_call *call, void *state, const void *part)
{
    struct numeric_state *s = state;
    const struct numeric_state *more = part;
    struct numeric n;
    s->count += more->count;
    s->nan_count += more->nan_count;
    s->infinity_count += more->infinity_count;
    s->minus_infinity_count += more->minus_infinity_count;
    s->scale = MAX(s->scale, more->scale); /* only subtract() needs count_at_scale */
    if (more->has_rest) {
        numeric_decode(slice_make(more->rest.data, more->rest.size), call->arena, &n);
        TRY(add_rest(call, s, &n));
    }
    __int128 sum;
    if (!__builtin_add_overflow(s->fixed, more->fixed, &sum)) {
        s->fixed = sum;
        return STATUS_OK;
    }
    fixed_to_numeric(more->fixed, call->arena, &n);
    return add_rest(call, s, &n);
}

/* For min() and its like: the result of some rows stands for these rows. */
static enum status
combine_as_row(struct func_call *call, void *state, const void *part)
{
    struct value value;
    struct vector row;
    TRY(call->aggregate->finish(call, part, &value));
    vector_set_constant(&row, call->result_type, &value, call->arena);
    return call->aggregate->update(call, &state, &row, 1);
}

/* ---- the table ---- */

/* What follows from the type of the state. */
/* clang-format off */
#define GROWS(state) \
    _Generic(state, struct collected_state *: true, struct text_state *: true, default: false)
#define PREVIEW(state) \
    _Generic(state, struct percentile_state *: percentile_preview, default: NULL)
#define SUBTRACT(state) \
    _Generic(state, struct count_state *: count_subtract, struct int_state *: int_subtract, \
             struct numeric_state *: numeric_sum_subtract, default: NULL)
#define COMBINE(state) \
    _Generic(state, struct count_state *: count_combine, struct int_state *: int_combine, \
             struct numeric_state *: numeric_sum_combine, struct bool_state *: combine_as_row, \
             struct extreme_state *: combine_as_row, default: NULL)
/* clang-format on */

/* States begin as zeros; nothing more to do. */
static void
init_nothing(void *state)
{
    UNUSED(state);
}

#define AGGREGATE_OF(kind_, oid_, name_, result_, state_, nulls_, update_, finish_,            \
                     arg_count_, ...)                                                          \
    {.kind = AGGREGATE_##kind_,                                                                \
     .oid = oid_,                                                                              \
     .name = name_,                                                                            \
     .result = TYPE_##result_,                                                                 \
     .arg_count = arg_count_,                                                                  \
     .args = {__VA_ARGS__},                                                                    \
     .counts_nulls = nulls_,                                                                   \
     .state_size = sizeof(struct state_),                                                      \
     .init = init_nothing,                                                                     \
     .grows = GROWS((struct state_ *)NULL),                                                    \
     .preview = PREVIEW((struct state_ *)NULL),                                                \
     .subtract = SUBTRACT((struct state_ *)NULL),                                              \
     .combine = COMBINE((struct state_ *)NULL),                                                \
     .update = update_,                                                                        \
     .finish = finish_},
#define AGGREGATE(...) AGGREGATE_OF(PLAIN, __VA_ARGS__)
#define ORDERED_SET_AGGREGATE(...) AGGREGATE_OF(ORDERED_SET, __VA_ARGS__)
#define HYPOTHETICAL_AGGREGATE(...) AGGREGATE_OF(HYPOTHETICAL, __VA_ARGS__)
static const struct aggregate aggregates[] = {
#include "sql/func/aggregates.def"
};
#undef AGGREGATE
#undef ORDERED_SET_AGGREGATE
#undef HYPOTHETICAL_AGGREGATE

static enum status
first_row_update(UPDATE_PARAMETERS)
{
    for (unsigned i = 0; i < count; i++) {
        struct extreme_state *s = states[i];
        if (s->any) {
            continue;
        }
        s->any = true;
        vector_get(&args[0], i, &s->value);
        if (!s->value.is_null && args[0].type->physical == PHYSICAL_BYTES) {
            func__keep(&s->bytes, call->state_arena, s->value.bytes);
            s->value.bytes = slice_make(s->bytes.data, s->bytes.size);
        }
    }
    return STATUS_OK;
}

static enum status
first_row_finish(FINISH_PARAMETERS)
{
    UNUSED(call);
    const struct extreme_state *s = state;
    *out = s->value;
    out->is_null |= !s->any;
    return STATUS_OK;
}

const struct aggregate *
aggregate_of_first_row(void)
{
    static const struct aggregate first = {.kind = AGGREGATE_PLAIN,
                                           .name = "first_in_group",
                                           .result = TYPE_ANYELEMENT,
                                           .arg_count = 1,
                                           .args = {TYPE_ANYELEMENT},
                                           .counts_nulls = true,
                                           .state_size = sizeof(struct extreme_state),
                                           .init = init_nothing,
                                           .update = first_row_update,
                                           .finish = first_row_finish};
    return &first;
}

const struct aggregate *
aggregate_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(aggregates);
    return aggregates;
}

bool
func_is_aggregate(const char *name)
{
    for (size_t i = 0; i < ARRAY_SIZE(aggregates); i++) {
        if (strcmp(aggregates[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}
