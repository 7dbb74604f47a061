/* record_log.c: see record_log.h. Each record begins with its size.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/record_log.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/exec_internal.h"

#define WRITE_BYTES ((size_t)1 << 20)
#define READ_BYTES ((size_t)64 << 10)
#define KEPT_BYTES ((size_t)64 << 10) /* of the tail of a log that has become empty */

/* The log from `at` to the next extent lies in the file from `file_at` on. */
struct extent {
    uint64_t at, file_at;
};

/* Returns the last extent that begins at `at` or before. */
static const struct extent *
find_extent(const struct record_log *log, uint64_t at)
{
    const struct extent *extents = (const void *)log->extents.data;
    size_t low = 0, high = log->extents.size / sizeof(*extents);
    while (high - low > 1) {
        const size_t middle = low + (high - low) / 2;
        *(extents[middle].at <= at ? &low : &high) = middle;
    }
    return &extents[low];
}

static uint64_t
place_in_file(const struct record_log *log, uint64_t at)
{
    const struct extent *extent = find_extent(log, at);
    return extent->file_at + (at - extent->at);
}

static enum status
spill_tail(struct record_log *log, struct sql_context *cx)
{
    if (log->file == NULL) {
        TRY(temp_file_open(store_temp_files(cx->store), cx->temp_use, &log->file, cx->diag));
    }
    struct extent extent = {.at = log->file_size};
    TRY(temp_file_append(log->file, buf_slice(&log->tail), &extent.file_at, cx->diag));
    if (extent.at == 0 || place_in_file(log, extent.at) != extent.file_at) {
        buf_append(&log->extents, &extent, sizeof(extent));
    }
    log->file_size += log->tail.size;
    buf_clear(&log->tail);
    return STATUS_OK;
}

enum status
record_log_add(struct record_log *log, struct sql_context *cx, struct slice record)
{
    return record_log_add_parts(log, cx, record, (struct slice){0});
}

enum status
record_log_add_parts(struct record_log *log, struct sql_context *cx, struct slice head,
                     struct slice body)
{
    const uint64_t size = head.size + body.size;
    if (!buf_try_reserve(&log->tail, sizeof(size) + size)) {
        return sql_out_of_memory(cx);
    }
    buf_append(&log->tail, &size, sizeof(size));
    buf_append(&log->tail, head.data, head.size);
    buf_append(&log->tail, body.data, body.size);
    log->count++;
    size_t limit = log->file != NULL ? MIN(cx->work_bytes, WRITE_BYTES) : cx->work_bytes;
    return limit != 0 && log->tail.size > limit ? spill_tail(log, cx) : STATUS_OK;
}

void
record_log_cut(struct record_log *log, uint64_t at)
{
    if (at == 0 && (log->file != NULL || log->tail.capacity > KEPT_BYTES)) {
        record_log_deinit(log);
    } else if (at >= log->file_size) {
        log->tail.size = MIN(log->tail.size, at - log->file_size);
        log->count = at == 0 ? 0 : log->count;
    } else {
        const uint8_t *end = (const uint8_t *)(find_extent(log, at - 1) + 1);
        log->extents.size = (size_t)(end - log->extents.data);
        log->file_size = at;
        buf_clear(&log->tail);
    }
}

/* No record lies in two extents, or partly in the file and partly in the tail. */
static enum status
take_bytes(const struct record_log *log, struct sql_context *cx, struct record_reader *reader,
           size_t size, struct slice *bytes_out)
{
    uint64_t at = reader->at;
    reader->at += size;
    if (at >= log->file_size) {
        *bytes_out = slice_make(log->tail.data + (at - log->file_size), size);
        return STATUS_OK;
    }
    at = place_in_file(log, at);
    if (at < reader->block_at || at + size > reader->block_at + reader->block.size) {
        size_t wanted = MIN(MAX(size, READ_BYTES), temp_file_bytes(log->file) - at);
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
    buf_deinit(&log->extents);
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
