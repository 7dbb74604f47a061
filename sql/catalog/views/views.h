/* views.h: rows of the built-in views, all at once. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/columns.h"
#include "sql/catalog/rows/change.h"

typedef enum status view_fn(const struct table_def *table, struct sql_context *cx,
                            struct value **values_out, unsigned *row_count_out);
view_fn view_sequence; /* of one sequence: its state */
#define BUILTIN(id, schema, name, kind, rows, columns) view_fn rows;
#include "sql/catalog/builtin.def"
#undef BUILTIN

/* What a view's function ends with: the rows belong to the caller. */
enum status view_rows_give(const struct view_rows *rows, struct value **values_out,
                           unsigned *row_count_out);

/* The "=" of a column of a foreign key: between the referenced and the referring type, which
 * are `types`, and within each of the two. `class` is that of the referenced index, or NULL. */
#define KEY_OPERATOR_COUNT 3
MUST_CHECK enum status catalog__key_operators(struct sql_context *cx,
                                              const struct operator_class *class,
                                              const struct type *const *types,
                                              uint32_t *oids_out);
