/* record_log.h: records of any size that outlive the operator which made them.
 *
 * Promises: a record keeps its position. Any number of readers may be open while more is added.
 * Owns:     the newest records, up to work_mem, and a temporary file with the others.
 * Thread:   the session's.
 * Fails:    53100 and 53400 of the file; 53200.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* All zeros is an empty log. */
struct record_log {
    struct temp_file *file;
    uint64_t file_size; /* how much of the log is in the file */
    struct buf extents; /* where that lies: the file keeps what has been cut off */
    struct buf tail;
    uint64_t count; /* of the records that were added since it was last empty */
};

/* All zeros stands before the first record. */
struct record_reader {
    uint64_t at;
    uint64_t block_at; /* in the file */
    struct buf block;  /* of the file */
};

/* The position of the next record that is added. */
static inline uint64_t
record_log_end(const struct record_log *log)
{
    return log->file_size + log->tail.size;
}
MUST_CHECK enum status record_log_add(struct record_log *log, struct sql_context *cx,
                                      struct slice record);
/* Adds one record that consists of both. */
MUST_CHECK enum status record_log_add_parts(struct record_log *log, struct sql_context *cx,
                                            struct slice head, struct slice body);
/* Forgets the records from position `at` on. No reader may outlive a cut at 0. */
void record_log_cut(struct record_log *log, uint64_t at);
/* Reads the record at reader->at, and steps over it. It is borrowed until the reader is used
 * again or a record is added. */
MUST_CHECK enum status record_log_read(const struct record_log *log, struct sql_context *cx,
                                       struct record_reader *reader, struct slice *record_out);
void record_log_deinit(struct record_log *log); /* it is empty afterwards */
void record_reader_deinit(struct record_reader *reader);

/* Appends a row of plain values, by column_no, as a tuple. */
void record_encode_row(const struct table_def *table, const struct value *row,
                       struct arena *arena, struct buf *out);
/* The values borrow from `tuple`. */
struct value *record_decode_row(const struct table_def *table, struct slice tuple,
                                struct arena *arena);
