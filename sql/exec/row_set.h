/* row_set.h: the rows of a sub-query, kept to answer `(a, b) IN (query)` (sql/exec only).
 *
 * Picture:  few rows:  a hash table of the distinct rows
 *           many:      a file of rows in the order of their hashes, in small blocks.
 *                      Memory holds the last hash of each block, so a look-up reads one.
 * Promises: answers come in the order of the questions, so IN may stand in any expression.
 * Owns:     its temporary file.  Borrows: ex, types.
 * Thread:   the session's.
 * Fails:    as spill.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/spill.h"

struct row_set {
    struct execution *ex;
    unsigned column_count;
    const struct type *
        *types;         /* of the columns, then of the hash that the file has with them */
    struct arena arena; /* of `with_null` and `last_hashes` */
    /* In memory. */
    struct rows rows;
    struct row_hash hash;
    uint32_t *with_null; /* numbers of the rows that have a NULL */
    uint32_t with_null_count;
    /* In a file. */
    bool is_spilled;
    struct row_order_key by_hash;
    struct row_sorter sorter; /* has the rows until the last one is added */
    struct row_run run;
    struct run_reader reader;
    int64_t *last_hashes;      /* by block */
    uint32_t null_block_count; /* rows that have a NULL lie in that many first blocks */
};

/* The set must not move afterwards. */
void row_set__init(struct row_set *set, struct execution *ex, const struct type *const *types,
                   unsigned column_count);
void row_set__reset(struct row_set *set);
void row_set__deinit(struct row_set *set); /* zeros are fine */
/* `arena` is for the time of the call. */
MUST_CHECK enum status row_set__add(struct row_set *set, const struct hashed_keys *keys,
                                    struct arena *arena);
/* After the last row, before the first question. */
MUST_CHECK enum status row_set__finish(struct row_set *set);
/* SQL's answer for each key: true if a row equals it, NULL if only NULLs keep a row from being
 * compared with it, else false. */
MUST_CHECK enum status row_set__contains(struct row_set *set, const struct hashed_keys *keys,
                                         struct value *answers_out);
