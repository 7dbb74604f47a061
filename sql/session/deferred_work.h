/* deferred_work.h: what a transaction has left to its COMMIT.
 *
 * Promises: deferred checks and triggers run while the cursors are open, as in PostgreSQL. Then
 *           the cursors WITH HOLD read their rows, and the others are closed.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

/* After a failure the caller aborts the transaction. */
MUST_CHECK enum status deferred_work_run(struct sql_session *session, struct diag *diag);
