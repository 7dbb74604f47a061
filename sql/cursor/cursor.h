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

struct cursor;
struct portal;
struct table_def;
struct view_rows;

void cursor_delete(struct cursor *cursor); /* NULL is fine; the struct lies in its portal */
/* Returns whether the cursor has read all its rows in order to outlive its transaction. */
bool cursor_is_held(const struct cursor *cursor);
/* Returns whether the cursor stands after its last row. */
bool cursor_is_at_end(const struct cursor *cursor);

/* Sends the next `row_limit` rows (0: all) of a portal's cursor, for the protocol's Execute. */
MUST_CHECK enum status cursor_send_next(struct sql_session *session, struct portal *portal,
                                        uint64_t row_limit, struct sql_sink *sink,
                                        struct sql_result *result, uint64_t *count_out);
/* At COMMIT: the cursors WITH HOLD read the rest of their rows. */
MUST_CHECK enum status cursors_hold(struct sql_session *session, struct diag *diag);
/* Finds the row of `table` on which a cursor stands, for WHERE CURRENT OF. *found_out is false
 * if the cursor's row has no part from that table. Fails with 34000 or 24000. */
MUST_CHECK enum status cursor_row_of(struct sql_context *cx, const char *name,
                                     const struct table_def *table, struct row_id *row_out,
                                     bool *found_out);
/* Adds the rows of pg_cursors. */
MUST_CHECK enum status cursors_list(struct sql_context *cx, struct view_rows *rows);
