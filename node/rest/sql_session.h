/* sql_session.h: SQL for the handler of a call, as the role that has logged in.
 *
 * The session is an ordinary client of this node, on a socket pair. Privileges, connection
 * limits, the audit log, switchovers and the router of a replica treat it as any other.
 *
 * Promises: the statements of a call share one session, which ends with the handler. A
 *           statement is cancelled when the caller hangs up or the node stops. It commits only
 *           after its whole result has been taken, so one that is too large commits nothing.
 * Thread:   that of a handler with the access ROLE or SUPERUSER.
 * Fails:    with the statement's error; 54000 for a result beyond the limit; 0A000 for COPY.
 *           A failure ends the session, and the next statement opens another.
 * See:      docs/adr/0072-rest-sessions.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/rest/call.h"

/* Of a result. A value counts with its text and REST_SQL_VALUE_BYTES, and so does a row. */
#define REST_SQL_RESULT_BYTES_MAX ((size_t)16 << 20)
#define REST_SQL_VALUE_BYTES ((size_t)64)

/* Runs one statement. `params` is borrowed: an array with the values of $1, $2 and so on, or
 * NULL. The caller owns *result_out, an object with:
 *   columns  [{name, type}]       rows     "[[value, ..]]", a JSON text
 *   command  the command tag      notices  [{severity, message}] */
MUST_CHECK enum status rest_sql(struct rest_call *call, const char *text, json_t *params,
                                json_t **result_out, struct diag *diag);
/* The same, but *rows_out is an array that has an object for each row. */
MUST_CHECK enum status rest_sql_rows(struct rest_call *call, const char *text, json_t *params,
                                     json_t **rows_out, struct diag *diag);
/* Is the session in a transaction block after its last statement? */
bool rest_sql_in_block(const struct rest_call *call);
/* Ends the session, if there is one, and so aborts its transaction. */
void rest_sql_close(struct rest_call *call);
