/* process.h: what this process uses of the machine. A simulation has no such figures.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdint.h>

struct process_usage {
    double cpu_seconds;                 /* of all threads, user and system */
    uint64_t read_bytes, written_bytes; /* of devices; reads from the page cache do not count */
    unsigned cpu_count;                 /* process_cpu_count() */
};
struct process_usage process_usage(void);
/* The processors that it may run on, or fewer if its control group's quota is smaller. */
unsigned process_cpu_count(void);

uint64_t process_resident_bytes(void); /* 0: unknown */
