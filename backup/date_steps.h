/* date_steps.h: the steps back of the clock that the dates of an archive show, and the doubt
 * that they leave about a restore to a time.
 *
 * A step back has two readings: the clock was ahead until then, or it was behind from then on.
 * The dates show neither since when nor until when, and a pause between two commits hides a
 * part of the step. So every step casts doubt on the commits between itself and the target.
 *
 * Owns:     its list, until date_steps_deinit().
 * Thread:   one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

/* Concurrent commits are in the log in slightly another order than that of their dates. */
#define REORDERED_US_MAX INT64_C(2000000)

struct date_step {
    uint64_t position; /* of the last entry before the step */
    int64_t from_us, to_us;
};

/* Zeroed, it is empty. */
struct date_steps {
    struct buf list; /* of struct date_step, by position */
};

/* Takes the dates of two entries in a row, and keeps them if they show a step. */
void date_steps_note(struct date_steps *steps, struct date_step step);
/* Warns on stderr of the steps on either side of `stop`, the last entry that is restored. */
void date_steps_warn(const struct date_steps *steps, uint64_t stop);
void date_steps_deinit(struct date_steps *steps);
