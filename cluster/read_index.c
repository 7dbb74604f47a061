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
 * Thread: the cluster loop unless said.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/cluster_internal.h"

#include <stdlib.h>

#define ASK_TICKS 2U
#define QUESTION_BITS 40U /* below the boot incarnation: no answer to an earlier run fits */

/* ---- answering ---- */

struct asker {
    struct cluster *cluster;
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
    if (status == STATUS_OK && asker.id == asker.cluster->identity.id) {
        cluster__handle_read_index(asker.cluster, asker.id, &answer);
    } else if (status == STATUS_OK) {
        roster_send(asker.cluster->roster, asker.id, &answer);
    }
}

void
cluster__handle_read(struct cluster *cluster, uint64_t from_id, uint64_t number)
{
    if (cluster->role.led_term == 0) {
        return;
    }
    struct asker *asker = malloc(sizeof(*asker));
    ASSERT(asker != NULL);
    *asker = (struct asker){.cluster = cluster, .id = from_id, .number = number};
    reads_add(&cluster->reads, send_answer, asker);
    cluster__pump_reads(cluster);
}

/* ---- asking ---- */

static void
ask(struct cluster *cluster)
{
    struct read_question *question = &cluster->question;
    uint64_t leader_id = core_leader_id(cluster->core);
    if (question->leader_id != 0 || leader_id == 0) {
        return;
    }
    read_list_swap(&question->waiting, &question->asked);
    question->leader_id = leader_id;
    question->term = core_term(cluster->core);
    question->number =
        MAX(question->number, cluster->identity.incarnation << QUESTION_BITS) + 1;
    question->asked_ns = clock_monotonic_ns(cluster->env->clock);
    if (leader_id == cluster->identity.id) {
        cluster__handle_read(cluster, leader_id, question->number);
    } else {
        roster_send(cluster->roster, leader_id,
                    &(struct peer_message){.kind = PEER_READ, .number = question->number});
    }
}

void
cluster__ask_for_waiting(struct cluster *cluster)
{
    if (cluster->question.waiting.count > 0) {
        ask(cluster);
    }
}

void
cluster__handle_read_index(struct cluster *cluster, uint64_t from_id,
                           const struct peer_message *answer)
{
    struct read_question *question = &cluster->question;
    if (from_id != question->leader_id || answer->number != question->number) {
        return;
    }
    struct freshness_mark mark = {.asked_ns = question->asked_ns,
                                  .index = answer->commit_index};
    mutex_lock(&cluster->mu);
    freshness_add(&cluster->freshness, mark, apply_index(cluster->apply));
    mutex_unlock(&cluster->mu);
    question->leader_id = 0;
    read_list_answer(&question->asked, STATUS_OK, mark.index);
    if (question->waiting.count > 0) {
        loop_post(cluster->loop, &cluster->task_call); /* a round of reads may be calling us */
    }
}

void
cluster__fail_question(struct cluster *cluster, enum status status)
{
    cluster->question.leader_id = 0;
    read_list_answer(&cluster->question.asked, status, 0);
    read_list_answer(&cluster->question.waiting, status, 0);
}

void
cluster__keep_fresh(struct cluster *cluster)
{
    const struct read_question *question = &cluster->question;
    uint64_t leader_id = core_leader_id(cluster->core);
    int64_t age_ms = (loop_now_ns(cluster->loop) - question->asked_ns) / NS_PER_MS;
    bool is_lost = question->leader_id != 0 && (question->leader_id != leader_id ||
                                                question->term != core_term(cluster->core) ||
                                                age_ms > cluster->options.election_timeout_ms);
    if (is_lost || leader_id == 0 || roster_has_left(cluster->roster)) {
        cluster__fail_question(cluster, STATUS_NOT_LEADER);
    } else if (cluster->tick_count % ASK_TICKS == 0 || question->waiting.count > 0) {
        ask(cluster);
    }
}

/* ---- any thread ---- */

bool
cluster_index_since(struct cluster *cluster, int64_t since_ns, uint64_t *index_out)
{
    mutex_lock(&cluster->mu);
    bool found = freshness_index_since(&cluster->freshness, since_ns, index_out);
    mutex_unlock(&cluster->mu);
    return found;
}

bool
cluster_staleness_ns(struct cluster *cluster, int64_t *staleness_ns_out)
{
    int64_t until_ns = 0;
    mutex_lock(&cluster->mu);
    bool known =
        freshness_complete_until(&cluster->freshness, apply_index(cluster->apply), &until_ns);
    mutex_unlock(&cluster->mu);
    *staleness_ns_out = clock_monotonic_ns(cluster->env->clock) - until_ns;
    return known;
}
