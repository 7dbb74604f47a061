/* function.h: what other statements need of function.c.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/functions.h"
#include "sql/define/define.h"
#include "sql/func/base_type.h"

/* 42809 if the routine is not of the kind that `ast` says. 42883 if no user has made it;
 * with `missing_ok`, *function_out is NULL. */
MUST_CHECK enum status ddl__find_function(struct sql_context *cx,
                                          const struct ast_signature *ast, bool missing_ok,
                                          struct user_function **function_out);
/* Finds and locks name `no` of the statement. *oid_out is 0 if there is none. */
MUST_CHECK enum status ddl__claim_function(struct sql_session *session,
                                           const struct ast_drop *statement, unsigned no,
                                           uint32_t *oid_out);
/* Drops what was claimed, unless it is gone already. */
MUST_CHECK enum status ddl__drop_function(struct sql_session *session, uint32_t oid,
                                          const struct drop_list *list, struct sql_sink *sink);
/* Finds and locks the cast from names[0] to names[1], one of which the current role owns. */
MUST_CHECK enum status ddl__lock_commented_cast(struct sql_session *session,
                                                const struct ast_type_name *names,
                                                uint32_t *id_out);
/* *found_out false: IF EXISTS has found no cast of a user. */
MUST_CHECK enum status ddl__drop_cast(struct sql_session *session,
                                      const struct ast_drop *statement, struct sql_sink *sink,
                                      bool *found_out);
/* Finds a built-in function or one of a user (builtin_function.c). A built-in aggregate gets
 * 0A000, whose message names `statement`. */
MUST_CHECK enum status ddl__find_any_function(struct sql_context *cx,
                                              const struct ast_signature *ast,
                                              const char *statement, uint32_t *oid_out);
/* The definition of what that has found. */
MUST_CHECK enum status ddl__describe_any_function(struct sql_context *cx, uint32_t oid,
                                                  struct user_function **function_out);
/* 0A000 for a built-in function that `what`, an operator or a cast, cannot stand for. */
MUST_CHECK enum status ddl__check_plain_builtin(struct sql_context *cx,
                                                const struct user_function *function,
                                                const char *what);
/* *oid_out is 0 unless the name means a built-in function, aggregate or operator. */
MUST_CHECK enum status ddl__find_builtin_routine(struct sql_context *cx,
                                                 const struct ast_signature *ast,
                                                 uint32_t *oid_out);
/* "f(integer, text)", with the name of `ast` and the types of `func`. */
const char *ddl__written_signature(struct sql_context *cx, const struct ast_signature *ast,
                                   const struct func *func);
/* 42725 */
enum status ddl__refuse_ambiguous(struct sql_context *cx, const struct ast_signature *ast);
bool ddl__is_builtin_function(const char *name);
/* 0A000 for a pseudo-type. */
MUST_CHECK enum status ddl__refuse_pseudo_type(struct sql_context *cx, const struct type *type);
MUST_CHECK enum status ddl__refuse_pseudo_parameters(struct sql_context *cx,
                                                     const struct func *func);
/* ddl__store_routine() with the body of `ast`, and with what that depends on. */
MUST_CHECK enum status ddl__store_with_body(struct sql_session *session,
                                            const struct ast_create_function *ast,
                                            struct user_function *function);
/* For a parameter, the state or the result of an aggregate: 42P13 for a polymorphic type that
 * no parameter tells, 0A000 for another pseudo-type. */
MUST_CHECK enum status ddl__check_aggregate_type(struct sql_context *cx,
                                                 const struct func *aggregate,
                                                 const struct type *type, const char *what);
/* For a function or procedure whose language and result are set. */
MUST_CHECK enum status ddl__check_pseudo_types(struct sql_context *cx,
                                               const struct user_function *function);
/* The two ends of CREATE of any routine. The first fills kind, name, schema and parameters. The
 * second checks privileges and what it replaces. */
MUST_CHECK enum status ddl__begin_routine(struct sql_session *session,
                                          const struct ast_create_function *ast,
                                          struct user_function *function_out);
MUST_CHECK enum status ddl__store_routine(struct sql_session *session, bool may_replace,
                                          struct user_function *function);
/* Finds the schema for a routine of this name, and checks that it may be made there. */
MUST_CHECK enum status ddl__place_routine(struct sql_session *session,
                                          const struct ast_signature *ast,
                                          uint32_t *schema_out);
/* Release 0.6.0 tells an aggregate from another routine by its name and number of arguments
 * alone. Until `finalize`, `new` must differ in these from those of `all`; else 0A000. */
MUST_CHECK enum status ddl__check_namesakes(struct sql_context *cx,
                                            const struct user_function *all,
                                            const struct user_function *new);
/* Gives `function` the schema and the name of `new`, where these are not NULL. It checks that
 * the routine may be there, and does not store it. */
MUST_CHECK enum status ddl__move_routine(struct sql_session *session,
                                         const struct ast_relation *new,
                                         struct user_function *function);
enum routine_change { ROUTINE_ALTER, ROUTINE_DROP, ROUTINE_DROP_IF_EXISTS };
/* ddl__find_function() with the privilege and the lock that the change needs. */
MUST_CHECK enum status ddl__lock_routine(struct sql_session *session,
                                         const struct ast_signature *ast,
                                         enum routine_change change,
                                         struct user_function **function_out);
/* 0A000 for a function of an extension, whose code relies on its attributes, such as STRICT. */
MUST_CHECK enum status ddl__check_redefinable(struct sql_context *cx,
                                              const struct user_function *function);
/* Changes what the clauses name, and leaves the rest (options.c). */
MUST_CHECK enum status ddl__apply_options(struct sql_session *session,
                                          const struct ast_routine_options *ast,
                                          struct user_function *function);

/* ---- operator.c ---- */
/* Changes the estimators that ALTER OPERATOR .. SET names, and does not store the operator. */
MUST_CHECK enum status ddl__alter_operator(struct sql_context *cx,
                                           const struct ast_operator *ast,
                                           struct user_function *changed);
/* The operator of this name whose operands have exactly the types of `wanted`; 0: none. */
MUST_CHECK enum status ddl__find_any_operator(struct sql_context *cx,
                                              const struct ast_relation *name,
                                              struct func wanted, uint32_t *oid_out);

/* ---- internal.c ---- */
/* As bind_type_name(), but it also finds cstring, internal, shells and system row types. */
MUST_CHECK enum status ddl__signature_type(struct sql_context *cx,
                                           const struct ast_type_name *name,
                                           const struct type **type_out);
/* Checks and stores a function in the language internal, of which all but the body is read. */
MUST_CHECK enum status ddl__create_internal(struct sql_session *session,
                                            const struct ast_create_function *ast,
                                            struct user_function *function);
/* The type that such a function reads or shows. NULL: its signature does not fit that role. */
const struct type *ddl__served_type(const struct user_function *function,
                                    enum base_function role);
