/* sql_receipt.h: bytes that travel with a commit through the log, to a node that waits.
 *
 * Promises: while a session leaves receipts, none of its commits is logged without one, and
 *           none in a later term than the one that it was given.
 * Thread:   as each function says.
 * See:      node/client/receipts.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql.h"

/* Session's thread, with sql_session_options.arg: appends the receipt of the commit at hand.
 * `tag` is the command tag that will follow, and empty for the commit of sql_sync(). It is NULL
 * if the statement has more to do after this commit. */
typedef void (*sql_write_receipt_fn)(void *arg, const char *tag, struct buf *receipt_out);
/* Session's thread. NULL ends it. Needs cluster version 0.6.1. */
void sql_leave_receipts(struct sql_session *session, sql_write_receipt_fn write, uint64_t term);

/* Apply thread: the commit at `index` is visible, and the next entry is not applied yet. */
typedef void (*sql_hear_receipt_fn)(void *arg, uint64_t index, struct slice receipt);
/* Only while no entry is applied. */
void sql_hear_receipts(struct sql_engine *engine, sql_hear_receipt_fn hear, void *arg);
