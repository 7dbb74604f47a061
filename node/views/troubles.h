/* troubles.h: the troubles of all members, as this node sees them: those that the members tell,
 * and those that this node observes. `status`, health, metrics and the console all read these.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "cluster/cluster.h"

struct services;

/* Returns enum member_trouble, joined. */
unsigned member_troubles(struct services *services, const struct cluster_state *cluster,
                         unsigned member_no);
/* Returns the next step for the first of `troubles`, which the member has, as a clause. */
const char *member_advice(struct services *services, const struct cluster_state *cluster,
                          unsigned member_no, unsigned troubles, struct arena *arena);

/* Visits each trouble of each member: `for (struct trouble_walk w = {0}; troubles_next(..);)`.
 */
struct trouble_walk {
    const struct member_state *member;
    unsigned member_no, trouble;
    unsigned left; /* the member's troubles that are still to come */
};
bool troubles_next(struct services *services, const struct cluster_state *cluster,
                   struct trouble_walk *walk);
