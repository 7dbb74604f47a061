/* channels.c: see channels.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/notify/channels.h"
#include "base/codec.h"
#include "base/memory.h"

#include <stdio.h>
#include <stdlib.h>

#define BACKLOG_BYTES_MAX ((size_t)16 << 20)
#define KEY_BYTES (8 + CHANNEL_NAME_BYTES_MAX + 1)
#define QUEUE_KEPT_COUNT 256U /* a larger queue is freed when it is empty */

struct channel {
    struct named named;
    struct list subscriptions;
    char key[KEY_BYTES];
};

struct notification {
    struct list backlog_link;
    uint64_t no, csn;
    size_t reference_count, bytes;
    uint32_t database;
    struct sql_notification sent; /* its texts lie in `message` */
    uint8_t message[];
};

/* ---- notifications ---- */

void
channels_encode(struct buf *out, uint32_t database, const struct sql_notification *sent)
{
    buf_u32(out, database);
    buf_u32(out, sent->pid);
    buf_append(out, sent->channel, strlen(sent->channel) + 1);
    buf_append(out, sent->payload, strlen(sent->payload) + 1);
}

/* NULL: the message is no notification. */
static struct notification *
decode(struct slice message)
{
    struct notification *one = malloc(sizeof(*one) + message.size);
    ASSERT(one != NULL);
    *one = (struct notification){.bytes = sizeof(*one) + message.size};
    memcpy(one->message, message.data, message.size);
    struct reader in = reader_make(slice_make(one->message, message.size));
    one->database = read_u32(&in);
    one->sent.pid = read_u32(&in);
    one->sent.channel = read_cstring(&in);
    one->sent.payload = read_cstring(&in);
    if (!reader_done(&in)) {
        free(one);
        return NULL;
    }
    return one;
}

static void
release(struct channels *channels, struct notification *one)
{
    if (--one->reference_count == 0) {
        channels->bytes -= one->bytes;
        free(one);
    }
}

static void
trim_backlog(struct channels *channels, size_t bytes_max)
{
    LIST_EACH(it, &channels->backlog)
    {
        struct notification *oldest = LIST_ITEM(it, struct notification, backlog_link);
        if (channels->backlog_bytes <= bytes_max) {
            return;
        }
        list_remove(it);
        channels->backlog_bytes -= oldest->bytes;
        channels->backlog_csn = oldest->csn;
        release(channels, oldest);
    }
}

/* ---- queues ---- */

static void
note_news(struct subscriber *listener)
{
    if (!atomic_exchange(&listener->has_news, true)) {
        listener->wake(listener->arg);
    }
}

static void
resize_queue(struct subscriber *listener, size_t capacity)
{
    listener->channels->bytes -= listener->capacity * sizeof(struct notification *);
    listener->channels->bytes += capacity * sizeof(struct notification *);
    listener->capacity = capacity;
    if (capacity == 0) {
        free(listener->queue);
        listener->queue = NULL;
        return;
    }
    listener->queue = realloc(listener->queue, capacity * sizeof(struct notification *));
    ASSERT(listener->queue != NULL);
}

static void
enqueue(struct subscriber *listener, struct notification *one)
{
    if (listener->has_missed) {
        return;
    }
    if (listener->first == listener->end) {
        list_push_back(&listener->channels->behind, &listener->behind_link);
    }
    if (listener->end == listener->capacity && listener->first > listener->end / 2) {
        listener->end -= listener->first;
        memmove(listener->queue, listener->queue + listener->first,
                listener->end * sizeof(struct notification *));
        listener->first = 0;
    } else if (listener->end == listener->capacity) {
        resize_queue(listener, listener->capacity * 2 + 8);
    }
    listener->queue[listener->end++] = one;
    listener->queued_bytes += one->bytes;
    one->reference_count++;
    note_news(listener);
}

static void
let_go(struct subscriber *listener, struct notification *one)
{
    listener->queued_bytes -= one->bytes;
    release(listener->channels, one);
}

/* Follows every removal from a queue. */
static void
settle(struct subscriber *listener)
{
    if (listener->first < listener->end) {
        return;
    }
    listener->first = listener->end = 0;
    list_remove(&listener->behind_link);
    atomic_store(&listener->has_news, listener->has_missed);
    if (listener->capacity > QUEUE_KEPT_COUNT) {
        resize_queue(listener, 0);
    }
}

