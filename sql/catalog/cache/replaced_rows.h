/* replaced_rows.h: what REPEATABLE READ, or the function of an open query, sees of a table
 * whose rows were replaced since its snapshot.
 *
 * Promises: as in PostgreSQL, the table is empty after TRUNCATE or a rewrite, and a
 *           materialized view has the rows of its last REFRESH. A table keeps its rows for
 *           pg_dump, and for a reader on a replica that has locked it before.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* On a primary, would a lock of the transaction have kept the table as it was? */
MUST_CHECK enum status catalog__is_relied_on(struct sql_context *cx,
                                             const struct table_def *table, bool *is_out);
/* For a table that has lost the name that it has in the snapshot: does that name still find it?
 * It does if the transaction locked the table first. A no holds until the transaction ends. */
MUST_CHECK enum status catalog__keeps_name(struct sql_context *cx, struct object_id table,
                                           bool *keeps_out);
/* For a table whose columns or partitions are not those of `old`, its definition in the
 * snapshot: does a reader on a replica keep the old ones? It does if it locked the table first.
 * Otherwise it takes `newest` (NULL: dropped), and a change after its lock is 40001, because no
 * snapshot shows the definition in between. */
MUST_CHECK enum status catalog__keeps_shape(struct sql_context *cx, const struct table_def *old,
                                            const struct table_def *newest, bool *keeps_out);
/* For a table with its newest columns: 40001 if one above or below it keeps the old ones. */
MUST_CHECK enum status catalog__check_relatives(struct sql_context *cx,
                                                const struct table_def *table);
/* `old` is the table's definition in the snapshot. */
MUST_CHECK enum status catalog__loses_rows(struct sql_context *cx, const struct table_def *old,
                                           bool *loses_out);
