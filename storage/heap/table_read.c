/* table_read.c: scans of the heap, and one row by its id. A scan reads one page at a time:
 * under the shared latch it notes which versions the snapshot sees, then lends them from the
 * pinned page. Exactly one version of a row is visible to a snapshot, so no row comes twice.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/wait.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/long_value.h"
#include "storage/heap/row_ids.h"
#include "storage/heap/row_map.h"
#include "storage/heap/scan_pages.h"
#include "storage/heap/scan_value.h"
#include "storage/heap/serial_keys.h"
#include "storage/heap/small_table.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/store_shared.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

#define PAGE_STEPS 1000 /* what reading a page is to waiter_work() */
/* A scan holds no more than the processor's cache does, and a small share of the pool. */
#define HELD_BYTES_MAX ((size_t)256 << 10)
#define HELD_PAGES_MAX 64U
#define POOL_PAGES_PER_HELD 512U

struct table_scan {
    struct txn *txn;
    struct generation *generation; /* pinned */
    struct heap heap;
    uint32_t page_count; /* later pages hold nothing that the snapshot sees */
    uint32_t next_page;
    unsigned pin_flags;
    bool must_note;    /* SERIALIZABLE has not been told of it yet */
    bool must_sort;    /* see small_table.h */
    struct page *page; /* what the rows lent lie on */
    struct buf whole;  /* or in, if they are wide */
    struct prefetch next;
    struct scan_usage usage;
    struct page *held[HELD_PAGES_MAX]; /* pinned */
    unsigned held_count;
    struct small_table small;
    const struct row_view *found; /* `of_page`, or all rows of `small` */
    unsigned found_count, found_next;
    struct row_view of_page[];
};

static enum status
no_table(struct diag *diag, struct object_id table)
{
    return diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                     "table %u does not exist for this snapshot", table.v);
}

static struct table_scan *
open_scan(struct txn *txn, struct generation *generation)
{
    struct store *store = txn_store(txn);
    size_t rows = heap_page_rows_max(pages_page_size(store->pages));
    struct table_scan *scan = malloc(sizeof(*scan) + rows * sizeof(scan->of_page[0]));
    ASSERT(scan != NULL);
    *scan = (struct table_scan){.txn = txn,
                                .generation = generation,
                                .must_note = serial_is_watched(txn),
                                .usage = usage_begin_scan(txn)};
    generation_pin(scan->generation);
    scan->heap = heap_of(store, scan->generation);
    heap_memory_begin_scan(scan->heap.memory);
    scan->page_count = space_page_count(scan->heap.pages, scan->heap.space);
    if (scan->page_count > store->options.pool_pages / 4) {
        scan->pin_flags = PIN_SCAN;
    }
    return scan;
}

enum status
table_scan_open(struct txn *txn, struct object_id table, struct table_scan **scan_out,
                struct diag *diag)
{
    const struct table_view *view = objects_table_read(txn, table);
    *scan_out = NULL;
    if (view == NULL) {
        return no_table(diag, table);
    }
    struct table_scan *scan = *scan_out = open_scan(txn, view->table);
    scan->must_sort = small_table_needs_sort(&scan->heap, scan->page_count);
    return STATUS_OK;
}

struct table_scan *
table_scan_open_beside(const struct table_scan *scan, struct txn *reader)
{
    struct table_scan *own = open_scan(reader, scan->generation);
    own->page_count = 0;
    own->usage.scans = 0;
    return own;
}

struct page_range
table_scan_pages_left(const struct table_scan *scan)
{
    return (struct page_range){scan->next_page, scan->page_count};
}

size_t
table_scan_page_bytes(const struct table_scan *scan)
{
    return scan->heap.page_size;
}

void
table_scan_set_pages(struct table_scan *scan, struct page_range pages)
{
    scan->next_page = pages.first;
    scan->page_count = pages.end;
    scan->must_sort = false;
}

