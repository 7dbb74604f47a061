/* spill.h: rows beyond an operator's memory (sql/exec only). README.md, "Spilling".
 *
 * Picture:  row_run      rows in a file, in the order in which they were added
 *           run_reader   ... read again, block by block
 *           row_sorter   rows in order: sorted runs, merged
 *           row_store    rows by their number
 *           row_split    rows put off, by their hash; a part is taken up when memory is free
 * Owns:     temporary files, which go with their last run.  Borrows: types, keys, ex.
 * Thread:   the session's.
 * Fails:    53100, 53400; 53200 where one row alone is too much.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* Does an operator that keeps `bytes` have to give them to a file now? Also when the statement
 * as a whole comes near its limit, if that would help. */
bool spill__is_due(const struct execution *ex, size_t bytes);
MUST_CHECK enum status spill__open_file(struct execution *ex, struct temp_file **file_out);

/* ---- row_run.c ---- */
struct row_block {
    uint64_t at, first_row; /* in the file, in the run */
    uint32_t size, row_count;
};
struct row_run {
    struct execution *ex;
    struct temp_file *file;
    struct rows pending; /* not written yet */
    struct row_block *blocks;
    uint32_t block_count, block_capacity;
    uint32_t block_rows_max; /* BATCH_ROWS_MAX, unless it is lowered before rows are added */
    uint64_t row_count;
};
/* Becomes a user of the file. */
void row_run__init(struct row_run *run, struct execution *ex, struct temp_file *file,
                   const struct type *const *types, unsigned column_count);
void row_run__deinit(struct row_run *run); /* zeros are fine */
MUST_CHECK enum status row_run__add(struct row_run *run, const struct vector *vectors,
                                    unsigned count);
/* After the last row, before the first is read. */
MUST_CHECK enum status row_run__finish(struct row_run *run);

struct run_reader {
    const struct row_run *run;
    struct rows rows; /* the block in hand; borrows from `bytes` */
    uint8_t *bytes;
    size_t capacity;
    uint32_t next_block;
};
void run_reader__init(struct run_reader *reader, const struct row_run *run);
void run_reader__deinit(struct run_reader *reader); /* zeros are fine */
MUST_CHECK enum status run_reader__load(struct run_reader *reader, uint32_t block_no);
/* reader->rows.count is 0 at the end. */
MUST_CHECK enum status run_reader__next(struct run_reader *reader);
/* The block in hand as vectors, borrowed. */
void run_reader__lend(const struct run_reader *reader, struct vector *columns_out);

/* ---- row_sorter.c ---- */
struct row_merge;
struct row_sorter {
    struct execution *ex;
    const struct type *const *types;
    unsigned column_count;
    struct rows rows;       /* not in a run yet */
    struct row_order order; /* of `rows` */
    /* Of the runs: DISTINCT needs equal rows side by side, so that they have more keys. */
    unsigned run_key_count;
    bool is_distinct;  /* of rows that are equal by those keys only the first is given */
    uint64_t bound;    /* nobody will ask for more rows */
    struct rows spare; /* for cutting to the bound */
    struct row_run *runs;
    unsigned run_count, run_capacity;
    struct row_merge *merge; /* NULL: all rows are in memory */
    uint32_t next;           /* then: place to give */
    struct scratch scratch;
};
/* `keys` beyond key_count, up to run_key_count: see above. */
void row_sorter__init(struct row_sorter *sorter, struct execution *ex,
                      const struct type *const *types, unsigned column_count,
                      const struct row_order_key *keys, unsigned key_count);
void row_sorter__reset(struct row_sorter *sorter);
void row_sorter__deinit(struct row_sorter *sorter);
MUST_CHECK enum status row_sorter__add(struct row_sorter *sorter, const struct vector *columns,
                                       unsigned count);
/* What is in memory becomes a run. */
MUST_CHECK enum status row_sorter__spill(struct row_sorter *sorter);
MUST_CHECK enum status row_sorter__finish(struct row_sorter *sorter);
/* Up to BATCH_ROWS_MAX rows, all columns; borrowed until the next call, or in `arena`.
 * *count_out 0: the end. */
MUST_CHECK enum status row_sorter__next(struct row_sorter *sorter, struct vector *columns_out,
                                        unsigned *count_out, struct arena *arena);

/* ---- row_merge.c ---- */
MUST_CHECK enum status row_merge__new(struct row_sorter *sorter, const struct row_run *runs,
                                      unsigned run_count, struct row_merge **merge_out);
void row_merge__delete(struct row_merge *merge); /* NULL is fine */
MUST_CHECK enum status row_merge__next(struct row_merge *merge, struct vector *columns_out,
                                       unsigned *count_out, struct arena *arena);

