/* watchdog_internal.h: the insides of struct watchdog, for this folder only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/log.h"
#include "cluster/health/watchdog.h"
#include "cluster/time_units.h"

struct loop_probe {
    _Atomic(int64_t) tick_ns;  /* of the last tick; 0: there was none. Any thread reads it */
    struct thread_usage usage; /* of the loop's thread at that tick */
};

struct writer_probe {
    uint64_t durable_index;
    int64_t waited_ns; /* since the writer last finished a write, or had nothing to write */
};

struct watchdog {
    struct watchdog_options options;
    struct core *core; /* NULL until watchdog_attach() */

    /* Any thread. */
    _Atomic(unsigned) trouble; /* what the node and the probes have noted */
    atomic_bool is_stalled;

    /* The probes: watchdog.c. */
    struct loop_probe loop;
    struct writer_probe writer;
    int64_t page_waited_ns; /* for the oldest call on a page */

    /* The hand-over: handover.c. */
    uint64_t watched_term; /* this member leads it, and has not served since watched_ns */
    int64_t watched_ns;
    uint64_t barred_term; /* this member leads it, and must never serve in it */
};

/* Returns the length of `count` election timeouts. */
static inline int64_t
watchdog__timeouts_ns(const struct watchdog *watchdog, int64_t count)
{
    return count * watchdog->options.election_timeout_ms * NS_PER_MS;
}

/* Has a primary hand over if its log writer has waited for too long, or its pages hang. */
void watchdog__leave_hung_disk(struct watchdog *watchdog, int64_t writer_waited_ns,
                               bool pages_hang);
