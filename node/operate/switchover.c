/* switchover.c: the planned change of the primary.
 *
 *   check the target -> wait until it is hardly late and has its indexes
 *   -> hold new transactions
 *   -> let running ones finish within the drain timeout (then 40001)
 *   -> give the target the advisory locks -> transfer leadership
 *   -> wait until the target leads -> release the held statements, which go to the new primary
 *
 * After a failed transfer a barrier commits before they are released on the old one, so that no
 * other primary can exist beside it; or this node is deposed, and they go to whoever comes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/release.h"
#include "base/thread.h"
#include "cluster/archive.h"
#include "node/background/checkpointer.h"
#include "node/client/frontend.h"
#include "node/operate/history.h"
#include "node/operate/switchover_internal.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#define CATCH_UP_MS 10000
#define INDEXES_MS 10000
#define TRANSFER_MS 5000 /* an election needs several syncs, one after the other */
#define LEADER_MS 5000
#define TRIES 3
#define POLL_US 1000
#define NEAR_NS ((int64_t)150 * 1000 * 1000)       /* later than that, a target is waited for */
#define AWAY_LATE_NS ((int64_t)2000 * 1000 * 1000) /* later than that, it is no successor */
#define AWAY_DRAIN_SECONDS 1.0
#define AWAY_PARTS_SECONDS 4.0 /* more, for units that could not run anew */
#define AWAY_RETRY_NS ((int64_t)10 * 1000 * 1000 * 1000)
#define TOLD_MS 100 /* two heartbeats: who else is in trouble is known by then */
#define CUT_OFF_COST                                                                           \
    "transactions still running after the drain timeout are replayed, or end with 40001"

struct switchover *
switchover_new(struct services *services, struct frontend *frontend, struct history *history,
               struct checkpointer *checkpointer)
{
    struct switchover *switchover = arena_new(&services->arena, struct switchover);
    switchover->services = services;
    switchover->frontend = frontend;
    switchover->history = history;
    switchover->checkpointer = checkpointer;
    return switchover;
}

static int64_t
now_ms(struct switchover *switchover)
{
    return clock_monotonic_ns(switchover->services->env.clock) / 1000000;
}

/* `node "NAME" WHAT`. */
static enum status
refuse(struct diag *diag, const char *name, const char *what)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "node \"%s\" %s", name, what);
}

/* The same for a target that may be fit to lead later. */
static enum status
refuse_for_now(struct diag *diag, const char *name, const char *what)
{
    refuse(diag, name, what);
    return STATUS_AGAIN;
}

static enum status
report_drop_out(struct switchover *switchover, struct diag *diag)
{
    diag_fail(diag, STATUS_TIMEOUT, SQLSTATE_CONNECTION_FAILURE,
              "node \"%s\" has lost contact with the cluster; a disk of it may hang",
              switchover->services->settings.instance_name);
    diag_hint(diag,
              "`rusty-db-cluster status` at another node says whether the roles have changed.");
    return STATUS_TIMEOUT;
}

static bool
is_older(const struct member_state *member)
{
    return release_parse(member->version) < release_running()->version;
}

