/* vacuum.c: takes away what no snapshot can see (rule 8, docs/rules.md).
 *
 *   first look at a page:  note the index entries of its dead versions, unlink these
 *          .. more pages, until many entries are noted ..
 *   index by index:        remove the entries, in the order of the keys
 *   second look:           free the lines of the dead versions, stamp, compact
 *
 * A page without such entries needs one look. Pages that were not changed since the last vacuum
 * was here, and had nothing left to do then, need none.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/buffer/changed_pages.h"
#include "storage/heap/free_space.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/txn/xids.h"
#include "storage/vacuum/vacuum_internal.h"

#include <stdlib.h>

#define HORIZON_PAGES 256u /* pages after which a newer horizon is taken */

/* ---- a page ---- */
/* Notes the dead; answers whether something can be stamped. */
static bool
look_at_page(struct vacuum *vacuum)
{
    const uint8_t *data = page_data(vacuum->page);
    bool stampable = false;
    struct version version;
    vacuum->dead_count = 0;
    page_latch_shared(vacuum->page);
    for (unsigned line = 0; line < heap_page_line_count(data); line++) {
        if (!heap_page_read(data, vacuum->heap.page_size, line, &version)) {
            continue;
        }
        if (vacuum__may_go(vacuum, &version)) {
            vacuum->dead[vacuum->dead_count++] =
                (struct dead){.line = line, .version = version};
        } else {
            stampable = place_stamp(&vacuum->heap, &version, vacuum->horizon) || stampable;
        }
    }
    page_unlatch(vacuum->page);
    return stampable;
}

/* Does the line still hold the version that was found dead? Under the page's latch. */
static bool
holds_still(const struct vacuum *vacuum, const struct dead *dead, struct version *now_out)
{
    return heap_page_read(page_data(vacuum->page), vacuum->heap.page_size, dead->line,
                          now_out) &&
           now_out->row.v == dead->version.row.v &&
           now_out->tuple.data == dead->version.tuple.data;
}

/* It has no index entries any more, and is in no chain but as an undone head. Under the latches
 * of both pages. */
static void
free_version(struct vacuum *vacuum, const struct dead *dead, struct page *map_page)
{
    struct version now;
    struct row_id row = dead->version.row;
    struct version_at at = {.page = page_number(vacuum->page), .line = (uint16_t)dead->line};
    if (!holds_still(vacuum, dead, &now)) { /* a writer swung the line meanwhile */
        return;
    }
    if (version_undone(vacuum->store, &dead->version) &&
        version_at_equal(row_map_get(&vacuum->heap, map_page, row), at)) {
        page_dirty(map_page);
        row_map_put(&vacuum->heap, map_page, row, now.prev);
    }
    page_dirty(vacuum->page);
    heap_page_free(page_data(vacuum->page), dead->line);
    vacuum->result->versions_removed++;
    atomic_fetch_sub_explicit(&vacuum->heap.body->dead_rows, 1, memory_order_relaxed);
}

/* Frees the dead version *no_io, and the next ones with the same page of the row map. */
static enum status
free_versions(struct vacuum *vacuum, unsigned *no_io, struct diag *diag)
{
    const struct dead *dead = vacuum->dead;
    struct page *map_page = NULL;
    TRY(row_map_pin(&vacuum->heap, dead[*no_io].version.row, &vacuum->warm, &map_page, diag));
    gate_enter(vacuum->heap.pages);
    page_latch_exclusive(map_page);
    page_latch_exclusive(vacuum->page);
    do {
        free_version(vacuum, &dead[(*no_io)++], map_page);
    } while (*no_io < vacuum->dead_count &&
             row_map_covers(&vacuum->heap, map_page, dead[*no_io].version.row));
    page_unlatch(vacuum->page);
    page_unlatch(map_page);
    gate_leave(vacuum->heap.pages);
    page_unpin(map_page);
    return STATUS_OK;
}

