/* indexed_tables.h: the tables whose rows of pg_class a transaction writes at its commit.
 *
 * The build of an index must not hold that row (maintenance_defer_facts()). Until the commit,
 * the counts of the build are kept here, and the transaction's own queries show them.
 *
 * Owns:   nothing; the list is cx->indexed. An entry is valid until the next one is added.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct indexed_table {
    struct object_id id;
    bool has_counts; /* else those in pg_class are the newest */
    double rows;
    int32_t pages;
};

/* NULL: the table is not listed. */
struct indexed_table *indexed_table_find(const struct sql_context *cx, struct object_id id);
/* Returns the table's entry, which may be an earlier one. */
struct indexed_table *indexed_table_add(const struct sql_context *cx, struct object_id id);
/* For a statement that gives the table newer counts. */
void indexed_table_forget_counts(const struct sql_context *cx, struct object_id id);
