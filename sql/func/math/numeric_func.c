/* numeric_func.c: operators and functions of numeric. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/math/power.h"
#include "sql/types/numeric_log.h"
#include "sql/types/numeric_short.h"

#include <math.h>

typedef void (*numeric_operation)(const struct numeric *a, const struct numeric *b,
                                  struct arena *arena, struct numeric *out);

static inline enum status
run_operation(FUNC_PARAMETERS, numeric_short_fn *shortly, numeric_operation operation)
{
    struct slice *r = result->data;
    uint8_t *bytes = arena_alloc(call->arena, (size_t)count * NUMERIC_SHORT_BYTES_MAX);
    EACH_ROW(i)
    {
        r[i] = slice_make(bytes, shortly(VECTOR_AT(&args[0], struct slice, i),
                                         VECTOR_AT(&args[1], struct slice, i), bytes));
        bytes += NUMERIC_SHORT_BYTES_MAX; /* so that the next row need not wait for this size */
        if (LIKELY(r[i].size > 0)) {
            continue;
        }
        struct numeric a, b, out;
        numeric_decode(VECTOR_AT(&args[0], struct slice, i), call->arena, &a);
        numeric_decode(VECTOR_AT(&args[1], struct slice, i), call->arena, &b);
        operation(&a, &b, call->arena, &out);
        TRY(numeric_encode(&out, call->arena, &r[i], call->diag));
        TRY(func__row_done(call, (uint64_t)(a.count + b.count)));
    }
    return STATUS_OK;
}

enum status
add_numeric(FUNC_PARAMETERS)
{
    return run_operation(call, args, count, result, numeric_short_add, numeric_add);
}
enum status
subtract_numeric(FUNC_PARAMETERS)
{
    return run_operation(call, args, count, result, numeric_short_subtract, numeric_subtract);
}
enum status
multiply_numeric(FUNC_PARAMETERS)
{
    return run_operation(call, args, count, result, numeric_short_multiply, numeric_multiply);
}

DEFINE_ROWS(divide_numeric, 2)
{
    struct numeric a, b, quotient;
    numeric_decode(v[0].bytes, call->arena, &a);
    numeric_decode(v[1].bytes, call->arena, &b);
    TRY(numeric_divide(&a, &b, call->arena, &quotient, call->diag));
    return func__numeric_result(call, &quotient, out);
}
DEFINE_ROWS(modulo_numeric, 2)
{
    struct numeric a, b, rest;
    numeric_decode(v[0].bytes, call->arena, &a);
    numeric_decode(v[1].bytes, call->arena, &b);
    TRY(numeric_modulo(&a, &b, call->arena, &rest, call->diag));
    return func__numeric_result(call, &rest, out);
}
/* div(a, b): the whole quotient, cut. */
DEFINE_ROWS(div_numeric, 2)
{
    struct numeric a, b, quotient;
    numeric_decode(v[0].bytes, call->arena, &a);
    numeric_decode(v[1].bytes, call->arena, &b);
    if (numeric_is_special(&a) || numeric_is_special(&b) || numeric_is_zero(&b)) {
        TRY(numeric_divide(&a, &b, call->arena, &quotient, call->diag));
    } else {
        numeric_divide_scale(&a, &b, 0, false, call->arena, &quotient);
    }
    return func__numeric_result(call, &quotient, out);
}
DEFINE_ROWS(negate_numeric, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    numeric_negate(&n);
    return func__numeric_result(call, &n, out);
}
DEFINE_ROWS(plus_numeric, 1)
{
    UNUSED(call);
    out->bytes = v[0].bytes;
    return STATUS_OK;
}
DEFINE_ROWS(abs_numeric, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    if (n.flags == NUMERIC_MINUS || n.flags == NUMERIC_MINUS_INFINITY) {
        numeric_negate(&n);
    }
    return func__numeric_result(call, &n, out);
}
DEFINE_ROWS(sign_numeric, 1)
{
    struct numeric n, sign;
    numeric_decode(v[0].bytes, call->arena, &n);
    if (n.flags == NUMERIC_NAN) {
        return func__numeric_result(call, &n, out);
    }
    numeric_from_int64(numeric_sign(&n), call->arena, &sign);
    return func__numeric_result(call, &sign, out);
}
DEFINE_ROWS(ceil_numeric, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    numeric_ceil(&n, call->arena);
    return func__numeric_result(call, &n, out);
}
DEFINE_ROWS(floor_numeric, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    numeric_floor(&n, call->arena);
    return func__numeric_result(call, &n, out);
}

#define DIGITS_BEFORE_POINT_MAX 131072

