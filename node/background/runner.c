/* runner.c: jobs that no client waits for. They are queued on the primary, and one thread runs
 * their statements in a session of its own.
 *
 * Request: operation, target and user, each with a zero byte | the statements.
 *          JOB_SUBMIT_IN has the database, with a zero byte, in front.
 * Reply:   u64 the job's id; 0: the queue is full. Empty: this node is not the primary.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"
#include "node/rpc/peer_calls.h"
#include "sql/context.h"

#include <stdio.h>

#define QUEUED_MAX 32U

void
runner__set_database(struct job *job, const char *database)
{
    if (strcmp(database, DATABASE_POSTGRES_NAME) != 0) {
        size_t size = strlen(job->target);
        snprintf(job->database, sizeof(job->database), "%s", database);
        snprintf(job->target + size, sizeof(job->target) - size, " in database %s", database);
    }
}

/* ---- the queue ---- */

static unsigned
count_queued(struct jobs *jobs, struct job **first_out)
{
    unsigned count = 0;
    *first_out = NULL;
    LIST_EACH(it, &jobs->all)
    {
        struct job *job = LIST_ITEM(it, struct job, link);
        if (job->origin == JOB_OF_USER && job->parts[0].status == JOB_QUEUED && count++ == 0) {
            *first_out = job;
        }
    }
    return count;
}

static void
answer_submit(struct jobs *jobs, struct peer_caller caller, const char *database,
              struct reader in)
{
    const char *operation = read_cstring(&in), *target = read_cstring(&in);
    const char *user = read_cstring(&in);
    struct slice statements = read_slice(&in, reader_left(&in));
    if (in.failed || statements.size == 0 || statements.data[statements.size - 1] != 0 ||
        !role_is_primary(jobs->services->role)) {
        peer_reply(jobs->services, caller, slice_from_text(""));
        return;
    }
    uint8_t reply[8] = {0};
    struct job *job;
    mutex_lock(&jobs->mu);
    bool is_taken = !jobs->stopping && count_queued(jobs, &job) < QUEUED_MAX;
    if (is_taken) {
        job = job__add(jobs, JOB_OF_USER, operation, target);
        snprintf(job->user, sizeof(job->user), "%s", user);
        runner__set_database(job, database);
        buf_append(&job->statements, statements.data, statements.size);
        job->parts[0].status = JOB_QUEUED;
        put_u64(reply, job->id);
        scheduler_wake(jobs->services->scheduler, TASK_JOBS);
    }
    mutex_unlock(&jobs->mu);
    peer_reply(jobs->services, caller, slice_make(reply, sizeof(reply)));
}

void
jobs_answer_submit(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    answer_submit(jobs, caller, DATABASE_POSTGRES_NAME, reader_make(body));
}

void
jobs_answer_submit_in(struct jobs *jobs, struct peer_caller caller, struct slice body)
{
    struct reader in = reader_make(body);
    const char *database = read_cstring(&in);
    answer_submit(jobs, caller, database, in);
}

enum status
jobs_submit(struct jobs *jobs, const struct job_order *order, struct waiter *waiter,
            uint64_t *id_out, struct diag *diag)
{
    struct buf body = BUF_EMPTY, reply = BUF_EMPTY;
    bool is_elsewhere = strcmp(order->database, DATABASE_POSTGRES_NAME) != 0;
    buf_append(&body, order->database, is_elsewhere ? strlen(order->database) + 1 : 0);
    buf_printf(&body, "%s%c%s%c%s%c", order->operation, 0, order->target, 0, order->user, 0);
    buf_append(&body, order->statements.data, order->statements.size);
    const struct peer_call call = {.kind = is_elsewhere ? PEER_CALL_JOB_SUBMIT_IN
                                                        : PEER_CALL_JOB_SUBMIT,
                                   .body = buf_slice(&body),
                                   .waiter = waiter};
    enum status status = peer_call(jobs->services, cluster_leader_id(jobs->services->cluster),
                                   &call, &reply, diag);
    bool answered = status == STATUS_OK && reply.size >= 8;
    *id_out = answered ? get_u64(reply.data) : 0;
    buf_deinit(&body);
    buf_deinit(&reply);
    if (*id_out != 0 || (status != STATUS_OK && status != STATUS_TIMEOUT)) {
        return status;
    }
    if (answered) {
        status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_INSUFFICIENT_RESOURCES,
                           "%u maintenance jobs are queued already", QUEUED_MAX);
        diag_hint(diag, "Wait until v$maintenance_jobs shows fewer.");
        return status;
    }
    status = diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                       "no primary has taken the job");
    diag_hint(diag, "`rusty-db-cluster status` says what the cluster needs.");
    return status;
}

