/* upkeep.c: the node's background threads. Checkpoints (with the catalogs of a new cluster),
 * vacuum and the filling of indexes may each take long, and have a thread each. A fourth one
 * watches the disk, silent members and free memory, which must not wait for any of those.
 * The duties of node/integrity/ and node/maintenance/ have threads here, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/fault.h"
#include "base/process.h"
#include "node/accounting/keeper.h"
#include "node/backup/sources.h"
#include "node/certificate.h"
#include "node/checkpoint_timer.h"
#include "node/crashed_statements.h"
#include "node/maintenance/jobs.h"
#include "node/maintenance/turns.h"
#include "node/node_internal.h"
#include "node/operate/operate.h"
#include "node/operate/upgrade.h"
#include "storage/page/pages_need.h"
#include "storage/snapshot/named_snapshot.h"
#include "storage/store_parts.h"
#include "storage/store_room.h"

#include <malloc.h>
#include <math.h>
#include <stdatomic.h>

#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define BUSY_TURN_NS (TURN_NS / 10)
#define BUSY_PAGES 1024        /* written during a turn */
#define AWAY_NS (10 * TURN_NS) /* between two tries to hand the primary's role over */
#define FREE_BYTES_MAX ((size_t)64 << 20)         /* kept for the next statements */
#define CHECKPOINT_ENTRIES_MAX ((uint64_t)200000) /* bounds replay when entries are small */

/* Do open transactions keep more log of others than makes a checkpoint due? Their own parts do
 * not count: a copy would take the same room, and slow every large load down. */
static bool
parts_keep_much_log(struct node *node)
{
    struct logged_parts parts = store_logged_parts(node->store);
    uint64_t bytes_max = parts.bytes_max + ((uint64_t)node->settings.wal_keep_mb << 20) / 2;
    return parts.oldest_index != 0 &&
           (cluster_log_bytes_after(node->cluster, parts.oldest_index) > bytes_max ||
            fault_fires(node->env.faults, FAULT_PARTS_COPIED));
}

/* One at a time. */
static enum status
take_checkpoint(struct node *node, bool is_timed, struct diag *diag)
{
    struct checkpoint_result result;
    ASSERT(mutex_held(&node->upkeep.checkpoint_mu));
    uint64_t log_bytes = atomic_load(&node->upkeep.log_bytes);
    atomic_fetch_add(is_timed ? &node->measurements.checkpoints_timed
                              : &node->measurements.checkpoints_requested,
                     1);
    jobs_note_checkpoint_begin(node);
    rewind_keep_root(node);
    enum status status = parts_keep_much_log(node)
                             ? store_checkpoint_with_parts(node->store, &result, diag)
                             : store_checkpoint(node->store, &result, diag);
    if (status == STATUS_CANCELLED) {
        jobs_note_checkpoint_end(node, false, NULL);
        log_info(&node->log, "storage",
                 "a checkpoint was stopped; the next one writes the rest");
        return status;
    }
    atomic_store(&node->upkeep.checkpoint_failed, status != STATUS_OK);
    const char *failure = status == STATUS_OK ? NULL
                          : diag == NULL      ? status_name(status)
                                              : diag->message;
    jobs_note_checkpoint_end(node, true, failure);
    if (status == STATUS_OK) {
        atomic_store(&node->upkeep.log_bytes_in_root, log_bytes);
        log_info(
            &node->log, "storage",
            "checkpoint at position %llu: %llu pages, %llu bytes, %.1f ms, gate closed %.3f ms",
            (unsigned long long)result.applied_index, (unsigned long long)result.page_count,
            (unsigned long long)result.bytes_written, (double)result.total_ns / 1e6,
            (double)result.gate_closed_ns / 1e6);
    } else {
        log_error(&node->log, "storage", "checkpoint did not succeed: %s", failure);
    }
    return status;
}

enum status
upkeep_checkpoint(struct node *node, struct diag *diag)
{
    mutex_lock(&node->upkeep.checkpoint_mu);
    enum status status = take_checkpoint(node, false, diag);
    mutex_unlock(&node->upkeep.checkpoint_mu);
    return status;
}

enum status
upkeep_pin_checkpoint(struct node *node, const char *name, struct pin_info *pin_out,
                      uint64_t *needs_out, struct diag *diag)
{
    mutex_lock(&node->upkeep.checkpoint_mu);
    enum status status = pages_pin(store_pages(node->store), name, false, pin_out, diag);
    *needs_out = store_checkpoint_needs(node->store);
    mutex_unlock(&node->upkeep.checkpoint_mu);
    return status;
}

