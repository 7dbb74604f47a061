/* founding.c: how a new data directory founds a cluster, or joins the one that exists.
 *
 *   new directory --founding--> voter                               (membership/formation.h)
 *                 --joining--> a checkpoint comes, if there is much log  (resync/resync.h)
 *                          --> the primary admits it                     (roster/changes.c)
 *
 * Thread: the cluster loop, or the thread that opens and starts the cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <stdio.h>

#define EXPLAIN_TICKS 256U /* a new directory logs so often what it waits for */

/* The list is durable before this call. After a crash in between, the next start repeats the
 * call. */
enum status
cluster__complete_founding(struct cluster *cluster, struct diag *diag)
{
    struct vfs *vfs = cluster->env->vfs;
    struct hard_state state = {0};
    enum status status = hard_state_read(vfs, cluster->raft_dir, &state, diag);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        return status;
    }
    state.term = MAX(state.term, 1u);
    TRY(hard_state_write(vfs, cluster->raft_dir, &state, diag));
    struct buf bytes = BUF_EMPTY;
    core_encode_members(&roster_membership(cluster->roster)->members, &bytes);
    wal_append(cluster->wal, wal_item_take(CORE_CHANGE, 1, &bytes));
    return wal_write_now(cluster->wal, diag);
}

static enum status
found(struct cluster *cluster, const struct members *members, struct diag *diag)
{
    TRY(roster_found(cluster->roster, members, diag));
    log_info(cluster->env->log, "cluster", "the cluster is founded members=%u", members->count);
    return cluster__complete_founding(cluster, diag);
}

/* From here on consensus runs. */
static enum status
begin(struct cluster *cluster, struct diag *diag)
{
    TRY(log_recovery_found_restored(cluster->recovery, diag));
    cluster->begun = true;
    TRY(wal_start(cluster->wal, diag));
    TRY(core_start(cluster->core, diag));
    log_recovery_call_witnesses(cluster->recovery);
    return STATUS_OK;
}

enum status
cluster__begin_or_form(struct cluster *cluster, struct diag *diag)
{
    struct members members;
    formation_init(&cluster->formation, roster_founders(cluster->roster),
                   cluster->options.node_name, cluster->identity.id);
    if (log_recovery_is_restored(cluster->recovery) &&
        !log_recovery_restored_may_begin(cluster->recovery, &cluster->formation,
                                         cluster->tick_count)) {
        return STATUS_OK;
    }
    if (wal_last_index(cluster->wal) > 0 || cluster->options.applied_index > 0) {
        return begin(cluster, diag);
    }
    if (!formation_decide(&cluster->formation, &members)) {
        return STATUS_OK; /* others have a say */
    }
    TRY(found(cluster, &members, diag));
    return begin(cluster, diag);
}

/* The loop has no caller to return an error to, so a failure here ends this run. */
static void
begin_now(struct cluster *cluster, const struct members *founding)
{
    struct diag diag = {0};
    enum status status = founding == NULL ? STATUS_OK : found(cluster, founding, &diag);
    if (status == STATUS_OK) {
        status = begin(cluster, &diag);
    }
    if (status != STATUS_OK) {
        cluster__on_damage(cluster, &diag);
    }
}

static void
explain_waiting(const struct cluster *cluster)
{
    char missing[CLUSTER_MEMBERS_MAX * (NODE_NAME_MAX + 1)] = "";
    size_t used = 0;
    for (unsigned i = 0; i < roster_count(cluster->roster); i++) {
        if (!roster_member(cluster->roster, i)->self &&
            !roster_contact(cluster->roster, i)->linked) {
            used += (size_t)snprintf(missing + used, sizeof(missing) - used, " %s",
                                     roster_member(cluster->roster, i)->member.name);
        }
    }
    if (used > 0) {
        log_warning(cluster->env->log, "cluster",
                    "the data directory is new: a cluster is founded when all its founding "
                    "members are there, and joined when it has a primary; not reached:%s",
                    missing);
    } else {
        log_warning(
            cluster->env->log, "cluster",
            "the data directory is new, and its cluster has no primary: the directories "
            "of too few members are left for a majority");
    }
}

/* The primary sends no log to a directory while that directory sends promises. */
void
cluster__form(struct cluster *cluster)
{
    if (log_recovery_is_restored(cluster->recovery)) {
        if (log_recovery_restored_may_begin(cluster->recovery, &cluster->formation,
                                            cluster->tick_count)) {
            begin_now(cluster, NULL);
        }
        return;
    }
    struct members members;
    struct peer_message promise = {.kind = PEER_PROMISE,
                                   .number = formation_promise(&cluster->formation),
                                   .needs_index = resync_incoming_index(cluster->resync)};
    if (roster_newest(cluster->roster)->index == 0 &&
        formation_decide(&cluster->formation, &members)) {
        begin_now(cluster, &members);
        return;
    }
    roster_broadcast(cluster->roster, &promise);
    if (cluster->tick_count % EXPLAIN_TICKS == EXPLAIN_TICKS - 1 &&
        !resync_is_joining(cluster->resync)) {
        explain_waiting(cluster);
    }
}

void
cluster__handle_promise(struct cluster *cluster, uint64_t key,
                        const struct peer_message *message)
{
    const char *name = roster_contact_of_key(cluster->roster, key)->address.name;
    if (!cluster->begun) {
        formation_promised(&cluster->formation, name, message->number);
        return;
    }
    roster_note_waiting(cluster->roster, key, message);
    struct buf founding = BUF_EMPTY;
    if (roster_membership(cluster->roster)->index == 1) {
        members_encode(&roster_membership(cluster->roster)->members, &founding);
    }
    struct peer_message answer =
        cluster__my_state(cluster, PEER_FOUNDING, core_leader_id(cluster->core));
    answer.granted = answer.number != 0;
    answer.payload = buf_slice(&founding);
    transport_send(cluster->transport, key, &answer);
    buf_deinit(&founding);
}

void
cluster__join(struct cluster *cluster)
{
    log_info(cluster->env->log, "cluster",
             "the data directory is new: this node joins its cluster as a learner");
    begin_now(cluster, NULL);
}

void
cluster__handle_founding(struct cluster *cluster, uint64_t from_id,
                         const struct peer_message *message)
{
    struct members founding;
    if (cluster->begun || members_decode(message->payload, &founding, NULL) != STATUS_OK) {
        return;
    }
    cluster__note_state(cluster, from_id, message);
    resync_note_answer(cluster->resync, message);
    if (resync_is_joining(cluster->resync)) {
        return;
    }
    formation_answered(&cluster->formation, &founding, message->granted);
    if (cluster->formation.state == FORMATION_FOUNDED) {
        begin_now(cluster, &founding);
    } else if (cluster->formation.state == FORMATION_JOINING &&
               !resync_plan_join(cluster->resync, message)) {
        cluster__join(cluster);
    }
}
