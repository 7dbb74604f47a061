/* record_file.h: a file of records that a node keeps for itself in its data directory, such as
 * statistics. It is not replicated, and no backup contains it.
 *
 * Promises: a write replaces the whole file atomically and durably. The file has a checksum,
 *           and it is encrypted if the data directory is. Each record has its size in front, so
 *           a later version can append fields that this version passes over.
 * Thread:   any that may block; the caller serialises the writes of one file.
 * Fails:    a file that cannot be read is logged and counts as empty: such records are never a
 *           reason not to start.
 * See:      docs/format/records.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/env.h"
#include "base/status.h"

struct record_file {
    const struct env *env;
    const char *dir, *name;
    const char *magic; /* 8 characters, as in base/durable_file.h */
};

/* `records` holds at most RECORD_FILE_BYTES_MAX; more is STATUS_LIMIT. */
#define RECORD_FILE_BYTES_MAX ((size_t)32 << 20)
MUST_CHECK enum status record_file_write(const struct record_file *file, struct slice records,
                                         struct diag *diag);
/* Replaces the content of `records_out`; it is empty if the file is missing or unreadable. */
void record_file_read(const struct record_file *file, struct buf *records_out);

/* The fields of a record are appended between these two calls; the first call's result is the
 * second one's `start`. */
size_t file_record_begin(struct buf *records);
void file_record_end(struct buf *records, size_t start);
/* Gives a reader of the next record's fields, which borrows the bytes. False at the end. */
bool file_record_next(struct reader *records, struct reader *fields_out);
