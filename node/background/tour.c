/* tour.c: a stage of a job on every node: this one first, then the others, one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"

#include <inttypes.h>
#include <stdio.h>

/* One node's turn. */
struct visit {
    struct job *job;
    const struct job_tour *tour;
    struct job_part *part;
    uint64_t member_id; /* of another node; 0: it has not joined yet */
    size_t piece_no;
    unsigned counts[WORK_ON_EACH_NODE_END]; /* of the pieces that are done, by kind */
    unsigned skipped_count;
    struct work_result sum;
    bool keeps_old_trees;
    bool keeps_values;            /* of dropped columns */
    char failure[JOB_TEXT_BYTES]; /* "": none */
};

static bool
is_here(const struct visit *visit)
{
    return visit->part == &visit->job->parts[0];
}

/* ---- what a node has done ---- */

static void
add_result(struct visit *visit, struct work work, const struct work_result *result)
{
    if (result->is_skipped) {
        visit->skipped_count++;
        return;
    }
    visit->counts[work.kind]++;
    visit->sum.versions += result->versions;
    visit->sum.entries += result->entries;
    visit->sum.moved += result->moved;
    visit->sum.position = result->position;
    visit->sum.keeps_space = result->keeps_space;
    visit->keeps_values |= work.kind == WORK_ERASE && result->keeps_space;
    visit->keeps_old_trees = visit->keeps_old_trees || work.kind == WORK_REBUILD_INDEX;
}

static void
describe(const struct visit *visit, struct buf *text)
{
    const unsigned *counts = visit->counts;
    if (visit->keeps_values) {
        buf_append_text(text, "; keeps values of dropped columns for older transactions, so "
                              "repeat the statement when they have ended");
    }
    unsigned vacuumed = counts[WORK_VACUUM] + counts[WORK_COMPACT];
    if (vacuumed > 0) {
        buf_printf(text,
                   "; vacuumed %u table%s, removed %" PRIu64 " row versions and %" PRIu64
                   " index entries",
                   vacuumed, vacuumed == 1 ? "" : "s", visit->sum.versions, visit->sum.entries);
    }
    if (counts[WORK_COMPACT] > 0) {
        buf_printf(text, "; moved %" PRIu64 " rows together", visit->sum.moved);
    }
    unsigned built = counts[WORK_REBUILD_INDEX] + counts[WORK_AWAIT_INDEX];
    if (built > 0) {
        buf_printf(text, "; built %u index%s", built, built == 1 ? "" : "es");
    }
    if (counts[WORK_RELEASE_SPACE] > 0) {
        buf_append_text(text, visit->sum.keeps_space
                                  ? "; frees the old pages when older transactions have ended"
                                  : "; freed the old pages");
    }
    if (counts[WORK_CHECKPOINT] > 0) {
        buf_printf(text, "; checkpoint at position %" PRIu64, visit->sum.position);
    }
    for (unsigned kind = 0; kind < WORK_ON_EACH_NODE_END; kind++) {
        if (counts[kind] > 0 && work_properties((enum work_kind)kind)->outcome != NULL) {
            buf_printf(text, "; %s", work_properties((enum work_kind)kind)->outcome);
        }
    }
    if (visit->skipped_count > 0) {
        buf_printf(text, "; skipped %u dropped object%s", visit->skipped_count,
                   visit->skipped_count == 1 ? "" : "s");
    }
    buf_append_text(text, text->size == 0 ? "; nothing to do" : "");
    buf_u8(text, 0);
}

