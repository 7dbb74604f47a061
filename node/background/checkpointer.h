/* checkpointer.h: when and how a node takes its checkpoints.
 *
 * Promises: one checkpoint runs at a time. Statements that ask at the same time share one: the
 *           checkpoint task takes it, and a statement only waits, which a cancel or a timeout
 *           ends at once. When the last of them has left, the checkpoint stops writing pages,
 *           unless the node needed one anyway.
 * Thread:   any that may block, unless a function says otherwise.
 * See:      checkpoint_timer.h for when one is due.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "storage/page/pins.h"

struct checkpointer;
struct jobs;
struct services;

struct checkpointer *checkpointer_new(struct services *services, struct jobs *jobs);
void checkpointer_delete(struct checkpointer *checkpointer);

/* Apply thread: an entry of that size has been applied. */
void checkpointer_note_entry(struct checkpointer *checkpointer, size_t size_bytes);

struct checkpointer_counts {
    uint64_t timed, requested; /* checkpoints that were started */
    uint64_t log_bytes;        /* that were applied */
    bool has_failed;           /* the newest checkpoint did */
};
struct checkpointer_counts checkpointer_counts(const struct checkpointer *checkpointer);

/* Takes a checkpoint on the calling thread, to its end. A statement uses checkpoint_wait(). */
MUST_CHECK enum status checkpointer_run_now(struct checkpointer *checkpointer,
                                            struct diag *diag);
/* Pins the newest checkpoint, for this process. *needs_out is the oldest log entry that the
 * checkpoint needs besides those behind it; 0: none. */
MUST_CHECK enum status checkpointer_pin(struct checkpointer *checkpointer, const char *name,
                                        struct pin_info *pin_out, uint64_t *needs_out,
                                        struct diag *diag);

/* Returns the outcome of a checkpoint that began after the call, or STATUS_CANCELLED. */
MUST_CHECK enum status checkpoint_wait(struct checkpointer *checkpointer, struct waiter *waiter,
                                       struct diag *diag);

/* Lets a statement leave its checkpoint without a cancel. */
struct checkpoint_watch {
    bool (*leaves)(void *arg); /* may use the waiter */
    void *arg;
    int64_t every_ns;
    bool has_left; /* set by the wait, which then returns STATUS_OK without a checkpoint */
};
MUST_CHECK enum status checkpoint_wait_watching(struct checkpointer *checkpointer,
                                                struct waiter *waiter,
                                                struct checkpoint_watch *watch,
                                                struct diag *diag);
