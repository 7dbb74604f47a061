/* tablespace.h: the TABLESPACE clauses of other statements.
 *
 * Tablespaces are given as pg_class has them: 0 is pg_default.
 * See: docs/ops/tablespaces.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/maintenance/maintenance.h"

/* For a new relation in `schema`. `name` NULL: default_tablespace decides. Checks the right to
 * create in it. */
MUST_CHECK enum status ddl__choose_tablespace(struct sql_session *session, const char *name,
                                              uint32_t schema, uint32_t *tablespace_out);
MUST_CHECK enum status ddl__name_tablespace(struct sql_context *cx, uint32_t tablespace,
                                            const char **name_out);
/* A partition, or its index, goes to the tablespace of its parent, unless *name_io names
 * one. */
MUST_CHECK enum status ddl__inherit_tablespace(struct sql_context *cx, uint32_t of_parent,
                                               const char **name_io);
/* SET TABLESPACE of `table`, or of `index` if that is not NULL. The table is locked. */
MUST_CHECK enum status ddl__set_tablespace(struct sql_session *session,
                                           const struct table_def *table,
                                           const struct index_def *index, const char *name);
/* Undoes a committed move, in a new transaction, and takes the lock for that. Fails if the
 * relation has moved again, or if it, its ownership or its old tablespace is gone. */
MUST_CHECK enum status ddl__move_back(struct sql_session *session,
                                      const struct relation_move *move);
/* 22023 if `setting` is default_tablespace and `value` names none. */
MUST_CHECK enum status ddl__check_default_tablespace(struct sql_session *session,
                                                     const char *setting, const char *value);
