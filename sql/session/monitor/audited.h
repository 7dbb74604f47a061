/* audited.h: what a session reports to the audit log of its node.
 *
 * Promises: each statement that changes definitions, roles or privileges is reported with its
 *           outcome. From the first one that succeeds, so are the transaction's savepoints and
 *           its end. No string literal or comment is reported, except for a value that
 *           ALTER SYSTEM has taken.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/prepared.h"

/* `ast` has run; it is one of the statements of `prepared`. */
void audited_statement(struct sql_session *session, const struct sql_prepared *prepared,
                       const struct ast_statement *ast, const struct sql_result *result);
/* A function of the running statement has ended with `status`. `detail` may be NULL. */
void audited_call(struct sql_context *cx, const char *function, enum status status,
                  const char *detail);
/* An error has undone a block of PL/pgSQL, which began at this `audited_count`. */
void audited_block_undone(struct sql_session *session, uint64_t count_before);
/* `status`: "committed", "rolled back", or the SQLSTATE of a commit that failed. */
void audited_transaction_end(struct sql_session *session, const char *status);
