/* cursor.h: a query whose rows are fetched by statements of their own, in any direction.
 *
 * Promises: rows are those of the snapshot at DECLARE. WITH HOLD it outlives its transaction.
 * Owns:     rows that it keeps.  Borrows: its portal, whose run reads them.
 * Thread:   the session's.
 * Fails:    55000 when it shall go back and does not keep rows; 53200 when it keeps too many.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/sql.h"

struct ast_declare;
struct ast_fetch;
struct cursor;
struct portal;
struct routine_call;
struct run;
struct table_def;
struct view_rows;

void cursor_delete(struct cursor *cursor); /* NULL is fine; the struct lies in its portal */
/* Returns whether the cursor has read all its rows in order to outlive its transaction. */
bool cursor_is_held(const struct cursor *cursor);
/* Returns whether the cursor stands after its last row. */
bool cursor_is_at_end(const struct cursor *cursor);
const struct sql_column *cursor_columns(const struct cursor *cursor, unsigned *count_out);

/* Fails with 34000. */
MUST_CHECK enum status cursor_find(struct sql_session *session, const char *name,
                                   struct portal **portal_out, struct diag *diag);
/* Fails with 24000 if the cursor is being read. */
MUST_CHECK enum status cursor_close(struct sql_session *session, const char *name,
                                    struct diag *diag);
/* OPEN of PL/pgSQL. The cursor takes the plan and the parameters of `run`, and the session's
 * snapshot. The functions for PL/pgSQL fail in the diag of session_context(). */
MUST_CHECK enum status cursor_open(struct sql_session *session,
                                   const struct ast_declare *declare, const struct run *run);
/* The same for the only statement of `text`, if that is no plain SELECT (postponed.h). It is
 * not opened if it gives no rows. */
MUST_CHECK enum status cursor_open_postponed(struct routine_call *call,
                                             const struct ast_declare *declare,
                                             struct sql_prepared *text,
                                             const struct value *params, bool *is_open_out);
/* FETCH or MOVE of PL/pgSQL. The routine goes on with the snapshot that it had. */
MUST_CHECK enum status cursor_fetch(struct sql_session *session, const struct ast_fetch *fetch,
                                    struct sql_sink *sink, uint64_t *count_out);

/* Sends the next `row_limit` rows (0: all) of a portal's cursor, for the protocol's Execute. */
MUST_CHECK enum status cursor_send_next(struct sql_session *session, struct portal *portal,
                                        uint64_t row_limit, struct sql_sink *sink,
                                        struct sql_result *result, uint64_t *count_out);
/* At COMMIT: the cursors WITH HOLD read the rest of their rows. */
MUST_CHECK enum status cursors_hold(struct sql_session *session, struct diag *diag);
struct portal *cursors_next_to_hold(struct sql_session *session); /* NULL: it has no work */
/* Before COMMIT or ROLLBACK in a routine: the cursors of its FOR loops do the same. */
MUST_CHECK enum status cursors_hold_pinned(struct sql_session *session, struct diag *diag);
/* Finds the row of `table` on which a cursor stands, for WHERE CURRENT OF. *found_out is false
 * if the cursor's row has no part from that table. Fails with 34000 or 24000. */
MUST_CHECK enum status cursor_row_of(struct sql_context *cx, const char *name,
                                     const struct table_def *table, struct row_id *row_out,
                                     bool *found_out);
/* Adds the rows of pg_cursors. */
MUST_CHECK enum status cursors_list(struct sql_context *cx, struct view_rows *rows);

/* ---- cursor_image.c: held cursors follow their session to the next primary ---- */
/* STATUS_LIMIT if `image` would grow beyond `limit_bytes`. */
MUST_CHECK enum status cursors_pack(struct sql_session *session, size_t limit_bytes,
                                    struct buf *image, struct diag *diag);
/* The session has a snapshot. Those that were made before a failure stay open. */
MUST_CHECK enum status cursors_unpack(struct sql_session *session, struct reader *image);