void
upkeep_call(struct node *node, enum upkeep_duty duty)
{
    struct upkeep *upkeep = &node->upkeep;
    mutex_lock(&upkeep->mu);
    upkeep->workers[duty].called = true;
    cond_signal(&upkeep->workers[duty].changed);
    mutex_unlock(&upkeep->mu);
}

void
upkeep_want_bootstrap(struct node *node)
{
    atomic_store(&node->upkeep.bootstrap_wanted, true);
    upkeep_call(node, UPKEEP_CHECKPOINT);
}

static int64_t
now_ms(struct node *node)
{
    return clock_monotonic_ns(node->env.clock) / 1000000;
}

static double
log_need(struct node *node, uint64_t entry_count)
{
    uint64_t bytes =
        atomic_load(&node->upkeep.log_bytes) - atomic_load(&node->upkeep.log_bytes_in_root);
    uint64_t bytes_max = ((uint64_t)node->settings.wal_keep_mb << 20) / 2;
    double need =
        MAX((double)entry_count / CHECKPOINT_ENTRIES_MAX, (double)bytes / (double)bytes_max);
    return rewind_lacks_root(node) ? INFINITY : need;
}

static struct checkpoint_facts
gather_facts(struct node *node, bool is_asked)
{
    uint64_t behind = store_applied_index(node->store) - store_checkpoint_index(node->store);
    bool lacks_room = store_room_need(node->store) >= 1;
    return (struct checkpoint_facts){
        .now_ms = now_ms(node),
        .interval_ms = node->settings.wal_checkpoint_interval_ms,
        .turn_timeout_ms = turn_timeout_ns(node) / 1000000,
        .log_need = log_need(node, behind),
        .pages_need = lacks_room ? INFINITY : pages_checkpoint_need(store_pages(node->store)),
        .has_failed = atomic_load(&node->upkeep.checkpoint_failed),
        .has_new_snapshot = named_snapshots_await_checkpoint(node->store),
        .has_changes = behind > 0 || pages_have_changed(store_pages(node->store)),
        .is_asked = is_asked,
        .disk_is_low = node->disk_is_low};
}

static void
checkpoint_if_due(struct node *node, struct checkpoint_timer *timer)
{
    struct upkeep *upkeep = &node->upkeep;
    bool is_asked = checkpoint_waits_begin(&upkeep->checkpoint_waits);
    struct checkpoint_plan plan = checkpoint_timer_look(timer, gather_facts(node, is_asked));
    if (plan.wants_turn && !jobs_checkpoint_has_turn(node) && plan.gives_way) {
        return;
    }
    if (plan.reason != REASON_NONE) {
        struct diag diag = {0}; /* it is logged, and storage latches what is damage */
        const struct checkpoint_manner manner = {.is_for_snapshot =
                                                     plan.reason == REASON_SNAPSHOT,
                                                 .is_asked = plan.reason == REASON_ASKED,
                                                 .gives_way = plan.gives_way};
        struct job *job = jobs_start_checkpoint(node, manner);
        mutex_lock(&upkeep->checkpoint_mu);
        enum status status = take_checkpoint(node, plan.reason == REASON_INTERVAL, &diag);
        mutex_unlock(&upkeep->checkpoint_mu);
        jobs_finish_checkpoint(job, status == STATUS_OK ? NULL : &diag);
        checkpoint_waits_end(node, status, &diag);
        if (status == STATUS_CANCELLED) {
            checkpoint_timer_note_stop(timer, pages_checkpoint_need(store_pages(node->store)));
        } else {
            checkpoint_timer_note_end(timer, now_ms(node));
        }
    }
    turn_end_routine(node, ROUTINE_CHECKPOINT);
}

static bool
bootstrap(struct node *node, struct waiter *waiter)
{
    struct diag diag = {0};
    if (!node_is_primary(node)) {
        return true; /* the new primary does it */
    }
    enum status status =
        sql_engine_ready(node->engine) ? STATUS_OK : upgrade_found(node, waiter, &diag);
    if (status == STATUS_OK) {
        status = sql_engine_bootstrap(node->engine, waiter, &diag);
    }
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&node->log, "sql", "writing the catalogs will be tried again: %s",
                    diag.message);
    }
    return status == STATUS_OK;
}

bool
upkeep_next_turn(struct node *node, enum upkeep_duty duty, int64_t wait_ns)
{
    struct upkeep *upkeep = &node->upkeep;
    struct upkeep_worker *worker = &upkeep->workers[duty];
    mutex_lock(&upkeep->mu);
    if (!upkeep->stopping && !worker->called) {
        UNUSED(cond_wait_until(&worker->changed, &upkeep->mu,
                               clock_monotonic_ns(node->env.clock) + wait_ns));
    }
    worker->called = false;
    bool goes_on = !upkeep->stopping;
    mutex_unlock(&upkeep->mu);
    return goes_on;
}

