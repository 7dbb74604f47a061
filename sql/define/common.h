/* common.h: the name lookups, locks and checks that all DDL statements use.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/locks/locks.h"

struct ast_create_sequence;
struct ast_relation;
struct index_def;
struct sequence_definition;
struct sql_context;
struct sql_session;
struct sql_sink;
struct table_def;
struct type;

MUST_CHECK enum status ddl__schema(struct sql_session *session,
                                   const struct ast_relation *relation, uint32_t *schema_out);
/* Moves a locked relation with its indexes and sequences to another schema (set_schema.c). */
MUST_CHECK enum status ddl__move_relation(struct sql_context *cx, const struct table_def *table,
                                          uint32_t schema, const char *schema_name);
/* Locks the table but none of its partitions, whatever the mode. */
MUST_CHECK enum status ddl__lock_alone(struct sql_session *session, struct object_id table,
                                       enum table_lock_mode mode);
/* Locks the table and all its partitions, whatever the mode. */
MUST_CHECK enum status ddl__lock_tree(struct sql_session *session, struct object_id id,
                                      enum table_lock_mode mode);
/* Fails with 55006 if an open cursor reads the table, or its rows await deferred checks. */
MUST_CHECK enum status ddl__check_idle(struct sql_session *session,
                                       const struct table_def *table, const char *verb);
/* The same, but cursors may read the table. */
MUST_CHECK enum status ddl__check_unwritten(struct sql_session *session,
                                            const struct table_def *table, const char *verb);
/* Fails with 55006 if an open cursor reads the index. */
MUST_CHECK enum status ddl__check_index_idle(struct sql_session *session,
                                             const struct index_def *index, const char *verb);
/* Makes an unused name as PostgreSQL does, in cx->arena: "t_a_key", then "t_a_key1". */
MUST_CHECK enum status ddl__make_name(struct sql_session *session, uint32_t schema,
                                      const char *name1, const char *name2, const char *label,
                                      const char **name_out);
/* Makes an unused name for a constraint, such as "t_a_check". `columns` may be NULL. */
MUST_CHECK enum status ddl__make_constraint_name(struct sql_session *session,
                                                 const struct table_def *table,
                                                 const char *columns, const char *label,
                                                 const char **name_out);
/* Fails with 42P07 if the schema has a relation of that name; `if_not_exists` makes that a
 * notice. */
MUST_CHECK enum status ddl__check_free_name(struct sql_session *session, uint32_t schema,
                                            const char *name, bool if_not_exists,
                                            struct sql_sink *sink, bool *taken_out);
/* As catalog_get_table(), but the current role must own the relation. ddl__find_relation()
 * requires that, too. */
MUST_CHECK enum status ddl__get_owned(struct sql_context *cx, const struct ast_relation *name,
                                      const struct table_def **table_out);
/* The same, but the privilege MAINTAIN is enough. */
MUST_CHECK enum status ddl__get_maintained(struct sql_context *cx,
                                           const struct ast_relation *name,
                                           const struct table_def **table_out);
/* Appends "public.t", with quotes where they are needed. */
void ddl__append_table(const struct table_def *table, struct buf *out);
MUST_CHECK enum status ddl__add_sequence(struct sql_session *session, uint32_t schema,
                                         const char *name, const struct type *type,
                                         const struct ast_create_sequence *options,
                                         struct object_id *id_out);
/* Applies the options of CREATE SEQUENCE (`old_type` is NULL) or ALTER SEQUENCE to `d`. */
MUST_CHECK enum status ddl__sequence_options(struct sql_context *cx,
                                             const struct ast_create_sequence *options,
                                             const struct type *old_type,
                                             const struct type *type,
                                             struct sequence_definition *d);
/* Applies OWNED BY table.column. */
MUST_CHECK enum status ddl__own_sequence(struct sql_session *session,
                                         const struct ast_create_sequence *statement,
                                         struct object_id sequence);
