/* work.c: one piece of work on this node's own pages. SPDX-License-Identifier: Apache-2.0 */
#include "node/background/checkpointer.h"
#include "node/background/jobs_internal.h"
#include "node/background/tablespaces.h"
#include "sql/sql.h"
#include "storage/heap/table.h"
#include "storage/snapshot/named_snapshot.h"
#include "storage/txn/snapshot.h"
#include "storage/vacuum/compact.h"
#include "storage/vacuum/erase.h"

#define READERS_TIMEOUT_NS (2 * JOB_SECOND_NS)
#define READERS_POLL_US 5000
#define ENDED_TIMEOUT_NS (JOB_SECOND_NS / 2)
#define ENDED_POLL_US 200
#define SCANS_TIMEOUT_NS (60 * JOB_SECOND_NS)
#define LIGHT_BYTES ((uint64_t)2 << 20)

static enum status
vacuum(struct job *job, struct object_id table, struct work_result *result, struct diag *diag)
{
    struct vacuum_result done = {0};
    TRY(store_vacuum(job->jobs->services->store, table, job->waiter, &done, diag));
    sql_engine_note_vacuum(job->jobs->services->engine, job->waiter, table, false);
    result->versions = done.versions_removed;
    result->entries = done.index_entries_removed;
    return STATUS_OK;
}

/* The statement may have got its lock from a DELETE that has committed this instant. */
static void
await_ended_snapshots(const struct job *job)
{
    struct jobs *jobs = job->jobs;
    const struct csn now = {store_applied_index(jobs->services->store)};
    int64_t deadline_ns = clock_monotonic_ns(jobs->services->env.clock) + ENDED_TIMEOUT_NS;
    while (store_has_ended_snapshot(jobs->services->store, now) &&
           clock_monotonic_ns(jobs->services->env.clock) < deadline_ns) {
        thread_sleep_us(ENDED_POLL_US);
    }
}

static enum status
compact(struct job *job, struct object_id table, struct work_result *result, struct diag *diag)
{
    await_ended_snapshots(job);
    TRY(vacuum(job, table, result, diag));
    return store_compact(job->jobs->services->store, table, job->waiter, SCANS_TIMEOUT_NS,
                         &result->moved, diag);
}

/* The checkpoint that pins the pages is not waited for: the node's horizon keeps them. */
static enum status
check_snapshot(struct job *job, struct object_id snapshot, struct diag *diag)
{
    struct buf list = BUF_EMPTY;
    named_snapshots_held(job->jobs->services->store, &list);
    const struct held_snapshot *held = (const void *)list.data;
    bool is_held = false;
    for (size_t i = 0; i < list.size / sizeof(*held); i++) {
        is_held |= held[i].id.v == snapshot.v;
    }
    buf_deinit(&list);
    if (!named_snapshot_exists(job->jobs->services->store, snapshot)) {
        return STATUS_NOT_FOUND;
    }
    return is_held ? STATUS_OK
                   : diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                               "does not have the pages of the snapshot");
}

static enum status
checkpoint(struct job *job, struct work_result *result, struct diag *diag)
{
    TRY(job->turn != NULL ? turn_checkpoint(job->turn, diag)
                          : checkpoint_wait(job->jobs->checkpointer, job->waiter, diag));
    result->position = store_checkpoint_index(job->jobs->services->store);
    return STATUS_OK;
}

/* A changed page lies on disk twice until a checkpoint. Work yields at least once for each
 * page. It meets a cancel or a full disk by itself afterwards. */
void
work__keep_room(struct job *job)
{
    bool rewrites = work_has(job->work.kind, REWRITES_PAGES) && job->origin != JOB_OF_NODE;
    if (rewrites && ++job->yield_count % disk_step_pages(job->jobs->services->disk) == 0 &&
        disk_wants_checkpoint(job->jobs->services->disk)) {
        STATUS_IGNORED(checkpoint(job, &(struct work_result){0}, &(struct diag){0}));
    }
}

static bool
needs_snapshot_pinned(struct store *store, struct work work)
{
    return work_has(work.kind, NEEDS_SNAPSHOTS_PINNED) &&
           named_snapshots_await_checkpoint(store);
}

/* Statements that began before the rewrite end in a moment. The pages that a long reader keeps
 * are freed later, by the vacuum task. A checkpoint makes holes of the free slots. */
static enum status
release_space(struct job *job, struct work_result *result, struct diag *diag)
{
    struct jobs *jobs = job->jobs;
    int64_t deadline_ns = clock_monotonic_ns(jobs->services->env.clock) + READERS_TIMEOUT_NS;
    for (;;) {
        store_free_dropped(jobs->services->store);
        result->keeps_space = store_keeps_dropped(jobs->services->store);
        if (!result->keeps_space ||
            clock_monotonic_ns(jobs->services->env.clock) > deadline_ns) {
            return checkpoint(job, result, diag);
        }
        if (waiter_check(job->waiter)) {
            return waiter_report_cancel(job->waiter, diag);
        }
        thread_sleep_us(READERS_POLL_US);
    }
}

