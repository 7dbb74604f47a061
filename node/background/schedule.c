/* schedule.c: what a node starts by itself, and v$scheduled_jobs. See also auto_vacuum.c.
 *
 * Each node counts the interval of auto-analyze, but only the primary runs it. So a new primary
 * does not begin with an ANALYZE of everything.
 * The file "schedule" has one record: u64 the start of the interval | u64 the last run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/record_file.h"
#include "node/background/jobs_internal.h"
#include "node/views/views.h"
#include "sql/catalog/objects/database.h"

#include <inttypes.h>

#define SECOND_US ((int64_t)1000 * 1000)
#define STORE_AFTER_US (600 * SECOND_US) /* a short-lived node writes no file */
#define ANALYZE_RETRY_S 3600

void
schedule__note_begin(struct jobs *jobs, enum routine routine)
{
    mutex_lock(&jobs->mu);
    jobs->routines[routine].runs = true;
    mutex_unlock(&jobs->mu);
}

void
schedule__note_end(struct jobs *jobs, enum routine routine, bool ran, const char *failure)
{
    struct routine_state *state = &jobs->routines[routine];
    mutex_lock(&jobs->mu);
    state->runs = false;
    if (ran) {
        state->last_us = clock_wall_us(jobs->services->env.clock);
        job__copy_text(state->failure, failure == NULL ? "" : failure);
    }
    mutex_unlock(&jobs->mu);
}

void
schedule__finish_job(struct job *job, const struct diag *failure)
{
    static const struct diag stopped = {.status = STATUS_CANCELLED,
                                        .message = "gave way, and is repeated later"};
    bool is_stopped = failure != NULL && failure->status == STATUS_CANCELLED;
    job__finish(job, is_stopped ? &stopped : failure);
}

/* ---- checkpoint ---- */

void
jobs_note_checkpoint_begin(struct jobs *jobs)
{
    schedule__note_begin(jobs, ROUTINE_CHECKPOINT);
}

void
jobs_note_checkpoint_end(struct jobs *jobs, bool ran, const char *failure)
{
    schedule__note_end(jobs, ROUTINE_CHECKPOINT, ran, failure);
}

bool
jobs_checkpoint_has_turn(struct jobs *jobs)
{
    return work__is_light(jobs->services->store, (struct work){.kind = WORK_CHECKPOINT}) ||
           turn_take_if_free(jobs, ROUTINE_CHECKPOINT,
                             scheduler_waiter(jobs->services->scheduler, TASK_CHECKPOINT));
}

struct job *
jobs_start_checkpoint(struct jobs *jobs, struct checkpoint_manner manner)
{
    struct waiter *waiter = scheduler_waiter(jobs->services->scheduler, TASK_CHECKPOINT);
    if (!manner.rests && !manner.gives_way) {
        return NULL;
    }
    struct job *job =
        job__start_work(jobs, manner.is_for_snapshot ? JOB_OF_NODE : JOB_OF_OTHER, "CHECKPOINT",
                        "for a snapshot", waiter, (struct work){.kind = WORK_CHECKPOINT});
    job->keeps_up = !manner.rests;
    if (manner.gives_way && !job->is_light) {
        turn__stop_for_primary(job);
    }
    waiter_set_current(waiter);
    return job;
}

void
jobs_finish_checkpoint(struct job *job, const struct diag *failure)
{
    if (job != NULL) {
        waiter_set_current(NULL);
        schedule__finish_job(job, failure);
    }
}

/* ---- analyze ---- */

static struct record_file
schedule_file(struct jobs *jobs)
{
    return (struct record_file){&jobs->services->env, jobs->services->settings.paths_data_dir,
                                "schedule", "RDBSCHD1"};
}

void
schedule__load(struct jobs *jobs)
{
    const struct record_file file = schedule_file(jobs);
    struct buf bytes = BUF_EMPTY;
    record_file_read(&file, &bytes);
    struct reader records = reader_make(buf_slice(&bytes)), fields;
    jobs->analyze_from_us = clock_wall_us(jobs->services->env.clock);
    jobs->schedule_is_stored = file_record_next(&records, &fields);
    if (jobs->schedule_is_stored) {
        int64_t from_us = (int64_t)read_u64(&fields);
        jobs->analyze_from_us = MIN(jobs->analyze_from_us, from_us);
        jobs->routines[ROUTINE_ANALYZE].last_us = (int64_t)read_u64(&fields);
    }
    buf_deinit(&bytes);
}

