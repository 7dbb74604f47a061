/* turns.c: see turns.h.
 *
 *   IDLE --work--> WANTS --nobody works, and nobody comes first--> WORKS --> IDLE
 *                    ^------------another one has begun, too---------'
 *
 * A replica follows the rules of turn_protocol.h. Of nodes with the same claim, the primary
 * comes first and then the list of members, as in a tour.
 *
 * The primary takes no part in that. It WORKS while a job of it gets on with heavy work, and so
 * not while the job waits for a lock: the holder of that lock might be waiting for a replica.
 *
 * A routine asks twice in the same way, also on the primary, but goes from IDLE to WORKS. It
 * never WANTS, because its thread does pressing work meanwhile and could not use its place.
 * For the same reason it stops where other work pauses, and asks for a turn again.
 *
 * Request: u8 kind | u64 position.  Reply: u8 intent.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/checkpointer.h"
#include "node/background/jobs_internal.h"
#include "node/rpc/peer_calls.h"

#include <stdio.h>
#include <string.h>

#define GIVE_WAY_NS (JOB_SECOND_NS / 10)

static const struct {
    enum task_kind task;
    enum work_kind work;
    const char *operation, *target;
} kinds[TURN_TASKS] = {
    [TURN_FILL] = {TASK_FILL, WORK_BUILD_INDEX, "BUILD INDEX", "indexes from the log"},
    [TURN_MOVE] = {TASK_TABLESPACES, WORK_MOVE_PAGES, "MOVE PAGES", "to their tablespaces"}};

/* ---- answering ---- */

/* Under jobs.mu. */
static enum intent
intent_of_wish(const struct jobs *jobs)
{
    return turn_protocol_wish(&jobs->protocol, clock_monotonic_ns(jobs->services->env.clock));
}

/* Under jobs.mu. A routine counts by its claim, and makes none without a turn. */
static bool
gets_on(const struct job *job)
{
    return job->waiter != NULL && job->origin != JOB_OF_NODE && !job->is_light &&
           atomic_load(&job->progress.phase) != PHASE_STARTING &&
           !atomic_load_explicit(&job->waiter->sleeps, memory_order_relaxed);
}

/* Under jobs.mu. The strongest claim of this node's jobs and routines. */
static enum job_claim
claim_of_node(struct jobs *jobs, bool is_primary)
{
    bool holds = !is_primary && jobs->protocol.holder_count > 0;
    for (unsigned i = 0; i < ROUTINE_COUNT; i++) {
        holds = holds || jobs->routines[i].claim == CLAIM_HOLDS;
    }
    enum job_claim claim = holds ? CLAIM_HOLDS : CLAIM_NONE;
    LIST_EACH(it, &jobs->all)
    {
        const struct job *job = LIST_ITEM(it, struct job, link);
        bool goes_by_progress = is_primary && job->origin != JOB_OF_TURN;
        claim = MAX(claim, !goes_by_progress ? job->claim
                           : gets_on(job)    ? CLAIM_HOLDS
                                             : CLAIM_NONE);
    }
    return claim;
}

bool
turn__is_held_by(struct jobs *jobs, enum turn_kind task)
{
    LIST_EACH(it, &jobs->all)
    {
        const struct job *job = LIST_ITEM(it, struct job, link);
        if (job->claim == CLAIM_HOLDS && job->work.kind == kinds[task].work) {
            return true;
        }
    }
    return false;
}

void
turns_answer(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    unsigned kind = read_u8(&in);
    uint64_t position = read_u64(&in);
    bool has_task =
        !in.failed && kind < TURN_TASKS && !store_is_under_repair(jobs->services->store);
    bool is_primary = role_is_primary(jobs->services->role);
    mutex_lock(&jobs->mu);
    enum job_claim claim = claim_of_node(jobs, is_primary);
    bool is_unsure = has_task && jobs->turns[kind].looked_position < position;
    uint8_t intent = cluster_pages_hang(jobs->services->cluster) ? INTENT_IDLE
                     : claim == CLAIM_HOLDS                      ? INTENT_WORKS
                     : claim == CLAIM_WANTS                      ? (uint8_t)intent_of_wish(jobs)
                     : is_unsure                                 ? INTENT_UNSURE
                                                                 : INTENT_IDLE;
    if (intent == INTENT_UNSURE && jobs->turns[kind].has_looked && !jobs->stopping) {
        scheduler_wake(jobs->services->scheduler, kinds[kind].task);
    }
    mutex_unlock(&jobs->mu);
    peer_reply(jobs->services, caller, slice_make(&intent, 1));
}

/* ---- asking ---- */

