/* ast_partition.h: PARTITION BY and the bounds of partitions, as they are written. A part of
 * ast.h, which includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct ast_partition_key {
    const char *strategy; /* "range" */
    unsigned column_count;
    struct ast_index_column *columns;
};

struct ast_partition_bound {
    char strategy; /* 'r', 'l', 'h'; 0: DEFAULT */
    bool follows;  /* VALUES LESS THAN (`upper`): it begins where the highest partition ends */
    struct ast_expr_list values, lower, upper; /* MINVALUE and MAXVALUE stand as columns */
    int32_t modulus, remainder;
    int position;
};

/* A partition with its bound; in PARTITION OF, `table` is the parent. */
struct ast_partition {
    struct ast_relation table;
    struct ast_partition_bound bound;
    bool concurrently, finalize; /* of DETACH */
};
