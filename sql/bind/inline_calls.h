/* inline_calls.h: the expressions of an index, with the bodies of users' functions in place of
 * their calls. Storage computes keys without a session, so it cannot call such a function.
 *
 * Promises: the result computes what the calls do in `cx`, and calls only immutable functions
 *           that need no session. Equal texts mean equal results.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's; needs a transaction in cx->txn.
 * Fails:    0A000 for a body that reads a table or is not immutable; a function in PL/pgSQL,
 *           with a query or with a SET clause must be IMMUTABLE, or be called by one that is;
 *           42501 without the privilege EXECUTE on one of them.
 * See:      docs/adr/0017-computed-index-keys.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* The hint of that 42501. A key program that holds this text waits for a privilege. */
#define PRIVILEGE_HINT "The owner of the table needs this privilege for a unique index."

/* Gives `expr` itself if it is NULL or calls no function of a user. Otherwise it appends the
 * result to `text` as a stored text over `table`.
 * If an IMMUTABLE function cannot be computed without a session, or a privilege is lacking, the
 * result is a NULL, and *omitted_out says why. If `omitted_out` is NULL, the first case is
 * 0A000, and the second gives an expression that fails with 42501 for every row. */
MUST_CHECK enum status inline_calls(struct sql_context *cx, const struct table_def *table,
                                    struct expr *expr, struct buf *text,
                                    const char **omitted_out, struct expr **expr_out);
/* Returns an error as the detail of the warning that an index has no keys. */
const char *inline_refusal_text(struct arena *arena, const struct diag *refusal);
bool expr_calls_user_function(const struct expr *expr); /* NULL is fine */
bool query_calls_user_function(const struct query *query);
/* As in PostgreSQL, a simple function in SQL is judged by its body, whatever its mark says. */
enum volatility inlined_volatility(struct sql_context *cx, const struct expr *expr);
/* Is it immutable by the marks of its functions, or by inlined_volatility()? */
bool expr_counts_as_immutable(struct sql_context *cx, const struct expr *expr);

/* ---- for those who translate a body ---- */
/* Is it a SELECT of one value, with at most a WHERE, and without sub-queries? */
bool query_is_one_expression(const struct query *query);
/* 0A000, with `why` as its detail. */
enum status inline_refuse(struct sql_context *cx, const struct user_function *function,
                          const char *why);
