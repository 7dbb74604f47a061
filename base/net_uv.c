/* net_uv.c: net.h on sockets watched by libuv (uv_poll).
 *
 * Readiness instead of uv_tcp's completions: a session reads into and writes from its own
 * buffers, and a statement that ran on a spare thread can be answered by one write() here.
 * A connect tries the addresses of a name in turn, each for NET_CONNECT_TIMEOUT_MS at most.
 * If the look-up fails or is slow, it tries the address where this loop last reached the name.
 *
 *   net_connect -> [resolving] -> [connecting] -> on_connect(stream)
 *        | numeric ^     | failed     | next address, or on_connect(NULL)
 *
 * Thread: that of the loop.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/address.h"
#include "base/errors.h"
#include "base/loop_uv.h"
#include "base/net.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

#define ACCEPTS_MAX 16U /* in one turn: a flood of connections must not occupy the loop */
#define NET_CONNECT_TIMEOUT_MS 2000
#define NET_LOOKUP_PATIENCE_MS 500
#define TARGET_BYTES (NI_MAXHOST + 8)
#define NET_ACCEPT_PAUSE_MS 100
#define KEEPALIVE_IDLE_S 30
#define KEEPALIVE_INTERVAL_S 10
#define KEEPALIVE_COUNT 3
#define KEEPALIVE_S_MAX 32767 /* Linux refuses more */
#define KEEPALIVE_COUNT_MAX 127
#define NS_PER_S INT64_C(1000000000)
#define PEER_NAME_MAX 64

/* ---- streams ---- */

/* Lives until libuv has let go of it, which is after stream_close(). */
struct poll_box {
    uv_poll_t uv;
    struct tcp_stream *stream; /* NULL once the stream is closed */
};

struct tcp_stream {
    struct stream base;
    int fd;
    unsigned watched;
    struct poll_box *poll;        /* NULL: not attached */
    struct loop_timer *ack_timer; /* with `poll` */
    struct keepalive keepalive;   /* with its defaults filled in */
    stream_ready_fn on_ready;
    void *arg;
    char peer_name[PEER_NAME_MAX];
};

static struct tcp_stream *
of(struct stream *base)
{
    return CONTAINER_OF(base, struct tcp_stream, base);
}

static uint16_t
port_of(const struct sockaddr_storage *address)
{
    return ntohs(address->ss_family == AF_INET6
                     ? ((const struct sockaddr_in6 *)address)->sin6_port
                     : ((const struct sockaddr_in *)address)->sin_port);
}

static void
name_address(const struct sockaddr_storage *address, char *name)
{
    char host[INET6_ADDRSTRLEN];
    address_format(address_of_socket((const struct sockaddr *)address), host);
    snprintf(name, PEER_NAME_MAX, "%s:%u", host, port_of(address));
}

static enum status
tcp_read(struct stream *base, void *data, size_t size, size_t *size_out, struct diag *diag)
{
    ssize_t got;
    do {
        got = recv(of(base)->fd, data, size, 0);
    } while (got < 0 && errno == EINTR);
    if (got > 0) {
        *size_out = (size_t)got;
        return STATUS_OK;
    }
    if (got == 0) {
        return STATUS_NOT_FOUND;
    }
    return errno == EAGAIN ? STATUS_AGAIN
                           : diag_errno(diag, errno, "read from %s", of(base)->peer_name);
}

static enum status
tcp_write(struct stream *base, const void *data, size_t size, size_t *size_out,
          struct diag *diag)
{
    ssize_t sent;
    do {
        sent = send(of(base)->fd, data, size, MSG_NOSIGNAL);
    } while (sent < 0 && errno == EINTR);
    if (sent >= 0) {
        *size_out = (size_t)sent;
        return STATUS_OK;
    }
    return errno == EAGAIN ? STATUS_AGAIN
                           : diag_errno(diag, errno, "write to %s", of(base)->peer_name);
}

static void on_poll(uv_poll_t *uv, int status, int events);

static void
start_poll(struct tcp_stream *stream)
{
    int events = (stream->watched & STREAM_READABLE) != 0 ? UV_READABLE : 0;
    events |= (stream->watched & STREAM_WRITABLE) != 0 ? UV_WRITABLE : 0;
    ASSERT(uv_poll_start(&stream->poll->uv, events, on_poll) == 0);
}

