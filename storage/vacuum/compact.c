/* compact.c: see compact.h.
 *
 *   pages:  [ full ][ full ][ target ][ empty ][ empty ][ source ][ not yet ] ..
 *
 * Both places go from the front of the heap to its end, so the rows keep their order but for
 * that within a page. One move copies the newest version of a row with its header, points the
 * row map at the copy, and frees the old line.
 *
 * Why nobody can tell:
 * - Only the row map points at a newest version. A walk that has read the old place finds a
 *   free line or another row there, and starts again (rule 8).
 * - Whoever works with a version pins its page. A move needs the only pin of the source.
 * - A scan in the order of pages would miss the row. A move happens only while none is open.
 * - Vacuum and the index builds beside writers remember pages. They are kept out throughout.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/compact.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/heap/free_space.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/long_value.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"
#include "storage/vacuum/vacuum_internal.h"

#define POLL_US 1000
#define PINNED_TRIES_MAX 50U /* for each page; then its remaining rows stay */

struct compaction {
    struct heap heap; /* of the rows, and then of the pieces of long values */
    struct heap rows;
    struct waiter *waiter;
    int64_t patience_ns; /* what is left of it */
    uint64_t moved_count;
    struct page *source, *target; /* pinned; NULL: none */
    struct page_no target_no;     /* the source's own number: its rows stay where they are */
    unsigned pinned_tries;
    struct warm warm;
};

enum move_outcome {
    MOVE_DONE,
    MOVE_NOT_WANTED, /* the line holds no newest version at rest */
    MOVE_NO_ROOM,
    MOVE_PINNED, /* somebody else has one of the two pages */
    MOVE_SCANNED,
};

enum status
vacuum__check_wanted(const struct heap *rows, struct waiter *waiter, struct diag *diag)
{
    if (waiter_check(waiter)) {
        return waiter_report_cancel(waiter, diag);
    }
    struct generation *now = objects_pin(rows->store, rows->table);
    if (now == NULL) {
        return STATUS_NOT_FOUND;
    }
    bool is_same = now->body == rows->body;
    generation_unpin(now);
    return is_same ? STATUS_OK : STATUS_NOT_FOUND;
}

static enum status
pause_briefly(const struct compaction *c, struct diag *diag)
{
    thread_sleep_us(POLL_US);
    return vacuum__check_wanted(&c->rows, c->waiter, diag);
}

/* ---- one row ---- */

/* The source is latched. */
static bool
read_resting(const struct compaction *c, unsigned line, struct version *version_out)
{
    struct csn csn;
    return heap_page_read(page_data(c->source), c->heap.page_size, line, version_out) &&
           version_out->xmax == 0 && (version_out->flags & VERSION_DEAD) == 0 &&
           version_writer_state(c->heap.store, version_out->xmin,
                                (version_out->flags & VERSION_XMIN_IS_CSN) != 0,
                                &csn) == XID_COMMITTED;
}

/* The target is latched exclusive. */
static enum move_outcome
add_to_target(struct compaction *c, const struct version *version, struct version_at *at_out)
{
    uint8_t *data = page_data(c->target);
    if (heap_page_room_compacted(data, c->heap.page_size) < version->tuple.size) {
        return MOVE_NO_ROOM;
    }
    if (!place_make_room(&c->heap, c->target, version->tuple.size)) {
        return MOVE_PINNED;
    }
    page_dirty(c->target);
    at_out->page = c->target_no;
    at_out->line = (uint16_t)heap_page_add(data, c->heap.page_size, version);
    return MOVE_DONE;
}

/* The row map's page and the source are latched exclusive. Nobody else holds two heap pages,
 * and the second latch is only tried. */
static enum move_outcome
move_latched(struct compaction *c, struct page *map_page, struct row_id row, unsigned line)
{
    struct version version;
    struct version_at at = {.page = page_number(c->source), .line = (uint16_t)line};
    if (!read_resting(c, line, &version) || version.row.v != row.v ||
        !version_at_equal(row_map_get(&c->heap, map_page, row), at)) {
        return MOVE_NOT_WANTED;
    }
    if (!page_only_mine(c->source) || !page_try_latch_exclusive(c->target)) {
        return MOVE_PINNED;
    }
    enum move_outcome outcome = add_to_target(c, &version, &at);
    if (outcome == MOVE_DONE) {
        page_dirty(map_page);
        row_map_put(&c->heap, map_page, row, at);
        page_dirty(c->source);
        heap_page_free(page_data(c->source), line);
        c->moved_count++;
    }
    page_unlatch(c->target);
    return outcome;
}

static enum status
try_move(struct compaction *c, unsigned line, enum move_outcome *outcome_out, struct diag *diag)
{
    struct version version;
    struct page *map_page = NULL;
    page_latch_shared(c->source);
    bool rests = read_resting(c, line, &version);
    page_unlatch(c->source);
    *outcome_out = rests ? MOVE_SCANNED : MOVE_NOT_WANTED;
    if (!rests) {
        return STATUS_OK;
    }
    if (c->target == NULL) {
        TRY(page_pin(c->heap.pages, c->heap.space, c->target_no, PIN_SCAN, &c->target, diag));
    }
    TRY(row_map_pin(&c->heap, version.row, &c->warm, &map_page, diag));
    gate_enter(c->heap.pages);
    page_latch_exclusive(map_page);
    page_latch_exclusive(c->source);
    if (heap_memory_begin_move(c->heap.memory)) {
        *outcome_out = move_latched(c, map_page, version.row, line);
        heap_memory_end_move(c->heap.memory);
    }
    page_unlatch(c->source);
    page_unlatch(map_page);
    gate_leave(c->heap.pages);
    page_unpin(map_page);
    return STATUS_OK;
}

/* ---- pages ---- */

