/* clock.c: see clock.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"

#include <stdio.h>
#include <time.h>

static int64_t
system_monotonic_ns(struct clock *clock)
{
    (void)clock;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static int64_t
system_wall_us(struct clock *clock)
{
    (void)clock;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int64_t
system_thread_cpu_ns(struct clock *clock)
{
    (void)clock;
    struct timespec now = {0};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

struct clock *
clock_system(void)
{
    static struct clock system = {system_monotonic_ns, system_wall_us,
                                  system_thread_cpu_ns}; /* stateless */
    return &system;
}

struct time_text
clock_wall_text(struct clock *clock)
{
    return wall_time_text(clock_wall_us(clock));
}

struct time_text
wall_time_text(int64_t wall_us)
{
    struct time_text time;
    struct tm utc;
    time_t seconds = wall_us / 1000000;
    gmtime_r(&seconds, &utc);
    size_t used = strftime(time.text, sizeof(time.text), "%Y-%m-%dT%H:%M:%S", &utc);
    snprintf(time.text + used, sizeof(time.text) - used, ".%03dZ",
             (int)(wall_us / 1000 % 1000));
    return time;
}
