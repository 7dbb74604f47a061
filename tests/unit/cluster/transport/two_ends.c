/* two_ends.c: see two_ends.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/cluster/transport/two_ends.h"
#include "base/clock.h"
#include "base/errors.h"

#include <stdio.h>
#include <stdlib.h>

#define NS_PER_MS 1000000
#define CONNECT_MS 500 /* until a connect over a cut link fails */

/* ---- the clock ---- */

struct hand_timer {
    struct loop_timer base;
    struct list link;
    int64_t due_ns; /* 0: not started */
    loop_fn run;
    void *arg;
};

static struct ends *
ends_of(struct loop *loop)
{
    return CONTAINER_OF(loop, struct ends, loop);
}

static int64_t
hand_now(struct loop *loop)
{
    return ends_of(loop)->now_ns;
}

static struct loop_timer *
hand_timer_new(struct loop *loop, loop_fn run, void *arg)
{
    struct hand_timer *timer = calloc(1, sizeof(*timer));
    ASSERT(timer != NULL);
    *timer = (struct hand_timer){.base.loop = loop, .run = run, .arg = arg};
    list_push_back(&ends_of(loop)->timers, &timer->link);
    return &timer->base;
}

static void
hand_timer_start(struct loop_timer *base, int64_t delay_ns)
{
    struct hand_timer *timer = CONTAINER_OF(base, struct hand_timer, base);
    timer->due_ns = ends_of(base->loop)->now_ns + MAX(delay_ns, 1);
}

static void
hand_timer_stop(struct loop_timer *base)
{
    CONTAINER_OF(base, struct hand_timer, base)->due_ns = 0;
}

static void
hand_timer_delete(struct loop_timer *base)
{
    struct hand_timer *timer = CONTAINER_OF(base, struct hand_timer, base);
    list_remove(&timer->link);
    free(timer);
}

static void
run_timers(struct ends *ends)
{
    LIST_EACH(link, &ends->timers)
    {
        struct hand_timer *timer = LIST_ITEM(link, struct hand_timer, link);
        if (timer->due_ns != 0 && timer->due_ns <= ends->now_ns) {
            timer->due_ns = 0;
            timer->run(timer->arg);
        }
    }
}

/* ---- the network ---- */

/* One side of a connection. Both are freed at the end. */
struct hand_stream {
    struct stream base;
    struct list link;
    struct ends *ends;
    struct hand_stream *other;
    unsigned from, to; /* ends: whose side this is, and whose the other */
    struct buf input, coming;
    bool ended, end_comes, closed;
    bool dead; /* bytes of it were lost: TCP would take long to send them again */
    unsigned watched;
    stream_ready_fn on_ready;
    void *arg;
};

struct hand_listener {
    struct listener base;
    struct list link;
    uint16_t port;
    net_accept_fn on_accept;
    void *arg;
};

struct hand_connect {
    struct list link;
    unsigned from, to;
    int64_t end_ns;
    net_connect_fn done;
    void *arg;
};

static struct hand_stream *
side(struct stream *base)
{
    return CONTAINER_OF(base, struct hand_stream, base);
}

static enum status
hand_read(struct stream *base, void *data, size_t size, size_t *size_out, struct diag *diag)
{
    struct hand_stream *stream = side(base);
    UNUSED(diag);
    *size_out = MIN(size, stream->input.size);
    if (*size_out > 0) {
        memcpy(data, stream->input.data, *size_out);
        buf_consume(&stream->input, *size_out);
        return STATUS_OK;
    }
    return stream->ended ? STATUS_NOT_FOUND : STATUS_AGAIN;
}

static enum status
hand_write(struct stream *base, const void *data, size_t size, size_t *size_out,
           struct diag *diag)
{
    struct hand_stream *stream = side(base), *other = stream->other;
    size_t room = stream->ends->room;
    UNUSED(diag);
    *size_out = room == 0 ? size : MIN(size, room - MIN(room, other->coming.size));
    if (*size_out == 0) {
        return STATUS_AGAIN;
    }
    stream->dead |= stream->ends->lost[stream->from][stream->to];
    if (!stream->dead) {
        buf_append(&other->coming, data, *size_out);
    }
    return STATUS_OK;
}

static void
hand_watch(struct stream *base, unsigned wanted)
{
    side(base)->watched = wanted;
}

static void
hand_attach(struct stream *base, struct loop *loop, stream_ready_fn on_ready, void *arg)
{
    UNUSED(loop);
    side(base)->on_ready = on_ready;
    side(base)->arg = arg;
}

static void
hand_finish(struct stream *base)
{
    struct hand_stream *stream = side(base);
    stream->dead |= stream->ends->lost[stream->from][stream->to];
    stream->other->end_comes |= !stream->dead;
}

static void
hand_close(struct stream *base)
{
    side(base)->closed = true;
    hand_finish(base);
}

