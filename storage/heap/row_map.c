/* row_map.c: row id -> newest version. An entry is one word, read without a latch: writers
 * store it whole, under the exclusive latch. A zeroed page is one of empty entries.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/row_map.h"
#include "base/errors.h"
#include "base/prefetch.h"
#include "base/wait.h"

#define ENTRY_BYTES 8

uint64_t
row_map_rows_per_page(const struct heap *heap)
{
    return (heap->page_size - PAGE_HEADER_BYTES) / ENTRY_BYTES;
}

/* Each look-up of a row divides, and many processors divide 32 bits much faster than 64. */
static uint64_t
pages_before(const struct heap *heap, struct row_id row)
{
    const uint64_t place = row.v - 1, per_page = row_map_rows_per_page(heap);
    return LIKELY(place <= UINT32_MAX) ? (uint32_t)place / (uint32_t)per_page
                                       : place / per_page;
}

static struct page_no
page_of(const struct heap *heap, struct row_id row)
{
    uint64_t no = pages_before(heap, row);
    return (struct page_no){no < PAGE_NO_NONE ? (uint32_t)no : PAGE_NO_NONE};
}

static size_t
offset_of(const struct heap *heap, struct row_id row)
{
    const uint64_t first = pages_before(heap, row) * row_map_rows_per_page(heap);
    return PAGE_HEADER_BYTES + (row.v - 1 - first) * ENTRY_BYTES;
}

static _Atomic(uint64_t) *
entry_of(const struct heap *heap, struct page *page, struct row_id row)
{
    return (_Atomic(uint64_t) *)(void *)(page_data(page) + offset_of(heap, row));
}

bool
row_map_covers(const struct heap *heap, struct page *page, struct row_id row)
{
    return page_of(heap, row).v == page_number(page).v;
}

struct version_at
row_map_get(const struct heap *heap, struct page *page, struct row_id row)
{
    uint64_t word = atomic_load_explicit(entry_of(heap, page, row), memory_order_acquire);
    uint32_t page_plus_one = (uint32_t)word;
    if (page_plus_one == 0) {
        return VERSION_AT_NONE;
    }
    return (struct version_at){.page = {page_plus_one - 1}, .line = (uint16_t)(word >> 32)};
}

void
row_map_put(const struct heap *heap, struct page *page, struct row_id row, struct version_at at)
{
    uint64_t word = 0;
    if (!version_at_none(at)) {
        word = (uint64_t)at.line << 32 | (at.page.v + 1);
    }
    atomic_store_explicit(entry_of(heap, page, row), word, memory_order_release);
}

void
row_map_set(const struct heap *heap, struct page *page, struct row_id row, struct version_at at)
{
    page_latch_exclusive(page);
    page_dirty(page);
    row_map_put(heap, page, row, at);
    page_unlatch(page);
}

enum status
row_map_read(const struct heap *heap, struct row_id row, struct warm *warm,
             struct version_at *at_out, struct diag *diag)
{
    struct page_no no = page_of(heap, row);
    struct page *page = NULL;
    *at_out = VERSION_AT_NONE;
    if (row.v == 0 || no.v >= space_page_count(heap->pages, heap->row_map)) {
        return STATUS_OK;
    }
    if (warm == NULL) {
        TRY(page_pin(heap->pages, heap->row_map, no, 0, &page, diag));
    } else {
        TRY(warm_pin(warm, heap->pages, heap->row_map, no, &page, diag));
    }
    *at_out = row_map_get(heap, page, row);
    page_unpin(page);
    return STATUS_OK;
}

enum status
row_map_read_near(const struct heap *heap, struct row_id row, struct page **page_io,
                  struct version_at *at_out, struct diag *diag)
{
    const struct page_no no = page_of(heap, row);
    *at_out = VERSION_AT_NONE;
    if (row.v == 0 || no.v >= space_page_count(heap->pages, heap->row_map)) {
        return STATUS_OK;
    }
    if (*page_io == NULL || page_number(*page_io).v != no.v) {
        page_unpin(*page_io);
        TRY(page_pin(heap->pages, heap->row_map, no, 0, page_io, diag));
    }
    *at_out = row_map_get(heap, *page_io, row);
    return STATUS_OK;
}

enum status
row_map_find(const struct heap *heap, struct row_span span, enum span_end end,
             struct row_id *row_out, struct diag *diag)
{
    const uint64_t per_page = row_map_rows_per_page(heap);
    unsigned pin_flags = 0;
    *row_out = (struct row_id){0};
    span.first = MAX(span.first, 1);
    span.last = MIN(span.last, per_page * space_page_count(heap->pages, heap->row_map));
    while (row_out->v == 0 && span.first <= span.last) {
        struct row_id row = {end == SPAN_FIRST ? span.first : span.last};
        const struct page_no no = page_of(heap, row);
        struct page *page = NULL;
        TRY(page_pin(heap->pages, heap->row_map, no, pin_flags, &page, diag));
        while (row_out->v == 0 && span.first <= span.last && page_of(heap, row).v == no.v) {
            row_out->v = version_at_none(row_map_get(heap, page, row)) ? 0 : row.v;
            row.v = end == SPAN_FIRST ? ++span.first : --span.last;
        }
        page_unpin(page);
        pin_flags = PIN_SCAN; /* any number of empty pages may follow */
        TRY(waiter_progress(per_page, diag));
    }
    return STATUS_OK;
}

void
row_map_read_ahead(const struct heap *heap, struct row_id row)
{
    page_read_ahead(heap->pages, heap->row_map, page_of(heap, row));
}

enum status
row_map_pin(const struct heap *heap, struct row_id row, struct warm *warm,
            struct page **page_out, struct diag *diag)
{
    struct page_no no = page_of(heap, row);
    *page_out = NULL;
    if (row.v == 0 || no.v == PAGE_NO_NONE) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "row number %llu is beyond what a table of this page size holds",
                         (unsigned long long)row.v);
    }
    TRY(warm_reach(warm, heap->pages, heap->row_map, no, diag));
    return page_pin(heap->pages, heap->row_map, no, 0, page_out, diag);
}

static void
prefetch_entries(const struct heap *heap, const struct row_id *rows, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        page_prefetch_frame(heap->pages, heap->row_map, page_of(heap, rows[i]));
    }
    for (unsigned i = 0; i < count; i++) {
        const uint8_t *data =
            page_address_hint(heap->pages, heap->row_map, page_of(heap, rows[i]));
        if (data != NULL) {
            prefetch_line(data + offset_of(heap, rows[i]));
        }
    }
}

void
row_map_read_resident(const struct heap *heap, const struct row_id *rows, unsigned count,
                      struct version_at *at_out)
{
    const uint32_t page_count = space_page_count(heap->pages, heap->row_map);
    struct page *page = NULL;
    prefetch_entries(heap, rows, count);
    for (unsigned i = 0; i < count; i++) {
        const struct page_no no = page_of(heap, rows[i]);
        if (page == NULL || page_number(page).v != no.v) {
            page_unpin(page);
            page = no.v < page_count ? page_pin_resident(heap->pages, heap->row_map, no) : NULL;
        }
        at_out[i] = page != NULL ? row_map_get(heap, page, rows[i]) : VERSION_AT_NONE;
    }
    page_unpin(page);
}
