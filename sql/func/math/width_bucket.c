/* width_bucket.c: which of some buckets a value falls into.
 * SPDX-License-Identifier: Apache-2.0 */
#include <math.h>

#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/key_basis.h"
#include "sql/types/array.h"
#include "sql/types/numeric.h"

/* Of the value and the two bounds, as doubles or as stand-ins for numerics. */
static enum status
check(struct func_call *call, const double x[3], bool bounds_equal, int32_t count)
{
    const char *fault = count <= 0 ? "count must be greater than zero"
                        : isnan(x[0]) || isnan(x[1]) || isnan(x[2])
                            ? "operand, lower bound, and upper bound cannot be NaN"
                        : isinf(x[1]) || isinf(x[2]) ? "lower and upper bounds must be finite"
                        : bounds_equal               ? "lower bound cannot equal upper bound"
                                                     : NULL;
    return fault == NULL ? STATUS_OK
                         : diag_fail(call->diag, STATUS_INVALID,
                                     SQLSTATE_INVALID_ARGUMENT_FOR_WIDTH_BUCKET, "%s", fault);
}

static int64_t
buckets_before(const struct numeric n[3], int32_t count, struct arena *arena)
{
    struct numeric part, width, buckets, scaled, quotient;
    int64_t before = 0;
    numeric_subtract(&n[0], &n[1], arena, &part);
    numeric_subtract(&n[2], &n[1], arena, &width);
    numeric_from_int64(count, arena, &buckets);
    numeric_multiply(&part, &buckets, arena, &scaled);
    numeric_divide_scale(&scaled, &width, 0, false, arena, &quotient);
    (void)numeric_to_int64(&quotient, &before);
    return before;
}

/* For an operand between the bounds. It is rounded as in PostgreSQL, unless that overflows. */
static int64_t
float_buckets_before(const struct func_call *call, const double x[3], int32_t count)
{
    const bool overflows = isinf(count * (x[2] - x[1]));
    const double scale = overflows ? 0x1p-40 : 1;
    const int64_t before =
        (int64_t)(count * (x[0] * scale - x[1] * scale) / (x[2] * scale - x[1] * scale));
    return overflows && func_follows_release(call, RELEASE_NUMBER(0, 6, 1))
               ? MIN(before, count - 1)
               : before;
}

static enum status
find_bucket(struct func_call *call, const struct type *type, const struct value *v,
            struct value *out)
{
    struct numeric n[3];
    double x[3];
    int32_t count = v[3].i32;
    for (unsigned i = 0; i < 3; i++) {
        x[i] = v[i].f64;
        if (type == TYPE_NUMERIC) {
            numeric_decode(v[i].bytes, call->arena, &n[i]);
            x[i] = numeric_is_special(&n[i]) ? numeric_to_double(&n[i]) : 0;
        }
    }
    int64_t direction = value_compare(type, &v[2], &v[1]), before;
    TRY(check(call, x, direction == 0, count));
    if (direction * value_compare(type, &v[0], &v[1]) < 0) {
        before = -1;
    } else if (direction * value_compare(type, &v[0], &v[2]) >= 0) {
        before = count;
    } else if (type == TYPE_NUMERIC) {
        before = buckets_before(n, count, call->arena);
    } else {
        before = float_buckets_before(call, x, count);
    }
    return __builtin_add_overflow(before, 1, &out->i32) ? func__out_of_range(call, "integer")
                                                        : STATUS_OK;
}

DEFINE_ROWS(width_bucket, 4)
{
    return find_bucket(call, TYPE_NUMERIC, v, out);
}

DEFINE_ROWS(width_bucket_f64, 4)
{
    return find_bucket(call, TYPE_FLOAT8, v, out);
}

/* The array has the lower bounds of the buckets, in order. */
DEFINE_ROWS_OF(width_bucket_array, 2)
{
    const struct array bounds = array_open(types[1], v[1].bytes);
    if (bounds.shape.dimensions > 1) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR,
                         "thresholds must be one-dimensional array");
    }
    if (bounds.nulls != NULL) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "thresholds array must not contain NULLs");
    }
    struct array low = bounds;
    for (uint32_t high = bounds.count; low.position < high;) {
        struct array middle = low;
        struct value bound;
        array_seek(&middle, (low.position + high) / 2);
        (void)array_next(&middle, &bound);
        if (value_compare(types[0], &v[0], &bound) < 0) {
            high = middle.position - 1;
        } else {
            low = middle;
        }
    }
    out->u32 = low.position;
    return func__row_done(call, bounds.count);
}
