/* jobs.c: the jobs of this node: their life, their progress, and their pace.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/types/utf8.h"

#include <stdio.h>
#include <stdlib.h>

#define ENDED_JOBS_MAX 64U
#define WORK_SLICE_NS (JOB_SECOND_NS / 2000)
#define REST_NS_MAX (JOB_SECOND_NS / 50)
#define RESTS_PER_WORK 3
#define BUSY_NS (JOB_SECOND_NS / 20) /* after an entry of the log */

void
job__copy_text(char copy[JOB_TEXT_BYTES], const char *text)
{
    snprintf(copy, JOB_TEXT_BYTES, "%.*s", JOB_TEXT_BYTES - 1, text);
    UNUSED(utf8_mend(copy));
}

/* ---- pace ---- */

/* How many times as long as it has worked the job rests. Work that holds writers up, or that
 * keeps up with them, never rests. */
static int64_t
rests_per_work(const struct job *job)
{
    bool rests;
    switch (work_properties(job->work.kind)->rests) {
    case RESTS_ELSEWHERE:
        rests = job->origin == JOB_OF_OTHER;
        break;
    case RESTS_ON_REPLICA:
        rests = job->origin == JOB_OF_TURN && !role_is_primary(job->jobs->services->role);
        break;
    case RESTS_ALWAYS:
        rests = true;
        break;
    default:
        rests = false;
    }
    return rests && !job->keeps_up ? RESTS_PER_WORK : 0;
}

/* While transactions commit, a job takes a share of one processor, in short slices. */
static void
rest_if_busy(struct job *job)
{
    struct clock *clock = job->jobs->services->env.clock;
    int64_t now_ns = clock_monotonic_ns(clock), worked_ns = now_ns - job->rested_ns;
    if (worked_ns < WORK_SLICE_NS) {
        return;
    }
    uint64_t index = store_applied_index(job->jobs->services->store);
    if (index != job->seen_index) {
        job->seen_index = index;
        job->busy_ns = now_ns + BUSY_NS;
    }
    int64_t rests = now_ns < job->busy_ns ? rests_per_work(job) : 0;
    if (rests > 0) {
        const struct time_charge charge = {.worked_ns = worked_ns,
                                           .rests_per_work = rests,
                                           .rest_ns_max = REST_NS_MAX,
                                           .now_ns = now_ns};
        rate_limiter_rest(&job->limiter, charge, job->waiter);
    }
    if (job->turn != NULL) {
        turn__give_way(job->turn);
    }
    job->rested_ns = clock_monotonic_ns(clock);
}

static void
pace(struct progress *progress)
{
    struct job *job = CONTAINER_OF(progress, struct job, progress);
    rest_if_busy(job);
    work__keep_room(job);
}

/* ---- progress ---- */

const struct job *
job__doer(const struct job *job)
{
    enum task_kind task = work_properties(job->work.kind)->awaited_task;
    LIST_EACH(it, &job->jobs->all)
    {
        const struct job *other = LIST_ITEM(it, struct job, link);
        if (task != TASK_NONE &&
            other->waiter == scheduler_waiter(job->jobs->services->scheduler, task)) {
            return other;
        }
    }
    return job;
}

double
job__work_share(const struct job *job)
{
    static const struct {
        double from, to;
    } shares[PHASE_COUNT] = {[PHASE_VACUUMING] = {0, 1},     [PHASE_SAMPLING] = {0, 0.9},
                             [PHASE_READING] = {0, 0.6},     [PHASE_LOADING] = {0.6, 0.95},
                             [PHASE_WAITING] = {0.95, 0.95}, [PHASE_CATCHING_UP] = {0.95, 0.95},
                             [PHASE_WRITING] = {0, 0.9},     [PHASE_MOVING] = {0, 0.95},
                             [PHASE_VERIFYING] = {0, 0.2},   [PHASE_RESTORING] = {0.2, 0.95},
                             [PHASE_COMPACTING] = {0, 1},    [PHASE_DISCARDING] = {0, 0.3},
                             [PHASE_ERASING] = {0.3, 1}};
    job = job__doer(job);
    int phase = atomic_load(&job->progress.phase);
    double done = (double)atomic_load(&job->progress.done);
    double total = (double)atomic_load(&job->progress.total);
    double share = shares[phase].from + (shares[phase].to - shares[phase].from) *
                                            (total == 0 ? 0 : MIN(done / total, 1));
    if (job->work.kind == WORK_COMPACT) { /* its vacuum is the first half */
        return phase == PHASE_COMPACTING ? 0.5 + share / 2 : share / 2;
    }
    return share;
}

/* `inner` is the share of the thing that is under way. */
static double
share_of(struct job_step step, double inner)
{
    return step.begun == 0
               ? 0
               : ((double)(step.begun - 1) + inner) / (double)MAX(step.count, step.begun);
}

double
job__own_share(struct job *job)
{
    struct job_part *own = &job->parts[0];
    if (own->status == JOB_RUNNING) {
        double work = job->work.kind == WORK_NONE ? 1 : job__work_share(job);
        own->share =
            MAX(own->share,
                share_of(job->statement, share_of(job->stage, share_of(job->piece, work))));
    }
    return own->share;
}

