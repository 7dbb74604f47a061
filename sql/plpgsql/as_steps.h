/* as_steps.h: a function in PL/pgSQL as an expression for an index (sql/func/key_step.h).
 *
 * Promises: it computes what a call does, but sends no notices. It needs no session.
 * Owns:     the result lies in cx->arena.
 * Fails:    with the errors of the body; 0A000 for a statement that needs a session, which the
 *           message names.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* Parameter n of the result stands for input n of the function. Calls of users' functions
 * remain in it. */
MUST_CHECK enum status plpgsql_as_steps(struct sql_context *cx,
                                        const struct user_function *function, bool is_ascii,
                                        struct expr **expr_out);