static enum status
tidy_page(struct vacuum *vacuum, struct diag *diag)
{
    struct page *page = vacuum->page;
    uint8_t *data = page_data(page);
    uint32_t page_size = vacuum->heap.page_size;
    warm_release(&vacuum->warm); /* it may hold this page */
    TRY(free_space_reach(&vacuum->heap, page_number(page), &vacuum->warm, diag));
    gate_enter(vacuum->heap.pages);
    page_latch_exclusive(page);
    page_dirty(page);
    place_prune(&vacuum->heap, page, vacuum->horizon);
    if (heap_page_room_compacted(data, page_size) > heap_page_room(data, page_size) &&
        page_only_mine(page)) {
        heap_page_compact(data, page_size);
    }
    free_space_note(&vacuum->heap, page_number(page),
                    heap_page_room_compacted(data, page_size));
    page_unlatch(page);
    gate_leave(vacuum->heap.pages);
    return STATUS_OK;
}

/* Finds the running transaction that has ended most versions, by Boyer and Moore's vote. */
static void
vote_for_writer(struct vacuum *vacuum, struct xid writer)
{
    struct csn csn;
    if (xid_state(vacuum->store, writer, &csn) == XID_RUNNING) {
        vacuum->open_xid = vacuum->open_left == 0 ? writer.v : vacuum->open_xid;
        vacuum->open_left += vacuum->open_xid == writer.v ? 1 : -1;
    }
}

/* What ended before the vacuum began writes nothing any more: so this stays true of the page,
 * but for xids that were running then, and those count from the start. */
static void
note_what_is_left(struct vacuum *vacuum, uint64_t epoch)
{
    const uint8_t *data = page_data(vacuum->page);
    struct version version;
    bool settled = true;
    page_latch_shared(vacuum->page);
    for (unsigned line = 0; line < heap_page_line_count(data); line++) {
        if (!heap_page_read(data, vacuum->heap.page_size, line, &version)) {
            continue;
        }
        if ((version.flags & VERSION_XMIN_IS_CSN) == 0) {
            vacuum->oldest_xid = MIN(vacuum->oldest_xid, version.xmin);
            settled = false;
        }
        bool dead = version.xmax != 0 || version_undone(vacuum->store, &version);
        vacuum->dead_left += dead;
        vacuum->result->rows_live += !dead;
        settled = settled && version.xmax == 0;
        if (version.xmax != 0 && (version.flags & VERSION_XMAX_IS_CSN) == 0) {
            vacuum->oldest_xid = MIN(vacuum->oldest_xid, version.xmax);
            vote_for_writer(vacuum, (struct xid){version.xmax});
        }
    }
    page_unlatch(vacuum->page);
    if (!settled) {
        vacuum->changed_since = MIN(vacuum->changed_since, epoch);
    }
}

static enum status
finish_page(struct vacuum *vacuum, bool stampable, uint64_t epoch, struct diag *diag)
{
    for (unsigned no = 0; no < vacuum->dead_count;) {
        TRY(free_versions(vacuum, &no, diag));
    }
    if (stampable || vacuum->dead_count > 0) {
        TRY(tidy_page(vacuum, diag));
    }
    note_what_is_left(vacuum, epoch);
    return STATUS_OK;
}

static void
put_off(struct page_list *list, struct page_no no, uint64_t epoch)
{
    if (list->count == list->capacity) {
        list->capacity = list->capacity * 2 + 64;
        list->items = realloc(list->items, list->capacity * sizeof(list->items[0]));
        ASSERT(list->items != NULL);
    }
    list->items[list->count++] = (struct unfinished){no, epoch};
}

/* ---- looks ---- */

static enum status
unlink_dead(struct vacuum *vacuum, bool stampable, uint64_t epoch, struct diag *diag)
{
    size_t entries_before = vacuum->entry_count;
    for (unsigned i = 0; i < vacuum->dead_count; i++) {
        TRY(vacuum__collect_entries(vacuum, &vacuum->dead[i], diag));
        TRY(vacuum__unlink(vacuum, &vacuum->dead[i], diag));
    }
    vacuum->result->pages_scanned++;
    if (vacuum->entry_count > entries_before) {
        put_off(&vacuum->unfinished, page_number(vacuum->page), epoch);
        return STATUS_OK;
    }
    return finish_page(vacuum, stampable, epoch, diag);
}

static enum status
first_look(struct vacuum *vacuum, uint64_t epoch, struct diag *diag)
{
    bool stampable = look_at_page(vacuum);
    if (vacuum__note_for_sweep(vacuum)) {
        put_off(&vacuum->unswept, page_number(vacuum->page), epoch);
        return STATUS_OK;
    }
    return unlink_dead(vacuum, stampable, epoch, diag);
}

