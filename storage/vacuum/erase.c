/* erase.c: see erase.h.
 *
 * A version gets shorter under the rule of a page's compaction: its page has no other pin.
 * Only rows that are committed and live are looked at. Vacuum takes the others, and the pieces
 * that an undone row refers to may be those of another value by now.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/erase.h"
#include "base/env.h"
#include "base/progress.h"
#include "base/thread.h"
#include "storage/heap/discard.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_shared.h"
#include "storage/vacuum/vacuum_internal.h"

#define POLL_US 1000
#define PINNED_TRIES_MAX 50U /* for each page */

struct erasure {
    struct heap rows;
    struct waiter *waiter;
    bool keeps;
    struct buf shorter;
    struct buf long_values; /* struct long_value: the discarded ones of the page in hand */
};

static enum status
pause_briefly(const struct erasure *e, struct diag *diag)
{
    thread_sleep_us(POLL_US);
    return vacuum__check_wanted(&e->rows, e->waiter, diag);
}

static void
let_go(const struct erasure *e, struct page *page)
{
    page_unlatch(page);
    gate_leave(e->rows.pages);
}

/* Enters the gate and latches the page, until let_go(). False: others kept it pinned. */
static bool
take_alone(struct erasure *e, struct page *page)
{
    for (unsigned tries = 0; tries < PINNED_TRIES_MAX; tries++) {
        gate_enter(e->rows.pages);
        page_latch_exclusive(page);
        if (page_only_mine(page)) {
            return true;
        }
        let_go(e, page);
        thread_sleep_us(POLL_US);
    }
    e->keeps = true;
    return false;
}

/* ---- long values ---- */

static void
stub_piece(struct erasure *e, const struct walk *walk)
{
    struct version version;
    uint8_t stub[PIECE_STUB_BYTES];
    if (!take_alone(e, walk->page)) {
        return;
    }
    uint8_t *data = page_data(walk->page);
    if (heap_page_read(data, e->rows.page_size, walk->at.line, &version) &&
        version.row.v == walk->row.v && version.tuple.size > sizeof(stub)) {
        piece_make_stub(e->rows.table, version.row, version.tuple, stub);
        page_dirty(walk->page);
        heap_page_shorten(data, walk->at.line, slice_make(stub, sizeof(stub)));
    }
    let_go(e, walk->page);
}

static enum status
stub_value(struct erasure *e, const struct heap *pieces, const struct long_value *value,
           struct diag *diag)
{
    for (uint64_t i = 0; i < long_value_pieces(value); i++) {
        struct walk walk;
        bool is_there = false;
        TRY(vacuum__check_wanted(&e->rows, e->waiter, diag));
        TRY(store__check_growth(pieces->store, diag));
        walk_init(&walk, pieces, (struct row_id){value->first.v + i}, NULL);
        enum status status = walk_newest(&walk, &is_there, diag);
        if (status == STATUS_OK && is_there && walk.version.tuple.size > PIECE_STUB_BYTES) {
            stub_piece(e, &walk);
        }
        walk_end(&walk);
        TRY(status);
        progress_add(e->waiter, 0); /* the work may rest here */
    }
    return STATUS_OK;
}

static enum status
stub_long_values(struct erasure *e, struct diag *diag)
{
    const struct long_value *values = (const void *)e->long_values.data;
    size_t count = e->long_values.size / sizeof(*values);
    struct heap pieces;
    for (size_t i = 0; i < count && heap_of_pieces(&e->rows, &pieces); i++) {
        TRY(stub_value(e, &pieces, &values[i], diag));
    }
    return STATUS_OK;
}

static void
note_long_values(struct erasure *e, struct slice tuple)
{
    struct column_value values[TUPLE_COLUMNS_MAX];
    unsigned count = tuple_is_plain(tuple) ? 0 : tuple_column_count(tuple);
    tuple_decode(tuple, e->rows.definition->kinds, count, values);
    for (unsigned i = 0; i < count; i++) {
        if (e->rows.definition->is_discarded[i] && values[i].form == COLUMN_LONG) {
            struct long_value value = long_value_of(&values[i]);
            buf_append(&e->long_values, &value, sizeof(value));
        }
    }
}

/* ---- rows ---- */

/* The page is latched. A column may have been added since the work began. A row that has it
 * cannot be decoded with our definition, and was written with NULL in the discarded columns. */