static void
on_poll(uv_poll_t *uv, int status, int events)
{
    struct tcp_stream *stream = CONTAINER_OF(uv, struct poll_box, uv)->stream;
    unsigned ready = 0;
    if (status < 0) {
        /* libuv stops the handle of a socket that has an error. A read reports the error only
         * after the bytes that came before it: the handle goes on until then. */
        ready = stream->watched;
        start_poll(stream);
    }
    ready |= (events & UV_READABLE) != 0 ? (unsigned)STREAM_READABLE : 0;
    ready |= (events & UV_WRITABLE) != 0 ? (unsigned)STREAM_WRITABLE : 0;
    stream->on_ready(stream->arg, &stream->base, ready); /* may close the stream */
}

static void
tcp_watch(struct stream *base, unsigned wanted)
{
    struct tcp_stream *stream = of(base);
    ASSERT(stream->poll != NULL);
    if (wanted == stream->watched) {
        return;
    }
    stream->watched = wanted;
    if (wanted == 0) {
        ASSERT(uv_poll_stop(&stream->poll->uv) == 0);
        return;
    }
    start_poll(stream);
}

static void
poll_closed(uv_handle_t *handle)
{
    free(CONTAINER_OF((uv_poll_t *)handle, struct poll_box, uv));
}

static void
detach(struct tcp_stream *stream)
{
    if (stream->poll != NULL) {
        uv_close((uv_handle_t *)&stream->poll->uv, poll_closed);
        stream->poll = NULL;
        loop_timer_delete(stream->ack_timer);
    }
    stream->watched = 0;
}

/* TCP sends no keepalive probes while it retransmits, which it does for 15 minutes.
 * TCP_USER_TIMEOUT would end that, but also a connection whose peer is alive and reads late. */
static void
look_for_acks(void *arg)
{
    struct tcp_stream *stream = arg;
    const struct keepalive *keepalive = &stream->keepalive;
    int patience_s = keepalive->idle_s + keepalive->count * keepalive->interval_s;
    struct tcp_info info = {0};
    socklen_t size = sizeof(info);
    (void)getsockopt(stream->fd, IPPROTO_TCP, TCP_INFO, &info, &size);
    if (MAX(info.tcpi_retransmits, info.tcpi_probes) < keepalive->count ||
        info.tcpi_last_ack_recv < patience_s * INT64_C(1000)) {
        loop_timer_start(stream->ack_timer, keepalive->interval_s * NS_PER_S);
        return;
    }
    struct linger discard = {.l_onoff = 1}; /* unsent bytes must not arrive much later */
    (void)setsockopt(stream->fd, SOL_SOCKET, SO_LINGER, &discard, sizeof(discard));
    (void)shutdown(stream->fd, SHUT_RDWR);
}

static void
tcp_attach(struct stream *base, struct loop *loop, stream_ready_fn on_ready, void *arg)
{
    struct tcp_stream *stream = of(base);
    detach(stream);
    stream->on_ready = on_ready;
    stream->arg = arg;
    if (loop == NULL) {
        return;
    }
    stream->poll = calloc(1, sizeof(*stream->poll));
    ASSERT(stream->poll != NULL);
    stream->poll->stream = stream;
    stream->ack_timer = loop_timer_new(loop, look_for_acks, stream);
    loop_timer_start(stream->ack_timer, stream->keepalive.interval_s * NS_PER_S);
    ASSERT(uv_poll_init(loop_uv_native(loop), &stream->poll->uv, stream->fd) == 0);
}

static void
tcp_finish(struct stream *base)
{
    (void)shutdown(of(base)->fd, SHUT_WR); /* fails when the connection is over already */
}

static void
tcp_close(struct stream *base)
{
    struct tcp_stream *stream = of(base);
    detach(stream);
    close(stream->fd);
    free(stream);
}

static const char *
tcp_peer_name(struct stream *base)
{
    return of(base)->peer_name;
}

