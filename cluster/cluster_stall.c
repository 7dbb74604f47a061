/* cluster_stall.c: a disk that hangs in a write or a sync of the log. Only the log's writer
 * stands still then. The member still answers heartbeats, so no timeout of Raft notices it.
 *
 * The member says so in its log and tells the others (TROUBLE_LOG). A primary with such a disk
 * commits through the other voters, but keeps all that it cannot write in memory, so it hands
 * over if the stall lasts. With a majority of such disks nothing commits, and the primary stops
 * letting its clients wait.
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <inttypes.h>

#define STALL_TIMEOUTS 2      /* of elections: a write that takes longer hangs */
#define HAND_OVER_TIMEOUTS 10 /* a disk that was only busy must not move the primary */

static int64_t
timeouts_ns(const struct cluster *cluster, int64_t count)
{
    return count * cluster->options.election_timeout_ms * NS_PER_MS;
}

/* Returns for how long entries have waited without a write that ended. The time is counted in
 * ticks, so that a pause of the whole process is not blamed on the disk. */
static int64_t
watch_writer(struct cluster *cluster)
{
    struct stall *stall = &cluster->stall;
    int64_t waited_ns = stall->waited_ns += cluster->options.heartbeat_ms * NS_PER_MS;
    uint64_t durable = wal_durable_index(cluster->wal);
    bool is_known = (atomic_load(&cluster->trouble) & TROUBLE_LOG) != 0;
    if (durable != stall->durable_index || durable == wal_last_index(cluster->wal)) {
        *stall = (struct stall){.durable_index = durable};
        if (is_known) {
            cluster_note_trouble(cluster, TROUBLE_LOG, false);
            log_info(cluster->env->log, "cluster",
                     "the log is written again after %" PRId64 " ms", waited_ns / NS_PER_MS);
        }
        return 0;
    }
    if (!is_known && waited_ns > timeouts_ns(cluster, STALL_TIMEOUTS)) {
        cluster_note_trouble(cluster, TROUBLE_LOG, true);
        log_warning(cluster->env->log, "cluster",
                    "the disk has not finished a write of the log for %" PRId64
                    " ms: this member acknowledges nothing until it does",
                    waited_ns / NS_PER_MS);
    }
    return waited_ns;
}

static bool
lacks_writing_majority(struct cluster *cluster)
{
    unsigned voters = 0, writing = 0;
    int64_t now_ns = clock_monotonic_ns(cluster->env->clock);
    mutex_lock(&cluster->mu);
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct member_state *state = &cluster->members[i];
        voters += state->member.voter;
        writing += state->member.voter && member_is_reached(state, now_ns) &&
                   (state->trouble & TROUBLE_LOG) == 0;
    }
    mutex_unlock(&cluster->mu);
    return writing <= voters / 2;
}

void
cluster__watch_stall(struct cluster *cluster)
{
    int64_t waited_ns = watch_writer(cluster);
    atomic_store(&cluster->is_stalled, lacks_writing_majority(cluster));
    if (cluster->led_term != 0 && waited_ns > timeouts_ns(cluster, HAND_OVER_TIMEOUTS) &&
        !cluster_is_stalled(cluster)) {
        cluster__ask_to_take_over(cluster, cluster__successor(cluster),
                                  "the disk of this one hangs");
    }
}

/* Any thread. */
bool
cluster_is_stalled(struct cluster *cluster)
{
    return atomic_load(&cluster->is_stalled);
}
