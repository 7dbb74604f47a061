/* table.h: the steps of CREATE TABLE and ALTER TABLE: columns, constraints, options and
 * identities.
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/parse/ast.h"

struct new_column;
struct sql_sink;

/* A command of ALTER TABLE, run on a relation that is locked. */
typedef enum status alter_command_fn(struct sql_session *session, struct object_id relation,
                                     const struct ast_alter_command *command,
                                     struct sql_sink *sink);

/* ---- create.c ---- */
MUST_CHECK enum status ddl__create_table(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct sql_sink *sink);
/* Puts the stored form of a column's default into `out`, which has its name and type. */
MUST_CHECK enum status ddl__store_default(struct sql_context *cx, const struct ast_expr *ast,
                                          struct new_column *out);
/* Stores the expression of a generated column that exists already. */
MUST_CHECK enum status ddl__generate_column(struct sql_context *cx, const struct ast_expr *ast,
                                            const struct table_def *table, unsigned no);
/* Finds the first generated column from `from` on that reads column `no`. *reader_out is
 * column_count if there is none. */
MUST_CHECK enum status ddl__find_generated(struct sql_context *cx,
                                           const struct table_def *table, unsigned no,
                                           unsigned from, unsigned *reader_out);
/* Creates the sequences of serial columns before the table, whose defaults name them. */
MUST_CHECK enum status ddl__add_serial_sequences(struct sql_session *session,
                                                 const struct ast_create_table *statement,
                                                 uint32_t schema, struct new_column *columns,
                                                 struct object_id *sequences);
/* For a relation that stores rows. Views and composite types have no system columns. */
MUST_CHECK enum status ddl__check_column_name(struct sql_context *cx, const char *name);
/* Checks that column `no` of a query's result has a storable type and a name of its own. */
MUST_CHECK enum status ddl__check_new_column(struct sql_context *cx,
                                             const struct new_column *columns, unsigned no);
MUST_CHECK enum status ddl__bind_columns(struct sql_session *session,
                                         const struct ast_column_def *column,
                                         struct new_column *out);

/* ---- alter_table.c ---- */
MUST_CHECK enum status ddl__alter_table(struct sql_session *session,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);
/* Runs a command of ALTER TYPE on a table of that type, and on the tables below it. */
MUST_CHECK enum status ddl__alter_with_type(struct sql_session *session, struct object_id table,
                                            const struct ast_alter_command *command);
/* Runs the statement's commands on a table that is locked and supports them. */
MUST_CHECK enum status ddl__run_commands(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_table *statement,
                                         struct sql_sink *sink);
/* The same for one command that needs no other pass. It does not reach the table's children. */
MUST_CHECK enum status ddl__run_command(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_command *command);
MUST_CHECK enum status ddl__add_column(struct sql_session *session, struct object_id table_id,
                                       const struct ast_alter_command *command,
                                       struct sql_sink *sink);

/* ---- identity.c ---- */
/* Replaces the name by an identity's SEQUENCE NAME, if `options` (may be NULL) has one. */
MUST_CHECK enum status ddl__take_sequence_name(struct sql_session *session, uint32_t schema,
                                               const struct ast_create_sequence *options,
                                               const char **name_io);
MUST_CHECK enum status ddl__add_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__set_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_identity(struct sql_session *session, struct object_id table,
                                          const struct ast_alter_command *command,
                                          struct sql_sink *sink);
/* Finds the sequence of identity column `no`, which counts from 0. */
MUST_CHECK enum status ddl__identity_sequence(struct sql_context *cx, struct object_id table,
                                              unsigned no,
                                              const struct table_def **sequence_out);

/* ---- foreign_key.c ---- */
MUST_CHECK enum status ddl__add_foreign_key(struct sql_session *session, struct object_id table,
                                            const struct ast_constraint *ast);
/* Checks the rows, unless the key is NOT VALID, and adds it without derived keys. */
MUST_CHECK enum status ddl__store_foreign_key(struct sql_session *session,
                                              struct constraint_def *key);
/* Fails with 23503 if a row refers to a key that does not exist. */
MUST_CHECK enum status ddl__check_references(struct sql_session *session,
                                             const struct constraint_def *key);
/* Fails with 23503 if a row refers to the partition of a derived key. */
MUST_CHECK enum status ddl__check_unreferenced(struct sql_session *session,
                                               const struct constraint_def *key);
/* Gives the key an unused name as PostgreSQL does, such as "t_a_fkey". */
MUST_CHECK enum status ddl__name_foreign_key(struct sql_session *session,
                                             const struct table_def *table,
                                             struct constraint_def *key);
/* Adds a key again that was removed while its columns changed. It looks up the key's index
 * anew, and validates the rows if `checks`. */
MUST_CHECK enum status ddl__restore_foreign_key(struct sql_session *session,
                                                const struct constraint_def *key, bool checks);