/* The undone versions that may go are the same throughout a vacuum, so all were swept. */
static enum status
look_after_sweep(struct vacuum *vacuum, uint64_t epoch, struct diag *diag)
{
    return unlink_dead(vacuum, look_at_page(vacuum), epoch, diag);
}

static enum status
second_look(struct vacuum *vacuum, uint64_t epoch, struct diag *diag)
{
    return finish_page(vacuum, look_at_page(vacuum), epoch, diag);
}

static enum status
visit(struct vacuum *vacuum, struct page_no no, uint64_t epoch,
      enum status (*look)(struct vacuum *, uint64_t, struct diag *), struct diag *diag)
{
    TRY(vacuum__check_cancel(vacuum, diag));
    TRY(page_pin(vacuum->heap.pages, vacuum->heap.space, no, PIN_SCAN, &vacuum->page, diag));
    enum status status = look(vacuum, epoch, diag);
    warm_release(&vacuum->warm);
    page_unpin(vacuum->page);
    vacuum->page = NULL;
    return status;
}

static enum status
finish_pages(struct vacuum *vacuum, struct diag *diag)
{
    TRY(vacuum__remove_entries(vacuum, diag));
    for (size_t i = 0; i < vacuum->unfinished.count; i++) {
        struct unfinished page = vacuum->unfinished.items[i];
        TRY(visit(vacuum, page.no, page.epoch, second_look, diag));
    }
    vacuum->unfinished.count = 0;
    return STATUS_OK;
}

static enum status
finish_if_many(struct vacuum *vacuum, struct diag *diag)
{
    return vacuum->entry_bytes > COLLECTED_BYTES_MAX ? finish_pages(vacuum, diag) : STATUS_OK;
}

static enum status
visit_unswept(struct vacuum *vacuum, struct diag *diag)
{
    if (vacuum->unswept.count > 0) {
        TRY(vacuum__sweep(vacuum, diag));
    }
    for (size_t i = 0; i < vacuum->unswept.count; i++) {
        struct unfinished page = vacuum->unswept.items[i];
        TRY(visit(vacuum, page.no, page.epoch, look_after_sweep, diag));
        TRY(finish_if_many(vacuum, diag));
    }
    vacuum->unswept.count = 0;
    return STATUS_OK;
}

/* Are the pinned generations of the table and its indexes still the committed ones? */
static bool
is_current(const struct vacuum *vacuum)
{
    unsigned count;
    struct generation **now = objects_pin_indexes(vacuum->store, vacuum->heap.table, &count);
    bool same = count == vacuum->index_count;
    for (unsigned i = 0; i < count; i++) {
        same = same && now[i] == vacuum->indexes[i];
        generation_unpin(now[i]);
    }
    free((void *)now);
    struct generation *table = objects_pin(vacuum->store, vacuum->heap.table);
    same = same && table == vacuum->table;
    if (table != NULL) {
        generation_unpin(table);
    }
    return same;
}

/* The vacuum of a large table takes minutes. With the horizon of its start it would rewrite
 * each page and leave there what died meanwhile. Both looks at a page need the same horizon.
 * It must not pass the commit of a new index: see vacuum_begin(). A new horizon voids the notes
 * about long chains, so it comes the later the more they have cost. */
static void
advance_horizon(struct vacuum *vacuum)
{
    uint64_t pages = HORIZON_PAGES + vacuum->chains.versions_walked / HORIZON_PAGES;
    if (vacuum->heap.definition != NULL && vacuum->unfinished.count == 0 &&
        vacuum->result->pages_scanned >= vacuum->advanced_at + pages) {
        struct csn now = store_horizon(vacuum->store);
        if (now.v > vacuum->horizon.v && is_current(vacuum)) {
            vacuum->horizon = now;
            long_chains_clear(&vacuum->chains);
        }
        vacuum->advanced_at = vacuum->result->pages_scanned;
    }
}