/* Work on a disk that hangs does not end, so that node counts as silent. */
static enum intent
read_intent(const struct member_state *member, const struct peer_answer *answer)
{
    if (member->self || !member->connected) {
        return INTENT_IDLE;
    }
    if (answer->bytes.size != 1 || answer->bytes.data[0] >= INTENT_SILENT) {
        return INTENT_SILENT;
    }
    enum intent intent = (enum intent)answer->bytes.data[0];
    return intent == INTENT_WORKS && troubles_have(member->trouble, ACKNOWLEDGES_NOTHING)
               ? INTENT_SILENT
               : intent;
}

int64_t
turn_timeout_ns(const struct jobs *jobs)
{
    return JOB_SECOND_NS * __atomic_load_n(&jobs->services->settings.maintenance_turn_timeout,
                                           __ATOMIC_RELAXED);
}

/* "": nobody. */
static void
say_who_is_awaited(struct turn *turn, const char *name)
{
    char *message = turn->job->parts[0].message;
    mutex_lock(&turn->jobs->mu);
    message[0] = '\0';
    if (name[0] != '\0') {
        snprintf(message, JOB_TEXT_BYTES, "waits for %s", name);
    }
    mutex_unlock(&turn->jobs->mu);
}

static struct waiter *
waiter_of(const struct turn *turn)
{
    return turn->kind == TURN_STATEMENT
               ? turn->job->waiter
               : scheduler_waiter(turn->jobs->services->scheduler, kinds[turn->kind].task);
}

enum asked { ASK_ALL, ASK_PRIMARY };

static bool
is_asked(const struct cluster_state *state, unsigned member_no, enum asked asked)
{
    return asked == ASK_ALL || state->members[member_no].member.id == state->leader_id;
}

/* Those who are not to be asked are shown as not connected. */
static void
list_members(struct jobs *jobs, enum asked asked, struct cluster_state *state_out)
{
    cluster_state(jobs->services->cluster, state_out);
    int64_t now_ns = clock_monotonic_ns(jobs->services->env.clock);
    for (unsigned i = 0; i < state_out->member_count; i++) {
        struct member_state *member = &state_out->members[i];
        member->connected = member->connected && now_ns - member->heard_ns < DOUBT_NS &&
                            is_asked(state_out, i, asked);
    }
}

struct question {
    enum turn_kind kind;
    uint64_t position;
    struct waiter *waiter;
    enum intent own;
    enum asked asked;
};

/* False also after a cancel. awaited_out: the name of a node that is in the way, or "". */
static bool
is_way_free(struct jobs *jobs, struct question question, char awaited_out[NODE_NAME_MAX])
{
    struct cluster_state state;
    struct peer_replies replies;
    uint8_t body[9] = {(uint8_t)question.kind};
    put_u64(body + 1, question.position);
    const struct peer_call call = {.kind = PEER_CALL_TURN,
                                   .body = slice_make(body, sizeof(body)),
                                   .waiter = question.waiter};
    awaited_out[0] = '\0';
    list_members(jobs, question.asked, &state);
    if (peer_call_all(jobs->services, &state, &call, &replies, &(struct diag){0}) !=
        STATUS_OK) {
        return false;
    }
    struct turn_round round = {.own = question.own,
                               .now_ns = clock_monotonic_ns(jobs->services->env.clock),
                               .timeout_ns = turn_timeout_ns(jobs),
                               .count = state.member_count};
    bool is_before_self = true;
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        is_before_self = is_before_self && !member->self;
        round.answers[i] = (struct turn_answer){
            .id = member->member.id,
            .intent = read_intent(member, &replies.of[i]),
            .is_asked = is_asked(&state, i, question.asked),
            .comes_first = is_before_self || member->member.id == state.leader_id};
    }
    peer_replies_deinit(&replies);
    mutex_lock(&jobs->mu);
    int awaited = turn_protocol_judge(&jobs->protocol, &round);
    mutex_unlock(&jobs->mu);
    if (awaited >= 0) {
        snprintf(awaited_out, NODE_NAME_MAX, "%s", state.members[awaited].member.name);
    }
    return awaited < 0;
}

/* Nobody is unsure about position 0. The timeout alone would wait for a lagging node for good,
 * because each routine of either node changes the intent that it has noted. */
static uint64_t
awaited_position(const struct turn *turn)
{
    int64_t waited_ns = clock_monotonic_ns(turn->jobs->services->env.clock) - turn->wanted_ns;
    int64_t timeout_ns = intent_timeout_ns(INTENT_UNSURE, turn_timeout_ns(turn->jobs));
    return waited_ns > timeout_ns ? 0 : turn->position;
}

