/* core_timeline.c: a forced recovery, and stepping back for one. libraft has no events for
 * these, so it is given messages of a member that does not exist; its answers reach nobody.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/consensus/core_internal.h"

#define NOBODY_ID UINT64_MAX
#define TERM_DISTANCE ((uint64_t)1 << 28) /* about 500 elections */

bool
core__abstains(const struct core *core)
{
    return wal_is_short(core->options.wal, NULL) ||
           (core->options.membership != NULL &&
            !membership_precedes(core->options.membership, &core->members, UINT64_MAX));
}

bool
core__is_sole_voter(const struct core *core)
{
    const struct member *self = members_find(&core->members, core->options.id);
    return self != NULL && self->voter && members_voter_count(&core->members) == 1;
}

void
core__follow_in(struct core *core, uint64_t term)
{
    core_receive(core, NOBODY_ID,
                 &(struct peer_message){.kind = PEER_VOTE, .term = term, .disrupt = true});
}

void
core_step_down(struct core *core)
{
    if (core->role != CORE_FOLLOWER) {
        core__follow_in(core, core->term + 1);
    }
    core_member_gone(core, core->leader_id);
}

uint64_t
core_distant_term(struct core *core, uint64_t known_term)
{
    return MAX(core->term, known_term) + TERM_DISTANCE + core__term_step(core);
}

void
core_force(struct core *core, const struct members *members)
{
    const struct timeline *line = &members->timeline;
    struct buf bytes = BUF_EMPTY;
    core_encode_members(members, &bytes);
    struct peer_entry entry = {
        .term = line->term, .type = CORE_CHANGE, .bytes = buf_slice(&bytes)};
    struct peer_message append = {.kind = PEER_APPEND,
                                  .term = line->term,
                                  .prev_index = line->fork_index,
                                  .prev_term = line->fork_term,
                                  .entries = &entry,
                                  .entry_count = 1};
    core_receive(core, NOBODY_ID, &append);
    buf_deinit(&bytes);
    core_member_gone(core, NOBODY_ID);
}
