/* call_body.h: the body of a function in LANGUAGE sql, for the planner to put in the place of
 * its call.
 *
 * Promises: a body is bound and authorized as it would be when the call runs. It only reads,
 *           and has the parameters of the function. A body that fails to bind is not given:
 *           its call reports the error, if it ever runs.
 * Owns:     results lie in cx->arena.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

/* `call` is an EXPR_FUNC with a user_call. NULL: the body is not one such SELECT. */
struct query *call_body(struct sql_context *cx, const struct expr *call);
/* call_body() without FROM, WHERE and sub-queries, as a value of the result's type. */
struct expr *call_body_value(struct sql_context *cx, const struct expr *call);
/* Would PostgreSQL read the body when it plans a call? Only the declaration counts. */
bool call_body_may_be_inlined(const struct user_function *function);
/* That, or a STRICT set, whose table PostgreSQL locks as early if it has the result's type. */
bool call_body_is_locked_early(const struct user_function *function);
/* The body of such a function, only to find its tables: it may have effects, and only that of a
 * set has its policies. NULL: it is not one valid SELECT. Only a wait for a lock can fail. */
MUST_CHECK enum status call_body_for_locks(struct sql_context *cx, const struct expr *call,
                                           struct query **body_out);
/* By the number in call->args: the body is one expression that does not read the argument. That
 * body may have effects. */
const bool *call_body_ignored_args(struct sql_context *cx, const struct expr *call);
