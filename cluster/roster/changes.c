/* changes.c: the primary changes the list of members, for an operator or by itself.
 *
 *   add-node, replace --> invited --join--> vacant <--another data directory says hello--.
 *                                             | a directory says hello                    |
 *                                             v                                           |
 *                                          learner --has caught up, and is to vote--> voter
 *
 * Each arrow is one log entry. The primary's own steps follow from the list and from who says
 * hello, so a new primary goes on where the old one stopped.
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/fault.h"
#include "cluster/cluster_internal.h"
#include "cluster/membership/change.h"

#define CAUGHT_UP_NS ((int64_t)1000 * NS_PER_MS)
/* A directory that has not said for so long that it waits takes the log. */
#define READY_NS ((int64_t)250 * NS_PER_MS)
#define POLL_US 1000
#define BUSY_POLLS_MAX 1000

/* An entry of this term must be agreed before the list may change (Ongaro 2015). */
static bool
may_change(const struct cluster *cluster)
{
    return !cluster->transfer.active && core_transferee(cluster->core) == 0 &&
           core_commit_index(cluster->core) >=
               MAX(cluster->term_start_index, core_members_index(cluster->core));
}

/* ---- by itself ---- */

/* It has applied, within a second, all that was agreed when that second began, and has it on
 * disk: a voter whose log lost the entry that admitted it would never vote. */
static bool
has_caught_up(struct cluster *cluster, unsigned i)
{
    struct contact *contact = &cluster->contacts[i];
    const struct member_state *state = &cluster->members[i];
    int64_t now_ns = loop_now_ns(cluster->loop);
    bool reached = contact->goal_id == contact->told_id &&
                   MIN(state->applied_index, state->log_index) >= contact->goal_index;
    if (reached && now_ns - contact->goal_since_ns <= CAUGHT_UP_NS) {
        return true;
    }
    if (reached || contact->goal_id != contact->told_id) {
        contact->goal_id = contact->told_id;
        contact->goal_index = core_commit_index(cluster->core);
        contact->goal_since_ns = now_ns;
    }
    return false;
}

/* Takes the member of row `i` one step further. False: no step is due. */
static bool
next_step(struct cluster *cluster, unsigned i, struct members *members)
{
    const struct contact *contact = &cluster->contacts[i];
    struct member *member = members_edit(members, contact->address.name);
    if (member == NULL || cluster->members[i].self || !contact->linked ||
        contact->told_id == 0 || contact->told_id >= MEMBER_VACANT) {
        return false;
    }
    if (member_is_vacant(member)) {
        bool is_unused = members_find(members, contact->told_id) == NULL;
        member->id = contact->told_id;
        return is_unused &&
               loop_now_ns(cluster->loop) - MAX(contact->linked_ns, contact->waits_ns) >=
                   READY_NS;
    }
    if (member->id != contact->told_id) {
        member_vacate(member);
        return true;
    }
    if (member->voter || member->stays_learner) {
        return false;
    }
    member->voter = true;
    return has_caught_up(cluster, i);
}

/* The canary of rule 13: all silent voters lose their votes in one step. */
static void
drop_silent_voters(struct cluster *cluster)
{
    struct members members = *core_members(cluster->core);
    int64_t since_ns =
        loop_now_ns(cluster->loop) - cluster->options.election_timeout_ms * NS_PER_MS / 2;
    for (unsigned i = 0; i < members.count; i++) {
        const struct member_state *state = cluster__member(cluster, members.list[i].id);
        members.list[i].voter &= state != NULL && (state->self || state->heard_ns > since_ns);
    }
    if (members_voter_count(&members) + 1 < members_voter_count(core_members(cluster->core))) {
        STATUS_IGNORED(core_change(cluster->core, &members)); /* tried at each tick */
    }
}

void
cluster__admit(struct cluster *cluster)
{
    if (cluster->led_term == 0 || !may_change(cluster)) {
        return;
    }
    if (fault_fires(cluster->env->faults, FAULT_CANARY_WRONG_MAJORITY)) {
        drop_silent_voters(cluster);
    }
    for (unsigned i = 0; i < cluster->member_count; i++) {
        struct members members = *core_members(cluster->core);
        if (next_step(cluster, i, &members)) {
            STATUS_IGNORED(core_change(cluster->core, &members)); /* tried at each tick */
            return;
        }
    }
}

/* ---- for an operator ---- */

/* It lies on the stack of the thread that waits for `ended`. */
struct change_job {
    const struct member_change *change;
    struct change_outcome *result;
    struct diag *diag;
    enum status status;
    atomic_bool ended;
};

static void
end_job(struct change_job *job, enum status status)
{
    job->status = status;
    atomic_store(&job->ended, true);
}

static struct change_scene
look_around(struct cluster *cluster)
{
    struct cluster_state state;
    struct change_scene scene = {.primary_id = cluster->identity.id,
                                 .now_s = clock_wall_us(cluster->env->clock) / 1000000};
    cluster_state(cluster, &state);
    int64_t now_ns = clock_monotonic_ns(cluster->env->clock);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *row = &state.members[i];
        bool reached = member_is_reached(row, now_ns);
        /* These voters acknowledge nothing, or will not for long. */
        bool is_out =
            row->expelled || troubles_have(row->trouble, ACKNOWLEDGES_NOTHING | IS_LEAVING);
        scene.reached[row->member.seat] = reached && !(is_out && row->member.voter);
        scene.caught_up[row->member.seat] =
            reached && member_behind_ns(&state, row, now_ns) < CAUGHT_UP_NS;
    }
    return scene;
}

