/* checkpoint_wait.h: statements and backups that wait for a checkpoint.
 *
 * Promises: statements that ask at the same time share one checkpoint. So the checkpoint thread
 *           takes it, and a statement only waits, which a cancel or a timeout ends at once.
 *           When the last of them has left, the checkpoint stops writing pages, unless the node
 *           needed one anyway.
 * Thread:   checkpoint_wait() on a session's or a job's; the rest as it says.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/wait.h"

struct node;

struct checkpoint_waits {
    struct mutex mu;    /* NODE */
    struct list asking; /* guarded by mu: these need a checkpoint that has not begun yet */
    struct list served; /* guarded by mu: the checkpoint under way is theirs */
};

void checkpoint_waits_init(struct checkpoint_waits *waits);

/* Returns the outcome of a checkpoint that began after the call, or STATUS_CANCELLED. */
MUST_CHECK enum status checkpoint_wait(struct node *node, struct waiter *waiter,
                                       struct diag *diag);

/* Lets a statement leave its checkpoint without a cancel. */
struct checkpoint_watch {
    bool (*leaves)(void *arg); /* may use the waiter */
    void *arg;
    int64_t every_ns;
    bool has_left; /* set by the wait, which then returns STATUS_OK without a checkpoint */
};
MUST_CHECK enum status checkpoint_wait_watching(struct node *node, struct waiter *waiter,
                                                struct checkpoint_watch *watch,
                                                struct diag *diag);

/* The checkpoint thread, before a checkpoint. True: a statement waits for it. */
bool checkpoint_waits_begin(struct checkpoint_waits *waits);
/* The checkpoint thread, after it. */
void checkpoint_waits_end(struct node *node, enum status status, const struct diag *diag);
