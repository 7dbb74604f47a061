/* steps.c: the transition and final functions of PostgreSQL's aggregates, for those that users
 * build of them. The built-in aggregates do not call them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"
#include "sql/types/array.h"
#include "sql/types/numeric.h"

#include <math.h>

/* ---- states that are one value ---- */

/* Equal values may differ in their form. As in PostgreSQL, the second is taken, except of
 * `character`. */
static struct value
choose(const struct type *type, const struct value *v, int sign)
{
    const int order = value_compare(type, &v[0], &v[1]);
    return v[order == 0 ? type->order != ORDER_PADDED : (order > 0) != (sign > 0)];
}

DEFINE_ROWS_OF(larger_step, 2)
{
    UNUSED(call);
    *out = choose(types[0], v, 1);
    return STATUS_OK;
}

DEFINE_ROWS_OF(smaller_step, 2)
{
    UNUSED(call);
    *out = choose(types[0], v, -1);
    return STATUS_OK;
}

static enum status
add_checked(struct func_call *call, int64_t a, int64_t b, struct value *out)
{
    return __builtin_add_overflow(a, b, &out->i64) ? func__report_i64(call, false) : STATUS_OK;
}

static int64_t
small_integer(const struct type *type, const struct value *value)
{
    return value->is_null ? 0 : type->physical == PHYSICAL_I16 ? value->i16 : value->i32;
}

/* int2_sum(), int4_sum(): NULL counts as no value. */
DEFINE_ROWS_OF(sum_step, 2)
{
    out->is_null = v[0].is_null && v[1].is_null;
    return add_checked(call, v[0].is_null ? 0 : v[0].i64, small_integer(types[1], &v[1]), out);
}

/* int8_sum(): the same with a numeric state. */
DEFINE_ROWS(wide_sum_step, 2)
{
    struct numeric before, addend, sum;
    if (v[1].is_null) {
        *out = v[0];
        return STATUS_OK;
    }
    numeric_from_int64(v[1].i64, call->arena, &addend);
    if (v[0].is_null) {
        return func__numeric_result(call, &addend, out);
    }
    numeric_decode(v[0].bytes, call->arena, &before);
    numeric_add(&before, &addend, call->arena, &sum);
    return func__numeric_result(call, &sum, out);
}

DEFINE_ROWS(count_step, 1)
{
    return add_checked(call, v[0].i64, 1, out);
}

DEFINE_ROWS(uncount_step, 1)
{
    return add_checked(call, v[0].i64, -1, out);
}

/* ---- states that are arrays ---- */

static enum status
read_state(struct func_call *call, const struct type *type, const struct value *state,
           unsigned count, struct value *parts_out)
{
    struct array array = array_open(type, state->bytes);
    bool fits = array.shape.dimensions == 1 && array.count == count;
    for (unsigned i = 0; fits && i < count; i++) {
        fits = array_next(&array, &parts_out[i]) && !parts_out[i].is_null;
    }
    return fits ? STATUS_OK
                : func__invalid(call, arena_printf(call->arena, "expected %u-element %s array",
                                                   count, type->element_type->name));
}

static enum status
write_state(struct func_call *call, const struct type *element, const struct value *parts,
            unsigned count, struct value *out)
{
    struct array_builder array;
    array_begin(&array, element);
    for (unsigned i = 0; i < count; i++) {
        array_add(&array, &parts[i]);
    }
    out->bytes = array_finish(&array, call->arena);
    return STATUS_OK;
}

/* The state of integers is {count, sum}. */
static enum status
add_to_integers(struct func_call *call, const struct value *state, int64_t count, int64_t sum,
                struct value *out)
{
    struct value parts[2] = {0};
    TRY(read_state(call, TYPE_INT8->array_type, state, 2, parts));
    TRY(add_checked(call, parts[0].i64, count, &parts[0]));
    TRY(add_checked(call, parts[1].i64, sum, &parts[1]));
    return write_state(call, TYPE_INT8, parts, 2, out);
}

DEFINE_ROWS_OF(integers_step, 2)
{
    return add_to_integers(call, &v[0], 1, small_integer(types[1], &v[1]), out);
}

DEFINE_ROWS_OF(integers_inverse, 2)
{
    return add_to_integers(call, &v[0], -1, -small_integer(types[1], &v[1]), out);
}

