/* stored_value.h: columns of stored rows that are compressed or lie beside them.
 *
 * Promises: what a statement loads counts towards its memory: 53200 beyond it.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

/* *value becomes plain; its bytes lie in `arena` if they did not lie in the row as they are. */
MUST_CHECK enum status stored_value_load(struct sql_context *cx, struct object_id table,
                                         struct column_value *value, struct arena *arena);
/* The same for all columns of a row that tuple_decode() gave. */
MUST_CHECK enum status stored_values_load(struct sql_context *cx, struct object_id table,
                                          struct column_value *values, unsigned count,
                                          struct arena *arena);
/* Prepares a value of `type` for a table: its composite values lose the fields that their types
 * do not have, so that equal values have equal keys. New bytes lie in `arena`. A value that is
 * not plain comes from a table, and stays as it is. */
MUST_CHECK enum status stored_value_fit(const struct sql_context *cx, const struct type *type,
                                        struct column_value *value, struct arena *arena);

/* A new label of an enum may be used at once. So a variable or a cursor of the session that has
 * added it can keep its value beyond a rollback. */
static inline bool
stored_value_may_lack_labels(const struct sql_context *cx)
{
    return cx->has_added_label != NULL && *cx->has_added_label;
}
/* Refuses such a value, however deep it lies in arrays, rows and ranges (55P04). */
MUST_CHECK enum status stored_value_check_labels(struct sql_context *cx,
                                                 const struct type *type,
                                                 const struct value *value);
