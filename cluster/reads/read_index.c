/* read_index.c: read indexes for every member, and the age of a member's state.
 *
 *   member                                  leader
 *   notes its clock, PEER_READ 7  ------->  a round of reads/reads.h: still the leader?
 *   mark (that time, index)  <------------  PEER_READ_INDEX 7, index
 *
 * A member has one question under way; callers that come later share the next one. It also asks
 * every few ticks without a caller, so that it can answer bounded reads at once, also for a
 * while after it is cut off. The leader asks itself in the same way. A leader that cannot
 * confirm its role does not answer. Only a tick gives a question up, so a caller that asks
 * again after a failure does not spin.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/reads/read_index.h"
#include "cluster/reads/freshness.h"
#include "cluster/reads/reads.h"
#include "cluster/time_units.h"

#include <stdatomic.h>
#include <stdlib.h>

#define ASK_TICKS 2U
#define QUESTION_BITS 40U /* below the boot incarnation: no answer to an earlier run fits */

/* This member's request for a read index. */
struct read_question {
    struct read_list waiting, asked; /* for the next question; for the one under way */
    uint64_t leader_id;              /* who was asked; 0: no question is under way */
    uint64_t term, number;
    int64_t asked_ns;
};

struct read_index {
    struct read_index_options options;
    struct core *core; /* NULL until read_index_attach() */
    struct reads reads;
    struct read_question question;
    struct freshness freshness;    /* guarded by options.mu */
    _Atomic(int64_t) lease_end_ns; /* 0: there is no lease */
    uint64_t term_without_lease;
};

struct read_index *
read_index_new(const struct read_index_options *options)
{
    struct read_index *service = calloc(1, sizeof(*service));
    ASSERT(service != NULL);
    service->options = *options;
    reads_init(&service->reads);
    return service;
}

void
read_index_attach(struct read_index *service, struct core *core)
{
    service->core = core;
}

void
read_index_delete(struct read_index *service)
{
    if (service != NULL) {
        reads_deinit(&service->reads);
        read_list_deinit(&service->question.waiting);
        read_list_deinit(&service->question.asked);
        free(service);
    }
}

/* ---- the lease ---- */

static void
publish_lease(struct read_index *service)
{
    uint64_t term = service->options.role->led_term;
    bool holds = term != 0 && term != service->term_without_lease;
    atomic_store(&service->lease_end_ns, holds ? service->reads.lease_end_ns : 0);
}

void
read_index_end_lease(struct read_index *service, bool is_for_term)
{
    if (is_for_term) {
        service->term_without_lease = service->options.role->led_term;
    }
    service->reads.lease_end_ns = 0;
    publish_lease(service);
}

bool
read_index_has_lease(struct read_index *service)
{
    int64_t end_ns = atomic_load(&service->lease_end_ns);
    return end_ns != 0 && clock_monotonic_ns(service->options.env->clock) < end_ns;
}

/* ---- rounds ---- */

void
read_index_join_round(struct read_index *service, read_index_fn done, void *arg)
{
    if (service->options.role->led_term == 0) {
        done(arg, STATUS_NOT_LEADER, 0);
        return;
    }
    reads_add(&service->reads, done, arg);
}

void
read_index_ping_all(struct read_index *service)
{
    struct peer_message message =
        service->options.make_ping(service->options.arg, service->reads.round);
    roster_broadcast(service->options.roster, &message);
}

/* Pings the members that made up the last majority, or all if there was none. */
static void
ping_for_round(struct read_index *service)
{
    const struct reads *reads = &service->reads;
    if (reads->quick_count == 0) {
        read_index_ping_all(service);
        return;
    }
    struct peer_message message =
        service->options.make_ping(service->options.arg, reads->round);
    for (unsigned i = 0; i < reads->quick_count; i++) {
        roster_send(service->options.roster, reads->quick[i], &message);
    }
}

void
read_index_pump(struct read_index *service)
{
    /* Until an entry of this term is agreed, the commit index may lag behind what an earlier
     * leader acknowledged. */
    uint64_t commit_index = core_commit_index(service->core);
    if (service->options.role->led_term == 0 ||
        commit_index < service->options.role->term_start_index) {
        return;
    }
    if (reads_waiting(&service->reads) &&
        reads_begin(
            &service->reads,
            &(struct read_basis){.term = service->options.role->led_term,
                                 .commit_index = commit_index,
                                 .self_id = service->options.identity.id,
                                 .members = core_members(service->core),
                                 .now_ns = clock_monotonic_ns(service->options.env->clock)})) {
        ping_for_round(service);
    }
}

void
read_index_handle_pong(struct read_index *service, uint64_t from_id,
                       const struct peer_message *pong)
{
    const struct read_answer answer = {from_id, pong->number, pong->promise_ms};
    if (reads_answered(&service->reads, answer, pong->term, core_members(service->core),
                       clock_monotonic_ns(service->options.env->clock))) {
        publish_lease(service);
        read_index_pump(service);
    }
}

