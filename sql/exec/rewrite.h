/* rewrite.h: all rows of a table written anew: to change a column, or to order them.
 *
 *   rewrite_begin() -- the table is empty, its definition changes -- rewrite_rows()
 *   rewrite_compute_first() -- rewrite_empty() -- its definition changes -- rewrite_rows()
 *
 * Promises: the rows are those that are committed, and the transaction's own, also in
 *           REPEATABLE READ. NOT NULL is checked, CHECK constraints and foreign keys are not:
 *           the caller knows which ones are concerned.
 * Owns:     the old rows, until the end.
 * Thread:   the session's; it holds the table's lock ACCESS EXCLUSIVE.
 * Fails:    what an expression fails with, 23502, 23505.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

struct rewrite;
/* `table`: as it is before the change. `is_visible`: PostgreSQL also rewrites the table for
 * this change, so that older snapshots find the table empty. */
MUST_CHECK enum status rewrite_begin(struct sql_context *cx, const struct table_def *table,
                                     bool is_visible, struct rewrite **rewrite_out);
/* Begins a visible change, but computes and keeps all `values` while the table has its rows.
 * rewrite_rows() then gets the same `values`. */
MUST_CHECK enum status rewrite_compute_first(struct sql_context *cx,
                                             const struct table_def *table,
                                             struct expr *const *values,
                                             struct rewrite **rewrite_out);
MUST_CHECK enum status rewrite_empty(struct rewrite *rewrite);
/* `table`: as it is after it. values[i] makes its column i out of the old row (range 0); NULL:
 * the column is what it was. */
MUST_CHECK enum status rewrite_rows(struct rewrite *rewrite, const struct table_def *table,
                                    struct expr *const *values);
/* Writes the rows as they are, in the order of a B-tree index. keys[i] is its column i. */
MUST_CHECK enum status rewrite_rows_in_order(struct rewrite *rewrite,
                                             const struct index_definition *index,
                                             struct expr *const *keys);
void rewrite_end(struct rewrite *rewrite); /* takes it; NULL is fine */
