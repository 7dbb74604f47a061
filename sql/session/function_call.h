/* function_call.h: running a function that is written in SQL.
 *
 * Promises: the body is planned once for each call in a statement, and reads by the snapshot of
 *           that statement. It changes nothing, so a call runs on any node.
 * Owns:     the plan lies in the state of the call; no execution outlives a row.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/func/user_function.h"

/* 0A000 unless the body is one query without effects. */
MUST_CHECK enum status function__bind(struct sql_context *cx,
                                      const struct user_function *function,
                                      struct query **query_out);
/* Gives `cx` the role and the search path of the routine's body. It borrows `function`. */
MUST_CHECK enum status function__enter(struct sql_context *cx,
                                       const struct user_function *function);
MUST_CHECK enum status function__call(struct func_call *call, uint32_t oid,
                                      const struct value *args, struct value *result_out);
