/* row_sorter.c: rows of any number in order. What does not fit into memory is written as sorted
 * runs, which are merged while the rows are read.
 *
 * Picture:  add ... add -- memory full: sort, write a run, begin again -- finish
 *           next: from memory if there is no run; else from a merge of all runs
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

#include <stdlib.h>

#define MERGE_WAYS_MIN 6U
#define MERGE_WAYS_MAX 256U
#define MERGE_BYTES ((size_t)96 << 10) /* of each run that is read: a block and its order */

void
row_sorter__init(struct row_sorter *sorter, struct execution *ex,
                 const struct type *const *types, unsigned column_count,
                 const struct row_order_key *keys, unsigned key_count)
{
    *sorter = (struct row_sorter){
        .ex = ex,
        .types = types,
        .column_count = column_count,
        .order = {.rows = &sorter->rows, .key_count = key_count, .keys = keys},
        .run_key_count = key_count,
        .bound = ROWS_UNBOUNDED,
    };
    rows__init(&sorter->rows, ex, types, column_count);
    rows__init(&sorter->spare, ex, types, column_count);
}

static void
forget_runs(struct row_sorter *sorter)
{
    row_merge__delete(sorter->merge);
    sorter->merge = NULL;
    for (unsigned i = 0; i < sorter->run_count; i++) {
        row_run__deinit(&sorter->runs[i]);
    }
    sorter->run_count = 0;
}

void
row_sorter__reset(struct row_sorter *sorter)
{
    forget_runs(sorter);
    rows__reset(&sorter->rows);
    rows__reset(&sorter->spare);
    row_order__forget(&sorter->order);
    sorter->next = 0;
}

void
row_sorter__deinit(struct row_sorter *sorter)
{
    if (sorter->ex == NULL) {
        return;
    }
    forget_runs(sorter);
    memory_free(sorter->runs);
    rows__deinit(&sorter->rows);
    rows__deinit(&sorter->spare);
    row_order__forget(&sorter->order);
    scratch__deinit(&sorter->scratch);
}

/* ---- adding ---- */

/* Sorted rows first .. first + count of the memory, all columns. */
static struct vector *
gather(struct row_sorter *sorter, uint32_t first, unsigned count)
{
    scratch__reset(&sorter->scratch);
    struct arena *arena = &sorter->scratch.arena;
    struct vector *columns = arena_array(arena, struct vector, sorter->column_count + 1);
    row_order__gather(&sorter->order, first, count, 0, sorter->column_count, columns, arena);
    return columns;
}

/* Keeps the first `bound` rows in order. */
static enum status
cut_to_bound(struct row_sorter *sorter)
{
    TRY(row_order__sort(&sorter->order));
    uint32_t keep = (uint32_t)MIN(sorter->bound, sorter->rows.count);
    rows__reset(&sorter->spare);
    for (uint32_t first = 0; first < keep; first += BATCH_ROWS_MAX) {
        unsigned count = MIN(keep - first, (uint32_t)BATCH_ROWS_MAX);
        TRY(rows__append(&sorter->spare, gather(sorter, first, count), count));
    }
    struct rows swap = sorter->rows;
    sorter->rows = sorter->spare;
    sorter->spare = swap;
    rows__reset(&sorter->spare);
    return STATUS_OK;
}

enum status
row_sorter__add(struct row_sorter *sorter, const struct vector *columns, unsigned count)
{
    TRY(rows__append(&sorter->rows, columns, count));
    if (sorter->bound < UINT32_MAX / 4 &&
        sorter->rows.count >= sorter->bound * 2 + 4 * (uint64_t)BATCH_ROWS_MAX) {
        TRY(cut_to_bound(sorter));
    }
    size_t order_bytes = sorter->rows.count * sizeof(struct sort_item);
    return spill__is_due(sorter->ex, sorter->rows.accounted + order_bytes)
               ? row_sorter__spill(sorter)
               : STATUS_OK;
}

static struct row_run *
add_run(struct row_sorter *sorter, struct temp_file *file)
{
    if (sorter->run_count == sorter->run_capacity) {
        sorter->run_capacity = sorter->run_capacity * 2 + 8;
        sorter->runs =
            memory_resize_anyway(sorter->runs, sorter->run_capacity * sizeof(*sorter->runs));
        ASSERT(sorter->runs != NULL);
    }
    struct row_run *run = &sorter->runs[sorter->run_count++];
    row_run__init(run, sorter->ex, file, sorter->types, sorter->column_count);
    return run;
}

