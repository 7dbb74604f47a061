/* client_handover.c: one client, described by the old binary and rebuilt by the new one.
 *
 * The description has the connection, the login and the router's section (relay_handover.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

#include <limits.h>
#include <stdio.h>

/* A client that is busy between two units only finds that it must wait. */
bool
client_is_handed_over(const struct client *client)
{
    return atomic_load(&client->frontend->hold.stage) == HANDOVER_FROZEN &&
           atomic_load(&client->frontend->hold.stops) &&
           atomic_load(&client->unit_state) == UNIT_BETWEEN && !client->disconnected &&
           (client->busy ||
            (client->state == CLIENT_IDLE && !client->out_broken &&
             client->refused.type == '\0' && !sql_session_keeps(client->session)));
}

/* ---- describing ---- */

/* The log is not applied any further, so these are all that this binary will have. */
static void
take_unsent(struct client *client)
{
    do {
        if (client_has_notifications(client)) {
            client_pass_notifications(client);
        }
        buf_append(&client->flushing, client->out.data, client->out.size);
        buf_clear(&client->out);
    } while (client->state == CLIENT_IDLE && sql_has_notifications(client->session));
    sql_channels_heard(client->session, store_applied_index(client->services->store));
}

/* The descriptors come first, so that a client which is turned away leaves none open. */
static void
describe_streams(struct client *client, struct buf *out)
{
    struct handover *handover = &client->frontend->handover;
    struct stream *link = relay_take_link(client);
    if (client->carried_since_ns == 0 &&
        (tls_encrypts(client->stream) || (link != NULL && tls_encrypts(link)))) {
        client->carried_since_ns = clock_monotonic_ns(client->services->env.clock);
    }
    take_unsent(client);
    buf_u32(out,
            (uint32_t)handover_add_stream(handover, client->stream, &client->flushing, false));
    buf_u32(out, link == NULL
                     ? UINT32_MAX
                     : (uint32_t)handover_add_stream(handover, link, &BUF_EMPTY, true));
    client->stream = NULL;
}

void
client_describe(struct client *client, struct buf *out)
{
    struct buf section = BUF_EMPTY;
    relay_give_up_block(client);
    describe_streams(client, out);
    buf_u32(out, client->pid);
    buf_u32(out, client->secret);
    buf_u32(out, client->role_id);
    buf_u64(out, (uint64_t)client->carried_since_ns);
    wire_cstring(out, client->user);
    wire_cstring(out, client->database);
    wire_cstring(out, client->peer);
    wire_cstring(out, client->own_host);
    wire_cstring(out, client->tls);
    buf_bytes(out, buf_slice(&client->in));
    buf_bytes(out, buf_slice(&client->flushing));

    buf_u8(out, client->state == CLIENT_IDLE); /* else it has missed notifications */
    buf_u32(out, sql_database_id(client->session));
    sql_describe_settings(client->session, &section);
    buf_bytes(out, buf_slice(&section));
    parameters_write(&client->told, out);
    buf_clear(&section);
    relay_describe(client, &section);
    buf_bytes(out, buf_slice(&section));
    buf_clear(&section);
    replay_describe(client, &section);
    buf_bytes(out, buf_slice(&section));
    buf_deinit(&section);
    buf_u64(out, client->in_rewound);
    buf_u8(out, client->skips_to_sync);
    buf_u8(out, client->owes_error);
    buf_u8(out, client->has_committed_front);
    buf_u8(out, client->owes_part);
}

/* ---- rebuilding ---- */

static void
read_text(struct reader *in, char *text_out, size_t size)
{
    const char *text = read_cstring(in);
    snprintf(text_out, size, "%s", text == NULL ? "" : text);
}

static void
read_into(struct reader *in, struct buf *buf)
{
    struct slice bytes = read_bytes(in);
    buf_append(buf, bytes.data, bytes.size);
}

void
client_adopt(struct frontend *frontend, struct slice description)
{
    struct reader in = reader_make(description);
    struct stream *stream = net_system_adopt((int)read_u32(&in));
    struct stream *link = net_system_adopt((int)read_u32(&in));
    struct client *client = stream == NULL ? NULL : client_new(frontend, stream);
    if (client == NULL) {
        stream_close(link);
        return;
    }
    struct memory_account *before = memory_swap_account(client->memory);
    client->shown_pid = client->pid = read_u32(&in);
    client->secret = read_u32(&in);
    client->role_id = read_u32(&in);
    client->carried_since_ns = (int64_t)read_u64(&in);
    read_text(&in, client->user, sizeof(client->user));
    read_text(&in, client->database, sizeof(client->database));
    read_text(&in, client->peer, sizeof(client->peer));
    read_text(&in, client->own_host, sizeof(client->own_host));
    read_text(&in, client->tls, sizeof(client->tls));
    client->machine = address_machine(address_of_peer(client->peer));
    read_into(&in, &client->in);
    read_into(&in, &client->out);
    buf_append(&client->inherited, in.next, reader_left(&in));
    if (link != NULL) {
        relay_adopt_link(client, link);
    }
    UNUSED(memory_swap_account(before));
    atomic_store(&client->unit_state, UNIT_RESUMING);
    client_launch(client);
    lane_make_ready(client->lane, client);
}

/* Limits of connections that were lowered since the login do not apply. */
static enum status
reopen_session(struct client *client, struct reader *in, struct diag *diag)
{
    const struct admission admission = {.place = PLACE_PROGRAM,
                                        .count_max = UINT_MAX,
                                        .sessions_max = UINT_MAX,
                                        .role_count_max = -1,
                                        .database_count_max = -1};
    TRY(clients_admit(&client->frontend->clients, client, &admission, diag));
    struct sql_session_options options = client_session_options(client);
    options.stored_names = (const char *const[]){NULL};
    options.is_admitted = true;
    TRY(sql_session_reopen(client->services->engine, &options,
                           &(struct earlier_login){.role_id = client->role_id},
                           &client->session, diag));
    TRY(sql_require_database(client->session, read_u32(in), diag));
    return sql_adopt_settings(client->session, read_bytes(in), diag);
}

static enum status
resume(struct client *client, struct reader *in, struct diag *diag)
{
    TRY(reopen_session(client, in, diag));
    struct parameters told = {0};
    size_t out_size = client->out.size;
    parameters_read(&told, in);
    client_report_parameters(client, &told);
    parameters_deinit(&told);
    client->out.size = out_size; /* it has heard them */
    client_move(client, CLIENT_ON_SESSION);
    relay_resume(client, read_bytes(in));
    client->at_unit_end = !relay_in_block(client);
    replay_resume(client, read_bytes(in));
    client->in_rewound = read_u64(in);
    client->skips_to_sync = read_u8(in) != 0;
    client->owes_error = read_u8(in) != 0;
    client->has_committed_front = read_u8(in) != 0;
    client->owes_part = read_u8(in) != 0;
    return STATUS_OK;
}

void
client_resume(struct client *client)
{
    struct reader in = reader_make(buf_slice(&client->inherited));
    struct diag diag = {0};
    if (read_u8(&in) == 0) {
        client_move(client, CLIENT_ON_FATAL);
    } else if (resume(client, &in, &diag) != STATUS_OK) {
        log_warning(&client->services->log, "node", "session %u cannot be taken over: %s",
                    client->pid, diag.message);
        client_fail(client, "FATAL", &diag);
    }
    buf_deinit(&client->inherited);
    atomic_store(&client->hold_state, relay_in_block(client) ? HOLD_PAUSED : HOLD_AT_REST);
    atomic_store(&client->unit_state, UNIT_BETWEEN);
}
