/* state_hashes.h: the state hash of the last positions, and everyone's at one common position.
 *
 * Promises: nodes with equal data have equal hashes at an equal position of the log. A node
 *           that is too far behind the others, has not caught up since its start, or does not
 *           answer, has none.
 * Thread:   note on apply; the rest any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "base/lock.h"
#include "cluster/cluster.h"

struct services;
struct state_hashes;

struct state_hashes *state_hashes_new(struct services *services);
void state_hashes_delete(struct state_hashes *hashes);
/* Apply thread, after each entry. */
void state_hashes_note(struct state_hashes *hashes, uint64_t index, struct hash128 hash);

struct member_hash {
    char name[NODE_NAME_MAX];
    bool known;
    struct hash128 hash;
};
/* Asks all members (twice: for their positions, then for the hash at the lowest); waits up to
 * two seconds. Returns their number and the position. */
MUST_CHECK enum status state_hashes_ask(struct state_hashes *hashes, struct waiter *waiter,
                                        struct member_hash *members_out, unsigned *count_out,
                                        uint64_t *position_out, struct diag *diag);

struct position_hash {
    uint64_t newest; /* the member's newest position; 0: it has not answered */
    bool known;
    struct hash128 hash;
};
/* This node's own. */
struct position_hash state_hashes_find(struct state_hashes *hashes, uint64_t position);
/* One round: an answer for each member of `state`, in its order. */
MUST_CHECK enum status state_hashes_ask_at(struct state_hashes *hashes,
                                           const struct cluster_state *state,
                                           struct waiter *waiter, uint64_t position,
                                           struct position_hash *answers_out,
                                           struct diag *diag);
