/* row_run.c: rows in a temporary file, block by block, each by column.
 *
 * A block is laid out as it is used: after one read its vectors point into it. All parts begin
 * at multiples of 16 bytes:
 *   for each column: 1 if it has NULLs | for each column: its NULLs if so, then its values
 *   | bytes of texts; the value of a text is a slice whose pointer is its place among them
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/spill.h"
#include "storage/store.h"

#include <stdlib.h>

#define BLOCK_BYTES_MIN ((size_t)8 << 10)
#define BLOCK_BYTES_MAX ((size_t)64 << 10)
#define BLOCKS_OF_MEMORY 64U

/* Tables double when they grow, and an operator is not alone: so it has to begin well before
 * the statement's limit. */
bool
spill__is_due(const struct execution *ex, size_t bytes)
{
    const struct sql_context *cx = ex->cx;
    uint64_t limit = cx->memory_limit_bytes;
    if (cx->work_bytes == 0) {
        return false;
    }
    return bytes > cx->work_bytes || (limit != 0 && bytes > limit / 4) ||
           (limit != 0 && bytes > limit / 16 && ex->memory_used > limit / 2);
}

enum status
spill__open_file(struct execution *ex, struct temp_file **file_out)
{
    ex->has_spilled = true;
    return temp_file_open(store_temp_files(ex->cx->store), ex->cx->temp_use, file_out,
                          ex->cx->diag);
}

static size_t
padded(size_t size)
{
    return (size + 15) & ~(size_t)15;
}

/* ---- writing ---- */

void
row_run__init(struct row_run *run, struct execution *ex, struct temp_file *file,
              const struct type *const *types, unsigned column_count)
{
    *run = (struct row_run){
        .ex = ex, .file = temp_file_ref(file), .block_rows_max = BATCH_ROWS_MAX};
    rows__init_own(&run->pending, ex, types, column_count);
}

void
row_run__deinit(struct row_run *run)
{
    if (run->ex == NULL) {
        return;
    }
    rows__deinit_own(&run->pending);
    memory_free(run->blocks);
    temp_file_unref(run->file);
    *run = (struct row_run){0};
}

static size_t
text_size(struct slice bytes)
{
    return bytes.size & ~SLICE_LATE;
}

static size_t
texts_size(const struct rows_column *column, uint32_t first, uint32_t count)
{
    const struct slice *texts = (const struct slice *)(const void *)column->data + first;
    size_t size = 0;
    for (uint32_t i = 0; column->is_bytes && i < count; i++) {
        size += text_size(texts[i]);
    }
    return size;
}

/* Where texts begin, which is the size of all else. */
static size_t
texts_begin(const struct rows *rows, uint32_t count)
{
    size_t size = padded(rows->column_count);
    for (unsigned c = 0; c < rows->column_count; c++) {
        size += padded((size_t)count * rows->columns[c].size);
        size += rows->columns[c].nulls != NULL ? padded(count) : 0;
    }
    return size;
}

/* Copies texts to `at` and behind; `values` become their places. Returns the place behind. */
static size_t
store_texts(struct slice *values, uint32_t count, uint8_t *texts, size_t at)
{
    for (uint32_t i = 0; i < count; i++) {
        size_t size = text_size(values[i]);
        if (size > 0) {
            memcpy(texts + at, values[i].data, size);
        }
        memcpy(&values[i].data, &at, sizeof(at));
        at += size;
    }
    return at;
}

static void
fill_block(const struct rows *rows, uint32_t first, uint32_t count, uint8_t *block)
{
    uint8_t *texts = block + texts_begin(rows, count);
    size_t at = padded(rows->column_count), texts_at = 0;
    for (unsigned c = 0; c < rows->column_count; c++) {
        const struct rows_column *column = &rows->columns[c];
        block[c] = column->nulls != NULL;
        if (column->nulls != NULL) {
            memcpy(block + at, column->nulls + first, count);
            at += padded(count);
        }
        memcpy(block + at, column->data + (size_t)first * column->size,
               (size_t)count * column->size);
        if (column->is_bytes) {
            texts_at =
                store_texts((struct slice *)(void *)(block + at), count, texts, texts_at);
        }
        at += padded((size_t)count * column->size);
    }
}

static enum status
write_block(struct row_run *run, uint32_t first, uint32_t count)
{
    const struct rows *rows = &run->pending;
    size_t size = texts_begin(rows, count);
    for (unsigned c = 0; c < rows->column_count; c++) {
        size += texts_size(&rows->columns[c], first, count);
    }
    if (run->block_count == run->block_capacity) {
        run->block_capacity = run->block_capacity * 2 + 8;
        run->blocks =
            memory_resize_anyway(run->blocks, run->block_capacity * sizeof(*run->blocks));
        ASSERT(run->blocks != NULL);
    }
    uint8_t *bytes = size > UINT32_MAX ? NULL : memory_zalloc(size);
    if (bytes == NULL) {
        return sql_out_of_memory(run->ex->cx);
    }
    struct row_block *block = &run->blocks[run->block_count];
    *block = (struct row_block){.size = (uint32_t)size, .row_count = count};
    block->first_row = run->block_count == 0 ? 0 : block[-1].first_row + block[-1].row_count;
    fill_block(rows, first, count, bytes);
    enum status status =
        temp_file_append(run->file, slice_make(bytes, size), &block->at, run->ex->cx->diag);
    memory_free(bytes);
    run->block_count += status == STATUS_OK;
    return status;
}

