/* dimensions.h: the brackets of an array's declaration, as attndims and typndims count them.
 *
 * Release 0.6.0 did not store them, and such an array counts as declared with one pair. So in
 * pg_attribute, 0 means "unknown", and an array without brackets has a negative number.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

/* The stored attndims of a column of the relation. */
struct value dimensions_to_store(const struct sql_context *cx, uint32_t relation,
                                 const struct new_column *column);
/* The brackets that a stored attndims stands for. `type` NULL: the column is dropped. */
uint16_t dimensions_from_stored(int32_t stored, const struct type *type);
/* `no` counts from 0. */
MUST_CHECK enum status dimensions_of_column(struct sql_context *cx,
                                            const struct table_def *table, unsigned no,
                                            uint16_t *dimensions_out);
/* 0 for a type that is no domain. */
MUST_CHECK enum status dimensions_of_domain(struct sql_context *cx, const struct type *type,
                                            uint16_t *dimensions_out);
