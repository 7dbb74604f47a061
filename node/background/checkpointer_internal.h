/* checkpointer_internal.h: what checkpointer.c and checkpoint_wait.c share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/background/checkpointer.h"
#include "node/services/services.h"

#include <stdatomic.h>

/* Statements that wait for a checkpoint. */
struct checkpoint_waits {
    struct mutex mu;    /* NODE */
    struct list asking; /* guarded by mu: these need a checkpoint that has not begun yet */
    struct list served; /* guarded by mu: the checkpoint under way is theirs */
};

struct checkpointer {
    struct services *services;
    struct jobs *jobs;
    struct mutex mu;                     /* CONTROL; held during a checkpoint */
    atomic_bool has_failed;              /* the newest checkpoint did */
    _Atomic(uint64_t) log_bytes;         /* of the entries that were applied */
    _Atomic(uint64_t) log_bytes_in_root; /* of those that the newest checkpoint has */
    _Atomic(uint64_t) timed_count, requested_count;
    struct checkpoint_waits waits;
};

/* The checkpoint task, before a checkpoint. True: a statement waits for it. */
bool checkpoint_waits_begin(struct checkpoint_waits *waits);
/* The checkpoint task, after it. */
void checkpoint_waits_end(struct checkpointer *checkpointer, enum status status,
                          const struct diag *diag);
