/* inherit.h: the definitions of tables that inherit from others.
 *
 * Promises: a child has the columns and CHECKs of its parents, each as an object of its own
 *           that counts the parents which have it. Indexes, keys, triggers and policies are not
 *           inherited. A command changes the table that it names, and then the children.
 * Locks:    a parent is locked before its children. ddl_lock() locks no child.
 * Thread:   the session's.
 * See:      docs/adr/0101-inheritance.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/objects/inheritance.h"
#include "sql/define/table/table.h"
#include "storage/txn/locks/locks.h"

/* ---- inherit_create.c ---- */
struct inherited_columns;
/* Locks the parents, and gives the statement with their columns merged into its own. */
MUST_CHECK enum status inherit__begin_create(struct sql_session *session,
                                             const struct ast_create_table *statement,
                                             uint32_t schema, struct ast_create_table *out,
                                             struct inherited_columns **inherited_out);
/* Links the new table, which has no constraints yet, and gives it the CHECKs of its parents. */
MUST_CHECK enum status inherit__finish_create(const struct inherited_columns *inherited,
                                              struct object_id table);

/* ---- inherit_link.c ---- */
/* Finds and locks a table that a table of `schema` is to inherit from. */
MUST_CHECK enum status inherit__lock_parent(struct sql_session *session,
                                            const struct ast_relation *name, uint32_t schema,
                                            const struct table_def **parent_out);
/* Locks all that inherit from a locked table. The tree has their definitions after the wait. */
MUST_CHECK enum status inherit__lock_tree(struct sql_session *session, struct object_id table,
                                          enum table_lock_mode mode,
                                          struct partition_tree *tree_out);
/* 42P07: the parent is named twice. */
MUST_CHECK enum status inherit__refuse_twice(struct sql_context *cx,
                                             const struct table_def *parent);
alter_command_fn inherit__add_parent, inherit__drop_parent;

/* ---- inherit_check.c ---- */
/* The CHECK of that name, or NULL. */
const struct constraint_def *inherit__check_named(const struct table_def *table,
                                                  const char *name);
bool inherit__passes_down(const struct constraint_def *constraint);
/* Lets a CHECK that the table has stand for `added`, too, if that has its name and condition
 * and one of the two is inherited. */
MUST_CHECK enum status inherit__merge_check(struct sql_session *session,
                                            const struct table_def *table,
                                            const struct constraint_def *added,
                                            bool *is_merged_out);
/* Gives a child a CHECK of its parent. */
MUST_CHECK enum status inherit__copy_check(struct sql_session *session,
                                           const struct table_def *parent,
                                           const struct constraint_def *check,
                                           struct object_id child);

/* ---- inherit_alter.c: the table is locked ---- */
/* Before ALTER TABLE: locks the children if a command may reach them. */
MUST_CHECK enum status inherit__lock_for_alter(struct sql_session *session,
                                               struct object_id table,
                                               const struct ast_alter_table *statement,
                                               enum table_lock_mode mode);
/* Refuses a command that would let the table differ from its parents or children. */
MUST_CHECK enum status inherit__check_command(struct sql_context *cx,
                                              const struct table_def *table,
                                              const struct ast_alter_command *command,
                                              bool only);
/* Changes the children of a table that was as `before` until the command changed it. Only a
 * column is dropped from the children first. */
MUST_CHECK enum status inherit__alter_below(struct sql_session *session,
                                            const struct table_def *before,
                                            const struct ast_alter_command *command, bool only);
/* ddl__alter_types() for the table and all that inherit from it. */
MUST_CHECK enum status inherit__alter_types(struct sql_session *session, struct object_id table,
                                            const struct ast_alter_table *statement,
                                            struct sql_sink *sink);
/* Before a column or constraint of the table is renamed: renames those of its children. */
MUST_CHECK enum status inherit__rename_below(struct sql_session *session,
                                             const struct table_def *table,
                                             const struct ast_rename *rename);
