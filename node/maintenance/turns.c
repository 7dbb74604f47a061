/* turns.c: see turns.h.
 *
 *   IDLE --work--> WANTS --nobody works, and nobody comes first--> WORKS --> IDLE
 *                    ^------------another one has begun, too---------'
 *
 * A replica asks all nodes for their stances. If none is in its way it takes the stance WORKS,
 * and asks again before it begins. Of two that do so at once, at least one sees the other.
 * The primary comes first and then the list of members, as in a tour. A node that has just had
 * a turn lets the waiting ones go first, so that none starves.
 *
 * Request: u8 kind | u64 position.  Reply: u8 stance.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/maintenance/jobs_internal.h"

#include <stdio.h>

#define ANSWER_MS 500
#define DOUBT_NS (10 * JOB_SECOND_NS) /* for a node that is silent or unsure */
#define JUST_NOW_NS JOB_SECOND_NS

/* Sent as numbers. A higher one is the stronger claim. */
enum stance {
    STANCE_IDLE,
    STANCE_WANTS_AGAIN,
    STANCE_UNSURE, /* it has not looked at the log up to the position yet */
    STANCE_WANTS,
    STANCE_WORKS,
    STANCE_SILENT, /* connected, but no answer came; never sent */
};

static const struct {
    enum upkeep_duty duty;
    enum work_kind work;
    const char *operation, *target;
} kinds[TURN_KINDS] = {
    [TURN_FILL] = {UPKEEP_FILL, WORK_BUILD_INDEX, "BUILD INDEX", "indexes from the log"},
    [TURN_MOVE] = {UPKEEP_TABLESPACES, WORK_MOVE_PAGES, "MOVE PAGES", "to their tablespaces"}};

/* ---- answering ---- */

/* Under jobs.mu. */
static enum stance
stance_of_wish(const struct node *node)
{
    int64_t ended_ns = node->jobs->turn_ended_ns;
    return ended_ns != 0 && clock_monotonic_ns(node->env.clock) - ended_ns < JUST_NOW_NS
               ? STANCE_WANTS_AGAIN
               : STANCE_WANTS;
}

void
turns_answer(struct node *node, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    unsigned kind = read_u8(&in);
    uint64_t position = read_u64(&in);
    bool has_duty = !in.failed && kind < TURN_KINDS && !store_is_under_repair(node->store);
    bool wants = false, works = false;
    mutex_lock(&node->jobs->mu);
    for (unsigned i = 0; i < TURN_KINDS; i++) {
        wants |= node->jobs->turns[i].wants;
        works |= node->jobs->turns[i].works;
    }
    bool is_unsure = has_duty && node->jobs->turns[kind].looked_position < position;
    uint8_t stance = works       ? STANCE_WORKS
                     : wants     ? (uint8_t)stance_of_wish(node)
                     : is_unsure ? STANCE_UNSURE
                                 : STANCE_IDLE;
    if (stance == STANCE_UNSURE && node->jobs->turns[kind].has_looked &&
        !node->jobs->stopping) {
        upkeep_call(node, kinds[kind].duty);
    }
    mutex_unlock(&node->jobs->mu);
    peer_reply(node, caller, slice_make(&stance, 1));
}

/* ---- asking ---- */

static enum stance
read_stance(const struct member_state *member, const struct peer_answer *answer)
{
    if (member->self || !member->connected) {
        return STANCE_IDLE;
    }
    return answer->bytes.size == 1 && answer->bytes.data[0] < STANCE_SILENT
               ? (enum stance)answer->bytes.data[0]
               : STANCE_SILENT;
}

/* `comes_first`: the other node does, if both have the same claim. */
static bool
is_in_the_way(enum stance other, enum stance own, bool comes_first)
{
    if (other >= STANCE_WORKS || own == STANCE_WORKS) {
        return other >= STANCE_WORKS;
    }
    return other > own || (comes_first && (other == own || other == STANCE_UNSURE));
}

/* Notes the stance. True: the other node has kept it for too long to be waited for. */
static bool
is_overdue(const struct node *node, struct rival *rival, uint64_t id, enum stance stance)
{
    int64_t now_ns = clock_monotonic_ns(node->env.clock);
    if (rival->id != id || rival->stance != stance) {
        *rival = (struct rival){.id = id, .stance = (uint8_t)stance, .since_ns = now_ns};
    }
    int64_t limit_ns = JOB_SECOND_NS * __atomic_load_n(&node->settings.maintenance_turn_timeout,
                                                       __ATOMIC_RELAXED);
    bool is_doubtful = stance == STANCE_SILENT || stance == STANCE_UNSURE;
    return now_ns - rival->since_ns > (is_doubtful ? MIN(DOUBT_NS, limit_ns) : limit_ns);
}

