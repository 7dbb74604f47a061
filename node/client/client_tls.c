/* client_tls.c: a client's change to TLS.
 *
 * Bytes that follow an SSLRequest in plain text may be an attacker's. They must never count as
 * the first bytes of the encrypted session: those that were read already end the connection
 * here, and later ones fail the handshake.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "node/client/client.h"
#include "node/services/services.h"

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
    client->stream = tls_wrap(client->services->env.tls, client->stream, &start);
    stream_attach(client->stream, client->lane->loop, on_ready, client);
}
