/* foreign.h: what other statements need of wrappers, servers and foreign tables.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/foreign.h"
#include "sql/define/define.h"

/* One transaction at a time changes wrappers, servers and mappings. Afterwards the snapshot
 * shows all earlier changes; 40001 under REPEATABLE READ if it may not. */
MUST_CHECK enum status foreign__lock(struct sql_session *session);
/* OWNER TO of a wrapper or a server. `role` is as in ast_role.h. */
MUST_CHECK enum status foreign__change_owner(struct sql_context *cx, uint32_t id,
                                             const char *role);
/* Creates the wrapper of an extension. */
MUST_CHECK enum status foreign__add_member(struct sql_session *session, const char *name,
                                           uint32_t extension);

/* ---- foreign_options.c ---- */
/* Changes object->options, or with `of_column_io` those of a column of that table, and lets the
 * wrapper check the result. Writes no row. */
MUST_CHECK enum status foreign__apply_options(struct sql_context *cx,
                                              struct foreign_object *object,
                                              const struct ast_foreign_options *changes,
                                              struct value *of_column_io);

/* ---- foreign_table.c ---- */
/* Refuses what a foreign table cannot have. Does nothing if the statement names no server. */
MUST_CHECK enum status foreign__begin_create(struct sql_session *session,
                                             const struct ast_create_table *statement,
                                             uint32_t schema);
/* Gives the new relation its server and options. Only a foreign table may have options. */
MUST_CHECK enum status foreign__finish_create(struct sql_session *session,
                                              const struct ast_create_table *statement,
                                              struct object_id table);
/* Refuses the commands that are not built for a foreign table, or that it cannot take. */
MUST_CHECK enum status foreign__check_alter(struct sql_context *cx,
                                            const struct table_def *table,
                                            const struct ast_alter_table *statement);
/* Keeps the OPTIONS (..) of a new column. Any other kind of table gets a warning for them. */
MUST_CHECK enum status foreign__finish_column(struct sql_session *session,
                                              struct object_id table,
                                              const struct ast_column_def *column);
/* OPTIONS (..) of the column, or with `column` NULL of the table, which is locked. */
MUST_CHECK enum status foreign__alter_options(struct sql_session *session,
                                              struct object_id table, const char *column,
                                              const struct ast_foreign_options *changes);
/* 0A000 for `what`, which is such as "inheritance", if the relation is a foreign table. */
MUST_CHECK enum status foreign__refuse(struct sql_context *cx, const struct table_def *table,
                                       const char *what);
