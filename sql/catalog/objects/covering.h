/* covering.h: the columns of INCLUDE that a B-tree stores as further key columns.
 *
 * Promises: these have a bounded size, and an index-only scan can give them. A unique index
 *           has none, because storage compares whole keys.
 * Does not: tell which columns an existing index has. Only storage knows that (stored_keys.h),
 *           and index_def.storage always has the declared keys alone.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* The declared keys, and behind them all columns of INCLUDE that can be stored. */
struct index_definition covering_definition(const struct table_def *table,
                                            const struct index_def *index);
/* What a build stores now: that, but only the declared keys before finalize. */
struct index_definition covering_definition_to_build(const struct sql_context *cx,
                                                     const struct table_def *table,
                                                     const struct index_def *index);
/* After a column has got another type for the same values: rebuilds the indexes that store it
 * for INCLUDE, if its size has no bound any more. */
MUST_CHECK enum status covering_follow_type(struct sql_context *cx,
                                            const struct table_def *table, unsigned column_no);
