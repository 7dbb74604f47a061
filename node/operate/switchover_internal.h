/* switchover_internal.h: what the files of the switchover and preference.c share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/operate/switchover.h"
#include "node/services/services.h"

#include <limits.h>
#include <stdatomic.h>

/* The failed attempts that share the newest event of the kind HISTORY_KIND_ATTEMPTS. */
struct failed_attempts {
    uint64_t term; /* in which further ones may join them; 0: none may */
    char to[NODE_NAME_MAX];
    int64_t first_us, pause_ms;
    uint64_t count;
    bool has_cut_off;
};

struct switchover {
    struct services *services;
    struct frontend *frontend;
    struct history *history;
    struct checkpointer *checkpointer;
    atomic_bool is_running;
    struct failed_attempts failed; /* of the thread that has set is_running */
    int64_t away_ns; /* the watch task's: when it last tried to leave a failing disk */
    atomic_uint ranks[CLUSTER_MEMBERS_MAX]; /* by seat; 0: none. See preference.h. */
};

/* The lower, the more the member is wanted as the primary. */
static inline unsigned
switchover__rank(const struct switchover *switchover, const struct member_state *member)
{
    unsigned rank = atomic_load(&switchover->ranks[member->member.seat]);
    return rank != 0 ? rank : UINT_MAX;
}

/* Is it another voter within reach, without trouble, that could take over at once? */
bool switchover__is_ready_successor(struct switchover *switchover,
                                    const struct cluster_state *state,
                                    const struct member_state *member);

/* Waits up to `wait_ms` until the member has built all indexes that are committed now. False:
 * it is still building one. */
bool switchover__await_indexes(struct switchover *switchover, uint64_t member_id,
                               int64_t wait_ms);

/* switchover_run() for somebody who waits for the answer and may use the new primary at once.
 * It then waits up to 5 s until the target serves as the primary. It fails only as
 * switchover_run() does: the roles have changed even if that wait runs out. */
MUST_CHECK enum status switchover__run_until_served(struct switchover *switchover,
                                                    const struct switchover_request *asked,
                                                    char report_out[DIAG_TEXT_MAX],
                                                    struct diag *diag);
