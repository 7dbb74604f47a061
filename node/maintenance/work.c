/* work.c: one piece of work on this node's own pages. SPDX-License-Identifier: Apache-2.0 */
#include "node/maintenance/jobs_internal.h"
#include "sql/accounting/accounting.h"

#define READERS_PATIENCE_NS (2 * JOB_SECOND_NS)
#define READERS_POLL_US 5000

static enum status
vacuum(struct job *job, struct object_id table, struct work_result *result, struct diag *diag)
{
    struct vacuum_result done = {0};
    TRY(store_vacuum(job->node->store, table, job->waiter, &done, diag));
    accounting_note_vacuum(sql_engine_accounting(job->node->engine), table, false);
    result->versions = done.versions_removed;
    result->entries = done.index_entries_removed;
    return STATUS_OK;
}

static enum status
checkpoint(struct job *job, struct work_result *result, struct diag *diag)
{
    TRY(checkpoint_wait(job->node, job->waiter, diag));
    result->position = store_checkpoint_index(job->node->store);
    return STATUS_OK;
}

/* Statements that began before the rewrite end in a moment. The pages that a long reader keeps
 * are freed later, by upkeep. A checkpoint makes holes of the free slots. */
static enum status
release_space(struct job *job, struct work_result *result, struct diag *diag)
{
    struct node *node = job->node;
    int64_t deadline_ns = clock_monotonic_ns(node->env.clock) + READERS_PATIENCE_NS;
    for (;;) {
        store_free_dropped(node->store);
        result->keeps_space = store_keeps_dropped(node->store);
        if (!result->keeps_space || clock_monotonic_ns(node->env.clock) > deadline_ns) {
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
    struct store *store = job->node->store;
    switch (work.kind) {
    case WORK_VACUUM:
        return vacuum(job, work.table, result, diag);
    case WORK_REBUILD_INDEX:
        return store_rebuild_index(store, work.index, job->waiter, diag);
    case WORK_AWAIT_INDEX:
        return store_await_index(store, work.index, job->waiter, diag);
    case WORK_RELEASE_SPACE:
        return release_space(job, result, diag);
    case WORK_CHECKPOINT:
        return checkpoint(job, result, diag);
    case WORK_AWAIT_STATISTICS:
    case WORK_AWAIT_DROP:
        return STATUS_OK; /* a node applies the statement's commits before any work */
    default:
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "its version does not have this kind of maintenance");
    }
}

enum status
work__run(struct job *job, struct work work, struct work_result *result_out, struct diag *diag)
{
    *result_out = (struct work_result){0};
    if (waiter_check(job->waiter)) {
        return waiter_report_cancel(job->waiter, diag);
    }
    if (store_is_under_repair(job->node->store)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                         "the node is being repaired");
    }
    enum status status = dispatch(job, work, result_out, diag);
    if (status == STATUS_NOT_FOUND && work.table.v != 0) {
        diag_clear(diag);
        return STATUS_OK;
    }
    return status;
}