void
job__begin_stage(struct job *job, size_t work_count)
{
    mutex_lock(&job->jobs->mu);
    job->stage.begun++;
    job->piece = (struct job_step){.count = work_count};
    mutex_unlock(&job->jobs->mu);
}

void
job__begin_work(struct job *job, struct work work)
{
    bool is_light = work__is_light(job->jobs->services->store, work);
    mutex_lock(&job->jobs->mu);
    job->work = work;
    job->is_light = is_light;
    job->piece.begun += work.kind != WORK_NONE;
    progress_begin(job->waiter, PHASE_STARTING, 0);
    mutex_unlock(&job->jobs->mu);
}

/* ---- life ---- */

/* Ids rise with the time. The last three digits tell nodes apart. */
static uint64_t
next_id(struct jobs *jobs)
{
    jobs->last_ms =
        MAX(jobs->last_ms + 1, (uint64_t)clock_wall_us(jobs->services->env.clock) / 1000);
    return jobs->last_ms * 1000 +
           hash128(slice_from_text(jobs->services->settings.instance_name), 0).low % 1000;
}

struct job *
job__add(struct jobs *jobs, enum job_origin origin, const char *operation, const char *target)
{
    ASSERT(mutex_held(&jobs->mu));
    struct job *job = calloc(1, sizeof(*job));
    ASSERT(job != NULL);
    job->progress.yield = pace;
    job->jobs = jobs;
    job->origin = origin;
    job->id = next_id(jobs);
    job->statement = (struct job_step){.begun = 1, .count = 1};
    job->part_count = 1;
    job->parts[0].status = JOB_RUNNING;
    snprintf(job->operation, sizeof(job->operation), "%s", operation);
    job__copy_text(job->target, target);
    snprintf(job->parts[0].node, NODE_NAME_MAX, "%s", jobs->services->settings.instance_name);
    list_push_back(&jobs->all, &job->link);
    return job;
}

void
job__start(struct job *job, struct waiter *waiter)
{
    struct jobs *jobs = job->jobs;
    job->rested_ns = clock_monotonic_ns(jobs->services->env.clock);
    job->seen_index = store_applied_index(jobs->services->store);
    waiter->progress = &job->progress;
    mutex_lock(&jobs->mu);
    job->waiter = waiter;
    job->parts[0].started_us = clock_wall_us(jobs->services->env.clock);
    mutex_unlock(&jobs->mu);
}

struct job *
job__start_work(struct jobs *jobs, enum job_origin origin, const char *operation,
                const char *target, struct waiter *waiter, struct work work)
{
    mutex_lock(&jobs->mu);
    struct job *job = job__add(jobs, origin, operation, target);
    mutex_unlock(&jobs->mu);
    job__start(job, waiter);
    job__begin_stage(job, 1);
    job__begin_work(job, work);
    return job;
}

void
job__end_part(const struct job *job, struct job_part *part, enum job_status status,
              const char *message)
{
    ASSERT(mutex_held(&job->jobs->mu));
    part->status = status;
    part->ended_us = clock_wall_us(job->jobs->services->env.clock);
    part->share = status == JOB_COMPLETED ? 1 : part->share;
    if (message != NULL) {
        job__copy_text(part->message, message);
    }
}

void
job__delete(struct job *job)
{
    list_remove(&job->link);
    buf_deinit(&job->statements);
    free(job);
}

static void
forget_oldest(struct jobs *jobs)
{
    struct job *oldest = NULL;
    unsigned count = 0;
    LIST_EACH(it, &jobs->all)
    {
        struct job *job = LIST_ITEM(it, struct job, link);
        if (job->parts[0].ended_us != 0) {
            count++;
            oldest = oldest == NULL || job->parts[0].ended_us < oldest->parts[0].ended_us
                         ? job
                         : oldest;
        }
    }
    if (count > ENDED_JOBS_MAX) {
        job__delete(oldest);
    }
}

/* Busy tables are vacuumed each second, which would push the users' jobs out of the list. */
static bool
is_worth_keeping(const struct job *job)
{
    const struct job_part *own = &job->parts[0];
    return job->origin == JOB_OF_USER ||
           (job->origin == JOB_OF_TURN && own->status == JOB_COMPLETED) ||
           (job->origin != JOB_OF_OTHER &&
            own->ended_us - own->started_us >= JOB_SECOND_NS / 1000);
}

void
job__finish(struct job *job, const struct diag *failure)
{
    struct jobs *jobs = job->jobs;
    enum job_status status = failure == NULL                       ? JOB_COMPLETED
                             : failure->status == STATUS_CANCELLED ? JOB_CANCELLED
                                                                   : JOB_FAILED;
    job->waiter->progress = NULL;
    mutex_lock(&jobs->mu);
    UNUSED(job__own_share(job));
    job->waiter = NULL;
    job->claim = CLAIM_NONE;
    job->work = (struct work){0};
    buf_deinit(&job->statements);
    job__end_part(job, &job->parts[0], status, failure == NULL ? NULL : failure->message);
    for (unsigned i = 1; i < job->part_count; i++) {
        if (job->parts[i].status <= JOB_RUNNING) {
            job__end_part(job, &job->parts[i], JOB_CANCELLED, "the job has ended");
        }
    }
    if (is_worth_keeping(job)) {
        forget_oldest(jobs);
    } else {
        job__delete(job);
    }
    mutex_unlock(&jobs->mu);
}

