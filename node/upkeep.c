/* upkeep.c: the node's background threads: one for checkpoints by time and by log written, for
 * the catalogs of a new cluster, and for memory that is free; one for vacuum of the tables that
 * ask for it, and one that fills indexes which the log created, both of which may take long.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/node_internal.h"

#include <malloc.h>
#include <stdatomic.h>
#include <stdio.h>
#include <unistd.h>

#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define AWAY_NS (10 * TURN_NS) /* between two tries to hand the primary's role over */
#define VACUUM_TABLES_MAX 16
#define FREE_BYTES_MAX ((size_t)64 << 20)         /* kept for the next statements */
#define CHECKPOINT_ENTRIES_MAX ((uint64_t)200000) /* bounds replay when entries are small */

/* One at a time. */
static enum status
take_checkpoint(struct node *node, struct diag *diag)
{
    struct checkpoint_result result;
    ASSERT(mutex_held(&node->upkeep.checkpoint_mu));
    uint64_t log_bytes = atomic_load(&node->upkeep.log_bytes);
    enum status status = store_checkpoint(node->store, &result, diag);
    if (status == STATUS_OK) {
        atomic_store(&node->upkeep.log_bytes_in_root, log_bytes);
        log_info(
            &node->log, "storage",
            "checkpoint at position %llu: %llu pages, %llu bytes, %.1f ms, gate closed %.3f ms",
            (unsigned long long)result.applied_index, (unsigned long long)result.page_count,
            (unsigned long long)result.bytes_written, (double)result.total_ns / 1e6,
            (double)result.gate_closed_ns / 1e6);
    } else {
        log_error(&node->log, "storage", "checkpoint did not succeed: %s",
                  diag == NULL ? status_name(status) : diag->message);
    }
    return status;
}

enum status
upkeep_checkpoint(struct node *node, struct diag *diag)
{
    mutex_lock(&node->upkeep.checkpoint_mu);
    enum status status = take_checkpoint(node, diag);
    mutex_unlock(&node->upkeep.checkpoint_mu);
    return status;
}

enum status
upkeep_pin_checkpoint(struct node *node, const char *name, struct pin_info *pin_out,
                      uint64_t *needs_out, struct diag *diag)
{
    mutex_lock(&node->upkeep.checkpoint_mu);
    enum status status = take_checkpoint(node, diag);
    if (status == STATUS_OK) {
        status = pages_pin(store_pages(node->store), name, false, pin_out, diag);
    }
    *needs_out = store_checkpoint_needs(node->store);
    mutex_unlock(&node->upkeep.checkpoint_mu);
    return status;
}

void
upkeep_want_bootstrap(struct node *node)
{
    mutex_lock(&node->upkeep.mu);
    node->upkeep.bootstrap_wanted = true;
    cond_signal(&node->upkeep.changed);
    mutex_unlock(&node->upkeep.mu);
}

static bool
checkpoint_is_due(struct node *node, int64_t last_ns)
{
    uint64_t behind = store_applied_index(node->store) - store_checkpoint_index(node->store);
    int64_t age_ms = (clock_monotonic_ns(node->env.clock) - last_ns) / 1000000;
    uint64_t bytes =
        atomic_load(&node->upkeep.log_bytes) - atomic_load(&node->upkeep.log_bytes_in_root);
    uint64_t bytes_max = ((uint64_t)node->settings.wal_keep_mb << 20) / 2;
    return (behind > 0 && age_ms >= node->settings.wal_checkpoint_interval_ms) ||
           behind > CHECKPOINT_ENTRIES_MAX || bytes > bytes_max ||
           pages_want_checkpoint(store_pages(node->store));
}

/* Busy tables ask for a vacuum each second: only one that took its time is worth a line. */
static void
log_vacuum(struct node *node, struct object_id table, const struct vacuum_result *result,
           int64_t ns)
{
    if (ns < TURN_NS) {
        return;
    }
    log_info(&node->log, "storage",
             "vacuum of object %u: %llu pages read, %llu versions and %llu index entries "
             "removed, %.1f s",
             table.v, (unsigned long long)result->pages_scanned,
             (unsigned long long)result->versions_removed,
             (unsigned long long)result->index_entries_removed, (double)ns / 1e9);
}

