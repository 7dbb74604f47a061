/* side_call.h: a long call into a library that cannot be interrupted, made on a thread of its
 * own so that the statement can still be cancelled.
 *
 * Promises: the statement notices a cancel within a few milliseconds. The call then runs to its
 *           end alone, and its result is discarded. SIDE_CALLS_MAX run at once, abandoned ones
 *           included; a further statement waits for its turn.
 * Owns:     the threads. A node has one set, which the waiters of its sessions point to.
 * Thread:   side_call() on a statement's thread. Without a current waiter that has a set, or
 *           when no thread can be started, the call is made in place.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#define SIDE_CALLS_MAX 16

struct side_calls;

struct side_calls *side_calls_new(void);
void side_calls_delete(struct side_calls *calls); /* waits for abandoned calls; NULL is fine */

/* `arg` borrows nothing of the statement, which may end before the call does. */
struct side_work {
    void (*run)(void *arg);
    void (*discard)(void *arg); /* frees `arg`, whether it has run or not; any thread */
    void *arg;
};

/* STATUS_OK: the work has run, and `arg` is the caller's again. STATUS_CANCELLED: the work is
 * discarded, now or later. */
MUST_CHECK enum status side_call(struct side_work work, struct diag *diag);
