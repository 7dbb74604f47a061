/* scan_pages.h: several scans that divide the pages of one table among them.
 *
 * Promises: scans of the same snapshot whose ranges cover the pages once return each row once.
 *           No row moves to another page while the first of them is open.
 * Thread:   each scan belongs to one thread at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/prefetch.h"
#include "storage/heap/table.h"

struct page_range {
    uint32_t first, end;
};

/* The pages that the scan has not begun to read. */
struct page_range table_scan_pages_left(const struct table_scan *scan);
size_t table_scan_page_bytes(const struct table_scan *scan);
/* After the rows of the page in hand, the scan reads these pages and ends. */
void table_scan_set_pages(struct table_scan *scan, struct page_range pages);
/* Of the scan's next page. The caller may advance it while it works on the rows in hand. */
struct prefetch *table_scan_prefetch(struct table_scan *scan);
/* The rows that were lent last stay valid beyond the next call, until table_scan_let_go().
 * False: they do not, because the scan holds as many pages as it may, or has copied them. */
bool table_scan_hold(struct table_scan *scan);
void table_scan_let_go(struct table_scan *scan);
/* A scan of the same rows for `reader` (storage/txn/reader.h), without any pages so far. The
 * statistics count its rows, but no further scan. */
struct table_scan *table_scan_open_beside(const struct table_scan *scan, struct txn *reader);
