/* client_state.c: the legal transitions of a connection. README.md has the picture.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/client.h"

static const struct state_transition transitions[] = {
    /* The simple protocol. */
    {CLIENT_ON_QUERY, FROM(CLIENT_IDLE), CLIENT_SCRIPT},
    {CLIENT_ON_QUERY_END, FROM(CLIENT_SCRIPT) | FROM(CLIENT_SCRIPT_COPY), CLIENT_IDLE},
    {CLIENT_ON_READ, FROM(CLIENT_SCRIPT), CLIENT_SCRIPT_READ},
    {CLIENT_ON_COMMIT, FROM(CLIENT_SCRIPT), CLIENT_SCRIPT_COMMIT},
    {CLIENT_ON_ANSWER, CLIENT_WAITING &CLIENT_IN_SCRIPT, CLIENT_SCRIPT},
    {CLIENT_ON_COPY, FROM(CLIENT_SCRIPT) | FROM(CLIENT_SCRIPT_COPY), CLIENT_SCRIPT_COPY},
    {CLIENT_ON_COPY_END, FROM(CLIENT_SCRIPT_COPY), CLIENT_SCRIPT},

    /* The extended protocol. */
    {CLIENT_ON_SYNC, CLIENT_BETWEEN_MESSAGES, CLIENT_IDLE},
    {CLIENT_ON_SYNC_COMMIT, FROM(CLIENT_IDLE), CLIENT_SYNC_COMMIT},
    {CLIENT_ON_READ, FROM(CLIENT_IDLE), CLIENT_PORTAL_READ},
    {CLIENT_ON_COMMIT, FROM(CLIENT_IDLE), CLIENT_PORTAL_COMMIT},
    {CLIENT_ON_ANSWER, CLIENT_WAITING & ~CLIENT_IN_SCRIPT, CLIENT_IDLE},
    {CLIENT_ON_COPY, FROM(CLIENT_IDLE) | FROM(CLIENT_PORTAL_COPY), CLIENT_PORTAL_COPY},
    {CLIENT_ON_COPY_END, FROM(CLIENT_PORTAL_COPY), CLIENT_IDLE},
    {CLIENT_ON_ERROR, CLIENT_BETWEEN_MESSAGES | FROM(CLIENT_PORTAL_COPY), CLIENT_SKIPPING},

    /* Beginning and end. A waiting client cannot end: another thread is going to call it. */
    {CLIENT_ON_SESSION, FROM(CLIENT_STARTUP), CLIENT_IDLE},
    {CLIENT_ON_LEAVE, FROM(CLIENT_STARTUP) | CLIENT_BETWEEN_MESSAGES | CLIENT_COPYING,
     CLIENT_LEFT},
    {CLIENT_ON_FATAL, ~CLIENT_WAITING, CLIENT_DISMISSED},

    /* Any error may turn out to be FATAL (57P01). Its statement is still wound up. */
    {CLIENT_ON_ERROR, FROM(CLIENT_DISMISSED), CLIENT_DISMISSED},
    {CLIENT_ON_QUERY_END, FROM(CLIENT_DISMISSED), CLIENT_DISMISSED},
};

const struct state_machine client_machine = {"client", transitions, ARRAY_SIZE(transitions)};

void
client_move(struct client *client, enum client_event event)
{
    client->state = states_next(&client_machine, client->state, event);
    if (!client_is(client, CLIENT_CLOSING)) {
        ASSERT(client->session != NULL);
        ASSERT((client->script != NULL) == client_is(client, CLIENT_IN_SCRIPT));
    }
}
