/* regression.c: aggregates over pairs (y, x): covariance, correlation, linear regression. Sums
 * are kept by the method of Youngs and Cramer, as in variance.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include <math.h>

#include "sql/func/aggregate/aggregate_states.h"
#include "sql/func/implement.h"

enum status
regression_update(UPDATE_PARAMETERS)
{
    EACH_VALUE(i)
    {
        if (vector_is_null(&args[1], i)) {
            continue;
        }
        struct regression_state *s = states[i];
        double y = VECTOR_AT(&args[0], double, i), x = VECTOR_AT(&args[1], double, i);
        /* An infinite value of one variable does not hide an overflow of the other. */
        const bool x_is_finite = isfinite(s->x) && isfinite(x),
                   y_is_finite = isfinite(s->y) && isfinite(y);
        s->count++;
        s->x += x;
        s->y += y;
        double dx = isfinite(s->x) ? x * s->count - s->x : (double)NAN,
               dy = isfinite(s->y) ? y * s->count - s->y : (double)NAN;
        double scale = s->count > 1 ? 1 / (s->count * (s->count - 1)) : 0;
        s->xx += dx * dx * scale;
        s->yy += dy * dy * scale;
        s->xy += dx * dy * scale;
        if ((x_is_finite && isinf(s->x)) || (y_is_finite && isinf(s->y)) || isinf(s->xx) ||
            isinf(s->yy) || isinf(s->xy)) {
            return func__report_float(call, false);
        }
    }
    return STATUS_OK;
}

/* It keeps no sums, which might overflow. */
enum status
regr_count_update(UPDATE_PARAMETERS)
{
    UNUSED(call);
    EACH_VALUE(i)
    {
        ((struct regression_state *)states[i])->count += !vector_is_null(&args[1], i);
    }
    return STATUS_OK;
}

enum status
regr_count_finish(FINISH_PARAMETERS)
{
    const struct regression_state *s = state;
    UNUSED(call);
    *out = (struct value){.i64 = (int64_t)s->count};
    return STATUS_OK;
}

#define DEFINE_FINISH(name, IS_NULL, EXPR)                                                     \
    enum status name##_finish(FINISH_PARAMETERS)                                               \
    {                                                                                          \
        const struct regression_state *s = state;                                              \
        UNUSED(call);                                                                          \
        *out = (struct value){.is_null = s->count == 0 || (IS_NULL)};                          \
        out->f64 = out->is_null ? 0 : (EXPR);                                                  \
        return STATUS_OK;                                                                      \
    }
DEFINE_FINISH(regr_sxx, false, s->xx)
DEFINE_FINISH(regr_syy, false, s->yy)
DEFINE_FINISH(regr_sxy, false, s->xy)
DEFINE_FINISH(regr_avgx, false, s->x / s->count)
DEFINE_FINISH(regr_avgy, false, s->y / s->count)
DEFINE_FINISH(covar_pop, false, s->xy / s->count)
DEFINE_FINISH(covar_samp, s->count < 2, s->xy / (s->count - 1))
DEFINE_FINISH(corr, s->xx == 0 || s->yy == 0, (s->xy / sqrt(s->xx * s->yy)))
DEFINE_FINISH(regr_r2, s->xx == 0, (s->yy == 0 ? 1 : s->xy * s->xy / (s->xx * s->yy)))
DEFINE_FINISH(regr_slope, s->xx == 0, s->xy / s->xx)
DEFINE_FINISH(regr_intercept, s->xx == 0, ((s->y - s->x * s->xy / s->xx) / s->count))
