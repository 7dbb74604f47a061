/* client_tls.c: a client's change to TLS, and whom its certificate lets in.
 *
 * Bytes that follow an SSLRequest in plain text may be an attacker's. They must never count as
 * the first bytes of the encrypted session: those that were read already end the connection
 * here, and later ones fail the handshake.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "node/client/client.h"
#include "node/node_internal.h"

void
client_tls_request(struct client *client)
{
    if (client->in_used == client->in.size) {
        client->wants_tls = true;
        return;
    }
    struct diag diag = {0};
    UNUSED(diag_fail(&diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "received unencrypted data after SSL request"));
    client_fail(client, "FATAL", &diag);
}

void
client_tls_start(struct client *client, stream_ready_fn on_ready)
{
    client->wants_tls = false;
    if (client->input_waits) {
        client->disconnected = true;
        return;
    }
    struct tls_start start = {.greeting = slice_make("S", 1)};
    client->stream = tls_wrap(client->node->env.tls, client->stream, &start);
    stream_attach(client->stream, client->lane->loop, on_ready, client);
}

static bool
is_router_of(const struct client *client, uint64_t member_id)
{
    struct cluster_state state;
    cluster_state(client->node->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        if (state.members[i].member.id == member_id) {
            return tls_peer_is_member(client->stream, state.members[i].member.name);
        }
    }
    return false;
}

enum status
client_tls_check(const struct client *client, const char *user, uint64_t router_id,
                 struct diag *diag)
{
    const char *sqlstate = SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION;
    if (client->node->env.tls == NULL) {
        return STATUS_OK;
    }
    if (!tls_encrypts(client->stream)) {
        return diag_fail(diag, STATUS_INVALID, sqlstate,
                         "this server accepts only connections with TLS");
    }
    if (router_id != 0 && !is_router_of(client, router_id)) {
        return diag_fail(diag, STATUS_INVALID, sqlstate,
                         "a relayed session needs the certificate of its member");
    }
    if (router_id == 0 && client->node->settings.tls_require_client_cert &&
        !tls_peer_is_user(client->stream, user)) {
        return diag_fail(diag, STATUS_INVALID, sqlstate,
                         "certificate authentication failed for user \"%s\"", user);
    }
    return STATUS_OK;
}