/* Evicted pages lie on disk twice until a checkpoint, and old versions until a vacuum. Writers
 * can add hundreds of megabytes of both in a second, so turns are short while many pages are
 * written. *writes_io is the count at the last call. */
static int64_t
turn_by_writes(struct node *node, uint64_t *writes_io)
{
    struct pages_stats stats;
    pages_stats(store_pages(node->store), &stats);
    bool is_busy = stats.writes - *writes_io >= BUSY_PAGES;
    *writes_io = stats.writes;
    return is_busy ? BUSY_TURN_NS : TURN_NS;
}

struct kept_memory {
    uint64_t resident_bytes; /* after the last trim, less what clients have freed since */
    uint64_t client_bytes;   /* that clients held at the last look */
};

/* What a large statement has freed stays with malloc, which would keep it for ever. Here it
 * goes back to the system: no client waits for this thread. Going through the heap each second
 * would hold up those who allocate, so it waits until much more is resident than was kept. */
static void
give_memory_back(struct node *node, struct kept_memory *kept)
{
    uint64_t resident = process_resident_bytes(),
             clients = atomic_load(&node->client_memory.used_bytes);
    uint64_t freed = kept->client_bytes - MIN(clients, kept->client_bytes);
    kept->client_bytes = clients;
    kept->resident_bytes -= MIN(freed, kept->resident_bytes);
    if (resident > kept->resident_bytes + FREE_BYTES_MAX &&
        mallinfo2().fordblks > FREE_BYTES_MAX) {
        UNUSED(malloc_trim(0));
        kept->resident_bytes = process_resident_bytes();
    }
    kept->resident_bytes = MIN(kept->resident_bytes, resident);
}

/* The others may have the disk that this node lacks: growth is refused only if nobody has. */
static void
leave_failing_disk(struct node *node)
{
    int64_t now_ns = clock_monotonic_ns(node->env.clock);
    bool fails = node->disk_is_low || atomic_load(&node->upkeep.checkpoint_failed);
    cluster_note_trouble(node->cluster, TROUBLE_DISK, fails);
    if (fails && node_is_primary(node) && now_ns - node->away_ns > AWAY_NS) {
        switchover_away(node, node->disk_is_low ? "its disk is nearly full"
                                                : "it cannot write a checkpoint");
        node->away_ns = clock_monotonic_ns(node->env.clock);
    }
}

void
upkeep_want_watch(struct node *node)
{
    upkeep_call(node, UPKEEP_WATCH);
}

static void
watch_run(void *arg)
{
    struct node *node = arg;
    struct silent_members silent = {0};
    struct kept_memory kept = {0};
    uint64_t listed_index = 0;
    while (upkeep_next_turn(node, UPKEEP_WATCH, disk_look(node))) {
        upkeep_call(node, UPKEEP_CHECKPOINT); /* more often when room is short */
        overrides_serve(node);
        jobs_watch(node);
        crashed_statements_watch(node);
        leave_failing_disk(node);
        operate_watch(node, &listed_index);
        relayed_look(node, &silent);
        give_memory_back(node, &kept);
        certificate_watch(node);
        log_files_rotate(node);
    }
    store_set_room(node->store, UINT64_MAX); /* apply outlives the thread of the checkpoints */
}

static void
checkpoint_run(void *arg)
{
    struct node *node = arg;
    struct upkeep *upkeep = &node->upkeep;
    struct checkpoint_timer timer = {.last_ms = now_ms(node)};
    uint64_t writes = 0;
    while (upkeep_next_turn(node, UPKEEP_CHECKPOINT, turn_by_writes(node, &writes))) {
        rewind_release_roots(node);
        backup_sources_expire(node);
        named_snapshots_tidy(node->store);
        if (atomic_exchange(&upkeep->bootstrap_wanted, false) &&
            !bootstrap(node, &upkeep->workers[UPKEEP_CHECKPOINT].waiter)) {
            atomic_store(&upkeep->bootstrap_wanted, true); /* at the next turn */
        }
        checkpoint_if_due(node, &timer);
    }
}

static void
vacuum_run(void *arg)
{
    struct node *node = arg;
    uint64_t writes = 0;
    do {
        store_free_dropped(node->store);
        jobs_vacuum_where_due(node, &node->upkeep.workers[UPKEEP_VACUUM].waiter);
    } while (upkeep_next_turn(node, UPKEEP_VACUUM, turn_by_writes(node, &writes)));
}

