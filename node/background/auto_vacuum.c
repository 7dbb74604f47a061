/* auto_vacuum.c: the vacuums that a node starts by itself, and how long they wait for a turn.
 *
 * All nodes find the same dead rows at the same entry of the log, so the number of dead rows
 * cannot say which node may go on without a turn. A table becomes pressing when that number
 * keeps growing while the node waits. See docs/adr/0088-routines-give-way.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"
#include "sql/sql.h"
#include "storage/vacuum/needs.h"

#include <inttypes.h>
#include <stdio.h>

#define CANDIDATES_MAX 4096 /* many, for those that wait for a turn must not hide the others */
#define VACUUMS_MAX 16      /* that are not light, until the needs are compared again */

/* A table that is not light, from when it asks for a vacuum until it has had a whole one. */
struct due_table {
    struct object_id table;
    int64_t since_ns;
    struct dead_rows mark; /* growth counts from here */
    bool mark_is_fixed;
    bool is_pressing;
    bool was_stopped;
};

/* One look at all tables. */
struct round {
    struct jobs *jobs;
    struct waiter *waiter;
    unsigned vacuum_count;
    bool waits; /* it got no turn, and does not ask again */
};

/* ---- one vacuum ---- */

/* Busy tables ask for a vacuum each second: only one that took its time is worth a line. */
static void
log_vacuum(struct jobs *jobs, struct object_id table, const struct vacuum_result *result,
           int64_t ns)
{
    if (ns < JOB_SECOND_NS) {
        return;
    }
    log_info(&jobs->services->log, "storage",
             "vacuum of object %u: %llu pages read, %llu versions and %llu index entries "
             "removed, %.1f s",
             table.v, (unsigned long long)result->pages_scanned,
             (unsigned long long)result->versions_removed,
             (unsigned long long)result->index_entries_removed, (double)ns / 1e9);
}

/* A full disk fails every vacuum of every round, which is worth one line. */
static bool
is_last_failure(struct jobs *jobs, const char *message)
{
    mutex_lock(&jobs->mu);
    bool is = strcmp(jobs->routines[ROUTINE_VACUUM].failure, message) == 0;
    mutex_unlock(&jobs->mu);
    return is;
}

/* STATUS_CANCELLED: it was stopped. STATUS_CONFLICT: another job has the table. */
static enum status
vacuum_table(struct round *round, struct object_id table, bool gives_way)
{
    struct jobs *jobs = round->jobs;
    struct vacuum_result result;
    struct diag diag = {0};
    char target[32];
    snprintf(target, sizeof(target), "oid %" PRIu32, table.v);
    int64_t begun_ns = clock_monotonic_ns(jobs->services->env.clock);
    struct job *job = job__start_work(jobs, JOB_OF_NODE, "AUTO VACUUM", target, round->waiter,
                                      (struct work){.kind = WORK_VACUUM, .table = table});
    job->keeps_up = true;
    if (gives_way) {
        turn__stop_for_primary(job);
    }
    schedule__note_begin(jobs, ROUTINE_VACUUM);
    enum status status =
        store_vacuum_if_free(jobs->services->store, table, round->waiter, &result, &diag);
    bool failed = status != STATUS_OK && status != STATUS_CANCELLED &&
                  status != STATUS_NOT_FOUND && status != STATUS_CONFLICT;
    bool warns = failed && !is_last_failure(jobs, diag.message);
    schedule__note_end(jobs, ROUTINE_VACUUM, status == STATUS_OK || failed,
                       failed ? diag.message : NULL);
    schedule__finish_job(job, status == STATUS_OK ? NULL : &diag);
    waiter_reset_cancel(round->waiter);
    if (status == STATUS_OK) {
        sql_engine_note_vacuum(jobs->services->engine, round->waiter, table, true);
        log_vacuum(jobs, table, &result,
                   clock_monotonic_ns(jobs->services->env.clock) - begun_ns);
    } else if (warns) {
        log_warning(&jobs->services->log, "storage", "vacuum of object %u put off: %s", table.v,
                    diag.message);
    }
    return status;
}

/* ---- the wait ---- */

static struct due_table
find_due(struct jobs *jobs, struct object_id table)
{
    const struct buf *list = &jobs->due_tables;
    const struct due_table *known = (const void *)list->data;
    for (size_t i = 0; i < list->size / sizeof(*known); i++) {
        if (known[i].table.v == table.v) {
            return known[i];
        }
    }
    return (struct due_table){.table = table,
                              .since_ns = clock_monotonic_ns(jobs->services->env.clock),
                              .mark = dead_rows_of(jobs->services->store, table)};
}

/* A long UPDATE passes the threshold while it runs, and no vacuum could remove its dead rows
 * yet. So the mark follows them until a transaction that writes the table ends. */
