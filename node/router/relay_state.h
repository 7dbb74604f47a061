/* relay_state.h: the three state machines of a session's router.
 *
 * They are separate because their states combine: the link breaks at any time, and a Query may
 * go to the primary while a part that ran on this node still waits for its Sync.
 * See: README.md (the pictures, and the words "unit" and "part"), relay_state.c (the tables).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/states.h"

/* ---- the connection to the primary ---- */
enum relay_link { RELAY_DOWN, RELAY_CONNECTING, RELAY_UP, RELAY_BROKEN, RELAY_LINK_STATES };

/* Each event with the functions that raise it. */
enum relay_link_event {
    LINK_ON_CONNECT,   /* connect_to() */
    LINK_ON_CONNECTED, /* relay_connected() */
    LINK_ON_FAILURE,   /* relay_connect(), relay_connected(), read_in(), write_out() */
    LINK_ON_CLOSE,     /* relay_drop_stream(), relay_connected() */
    LINK_EVENTS,
};

/* ---- the unit under way on the primary ---- */
enum relay_there {
    THERE_NOTHING,
    THERE_QUERY,       /* a Query or FunctionCall was sent; ReadyForQuery is due */
    THERE_QUERY_COPY,  /* the Query takes the client's COPY data */
    THERE_SYNC,        /* messages were sent with their Sync; ReadyForQuery is due */
    THERE_PART,        /* a part was sent; the client's Sync is due */
    THERE_PART_COPY,   /* an Execute takes the client's COPY data */
    THERE_PART_FAILED, /* the primary answers nothing before the Sync */
    THERE_PART_LOST,   /* the router drops all before the Sync, and answers that itself */
    THERE_STATES,
};

enum relay_there_event {
    THERE_ON_QUERY,      /* exchange() */
    THERE_ON_PART,       /* exchange() */
    THERE_ON_SYNC,       /* exchange(), skip_message() */
    THERE_ON_COPY_END,   /* await_copy() */
    THERE_ON_READY,      /* take_answer(): ReadyForQuery */
    THERE_ON_COPY,       /* take_answer(): CopyInResponse */
    THERE_ON_PART_ERROR, /* count_answer(): ErrorResponse */
    THERE_ON_HANG_UP,    /* relay_hang_up() */
    THERE_ON_PART_LOSS,  /* end_unit() */
    THERE_EVENTS,
};

/* Sets of states, for relay__there_is(). */
#define THERE_ANSWERING (FROM(THERE_QUERY) | FROM(THERE_SYNC) | FROM(THERE_PART))
#define THERE_COPYING (FROM(THERE_QUERY_COPY) | FROM(THERE_PART_COPY))
#define THERE_IN_PART (FROM(THERE_PART) | FROM(THERE_PART_COPY) | FROM(THERE_PART_FAILED))
#define THERE_SKIPPING (FROM(THERE_PART_FAILED) | FROM(THERE_PART_LOST))

/* ---- the unit under way on this node ---- */
enum relay_here {
    HERE_NOTHING,
    HERE_READ,  /* its parts have only read: the rest may go to the primary */
    HERE_WROTE, /* this node had become the primary: the rest stays here */
    HERE_STATES,
};

enum relay_here_event {
    HERE_ON_READ_PART,  /* run_extended() */
    HERE_ON_WRITE_PART, /* run_extended() */
    HERE_ON_SYNC,       /* run_extended() */
    HERE_ON_LEAVE,      /* leave_part_here(), run_extended(), run_query() */
    HERE_EVENTS,
};

extern const struct state_machine relay_link_machine, relay_there_machine, relay_here_machine;
