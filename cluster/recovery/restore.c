/* restore.c: a restored data directory founds a cluster (membership/restore_mark.h).
 *
 * The restored directory becomes the only voter of a list in which the other founders are
 * vacant. Its log is one barrier at the position of its pages. So the others join as any new
 * directory does, by a checkpoint, and get their votes when they have caught up.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "cluster/membership/restore_mark.h"
#include "cluster/recovery/recovery_internal.h"

#define EXPLAIN_TICKS 64U
/* Beyond the terms that the former cluster reached after the backup, so that its transactions
 * count as aborted here. About 500 elections. */
#define TERM_DISTANCE ((uint64_t)1 << 28)

enum status
log_recovery_prepare_restored(struct log_recovery *recovery, struct diag *diag)
{
    const struct log_recovery_options *options = &recovery->options;
    recovery->is_restored =
        restore_mark_read(recovery->options.env, options->data_dir) == RESTORE_COMPLETE;
    if (!recovery->is_restored) {
        return STATUS_OK;
    }
    struct membership membership = {.index = options->applied_index,
                                    .members = *roster_founders(recovery->options.roster)};
    for (unsigned i = 0; i < membership.members.count; i++) {
        member_vacate(&membership.members.list[i]);
    }
    struct member *self = members_edit(&membership.members, options->node_name);
    self->id = recovery->options.id;
    self->voter = true;
    membership.cluster_id =
        roster_new_cluster_id(recovery->options.roster, &membership.members);
    TRY(membership_write(recovery->options.env->vfs, recovery->options.raft_dir, &membership,
                         diag));
    struct hard_state state = {.term = options->applied_term + TERM_DISTANCE};
    return hard_state_write(recovery->options.env->vfs, recovery->options.raft_dir, &state,
                            diag);
}

enum status
log_recovery_begin_restored_log(struct log_recovery *recovery, struct diag *diag)
{
    const struct log_recovery_options *options = &recovery->options;
    if (!recovery->is_restored || wal_last_index(recovery->wal) >= options->applied_index) {
        return STATUS_OK;
    }
    wal_append(recovery->wal,
               wal_item_copy(CORE_BARRIER, options->applied_term, slice_from_text("restored")));
    return wal_write_now(recovery->wal, diag);
}

bool
log_recovery_is_restored(const struct log_recovery *recovery)
{
    return recovery->is_restored;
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
log_recovery_restored_may_begin(const struct log_recovery *recovery,
                                const struct formation *formation, unsigned tick_count)
{
    const struct member *awaited = founder_that_is_not_new(formation);
    if (awaited != NULL && tick_count % EXPLAIN_TICKS == EXPLAIN_TICKS - 1) {
        log_warning(recovery->options.env->log, "cluster",
                    "the data directory was restored, and founds a new cluster when all other "
                    "members run with empty data directories; waiting for member=%s",
                    awaited->name);
    }
    return awaited == NULL;
}

enum status
log_recovery_found_restored(struct log_recovery *recovery, struct diag *diag)
{
    if (!recovery->is_restored) {
        return STATUS_OK;
    }
    log_info(recovery->options.env->log, "cluster",
             "a new cluster is founded on the restored data");
    return restore_mark_remove(recovery->options.env, recovery->options.raft_dir, diag);
}