/* ---- row_split.c ---- */
#define SPLIT_WAYS 16U
struct row_part { /* `side`: two inputs that belong together */
    struct row_run runs[2];
    unsigned level;
    uint64_t whole_rows[2]; /* of all parts that it was made with */
};
struct row_split {
    struct execution *ex;
    const struct type *const *types[2];
    unsigned column_counts[2]; /* of side 1: 0 if there is none */
    unsigned level;            /* of the rows being added */
    struct row_part *filling;  /* SPLIT_WAYS of them; NULL: nothing was added */
    struct row_part *waiting;  /* a stack */
    unsigned waiting_count, waiting_capacity;
};
void row_split__init(struct row_split *split, struct execution *ex);
void row_split__set_side(struct row_split *split, unsigned side,
                         const struct type *const *types, unsigned column_count);
void row_split__reset(struct row_split *split); /* also before it is given up */
static inline bool
row_split__is_used(const struct row_split *split)
{
    return split->filling != NULL;
}
/* Rows rows[0 .. count) of the vectors; rows NULL: the first `count`. Hashes by row. */
MUST_CHECK enum status row_split__add(struct row_split *split, unsigned side,
                                      const struct vector *columns, const uint64_t *hashes,
                                      const uint16_t *rows, unsigned count);
/* After all rows of an input: takes a part up, as the next input. Rows that are added from now
 * on are parts of it. false: none is left. The caller gives it back by row_part__deinit(). */
MUST_CHECK enum status row_split__next(struct row_split *split, struct row_part *part_out,
                                       bool *any_out);
void row_part__deinit(struct row_part *part); /* zeros are fine */

/* ---- kept_args.c: arguments of an aggregate that is fed after the input has ended ---- */
struct kept_args {
    const struct plan_aggregate *plan; /* NULL: nothing is kept */
    struct row_sorter sorter;          /* of: number of the group, arguments */
    struct row_hash hash;              /* DISTINCT: over the rows in memory */
    bool by_group;                     /* rows come back in the order of their groups */
    bool is_finished, is_exhausted;
    struct scratch scratch; /* of the sorter's last batch */
    struct vector *columns;
    unsigned next, count; /* its rows that are not given out yet */
};
/* DISTINCT and ORDER BY need all arguments kept. */
bool kept_args__are_needed(const struct plan_aggregate *aggregate);
void kept_args__init(struct kept_args *kept, struct execution *ex,
                     const struct plan_aggregate *aggregate);
void kept_args__reset(struct kept_args *kept);
void kept_args__deinit(struct kept_args *kept);
/* Row i belongs to groups[i]. */
MUST_CHECK enum status kept_args__add(struct kept_args *kept, const uint32_t *groups,
                                      const struct vector *args, unsigned count,
                                      struct arena *arena);
/* Once all are there: the group in which the next batch ends; UINT32_MAX: no row is left. */
MUST_CHECK enum status kept_args__peek(struct kept_args *kept, uint32_t *group_out);
/* Up to BATCH_ROWS_MAX rows, of groups up to `last_group`; *count_out 0: there are no more. */
MUST_CHECK enum status kept_args__next(struct kept_args *kept, uint32_t last_group,
                                       uint32_t *groups, struct vector *args,
                                       unsigned *count_out, struct arena *arena);

/* ---- row_store.c: rows by their number; the older ones may lie in a file ---- */
struct row_store {
    struct execution *ex;
    const struct type *const *types;
    unsigned column_count;
    struct rows newest;  /* rows run.row_count and beyond */
    struct row_run run;  /* ex NULL: all are in memory */
    uint64_t generation; /* which rows: readers look again after a reset */
};
struct store_reader { /* zeros are fine; one for each place that is read at a time */
    struct run_reader reader;
    uint64_t generation;
};
void row_store__init(struct row_store *store, struct execution *ex,
                     const struct type *const *types, unsigned column_count);
void row_store__reset(struct row_store *store);
void row_store__deinit(struct row_store *store); /* zeros are fine */
uint64_t row_store__count(const struct row_store *store);
MUST_CHECK enum status row_store__add(struct row_store *store, const struct vector *vectors,
                                      unsigned count);
/* The rows among which row `number` is kept, and its number there. Borrowed until the reader is
 * used for other rows, or rows are added or reset. */
MUST_CHECK enum status row_store__find(const struct row_store *store,
                                       struct store_reader *reader, uint64_t number,
                                       const struct rows **rows_out, uint32_t *at_out);
/* Up to BATCH_ROWS_MAX rows from row `number` on, at least one, as vectors. They are borrowed
 * as those of row_store__find() are. */
MUST_CHECK enum status row_store__lend(const struct row_store *store,
                                       struct store_reader *reader, uint64_t number,
                                       struct vector *columns_out, unsigned *count_out);
/* Does it have the row in hand? */
bool store_reader__holds(const struct store_reader *reader, uint64_t number);
void store_reader__deinit(struct store_reader *reader);
