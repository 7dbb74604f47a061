/* lane.h: event loops with their clients, each driven by one thread at a time.
 *
 * Promises: a statement runs on the lane's own thread, from the lane's loop, never below a
 *           callback: no hand-over for a short one. When it is about to block, its thread gives
 *           the lane to a spare thread; when it runs for long, the watch takes the lane from
 *           it. Either way the thread carries on alone, touches nothing that the lane owns and
 *           comes back by mailbox (client_finished).
 * Picture:
 *
 *   driver thread --drives--> lane: loop turn -> ready clients -> client_run() -> loop turn ..
 *                                                    | about to block, or runs for long
 *           +-----------lane goes to--> spare driver +--> continues alone, becomes a spare
 *
 *           While a client runs, its lane is lent: the thread must hold it again (lane_hold())
 *           before it touches anything of the lane, and may find that it is gone.
 * Owns:     its loop; its clients.
 * Thread:   functions with "lane" in their comment run on the thread that drives it.
 * Fails:    53200 when a statement would block and no thread can be had.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/lock.h"
#include "base/net.h"
#include "base/thread.h"

struct frontend;
struct client;
struct lane;
struct driver;

struct lane {
    struct frontend *frontend;
    unsigned number;
    struct loop *loop;
    struct listener *listener; /* lane 0 only */
    _Atomic(bool) closes_port; /* until the listener is closed */
    struct list clients;       /* lane thread */
    struct list ready;         /* lane thread: clients with work to do */
    unsigned ready_count;
    /* Odd while the lane is lent. Whoever makes it even has the lane: the thread that lent it,
     * or the watch. It only grows, so that a thread cannot take a later turn for its own. */
    _Atomic(uint64_t) turn;
    uint64_t watched_turn;           /* watch: as it was at the last look */
    struct loop_call shut_call;      /* tells clients to go */
    struct loop_call stop_call;      /* ends the driving */
    struct loop_call wake_call;      /* after a hold: clients look at their input again */
    struct loop_call claim_call;     /* idle clients claim their advisory locks */
    struct loop_call interrupt_call; /* a restart waits no longer for their units */
    _Atomic(bool) stopping;          /* clients are told to go, new ones refused */
    bool ending;           /* lane thread: the driving ends when no client is in work */
    _Atomic(bool) quiet;   /* stopping, and no client is in work */
    struct list lingering; /* lane thread: lingering_close.h */
    unsigned lingering_count;
    struct loop_timer *look_timer; /* client_limits.c */
    bool looks;                    /* it runs */
    unsigned dropped_out_looks;    /* in a row, that found cluster_has_dropped_out() */
};

struct drivers {
    struct mutex mu;
    struct cond ended;
    struct list idle;          /* guarded by mu */
    unsigned count, count_max; /* guarded by mu: threads alive */
    _Atomic(bool) stopping;    /* written under mu */
    struct thread watch;
    struct cond watch_wanted;
    _Atomic(bool) watch_rests; /* until a client runs */
    bool watched;              /* there is a watch */
};

/* Ends the driving of all lanes and all threads; clients are closed. */
void lanes_stop(struct frontend *frontend);

/* The calling thread is about to run a client: from now on its lane may be taken from it. */
void lane_lend(struct driver *driver);
/* Does the calling thread have its lane still? Then nobody takes it before the next
 * lane_lend().
 */
MUST_CHECK bool lane_hold(struct driver *driver);
/* The calling thread is about to sleep, with its lane lent or gone: a spare thread gets the
 * lane. STATUS_LIMIT: there is none. */
MUST_CHECK enum status lane_give_away(struct driver *driver);
/* Lane: client_run() will be called for the client from the lane's loop. */
void lane_make_ready(struct lane *lane, struct client *client);
