/* trigonometry.c: inverse, hyperbolic and degree-based functions of angles.
 *
 * In degrees people expect sind(30) = 0.5. So an angle is brought into the first quadrant, and
 * what the library gives there is scaled by what it gives for 30 or 60 degrees, whose true
 * value is 1/2.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"

#include <math.h>

static enum status
out_of_domain(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "input is out of range");
}

/* A NaN passes: `refused` is a comparison, which is false for it. */
#define ANGLE_FUNCTION(name, refused, expression)                                              \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        const double x = v[0].f64;                                                             \
        if (refused) {                                                                         \
            return out_of_domain(call);                                                        \
        }                                                                                      \
        out->f64 = (expression);                                                               \
        return STATUS_OK;                                                                      \
    }
#define BEYOND_ONE (x < -1 || x > 1)

ANGLE_FUNCTION(asin_f64, BEYOND_ONE, asin(x))
ANGLE_FUNCTION(acos_f64, BEYOND_ONE, acos(x))
ANGLE_FUNCTION(cot_f64, isinf(x), 1 / tan(x))
ANGLE_FUNCTION(sinh_f64, false, sinh(x))
ANGLE_FUNCTION(cosh_f64, false, cosh(x))
ANGLE_FUNCTION(tanh_f64, false, tanh(x))
ANGLE_FUNCTION(asinh_f64, false, asinh(x))
ANGLE_FUNCTION(acosh_f64, x < 1, acosh(x))
ANGLE_FUNCTION(atanh_f64, BEYOND_ONE, atanh(x))

/* ---- degrees ---- */

#define RADIANS(degrees) ((degrees) * (M_PI / 180.0))

/* Of 0 to 90 degrees. */
static double
sine(double x)
{
    if (x <= 30) {
        return sin(RADIANS(x)) / sin(RADIANS(30.0)) / 2;
    }
    return 1 - (1 - cos(RADIANS(90 - x))) / (1 - cos(RADIANS(60.0))) / 2;
}

static double
sine_of_any(double x)
{
    double sign = x < 0 ? -1 : 1;
    x = fmod(fabs(x), 360);
    if (x > 180) {
        x = 360 - x;
        sign = -sign;
    }
    return sign * sine(x > 90 ? 180 - x : x);
}
static double
cosine_of_any(double x)
{
    x = fmod(fabs(x), 360);
    x = x > 180 ? 360 - x : x;
    return x > 90 ? -sine(x - 90) : sine(90 - x);
}
/* 45 degrees have the tangent 1, whatever the last digits of sine and cosine are. */
static double
tangent_of_any(double x)
{
    double one = sine(45) / sine(45), value = sine_of_any(x) / cosine_of_any(x) / one;
    return value == 0 ? 0 : value;
}

ANGLE_FUNCTION(sind_f64, isinf(x), isnan(x) ? x : sine_of_any(x))
ANGLE_FUNCTION(cosd_f64, isinf(x), isnan(x) ? x : cosine_of_any(x))
ANGLE_FUNCTION(tand_f64, isinf(x), isnan(x) ? x : tangent_of_any(x))
ANGLE_FUNCTION(cotd_f64, isinf(x), isnan(x) ? x : cosine_of_any(x) / sine_of_any(x) + 0.0)

/* Of 0 to 1: 30 degrees for 1/2. */
static double
arc_sine(double x)
{
    return x <= 0.5 ? asin(x) / asin(0.5) * 30 : 90 - acos(x) / acos(0.5) * 60;
}
ANGLE_FUNCTION(asind_f64, BEYOND_ONE, isnan(x) ? x : copysign(arc_sine(fabs(x)), x))
ANGLE_FUNCTION(acosd_f64, BEYOND_ONE,
               isnan(x) ? x
               : x >= 0 ? 90 - arc_sine(x)
                        : 90 + arc_sine(-x))
ANGLE_FUNCTION(atand_f64, false, atan(x) / atan(1.0) * 45)
DEFINE_ROWS(atan2d_f64, 2)
{
    UNUSED(call);
    out->f64 = atan2(v[0].f64, v[1].f64) / atan(1.0) * 45;
    return STATUS_OK;
}