static bool
read_row(const struct erasure *e, struct page *page, unsigned line, struct version *version_out)
{
    return heap_page_read(page_data(page), e->rows.page_size, line, version_out) &&
           version_lives_at(e->rows.store, version_out, (struct csn){UINT64_MAX}) &&
           tuple_column_count(version_out->tuple) <= e->rows.definition->column_count;
}

/* Notes the page's long values. True: a row of it can be shorter. */
static bool
survey_page(struct erasure *e, struct page *page)
{
    struct version version;
    bool shrinks = false;
    buf_clear(&e->long_values);
    page_latch_shared(page);
    for (unsigned line = 0; line < heap_page_line_count(page_data(page)); line++) {
        if (read_row(e, page, line, &version)) {
            note_long_values(e, version.tuple);
            shrinks = shrinks ||
                      tuple_without_discarded(e->rows.definition, version.tuple, &e->shorter);
        }
    }
    page_unlatch(page);
    return shrinks;
}

static void
shorten_rows(struct erasure *e, struct page *page)
{
    struct version version;
    page_dirty(page);
    for (unsigned line = 0; line < heap_page_line_count(page_data(page)); line++) {
        if (read_row(e, page, line, &version) &&
            tuple_without_discarded(e->rows.definition, version.tuple, &e->shorter)) {
            heap_page_shorten(page_data(page), line, buf_slice(&e->shorter));
        }
    }
}

static enum status
erase_page(struct erasure *e, struct page_no no, struct diag *diag)
{
    struct page *page = NULL;
    TRY(vacuum__check_wanted(&e->rows, e->waiter, diag));
    TRY(store__check_growth(e->rows.store, diag)); /* changed pages take new slots */
    TRY(page_pin(e->rows.pages, e->rows.space, no, PIN_SCAN, &page, diag));
    if (survey_page(e, page) && take_alone(e, page)) {
        shorten_rows(e, page);
        let_go(e, page);
    }
    page_unpin(page);
    return stub_long_values(e, diag);
}

/* ---- a table ---- */

/* It counts as the table's vacuum, so no compaction moves a row past it. */
static enum status
erase_pages(struct erasure *e, struct diag *diag)
{
    while (!heap_memory_begin_vacuum(e->rows.memory)) {
        TRY(pause_briefly(e, diag));
    }
    uint32_t page_count = space_page_count(e->rows.pages, e->rows.space);
    enum status status = STATUS_OK;
    progress_begin(e->waiter, PHASE_ERASING, page_count);
    for (struct page_no no = {0}; no.v < page_count && status == STATUS_OK; no.v++) {
        status = erase_page(e, no, diag);
        progress_reach(e->waiter, no.v + 1);
    }
    heap_memory_end_vacuum(e->rows.memory);
    return status;
}

/* Under an older definition the values are part of the state. That also counts for a named
 * snapshot whose pages are not pinned yet, and for a member that fetches rows for a repair. */
static bool
is_seen_by_all(struct store *store, const struct generation *table)
{
    struct csn horizon = store_horizon(store);
    mutex_lock(&store->objects.mu);
    bool is_seen = table->created_by.v == 0 && table->created_csn.v <= horizon.v;
    mutex_unlock(&store->objects.mu);
    return is_seen || object_is_temporary(table->id);
}

static enum status
erase_after_readers(struct erasure *e, const struct generation *table, int64_t patience_ns,
                    struct diag *diag)
{
    struct clock *clock = e->rows.store->env->clock;
    int64_t deadline_ns = clock_monotonic_ns(clock) + patience_ns;
    while (!is_seen_by_all(e->rows.store, table)) {
        if (clock_monotonic_ns(clock) >= deadline_ns) {
            e->keeps = true;
            return STATUS_OK;
        }
        TRY(pause_briefly(e, diag));
    }
    return erase_pages(e, diag);
}

enum status
store_erase_discarded(struct store *store, struct object_id table, struct waiter *waiter,
                      int64_t patience_ns, bool *keeps_out, struct diag *diag)
{
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return STATUS_NOT_FOUND;
    }
    struct erasure e = {.rows = heap_of(store, generation), .waiter = waiter};
    enum status status = e.rows.definition->has_discarded
                             ? erase_after_readers(&e, generation, patience_ns, diag)
                             : STATUS_OK;
    *keeps_out = e.keeps;
    buf_deinit(&e.shorter);
    buf_deinit(&e.long_values);
    generation_unpin(generation);
    return status;
}
