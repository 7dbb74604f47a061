/* scheduler.h: the threads of a node's background tasks, which tasks.def lists.
 *
 * Promises: a wake-up is never lost: a task that is busy skips its next sleep. When the node
 *           stops, each task's waiter is cancelled and its sleep ends.
 * Thread:   start and stop on the thread that opens the node; the others as they say.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "base/wait.h"

struct scheduler;
struct services;

enum task_kind {
#define TASK(name, thread_name, function, owner, runs) TASK_##name,
#define STEP(task, function, owner)
#include "node/services/tasks.def"
#undef TASK
#undef STEP
    TASK_COUNT
};

/* The functions of tasks.def. */
#define STEP(task, function, owner)                                                            \
    struct owner;                                                                              \
    void function(struct owner *);
#define TASK(name, thread_name, function, owner, runs) STEP(name, function, owner)
#include "node/services/tasks.def"
#undef TASK
#undef STEP

/* The wiring calls those functions, because it has their owners. */
struct scheduler_options {
    void (*run_task)(void *arg, enum task_kind task);
    void (*run_steps)(void *arg, enum task_kind task);
    void *arg;
    bool is_repairing;
};

struct scheduler *scheduler_new(struct services *services);
void scheduler_delete(struct scheduler *scheduler);
/* Both stops are due also after a failure. */
MUST_CHECK enum status scheduler_start(struct scheduler *scheduler,
                                       const struct scheduler_options *options,
                                       struct diag *diag);
/* Ends all tasks but those that run TO_THE_END, and waits for them if they were started. */
void scheduler_stop(struct scheduler *scheduler);
/* Does the same for the tasks that run TO_THE_END. The cluster has stopped. */
void scheduler_stop_last(struct scheduler *scheduler);

/* ---- on the task's thread ---- */
/* Sleeps until the task is woken, for `wait_ns` at most. False: the node stops. */
bool scheduler_sleep(struct scheduler *scheduler, enum task_kind task, int64_t wait_ns);
void scheduler_run_steps(struct scheduler *scheduler, enum task_kind task);
/* How long a task sleeps that must keep up with writers: a second, or a tenth of one if many
 * pages were written since its last call. `*writes_io` is its own, and zero at first. */
int64_t scheduler_sleep_by_writes(struct scheduler *scheduler, uint64_t *writes_io);

/* ---- on any thread ---- */
void scheduler_wake(struct scheduler *scheduler, enum task_kind task);
/* What the task waits with. A cancel interrupts its work in hand. */
struct waiter *scheduler_waiter(struct scheduler *scheduler, enum task_kind task);
/* Is the task a part of this run of the node? */
bool scheduler_has_task(const struct scheduler *scheduler, enum task_kind task);
