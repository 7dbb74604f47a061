/* sampling.h: ANALYZE's look at the values of a table.
 * Thread: the session's; takes a sample of the rows into memory.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct sample_counts {
    uint64_t rows, sampled;
};
/* `wanted` by column, NULL: all. Writes what it finds (sql/catalog/objects/statistics.h). */
MUST_CHECK enum status statistics_collect(struct sql_context *cx, const struct table_def *table,
                                          const bool *wanted, unsigned default_target,
                                          struct sample_counts *counts_out);
