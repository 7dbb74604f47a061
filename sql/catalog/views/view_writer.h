/* view_writer.h: the rows of a host view, written value by value in column order.
 *
 * Promises: a row ends with its last column, and the next value begins a new one. Texts are
 *           copied. Each call asserts that it fits the column's type.
 * Thread:   the session's. Values lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/cache/outlines.h"

struct view_writer {
    struct sql_context *cx;
    const struct table_def *table;
    /* The rows about other relations may be left out. NULL: all rows are wanted. */
    const struct wanted_relations *wanted;
    struct view_rows rows;
    struct value *row; /* the newest */
    unsigned column_no;
};

void view_put(struct view_writer *out, struct value value); /* of any type; not copied */
void view_put_null(struct view_writer *out);
void view_put_nulls(struct view_writer *out, unsigned count);
void view_end_row(struct view_writer *out); /* of a row that is begun: the rest is NULL */
/* Of any type, from its text. It is NULL if the text is empty or no such value. */
void view_put_parsed(struct view_writer *out, struct slice text);
void view_put_bool(struct view_writer *out, bool value);
void view_put_int(struct view_writer *out, int64_t value); /* of any width, or an oid */
void view_put_count(struct view_writer *out, uint64_t value);
void view_put_float(struct view_writer *out, double value);    /* NAN is NULL */
void view_put_text(struct view_writer *out, const char *text); /* NULL is NULL */
/* A text from a database with the encoding `source`, which the reader gets as the same bytes.
 * The names of roles and databases that the node holds have the source UTF8. */
void view_put_text_from(struct view_writer *out, enum database_encoding source,
                        const char *text);
void view_put_time(struct view_writer *out, int64_t wall_us); /* since 1970; 0 is NULL */

/* table_def.view_rows of every host view. */
MUST_CHECK enum status view_of_host(const struct table_def *table, struct sql_context *cx,
                                    struct value **values_out, unsigned *row_count_out);
/* At least the rows about these relations, which may be NULL for all. */
MUST_CHECK enum status view_of_host_about(const struct table_def *table, struct sql_context *cx,
                                          const struct wanted_relations *wanted,
                                          struct view_rows *rows_out);
