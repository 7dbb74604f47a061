/* client_state.h: a connection's place in the protocol, as a state machine.
 *
 * See: README.md (the picture), client_state.c (the legal transitions).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/states.h"

enum client_state {
    CLIENT_STARTUP,       /* there is no session yet */
    CLIENT_IDLE,          /* the next message is run */
    CLIENT_SKIPPING,      /* an extended message failed: all before Sync is skipped */
    CLIENT_SCRIPT,        /* the next statement of a Query is run */
    CLIENT_SCRIPT_COPY,   /* a statement of a Query takes COPY data */
    CLIENT_SCRIPT_READ,   /* .. waits for the voters, and then runs again */
    CLIENT_SCRIPT_COMMIT, /* .. waits for the outcome of its commit */
    CLIENT_PORTAL_COPY, /* the same three of an Execute; a Bind may wait for the voters, too */
    CLIENT_PORTAL_READ,
    CLIENT_PORTAL_COMMIT,
    CLIENT_SYNC_COMMIT, /* Sync waits for the commit of the implicit transaction */
    CLIENT_LEFT,        /* the client sent Terminate or CancelRequest */
    CLIENT_DISMISSED,   /* the node sent FATAL, which the client must still get to read */
    CLIENT_STATES,
};

/* Each event with the functions that raise it. */
enum client_event {
    CLIENT_ON_SESSION,     /* open_session() */
    CLIENT_ON_QUERY,       /* simple_query() */
    CLIENT_ON_QUERY_END,   /* close_script() */
    CLIENT_ON_ERROR,       /* client_fail_extended(), statement_failed() */
    CLIENT_ON_SYNC,        /* sync() */
    CLIENT_ON_SYNC_COMMIT, /* sync() */
    CLIENT_ON_COPY,        /* client_statement_ended() */
    CLIENT_ON_COPY_END,    /* copy_message(), client_fail_copy() */
    CLIENT_ON_READ,        /* ask_read() */
    CLIENT_ON_COMMIT,      /* client_statement_ended() */
    CLIENT_ON_ANSWER,      /* take_answer() */
    CLIENT_ON_LEAVE,       /* client_step_message(), startup_packet() */
    CLIENT_ON_FATAL,       /* client_fail() */
    CLIENT_EVENTS,
};

/* Sets of states, for client_is(). */
#define CLIENT_BETWEEN_MESSAGES (FROM(CLIENT_IDLE) | FROM(CLIENT_SKIPPING))
#define CLIENT_COPYING (FROM(CLIENT_SCRIPT_COPY) | FROM(CLIENT_PORTAL_COPY))
#define CLIENT_READING (FROM(CLIENT_SCRIPT_READ) | FROM(CLIENT_PORTAL_READ))
#define CLIENT_COMMITTING                                                                      \
    (FROM(CLIENT_SCRIPT_COMMIT) | FROM(CLIENT_PORTAL_COMMIT) | FROM(CLIENT_SYNC_COMMIT))
#define CLIENT_WAITING (CLIENT_READING | CLIENT_COMMITTING)
#define CLIENT_IN_SCRIPT                                                                       \
    (FROM(CLIENT_SCRIPT) | FROM(CLIENT_SCRIPT_COPY) | FROM(CLIENT_SCRIPT_READ) |               \
     FROM(CLIENT_SCRIPT_COMMIT))
#define CLIENT_CLOSING (FROM(CLIENT_LEFT) | FROM(CLIENT_DISMISSED))

extern const struct state_machine client_machine;
