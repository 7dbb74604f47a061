/* dispatcher.c: see dispatcher.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/rpc/dispatcher.h"
#include "base/thread.h"
#include "node/services/services.h"

#include <stdlib.h>

static const struct slow_kind {
    unsigned number, limit;
    const char *thread_name;
    void (*refuse)(struct buf *reply_out);
} slow_kinds[] = {
#define PEER_CALL(name, number, timeout_ms, owner, handler)
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)       \
    {(number), (limit), (thread), (refusal)},
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL
};

struct queued_request {
    struct list link;
    struct peer_caller caller;
    struct buf body;
};

struct slow_queue {
    struct dispatcher *dispatcher;
    const struct slow_kind *kind;
    struct thread thread;
    bool has_thread;
    struct waiter waiter;
    struct cond changed;
    /* guarded by the dispatcher's mutex */
    struct list requests;
    unsigned open_count; /* those in the list, and the one in hand */
};

struct dispatcher {
    struct services *services;
    struct dispatcher_options options;
    struct mutex mu;
    bool is_stopping; /* guarded by mu */
    struct slow_queue queues[ARRAY_SIZE(slow_kinds)];
};

struct dispatcher *
dispatcher_new(struct services *services, const struct dispatcher_options *options)
{
    struct dispatcher *dispatcher = arena_new(&services->arena, struct dispatcher);
    dispatcher->services = services;
    dispatcher->options = *options;
    mutex_init(&dispatcher->mu, LOCK_RANK_MAILBOX);
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        struct slow_queue *queue = &dispatcher->queues[i];
        queue->dispatcher = dispatcher;
        queue->kind = &slow_kinds[i];
        waiter_init(&queue->waiter);
        cond_init(&queue->changed);
        list_init(&queue->requests);
    }
    return dispatcher;
}

static void
delete_request(struct queued_request *request)
{
    buf_deinit(&request->body);
    free(request);
}

void
dispatcher_delete(struct dispatcher *dispatcher)
{
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        struct slow_queue *queue = &dispatcher->queues[i];
        LIST_EACH(it, &queue->requests)
        {
            delete_request(LIST_ITEM(it, struct queued_request, link));
        }
        cond_deinit(&queue->changed);
        waiter_deinit(&queue->waiter);
    }
    mutex_deinit(&dispatcher->mu);
}

void
dispatcher_stop(struct dispatcher *dispatcher)
{
    mutex_lock(&dispatcher->mu);
    dispatcher->is_stopping = true;
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        waiter_cancel(&dispatcher->queues[i].waiter);
        cond_signal(&dispatcher->queues[i].changed);
    }
    mutex_unlock(&dispatcher->mu);
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        if (dispatcher->queues[i].has_thread) {
            thread_join(&dispatcher->queues[i].thread);
        }
    }
}

/* NULL: the node stops. */
static struct queued_request *
await_request(struct slow_queue *queue)
{
    struct dispatcher *dispatcher = queue->dispatcher;
    struct queued_request *request = NULL;
    mutex_lock(&dispatcher->mu);
    while (!dispatcher->is_stopping && list_empty(&queue->requests)) {
        cond_wait(&queue->changed, &dispatcher->mu);
    }
    if (!dispatcher->is_stopping) {
        request = LIST_ITEM(queue->requests.next, struct queued_request, link);
        list_remove(&request->link);
    }
    mutex_unlock(&dispatcher->mu);
    return request;
}

static void
serve_queue(void *arg)
{
    struct slow_queue *queue = arg;
    struct dispatcher *dispatcher = queue->dispatcher;
    for (struct queued_request *queued; (queued = await_request(queue)) != NULL;) {
        const struct peer_request request = {.member_id = queued->caller.id,
                                             .body = buf_slice(&queued->body),
                                             .waiter = &queue->waiter};
        struct buf reply = BUF_EMPTY;
        dispatcher->options.handle_slow(dispatcher->options.arg, queue->kind->number, &request,
                                        &reply);
        mutex_lock(&dispatcher->mu);
        queue->open_count--;
        mutex_unlock(&dispatcher->mu);
        peer_reply(dispatcher->services, queued->caller, buf_slice(&reply));
        buf_deinit(&reply);
        delete_request(queued);
    }
}

enum status
dispatcher_start(struct dispatcher *dispatcher, struct diag *diag)
{
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        struct slow_queue *queue = &dispatcher->queues[i];
        TRY(thread_start(&queue->thread, THREAD_BACKGROUND, queue->kind->thread_name,
                         serve_queue, queue, diag));
        queue->has_thread = true;
    }
    return STATUS_OK;
}

/* Under the dispatcher's mutex. False: the queue is full. */
static bool
try_to_queue(struct slow_queue *queue, struct peer_caller caller, struct slice body)
{
    if (queue->open_count >= queue->kind->limit) {
        return false;
    }
    struct queued_request *request = calloc(1, sizeof(*request));
    ASSERT(request != NULL);
    request->caller = caller;
    buf_append(&request->body, body.data, body.size);
    list_push_back(&queue->requests, &request->link);
    queue->open_count++;
    cond_signal(&queue->changed);
    return true;
}

static void
receive_slow(struct slow_queue *queue, struct peer_caller caller, struct slice body)
{
    struct dispatcher *dispatcher = queue->dispatcher;
    mutex_lock(&dispatcher->mu);
    bool is_refused = !dispatcher->is_stopping && !try_to_queue(queue, caller, body);
    mutex_unlock(&dispatcher->mu);
    if (is_refused) {
        struct buf reply = BUF_EMPTY;
        queue->kind->refuse(&reply);
        peer_reply(dispatcher->services, caller, buf_slice(&reply));
        buf_deinit(&reply);
    }
}

void
dispatcher_receive(void *arg, uint64_t from_id, uint64_t request_no, struct slice request)
{
    struct dispatcher *dispatcher = arg;
    if (request.size == 0) {
        return;
    }
    unsigned kind = request.data[0];
    struct peer_caller caller = {.id = from_id, .request_no = request_no};
    struct slice body = slice_make(request.data + 1, request.size - 1);
    for (size_t i = 0; i < ARRAY_SIZE(slow_kinds); i++) {
        if (slow_kinds[i].number == kind) {
            receive_slow(&dispatcher->queues[i], caller, body);
            return;
        }
    }
    dispatcher->options.handle(dispatcher->options.arg, kind, caller, body);
}

void
peer_refuse_with_nothing(struct buf *reply_out)
{
    UNUSED(reply_out);
}
