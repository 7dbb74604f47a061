/* index_rebuild.c: a new tree for an index on this node, while the old one serves.
 *
 *   build:     a spare tree, bottom up, from the committed versions that a snapshot may see
 *   catch up:  it gets the entries of newer versions, also of running writers, from the pages
 *              that were changed meanwhile
 *   swap:      at an instant in which no changed page waits
 *
 * Nobody waits for any of it. A writer notes its page before it looks for the tree. If that was
 * before the swap, its entry is in the new tree already, whichever tree it then inserts into
 * and checks; later writers see that entry. If it was after the swap, it finds the new tree.
 * A reader that began in the old tree has all entries of its snapshot there. Vacuum is kept
 * out, because it would remove entries from the old tree only.
 * See: docs/adr/0066-indexes-beside-writers.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/version.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/directory.h"

#define POLL_US 1000

struct rebuild {
    struct store *store;
    struct generation *table, *index, *spare; /* pinned */
    struct heap heap;
    struct waiter *waiter;
    struct csn oldest;  /* versions that had ended by then need no entries */
    struct csn covered; /* the spare has the entries of all that was committed by then */
    struct buf pages;   /* struct page_no: of this round */
};

static enum status
pause_briefly(struct waiter *waiter, struct diag *diag)
{
    thread_sleep_us(POLL_US);
    return waiter_check(waiter) ? waiter_report_cancel(waiter, diag) : STATUS_OK;
}

/* ---- which versions ---- */

/* Newer versions may have been placed before the watch began. */
static bool
is_needed(void *arg, struct page_no no, const struct version *version)
{
    struct rebuild *r = arg;
    if (version_begins_after(r->store, version, r->covered)) {
        page_watch_note(r->heap.watch, no);
    }
    return version_outlives(r->store, version, r->oldest);
}

static bool
is_running(void *arg, struct page_no no, const struct version *version)
{
    struct rebuild *r = arg;
    UNUSED(no);
    return version_begins_after(r->store, version, (struct csn){UINT64_MAX});
}

static bool
is_newly_committed(void *arg, struct page_no no, const struct version *version)
{
    struct rebuild *r = arg;
    UNUSED(no);
    return version_begins_after(r->store, version, r->covered) &&
           version_outlives(r->store, version, r->oldest);
}

/* ---- steps ---- */

static struct index_build
build_of(struct rebuild *r)
{
    return (struct index_build){
        .heap = &r->heap, .index = r->spare, .waiter = r->waiter, .takes_arg = r};
}

/* Running writers come first, so that one which commits in between is not missed. */
static enum status
catch_up(struct rebuild *r, struct diag *diag)
{
    struct csn now = {atomic_load(&r->store->visible_csn)};
    struct index_joining joining = {.tree = btree_of(r->store, r->spare)};
    struct index_build running = build_of(r), committed = build_of(r);
    running.takes = is_running;
    running.skips_failing_keys = true;
    committed.takes = is_newly_committed;
    progress_begin(r->waiter, PHASE_CATCHING_UP, page_watch_take(r->heap.watch, &r->pages));
    enum status status =
        index_build_visit(&running, buf_slice(&r->pages), index_join, &joining, diag);
    if (status == STATUS_OK) {
        status =
            index_build_visit(&committed, buf_slice(&r->pages), index_join, &joining, diag);
    }
    warm_release(&joining.warm);
    r->covered = now;
    return status;
}

static void
swap(void *arg)
{
    struct rebuild *r = arg;
    objects_swap_trees(r->store, r->index, r->spare);
    if (atomic_exchange(&r->index->index_state, INDEX_COMPLETE) != INDEX_COMPLETE) {
        atomic_fetch_add(&r->store->index_changes, 1);
    }
}

static bool
try_swap(struct rebuild *r)
{
    gate_enter(r->store->pages);
    mutex_lock(&r->store->objects.mu);
    bool swapped = page_watch_if_quiet(r->heap.watch, swap, r);
    if (swapped) { /* a SET TABLESPACE during the build has placed the old tree only */
        body_place(r->store, r->index->body, r->index->body->tablespace);
    }
    mutex_unlock(&r->store->objects.mu);
    gate_leave(r->store->pages);
    return swapped;
}

/* SET TABLESPACE makes a new generation over the same tree, and older snapshots read that tree
 * through the generations before. */
static struct csn
first_use_of_tree(const struct rebuild *r)
{
    struct csn first = r->index->created_csn;
    mutex_lock(&r->store->objects.mu);
    for (const struct generation *g = r->index->older; g != NULL; g = g->older) {
        if (g->body == r->index->body && !g->created_aborted && g->created_by.v == 0) {
            first = g->created_csn;
        }
    }
    mutex_unlock(&r->store->objects.mu);
    return first;
}

