/* clock_steps.c: see clock_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/clock_steps.h"
#include "base/macros.h"

struct clock_step
clock_steps_look(struct clock_steps *steps, int64_t wall_us, int64_t monotonic_ns)
{
    struct clock_step step = {0};
    int64_t passed_us = steps->has_looked ? (monotonic_ns - steps->monotonic_ns) / 1000 : 0;
    int64_t due_us = steps->wall_us != 0 ? steps->wall_us + passed_us : wall_us;
    int64_t forward_us = wall_us - due_us;
    if (forward_us < -CLOCK_SKEW_MAX_US) {
        /* A step that only undoes steps forward puts right a clock that was ahead. */
        step.is_set_back = -forward_us > steps->ahead_us + CLOCK_SKEW_MAX_US;
        steps->ahead_us = MAX(steps->ahead_us + forward_us, 0);
    } else if (forward_us > CLOCK_SKEW_MAX_US) {
        if (steps->back_us > 0 && forward_us >= steps->back_us - CLOCK_SKEW_MAX_US) {
            step.was_behind_us = MIN(steps->back_us, forward_us);
        } else if (steps->has_looked) {
            steps->ahead_us += forward_us;
        }
    }
    if (step.is_set_back) {
        steps->left_us = due_us;
        steps->back_us = -forward_us;
    } else if (step.was_behind_us > 0 || wall_us >= steps->left_us) {
        steps->left_us = steps->back_us = 0;
    }
    steps->wall_us = wall_us;
    steps->monotonic_ns = monotonic_ns;
    steps->has_looked = true;
    return step;
}
