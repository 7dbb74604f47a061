/* statements.h: the functions that run utility statements, one for each row of
 * sql/parse/statements.def, and the session's headers that all of them need.
 *
 * Promises: the function is called in a transaction, with result->tag already set. It has a
 *           snapshot if its row says SNAPSHOT.
 * Thread:   the session's.
 * Fails:    the function reports its error in the diag of session_context(). The session then
 *           fails the transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

/* Runs run->compiled->ast. VACUUM ends the transaction that it runs in, which may also close
 * the portal that holds `run`. */
typedef enum status statement_fn(struct sql_session *session, struct run *run,
                                 struct sql_sink *sink, struct sql_result *result);
#define STATEMENT(kind, tag, flags, run) statement_fn statement_##run;
#define STATEMENT_CORE(kind, tag, flags)
#include "sql/parse/statements.def"
#undef STATEMENT
#undef STATEMENT_CORE

/* Returns the values of a SET as the text of the setting, in `arena`. */
const char *set_statement_text(struct arena *arena, const struct ast_set *set);
/* The same for any SET or RESET of one setting, also FROM CURRENT; NULL: the default. */
MUST_CHECK enum status set_statement_value(struct sql_context *cx, const struct ast_set *set,
                                           const char **value_out);
