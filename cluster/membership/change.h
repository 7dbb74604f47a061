/* change.h: which list an operator's change leads to, or why it is refused.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/changes.h"
#include "cluster/membership/members.h"

/* The cluster as its primary sees it. The arrays go by seat. */
struct change_scene {
    uint64_t primary_id;
    int64_t now_s;
    bool reached[CLUSTER_MEMBERS_MAX], caught_up[CLUSTER_MEMBERS_MAX];
};

/* Changes *members; after a refusal they are of no use. */
MUST_CHECK enum status change_plan(const struct member_change *change,
                                   const struct change_scene *scene, struct members *members,
                                   struct change_outcome *result_out, struct diag *diag);
/* Lets a token expire, and returns true, if the clock shows less than its time of issue plus
 * the seconds for which it has been known. A clock was ahead then or is behind now, and the
 * token would live too long. */
bool change_void_token(struct invitation *invitation, int64_t now_s, int64_t known_for_s);
/* Says what tells two successive lists apart. The texts are borrowed from the lists or
 * constant. */
void change_describe(const struct members *before, const struct members *after,
                     struct members_news *news);
