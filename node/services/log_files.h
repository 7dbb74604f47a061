/* log_files.h: logs/rustydb.log and logs/slow-query.log, their rotation, and the journal.
 *
 * Promises: both files exist from the start on. A descriptor keeps its number when its file is
 *           replaced, so other threads go on writing and lose no line. A rotation that fails or
 *           is interrupted removes one old file at most, however often it is tried again.
 * Thread:   any that may block. These functions use the machine's file system, not an env's.
 * See:      docs/ops/logs.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/slice.h"
#include "base/status.h"

struct log_files;
struct services;
struct slow_statement;

struct log_files *log_files_new(struct services *services);
void log_files_delete(struct log_files *files);
/* Opens both files, and directs the logger to its file and, under systemd, the journal. */
MUST_CHECK enum status log_files_open(struct log_files *files, struct diag *diag);
/* Opens both files again by name, after an operator has moved them away. Logs a failure. */
void log_files_reopen(struct log_files *files);
/* Appends the whole lines among the last `bytes_max` bytes of rustydb.log. */
void log_files_tail(struct log_files *files, size_t bytes_max, struct buf *out);
/* Appends a line to slow-query.log, in one write. */
void log_files_write_slow(struct log_files *files, const struct slow_statement *slow);
