/* session.h: what a statement may ask of the session that runs it.
 *
 * The folders that implement statements (define/, copy/, cursor/, foreign_key/, roles/ and
 * plpgsql/) see `struct sql_session` only through this header and its neighbours. Most of their
 * work needs only the statement context: catalog, transaction, arena, role and diag.
 *
 * Promises: the accessors neither allocate nor lock. A pointer that one of them returns is
 *           valid until the session closes, unless its comment says otherwise.
 * Thread:   the session's.
 * See:      transaction.h, notice.h, run.h, and sql/sql.h for what the node asks of a session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/parse/parse.h"
#include "sql/settings/settings.h"
#include "sql/sql.h"

struct plan;
struct activity;
struct foreign_keys;
struct query;

/* Returns the context of the running statement. Its catalog changes with each snapshot. A
 * caller that replaces a field, such as the arena, restores it before it returns. */
struct sql_context *session_context(struct sql_session *session);
struct settings *session_settings(struct sql_session *session);
/* Returns the waiter through which the session sleeps and is cancelled. */
struct waiter *session_waiter(const struct sql_session *session);
/* Returns the part of the session that monitoring reads (monitor/activity.h). */
struct activity *session_activity(struct sql_session *session);

/* ---- state that the session keeps for other folders, and does not interpret ---- */
struct foreign_keys *session_foreign_keys(struct sql_session *session);
/* Returns the ON COMMIT actions of temporary tables (define/table/temporary.c). */
struct buf *session_on_commit(struct sql_session *session);

/* ---- what the session may do ---- */
/* Fails with 25006 in a read-only transaction. `command` is the name in the message. */
MUST_CHECK enum status session_forbid_read_only(struct sql_session *session,
                                                const char *command);
/* Fails with 25006 in maintenance mode. For a command that changes or locks rows. */
MUST_CHECK enum status session_forbid_maintenance(struct sql_session *session,
                                                  const char *command);
/* Under REPEATABLE READ, fails with 40001 if the query or its WITH list changes a table whose
 * definition is newer than the snapshot. */
MUST_CHECK enum status session_check_changed_tables(const struct sql_session *session,
                                                    struct sql_context *cx,
                                                    const struct query *query);
/* May the role keep a value of the setting with a role, a database or a routine? As in
 * PostgreSQL, custom settings are for superusers, too. */
MUST_CHECK enum status session_may_store_setting(struct sql_context *cx, const char *name,
                                                 bool *may_out);
/* Gives a notice if a SET clause names a role that is missing, or that this session could not
 * take. Only the call fails. */
MUST_CHECK enum status session_try_role(struct sql_context *cx, const char *setting,
                                        const char *name);
/* For a routine's SET clause that names a mode of the transaction. It has begun, so the clause
 * can only repeat its mode or make it read-only, which sets *read_only_io; else 25001. A NULL
 * value is RESET. */
MUST_CHECK enum status session_read_mode_clause(struct sql_context *cx, const char *name,
                                                const char *value, bool *read_only_io);

/* A user's text that no client has sent, such as a body, as the parser must get it under the
 * present standard_conforming_strings. It is `text` itself, or lies in `arena`. */
const char *session_standard_text(const struct sql_session *session, const char *text,
                                  struct arena *arena);
/* Does the server run code for the owner of a table or materialized view? That code must not
 * leave a trap in the session, such as a prepared statement. */
bool session_is_restricted(const struct sql_session *session);
/* 42501 in that code. `action` completes the sentence "cannot ..", as "execute LISTEN" does. */
MUST_CHECK enum status session_require_unrestricted(struct sql_session *session,
                                                    const char *action);
/* 42501 if that code runs as another role than the session's, and would change a setting. */
MUST_CHECK enum status session__check_may_set(struct sql_context *cx, const char *name);

/* These keep sql_only_reads_or_waits() up to date. A query counts as a reader until it, or a
 * statement that is nested in its step, has an effect. */
struct run;
void session_begin_step(struct sql_session *session, const struct run *run, bool is_nested);
void session_end_step(struct sql_session *session, bool is_nested);
