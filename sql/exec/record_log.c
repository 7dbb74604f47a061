/* record_log.c: see record_log.h. Each record begins with its size.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/record_log.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/exec_internal.h"

#define WRITE_BYTES ((size_t)1 << 20)
#define READ_BYTES ((size_t)64 << 10)

static enum status
spill_tail(struct record_log *log, struct sql_context *cx)
{
    if (log->file == NULL) {
        TRY(temp_file_open(store_temp_files(cx->store), cx->temp_use, &log->file, cx->diag));
    }
    TRY(temp_file_append(log->file, buf_slice(&log->tail), NULL, cx->diag));
    log->file_size += log->tail.size;
    buf_clear(&log->tail);
    return STATUS_OK;
}

enum status
record_log_add(struct record_log *log, struct sql_context *cx, struct slice record)
{
    const uint64_t size = record.size;
    if (!buf_try_reserve(&log->tail, sizeof(size) + size)) {
        return sql_out_of_memory(cx);
    }
    buf_append(&log->tail, &size, sizeof(size));
    buf_append(&log->tail, record.data, record.size);
    log->count++;
    size_t limit = log->file != NULL ? MIN(cx->work_bytes, WRITE_BYTES) : cx->work_bytes;
    return limit != 0 && log->tail.size > limit ? spill_tail(log, cx) : STATUS_OK;
}

/* No record lies partly in the file and partly in the tail. */
static enum status
take_bytes(const struct record_log *log, struct sql_context *cx, struct record_reader *reader,
           size_t size, struct slice *bytes_out)
{
    const uint64_t at = reader->at;
    reader->at += size;
    if (at >= log->file_size) {
        *bytes_out = slice_make(log->tail.data + (at - log->file_size), size);
        return STATUS_OK;
    }
    if (at < reader->block_at || at + size > reader->block_at + reader->block.size) {
        size_t wanted = MIN(MAX(size, READ_BYTES), log->file_size - at);
        buf_clear(&reader->block);
        if (!buf_try_reserve(&reader->block, wanted)) {
            return sql_out_of_memory(cx);
        }
        TRY(temp_file_read(log->file, at, reader->block.data, wanted, cx->diag));
        reader->block_at = at;
        reader->block.size = wanted;
    }
    *bytes_out = slice_make(reader->block.data + (at - reader->block_at), size);
    return STATUS_OK;
}

enum status
record_log_read(const struct record_log *log, struct sql_context *cx,
                struct record_reader *reader, struct slice *record_out)
{
    uint64_t size;
    ASSERT(reader->at < record_log_end(log));
    TRY(take_bytes(log, cx, reader, sizeof(size), record_out));
    memcpy(&size, record_out->data, sizeof(size));
    return take_bytes(log, cx, reader, size, record_out);
}

void
record_log_deinit(struct record_log *log)
{
    temp_file_unref(log->file);
    buf_deinit(&log->tail);
    *log = (struct record_log){0};
}

void
record_reader_deinit(struct record_reader *reader)
{
    buf_deinit(&reader->block);
    *reader = (struct record_reader){0};
}

/* ---- rows ---- */

void
record_encode_row(const struct table_def *table, const struct value *row, struct arena *arena,
                  struct buf *out)
{
    struct column_value *columns =
        arena_array(arena, struct column_value, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        columns[i].is_null = row[i].is_null;
        if (!row[i].is_null) {
            value_to_column(table->columns[i].type, &row[i],
                            arena_alloc(arena, sizeof(struct value)), &columns[i]);
        }
    }
    tuple_encode_whole(out, table->storage.kinds, columns, table->column_count);
}

struct value *
record_decode_row(const struct table_def *table, struct slice tuple, struct arena *arena)
{
    struct column_value *columns =
        arena_array(arena, struct column_value, table->column_count + 1);
    struct value *row = arena_array(arena, struct value, table->column_count + 1);
    tuple_decode(tuple, table->storage.kinds, table->column_count, columns);
    for (unsigned i = 0; i < table->column_count; i++) {
        row[i].is_null = columns[i].is_null || table->columns[i].dropped;
        if (!row[i].is_null) {
            value_from_column(table->columns[i].type, &columns[i], &row[i]);
        }
    }
    return row;
}
