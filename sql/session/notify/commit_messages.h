/* commit_messages.h: the messages in a commit: notifications, receipts, and news of locks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/sql_receipt.h"
#include "storage/store.h"

/* These stand where a notification has its database. */
#define RECEIPT_MARK UINT32_MAX
#define FORFEIT_MARK (UINT32_MAX - 1)
#define STAMP_MARK (UINT32_MAX - 2)

/* Adds the receipt, if the session leaves them and the commit will be logged. `tag` is as for
 * sql_write_receipt_fn. Fails: 40001 in a later term than that of the receipts. */
MUST_CHECK enum status commit_messages_add_receipt(struct sql_session *session, struct txn *txn,
                                                   const char *tag, struct diag *diag);
/* store_receive_fn, with a struct sql_engine. */
void commit_messages_receive(void *arg, struct csn csn, struct slice messages);
