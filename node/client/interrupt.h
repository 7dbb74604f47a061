/* interrupt.h: a restart that keeps connections can wait no longer for a client's unit.
 *
 * Promises: the unit ends, and its connection stays. A unit that has left nothing and told the
 *           client nothing runs again in the next binary (node/router/replay.h). Any other
 *           gets 57014, or 08007 behind a committed part. What the client still sends of it is
 *           skipped up to its Sync.
 *           The unit of a router's session is refused instead, also at a plain stop (hold.c).
 * Picture:  NONE --cancel--> CANCELLED --the unit waits for its client--> SYNCS --> NONE
 * Thread:   the client's runner, unless a function says otherwise.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct client;
struct diag;

enum interruption {
    INTERRUPTION_NONE,
    INTERRUPTION_CANCELLED,
    INTERRUPTION_SYNCS, /* the node has put a Sync of its own into the input */
};

/* Lane. A cancel may hit nothing, so a restart repeats this until the unit has ended. */
void interrupt_unit(struct client *client);
/* For the error of a statement. One that was interrupted in a router's session is refused, so
 * that the router runs it on the primary. So is one that has left nothing, if its session ends
 * with the term. Any other error is returned as it is. */
const struct diag *interrupt_as_refusal(const struct client *client, const struct diag *error,
                                        struct diag *room);
/* With the error of a unit that has committed a part, for interrupt_explain(). */
void interrupt_note_part(struct client *client);
/* The input has no whole message. True: now it has some, which end the unit. */
bool interrupt_completes_unit(struct client *client);
/* After a step: the error of a cancel names its reason. */
void interrupt_explain(struct client *client);
/* The next message of a client that `skips_to_sync` has come. True: it has left the input. */
bool interrupt_skips(struct client *client, char type, size_t size);
