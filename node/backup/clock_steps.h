/* clock_steps.h: tells from looks at the clocks that the wall clock was behind for a while.
 *
 * A step forward alone proves nothing, because a suspended machine or a stopped node shows the
 * same. So the clock counts as put right only if it was set back, and then makes up for that in
 * one step, before it has reached the time that it left.
 *
 * Does not: notice a clock that was behind from the first look on.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"

struct clock_steps {
    /* These three may be carried over a restart. */
    int64_t wall_us;          /* at the last look; 0: there was none */
    int64_t left_us, back_us; /* from where and how far the clock was set back; or both 0 */

    bool has_looked; /* in this process */
    int64_t monotonic_ns;
    int64_t ahead_us; /* the steps forward that nothing explains */
};

/* What has happened since the last look. */
struct clock_step {
    bool is_set_back;      /* the times that follow may be wrong */
    int64_t was_behind_us; /* unless 0, the times since the last such step lack this much */
};

struct clock_step clock_steps_look(struct clock_steps *steps, int64_t wall_us,
                                   int64_t monotonic_ns);