/* Only the runner writes the two fields. A lost file only moves the next run. */
static void
store_schedule(struct jobs *jobs)
{
    const struct record_file file = schedule_file(jobs);
    struct buf bytes = BUF_EMPTY;
    size_t start = file_record_begin(&bytes);
    buf_u64(&bytes, (uint64_t)jobs->analyze_from_us);
    buf_u64(&bytes, (uint64_t)jobs->routines[ROUTINE_ANALYZE].last_us);
    file_record_end(&bytes, start);
    STATUS_IGNORED(record_file_write(&file, buf_slice(&bytes), &(struct diag){0}));
    jobs->schedule_is_stored = true;
    buf_deinit(&bytes);
}

static bool
analyzes(const struct jobs *jobs)
{
    return __atomic_load_n(&jobs->services->settings.maintenance_auto_statistics_gather,
                           __ATOMIC_RELAXED);
}

static int64_t
analyze_interval_s(const struct jobs *jobs)
{
    return __atomic_load_n(&jobs->services->settings.maintenance_statistics_gather_interval,
                           __ATOMIC_RELAXED);
}

static void
note_skip(struct sql_sink *sink, const char *severity, const struct diag *diag)
{
    UNUSED(severity);
    if (strcmp(diag->sqlstate, SQLSTATE_LOCK_NOT_AVAILABLE) == 0) {
        job__copy_text(CONTAINER_OF(sink, struct skip_watch, sink)->warning, diag->message);
    }
}

struct skip_watch
schedule__watch_skips(void)
{
    return (struct skip_watch){.sink.notice = note_skip};
}

static bool
is_stopping(struct jobs *jobs)
{
    mutex_lock(&jobs->mu);
    bool is = jobs->stopping;
    mutex_unlock(&jobs->mu);
    return is;
}

static enum status
analyze_database(struct jobs *jobs, const struct database *database, struct skip_watch *skips,
                 struct diag *diag)
{
    static const char statement[] = "ANALYZE (SKIP_LOCKED)";
    mutex_lock(&jobs->mu);
    struct job *job = job__add(jobs, JOB_OF_USER, "AUTO ANALYZE", "all tables");
    runner__set_database(job, database->name);
    buf_append(&job->statements, statement, sizeof(statement));
    mutex_unlock(&jobs->mu);
    enum status status = runner__run(job, &skips->sink, diag);
    bool is_dropped = strcmp(diag->sqlstate, SQLSTATE_INVALID_CATALOG_NAME) == 0;
    return is_dropped ? STATUS_OK : status;
}

/* It waits for no lock, because the other tables and the queued jobs would wait with it. Each
 * database has a job, and the failure of one does not stop the others.
 * Returns false if the run should be repeated soon. A cancelled one should not. */
static bool
analyze_all(struct jobs *jobs)
{
    struct waiter *waiter = scheduler_waiter(jobs->services->scheduler, TASK_JOBS);
    struct skip_watch skips = schedule__watch_skips();
    struct database_list all = {0};
    struct diag failed = {0};
    struct arena arena;
    arena_init(&arena);
    schedule__note_begin(jobs, ROUTINE_ANALYZE);
    waiter_reset_cancel(waiter);
    enum status status =
        sql_engine_databases(jobs->services->engine, waiter, &arena, &all, &failed);
    for (unsigned i = 0; i < all.count && !is_stopping(jobs); i++) {
        struct diag diag = {0};
        enum status one = analyze_database(jobs, &all.items[i], &skips, &diag);
        if (one != STATUS_OK && (status == STATUS_OK || status == STATUS_CANCELLED)) {
            status = one;
            failed = diag;
        }
    }
    arena_deinit(&arena);
    const char *failure = status == STATUS_OK ? skips.warning : failed.message;
    schedule__note_end(jobs, ROUTINE_ANALYZE, true, failure);
    return failure[0] == '\0' || status == STATUS_CANCELLED;
}

