/* user_type.h: the checks and the drop of user-defined types.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/define/define.h"
#include "storage/txn/locks/locks.h"

struct ast_create_domain;
struct ast_drop;
struct ast_relation;
struct sql_context;
struct sql_session;
struct sql_sink;
struct table_def;
struct type;

/* ---- enum.c ---- */
/* Finds a type, locks it, and looks again; *type_out NULL: there is none. */
MUST_CHECK enum status ddl__lock_type(struct sql_session *session,
                                      const struct ast_relation *name,
                                      enum table_lock_mode mode, const struct type **type_out);
/* Fails with 42710 if the schema has a type of that name. */
MUST_CHECK enum status ddl__check_free_type(struct sql_context *cx, uint32_t schema,
                                            const char *name);
/* The same for a new type that may fill a shell. */
MUST_CHECK enum status ddl__check_free_or_shell(struct sql_context *cx, uint32_t schema,
                                                const char *name);
/* Gives a locked type that schema and name, if they are free. */
MUST_CHECK enum status ddl__move_type(struct sql_session *session, const struct type *type,
                                      uint32_t schema, const char *name);
/* Fails with 42809 for an array type, which changes only with its element type. */
MUST_CHECK enum status ddl__check_no_array(struct sql_context *cx, const struct type *type);
/* Finds and locks name `no` of the statement. *oid_out is 0 if there is none. */
MUST_CHECK enum status ddl__claim_type(struct sql_session *session,
                                       const struct ast_drop *statement, unsigned no,
                                       uint32_t *oid_out);
/* Drops what was claimed, unless it is gone already. */
MUST_CHECK enum status ddl__drop_type(struct sql_session *session, uint32_t oid,
                                      const struct drop_list *list, struct sql_sink *sink);

/* ---- domain.c ---- */
/* Gives a new domain the CHECK constraints of the statement. */
MUST_CHECK enum status ddl__add_domain_checks(struct sql_session *session, uint32_t domain,
                                              const struct ast_create_domain *statement);

/* ---- composite.c ---- */
/* These fail with 0A000 if stored values of the relation's row type prevent a change of the
 * type of column `no`, or the drop of a column. */
MUST_CHECK enum status ddl__check_field_unused(struct sql_context *cx,
                                               const struct table_def *relation, unsigned no);
MUST_CHECK enum status ddl__check_field_unindexed(struct sql_context *cx,
                                                  const struct table_def *relation);
/* Warns that a column is filled in the table's rows, but not in stored values of its row type.
 * PostgreSQL refuses such a column; release 0.6.0 has accepted it. */
MUST_CHECK enum status ddl__warn_field_unfilled(struct sql_context *cx,
                                                const struct table_def *relation,
                                                const char *name);
