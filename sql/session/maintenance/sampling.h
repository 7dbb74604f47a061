/* sampling.h: ANALYZE's look at the values of a table.
 * Thread: the session's; takes a sample of the rows into memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/partition/partition.h"

struct sample_counts {
    uint64_t rows, sampled;
};
/* Takes one sample of all tables of the tree, and writes what it finds for the first
 * (sql/catalog/objects/statistics.h). `wanted` by its columns, NULL: all. `counts_out` has a
 * place for each table. */
MUST_CHECK enum status statistics_collect(struct sql_context *cx,
                                          const struct partition_tree *tree, const bool *wanted,
                                          unsigned default_target,
                                          struct sample_counts *counts_out);
