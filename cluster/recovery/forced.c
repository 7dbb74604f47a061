/* forced.c: going on without a quorum, and how the members come back that were left
 * out.
 *
 *   timeline 0   1 ... 70 | 71 72 | 73 74     the lost voters went on up to 74
 *   timeline 1   1 ... 70 | 71 72 | 73' ...   the survivor had 72; 73' names it the only voter
 *                  known  uncertain  lost
 *
 * A member that hears of a later timeline stops leading and notes the timeline durably. If it
 * knows 73 as agreed, it is rewound to 72 first. Otherwise the new primary overwrites its tail
 * (rule 14).
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/fault.h"
#include "cluster/membership/rewind.h"
#include "cluster/recovery/recovery_internal.h"

#include <inttypes.h>

/* ---- the survivor ---- */

void
log_recovery_note_told(struct log_recovery *recovery, uint64_t index)
{
    recovery->told_agreed_index = MAX(recovery->told_agreed_index, index);
}

void
log_recovery_forget_told(struct log_recovery *recovery)
{
    recovery->told_agreed_index = 0;
}

void
log_recovery_survey(struct log_recovery *recovery, uint64_t primary_heard_us,
                    log_survey_fn done, void *arg)
{
    uint64_t last = wal_last_index(recovery->wal);
    struct log_survey survey = {.leader_id = core_leader_id(recovery->core),
                                .timeline = core_members(recovery->core)->timeline.count,
                                .last_term = wal_term_of(recovery->wal, last),
                                .last_index = last,
                                .agreed_index = log_recovery_agreed_index(recovery),
                                .told_index = recovery->told_agreed_index,
                                .primary_heard_us = primary_heard_us};
    if (survey.leader_id == 0) {
        recovery__count_uncertain(recovery, &survey, done, arg);
    } else {
        done(arg, &survey);
    }
}

/* The log's last change is kept like its last commits, whether it was agreed or not. */
static const struct members *
latest_list(const struct log_recovery *recovery)
{
    const struct members *logged = core_members(recovery->core);
    return membership_precedes(roster_newest(recovery->options.roster), logged,
                               core_members_index(recovery->core))
               ? logged
               : &roster_newest(recovery->options.roster)->members;
}

bool
recovery__is_forcing(const struct log_recovery *recovery)
{
    return core_members(recovery->core)->timeline.count >
           roster_newest(recovery->options.roster)->members.timeline.count;
}

enum status
log_recovery_force(struct log_recovery *recovery, const char *site, uint64_t last_index,
                   struct diag *diag)
{
    struct members members = *latest_list(recovery);
    struct member *self = members_edit(&members, recovery->options.node_name);
    if (self == NULL || !roster_is_active(recovery->options.roster) ||
        core_leader_id(recovery->core) != 0 || last_index == 0 ||
        last_index != wal_last_index(recovery->wal)) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "the state of node \"%s\" has changed", recovery->options.node_name);
    }
    for (unsigned i = 0; i < members.count; i++) {
        struct member *member = &members.list[i];
        member->voter = member == self;
        if (site[0] != '\0') {
            member->stays_learner = strcmp(member_site(member), site) != 0;
        }
    }
    self->id = recovery->options.id;
    self->stays_learner = false;
    const struct timeline *parent = &roster_newest(recovery->options.roster)->members.timeline;
    members.timeline =
        (struct timeline){.count = parent->count + 1,
                          .term = core_distant_term(recovery->core, parent->term),
                          .parent_term = parent->term,
                          .fork_index = last_index,
                          .fork_term = wal_term_of(recovery->wal, last_index),
                          .agreed_index = log_recovery_agreed_index(recovery)};
    log_warning(recovery->options.env->log, "cluster",
                "forced recovery: timeline %" PRIu64 " begins behind position %" PRIu64,
                members.timeline.count, last_index);
    atomic_store(&recovery->lost_count, 0);
    core_force(recovery->core, &members);
    return STATUS_OK;
}

/* ---- the others ---- */

