/* clock_steps.h: the steps back of a wall clock, and what they mean for the times that it gave.
 *
 * A step back begins an era. A record keeps its time as it was taken, with the era of that
 * moment, and clock_steps_date() gives its date by today's clock. So no verdict changes a
 * record.
 *
 * - After a step back the clock counts as right, and the times that it has not reached again
 *   move back with it. If the step undoes one forward, all times since that one move.
 * - If one step forward makes up for the step back, the clock was behind. The times between the
 *   two move forward, and the earlier ones return.
 * - If several steps make up for it, all times stay as they were taken.
 * - Any other step forward counts as time that has passed, because a suspended machine and a
 *   stopped node show the same. That may overstate an age, which is the safe side.
 *
 * Does not: see steps of less than CLOCK_SKEW_MAX_US.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"

#define CLOCK_STEPS_MAX 32U
#define CLOCK_ERA_NONE UINT64_MAX /* of a time from another node's clock, which never moves */

struct clock_step {
    uint64_t era;        /* that it began */
    uint64_t undone_era; /* that began when the clock was put forward again; 0: it was not */
    int64_t to_us, back_us;
    int64_t since_us;   /* the earlier times after this one move back */
    int64_t made_up_us; /* by shorter steps forward */
    bool may_be_wrong;  /* it undid no step forward */
};

struct clock_steps {
    /* These are carried over a restart. */
    int64_t now_us; /* at the last look; 0: there was none */
    uint64_t era;   /* they ascend; 0 before the first step */
    unsigned count;
    struct clock_step list[CLOCK_STEPS_MAX]; /* the newest ones, oldest first */

    bool has_looked; /* in this process */
    int64_t monotonic_ns;
    int64_t forward_us, landed_us; /* the last step forward that nothing explains; or 0 */
};

void clock_steps_look(struct clock_steps *steps, int64_t wall_us, int64_t monotonic_ns);
/* Returns what the clock of the last look would have shown at that time. 0 stays 0. */
int64_t clock_steps_date(const struct clock_steps *steps, int64_t time_us, uint64_t era);
/* Was the clock set back, perhaps wrongly, from a time that it has not reached again? */
bool clock_steps_may_be_behind(const struct clock_steps *steps);
