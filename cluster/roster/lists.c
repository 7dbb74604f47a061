/* lists.c: how a member learns who the members are.
 *
 * Consensus goes by the list in its log alone. But a log may be far behind: it may not name
 * today's primary, or name an address that is gone, and a removed node gets no log at all. So
 * each hello carries the newest agreed list that its sender knows, and connections go by the
 * latest of all. They never go by a list that is only logged: a member that had logged the
 * removal of the next primary would turn away the one node that can overwrite that entry.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/tls.h"
#include "cluster/roster/roster_internal.h"

#include <stdlib.h>

/* ---- life cycle ---- */

struct roster *
roster_new(const struct roster_options *options)
{
    struct roster *roster = calloc(1, sizeof(*roster));
    ASSERT(roster != NULL);
    roster->options = *options;
    return roster;
}

void
roster_attach(struct roster *roster, const struct roster_parts *parts)
{
    roster->parts = *parts;
    transport_set_membership(parts->transport, buf_slice(&roster->newest_bytes));
}

void
roster_delete(struct roster *roster)
{
    if (roster != NULL) {
        buf_deinit(&roster->newest_bytes);
        free(roster);
    }
}

/* ---- the lists ---- */

const struct members *
roster_founders(const struct roster *roster)
{
    return &roster->founders;
}

const struct membership *
roster_membership(const struct roster *roster)
{
    return &roster->membership;
}

const struct membership *
roster_newest(const struct roster *roster)
{
    return &roster->newest;
}

uint64_t
roster_timeline_term(const struct roster *roster)
{
    mutex_lock(roster->options.mu);
    uint64_t term = roster->membership.members.timeline.term;
    mutex_unlock(roster->options.mu);
    return term;
}

void
roster_publish_cluster_id(struct roster *roster)
{
    roster->shown.cluster_id = membership_public_id(&roster->membership);
}

const struct members *
roster__agreed_list(const struct roster *roster)
{
    return roster->newest.index != 0 ? &roster->newest.members : &roster->founders;
}

static void
follow_agreed_list(struct roster *roster)
{
    if (roster->has_left) {
        return;
    }
    const struct members *members = roster__agreed_list(roster);
    const struct member *self = members_find_name(members, roster->options.node_name);
    roster__list_members(roster, members);
    if (roster->parts.transport != NULL) {
        roster_connect(roster);
    }
    if (self != NULL && roster->options.member_ops != NULL) {
        roster->options.member_ops->seated(roster->options.member_ops_arg, self->seat);
    }
}

static void
set_newest(struct roster *roster, const struct membership *newest)
{
    if (newest->members.timeline.term != roster->newest.members.timeline.term) {
        roster__hang_up(roster); /* only members of one timeline talk to each other */
        roster->options.ops->forked(roster->options.arg);
        if (roster->options.member_ops != NULL) {
            roster->options.member_ops->forked(roster->options.member_ops_arg);
        }
    }
    roster->newest = *newest;
    buf_clear(&roster->newest_bytes);
    membership_encode(newest, &roster->newest_bytes);
    if (roster->parts.transport != NULL) {
        transport_set_membership(roster->parts.transport, buf_slice(&roster->newest_bytes));
    }
    follow_agreed_list(roster);
    mutex_lock(roster->options.mu);
    roster->shown.members_index = newest->index;
    roster->shown.timeline = newest->members.timeline.count;
    mutex_unlock(roster->options.mu);
}

/* ---- from the configuration and the disk ---- */

enum status
roster_set_founders(struct roster *roster, const struct member *founders, unsigned count,
                    struct diag *diag)
{
    const char *name = roster->options.node_name;
    TRY(members_from_founders(founders, count, &roster->founders, diag));
    if (members_find_name(&roster->founders, name) == NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "node \"%s\" is not among the founding members", name);
    }
    return STATUS_OK;
}

