/* checkpointer.c: see checkpointer.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/fault.h"
#include "node/background/checkpoint_timer.h"
#include "node/background/checkpointer_internal.h"
#include "node/background/jobs.h"
#include "node/background/turns.h"
#include "node/operate/operate.h"
#include "storage/page/pages_need.h"
#include "storage/snapshot/named_snapshot.h"
#include "storage/store_parts.h"
#include "storage/store_room.h"

#include <math.h>

#define CHECKPOINT_ENTRIES_MAX ((uint64_t)200000) /* bounds replay when entries are small */

struct checkpointer *
checkpointer_new(struct services *services, struct jobs *jobs)
{
    struct checkpointer *checkpointer = arena_new(&services->arena, struct checkpointer);
    checkpointer->services = services;
    checkpointer->jobs = jobs;
    mutex_init(&checkpointer->mu, LOCK_RANK_CONTROL);
    mutex_init(&checkpointer->waits.mu, LOCK_RANK_NODE);
    list_init(&checkpointer->waits.asking);
    list_init(&checkpointer->waits.served);
    return checkpointer;
}

void
checkpointer_delete(struct checkpointer *checkpointer)
{
    mutex_deinit(&checkpointer->waits.mu);
    mutex_deinit(&checkpointer->mu);
}

void
checkpointer_note_entry(struct checkpointer *checkpointer, size_t size_bytes)
{
    atomic_fetch_add_explicit(&checkpointer->log_bytes, size_bytes, memory_order_relaxed);
}

struct checkpointer_counts
checkpointer_counts(const struct checkpointer *checkpointer)
{
    return (struct checkpointer_counts){.timed = atomic_load(&checkpointer->timed_count),
                                        .requested =
                                            atomic_load(&checkpointer->requested_count),
                                        .log_bytes = atomic_load(&checkpointer->log_bytes),
                                        .has_failed = atomic_load(&checkpointer->has_failed)};
}

/* Do open transactions keep more log of others than makes a checkpoint due? Their own parts do
 * not count: a copy would take the same room, and slow every large load down. */
static bool
parts_keep_much_log(struct checkpointer *checkpointer)
{
    struct logged_parts parts = store_logged_parts(checkpointer->services->store);
    uint64_t bytes_max =
        parts.bytes_max + ((uint64_t)checkpointer->services->settings.wal_keep_mb << 20) / 2;
    return parts.oldest_index != 0 &&
           (cluster_log_bytes_after(checkpointer->services->cluster, parts.oldest_index) >
                bytes_max ||
            fault_fires(checkpointer->services->env.faults, FAULT_PARTS_COPIED));
}

/* One at a time. */
static enum status
take_checkpoint(struct checkpointer *checkpointer, bool is_timed, struct diag *diag)
{
    struct checkpoint_result result;
    ASSERT(mutex_held(&checkpointer->mu));
    uint64_t log_bytes = atomic_load(&checkpointer->log_bytes);
    atomic_fetch_add(is_timed ? &checkpointer->timed_count : &checkpointer->requested_count, 1);
    jobs_note_checkpoint_begin(checkpointer->jobs);
    rewind_keep_root(checkpointer->services);
    enum status status =
        parts_keep_much_log(checkpointer)
            ? store_checkpoint_with_parts(checkpointer->services->store, &result, diag)
            : store_checkpoint(checkpointer->services->store, &result, diag);
    if (status == STATUS_CANCELLED) {
        jobs_note_checkpoint_end(checkpointer->jobs, false, NULL);
        log_info(&checkpointer->services->log, "storage",
                 "a checkpoint was stopped; the next one writes the rest");
        return status;
    }
    atomic_store(&checkpointer->has_failed, status != STATUS_OK);
    const char *failure = status == STATUS_OK ? NULL
                          : diag == NULL      ? status_name(status)
                                              : diag->message;
    jobs_note_checkpoint_end(checkpointer->jobs, true, failure);
    if (status == STATUS_OK) {
        atomic_store(&checkpointer->log_bytes_in_root, log_bytes);
        log_info(
            &checkpointer->services->log, "storage",
            "checkpoint at position %llu: %llu pages, %llu bytes, %.1f ms, gate closed %.3f ms",
            (unsigned long long)result.applied_index, (unsigned long long)result.page_count,
            (unsigned long long)result.bytes_written, (double)result.total_ns / 1e6,
            (double)result.gate_closed_ns / 1e6);
    } else {
        log_error(&checkpointer->services->log, "storage", "checkpoint did not succeed: %s",
                  failure);
    }
    return status;
}

enum status
checkpointer_run_now(struct checkpointer *checkpointer, struct diag *diag)
{
    mutex_lock(&checkpointer->mu);
    enum status status = take_checkpoint(checkpointer, false, diag);
    mutex_unlock(&checkpointer->mu);
    return status;
}

