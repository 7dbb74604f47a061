/* row_batch.c: rows that are inserted together (table_insert_rows()).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"
#include "sql/exec/key_events.h"
#include "sql/exec/system_columns.h"

#include <stdlib.h>

void
row_batch__init(struct row_batch *batch, struct row_writer *writer)
{
    *batch = (struct row_batch){.writer = writer};
}

void
row_batch__deinit(struct row_batch *batch)
{
    buf_deinit(&batch->tuples);
    memory_free(batch->rows);
    batch->rows = NULL;
}

static struct slice
tuple_at(const struct row_batch *batch, unsigned i)
{
    return slice_make(batch->tuples.data + batch->rows[i].at, batch->rows[i].size);
}

static enum status
insert_alone(struct row_batch *batch, struct sql_context *cx, struct slice tuple)
{
    struct change_result result = {0};
    const struct table_def *table = batch->writer->table;
    unsigned before = batch->count;
    TRY(row_batch__flush(batch, cx));
    batch->failed = before;
    enum status status = table_insert(cx->txn, table->id, tuple, &result, cx->diag);
    batch->writer->ctid = ctid_of_result(&result);
    return status == STATUS_OK ? key_events__inserted(cx, table, result.row, tuple)
                               : row_writer__refused(batch->writer, cx, &result, status);
}

enum status
row_batch__add(struct row_batch *batch, struct sql_context *cx, struct slice tuple)
{
    ASSERT(!row_batch__is_full(batch));
    if (!table_row_joins(tuple)) {
        return insert_alone(batch, cx, tuple);
    }
    if (batch->rows == NULL) {
        batch->rows = memory_alloc_anyway(TABLE_ROWS_MAX * sizeof(batch->rows[0]));
        ASSERT(batch->rows != NULL);
    }
    batch->rows[batch->count++] = (struct batched_row){batch->tuples.size, tuple.size};
    buf_append(&batch->tuples, tuple.data, tuple.size);
    return STATUS_OK;
}

static enum status
note_events(const struct row_batch *batch, struct sql_context *cx, struct row_id first)
{
    for (unsigned i = 0; i < batch->count; i++) {
        TRY(key_events__inserted(cx, batch->writer->table, (struct row_id){first.v + i},
                                 tuple_at(batch, i)));
    }
    return STATUS_OK;
}

enum status
row_batch__flush(struct row_batch *batch, struct sql_context *cx)
{
    struct slice tuples[TABLE_ROWS_MAX];
    struct change_result result = {0};
    struct row_id first;
    if (batch->count == 0) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < batch->count; i++) {
        tuples[i] = tuple_at(batch, i);
    }
    enum status status =
        table_insert_rows(cx->txn, batch->writer->table->id, tuples, batch->count, &first,
                          &batch->failed, &result, cx->diag);
    if (status != STATUS_OK) {
        row_writer__load(batch->writer, tuples[batch->failed]);
        return row_writer__refused(batch->writer, cx, &result, status);
    }
    TRY(note_events(batch, cx, first));
    batch->writer->ctid = tid_of_row(first.v + batch->count - 1, 0);
    batch->count = 0;
    buf_clear(&batch->tuples);
    return STATUS_OK;
}

enum status
row_batch__switch(struct row_batch *batch, struct sql_context *cx, struct row_writer *writer)
{
    TRY(row_batch__flush(batch, cx));
    batch->writer = writer;
    return STATUS_OK;
}