static void
tcp_keep_alive(struct stream *base, const struct keepalive *wanted)
{
    struct tcp_stream *stream = of(base);
    const struct keepalive now = {
        wanted->idle_s == 0 ? KEEPALIVE_IDLE_S : MIN(wanted->idle_s, KEEPALIVE_S_MAX),
        wanted->interval_s == 0 ? KEEPALIVE_INTERVAL_S
                                : MIN(wanted->interval_s, KEEPALIVE_S_MAX),
        wanted->count == 0 ? KEEPALIVE_COUNT : MIN(wanted->count, KEEPALIVE_COUNT_MAX),
        wanted->user_timeout_ms};
    if (LIKELY(memcmp(&now, &stream->keepalive, sizeof(now)) == 0)) {
        return;
    }
    const int fd = stream->fd, on = 1;
    (void)setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(int));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &now.idle_s, sizeof(int));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &now.interval_s, sizeof(int));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &now.count, sizeof(int));
    (void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &now.user_timeout_ms, sizeof(int));
    stream->keepalive = now;
    if (stream->poll != NULL) {
        loop_timer_start(stream->ack_timer, now.interval_s * NS_PER_S);
    }
}

/* Takes fd, which does not block. */
static struct stream *
stream_of_fd(int fd, const struct sockaddr_storage *peer)
{
    static const struct stream_ops ops = {tcp_read,   tcp_write, tcp_watch,     tcp_attach,
                                          tcp_finish, tcp_close, tcp_peer_name, tcp_keep_alive};
    int on = 1;
    (void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    struct tcp_stream *stream = calloc(1, sizeof(*stream));
    ASSERT(stream != NULL);
    stream->base.ops = &ops;
    stream->fd = fd;
    /* A client that vanished is noticed after a minute, and what it had locked is free. */
    tcp_keep_alive(&stream->base, &(struct keepalive){0});
    name_address(peer, stream->peer_name);
    return &stream->base;
}

enum status
net_system_pair(const struct sockaddr_storage *peer, struct stream **stream_out, int *fd_out,
                struct diag *diag)
{
    int fds[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds) != 0) {
        return diag_errno(diag, errno, "make a socket pair");
    }
    *stream_out = stream_of_fd(fds[0], peer); /* TCP's options fail there, which is harmless */
    *fd_out = fds[1];
    return STATUS_OK;
}

struct stream *
net_system_adopt(int fd)
{
    struct sockaddr_storage peer = {.ss_family = AF_INET};
    socklen_t size = sizeof(peer);
    if (fcntl(fd, F_SETFD, FD_CLOEXEC) != 0) {
        return NULL;
    }
    if (getpeername(fd, (struct sockaddr *)&peer, &size) != 0 || peer.ss_family == AF_UNIX) {
        peer = (struct sockaddr_storage){.ss_family = AF_INET};
    }
    return stream_of_fd(fd, &peer);
}

int
net_system_descriptor(struct stream *stream)
{
    return stream->ops->read == tcp_read ? of(stream)->fd : -1;
}

bool
net_system_own_address(struct stream *stream, struct address *address_out)
{
    struct sockaddr_storage own = {0};
    socklen_t size = sizeof(own);
    if (stream->ops->read != tcp_read ||
        getsockname(of(stream)->fd, (struct sockaddr *)&own, &size) != 0 ||
        own.ss_family == AF_UNIX) {
        return false;
    }
    *address_out = address_of_socket((const struct sockaddr *)&own);
    return true;
}

/* ---- listening ---- */

struct tcp_listener {
    struct listener base;
    int fd;
    uv_poll_t poll;
    uv_timer_t pause; /* no descriptors left: try again a little later */
    unsigned open_handle_count;
    net_accept_fn on_accept;
    void *arg;
    atomic_bool refuses_new;
    bool closed; /* its memory stays until libuv has let go of it */
};

static void on_acceptable(uv_poll_t *uv, int status, int events);

static void
on_pause_over(uv_timer_t *timer)
{
    struct tcp_listener *listener = CONTAINER_OF(timer, struct tcp_listener, pause);
    ASSERT(uv_poll_start(&listener->poll, UV_READABLE, on_acceptable) == 0);
}

/* False: errno says why there is no further connection now. */
static bool
accept_next(struct tcp_listener *listener)
{
    struct sockaddr_storage peer = {0};
    socklen_t size = sizeof(peer);
    int fd =
        accept4(listener->fd, (struct sockaddr *)&peer, &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd >= 0) {
        listener->on_accept(listener->arg, stream_of_fd(fd, &peer));
    }
    return fd >= 0 || errno == EINTR || errno == ECONNABORTED;
}

