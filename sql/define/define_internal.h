/* define_internal.h: what the files of sql/define share.
 *
 * Thread: the session's.
 * Fails:  in the diag of session_context(), or of `cx`.
 * See:    define.h for the functions that other folders use, too.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/define.h"
#include "sql/func/value_text.h"
#include "sql/session/statements.h"

struct index_exprs;
struct index_program;
struct new_index;

/* ---- names and locks ---- */
MUST_CHECK enum status ddl__schema(struct sql_session *session,
                                   const struct ast_relation *relation, uint32_t *schema_out);
/* Finds a relation of any kind, and for an index also its table. *table_out is NULL if there
 * is none. */
MUST_CHECK enum status ddl__find_relation(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          const struct table_def **table_out,
                                          const struct index_def **index_out);
/* Locks the table but none of its partitions, whatever the mode. */
MUST_CHECK enum status ddl__lock_alone(struct sql_session *session, struct object_id table,
                                       enum table_lock_mode mode);
/* Locks the table and all its partitions, whatever the mode. */
MUST_CHECK enum status ddl__lock_tree(struct sql_session *session, struct object_id id,
                                      enum table_lock_mode mode);
/* Finds a type, locks it, and looks again; *type_out NULL: there is none. */
MUST_CHECK enum status ddl__lock_type(struct sql_session *session,
                                      const struct ast_relation *name,
                                      enum table_lock_mode mode, const struct type **type_out);
/* Fails with 55006 if an open cursor reads the table, or its rows await deferred checks. */
MUST_CHECK enum status ddl__check_idle(struct sql_session *session,
                                       const struct table_def *table, const char *verb);
/* Fails with 55006 if an open cursor reads the index, which is to be dropped. */
MUST_CHECK enum status ddl__check_index_idle(struct sql_session *session,
                                             const struct index_def *index);
/* Makes an unused name as PostgreSQL does, in cx->arena: "t_a_key", then "t_a_key1". */
MUST_CHECK enum status ddl__make_name(struct sql_session *session, uint32_t schema,
                                      const char *name1, const char *name2, const char *label,
                                      const char **name_out);
/* Makes an unused name for a constraint, such as "t_a_check". `columns` may be NULL. */
MUST_CHECK enum status ddl__make_constraint_name(struct sql_session *session,
                                                 const struct table_def *table,
                                                 const char *columns, const char *label,
                                                 const char **name_out);
/* Returns "a_b" for the columns a and b, as a part of the name of an index. */
const char *ddl__column_names(struct arena *arena, const struct table_def *table,
                              const struct index_column *columns, unsigned count);
MUST_CHECK enum status ddl__check_key_size(struct sql_context *cx, unsigned count);