static enum status
write_pending(struct row_run *run)
{
    uint32_t count = run->pending.count;
    for (uint32_t first = 0; first < count; first += run->block_rows_max) {
        TRY(write_block(run, first, MIN(count - first, run->block_rows_max)));
    }
    rows__reset(&run->pending);
    return STATUS_OK;
}

/* Smaller where there is little memory: readers of many runs hold a block each. */
static size_t
block_bytes(const struct execution *ex)
{
    return MIN(MAX(ex->cx->work_bytes / BLOCKS_OF_MEMORY, BLOCK_BYTES_MIN), BLOCK_BYTES_MAX);
}

/* About what a block of them will take; room in the arena that is still free does not count. */
static size_t
pending_bytes(const struct rows *rows)
{
    size_t row_bytes = 0;
    for (unsigned c = 0; c < rows->column_count; c++) {
        row_bytes += rows->columns[c].size;
    }
    size_t text_bytes = rows->bytes.used_bytes - (size_t)(rows->bytes.end - rows->bytes.next);
    return rows->count * row_bytes + text_bytes;
}

static enum status
note_added(struct row_run *run, unsigned count)
{
    const struct rows *pending = &run->pending;
    run->row_count += count;
    return pending_bytes(pending) >= block_bytes(run->ex) || pending->count >= BATCH_ROWS_MAX
               ? write_pending(run)
               : STATUS_OK;
}

/* A batch of wide rows becomes several blocks. */
enum status
row_run__add(struct row_run *run, const struct vector *vectors, unsigned count)
{
    if (vectors__bytes(vectors, run->pending.column_count, count) <= 2 * BLOCK_BYTES_MAX) {
        TRY(rows__append(&run->pending, vectors, count));
        return note_added(run, count);
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(rows__append_row(&run->pending, vectors, i));
        TRY(note_added(run, 1));
    }
    return STATUS_OK;
}

enum status
row_run__finish(struct row_run *run)
{
    TRY(write_pending(run));
    rows__deinit(&run->pending);
    return STATUS_OK;
}

/* ---- reading ---- */

void
run_reader__init(struct run_reader *reader, const struct row_run *run)
{
    *reader = (struct run_reader){.run = run};
    rows__init_view(&reader->rows, &run->pending);
}

void
run_reader__deinit(struct run_reader *reader)
{
    memory_free(reader->rows.columns);
    memory_free(reader->bytes);
    *reader = (struct run_reader){0};
}

/* Places become pointers. */
static void
point_to_texts(struct slice *values, uint32_t count, const uint8_t *texts)
{
    for (uint32_t i = 0; i < count; i++) {
        size_t at;
        memcpy(&at, &values[i].data, sizeof(at));
        values[i].data = texts + at;
    }
}

static void
open_block(struct run_reader *reader, uint32_t count)
{
    struct rows *rows = &reader->rows;
    size_t at = padded(rows->column_count);
    for (unsigned c = 0; c < rows->column_count; c++) {
        struct rows_column *column = &rows->columns[c];
        column->nulls = NULL;
        if (reader->bytes[c] != 0) {
            column->nulls = (bool *)(reader->bytes + at);
            at += padded(count);
        }
        column->data = reader->bytes + at;
        at += padded((size_t)count * column->size);
    }
    for (unsigned c = 0; c < rows->column_count; c++) {
        if (rows->columns[c].is_bytes) {
            point_to_texts((struct slice *)(void *)rows->columns[c].data, count,
                           reader->bytes + at);
        }
    }
    rows->count = count;
}

enum status
run_reader__load(struct run_reader *reader, uint32_t block_no)
{
    const struct row_run *run = reader->run;
    const struct row_block *block = &run->blocks[block_no];
    reader->rows.count = 0;
    reader->next_block = block_no + 1;
    if (block->size > reader->capacity) {
        memory_free(reader->bytes);
        reader->bytes = memory_alloc(block->size);
        reader->capacity = reader->bytes == NULL ? 0 : block->size;
        if (reader->bytes == NULL) {
            return sql_out_of_memory(run->ex->cx);
        }
    }
    TRY(temp_file_read(run->file, block->at, reader->bytes, block->size, run->ex->cx->diag));
    open_block(reader, block->row_count);
    return STATUS_OK;
}

enum status
run_reader__next(struct run_reader *reader)
{
    reader->rows.count = 0;
    return reader->next_block == reader->run->block_count
               ? STATUS_OK
               : run_reader__load(reader, reader->next_block);
}

void
run_reader__lend(const struct run_reader *reader, struct vector *columns_out)
{
    for (unsigned c = 0; c < reader->rows.column_count; c++) {
        rows__window(&reader->rows, c, 0, &columns_out[c]);
    }
}