static enum status
visit_changed(struct vacuum *vacuum, struct changed_pages *changed, struct diag *diag)
{
    for (;;) {
        struct page_no no;
        uint64_t epoch;
        TRY(changed_pages_next(changed, &no, &epoch, diag));
        if (no.v == PAGE_NO_NONE) {
            TRY(visit_unswept(vacuum, diag));
            return finish_pages(vacuum, diag);
        }
        advance_horizon(vacuum);
        vacuum->reached = no.v + 1;
        TRY(visit(vacuum, no, epoch, first_look, diag));
        TRY(finish_if_many(vacuum, diag));
        if (vacuum->sweep_rows.count * sizeof(struct row_id) > COLLECTED_BYTES_MAX) {
            TRY(visit_unswept(vacuum, diag));
        }
    }
}

/* ---- a heap ---- */

enum status
vacuum__check_cancel(const struct vacuum *vacuum, struct diag *diag)
{
    progress_reach(vacuum->waiter, vacuum->reached);
    TRY(store_check_room(vacuum->store, diag));
    TRY(store_await_room(vacuum->store, vacuum->waiter, diag));
    return vacuum->waiter != NULL && waiter_check(vacuum->waiter)
               ? waiter_report_cancel(vacuum->waiter, diag)
               : STATUS_OK;
}

/* What the next vacuum, and those who ask whether one is due, go by. */
static void
note_outcome(const struct vacuum *vacuum)
{
    struct body *body = vacuum->heap.body;
    atomic_store(&body->open_xid, vacuum->open_xid);
    atomic_store(&body->open_left, vacuum->open_left);
    if (atomic_load(&body->oldest_xid) < vacuum->oldest_xid) {
        atomic_store(&body->oldest_xid, vacuum->oldest_xid);
    }
    /* the estimate begins anew: what was left, and what came meanwhile */
    int64_t more = atomic_load(&body->dead_rows) - vacuum->dead_before +
                   (int64_t)vacuum->result->versions_removed;
    atomic_store(&body->dead_rows, vacuum->dead_left + MAX(more, 0));
    atomic_store(&body->dead_left, vacuum->dead_left);
    atomic_store(&body->vacuumed_to, vacuum->horizon.v);
    atomic_store(&body->changed_since, vacuum->changed_since);
}

static enum status
vacuum_heap(struct vacuum *vacuum, struct diag *diag)
{
    struct store *store = vacuum->store;
    struct body *body = vacuum->heap.body;
    struct changed_pages changed;
    progress_begin(vacuum->waiter, PHASE_VACUUMING,
                   space_page_count(store->pages, vacuum->heap.space));
    vacuum->changed_since = pages_epoch(store->pages);
    vacuum->oldest_xid = vacuum->first_running;
    vacuum->dead_before = atomic_load(&body->dead_rows);
    atomic_store(&body->vacuumed_at, atomic_load(&store->xids.next));
    changed_pages_init(&changed, store->pages, vacuum->heap.space,
                       atomic_load(&body->changed_since));
    struct csn of_all_pages = vacuum->horizon;
    enum status status = visit_changed(vacuum, &changed, diag);
    vacuum->horizon = of_all_pages;
    long_chains_clear(&vacuum->chains);
    changed_pages_deinit(&changed);
    warm_release(&vacuum->warm);
    if (status == STATUS_OK) {
        note_outcome(vacuum);
    }
    return status;
}

/* Pieces of long values: after the rows, for these need them for their keys; at the horizon
 * that the rows began with, so that none goes before the versions that refer to it. */
static enum status
vacuum_pieces(const struct vacuum *rows, struct diag *diag)
{
    struct vacuum_result result = {0};
    struct vacuum vacuum = {.store = rows->store,
                            .table = rows->table,
                            .horizon = rows->horizon,
                            .first_running = rows->first_running,
                            .xmax_end = rows->xmax_end,
                            .waiter = rows->waiter,
                            .dead = rows->dead,
                            .result = &result};
    if (!heap_of_pieces(&rows->heap, &vacuum.heap)) {
        return STATUS_OK;
    }
    enum status status = vacuum_heap(&vacuum, diag);
    rows->result->pages_scanned += result.pages_scanned;
    rows->result->versions_removed += result.versions_removed;
    return status;
}

/* ---- a table ---- */