static void
report(const struct visit *visit, bool is_alone)
{
    struct job *job = visit->job;
    struct buf text = BUF_EMPTY;
    describe(visit, &text);
    const struct node_outcome outcome = {
        .node = visit->part->node,
        .succeeded = visit->failure[0] == '\0' && !visit->keeps_values,
        .sentence = visit->failure[0] != '\0' ? visit->failure : (const char *)text.data + 2,
        .is_alone = is_alone};
    mutex_lock(&job->jobs->mu);
    if (is_here(visit)) {
        job__copy_text(visit->part->message, outcome.sentence);
    } else if (visit->part->status != JOB_FAILED) { /* in an earlier statement of the job */
        bool has_more = job->statement.begun < job->statement.count;
        job__end_part(job, visit->part,
                      !outcome.succeeded ? JOB_FAILED
                      : has_more         ? JOB_QUEUED
                                         : JOB_COMPLETED,
                      outcome.sentence);
        visit->part->ended_us = visit->part->status == JOB_QUEUED ? 0 : visit->part->ended_us;
    }
    mutex_unlock(&job->jobs->mu);
    visit->tour->tell(visit->tour->arg, &outcome);
    buf_deinit(&text);
}

/* ---- one node ---- */

static void
note_report(void *arg, const struct work_report *report)
{
    struct visit *visit = arg;
    struct job *job = visit->job;
    struct job_part *part = visit->part;
    double of_tour =
        ((double)visit->piece_no + MIN(report->share, 1)) / (double)visit->tour->count;
    mutex_lock(&job->jobs->mu);
    part->status = part->status == JOB_QUEUED ? JOB_RUNNING : part->status;
    if (part->status == JOB_RUNNING) {
        job__copy_text(part->message, report->message);
    }
    part->started_us = part->started_us != 0 ? part->started_us
                                             : clock_wall_us(job->jobs->services->env.clock);
    part->share = MAX(part->share, ((double)(job->statement.begun - 1) + of_tour) /
                                       (double)job->statement.count);
    mutex_unlock(&job->jobs->mu);
}

static enum status
run_there(struct visit *visit, struct work work, struct diag *diag)
{
    struct job *job = visit->job;
    if (visit->member_id == 0) {
        job__copy_text(visit->failure, "has not joined the cluster yet");
        return STATUS_OK;
    }
    const struct work_order order = {
        .job_id = job->id,
        .piece_no = (uint64_t)job->statement.begun << 32 | visit->piece_no,
        .position =
            work.kind == WORK_CHECKPOINT ? 0 : store_applied_index(job->jobs->services->store),
        .work = work};
    const struct work_watcher watcher = {job->waiter, note_report, visit};
    struct work_report answer;
    note_report(visit, &(struct work_report){0});
    TRY(workers__ask(job->jobs, visit->member_id, &order, &watcher, &answer, diag));
    if (answer.state == WORK_DONE) {
        add_result(visit, work, &answer.result);
    } else {
        job__copy_text(visit->failure, answer.message);
    }
    return STATUS_OK;
}

static enum status
run_here(struct visit *visit, struct work work, struct diag *diag)
{
    struct work_result result;
    const struct job_tour *tour = visit->tour;
    job__begin_work(visit->job, work);
    TRY(tour->prepare == NULL ? STATUS_OK : tour->prepare(tour->arg, work));
    enum status status = work__run(visit->job, work, &result, diag);
    if (status == STATUS_OK) {
        job__begin_work(visit->job, (struct work){0});
        add_result(visit, work, &result);
    } else if (tour->follows_commit && status != STATUS_CANCELLED) {
        job__copy_text(visit->failure, diag->message[0] != '\0' ? diag->message : "failed");
        diag_clear(diag);
        return STATUS_OK;
    }
    return status;
}

/* A replaced tree is freed after the next entry of the log, which an idle cluster lacks. */
static void
let_old_trees_go(struct visit *visit)
{
    struct jobs *jobs = visit->job->jobs;
    if (visit->keeps_old_trees && role_is_primary(jobs->services->role)) {
        STATUS_IGNORED(log_waits_commit_barrier(jobs->services->log_waits,
                                                store_writer_term(jobs->services->store),
                                                &(struct diag){0}));
    }
    visit->keeps_old_trees = false;
}

static enum status
visit_node(struct visit *visit, struct diag *diag)
{
    for (; visit->piece_no < visit->tour->count && visit->failure[0] == '\0';
         visit->piece_no++) {
        struct work work = visit->tour->works[visit->piece_no];
        if (work.kind == WORK_RELEASE_SPACE) {
            let_old_trees_go(visit);
        }
        if (is_here(visit)) {
            TRY(run_here(visit, work, diag));
        } else if (!object_is_temporary(work.table)) {
            TRY(run_there(visit, work, diag));
        }
    }
    let_old_trees_go(visit);
    return STATUS_OK;
}

