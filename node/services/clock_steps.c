/* clock_steps.c: see clock_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/clock_steps.h"
#include "base/macros.h"

#include <stdlib.h>
#include <string.h>

static bool
is_about(int64_t a_us, int64_t b_us)
{
    return llabs(a_us - b_us) <= CLOCK_SKEW_MAX_US;
}

/* The number comes from the clock, so that no era is repeated if the steps were lost. */
static uint64_t
begin_era(struct clock_steps *steps, int64_t time_us)
{
    steps->era = MAX(steps->era + 1, (uint64_t)MAX(time_us, 0) / 1000000);
    return steps->era;
}

static void
drop(struct clock_steps *steps, unsigned i)
{
    memmove(&steps->list[i], &steps->list[i + 1],
            (--steps->count - i) * sizeof(steps->list[0]));
}

static bool
is_open(const struct clock_step *step)
{
    return step->may_be_wrong && step->undone_era == 0;
}

static bool
may_be_behind(const struct clock_step *step, int64_t now_us)
{
    return is_open(step) && now_us < step->to_us + step->back_us;
}

static void
step_back(struct clock_steps *steps, int64_t from_us, int64_t to_us)
{
    struct clock_step step = {.era = begin_era(steps, from_us),
                              .to_us = to_us,
                              .back_us = from_us - to_us,
                              .since_us = to_us + CLOCK_SKEW_MAX_US,
                              .may_be_wrong = !is_about(steps->forward_us, from_us - to_us)};
    if (!step.may_be_wrong) {
        step.since_us = MIN(step.since_us, steps->landed_us - 1);
    }
    if (steps->count == CLOCK_STEPS_MAX) {
        drop(steps, 0);
    }
    steps->list[steps->count++] = step;
    steps->forward_us = 0;
}

/* A stop of the node makes a step seem longer. So a longer step also undoes a step back, but
 * only while the clock has not reached the time that it left. */
static void
step_forward(struct clock_steps *steps, int64_t from_us, int64_t to_us)
{
    int64_t rest_us = to_us - from_us;
    for (unsigned i = steps->count; i > 0 && rest_us > CLOCK_SKEW_MAX_US; i--) {
        struct clock_step *step = &steps->list[i - 1];
        int64_t enough_us = step->back_us - CLOCK_SKEW_MAX_US;
        bool is_behind = may_be_behind(step, from_us);
        if ((is_behind && rest_us >= enough_us) ||
            (is_open(step) && steps->has_looked && is_about(rest_us, step->back_us))) {
            step->undone_era = begin_era(steps, to_us);
            rest_us -= step->back_us;
        } else if (is_behind) {
            step->made_up_us += rest_us;
            if (step->made_up_us >= enough_us) {
                drop(steps, i - 1);
            }
        }
    }
    steps->forward_us = steps->has_looked && rest_us > CLOCK_SKEW_MAX_US ? rest_us : 0;
    steps->landed_us = to_us;
}

void
clock_steps_look(struct clock_steps *steps, int64_t wall_us, int64_t monotonic_ns)
{
    int64_t passed_us = steps->has_looked ? (monotonic_ns - steps->monotonic_ns) / 1000 : 0;
    int64_t due_us = steps->now_us != 0 ? steps->now_us + passed_us : wall_us;
    if (!is_about(wall_us, due_us)) {
        (wall_us < due_us ? step_back : step_forward)(steps, due_us, wall_us);
    }
    steps->now_us = wall_us;
    steps->monotonic_ns = monotonic_ns;
    steps->has_looked = true;
}

int64_t
clock_steps_date(const struct clock_steps *steps, int64_t time_us, uint64_t era)
{
    for (unsigned i = 0; i < steps->count && time_us != 0; i++) {
        const struct clock_step *step = &steps->list[i];
        if (era >= step->era && era < step->undone_era) {
            time_us += step->back_us;
        } else if (era < step->era && step->undone_era == 0 && time_us > step->since_us) {
            time_us = MAX(MIN(time_us - step->back_us, step->to_us), 1);
        }
    }
    return time_us;
}

bool
clock_steps_may_be_behind(const struct clock_steps *steps)
{
    bool may = false;
    for (unsigned i = 0; i < steps->count; i++) {
        may |= may_be_behind(&steps->list[i], steps->now_us);
    }
    return may;
}
