/* lock_moves.c: the requests between nodes by which advisory locks follow a switchover.
 * sql/sql_move.h has the steps, and docs/protocol/peer.md the bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "node/rpc/peer_calls.h"
#include "sql/sql_move.h"

#define PIECE_BYTES_MAX ((size_t)512 << 10)

/* True: the member has answered, and agrees. */
static bool
ask(struct services *services, uint64_t member_id, enum peer_call_kind kind, struct slice body)
{
    return peer_call_for_byte(services, member_id, kind, body) == 1;
}

static void
answer(struct services *services, struct peer_caller caller, bool agrees)
{
    const uint8_t byte = agrees;
    peer_reply(services, caller, slice_make(&byte, 1));
}

/* ---- handing over ---- */

/* This node keeps each piece, too: it may win the election itself. */
static bool
send_offer(struct services *services, const struct lock_move *move, struct slice locks)
{
    struct lock_offer offer = {.number = move->number, .term = move->term, .size = locks.size};
    struct buf body = BUF_EMPTY;
    bool is_taken = true;
    for (; is_taken && offer.offset < locks.size; offer.offset += offer.bytes.size) {
        offer.bytes = slice_make(locks.data + offer.offset,
                                 MIN(locks.size - offer.offset, PIECE_BYTES_MAX));
        buf_clear(&body);
        buf_u64(&body, offer.number);
        buf_u64(&body, offer.term);
        buf_u64(&body, offer.size);
        buf_u64(&body, offer.offset);
        buf_append(&body, offer.bytes.data, offer.bytes.size);
        is_taken = sql_locks_take_offer(services->engine, &offer) &&
                   ask(services, move->target_id, PEER_CALL_LOCKS_OFFER, buf_slice(&body));
    }
    buf_deinit(&body);
    return is_taken;
}

bool
lock_moves_begin(struct frontend *frontend, struct lock_move *move)
{
    struct services *services = frontend->services;
    struct buf locks = BUF_EMPTY;
    if (sessions_may_move(services)) {
        sql_locks_freeze(services->engine, move->term, &locks);
    }
    if (locks.size > 0) {
        move->number = hash_word(hash_word(move->term) + ++frontend->lock_offer_count) | 1;
    }
    bool is_taken = send_offer(services, move, buf_slice(&locks));
    buf_deinit(&locks);
    if (!is_taken) {
        sql_locks_thaw(services->engine);
    }
    return is_taken;
}

void
lock_moves_end(struct frontend *frontend, const struct lock_move *move)
{
    struct services *services = frontend->services;
    if (role_term(services->role) == move->term) {
        sql_locks_thaw(services->engine);
    } else if (move->number != 0) {
        uint8_t body[8];
        put_u64(body, move->number);
        sql_locks_confirm(services->engine, move->number);
        UNUSED(ask(services, move->target_id, PEER_CALL_LOCKS_CONFIRM,
                   slice_make(body, sizeof(body)))); /* else the holders end */
    }
}

void
lock_moves_take_offer(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    struct lock_offer offer = {.number = read_u64(&in)};
    offer.term = read_u64(&in);
    offer.size = read_u64(&in);
    offer.offset = read_u64(&in);
    offer.bytes = read_slice(&in, reader_left(&in));
    answer(frontend->services, caller,
           !in.failed && sql_locks_take_offer(frontend->services->engine, &offer));
}

void
lock_moves_take_confirmation(struct frontend *frontend, struct peer_caller caller,
                             struct slice body)
{
    struct reader in = reader_make(body);
    sql_locks_confirm(frontend->services->engine, read_u64(&in));
    answer(frontend->services, caller, true);
}

/* ---- locks of idle clients ---- */

static void
tell_awaited(struct services *services, uint64_t term)
{
    const uint64_t leader_id = cluster_leader_id(services->cluster);
    uint8_t body[8];
    put_u64(body, term);
    if (role_is_primary(services->role)) {
        sql_locks_note_awaited(services->engine, term);
    } else if (leader_id != 0) {
        peer_tell(services, leader_id, PEER_CALL_LOCKS_AWAITED, slice_make(body, sizeof(body)));
    }
}

void
lock_moves_hear_awaited(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    UNUSED(caller);
    sql_locks_note_awaited(frontend->services->engine, read_u64(&in));
}

/* An idle client would lose its locks at a second failover, and others could take them after
 * the first. A client in a block claims them with its next statement only. The primary hears of
 * that, so that a switchover hands on what this claim needs. */
static void
wake_idle_holders(void *arg)
{
    struct lane *lane = arg;
    uint64_t told_term = 0;
    LIST_EACH(link, &lane->clients)
    {
        struct client *client = LIST_ITEM(link, struct client, link);
        if (client->busy) {
            continue;
        }
        const uint64_t term = relay_lock_term(client);
        if (term != 0 && term != told_term &&
            term < store_applied_term(client->services->store)) {
            tell_awaited(client->services, term);
            told_term = term;
        }
        if (!client->reads_late && relay_has_unclaimed_locks(client)) {
            client->is_due_to_claim = true;
            lane_make_ready(lane, client);
        }
    }
}

void
lock_moves_lane_init(struct lane *lane)
{
    loop_call_init(&lane->claim_call, wake_idle_holders, lane);
}

/* ---- locks of clients that have left without claiming them ---- */

static bool
is_member(const struct cluster_state *state, uint64_t id)
{
    for (unsigned i = 0; i < state->member_count; i++) {
        if (state->members[i].member.id == id) {
            return true;
        }
    }
    return false;
}

void
lock_moves_watch(struct frontend *frontend, const struct cluster_state *state,
                 const struct silent_members *gone)
{
    struct services *services = frontend->services;
    struct buf ids = BUF_EMPTY;
    uint64_t number = sql_locks_awaited_nodes(services->engine, &ids);
    for (struct reader in = reader_make(buf_slice(&ids)); reader_left(&in) > 0;) {
        uint64_t id = read_u64(&in);
        struct buf bytes = BUF_EMPTY;
        if (id == state->id) {
            sql_locks_list_stamps(services->engine, &bytes);
            sql_locks_keep_only(services->engine, number, id, buf_slice(&bytes));
        } else if (!is_member(state, id) || silent_members_have(gone, id)) {
            sql_locks_keep_only(services->engine, number, id, slice_make("", 0));
        } else {
            buf_u64(&bytes, number);
            peer_tell(services, id, PEER_CALL_LOCKS_QUESTION, buf_slice(&bytes));
        }
        buf_deinit(&bytes);
    }
    buf_deinit(&ids);
    for (unsigned i = 0; i < frontend->lane_count; i++) {
        loop_post(frontend->lanes[i].loop, &frontend->lanes[i].claim_call);
    }
}

void
lock_moves_hear_question(struct frontend *frontend, struct peer_caller caller,
                         struct slice body)
{
    struct reader in = reader_make(body);
    struct buf stamps = BUF_EMPTY;
    buf_u64(&stamps, read_u64(&in));
    sql_locks_list_stamps(frontend->services->engine, &stamps);
    peer_tell(frontend->services, caller.id, PEER_CALL_LOCKS_STAMPS, buf_slice(&stamps));
    buf_deinit(&stamps);
}

void
lock_moves_hear_stamps(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    uint64_t number = read_u64(&in);
    sql_locks_keep_only(frontend->services->engine, number, caller.id,
                        read_slice(&in, reader_left(&in)));
}