static enum status
round_to(struct func_call *call, struct slice bytes, int32_t scale, bool cut, struct value *out)
{
    struct numeric n;
    int limited = MAX(MIN(scale, NUMERIC_SCALE_MAX), -DIGITS_BEFORE_POINT_MAX);
    numeric_decode(bytes, call->arena, &n);
    if (cut) {
        numeric_truncate(&n, limited);
    } else {
        numeric_round(&n, limited, call->arena);
    }
    n.scale = numeric_is_special(&n) ? 0 : MAX(limited, 0);
    return func__numeric_result(call, &n, out);
}
DEFINE_ROWS(round_numeric, 1)
{
    return round_to(call, v[0].bytes, 0, false, out);
}
DEFINE_ROWS(round_numeric_to, 2)
{
    return round_to(call, v[0].bytes, v[1].i32, false, out);
}
DEFINE_ROWS(trunc_numeric, 1)
{
    return round_to(call, v[0].bytes, 0, true, out);
}
DEFINE_ROWS(trunc_numeric_to, 2)
{
    return round_to(call, v[0].bytes, v[1].i32, true, out);
}
DEFINE_ROWS(scale_numeric, 1)
{
    UNUSED(call);
    out->is_null = v[0].bytes.data[0] >= NUMERIC_NAN;
    out->i32 = get_u16(v[0].bytes.data + 1);
    return STATUS_OK;
}

/* ---- powers ---- */

static enum status
power_error(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_ARGUMENT_FOR_POWER_FUNCTION,
                     "%s", message);
}

#define POWER_SCALE_MIN 16
#define POWER_DIGITS_MAX (DIGITS_BEFORE_POINT_MAX + 1)

static void
multiply_round(const struct numeric *a, const struct numeric *b, int scale, struct arena *arena,
               struct numeric *out)
{
    struct numeric product;
    numeric_multiply_exact(a, b, arena, &product);
    if (product.scale > scale) {
        numeric_round(&product, MAX(scale, 0), arena);
        product.scale = MAX(scale, 0);
    }
    *out = product;
}

/* |x|^n, n > 0, by squaring, each step with `digits` significant digits. false: it has more
 * digits before the point than a numeric can hold. */
static bool
power_whole(const struct numeric *base, uint32_t exponent, int digits, struct arena *arena,
            struct numeric *out)
{
    struct numeric square = *base;
    numeric_from_int64(1, arena, out);
    for (;; exponent >>= 1) {
        if ((exponent & 1) != 0) {
            multiply_round(out, &square, digits - (square.weight + out->weight) * 4, arena,
                           out);
        }
        if (exponent <= 1) {
            return out->weight <= INT16_MAX;
        }
        multiply_round(&square, &square, digits - square.weight * 8, arena, &square);
        if (square.weight > INT16_MAX || out->weight > INT16_MAX) {
            return false;
        }
    }
}

static enum status
power_overflow(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "value overflows numeric format");
}

/* With the scale that PostgreSQL chooses, and from as many digits as that takes. */
static enum status
power_to_int(struct func_call *call, const struct numeric *base, int32_t exponent,
             struct value *out)
{
    struct numeric raised, one, inverse;
    int scale = MIN(MAX(POWER_SCALE_MIN, base->scale), NUMERIC_RESULT_SCALE_MAX);
    numeric_from_int64(exponent == 0, call->arena, &raised);
    if (base->count == 0 && exponent < 0) {
        return power_error(call, "zero raised to a negative power is undefined");
    }
    /* decimal digits of the result before the point, below 0 when it begins behind it */
    double digits = base->count == 0 ? 0 : exponent * numeric_log10_estimate(base);
    if (digits > POWER_DIGITS_MAX) {
        return power_overflow(call);
    }
    if (base->count != 0 && exponent != 0 && digits + 1 >= -scale) {
        uint32_t magnitude = exponent < 0 ? 0U - (uint32_t)exponent : (uint32_t)exponent;
        int significant = 1 + scale + (int)digits + (int)log(magnitude) + 8;
        if (power_whole(base, magnitude, significant, call->arena, &raised)) {
            if (exponent < 0) {
                numeric_from_int64(1, call->arena, &one);
                numeric_divide_scale(&one, &raised, scale, true, call->arena, &inverse);
                raised = inverse;
            }
        } else if (exponent > 0) {
            return power_overflow(call);
        } else {
            numeric_from_int64(0, call->arena, &raised);
        }
    }
    numeric_round(&raised, scale, call->arena);
    raised.scale = scale;
    return func__numeric_result(call, &raised, out);
}

