/* peer_calls.h: requests that one node makes of others, over cluster_ask().
 *
 * A request is one byte for its kind, then a body. A node ignores kinds that it does not know,
 * so the caller sees a timeout.
 * Thread: calls block, so any thread but the cluster loop; see peer_calls.def for handlers.
 * See:    rpc/dispatcher.h, docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

struct services;

enum peer_call_kind {
#define PEER_CALL(name, number, timeout_ms, owner, handler) PEER_CALL_##name = (number),
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)       \
    PEER_CALL_##name = (number),
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL
};

struct peer_caller {
    uint64_t id, request_no;
};
/* What the handler of a slow call gets. */
struct peer_request {
    uint64_t member_id;
    struct slice body;
    struct waiter
        *waiter; /* the same for all requests of the kind; cancelled when the node stops */
};

/* A handler on the cluster loop answers by peer_reply(), now or later, and only borrows `body`.
 * The handler of a slow call, and its refusal, append the reply to `reply_out`. */
#define PEER_CALL(name, number, timeout_ms, owner, handler)                                    \
    struct owner;                                                                              \
    void handler(struct owner *, struct peer_caller caller, struct slice body);
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)       \
    struct owner;                                                                              \
    void handler(struct owner *, const struct peer_request *request, struct buf *reply_out);   \
    void refusal(struct buf *reply_out);
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL

void peer_reply(struct services *services, struct peer_caller caller, struct slice reply);
int64_t peer_call_timeout_ms(enum peer_call_kind kind); /* of its row */

/* Sends a request to one member, or to the other connected ones, and wants no reply. Never
 * blocks. */
void peer_tell(struct services *services, uint64_t member_id, enum peer_call_kind kind,
               struct slice body);
void peer_tell_all(struct services *services, enum peer_call_kind kind, struct slice body);

struct peer_call {
    enum peer_call_kind kind;
    struct slice body;
    struct waiter *waiter;
    int64_t timeout_ms; /* 0: that of its row */
};

/* Asks one member, which may be this node, and replaces *reply_out with its reply.
 * STATUS_TIMEOUT leaves the diag alone. */
MUST_CHECK enum status peer_call(struct services *services, uint64_t member_id,
                                 const struct peer_call *call, struct buf *reply_out,
                                 struct diag *diag);
/* The same for a reply of one byte, with a wait that nothing cancels. 0: no such reply came. */
uint8_t peer_call_for_byte(struct services *services, uint64_t member_id,
                           enum peer_call_kind kind, struct slice body);
/* As peer_call(), for a long timeout: STATUS_TIMEOUT comes as soon as the member has fallen
 * silent. */
MUST_CHECK enum status peer_call_while_heard(struct services *services, uint64_t member_id,
                                             const struct peer_call *call,
                                             struct buf *reply_out, struct diag *diag);

struct peer_replies {
    struct peer_answer {
        bool came;
        struct buf bytes;
    } of[CLUSTER_MEMBERS_MAX]; /* in the order of cluster_state.members */
};
/* Asks all connected members at once, this node too. Fails only if the wait does; then
 * *replies_out holds nothing. */
MUST_CHECK enum status peer_call_all(struct services *services,
                                     const struct cluster_state *state,
                                     const struct peer_call *call,
                                     struct peer_replies *replies_out, struct diag *diag);
void peer_replies_deinit(struct peer_replies *replies);