static void
say_who_is_awaited(struct turn *turn, const char *name)
{
    mutex_lock(&turn->node->jobs->mu);
    snprintf(turn->job->parts[0].message, JOB_TEXT_BYTES, "waits for %s", name);
    mutex_unlock(&turn->node->jobs->mu);
}

/* Asks all nodes. False also when this node stops. */
static bool
has_right_of_way(struct turn *turn, enum stance own)
{
    struct node *node = turn->node;
    struct cluster_state state;
    struct peer_replies replies;
    uint8_t body[9] = {(uint8_t)turn->kind};
    put_u64(body + 1, turn->position);
    const struct peer_call call = {PEER_CALL_TURN, slice_make(body, sizeof(body)), ANSWER_MS,
                                   &node->upkeep.workers[kinds[turn->kind].duty].waiter};
    cluster_state(node->cluster, &state);
    if (peer_call_all(node, &state, &call, &replies, &(struct diag){0}) != STATUS_OK) {
        return false;
    }
    const char *awaited = NULL;
    bool is_before_self = true;
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        enum stance stance = read_stance(member, &replies.of[i]);
        is_before_self = is_before_self && !member->self;
        bool comes_first = is_before_self || member->member.id == state.leader_id;
        if (!is_overdue(node, &turn->rivals[i], member->member.id, stance) &&
            is_in_the_way(stance, own, comes_first) &&
            (awaited == NULL || stance == STANCE_WORKS)) {
            awaited = member->member.name;
        }
    }
    peer_replies_deinit(&replies);
    if (awaited != NULL) {
        say_who_is_awaited(turn, awaited);
    }
    return awaited == NULL;
}

/* ---- the duty ---- */

/* Shows that the duty works, or else that it wants to. Returns the stance. */
static enum stance
take_stance(struct turn *turn, bool works)
{
    struct node *node = turn->node;
    mutex_lock(&node->jobs->mu);
    if (turn->job == NULL) {
        turn->job =
            job__add(node, JOB_OF_TURN, kinds[turn->kind].operation, kinds[turn->kind].target);
        turn->job->parts[0].status = JOB_QUEUED;
    }
    node->jobs->turns[turn->kind].wants = true;
    node->jobs->turns[turn->kind].works = works;
    enum stance stance = works ? STANCE_WORKS : stance_of_wish(node);
    mutex_unlock(&node->jobs->mu);
    return stance;
}

static void
start_job(struct turn *turn)
{
    struct job *job = turn->job;
    mutex_lock(&turn->node->jobs->mu);
    job->parts[0].status = JOB_RUNNING;
    job->parts[0].message[0] = '\0';
    mutex_unlock(&turn->node->jobs->mu);
    job__start(job, &turn->node->upkeep.workers[kinds[turn->kind].duty].waiter);
    job__begin_stage(job, 1);
    job__begin_work(job, (struct work){.kind = kinds[turn->kind].work});
}

bool
turn_try(struct turn *turn)
{
    if (turn->is_held) {
        return true;
    }
    if (turn->job == NULL) {
        turn->position = store_applied_index(turn->node->store);
    }
    turn->is_held =
        node_is_primary(turn->node) || (has_right_of_way(turn, take_stance(turn, false)) &&
                                        has_right_of_way(turn, take_stance(turn, true)));
    UNUSED(take_stance(turn, turn->is_held));
    if (turn->is_held) {
        start_job(turn);
    }
    return turn->is_held;
}

void
turn_end(struct turn *turn, uint64_t position, const struct diag *failure)
{
    struct node *node = turn->node;
    if (turn->is_held) {
        job__finish(turn->job, failure);
    }
    mutex_lock(&node->jobs->mu);
    if (turn->is_held) {
        node->jobs->turn_ended_ns = clock_monotonic_ns(node->env.clock);
    } else if (turn->job != NULL) {
        job__delete(turn->job);
    }
    node->jobs->turns[turn->kind] =
        (struct turn_state){.has_looked = true, .looked_position = position};
    mutex_unlock(&node->jobs->mu);
    *turn = (struct turn){.node = node, .kind = turn->kind};
}