/* A double that counts the same beside NaN or an infinity: it has the sign, is on the same side
 * of 1, and is whole or odd if the number is. */
static double
stand_in(const struct numeric *n)
{
    if (numeric_is_special(n) || n->count == 0) {
        return numeric_to_double(n);
    }
    bool is_odd = n->count == n->weight + 1 && n->digits[n->count - 1] % 2 != 0;
    return numeric_sign(n) * (n->weight < 0                        ? 0.5
                              : n->count > n->weight + 1           ? 1.5
                              : !is_odd                            ? 2
                              : n->count == 1 && n->digits[0] == 1 ? 1
                                                                   : 3);
}

/* NaN, an infinity, 0 or 1. */
static enum status
special_result(struct func_call *call, double value, struct value *out)
{
    struct numeric n;
    numeric_from_double(value, 1, call->arena, &n);
    return func__numeric_result(call, &n, out);
}

DEFINE_ROWS(power_numeric, 2)
{
    struct numeric base, exponent, result;
    numeric_decode(v[0].bytes, call->arena, &base);
    numeric_decode(v[1].bytes, call->arena, &exponent);
    if (numeric_is_special(&base) || numeric_is_special(&exponent)) {
        double power;
        TRY(func__power(call, stand_in(&base), stand_in(&exponent), &power));
        return special_result(call, power, out);
    }
    int64_t whole = 0;
    if (exponent.count <= exponent.weight + 1 && numeric_to_int64(&exponent, &whole) &&
        whole >= INT32_MIN && whole <= INT32_MAX) {
        return power_to_int(call, &base, (int32_t)whole, out);
    }
    if (base.count == 0) {
        if (exponent.flags == NUMERIC_MINUS) {
            return power_error(call, "zero raised to a negative power is undefined");
        }
        base.scale = POWER_SCALE_MIN;
        return func__numeric_result(call, &base, out);
    }
    bool is_whole = exponent.count <= exponent.weight + 1, negate = false;
    if (base.flags == NUMERIC_MINUS && !is_whole) {
        return power_error(call, "a negative number raised to a non-integer power yields a "
                                 "complex result");
    }
    if (base.flags == NUMERIC_MINUS) { /* whole, but beyond power_to_int() */
        negate = exponent.count == exponent.weight + 1 &&
                 exponent.digits[exponent.count - 1] % 2 != 0;
        base.flags = NUMERIC_PLUS;
    }
    TRY(numeric_power(&base, &exponent, call->arena, &result, call->diag));
    if (negate && result.count > 0) {
        numeric_negate(&result);
    }
    return func__numeric_result(call, &result, out);
}

/* ---- exponentials and logarithms ---- */
DEFINE_ROWS(exp_numeric, 1)
{
    struct numeric n, result;
    numeric_decode(v[0].bytes, call->arena, &n);
    if (numeric_is_special(&n)) {
        numeric_from_int64(0, call->arena, &result);
        return func__numeric_result(call, n.flags == NUMERIC_MINUS_INFINITY ? &result : &n,
                                    out);
    }
    TRY(numeric_exp(&n, numeric_exp_scale(&n), call->arena, &result, call->diag));
    return func__numeric_result(call, &result, out);
}

static enum status
check_logarithm(struct func_call *call, const struct numeric *n)
{
    const char *what = n->flags == NUMERIC_MINUS || n->flags == NUMERIC_MINUS_INFINITY
                           ? "a negative number"
                       : numeric_is_zero(n) ? "zero"
                                            : NULL;
    return what == NULL
               ? STATUS_OK
               : diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_ARGUMENT_FOR_LOGARITHM,
                           "cannot take logarithm of %s", what);
}
DEFINE_ROWS(ln_numeric, 1)
{
    struct numeric n, result;
    numeric_decode(v[0].bytes, call->arena, &n);
    TRY(check_logarithm(call, &n));
    if (numeric_is_special(&n)) {
        return func__numeric_result(call, &n, out);
    }
    numeric_ln(&n, numeric_ln_scale(&n), call->arena, &result);
    return func__numeric_result(call, &result, out);
}

