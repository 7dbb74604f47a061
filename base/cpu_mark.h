/* cpu_mark.h: the processor time of a piece of work, without a system call for each piece.
 *
 * Promises: a thread reads its processor time only when its last reading is too old. So the
 *           time since a mark may include earlier work of that thread, but no more of it than
 *           the age that the caller allowed.
 * Thread:   a mark is taken for the calling thread; any thread may ask for the time since.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/clock.h"

struct cpu_mark {
    int64_t cpu_ns;
    int32_t thread; /* the id of the thread's clock; 0: `clock` has no processor time */
};

/* `now_ns` is the present time of the monotonic clock. */
struct cpu_mark cpu_mark_take(struct clock *clock, int64_t now_ns, int64_t age_max_ns);
/* This is a system call. 0: the time is unknown, or the thread has ended. */
int64_t cpu_mark_since_ns(struct cpu_mark mark);
