/* partition_rows.h: loads, stores and drops the catalog rows of partitions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"
#include "proto/ids.h"

struct arena;
struct buf;
struct cached_table;
struct constraint_def;
struct index_def;
struct new_index;
struct partition;
struct partition_member;
struct partitioning;
struct sql_context;
struct table_def;

/* Hooks of sql/func/func_catalog.h. */
typedef enum status partition_text_fn(struct sql_context *cx, uint32_t oid, struct buf *out,
                                      bool *found_out);

/* ---- partition.c ---- */
MUST_CHECK enum status catalog__load_partitions(struct sql_context *cx,
                                                struct cached_table *table);
MUST_CHECK enum status catalog__parent_of(struct sql_context *cx, struct object_id relation,
                                          struct object_id *parent_out);
/* pg_class.relpartbound, and the partition that such a text names; 0: it is another text. */
const char *catalog__bound_text(struct arena *arena, const struct partitioning *p,
                                const struct partition *partition);
uint32_t catalog__table_of_bound(const char *text);
partition_text_fn catalog__partition_key_text, catalog__partition_bound_text,
    catalog__partition_constraint_text;
MUST_CHECK enum status catalog__partition_member(struct sql_context *cx, uint32_t oid,
                                                 struct partition_member *out,
                                                 struct buf *children);

/* ---- partition_change.c ---- */
MUST_CHECK enum status catalog__mark_partitioned(struct sql_context *cx,
                                                 struct object_id relation);
MUST_CHECK enum status catalog__link_column(struct sql_context *cx, struct object_id table,
                                            unsigned attribute_no, bool is_inherited);
/* 0A000 if equal keys of a new unique index could lie in different partitions. */
MUST_CHECK enum status catalog__check_unique_key(struct sql_context *cx,
                                                 const struct table_def *table,
                                                 const struct new_index *index);
/* These precede the drop of a table, an index and a constraint. They drop what the partitions
 * have of it, and its link to the parent. */
MUST_CHECK enum status catalog__drop_partitions(struct sql_context *cx,
                                                const struct table_def *table);
MUST_CHECK enum status catalog__drop_attached_indexes(struct sql_context *cx,
                                                      const struct table_def *table,
                                                      const struct index_def *index);
MUST_CHECK enum status catalog__drop_inherited(struct sql_context *cx,
                                               const struct constraint_def *constraint);
