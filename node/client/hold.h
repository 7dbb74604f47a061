/* hold.h: keeping new transactions back while the primary changes, or the node stops.
 *
 * Promises: while held, a session does not start another statement if it is outside a
 *           transaction, or in one that the change does not harm; other transactions go on.
 *           So does, for a short grace, a young block that has only read and cannot move.
 *           Releasing makes every session look at its input again. Once the node stops, a
 *           session ends in place of its next transaction.
 * Thread:   lanes; frontend.h has the functions for other threads.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"

struct client;
struct frontend;
struct lane;

/* A restart waits for longer work without holding the other clients. */
#define LONG_WORK_NS INT64_C(1000000000)

/* What a restart that keeps connections (handover.h) does to the clients that it keeps. */
enum handover_stage {
    HANDOVER_NONE,
    HANDOVER_WAITS,  /* only one that was waited for pauses before its next transaction */
    HANDOVER_DRAINS, /* they begin no transaction */
    HANDOVER_FROZEN, /* they begin no unit */
};

enum unit_state {
    UNIT_NOT_KEPT, /* a restart ends this client wherever it is */
    UNIT_RESUMING,
    UNIT_BETWEEN,
    UNIT_UNDER_WAY,
};

struct hold {
    _Atomic(enum handover_stage) stage;
    _Atomic(bool) held;
    _Atomic(bool) is_sealed; /* the drain is over, unless a unit has just committed a part */
    _Atomic(int64_t)
        young_since_ns;       /* a block that stays goes on while held, if it is younger */
    _Atomic(bool) stops;      /* unset only when a restart goes back to waiting */
    _Atomic(bool) interrupts; /* a stop or a restart waits no longer */
    _Atomic(bool) packs;      /* and this primary has no successor, so its sessions pack */
};

enum hold_state {
    HOLD_AT_REST,
    HOLD_PAUSED, /* in a transaction that outlasts a change of the primary */
    HOLD_ACTIVE, /* any other transaction or statement is under way */
};

/* Runner, before a message is taken: false while it must wait, or if the session has ended. */
bool hold_admits(struct client *client);
/* Runner: the same for work that no message has asked for. Such work does not wait. */
bool hold_admits_own_work(struct client *client);
/* Runner, before a routine commits and goes on. It waits if a drain has passed over it.
 * False: the primary has changed meanwhile, or the wait was cancelled. */
bool hold_admits_part(struct client *client);
/* Runner, between two transactions of a script: waits while new transactions are held. */
void hold_pause_script(struct client *client);
/* Runner, before a client that `is_held` does anything: notes a cancel request for its unit. */
void hold_keep_cancel(struct client *client);
/* Runner, when a statement is about to sleep or has run for a while. A cancel that is owed
 * takes effect now. It came while the unit was held or its outcome was open, or it was passed
 * on to a former primary. The end of the unit forgives it. */
void hold_pay_cancel(struct client *client);
/* Runner, before a unit goes to the primary. True: the session there is to owe the client's
 * cancel from now on. A request on a second connection could overtake the unit. */
bool hold_hands_cancel_on(struct client *client);
/* Runner, after each step: the session may have come to rest, or to a pause. */
void hold_note_step(struct client *client);
/* Takes a message from the input that has neither an effect nor an answer between two units.
 * It would begin a unit that a drain waits for in vain. */
bool hold_drops_message(struct client *client, char type, size_t size);
/* Any thread: its temporary tables or held cursors have yet to become an image. */
bool hold_owes_image(const struct client *client);
/* Any thread: it serves a router, and has temporary tables, held cursors or advisory locks. */
bool hold_keeps_for_router(const struct client *client);
/* Any thread: a stop or a restart has given up waiting for open transactions. */
bool hold_waits_no_longer(const struct client *client);
/* A restart is about to hand this client over, so a block of its session here ends anyway. */
bool hold_ends_block(const struct client *client);
void hold_lane_init(struct lane *lane);
void restart_lane_init(struct lane *lane); /* restart_drain.c */
/* Any thread: every session looks at its input again. */
void hold_wake_clients(struct frontend *frontend);
