/* row_map.h: the pages that map a row id to the newest version of that row.
 *
 * Thread:   any. A row map page is latched before a heap page.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap.h"
#include "storage/heap/row_ids.h"

/* `warm` NULL: outside the gate; else inside it. */
MUST_CHECK enum status row_map_read(const struct heap *heap, struct row_id row,
                                    struct warm *warm, struct version_at *at_out,
                                    struct diag *diag);
/* The same outside the gate. *page_io is the pinned page of the last call, or NULL. */
MUST_CHECK enum status row_map_read_near(const struct heap *heap, struct row_id row,
                                         struct page **page_io, struct version_at *at_out,
                                         struct diag *diag);
/* As table_find_row_id(). Outside the gate. */
MUST_CHECK enum status row_map_find(const struct heap *heap, struct row_span span,
                                    enum span_end end, struct row_id *row_out,
                                    struct diag *diag);
void row_map_read_ahead(const struct heap *heap, struct row_id row); /* as page_read_ahead() */
/* Pins the page of the row's entry, making it if need be. Outside the gate. */
MUST_CHECK enum status row_map_pin(const struct heap *heap, struct row_id row,
                                   struct warm *warm, struct page **page_out,
                                   struct diag *diag);
bool row_map_covers(const struct heap *heap, struct page *page, struct row_id row);
struct version_at row_map_get(const struct heap *heap, struct page *page, struct row_id row);
/* Under the exclusive latch, dirty. */
void row_map_put(const struct heap *heap, struct page *page, struct row_id row,
                 struct version_at at);
/* Inside the gate; latches. */
void row_map_set(const struct heap *heap, struct page *page, struct row_id row,
                 struct version_at at);
uint64_t row_map_rows_per_page(const struct heap *heap);
/* For row_cache.h. It gives none for a row whose entry the pool lacks. */
void row_map_read_resident(const struct heap *heap, const struct row_id *rows, unsigned count,
                           struct version_at *at_out);
