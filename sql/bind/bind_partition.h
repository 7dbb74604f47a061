/* bind_partition.h: the expressions of partitioned tables: keys and bounds, bound and shown.
 *
 * Owns:   results lie in cx->arena.
 * Thread: the session's; needs a transaction in cx->txn.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"
#include "sql/catalog/partition/partition.h"

struct ast_expr;

/* An expression of PARTITION BY, over range 0. 42P17 if it is constant or not immutable. */
MUST_CHECK enum status bind_partition_expr(struct sql_context *cx, const struct ast_expr *ast,
                                           const struct table_def *table,
                                           struct expr **expr_out);
/* A value of a bound, converted to the type and length of `key`, which errors call `name`. */
MUST_CHECK enum status bind_partition_value(struct sql_context *cx, const struct ast_expr *ast,
                                            const struct expr *key, const char *name,
                                            struct expr **expr_out);
/* The key of a partitioned table, an expression a column, over range 0. */
MUST_CHECK enum status stored_bind_partition_key(struct sql_context *cx,
                                                 const struct table_def *table,
                                                 struct expr ***keys_out);
/* The same with casts such as price::numeric, which keep a bound from being rounded. */
MUST_CHECK enum status stored_bind_shown_partition_key(struct sql_context *cx,
                                                       const struct table_def *table,
                                                       struct expr ***keys_out);
/* The basis on which this node computes that key. */
MUST_CHECK enum status partition_key_basis(struct sql_context *cx,
                                           const struct table_def *table,
                                           struct key_basis *basis_out);
/* A copy of an expression over range 0, in which column n is column map[n] of `range_no`. `map`
 * NULL: columns keep their numbers. */
struct expr *expr_map_columns(struct arena *arena, const struct expr *expr, const uint16_t *map,
                              unsigned range_no);

/* ---- show_partition.c ---- */
/* catalog_partition_fn */
MUST_CHECK enum status stored_show_partition(struct sql_context *cx,
                                             const struct table_def *table,
                                             enum partition_text what, struct buf *out);
/* The columns of the key: "a, (b + 1)". */
MUST_CHECK enum status partition_show_key(struct sql_context *cx, const struct table_def *table,
                                          bool pretty, struct buf *out);
/* "(1, 'a', MAXVALUE)" */
MUST_CHECK enum status partition_show_values(struct sql_context *cx,
                                             const struct partitioning *p,
                                             const struct bound_value *values, unsigned count,
                                             struct buf *out);