bool
table_scan_hold(struct table_scan *scan)
{
    if (scan->whole.size > 0) {
        return false;
    }
    if (scan->page == NULL || scan->found_next < scan->found_count) {
        return true; /* the next call stays on the page */
    }
    const size_t most = MIN(txn_store(scan->txn)->options.pool_pages / POOL_PAGES_PER_HELD,
                            HELD_BYTES_MAX / scan->heap.page_size);
    if (scan->held_count >= MIN(most, HELD_PAGES_MAX)) {
        return false;
    }
    scan->held[scan->held_count++] = scan->page;
    scan->page = NULL;
    return true;
}

void
table_scan_let_go(struct table_scan *scan)
{
    while (scan->held_count > 0) {
        page_unpin(scan->held[--scan->held_count]);
    }
}

/* Leaves in *next_out what remains to be prefetched of the following page. */
static unsigned
collect(const struct heap *heap, struct page *page, struct version_test test,
        struct prefetch *next_out, struct row_view *rows_out)
{
    struct page_no next_no = {page_number(page).v + 1};
    page_prefetch_frame(heap->pages, heap->space, (struct page_no){next_no.v + 1});
    *next_out =
        prefetch_make(page_address_hint(heap->pages, heap->space, next_no), heap->page_size);
    page_latch_shared(page);
    unsigned count =
        heap_page_collect(page_data(page), heap->page_size, test, next_out, rows_out);
    page_unlatch(page);
    return count;
}

unsigned
heap_collect(const struct heap *heap, struct page *page, struct version_test test,
             struct row_view *rows_out)
{
    struct prefetch next;
    const unsigned count = collect(heap, page, test, &next, rows_out);
    prefetch_step(&next, next.line_count);
    return count;
}

struct prefetch *
table_scan_prefetch(struct table_scan *scan)
{
    return &scan->next;
}

static bool
is_visible(void *arg, const struct version *version)
{
    const struct table_scan *scan = arg;
    return version_readable(scan->txn, scan->heap.body, version);
}

static enum status
next_page(struct table_scan *scan, struct diag *diag)
{
    prefetch_step(&scan->next, scan->next.line_count);
    page_unpin(scan->page);
    scan->page = NULL;
    if (scan->next_page >= space_page_count(scan->heap.pages, scan->heap.space)) {
        scan->next_page = scan->page_count; /* vacuum cut an empty tail meanwhile */
        return STATUS_OK;
    }
    struct page_no no = {scan->next_page++};
    struct page_counts before = pages_counts_of_thread();
    TRY(page_pin(scan->heap.pages, scan->heap.space, no, scan->pin_flags, &scan->page, diag));
    page_counts_add_since(&scan->usage.pages, before);
    struct version_test visible = {is_visible, scan};
    scan->found_count = collect(&scan->heap, scan->page, visible, &scan->next, scan->of_page);
    scan->found = scan->of_page;
    scan->found_next = 0;
    return STATUS_OK;
}

static enum status
read_small_table(struct table_scan *scan, struct diag *diag)
{
    while (scan->next_page < scan->page_count) {
        TRY(next_page(scan, diag));
        small_table_add(&scan->small, scan->of_page, scan->found_count);
        scan->found_count = 0;
    }
    page_unpin(scan->page);
    scan->page = NULL;
    scan->found = small_table_sort(&scan->small, &scan->found_count);
    return STATUS_OK;
}

enum status
table_scan_next_stored(struct table_scan *scan, struct row_view *rows, unsigned capacity,
                       unsigned *count_out, struct diag *diag)
{
    *count_out = 0;
    if (scan->must_note) {
        TRY(serial_read_table(scan->txn, scan->generation, diag));
        scan->must_note = false;
    }
    while (scan->found_next == scan->found_count) {
        if (scan->next_page >= scan->page_count) {
            return STATUS_OK;
        }
        TRY(scan->must_sort ? read_small_table(scan, diag) : next_page(scan, diag));
        /* A large table may have any number of pages without a visible row. */
        if (scan->found_count == 0 && scan->pin_flags == PIN_SCAN && waiter_work(PAGE_STEPS)) {
            return waiter_report_work(diag);
        }
    }
    unsigned count = MIN(capacity, scan->found_count - scan->found_next);
    memcpy(rows, scan->found + scan->found_next, count * sizeof(rows[0]));
    scan->found_next += count;
    scan->usage.read += count;
    *count_out = count;
    return STATUS_OK;
}

