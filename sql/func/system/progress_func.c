/* progress_func.c: PostgreSQL's functions about the log and the server's start, for monitors.
 * A position is the number of a log entry, so the difference of two counts entries, not bytes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/func.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/host.h"

static enum status
ask_host(struct func_call *call, struct node_progress *progress_out)
{
    const struct sql_host *host = call->cx->host;
    if (host == NULL || host->progress == NULL) {
        return func__unsupported(call, "to ask for the state of the log");
    }
    *progress_out = host->progress(call->cx->host_arg);
    return STATUS_OK;
}

static int64_t
lsn_of(uint64_t index)
{
    return (int64_t)(index ^ UNSIGNED_SIGN);
}

DEFINE_ROWS(current_wal_lsn, 0)
{
    struct node_progress node = {0};
    UNUSED(v);
    TRY(ask_host(call, &node));
    if (!node.is_primary) {
        enum status status =
            diag_fail(call->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                      "recovery is in progress");
        diag_hint(call->diag, "On a standby, call pg_last_wal_replay_lsn().");
        return status;
    }
    out->i64 = lsn_of(node.applied_index);
    return STATUS_OK;
}

DEFINE_ROWS(last_wal_receive_lsn, 0)
{
    struct node_progress node = {0};
    UNUSED(v);
    TRY(ask_host(call, &node));
    *out = (struct value){.is_null = node.is_primary, .i64 = lsn_of(node.received_index)};
    return STATUS_OK;
}

DEFINE_ROWS(last_wal_replay_lsn, 0)
{
    struct node_progress node = {0};
    UNUSED(v);
    TRY(ask_host(call, &node));
    *out = (struct value){.is_null = node.is_primary, .i64 = lsn_of(node.applied_index)};
    return STATUS_OK;
}

DEFINE_ROWS(last_xact_replay_timestamp, 0)
{
    struct node_progress node = {0};
    UNUSED(v);
    TRY(ask_host(call, &node));
    *out = (struct value){.is_null = node.is_primary || node.applied_commit_us == 0,
                          .i64 = node.applied_commit_us - EPOCH_2000_US};
    return STATUS_OK;
}

DEFINE_ROWS(postmaster_start_time, 0)
{
    struct node_progress node = {0};
    UNUSED(v);
    TRY(ask_host(call, &node));
    out->i64 = node.started_us - EPOCH_2000_US;
    return STATUS_OK;
}

/* The other columns describe the file pg_control, which does not exist here. */
enum status
control_system(SET_PARAMETERS)
{
    struct node_progress node = {0};
    TRY(ask_host(&call->call, &node));
    const struct value none = {.is_null = true};
    const struct value row[] = {
        none, none, {.is_null = node.cluster_id == 0, .i64 = (int64_t)node.cluster_id}, none};
    *count_out = call->state == NULL ? 1 : 0;
    call->state = call;
    for (unsigned c = 0; *count_out > 0 && c < ARRAY_SIZE(row); c++) {
        (void)vector_nulls(&result[c], BATCH_ROWS_MAX, call->call.arena);
        vector_set(&result[c], 0, &row[c]);
    }
    return STATUS_OK;
}
