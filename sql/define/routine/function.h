/* function.h: what other statements need of function.c.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/functions.h"
#include "sql/define/define.h"

/* 42809 if the routine is not of the kind that `ast` says. 42883 if no user has made it;
 * with `missing_ok`, *function_out is NULL. */
MUST_CHECK enum status ddl__find_function(struct sql_context *cx,
                                          const struct ast_signature *ast, bool missing_ok,
                                          struct user_function **function_out);
/* Drops name `no` of the statement. */
MUST_CHECK enum status ddl__drop_function(struct sql_session *session,
                                          const struct ast_drop *statement, unsigned no,
                                          struct sql_sink *sink, bool *found_out);
/* The same over built-in functions and those of users together (builtin_function.c). */
MUST_CHECK enum status ddl__find_any_function(struct sql_context *cx,
                                              const struct ast_signature *ast,
                                              uint32_t *oid_out);
/* 42725 */
enum status ddl__refuse_ambiguous(struct sql_context *cx, const struct ast_signature *ast);
bool ddl__is_builtin_function(const char *name);
/* 0A000 for a pseudo-type. */
MUST_CHECK enum status ddl__refuse_pseudo_type(struct sql_context *cx, const struct type *type);
/* The two ends of CREATE of any routine. The first fills kind, name, schema and parameters. The
 * second checks privileges and what it replaces. */
MUST_CHECK enum status ddl__begin_routine(struct sql_session *session,
                                          const struct ast_create_function *ast,
                                          struct user_function *function_out);
MUST_CHECK enum status ddl__store_routine(struct sql_session *session, bool may_replace,
                                          struct user_function *function);
