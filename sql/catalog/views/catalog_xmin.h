/* catalog_xmin.h: xmin of the catalogs whose rows are computed, such as pg_proc.
 *
 * Promises: it follows from the writers of the stored rows that a row is made of. So it is the
 *           same on all nodes, changes with those rows, and is 2 for what no row stores.
 * Thread:   the session's.
 * See:      docs/sql/system-columns.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/views/shown_columns.h"

/* Returns the SHOWN_INPUT_COUNT columns that lead to the stored rows. NULL: the relation, which
 * may be NULL, has no such xmin. */
const unsigned *catalog_xmin_find(const struct table_def *relation, unsigned *catalog_no_out);
/* `inputs` are the values of those columns. */
MUST_CHECK enum status catalog_xmin_compute(struct sql_context *cx, unsigned catalog_no,
                                            const struct value *inputs, uint32_t *xmin_out);
