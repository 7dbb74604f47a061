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
#include "cluster/membership/change.h"
#include "cluster/roster/roster_internal.h"

#define CAUGHT_UP_NS ((int64_t)1000 * NS_PER_MS)
/* A directory that has not said for so long that it waits takes the log. */
#define READY_NS ((int64_t)250 * NS_PER_MS)
#define POLL_US 1000
#define BUSY_POLLS_MAX 1000

/* An entry of this term must be agreed before the list may change (Ongaro 2015). */
static bool
may_change(const struct roster *roster)
{
    return !roster->options.role->is_transferring && core_transferee(roster->parts.core) == 0 &&
           core_commit_index(roster->parts.core) >= MAX(roster->options.role->term_start_index,
                                                        core_members_index(roster->parts.core));
}

/* ---- by itself ---- */

/* Has the member applied, within a second, all that was agreed when that second began? It must
 * also have those entries on disk: a voter whose log lost the entry that admitted it would
 * never vote. */
static bool
has_caught_up(struct roster *roster, unsigned i)
{
    struct contact *contact = &roster->contacts[i];
    const struct member_state *state = &roster->members[i];
    int64_t now_ns = loop_now_ns(roster->parts.loop);
    bool reached = contact->goal_id == contact->told_id &&
                   MIN(state->applied_index, state->log_index) >= contact->goal_index;
    if (reached && now_ns - contact->goal_since_ns <= CAUGHT_UP_NS) {
        return true;
    }
    if (reached || contact->goal_id != contact->told_id) {
        contact->goal_id = contact->told_id;
        contact->goal_index = core_commit_index(roster->parts.core);
        contact->goal_since_ns = now_ns;
    }
    return false;
}

