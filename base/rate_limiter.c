/* rate_limiter.c: see rate_limiter.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/rate_limiter.h"
#include "base/macros.h"

#define CREDIT_NS (INT64_C(100) * 1000 * 1000)

/* Adds `cost_ns` to what is paid. Credit from before `earliest_ns` has expired, and debt beyond
 * `latest_ns` is forgiven. Returns when the work may go on. */
static int64_t
pay(struct rate_limiter *limiter, int64_t earliest_ns, int64_t cost_ns, int64_t latest_ns)
{
    int64_t paid_ns = atomic_load(&limiter->paid_ns), due_ns;
    do {
        due_ns = MAX(paid_ns, earliest_ns) + cost_ns;
        due_ns = MIN(due_ns, latest_ns);
    } while (!atomic_compare_exchange_weak(&limiter->paid_ns, &paid_ns, due_ns));
    return due_ns;
}

int64_t
rate_limiter_charge(struct rate_limiter *limiter, struct rate_charge charge)
{
    ASSERT(charge.bytes_per_second > 0);
    int64_t cost_ns = (int64_t)((double)charge.bytes * 1e9 / (double)charge.bytes_per_second);
    return pay(limiter, charge.now_ns - CREDIT_NS, cost_ns, WAIT_FOREVER);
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

int64_t
rate_limiter_charge_time(struct rate_limiter *limiter, struct time_charge charge)
{
    return pay(limiter, charge.now_ns - charge.worked_ns,
               charge.worked_ns * (1 + charge.rests_per_work),
               charge.now_ns + charge.rest_ns_max);
}

/* The work rests in the middle of a task, so a wake is meant for the task's next wait. */
void
rate_limiter_rest(struct rate_limiter *limiter, struct time_charge charge,
                  struct waiter *waiter)
{
    int64_t due_ns = rate_limiter_charge_time(limiter, charge);
    bool was_woken = false;
    while (due_ns > charge.now_ns && waiter_wait(waiter, due_ns) == STATUS_OK) {
        was_woken = true;
    }
    if (was_woken) {
        waiter_wake(waiter);
    }
}
