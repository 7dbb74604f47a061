/* restore.c: a restored data directory founds a cluster (membership/restore_mark.h).
 *
 * The restored directory becomes the only voter of a list in which the other founders are
 * vacant. Its log is one barrier at the position of its pages. So the others join as any new
 * directory does, by a checkpoint, and get their votes when they have caught up.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"
#include "cluster/membership/restore_mark.h"

#define EXPLAIN_TICKS 64U
/* Beyond the terms that the former cluster reached after the backup, so that its transactions
 * count as aborted here. About 500 elections. */
#define TERM_DISTANCE ((uint64_t)1 << 28)

enum status
cluster__prepare_restored(struct cluster *cluster, struct diag *diag)
{
    const struct cluster_options *options = &cluster->options;
    cluster->is_restored =
        restore_mark_read(cluster->env, options->data_dir) == RESTORE_COMPLETE;
    if (!cluster->is_restored) {
        return STATUS_OK;
    }
    struct membership membership = {.index = options->applied_index,
                                    .members = *roster_founders(cluster->roster)};
    for (unsigned i = 0; i < membership.members.count; i++) {
        member_vacate(&membership.members.list[i]);
    }
    struct member *self = members_edit(&membership.members, options->node_name);
    self->id = cluster->identity.id;
    self->voter = true;
    membership.cluster_id = roster_new_cluster_id(cluster->roster, &membership.members);
    TRY(membership_write(cluster->env->vfs, cluster->raft_dir, &membership, diag));
    struct hard_state state = {.term = options->applied_term + TERM_DISTANCE};
    return hard_state_write(cluster->env->vfs, cluster->raft_dir, &state, diag);
}

enum status
cluster__begin_restored_log(struct cluster *cluster, struct diag *diag)
{
    const struct cluster_options *options = &cluster->options;
    if (!cluster->is_restored || wal_last_index(cluster->wal) >= options->applied_index) {
        return STATUS_OK;
    }
    wal_append(cluster->wal,
               wal_item_copy(CORE_BARRIER, options->applied_term, slice_from_text("restored")));
    return wal_write_now(cluster->wal, diag);
}

/* Only a new directory sends promises. */
static const struct member *
founder_that_is_not_new(const struct formation *formation)
{
    for (unsigned i = 0; i < formation->founders.count; i++) {
        if (i != formation->self && formation->promises[i] == 0) {
            return &formation->founders.list[i];
        }
    }
    return NULL;
}

bool
cluster__restored_may_begin(struct cluster *cluster)
{
    const struct member *awaited = founder_that_is_not_new(&cluster->formation);
    if (awaited != NULL && cluster->tick_count % EXPLAIN_TICKS == EXPLAIN_TICKS - 1) {
        log_warning(cluster->env->log, "cluster",
                    "the data directory was restored, and founds a new cluster when all other "
                    "members run with empty data directories; waiting for member=%s",
                    awaited->name);
    }
    return awaited == NULL;
}

enum status
cluster__found_restored(struct cluster *cluster, struct diag *diag)
{
    if (!cluster->is_restored) {
        return STATUS_OK;
    }
    log_info(cluster->env->log, "cluster", "a new cluster is founded on the restored data");
    return restore_mark_remove(cluster->env, cluster->raft_dir, diag);
}
