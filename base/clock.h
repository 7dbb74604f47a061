/* clock.h: time, real or simulated.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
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

/* Times that differ by more than this are not explained by the skew between two nodes. */
#define CLOCK_SKEW_MAX_US (INT64_C(60) * 1000000)

/* Is a stored time so far ahead that a clock was set back since, or is wrong? Whatever goes by
 * a stored time must not wait for such a one. */
static inline bool
wall_time_is_future(int64_t wall_us, int64_t now_us)
{
    return wall_us > now_us + CLOCK_SKEW_MAX_US;
}

static inline bool
clock_is_future(struct clock *clock, int64_t wall_us)
{
    return wall_time_is_future(wall_us, clock_wall_us(clock));
}

/* Is `new_us` to replace the latest time so far? A time in the future gives way to any
 * other. */
static inline bool
wall_time_replaces(int64_t new_us, int64_t so_far_us, int64_t now_us)
{
    bool is_future = wall_time_is_future(new_us, now_us);
    return is_future == wall_time_is_future(so_far_us, now_us) ? new_us > so_far_us
                                                               : !is_future;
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
