/* transport.h: connections among members.
 *
 * Promises: one connection out to each member, kept up (tried again every 50 to 100 ms), for
 *           what we send; one in from each, for what it sends. Messages on one connection
 *           arrive in order or not at all; what does not fit the bounded queue is dropped. An
 *           empty append that waits is replaced by a newer one. A connection begins with a
 *           hello; one of another cluster, of an unknown member, of an id that its name does
 *           not have, of another page size or an incompatible version, or without proof that it
 *           knows the secret is closed and logged; who is called proves it, too, before it is
 *           told anything. A connection that was silent for about a second is closed, and made
 *           anew by its caller: members talk again at once when a cut of the network ends.
 * Does not: retry messages; Raft and askers do.
 * Owns:     its streams and its listener.  Borrows: env, loop.
 * Thread:   the cluster loop.
 * See:      docs/protocol/peer.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/env.h"
#include "base/loop.h"
#include "cluster/cluster.h"
#include "cluster/transport/message.h"

struct transport;
struct stream;

struct transport_ops {
    /* `message` lives until this returns. */
    void (*received)(void *arg, uint64_t from_id, const struct peer_message *message);
    /* More bytes of a message have come, but not its end. May be NULL. */
    void (*receiving)(void *arg, uint64_t from_id);
    /* Who it is: NULL when no member has this id. */
    const struct member *(*member)(void *arg, uint64_t id);
    /* A caller of this cluster has proved itself, member or not. Returns a reason to turn it
     * away, or NULL. May be NULL. */
    const char *(*introduced)(void *arg, const struct peer_hello *hello);
    /* Nobody listens where that member did, as far as we can see. Told at each try. */
    void (*gone)(void *arg, uint64_t id);
    /* A member said hello, or its connection in broke (hello NULL). */
    void (*heard)(void *arg, uint64_t id, const struct peer_hello *hello);
    /* Another process has proved itself in that member's name, and was turned away. `address`
     * is "host:port". Told at each try. May be NULL. */
    void (*copied)(void *arg, uint64_t id, const char *address);
    /* A member has called for a checkpoint, and proved itself. Takes stream, which is on no
     * loop. */
    void (*fetcher)(void *arg, struct stream *stream);
};

struct transport_options {
    struct env *env;
    struct loop *loop;
    struct peer_hello self; /* strings borrowed */
    struct slice secret;    /* borrowed; empty: none */
    const char *listen_host;
    uint16_t port; /* 0: any free one */
    const struct transport_ops *ops;
    void *arg;
};

MUST_CHECK enum status transport_new(const struct transport_options *options,
                                     struct transport **transport_out, struct diag *diag);
uint16_t transport_port(const struct transport *transport);
/* This node belongs to a cluster now: told to those it calls, and held against callers. */
void transport_set_cluster(struct transport *transport, uint64_t cluster_id);
/* For hellos from now on. Borrowed until the next call. */
void transport_set_membership(struct transport *transport, struct slice membership);
/* Closes the connections to and from this member, and calls it no more. `heard` is not
 * called. */
void transport_drop(struct transport *transport, uint64_t id);
/* Says hello once to a node that is no member any more, so that it learns of that. */
void transport_notify(struct transport *transport, const struct member *former);
/* Keeps a connection to this member from now on. */
void transport_add(struct transport *transport, const struct member *member);
void transport_send(struct transport *transport, uint64_t to_id,
                    const struct peer_message *message);
bool transport_connected(const struct transport *transport, uint64_t id); /* out */
/* Half of the queue to that member is taken. Whoever has much to send waits, and so loses
 * nothing. */
bool transport_crowded(const struct transport *transport, uint64_t id);
/* Closes everything; the loop must be deleted before transport_delete(), for it ends connects
 * that are under way. */
void transport_close(struct transport *transport);
void transport_delete(struct transport *transport); /* takes transport; NULL is fine */