static enum status
dispatch(struct job *job, struct work work, struct work_result *result, struct diag *diag)
{
    struct store *store = job->jobs->services->store;
    if (job->origin == JOB_OF_OTHER && needs_snapshot_pinned(store, work)) {
        TRY(checkpoint(job, result, diag)); /* the statement's node did so before its lock */
    }
    if (work_has(work.kind, ONLY_AWAITS_LOG)) {
        return STATUS_OK; /* a node applies the statement's commits before any work */
    }
    switch (work.kind) {
    case WORK_VACUUM:
        return vacuum(job, work.table, result, diag);
    case WORK_ERASE:
        return store_erase_discarded(store, work.table, job->waiter, READERS_TIMEOUT_NS,
                                     &result->keeps_space, diag);
    case WORK_COMPACT:
        return compact(job, work.table, result, diag);
    case WORK_REBUILD_INDEX:
        return store_rebuild_index(store, work.index, job->waiter, diag);
    case WORK_AWAIT_INDEX:
        return store_await_index(store, work.index, job->waiter, diag);
    case WORK_RELEASE_SPACE:
        return release_space(job, result, diag);
    case WORK_CHECKPOINT:
        return checkpoint(job, result, diag);
    case WORK_AWAIT_MOVE:
    case WORK_AWAIT_NEW_FOLDER:
    case WORK_AWAIT_NO_FOLDER:
        return tablespaces_await(job->jobs->tablespaces, work.table.v, job->waiter, diag);
    case WORK_AWAIT_SNAPSHOT:
        return check_snapshot(job, work.table, diag);
    default:
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "its version does not have this kind of maintenance");
    }
}

static bool
checkpoint_is_light(struct store *store)
{
    struct pages_stats stats;
    pages_stats(store_pages(store), &stats);
    return stats.dirty_pages * pages_page_size(store_pages(store)) <= LIGHT_BYTES;
}

bool
work__is_light(struct store *store, struct work work)
{
    struct object_size size;
    if (needs_snapshot_pinned(store, work) && !checkpoint_is_light(store)) {
        return false;
    }
    switch (work_properties(work.kind)->weight) {
    case WEIGHT_BY_TABLE:
        return object_size(store, work.table, &size, NULL) != STATUS_OK ||
               size.heap_bytes + size.long_value_bytes <= LIGHT_BYTES;
    case WEIGHT_BY_DIRTY_PAGES:
        return checkpoint_is_light(store);
    case WEIGHT_HEAVY:
        return false;
    default:
        return true;
    }
}

static enum status
dispatch_in_turn(struct job *job, struct work work, struct work_result *result,
                 struct diag *diag)
{
    struct turn turn;
    enum status status = turn__take(job, &turn, diag);
    if (status == STATUS_OK) {
        status = dispatch(job, work, result, diag);
    }
    turn__give_back(&turn);
    return status;
}

/* Prepared statements read their literals anew after a client's VACUUM or REINDEX. */
static void
note_upkeep(const struct job *job, struct work work)
{
    bool is_upkeep = work.kind == WORK_VACUUM || work.kind == WORK_COMPACT ||
                     work.kind == WORK_REBUILD_INDEX || work.kind == WORK_AWAIT_INDEX;
    if (is_upkeep && (job->origin == JOB_OF_USER || job->origin == JOB_OF_OTHER)) {
        store_note_upkeep(job->jobs->services->store, work.table, work.kind == WORK_VACUUM);
    }
}

enum status
work__run(struct job *job, struct work work, struct work_result *result_out, struct diag *diag)
{
    *result_out = (struct work_result){0};
    if (waiter_check(job->waiter)) {
        return waiter_report_cancel(job->waiter, diag);
    }
    if (store_is_under_repair(job->jobs->services->store)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         !work_has(work.kind, ON_OWN_PAGES)
                             ? "is repairing its pages, and follows afterwards"
                             : "the node is being repaired");
    }
    bool takes_turn = work_has(work.kind, ON_OWN_PAGES) && /* then a task takes it */
                      !work__is_light(job->jobs->services->store, work);
    enum status status = takes_turn ? dispatch_in_turn(job, work, result_out, diag)
                                    : dispatch(job, work, result_out, diag);
    if (status == STATUS_OK) {
        note_upkeep(job, work);
    }
    if (status == STATUS_NOT_FOUND && work.table.v != 0) {
        diag_clear(diag);
        result_out->is_skipped = true;
        return STATUS_OK;
    }
    return status;
}
