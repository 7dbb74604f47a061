/* recovery.c: any surviving node leads a forced recovery: it surveys the others, chooses the
 * best log, says what going on with that log costs, and asks its holder to go on.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/operate/operate.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define ELECTION_TIMEOUT_MS 10000
#define POLL_MS 10
#define CONNECT_NS                                                                             \
    ((int64_t)1000 * 1000 * 1000) /* after its start a node has met all that run */

struct recovery {
    struct services *services;
    struct history *history;
};

struct recovery *
recovery_new(struct services *services, struct history *history)
{
    struct recovery *recovery = arena_new(&services->arena, struct recovery);
    recovery->services = services;
    recovery->history = history;
    return recovery;
}

/* The fields of a survey in their order on the wire. */
#define SURVEY_FIELDS(log)                                                                     \
    {                                                                                          \
        &(log)->leader_id, &(log)->timeline, &(log)->last_term, &(log)->last_index,            \
            &(log)->agreed_index, &(log)->uncertain_count, &(log)->told_index,                 \
            &(log)->primary_heard_us                                                           \
    }

/* ---- on the node that is asked ---- */

struct surveyor {
    struct recovery *recovery;
    struct peer_caller caller;
};

/* log_survey_fn; it frees the surveyor. */
static void
send_survey(void *arg, const struct log_survey *survey)
{
    struct surveyor *surveyor = arg;
    struct buf reply = BUF_EMPTY;
    const uint64_t *fields[] = SURVEY_FIELDS(survey);
    for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
        buf_u64(&reply, *fields[i]);
    }
    peer_reply(surveyor->recovery->services, surveyor->caller, buf_slice(&reply));
    buf_deinit(&reply);
    free(surveyor);
}

void
recovery_answer_survey(struct recovery *recovery, struct peer_caller caller, struct slice body)
{
    struct surveyor *surveyor = malloc(sizeof(*surveyor));
    ASSERT(surveyor != NULL);
    UNUSED(body);
    *surveyor = (struct surveyor){recovery, caller};
    cluster_survey(recovery->services->cluster, send_survey, surveyor);
}

/* The reply is empty, or says why not. */
void
recovery_answer_force(struct recovery *recovery, struct peer_caller caller, struct slice body)
{
    struct diag diag = {0};
    struct reader reader = reader_make(body);
    uint64_t last_index = read_u64(&reader);
    const char *site = read_cstring(&reader);
    if (reader_done(&reader)) {
        STATUS_IGNORED(cluster_recover(recovery->services->cluster, site, last_index,
                                       &diag)); /* the reply tells */
        peer_reply(recovery->services, caller, slice_from_text(diag.message));
    }
}

/* ---- the plan ---- */

static bool
read_survey(const struct peer_answer *answer, struct log_survey *log)
{
    struct reader reader = reader_make(buf_slice(&answer->bytes));
    uint64_t *fields[] = SURVEY_FIELDS(log);
    for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
        *fields[i] = read_u64(&reader);
    }
    return answer->came && !reader.failed;
}

static bool
is_better(const struct log_survey *log, const struct log_survey *best, bool wins_ties)
{
    if (log->timeline != best->timeline) {
        return log->timeline > best->timeline;
    }
    if (log->last_term != best->last_term) {
        return log->last_term > best->last_term;
    }
    return log->last_index + wins_ties > best->last_index;
}

/* Such nodes never serve as the primary, so a recovery would give commits up for nothing. */
static enum status
refuse_unsound(struct diag *diag)
{
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "no node with sound rows is within reach");
    diag_detail(diag, "Those within reach repair their pages, or their state hash differs.");
    diag_hint(diag,
              "Start another node, wait for the repair, or restore a backup. To go on with "
              "rows that differ, restart their node without data/raft/diverged.");
    return STATUS_CONFLICT;
}

static enum status
choose_survivor(const struct cluster_state *state, const struct peer_replies *replies,
                struct recovery_plan *plan, struct diag *diag)
{
    unsigned voters = 0, reached_voters = 0;
    bool has_primary = false, site_is_reached = false, has_sound_rows = false;
    uint64_t told_index = 0, heard_us = 0;
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        struct log_survey log = {0};
        voters += member->voter;
        if (!read_survey(&replies->of[i], &log) || log.last_index == 0) {
            continue;
        }
        bool in_site = strcmp(member_site(member), plan->site) == 0;
        /* After a rewind, the list may still name this node's former directory. */
        uint64_t id = state->members[i].self ? state->id : member->id;
        /* A voter whose log is short may wait for entries that no node has any more. */
        reached_voters += member->voter && member->id == id &&
                          (state->members[i].trouble & TROUBLE_SHORT_LOG) == 0;
        has_primary |= log.leader_id != 0;
        site_is_reached |= in_site || plan->site[0] == '\0';
        has_sound_rows |= !troubles_have(state->members[i].trouble, IS_UNSOUND);
        told_index = MAX(told_index, log.told_index);
        heard_us = MAX(heard_us, log.primary_heard_us);
        if (is_better(&log, &plan->log, plan->site[0] != '\0' ? in_site : member->voter)) {
            plan->survivor = *member;
            plan->survivor.id = id;
            plan->log = log;
        }
    }
    plan->log.told_index = told_index;
    plan->log.primary_heard_us = heard_us;
    if (has_primary || reached_voters * 2 > voters) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                  "nothing needs to be forced: the cluster has a %s",
                  has_primary ? "primary" : "quorum");
        diag_hint(diag,
                  "Run `rusty-db-cluster remove-node` or `replace` for a node that is lost.");
        return STATUS_CONFLICT;
    }
    if (!site_is_reached) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "no node with data is within reach%s%s",
                  plan->site[0] != '\0' ? " in site " : "", plan->site);
        diag_hint(diag, "Start one; `rusty-db-cluster status` lists nodes and sites.");
        return STATUS_NOT_FOUND;
    }
    return has_sound_rows ? STATUS_OK : refuse_unsound(diag);
}

