/* index_fill.c: indexes that the log created on a large table are filled here, beside apply and
 * beside sessions, so that neither waits for them.
 *
 *   apply: CREATE INDEX --> INDEX_BUILDING, empty; writers keep it up from here on
 *   fill:  waits for the table's vacuum and takes its turn --> reads the heap page by page -->
 *          inserts what is missing, sorted --> INDEX_COMPLETE, plans may use it
 *
 * Why nothing is missing then. A version that a snapshot may see through the index was
 * committed before the scan began: then its page has it when it is read, for vacuum is kept
 * out, or has a successor of the same keys, for place_prune() takes no other. Or it was
 * committed later: then its writer knew the index and inserted the entry, or the version before
 * it had the same key, and so on back to one of the former. Where both insert an entry
 * btree_insert() keeps one.
 *
 * Progress is this node's own: a checkpoint notes only that the index is being built, and after
 * a restart the scan starts over on the tree as it was. No hash and no entry depends on it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "base/log.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/version.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"

#include <inttypes.h>

#define TURN_POLL_US 1000

/* ---- the sessions' side ---- */

enum status
index_wait_filled(struct txn *txn, const struct generation *index, struct diag *diag)
{
    int64_t deadline_ns = txn_deadline(txn);
    ASSERT(!gate_held(txn_store(txn)->pages));
    for (;;) {
        waiter_arm(txn_waiter(txn)); /* before the look: the end of the build wakes everyone */
        if (generation_index_state(index) != INDEX_BUILDING) {
            return STATUS_OK;
        }
        TRY(txn_check(txn, diag));
        TRY(txn_woken(txn, waiter_wait(txn_waiter(txn), deadline_ns), diag));
    }
}

bool
store_fill_wanted(struct store *store)
{
    return atomic_load_explicit(&store->builds_wanted, memory_order_relaxed);
}

uint64_t
store_index_changes(struct store *store)
{
    return atomic_load_explicit(&store->index_changes, memory_order_acquire);
}

/* ---- the worker's side ---- */

struct task {
    struct generation *index, *table; /* pinned */
};

static void
match(void *arg, struct generation *g)
{
    struct task *task = arg;
    bool wanted = generation_index_state(g) == INDEX_BUILDING && !g->created_aborted &&
                  g->created_by.v == 0 && g->dropped_csn.v == 0;
    if (wanted && task->index == NULL) {
        task->index = g;
    }
}

bool
store_has_unfilled_index(struct store *store)
{
    struct task task = {0};
    mutex_lock(&store->objects.mu);
    objects_foreach(store, match, &task);
    mutex_unlock(&store->objects.mu);
    return task.index != NULL;
}

/* Both in one look: a TRUNCATE replaces them together. */
static bool
next_task(struct store *store, struct task *task)
{
    *task = (struct task){0};
    mutex_lock(&store->objects.mu);
    objects_foreach(store, match, task);
    if (task->index != NULL) {
        task->table =
            objects_find(store, NULL, (struct xid){0}, VIEW_WRITE, task->index->table);
    }
    bool found = task->table != NULL;
    if (found) {
        generation_pin(task->index);
        generation_pin(task->table);
    }
    mutex_unlock(&store->objects.mu);
    return found;
}

static enum status
take_turn(const struct heap *heap, struct waiter *waiter, struct diag *diag)
{
    while (!heap_memory_begin_fill(heap->memory)) {
        if (waiter_check(waiter)) {
            heap_memory_end_fill(heap->memory, false);
            return waiter_report_cancel(waiter, diag);
        }
        thread_sleep_us(TURN_POLL_US);
    }
    return STATUS_OK;
}

static enum status
fill(struct store *store, const struct task *task, struct waiter *waiter, struct diag *diag)
{
    struct heap heap = heap_of(store, task->table);
    struct index_build build = {
        .heap = &heap, .index = task->index, .beside_writers = true, .waiter = waiter};
    struct diag local;
    diag_clear(&local);
    progress_enter_table(waiter, task->table->id.v);
    TRY(take_turn(&heap, waiter, diag));
    enum status status = index_build_run(&build, &local);
    heap_memory_end_fill(heap.memory, true);
    if (status == STATUS_NOT_FOUND) {
        return STATUS_OK; /* dropped: it is no task any more */
    }
    if (status == STATUS_CANCELLED) {
        return waiter_report_cancel(waiter, diag);
    }
    if (status == STATUS_OK) {
        atomic_store(&task->index->index_state, INDEX_COMPLETE);
        atomic_fetch_add(&store->index_changes, 1);
        if (store->env->log != NULL) {
            log_info(store->env->log, "storage",
                     "index %" PRIu32 " of table %" PRIu32 " is built", task->index->id.v,
                     task->table->id.v);
        }
    }
    return index_settle(store, task->index, status, &local, diag);
}

enum status
store_fill_indexes(struct store *store, struct waiter *waiter, struct diag *diag)
{
    struct task task;
    enum status status = STATUS_OK;
    atomic_store(&store->builds_wanted, false);
    while (status == STATUS_OK && next_task(store, &task)) {
        status = fill(store, &task, waiter, diag);
        generation_unpin(task.index);
        generation_unpin(task.table);
        txn_wake_everyone(store); /* index_wait_filled() */
    }
    if (status != STATUS_OK) {
        atomic_store(&store->builds_wanted, true);
    }
    return status;
}
