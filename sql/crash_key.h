/* crash_key.h: how a statement that has crashed a node is known again.
 *
 * Promises: neither function allocates or takes a lock, so a signal handler may call them.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

/* The same for texts that differ only in literals, comments, white space, the lengths of lists
 * and the name that DECLARE or PREPARE gives. 0: the statement only controls a transaction, and
 * must never be refused. */
uint64_t sql_crash_fingerprint(struct slice statement);
/* Appends the text without literals and a zero byte, at most `size_max` bytes. `out` must have
 * room for twice as many, and a few more. */
void sql_crash_text(struct slice statement, size_t size_max, struct buf *out);
