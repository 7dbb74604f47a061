/* core_pool.c: see core_pool.h.
 *
 * The kernel's count of runnable threads says whether a core is idle. It includes what the node
 * cannot count itself, such as other nodes and clients on the machine. A low priority would not
 * do instead, because a task that is preempted may hold a latch that a short statement needs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/core_pool.h"
#include "base/clock.h"
#include "base/lock.h"
#include "base/memory.h"
#include "base/process.h"
#include "base/thread.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FORCED_THREADS 8U                    /* that forced tasks may have on any machine */
#define BUSY_PAUSE_NS ((int64_t)1000 * 1000) /* between two looks at a busy machine */

struct core_pool {
    int load_fd;          /* /proc/loadavg; negative: no core ever counts as idle */
    long machine_cores;   /* online ones, which that file is about */
    unsigned spare_cores; /* of this process, beyond the first */
    _Atomic(int64_t) busy_until_ns;
    struct mutex mu;
    struct cond queued, ended;
    struct list queue;            /* guarded by mu, as all below */
    _Atomic(unsigned) task_count; /* queued or running; also read without the mutex */
    bool is_stopping;
    unsigned thread_count, thread_capacity;
    struct thread threads[];
};

struct core_pool *
core_pool_new(void)
{
    const unsigned spare_cores = MAX(process_cpu_count(), 1U) - 1;
    const unsigned capacity = MAX(spare_cores, FORCED_THREADS);
    struct core_pool *pool = calloc(1, sizeof(*pool) + capacity * sizeof(pool->threads[0]));
    ASSERT(pool != NULL);
    pool->load_fd = open("/proc/loadavg", O_RDONLY | O_CLOEXEC);
    pool->machine_cores = sysconf(_SC_NPROCESSORS_ONLN);
    pool->spare_cores = spare_cores;
    pool->thread_capacity = capacity;
    mutex_init(&pool->mu, LOCK_RANK_LEAF);
    cond_init(&pool->queued);
    cond_init(&pool->ended);
    list_init(&pool->queue);
    return pool;
}

void
core_pool_delete(struct core_pool *pool)
{
    if (pool == NULL) {
        return;
    }
    mutex_lock(&pool->mu);
    ASSERT(pool->task_count == 0);
    pool->is_stopping = true;
    cond_broadcast(&pool->queued);
    mutex_unlock(&pool->mu);
    for (unsigned i = 0; i < pool->thread_count; i++) {
        thread_join(&pool->threads[i]);
    }
    if (pool->load_fd >= 0) {
        (void)close(pool->load_fd); /* it was only read */
    }
    cond_deinit(&pool->ended);
    cond_deinit(&pool->queued);
    mutex_deinit(&pool->mu);
    free(pool);
}

unsigned
core_pool_threads_max(const struct core_pool *pool)
{
    return pool->thread_capacity;
}

/* Cores without a runnable thread, or the negated number of threads without a core. The file
 * reads "0.52 0.58 0.59 2/467 1234", where 2 threads are runnable, the caller among them. */
static long
idle_cores(const struct core_pool *pool)
{
    char text[128] = {0};
    if (pool->load_fd < 0 || pread(pool->load_fd, text, sizeof(text) - 1, 0) <= 0) {
        return -1;
    }
    text[strcspn(text, "/")] = '\0';
    const char *space = strrchr(text, ' ');
    return space == NULL ? -1 : pool->machine_cores - strtol(space, NULL, 10);
}

bool
core_pool_has_idle_core(struct core_pool *pool)
{
    if (atomic_load(&pool->task_count) >= pool->spare_cores) {
        return false;
    }
    const int64_t now_ns = clock_monotonic_ns(clock_system());
    if (now_ns < atomic_load(&pool->busy_until_ns)) {
        return false;
    }
    const bool has = idle_cores(pool) > 0;
    if (!has) {
        atomic_store(&pool->busy_until_ns, now_ns + BUSY_PAUSE_NS);
    }
    return has;
}

bool
core_pool_is_crowded(struct core_pool *pool)
{
    return idle_cores(pool) < 0;
}

static void
run_task(struct core_task *task)
{
    memory_swap_account(task->account);
    crash_context_enter(&task->context);
    task->run(task->arg);
    crash_context_leave(&task->context);
    memory_swap_account(NULL);
}

static void
make_idle(struct core_pool *pool, struct core_task *task) REQUIRES(pool->mu)
{
    task->state = CORE_TASK_IDLE;
    pool->task_count--;
    cond_broadcast(&pool->ended);
}

