/* as_of.h: tables as a named snapshot has them.
 *
 * Promises: name, columns and rows are those of the snapshot, whatever became of the table
 *           since. A role other than a superuser reads the table only if it might read all of
 *           it then and may do so now; of a table that is gone, only if it was the owner. A
 *           partitioned table has the partitions of then. The rule for the present holds for
 *           each one that has left the table since.
 * Thread:   the session's.
 * Fails:    42704, 55000 (storage/snapshot/named_snapshot.h); 42P01, 42809, 42501; 0A000 if the
 *           type of a column was changed or dropped since.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "storage/snapshot/named_snapshot.h"

struct as_of_name {
    const char *snapshot;
    const char *schema; /* NULL: along the present search path */
    const char *table;
};

/* What as_of_get_table() gives. The `partitioning` of a partitioned table has no key and no
 * bounds, so a scan reads all of `leaves`: the partitions that store rows, of all levels. Of
 * a table with children they are itself and all that inherit from it; `children` is NULL. */
struct past_table {
    struct table_def def;
    unsigned leaf_count;
    const struct table_def **leaves;
};

/* The definition lies in cx->arena. Checks the privileges of the current role. */
MUST_CHECK enum status as_of_get_table(struct sql_context *cx, const struct as_of_name *name,
                                       const struct table_def **table_out);
/* named_snapshot_begin(), after the checkpoint that a new snapshot may still need. */
MUST_CHECK enum status as_of_begin(struct sql_context *cx,
                                   const struct named_snapshot *snapshot,
                                   struct txn **past_out);
