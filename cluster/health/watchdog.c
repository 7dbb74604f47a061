/* watchdog.c: the probes of the cluster loop, the log writer and the pages.
 *
 * The loop. Other members take one that is silent for an election timeout for dead. So a tick
 * that is late by a good part of that is logged with its cause: a long computation, other
 * processes on the processors, or a wait for a disk, a lock or a paused machine. The loop hangs
 * when it writes a term, a vote or a line of the server's log to a volume that hangs. A primary
 * that hands over gets there, because it must write the new term. The loop then reports
 * nothing, so other threads judge it by the age of its last tick.
 *
 * The log writer. When a write or a sync of the log hangs, only the writer stands still. The
 * member logs that and tells the others (TROUBLE_LOG). With a majority of such disks nothing
 * commits, and the primary stops letting its clients wait.
 *
 * The pages. They may lie on other volumes, which can hang by themselves (TROUBLE_PAGES). Such
 * a member still acknowledges the log, but each statement that needs the volume waits. The
 * volume of the server's log files counts as one of these.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/health/watchdog_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#define STALL_TIMEOUTS 2  /* of elections: a write that takes longer hangs */
#define LOOP_TIMEOUTS 5   /* an election among the others has ended by then */
#define LATE_TICK_PARTS 4 /* of an election timeout: a tick that is one part late is logged */
/* The sync of a large checkpoint takes seconds on a sound disk, whatever the timeouts are. */
#define PAGE_CALL_NS_MAX (INT64_C(30000) * NS_PER_MS)
/* A new term takes several syncs in one turn, and a disk that is only slow must get through. */
#define LOOP_HANG_NS_MIN (INT64_C(8000) * NS_PER_MS)

struct watchdog *
watchdog_new(const struct watchdog_options *options)
{
    struct watchdog *watchdog = calloc(1, sizeof(*watchdog));
    ASSERT(watchdog != NULL);
    watchdog->options = *options;
    return watchdog;
}

void
watchdog_attach(struct watchdog *watchdog, struct core *core)
{
    watchdog->core = core;
}

void
watchdog_delete(struct watchdog *watchdog)
{
    free(watchdog);
}

/* ---- troubles ---- */

void
watchdog_note_trouble(struct watchdog *watchdog, enum member_trouble trouble, bool is_there)
{
    if (is_there) {
        atomic_fetch_or(&watchdog->trouble, (unsigned)trouble);
    } else {
        atomic_fetch_and(&watchdog->trouble, ~(unsigned)trouble);
    }
}

unsigned
watchdog_trouble(const struct watchdog *watchdog)
{
    bool waits = apply_waits(watchdog->options.apply);
    return atomic_load(&watchdog->trouble) | (waits ? TROUBLE_APPLY : 0U) |
           (wal_is_short(watchdog->options.wal, NULL) ? TROUBLE_SHORT_LOG : 0U);
}

/* ---- the loop ---- */

void
watchdog_probe_loop(struct watchdog *watchdog)
{
    struct loop_probe *probe = &watchdog->loop;
    struct thread_usage usage = thread_usage();
    int64_t now_ns = clock_monotonic_ns(watchdog->options.env->clock);
    int64_t gap_ns = now_ns - probe->tick_ns;
    int64_t late_ns = gap_ns - watchdog->options.heartbeat_ms * NS_PER_MS;
    if (probe->tick_ns != 0 &&
        late_ns >= watchdog__timeouts_ns(watchdog, 1) / LATE_TICK_PARTS) {
        int64_t ran_ns = usage.ran_ns - probe->usage.ran_ns;
        int64_t queued_ns = usage.queued_ns - probe->usage.queued_ns;
        log_warning(watchdog->options.env->log, "cluster",
                    "held up: members heard nothing of this node for %" PRId64
                    " ms; its cluster thread computed for %" PRId64 " ms, waited %" PRId64
                    " ms for a processor and %" PRId64 " ms for something else",
                    gap_ns / NS_PER_MS, ran_ns / NS_PER_MS, queued_ns / NS_PER_MS,
                    MAX(gap_ns - ran_ns - queued_ns, 0) / NS_PER_MS);
        core_was_held_up(watchdog->core);
    }
    probe->tick_ns = now_ns;
    probe->usage = usage;
}

void
watchdog_disarm(struct watchdog *watchdog)
{
    watchdog->loop.tick_ns = 0;
}