static enum status
write_sorted(struct row_sorter *sorter, struct row_run *run)
{
    uint32_t count = (uint32_t)MIN(sorter->bound, sorter->rows.count);
    for (uint32_t first = 0; first < count; first += BATCH_ROWS_MAX) {
        unsigned some = MIN(count - first, (uint32_t)BATCH_ROWS_MAX);
        TRY(txn_check(sorter->ex->cx->txn, sorter->ex->cx->diag));
        TRY(row_run__add(run, gather(sorter, first, some), some));
    }
    return row_run__finish(run);
}

enum status
row_sorter__spill(struct row_sorter *sorter)
{
    struct temp_file *file = NULL;
    unsigned wanted_keys = sorter->order.key_count;
    if (sorter->run_count > 0) {
        file = temp_file_ref(sorter->runs[0].file);
    } else {
        TRY(spill__open_file(sorter->ex, &file));
    }
    struct row_run *run = add_run(sorter, file);
    temp_file_unref(file); /* the run uses it */
    sorter->order.key_count = sorter->run_key_count;
    enum status status = row_order__sort(&sorter->order);
    if (status == STATUS_OK) {
        status = write_sorted(sorter, run);
    }
    sorter->order.key_count = wanted_keys;
    row_order__forget(&sorter->order);
    rows__reset(&sorter->rows);
    return status;
}

/* ---- reading ---- */

static enum status
merge_into(struct row_sorter *sorter, struct row_merge *merge, struct row_run *run)
{
    for (;;) {
        unsigned count;
        scratch__reset(&sorter->scratch);
        struct arena *arena = &sorter->scratch.arena;
        struct vector *columns = arena_array(arena, struct vector, sorter->column_count + 1);
        TRY(txn_check(sorter->ex->cx->txn, sorter->ex->cx->diag));
        TRY(row_merge__next(merge, columns, &count, arena));
        if (count == 0) {
            return row_run__finish(run);
        }
        TRY(row_run__add(run, columns, count));
    }
}

/* Runs `first` .. + count become one, which stands in the place of the first: rows that are
 * equal stay as they came. */
static enum status
join_runs(struct row_sorter *sorter, struct temp_file *file, unsigned first, unsigned count)
{
    struct row_merge *merge = NULL;
    struct row_run joined;
    row_run__init(&joined, sorter->ex, file, sorter->types, sorter->column_count);
    enum status status = row_merge__new(sorter, &sorter->runs[first], count, &merge);
    if (status == STATUS_OK) {
        status = merge_into(sorter, merge, &joined);
    }
    row_merge__delete(merge);
    if (status != STATUS_OK) {
        row_run__deinit(&joined);
        return status;
    }
    for (unsigned i = 0; i < count; i++) {
        row_run__deinit(&sorter->runs[first + i]);
    }
    sorter->runs[first] = joined;
    memmove(&sorter->runs[first + 1], &sorter->runs[first + count],
            (sorter->run_count - first - count) * sizeof(*sorter->runs));
    sorter->run_count -= count - 1;
    return STATUS_OK;
}

/* Once through all rows: as many runs become one as can be read together. */
static enum status
join_all(struct row_sorter *sorter, unsigned ways)
{
    struct temp_file *file;
    TRY(spill__open_file(sorter->ex, &file));
    enum status status = STATUS_OK;
    for (unsigned first = 0; status == STATUS_OK && first < sorter->run_count; first++) {
        unsigned count = MIN(ways, sorter->run_count - first);
        status = join_runs(sorter, file, first, count);
    }
    temp_file_unref(file);
    return status;
}

enum status
row_sorter__finish(struct row_sorter *sorter)
{
    if (sorter->run_count == 0) {
        return row_order__sort(&sorter->order);
    }
    if (sorter->rows.count > 0) {
        TRY(row_sorter__spill(sorter));
    }
    rows__deinit(&sorter->rows);
    size_t ways = MAX(sorter->ex->cx->work_bytes / MERGE_BYTES, MERGE_WAYS_MIN);
    while (sorter->run_count > MIN(ways, MERGE_WAYS_MAX)) {
        TRY(join_all(sorter, (unsigned)MIN(ways, MERGE_WAYS_MAX)));
    }
    return row_merge__new(sorter, sorter->runs, sorter->run_count, &sorter->merge);
}

enum status
row_sorter__next(struct row_sorter *sorter, struct vector *columns_out, unsigned *count_out,
                 struct arena *arena)
{
    if (sorter->merge != NULL) {
        return row_merge__next(sorter->merge, columns_out, count_out, arena);
    }
    *count_out = (unsigned)MIN(sorter->rows.count - sorter->next, (uint32_t)BATCH_ROWS_MAX);
    if (*count_out > 0) {
        row_order__gather(&sorter->order, sorter->next, *count_out, 0, sorter->column_count,
                          columns_out, arena);
        sorter->next += *count_out;
    }
    return STATUS_OK;
}
