/* signals.c: cancels and ends the sessions of other nodes. See docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/frontend_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/host.h"

enum status
signals_send(struct frontend *frontend, struct waiter *waiter, struct session_signal *signal_io,
             struct diag *diag)
{
    uint8_t body[9];
    put_u32(body, (uint32_t)signal_io->session_no);
    put_u32(body + 4, signal_io->role);
    body[8] = signal_io->terminates;
    const struct peer_call call = {
        .kind = PEER_CALL_SIGNAL, .body = slice_make(body, sizeof(body)), .waiter = waiter};

    struct cluster_state state;
    cluster_state(frontend->services->cluster, &state);
    unsigned count = 0;
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        if (!member->self &&
            (signal_io->member_id == 0 || signal_io->member_id == member->member.id)) {
            state.members[count++] = *member;
        }
    }
    state.member_count = count;
    signal_io->role = 0;
    if (count == 0) {
        return STATUS_OK;
    }
    struct peer_replies replies;
    TRY(peer_call_all(frontend->services, &state, &call, &replies, diag));
    for (unsigned i = 0; i < count; i++) {
        struct reader in = reader_make(buf_slice(&replies.of[i].bytes));
        uint32_t role = read_u32(&in); /* 0 without a reply */
        if (role != 0) {
            signal_io->role = role;
            signal_io->member_id = state.members[i].member.id;
        }
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

void
signals_answer(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    struct session_signal signal = {0};
    signal.session_no = read_u32(&in);
    signal.role = read_u32(&in);
    signal.terminates = read_u8(&in) != 0;
    uint8_t reply[4];
    put_u32(reply, sql_engine_signal(frontend->services->engine, &signal));
    peer_reply(frontend->services, caller, slice_make(reply, sizeof(reply)));
}
