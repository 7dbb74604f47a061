/* cursor_rows.c: rows of a cursor by their number. See README.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "sql/cursor/cursor_internal.h"

#include <stdlib.h>

enum status
cursor__fail_backward(struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cursor can only scan forward");
    diag_hint(diag, "Declare it with SCROLL option to enable backward scan.");
    return STATUS_INVALID;
}

static void
free_chunks(struct cursor_rows *rows)
{
    for (unsigned i = 0; i < rows->count; i++) {
        struct arena arena = rows->chunks[i]->arena; /* the chunk lies in it */
        arena_deinit(&arena);
    }
    rows->count = 0;
    rows->bytes = 0;
}

void
cursor_rows__deinit(struct cursor_rows *rows)
{
    free_chunks(rows);
    memory_free(rows->chunks);
    rows->chunks = NULL;
    rows->capacity = 0;
}

void
cursor_rows__add(struct cursor_rows *rows, const struct batch *batch, unsigned from,
                 uint64_t first_no)
{
    struct arena arena;
    arena_init(&arena);
    struct cursor_chunk *chunk = arena_new(&arena, struct cursor_chunk);
    chunk->first_no = first_no;
    run_copy_batch(&arena, batch, from, &chunk->batch);
    chunk->arena = arena;
    if (rows->count == rows->capacity) {
        rows->capacity = rows->capacity * 2 + 4;
        rows->chunks =
            memory_resize_anyway(rows->chunks, rows->capacity * sizeof(*rows->chunks));
        ASSERT(rows->chunks != NULL);
    }
    rows->chunks[rows->count++] = chunk;
    rows->bytes += arena.used_bytes;
}

/* The next batch of the run; none left: rows->ended. */
static enum status
read_more(struct cursor_rows *rows)
{
    struct run *run = rows->run;
    struct batch *batch = NULL;
    if (!rows->keeps) {
        free_chunks(rows); /* of the time when it did */
    }
    rows->lent = NULL;
    do {
        TRY(run_next_rows(run, &batch));
    } while (batch != NULL && batch->row_count == 0);
    if (batch == NULL) {
        rows->ended = true;
        return STATUS_OK;
    }
    uint64_t first_no = rows->read_count + 1;
    rows->read_count += batch->row_count;
    if (!rows->keeps) {
        rows->lent = batch;
        rows->lent_first_no = first_no;
        return STATUS_OK;
    }
    cursor_rows__add(rows, batch, 0, first_no);
    if (rows->bytes > rows->limit_bytes && rows->stops_at_limit) {
        return sql_out_of_memory(&run->cx);
    }
    rows->keeps = rows->bytes <= rows->limit_bytes;
    return STATUS_OK;
}

/* The kept chunk with row `no`, which is not above read_count; NULL: it is not kept. */
static const struct cursor_chunk *
find_chunk(const struct cursor_rows *rows, uint64_t no)
{
    unsigned low = 0, high = rows->count;
    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (rows->chunks[middle]->first_no <= no) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    const struct cursor_chunk *chunk = low == 0 ? NULL : rows->chunks[low - 1];
    return chunk != NULL && no - chunk->first_no < chunk->batch.row_count ? chunk : NULL;
}

enum status
cursor_rows__find(struct cursor_rows *rows, uint64_t no, const struct batch **batch_out,
                  unsigned *row_out)
{
    *batch_out = NULL;
    *row_out = 0;
    while (no > rows->read_count && !rows->ended) {
        TRY(read_more(rows));
    }
    if (no > rows->read_count) {
        return STATUS_OK;
    }
    if (rows->lent != NULL && no >= rows->lent_first_no) {
        *batch_out = rows->lent;
        *row_out = (unsigned)(no - rows->lent_first_no);
        return STATUS_OK;
    }
    const struct cursor_chunk *chunk = find_chunk(rows, no);
    if (chunk == NULL) {
        return cursor__fail_backward(rows->run->cx.diag);
    }
    *batch_out = &chunk->batch;
    *row_out = (unsigned)(no - chunk->first_no);
    return STATUS_OK;
}

enum status
cursor_rows__keep_rest(struct cursor_rows *rows, uint64_t from_no)
{
    if (rows->lent != NULL && from_no <= rows->read_count) {
        unsigned from = (unsigned)(MAX(from_no, rows->lent_first_no) - rows->lent_first_no);
        cursor_rows__add(rows, rows->lent, from, rows->lent_first_no + from);
    }
    rows->lent = NULL;
    rows->keeps = rows->stops_at_limit = true;
    rows->limit_bytes = rows->run->cx.memory_limit_bytes;
    while (!rows->ended) {
        TRY(read_more(rows));
    }
    return STATUS_OK;
}