static void
on_acceptable(uv_poll_t *uv, int status, int events)
{
    UNUSED(events);
    struct tcp_listener *listener = CONTAINER_OF(uv, struct tcp_listener, poll);
    for (unsigned i = 0; (i < ACCEPTS_MAX || status < 0) && !listener->closed; i++) {
        if (accept_next(listener)) {
            continue;
        }
        if (errno != EAGAIN || status < 0) { /* after an error libuv watches no more */
            ASSERT(uv_poll_stop(&listener->poll) == 0);
            ASSERT(uv_timer_start(&listener->pause, on_pause_over, NET_ACCEPT_PAUSE_MS, 0) ==
                   0);
        }
        break;
    }
}

static void
listener_handle_closed(uv_handle_t *handle)
{
    struct tcp_listener *listener = handle->data;
    if (--listener->open_handle_count == 0) {
        free(listener);
    }
}

static void
tcp_listener_close(struct listener *base)
{
    struct tcp_listener *listener = CONTAINER_OF(base, struct tcp_listener, base);
    while (listener->refuses_new && accept_next(listener)) {
    }
    listener->closed = true;
    uv_close((uv_handle_t *)&listener->poll, listener_handle_closed);
    uv_close((uv_handle_t *)&listener->pause, listener_handle_closed);
    close(listener->fd);
}

/* No packet comes from an interface that does not exist. So a SYN finds no listener, and is
 * refused at once, where a socket filter would make its sender wait for a second. */
bool
net_system_refuse_new(struct listener *listener)
{
    const int no_interface = INT_MAX;
    if (listener->net != net_system()) {
        return false;
    }
    struct tcp_listener *tcp = CONTAINER_OF(listener, struct tcp_listener, base);
    tcp->refuses_new = setsockopt(tcp->fd, SOL_SOCKET, SO_BINDTOIFINDEX, &no_interface,
                                  sizeof(no_interface)) == 0;
    return tcp->refuses_new;
}

static uint16_t
tcp_listener_port(struct listener *base)
{
    struct tcp_listener *listener = CONTAINER_OF(base, struct tcp_listener, base);
    struct sockaddr_storage address = {0};
    socklen_t size = sizeof(address);
    if (getsockname(listener->fd, (struct sockaddr *)&address, &size) != 0) {
        return 0;
    }
    return port_of(&address);
}

