/* small_table.h: the rows of a small table in the order of their inserts.
 *
 * A row whose new version does not fit its page moves to another one, while its neighbours
 * stay. In PostgreSQL all updated rows move, so an UPDATE of all rows keeps their order, and
 * the tests of applications rely on that. A scan therefore copies and sorts a small table in
 * which a row has moved. Other tables are read page by page.
 *
 * Owns:   copies of the rows that were added.
 * Thread: the scan's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"

#define SMALL_TABLE_BYTES_MAX ((size_t)64 << 10)

struct small_table {
    struct buf views;  /* of struct row_view */
    struct buf tuples; /* in the order in which they were added */
};

bool small_table_needs_sort(const struct heap *heap, uint32_t page_count);
void small_table_add(struct small_table *table, const struct row_view *rows, unsigned count);
/* All rows that were added, by their ids. They are valid until small_table_deinit(). */
const struct row_view *small_table_sort(struct small_table *table, unsigned *count_out);
void small_table_deinit(struct small_table *table);