static void
describe_commits(struct recovery_plan *plan)
{
    const struct log_survey *log = &plan->log;
    char sure[96] = "none is known";
    snprintf(plan->known, sizeof(plan->known), "all up to position %" PRIu64 " are kept",
             log->agreed_index);
    snprintf(plan->uncertain, sizeof(plan->uncertain),
             "%" PRIu64 " more up to position %" PRIu64
             " are kept, though their clients may have had no answer or an error",
             log->uncertain_count, log->last_index);
    if (log->told_index > log->last_index) {
        snprintf(sure, sizeof(sure),
                 "those of positions %" PRIu64 " to %" PRIu64 " for certain",
                 log->last_index + 1, log->told_index);
    }
    snprintf(plan->lost, sizeof(plan->lost),
             "%s; any that the old primary acknowledged since %s are lost", sure,
             log->primary_heard_us != 0 ? wall_time_text((int64_t)log->primary_heard_us).text
                                        : "that position");
}

enum status
recovery_plan(struct recovery *recovery, const char *site, struct waiter *waiter,
              struct recovery_plan *plan_out, struct diag *diag)
{
    struct cluster_state state;
    struct peer_replies replies;
    struct peer_call call = {.kind = PEER_CALL_SURVEY, .waiter = waiter};
    *plan_out = (struct recovery_plan){0};
    snprintf(plan_out->site, sizeof(plan_out->site), "%s", site);
    thread_sleep_us(MAX(recovery->services->started_ns + CONNECT_NS -
                            clock_monotonic_ns(recovery->services->env.clock),
                        0) /
                    1000);
    cluster_state(recovery->services->cluster, &state);
    TRY(peer_call_all(recovery->services, &state, &call, &replies, diag));
    enum status status = choose_survivor(&state, &replies, plan_out, diag);
    peer_replies_deinit(&replies);
    describe_commits(plan_out);
    return status;
}

/* ---- forcing ---- */

static enum status
ask_survivor(struct recovery *recovery, const struct recovery_plan *plan, struct waiter *waiter,
             struct diag *diag)
{
    struct buf body = BUF_EMPTY, reply = BUF_EMPTY;
    buf_u64(&body, plan->log.last_index);
    buf_append(&body, plan->site, strlen(plan->site) + 1);
    struct peer_call call = {
        .kind = PEER_CALL_RECOVER, .body = buf_slice(&body), .waiter = waiter};
    enum status status = peer_call(recovery->services, plan->survivor.id, &call, &reply, diag);
    if (status == STATUS_OK && reply.size > 0) {
        status = diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                           "%.*s", (int)reply.size, (const char *)reply.data);
        diag_hint(diag, "Run the command again.");
    }
    buf_deinit(&body);
    buf_deinit(&reply);
    return status == STATUS_TIMEOUT ? STATUS_OK
                                    : status; /* the survivor hangs up when it goes on */
}

enum status
recovery_force(struct recovery *recovery, const struct recovery_plan *plan,
               struct waiter *waiter, struct diag *diag)
{
    struct cluster_state state;
    char cost[2 * DIAG_TEXT_MAX];
    snprintf(cost, sizeof(cost), "lost commits behind position %" PRIu64 ": %s",
             plan->log.last_index, plan->lost);
    audit_write(recovery->services->audit,
                &(struct audit_event){.action = "recover", .status = "begun", .detail = cost});
    TRY(ask_survivor(recovery, plan, waiter, diag));
    for (int ms = 0; ms < ELECTION_TIMEOUT_MS && !waiter_cancelled(waiter); ms += POLL_MS) {
        thread_sleep_us(POLL_MS * 1000);
        cluster_state(recovery->services->cluster, &state);
        if (state.timeline > plan->log.timeline && state.leader_id != 0) {
            int64_t heard_us = (int64_t)plan->log.primary_heard_us;
            history_note(recovery->history,
                         &(struct history_event){
                             .kind = "primary",
                             .subject = plan->survivor.name,
                             .term = state.term,
                             .weight = HISTORY_WEIGHT_COMMAND,
                             .what = "is the primary and the only voter",
                             .reason = "forced recovery",
                             .cost = cost,
                             .pause_ms = heard_us == 0
                                             ? -1
                                             : (clock_wall_us(recovery->services->env.clock) -
                                                heard_us) /
                                                   1000});
            return STATUS_OK;
        }
    }
    diag_fail(diag, STATUS_OUTCOME_UNKNOWN, SQLSTATE_TRANSACTION_RESOLUTION_UNKNOWN,
              "node \"%s\" has not taken over in time", plan->survivor.name);
    diag_hint(diag, "Read its log and `rusty-db-cluster status` before you try again.");
    return STATUS_OUTCOME_UNKNOWN;
}
