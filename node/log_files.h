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

struct node;

enum log_file { LOG_FILE_SERVER, LOG_FILE_SLOW, LOG_FILE_COUNT };

struct log_files {
    struct mutex mu;                    /* held while a file is replaced */
    int fds[LOG_FILE_COUNT];            /* -1: none, as in the simulator */
    bool cannot_rotate[LOG_FILE_COUNT]; /* the last attempt failed, and the log has said so */
};

void log_files_init(struct log_files *files);
void log_files_deinit(struct log_files *files);
/* Opens both files, and directs the logger to its file and, under systemd, the journal. */
MUST_CHECK enum status log_files_open(struct node *node, struct diag *diag);
/* Opens both files again by name, after an operator has moved them away. Logs a failure. */
void log_files_reopen(struct node *node);
/* Appends the whole lines among the last `bytes_max` bytes of rustydb.log. */
void log_files_tail(struct node *node, size_t bytes_max, struct buf *out);
/* Rotates each file that is too large or a day old. One thread only; logs a failure. */
void log_files_rotate(struct node *node);
