/* scheduler.c: see scheduler.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/scheduler.h"
#include "base/thread.h"
#include "node/services/services.h"

#define ROUND_NS ((int64_t)1000 * 1000 * 1000)
#define BUSY_ROUND_NS (ROUND_NS / 10)
#define BUSY_PAGES 1024 /* written during a round */

enum {
    RUNS_SERVING = 1,
    RUNS_REPAIRING = 2,
    STOPS_LAST = 4,
    RUNS_ALWAYS = RUNS_SERVING | RUNS_REPAIRING,
    RUNS_TO_THE_END = RUNS_ALWAYS | STOPS_LAST
};

static const struct {
    const char *thread_name;
    unsigned runs;
} kinds[TASK_COUNT] = {
#define TASK(name, thread_name, function, owner, runs) {(thread_name), RUNS_##runs},
#define STEP(task, function, owner)
#include "node/services/tasks.def"
#undef TASK
#undef STEP
};

struct task_thread {
    struct scheduler *scheduler;
    struct thread thread;
    bool is_started;
    struct waiter waiter;
    struct cond changed;
    bool is_woken, is_stopping; /* guarded by the scheduler's mutex */
};

struct scheduler {
    struct services *services;
    struct scheduler_options options;
    struct mutex mu;
    struct task_thread tasks[TASK_COUNT];
};

struct scheduler *
scheduler_new(struct services *services)
{
    struct scheduler *scheduler = arena_new(&services->arena, struct scheduler);
    scheduler->services = services;
    mutex_init(&scheduler->mu, LOCK_RANK_LEAF);
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        scheduler->tasks[i].scheduler = scheduler;
        cond_init(&scheduler->tasks[i].changed);
        waiter_init(&scheduler->tasks[i].waiter);
    }
    return scheduler;
}

void
scheduler_delete(struct scheduler *scheduler)
{
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        waiter_deinit(&scheduler->tasks[i].waiter);
        cond_deinit(&scheduler->tasks[i].changed);
    }
    mutex_deinit(&scheduler->mu);
}

static void
run_thread(void *arg)
{
    struct task_thread *task = arg;
    struct scheduler *scheduler = task->scheduler;
    scheduler->options.run_task(scheduler->options.arg,
                                (enum task_kind)(task - scheduler->tasks));
}

enum status
scheduler_start(struct scheduler *scheduler, const struct scheduler_options *options,
                struct diag *diag)
{
    scheduler->options = *options;
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        struct task_thread *task = &scheduler->tasks[i];
        if (scheduler_has_task(scheduler, (enum task_kind)i)) {
            TRY(thread_start(&task->thread, THREAD_BACKGROUND, kinds[i].thread_name, run_thread,
                             task, diag));
            task->is_started = true;
        }
    }
    return STATUS_OK;
}

static bool
stops_last(unsigned task)
{
    return (kinds[task].runs & STOPS_LAST) != 0;
}

static void
stop_tasks(struct scheduler *scheduler, bool are_last)
{
    mutex_lock(&scheduler->mu);
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        scheduler->tasks[i].is_stopping |= stops_last(i) == are_last;
    }
    mutex_unlock(&scheduler->mu);
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        if (stops_last(i) == are_last) {
            waiter_cancel(&scheduler->tasks[i].waiter);
            scheduler_wake(scheduler, (enum task_kind)i);
        }
    }
    for (unsigned i = 0; i < TASK_COUNT; i++) {
        if (stops_last(i) == are_last && scheduler->tasks[i].is_started) {
            thread_join(&scheduler->tasks[i].thread);
            scheduler->tasks[i].is_started = false;
        }
    }
}

void
scheduler_stop(struct scheduler *scheduler)
{
    stop_tasks(scheduler, false);
}

void
scheduler_stop_last(struct scheduler *scheduler)
{
    stop_tasks(scheduler, true);
}

bool
scheduler_sleep(struct scheduler *scheduler, enum task_kind task, int64_t wait_ns)
{
    struct task_thread *thread = &scheduler->tasks[task];
    mutex_lock(&scheduler->mu);
    if (!thread->is_stopping && !thread->is_woken) {
        UNUSED(cond_wait_until(&thread->changed, &scheduler->mu,
                               clock_monotonic_ns(scheduler->services->env.clock) + wait_ns));
    }
    thread->is_woken = false;
    bool goes_on = !thread->is_stopping;
    mutex_unlock(&scheduler->mu);
    return goes_on;
}

void
scheduler_run_steps(struct scheduler *scheduler, enum task_kind task)
{
    scheduler->options.run_steps(scheduler->options.arg, task);
}

/* Evicted pages lie on disk twice until a checkpoint, and old versions until a vacuum. Writers
 * can add hundreds of megabytes of both in a second. */
int64_t
scheduler_sleep_by_writes(struct scheduler *scheduler, uint64_t *writes_io)
{
    struct pages_stats stats;
    pages_stats(store_pages(scheduler->services->store), &stats);
    bool is_busy = stats.writes - *writes_io >= BUSY_PAGES;
    *writes_io = stats.writes;
    return is_busy ? BUSY_ROUND_NS : ROUND_NS;
}

void
scheduler_wake(struct scheduler *scheduler, enum task_kind task)
{
    mutex_lock(&scheduler->mu);
    scheduler->tasks[task].is_woken = true;
    cond_signal(&scheduler->tasks[task].changed);
    mutex_unlock(&scheduler->mu);
}

struct waiter *
scheduler_waiter(struct scheduler *scheduler, enum task_kind task)
{
    return &scheduler->tasks[task].waiter;
}

bool
scheduler_has_task(const struct scheduler *scheduler, enum task_kind task)
{
    return (kinds[task].runs &
            (scheduler->options.is_repairing ? RUNS_REPAIRING : RUNS_SERVING)) != 0;
}
