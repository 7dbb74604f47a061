/* watchdog.c: a disk that hangs in a write or a sync of the log. Only the log's writer
 * stands still then. The member still answers heartbeats, so no timeout of Raft notices it.
 *
 * The member says so in its log and tells the others (TROUBLE_LOG). A primary with such a disk
 * commits through the other voters, but keeps all that it cannot write in memory, so it hands
 * over if the stall lasts. With a majority of such disks nothing commits, and the primary stops
 * letting its clients wait.
 *
 * The pages may lie on other volumes, which can hang by themselves (TROUBLE_PAGES). Such a
 * member still acknowledges the log, but each statement that needs the volume waits. So a
 * primary hands over to a member without trouble. It does not drain first, because those
 * statements never end. The volume of the server's log files counts as one of these.
 *
 * The cluster loop itself hangs when it writes a term, a vote or a line of the server's log to
 * such a volume. A primary that hands over gets there, because it must write the new term. The
 * loop then reports nothing, so other threads judge it by the age of its last tick.
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <inttypes.h>

#define STALL_TIMEOUTS 2      /* of elections: a write that takes longer hangs */
#define LOOP_TIMEOUTS 5       /* an election among the others has ended by then */
#define HAND_OVER_TIMEOUTS 10 /* a disk that was only busy must not move the primary */
/* The sync of a large checkpoint takes seconds on a sound disk, whatever the timeouts are. */
#define PAGE_CALL_NS_MAX (INT64_C(30000) * NS_PER_MS)
/* A new term takes several syncs in one turn, and a disk that is only slow must get through. */
#define LOOP_HANG_NS_MIN (INT64_C(8000) * NS_PER_MS)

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

/* Does a call on a page hang? Ticks count here, too. */
static bool
watch_pages(struct cluster *cluster)
{
    const struct cluster_options *options = &cluster->options;
    int64_t call_ns = options->page_call_ns != NULL ? options->page_call_ns(options->arg) : 0;
    int64_t ticks_ns = cluster->page_waited_ns + options->heartbeat_ms * NS_PER_MS;
    cluster->page_waited_ns = MIN(call_ns, ticks_ns);
    bool hangs = cluster->page_waited_ns > PAGE_CALL_NS_MAX;
    if (hangs == cluster_pages_hang(cluster)) {
        return hangs;
    }
    cluster_note_trouble(cluster, TROUBLE_PAGES, hangs);
    if (hangs) {
        log_warning(cluster->env->log, "cluster",
                    "the disk has not finished a call on a page or a log file for %" PRId64
                    " ms: check the volumes of the data, the tablespaces and the logs",
                    cluster->page_waited_ns / NS_PER_MS);
    } else {
        log_info(cluster->env->log, "cluster",
                 "the disk works again; if it holds this log, the lines of that time are lost");
    }
    return hangs;
}

static bool
lacks_writing_majority(struct cluster *cluster)
{
    unsigned voters = 0, writing = 0;
    int64_t now_ns = clock_monotonic_ns(cluster->env->clock);
    mutex_lock(&cluster->mu);
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        const struct member_state *state = roster_member(cluster->roster, i);
        voters += state->member.voter;
        writing += state->member.voter && member_is_reached(state, now_ns) &&
                   !troubles_have(state->trouble, ACKNOWLEDGES_NOTHING);
    }
    mutex_unlock(&cluster->mu);
    return writing <= voters / 2;
}

void
cluster__watch_stall(struct cluster *cluster)
{
    int64_t waited_ns = watch_writer(cluster);
    bool pages_hang = watch_pages(cluster);
    atomic_store(&cluster->is_stalled, lacks_writing_majority(cluster));
    if (cluster->role.led_term == 0 || cluster_is_stalled(cluster)) {
        return;
    }
    uint64_t successor = waited_ns > timeouts_ns(cluster, HAND_OVER_TIMEOUTS)
                             ? cluster__successor(cluster)
                         : pages_hang ? cluster__untroubled_successor(cluster)
                                      : 0;
    cluster__ask_to_take_over(cluster, successor, "the disk of this one hangs");
}

/* Any thread. */
bool
cluster_is_stalled(struct cluster *cluster)
{
    return atomic_load(&cluster->is_stalled);
}

/* Any thread. */
bool
cluster_pages_hang(struct cluster *cluster)
{
    return (atomic_load(&cluster->trouble) & TROUBLE_PAGES) != 0;
}

/* Any thread. */
bool
cluster__loop_hangs(struct cluster *cluster)
{
    int64_t tick_ns = atomic_load(&cluster->pace.tick_ns);
    return tick_ns != 0 && clock_monotonic_ns(cluster->env->clock) - tick_ns >
                               MAX(timeouts_ns(cluster, LOOP_TIMEOUTS), LOOP_HANG_NS_MIN);
}

/* Any thread. */
bool
cluster_has_dropped_out(struct cluster *cluster)
{
    return !atomic_load(&cluster->sole_leader) && cluster__loop_hangs(cluster);
}
