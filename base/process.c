/* process.c: see process.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/process.h"
#include "base/control_group.h"
#include "base/macros.h"

#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>
#include <uv.h>

#define BLOCK_BYTES 512U /* the unit of getrusage() */

static double
seconds_of(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

unsigned
process_cpu_count(void)
{
    size_t allowed = uv_available_parallelism(), quota = control_group_processor_limit("");
    return (unsigned)MIN(allowed, quota);
}

struct process_usage
process_usage(void)
{
    struct rusage usage = {0};
    (void)getrusage(RUSAGE_SELF, &usage); /* it fails only for wrong arguments */
    return (struct process_usage){.cpu_seconds =
                                      seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime),
                                  .read_bytes = (uint64_t)usage.ru_inblock * BLOCK_BYTES,
                                  .written_bytes = (uint64_t)usage.ru_oublock * BLOCK_BYTES,
                                  .cpu_count = process_cpu_count()};
}

uint64_t
process_resident_bytes(void)
{
    unsigned long long pages = 0;
    FILE *file = fopen("/proc/self/statm", "re");
    if (file != NULL) {
        if (fscanf(file, "%*u %llu", &pages) != 1) {
            pages = 0;
        }
        (void)fclose(file); /* it was only read */
    }
    return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}
