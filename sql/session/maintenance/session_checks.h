/* session_checks.h: what a session checks before a statement: maintenance mode, and whether the
 * statement commits by itself.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct ast_statement;
struct sql_session;

/* ---- alter_system.c ---- */
/* Brings settings.in_maintenance up to date. The session has a snapshot. */
MUST_CHECK enum status session__read_maintenance(struct sql_session *session,
                                                 struct diag *diag);
/* As session_forbid_maintenance(), for a utility statement that writes. Superusers may still
 * change definitions. */
MUST_CHECK enum status session__check_maintenance(struct sql_session *session,
                                                  const struct ast_statement *ast);

/* ---- maintenance.c ---- */
/* May the statement end its transaction, and so its own portal, before it returns? */
bool statement__commits_itself(const struct ast_statement *ast);
/* Commits in the middle of a statement, and waits for the log. Afterwards the session has no
 * transaction. Fails in the diag of session_context(). */
MUST_CHECK enum status session__commit_and_wait(struct sql_session *session);
