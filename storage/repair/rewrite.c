/* rewrite.c: the local steps of a repair: tables from their readable pages, then indexes.
 *
 * Nothing is mended in place. A table with a bad page gets new spaces, and the versions that
 * live at the checkpoint move there. No snapshot is older than the checkpoint, so no other
 * version is needed. The row map and the map of free space are made on the way. The table's
 * indexes become invalid and empty, so that apply passes them by, and are built at the end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/log.h"
#include "storage/heap/discard.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/page/survey.h"
#include "storage/page/tablespaces.h"
#include "storage/repair/repair_internal.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define PAGES_LOGGED_MAX 20u

static enum status
check_cancel(void *arg, uint64_t page_count, struct diag *diag)
{
    struct repair *repair = arg;
    UNUSED(page_count);
    return waiter_cancelled(repair->waiter) ? waiter_report_cancel(repair->waiter, diag)
                                            : STATUS_OK;
}

static bool
nobody(const void *arg, struct xid xid)
{
    UNUSED(arg);
    UNUSED(xid);
    return false;
}

enum status
repair__each_table(struct repair *repair, repair_table_fn each, void *arg, struct diag *diag)
{
    unsigned count;
    struct object_id *tables = objects_tables(repair->store, &count);
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
        struct generation *table = objects_pin(repair->store, tables[i]);
        status = each(repair, table, arg, diag);
        generation_unpin(table);
    }
    free(tables);
    return status;
}

/* ---- rows ---- */

static enum status
place_row(const struct heap *heap, const struct version *version, struct warm *warm,
          struct page *map_page, struct diag *diag)
{
    struct page *target = NULL;
    enum status status = STATUS_OK;
    do {
        struct version_at at;
        gate_enter(heap->pages);
        status = place_version(heap, warm, version, &target, &at, diag);
        if (status == STATUS_OK) {
            row_map_set(heap, map_page, version->row, at);
        }
        gate_leave(heap->pages);
    } while (status == STATUS_AGAIN &&
             (status = warm_fetch(warm, heap->pages, diag)) == STATUS_OK);
    page_unpin(target);
    return status;
}

/* The store's hash stays the sum of the rows that it has. */
static void
add_to_sums(struct store *store, struct body *body, struct hash128 hash, int64_t rows)
{
    mutex_lock(&store->state_mu);
    body->hash = hash128_add(body->hash, hash);
    store->hash = hash128_add(store->hash, hash);
    mutex_unlock(&store->state_mu);
    atomic_fetch_add(&body->live_rows, rows);
}

enum status
repair__add_row(const struct heap *heap, struct row_view row, struct diag *diag)
{
    struct version version = {.xmin = store_applied_index(heap->store),
                              .flags = VERSION_XMIN_IS_CSN,
                              .writer = row.writer,
                              .revision = row.revision,
                              .row = row.row,
                              .prev = VERSION_AT_NONE,
                              .tuple = row.tuple};
    struct warm warm = {0};
    struct page *map_page = NULL;
    TRY(place_check_size(heap, row.tuple, diag));
    enum status status = row_map_pin(heap, row.row, &warm, &map_page, diag);
    if (status == STATUS_OK) {
        status = place_row(heap, &version, &warm, map_page, diag);
    }
    page_unpin(map_page);
    warm_release(&warm);
    TRY(status);
    add_to_sums(heap->store, heap->body, heap_row_hash(heap, row.row, row.tuple), 1);
    return STATUS_OK;
}

static bool
lives(void *store, const struct version *version)
{
    return version_live(store, version, nobody, NULL);
}

static enum status
copy_page(const struct heap *from, struct page_no no, const struct heap *to,
          struct row_view *rows, struct diag *diag)
{
    struct page *page = NULL;
    TRY(page_pin(from->pages, from->space, no, PIN_SCAN, &page, diag));
    unsigned count = heap_collect(from, page, (struct version_test){lives, from->store}, rows);
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < count && status == STATUS_OK; i++) {
        status = repair__add_row(to, rows[i], diag);
    }
    page_unpin(page);
    return status;
}

static enum status
copy_rows(struct repair *repair, const struct survey *survey, const struct heap *from,
          const struct heap *to, struct diag *diag)
{
    struct row_view *rows = malloc(heap_page_rows_max(from->page_size) * sizeof(*rows));
    ASSERT(rows != NULL);
    uint32_t page_count = space_page_count(from->pages, from->space);
    enum status status = STATUS_OK;
    for (struct page_no no = {0}; no.v < page_count && status == STATUS_OK; no.v++) {
        status = check_cancel(repair, no.v, diag);
        if (status == STATUS_OK && !survey_lists_page(survey, from->space, no)) {
            status = copy_page(from, no, to, rows, diag);
        }
    }
    free(rows);
    return status;
}

/* ---- tables ---- */

static bool
has_bad_page(const struct survey *survey, const struct heap *heap)
{
    return survey_lists_space(survey, heap->space) ||
           survey_lists_space(survey, heap->row_map) ||
           survey_lists_space(survey, heap->free_map);
}

/* `old` is the heap of a table, or that of its long values. */
static enum status
rewrite_heap(struct repair *repair, const struct survey *survey, const struct heap *old,
             struct diag *diag)
{
    struct body *body = old->body;
    struct hash128 stored = body->hash;
    int64_t stored_rows = atomic_load(&body->live_rows);
    struct heap fresh = *old;
    gate_enter(old->pages);
    body->heap = space_create_beside(old->pages, old->space);
    body->row_map = space_create_beside(old->pages, old->space);
    body->free_map = space_create_beside(old->pages, old->space);
    gate_leave(old->pages);
    heap_set_body(&fresh, body);
    add_to_sums(old->store, body, hash128_subtract((struct hash128){0}, stored), -stored_rows);
    atomic_store(&body->dead_rows, 0);