DEFINE_ROWS(integers_combine, 2)
{
    struct value other[2] = {0};
    TRY(read_state(call, TYPE_INT8->array_type, &v[1], 2, other));
    return add_to_integers(call, &v[0], other[0].i64, other[1].i64, out);
}

DEFINE_ROWS(integers_sum, 1)
{
    struct value parts[2] = {0};
    TRY(read_state(call, TYPE_INT8->array_type, &v[0], 2, parts));
    *out = (struct value){.is_null = parts[0].i64 == 0, .i64 = parts[1].i64};
    return STATUS_OK;
}

DEFINE_ROWS(integers_average, 1)
{
    struct value parts[2] = {0};
    struct numeric count, sum, average;
    TRY(read_state(call, TYPE_INT8->array_type, &v[0], 2, parts));
    out->is_null = parts[0].i64 == 0;
    if (out->is_null) {
        return STATUS_OK;
    }
    numeric_from_int64(parts[0].i64, call->arena, &count);
    numeric_from_int64(parts[1].i64, call->arena, &sum);
    TRY(numeric_divide(&sum, &count, call->arena, &average, call->diag));
    return func__numeric_result(call, &average, out);
}

/* The state of floats, by the method of variance.c. */
struct floats {
    double count, sum, squares; /* of the distances from the mean */
};

static enum status
read_floats(struct func_call *call, const struct value *state, struct floats *out)
{
    struct value parts[3] = {0};
    const enum status status = read_state(call, TYPE_FLOAT8->array_type, state, 3, parts);
    *out = (struct floats){parts[0].f64, parts[1].f64, parts[2].f64};
    return status;
}

static enum status
write_floats(struct func_call *call, const struct floats *state, struct value *out)
{
    const struct value parts[] = {
        {.f64 = state->count}, {.f64 = state->sum}, {.f64 = state->squares}};
    return write_state(call, TYPE_FLOAT8, parts, 3, out);
}

DEFINE_ROWS_OF(floats_step, 2)
{
    struct floats old;
    TRY(read_floats(call, &v[0], &old));
    const double x = types[1]->physical == PHYSICAL_F32 ? (double)v[1].f32 : v[1].f64;
    struct floats new = {old.count + 1, old.sum + x, old.squares};
    if (!(old.count > 0)) {
        new.squares = isfinite(x) ? new.squares : (double)NAN;
        return write_floats(call, &new, out);
    }
    const double distance = x * new.count - new.sum;
    new.squares += distance *distance / (new.count *old.count);
    if (isinf(new.sum) || isinf(new.squares)) {
        TRY(isinf(old.sum) || isinf(x) ? STATUS_OK : func__report_float(call, false));
        new.squares = (double)NAN;
    }
    return write_floats(call, &new, out);
}

DEFINE_ROWS(floats_combine, 2)
{
    struct floats a, b;
    TRY(read_floats(call, &v[0], &a));
    TRY(read_floats(call, &v[1], &b));
    if (a.count == 0 || b.count == 0) {
        return write_floats(call, a.count == 0 ? &b : &a, out);
    }
    const double distance = a.sum / a.count - b.sum / b.count, count = a.count + b.count;
    const struct floats both = {count, a.sum + b.sum,
                                a.squares + b.squares +
                                    a.count * b.count * distance * distance / count};
    const bool overflows = (isinf(both.sum) && !isinf(a.sum) && !isinf(b.sum)) ||
                           (isinf(both.squares) && !isinf(a.squares) && !isinf(b.squares));
    return overflows ? func__report_float(call, false) : write_floats(call, &both, out);
}

#define DEFINE_FLOATS_FINAL(name, IS_NULL, EXPR)                                               \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        struct floats s;                                                                       \
        TRY(read_floats(call, &v[0], &s));                                                     \
        out->is_null = (IS_NULL);                                                              \
        out->f64 = out->is_null ? 0 : (EXPR);                                                  \
        return STATUS_OK;                                                                      \
    }
DEFINE_FLOATS_FINAL(floats_average, s.count == 0, s.sum / s.count)
DEFINE_FLOATS_FINAL(floats_var_pop, s.count == 0, s.squares / s.count)
DEFINE_FLOATS_FINAL(floats_var_samp, s.count <= 1, s.squares / (s.count - 1))
DEFINE_FLOATS_FINAL(floats_stddev_pop, s.count == 0, sqrt(s.squares / s.count))
DEFINE_FLOATS_FINAL(floats_stddev_samp, s.count <= 1, sqrt(s.squares / (s.count - 1)))
