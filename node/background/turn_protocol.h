/* turn_protocol.h: the rules by which nodes take turns at heavy maintenance, without I/O.
 *
 * A node that wants the turn asks the others for their intents. If none is in its way, it takes
 * the intent WORKS, and asks once more before it begins. Of two nodes that do so at once, at
 * least one sees the other. A node that has just had a turn lets the waiting ones go first.
 *
 * Promises: a node is waited for until it has kept one intent for the timeout, and for
 *           DOUBT_NS at most if it is silent or unsure. A missed answer changes no intent.
 * Does not: read a clock, take a lock or send a message; turns.c does.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

#define DOUBT_NS ((int64_t)10 * 1000 * 1000 * 1000)

/* Sent as numbers. A higher one is the stronger claim. */
enum intent {
    INTENT_IDLE,
    INTENT_WANTS_AGAIN,
    INTENT_UNSURE, /* it has not looked at the log up to the position yet */
    INTENT_WANTS,
    INTENT_WORKS,
    INTENT_SILENT, /* connected, but no answer came; never sent */
};

struct peer_state {
    uint64_t id;        /* of the member */
    enum intent intent; /* in its last answer */
    int64_t since_ns;   /* it has had that intent */
    bool is_silent;     /* it has missed an answer after that one */
    int64_t silent_since_ns;
};

/* Of one node; all zeros at first. The turn is the node's: while one of its jobs holds it, the
 * others begin at once, because one may need a table that another one has. */
struct turn_protocol {
    struct peer_state peers[CLUSTER_MEMBERS_MAX]; /* in the order of the list of members */
    int64_t asked_ns;                             /* when the last round was judged */
    unsigned holder_count;                        /* jobs that have the turn */
    int64_t ended_ns; /* when this node's last turn ended; 0: it has had none */
};

/* The answers to one question. */
struct turn_round {
    enum intent own;
    int64_t now_ns, timeout_ns;
    unsigned count;
    struct turn_answer {
        uint64_t id;
        enum intent intent;
        bool is_asked;
        bool comes_first; /* it does if both nodes have the same claim */
    } answers[CLUSTER_MEMBERS_MAX];
};

/* Notes the answers. Returns the number of an answer whose node is in the way, if possible of
 * one that works; -1: the way is free. */
int turn_protocol_judge(struct turn_protocol *protocol, const struct turn_round *round);
/* The intent of this node while it waits for the turn. */
enum intent turn_protocol_wish(const struct turn_protocol *protocol, int64_t now_ns);
/* True: the node has the turn already, and one more job shares it now. */
bool turn_protocol_join(struct turn_protocol *protocol);
/* A job has found the way free twice, and holds the turn now. */
void turn_protocol_hold(struct turn_protocol *protocol);
void turn_protocol_release(struct turn_protocol *protocol, int64_t now_ns);
/* How long a node with this intent is waited for. */
int64_t intent_timeout_ns(enum intent intent, int64_t timeout_ns);
