/* partition.h: the definitions of partitioned tables and their partitions.
 *
 * Promises: a partition has its parent's columns, NOT NULL, CHECKs, foreign keys and indexes,
 *           each as an object of its own. A statement first changes the table that it names,
 *           and then gives the partitions what they lack. What is dropped leaves them, too
 *           (sql/catalog).
 * Locks:    a parent is locked before its partitions. ddl_lock() locks the whole tree.
 * Thread:   the session's.
 * See:      docs/adr/0068-partitioning.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/stored_index.h"
#include "sql/catalog/partition/partition.h"
#include "sql/define/define.h"

/* ---- partition_key.c ---- */
/* PARTITION BY of a table that was just created. */
MUST_CHECK enum status partition__set_key(struct sql_context *cx, struct object_id table,
                                          const struct ast_create_table *statement);
/* The key and the columns that it reads; empty for a table that is not partitioned. */
MUST_CHECK enum status partition__bind_key(struct sql_context *cx,
                                           const struct table_def *table,
                                           struct index_exprs *key_out);
/* 42P16 if the key reads the column (from 0). `verb`: "drop", "alter". */
MUST_CHECK enum status partition__check_not_key(struct sql_context *cx,
                                                const struct table_def *table,
                                                unsigned column_no, const char *verb);

/* ---- partition_bound.c ---- */
/* Computes the bound of the new partition `name`; 42P17 if it overlaps another one. */
MUST_CHECK enum status partition__make_bound(struct sql_context *cx,
                                             const struct table_def *parent, const char *name,
                                             const struct ast_partition_bound *ast,
                                             struct partition_bound *bound_out);

/* ---- partition_attach.c ---- */
/* For PARTITION OF: locks the parent, and gives the statement with the parent's columns. */
MUST_CHECK enum status partition__begin_create(struct sql_session *session,
                                               const struct ast_create_table *statement,
                                               uint32_t schema, struct ast_create_table *out);
/* PARTITION BY and PARTITION OF, once the table has its columns. */
MUST_CHECK enum status partition__create(struct sql_session *session,
                                         const struct ast_create_table *statement,
                                         struct object_id table);
/* Creates partitions in the schema of their parent. */
MUST_CHECK enum status partition__add(struct sql_session *session, struct object_id parent,
                                      const struct ast_partition *partitions, unsigned count);
/* Is it ATTACH, DETACH, ADD or DROP PARTITION? Such a command stands alone in its statement. */
bool partition__is_command(const struct ast_alter_table *statement);
/* Runs it on a table or index that the current role owns; `table` is that of the index. */
MUST_CHECK enum status partition__run_command(struct sql_session *session,
                                              const struct ast_alter_table *statement,
                                              const struct table_def *table,
                                              struct object_id altered, struct sql_sink *sink);
/* The columns of `parent` as CREATE TABLE would have them, with their defaults. */
MUST_CHECK enum status partition__columns_of(struct sql_session *session,
                                             const struct table_def *parent,
                                             struct ast_create_table *out);

/* 42804 unless `table` has the columns of `parent`, which may be partitioned or not. */
MUST_CHECK enum status partition__require_columns(struct sql_context *cx,
                                                  const struct table_def *parent,
                                                  const struct table_def *table);
/* The same for the type and the collation of `own`, a column of `table`. */
MUST_CHECK enum status partition__require_type(struct sql_context *cx,
                                               const struct column_def *wanted,
                                               const struct table_def *table,
                                               const struct column_def *own);

/* Locks the parent, its default partition and the tables that refer to it. */
MUST_CHECK enum status partition__lock_parent(struct sql_session *session, struct object_id id,
                                              enum table_lock_mode mode,
                                              const struct table_def **parent_out);
/* Locks a table that a command names, with its partitions. */
MUST_CHECK enum status partition__lock_named(struct sql_session *session,
                                             const struct ast_relation *name, bool must_own,
                                             const struct table_def **table_out);
/* 42P01: the table `name` is no partition of `parent`. */
MUST_CHECK enum status partition__refuse_stranger(struct sql_context *cx, const char *name,
                                                  const struct table_def *parent);

/* ---- partition_detach.c ---- */
/* All forms of DETACH, once the parent is locked. CONCURRENTLY commits on its way. */
MUST_CHECK enum status partition__detach(struct sql_session *session,
                                         const struct table_def *parent,
                                         const struct ast_partition *command);