static void
watch_growth(struct jobs *jobs, struct due_table *due)
{
    struct dead_rows now = dead_rows_of(jobs->services->store, due->table);
    if (!due->mark_is_fixed) {
        due->mark_is_fixed = now.writer_count != due->mark.writer_count;
        due->mark = now;
    }
    int64_t waited_ns = clock_monotonic_ns(jobs->services->env.clock) - due->since_ns;
    due->is_pressing = (double)(now.count - due->mark.count) > now.threshold ||
                       waited_ns > turn_timeout_ns(jobs);
}

/* False: the table is still due. A pressing one takes a free turn too, so that others wait. */
static bool
vacuum_in_turn(struct round *round, struct due_table *due)
{
    round->waits =
        round->waits || !turn_take_if_free(round->jobs, ROUTINE_VACUUM, round->waiter);
    if (round->waits && !due->is_pressing) {
        return false;
    }
    enum status status = vacuum_table(round, due->table, !due->is_pressing);
    round->vacuum_count++;
    if (!round->waits) {
        turn_end_routine(round->jobs, ROUTINE_VACUUM);
    }
    due->was_stopped =
        status == STATUS_CANCELLED || (due->was_stopped && status == STATUS_CONFLICT);
    return status == STATUS_OK;
}

/* A table may ask no more after a part of a vacuum: fewer rows are dead, and its old xids count
 * as tried. Returns the new count. */
static unsigned
add_stopped(struct jobs *jobs, struct object_id tables[CANDIDATES_MAX], unsigned count)
{
    const struct buf *list = &jobs->due_tables;
    const struct due_table *known = (const void *)list->data;
    for (size_t i = 0; i < list->size / sizeof(*known) && count < CANDIDATES_MAX; i++) {
        bool is_missing = known[i].was_stopped;
        for (unsigned k = 0; k < count && is_missing; k++) {
            is_missing = tables[k].v != known[i].table.v;
        }
        if (is_missing) {
            tables[count++] = known[i].table;
        }
    }
    return count;
}

/* This table is vacuumed beyond VACUUMS_MAX, because busy tables may be needier in every round.
 * 0: no table is due. */
static struct object_id
longest_due(struct jobs *jobs)
{
    const struct buf *list = &jobs->due_tables;
    const struct due_table *known = (const void *)list->data;
    struct due_table longest = {.since_ns = INT64_MAX};
    for (size_t i = 0; i < list->size / sizeof(*known); i++) {
        longest = known[i].since_ns < longest.since_ns ? known[i] : longest;
    }
    return longest.table;
}

/* 0: auto_vacuum is off. */
static unsigned
threshold_percent(const struct settings *settings)
{
    return __atomic_load_n(&settings->maintenance_auto_vacuum, __ATOMIC_RELAXED)
               ? (unsigned)__atomic_load_n(&settings->maintenance_vacuum_threshold_percent,
                                           __ATOMIC_RELAXED)
               : 0;
}

static void
vacuum_where_due(struct jobs *jobs, struct waiter *waiter)
{
    struct object_id tables[CANDIDATES_MAX], longest = longest_due(jobs);
    unsigned percent = threshold_percent(&jobs->services->settings);
    store_set_vacuum_threshold(jobs->services->store, percent);
    unsigned count = add_stopped(
        jobs, tables, store_vacuum_candidates(jobs->services->store, tables, CANDIDATES_MAX));
    struct round round = {.jobs = jobs, .waiter = waiter};
    struct buf still_due = BUF_EMPTY;
    for (unsigned i = 0; i < count; i++) {
        bool goes_on = threshold_percent(&jobs->services->settings) == percent;
        const struct work work = {.kind = WORK_VACUUM, .table = tables[i]};
        if (!work__is_light(jobs->services->store, work)) {
            struct due_table due = find_due(jobs, tables[i]);
            watch_growth(jobs, &due);
            goes_on = goes_on && (round.vacuum_count < VACUUMS_MAX || due.table.v == longest.v);
            if (!goes_on || !vacuum_in_turn(&round, &due)) {
                buf_append(&still_due, &due, sizeof(due));
            }
        } else if (goes_on) {
            UNUSED(vacuum_table(&round, tables[i], false));
        }
    }
    buf_deinit(&jobs->due_tables);
    jobs->due_tables = still_due;
    if (!round.waits) {
        turn_end_routine(jobs, ROUTINE_VACUUM);
    }
}

void
jobs_vacuum_run(struct jobs *jobs)
{
    struct scheduler *scheduler = jobs->services->scheduler;
    uint64_t writes = 0;
    do {
        store_free_dropped(jobs->services->store);
        vacuum_where_due(jobs, scheduler_waiter(scheduler, TASK_VACUUM));
    } while (
        scheduler_sleep(scheduler, TASK_VACUUM, scheduler_sleep_by_writes(scheduler, &writes)));
}
