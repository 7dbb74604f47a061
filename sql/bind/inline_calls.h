/* inline_calls.h: the expressions of an index, with the bodies of users' functions in place of
 * their calls. Storage computes keys without a session, so it cannot call such a function.
 *
 * Promises: the result computes what the calls do in `cx`, and calls only immutable functions
 *           that need no session. Equal texts mean equal results.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's; needs a transaction in cx->txn.
 * Fails:    0A000 unless the body of each function is one SELECT or RETURN of such an
 *           expression; a function in PL/pgSQL or with a SET clause must be IMMUTABLE;
 *           42501 without the privilege EXECUTE on one of them.
 * See:      docs/adr/0017-computed-index-keys.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* Gives `expr` itself if it is NULL or calls no function of a user. Otherwise it appends the
 * result to `text` as a stored text over `table`. */
MUST_CHECK enum status inline_calls(struct sql_context *cx, const struct table_def *table,
                                    struct expr *expr, struct buf *text,
                                    struct expr **expr_out);
bool expr_calls_user_function(const struct expr *expr); /* NULL is fine */