static void
vacuum_where_due(struct node *node, struct waiter *waiter)
{
    struct object_id tables[VACUUM_TABLES_MAX];
    unsigned count = store_vacuum_candidates(node->store, tables, VACUUM_TABLES_MAX);
    for (unsigned i = 0; i < count; i++) {
        struct vacuum_result result;
        struct diag diag = {0};
        int64_t begun_ns = clock_monotonic_ns(node->env.clock);
        enum status status = store_vacuum(node->store, tables[i], waiter, &result, &diag);
        if (status == STATUS_OK) {
            log_vacuum(node, tables[i], &result,
                       clock_monotonic_ns(node->env.clock) - begun_ns);
        } else if (status != STATUS_CANCELLED && status != STATUS_NOT_FOUND) {
            log_warning(&node->log, "storage", "vacuum of object %u put off: %s", tables[i].v,
                        diag.message);
        }
    }
}

static bool
bootstrap(struct node *node, struct waiter *waiter)
{
    struct diag diag = {0};
    if (!node_is_primary(node)) {
        return true; /* the new primary does it */
    }
    enum status status = sql_engine_bootstrap(node->engine, waiter, &diag);
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&node->log, "sql", "writing the catalogs will be tried again: %s",
                    diag.message);
    }
    return status == STATUS_OK;
}

struct turn {
    bool stop, bootstrap;
};

static struct turn
next_turn(struct upkeep *upkeep, struct clock *clock, int64_t wait_ns)
{
    mutex_lock(&upkeep->mu);
    if (!upkeep->stopping && !upkeep->bootstrap_wanted) {
        UNUSED(cond_wait_until(&upkeep->changed, &upkeep->mu,
                               clock_monotonic_ns(clock) + wait_ns));
    }
    struct turn turn = {.stop = upkeep->stopping, .bootstrap = upkeep->bootstrap_wanted};
    upkeep->bootstrap_wanted = false;
    mutex_unlock(&upkeep->mu);
    return turn;
}

