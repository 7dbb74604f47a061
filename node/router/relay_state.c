/* relay_state.c: the legal transitions of a session's router. README.md has the pictures.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/router/relay_internal.h"

static const struct state_transition of_link[] = {
    {LINK_ON_CONNECT, FROM(RELAY_DOWN), RELAY_CONNECTING},
    {LINK_ON_CONNECTED, FROM(RELAY_CONNECTING), RELAY_UP},
    {LINK_ON_FAILURE, ~FROM(RELAY_DOWN), RELAY_BROKEN},
    {LINK_ON_CLOSE, ~FROM(RELAY_DOWN), RELAY_DOWN},
};

static const struct state_transition of_there[] = {
    /* What the client sends. */
    {THERE_ON_QUERY, FROM(THERE_NOTHING) | FROM(THERE_PART), THERE_QUERY},
    {THERE_ON_PART, FROM(THERE_NOTHING) | FROM(THERE_PART), THERE_PART},
    {THERE_ON_SYNC, FROM(THERE_NOTHING) | FROM(THERE_PART) | FROM(THERE_PART_FAILED),
     THERE_SYNC},
    {THERE_ON_SYNC, FROM(THERE_PART_LOST), THERE_NOTHING},
    {THERE_ON_COPY_END, FROM(THERE_QUERY_COPY), THERE_QUERY},
    {THERE_ON_COPY_END, FROM(THERE_PART_COPY), THERE_PART},

    /* What the primary answers. Answers are read only in THERE_ANSWERING, and each of these
     * ends the reading, so no order of answers is illegal. A COPY ignores a Sync that was
     * sent before its data: the client sends another. */
    {THERE_ON_READY, THERE_ANSWERING, THERE_NOTHING},
    {THERE_ON_COPY, FROM(THERE_QUERY), THERE_QUERY_COPY},
    {THERE_ON_COPY, FROM(THERE_SYNC) | FROM(THERE_PART), THERE_PART_COPY},
    {THERE_ON_PART_ERROR, FROM(THERE_PART), THERE_PART_FAILED},

    /* The primary is lost. */
    {THERE_ON_HANG_UP, ~FROM(THERE_PART_LOST), THERE_NOTHING},
    {THERE_ON_PART_LOSS, FROM(THERE_NOTHING), THERE_PART_LOST},
};

static const struct state_transition of_here[] = {
    {HERE_ON_SYNC, FROM(HERE_NOTHING) | FROM(HERE_READ) | FROM(HERE_WROTE), HERE_NOTHING},
    {HERE_ON_READ_PART, FROM(HERE_NOTHING) | FROM(HERE_READ), HERE_READ},
    {HERE_ON_READ_PART, FROM(HERE_WROTE), HERE_WROTE},
    {HERE_ON_WRITE_PART, FROM(HERE_NOTHING) | FROM(HERE_WROTE), HERE_WROTE},
    {HERE_ON_LEAVE, FROM(HERE_READ), HERE_NOTHING},
};

const struct state_machine relay_link_machine = {"router link", of_link, ARRAY_SIZE(of_link)};
const struct state_machine relay_there_machine = {"unit there", of_there, ARRAY_SIZE(of_there)};
const struct state_machine relay_here_machine = {"unit here", of_here, ARRAY_SIZE(of_here)};

void
relay__move_link(struct relay *relay, enum relay_link_event event)
{
    relay->link_state = states_next(&relay_link_machine, relay->link_state, event);
}

void
relay__move_there(struct relay *relay, enum relay_there_event event)
{
    relay->there = states_next(&relay_there_machine, relay->there, event);
    ASSERT(relay->batch.size == 0); /* nothing overtakes the messages that were collected */
}

void
relay__move_here(struct relay *relay, enum relay_here_event event)
{
    relay->here = states_next(&relay_here_machine, relay->here, event);
    ASSERT(relay->there == THERE_NOTHING); /* a unit is open on one node at most */
}

bool
relay__there_is(const struct relay *relay, uint32_t states)
{
    return relay != NULL && (FROM(relay->there) & states) != 0;
}