/* ---- for sql ---- */

/* The statements of the runner's session belong to the job that the runner has started. */
static enum status
begin(void *arg, const struct job_request *request, struct job **job_out, struct diag *diag)
{
    struct jobs *jobs = arg;
    struct waiter *waiter = request->waiter;
    TRY(waiter_leave_lane(waiter, diag));
    bool is_new = waiter->progress == NULL;
    mutex_lock(&jobs->mu);
    struct job *job = is_new ? job__add(jobs, JOB_OF_USER, request->operation, request->target)
                             : CONTAINER_OF(waiter->progress, struct job, progress);
    job->session_no = request->session_no;
    job->is_vacuum_full = request->is_vacuum_full;
    job->stage = (struct job_step){.count = request->stage_count};
    if (job->cancel_wanted) { /* each statement begins with a waiter that is not cancelled */
        waiter_cancel(waiter);
    }
    mutex_unlock(&jobs->mu);
    if (is_new) {
        job__start(job, waiter);
    }
    *job_out = job;
    return STATUS_OK;
}

static void
end(struct job *job, const struct diag *failure)
{
    if (job->statements.size == 0) {
        job__finish(job, failure);
    }
}

const struct job_ops jobs_ops = {.begin = begin,
                                 .begin_stage = job__begin_stage,
                                 .begin_work = job__begin_work,
                                 .on_each_node = tour__run,
                                 .end = end};

/* ---- cancel: the request is the id, the reply one byte that says "found" ---- */

void
jobs_answer_cancel(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    uint64_t id = read_u64(&in);
    uint8_t found = 0;
    mutex_lock(&jobs->mu);
    LIST_EACH(it, &jobs->all)
    {
        struct job *job = LIST_ITEM(it, struct job, link);
        if (job->id == id && job->origin == JOB_OF_USER &&
            job->parts[0].status <= JOB_RUNNING) {
            found = 1;
            job->cancel_wanted = true;
            if (job->waiter != NULL) {
                waiter_cancel(job->waiter);
            } else if (job->parts[0].status == JOB_QUEUED) {
                buf_deinit(&job->statements);
                job__end_part(job, &job->parts[0], JOB_CANCELLED, "cancelled before its start");
            }
        }
    }
    forget_oldest(jobs);
    mutex_unlock(&jobs->mu);
    peer_reply(jobs->services, caller, slice_make(&found, 1));
}

enum status
jobs_cancel(struct jobs *jobs, uint64_t id, struct waiter *waiter, struct diag *diag)
{
    struct cluster_state state;
    struct peer_replies replies;
    uint8_t body[8];
    put_u64(body, id);
    cluster_state(jobs->services->cluster, &state);
    const struct peer_call call = {
        .kind = PEER_CALL_JOB_CANCEL, .body = slice_make(body, sizeof(body)), .waiter = waiter};
    TRY(peer_call_all(jobs->services, &state, &call, &replies, diag));
    bool found = false;
    for (unsigned i = 0; i < state.member_count; i++) {
        found = found || (replies.of[i].bytes.size > 0 && replies.of[i].bytes.data[0] != 0);
    }
    peer_replies_deinit(&replies);
    return found ? STATUS_OK : STATUS_NOT_FOUND;
}

/* ---- the node's life ---- */

struct jobs *
jobs_new(struct services *services)
{
    struct jobs *jobs = arena_new(&services->arena, struct jobs);
    jobs->services = services;
    mutex_init(&jobs->mu, LOCK_RANK_MAILBOX);
    cond_init(&jobs->has_order);
    list_init(&jobs->all);
    return jobs;
}

void
jobs_open(struct jobs *jobs, struct checkpointer *checkpointer, struct tablespaces *tablespaces)
{
    jobs->checkpointer = checkpointer;
    jobs->tablespaces = tablespaces;
    jobs->opened_ns = clock_monotonic_ns(jobs->services->env.clock);
    schedule__load(jobs);
}

void
jobs_stop(struct jobs *jobs)
{
    waiter_cancel_for(scheduler_waiter(jobs->services->scheduler, TASK_JOBS), CANCEL_SHUTDOWN);
    /* Auto-vacuum resets any other cancel, because it stops itself with one. */
    waiter_cancel_for(scheduler_waiter(jobs->services->scheduler, TASK_VACUUM),
                      CANCEL_SHUTDOWN);
    workers__stop(jobs);
}

void
jobs_delete(struct jobs *jobs)
{
    LIST_EACH(it, &jobs->all)
    {
        job__delete(LIST_ITEM(it, struct job, link));
    }
    buf_deinit(&jobs->due_tables);
    buf_deinit(&jobs->computed_indexes);
    changed__deinit(&jobs->changed_tables);
    cond_deinit(&jobs->has_order);
    mutex_deinit(&jobs->mu);
}
