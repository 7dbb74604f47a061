/* progress.h: how far a long piece of work has come, for whoever watches it.
 *
 * Promises: work reports through the waiter that cancels it, at the cost of one test when
 *           nobody watches. The watcher may slow the work down at each report.
 * Thread:   reports come from the waiter's thread, which holds no latch and is outside the
 *           gate. Any thread reads the fields.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"

#include <stdatomic.h>

enum progress_phase {
    PHASE_STARTING,
    PHASE_VACUUMING,   /* counts pages of the table */
    PHASE_SAMPLING,    /* counts rows */
    PHASE_COMPACTING,  /* counts pages of the table */
    PHASE_READING,     /* an index build; counts pages of the table */
    PHASE_LOADING,     /* an index build; counts entries */
    PHASE_CATCHING_UP, /* an index build, with what writers have changed meanwhile */
    PHASE_WAITING,     /* for transactions that write the table */
    PHASE_WRITING,     /* a checkpoint; counts changed pages */
    PHASE_MOVING,      /* to a tablespace; counts pages */
    PHASE_VERIFYING,   /* a snapshot that is restored; counts its pages */
    PHASE_RESTORING,   /* counts pages of the tables that differ */
    PHASE_DISCARDING,  /* dropped columns, from the state hash; counts pages of the table */
    PHASE_ERASING,     /* their values; the same */
    PHASE_COUNT,
};

struct progress {
    _Atomic(int) phase; /* enum progress_phase */
    _Atomic(uint64_t) done, total;
    _Atomic(uint32_t) table_id; /* of work that finds its tables by itself; else 0 */
    void (*yield)(struct progress *progress); /* may sleep; NULL: the work never rests */
};

/* For work that has no waiter at hand: that of waiter_set_current(), or NULL. */
struct waiter *progress_waiter(void);

/* In all calls `waiter` may be NULL. */
static inline void
progress_begin(struct waiter *waiter, enum progress_phase phase, uint64_t total)
{
    if (waiter != NULL && waiter->progress != NULL) {
        atomic_store(&waiter->progress->done, 0);
        atomic_store(&waiter->progress->total, total);
        atomic_store(&waiter->progress->phase, (int)phase);
    }
}

static inline void
progress_enter_table(struct waiter *waiter, uint32_t table_id)
{
    if (waiter != NULL && waiter->progress != NULL) {
        atomic_store(&waiter->progress->table_id, table_id);
    }
}

static inline void
progress_reach(struct waiter *waiter, uint64_t done)
{
    if (waiter != NULL && waiter->progress != NULL) {
        atomic_store_explicit(&waiter->progress->done, done, memory_order_relaxed);
        if (waiter->progress->yield != NULL) {
            waiter->progress->yield(waiter->progress);
        }
    }
}

static inline void
progress_add(struct waiter *waiter, uint64_t more)
{
    if (waiter != NULL && waiter->progress != NULL) {
        progress_reach(waiter, atomic_load(&waiter->progress->done) + more);
    }
}
