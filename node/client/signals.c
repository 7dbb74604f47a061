/* signals.c: finds, cancels and ends the sessions of other nodes. See docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/frontend_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/host.h"

/* Leaves that member in the state, or with id 0 all but this one. Returns their count. */
static unsigned
choose_others(struct frontend *frontend, uint64_t member_id, struct cluster_state *state_out)
{
    unsigned count = 0;
    cluster_state(frontend->services->cluster, state_out);
    for (unsigned i = 0; i < state_out->member_count; i++) {
        const struct member_state *member = &state_out->members[i];
        if (!member->self && (member_id == 0 || member_id == member->member.id)) {
            state_out->members[count++] = *member;
        }
    }
    state_out->member_count = count;
    return count;
}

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
    unsigned count = choose_others(frontend, signal_io->member_id, &state);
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

enum status
signals_list_clients(struct frontend *frontend, struct waiter *waiter, uint32_t database,
                     struct buf *clients, struct diag *diag)
{
    uint8_t body[4];
    put_u32(body, database);
    const struct peer_call call = {.kind = PEER_CALL_DATABASE_CLIENTS,
                                   .body = slice_make(body, sizeof(body)),
                                   .waiter = waiter};
    struct cluster_state state;
    struct peer_replies replies;
    unsigned count = choose_others(frontend, 0, &state);
    if (count == 0) {
        return STATUS_OK;
    }
    TRY(peer_call_all(frontend->services, &state, &call, &replies, diag));
    for (unsigned i = 0; i < count; i++) {
        struct reader in = reader_make(buf_slice(&replies.of[i].bytes));
        while (reader_left(&in) >= 2 * sizeof(uint32_t)) {
            struct session_signal client = {.session_no = read_u32(&in)};
            client.role = read_u32(&in);
            buf_append(clients, &client, sizeof(client));
        }
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

void
signals_answer_clients(struct frontend *frontend, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    struct buf list = BUF_EMPTY, reply = BUF_EMPTY;
    sql_engine_database_clients(frontend->services->engine, read_u32(&in), &list);
    const struct session_signal *clients = (const void *)list.data;
    for (size_t i = 0; i < list.size / sizeof(*clients); i++) {
        buf_u32(&reply, (uint32_t)clients[i].session_no);
        buf_u32(&reply, clients[i].role);
    }
    peer_reply(frontend->services, caller, buf_slice(&reply));
    buf_deinit(&list);
    buf_deinit(&reply);
}
