/* stored_body.h: the body of a routine that was written with RETURN or BEGIN ATOMIC. It is
 * bound at CREATE, and kept as stored texts (stored.h) with semicolons between them. RETURN is
 * kept as a SELECT.
 * Owns:   results lie in cx->arena.
 * Thread: the session's; needs a transaction in cx->txn.
 * Fails:  as the binder does; 0A000 for what cannot be kept.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/user_function.h"
#include "sql/parse/ast.h"

/* Sets the body of `routine` and its form. Appends to `needs`: struct column_need. */
MUST_CHECK enum status stored_body_make(struct sql_context *cx,
                                        const struct ast_create_function *ast,
                                        struct user_function *routine, struct buf *needs);
/* As pg_get_function_sqlbody() gives it; appends to `out`. */
MUST_CHECK enum status stored_body_show(struct sql_context *cx,
                                        const struct user_function *routine, struct buf *out);
