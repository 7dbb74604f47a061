/* catalog_xmin.h: xmin of the catalogs whose rows are computed, such as pg_proc.
 *
 * Promises: it is the writer of the stored row that defines an object. So it is the same on all
 *           nodes, and is 2 for what no row stores.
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
/* Writes the row that defines the object again, unchanged. A change of its owner or privileges
 * needs that first: they lie in another row, and the ids of two writers do not tell which has
 * committed last. */
MUST_CHECK enum status catalog_xmin_advance(struct sql_context *cx, uint32_t object);