static enum status
logarithm(struct func_call *call, const struct numeric *base, const struct numeric *n,
          struct value *out)
{
    struct numeric one, result;
    if (base->flags == NUMERIC_NAN || n->flags == NUMERIC_NAN) {
        return special_result(call, (double)NAN, out);
    }
    TRY(check_logarithm(call, base));
    TRY(check_logarithm(call, n));
    numeric_from_int64(1, call->arena, &one);
    if (numeric_is_special(base) || numeric_is_special(n)) {
        return special_result(call, fabs(log(stand_in(n)) / log(stand_in(base))), out);
    }
    if (numeric_compare(base, &one) == 0) {
        return func__division_by_zero(call);
    }
    numeric_log(base, n, call->arena, &result);
    return func__numeric_result(call, &result, out);
}
DEFINE_ROWS(log_numeric, 1)
{
    struct numeric base, n;
    numeric_from_int64(10, call->arena, &base);
    numeric_decode(v[0].bytes, call->arena, &n);
    return logarithm(call, &base, &n, out);
}
DEFINE_ROWS(log_base_numeric, 2)
{
    struct numeric base, n;
    numeric_decode(v[0].bytes, call->arena, &base);
    numeric_decode(v[1].bytes, call->arena, &n);
    return logarithm(call, &base, &n, out);
}

DEFINE_ROWS(sqrt_numeric, 1)
{
    struct numeric n, root;
    numeric_decode(v[0].bytes, call->arena, &n);
    if (n.flags == NUMERIC_MINUS || n.flags == NUMERIC_MINUS_INFINITY) {
        return power_error(call, "cannot take square root of a negative number");
    }
    if (numeric_is_special(&n)) {
        return func__numeric_result(call, &n, out);
    }
    int weight = n.weight * 2 + 1; /* decimal weight of the root */
    int scale = MIN(MAX(MAX(16 - weight, n.scale), 0), NUMERIC_RESULT_SCALE_MAX);
    numeric_square_root(&n, scale, call->arena, &root);
    return func__numeric_result(call, &root, out);
}

/* ---- scales: how many decimals a number needs ---- */

static int
needed_scale(const struct numeric *n)
{
    int scale = (n->count - n->weight - 1) * 4;
    if (n->count == 0 || scale <= 0) {
        return 0;
    }
    for (unsigned last = n->digits[n->count - 1]; last % 10 == 0; last /= 10) {
        scale--;
    }
    return scale;
}
DEFINE_ROWS(numeric_min_scale, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    out->is_null = numeric_is_special(&n);
    out->i32 = out->is_null ? 0 : needed_scale(&n);
    return STATUS_OK;
}
DEFINE_ROWS(numeric_trim_scale, 1)
{
    struct numeric n;
    numeric_decode(v[0].bytes, call->arena, &n);
    n.scale = numeric_is_special(&n) ? n.scale : needed_scale(&n);
    return func__numeric_result(call, &n, out);
}

/* ---- factorial, gcd, lcm ---- */

#define FACTORIAL_MAX 32177 /* the largest that fits */

/* low * .. * high, by halves, so that the factors have similar sizes. */
static void
product_of(int64_t low, int64_t high, struct arena *arena, struct numeric *out)
{
    struct numeric left, right;
    if (low >= high) {
        numeric_from_int64(low, arena, out);
        return;
    }
    product_of(low, (low + high) / 2, arena, &left);
    product_of((low + high) / 2 + 1, high, arena, &right);
    numeric_multiply(&left, &right, arena, out);
}

DEFINE_ROWS(factorial, 1)
{
    struct numeric product;
    if (v[0].i64 < 0) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                         "factorial of a negative number is undefined");
    }
    if (v[0].i64 > FACTORIAL_MAX) {
        return power_overflow(call);
    }
    product_of(1, v[0].i64, call->arena, &product);
    return func__numeric_result(call, &product, out);
}

static enum status
common_measure(struct func_call *call, const struct value *v, bool multiple, struct value *out)
{
    struct numeric a, b, rest;
    numeric_decode(v[0].bytes, call->arena, &a);
    numeric_decode(v[1].bytes, call->arena, &b);
    if (numeric_is_special(&a) || numeric_is_special(&b)) {
        return special_result(call, (double)NAN, out);
    }
    a.flags = b.flags = NUMERIC_PLUS;
    struct numeric result = a;
    for (struct numeric next = b; next.count > 0; result = next, next = rest) {
        TRY(numeric_modulo(&result, &next, call->arena, &rest, call->diag));
        TRY(func__row_done(call, ROW_STEPS));
    }
    if (multiple && result.count > 0) {
        numeric_divide_scale(&a, &result, 0, false, call->arena, &rest);
        numeric_multiply(&rest, &b, call->arena, &result);
    }
    result.scale = MAX(a.scale, b.scale);
    return func__numeric_result(call, &result, out);
}

DEFINE_ROWS(gcd_numeric, 2)
{
    return common_measure(call, v, false, out);
}

DEFINE_ROWS(lcm_numeric, 2)
{
    return common_measure(call, v, true, out);
}
