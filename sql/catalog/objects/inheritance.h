/* inheritance.h: the links between tables that INHERITS makes.
 *
 * Promises: a child has each column of its parents under the same name and type, but maybe
 *           under another number. Partitions and partitioned tables have no such links.
 * Thread:   the session's. For a change the caller holds the locks.
 * See:      docs/adr/0101-inheritance.md, docs/format/catalog.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/partition/partition.h"

#define INHERITANCE_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases would miss children */
#define PG_INHERITS_OID 2611U                     /* the classid of a link in rustydb_depend */
/* Where no scan gives `tableoid`, a stored text has the table's own number between these. */
#define STORED_TABLEOID_BEFORE "ELSE "
#define STORED_TABLEOID_AFTER "::oid"
#define STORED_TABLEOID_FORMAT STORED_TABLEOID_BEFORE "'%u'" STORED_TABLEOID_AFTER

/* The table, then all that inherit from it, level by level and each once, in cx->arena. */
MUST_CHECK enum status catalog_inheritance_tree(struct sql_context *cx,
                                                const struct table_def *table,
                                                struct partition_tree *tree_out);
/* The partitions of a table or else the tables that inherit from it, with the table first. */
MUST_CHECK enum status catalog_tree_below(struct sql_context *cx, const struct table_def *table,
                                          struct partition_tree *tree_out);
/* Does the table inherit from `ancestor`, at any depth? */
MUST_CHECK enum status catalog_inherits_from(struct sql_context *cx,
                                             const struct table_def *table,
                                             struct object_id ancestor, bool *inherits_out);
/* Has a transaction that the snapshot does not see taken a parent from the table? */
MUST_CHECK enum status catalog_has_left_parent(struct sql_context *cx, struct object_id table,
                                               bool *has_out);
/* A table of a query, with the children that it had when the query began to wait. */
struct listed_table {
    const struct listed_table *next;
    struct object_id id;
    unsigned child_count;
    const struct object_id *children;
};
/* If cx->listed has the table, replaces it by a copy with the children of that list. Those that
 * are gone or no longer have its columns are left out. */
MUST_CHECK enum status catalog_with_listed_children(struct sql_context *cx,
                                                    const struct table_def **table_io);
/* A digest of what the children of a table have to agree with, by the newest rows: its columns,
 * the CHECKs that it passes down, and that it is no partition. */
MUST_CHECK enum status catalog_heritage_digest(struct sql_context *cx, struct object_id table,
                                               uint64_t *digest_out);
bool table_has_parent(const struct table_def *table, struct object_id parent);

/* Clears pg_class.relhassubclass if the table has lost its last child or partition. */
MUST_CHECK enum status catalog_note_no_children(struct sql_context *cx,
                                                const struct table_def *table);

/* These two leave the origins of columns and constraints to the caller. */
MUST_CHECK enum status catalog_add_parent(struct sql_context *cx, struct object_id table,
                                          struct object_id parent);
MUST_CHECK enum status catalog_drop_parent(struct sql_context *cx, struct object_id table,
                                           struct object_id parent);
MUST_CHECK enum status catalog_set_column_origin(struct sql_context *cx, struct object_id table,
                                                 unsigned attribute_no, struct origin origin);
MUST_CHECK enum status catalog_set_check_origin(struct sql_context *cx, struct object_id check,
                                                struct origin origin);
/* Clears connoinherit of a key that was made for a partition. An attached key keeps it. */
MUST_CHECK enum status catalog_mark_key_as_copy(struct sql_context *cx, struct object_id key);
