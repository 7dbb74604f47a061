/* row_cache.c: see row_cache.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/row_cache.h"
#include "storage/heap/heap_page.h"
#include "storage/heap/row_map.h"

void
row_cache_fetch(const struct heap *heap, const struct row_id *rows, unsigned count)
{
    struct version_at at[ROW_CACHE_MAX];
    ASSERT(count <= ROW_CACHE_MAX);
    for (unsigned i = 0; i < count; i++) {
        row_map_prefetch(heap, rows[i]);
    }
    for (unsigned i = 0; i < count; i++) {
        at[i] = row_map_read_resident(heap, rows[i]);
    }
    for (unsigned i = 0; i < count; i++) {
        const uint8_t *data = page_address_hint(heap->pages, heap->space, at[i].page);
        if (data != NULL) {
            heap_page_prefetch_line(data, at[i].line);
        }
    }
    for (unsigned i = 0; i < count; i++) {
        struct page *page = at[i].page.v < space_page_count(heap->pages, heap->space)
                                ? page_pin_resident(heap->pages, heap->space, at[i].page)
                                : NULL;
        if (page != NULL) {
            page_latch_shared(page);
            heap_page_prefetch_version(page_data(page), at[i].line);
            page_unlatch(page);
            page_unpin(page);
        }
    }
}
