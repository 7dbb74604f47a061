/* clock_steps.h: the steps back of the clock that the dates of an archive show, and the doubt
 * that they leave about a restore to a time.
 *
 * A step back has two readings: the clock was ahead until then, or it was behind from then on.
 * The dates show neither since when nor until when, and a pause between two commits hides a
 * part of the step. So every step casts doubt on the commits between itself and the target.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

/* Concurrent commits are in the log in slightly another order than that of their dates. */
#define REORDERED_US_MAX INT64_C(2000000)

struct clock_step {
    uint64_t position; /* of the last entry before the step */
    int64_t from_us, to_us;
};

/* Zeroed, it is empty. */
struct clock_steps {
    struct buf list; /* of struct clock_step, by position */
};

/* Takes the dates of two entries in a row, and keeps them if they show a step. */
void clock_steps_note(struct clock_steps *steps, struct clock_step step);
/* Warns on stderr of the steps on either side of `stop`, the last entry that is restored. */
void clock_steps_warn(const struct clock_steps *steps, uint64_t stop);
void clock_steps_deinit(struct clock_steps *steps);
