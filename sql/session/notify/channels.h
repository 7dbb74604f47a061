/* channels.h: notifications on their way from the log to the listeners of this node.
 *
 * Promises: a listener gets each notification of its channels once, in the order of the log,
 *           from the position at which it began to listen. Otherwise it is marked as having
 *           missed one. Apply never waits for a listener.
 * Picture:
 *
 *   apply --publish--> channel --> the queue of each listener --take--> its client
 *                 +--> backlog: for a LISTEN whose commit this node hears of late
 *
 * Owns:     the notifications; a listener is its session's.
 * Thread:   channels_publish() on the apply thread; a listener's functions on its session's.
 * See:      docs/sql/notify.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/names.h"
#include "base/slice.h"
#include "sql/sql_notify.h"
#include "storage/ids.h"

#define CHANNEL_NAME_BYTES_MAX 63U
#define QUEUED_BYTES_MAX ((size_t)256 << 20) /* for all listeners of a node together */

struct channels {
    struct mutex mu;      /* rank CHANNELS; below it: all of this, and the listeners' queues */
    struct names by_key;  /* struct channel */
    struct list behind;   /* listeners whose queue is not empty */
    struct list backlog;  /* the newest notifications, oldest first */
    uint64_t backlog_csn; /* it has all notifications behind this position */
    uint64_t last_no;
    size_t bytes, backlog_bytes; /* `bytes`: of all notifications and all queues */
};

struct subscription {
    struct named named; /* in listener->by_name */
    struct list link;   /* in listener->in_order */
    struct csn since;   /* notifications behind this position count */
    bool leaves;        /* at the next subscriber_sweep() */

    /* private */
    struct list channel_link;
    struct channel *channel; /* NULL if the listener receives nothing */
    struct subscriber *listener;
    char name[CHANNEL_NAME_BYTES_MAX + 1];
};

struct subscriber {
    struct names by_name;
    struct list in_order;
    uint64_t version;       /* rises with each change of the subscriptions */
    _Atomic(bool) has_news; /* its queue is not empty, or it has missed a notification */

    /* private */
    struct channels *channels;
    uint32_t database;
    void (*wake)(void *arg);
    void *arg;
    struct list behind_link;
    struct notification **queue; /* the items from `first` up to `end` */
    size_t first, end, capacity, queued_bytes;
    bool has_missed;
};

/* `applied`: the position of the log that this node has reached. */
void channels_init(struct channels *channels, struct csn applied);
void channels_deinit(struct channels *channels);
/* Appends the message that stands for a notification in the log. */
void channels_encode(struct buf *out, uint32_t database, const struct sql_notification *sent);
/* Apply thread: a message of the commit at `csn`. */
void channels_publish(struct channels *channels, struct csn csn, struct slice message);
/* The share of QUEUED_BYTES_MAX that the slowest listener takes. */
double channels_usage(struct channels *channels);

/* `wake` is called, from any thread, when `has_news` becomes true. With NULL the listener only
 * knows its channels and receives nothing: its client is that of another node. */
void subscriber_init(struct subscriber *listener, struct channels *channels,
                     void (*wake)(void *arg), void *arg);
void subscriber_deinit(struct subscriber *listener);
/* A subscription that is there keeps its position, and no longer leaves. All subscriptions of
 * a listener are of one database. */
void subscriber_add(struct subscriber *listener, uint32_t database, const char *name,
                    struct csn since);
/* Marks that subscription as one that leaves; NULL: all of them. */
void subscriber_mark(struct subscriber *listener, const char *name);
/* Removes the subscriptions that leave, with what is queued for them. */
void subscriber_sweep(struct subscriber *listener);
/* As sql_take_notifications(). */
bool subscriber_take(struct subscriber *listener, sql_notification_fn each, void *arg);