static void
give_up(struct subscriber *listener)
{
    while (listener->first < listener->end) {
        let_go(listener, listener->queue[listener->first++]);
    }
    listener->has_missed = true;
    settle(listener);
    listener->wake(listener->arg);
}

/* NULL: all queues are empty. */
static struct subscriber *
slowest(struct channels *channels)
{
    struct subscriber *found = NULL;
    LIST_EACH(it, &channels->behind)
    {
        struct subscriber *listener = LIST_ITEM(it, struct subscriber, behind_link);
        found =
            found == NULL || listener->queued_bytes > found->queued_bytes ? listener : found;
    }
    return found;
}

/* ---- the node's side ---- */

void
channels_init(struct channels *channels, struct csn applied)
{
    *channels = (struct channels){.backlog_csn = applied.v};
    mutex_init(&channels->mu, LOCK_RANK_CHANNELS);
    names_init(&channels->by_key);
    list_init(&channels->behind);
    list_init(&channels->backlog);
}

void
channels_deinit(struct channels *channels)
{
    trim_backlog(channels, 0);
    names_deinit(&channels->by_key);
    mutex_deinit(&channels->mu);
}

static struct channel *
find_channel(struct channels *channels, uint32_t database, const char *name,
             char key_out[KEY_BYTES])
{
    snprintf(key_out, KEY_BYTES, "%08x%s", (unsigned)database, name);
    struct named *named = names_find(&channels->by_key, key_out);
    return named == NULL ? NULL : CONTAINER_OF(named, struct channel, named);
}

static void
publish(struct channels *channels, struct notification *one)
{
    char key[KEY_BYTES];
    one->no = ++channels->last_no;
    one->reference_count = 1;
    list_push_back(&channels->backlog, &one->backlog_link);
    channels->bytes += one->bytes;
    channels->backlog_bytes += one->bytes;
    struct channel *channel = find_channel(channels, one->database, one->sent.channel, key);
    if (channel != NULL) {
        LIST_EACH(it, &channel->subscriptions)
        {
            struct subscription *to = LIST_ITEM(it, struct subscription, channel_link);
            if (one->csn > to->since.v) {
                enqueue(to->listener, one);
            }
        }
    }
    trim_backlog(channels, BACKLOG_BYTES_MAX);
    while (channels->bytes > QUEUED_BYTES_MAX && !list_empty(&channels->behind)) {
        give_up(slowest(channels));
    }
}

void
channels_publish(struct channels *channels, struct csn csn, struct slice message)
{
    struct notification *one = decode(message);
    if (one != NULL) {
        one->csn = csn.v;
        mutex_lock(&channels->mu);
        publish(channels, one);
        mutex_unlock(&channels->mu);
    }
}

double
channels_usage(struct channels *channels)
{
    mutex_lock(&channels->mu);
    const struct subscriber *listener = slowest(channels);
    size_t bytes = listener == NULL ? 0 : listener->queued_bytes;
    mutex_unlock(&channels->mu);
    return (double)bytes / (double)QUEUED_BYTES_MAX;
}

/* ---- a listener's side ---- */

void
subscriber_init(struct subscriber *listener, struct channels *channels, void (*wake)(void *arg),
                void *arg)
{
    *listener = (struct subscriber){.channels = channels, .wake = wake, .arg = arg};
    names_init(&listener->by_name);
    list_init(&listener->in_order);
    list_init(&listener->behind_link);
}

void
subscriber_deinit(struct subscriber *listener)
{
    subscriber_mark(listener, NULL);
    subscriber_sweep(listener);
    names_deinit(&listener->by_name);
}

static int
compare_numbers(const void *a, const void *b)
{
    uint64_t x = (*(struct notification *const *)a)->no;
    uint64_t y = (*(struct notification *const *)b)->no;
    return x < y ? -1 : x > y;
}

/* Queues what this node has published between the commit of the LISTEN and now. */
static void
catch_up(struct subscription *subscription)
{
    struct subscriber *listener = subscription->listener;
    struct list *backlog = &listener->channels->backlog;
    size_t added_count = 0;
    if (subscription->since.v < listener->channels->backlog_csn) {
        give_up(listener);
        return;
    }
    for (struct list *it = backlog->prev; it != backlog; it = it->prev) {
        struct notification *one = LIST_ITEM(it, struct notification, backlog_link);
        if (one->csn <= subscription->since.v) {
            break;
        }
        if (one->database == listener->database &&
            strcmp(one->sent.channel, subscription->name) == 0) {
            enqueue(listener, one);
            added_count++;
        }
    }
    if (added_count > 0 && !listener->has_missed) {
        qsort(listener->queue + listener->first, listener->end - listener->first,
              sizeof(struct notification *), compare_numbers);
    }
}