/* The node that is to vote has caught up, but has not yet told that it has the list on disk. */
static bool
lacks_list(struct cluster *cluster, const struct member_change *change,
           const struct change_scene *scene)
{
    const struct member *member =
        members_find_name(core_members(cluster->core), change->member.name);
    if (change->kind != CHANGE_PROMOTE || member == NULL || member->voter ||
        !scene->caught_up[member->seat]) {
        return false;
    }
    const struct member_state *state = cluster__member(cluster, member->id);
    return state != NULL &&
           MIN(state->applied_index, state->log_index) < core_members_index(cluster->core);
}

static void
refuse_job(struct cluster *cluster, struct task *task)
{
    struct change_job *job = task->arg;
    diag_fail(job->diag, STATUS_NOT_LEADER, SQLSTATE_CANNOT_CONNECT_NOW,
              "node \"%s\" is not the primary", cluster->options.node_name);
    diag_hint(job->diag, "Try again when `rusty-db-cluster status` shows a primary.");
    end_job(job, STATUS_NOT_LEADER);
}

static void
run_job(struct cluster *cluster, struct task *task)
{
    struct change_job *job = task->arg;
    if (core_role(cluster->core) != CORE_LEADER || cluster->led_term == 0) {
        refuse_job(cluster, task);
        return;
    }
    struct members members = *core_members(cluster->core);
    struct change_scene scene = look_around(cluster);
    enum status status =
        may_change(cluster) && !lacks_list(cluster, job->change, &scene)
            ? change_plan(job->change, &scene, &members, job->result, job->diag)
            : STATUS_AGAIN;
    if (status != STATUS_OK || job->change->dry_run || job->result->needs_hand_over) {
        end_job(job, status);
        return;
    }
    cluster->job = job; /* before the change: a member alone agrees within the call */
    if (core_change(cluster->core, &members) != STATUS_OK) {
        cluster__abandon_change(cluster);
    }
}

void
cluster__abandon_change(struct cluster *cluster)
{
    struct change_job *job = cluster->job;
    if (job != NULL) {
        cluster->job = NULL;
        diag_fail(job->diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                  "the primary lost its role before the change was agreed");
        diag_hint(
            job->diag,
            "The next primary completes or drops it; `rusty-db-cluster status` shows which.");
        end_job(job, STATUS_OUTCOME_UNKNOWN);
    }
}

void
cluster__change_agreed(struct cluster *cluster, const struct members *before, uint64_t index)
{
    struct members_news news = {.term = wal_term_of(cluster->wal, index), .index = index};
    if (cluster->led_term == 0 || news.term > cluster->led_term) {
        return;
    }
    struct change_job *job = news.term == cluster->led_term ? cluster->job : NULL;
    news.reason = job != NULL                      ? job->change->reason
                  : news.term == cluster->led_term ? "automatic"
                                                   : "begun by a former primary";
    change_describe(before, core_members(cluster->core), &news);
    if (news.what != NULL) {
        log_info(cluster->env->log, "cluster", "member=%s %s", news.name, news.what);
    }
    if (news.what != NULL && cluster->options.members != NULL) {
        cluster->options.members->changed(cluster->options.members_arg, &news);
    }
    if (job != NULL) {
        cluster->job = NULL;
        end_job(job, STATUS_OK);
    }
}

static bool
voters_have_applied(struct cluster *cluster, uint64_t index)
{
    struct cluster_state state;
    int64_t now_ns = clock_monotonic_ns(cluster->env->clock);
    cluster_state(cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *row = &state.members[i];
        if (row->member.voter && member_is_reached(row, now_ns) && row->applied_index < index) {
            return false;
        }
    }
    return true;
}

/* Members call a new address only when they know the move as agreed. The operator restarts the
 * node there next, so the voters must know it by then, even if this primary fails. */
static void
wait_until_move_is_known(struct cluster *cluster)
{
    struct cluster_state state;
    cluster_state(cluster, &state);
    for (unsigned i = 0;
         i < BUSY_POLLS_MAX && !voters_have_applied(cluster, state.members_index); i++) {
        thread_sleep_us(POLL_US);
    }
}

/* Any other thread. A step that takes milliseconds is waited for. */
enum status
cluster_change_members(struct cluster *cluster, const struct member_change *change,
                       struct change_outcome *result_out, struct diag *diag)
{
    *result_out = (struct change_outcome){0};
    for (unsigned i = 0; i < BUSY_POLLS_MAX; i++) {
        struct change_job job = {.change = change, .result = result_out, .diag = diag};
        cluster__give(cluster, run_job, refuse_job, &job);
        do {
            thread_sleep_us(POLL_US);
        } while (!atomic_load(&job.ended));
        if (job.status == STATUS_OK && change->kind == CHANGE_MOVE && !change->dry_run) {
            wait_until_move_is_known(cluster);
        }
        if (job.status != STATUS_AGAIN) {
            return job.status;
        }
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
              "another change of members or of the primary is in flight");
    diag_hint(diag, "Try again when `rusty-db-cluster history` shows it.");
    return STATUS_CONFLICT;
}
