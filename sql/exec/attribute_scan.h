/* attribute_scan.h: the rows about system columns, for a scan of pg_attribute (sql/exec only).
 *
 * They are made from pg_class as the scan's own snapshot sees it.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct attribute_scan;

/* NULL: the node is to give no such rows. */
struct attribute_scan *attribute_scan__new(struct node *node);
/* Ends the reading of pg_class, and frees the rows that were given. NULL is fine. */
void attribute_scan__stop(struct attribute_scan *scan);

/* For a sequential scan: gives the rows of the next relations, at most PAGE_ROWS_MAX. They last
 * until the next call. *count_out 0: there are no more. */
MUST_CHECK enum status attribute_scan__next(struct attribute_scan *scan, struct txn *txn,
                                            struct row_view *rows_out, unsigned *count_out);

/* For an index scan: finds the rows in a range that lies within one attrelid. */
MUST_CHECK enum status attribute_scan__seek(struct attribute_scan *scan,
                                            const struct index_range *range);
/* Gives the next of them in the order of the range, and returns how many. */
unsigned attribute_scan__take(struct attribute_scan *scan, struct row_view *rows_out,
                              unsigned capacity);