/* A table has one vacuum or one fill of an index at a time. */
static enum status
take_turn(struct vacuum *vacuum, struct diag *diag)
{
    while (!heap_memory_begin_vacuum(vacuum->heap.memory)) {
        if (!vacuum->waits) {
            return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                             "table %u is being vacuumed or indexed", vacuum->heap.table.v);
        }
        TRY(vacuum__check_cancel(vacuum, diag));
        thread_sleep_us(1000);
    }
    return STATUS_OK;
}

/* What may go is fixed before the indexes are pinned. An index that commits later has entries
 * only for versions that end above this horizon, or are undone by younger xids. */
static void
vacuum_begin(struct vacuum *vacuum)
{
    vacuum->horizon = store_horizon(vacuum->store);
    vacuum->first_running = xids_first_running(&vacuum->store->xids).v;
    const struct body *body = vacuum->heap.body;
    vacuum->xmax_end = body->is_temporary ? atomic_load(&body->committed_xid_end) : UINT64_MAX;
    size_t lines_max = vacuum->heap.page_size / VERSION_HEADER_BYTES;
    vacuum->dead = malloc(lines_max * sizeof(vacuum->dead[0]));
    vacuum->indexes =
        objects_pin_indexes(vacuum->store, vacuum->heap.table, &vacuum->index_count);
    vacuum->sweeps = calloc(vacuum->index_count + 1, sizeof(vacuum->sweeps[0]));
    vacuum->entries = calloc(vacuum->index_count + 1, sizeof(vacuum->entries[0]));
    ASSERT(vacuum->dead != NULL && vacuum->sweeps != NULL && vacuum->entries != NULL);
}

static void
vacuum_end(struct vacuum *vacuum)
{
    for (unsigned i = 0; i < vacuum->index_count; i++) {
        key_list_deinit(&vacuum->entries[i]);
        generation_unpin(vacuum->indexes[i]);
    }
    free((void *)vacuum->indexes);
    free(vacuum->sweeps);
    free(vacuum->entries);
    free(vacuum->unfinished.items);
    free(vacuum->unswept.items);
    term_set_deinit(&vacuum->sweep_rows);
    free(vacuum->dead);
    buf_deinit(&vacuum->key);
    buf_deinit(&vacuum->other_key);
    key_source_deinit(&vacuum->key_source);
    generation_unpin(vacuum->table);
}

/* *stale_out: nothing was done, because DDL has committed since the table was pinned. The
 * indexes may be those of another heap then, or of columns that the table's generation lacks.
 */
static enum status
vacuum_table(struct vacuum vacuum, struct object_id table, bool *stale_out, struct diag *diag)
{
    struct generation *generation = objects_pin(vacuum.store, table);
    if (generation == NULL || generation->kind != OBJECT_TABLE) {
        if (generation != NULL) {
            generation_unpin(generation);
        }
        return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "table %u does not exist", table.v);
    }
    vacuum.table = generation;
    vacuum.heap = heap_of(vacuum.store, generation);
    enum status status = take_turn(&vacuum, diag);
    if (status == STATUS_OK) {
        vacuum_begin(&vacuum);
        *stale_out = !is_current(&vacuum);
        if (!*stale_out) {
            status = vacuum_heap(&vacuum, diag);
            status = status == STATUS_OK ? vacuum_pieces(&vacuum, diag) : status;
        }
        heap_memory_end_vacuum(vacuum.heap.memory);
    }
    vacuum_end(&vacuum);
    return status;
}

/* Each try works on its own copy of `start`. */
static enum status
vacuum_current(const struct vacuum *start, struct object_id table, struct diag *diag)
{
    *start->result = (struct vacuum_result){0};
    objects_collect(start->store);
    for (bool stale = true; stale;) {
        TRY(vacuum_table(*start, table, &stale, diag));
    }
    return STATUS_OK;
}

enum status
store_vacuum(struct store *store, struct object_id table, struct waiter *waiter,
             struct vacuum_result *result_out, struct diag *diag)
{
    struct vacuum start = {
        .store = store, .waiter = waiter, .waits = true, .result = result_out};
    return vacuum_current(&start, table, diag);
}

enum status
store_vacuum_if_free(struct store *store, struct object_id table, struct waiter *waiter,
                     struct vacuum_result *result_out, struct diag *diag)
{
    struct vacuum start = {.store = store, .waiter = waiter, .result = result_out};
    return vacuum_current(&start, table, diag);
}
