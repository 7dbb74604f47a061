/* lists.c: how a member learns who the members are.
 *
 * Consensus goes by the list in its log alone. But a log may be far behind: it may not name
 * today's primary, or name an address that is gone, and a removed node gets no log at all. So
 * each hello carries the newest agreed list that its sender knows, and connections go by the
 * latest of all. They never go by a list that is only logged: a member that had logged the
 * removal of the next primary would turn away the one node that can overwrite that entry.
 * Thread: the cluster loop, and whoever opens and starts before it turns.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

const struct members *
cluster__agreed_list(const struct cluster *cluster)
{
    return cluster->newest.index != 0 ? &cluster->newest.members : &cluster->founders;
}

static void
follow_agreed_list(struct cluster *cluster)
{
    if (cluster->has_left) {
        return;
    }
    const struct members *members = cluster__agreed_list(cluster);
    const struct member *self = members_find_name(members, cluster->options.node_name);
    cluster__list_members(cluster, members);
    if (cluster->transport != NULL) {
        cluster__call_members(cluster);
    }
    if (self != NULL && cluster->options.members != NULL) {
        cluster->options.members->seated(cluster->options.members_arg, self->seat);
    }
}

void
cluster__set_newest(struct cluster *cluster, const struct membership *newest)
{
    if (newest->members.timeline.term != cluster->newest.members.timeline.term) {
        cluster__hang_up(cluster); /* only members of one timeline talk to each other */
        cluster->told_agreed_index = 0;
        cluster->left_behind = false;
        if (cluster->options.members != NULL) {
            cluster->options.members->forked(cluster->options.members_arg);
        }
    }
    cluster->newest = *newest;
    buf_clear(&cluster->newest_bytes);
    membership_encode(newest, &cluster->newest_bytes);
    if (cluster->transport != NULL) {
        transport_set_membership(cluster->transport, buf_slice(&cluster->newest_bytes));
    }
    follow_agreed_list(cluster);
    mutex_lock(&cluster->mu);
    cluster->shown.members_index = newest->index;
    cluster->shown.timeline = newest->members.timeline.count;
    mutex_unlock(&cluster->mu);
}

/* ---- from the log ---- */

void
cluster__members_in_force(void *arg)
{
    struct cluster *cluster = arg;
    if (members_voter_count(core_members(cluster->core)) != 1) {
        atomic_store(&cluster->sole_leader, false);
    }
}

enum status
cluster__members_agreed(void *arg, uint64_t index, struct diag *diag)
{
    struct cluster *cluster = arg;
    const struct membership before = cluster->membership;
    struct membership agreed = {before.cluster_id, index, *core_members(cluster->core)};
    if (!membership_precedes(&before, &agreed.members, index)) {
        return STATUS_OK; /* known from an earlier life */
    }
    for (unsigned i = 0; i < cluster->member_count && agreed.cluster_id == 0; i++) {
        agreed.cluster_id = cluster->contacts[i].cluster_id; /* this directory has joined */
    }
    TRY(membership_write(cluster->env->vfs, cluster->raft_dir, &agreed, diag));
    transport_set_cluster(cluster->transport, agreed.cluster_id);
    mutex_lock(&cluster->mu);
    cluster->membership = agreed;
    cluster->shown.cluster_id = membership_public_id(&agreed);
    mutex_unlock(&cluster->mu);
    if (membership_precedes(&cluster->newest, &agreed.members, index)) {
        cluster__set_newest(cluster, &agreed);
    }
    cluster__change_agreed(cluster, &before.members, index);
    return STATUS_OK;
}

/* ---- from a hello ---- */

/* The rows stay: until the node is closed, they tell it which old roots to keep. */
void
cluster__leave(struct cluster *cluster)
{
    core_step_down(cluster->core);
    core_halt(cluster->core);
    for (unsigned i = 0; i < cluster->member_count; i++) {
        transport_drop(cluster->transport, cluster->contacts[i].address.id);
        cluster__heard(cluster, cluster->contacts[i].address.id, NULL);
    }
    cluster->has_left = true;
    cluster__end_transfer(cluster, STATUS_CANCELLED, "this node has left the cluster");
}

/* The member that directory `id` was in an older list, if the newer one has removed or replaced
 * its node; else NULL. */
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
learn(struct cluster *cluster, const struct membership *told)
{
    if (dismissed(&cluster->newest, told, cluster->identity.id) != NULL) {
        cluster__leave(cluster);
        if (cluster->options.members != NULL) {
            cluster->options.members->removed(cluster->options.members_arg);
        }
    } else if (told->members.timeline.term == cluster->newest.members.timeline.term ||
               cluster__enter_timeline(cluster, told)) {
        cluster__set_newest(cluster, told);
    }
}

/* The founding list is for formation.h to accept. A stranger is believed only by a member that
 * has no primary, for else the log would tell. */
static bool
is_news(struct cluster *cluster, const struct peer_hello *hello, const struct membership *told)
{
    const struct membership *newest = &cluster->newest;
    return !cluster->has_left && !cluster->arrived && told->index > 1 &&
           (newest->cluster_id == 0 || newest->cluster_id == told->cluster_id) &&
           membership_precedes(newest, &told->members, told->index) &&
           (cluster__address(cluster, hello->node_id) != NULL ||
            core_leader_id(cluster->core) == 0);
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
cluster__introduced(void *arg, const struct peer_hello *hello)
{
    struct cluster *cluster = arg;
    struct membership told = {0};
    if (hello->membership.size > 0 &&
        membership_decode(hello->membership, &told, NULL) != STATUS_OK) {
        return "its list of members cannot be read";
    }
    if (is_news(cluster, hello, &told)) {
        learn(cluster, &told);
    }
    if (cluster->has_left) {
        return "this node takes no part any more";
    }
    const struct member *former = dismissed(&told, &cluster->newest, hello->raft_id);
    if (former != NULL) {
        transport_notify(cluster->transport, former);
        return "it was removed or replaced";
    }
    const struct member *member =
        members_find_name(cluster__agreed_list(cluster), hello->node_name);
    if (member != NULL && member_is_invited(member)) {
        return "it has not redeemed its join token";
    }
    if (!hello->fetches && member != NULL && !knows_invitation(&told, member)) {
        return "no member has reached it at its address yet, so it may be the machine that was "
               "replaced";
    }
    if (!hello->fetches &&
        told.members.timeline.term != cluster->newest.members.timeline.term) {
        return "it is on another timeline: a forced recovery lies between us";
    }
    return NULL;
}