static const char *
hand_name(struct stream *base)
{
    const struct hand_stream *stream = CONTAINER_OF(base, struct hand_stream, base);
    return stream->from == ENDS_MAX || stream->to == ENDS_MAX ? "10.0.0.9:1" : "10.0.0.1:1";
}

static struct hand_stream *
side_new(struct ends *ends, unsigned from, unsigned to)
{
    static const struct stream_ops ops = {hand_read,   hand_write, hand_watch, hand_attach,
                                          hand_finish, hand_close, hand_name,  NULL};
    struct hand_stream *stream = calloc(1, sizeof(*stream));
    ASSERT(stream != NULL);
    stream->base.ops = &ops;
    stream->ends = ends;
    stream->from = from;
    stream->to = to;
    list_push_back(&ends->streams, &stream->link);
    return stream;
}

/* The listener gets its side at once; gives back the caller's. */
static struct stream *
join(struct ends *ends, unsigned from, unsigned to)
{
    LIST_EACH(link, &ends->listeners)
    {
        struct hand_listener *listener = LIST_ITEM(link, struct hand_listener, link);
        if (listener->port == ENDS_FIRST_PORT + to) {
            struct hand_stream *near = side_new(ends, from, to),
                               *far = side_new(ends, to, from);
            near->other = far;
            far->other = near;
            ends->opened++;
            listener->on_accept(listener->arg, &far->base);
            return &near->base;
        }
    }
    return NULL;
}

static enum status
hand_listen(struct net *net, struct loop *loop, const char *host, uint16_t port,
            net_accept_fn on_accept, void *arg, struct listener **out, struct diag *diag)
{
    struct hand_listener *listener = calloc(1, sizeof(*listener));
    UNUSED(loop);
    UNUSED(host);
    UNUSED(diag);
    ASSERT(listener != NULL);
    *listener = (struct hand_listener){
        .base.net = net, .port = port, .on_accept = on_accept, .arg = arg};
    list_push_back(&CONTAINER_OF(net, struct ends, net)->listeners, &listener->link);
    *out = &listener->base;
    return STATUS_OK;
}

static uint16_t
hand_port(struct listener *base)
{
    return CONTAINER_OF(base, struct hand_listener, base)->port;
}

static void
hand_listener_close(struct listener *base)
{
    struct hand_listener *listener = CONTAINER_OF(base, struct hand_listener, base);
    list_remove(&listener->link);
    free(listener);
}

static enum status
hand_connect(struct net *net, struct loop *loop, const char *host, uint16_t port,
             net_connect_fn on_connect, void *arg, struct diag *diag)
{
    struct ends *ends = CONTAINER_OF(net, struct ends, net);
    struct hand_connect *connect = calloc(1, sizeof(*connect));
    UNUSED(loop);
    UNUSED(diag);
    ASSERT(connect != NULL);
    *connect = (struct hand_connect){.from = (unsigned)host[0] - 'a',
                                     .to = port - (unsigned)ENDS_FIRST_PORT,
                                     .end_ns = ends->now_ns + CONNECT_MS * NS_PER_MS,
                                     .done = on_connect,
                                     .arg = arg};
    list_push_back(&ends->connects, &connect->link);
    return STATUS_OK;
}

static void
run_connects(struct ends *ends)
{
    LIST_EACH(link, &ends->connects)
    {
        struct hand_connect *connect = LIST_ITEM(link, struct hand_connect, link);
        bool lost =
            ends->lost[connect->from][connect->to] || ends->lost[connect->to][connect->from];
        if (lost && ends->now_ns < connect->end_ns) {
            continue;
        }
        struct diag diag = {0};
        STATUS_IGNORED(diag_fail(&diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE, "timed out"));
        list_remove(&connect->link);
        connect->done(connect->arg, lost ? NULL : join(ends, connect->from, connect->to),
                      &diag);
        free(connect);
    }
}

static void
run_streams(struct ends *ends)
{
    LIST_EACH(link, &ends->streams)
    {
        struct hand_stream *stream = LIST_ITEM(link, struct hand_stream, link);
        if (stream->closed) {
            continue;
        }
        buf_append(&stream->input, stream->coming.data, stream->coming.size);
        buf_clear(&stream->coming);
        stream->ended |= stream->end_comes;
        unsigned ready = stream->watched & (unsigned)STREAM_WRITABLE;
        if (stream->input.size > 0 || stream->ended) {
            ready |= stream->watched & (unsigned)STREAM_READABLE;
        }
        if (ready != 0) {
            stream->on_ready(stream->arg, &stream->base, ready);
        }
    }
}

/* ---- the ends ---- */

static void
received(void *arg, uint64_t from_id, const struct peer_message *message)
{
    struct end *end = arg;
    UNUSED(from_id);
    end->received_count++;
    end->last_number = message->number;
}

