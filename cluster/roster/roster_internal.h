/* roster_internal.h: the insides of struct roster, for this folder only.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/log.h"
#include "cluster/roster/roster.h"
#include "cluster/time_units.h"

#define UNHEARD_NS ((int64_t)2000 * NS_PER_MS) /* a member is not reached after this silence */

struct roster {
    struct roster_options options;
    struct roster_parts parts; /* all NULL until roster_attach() */

    /* Cluster loop. */
    struct members founders;
    struct membership newest;
    struct buf newest_bytes; /* `newest` as hellos carry it; the transport borrows it */
    struct contact contacts[CLUSTER_MEMBERS_MAX]; /* in the order of `members` */
    struct change_job *job; /* an operator's change that is not agreed yet; or NULL */
    bool has_left, is_frozen;
    struct {
        uint64_t key;
        int64_t heard_ns;
    } hung_up[CLUSTER_MEMBERS_MAX]; /* of the rows that roster__hang_up() has last removed */
    unsigned review_count;          /* of roster_review_links() */

    /* Guarded by options.mu, and written by the cluster loop. */
    struct membership membership;
    struct member_state members[CLUSTER_MEMBERS_MAX];
    unsigned member_count;
    struct {
        uint32_t cluster_id;
        uint64_t members_index, timeline;
    } shown;
};

/* ---- members.c ---- */
/* Adds, updates and removes rows until they match `members`. */
void roster__list_members(struct roster *roster, const struct members *members);
/* Removes the rows of all other members, and closes their connections. */
void roster__hang_up(struct roster *roster);

/* ---- links.c ---- */
/* Notes what a ping or pong tells of links and copies. mu held. */
void roster__note_links(struct roster *roster, unsigned row,
                        const struct peer_message *message);

/* ---- lists.c ---- */
/* Returns the newest agreed list, or the founders if none is known yet. */
const struct members *roster__agreed_list(const struct roster *roster);

/* ---- changes.c ---- */
/* The list in entry `index` is agreed, and replaces `before`. */
void roster__change_agreed(struct roster *roster, const struct members *before, uint64_t index);
