/* dispatcher.h: takes the requests of other nodes to their handlers in peer_calls.def.
 *
 * Promises: the requests of a slow kind are handled one at a time, in their order, on that
 *           kind's thread. A request stops counting towards its kind's
 *           limit before its reply is sent, so the caller may ask again at once.
 * Thread:   dispatcher_receive() on the cluster loop; the others on the one that opens the
 *           node.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/rpc/peer_calls.h"

struct dispatcher;

/* The wiring calls the handlers, because it has their owners. Both ignore other kinds. */
struct dispatcher_options {
    void (*handle)(void *arg, unsigned kind, struct peer_caller caller, struct slice body);
    void (*handle_slow)(void *arg, unsigned kind, const struct peer_request *request,
                        struct buf *reply_out);
    void *arg;
};

struct dispatcher *dispatcher_new(struct services *services,
                                  const struct dispatcher_options *options);
void dispatcher_delete(struct dispatcher *dispatcher);
/* dispatcher_stop() is due also after a failure. */
MUST_CHECK enum status dispatcher_start(struct dispatcher *dispatcher, struct diag *diag);
/* Cancels the slow handlers that run, and waits for them. Later slow requests are dropped. */
void dispatcher_stop(struct dispatcher *dispatcher);

/* A peer_request_fn; `arg` is the dispatcher. */
void dispatcher_receive(void *arg, uint64_t from_id, uint64_t request_no, struct slice request);
