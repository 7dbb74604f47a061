/* notify.c: see notify.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notify/notify.h"
#include "base/errors.h"
#include "base/memory.h"
#include "base/release.h"
#include "sql/catalog/catalog.h"
#include "sql/func/func_session.h"
#include "sql/session/session_state.h"
#include "sql/session/statements.h"
#include "sql/types/byte_text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define NOTIFICATIONS_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases lack the effect */
#define PAYLOAD_BYTES_MAX 7999U
/* The notifications of one transaction fit into the queue of a listener that keeps up. */
#define ACTIONS_BYTES_MAX (QUEUED_BYTES_MAX / 2)

enum verb { VERB_NOTIFY, VERB_LISTEN, VERB_UNLISTEN };

struct action {
    struct list link;
    struct named named; /* of a NOTIFY, by `key` */
    enum verb verb;
    uint64_t savepoint; /* the innermost one when it was asked for; 0: none */
    size_t bytes;
    char channel[CHANNEL_NAME_BYTES_MAX + 1]; /* "": all channels */
    char key[]; /* the size of the channel in one byte, the channel, the payload */
};

void
notify_init(struct sql_session *session, void (*notified)(void *arg))
{
    struct session_notify *notify = &session->notify;
    subscriber_init(&notify->listener, &session->engine->channels, notified, session->node_arg);
    list_init(&notify->actions);
    names_init(&notify->sent);
}

void
notify_deinit(struct sql_session *session)
{
    notify_undo_since(session, 0);
    names_deinit(&session->notify.sent);
    subscriber_deinit(&session->notify.listener);
}

/* ---- the actions of a transaction ---- */

static enum status
add_action(struct sql_session *session, enum verb verb, struct slice channel,
           struct slice payload)
{
    struct session_notify *notify = &session->notify;
    const struct savepoint *savepoint = session->transaction.savepoints;
    size_t bytes = sizeof(struct action) + 1 + channel.size + payload.size + 1;
    ASSERT(channel.size <= CHANNEL_NAME_BYTES_MAX);
    struct action *action = memory_zalloc(bytes);
    if (action == NULL) {
        return memory_report(session->cx.diag);
    }
    action->verb = verb;
    action->savepoint = savepoint == NULL ? 0 : savepoint->number;
    action->bytes = bytes;
    action->named.name = action->key;
    action->key[0] = (char)channel.size;
    memcpy(action->channel, channel.data, channel.size);
    memcpy(action->key + 1, channel.data, channel.size);
    memcpy(action->key + 1 + channel.size, payload.data, payload.size);
    if (verb == VERB_NOTIFY && names_find(&notify->sent, action->key) != NULL) {
        memory_free(action);
        return STATUS_OK;
    }
    if (notify->bytes + bytes > ACTIONS_BYTES_MAX) {
        memory_free(action);
        diag_fail(session->cx.diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                  "too many notifications in one transaction");
        diag_hint(session->cx.diag, "They may take %zu MiB. Commit more often.",
                  ACTIONS_BYTES_MAX >> 20);
        return STATUS_LIMIT;
    }
    if (verb == VERB_NOTIFY) {
        names_add(&notify->sent, &action->named);
    }
    list_push_back(&notify->actions, &action->link);
    notify->bytes += bytes;
    notify->change_count += verb != VERB_NOTIFY;
    return STATUS_OK;
}

void
notify_undo_since(struct sql_session *session, uint64_t savepoint)
{
    struct session_notify *notify = &session->notify;
    for (struct list *it = notify->actions.prev; it != &notify->actions;) {
        struct action *action = LIST_ITEM(it, struct action, link);
        if (action->savepoint < savepoint) {
            return;
        }
        it = it->prev;
        if (action->verb == VERB_NOTIFY) {
            names_remove(&notify->sent, &action->named);
        }
        list_remove(&action->link);
        notify->bytes -= action->bytes;
        notify->change_count -= action->verb != VERB_NOTIFY;
        memory_free(action);
    }
}

enum status
notify_before_commit(struct sql_session *session, struct diag *diag)
{
    struct buf message = BUF_EMPTY;
    enum status status = STATUS_OK;
    LIST_EACH(it, &session->notify.actions)
    {
        const struct action *action = LIST_ITEM(it, struct action, link);
        if (action->verb == VERB_NOTIFY && status == STATUS_OK) {
            const struct sql_notification sent = {(uint32_t)session->session_no,
                                                  action->channel,
                                                  action->key + 1 + action->key[0]};
            buf_clear(&message);
            channels_encode(&message, session->cx.database_id, &sent);
            status = txn_add_message(session->transaction.txn, buf_slice(&message), diag);
        }
    }
    buf_deinit(&message);
    return status;
}

void
notify_committed(struct sql_session *session, struct csn csn)
{
    struct subscriber *listener = &session->notify.listener;
    bool unlistens = false;
    LIST_EACH(it, &session->notify.actions)
    {
        const struct action *action = LIST_ITEM(it, struct action, link);
        if (action->verb == VERB_LISTEN) {
            /* The transaction's own notifications count. */
            uint64_t since = csn.v != 0 ? csn.v - 1 : store_visible_csn(session->cx.store);
            subscriber_add(listener, session->cx.database_id, action->channel,
                           (struct csn){since});
        } else if (action->verb == VERB_UNLISTEN) {
            subscriber_mark(listener, action->channel[0] == '\0' ? NULL : action->channel);
            unlistens = true;
        }
    }
    if (unlistens) {
        subscriber_sweep(listener);
    }
}

