/* cpu_mark.c: see cpu_mark.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/cpu_mark.h"

#include <pthread.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct cpu_mark
cpu_mark_take(struct clock *clock, int64_t now_ns, int64_t age_max_ns)
{
    static _Thread_local struct cpu_mark newest;
    static _Thread_local int64_t taken_ns;
    clockid_t thread = 0;
    if (clock->thread_cpu_ns == NULL) {
        return (struct cpu_mark){0};
    }
    if ((newest.thread == 0 || now_ns - taken_ns >= age_max_ns) &&
        pthread_getcpuclockid(pthread_self(), &thread) == 0) {
        newest = (struct cpu_mark){.cpu_ns = clock_thread_cpu_ns(clock), .thread = thread};
        taken_ns = now_ns;
    }
    return newest;
}

int64_t
cpu_mark_since_ns(struct cpu_mark mark)
{
    struct timespec now;
    /* Not through the C library: libfaketime would shift this clock, but not the mark's. */
    if (mark.thread == 0 || syscall(SYS_clock_gettime, mark.thread, &now) != 0) {
        return 0;
    }
    int64_t since_ns = (int64_t)now.tv_sec * 1000000000 + now.tv_nsec - mark.cpu_ns;
    return since_ns > 0 ? since_ns : 0;
}
