/* peer_calls.c: see peer_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/rpc/peer_calls.h"
#include "base/errors.h"
#include "node/services/services.h"

#include <stdatomic.h>
#include <stdlib.h>

#define LOOK_NS (INT64_C(500) * 1000 * 1000)
#define LOOKS_IN_VAIN 2 /* not one, for the caller may be first to wake from a pause */

/* ---- answering ---- */

void
peer_reply(struct services *services, struct peer_caller caller, struct slice reply)
{
    cluster_reply(services->cluster, caller.id, caller.request_no, reply);
}

/* ---- telling ---- */

static void
ignore_reply(void *arg, enum status status, struct slice reply)
{
    UNUSED(arg);
    UNUSED(status);
    UNUSED(reply);
}

void
peer_tell(struct services *services, uint64_t member_id, enum peer_call_kind kind,
          struct slice body)
{
    struct buf request = BUF_EMPTY;
    buf_u8(&request, (uint8_t)kind);
    buf_append(&request, body.data, body.size);
    cluster_ask(services->cluster, member_id, buf_slice(&request), 0, ignore_reply, NULL);
    buf_deinit(&request);
}

void
peer_tell_all(struct services *services, enum peer_call_kind kind, struct slice body)
{
    struct cluster_state state;
    cluster_state(services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].connected && !state.members[i].self) {
            peer_tell(services, state.members[i].member.id, kind, body);
        }
    }
}

/* ---- asking ---- */

int64_t
peer_call_timeout_ms(enum peer_call_kind kind)
{
    static const int32_t timeouts_ms[] = {
#define PEER_CALL(name, number, timeout_ms, owner, handler) [number] = (timeout_ms),
#define SLOW_PEER_CALL(name, number, timeout_ms, owner, handler, thread, limit, refusal)       \
    [number] = (timeout_ms),
#include "node/rpc/peer_calls.def"
#undef PEER_CALL
#undef SLOW_PEER_CALL
    };
    return timeouts_ms[kind];
}

/* The caller and each open question hold a reference, because a cancelled caller leaves before
 * the replies come. */
struct call_round {
    atomic_int refs;
    struct services *services;
    uint64_t watched_id; /* the round ends if this member falls silent; 0: none */
    struct call_question {
        struct call_round *round;
    } questions[CLUSTER_MEMBERS_MAX];
    struct mutex mu;
    struct waiter *waiter; /* guarded by mu, as all below; NULL once nobody waits */
    unsigned open_count;
    struct peer_replies replies;
};

void
peer_replies_deinit(struct peer_replies *replies)
{
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        buf_deinit(&replies->of[i].bytes);
    }
}

static void
round_unref(struct call_round *round)
{
    if (atomic_fetch_sub(&round->refs, 1) == 1) {
        peer_replies_deinit(&round->replies);
        mutex_deinit(&round->mu);
        free(round);
    }
}

static void
answered(void *arg, enum status status, struct slice reply)
{
    struct call_question *question = arg;
    struct call_round *round = question->round;
    struct peer_answer *answer = &round->replies.of[question - round->questions];
    mutex_lock(&round->mu);
    answer->came = status == STATUS_OK;
    buf_append(&answer->bytes, reply.data, reply.size);
    if (--round->open_count == 0 && round->waiter != NULL) {
        waiter_wake(round->waiter);
    }
    mutex_unlock(&round->mu);
    round_unref(round);
}

/* An id of 0 is not asked. */
static struct call_round *
round_start(struct services *services, const uint64_t *ids, unsigned count,
            const struct peer_call *call)
{
    struct call_round *round = calloc(1, sizeof(*round));
    ASSERT(round != NULL);
    mutex_init(&round->mu, LOCK_RANK_MAILBOX);
    round->services = services;
    round->waiter = call->waiter;
    waiter_arm(call->waiter);
    for (unsigned i = 0; i < count; i++) {
        round->open_count += ids[i] != 0;
    }
    atomic_init(&round->refs, (int)round->open_count + 1);
    int64_t timeout_ms =
        call->timeout_ms != 0 ? call->timeout_ms : peer_call_timeout_ms(call->kind);
    struct buf request = BUF_EMPTY;
    buf_u8(&request, (uint8_t)call->kind);
    buf_append(&request, call->body.data, call->body.size);
    for (unsigned i = 0; i < count; i++) {
        round->questions[i].round = round;
        if (ids[i] != 0) {
            cluster_ask(services->cluster, ids[i], buf_slice(&request), timeout_ms, answered,
                        &round->questions[i]);
        }
    }
    buf_deinit(&request);
    return round;
}