/* Returns the last entry that this member knows as agreed and that the timeline surely has,
 * too. Entries of one term come from one leader, so a shared term proves a shared log. */
static uint64_t
shared_index(struct log_recovery *recovery, const struct timeline *line, uint64_t agreed)
{
    if (line->parent_term != roster_newest(recovery->options.roster)->members.timeline.term) {
        return 0; /* a recovery between the two is unknown here */
    }
    uint64_t index = MIN(wal_last_index(recovery->wal), line->fork_index);
    while (index > line->agreed_index &&
           wal_past_term_of(recovery->wal, index) != line->fork_term) {
        index--;
    }
    return MIN(index, agreed);
}

/* After a crash, a member's log may hold acknowledged commits that the member does not know as
 * agreed. The new primary will overwrite them, and this log may be their last copy. */
static void
list_overwritten_commits(struct log_recovery *recovery, const struct timeline *line)
{
    bool is_of_parent =
        line->parent_term == roster_newest(recovery->options.roster)->members.timeline.term &&
        wal_term_of(recovery->wal, wal_last_index(recovery->wal)) < line->term;
    if (is_of_parent && wal_last_index(recovery->wal) > line->fork_index) {
        recovery__start_listing(recovery, line->count, line->fork_index);
    }
}

bool
log_recovery_enter_timeline(struct log_recovery *recovery, const struct membership *membership)
{
    struct vfs *vfs = recovery->options.env->vfs;
    struct diag diag = {0};
    const struct timeline *line = &membership->members.timeline;
    uint64_t agreed = log_recovery_agreed_index(recovery);
    /* The log must not shrink any more, because the mark names its first entry. */
    wal_retain(recovery->wal, 0, recovery->options.keep_bytes);
    struct rewind_mark mark = {
        .range = {wal_first_index(recovery->wal), shared_index(recovery, line, agreed)},
        .membership = *membership};
    bool rewinds = mark.range.last < agreed &&
                   !fault_fires(recovery->options.env->faults, FAULT_CANARY_NO_REWIND);
    log_info(recovery->options.env->log, "cluster",
             "the cluster went on by a forced recovery: timeline %" PRIu64
             " shares this log up to position %" PRIu64 " of %" PRIu64,
             line->count, mark.range.last, agreed);
    atomic_store(&recovery->lost_count, 0);
    core_step_down(recovery->core);
    if (!rewinds) {
        list_overwritten_commits(recovery, line);
    }
    enum status status =
        rewinds ? rewind_mark_write(vfs, recovery->options.raft_dir, &mark, &diag)
                : membership_write(vfs, recovery->options.raft_dir, membership, &diag);
    if (status == STATUS_OK && !rewinds) {
        roster_adopt(recovery->options.roster, membership);
        return true;
    }
    roster_leave(recovery->options.roster);
    if (status != STATUS_OK) {
        recovery->options.failed(recovery->options.arg, &diag);
        return false;
    }
    /* The rewind lists them again, but a node without an old root never gets that far. */
    recovery__start_listing(recovery, line->count, mark.range.last);
    if (recovery->options.member_ops != NULL) {
        recovery->options.member_ops->must_rewind(recovery->options.member_ops_arg);
    }
    return false;
}

enum status
log_recovery_rewind(struct log_recovery *recovery, struct diag *diag)
{
    struct vfs *vfs = recovery->options.env->vfs;
    struct rewind_mark mark;
    enum status status = rewind_mark_read(vfs, recovery->options.raft_dir, &mark, diag);
    if (status != STATUS_OK) {
        return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    }
    TRY(recovery__list_lost_commits(recovery, mark.membership.members.timeline.count,
                                    mark.range.last, diag));
    TRY(wal_rewind(recovery->wal, MIN(mark.range.last, wal_last_index(recovery->wal)), diag));
    TRY(membership_write(vfs, recovery->options.raft_dir, &mark.membership, diag));
    roster_reload(recovery->options.roster, &mark.membership);
    return rewind_mark_remove(vfs, recovery->options.raft_dir, diag);
}