/* Gives the bytes of freed lines back, which makes an empty page one of zeros, and tells the
 * map of free space. *is_tidy_out false: another pin has kept the bytes. */
static enum status
tidy(struct compaction *c, struct page *page, bool *is_tidy_out, struct diag *diag)
{
    uint8_t *data = page_data(page);
    uint32_t page_size = c->heap.page_size;
    enum status status = free_space_reach(&c->heap, page_number(page), &c->warm, diag);
    if (status == STATUS_OK) {
        gate_enter(c->heap.pages);
        page_latch_exclusive(page);
        size_t room = heap_page_room_compacted(data, page_size);
        *is_tidy_out = room == heap_page_room(data, page_size);
        if (!*is_tidy_out && page_only_mine(page)) {
            page_dirty(page);
            heap_page_compact(data, page_size);
            *is_tidy_out = true;
        }
        free_space_note(&c->heap, page_number(page), heap_page_room_compacted(data, page_size));
        page_unlatch(page);
        gate_leave(c->heap.pages);
    }
    warm_release(&c->warm);
    return status;
}

static enum status
leave_target(struct compaction *c, struct diag *diag)
{
    bool is_tidy;
    enum status status = c->target == NULL ? STATUS_OK : tidy(c, c->target, &is_tidy, diag);
    page_unpin(c->target);
    c->target = NULL;
    return status;
}

static enum status
wait_for_scans(struct compaction *c, struct diag *diag)
{
    if (c->patience_ns <= 0) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                  "table %u was not compacted to its end, because queries or cursors kept "
                  "scanning it",
                  c->heap.table.v);
        diag_hint(diag, "Repeat the statement when they have ended.");
        return STATUS_CONFLICT;
    }
    struct clock *clock = c->heap.store->env->clock;
    int64_t begun_ns = clock_monotonic_ns(clock);
    TRY(pause_briefly(c, diag));
    c->patience_ns -= clock_monotonic_ns(clock) - begun_ns;
    return STATUS_OK;
}

static unsigned
count_lines(struct page *page)
{
    page_latch_shared(page);
    unsigned count = heap_page_line_count(page_data(page));
    page_unlatch(page);
    return count;
}

static enum status
empty_source(struct compaction *c, struct diag *diag)
{
    unsigned line = 0, line_count = count_lines(c->source);
    c->pinned_tries = 0;
    while (line < line_count && c->target_no.v < page_number(c->source).v &&
           c->pinned_tries < PINNED_TRIES_MAX) {
        enum move_outcome outcome;
        TRY(try_move(c, line, &outcome, diag));
        if (outcome == MOVE_NO_ROOM) {
            TRY(leave_target(c, diag));
            c->target_no.v++;
        } else if (outcome == MOVE_PINNED) {
            c->pinned_tries++;
            TRY(pause_briefly(c, diag));
        } else if (outcome == MOVE_SCANNED) {
            TRY(wait_for_scans(c, diag));
        } else {
            line++;
        }
    }
    for (bool is_tidy = line_count == 0; !is_tidy && c->pinned_tries++ <= PINNED_TRIES_MAX;) {
        TRY(tidy(c, c->source, &is_tidy, diag));
        TRY(is_tidy ? STATUS_OK : pause_briefly(c, diag));
    }
    return STATUS_OK;
}

static enum status
compact_page(struct compaction *c, struct page_no no, struct diag *diag)
{
    TRY(vacuum__check_wanted(&c->rows, c->waiter, diag));
    TRY(store__check_growth(c->heap.store, diag)); /* changed pages take new slots */
    TRY(store_await_room(c->heap.store, c->waiter, diag));
    TRY(page_pin(c->heap.pages, c->heap.space, no, PIN_SCAN, &c->source, diag));
    enum status status = empty_source(c, diag);
    warm_release(&c->warm);
    page_unpin(c->source);
    c->source = NULL;
    return status;
}

static enum status
compact_heap(struct compaction *c, struct diag *diag)
{
    uint32_t page_count = space_page_count(c->heap.pages, c->heap.space);
    enum status status = STATUS_OK;
    c->target_no.v = 0;
    progress_begin(c->waiter, PHASE_COMPACTING, page_count);
    for (struct page_no no = {0}; no.v < page_count && status == STATUS_OK; no.v++) {
        status = compact_page(c, no, diag);
        progress_reach(c->waiter, no.v + 1);
    }
    enum status left = leave_target(c, diag);
    return status != STATUS_OK ? status : left;
}

/* ---- a table ---- */

/* The pieces of long values have a heap of their own, which the table's turn covers. */
static enum status
compact_without_vacuum(struct compaction *c, struct diag *diag)
{
    while (!heap_memory_begin_vacuum(c->rows.memory)) {
        TRY(pause_briefly(c, diag));
    }
    enum status status = compact_heap(c, diag);
    if (status == STATUS_OK && heap_of_pieces(&c->rows, &c->heap)) {
        status = compact_heap(c, diag);
    }
    heap_memory_end_vacuum(c->rows.memory);
    return status;
}

enum status
store_compact(struct store *store, struct object_id table, struct waiter *waiter,
              int64_t patience_ns, uint64_t *moved_io, struct diag *diag)
{
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return STATUS_NOT_FOUND;
    }
    struct compaction c = {.heap = heap_of(store, generation),
                           .rows = heap_of(store, generation),
                           .waiter = waiter,
                           .patience_ns = patience_ns};
    struct page_watch *watch = c.heap.watch; /* its holder is the only builder of an index */
    enum status status = page_watch_begin(watch, waiter, diag);
    if (status == STATUS_OK) {
        status = compact_without_vacuum(&c, diag);
        page_watch_end(watch);
    }
    generation_unpin(generation);
    *moved_io += c.moved_count;
    return status;
}