static enum status
build_and_swap(struct rebuild *r, struct diag *diag)
{
    struct index_build build = build_of(r);
    build.takes = is_needed;
    r->oldest.v = MAX(store_horizon(r->store).v, first_use_of_tree(r).v);
    r->covered.v = atomic_load(&r->store->visible_csn);
    TRY(index_build_run(&build, diag));
    while (!try_swap(r)) {
        TRY(catch_up(r, diag));
    }
    txn_wake_everyone(r->store); /* index_wait_filled() */
    return objects_is_dropped(r->store, r->index) ? STATUS_NOT_FOUND : STATUS_OK;
}

static enum status
rebuild_without_vacuum(struct rebuild *r, struct diag *diag)
{
    while (!heap_memory_begin_vacuum(r->heap.memory)) {
        TRY(pause_briefly(r->waiter, diag));
    }
    r->spare = objects_make_spare(r->store, r->index);
    enum status status = build_and_swap(r, diag);
    generation_unpin(r->spare);
    heap_memory_end_vacuum(r->heap.memory);
    buf_deinit(&r->pages);
    return status;
}

/* Both in one look: a TRUNCATE replaces them together. */
static bool
pin_with_table(struct rebuild *r, struct object_id index)
{
    struct store *store = r->store;
    mutex_lock(&store->objects.mu);
    r->index = objects_find(store, NULL, (struct xid){0}, VIEW_WRITE, index);
    if (r->index != NULL && r->index->kind == OBJECT_INDEX) {
        r->table = objects_find(store, NULL, (struct xid){0}, VIEW_WRITE, r->index->table);
    }
    if (r->table != NULL) {
        generation_pin(r->index);
        generation_pin(r->table);
    }
    mutex_unlock(&store->objects.mu);
    return r->table != NULL;
}

enum status
store_rebuild_index(struct store *store, struct object_id index, struct waiter *waiter,
                    struct diag *diag)
{
    struct rebuild r = {.store = store, .waiter = waiter};
    TRY(store__check_growth(store, diag));
    if (!pin_with_table(&r, index)) {
        return STATUS_NOT_FOUND;
    }
    r.heap = heap_of(store, r.table);
    enum status status = page_watch_begin(r.heap.watch, waiter, diag);
    if (status == STATUS_OK) {
        status = rebuild_without_vacuum(&r, diag);
        page_watch_end(r.heap.watch);
    }
    generation_unpin(r.index);
    generation_unpin(r.table);
    return status;
}

struct listing {
    struct csn visible;
    struct buf *out;
};

static void
note_if_computed(void *arg, struct generation *g)
{
    const struct listing *listing = arg;
    if (g->kind != OBJECT_INDEX || g->index_def->program.size == 0 || g->created_aborted ||
        g->created_by.v != 0 || g->created_csn.v > listing->visible.v ||
        g->dropped_csn.v != 0 || object_is_temporary(g->id)) {
        return;
    }
    struct computed_index found = {g->id, g->table, g->created_csn, STALE_NOT};
    if (g->index_def->opened == NULL) {
        found.staleness = STALE_FOREIGN;
    } else if (generation_index_state(g) == INDEX_INVALID) {
        found.staleness = STALE_INVALID;
    } else if (index_is_outdated(g->index_def)) {
        found.staleness = STALE_OUTDATED;
    }
    buf_append(listing->out, &found, sizeof(found));
}

void
store_computed_indexes(struct store *store, struct buf *out)
{
    struct listing listing = {{atomic_load(&store->visible_csn)}, out};
    mutex_lock(&store->objects.mu);
    objects_foreach_computed(store, note_if_computed, &listing);
    mutex_unlock(&store->objects.mu);
}

struct program_search {
    struct slice part;
    struct buf *tables;
};

static void
note_if_holding(void *arg, struct generation *g)
{
    const struct program_search *search = arg;
    if (g->kind != OBJECT_INDEX || !g->index_def->unique || g->dropped_csn.v != 0) {
        return;
    }
    const struct slice program = g->index_def->program;
    if (program.size > 0 &&
        memmem(program.data, program.size, search->part.data, search->part.size) != NULL) {
        buf_append(search->tables, &g->table, sizeof(g->table));
    }
}

void
store_find_key_programs(struct store *store, struct slice part, struct buf *tables_out)
{
    struct program_search search = {part, tables_out};
    mutex_lock(&store->objects.mu);
    objects_foreach_computed(store, note_if_holding, &search);
    mutex_unlock(&store->objects.mu);
}

enum status
store_await_index(struct store *store, struct object_id index, struct waiter *waiter,
                  struct diag *diag)
{
    for (;;) {
        struct generation *found = objects_pin(store, index);
        if (found == NULL) {
            return STATUS_NOT_FOUND;
        }
        enum index_state state = generation_index_state(found);
        generation_unpin(found);
        if (state != INDEX_BUILDING) {
            return state == INDEX_COMPLETE
                       ? STATUS_OK
                       : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_INDEX_CORRUPTED,
                                   "index %u could not be built on this node", index.v);
        }
        if (volume_refuses_growth(store_volume(store))) { /* the fill may be put off for good */
            return diag_fail(
                diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                "has a disk that is nearly full, and builds the index as soon as it can");
        }
        TRY(pause_briefly(waiter, diag));
    }
}
