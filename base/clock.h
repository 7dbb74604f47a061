/* clock.h: time, real or simulated.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct clock {
    int64_t (*monotonic_ns)(struct clock *clock);
    int64_t (*wall_us)(struct clock *clock);       /* microseconds since 1970-01-01 UTC */
    int64_t (*thread_cpu_ns)(struct clock *clock); /* may be NULL */
};

static inline int64_t
clock_monotonic_ns(struct clock *clock)
{
    return clock->monotonic_ns(clock);
}

static inline int64_t
clock_wall_us(struct clock *clock)
{
    return clock->wall_us(clock);
}

/* The processor time that the calling thread has used; 0: unknown. This is a system call. */
static inline int64_t
clock_thread_cpu_ns(struct clock *clock)
{
    return clock->thread_cpu_ns == NULL ? 0 : clock->thread_cpu_ns(clock);
}

/* The wall clock as logs show it: 2026-12-25T11:09:54.123Z. */
struct time_text {
    char text[40];
};
struct time_text clock_wall_text(struct clock *clock);
struct time_text wall_time_text(int64_t wall_us);

/* The machine's clock; a constant, never freed. */
struct clock *clock_system(void);