static bool
has_right_of_way(struct turn *turn, enum intent own, enum asked asked)
{
    char awaited[NODE_NAME_MAX];
    const struct question question = {turn->kind, awaited_position(turn), waiter_of(turn), own,
                                      asked};
    bool is_free = is_way_free(turn->jobs, question, awaited);
    say_who_is_awaited(turn, awaited);
    return is_free;
}

/* ---- taking and giving back ---- */

/* Returns the intent that the claim stands for. */
static enum intent
make_claim(struct turn *turn, enum job_claim claim)
{
    struct jobs *jobs = turn->jobs;
    mutex_lock(&jobs->mu);
    turn->job->claim = claim;
    enum intent intent = claim == CLAIM_HOLDS ? INTENT_WORKS : intent_of_wish(jobs);
    mutex_unlock(&jobs->mu);
    return intent;
}

/* True: the node had the turn already, and the job shares it now. */
static bool
join_holder(struct turn *turn)
{
    struct jobs *jobs = turn->jobs;
    mutex_lock(&jobs->mu);
    bool joins = turn_protocol_join(&jobs->protocol);
    mutex_unlock(&jobs->mu);
    return joins;
}

/* A node that has just started cannot tell yet whether another one is down. */
static bool
knows_who_is_up(struct jobs *jobs)
{
    if (clock_monotonic_ns(jobs->services->env.clock) - jobs->opened_ns > DOUBT_NS) {
        return true;
    }
    struct cluster_state state;
    cluster_state(jobs->services->cluster, &state);
    bool knows = state.member_count > 0;
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        knows = knows && (member->self || member->member.id == 0 || member->connected_ns != 0);
    }
    return knows;
}

static bool
win(struct turn *turn)
{
    struct jobs *jobs = turn->jobs;
    bool wins = role_is_primary(turn->jobs->services->role) ||
                (knows_who_is_up(turn->jobs) &&
                 has_right_of_way(turn, make_claim(turn, CLAIM_WANTS), ASK_ALL) &&
                 has_right_of_way(turn, make_claim(turn, CLAIM_HOLDS), ASK_ALL));
    if (wins) {
        mutex_lock(&jobs->mu);
        turn_protocol_hold(&jobs->protocol);
        mutex_unlock(&jobs->mu);
    }
    return wins;
}

static bool
try_to_hold(struct turn *turn)
{
    turn->is_held = join_holder(turn) || win(turn);
    UNUSED(make_claim(turn, turn->is_held ? CLAIM_HOLDS : CLAIM_WANTS));
    if (turn->is_held) {
        turn->job->turn = turn;
        say_who_is_awaited(turn, "");
    }
    return turn->is_held;
}

/* Under jobs.mu. */
static void
release(struct jobs *jobs)
{
    turn_protocol_release(&jobs->protocol, clock_monotonic_ns(jobs->services->env.clock));
}

/* False: the job is cancelled. */
static bool
pause_briefly(struct turn *turn)
{
    struct waiter *waiter = waiter_of(turn);
    waiter_arm(waiter);
    STATUS_IGNORED(waiter_wait(waiter, clock_monotonic_ns(turn->jobs->services->env.clock) +
                                           TURN_POLL_NS));
    return !waiter_cancelled(waiter);
}

enum status
turn__take(struct job *job, struct turn *turn_out, struct diag *diag)
{
    *turn_out = (struct turn){.jobs = job->jobs, .kind = TURN_STATEMENT, .job = job};
    while (!try_to_hold(turn_out)) {
        if (!pause_briefly(turn_out)) {
            return waiter_report_cancel(job->waiter, diag);
        }
    }
    turn__give_way(turn_out); /* it may have joined a holder that pauses */
    return waiter_cancelled(job->waiter) ? waiter_report_cancel(job->waiter, diag) : STATUS_OK;
}

/* True: this node is a replica, and the primary works. It asks once in GIVE_WAY_NS. */
static bool
must_give_way(void *arg)
{
    struct turn *turn = arg;
    struct jobs *jobs = turn->jobs;
    if (clock_monotonic_ns(jobs->services->env.clock) - turn->asked_ns < GIVE_WAY_NS) {
        return false;
    }
    if (!role_is_primary(jobs->services->role) &&
        !has_right_of_way(turn, INTENT_WORKS, ASK_PRIMARY)) {
        return true;
    }
    say_who_is_awaited(turn, "");
    turn->asked_ns = clock_monotonic_ns(jobs->services->env.clock);
    return false;
}

void
turn__give_way(struct turn *turn)
{
    while (!waiter_cancelled(waiter_of(turn)) && must_give_way(turn)) {
        if (turn->stops) {
            waiter_cancel(waiter_of(turn));
        } else {
            UNUSED(pause_briefly(turn));
        }
    }
}

