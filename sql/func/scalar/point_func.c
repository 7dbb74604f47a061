/* point_func.c: functions and operators of points. Points are multiplied and divided as complex
 * numbers.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/implement.h"

#include <math.h>

#define TOLERANCE 1e-6 /* closer coordinates count as equal */

static bool
is_near(double a, double b)
{
    return a == b || fabs(a - b) <= TOLERANCE;
}

static bool
is_same(const double *a, const double *b)
{
    return (is_near(a[0], b[0]) && is_near(a[1], b[1])) ||
           (func__compare_double(a[0], b[0]) == 0 && func__compare_double(a[1], b[1]) == 0);
}

#define POINT_TEST(name, EXPR)                                                                 \
    DEFINE_ROWS(name, 2)                                                                       \
    {                                                                                          \
        const double *a = v[0].point, *b = v[1].point;                                         \
        UNUSED(call);                                                                          \
        out->b = (EXPR);                                                                       \
        return STATUS_OK;                                                                      \
    }
POINT_TEST(point_left, a[0] + TOLERANCE < b[0])
POINT_TEST(point_right, a[0] > b[0] + TOLERANCE)
POINT_TEST(point_below, a[1] + TOLERANCE < b[1])
POINT_TEST(point_above, a[1] > b[1] + TOLERANCE)
POINT_TEST(point_vert, is_near(a[0], b[0]))
POINT_TEST(point_horiz, is_near(a[1], b[1]))
POINT_TEST(point_eq, is_same(a, b))
POINT_TEST(point_ne, !is_same(a, b))

static bool
is_finite(const struct value *value)
{
    return isfinite(value->point[0]) && isfinite(value->point[1]);
}

static enum status
give(struct func_call *call, const struct value *v, double x, double y, struct value *out)
{
    *out = (struct value){.point = {x, y}};
    return is_finite(&v[0]) && is_finite(&v[1]) && !is_finite(out)
               ? func__report_float(call, false)
               : STATUS_OK;
}

DEFINE_ROWS(point_add, 2)
{
    return give(call, v, v[0].point[0] + v[1].point[0], v[0].point[1] + v[1].point[1], out);
}

DEFINE_ROWS(point_sub, 2)
{
    return give(call, v, v[0].point[0] - v[1].point[0], v[0].point[1] - v[1].point[1], out);
}

DEFINE_ROWS(point_mul, 2)
{
    const double *a = v[0].point, *b = v[1].point;
    return give(call, v, a[0] * b[0] - a[1] * b[1], a[0] * b[1] + a[1] * b[0], out);
}

DEFINE_ROWS(point_div, 2)
{
    const double *a = v[0].point, *b = v[1].point;
    double square = b[0] * b[0] + b[1] * b[1];
    return square == 0 ? func__division_by_zero(call)
                       : give(call, v, (a[0] * b[0] + a[1] * b[1]) / square,
                              (a[1] * b[0] - a[0] * b[1]) / square, out);
}

/* By the ratio of the sides, which rounds as PostgreSQL does; hypot() differs in the last
 * digit. */
DEFINE_ROWS(point_distance, 2)
{
    struct value way;
    TRY(point_sub_row(call, v, &way));
    double x = fabs(way.point[0]), y = fabs(way.point[1]), longer = MAX(x, y),
           ratio = longer == 0 ? 0 : MIN(x, y) / longer;
    out->f64 = is_finite(&way) ? longer * sqrt(1 + ratio * ratio) : hypot(x, y);
    return STATUS_OK;
}

DEFINE_ROWS(point_make, 2)
{
    UNUSED(call);
    *out = (struct value){.point = {v[0].f64, v[1].f64}};
    return STATUS_OK;
}

/* A box is its binary form (type_box.c), and both its corners are the point. */
DEFINE_ROWS(cast_point_box, 1)
{
    uint8_t *box = arena_alloc(call->arena, 4 * sizeof(double));
    for (size_t i = 0; i < 4; i++) {
        put_be64(box + i * sizeof(double), get_u64(v[0].wide + i % 2 * sizeof(double)));
    }
    out->bytes = slice_make(box, 4 * sizeof(double));
    return STATUS_OK;
}

/* The center. */
DEFINE_ROWS(cast_box_point, 1)
{
    struct value corners[2] = {0}, sum;
    for (size_t i = 0; i < 4; i++) {
        put_u64(corners[i / 2].wide + i % 2 * sizeof(double),
                get_be64(v[0].bytes.data + i * sizeof(double)));
    }
    TRY(point_add_row(call, corners, &sum));
    *out = (struct value){.point = {sum.point[0] / 2, sum.point[1] / 2}};
    return STATUS_OK;
}

/* p[0], p[1] */
DEFINE_ROWS(point_subscript, 2)
{
    UNUSED(call);
    *out = (struct value){.is_null = v[1].u32 > 1, .f64 = v[0].point[v[1].u32 & 1]};
    return STATUS_OK;
}