enum status
roster_load(struct roster *roster, struct diag *diag)
{
    enum status status = membership_read(roster->options.env->vfs, roster->options.raft_dir,
                                         &roster->membership, diag);
    if (status == STATUS_OK || status == STATUS_NOT_FOUND) {
        set_newest(roster, &roster->membership);
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

void
roster_reload(struct roster *roster, const struct membership *membership)
{
    roster->membership = *membership;
    set_newest(roster, membership);
}

/* ---- from founding ---- */

uint64_t
roster_new_cluster_id(const struct roster *roster, const struct members *founders)
{
    uint64_t id = membership_cluster_id(founders);
    const struct tls *tls = roster->options.env->tls;
    if (tls != NULL && tls_is_for_members(tls)) { /* see membership_public_id() */
        id = (uint64_t)tls_cluster_id(tls) << 32 | (uint32_t)id | 1;
    }
    return id;
}

enum status
roster_found(struct roster *roster, const struct members *members, struct diag *diag)
{
    uint64_t id = roster_new_cluster_id(roster, members);
    roster->membership = (struct membership){.cluster_id = id, .index = 1, .members = *members};
    TRY(membership_write(roster->options.env->vfs, roster->options.raft_dir,
                         &roster->membership, diag));
    transport_set_cluster(roster->parts.transport, id);
    set_newest(roster, &roster->membership);
    return STATUS_OK;
}

/* ---- from the log ---- */

enum status
roster_members_agreed(struct roster *roster, uint64_t index, struct diag *diag)
{
    const struct membership before = roster->membership;
    struct membership agreed = {before.cluster_id, index, *core_members(roster->parts.core)};
    if (!membership_precedes(&before, &agreed.members, index)) {
        return STATUS_OK; /* an earlier run has noted it */
    }
    for (unsigned i = 0; i < roster->member_count && agreed.cluster_id == 0; i++) {
        agreed.cluster_id = roster->contacts[i].cluster_id; /* this directory has joined */
    }
    TRY(membership_write(roster->options.env->vfs, roster->options.raft_dir, &agreed, diag));
    transport_set_cluster(roster->parts.transport, agreed.cluster_id);
    mutex_lock(roster->options.mu);
    roster->membership = agreed;
    roster->shown.cluster_id = membership_public_id(&agreed);
    mutex_unlock(roster->options.mu);
    if (membership_precedes(&roster->newest, &agreed.members, index)) {
        set_newest(roster, &agreed);
    }
    roster__change_agreed(roster, &before.members, index);
    return STATUS_OK;
}

/* ---- leaving ---- */

/* The rows stay, because the node decides by them which old roots to keep until it is closed.
 */
void
roster_leave(struct roster *roster)
{
    core_step_down(roster->parts.core);
    core_halt(roster->parts.core);
    for (unsigned i = 0; i < roster->member_count; i++) {
        transport_drop(roster->parts.transport, roster->contacts[i].address.id);
        roster_note_hello(roster, roster->contacts[i].address.id, NULL);
    }
    roster->has_left = true;
    roster->options.ops->left(roster->options.arg);
}

bool
roster_has_left(const struct roster *roster)
{
    return roster->has_left;
}

void
roster_freeze(struct roster *roster)
{
    roster->is_frozen = true;
}

bool
roster_is_active(const struct roster *roster)
{
    return !roster->has_left && !roster->is_frozen;
}

/* ---- from a hello ---- */

void
roster_adopt(struct roster *roster, const struct membership *membership)
{
    mutex_lock(roster->options.mu);
    roster->membership = *membership;
    mutex_unlock(roster->options.mu);
    transport_set_cluster(roster->parts.transport, membership->cluster_id);
}

/* Returns the member that had directory `id` in the older list, if the newer list has removed
 * or replaced its node. Returns NULL otherwise. */
static const struct member *
dismissed(const struct membership *older, const struct membership *newer, uint64_t id)
{
    const struct member *then = members_find(&older->members, id);
    if (then == NULL || !membership_precedes(older, &newer->members, newer->index)) {
        return NULL;
    }
    const struct member *now = members_find_name(&newer->members, then->name);
    return now == NULL || strcmp(now->invitation.key, then->invitation.key) != 0 ? then : NULL;
}

static void
learn(struct roster *roster, const struct membership *told)
{
    if (dismissed(&roster->newest, told, roster->options.id) != NULL) {
        roster_leave(roster);
        if (roster->options.member_ops != NULL) {
            roster->options.member_ops->removed(roster->options.member_ops_arg);
        }
    } else if (told->members.timeline.term == roster->newest.members.timeline.term ||
               roster->options.ops->enter_timeline(roster->options.arg, told)) {
        set_newest(roster, told);
    }
}

/* The founding list is left to formation.h. A member believes a node outside its list only
 * while it has no primary, because a primary would send the list in the log. */
static bool
is_news(struct roster *roster, const struct peer_hello *hello, const struct membership *told)
{
    const struct membership *newest = &roster->newest;
    return roster_is_active(roster) && told->index > 1 &&
           (newest->cluster_id == 0 || newest->cluster_id == told->cluster_id) &&
           membership_precedes(newest, &told->members, told->index) &&
           (roster_contact_of_key(roster, hello->node_id) != NULL ||
            core_leader_id(roster->parts.core) == 0);
}

/* A node that was added or replaced learns its invitation from the first member that calls it
 * at its address. The machine that it replaces has the same name and may have lost its list,
 * but nobody calls that machine. */
static bool
knows_invitation(const struct membership *told, const struct member *member)
{
    const struct member *own = members_find_name(&told->members, member->name);
    return member->invitation.key[0] == '\0' ||
           (own != NULL && strcmp(own->invitation.key, member->invitation.key) == 0);
}

const char *
roster_introduce(struct roster *roster, const struct peer_hello *hello)
{
    struct membership told = {0};
    if (hello->membership.size > 0 &&
        membership_decode(hello->membership, &told, NULL) != STATUS_OK) {
        return "its list of members cannot be read";
    }
    if (is_news(roster, hello, &told)) {
        learn(roster, &told);
    }
    if (roster->has_left) {
        return "this node takes no part any more";
    }
    const struct member *former = dismissed(&told, &roster->newest, hello->raft_id);
    if (former != NULL) {
        transport_notify(roster->parts.transport, former);
        return "it was removed or replaced";
    }
    const struct member *member =
        members_find_name(roster__agreed_list(roster), hello->node_name);
    if (member != NULL && member_is_invited(member)) {
        return "it has not redeemed its join token";
    }
    if (!hello->fetches && member != NULL && !knows_invitation(&told, member)) {
        return "no member has reached it at its address yet, so it may be the machine that was "
               "replaced";
    }
    if (!hello->fetches && told.members.timeline.term != roster->newest.members.timeline.term) {
        return "it is on another timeline: a forced recovery lies between us";
    }
    return NULL;
}