/* A checkpoint that paused would hold up all who need one. So the job leaves it, which stops it
 * unless somebody else needs it, and asks for another one after its own pause. Writers add
 * pages between two tries, so after turn_timeout the job stays. */
enum status
turn_checkpoint(struct turn *turn, struct diag *diag)
{
    struct jobs *jobs = turn->jobs;
    struct waiter *waiter = waiter_of(turn);
    int64_t begun_ns = clock_monotonic_ns(jobs->services->env.clock);
    while (clock_monotonic_ns(jobs->services->env.clock) - begun_ns < turn_timeout_ns(jobs)) {
        struct checkpoint_watch watch = {
            .leaves = must_give_way, .arg = turn, .every_ns = GIVE_WAY_NS};
        TRY(checkpoint_wait_watching(jobs->checkpointer, waiter, &watch, diag));
        if (!watch.has_left) {
            return STATUS_OK;
        }
        turn__give_way(turn);
        if (waiter_cancelled(waiter)) {
            return waiter_report_cancel(waiter, diag);
        }
    }
    return checkpoint_wait(jobs->checkpointer, waiter, diag);
}

void
turn__give_back(struct turn *turn)
{
    struct jobs *jobs = turn->jobs;
    turn->job->turn = NULL;
    mutex_lock(&jobs->mu);
    turn->job->claim = CLAIM_NONE;
    if (turn->is_held) {
        release(turn->jobs);
    }
    mutex_unlock(&jobs->mu);
}

/* ---- a task ---- */

static void
queue_job(struct turn *turn)
{
    struct jobs *jobs = turn->jobs;
    turn->position = store_applied_index(jobs->services->store);
    turn->wanted_ns = clock_monotonic_ns(jobs->services->env.clock);
    mutex_lock(&jobs->mu);
    turn->job =
        job__add(jobs, JOB_OF_TURN, kinds[turn->kind].operation, kinds[turn->kind].target);
    turn->job->parts[0].status = JOB_QUEUED;
    mutex_unlock(&jobs->mu);
}

static void
start_job(struct turn *turn)
{
    struct job *job = turn->job;
    mutex_lock(&turn->jobs->mu);
    job->parts[0].status = JOB_RUNNING;
    mutex_unlock(&turn->jobs->mu);
    job__start(job, waiter_of(turn));
    job__begin_stage(job, 1);
    job__begin_work(job, (struct work){.kind = kinds[turn->kind].work});
}

bool
turn_try(struct turn *turn)
{
    if (turn->job == NULL) {
        queue_job(turn);
    }
    if (!turn->is_held && try_to_hold(turn)) {
        start_job(turn);
    }
    return turn->is_held;
}

/* The job ends before the node's turn does, so that the records of two nodes never overlap. */
void
turn_end(struct turn *turn, uint64_t position, const struct diag *failure)
{
    struct jobs *jobs = turn->jobs;
    if (turn->is_held) {
        job__finish(turn->job, failure);
    }
    mutex_lock(&jobs->mu);
    if (turn->is_held) {
        release(jobs);
    } else if (turn->job != NULL) {
        job__delete(turn->job);
    }
    jobs->turns[turn->kind] =
        (struct turn_state){.has_looked = true, .looked_position = position};
    mutex_unlock(&jobs->mu);
    *turn = (struct turn){.jobs = jobs, .kind = turn->kind};
}

/* ---- a routine ---- */

static void
make_routine_claim(struct jobs *jobs, enum routine routine, enum job_claim claim)
{
    mutex_lock(&jobs->mu);
    jobs->routines[routine].claim = claim;
    mutex_unlock(&jobs->mu);
}

bool
turn_take_if_free(struct jobs *jobs, enum routine routine, struct waiter *waiter)
{
    char awaited[NODE_NAME_MAX];
    struct question question = {
        .kind = TURN_STATEMENT, .waiter = waiter, .own = INTENT_IDLE, .asked = ASK_ALL};
    bool wins = knows_who_is_up(jobs) && is_way_free(jobs, question, awaited);
    if (wins) {
        make_routine_claim(jobs, routine, CLAIM_HOLDS);
        question.own = INTENT_WORKS;
        wins = is_way_free(jobs, question, awaited);
    }
    make_routine_claim(jobs, routine, wins ? CLAIM_HOLDS : CLAIM_WANTS);
    return wins;
}

void
turn__stop_for_primary(struct job *job)
{
    job->routine_turn =
        (struct turn){.jobs = job->jobs, .kind = TURN_STATEMENT, .job = job, .stops = true};
    job->turn = &job->routine_turn;
}

void
turn_end_routine(struct jobs *jobs, enum routine routine)
{
    make_routine_claim(jobs, routine, CLAIM_NONE);
}
