/* notifications.c: NotificationResponse for a client that listens.
 *
 * As in PostgreSQL, notifications go out between transactions only: before a ReadyForQuery, and
 * to a client that is at rest. They stay in the session's queue while the client does not read.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/client.h"
#include "node/router/relay.h"

#include <stdio.h>

/* sql_notification_fn */
static bool
write_notification(void *arg, const struct sql_notification *notification)
{
    struct client *client = arg;
    struct buf *out = &client->out;
    if (client->unsent_reason[0] != '\0') {
        return false; /* none may follow the one that was lost */
    }
    size_t start = wire_begin(out, 'A');
    buf_be32(out, notification->pid);
    wire_cstring(out, notification->channel);
    wire_cstring(out, notification->payload);
    wire_end(out, start);
    struct diag diag;
    diag_clear(&diag);
    if (client_encode_exactly(client, sql_client_map(client->session), start - 1, 4, &diag) !=
        STATUS_OK) {
        out->size = start - 1;
        snprintf(client->unsent_reason, sizeof(client->unsent_reason), "%.*s",
                 (int)sizeof(client->unsent_reason) - 1, diag.message);
        return false;
    }
    return out->size <= CLIENT_OUT_BYTES_MAX;
}

void
client_notify_before_ready(struct client *client)
{
    if (sql_has_notifications(client->session) &&
        client_take_back_ready(client, SQL_TXN_IDLE)) {
        /* A listener that has missed one hears of that when it is at rest. */
        UNUSED(sql_take_notifications(client->session, write_notification, client));
        wire_ready(&client->out, SQL_TXN_IDLE);
    }
}

bool
client_has_notifications(const struct client *client)
{
    return client->session != NULL &&
           (sql_has_notifications(client->session) || client->unsent_reason[0] != '\0');
}

bool
client_awaits_notifications(const struct client *client)
{
    return client_has_notifications(client) && client_is_at_rest(client);
}

void
client_pass_notifications(struct client *client)
{
    const bool has_all = sql_take_notifications(client->session, write_notification, client);
    if (has_all && client->unsent_reason[0] == '\0') {
        return;
    }
    struct diag diag = {0};
    if (has_all) {
        diag_fail(&diag, STATUS_INVALID, SQLSTATE_UNTRANSLATABLE_CHARACTER, "%s",
                  client->unsent_reason);
    } else {
        diag_fail(&diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                  "terminating connection because it has missed notifications");
        diag_detail(&diag,
                    "They came faster than the client took them, and the queue was full.");
        diag_hint(&diag,
                  "Connect and LISTEN again. A listener must not stay in a transaction.");
    }
    client_fail(client, "FATAL", &diag);
}

void
client_notified(void *arg)
{
    struct client *client = arg;
    loop_post(client->lane->loop, &client->notified_call);
}

void
client_heed_notifications(void *arg)
{
    struct client *client = arg;
    if (client->stream != NULL && !client->busy && !client->reads_late &&
        (client_awaits_notifications(client) || relay_must_pack(client))) {
        lane_make_ready(client->lane, client);
    }
}