/* ---- all nodes ---- */

/* NULL: the members have changed so often that the job has no room for another one. */
static struct job_part *
part_of(struct job *job, const char *name)
{
    mutex_lock(&job->jobs->mu);
    unsigned no = 1;
    while (no < job->part_count && strcmp(job->parts[no].node, name) != 0) {
        no++;
    }
    if (no == job->part_count && no < CLUSTER_MEMBERS_MAX) {
        snprintf(job->parts[job->part_count++].node, NODE_NAME_MAX, "%s", name);
    }
    mutex_unlock(&job->jobs->mu);
    return no < CLUSTER_MEMBERS_MAX ? &job->parts[no] : NULL;
}

static enum status
visit_all(struct job *job, const struct job_tour *tour, struct diag *diag)
{
    struct cluster_state state;
    struct job_part *parts[CLUSTER_MEMBERS_MAX] = {0};
    cluster_state(job->jobs->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        parts[i] = state.members[i].self ? NULL : part_of(job, state.members[i].member.name);
    }
    struct visit own = {.job = job, .tour = tour, .part = &job->parts[0]};
    job__begin_stage(job, tour->count);
    TRY(visit_node(&own, diag));
    report(&own, state.member_count <= 1);
    for (unsigned i = 0; i < state.member_count; i++) {
        struct visit visit = {.job = job,
                              .tour = tour,
                              .part = parts[i],
                              .member_id = state.members[i].member.id};
        if (parts[i] != NULL) {
            TRY(visit_node(&visit, diag));
            report(&visit, false);
        }
    }
    return STATUS_OK;
}

/* ---- a drain ---- */

/* A wait that jobs_end_waits() has ended is no 57014, for that would take a move back. */
enum status
tour__run(struct job *job, const struct job_tour *tour, struct diag *diag)
{
    struct jobs *jobs = job->jobs;
    mutex_lock(&jobs->mu);
    job->only_waits = tour->follows_commit;
    job->may_be_left = !tour->follows_commit && tour->is_alone && job->statements.size == 0;
    mutex_unlock(&jobs->mu);
    enum status status = visit_all(job, tour, diag);
    mutex_lock(&jobs->mu);
    bool is_drained = job->only_waits != tour->follows_commit;
    job->only_waits = job->may_be_left = false;
    mutex_unlock(&jobs->mu);
    if (is_drained && status == STATUS_CANCELLED) {
        diag_clear(diag);
        diag_fail(diag, status, SQLSTATE_ADMIN_SHUTDOWN,
                  "a switchover or an upgrade has ended the wait");
    }
    return status;
}

void
jobs_end_waits(struct jobs *jobs)
{
    mutex_lock(&jobs->mu);
    LIST_EACH(it, &jobs->all)
    {
        struct job *job = LIST_ITEM(it, struct job, link);
        if (job->only_waits) {
            job->only_waits = false;
            waiter_cancel(job->waiter);
        }
    }
    mutex_unlock(&jobs->mu);
}

/* A later stage could not commit after a switchover, so such a job is left only while it waits
 * for a turn. The message of a part that runs can say nothing else. */
static bool
is_left_elsewhere(const struct job *job)
{
    bool is_last_stage = job->stage.begun >= job->stage.count, is_left = false;
    for (unsigned i = 1; job->may_be_left && i < job->part_count; i++) {
        const struct job_part *part = &job->parts[i];
        is_left |= part->status == JOB_RUNNING && (is_last_stage || part->message[0] != '\0');
    }
    return is_left;
}

unsigned
jobs_count_waiting_sessions(struct jobs *jobs)
{
    unsigned count = 0;
    mutex_lock(&jobs->mu);
    LIST_EACH(it, &jobs->all)
    {
        count += is_left_elsewhere(LIST_ITEM(it, struct job, link));
    }
    mutex_unlock(&jobs->mu);
    return count;
}