void
upkeep_want_fill(struct node *node)
{
    upkeep_call(node, UPKEEP_FILL);
}

/* Returns how long the duty may sleep. */
static int64_t
fill_in_turn(struct node *node, struct turn *turn)
{
    struct diag diag = {0};
    enum status status = STATUS_OK;
    uint64_t position = store_applied_index(node->store);
    if (store_fill_wanted(node->store)) {
        if (!turn_try(turn)) {
            return TURN_POLL_NS;
        }
        status =
            store_fill_indexes(node->store, &node->upkeep.workers[UPKEEP_FILL].waiter, &diag);
    }
    turn_end(turn, position, status == STATUS_OK ? NULL : &diag);
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&node->log, "storage", "building an index is put off: %s", diag.message);
    }
    return status == STATUS_OK && store_fill_wanted(node->store) ? 0 : TURN_NS;
}

static void
fill_run(void *arg)
{
    struct turn turn = {.node = arg, .kind = TURN_FILL};
    for (int64_t sleep_ns = 0; upkeep_next_turn(turn.node, UPKEEP_FILL, sleep_ns);) {
        sleep_ns = fill_in_turn(turn.node, &turn);
    }
    turn_end(&turn, 0, NULL);
}

void
upkeep_stop(struct node *node)
{
    struct upkeep *upkeep = &node->upkeep;
    mutex_lock(&upkeep->mu);
    upkeep->stopping = true;
    mutex_unlock(&upkeep->mu);
    for (unsigned i = 0; i < UPKEEP_DUTIES; i++) {
        waiter_cancel(&upkeep->workers[i].waiter);
        upkeep_call(node, (enum upkeep_duty)i);
    }
    for (unsigned i = 0; i < UPKEEP_DUTIES; i++) {
        if (upkeep->workers[i].started) {
            thread_join(&upkeep->workers[i].thread);
        }
        waiter_deinit(&upkeep->workers[i].waiter);
    }
}

/* A node under repair runs the repair and the watch, and may give rows first. Any other node
 * runs all but the repair. */
static bool
is_wanted(const struct node *node, enum upkeep_duty duty)
{
    const struct repair_note *note = &node->integrity.note;
    return duty == UPKEEP_WATCH || (duty == UPKEEP_REPAIR) == note->pending ||
           (duty == UPKEEP_ROWS && note->gives_first);
}

enum status
upkeep_start(struct node *node, struct diag *diag)
{
    static const struct {
        const char *name;
        void (*run)(void *);
    } duties[] = {[UPKEEP_WATCH] = {"upkeep", watch_run},
                  [UPKEEP_CHECKPOINT] = {"checkpoint", checkpoint_run},
                  [UPKEEP_VACUUM] = {"vacuum", vacuum_run},
                  [UPKEEP_FILL] = {"index fill", fill_run},
                  [UPKEEP_SAMPLES] = {"samples", samples_run},
                  [UPKEEP_JOBS] = {"job runner", jobs_run},
                  [UPKEEP_TABLESPACES] = {"tablespaces", tablespaces_run},
                  [UPKEEP_LOCATIONS] = {"locations", tablespaces_check_run},
                  [UPKEEP_SCRUB] = {"scrub", scrub_run},
                  [UPKEEP_HASHES] = {"hash watch", hash_watch_run},
                  [UPKEEP_SWITCHOVER] = {"switchover", switchover_serve_run},
                  [UPKEEP_ROWS] = {"rows out", rows_serve_run},
                  [UPKEEP_COUNTS] = {"counts", keeper_run},
                  [UPKEEP_COUNTS_OUT] = {"counts out", keeper_answer_run},
                  [UPKEEP_REPAIR] = {"repair", repair_run}};
    struct upkeep *upkeep = &node->upkeep;
    mutex_init(&upkeep->mu, LOCK_RANK_LEAF);
    mutex_init(&upkeep->checkpoint_mu, LOCK_RANK_CONTROL);
    checkpoint_waits_init(&upkeep->checkpoint_waits);
    for (unsigned i = 0; i < UPKEEP_DUTIES; i++) {
        cond_init(&upkeep->workers[i].changed);
        waiter_init(&upkeep->workers[i].waiter);
    }
    for (unsigned i = 0; i < UPKEEP_DUTIES; i++) {
        if (!is_wanted(node, (enum upkeep_duty)i)) {
            continue;
        }
        enum status status = thread_start(&upkeep->workers[i].thread, THREAD_BACKGROUND,
                                          duties[i].name, duties[i].run, node, diag);
        if (status != STATUS_OK) {
            upkeep_stop(node);
            return status;
        }
        upkeep->workers[i].started = true;
    }
    return STATUS_OK;
}
