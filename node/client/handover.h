/* handover.h: client connections outlast the exec() of an upgrade.
 *
 * Promises: a session that is between two units goes on in the next binary, with its pid, its
 *           cancel key and all that its router knows. It misses no notification.
 * Picture:  old binary   drain --> freeze --> last checkpoint --> describe --> exec()
 *           new binary   inherit --> adopt --> resume --> start the cluster --> thaw
 *
 * The descriptions lie in a file in memory, which is inherited like the sockets. Both an older
 * and a newer release read them: fields are only added, and only at the end of a section.
 *
 * Thread:   the one that opens and closes the node, unless a function says otherwise.
 * See:      docs/adr/0106-handover.md, tls_carrier.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "node/client/frontend.h"
#include "node/client/tls_carrier.h"

struct client;

struct handover {
    struct buf bytes; /* a section for each client, in the file behind the head */
    struct buf fds;   /* of int: what the next binary is to inherit */
    struct tls_carrier carrier;
    struct buf locks; /* advisory locks that this primary offers to the next binary */
    uint64_t locks_term;
    uint32_t newest_number; /* clients_newest_number() */
    struct handover_counts described, inherited;
    uint64_t seen_index; /* of the log, by the clients that are handed over */
};

/* Takes what the former binary has left, if anything. Before the SQL port is opened. */
void handover_inherit(struct frontend *frontend);
/* Gives those connections to the lanes, which nobody drives yet. */
void handover_adopt(struct frontend *frontend);
/* On a primary: the next binary gets the advisory locks of all sessions, if it leads the next
 * term. None is granted from now on. */
void handover_add_locks(struct frontend *frontend);
/* Describes a client that client_is_handed_over(), and takes its streams. The lanes have
 * ended. */
void handover_add(struct client *client);
/* Takes `stream`, and returns the descriptor under which the next binary has it, or -1. What
 * is left in `unsent` is for that binary to send. */
int handover_add_stream(struct handover *handover, struct stream *stream, struct buf *unsent,
                        bool is_link);

/* ---- client_handover.c ---- */
/* Lane: the node restarts, and this client stays. */
bool client_is_handed_over(const struct client *client);
void client_describe(struct client *client, struct buf *out);
/* Makes a client of what client_describe() has written. Its first step is client_resume(). */
void client_adopt(struct frontend *frontend, struct slice description);
void client_resume(struct client *client); /* runner */