static struct addrinfo
hints_of(int flags)
{
    return (struct addrinfo){
        .ai_flags = flags, .ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
}

static enum status
tcp_listen(struct net *net, struct loop *loop, const char *host, uint16_t port,
           net_accept_fn on_accept, void *arg, struct listener **out, struct diag *diag)
{
    int fd = -1;
    /* Start-up only, so that a slow name service does no harm. */
    TRY(address_listen(host == NULL || host[0] == '\0' ? "*" : host, port, &fd, diag));
    struct tcp_listener *listener = calloc(1, sizeof(*listener));
    ASSERT(listener != NULL);
    listener->base.net = net;
    listener->fd = fd;
    listener->on_accept = on_accept;
    listener->arg = arg;
    listener->open_handle_count = 2;
    ASSERT(uv_poll_init(loop_uv_native(loop), &listener->poll, fd) == 0);
    ASSERT(uv_timer_init(loop_uv_native(loop), &listener->pause) == 0);
    listener->poll.data = listener->pause.data = listener;
    ASSERT(uv_poll_start(&listener->poll, UV_READABLE, on_acceptable) == 0);
    *out = &listener->base;
    return STATUS_OK;
}

/* ---- connecting ---- */

/* Where a loop has last reached a name and port. It lasts as long as the loop. */
struct last_good {
    struct loop_uv_pending pending;
    char target[TARGET_BYTES];
    struct sockaddr_storage address;
    socklen_t address_size;
};

static void
forget_last_good(struct loop_uv_pending *pending)
{
    list_remove(&pending->link);
    free(CONTAINER_OF(pending, struct last_good, pending));
}

static struct last_good *
find_last_good(struct loop *loop, const char *target)
{
    LIST_EACH(it, loop_uv_pendings(loop))
    {
        struct loop_uv_pending *pending = LIST_ITEM(it, struct loop_uv_pending, link);
        if (pending->end == forget_last_good &&
            strcmp(CONTAINER_OF(pending, struct last_good, pending)->target, target) == 0) {
            return CONTAINER_OF(pending, struct last_good, pending);
        }
    }
    return NULL;
}

struct connecting {
    struct loop_uv_pending pending;
    struct loop *loop;
    char target[TARGET_BYTES];
    struct addrinfo *found, *next; /* addresses; the next one to try */
    int fd;                        /* -1: none */
    const struct last_good
        *fallback; /* NULL: there is none, or it is not to be tried any more */
    struct sockaddr_storage address;
    socklen_t address_size;
    uv_getaddrinfo_t resolve;
    uv_poll_t poll;
    uv_timer_t timer;
    bool is_name, resolving, poll_open, ended;
    bool is_idle; /* no address is being tried, so the look-up has to take the next step */
    unsigned open_count; /* handles and requests that libuv still holds */
    int last_error;
    net_connect_fn on_connect;
    void *arg;
};

static void try_next(struct connecting *c);

static void
let_go(struct connecting *c)
{
    if (--c->open_count == 0 && c->ended) {
        free(c);
    }
}

static void
poll_gone(uv_handle_t *handle)
{
    let_go(handle->data);
}

static void
close_poll(struct connecting *c)
{
    if (c->poll_open) {
        c->poll_open = false;
        uv_close((uv_handle_t *)&c->poll, poll_gone);
    }
}

static void
note_last_good(const struct connecting *c)
{
    struct last_good *good = find_last_good(c->loop, c->target);
    if (good == NULL) {
        good = calloc(1, sizeof(*good));
        ASSERT(good != NULL);
        good->pending.end = forget_last_good;
        memcpy(good->target, c->target, sizeof(good->target));
        loop_uv_add_pending(c->loop, &good->pending);
    }
    good->address = c->address;
    good->address_size = c->address_size;
}

/* The one answer; takes fd into a stream, or reports last_error. */
static void
end_connect(struct connecting *c, bool connected)
{
    ASSERT(!c->ended);
    c->ended = true;
    list_remove(&c->pending.link);
    close_poll(c);
    uv_close((uv_handle_t *)&c->timer, poll_gone);
    if (c->resolving) {
        uv_cancel((uv_req_t *)&c->resolve);
    }
    if (c->found != NULL) {
        uv_freeaddrinfo(c->found);
    }
    struct stream *stream = connected ? stream_of_fd(c->fd, &c->address) : NULL;
    if (!connected && c->fd >= 0) {
        close(c->fd);
    }
    struct diag diag;
    diag_clear(&diag);
    if (!connected) {
        (void)diag_fail(&diag, c->last_error == UV_ECONNREFUSED ? STATUS_NOT_FOUND : STATUS_IO,
                        SQLSTATE_CONNECTION_FAILURE, "cannot connect to %s: %s", c->target,
                        uv_strerror(c->last_error));
    }
    c->on_connect(c->arg, stream, &diag);
}

static void
on_connected(uv_poll_t *uv, int status, int events)
{
    UNUSED(events);
    struct connecting *c = CONTAINER_OF(uv, struct connecting, poll);
    int error_no = 0;
    socklen_t size = sizeof(error_no);
    /* libuv says EBADF for whatever the socket has met: the socket itself knows better. */
    (void)getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &error_no, &size);
    if (error_no == 0 && status < 0) {
        error_no = -status;
    }
    if (error_no == 0) {
        if (c->is_name) {
            note_last_good(c);
        }
        end_connect(c, true);
        return;
    }
    c->last_error = -error_no;
    try_next(c);
}

static void
on_timeout(uv_timer_t *timer)
{
    struct connecting *c = CONTAINER_OF(timer, struct connecting, timer);
    c->last_error = UV_ETIMEDOUT;
    try_next(c);
}

static void
take_address(struct connecting *c)
{
    if (c->next != NULL) {
        c->address_size = MIN(c->next->ai_addrlen, (socklen_t)sizeof(c->address));
        memcpy(&c->address, c->next->ai_addr, c->address_size);
        c->next = c->next->ai_next;
    } else {
        c->address = c->fallback->address;
        c->address_size = c->fallback->address_size;
        c->fallback = NULL;
    }
}

/* One handle serves one address: while libuv still closes the last one, the timer (0 ms) brings
 * us back. */