/* Takes the member of row `i` one step further. False: no step is due. */
static bool
next_step(struct roster *roster, unsigned i, struct members *members)
{
    const struct contact *contact = &roster->contacts[i];
    struct member *member = members_edit(members, contact->address.name);
    if (member == NULL || roster->members[i].self || !contact->linked ||
        contact->told_id == 0 || contact->told_id >= MEMBER_VACANT) {
        return false;
    }
    if (member_is_vacant(member)) {
        bool is_unused = members_find(members, contact->told_id) == NULL;
        member->id = contact->told_id;
        return is_unused &&
               loop_now_ns(roster->parts.loop) - MAX(contact->linked_ns, contact->waits_ns) >=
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
    return has_caught_up(roster, i);
}

static bool
voids_token(const struct roster *roster, unsigned i, struct members *members)
{
    struct clock *clock = roster->options.env->clock;
    const struct contact *contact = &roster->contacts[i];
    struct member *member = members_edit(members, contact->address.name);
    return member != NULL &&
           strcmp(member->invitation.key, contact->address.invitation.key) == 0 &&
           change_void_token(&member->invitation, clock_wall_us(clock) / 1000000,
                             (clock_monotonic_ns(clock) - contact->listed_ns) / NS_PER_MS /
                                 1000);
}

/* The canary of rule 13: all silent voters lose their votes in one step. */
static void
drop_silent_voters(struct roster *roster)
{
    struct members members = *core_members(roster->parts.core);
    int64_t since_ns =
        loop_now_ns(roster->parts.loop) - roster->options.election_timeout_ms * NS_PER_MS / 2;
    for (unsigned i = 0; i < members.count; i++) {
        const struct member_state *state = roster_member_of_id(roster, members.list[i].id);
        members.list[i].voter &= state != NULL && (state->self || state->heard_ns > since_ns);
    }
    if (members_voter_count(&members) + 1 <
        members_voter_count(core_members(roster->parts.core))) {
        STATUS_IGNORED(core_change(roster->parts.core, &members)); /* tried at each tick */
    }
}

void
roster_admit(struct roster *roster)
{
    if (roster->options.role->led_term == 0 || !may_change(roster)) {
        return;
    }
    if (fault_fires(roster->options.env->faults, FAULT_CANARY_WRONG_MAJORITY)) {
        drop_silent_voters(roster);
    }
    for (unsigned i = 0; i < roster->member_count; i++) {
        struct members members = *core_members(roster->parts.core);
        if (voids_token(roster, i, &members) || next_step(roster, i, &members)) {
            STATUS_IGNORED(core_change(roster->parts.core, &members)); /* tried at each tick */
            return;
        }
    }
}

/* ---- for an operator ---- */

/* A job lies on the stack of the thread that waits for `ended`. */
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
look_around(struct roster *roster)
{
    struct cluster_state state;
    struct change_scene scene = {.primary_id = roster->options.id,
                                 .now_s = clock_wall_us(roster->options.env->clock) / 1000000};
    roster->options.ops->observe(roster->options.arg, &state);
    int64_t now_ns = clock_monotonic_ns(roster->options.env->clock);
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
lacks_list(struct roster *roster, const struct member_change *change,
           const struct change_scene *scene)
{
    const struct member *member =
        members_find_name(core_members(roster->parts.core), change->member.name);
    if (change->kind != CHANGE_PROMOTE || member == NULL || member->voter ||
        !scene->caught_up[member->seat]) {
        return false;
    }
    const struct member_state *state = roster_member_of_id(roster, member->id);
    return state != NULL &&
           MIN(state->applied_index, state->log_index) < core_members_index(roster->parts.core);
}

void
roster_refuse_change(const struct roster *roster, struct change_job *job)
{
    diag_fail(job->diag, STATUS_NOT_LEADER, SQLSTATE_CANNOT_CONNECT_NOW,
              "node \"%s\" is not the primary", roster->options.node_name);
    diag_hint(job->diag, "Try again when `rusty-db-cluster status` shows a primary.");
    end_job(job, STATUS_NOT_LEADER);
}

void
roster_run_change(struct roster *roster, struct change_job *job)
{
    if (core_role(roster->parts.core) != CORE_LEADER || roster->options.role->led_term == 0) {
        roster_refuse_change(roster, job);
        return;
    }
    struct members members = *core_members(roster->parts.core);
    struct change_scene scene = look_around(roster);
    enum status status =
        may_change(roster) && !lacks_list(roster, job->change, &scene)
            ? change_plan(job->change, &scene, &members, job->result, job->diag)
            : STATUS_AGAIN;
    if (status != STATUS_OK || job->change->dry_run || job->result->needs_hand_over) {
        end_job(job, status);
        return;
    }
    roster->job = job; /* before the change: a member alone agrees within the call */
    if (core_change(roster->parts.core, &members) != STATUS_OK) {
        roster_abandon_change(roster);
    }
}

void
roster_abandon_change(struct roster *roster)
{
    struct change_job *job = roster->job;
    if (job != NULL) {
        roster->job = NULL;
        diag_fail(job->diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
                  "the primary lost its role before the change was agreed");
        diag_hint(
            job->diag,
            "The next primary completes or drops it; `rusty-db-cluster status` shows which.");
        end_job(job, STATUS_OUTCOME_UNKNOWN);
    }
}

void
roster__change_agreed(struct roster *roster, const struct members *before, uint64_t index)
{
    struct members_news news = {.term = wal_term_of(roster->parts.wal, index), .index = index};
    if (roster->options.role->led_term == 0 || news.term > roster->options.role->led_term) {
        return;
    }
    struct change_job *job = news.term == roster->options.role->led_term ? roster->job : NULL;
    news.reason = job != NULL                                   ? job->change->reason
                  : news.term == roster->options.role->led_term ? "automatic"
                                                                : "begun by a former primary";
    change_describe(before, core_members(roster->parts.core), &news);
    if (news.what != NULL) {
        log_info(roster->options.env->log, "cluster", "member=%s %s", news.name, news.what);
    }
    if (news.what != NULL && roster->options.member_ops != NULL) {
        roster->options.member_ops->changed(roster->options.member_ops_arg, &news);
    }
    if (job != NULL) {
        roster->job = NULL;
        end_job(job, STATUS_OK);
    }
}

static bool
voters_have_applied(struct roster *roster, uint64_t index)
{
    struct cluster_state state;
    int64_t now_ns = clock_monotonic_ns(roster->options.env->clock);
    roster->options.ops->observe(roster->options.arg, &state);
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
wait_until_move_is_known(struct roster *roster)
{
    struct cluster_state state;
    roster->options.ops->observe(roster->options.arg, &state);
    for (unsigned i = 0;
         i < BUSY_POLLS_MAX && !voters_have_applied(roster, state.members_index); i++) {
        thread_sleep_us(POLL_US);
    }
}

/* Another change or a hand-over usually ends within milliseconds, so the call retries. */
enum status
roster_change_members(struct roster *roster, const struct member_change *change,
                      struct change_outcome *result_out, struct diag *diag)
{
    *result_out = (struct change_outcome){0};
    for (unsigned i = 0; i < BUSY_POLLS_MAX; i++) {
        struct change_job job = {.change = change, .result = result_out, .diag = diag};
        roster->options.ops->post_change(roster->options.arg, &job);
        do {
            thread_sleep_us(POLL_US);
        } while (!atomic_load(&job.ended));
        if (job.status == STATUS_OK && change->kind == CHANGE_MOVE && !change->dry_run) {
            wait_until_move_is_known(roster);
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