enum status
table_scan_next(struct table_scan *scan, struct row_view *rows, unsigned capacity,
                unsigned *count_out, struct diag *diag)
{
    TRY(table_scan_next_stored(scan, rows, capacity, count_out, diag));
    if (body_pieces(scan->heap.body) == NULL) {
        return STATUS_OK;
    }
    unsigned stored = *count_out;
    buf_clear(&scan->whole);
    TRY(rows_make_whole(&scan->heap, scan->txn, rows, count_out, &scan->whole, diag));
    scan->found_next -= stored - *count_out; /* the next call gives the rest */
    scan->usage.read -= stored - *count_out;
    return STATUS_OK;
}

void
table_scan_leave_uncounted(struct table_scan *scan)
{
    scan->usage.sink = NULL;
    scan->must_note = false;
}

enum status
table_scan_read_value(const struct table_scan *scan, const struct column_value *value,
                      uint8_t *to, size_t size, struct diag *diag)
{
    return heap_value_read(&scan->heap, scan->txn, value, to, size, diag);
}

void
table_scan_close(struct table_scan *scan)
{
    if (scan != NULL) {
        usage_end_scan(&scan->usage, scan->generation->id);
        table_scan_let_go(scan);
        page_unpin(scan->page);
        heap_memory_end_scan(scan->heap.memory);
        generation_unpin(scan->generation);
        buf_deinit(&scan->whole);
        small_table_deinit(&scan->small);
        free(scan);
    }
}

enum status
table_fetch(struct txn *txn, struct object_id table, struct row_id row, struct buf *copy_out,
            bool *found_out, struct diag *diag)
{
    return table_fetch_view(txn, table, &(struct row_view){.row = row}, copy_out, found_out,
                            diag);
}

enum status
table_fetch_view(struct txn *txn, struct object_id table, struct row_view *view_io,
                 struct buf *copy_out, bool *found_out, struct diag *diag)
{
    *found_out = false;
    buf_clear(copy_out);
    const struct table_view *view = objects_table_read(txn, table);
    if (view == NULL) {
        return no_table(diag, table);
    }
    struct heap heap = heap_of(txn_store(txn), view->table);
    struct walk walk;
    walk_init(&walk, &heap, view_io->row, NULL);
    enum status status = walk_visible(&walk, txn, found_out, diag);
    if (status == STATUS_OK && *found_out) {
        status = row_append_whole(&heap, txn, walk.version.tuple, copy_out, diag);
        view_io->tuple = buf_slice(copy_out);
        view_io->writer = walk.version.writer;
        view_io->revision = walk.version.revision;
    }
    walk_end(&walk);
    return status;
}

enum status
table_find_row_id(struct txn *txn, struct object_id table, struct row_span span,
                  enum span_end end, struct row_id *row_out, struct diag *diag)
{
    *row_out = (struct row_id){0};
    const struct table_view *view = objects_table_read(txn, table);
    if (view == NULL) {
        return no_table(diag, table);
    }
    const struct heap heap = heap_of(txn_store(txn), view->table);
    return row_map_find(&heap, span, end, row_out, diag);
}

enum status
table_note_read(struct txn *txn, struct object_id table, struct diag *diag)
{
    if (!serial_is_watched(txn)) {
        return STATUS_OK;
    }
    const struct table_view *view = objects_table_read(txn, table);
    return view == NULL ? no_table(diag, table) : serial_read_table(txn, view->table, diag);
}
