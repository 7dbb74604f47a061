/* rival.h: what another node says about the turn, and how long it is waited for.
 *
 * Promises: a node is waited for until it has kept one stance for the timeout, and for
 *           DOUBT_NS at most if it is silent or unsure. A missed answer changes no stance.
 * Thread:   any; turns.c guards the rivals.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define DOUBT_NS ((int64_t)10 * 1000 * 1000 * 1000)

/* Sent as numbers. A higher one is the stronger claim. */
enum stance {
    STANCE_IDLE,
    STANCE_WANTS_AGAIN,
    STANCE_UNSURE, /* it has not looked at the log up to the position yet */
    STANCE_WANTS,
    STANCE_WORKS,
    STANCE_SILENT, /* connected, but no answer came; never sent */
};

struct rival {
    uint64_t id;        /* of the member */
    enum stance stance; /* in its last answer */
    int64_t since_ns;   /* it has had that stance */
    bool is_silent;     /* it has missed an answer after that one */
    int64_t silent_since_ns;
};

/* How long a node with this stance is waited for. */
int64_t stance_patience_ns(enum stance stance, int64_t timeout_ns);
void rival_note(struct rival *rival, uint64_t id, enum stance stance, int64_t now_ns);
/* True: it is waited for no longer. */
bool rival_is_overdue(const struct rival *rival, int64_t now_ns, int64_t timeout_ns);
