/* rate_limiter.c: see rate_limiter.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/rate_limiter.h"
#include "base/macros.h"

#define CREDIT_NS (INT64_C(100) * 1000 * 1000)

int64_t
rate_limiter_charge(struct rate_limiter *limiter, struct rate_charge charge)
{
    ASSERT(charge.bytes_per_second > 0);
    int64_t cost_ns = (int64_t)((double)charge.bytes * 1e9 / (double)charge.bytes_per_second);
    int64_t paid_ns = atomic_load(&limiter->paid_ns), due_ns;
    do {
        due_ns = MAX(paid_ns, charge.now_ns - CREDIT_NS) + cost_ns;
    } while (!atomic_compare_exchange_weak(&limiter->paid_ns, &paid_ns, due_ns));
    return due_ns;
}

/* A wake that ends the sleep early loses nothing: the next charge waits for the rest. */
bool
rate_limiter_wait(struct rate_limiter *limiter, struct rate_charge charge,
                  struct waiter *waiter)
{
    int64_t due_ns = rate_limiter_charge(limiter, charge);
    waiter_arm(waiter);
    if (due_ns > charge.now_ns) {
        STATUS_IGNORED(waiter_wait(waiter, due_ns)); /* a timeout is the rule */
    }
    return !waiter_cancelled(waiter);
}
