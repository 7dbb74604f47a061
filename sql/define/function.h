/* function.h: what other statements need of define/function.c.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/functions.h"
#include "sql/session/session_internal.h"

/* 42883 if no user has made such a function; with `missing_ok`, *function_out is NULL. */
MUST_CHECK enum status ddl__find_function(struct sql_context *cx,
                                          const struct ast_signature *ast, bool missing_ok,
                                          struct user_function **function_out);
/* Drops name `no` of the statement. */
MUST_CHECK enum status ddl__drop_function(struct sql_session *session,
                                          const struct ast_drop *statement, unsigned no,
                                          struct sql_sink *sink, bool *found_out);
bool ddl__is_builtin_function(const char *name);