static void
serve(void *arg)
{
    struct core_pool *pool = arg;
    mutex_lock(&pool->mu);
    while (!pool->is_stopping) {
        if (list_empty(&pool->queue)) {
            cond_wait(&pool->queued, &pool->mu);
            continue;
        }
        struct core_task *task = LIST_ITEM(pool->queue.next, struct core_task, link);
        list_remove(&task->link);
        task->state = CORE_TASK_RUNNING;
        mutex_unlock(&pool->mu);
        run_task(task);
        mutex_lock(&pool->mu);
        make_idle(pool, task);
    }
    mutex_unlock(&pool->mu);
}

/* Makes sure that there is a thread for one more task. */
static bool
provide_thread(struct core_pool *pool) REQUIRES(pool->mu)
{
    if (pool->task_count < pool->thread_count) {
        return true;
    }
    const bool is_started = pool->thread_count < pool->thread_capacity &&
                            thread_start(&pool->threads[pool->thread_count], THREAD_LANE,
                                         "parallel", serve, pool, NULL) == STATUS_OK;
    pool->thread_count += is_started;
    return is_started;
}

bool
core_pool_start(struct core_pool *pool, struct core_task *task)
{
    if (!task->is_forced && !core_pool_has_idle_core(pool)) {
        return false;
    }
    const struct crash_context *context = crash_context_current();
    task->context = context != NULL ? *context : (struct crash_context){.has_ended = true};
    task->account = memory_swap_account(NULL);
    memory_swap_account(task->account);
    mutex_lock(&pool->mu);
    ASSERT(task->state == CORE_TASK_IDLE);
    const bool starts =
        (task->is_forced || pool->task_count < pool->spare_cores) && provide_thread(pool);
    if (starts) {
        task->state = CORE_TASK_QUEUED;
        pool->task_count++;
        list_push_back(&pool->queue, &task->link);
        cond_signal(&pool->queued);
    }
    mutex_unlock(&pool->mu);
    return starts;
}

bool
core_pool_task_is_idle(struct core_pool *pool, const struct core_task *task)
{
    mutex_lock(&pool->mu);
    const bool is_idle = task->state == CORE_TASK_IDLE;
    mutex_unlock(&pool->mu);
    return is_idle;
}

static void
await_task(struct core_pool *pool, const struct core_task *task)
{
    mutex_lock(&pool->mu);
    while (task->state != CORE_TASK_IDLE) {
        cond_wait(&pool->ended, &pool->mu);
    }
    mutex_unlock(&pool->mu);
}

void
core_pool_join(struct core_pool *pool, struct core_task *task)
{
    mutex_lock(&pool->mu);
    if (task->state == CORE_TASK_QUEUED) {
        list_remove(&task->link);
        make_idle(pool, task);
    }
    mutex_unlock(&pool->mu);
    await_task(pool, task);
}

/* ---- steps ---- */

struct stepping {
    struct core_pool *pool;
    const struct core_steps *steps;
    _Atomic(size_t) next;
};

struct step_task {
    struct core_task task;
    struct stepping *stepping;
    unsigned thread_no;
};

static bool
take_step(struct stepping *stepping, unsigned thread_no)
{
    const size_t no = atomic_fetch_add(&stepping->next, 1);
    if (no < stepping->steps->count) {
        stepping->steps->run(stepping->steps->arg, no, thread_no);
    }
    return no < stepping->steps->count;
}

static void
take_steps(void *arg)
{
    const struct step_task *own = arg;
    struct stepping *stepping = own->stepping;
    while (take_step(stepping, own->thread_no) &&
           (stepping->steps->is_forced || !core_pool_is_crowded(stepping->pool))) {
    }
}

void
core_pool_run_steps(struct core_pool *pool, const struct core_steps *steps)
{
    struct stepping stepping = {.pool = pool, .steps = steps};
    const size_t useful =
        steps->is_forced || steps->count == 0 ? steps->count : steps->count - 1;
    const size_t wanted =
        pool == NULL ? 0 : MIN(MIN(useful, steps->worker_count), pool->thread_capacity);
    struct step_task *tasks = calloc(wanted + 1, sizeof(*tasks));
    ASSERT(tasks != NULL);
    unsigned started = 0;
    for (; started < wanted; started++) {
        struct step_task *own = &tasks[started];
        *own = (struct step_task){
            .task = {.run = take_steps, .arg = own, .is_forced = steps->is_forced},
            .stepping = &stepping,
            .thread_no = started + 1};
        if (!core_pool_start(pool, &own->task)) {
            break;
        }
    }
    if (steps->is_forced && started > 0) {
        await_task(pool, &tasks[0].task);
    }
    while (take_step(&stepping, 0)) {
    }
    for (unsigned i = 0; i < started; i++) {
        core_pool_join(pool, &tasks[i].task);
    }
    free(tasks);
}