void
schedule__analyze_if_due(struct jobs *jobs)
{
    int64_t waited_us = clock_wall_us(jobs->services->env.clock) - jobs->analyze_from_us;
    /* A node that has just started does not know yet whether it will be the primary. */
    bool is_due = analyzes(jobs) && waited_us >= analyze_interval_s(jobs) * SECOND_US &&
                  sql_engine_ready(jobs->services->engine) &&
                  log_waits_has_caught_up(jobs->services->log_waits) &&
                  (role_is_primary(jobs->services->role) ||
                   cluster_leader_id(jobs->services->cluster) != 0);
    int64_t sooner_s = 0;
    if (is_due && role_is_primary(jobs->services->role) && !analyze_all(jobs)) {
        sooner_s = MAX(analyze_interval_s(jobs) - ANALYZE_RETRY_S, 0);
    }
    if (is_due || waited_us < 0) { /* a clock that was set back must not put the next run off */
        mutex_lock(&jobs->mu);
        jobs->analyze_from_us = clock_wall_us(jobs->services->env.clock) - sooner_s * SECOND_US;
        mutex_unlock(&jobs->mu);
    }
    if (is_due || (!jobs->schedule_is_stored && waited_us >= STORE_AFTER_US)) {
        store_schedule(jobs);
    }
}

/* ---- v$scheduled_jobs ---- */

struct scheduled {
    const char *name, *schedule;
    const char *idle; /* its status while it does not run, unless it has failed */
    int64_t next_us;  /* 0: unknown */
};

static void
put_routine(struct view_writer *out, const struct jobs *jobs, const struct scheduled *row,
            const struct routine_state *state)
{
    bool failed = state->failure[0] != '\0';
    view_put_text(out, row->name);
    view_put_text(out, jobs->services->settings.instance_name);
    view_put_text(out, row->schedule);
    view_put_text(out, state->runs || state->claim == CLAIM_HOLDS      ? "running"
                       : state->claim == CLAIM_WANTS                   ? "waiting"
                       : failed && strcmp(row->idle, "scheduled") == 0 ? "failed"
                                                                       : row->idle);
    view_put_time(out, state->last_us);
    view_put_time(out, row->next_us);
    view_put_text(out, failed ? state->failure : NULL);
}

static enum status
scheduled_rows(void *arg, struct view_writer *out)
{
    struct jobs *jobs = arg;
    const struct settings *settings = &jobs->services->settings;
    struct arena *arena = out->cx->arena;
    struct routine_state states[ROUTINE_COUNT];
    mutex_lock(&jobs->mu);
    memcpy(states, jobs->routines, sizeof(states));
    int64_t next_us = jobs->analyze_from_us + analyze_interval_s(jobs) * SECOND_US;
    mutex_unlock(&jobs->mu);
    bool analyzes_here = analyzes(jobs) && role_is_primary(jobs->services->role);
    const struct scheduled rows[ROUTINE_COUNT] = {
        [ROUTINE_VACUUM] = {"auto_vacuum",
                            arena_printf(arena, "at %" PRId64 " %% dead rows",
                                         settings->maintenance_vacuum_threshold_percent),
                            settings->maintenance_auto_vacuum ? "scheduled" : "disabled", 0},
        [ROUTINE_ANALYZE] = {"auto_analyze",
                             arena_printf(arena, "every %" PRId64 " s",
                                          analyze_interval_s(jobs)),
                             analyzes_here    ? "scheduled"
                             : analyzes(jobs) ? "standby"
                                              : "disabled",
                             analyzes_here ? next_us : 0},
        [ROUTINE_CHECKPOINT] = {"checkpoint",
                                arena_printf(arena, "every %" PRId64 " ms, after changes",
                                             settings->wal_checkpoint_interval_ms),
                                "scheduled", 0}};
    for (unsigned i = 0; i < ROUTINE_COUNT; i++) {
        put_routine(out, jobs, &rows[i], &states[i]);
    }
    return STATUS_OK;
}

/* What this node starts by itself: [more](maintenance.md). Needs `pg_read_all_stats`. */
const struct view_definition scheduled_jobs_view = {
    .columns = "job_name text, node_name text, schedule text, status text, "
               "last_run timestamptz, next_run timestamptz, error_message text",
    .rows = scheduled_rows,
    .for_monitors = true,
};
