/* state_hashes.c: see state_hashes.h.
 *
 * Messages: request = u64 position wanted (0: only say how far you are).
 *           reply   = u64 newest position noted | u8 known | u64 low | u64 high.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/integrity/state_hashes.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"

#define STATE_HASHES_KEPT 4096

struct state_hashes {
    struct services *services;
    struct mutex mu;
    uint64_t newest;                        /* guarded by mu, as all below */
    uint64_t oldest;                        /* 0: none */
    struct hash128 ring[STATE_HASHES_KEPT]; /* by index modulo its size */
};

struct state_hashes *
state_hashes_new(struct services *services)
{
    struct state_hashes *hashes = arena_new(&services->arena, struct state_hashes);
    hashes->services = services;
    mutex_init(&hashes->mu, LOCK_RANK_LEAF);
    return hashes;
}

void
state_hashes_delete(struct state_hashes *hashes)
{
    mutex_deinit(&hashes->mu);
}

void
state_hashes_note(struct state_hashes *hashes, uint64_t index, struct hash128 hash)
{
    mutex_lock(&hashes->mu);
    bool follows = hashes->newest != 0 && index == hashes->newest + 1;
    hashes->oldest = follows ? hashes->oldest : index;
    hashes->newest = index;
    if (hashes->newest - hashes->oldest >= STATE_HASHES_KEPT) {
        hashes->oldest = hashes->newest - STATE_HASHES_KEPT + 1;
    }
    hashes->ring[index % STATE_HASHES_KEPT] = hash;
    mutex_unlock(&hashes->mu);
}

struct position_hash
state_hashes_find(struct state_hashes *hashes, uint64_t position)
{
    mutex_lock(&hashes->mu);
    struct position_hash found = {.newest = hashes->newest};
    found.known =
        hashes->newest != 0 && position >= hashes->oldest && position <= hashes->newest;
    if (found.known) {
        found.hash = hashes->ring[position % STATE_HASHES_KEPT];
    }
    mutex_unlock(&hashes->mu);
    return found;
}

void
state_hashes_answer(struct state_hashes *hashes, struct peer_caller caller, struct slice body)
{
    struct reader reader = reader_make(body);
    struct position_hash found = state_hashes_find(hashes, read_u64(&reader));
    if (!reader_done(&reader)) {
        return; /* not a question we know: the asker times out */
    }
    if (!log_waits_has_caught_up(
            hashes->services->log_waits)) { /* so `rusty-db-cluster wait` outlasts its 57P03 */
        found = (struct position_hash){0};
    }
    struct buf reply = BUF_EMPTY;
    buf_u64(&reply, found.newest);
    buf_u8(&reply, found.known);
    buf_u64(&reply, found.hash.low);
    buf_u64(&reply, found.hash.high);
    peer_reply(hashes->services, caller, buf_slice(&reply));
    buf_deinit(&reply);
}

/* All zeros if the member has not answered. */
static struct position_hash
decode(const struct peer_answer *reply)
{
    struct reader reader = reader_make(buf_slice(&reply->bytes));
    struct position_hash answer = {.newest = read_u64(&reader)};
    answer.known = read_u8(&reader) != 0;
    answer.hash.low = read_u64(&reader);
    answer.hash.high = read_u64(&reader);
    return reader_done(&reader) ? answer : (struct position_hash){0};
}

enum status
state_hashes_ask_at(struct state_hashes *hashes, const struct cluster_state *state,
                    struct waiter *waiter, uint64_t position, struct position_hash *answers_out,
                    struct diag *diag)
{
    uint8_t body[8];
    put_u64(body, position);
    struct peer_call call = {
        .kind = PEER_CALL_STATE_HASH, .body = slice_make(body, sizeof(body)), .waiter = waiter};
    struct peer_replies replies;
    TRY(peer_call_all(hashes->services, state, &call, &replies, diag));
    for (unsigned i = 0; i < state->member_count; i++) {
        answers_out[i] = decode(&replies.of[i]);
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

enum status
state_hashes_ask(struct state_hashes *hashes, struct waiter *waiter,
                 struct member_hash *members_out, unsigned *count_out, uint64_t *position_out,
                 struct diag *diag)
{
    struct cluster_state state;
    struct position_hash answers[CLUSTER_MEMBERS_MAX];
    cluster_state(hashes->services->cluster, &state);
    TRY(state_hashes_ask_at(hashes, &state, waiter, 0, answers, diag));
    *position_out = state_hashes_find(hashes, 0).newest;
    for (unsigned i = 0; i < state.member_count; i++) {
        if (answers[i].newest != 0) {
            *position_out = MIN(*position_out, answers[i].newest);
        }
    }
    TRY(state_hashes_ask_at(hashes, &state, waiter, *position_out, answers, diag));
    for (unsigned i = 0; i < state.member_count; i++) {
        struct member_hash *member = &members_out[i];
        memcpy(member->name, state.members[i].member.name, sizeof(member->name));
        member->known = answers[i].known;
        member->hash = answers[i].hash;
    }
    *count_out = state.member_count;
    return STATUS_OK;
}
