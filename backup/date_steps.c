/* date_steps.c: see date_steps.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/date_steps.h"
#include "base/clock.h"

#include <inttypes.h>
#include <stdio.h>

static const struct date_step *
all_steps(const struct date_steps *steps)
{
    return (const struct date_step *)(const void *)steps->list.data;
}

static size_t
count_before(const struct date_steps *steps, uint64_t position)
{
    size_t count = steps->list.size / sizeof(struct date_step);
    while (count > 0 && all_steps(steps)[count - 1].position >= position) {
        count--;
    }
    return count;
}

void
date_steps_note(struct date_steps *steps, struct date_step step)
{
    if (step.from_us - step.to_us > REORDERED_US_MAX) {
        buf_append(&steps->list, &step, sizeof(step));
    }
}

static void
describe(const struct date_step *nearest, size_t count)
{
    fprintf(stderr, "a clock was set back from %s to %s after position %" PRIu64,
            wall_time_text(nearest->from_us).text, wall_time_text(nearest->to_us).text,
            nearest->position);
    if (count > 1) {
        fprintf(stderr, ", the nearest of %zu such steps", count);
    }
    fputc('\n', stderr);
}

void
date_steps_warn(const struct date_steps *steps, uint64_t stop)
{
    const struct date_step *all = all_steps(steps);
    size_t count = count_before(steps, UINT64_MAX), before = count_before(steps, stop);
    size_t first_after = count_before(steps, stop + 1);
    if (before > 0) {
        fprintf(stderr,
                "WARNING: the commits after position %" PRIu64 " up to %" PRIu64
                " are restored, but may lie after the target: ",
                all[0].position, stop);
        describe(&all[before - 1], before);
        fputs("HINT: If the clock was behind at the target, give a time that is earlier by as "
              "much, or one of these positions as --recovery-target-position.\n",
              stderr);
    }
    if (first_after < count) {
        fprintf(stderr,
                "WARNING: the commits after position %" PRIu64 " up to %" PRIu64
                " are not restored, but may lie before the target: ",
                stop, all[count - 1].position);
        describe(&all[first_after], count - first_after);
        fputs("HINT: If the clock was ahead at the target, give a time that is later by as "
              "much, or one of these positions as --recovery-target-position.\n",
              stderr);
    }
}

void
date_steps_deinit(struct date_steps *steps)
{
    buf_deinit(&steps->list);
}