    TRY(copy_rows(repair, survey, old, &fresh, diag));

    gate_enter(old->pages);
    space_drop(old->pages, old->space);
    space_drop(old->pages, old->row_map);
    space_drop(old->pages, old->free_map);
    gate_leave(old->pages);
    body->lacks_rows = !hash128_equal(body->hash, stored);
    if (body->lacks_rows) {
        repair->lacking_rows += (uint64_t)MAX(stored_rows - atomic_load(&body->live_rows), 0);
        repair->lacking_table =
            repair->lacking_table.v != 0 ? repair->lacking_table : old->table;
    }
    return STATUS_OK;
}

static void
empty_index(struct store *store, struct generation *index)
{
    gate_enter(store->pages);
    struct space_id old = index->body->heap;
    index->body->heap = space_create_beside(store->pages, old);
    space_drop(store->pages, old);
    gate_leave(store->pages);
    atomic_store(&index->body->last_leaf, 0);
    atomic_store(&index->index_state, INDEX_INVALID);
}

/* The view is apply's, which rests. */
static const struct table_view *
view_of(struct repair *repair, const struct generation *table)
{
    return objects_table_apply(repair->store, (struct xid){0}, table->id);
}

static enum status
rewrite_if_bad(struct repair *repair, struct generation *table, void *arg, struct diag *diag)
{
    const struct survey *survey = arg;
    struct heap rows = heap_of(repair->store, table), pieces;
    bool rows_bad = has_bad_page(survey, &rows);
    bool pieces_bad = heap_of_pieces(&rows, &pieces) && has_bad_page(survey, &pieces);
    TRY(rows_bad ? rewrite_heap(repair, survey, &rows, diag) : STATUS_OK);
    TRY(pieces_bad ? rewrite_heap(repair, survey, &pieces, diag) : STATUS_OK);
    repair->tables_rewritten += rows_bad || pieces_bad;
    const struct table_view *view = view_of(repair, table);
    for (unsigned i = 0; i < view->index_count; i++) {
        /* Keys may be long values, and entries may be of versions that are gone now. */
        if (rows_bad || pieces_bad ||
            survey_lists_space(survey, view->indexes[i]->body->heap)) {
            empty_index(repair->store, view->indexes[i]);
        }
    }
    return STATUS_OK;
}

static enum status
note_findings(struct repair *repair, const struct survey *survey, struct diag *diag)
{
    struct store *store = repair->store;
    char text[sizeof(repair->first_bad)];
    repair->bad_pages = survey->bad_count;
    for (size_t i = 0; i < survey->bad_count; i++) {
        const struct bad_page *bad = &survey->bad[i];
        bad_page_describe(store->pages, bad, text, sizeof(text));
        if (i == 0) {
            memcpy(repair->first_bad, text, sizeof(text));
        }
        if (i < PAGES_LOGGED_MAX) {
            log_warning(store->env->log, "repair", "bad %s", text);
        }
        if (store_space_use(store, (struct space_id){bad->identity.space}) == SPACE_OF_STORE) {
            return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "no other node has what was in %s", text);
        }
    }
    return STATUS_OK;
}

enum status
store_repair_locally(struct repair *repair, struct diag *diag)
{
    struct store *store = repair->store;
    struct survey survey = {.pace = check_cancel, .arg = repair};
    ASSERT(store_is_under_repair(store));
    enum status status = pages_survey_newest(store->pages, &survey, diag);
    if (status == STATUS_OK) {
        status = note_findings(repair, &survey, diag);
    }
    if (status == STATUS_OK) {
        objects_collect(store); /* bad pages of what was dropped need no repair */
        status = repair__each_table(repair, rewrite_if_bad, &survey, diag);
    }
    survey_deinit(&survey);
    return status;
}

/* ---- the end ---- */

static enum status
build_invalid_indexes(struct repair *repair, struct generation *table, void *arg,
                      struct diag *diag)
{
    UNUSED(arg);
    ASSERT(!body_lacks_rows(table->body));
    struct heap heap = heap_of(repair->store, table);
    const struct table_view *view = view_of(repair, table);
    for (unsigned i = 0; i < view->index_count; i++) {
        struct generation *index = view->indexes[i];
        if (generation_index_state(index) != INDEX_INVALID) {
            continue;
        }
        struct index_build build = {
            .heap = &heap, .index = index, .own = nobody, .waiter = repair->waiter};
        struct diag met;
        diag_clear(&met);
        empty_index(repair->store, index);
        enum status status = index_build_run(&build, &met);
        TRY(check_cancel(repair, 0, diag));
        if (status == STATUS_OK) {
            atomic_store(&index->index_state, INDEX_COMPLETE);
            repair->indexes_rebuilt++;
        }
        TRY(index_settle(repair->store, index, status, &met, diag));
    }
    return STATUS_OK;
}

enum status
store_repair_finish(struct repair *repair, struct diag *diag)
{
    struct checkpoint_result result;
    TRY(repair__each_table(repair, build_invalid_indexes, NULL, diag));
    TRY(pages_release_unreadable_pins(repair->store->pages, diag));
    return store__checkpoint(repair->store, &result, diag);
}