/* ---- tables, indexes and types ---- */
MUST_CHECK enum status ddl__create_table(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__alter_table(struct sql_session *session,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);
/* Runs the statement's commands on a table that is locked and supports them. */
MUST_CHECK enum status ddl__run_commands(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_table *statement,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_relations(struct sql_session *session,
                                           const struct ast_drop *statement,
                                           struct sql_sink *sink);
MUST_CHECK enum status ddl__create_index(struct sql_session *session,
                                         const struct ast_create_index *statement,
                                         struct sql_sink *sink);
/* Compiles the expressions of an index for catalog_add_index(). It fills all of `program`
 * except the names and types of the columns. */
MUST_CHECK enum status ddl__make_index_program(struct sql_context *cx,
                                               const struct table_def *table,
                                               struct index_exprs *exprs,
                                               struct index_program *program,
                                               struct new_index *index);
/* Fails with 42P07 if the schema has a relation of that name; `if_not_exists` makes that a
 * notice. */
MUST_CHECK enum status ddl__check_free_name(struct sql_session *session, uint32_t schema,
                                            const char *name, bool if_not_exists,
                                            struct sql_sink *sink, bool *taken_out);
MUST_CHECK enum status ddl__add_column(struct sql_session *session, struct object_id table_id,
                                       const struct ast_alter_command *command,
                                       struct sql_sink *sink);
/* These fail with 0A000 if stored values of the relation's row type prevent a change of the
 * type of column `no`, or the drop of a column. */
MUST_CHECK enum status ddl__check_field_unused(struct sql_context *cx,
                                               const struct table_def *relation, unsigned no);
MUST_CHECK enum status ddl__check_field_unindexed(struct sql_context *cx,
                                                  const struct table_def *relation);
/* Fails with 42710 if the schema has a type of that name. */
MUST_CHECK enum status ddl__check_free_type(struct sql_context *cx, uint32_t schema,
                                            const char *name);
/* As catalog_get_table(), but the current role must own the relation. ddl__find_relation()
 * requires that, too. */
MUST_CHECK enum status ddl__get_owned(struct sql_context *cx, const struct ast_relation *name,
                                      const struct table_def **table_out);
/* *found_out is false if there is no such type. */
MUST_CHECK enum status ddl__drop_type(struct sql_session *session,
                                      const struct ast_drop *statement,
                                      const struct ast_relation *name, struct sql_sink *sink,
                                      bool *found_out);
/* Appends "public.t", with quotes where they are needed. */
void ddl__append_table(const struct table_def *table, struct buf *out);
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
/* Replaces the name by an identity's SEQUENCE NAME, if `options` (may be NULL) has one. */
MUST_CHECK enum status ddl__take_sequence_name(struct sql_session *session, uint32_t schema,
                                               const struct ast_create_sequence *options,
                                               const char **name_io);
/* Creates the sequences of serial columns before the table, whose defaults name them. */
MUST_CHECK enum status ddl__add_serial_sequences(struct sql_session *session,
                                                 const struct ast_create_table *statement,
                                                 uint32_t schema, struct new_column *columns,
                                                 struct object_id *sequences);

/* ---- constraints ---- */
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
/* Finds out whether the table has a row that is committed now, or is the transaction's own. */
MUST_CHECK enum status ddl__has_rows(struct sql_context *cx, struct object_id table,
                                     bool *has_out);
/* Adds a key again that was removed while its columns changed. It looks up the key's index
 * anew, and validates the rows if `checks`. */
MUST_CHECK enum status ddl__restore_foreign_key(struct sql_session *session,
                                                const struct constraint_def *key, bool checks);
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

/* ---- commands of ALTER TABLE, and parts of CREATE TABLE ---- */
MUST_CHECK enum status ddl__check_column_name(struct sql_context *cx, const char *name);
MUST_CHECK enum status ddl__drop_column(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_command *command,
                                        struct sql_sink *sink);
MUST_CHECK enum status ddl__add_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__set_identity(struct sql_session *session, struct object_id table,
                                         const struct ast_alter_command *command,
                                         struct sql_sink *sink);
MUST_CHECK enum status ddl__drop_identity(struct sql_session *session, struct object_id table,
                                          const struct ast_alter_command *command,
                                          struct sql_sink *sink);
/* A command of ALTER TABLE, run on a relation that is locked. */
typedef enum status alter_command_fn(struct sql_session *session, struct object_id relation,
                                     const struct ast_alter_command *command,
                                     struct sql_sink *sink);
alter_command_fn ddl__alter_constraint, ddl__set_statistics, ddl__set_storage;
alter_command_fn ddl__set_compression;
alter_command_fn ddl__alter_column_options, ddl__switch_user_triggers, ddl__switch_all_triggers;
alter_command_fn ddl__set_replica_identity, ddl__set_cluster, ddl__set_logged;
/* Marks a new relation as UNLOGGED if the statement has named it so. */
MUST_CHECK enum status ddl__note_unlogged(struct sql_context *cx,
                                          const struct ast_relation *name,
                                          struct object_id relation);
MUST_CHECK enum status ddl__alter_options(struct sql_context *cx, struct object_id relation,
                                          enum relation_kind kind,
                                          const struct ast_alter_command *command);
/* Fails with 0A000 for a check option of a view that is not updatable. */
MUST_CHECK enum status ddl__check_view_options(struct sql_context *cx,
                                               const struct query *query, const char *options);
/* A new table becomes a materialized view of the query, without rows. */
MUST_CHECK enum status ddl__materialize(struct sql_context *cx, struct object_id table,
                                        const struct query *query);
/* Applies the options of ALTER SEQUENCE. */
MUST_CHECK enum status ddl__change_sequence(struct sql_session *session,
                                            const struct ast_create_sequence *ast,
                                            const struct table_def *sequence);
MUST_CHECK enum status ddl__alter_types(struct sql_session *session, struct object_id table,
                                        const struct ast_alter_table *statement,
                                        struct sql_sink *sink);
/* Fails with 23502 if the column is NULL in some row. `column_no` counts from 0. */
MUST_CHECK enum status ddl__set_not_null(struct sql_session *session, struct object_id table,
                                         unsigned column_no);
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
/* Finds the sequence of identity column `no`, which counts from 0. */
MUST_CHECK enum status ddl__identity_sequence(struct sql_context *cx, struct object_id table,
                                              unsigned no,
                                              const struct table_def **sequence_out);
/* CREATE TABLE (LIKE ..) has two steps. The first returns the statement with the copied
 * columns and constraints. The second copies the rest, once the table exists. */
MUST_CHECK enum status ddl__add_likes(struct sql_session *session,
                                      const struct ast_create_table *statement,
                                      struct ast_create_table *all_out);
MUST_CHECK enum status ddl__finish_likes(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct object_id table, struct sql_sink *sink);

/* ---- table/temporary.c ---- */
MUST_CHECK enum status temporary__check_on_commit(struct sql_context *cx, uint32_t schema,
                                                  enum ast_on_commit on_commit);
void temporary__note(struct sql_session *session, struct object_id table,
                     enum ast_on_commit on_commit);

/* ---- sequences and columns ---- */
/* Applies OWNED BY table.column. */
MUST_CHECK enum status ddl__own_sequence(struct sql_session *session,
                                         const struct ast_create_sequence *statement,
                                         struct object_id sequence);
/* Checks that column `no` of a query's result has a storable type and a name of its own. */
MUST_CHECK enum status ddl__check_new_column(struct sql_context *cx,
                                             const struct new_column *columns, unsigned no);
MUST_CHECK enum status ddl__bind_columns(struct sql_session *session,
                                         const struct ast_column_def *column,
                                         struct new_column *out);
