/* rate_limiter.h: paces work to a number of bytes a second.
 *
 * Promises: over any period, the bytes that were let through exceed the rate by a tenth of a
 *           second's worth at most. That credit makes up for the time that the work itself
 *           takes. The rate may change from call to call.
 * Thread:   any; threads that use one limiter share its rate.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"

#include <stdatomic.h>

/* All zeros at first. */
struct rate_limiter {
    _Atomic(int64_t) paid_ns; /* monotonic: when the rate has allowed all bytes so far */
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
