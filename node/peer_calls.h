/* peer_calls.h: requests that one node makes of others, over cluster_ask().
 *
 * A request is one byte for its kind, then a body. A node ignores kinds that it does not know,
 * so the caller sees a timeout.
 * Thread: calls block, so any thread but the cluster loop; handlers run on the cluster loop.
 * See:    peer_calls.def, docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

struct node;

enum peer_call_kind {
#define PEER_CALL(name, number, handler) PEER_CALL_##name = (number),
#include "node/peer_calls.def"
#undef PEER_CALL
};

/* A handler must not block. It answers by peer_reply(), now or later; `body` is borrowed. */
struct peer_caller {
    uint64_t id, request_no;
};
#define PEER_CALL(name, number, handler)                                                       \
    void handler(struct node *node, struct peer_caller caller, struct slice body);
#include "node/peer_calls.def"
#undef PEER_CALL

void peer_reply(struct node *node, struct peer_caller caller, struct slice reply);
/* peer_request_fn; arg is the node. */
void peer_calls_dispatch(void *arg, uint64_t from_id, uint64_t request_no,
                         struct slice request);

/* Sends a request to one member, or to the other connected ones, and wants no reply. Never
 * blocks. */
void peer_tell(struct node *node, uint64_t member_id, enum peer_call_kind kind,
               struct slice body);
void peer_tell_all(struct node *node, enum peer_call_kind kind, struct slice body);

struct peer_call {
    enum peer_call_kind kind;
    struct slice body;
    int64_t timeout_ms;
    struct waiter *waiter;
};

/* Asks one member, which may be this node, and replaces *reply_out with its reply.
 * STATUS_TIMEOUT leaves the diag alone. */
MUST_CHECK enum status peer_call(struct node *node, uint64_t member_id,
                                 const struct peer_call *call, struct buf *reply_out,
                                 struct diag *diag);
/* The same for a long timeout: STATUS_TIMEOUT comes as soon as the member has fallen silent. */
MUST_CHECK enum status peer_call_while_heard(struct node *node, uint64_t member_id,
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
MUST_CHECK enum status peer_call_all(struct node *node, const struct cluster_state *state,
                                     const struct peer_call *call,
                                     struct peer_replies *replies_out, struct diag *diag);
void peer_replies_deinit(struct peer_replies *replies);
