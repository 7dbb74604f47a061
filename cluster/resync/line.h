/* line.h: a connection between two members for one long conversation, on a thread of its own.
 *
 * Promises: frames (transport/message.h) arrive whole, in order and checked, or the call fails.
 *           Both sides have proved that they know the cluster's secret before line_call()
 *           returns; an accepted stream has done so with the transport.
 * Owns:     a loop that nobody else turns, and the stream.
 * Thread:   the one that opened it; line_stop() any: calls then fail with STATUS_CANCELLED.
 * Fails:    STATUS_IO when the connection broke, STATUS_TIMEOUT after silence.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/env.h"
#include "base/net.h"
#include "cluster/transport/message.h"
#include "cluster/transport/proof.h"

struct line {
    struct env *env;
    struct loop *loop;
    struct loop_timer *timer;
    struct stream *stream;
    struct buf input, output;
    size_t used; /* bytes of input that are done with */
    struct arena arena;
    bool woken, timed_out;
    struct diag refusal; /* of a connect */
};

/* Who is called. */
struct line_target {
    const char *host, *name;
    uint16_t port;
};

/* So that line_stop() finds it, the loop is made by the one who starts the thread. */
MUST_CHECK enum status line_open(struct line *line, struct env *env, struct loops *loops,
                                 struct diag *diag);
void line_close(struct line *line);   /* fine if it was never opened */
void line_hang_up(struct line *line); /* the other side hears of it at once */
void line_stop(struct line *line);

MUST_CHECK enum status line_call(struct line *line, const struct line_target *target,
                                 const struct peer_hello *self, struct slice secret,
                                 struct diag *diag);
void line_take(struct line *line, struct stream *stream); /* takes stream */
MUST_CHECK enum status line_send(struct line *line, const struct peer_message *message,
                                 struct diag *diag);
/* The message lives until the next call. */
MUST_CHECK enum status line_receive(struct line *line, int64_t patience_ms,
                                    struct peer_message *message_out, struct diag *diag);