bool
watchdog_loop_hangs(const struct watchdog *watchdog)
{
    int64_t tick_ns = atomic_load(&watchdog->loop.tick_ns);
    return tick_ns != 0 &&
           clock_monotonic_ns(watchdog->options.env->clock) - tick_ns >
               MAX(watchdog__timeouts_ns(watchdog, LOOP_TIMEOUTS), LOOP_HANG_NS_MIN);
}

/* ---- the disks ---- */

/* Returns for how long entries have waited without a write that ended. The time is counted in
 * ticks, so that a pause of the whole process is not blamed on the disk. */
static int64_t
probe_writer(struct watchdog *watchdog)
{
    struct writer_probe *probe = &watchdog->writer;
    int64_t waited_ns = probe->waited_ns += watchdog->options.heartbeat_ms * NS_PER_MS;
    uint64_t durable = wal_durable_index(watchdog->options.wal);
    bool is_known = (atomic_load(&watchdog->trouble) & TROUBLE_LOG) != 0;
    if (durable != probe->durable_index || durable == wal_last_index(watchdog->options.wal)) {
        *probe = (struct writer_probe){.durable_index = durable};
        if (is_known) {
            watchdog_note_trouble(watchdog, TROUBLE_LOG, false);
            log_info(watchdog->options.env->log, "cluster",
                     "the log is written again after %" PRId64 " ms", waited_ns / NS_PER_MS);
        }
        return 0;
    }
    if (!is_known && waited_ns > watchdog__timeouts_ns(watchdog, STALL_TIMEOUTS)) {
        watchdog_note_trouble(watchdog, TROUBLE_LOG, true);
        log_warning(watchdog->options.env->log, "cluster",
                    "the disk has not finished a write of the log for %" PRId64
                    " ms: this member acknowledges nothing until it does",
                    waited_ns / NS_PER_MS);
    }
    return waited_ns;
}

/* Returns true if a call on a page hangs. Its age is also counted in ticks. */
static bool
probe_pages(struct watchdog *watchdog)
{
    const struct watchdog_options *options = &watchdog->options;
    int64_t call_ns = options->page_call_ns != NULL ? options->page_call_ns(options->arg) : 0;
    int64_t ticks_ns = watchdog->page_waited_ns + options->heartbeat_ms * NS_PER_MS;
    watchdog->page_waited_ns = MIN(call_ns, ticks_ns);
    bool hangs = watchdog->page_waited_ns > PAGE_CALL_NS_MAX;
    if (hangs == watchdog_pages_hang(watchdog)) {
        return hangs;
    }
    watchdog_note_trouble(watchdog, TROUBLE_PAGES, hangs);
    if (hangs) {
        log_warning(watchdog->options.env->log, "cluster",
                    "the disk has not finished a call on a page or a log file for %" PRId64
                    " ms: check the volumes of the data, the tablespaces and the logs",
                    watchdog->page_waited_ns / NS_PER_MS);
    } else {
        log_info(watchdog->options.env->log, "cluster",
                 "the disk works again; if it holds this log, the lines of that time are lost");
    }
    return hangs;
}

static bool
lacks_writing_majority(const struct watchdog *watchdog)
{
    unsigned voters = 0, writing = 0;
    int64_t now_ns = clock_monotonic_ns(watchdog->options.env->clock);
    mutex_lock(watchdog->options.mu);
    for (unsigned i = 0; i < roster_count(watchdog->options.roster); i++) {
        const struct member_state *state = roster_member(watchdog->options.roster, i);
        voters += state->member.voter;
        writing += state->member.voter && member_is_reached(state, now_ns) &&
                   !troubles_have(state->trouble, ACKNOWLEDGES_NOTHING);
    }
    mutex_unlock(watchdog->options.mu);
    return writing <= voters / 2;
}

void
watchdog_probe_disks(struct watchdog *watchdog)
{
    int64_t waited_ns = probe_writer(watchdog);
    bool pages_hang = probe_pages(watchdog);
    atomic_store(&watchdog->is_stalled, lacks_writing_majority(watchdog));
    watchdog__leave_hung_disk(watchdog, waited_ns, pages_hang);
}

bool
watchdog_is_stalled(const struct watchdog *watchdog)
{
    return atomic_load(&watchdog->is_stalled);
}

bool
watchdog_pages_hang(const struct watchdog *watchdog)
{
    return (atomic_load(&watchdog->trouble) & TROUBLE_PAGES) != 0;
}