/* 0: unknown. */
static uint64_t
resident_bytes(void)
{
    unsigned long long pages = 0;
    FILE *file = fopen("/proc/self/statm", "re");
    if (file != NULL) {
        if (fscanf(file, "%*u %llu", &pages) != 1) {
            pages = 0;
        }
        fclose(file);
    }
    return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

/* What a large statement has freed stays with malloc, which would keep it for ever. Here it
 * goes back to the system: no client waits for this thread. *kept_io is what stayed resident
 * the last time; going through it again each second would hold up those who allocate. */
static void
give_memory_back(uint64_t *kept_io)
{
    uint64_t resident = resident_bytes();
    if (resident > *kept_io + FREE_BYTES_MAX && mallinfo2().fordblks > FREE_BYTES_MAX) {
        UNUSED(malloc_trim(0));
        *kept_io = resident_bytes();
    }
    *kept_io = MIN(*kept_io, resident);
}

/* The others may have the room that this node lacks: growth is refused only where nobody has.
 * */
static void
leave_where_full(struct node *node)
{
    int64_t now_ns = clock_monotonic_ns(node->env.clock);
    if (node->disk_is_low && node_is_primary(node) && now_ns - node->away_ns > AWAY_NS) {
        switchover_away(node, "its disk is nearly full");
        node->away_ns = clock_monotonic_ns(node->env.clock);
    }
}

static void
upkeep_run(void *arg)
{
    struct node *node = arg;
    struct waiter waiter;
    waiter_init(&waiter);
    int64_t last_ns = clock_monotonic_ns(node->env.clock);
    struct silent_members silent = {0};
    uint64_t kept = 0;
    for (;;) {
        int64_t wait_ns = MIN(TURN_NS, disk_look(node));
        leave_where_full(node);
        struct turn turn = next_turn(&node->upkeep, node->env.clock, wait_ns);
        if (turn.stop) {
            break;
        }
        relayed_look(node, &silent);
        if (turn.bootstrap && !bootstrap(node, &waiter)) {
            upkeep_want_bootstrap(node);
        }
        if (checkpoint_is_due(node, last_ns)) {
            struct diag diag = {0};
            STATUS_IGNORED(
                upkeep_checkpoint(node, &diag)); /* logged; storage latches what is damage */
            last_ns = clock_monotonic_ns(node->env.clock);
        }
        give_memory_back(&kept);
    }
    waiter_deinit(&waiter);
}

static void
vacuum_run(void *arg)
{
    struct node *node = arg;
    struct upkeep *upkeep = &node->upkeep;
    for (bool stop = false; !stop;) {
        store_free_dropped(node->store);
        vacuum_where_due(node, &upkeep->vacuum_waiter);
        mutex_lock(&upkeep->mu);
        if (!upkeep->stopping) {
            UNUSED(cond_wait_until(&upkeep->vacuum_changed, &upkeep->mu,
                                   clock_monotonic_ns(node->env.clock) + TURN_NS));
        }
        stop = upkeep->stopping;
        mutex_unlock(&upkeep->mu);
    }
}

void
upkeep_want_fill(struct node *node)
{
    mutex_lock(&node->upkeep.mu);
    cond_signal(&node->upkeep.fill_changed);
    mutex_unlock(&node->upkeep.mu);
}

static void
fill_run(void *arg)
{
    struct node *node = arg;
    struct upkeep *upkeep = &node->upkeep;
    for (bool stop = false; !stop;) {
        struct diag diag = {0};
        enum status status = STATUS_OK;
        if (store_fill_wanted(node->store)) {
            status = store_fill_indexes(node->store, &upkeep->fill_waiter, &diag);
        }
        if (status != STATUS_OK && status != STATUS_CANCELLED) {
            log_warning(&node->log, "storage", "building an index is put off: %s",
                        diag.message);
        }
        mutex_lock(&upkeep->mu);
        if (!upkeep->stopping && (status != STATUS_OK || !store_fill_wanted(node->store))) {
            UNUSED(cond_wait_until(&upkeep->fill_changed, &upkeep->mu,
                                   clock_monotonic_ns(node->env.clock) + TURN_NS));
        }
        stop = upkeep->stopping;
        mutex_unlock(&upkeep->mu);
    }
}

static void
stop_thread(struct upkeep *upkeep, struct thread *thread)
{
    mutex_lock(&upkeep->mu);
    upkeep->stopping = true;
    cond_signal(&upkeep->changed);
    cond_signal(&upkeep->vacuum_changed);
    cond_signal(&upkeep->fill_changed);
    mutex_unlock(&upkeep->mu);
    thread_join(thread);
}

enum status
upkeep_start(struct node *node, struct diag *diag)
{
    struct upkeep *upkeep = &node->upkeep;
    const struct {
        struct thread *thread;
        const char *name;
        void (*run)(void *);
    } threads[] = {{&upkeep->thread, "upkeep", upkeep_run},
                   {&upkeep->vacuum_thread, "vacuum", vacuum_run},
                   {&upkeep->fill_thread, "index fill", fill_run}};
    mutex_init(&upkeep->mu, LOCK_RANK_LEAF);
    mutex_init(&upkeep->checkpoint_mu, LOCK_RANK_CONTROL);
    cond_init(&upkeep->changed);
    cond_init(&upkeep->vacuum_changed);
    cond_init(&upkeep->fill_changed);
    waiter_init(&upkeep->vacuum_waiter);
    waiter_init(&upkeep->fill_waiter);
    enum status status = STATUS_OK;
    unsigned count = 0;
    while (status == STATUS_OK && count < ARRAY_SIZE(threads)) {
        status = thread_start(threads[count].thread, THREAD_BACKGROUND, threads[count].name,
                              threads[count].run, node, diag);
        count += status == STATUS_OK;
    }
    while (status != STATUS_OK && count > 0) {
        stop_thread(upkeep, threads[--count].thread);
    }
    return status;
}

void
upkeep_stop(struct node *node)
{
    struct upkeep *upkeep = &node->upkeep;
    waiter_cancel(&upkeep->vacuum_waiter);
    waiter_cancel(&upkeep->fill_waiter);
    stop_thread(upkeep, &upkeep->thread);
    stop_thread(upkeep, &upkeep->vacuum_thread);
    stop_thread(upkeep, &upkeep->fill_thread);
    waiter_deinit(&upkeep->vacuum_waiter);
    waiter_deinit(&upkeep->fill_waiter);
}
