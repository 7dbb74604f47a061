/* crash_scope.h: names the statement that a session's thread works on (base/crash_context.h),
 * and refuses one that has crashed a node before.
 *
 * Promises: parsing, routing, planning, Bind, execution and COPY input all lie in a scope.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/crash_context.h"
#include "sql/session/run.h"

/* Each is paired with crash_context_leave(), and the text must live until then. */
void crash_scope_of_text(const struct sql_session *session, struct slice text,
                         struct crash_context *scope_out);
void crash_scope_of_statement(const struct sql_session *session,
                              const struct sql_prepared *prepared,
                              const struct compiled *compiled, struct crash_context *scope_out);
/* The query of a cursor takes the place of the client's FETCH, MOVE or COMMIT that runs it. */
void crash_scope_of_cursor(const struct sql_session *session, const struct run *run,
                           struct crash_context *scope_out);
/* 55000 if the thread's statement is refused. */
MUST_CHECK enum status crash_scope_admit(const struct sql_session *session, struct diag *diag);
