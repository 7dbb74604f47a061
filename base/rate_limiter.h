/* rate_limiter.h: paces work to a number of bytes a second, or to a share of the time.
 *
 * Promises: over any period, the bytes that were let through exceed the rate by a tenth of a
 *           second's worth at most. That credit makes up for the time that the work itself
 *           takes. A share of the time earns no credit. The rate may change from call to call.
 * Thread:   any; threads that use one limiter share its rate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"

#include <stdatomic.h>

/* All zeros at first. */
struct rate_limiter {
    _Atomic(int64_t) paid_ns; /* monotonic: when the rate has allowed all work so far */
};

struct rate_charge {
    uint64_t bytes, bytes_per_second;
    int64_t now_ns;
};

/* Counts the bytes, and returns when the work may go on. That time may have passed. */
int64_t rate_limiter_charge(struct rate_limiter *limiter, struct rate_charge charge);
/* The same, and sleeps until then. False: the waiter is cancelled. */
MUST_CHECK bool rate_limiter_wait(struct rate_limiter *limiter, struct rate_charge charge,
                                  struct waiter *waiter);

/* A slice of work that ends now. Its share of the time is 1 / (1 + rests_per_work). */
struct time_charge {
    int64_t worked_ns, rests_per_work;
    int64_t rest_ns_max; /* the part of a rest that exceeds it is forgiven */
    int64_t now_ns;
};

/* Counts the slice, and returns when the work may go on. */
int64_t rate_limiter_charge_time(struct rate_limiter *limiter, struct time_charge charge);
/* The same, and sleeps until then or until a cancel. A wake stays latched for the next wait. */
void rate_limiter_rest(struct rate_limiter *limiter, struct time_charge charge,
                       struct waiter *waiter);
