/* row_cache.c: see row_cache.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/row_cache.h"
#include "storage/heap/heap_page.h"
#include "storage/heap/row_map.h"

/* Of the first versions, as far as they lie on one page. Returns how many those are. */
static unsigned
prefetch_versions(const struct heap *heap, const struct version_at *at, unsigned count)
{
    unsigned end = 1;
    while (end < count && at[end].page.v == at[0].page.v) {
        end++;
    }
    struct page *page = at[0].page.v < space_page_count(heap->pages, heap->space)
                            ? page_pin_resident(heap->pages, heap->space, at[0].page)
                            : NULL;
    if (page != NULL) {
        page_latch_shared(page);
        for (unsigned i = 0; i < end; i++) {
            heap_page_prefetch_version(page_data(page), at[i].line);
        }
        page_unlatch(page);
        page_unpin(page);
    }
    return end;
}

void
row_cache_fetch(const struct heap *heap, const struct row_id *rows, unsigned count)
{
    struct version_at at[ROW_CACHE_MAX];
    ASSERT(count <= ROW_CACHE_MAX);
    row_map_read_resident(heap, rows, count, at);
    for (unsigned i = 0; i < count; i++) {
        page_prefetch_frame(heap->pages, heap->space, at[i].page);
    }
    for (unsigned i = 0; i < count; i++) {
        const uint8_t *data = page_address_hint(heap->pages, heap->space, at[i].page);
        if (data != NULL) {
            heap_page_prefetch_line(data, at[i].line);
        }
    }
    for (unsigned i = 0; i < count;) {
        i += prefetch_versions(heap, at + i, count - i);
    }
}