/* Before a change of a locked table: the partitions below it that are being detached get their
 * CHECKs as their own. With `parts` they are parted, too (table_is_parted()). */
MUST_CHECK enum status partition__leave_detaching(struct sql_session *session,
                                                  const struct table_def *table, bool parts);
/* Adds the hint to an error about a partition that is being detached. */
MUST_CHECK enum status partition__hint_finalize(struct sql_context *cx);

/* ---- partition_check.c ---- */
/* Gives a partition its bound as a CHECK, unless its constraints say that already. No row is
 * read. The partition is locked with all below it. */
MUST_CHECK enum status partition__keep_bound(struct sql_session *session,
                                             const struct table_def *table);

/* ---- partition_inherit.c: the tables are locked ---- */
/* Gives a new partition, and those below it, the constraints and indexes of its parent. */
MUST_CHECK enum status partition__inherit(struct sql_session *session,
                                          const struct table_def *parent,
                                          struct object_id table);
/* Gives all partitions what the table has gained; nothing happens for another table. With
 * `only` a new index becomes incomplete instead, and a new constraint is refused. */
MUST_CHECK enum status partition__pass_down(struct sql_session *session, struct object_id table,
                                            bool only);
/* Gives an attached index the name that a new one would get. */
MUST_CHECK enum status partition__rename_attached(struct sql_session *session,
                                                  struct object_id index);
/* Completes an index that was made ON ONLY, without taking over indexes of the partitions. */
MUST_CHECK enum status partition__build_lacking(struct sql_session *session,
                                                struct object_id index);
/* 42804 unless `table` has the CHECKs of `parent`. */
MUST_CHECK enum status partition__require_checks(struct sql_context *cx,
                                                 const struct table_def *parent,
                                                 const struct table_def *table);
/* ALTER INDEX .. ATTACH PARTITION */
MUST_CHECK enum status partition__attach_index(struct sql_session *session,
                                               struct object_id index,
                                               const struct ast_relation *attached);

/* ---- partition_referenced.c: foreign keys that refer to a partitioned table ---- */
/* The attribute numbers of a key in a partition. `map` is from partition_column_map(). */
uint16_t *partition__map_columns(const uint16_t *map, const uint16_t *columns, unsigned count,
                                 struct arena *arena);
/* Gives the keys that refer to the table the derived keys that they lack; nothing happens for a
 * table without partitions. */
MUST_CHECK enum status partition__derive_keys(struct sql_session *session,
                                              struct object_id referenced);
/* A key that ALTER TABLE made again is checked when the partitions have changed, too. `before`
 * is the tree between the two changes. */
MUST_CHECK enum status partition__check_waiting_keys(struct sql_session *session,
                                                     const struct partition_tree *before);
/* Before a partition comes or goes: keeps DDL from the tables that refer to `parent`. */
MUST_CHECK enum status partition__lock_referring(struct sql_session *session,
                                                 const struct table_def *parent);
/* Before a DETACH: drops the derived keys, or fails with 23503 if a row refers to the
 * partition. Nobody else may write or lock its rows. */
MUST_CHECK enum status partition__release_keys(struct sql_session *session,
                                               const struct table_def *partition);
/* 55006 while the transaction has deferred checks for the table that `key` refers to. They name
 * a key, and would miss rows once another key stands for those. */
MUST_CHECK enum status partition__check_key_idle(struct sql_session *session,
                                                 const struct constraint_def *key);

/* ---- partition_alter.c: ALTER TABLE of a table that is locked ---- */
/* Refuses commands that would let a partition differ from its parent. */
MUST_CHECK enum status partition__check_alter(struct sql_context *cx,
                                              const struct table_def *table,
                                              const struct ast_alter_table *statement);
/* After the statement has changed the table: changes its partitions likewise. */
MUST_CHECK enum status partition__alter_below(struct sql_session *session,
                                              struct object_id table,
                                              const struct ast_alter_table *statement);
/* Before a column or constraint of the table is renamed: renames those of its partitions. */
MUST_CHECK enum status partition__rename_below(struct sql_context *cx,
                                               const struct table_def *table,
                                               const struct ast_rename *rename);
/* 2BP01 for an index that is attached to another one. */
MUST_CHECK enum status partition__check_drop_index(struct sql_context *cx,
                                                   const struct index_def *index);