static void
join_channel(struct subscription *subscription)
{
    struct channels *channels = subscription->listener->channels;
    char key[KEY_BYTES];
    mutex_lock(&channels->mu);
    struct channel *channel =
        find_channel(channels, subscription->listener->database, subscription->name, key);
    if (channel == NULL) {
        channel = memory_zalloc_anyway(sizeof(*channel));
        channel->named.name = memcpy(channel->key, key, sizeof(key));
        list_init(&channel->subscriptions);
        names_add(&channels->by_key, &channel->named);
    }
    subscription->channel = channel;
    list_push_back(&channel->subscriptions, &subscription->channel_link);
    catch_up(subscription);
    mutex_unlock(&channels->mu);
}

static struct subscription *
find_subscription(const struct subscriber *listener, const char *name)
{
    struct named *named = names_find(&listener->by_name, name);
    return named == NULL ? NULL : CONTAINER_OF(named, struct subscription, named);
}

void
subscriber_add(struct subscriber *listener, uint32_t database, const char *name,
               struct csn since)
{
    struct subscription *subscription = find_subscription(listener, name);
    if (subscription != NULL) {
        subscription->leaves = false;
        return;
    }
    listener->database = database;
    subscription = memory_zalloc_anyway(sizeof(*subscription));
    snprintf(subscription->name, sizeof(subscription->name), "%s", name);
    subscription->named.name = subscription->name;
    subscription->listener = listener;
    subscription->since = since;
    names_add(&listener->by_name, &subscription->named);
    list_push_back(&listener->in_order, &subscription->link);
    listener->version++;
    if (listener->wake != NULL) {
        join_channel(subscription);
    }
}

void
subscriber_mark(struct subscriber *listener, const char *name)
{
    if (name == NULL) {
        LIST_EACH(it, &listener->in_order)
        {
            LIST_ITEM(it, struct subscription, link)->leaves = true;
        }
        return;
    }
    struct subscription *subscription = find_subscription(listener, name);
    if (subscription != NULL) {
        subscription->leaves = true;
    }
}

static void
remove_subscription(struct subscription *subscription)
{
    struct subscriber *listener = subscription->listener;
    struct channel *channel = subscription->channel;
    if (channel != NULL) {
        mutex_lock(&listener->channels->mu);
        list_remove(&subscription->channel_link);
        if (list_empty(&channel->subscriptions)) {
            names_remove(&listener->channels->by_key, &channel->named);
            memory_free(channel);
        }
        mutex_unlock(&listener->channels->mu);
    }
    names_remove(&listener->by_name, &subscription->named);
    list_remove(&subscription->link);
    memory_free(subscription);
    listener->version++;
}

static void
drop_unwanted(struct subscriber *listener)
{
    mutex_lock(&listener->channels->mu);
    size_t end = listener->first;
    for (size_t i = listener->first; i < listener->end; i++) {
        struct notification *one = listener->queue[i];
        if (find_subscription(listener, one->sent.channel) != NULL) {
            listener->queue[end++] = one;
        } else {
            let_go(listener, one);
        }
    }
    listener->end = end;
    if (list_empty(&listener->in_order)) {
        listener->has_missed = false;
        resize_queue(listener, 0);
    }
    settle(listener);
    mutex_unlock(&listener->channels->mu);
}

void
subscriber_sweep(struct subscriber *listener)
{
    uint64_t version = listener->version;
    LIST_EACH(it, &listener->in_order)
    {
        struct subscription *subscription = LIST_ITEM(it, struct subscription, link);
        if (subscription->leaves) {
            remove_subscription(subscription);
        }
    }
    if (version != listener->version) {
        drop_unwanted(listener);
    }
}

bool
subscriber_take(struct subscriber *listener, sql_notification_fn each, void *arg)
{
    mutex_lock(&listener->channels->mu);
    for (bool wants_more = true; wants_more && listener->first < listener->end;) {
        struct notification *one = listener->queue[listener->first++];
        wants_more = each(arg, &one->sent);
        let_go(listener, one);
    }
    settle(listener);
    bool has_missed = listener->has_missed;
    mutex_unlock(&listener->channels->mu);
    return !has_missed;
}