void
read_index_fail_rounds(struct read_index *service, enum status status)
{
    read_index_end_lease(service, false);
    reads_fail(&service->reads, status);
}

/* ---- answering ---- */

struct asker {
    struct read_index *service;
    uint64_t id, number;
};

/* read_index_fn; takes the asker. */
static void
send_answer(void *arg, enum status status, uint64_t index)
{
    struct asker asker = *(struct asker *)arg;
    struct peer_message answer = {
        .kind = PEER_READ_INDEX, .number = asker.number, .commit_index = index};
    free(arg);
    if (status == STATUS_OK && asker.id == asker.service->options.identity.id) {
        read_index_handle_answer(asker.service, asker.id, &answer);
    } else if (status == STATUS_OK) {
        roster_send(asker.service->options.roster, asker.id, &answer);
    }
}

void
read_index_handle_question(struct read_index *service, uint64_t from_id, uint64_t number)
{
    if (service->options.role->led_term == 0) {
        return;
    }
    struct asker *asker = malloc(sizeof(*asker));
    ASSERT(asker != NULL);
    *asker = (struct asker){.service = service, .id = from_id, .number = number};
    /* The leader's own questions renew the lease. */
    if (from_id != service->options.identity.id && read_index_has_lease(service)) {
        send_answer(asker, STATUS_OK, core_commit_index(service->core));
        return;
    }
    reads_add(&service->reads, send_answer, asker);
    read_index_pump(service);
}

/* ---- asking ---- */

void
read_index_join_question(struct read_index *service, read_index_fn done, void *arg)
{
    read_list_add(&service->question.waiting, done, arg);
}

static void
ask(struct read_index *service)
{
    struct read_question *question = &service->question;
    uint64_t leader_id = core_leader_id(service->core);
    if (question->leader_id != 0 || leader_id == 0) {
        return;
    }
    read_list_swap(&question->waiting, &question->asked);
    question->leader_id = leader_id;
    question->term = core_term(service->core);
    question->number =
        MAX(question->number, service->options.identity.incarnation << QUESTION_BITS) + 1;
    question->asked_ns = clock_monotonic_ns(service->options.env->clock);
    if (leader_id == service->options.identity.id) {
        read_index_handle_question(service, leader_id, question->number);
    } else {
        roster_send(service->options.roster, leader_id,
                    &(struct peer_message){.kind = PEER_READ, .number = question->number});
    }
}

void
read_index_ask_for_waiting(struct read_index *service)
{
    if (service->question.waiting.count > 0) {
        ask(service);
    }
}

void
read_index_handle_answer(struct read_index *service, uint64_t from_id,
                         const struct peer_message *answer)
{
    struct read_question *question = &service->question;
    if (from_id != question->leader_id || answer->number != question->number) {
        return;
    }
    struct freshness_mark mark = {.asked_ns = question->asked_ns,
                                  .index = answer->commit_index};
    mutex_lock(service->options.mu);
    freshness_add(&service->freshness, mark, apply_index(service->options.apply));
    mutex_unlock(service->options.mu);
    question->leader_id = 0;
    read_list_answer(&question->asked, STATUS_OK, mark.index);
    if (question->waiting.count > 0) {
        service->options.post(service->options.arg); /* a round of reads may be calling us */
    }
}

void
read_index_fail_question(struct read_index *service, enum status status)
{
    service->question.leader_id = 0;
    read_list_answer(&service->question.asked, status, 0);
    read_list_answer(&service->question.waiting, status, 0);
}

void
read_index_tick(struct read_index *service, unsigned tick_count)
{
    const struct read_question *question = &service->question;
    uint64_t leader_id = core_leader_id(service->core);
    int64_t age_ms = (loop_now_ns(service->options.loop) - question->asked_ns) / NS_PER_MS;
    bool is_lost = question->leader_id != 0 && (question->leader_id != leader_id ||
                                                question->term != core_term(service->core) ||
                                                age_ms > service->options.election_timeout_ms);
    if (is_lost || leader_id == 0 || roster_has_left(service->options.roster)) {
        read_index_fail_question(service, STATUS_NOT_LEADER);
    } else if (tick_count % ASK_TICKS == 0 || question->waiting.count > 0) {
        ask(service);
    }
}

/* ---- any thread ---- */

bool
read_index_since(struct read_index *service, int64_t since_ns, uint64_t *index_out)
{
    mutex_lock(service->options.mu);
    bool found = freshness_index_since(&service->freshness, since_ns, index_out);
    mutex_unlock(service->options.mu);
    return found;
}

bool
read_index_staleness_ns(struct read_index *service, int64_t *staleness_ns_out)
{
    int64_t until_ns = 0;
    mutex_lock(service->options.mu);
    bool known = freshness_complete_until(&service->freshness,
                                          apply_index(service->options.apply), &until_ns);
    mutex_unlock(service->options.mu);
    *staleness_ns_out = clock_monotonic_ns(service->options.env->clock) - until_ns;
    return known;
}
