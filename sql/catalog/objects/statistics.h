/* statistics.h: what ANALYZE has found out about the values of a column.
 *
 * Promises: rows of pg_statistic, written by the primary and brought to all nodes by the log:
 *           they plan by the same figures. Values are kept as texts, since their types differ.
 * Owns:     what is loaded lies with the table's definition.
 * Thread:   the session's.
 * See:      sql/session/maintenance/sampling.c (made), sql/plan/selectivity.c (used).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct column_stats {
    bool is_inherited; /* of the table together with its partitions or children */
    double null_share;
    double distinct;    /* how many values; below 0: as a share of the rows; 0: not known */
    double correlation; /* of the order of values with that of the rows: -1 to 1 */
    bool has_correlation;
    int32_t width;
    unsigned common_count; /* the commonest values, the commonest first */
    const struct value *common;
    const float *common_shares; /* of all rows */
    unsigned bound_count;       /* of parts with equally many of the other values; 0: none */
    const struct value *bounds;
};

/* In place of what was known of the column (from 1). */
MUST_CHECK enum status catalog_set_statistics(struct sql_context *cx,
                                              const struct table_def *table,
                                              unsigned attribute_no,
                                              const struct column_stats *stats);
/* The same for a computed column of an index. */
MUST_CHECK enum status catalog_set_index_statistics(struct sql_context *cx,
                                                    const struct index_def *index,
                                                    unsigned attribute_no,
                                                    const struct column_stats *stats);
/* What is known of the column, in cx->arena; all zero if nothing is. */
MUST_CHECK enum status catalog_get_statistics(struct sql_context *cx,
                                              const struct table_def *table,
                                              unsigned attribute_no, bool is_inherited,
                                              struct column_stats *stats_out);
