/* row_store.c: rows that are read more than once, by their number. When memory is full, all
 * that it holds goes to a file, behind what went there before.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"

void
row_store__init(struct row_store *store, struct execution *ex, const struct type *const *types,
                unsigned column_count)
{
    *store = (struct row_store){.ex = ex, .types = types, .column_count = column_count};
    store->generation = 1;
    rows__init(&store->newest, ex, types, column_count);
}

void
row_store__reset(struct row_store *store)
{
    rows__reset(&store->newest);
    row_run__deinit(&store->run);
    store->generation++;
}

void
row_store__deinit(struct row_store *store)
{
    if (store->ex != NULL) {
        row_store__reset(store);
        rows__deinit(&store->newest);
    }
}

uint64_t
row_store__count(const struct row_store *store)
{
    return store->run.row_count + store->newest.count;
}

static enum status
open_run(struct row_store *store)
{
    struct temp_file *file;
    TRY(spill__open_file(store->ex, &file));
    row_run__init(&store->run, store->ex, file, store->types, store->column_count);
    temp_file_unref(file); /* the run uses it */
    return STATUS_OK;
}

static enum status
spill(struct row_store *store)
{
    struct rows *newest = &store->newest;
    struct arena arena;
    if (store->run.ex == NULL) {
        TRY(open_run(store));
    }
    arena_init(&arena);
    struct vector *columns = arena_array(&arena, struct vector, store->column_count + 1);
    enum status status = STATUS_OK;
    for (uint32_t first = 0; first < newest->count && status == STATUS_OK;) {
        unsigned count = MIN(newest->count - first, (uint32_t)BATCH_ROWS_MAX);
        for (unsigned c = 0; c < store->column_count; c++) {
            rows__window(newest, c, first, &columns[c]);
        }
        status = row_run__add(&store->run, columns, count);
        first += count;
    }
    arena_deinit(&arena);
    TRY(status);
    rows__reset(newest);
    return row_run__finish(&store->run);
}

enum status
row_store__add(struct row_store *store, const struct vector *vectors, unsigned count)
{
    TRY(rows__append(&store->newest, vectors, count));
    return spill__is_due(store->ex, store->newest.accounted) ? spill(store) : STATUS_OK;
}

/* ---- reading ---- */

void
store_reader__deinit(struct store_reader *reader)
{
    run_reader__deinit(&reader->reader);
    reader->generation = 0;
}

bool
store_reader__holds(const struct store_reader *reader, uint64_t number)
{
    uint32_t next = reader->reader.next_block;
    if (next == 0) {
        return false;
    }
    const struct row_block *block = &reader->reader.run->blocks[next - 1];
    return number >= block->first_row && number - block->first_row < block->row_count;
}

static uint32_t
find_block(const struct row_run *run, uint64_t number)
{
    uint32_t low = 0, high = run->block_count;
    while (high - low > 1) {
        uint32_t middle = low + (high - low) / 2;
        if (run->blocks[middle].first_row <= number) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

enum status
row_store__find(const struct row_store *store, struct store_reader *reader, uint64_t number,
                const struct rows **rows_out, uint32_t *at_out)
{
    if (number >= store->run.row_count) {
        *rows_out = &store->newest;
        *at_out = (uint32_t)(number - store->run.row_count);
        return STATUS_OK;
    }
    if (reader->generation != store->generation) {
        store_reader__deinit(reader);
        run_reader__init(&reader->reader, &store->run);
        reader->generation = store->generation;
    }
    if (!store_reader__holds(reader, number)) {
        TRY(run_reader__load(&reader->reader, find_block(&store->run, number)));
    }
    *rows_out = &reader->reader.rows;
    const struct row_block *block = &store->run.blocks[reader->reader.next_block - 1];
    *at_out = (uint32_t)(number - block->first_row);
    return STATUS_OK;
}

enum status
row_store__lend(const struct row_store *store, struct store_reader *reader, uint64_t number,
                struct vector *columns_out, unsigned *count_out)
{
    const struct rows *rows;
    uint32_t at;
    TRY(row_store__find(store, reader, number, &rows, &at));
    *count_out = (unsigned)MIN(rows->count - at, (uint32_t)BATCH_ROWS_MAX);
    for (unsigned c = 0; c < store->column_count; c++) {
        rows__window(rows, c, at, &columns_out[c]);
    }
    return STATUS_OK;
}