/* ---- running ---- */

/* A maintenance statement that stands alone has committed when it returns. */
static enum status
run_statement(struct sql_session *session, const char *text, struct sql_sink *sink,
              struct diag *diag)
{
    struct sql_script *script;
    struct sql_result result;
    TRY(sql_script_open(session, text, &script, diag));
    sql_script_run_next(script, sink, &result);
    sql_script_close(script);
    ASSERT(result.state == SQL_DONE || result.state == SQL_FAILED);
    *diag = result.diag;
    return result.state == SQL_DONE ? STATUS_OK : result.diag.status;
}

static void
note_statement(struct job *job, struct job_step statement)
{
    mutex_lock(&job->jobs->mu);
    job->statement = statement;
    job->stage = (struct job_step){0};
    mutex_unlock(&job->jobs->mu);
}

static enum status
run_statements(struct job *job, struct sql_sink *sink, struct diag *diag)
{
    const char *database = job->database[0] != '\0' ? job->database : DATABASE_POSTGRES_NAME;
    const struct sql_session_options options = {.user = job->user,
                                                .database = database,
                                                .waiter = job->waiter,
                                                .is_of_node = job->user[0] == '\0'};
    const char *text = (const char *)job->statements.data;
    struct job_step statement = {0};
    for (size_t at = 0; at < job->statements.size; at++) {
        statement.count += text[at] == '\0';
    }
    struct sql_session *session;
    TRY(sql_session_open(job->jobs->services->engine, &options, &session, diag));
    enum status status = STATUS_OK;
    for (; status == STATUS_OK && statement.begun++ < statement.count;
         text += strlen(text) + 1) {
        note_statement(job, statement);
        status = run_statement(session, text, sink, diag);
    }
    sql_session_close(session);
    return status;
}

enum status
runner__run(struct job *job, struct sql_sink *sink, struct diag *diag)
{
    struct waiter *waiter = scheduler_waiter(job->jobs->services->scheduler, TASK_JOBS);
    waiter_reset_cancel(waiter);
    waiter_set_current(waiter);
    job__start(job, waiter);
    enum status status = run_statements(job, sink, diag);
    if (status != STATUS_OK && status != STATUS_CANCELLED) {
        log_warning(&job->jobs->services->log, "maintenance", "job %llu, %s, has failed: %s",
                    (unsigned long long)job->id, job->operation, diag->message);
    }
    job__finish(job, status == STATUS_OK ? NULL : diag);
    waiter_set_current(NULL);
    return status;
}

void
jobs_run(struct jobs *jobs)
{
    struct job *job = NULL;
    bool has_worked = false;
    while (scheduler_sleep(jobs->services->scheduler, TASK_JOBS,
                           job != NULL || has_worked ? 0 : JOB_SECOND_NS)) {
        schedule__analyze_if_due(jobs);
        has_worked = stale__rebuild_next(jobs);
        has_worked = changed__analyze_next(jobs) || has_worked;
        mutex_lock(&jobs->mu);
        if (count_queued(jobs, &job) > 0) {
            job->parts[0].status = JOB_RUNNING; /* a cancel leaves it to this thread now */
        }
        mutex_unlock(&jobs->mu);
        if (job != NULL) {
            STATUS_IGNORED(runner__run(job, &(struct sql_sink){0}, &(struct diag){0}));
        }
    }
}