enum status
checkpointer_pin(struct checkpointer *checkpointer, const char *name, struct pin_info *pin_out,
                 uint64_t *needs_out, struct diag *diag)
{
    mutex_lock(&checkpointer->mu);
    enum status status =
        pages_pin(store_pages(checkpointer->services->store), name, false, pin_out, diag);
    *needs_out = store_checkpoint_needs(checkpointer->services->store);
    mutex_unlock(&checkpointer->mu);
    return status;
}

static int64_t
now_ms(struct checkpointer *checkpointer)
{
    return clock_monotonic_ns(checkpointer->services->env.clock) / 1000000;
}

static double
log_need(struct checkpointer *checkpointer, uint64_t entry_count)
{
    uint64_t bytes =
        atomic_load(&checkpointer->log_bytes) - atomic_load(&checkpointer->log_bytes_in_root);
    uint64_t bytes_max = ((uint64_t)checkpointer->services->settings.wal_keep_mb << 20) / 2;
    double need =
        MAX((double)entry_count / CHECKPOINT_ENTRIES_MAX, (double)bytes / (double)bytes_max);
    return rewind_lacks_root(checkpointer->services) ? INFINITY : need;
}

static struct checkpoint_facts
gather_facts(struct checkpointer *checkpointer, bool is_asked)
{
    uint64_t behind = store_applied_index(checkpointer->services->store) -
                      store_checkpoint_index(checkpointer->services->store);
    bool lacks_room = store_room_need(checkpointer->services->store) >= 1;
    return (struct checkpoint_facts){
        .now_ms = now_ms(checkpointer),
        .interval_ms = checkpointer->services->settings.wal_checkpoint_interval_ms,
        .turn_timeout_ms = turn_timeout_ns(checkpointer->jobs) / 1000000,
        .log_need = log_need(checkpointer, behind),
        .pages_need = lacks_room
                          ? INFINITY
                          : pages_checkpoint_need(store_pages(checkpointer->services->store)),
        .has_failed = atomic_load(&checkpointer->has_failed),
        .has_new_snapshot = named_snapshots_await_checkpoint(checkpointer->services->store),
        .has_changes =
            behind > 0 || pages_have_changed(store_pages(checkpointer->services->store)),
        .is_asked = is_asked,
        .disk_is_low = disk_is_low(checkpointer->services->disk)};
}

static void
checkpoint_if_due(struct checkpointer *checkpointer, struct checkpoint_timer *timer)
{
    bool is_asked = checkpoint_waits_begin(&checkpointer->waits);
    struct checkpoint_plan plan =
        checkpoint_timer_look(timer, gather_facts(checkpointer, is_asked));
    if (plan.wants_turn && !jobs_checkpoint_has_turn(checkpointer->jobs) && plan.gives_way) {
        return;
    }
    if (plan.reason != REASON_NONE) {
        struct diag diag = {0}; /* it is logged, and storage latches what is damage */
        const struct checkpoint_manner manner = {.is_for_snapshot =
                                                     plan.reason == REASON_SNAPSHOT,
                                                 .rests = plan.rests,
                                                 .gives_way = plan.gives_way};
        struct job *job = jobs_start_checkpoint(checkpointer->jobs, manner);
        mutex_lock(&checkpointer->mu);
        enum status status =
            take_checkpoint(checkpointer, plan.reason == REASON_INTERVAL, &diag);
        mutex_unlock(&checkpointer->mu);
        jobs_finish_checkpoint(job, status == STATUS_OK ? NULL : &diag);
        checkpoint_waits_end(checkpointer, status, &diag);
        if (status == STATUS_CANCELLED) {
            checkpoint_timer_note_stop(
                timer, pages_checkpoint_need(store_pages(checkpointer->services->store)));
        } else {
            checkpoint_timer_note_end(timer, now_ms(checkpointer));
        }
    }
    turn_end_routine(checkpointer->jobs, ROUTINE_CHECKPOINT);
}

void
checkpointer_run(struct checkpointer *checkpointer)
{
    struct services *services = checkpointer->services;
    struct scheduler *scheduler = services->scheduler;
    struct checkpoint_timer timer = {.last_ms = now_ms(checkpointer)};
    uint64_t writes = 0;
    while (scheduler_sleep(scheduler, TASK_CHECKPOINT,
                           scheduler_sleep_by_writes(scheduler, &writes))) {
        mutex_lock(&checkpointer->mu);
        rewind_release_roots(services);
        mutex_unlock(&checkpointer->mu);
        named_snapshots_tidy(services->store);
        scheduler_run_steps(scheduler, TASK_CHECKPOINT);
        checkpoint_if_due(checkpointer, &timer);
    }
}