/* Each question has its own timeout, but the cluster loop keeps that, and the loop may hang. */
static bool
waits_in_vain(const struct call_round *round)
{
    struct cluster_state state;
    cluster_state(round->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].member.id == round->watched_id && round->watched_id != 0 &&
            !member_is_reached(&state.members[i],
                               clock_monotonic_ns(round->services->env.clock))) {
            return true;
        }
    }
    return cluster_has_dropped_out(round->services->cluster);
}

/* Gives the caller's reference back. */
static enum status
round_finish(struct call_round *round, struct peer_replies *replies_out, struct diag *diag)
{
    enum status status = STATUS_OK;
    *replies_out = (struct peer_replies){0};
    mutex_lock(&round->mu);
    struct waiter *waiter = round->waiter;
    unsigned vain_count = 0;
    while (round->open_count > 0 && status == STATUS_OK && vain_count < LOOKS_IN_VAIN) {
        mutex_unlock(&round->mu);
        status = waiter_wait(waiter, clock_monotonic_ns(round->services->env.clock) + LOOK_NS);
        if (status == STATUS_TIMEOUT) {
            vain_count = waits_in_vain(round) ? vain_count + 1 : 0;
            status = STATUS_OK;
        }
        mutex_lock(&round->mu);
    }
    round->waiter = NULL;
    if (status == STATUS_OK) {
        *replies_out = round->replies;
        round->replies = (struct peer_replies){0};
    }
    mutex_unlock(&round->mu);
    round_unref(round);
    if (status == STATUS_CANCELLED) {
        return waiter_report_cancel(waiter, diag);
    }
    return status == STATUS_OK ? STATUS_OK
                               : diag_fail(diag, status, SQLSTATE_OUT_OF_MEMORY,
                                           "no thread is left to wait on");
}

static enum status
finish_single(struct call_round *round, struct buf *reply_out, struct diag *diag)
{
    struct peer_replies replies;
    TRY(round_finish(round, &replies, diag));
    buf_deinit(reply_out);
    *reply_out = replies.of[0].bytes;
    return replies.of[0].came ? STATUS_OK : STATUS_TIMEOUT;
}

enum status
peer_call(struct services *services, uint64_t member_id, const struct peer_call *call,
          struct buf *reply_out, struct diag *diag)
{
    return finish_single(round_start(services, &member_id, 1, call), reply_out, diag);
}

uint8_t
peer_call_for_byte(struct services *services, uint64_t member_id, enum peer_call_kind kind,
                   struct slice body)
{
    struct waiter waiter;
    struct buf reply = BUF_EMPTY;
    struct diag ignored = {0};
    waiter_init(&waiter);
    const struct peer_call call = {.kind = kind, .body = body, .waiter = &waiter};
    const enum status status = peer_call(services, member_id, &call, &reply, &ignored);
    const uint8_t byte = status == STATUS_OK && reply.size == 1 ? reply.data[0] : 0;
    buf_deinit(&reply);
    waiter_deinit(&waiter);
    return byte;
}

enum status
peer_call_while_heard(struct services *services, uint64_t member_id,
                      const struct peer_call *call, struct buf *reply_out, struct diag *diag)
{
    struct call_round *round = round_start(services, &member_id, 1, call);
    round->watched_id = member_id;
    return finish_single(round, reply_out, diag);
}

enum status
peer_call_all(struct services *services, const struct cluster_state *state,
              const struct peer_call *call, struct peer_replies *replies_out, struct diag *diag)
{
    uint64_t ids[CLUSTER_MEMBERS_MAX] = {0};
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        ids[i] = member->self ? state->id : member->connected ? member->member.id : 0;
    }
    return round_finish(round_start(services, ids, state->member_count, call), replies_out,
                        diag);
}
