/* carried.h: tells the history what a change of the primary has done to the open transactions
 * of this node's clients.
 *
 * A transaction is replayed at its client's next message, which may be long after the change.
 * So the event of a term is written again whenever its counts have grown.
 * Thread: the watch task.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/client/frontend.h"
#include "node/operate/history.h"

/* All zero at first. The counts are those of frontend_usage(). */
struct carried {
    uint64_t before[REPLAY_FATES], told[REPLAY_FATES]; /* before the event; with it */
    uint64_t term, position;                           /* that name the event */
    uint8_t weight;
};

void carried_watch(struct carried *carried, struct services *services,
                   struct frontend *frontend, struct history *history,
                   const struct cluster_state *state);
