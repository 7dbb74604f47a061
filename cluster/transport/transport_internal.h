/* transport_internal.h: the insides of struct transport, for this folder.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/address.h"
#include "base/arena.h"
#include "base/list.h"
#include "base/net.h"
#include "base/rng.h"
#include "cluster/time_units.h"
#include "cluster/transport/proof.h"
#include "cluster/transport/transport.h"

#define PEERS_MAX (CLUSTER_MEMBERS_MAX + 1)
#define PEER_UNUSED 0            /* as member.id */
#define PEER_NOTIFIED UINT64_MAX /* the same: see transport_notify() */
/* Every connection is looked at so often, and closed when it was silent for more looks than
 * that: after about a second. Looks are counted, not time: a node that hung itself blames
 * nobody. */
#define LOOK_MS 250
#define STRANGERS_MAX 64U
#define SILENT_LOOKS_MAX 4U

enum peer_state { PEER_WAITING, PEER_CONNECTING, PEER_CALLING, PEER_PROVING, PEER_OPEN };

/* A connection out. */
struct peer {
    struct transport *transport;
    struct member member;
    enum peer_state state;
    struct stream *stream;
    struct loop_timer *retry;
    struct buf queue;
    size_t sent; /* bytes of the queue that are gone */
    size_t
        empty_append; /* where the last frame begins if it is an empty append; else SIZE_MAX */
    unsigned failure_count;
    bool has_failed_tls;   /* since it was last open; that is logged once */
    unsigned silent_looks; /* since it said anything */
    bool is_stale;         /* the connect under way is for whom this peer stood before */
    bool answered;         /* on this connection, with its proof */
    struct proof_talk talk;
    uint8_t answer[PROOF_BYTES]; /* what was called says first: its number, its proof */
    size_t answer_size;
};

/* A connection in. */
struct caller {
    struct list link;
    struct transport *transport;
    struct stream *stream;
    struct address machine;
    uint64_t id;              /* 0 until its hello */
    uint64_t process;         /* see transport__number() */
    unsigned copy_count;      /* hellos of another process with this id that were turned away */
    unsigned unreached_looks; /* in a row, at which nothing answered at the member's address */
    uint8_t challenge[PROOF_BYTES];
    struct buf input;
    size_t used;           /* bytes of input that are done with */
    unsigned silent_looks; /* since it said anything; without a hello: since it came */
    bool is_stranger;      /* of another machine, and has not proven to be a member */
    bool closed;
    bool busy; /* its messages are being handled: free it later */
};

struct transport {
    struct transport_options options;
    struct listener *listener;
    struct peer *peers[PEERS_MAX];
    unsigned peer_count;
    struct list callers;
    struct loop_timer *look;
    uint64_t number_count; /* of numbers for proofs */
    unsigned look_count, complaint_count;
    struct address strangers[STRANGERS_MAX]; /* whose connections ended since the last look */
    unsigned stranger_count;                 /* the newest STRANGERS_MAX of them are kept */
    int64_t look_due_ns;
    bool let_others;    /* a look that came late lets what waits be read first */
    struct arena arena; /* of the message in hand */
    struct rng rng;
    bool closed;
};

/* ---- transport.c ---- */
/* Makes a number for a proof. All numbers of one process begin with the same 8 bytes, by which
 * a member tells that a caller is the process that it has reached itself. */
void transport__number(struct transport *transport, uint8_t out[PROOF_BYTES]);

/* ---- transport_out.c ---- */
/* Does that process answer at the member's address? Never true of release 0.6.0. */
bool transport__reaches_process(const struct transport *transport, uint64_t id,
                                uint64_t process);
void transport__peer_look(struct peer *peer);
void transport__peer_drop(struct transport *transport, uint64_t id);
void transport__peer_deinit(struct peer *peer); /* its connection and its timer */

/* ---- transport_in.c ---- */
void transport__accepted(void *transport, struct stream *stream); /* net_accept_fn */
void transport__caller_look(struct caller *caller);
void transport__caller_close(struct caller *caller);