/* ---- statements and functions ---- */

static enum status
refuse_argument(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s", message);
}

enum status
notify_send(struct sql_context *cx, struct slice channel, struct slice payload)
{
    if (channel.size == 0) {
        return refuse_argument(cx, "channel name cannot be empty");
    }
    TRY(byte_text_check_name(cx->encoding, channel, cx->diag));
    if (channel.size > CHANNEL_NAME_BYTES_MAX) {
        return refuse_argument(cx, "channel name too long");
    }
    if (byte_text_size(cx->encoding, payload) > PAYLOAD_BYTES_MAX) {
        return refuse_argument(cx, "payload string too long");
    }
    TRY(catalog_require_release(cx, NOTIFICATIONS_SINCE, "NOTIFY"));
    if (cx->session_hooks->in_recovery(cx)) {
        return diag_fail(cx->diag, STATUS_NOT_LEADER, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                         "cannot execute NOTIFY: this node is not the primary");
    }
    return add_action(cx->session, VERB_NOTIFY, channel,
                      payload.size == 0 ? slice_from_text("") : payload);
}

enum status
statement_notify(struct sql_session *session, struct run *run, struct sql_sink *sink,
                 struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_notify *ast = &run->compiled->ast->notify;
    return notify_send(&session->cx, slice_from_text(ast->channel),
                       slice_from_text(ast->payload == NULL ? "" : ast->payload));
}

enum status
statement_listen(struct sql_session *session, struct run *run, struct sql_sink *sink,
                 struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    TRY(session_require_unrestricted(session, "execute LISTEN"));
    TRY(catalog_require_release(&session->cx, NOTIFICATIONS_SINCE, "LISTEN"));
    return add_action(session, VERB_LISTEN, slice_from_text(run->compiled->ast->notify.channel),
                      slice_from_text(""));
}

enum status
notify_unlisten(struct sql_session *session, const char *channel)
{
    if (!sql_listens(session) && !sql_changes_channels(session)) {
        return STATUS_OK;
    }
    return add_action(session, VERB_UNLISTEN, slice_from_text(channel == NULL ? "" : channel),
                      slice_from_text(""));
}

enum status
statement_unlisten(struct sql_session *session, struct run *run, struct sql_sink *sink,
                   struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    TRY(session_require_unrestricted(session, "execute UNLISTEN"));
    return notify_unlisten(session, run->compiled->ast->notify.channel);
}

const char *
notify_next_channel(struct sql_context *cx, const char *channel)
{
    const struct subscriber *listener = &cx->session->notify.listener;
    const struct list *next = listener->in_order.next;
    if (channel != NULL) {
        struct named *named = names_find(&listener->by_name, channel);
        next = named == NULL ? &listener->in_order
                             : CONTAINER_OF(named, struct subscription, named)->link.next;
    }
    return next == &listener->in_order ? NULL
                                       : LIST_ITEM(next, struct subscription, link)->named.name;
}

double
notify_queue_usage(struct sql_context *cx)
{
    return channels_usage(&cx->session->engine->channels);
}

/* ---- for sql_notify.h ---- */

bool
sql_has_notifications(const struct sql_session *session)
{
    return atomic_load(&session->notify.listener.has_news);
}

bool
sql_take_notifications(struct sql_session *session, sql_notification_fn each, void *arg)
{
    return subscriber_take(&session->notify.listener, each, arg);
}

bool
sql_listens(const struct sql_session *session)
{
    return !list_empty(&session->notify.listener.in_order);
}

bool
sql_changes_channels(const struct sql_session *session)
{
    return session->notify.change_count > 0;
}

uint64_t
sql_channels_version(const struct sql_session *session)
{
    return session->notify.listener.version;
}

void
sql_channels_heard(struct sql_session *session, uint64_t position)
{
    LIST_EACH(it, &session->notify.listener.in_order)
    {
        struct subscription *one = LIST_ITEM(it, struct subscription, link);
        one->since.v = MAX(one->since.v, position);
    }
}

void
sql_describe_channels(const struct sql_session *session, struct buf *text)
{
    LIST_EACH(it, &session->notify.listener.in_order)
    {
        const struct subscription *one = LIST_ITEM(it, struct subscription, link);
        char head[48];
        snprintf(head, sizeof(head), "%" PRIx64 ":%zx:", one->since.v, strlen(one->named.name));
        buf_append_text(text, head);
        buf_append_text(text, one->named.name);
    }
    buf_u8(text, 0);
}

void
sql_adopt_channels(struct sql_session *session, const char *text)
{
    struct subscriber *listener = &session->notify.listener;
    subscriber_mark(listener, NULL);
    while (*text != '\0') {
        char *end = NULL, name[CHANNEL_NAME_BYTES_MAX + 1] = {0};
        struct csn since = {strtoull(text, &end, 16)};
        size_t size = *end == ':' ? strtoull(end + 1, &end, 16) : 0;
        if (*end != ':' || size == 0 || size >= sizeof(name) || strnlen(end + 1, size) < size) {
            break;
        }
        subscriber_add(listener, session->cx.database_id, memcpy(name, end + 1, size), since);
        text = end + 1 + size;
    }
    subscriber_sweep(listener);
}
