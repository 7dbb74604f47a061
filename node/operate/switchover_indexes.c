/* switchover_indexes.c: a switchover waits until its target has built the newest indexes.
 *
 * A replica builds an index of a large table after its commit. As the primary it would scan
 * that table until then, for every statement of the application.
 *
 * Request: u64 position.  Reply: u8 enum builds.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/thread.h"
#include "node/operate/switchover_internal.h"
#include "node/rpc/peer_calls.h"

#define POLL_US 5000

enum builds {
    BUILDS_NONE = 0, /* or the member has not answered */
    BUILDS_PENDING = 1,
    BUILDS_UNKNOWN = 2, /* the node has not applied the log up to the position yet */
};

void
switchover_answer_builds(struct switchover *switchover, const struct peer_request *request,
                         struct buf *reply_out)
{
    struct store *store = switchover->services->store;
    struct reader in = reader_make(request->body);
    const bool has_applied = store_applied_index(store) >= read_u64(&in);
    buf_u8(reply_out, store_has_unfilled_index(store) ? BUILDS_PENDING
                      : has_applied                   ? BUILDS_NONE
                                                      : BUILDS_UNKNOWN);
}

/* A member that does not answer is left to the switchover's other checks. */
static enum builds
ask_member(struct services *services, uint64_t member_id, uint64_t position)
{
    uint8_t body[sizeof(position)];
    put_u64(body, position);
    return (enum builds)peer_call_for_byte(services, member_id, PEER_CALL_BUILDS,
                                           slice_make(body, sizeof(body)));
}

bool
switchover__await_indexes(struct switchover *switchover, uint64_t member_id, int64_t wait_ms)
{
    struct services *services = switchover->services;
    const uint64_t position = store_applied_index(services->store);
    const int64_t deadline_ns = clock_monotonic_ns(services->env.clock) + wait_ms * 1000 * 1000;
    enum builds builds;
    while ((builds = ask_member(services, member_id, position)) != BUILDS_NONE &&
           clock_monotonic_ns(services->env.clock) < deadline_ns &&
           role_is_primary(services->role)) {
        thread_sleep_us(POLL_US);
    }
    return builds != BUILDS_PENDING;
}
