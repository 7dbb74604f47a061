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
#include "cluster/cluster_internal.h"
#include "cluster/membership/rewind.h"

#include <inttypes.h>

/* ---- the survivor ---- */

void
cluster_survey(struct cluster *cluster, log_survey_fn done, void *arg)
{
    uint64_t last = wal_last_index(cluster->wal);
    struct log_survey survey = {.leader_id = core_leader_id(cluster->core),
                                .timeline = core_members(cluster->core)->timeline.count,
                                .last_term = wal_term_of(cluster->wal, last),
                                .last_index = last,
                                .agreed_index = cluster__agreed_index(cluster),
                                .told_index = cluster->told_agreed_index,
                                .primary_heard_us =
                                    (uint64_t)cluster->shown.last_primary.heard_us};
    if (survey.leader_id == 0) {
        cluster__count_uncertain(cluster, &survey, done, arg);
    } else {
        done(arg, &survey);
    }
}

/* The log's last change is kept like its last commits, whether it was agreed or not. */
static const struct members *
latest_list(const struct cluster *cluster)
{
    const struct members *logged = core_members(cluster->core);
    return membership_precedes(roster_newest(cluster->roster), logged,
                               core_members_index(cluster->core))
               ? logged
               : &roster_newest(cluster->roster)->members;
}

bool
cluster__is_forcing(const struct cluster *cluster)
{
    return core_members(cluster->core)->timeline.count >
           roster_newest(cluster->roster)->members.timeline.count;
}

enum status
cluster_recover(struct cluster *cluster, const char *site, uint64_t last_index,
                struct diag *diag)
{
    struct members members = *latest_list(cluster);
    struct member *self = members_edit(&members, cluster->options.node_name);
    if (self == NULL || !roster_is_active(cluster->roster) ||
        core_leader_id(cluster->core) != 0 || last_index == 0 ||
        last_index != wal_last_index(cluster->wal)) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "the state of node \"%s\" has changed", cluster->options.node_name);
    }
    for (unsigned i = 0; i < members.count; i++) {
        struct member *member = &members.list[i];
        member->voter = member == self;
        if (site[0] != '\0') {
            member->stays_learner = strcmp(member_site(member), site) != 0;
        }
    }
    self->id = cluster->identity.id;
    self->stays_learner = false;
    const struct timeline *parent = &roster_newest(cluster->roster)->members.timeline;
    members.timeline = (struct timeline){.count = parent->count + 1,
                                         .term = core_distant_term(cluster->core, parent->term),
                                         .parent_term = parent->term,
                                         .fork_index = last_index,
                                         .fork_term = wal_term_of(cluster->wal, last_index),
                                         .agreed_index = cluster__agreed_index(cluster)};
    log_warning(cluster->env->log, "cluster",
                "forced recovery: timeline %" PRIu64 " begins behind position %" PRIu64,
                members.timeline.count, last_index);
    core_force(cluster->core, &members);
    return STATUS_OK;
}

/* ---- the others ---- */

/* Up to which of the entries that this member knows as agreed does the timeline surely have the
 * same? Entries of one term come from one leader, so a shared term proves a shared log. */
static uint64_t
shared_index(struct cluster *cluster, const struct timeline *line, uint64_t agreed)
{
    if (line->parent_term != roster_newest(cluster->roster)->members.timeline.term) {
        return 0; /* a recovery between the two is unknown here */
    }
    uint64_t index = MIN(wal_last_index(cluster->wal), line->fork_index);
    while (index > line->agreed_index &&
           wal_past_term_of(cluster->wal, index) != line->fork_term) {
        index--;
    }
    return MIN(index, agreed);
}

/* After a crash, a member's log may hold acknowledged commits that the member does not know as
 * agreed. The new primary will overwrite them, and this log may be their last copy. */
static void
list_overwritten_commits(struct cluster *cluster, const struct timeline *line)
{
    bool is_of_parent =
        line->parent_term == roster_newest(cluster->roster)->members.timeline.term &&
        wal_term_of(cluster->wal, wal_last_index(cluster->wal)) < line->term;
    if (is_of_parent && wal_last_index(cluster->wal) > line->fork_index) {
        cluster__start_listing(cluster, line->count, line->fork_index);
    }
}

bool
cluster__enter_timeline(struct cluster *cluster, const struct membership *membership)
{
    struct vfs *vfs = cluster->env->vfs;
    struct diag diag = {0};
    const struct timeline *line = &membership->members.timeline;
    uint64_t agreed = cluster__agreed_index(cluster);
    wal_retain(cluster->wal, 0,
               cluster->options.keep_bytes); /* the mark names its first entry */
    struct rewind_mark mark = {
        .range = {wal_first_index(cluster->wal), shared_index(cluster, line, agreed)},
        .membership = *membership};
    bool rewinds =
        mark.range.last < agreed && !fault_fires(cluster->env->faults, FAULT_CANARY_NO_REWIND);
    log_info(cluster->env->log, "cluster",
             "the cluster went on by a forced recovery: timeline %" PRIu64
             " shares this log up to position %" PRIu64 " of %" PRIu64,
             line->count, mark.range.last, agreed);
    core_step_down(cluster->core);
    if (!rewinds) {
        list_overwritten_commits(cluster, line);
    }
    enum status status = rewinds ? rewind_mark_write(vfs, cluster->raft_dir, &mark, &diag)
                                 : membership_write(vfs, cluster->raft_dir, membership, &diag);
    if (status == STATUS_OK && !rewinds) {
        roster_adopt(cluster->roster, membership);
        return true;
    }
    roster_leave(cluster->roster);
    if (status != STATUS_OK) {
        cluster__on_damage(cluster, &diag);
        return false;
    }
    /* The rewind lists them again, but a node without an old root never gets that far. */
    cluster__start_listing(cluster, line->count, mark.range.last);
    if (cluster->options.members != NULL) {
        cluster->options.members->must_rewind(cluster->options.members_arg);
    }
    return false;
}

/* Whoever opens the cluster. */
enum status
cluster__rewind_log(struct cluster *cluster, struct diag *diag)
{
    struct vfs *vfs = cluster->env->vfs;
    struct rewind_mark mark;
    enum status status = rewind_mark_read(vfs, cluster->raft_dir, &mark, diag);
    if (status != STATUS_OK) {
        return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    }
    TRY(cluster__list_lost_commits(cluster, mark.membership.members.timeline.count,
                                   mark.range.last, diag));
    TRY(wal_rewind(cluster->wal, MIN(mark.range.last, wal_last_index(cluster->wal)), diag));
    TRY(membership_write(vfs, cluster->raft_dir, &mark.membership, diag));
    roster_reload(cluster->roster, &mark.membership);
    return rewind_mark_remove(vfs, cluster->raft_dir, diag);
}
