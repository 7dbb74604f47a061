/* failure.h: the error of a statement that fails while it is cancelled.
 *
 * Promises: a computation gives up at a cancel with any result (base/wait.h), and its caller
 *           may then blame the statement or its data. Neither a client nor a handler of
 *           PL/pgSQL sees such an error: they get the cancel.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

/* Returns `status`, or STATUS_CANCELLED with the cancel in `diag`. */
MUST_CHECK enum status failure_as_cancel(const struct sql_session *session, enum status status,
                                         struct diag *diag);