static void
try_next(struct connecting *c)
{
    close_poll(c);
    if (c->fd >= 0) {
        close(c->fd);
        c->fd = -1;
    }
    c->is_idle = c->next == NULL && c->fallback == NULL;
    if (c->is_idle && c->resolving) {
        ASSERT(uv_timer_stop(&c->timer) == 0);
        return;
    }
    if (c->is_idle) {
        end_connect(c, false);
        return;
    }
    if (c->open_count > (c->resolving ? 2U : 1U)) {
        ASSERT(uv_timer_start(&c->timer, on_timeout, 0, 0) == 0);
        return;
    }
    take_address(c);
    c->fd = socket(c->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (c->fd < 0 || (connect(c->fd, (struct sockaddr *)&c->address, c->address_size) != 0 &&
                      errno != EINPROGRESS)) {
        c->last_error = -errno;
        ASSERT(uv_timer_start(&c->timer, on_timeout, 0, 0) == 0);
        return;
    }
    ASSERT(uv_poll_init(loop_uv_native(c->loop), &c->poll, c->fd) == 0);
    c->poll.data = c;
    c->poll_open = true;
    c->open_count++;
    ASSERT(uv_poll_start(&c->poll, UV_WRITABLE, on_connected) == 0);
    ASSERT(uv_timer_start(&c->timer, on_timeout, NET_CONNECT_TIMEOUT_MS, 0) == 0);
}

static void
on_resolved(uv_getaddrinfo_t *resolve, int status, struct addrinfo *found)
{
    struct connecting *c = CONTAINER_OF(resolve, struct connecting, resolve);
    c->resolving = false;
    if (c->ended) {
        uv_freeaddrinfo(found);
        let_go(c);
        return;
    }
    c->open_count--;
    c->found = c->next = found;
    c->fallback = found != NULL ? NULL : c->fallback;
    if (c->is_idle) {
        c->last_error = status;
        try_next(c);
    }
}

static void
end_pending(struct loop_uv_pending *pending)
{
    struct connecting *c = CONTAINER_OF(pending, struct connecting, pending);
    c->last_error = UV_ECANCELED;
    end_connect(c, false);
}

/* The first step, one turn later for numeric addresses too: no call-back from inside the call.
 */
static void
on_begin(uv_timer_t *timer)
{
    try_next(CONTAINER_OF(timer, struct connecting, timer));
}

static enum status
tcp_connect(struct net *net, struct loop *loop, const char *host, uint16_t port,
            net_connect_fn on_connect, void *arg, struct diag *diag)
{
    UNUSED(net);
    char service[8];
    snprintf(service, sizeof(service), "%u", port);
    struct connecting *c = calloc(1, sizeof(*c));
    ASSERT(c != NULL);
    c->pending.end = end_pending;
    c->loop = loop;
    c->fd = -1;
    c->last_error = UV_EAI_NONAME;
    c->on_connect = on_connect;
    c->arg = arg;
    snprintf(c->target, sizeof(c->target), "%s:%u", host, port);
    struct addrinfo hints = hints_of(AI_NUMERICHOST);
    uv_loop_t *uv = loop_uv_native(loop);
    if (getaddrinfo(host, service, &hints, &c->found) != 0) {
        struct addrinfo name_hints = hints_of(0);
        int rc = uv_getaddrinfo(uv, &c->resolve, on_resolved, host, service, &name_hints);
        if (rc != 0) {
            free(c);
            return diag_errno(diag, -rc, "find the address of \"%s\"", host);
        }
        c->is_name = c->resolving = c->is_idle = true;
        c->fallback = find_last_good(loop, c->target);
        c->open_count++;
    }
    c->next = c->found;
    ASSERT(uv_timer_init(uv, &c->timer) == 0);
    c->timer.data = c;
    c->open_count++;
    loop_uv_add_pending(loop, &c->pending);
    uint64_t delay_ms = c->resolving ? NET_LOOKUP_PATIENCE_MS : 0;
    ASSERT(uv_timer_start(&c->timer, on_begin, delay_ms, 0) == 0);
    return STATUS_OK;
}

struct net *
net_system(void)
{
    static const struct net_ops ops = {tcp_listen, tcp_listener_port, tcp_listener_close,
                                       tcp_connect};
    static struct net system = {.ops = &ops}; /* stateless */
    return &system;
}