static enum status
check_target(struct switchover *switchover, const struct switchover_request *request,
             struct diag *diag)
{
    struct cluster_state state;
    cluster_state(switchover->services->cluster, &state);
    const struct member_state *target = cluster_find(&state, request->to);
    const char *self = switchover->services->settings.instance_name;
    if (target == NULL) {
        refuse(diag, request->to, "is not in the cluster");
        return STATUS_NOT_FOUND;
    }
    if (target->self) {
        return refuse(diag, request->to, "is the primary already");
    }
    if (!target->member.voter) {
        refuse(diag, request->to, "is a learner and cannot lead");
        diag_hint(diag, "First run `rusty-db-cluster promote %s`.", request->to);
        return STATUS_INVALID;
    }
    if (!target->connected) {
        return refuse_for_now(diag, request->to, "cannot be reached");
    }
    if (troubles_refusal(target->trouble) != NULL) {
        return refuse_for_now(diag, request->to, troubles_refusal(target->trouble));
    }
    if (troubles_have(target->trouble, MUST_NOT_LEAD)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "node \"%s\" must not lead: %s", request->to,
                         troubles_alarm(target->trouble));
    }
    if (is_older(target) && !request->allows_older) {
        refuse(diag, request->to, "runs an older version than the primary");
        diag_detail(diag, "It runs %s, and the primary %s.", target->version,
                    release_text(release_running()->version).text);
        diag_hint(diag,
                  "Upgrade it first. For a rollback, run `rusty-db-cluster switchover --from "
                  "%s --to %s --allow-older`.",
                  self, request->to);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static enum status
check_source(struct switchover *switchover, const struct switchover_request *request,
             struct diag *diag)
{
    const char *self = switchover->services->settings.instance_name;
    if (cluster_has_dropped_out(switchover->services->cluster)) {
        return report_drop_out(switchover, diag);
    }
    if (!role_is_primary(switchover->services->role)) {
        return refuse(diag, self, "is not the primary");
    }
    if (strcmp(request->from, self) == 0) {
        return STATUS_OK;
    }
    refuse(diag, request->from, "is not the primary");
    if (strcmp(request->to, self) == 0) {
        diag_hint(diag, "Nothing is left to do: node \"%s\" is the primary already.", self);
    } else if (check_target(switchover, request, &(struct diag){0}) == STATUS_OK) {
        diag_hint(diag, "Run `rusty-db-cluster switchover --from %s --to %s`.", self,
                  request->to);
    }
    return STATUS_INVALID;
}

/* The target must also be heard anew: in an idle cluster a node that hangs does not lag. */
static enum status
wait_for_target(struct switchover *switchover, const struct switchover_request *request,
                struct diag *diag)
{
    int64_t start_ns = clock_monotonic_ns(switchover->services->env.clock);
    int64_t deadline_ms = now_ms(switchover) + CATCH_UP_MS;
    for (;;) {
        struct cluster_state state;
        TRY(check_source(switchover, request, diag));
        TRY(check_target(switchover, request, diag));
        cluster_state(switchover->services->cluster, &state);
        const struct member_state *target = cluster_find(&state, request->to);
        if (target != NULL && target->heard_ns >= start_ns &&
            member_behind_ns(&state, target,
                             clock_monotonic_ns(switchover->services->env.clock)) < NEAR_NS) {
            return STATUS_OK;
        }
        if (now_ms(switchover) > deadline_ms) {
            return refuse_for_now(diag, request->to, "did not catch up in time");
        }
        thread_sleep_us(POLL_US);
    }
}

/* The transfer's end, told by the cluster loop to a thread that polls for it. */
struct transfer {
    atomic_int refs;
    atomic_bool ended;
    enum status status;
    struct diag diag;
};

static void
transfer_unref(struct transfer *transfer)
{
    if (atomic_fetch_sub(&transfer->refs, 1) == 1) {
        free(transfer);
    }
}

static void
transfer_ended(void *arg, enum status status, const struct diag *diag)
{
    struct transfer *transfer = arg;
    transfer->status = status;
    if (diag != NULL) {
        transfer->diag = *diag;
    }
    atomic_store(&transfer->ended, true);
    transfer_unref(transfer);
}

static enum status
transfer_to(struct switchover *switchover, const char *name, struct diag *diag)
{
    struct transfer *transfer = calloc(1, sizeof(*transfer));
    ASSERT(transfer != NULL);
    atomic_init(&transfer->refs, 2);
    cluster_transfer(switchover->services->cluster, name, TRANSFER_MS, transfer_ended,
                     transfer);
    while (!atomic_load(&transfer->ended)) {
        if (cluster_has_dropped_out(switchover->services->cluster)) {
            transfer_unref(transfer);
            return report_drop_out(switchover, diag);
        }
        thread_sleep_us(POLL_US);
    }
    enum status status = transfer->status;
    if (status != STATUS_OK && diag != NULL) {
        *diag = transfer->diag;
    }
    transfer_unref(transfer);
    return status;
}

/* Until this node knows that the target leads: only then can held statements be sent there. */
static bool
wait_for_leader(struct switchover *switchover, const char *name)
{
    int64_t deadline_ms = now_ms(switchover) + LEADER_MS;
    do {
        struct cluster_state state;
        cluster_state(switchover->services->cluster, &state);
        const struct member_state *target = cluster_find(&state, name);
        if (target != NULL && target->leader && !role_is_primary(switchover->services->role)) {
            return true;
        }
        thread_sleep_us(POLL_US);
    } while (now_ms(switchover) < deadline_ms);
    return false;
}

/* Without a majority the barrier does not commit, and this node will be deposed. A node that
 * has dropped out learns neither. Its held statements must go on to their errors, which is safe
 * because the log takes no commit of a term that is over (rule 1). */
static void
go_on_leading(struct switchover *switchover, uint64_t term)
{
    while (role_term(switchover->services->role) == term) {
        if (cluster_has_dropped_out(switchover->services->cluster) ||
            log_waits_commit_barrier(switchover->services->log_waits, term, NULL) ==
                STATUS_OK) {
            role_admit_writers_again(switchover->services->role, term);
            return;
        }
        thread_sleep_us(POLL_US);
    }
}

static uint64_t
id_of(struct switchover *switchover, const char *name)
{
    struct cluster_state state;
    cluster_state(switchover->services->cluster, &state);
    const struct member_state *member = cluster_find(&state, name);
    return member == NULL ? 0 : member->member.id;
}

/* What a switchover has cost the clients. */
struct toll {
    bool has_cut_off; /* transactions that outlasted the drain */
    /* Of the last try. An earlier one has ended in an election, whose event has its pause. */
    uint64_t term;
    int64_t pause_ms;
};

static enum status
drain_and_transfer(struct switchover *switchover, const struct switchover_request *request,
                   struct toll *toll_io, struct diag *diag)
{
    const uint64_t term = toll_io->term;
    struct lock_move locks = {.term = term, .target_id = id_of(switchover, request->to)};
    const bool is_drained =
        hold_drain(switchover->frontend, request->drain_seconds, request->spares_transactions);
    if (!is_drained && request->spares_transactions) {
        return refuse_for_now(diag, request->from,
                              "stays the primary, because transactions are still running");
    }
    if (!is_drained && request->is_urgent) {
        hold_await_partial_commits(switchover->frontend, AWAY_PARTS_SECONDS);
    }
    if (!lock_moves_begin(switchover->frontend, &locks)) {
        return refuse_for_now(diag, request->to, "has not taken the advisory locks");
    }
    if (is_drained && locks.number != 0) {
        hold_await_late_writers(switchover->frontend);
    }
    toll_io->has_cut_off |= !is_drained;
    if (hold_has_active_sessions(switchover->frontend)) {
        store_refuse_writers(switchover->services->store); /* what still runs gets 40001 */
    }
    enum status status = transfer_to(switchover, request->to, diag);
    bool moved = status == STATUS_OK && wait_for_leader(switchover, request->to);
    if (!moved && term != 0) {
        go_on_leading(switchover, term);
    }
    lock_moves_end(switchover->frontend, &locks);
    if (status == STATUS_OK && !moved) {
        status = refuse(diag, request->to, "has not taken over in time");
    }
    return status;
}

static bool
still_leads(struct switchover *switchover, uint64_t term)
{
    return term != 0 && role_term(switchover->services->role) == term &&
           !cluster_has_dropped_out(switchover->services->cluster);
}

static enum status
hand_over(struct switchover *switchover, const struct switchover_request *request,
          struct toll *toll_io, struct diag *diag)
{
    const int64_t start_ms = now_ms(switchover);
    toll_io->term = role_term(switchover->services->role);
    hold_close(switchover->frontend);
    history_note_hold(switchover->history, toll_io->term, true);
    enum status status = drain_and_transfer(switchover, request, toll_io, diag);
    hold_release(switchover->frontend);
    toll_io->pause_ms = now_ms(switchover) - start_ms;
    if (still_leads(switchover, toll_io->term)) { /* else the pause lasts until the next one */
        history_note_hold(switchover->history, toll_io->term, false);
    }
    return status;
}

static bool
can_succeed(struct switchover *switchover, const struct cluster_state *state,
            const struct member_state *member, int64_t late_ns)
{
    return !member->self && member->member.voter && member->connected && !member->expelled &&
           troubles_hampering(member->trouble) == 0 &&
           member_behind_ns(state, member,
                            clock_monotonic_ns(switchover->services->env.clock)) < late_ns;
}

bool
switchover__is_ready_successor(struct switchover *switchover, const struct cluster_state *state,
                               const struct member_state *member)
{
    return can_succeed(switchover, state, member, AWAY_LATE_NS) &&
           member_is_reached(member, clock_monotonic_ns(switchover->services->env.clock));
}

/* The rank of a member that is late does not count. */
static unsigned
rank_now(struct switchover *switchover, const struct cluster_state *state,
         const struct member_state *member)
{
    return switchover__is_ready_successor(switchover, state, member)
               ? switchover__rank(switchover, member)
               : UINT_MAX;
}

static bool
is_better(struct switchover *switchover, const struct cluster_state *state,
          const struct member_state *member, const struct member_state *best)
{
    unsigned rank = rank_now(switchover, state, member);
    unsigned best_rank = rank_now(switchover, state, best);
    return is_older(member) != is_older(best) ? is_older(best)
           : rank != best_rank                ? rank < best_rank
                                              : member->applied_index > best->applied_index;
}

/* The voter within reach that has no trouble and is less than `late_ns` late; of several one
 * that is not older than this node, then the preferred one, then the one that applied most. */
static bool
find_successor(struct switchover *switchover, bool allows_older, int64_t late_ns,
               char *name_out)
{
    struct cluster_state state;
    const struct member_state *best = NULL;
    cluster_state(switchover->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        bool able = can_succeed(switchover, &state, member, late_ns) &&
                    (allows_older || !is_older(member));
        if (able && (best == NULL || is_better(switchover, &state, member, best))) {
            best = member;
        }
    }
    if (best != NULL) {
        snprintf(name_out, NODE_NAME_MAX, "%s", best->member.name);
    }
    return best != NULL;
}

static enum status
check(struct switchover *switchover, const struct switchover_request *request,
      struct diag *diag)
{
    char other[NODE_NAME_MAX];
    enum status status = wait_for_target(switchover, request, diag);
    if (status != STATUS_OK && role_is_primary(switchover->services->role) &&
        find_successor(switchover, false, NEAR_NS, other)) {
        diag_hint(diag, "`rusty-db-cluster switchover --from %s --to %s` would work.",
                  switchover->services->settings.instance_name, other);
    }
    return status;
}

/* A target with an older binary may not know the question. */
static enum status
wait_for_indexes(struct switchover *switchover, const struct switchover_request *request,
                 bool *has_indexes_out, struct diag *diag)
{
    struct cluster_state state;
    cluster_state(switchover->services->cluster, &state);
    const struct member_state *target = cluster_find(&state, request->to);
    *has_indexes_out = true;
    if (request->is_urgent || target == NULL || is_older(target)) {
        return STATUS_OK;
    }
    *has_indexes_out = switchover__await_indexes(switchover, target->member.id,
                                                 request->dry_run ? 0 : INDEXES_MS);
    if (!*has_indexes_out && request->spares_transactions) {
        return refuse_for_now(diag, request->to, "is still building an index");
    }
    return check(switchover, request, diag); /* the wait may have been long */
}

/* Has this node won the election that another one was to win? Waits until it serves. */
static bool
leads_again(struct switchover *switchover)
{
    int64_t deadline_ms = now_ms(switchover) + LEADER_MS;
    while (!role_is_primary(switchover->services->role) && now_ms(switchover) < deadline_ms) {
        struct cluster_state state;
        cluster_state(switchover->services->cluster, &state);
        if (state.leader_id != state.id) {
            break;
        }
        thread_sleep_us(POLL_US);
    }
    return role_is_primary(switchover->services->role);
}

/* A disk that stands still while votes are kept may cost the target its election. */
static enum status
hand_over_persistently(struct switchover *switchover, const struct switchover_request *request,
                       struct toll *toll_io, struct diag *diag)
{
    for (unsigned tries = 1;; tries++) {
        enum status status = hand_over(switchover, request, toll_io, diag);
        if (status != STATUS_CONFLICT || tries == TRIES || !leads_again(switchover)) {
            return status;
        }
        *diag = (struct diag){0};
        TRY(check(switchover, request, diag));
    }
}

/* `failure` is NULL if the switchover has succeeded. */
static void
write_reason(const struct switchover_request *request, const char *failure, struct buf *out)
{
    buf_printf(out, "switchover from %s%s %s", request->from,
               request->reason != NULL ? ":" : " by",
               request->reason != NULL ? request->reason
               : request->user != NULL ? request->user
                                       : "itself");
    if (failure != NULL) {
        buf_printf(out, "; %s", failure);
    }
    buf_u8(out, 0);
}

static void
note_success(struct switchover *switchover, const struct switchover_request *request,
             const struct toll *toll)
{
    struct cluster_state state;
    struct buf reason = BUF_EMPTY;
    write_reason(request, NULL, &reason);
    cluster_state(switchover->services->cluster, &state);
    history_note(switchover->history,
                 &(struct history_event){.kind = "primary",
                                         .subject = request->to,
                                         .term = state.term,
                                         .weight = HISTORY_WEIGHT_COMMAND,
                                         .what = "is the primary",
                                         .reason = (const char *)reason.data,
                                         .cost = toll->has_cut_off ? CUT_OFF_COST : NULL,
                                         .pause_ms = toll->pause_ms});
    buf_deinit(&reason);
}

/* The attempts that a primary repeats by itself share one event. If the attempt has cost this
 * node its role, the event of the next primary has the pause. */
static void
note_failure(struct switchover *switchover, const struct switchover_request *request,
             const struct toll *toll, const char *failure)
{
    struct failed_attempts *failed = &switchover->failed;
    const bool leads = still_leads(switchover, toll->term);
    const uint64_t shared_term = leads && request->user == NULL ? toll->term : 0;
    struct buf reason = BUF_EMPTY;
    char what[64] = "did not become the primary";
    if (shared_term == 0 || failed->term != shared_term ||
        strcmp(failed->to, request->to) != 0) {
        *failed = (struct failed_attempts){
            .term = shared_term, .first_us = clock_wall_us(switchover->services->env.clock)};
        snprintf(failed->to, sizeof(failed->to), "%s", request->to);
    }
    failed->count++;
    failed->pause_ms += toll->pause_ms;
    failed->has_cut_off |= toll->has_cut_off;
    if (failed->count > 1) {
        snprintf(what, sizeof(what), "did not become the primary in %" PRIu64 " attempts",
                 failed->count);
    }
    write_reason(request, failure, &reason);
    history_note(switchover->history,
                 &(struct history_event){.kind = HISTORY_KIND_ATTEMPTS,
                                         .subject = request->to,
                                         .term = (uint64_t)failed->first_us, /* names it */
                                         .position = failed->count,
                                         .what = what,
                                         .reason = (const char *)reason.data,
                                         .cost = failed->has_cut_off ? CUT_OFF_COST : NULL,
                                         .pause_ms = leads ? failed->pause_ms : -1});
    buf_deinit(&reason);
}

static enum status
run_and_report(struct switchover *switchover, const struct switchover_request *request,
               char *report_out, size_t report_size, struct diag *diag)
{
    struct toll toll = {0};
    bool has_indexes = false;
    TRY(check(switchover, request, diag));
    TRY(wait_for_indexes(switchover, request, &has_indexes, diag));
    const char *caveat =
        has_indexes ? "" : "; it is still building an index, and plans without it until then";
    if (request->dry_run) {
        snprintf(report_out, report_size, "\"%s\" can take over%s; nothing was changed",
                 request->to, caveat);
        return STATUS_OK;
    }
    int64_t start_ms = now_ms(switchover);
    enum status status = hand_over_persistently(switchover, request, &toll, diag);
    if (status != STATUS_OK) {
        note_failure(switchover, request, &toll, diag->message);
        return status;
    }
    snprintf(report_out, report_size,
             "\"%s\" is the primary now; new transactions waited %lld ms%s%s", request->to,
             (long long)(now_ms(switchover) - start_ms),
             toll.has_cut_off ? "; " CUT_OFF_COST : "", caveat);
    note_success(switchover, request, &toll);
    log_info(&switchover->services->log, "cluster", "switchover: %s", report_out);
    return STATUS_OK;
}

enum status
switchover_run(struct switchover *switchover, const struct switchover_request *request,
               char *report_out, size_t report_size, struct diag *diag)
{
    enum status status;
    if (atomic_exchange(&switchover->is_running, true)) {
        status = refuse(diag, request->from, "is changing roles already");
    } else {
        status = run_and_report(switchover, request, report_out, report_size, diag);
        atomic_store(&switchover->is_running, false);
    }
    if (status != STATUS_OK) {
        diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
        snprintf(report_out, report_size, "switchover refused: %s", diag->message);
        log_warning(&switchover->services->log, "cluster", "%s", report_out);
    }
    audit_write(switchover->services->audit,
                &(struct audit_event){.action = "switchover",
                                      .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                      .user = request->user,
                                      .detail = report_out});
    return status;
}

/* Does the member lead without serving yet? A leader serves as the primary when it has applied
 * the first entry of its term. A node that has dropped out cannot tell, and answers no. */
static bool
is_about_to_serve(struct switchover *switchover, const char *name)
{
    struct cluster *cluster = switchover->services->cluster;
    struct cluster_state state;
    cluster_state(cluster, &state);
    const struct member_state *target = cluster_find(&state, name);
    return target != NULL && target->leader && !cluster_has_dropped_out(cluster) &&
           cluster_term_of(cluster, target->applied_index) != state.term;
}

/* Without names, the role goes from this node to the one that is best placed. */
static enum status
fill_in_names(struct switchover *switchover, struct switchover_request *request_io,
              struct diag *diag)
{
    const char *self = switchover->services->settings.instance_name;
    if (request_io->from[0] == '\0') {
        snprintf(request_io->from, sizeof(request_io->from), "%s", self);
    }
    if (request_io->to[0] != '\0' ||
        find_successor(switchover, request_io->allows_older, INT64_MAX, request_io->to)) {
        return STATUS_OK;
    }
    refuse(diag, self, "has no other voter that could take over");
    diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
    return STATUS_AGAIN;
}

enum status
switchover__run_until_served(struct switchover *switchover,
                             const struct switchover_request *asked,
                             char report_out[DIAG_TEXT_MAX], struct diag *diag)
{
    struct switchover_request whole = *asked;
    const struct switchover_request *request = &whole;
    TRY(fill_in_names(switchover, &whole, diag));
    TRY(switchover_run(switchover, request, report_out, DIAG_TEXT_MAX, diag));
    int64_t deadline_ms = now_ms(switchover) + LEADER_MS;
    while (is_about_to_serve(switchover, request->to) && now_ms(switchover) < deadline_ms) {
        thread_sleep_us(POLL_US);
    }
    return STATUS_OK;
}

void
switchover_away(struct switchover *switchover, const char *reason)
{
    struct switchover_request request = {.drain_seconds = AWAY_DRAIN_SECONDS,
                                         .reason = reason,
                                         .is_urgent = true,
                                         .allows_older = true};
    struct diag diag = {0};
    char report[256];
    if (!role_is_primary(switchover->services->role) ||
        !find_successor(switchover, true, AWAY_LATE_NS, request.to)) {
        return;
    }
    thread_sleep_us(TOLD_MS * 1000);
    if (!find_successor(switchover, true, AWAY_LATE_NS, request.to)) {
        return; /* the others are being stopped, too */
    }
    snprintf(request.from, sizeof(request.from), "%s",
             switchover->services->settings.instance_name);
    log_info(&switchover->services->log, "cluster", "the primary hands over to \"%s\": %s",
             request.to, reason);
    STATUS_IGNORED(
        switchover_run(switchover, &request, report, sizeof(report), &diag)); /* logged */
}

/* The others may have the disk that this node lacks: growth is refused only if nobody has. */
void
switchover_leave_failing_disk(struct switchover *switchover)
{
    struct services *services = switchover->services;
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    bool is_low = disk_is_low(services->disk);
    bool fails = is_low || checkpointer_counts(switchover->checkpointer).has_failed;
    cluster_note_trouble(services->cluster, TROUBLE_DISK, fails);
    if (fails && role_is_primary(services->role) &&
        now_ns - switchover->away_ns > AWAY_RETRY_NS) {
        switchover_away(switchover,
                        is_low ? "its disk is nearly full" : "it cannot write a checkpoint");
        switchover->away_ns = clock_monotonic_ns(services->env.clock);
    }
}
