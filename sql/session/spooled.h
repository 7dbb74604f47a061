/* spooled.h: portals whose statement runs to its end before the first row is sent.
 *
 * Promises: a row limit never cuts a statement's work short. Only a SELECT that changes no
 *           table stops at the limit. Every other statement runs whole at its first Execute,
 *           and its rows wait in the spool of its run.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/portal.h"

/* As run__step() without a limit, but the rows go to run->spool. The statement gives rows. */
void spooled__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result);
/* Sends the next rows of a portal whose statement has run; `row_limit` 0: all. */
MUST_CHECK enum status spooled__send(struct sql_session *session, struct portal *portal,
                                     uint64_t row_limit, struct sql_sink *sink,
                                     struct sql_result *result);
