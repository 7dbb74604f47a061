/* copy.h: a COPY FROM STDIN that waits for the client's data.
 *
 * statement_copy() leaves a `struct copy_in` in its run, and the session feeds it.
 *
 * Promises: the input may be cut into pieces anywhere, also inside a line.
 * Does not: check foreign keys, or end the statement; the session does both.
 * Thread:   the session's.
 * Fails:    in the diag of session_context(). After a failure the copy can only be closed.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

struct copy_in;

/* Reads the complete rows of `data`, and keeps the rest for the next call. */
MUST_CHECK enum status copy_in_take(struct copy_in *copy, struct slice data);
/* At the end of the input: inserts the rows that are still pending. */
MUST_CHECK enum status copy_in_finish(struct copy_in *copy);
void copy_in_close(struct copy_in *copy); /* takes copy; NULL is fine */
/* These stand around all that may call functions. A function may change definitions, and the
 * COPY goes on with those of its start. */
void copy_in_enter(struct copy_in *copy);
void copy_in_leave(struct copy_in *copy);

/* Adds the table and the number of the next line to the context of an error. */
void copy_in_add_context(const struct copy_in *copy, struct diag *diag);
/* For PG_CONTEXT: appends a line about the row that is being inserted, if there is one. */
void copy_in_append_place(struct copy_in *copy, struct buf *out);
uint64_t copy_in_row_count(const struct copy_in *copy);

/* Fails as a COPY FROM with these options would. */
struct ast_option_list;
struct sql_context;
MUST_CHECK enum status copy_check_options(struct sql_context *cx,
                                          const struct ast_option_list *options);

/* func_session_hooks.open_foreign: reads the table's file as COPY FROM would. */
struct foreign_rows;
struct foreign_taker;
struct table_def;
MUST_CHECK enum status copy_open_foreign(struct sql_context *cx, const struct table_def *table,
                                         struct foreign_taker *taker,
                                         struct foreign_rows **rows_out);