static const struct member *
member_of(void *arg, uint64_t id)
{
    struct end *end = arg;
    return id >= 1 && id <= end->ends->count ? &end->ends->end[id - 1].member : NULL;
}

static void
gone(void *arg, uint64_t id)
{
    UNUSED(arg);
    UNUSED(id);
}

static void
heard(void *arg, uint64_t id, const struct peer_hello *hello)
{
    struct end *end = arg;
    end->heard[id - 1] = hello != NULL;
    end->hello_count += hello != NULL;
}

static void
open_end(struct ends *ends, unsigned number)
{
    static const struct transport_ops ops = {
        .received = received, .member = member_of, .gone = gone, .heard = heard};
    struct end *end = &ends->end[number];
    struct transport_options options = {.env = &ends->env,
                                        .loop = &ends->loop,
                                        .self = {.protocol = PEER_PROTOCOL,
                                                 .min_reader = PEER_PROTOCOL,
                                                 .cluster_name = "ends",
                                                 .node_name = end->member.name,
                                                 .version = "1",
                                                 .node_id = end->member.id,
                                                 .peer_port = end->member.peer_port},
                                        .secret = slice_from_text(end->secret),
                                        .listen_host = "",
                                        .port = end->member.peer_port,
                                        .ops = &ops,
                                        .arg = end};
    struct diag diag = {0};
    ASSERT(transport_new(&options, &end->transport, &diag) == STATUS_OK);
}

struct ends *
ends_new(unsigned count)
{
    return ends_new_with(count, NULL);
}

struct ends *
ends_new_with(unsigned count, const char *const *secrets)
{
    static const struct loop_ops loop_ops = {.now_ns = hand_now,
                                             .timer_new = hand_timer_new,
                                             .timer_start = hand_timer_start,
                                             .timer_stop = hand_timer_stop,
                                             .timer_delete = hand_timer_delete};
    static const struct net_ops net_ops = {hand_listen, hand_port, hand_listener_close,
                                           hand_connect};
    struct ends *ends = calloc(1, sizeof(*ends));
    ASSERT(ends != NULL);
    ASSERT(count <= ENDS_MAX);
    ends->loop.ops = &loop_ops;
    ends->net.ops = &net_ops;
    ends->count = count;
    ends->now_ns = NS_PER_MS;
    list_init(&ends->timers);
    list_init(&ends->streams);
    list_init(&ends->listeners);
    list_init(&ends->connects);
    logger_init(&ends->log, clock_system(), "", -1);
    ends->env =
        (struct env){.clock = clock_system(), .net = &ends->net, .log = &ends->log, .seed = 1};
    for (unsigned i = 0; i < count; i++) {
        struct end *end = &ends->end[i];
        end->ends = ends;
        end->secret = secrets == NULL ? "what only members know" : secrets[i];
        end->member = (struct member){
            .id = i + 1, .peer_port = (uint16_t)(ENDS_FIRST_PORT + i), .voter = true};
        snprintf(end->member.name, sizeof(end->member.name), "n%u", i + 1);
        open_end(ends, i);
    }
    for (unsigned i = 0; i < count; i++) {
        for (unsigned k = 0; k < count; k++) {
            struct member member = ends->end[k].member;
            member.host[0] = (char)('a' + (int)i); /* tells the network who calls */
            if (i != k) {
                transport_add(ends->end[i].transport, &member);
            }
        }
    }
    return ends;
}

void
ends_delete(struct ends *ends)
{
    for (unsigned i = 0; i < ends->count; i++) {
        transport_close(ends->end[i].transport);
    }
    LIST_EACH(link, &ends->connects)
    {
        struct hand_connect *connect = LIST_ITEM(link, struct hand_connect, link);
        connect->done(connect->arg, NULL, NULL);
        free(connect);
    }
    for (unsigned i = 0; i < ends->count; i++) {
        transport_delete(ends->end[i].transport);
    }
    LIST_EACH(link, &ends->streams)
    {
        struct hand_stream *stream = LIST_ITEM(link, struct hand_stream, link);
        buf_deinit(&stream->input);
        buf_deinit(&stream->coming);
        free(stream);
    }
    free(ends);
}

void
ends_run(struct ends *ends, int64_t ms)
{
    for (; ms > 0; ms--) {
        ends->now_ns += NS_PER_MS;
        run_timers(ends);
        run_connects(ends);
        run_streams(ends);
    }
}

void
ends_cut(struct ends *ends, unsigned a, unsigned b, bool cut)
{
    ends->lost[a][b] = ends->lost[b][a] = cut;
}

void
ends_ping(struct ends *ends, unsigned from, unsigned to, uint64_t number)
{
    struct peer_message ping = {.kind = PEER_PING, .term = 1, .number = number};
    transport_send(ends->end[from].transport, ends->end[to].member.id, &ping);
}

struct stream *
ends_call(struct ends *ends, unsigned to)
{
    return join(ends, ENDS_MAX, to);
}