/* ---- constraint.c ---- */
/* Finds out whether the table has a row that is committed now, or is the transaction's own. */
MUST_CHECK enum status ddl__has_rows(struct sql_context *cx, struct object_id table,
                                     bool *has_out);
/* 23514 if the stored condition is false for a row. `role` computes it; 0: the current one. */
MUST_CHECK enum status ddl__check_rows(struct sql_session *session,
                                       const struct table_def *table, uint32_t role,
                                       const char *condition, const char *name);
/* Fails with 42710 if the table has a constraint of that name. */
MUST_CHECK enum status ddl__check_constraint_name(struct sql_context *cx,
                                                  const struct table_def *table,
                                                  const char *name);
MUST_CHECK enum status ddl__drop_constraint(struct sql_session *session, struct object_id table,
                                            const struct ast_alter_command *command,
                                            struct sql_sink *sink);
MUST_CHECK enum status ddl__validate_constraint(struct sql_session *session,
                                                struct object_id table,
                                                const struct ast_alter_command *command,
                                                struct sql_sink *sink);
MUST_CHECK enum status ddl__add_constraint(struct sql_session *session, struct object_id table,
                                           const struct ast_constraint *constraint,
                                           struct sql_sink *sink);
MUST_CHECK enum status ddl__add_check(struct sql_session *session, struct object_id table,
                                      const struct ast_constraint *constraint,
                                      struct origin origin);
alter_command_fn ddl__alter_constraint, ddl__set_statistics, ddl__set_storage;
/* Fails with 23502 if the column is NULL in some row. `column_no` counts from 0. */
MUST_CHECK enum status ddl__set_not_null(struct sql_session *session, struct object_id table,
                                         unsigned column_no);

/* ---- alter_column.c ---- */
/* rewrite_begin() of a visible change, in which the functions of users among `values` may read
 * the table as it was. The caller ends *rewrite_out, also after a failure. */
struct rewrite;
MUST_CHECK enum status ddl__begin_rewrite(struct sql_session *session,
                                          const struct table_def *table,
                                          struct expr *const *values,
                                          struct rewrite **rewrite_out);
MUST_CHECK enum status ddl__drop_column(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_command *command,
                                        struct sql_sink *sink);
MUST_CHECK enum status ddl__alter_types(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);

/* ---- alter_options.c ---- */
alter_command_fn ddl__set_compression;
/* `method` NULL: the column's definition names none, and nothing changes. */
MUST_CHECK enum status ddl__compress_column(struct sql_session *session,
                                            struct object_id relation, const char *column,
                                            const char *method);
alter_command_fn ddl__alter_column_options, ddl__switch_user_triggers, ddl__switch_all_triggers;
MUST_CHECK enum status ddl__alter_options(struct sql_context *cx, struct object_id relation,
                                          enum relation_kind kind,
                                          const struct ast_alter_command *command);
/* Stores the `toast.*` options of a new table. storage_options() has checked them. */
MUST_CHECK enum status ddl__keep_toast_options(struct sql_context *cx, struct object_id table,
                                               const struct ast_option_list *options);

/* ---- alter_properties.c ---- */
/* An index of the table that can order its rows. */
MUST_CHECK enum status ddl__find_cluster_index(struct sql_context *cx,
                                               const struct table_def *table, const char *name,
                                               const struct index_def **index_out);
/* `index` NULL: none keeps the mark. */
MUST_CHECK enum status ddl__mark_clustered(struct sql_context *cx,
                                           const struct table_def *table,
                                           const struct index_def *index);
alter_command_fn ddl__set_replica_identity, ddl__set_cluster, ddl__set_logged;
/* Marks a new relation as UNLOGGED if the statement has named it so. */
MUST_CHECK enum status ddl__note_unlogged(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          struct object_id relation);

/* ---- like.c ---- */
/* Applies `name WITH OPTIONS ..` to a column that `all` has from its parent or its type. */
MUST_CHECK enum status ddl__add_column_options(struct sql_context *cx,
                                               const struct ast_column_def *options,
                                               struct ast_create_table *all);
/* CREATE TABLE (LIKE ..) has two steps. The first returns the statement with the copied
 * columns and constraints. The second copies the rest, once the table exists. */
MUST_CHECK enum status ddl__add_likes(struct sql_session *session,
                                      const struct ast_create_table *statement,
                                      struct ast_create_table *all_out);
MUST_CHECK enum status ddl__finish_likes(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct object_id table, struct sql_sink *sink);

/* ---- temporary.c ---- */
MUST_CHECK enum status temporary__check_on_commit(struct sql_context *cx, uint32_t schema,
                                                  enum ast_on_commit on_commit);
void temporary__note(struct sql_session *session, struct object_id table,
                     enum ast_on_commit on_commit);

/* ---- rule.c ---- */
MUST_CHECK enum status ddl__switch_rule(struct sql_session *session, struct object_id id,
                                        const struct ast_alter_command *command,
                                        struct sql_sink *sink);
