/* notify.h: LISTEN, UNLISTEN and NOTIFY of one session, which act when it commits.
 *
 * Promises: a notification is a part of its transaction's record in the log. Of equal ones in
 *           one transaction only the first counts.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"
#include "sql/session/notify/channels.h"

struct session_notify {
    struct subscriber listener;
    /* of the transaction */
    struct list actions; /* oldest first */
    struct names sent;   /* those that are a NOTIFY */
    size_t bytes;
    size_t change_count; /* of those that are a LISTEN or an UNLISTEN */
};

void notify_init(struct sql_session *session, void (*notified)(void *arg));
void notify_deinit(struct sql_session *session);

/* Drops what was asked for since that savepoint; 0: in the whole transaction. */
void notify_undo_since(struct sql_session *session, uint64_t savepoint);
/* Puts the notifications into the transaction, which commits next. */
MUST_CHECK enum status notify_before_commit(struct sql_session *session, struct diag *diag);
/* LISTEN and UNLISTEN take effect. `csn` is that of the commit; 0: it is not in the log. */
void notify_committed(struct sql_session *session, struct csn csn);

/* UNLISTEN; NULL: of all channels. */
MUST_CHECK enum status notify_unlisten(struct sql_session *session, const char *channel);

/* For func_session_hooks. */
MUST_CHECK enum status notify_send(struct sql_context *cx, struct slice channel,
                                   struct slice payload);
const char *notify_next_channel(struct sql_context *cx, const char *channel);
double notify_queue_usage(struct sql_context *cx);
