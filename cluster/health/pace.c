/* pace.c: does the cluster loop turn as often as it should? Members take one that is
 * silent for an election timeout for dead, so a loop that is held up for a good part of it is
 * worth a line in the log, with what held it up: a turn that computes for long, other processes
 * that have the processors, or a disk, a lock or a machine that stood still.
 * Thread: the cluster loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <inttypes.h>

#define HELD_UP_PARTS 4 /* of the election timeout: one of them is worth a line */

void
cluster__watch_pace(struct cluster *cluster)
{
    struct pace *pace = &cluster->pace;
    struct thread_usage usage = thread_usage();
    int64_t now_ns = clock_monotonic_ns(cluster->env->clock);
    int64_t gap_ns = now_ns - pace->tick_ns;
    int64_t late_ns = gap_ns - cluster->options.heartbeat_ms * NS_PER_MS;
    if (pace->tick_ns != 0 &&
        late_ns >= cluster->options.election_timeout_ms * NS_PER_MS / HELD_UP_PARTS) {
        int64_t ran_ns = usage.ran_ns - pace->usage.ran_ns;
        int64_t queued_ns = usage.queued_ns - pace->usage.queued_ns;
        log_warning(cluster->env->log, "cluster",
                    "held up: members heard nothing of this node for %" PRId64
                    " ms; its cluster thread computed for %" PRId64 " ms, waited %" PRId64
                    " ms for a processor and %" PRId64 " ms for something else",
                    gap_ns / NS_PER_MS, ran_ns / NS_PER_MS, queued_ns / NS_PER_MS,
                    MAX(gap_ns - ran_ns - queued_ns, 0) / NS_PER_MS);
        core_was_held_up(cluster->core);
    }
    pace->tick_ns = now_ns;
    pace->usage = usage;
}
