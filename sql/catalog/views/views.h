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
