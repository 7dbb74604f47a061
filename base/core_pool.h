/* core_pool.h: threads that lend idle processor cores to a long statement, or to apply.
 *
 * Promises: a task starts only while the machine has fewer runnable threads than cores, and the
 *           pool never runs more tasks than the process has cores beyond the first. A task asks
 *           core_pool_is_crowded() between short steps and returns if so. It runs with the
 *           memory account and the crash context of the thread that has started it.
 * Owns:     the threads, which start on demand. A node has one pool, which its store and
 *           the waiters of its sessions point to.
 * Thread:   any. One thread at a time starts and joins a given task.
 * See:      docs/adr/0109-parallel-scans.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/crash_context.h"
#include "base/list.h"

struct core_pool;

/* The caller sets the first three fields, and zeroes the others once. */
struct core_task {
    void (*run)(void *arg);
    void *arg;
    bool is_forced; /* it starts although no core is idle */
    enum { CORE_TASK_IDLE, CORE_TASK_QUEUED, CORE_TASK_RUNNING } state; /* under the mutex */
    struct list link;
    struct memory_account *account;
    struct crash_context context;
};

struct core_pool *core_pool_new(void);
void core_pool_delete(struct core_pool *pool); /* all tasks were joined; NULL is fine */

unsigned core_pool_threads_max(const struct core_pool *pool);
/* Would a task that is not forced start now? */
bool core_pool_has_idle_core(struct core_pool *pool);
/* Does a runnable thread of the machine lack a core? */
bool core_pool_is_crowded(struct core_pool *pool);
/* The task must be idle. False: it stays so. */
MUST_CHECK bool core_pool_start(struct core_pool *pool, struct core_task *task);
bool core_pool_task_is_idle(struct core_pool *pool, const struct core_task *task);
/* Makes the task idle: waits for its end if it runs, and drops it if no thread has taken it. */
void core_pool_join(struct core_pool *pool, struct core_task *task);

/* Work that consists of steps which may run at the same time. */
struct core_steps {
    /* Steps with one `thread_no` never overlap. It is 0 for the caller, and at most
     * `worker_count`. */
    void (*run)(void *arg, size_t no, unsigned thread_no);
    void *arg;
    size_t count;
    unsigned worker_count; /* at most */
    bool is_forced;        /* the workers start in any case, and the caller only waits */
};
/* Runs each step once, the lower ones first, on this thread and on idle cores. `pool` may be
 * NULL. */
void core_pool_run_steps(struct core_pool *pool, const struct core_steps *steps);
