/* database_sessions.h: the database of a session, and the sessions of a database on all nodes.
 *
 * Promises: a session stays in one database. If that is dropped or renamed all the same, as by
 *           RESTORE SNAPSHOT or while its node did not answer, the session ends at the first
 *           statement that sees the change.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/database.h"

/* Waits a few seconds for the other sessions in the database to end, and then fails with 55006.
 * `noun` is what the message calls the database. Work of the node itself is cancelled. */
MUST_CHECK enum status database_require_unused(struct sql_session *session,
                                               const struct database *database,
                                               const char *noun);
/* Tells all sessions in the database to end. 42501, and none is told, unless the current role
 * may end all of them. */
MUST_CHECK enum status database_end_sessions(struct sql_session *session, uint32_t database);
/* Forgets what its sessions have counted, on all nodes. */
MUST_CHECK enum status database_reset_counts(struct sql_session *session, uint32_t database);
/* After the session has taken other definitions: 57P04 if they lack its database. */
MUST_CHECK enum status database_check_own(struct sql_session *session, struct diag *diag);
