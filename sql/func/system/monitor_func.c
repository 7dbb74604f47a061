/* monitor_func.c: the functions pg_stat_*() that read statistics, and pg_ls_tmpdir().
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/set_func.h"
#include "sql/host.h"
#include "storage/temp/temp_files.h"
#include "storage/txn/usage.h"

#include <inttypes.h>

static enum status
require_session(struct func_call *call)
{
    return call->cx->session == NULL ? func__unsupported(call, "to ask for statistics")
                                     : STATUS_OK;
}

static enum status
counted_time(struct func_call *call, uint32_t relation, enum usage_counter counter,
             struct value *out)
{
    TRY(require_session(call));
    int64_t at_us;
    TRY(call->cx->session_hooks->table_count(call->cx, relation, counter, &at_us));
    *out = (struct value){.is_null = at_us == 0, .i64 = at_us - EPOCH_2000_US};
    return STATUS_OK;
}

DEFINE_ROWS(last_vacuum_time, 1)
{
    return counted_time(call, v[0].u32, USAGE_LAST_VACUUM_US, out);
}

DEFINE_ROWS(last_autovacuum_time, 1)
{
    return counted_time(call, v[0].u32, USAGE_LAST_AUTOVACUUM_US, out);
}

DEFINE_ROWS(last_analyze_time, 1)
{
    return counted_time(call, v[0].u32, USAGE_LAST_ANALYZE_US, out);
}

DEFINE_ROWS(last_autoanalyze_time, 1)
{
    return counted_time(call, v[0].u32, USAGE_LAST_AUTOANALYZE_US, out);
}

#define DEFINE_COUNT(name, counter)                                                            \
    DEFINE_ROWS(name, 1)                                                                       \
    {                                                                                          \
        TRY(require_session(call));                                                            \
        return call->cx->session_hooks->table_count(call->cx, v[0].u32, counter, &out->i64);   \
    }
DEFINE_COUNT(stat_numscans, USAGE_SCANS)
DEFINE_COUNT(stat_tuples_returned, USAGE_TUPLES_READ)
DEFINE_COUNT(stat_tuples_fetched, USAGE_TUPLES_FETCHED)
DEFINE_COUNT(stat_tuples_inserted, USAGE_INSERTED)
DEFINE_COUNT(stat_tuples_updated, USAGE_UPDATED)
DEFINE_COUNT(stat_tuples_deleted, USAGE_DELETED)
DEFINE_COUNT(stat_tuples_hot_updated, USAGE_HOT_UPDATED)
DEFINE_COUNT(stat_vacuum_count, USAGE_VACUUMS)
DEFINE_COUNT(stat_autovacuum_count, USAGE_AUTOVACUUMS)
DEFINE_COUNT(stat_analyze_count, USAGE_ANALYZES)
DEFINE_COUNT(stat_autoanalyze_count, USAGE_AUTOANALYZES)

static enum status
counted_rows(struct func_call *call, uint32_t relation, bool of_dead, struct value *out)
{
    TRY(require_session(call));
    return call->cx->session_hooks->table_rows(call->cx, relation, of_dead, &out->i64);
}

DEFINE_ROWS(stat_live_tuples, 1)
{
    return counted_rows(call, v[0].u32, false, out);
}

DEFINE_ROWS(stat_dead_tuples, 1)
{
    return counted_rows(call, v[0].u32, true, out);
}

DEFINE_ROWS(stat_clear_snapshot, 0)
{
    UNUSED(v);
    TRY(require_session(call));
    call->cx->session_hooks->clear_statistics(call->cx->session);
    out->bytes = slice_make(NULL, 0); /* void */
    return STATUS_OK;
}

/* A session counts in the node's books themselves, so it has no counts to flush. */
DEFINE_ROWS(stat_force_next_flush, 0)
{
    UNUSED(call);
    UNUSED(v);
    out->bytes = slice_make(NULL, 0); /* void */
    return STATUS_OK;
}

DEFINE_ROWS(stat_snapshot_time, 0)
{
    UNUSED(v);
    TRY(require_session(call));
    out->is_null = !call->cx->session_hooks->statistics_time(call->cx->session, &out->i64);
    return STATUS_OK;
}

/* The call's state is the slice of the files that are still to be given. */
static enum status
start_temp_files(struct set_func_call *call)
{
    struct sql_context *cx = call->call.cx;
    struct buf files = BUF_EMPTY;
    if (cx->session == NULL) {
        return func__unsupported(&call->call, "pg_ls_tmpdir()");
    }
    enum status status = cx->session_hooks->list_temp_files(cx, call->args[0].u32, &files);
    struct slice *rest = call->state = arena_new(call->call.state_arena, struct slice);
    *rest = arena_copy(call->call.state_arena, buf_slice(&files));
    buf_deinit(&files);
    return status;
}

/* The time of a file's last change is not known. */
enum status
list_temp_files(SET_PARAMETERS)
{
    TRY(call->state == NULL ? start_temp_files(call) : STATUS_OK);
    struct slice *rest = call->state;
    struct temp_listed file;
    (void)vector_nulls(&result[2], BATCH_ROWS_MAX, call->call.arena);
    for (*count_out = 0; *count_out < BATCH_ROWS_MAX && rest->size > 0; ++*count_out) {
        memcpy(&file, rest->data, sizeof(file));
        *rest = slice_make(rest->data + sizeof(file), rest->size - sizeof(file));
        const char *name = arena_printf(call->call.arena, "%" PRIu64, file.no);
        vector_set(&result[0], *count_out, &(struct value){.bytes = slice_from_text(name)});
        vector_set(&result[1], *count_out, &(struct value){.i64 = (int64_t)file.bytes});
        vector_set(&result[2], *count_out, &(struct value){.is_null = true});
    }
    return STATUS_OK;
}
