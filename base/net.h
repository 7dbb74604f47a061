/* net.h: listening and connecting on a loop, over TCP or the simulated network.
 *
 * Promises: every socket of ours, client's or peer's, is a `struct stream`, so that TLS is one
 *           more kind of stream. Reads and writes never block: STATUS_AGAIN, and on_ready is
 *           called when it is worth another try, and again for as long as bytes are unread.
 * Owns:     the maker of a stream closes it. After stream_close() no callback comes.
 * Thread:   that of the loop.
 * Fails:    a broken connection is STATUS_IO from read or write; end of stream is
 * STATUS_NOT_FOUND.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/loop.h"
#include "base/slice.h"

struct stream;
struct listener;
struct net;

enum stream_ready { STREAM_READABLE = 1, STREAM_WRITABLE = 2 };

/* `ready` is a set of enum stream_ready. */
typedef void (*stream_ready_fn)(void *arg, struct stream *stream, unsigned ready);
/* Takes nothing on failure: stream NULL, reason in diag, whose status is STATUS_NOT_FOUND when
 * the machine answered that nobody listens there. */
typedef void (*net_connect_fn)(void *arg, struct stream *stream, const struct diag *diag);
/* Gives the new stream to the callee. */
typedef void (*net_accept_fn)(void *arg, struct stream *stream);

/* When TCP gives up on a machine that does not answer. A field that is 0 has its default. */
struct keepalive {
    int idle_s, interval_s, count;
    int user_timeout_ms; /* for data that is not acknowledged, also if the peer reads late */
};

struct stream_ops {
    enum status (*read)(struct stream *, void *data, size_t size, size_t *size_out,
                        struct diag *);
    enum status (*write)(struct stream *, const void *data, size_t size, size_t *size_out,
                         struct diag *);
    void (*watch)(struct stream *, unsigned ready_wanted);
    void (*attach)(struct stream *, struct loop *, stream_ready_fn, void *arg);
    void (*finish)(struct stream *);
    void (*close)(struct stream *);
    const char *(*peer_name)(struct stream *);
    void (*keep_alive)(struct stream *, const struct keepalive *); /* NULL: it has no probes */
};

struct stream {
    const struct stream_ops *ops;
};

/* At least one byte, or a status other than OK. */
MUST_CHECK enum status stream_read(struct stream *stream, void *data, size_t size,
                                   size_t *size_out, struct diag *diag);
/* Some bytes, or STATUS_AGAIN. */
MUST_CHECK enum status stream_write(struct stream *stream, const void *data, size_t size,
                                    size_t *size_out, struct diag *diag);
/* Says on which loop and to whom readiness is reported. A fresh stream has none. On the thread
 * of the loop; to move it to another one: to NULL here, then there. */
void stream_attach(struct stream *stream, struct loop *loop, stream_ready_fn on_ready,
                   void *arg);
/* What to report, a set of enum stream_ready; 0 mutes it. */
void stream_watch(struct stream *stream, unsigned ready_wanted);
/* A call with the present values is cheap. */
void stream_keep_alive(struct stream *stream, const struct keepalive *keepalive);
/* From now on the stream ends within STREAM_PING_NS when the other machine stops answering;
 * without this call that takes a minute. A peer that only does not read is not
 * affected. The stream must be attached. A second call changes nothing. */
void stream_ping(struct stream *stream);
#define STREAM_PING_NS (INT64_C(6) * 1000 * 1000 * 1000)
/* Nothing more will be written: the other end finds the end of the stream behind what was.
 * Reading goes on. */
void stream_finish(struct stream *stream);
/* Takes stream; NULL is fine. TCP throws away what was written and not received yet, if bytes
 * lie here that nobody has read: see node/client/lingering_close.h. */
void stream_close(struct stream *stream);
const char *stream_peer_name(struct stream *stream);

struct net_ops {
    enum status (*listen)(struct net *, struct loop *, const char *host, uint16_t port,
                          net_accept_fn, void *arg, struct listener **, struct diag *);
    uint16_t (*listener_port)(struct listener *);
    void (*listener_close)(struct listener *);
    enum status (*connect)(struct net *, struct loop *, const char *host, uint16_t port,
                           net_connect_fn, void *arg, struct diag *);
};

struct net {
    const struct net_ops *ops;
};
struct listener {
    struct net *net;
};

/* TCP with TCP_NODELAY; a constant. */
struct net *net_system(void);

/* Two connected sockets of this process: a stream whose other end has the name of `peer`, and
 * a descriptor that does not block. The caller owns both. Any thread. */
struct sockaddr_storage;
MUST_CHECK enum status net_system_pair(const struct sockaddr_storage *peer,
                                       struct stream **stream_out, int *fd_out,
                                       struct diag *diag);

/* A stream for a socket that was inherited and does not block. Takes fd. NULL if fd is -1. */
struct stream *net_system_adopt(int fd);

/* The address at which a connection of net_system() has arrived. False: it has none, or is
 * another kind of stream. */
struct address;
bool net_system_own_address(struct stream *stream, struct address *address_out);
/* Its socket, for a signal handler; -1 for another kind of stream. */
int net_system_descriptor(struct stream *stream);

/* Port 0 picks a free one. A port in use is STATUS_CONFLICT. */
MUST_CHECK enum status net_listen(struct net *net, struct loop *loop, const char *host,
                                  uint16_t port, net_accept_fn on_accept, void *arg,
                                  struct listener **listener_out, struct diag *diag);
uint16_t listener_port(struct listener *listener);
void listener_close(struct listener *listener); /* takes listener; NULL is fine */
/* Any thread. From now on the kernel refuses new handshakes, and completes those under way.
 * listener_close() then accepts what is queued, which the kernel would reset. False: it is
 * another kind of listener, or Linux is older than 5.7. */
bool net_system_refuse_new(struct listener *listener);
/* `on_connect` comes exactly once, later. */
MUST_CHECK enum status net_connect(struct net *net, struct loop *loop, const char *host,
                                   uint16_t port, net_connect_fn on_connect, void *arg,
                                   struct diag *diag);
