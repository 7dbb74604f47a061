/* small_table.c: see small_table.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/small_table.h"
#include "base/word_sort.h"
#include "storage/heap/heap_memory.h"

bool
small_table_needs_sort(const struct heap *heap, uint32_t page_count)
{
    return page_count > 1 && page_count <= SMALL_TABLE_BYTES_MAX / heap->page_size &&
           heap_memory_has_moved_rows(heap);
}

void
small_table_add(struct small_table *table, const struct row_view *rows, unsigned count)
{
    buf_append(&table->views, rows, count * sizeof(*rows));
    for (unsigned i = 0; i < count; i++) {
        buf_append(&table->tuples, rows[i].tuple.data, rows[i].tuple.size);
    }
}

const struct row_view *
small_table_sort(struct small_table *table, unsigned *count_out)
{
    const size_t count = table->views.size / sizeof(struct row_view);
    *count_out = (unsigned)count;
    if (count == 0) {
        return NULL;
    }
    /* Behind the views as they were added come the sorted ones, and the items of the sort. */
    buf_extend(&table->views, count * (sizeof(struct row_view) + 2 * sizeof(struct sort_item)));
    struct row_view *added = (void *)table->views.data, *sorted = added + count;
    struct sort_item *items = (void *)(sorted + count);
    const uint8_t *tuple = table->tuples.data;
    for (size_t i = 0; i < count; i++) {
        added[i].tuple.data = tuple;
        tuple += added[i].tuple.size;
        items[i] = (struct sort_item){.word = added[i].row.v, .payload = i};
    }
    (void)word_sort(items, items + count, count, NULL);
    for (size_t i = 0; i < count; i++) {
        sorted[i] = added[items[i].payload];
    }
    return sorted;
}

void
small_table_deinit(struct small_table *table)
{
    buf_deinit(&table->views);
    buf_deinit(&table->tuples);
}
