/* sql_notify.h: what a connection and its router need of LISTEN and NOTIFY.
 *
 * Promises: only the session on the node that has the client's connection receives
 *           notifications. A router keeps the channels of its two sessions alike.
 * Thread:   the session's, or its lane's while no statement runs.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

struct sql_session;

struct sql_notification {
    uint32_t pid; /* of the sender */
    const char *channel, *payload;
};

/* False: this is the last one for now. It must not block. */
typedef bool (*sql_notification_fn)(void *arg, const struct sql_notification *notification);

/* Has sql_take_notifications() anything to say? */
bool sql_has_notifications(const struct sql_session *session);
/* Gives the notifications that wait. False: the session has missed one, and must end. */
bool sql_take_notifications(struct sql_session *session, sql_notification_fn each, void *arg);

bool sql_listens(const struct sql_session *session);
/* Will the commit of the open transaction change the session's channels? */
bool sql_changes_channels(const struct sql_session *session);
/* Rises with each change of the channels; 0: the session has never had one. */
uint64_t sql_channels_version(const struct sql_session *session);
/* Appends the channels as a text with its zero byte: for each of them, the log position behind
 * which it counts and the size of its name, each in hexadecimal with a colon, and the name. */
void sql_describe_channels(const struct sql_session *session, struct buf *text);
/* The session has those channels from now on, and no others. */
void sql_adopt_channels(struct sql_session *session, const char *text);
/* Its client has had all notifications up to that position of the log, and its channels are
 * described as beginning there. Only while no entries are applied. */
void sql_channels_heard(struct sql_session *session, uint64_t position);
