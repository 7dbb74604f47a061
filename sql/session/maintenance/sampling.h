/* sampling.h: ANALYZE's look at the values of a table.
 * Thread: the session's; takes a sample of the rows into memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/partition/partition.h"

#define CONDITION_SAMPLE_ROWS 30000U /* as many as ANALYZE takes by default */

struct sample_counts {
    uint64_t rows, sampled;
    /* Of the first table, by index: the part of the rows that a partial index holds, 0 to 1. */
    const double *index_shares;
};
/* Takes one sample of all tables of the tree, and writes what it finds for the first
 * (sql/catalog/objects/statistics.h). `wanted` by its columns, NULL: all. `counts_out` has a
 * place for each table. A session of the node gets 55P03 if it keeps another one waiting. */
MUST_CHECK enum status statistics_collect(struct sql_context *cx,
                                          const struct partition_tree *tree, const bool *wanted,
                                          unsigned default_target,
                                          struct sample_counts *counts_out);
/* Only the index_shares of an unpartitioned table, in cx->arena. `only` is one of its indexes,
 * or 0 for all. It reads nothing and gives NULL if none of them is partial. */
MUST_CHECK enum status statistics_index_shares(struct sql_context *cx,
                                               const struct table_def *table,
                                               struct object_id only,
                                               const double **shares_out);
