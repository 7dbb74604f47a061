/* crash_report.h: the last words of a node after a fatal signal or a failed assertion.
 *
 * Promises: the log gets the signal, the role and the statement of the faulting thread, without
 *           literals, and a backtrace. If a client's statement has caused the signal, its
 *           router is warned and a note for the next start is left first. Then the process ends
 *           by the same signal. A signal that another process has sent blames no statement.
 *           Under a sanitizer, which has its own reports, no handler is installed.
 * Owns:     the process's handlers of the fatal signals, which serve the node that began last.
 * Thread:   the one that opens and closes the node.
 * See:      crashed_statements.h, docs/ops/crashes.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"

#define CRASH_TEXT_BYTES 512U

struct services;

struct crashed_statement {
    uint64_t binary;      /* crash_binary_id() of the server that crashed */
    uint64_t fingerprint; /* sql_crash_fingerprint() */
    int64_t crashed_us;   /* wall clock */
    char role[DIAG_NAME_MAX], node[DIAG_NAME_MAX];
    char text[CRASH_TEXT_BYTES];
};
void crashed_statement_write(const struct crashed_statement *crash, struct buf *out);
bool crashed_statement_read(struct reader *in, struct crashed_statement *crash_out);

/* Differs between two builds of the server. */
uint64_t crash_binary_id(void);

void crash_report_begin(struct services *services);
void crash_report_end(const struct services *services); /* fine if it has not begun */

/* The note that the node's last crash has left. False: there is none. */
bool crash_note_read(const struct services *services, struct crashed_statement *crash_out);
void crash_note_remove(const struct services *services);
