/* run.c: one statement from its first batch to its tag.
 *
 * Errors: the first one of a statement fails its transaction (session__fail) here, in one
 * place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "sql/copy/copy.h"
#include "sql/define/define.h"
#include "sql/exec/spool.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/plpgsql/plpgsql.h"
#include "sql/session/acl_rows.h"
#include "sql/session/failure.h"
#include "sql/session/lifted.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/monitor/crash_scope.h"
#include "sql/session/notice.h"
#include "sql/session/rights.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_text.h"
#include "storage/store_workers.h"

#include <stdio.h>

void
run_init(struct run *run, struct sql_session *session, struct sql_prepared *prepared,
         struct compiled *compiled, struct arena *arena)
{
    list_init(&run->link);
    run->prepared = prepared_ref(prepared);
    run->compiled = compiled;
    run->unit = NULL;
    run->counted_name = NULL;
    run->cx = session->cx;
    run->cx.arena = arena;
    run->cx.off_path.v = 0; /* only binding passes a new table by */
    run->cx.params = NULL;
    run->cx.param_types = NULL;
    run->cx.param_count = 0;
    run->cx.variables = NULL;
    run->sites = (struct call_sites){0};
    run->execution = NULL;
    run->spool = NULL;
    run->batch = NULL;
    run->first_row = 0;
    run->started = run->finished = run->sent_columns = run->looks_at_keys = false;
    run->failed = run->is_inner = run->keeps_snapshot = false;
    run->is_bound = run->is_paced = run->is_of_script = false;
    run->row_count = run->earlier_row_count = 0;
    run->start_us = run->spent_ns = 0;
    run->copy_in = NULL;
}

void
run_stop(struct run *run)
{
    list_remove(&run->link);
    execution_close(run->execution);
    run->execution = NULL;
    spool_delete(run->spool);
    run->spool = NULL;
    run->batch = NULL;
    catalog_unref(run->cx.present);
    run->cx.present = NULL;
    call_sites_clear(&run->sites);
}

void
run_close(struct run *run)
{
    copy_in_close(run->copy_in);
    run->copy_in = NULL;
    run_stop(run);
    plan_unit_unref(run->unit);
    run->unit = NULL;
    prepared_unref(run->prepared);
    run->prepared = NULL;
}

/* What of the session's context moves on between statements. */
static void
refresh_context(struct sql_session *session, struct run *run, struct sql_result *result)
{
    run->cx.catalog = session->cx.catalog;
    run->cx.txn = session->cx.txn;
    run->cx.txn_start_us = session->cx.txn_start_us;
    run->cx.statement_start_us = session->cx.statement_start_us;
    run->cx.memory_limit_bytes = session->settings.statement_memory_bytes;
    run->cx.work_bytes = session->settings.work_bytes;
    run->cx.temp_use = &session->temp_use;
    session->temp_use.limit_bytes = session->settings.temp_limit_bytes;
    session->cx.memory_limit_bytes = run->cx.memory_limit_bytes; /* COPY (query) uses these */
    session->cx.work_bytes = run->cx.work_bytes;
    session->cx.temp_use = run->cx.temp_use;
    run->cx.diag = &result->diag;
    session->cx.diag = &result->diag;
}

/* A plan that has run before keeps its execution: starting again allocates nothing. */
static enum status
open_or_restart(struct run *run)
{
    struct plan_unit *unit = run->unit;
    if (unit->idle == NULL) {
        return execution_open(&run->cx, unit->plan, &run->execution);
    }
    run->execution = unit->idle;
    unit->idle = NULL;
    return execution_restart(run->execution, &run->cx);
}

void
run_keep_execution(struct run *run)
{
    list_remove(&run->link);
    if (run->unit->idle == NULL && !run->is_paced &&
        execution_is_worth_keeping(run->execution)) {
        run->unit->idle = run->execution;
    } else {
        execution_close(run->execution);
    }
    run->execution = NULL;
    call_sites_clear(&run->sites);
}

static bool
changes_rows(const struct query *query)
{
    return query->table != NULL;
}

enum status
session_check_changed_tables(const struct sql_session *session, struct sql_context *cx,
                             const struct query *query)
{
    for (unsigned i = 0; query->steps != NULL && i < query->steps->count; i++) {
        TRY(session_check_changed_tables(session, cx, query->steps->queries[i]));
    }
    for (unsigned i = 0; session->transaction.repeatable_read && i <= query->with_count; i++) {
        const struct query *part = i < query->with_count ? query->with[i]->query : query;
        if (changes_rows(part)) {
            TRY(catalog_check_unchanged(cx, part->table));
            TRY(table_check_current(cx->txn, part->table->id, cx->diag));
        }
        for (const struct changed_view *view = part->view; view != NULL; view = view->below) {
            TRY(catalog_check_unchanged(cx, view->def));
        }
    }
    return STATUS_OK;
}

/* What a query that does not only read is called in a refusal. */
static const char *
write_name(const struct compiled *compiled)
{
    const struct query *query = compiled->unit->query;
    return changes_rows(query)
               ? statement_kind(statement_planned_query(compiled->ast)->kind)->tag
               : query->effect;
}

enum status
run_plan(struct sql_session *session, struct run *run, struct sql_result *result)
{
    refresh_context(session, run, result);
    const struct lifted *lifted = run->compiled->unit->lifted;
    if (lifted != NULL) {
        run->cx.params =
            run->prepared->is_model ? lifted->values : run->compiled->lifted_values;
        run->cx.param_count = lifted->count;
    }
    if (session->routines.call != NULL && session->routines.call->frame != NULL) {
        plpgsql_ready_variables(session->routines.call->frame, run->compiled, run->cx.params);
    }
    TRY(plan_unit_for_run(run->compiled->unit, &run->cx, &run->unit));
    if (run->counted_name != NULL && lifted == NULL && run->cx.param_count > 0 &&
        (run->unit != run->compiled->unit || session->settings.plans_custom)) {
        struct named_prepared *named = prepared__find(session, run->counted_name);
        if (named != NULL && named->custom_count < named->use_count) { /* it may be a new one */
            named->custom_count++;
        }
    }
    run->counted_name = NULL;
    return STATUS_OK;
}

/* A plan for this run alone. */
static enum status
plan_with_listed(struct sql_session *session, struct run *run,
                 const struct listed_table *listed, struct sql_result *result)
{
    struct compiled *compiled = run->compiled, own = *compiled;
    own.unit = NULL;
    run->compiled = &own;
    session->cx.listed = run->cx.listed = listed;
    enum status status = prepared_compile(session, run->prepared, &own, &result->diag);
    if (status == STATUS_OK) {
        status = run_plan(session, run, result);
    }
    session->cx.listed = run->cx.listed = NULL;
    run->compiled = compiled;
    plan_unit_unref(own.unit);
    return status;
}

/* execution_open() locks the tables and may wait for it; what others committed meanwhile may
 * have changed them, or their rows behind a LOCK TABLE: then plan and snapshot are taken anew,
 * as PostgreSQL takes both after locking. */
static enum status
open_execution(struct sql_session *session, struct run *run, bool may_renew,
               struct sql_result *result)
{
    const struct listed_table *listed = NULL;
    for (unsigned attempt = 0;; attempt++) {
        struct compiled *compiled = run->compiled;
        TRY(prepared_compile(session, run->prepared, compiled, &result->diag));
        refresh_context(session, run, result); /* it may have waited */
        /* A function with an effect fails only when it is called. */
        if (session->transaction.block != BLOCK_NONE && !compiled->unit->query->reads_only &&
            txn_read_only(session->transaction.txn) &&
            plan_claims_permanent(compiled->unit->plan)) {
            return diag_fail(&result->diag, STATUS_INVALID, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                             "cannot execute %s in a read-only transaction",
                             write_name(compiled));
        }
        if (!compiled->unit->query->reads_only) {
            session__note_effect(&session->cx);
        }
        if (session->routines.call != NULL) {
            TRY(routine_query__check_tables(session->routines.call, &run->cx, compiled->unit));
        }
        TRY(listed == NULL ? run_plan(session, run, result)
                           : plan_with_listed(session, run, listed, result));
        TRY(open_or_restart(run));
        session->transaction.catalog_heard = store_catalog_csn(session->cx.store);
        run->cx.sites = &run->sites;
        run->snapshot = txn_snapshot(session->transaction.txn);
        list_push_back(&session->transaction.open_runs, &run->link);
        const bool is_outdated =
            attempt < RESTARTS_MAX &&
            (may_renew ? session_definitions_moved(session) ||
                             txn_snapshot_outlived(session->transaction.txn)
                       : run->keeps_snapshot && routine__follow_definitions(session));
        if (!is_outdated) {
            return session_check_changed_tables(session, &run->cx, compiled->unit->query);
        }
        /* PostgreSQL lists children before it locks them, so a reader keeps one that leaves. */
        if (listed == NULL && run->unit->query->reads_only &&
            !session->transaction.repeatable_read) {
            TRY(execution_list_if_child_left(run->execution, &listed));
        }
        run_stop(run);
        plan_unit_unref(run->unit);
        run->unit = NULL;
        TRY(may_renew ? session_snapshot(session, &result->diag) : STATUS_OK);
        refresh_context(session, run, result);
    }
}

enum status
run_open(struct sql_session *session, struct run *run, struct sql_result *result)
{
    TRY(open_execution(session, run, !run->keeps_snapshot, result));
    if (!run->unit->query->reads_only) {
        TRY(session_forbid_maintenance(session, write_name(run->compiled)));
    }
    run->started = true;
    return STATUS_OK;
}

enum status
run_pace(struct run *run)
{
    struct plan_unit *unit = run->unit;
    if (run->sent_columns || run->is_paced) {
        return STATUS_OK;
    }
    if (unit->paced == NULL) {
        struct sql_context cx = run->cx;
        cx.arena = &unit->arena;
        unit->paced = plan_paced(&cx, unit->plan);
    }
    if (unit->paced == unit->plan) {
        return STATUS_OK;
    }
    struct execution *paced;
    TRY(execution_open(&run->cx, unit->paced, &paced));
    execution_close(run->execution);
    run->execution = paced;
    run->is_paced = true;
    return STATUS_OK;
}

void
run_enter(struct sql_session *session, struct run *run, struct sql_result *result)
{
    if (!run->was_entered && !run->sent_columns) {
        session->transaction.catalog_shown = store_catalog_csn(session->cx.store);
    }
    run->was_entered = true;
    run__renew_present(session, run);
    saved_context__look_back(session, run->unit->catalog);
    txn_look_through(session->transaction.txn, run->snapshot);
    refresh_context(session, run, result);
}

void
run_leave(struct sql_session *session)
{
    saved_context__look_ahead(session);
}

struct batch *
run_cut_batch(struct arena *arena, const struct batch *batch, unsigned first, unsigned count)
{
    struct batch *cut = arena_new(arena, struct batch);
    cut->row_count = count;
    cut->column_count = batch->column_count;
    cut->columns = arena_array(arena, struct vector, batch->column_count);
    for (unsigned i = 0; i < batch->column_count; i++) {
        cut->columns[i] = batch->columns[i];
        if (!batch->columns[i].is_constant) {
            size_t size = physical_size(batch->columns[i].type->physical);
            cut->columns[i].data = (uint8_t *)batch->columns[i].data + first * size;
            if (batch->columns[i].nulls != NULL) {
                cut->columns[i].nulls = batch->columns[i].nulls + first;
            }
        }
    }
    return cut;
}

void
run_copy_batch(struct arena *arena, const struct batch *batch, unsigned from, struct batch *out)
{
    unsigned count = batch->row_count - from;
    *out = (struct batch){.row_count = count, .column_count = batch->column_count};
    out->columns = arena_array(arena, struct vector, MAX(batch->column_count, 1U));
    for (unsigned c = 0; c < batch->column_count; c++) {
        const struct vector *column = &batch->columns[c];
        bool is_bytes = column->type->physical == PHYSICAL_BYTES;
        vector_init(&out->columns[c], column->type, count, arena);
        for (unsigned row = 0; row < count; row++) {
            if (vector_is_null(column, from + row)) {
                vector_nulls(&out->columns[c], count, arena)[row] = true;
                continue;
            }
            struct value value;
            vector_get(column, from + row, &value);
            if (is_bytes) {
                value.bytes = arena_copy(arena, value.bytes);
            }
            vector_set(&out->columns[c], row, &value);
        }
    }
}

enum status
run_sink_status(const struct sql_context *cx, enum status status)
{
    if (cx->diag->sqlstate[0] != '\0') {
        return status; /* a value that cannot be sent */
    }
    switch (status) {
    case STATUS_OK:
        return STATUS_OK;
    case STATUS_CANCELLED: /* while the client was slow to read */
        return waiter_report_cancel(cx->session->waiter, cx->diag);
    case STATUS_LIMIT:
        return diag_fail(cx->diag, status, SQLSTATE_OUT_OF_MEMORY,
                         "no thread is left to wait for the client");
    default:
        return diag_fail(cx->diag, status, SQLSTATE_CONNECTION_FAILURE,
                         "connection to client lost");
    }
}

enum status
run__send_rows(struct run *run, uint64_t limit, struct sql_sink *sink)
{
    unsigned left = run->batch->row_count - run->first_row;
    unsigned count = limit == 0 || limit >= left ? left : (unsigned)limit;
    const struct batch *part = run->batch;
    struct arena_mark mark = arena_mark(run->cx.arena);
    if (count != run->batch->row_count || run->cx.present != NULL) {
        struct batch *cut = run_cut_batch(run->cx.arena, run->batch, run->first_row, count);
        TRY(run->cx.present != NULL ? run_renew_types(&run->cx, cut) : STATUS_OK);
        part = cut;
    }
    enum status status = acl_rows_send(&run->cx, sink, part);
    if (part != run->batch) {
        arena_rewind(run->cx.arena, mark);
    }
    run->first_row += count;
    if (run->first_row == run->batch->row_count) {
        run->batch = NULL;
    }
    run->row_count += count;
    return run_sink_status(&run->cx, status);
}

/* By hand: printf shows up in the profile of point queries. */
static void
write_tag(char *tag, const char *words, uint64_t number)
{
    char digits[20];
    unsigned count = 0;
    do {
        digits[count++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    size_t size = strlen(words);
    memcpy(tag, words, size);
    while (count > 0) {
        tag[size++] = digits[--count];
    }
    tag[size] = 0;
}

static void
make_tag(const struct run *run, struct sql_result *result)
{
    static const char *const words[] = {
        [QUERY_SELECT] = "SELECT ", [QUERY_INSERT] = "INSERT 0 ", [QUERY_UPDATE] = "UPDATE ",
        [QUERY_DELETE] = "DELETE ", [QUERY_MERGE] = "MERGE ",     [QUERY_VALUES] = "SELECT "};
    const struct query *query = run->unit->query;
    uint64_t rows =
        changes_rows(query) ? execution_changed_count(run->execution) : run->row_count;
    write_tag(result->tag, words[query->kind], rows);
}

/* As soon as all rows are changed: without WITH, none of RETURNING is sent yet. */
static enum status
look_at_keys(struct sql_session *session, struct run *run, struct sql_result *result)
{
    if (run->looks_at_keys || !key_events_are_pending(&session->foreign_keys.events) ||
        execution_has_changes_left(run->execution)) {
        return STATUS_OK;
    }
    run->looks_at_keys = true;
    struct arena *arena = session->cx.arena;
    enum status status = foreign_keys_check(session, &result->diag);
    session->cx.arena = arena;
    refresh_context(session, run, result);
    txn_look_through(session->transaction.txn, run->snapshot);
    return status;
}

enum status
run__check_names(struct run *run, struct sql_sink *sink)
{
    struct sql_session *session = run->cx.session;
    static const struct batch no_rows = {0};
    return sql_client_map(session) == NULL || sink != session->sink
               ? STATUS_OK
               : run_sink_status(&run->cx, sink->rows(sink, &no_rows, run->cx.diag));
}

static enum status
pump(struct sql_session *session, struct run *run, uint64_t row_limit, struct sql_sink *sink,
     struct sql_result *result)
{
    const bool has_rule_rows = run->unit->has_rule_rows && run->is_of_script;
    bool has_result = run->unit->has_result || has_rule_rows;
    TRY(row_limit != 0 ? run_pace(run) : STATUS_OK);
    TRY(has_rule_rows && !run->sent_columns ? run__send_earlier_selects(run, sink) : STATUS_OK);
    run->earlier_row_count += run->row_count;
    run->row_count = 0; /* the tag counts the rows of this call, as PostgreSQL's does */
    for (;;) {
        if (run->batch == NULL) {
            const uint64_t definition_count = session->routines.definition_count;
            run->first_row = 0;
            TRY(execution_next(run->execution, &run->batch));
            TRY(look_at_keys(session, run, result));
            if (session->routines.definition_count != definition_count) {
                run__renew_present(session, run); /* for the types of these rows */
            }
            if (has_result && !run->sent_columns) {
                run->sent_columns = true;
                sink->columns(sink, run->unit->columns,
                              has_rule_rows ? run->unit->rule_column_count
                                            : run->unit->column_count);
                TRY(run->batch == NULL ? run__check_names(run, sink) : STATUS_OK);
            }
            if (run->batch == NULL) {
                result->state = SQL_DONE;
                return STATUS_OK;
            }
            if (run->batch->row_count == 0 || !has_result) {
                run->batch = NULL;
                continue;
            }
        }
        TRY(run__send_rows(run, row_limit == 0 ? 0 : row_limit - run->row_count, sink));
        if (run->row_count == row_limit) {
            result->state = SQL_SUSPENDED;
            return STATUS_OK;
        }
    }
}

static enum status
run_query(struct sql_session *session, struct run *run, uint64_t row_limit,
          struct sql_sink *sink, struct sql_result *result)
{
    if (run->started) {
        run_enter(session, run, result);
    } else {
        TRY(run_open(session, run, result));
    }
    enum status status = pump(session, run, row_limit, sink, result);
    run_leave(session);
    TRY(status);
    if (result->state == SQL_DONE) {
        make_tag(run, result);
        run->finished = true;
        run_keep_execution(run);
    }
    return STATUS_OK;
}

/* The plan is made of the definitions that the transaction goes by; only then may it look at
 * rows that are newer. */
static enum status
open_nested(struct sql_session *session, struct run *run, bool newest,
            struct sql_result *result)
{
    TRY(session_refresh_latest(session, &result->diag));
    refresh_context(session, run, result);
    if (newest && session->transaction.repeatable_read) {
        TRY(prepared_compile(session, run->prepared, run->compiled, &result->diag));
        TRY(session_check_changed_tables(session, &run->cx, run->compiled->unit->query));
        txn_look_at_newest(session->transaction.txn);
    }
    return open_execution(session, run, !session->transaction.repeatable_read, result);
}

enum status
run__nested(struct sql_session *session, struct run *run, bool newest, struct sql_sink *sink,
            uint64_t *changed_out)
{
    struct diag *outer = session->cx.diag;
    struct sql_result result;
    diag_clear(&result.diag);
    enum status status = open_nested(session, run, newest, &result);
    if (status == STATUS_OK) {
        run->started = true;
        run->looks_at_keys = true; /* whoever runs the statement around it will */
        status = pump(session, run, 0, sink, &result);
    }
    if (status == STATUS_OK) {
        *changed_out = execution_changed_count(run->execution);
        run_keep_execution(run);
    } else {
        *outer = result.diag;
    }
    txn_look_again(session->transaction.txn);
    session->cx.diag = outer;
    return status;
}

/* May it run now? Opens the implicit transaction that it needs. */
static enum status
prepare_transaction(struct sql_session *session, const struct ast_statement *ast,
                    struct sql_result *result)
{
    if (session->transaction.block == BLOCK_FAILED) {
        return statement__ends_transaction(ast) ? STATUS_OK
                                                : session__refuse_failed_block(&result->diag);
    }
    if (ast->kind == AST_UNSUPPORTED) {
        result->diag = *ast->unsupported;
        return result->diag.status == STATUS_OK ? STATUS_UNSUPPORTED : result->diag.status;
    }
    if ((ast->kind != AST_TRANSACTION || session->runs_executed) &&
        session->transaction.block == BLOCK_NONE) {
        TRY(session__begin_at(session, BLOCK_IMPLICIT, session->cx.statement_start_us,
                              &result->diag));
    }
    return STATUS_OK;
}

static int64_t
now_ns(const struct sql_session *session)
{
    return clock_monotonic_ns(session->engine->options.env->clock);
}

int64_t
run__start_clock(struct sql_session *session)
{
    const struct settings *settings = &session->settings;
    int64_t begin_ns = now_ns(session);
    session->waiter->limit_ns = settings->statement_timeout_ns == 0
                                    ? WAIT_FOREVER
                                    : begin_ns + settings->statement_timeout_ns;
    return begin_ns;
}

void
sql_start_clock(struct sql_session *session)
{
    waiter_reset_cancel(session->waiter);
    session->read_awaited = false;
    if (session->settings.statement_timeout_ns != 0) {
        (void)run__start_clock(session);
    } else {
        sql_stop_clock(session);
    }
}

void
sql_stop_clock(struct sql_session *session)
{
    session->waiter->limit_ns = WAIT_FOREVER;
}

/* The log gets the whole text for each statement, so any of them could show a password. */
static const char *
text_for_log(const struct sql_prepared *prepared)
{
    for (unsigned i = 0; i < prepared->count; i++) {
        enum ast_statement_kind kind = prepared->statements[i].ast->kind;
        if (kind == AST_CREATE_ROLE || kind == AST_ALTER_ROLE || kind == AST_CREATE_FOREIGN ||
            kind == AST_ALTER_FOREIGN || kind == AST_UNSUPPORTED) {
            return TEXT_WITHHELD;
        }
    }
    if (prepared->owner != NULL) {
        return text_for_log(prepared->owner);
    }
    return session__may_set_password(prepared->text) ? TEXT_WITHHELD : prepared->text;
}

static void
report_slow(struct sql_session *session, const struct sql_prepared *prepared,
            int64_t duration_ns, const struct sql_result *result)
{
    const struct sql_options *options = &session->engine->options;
    int64_t limit_ns = session->settings.slow_statement_ns;
    if (limit_ns >= 0 && duration_ns >= limit_ns && options->host->slow_statement != NULL) {
        struct slow_statement slow = {.user = session->user,
                                      .database = session->database,
                                      .text = text_for_log(prepared),
                                      .tag = result->tag,
                                      .session_no = session->session_no,
                                      .duration_ns = duration_ns};
        options->host->slow_statement(options->host_arg, &slow);
    }
}

/* Before the statement: nothing else is running, and it needs no transaction without writes. */
static bool
may_change_definitions(const struct sql_session *session, const struct ast_statement *ast)
{
    return list_empty(&session->transaction.open_runs) && session->routines.call == NULL &&
           !statement__commits_itself(ast);
}

static enum status
start(struct sql_session *session, const struct ast_statement *ast, int64_t start_us,
      struct sql_result *result)
{
    session->cx.statement_start_us = start_us != 0 ? start_us : session__now_us(session);
    if (session->transaction.block != BLOCK_NONE) {
        maintenance_close_way_back(session);
    }
    TRY(prepare_transaction(session, ast, result));
    if (session->transaction.block == BLOCK_FAILED || ast->kind == AST_TRANSACTION) {
        return STATUS_OK;
    }
    TRY(crash_scope_admit(session, &result->diag));
    TRY(advisory_check_transaction(session, &result->diag));
    TRY(txn_check(session->transaction.txn, &result->diag));
    session__pass_lock_timeout(session);
    const struct parallel_limits *limits = &session->settings.parallel;
    txn_set_build_workers(session->transaction.txn,
                          (struct build_workers){limits->build_count, limits->is_forced});
    TRY(session__pass_gate(session, &result->diag));
    if ((statement_kind(ast->kind)->flags & (STATEMENT_SNAPSHOT | STATEMENT_PRIMARY)) != 0) {
        TRY(rights_check_unconfirmed(session, &result->diag));
    }
    if ((statement_kind(ast->kind)->flags & STATEMENT_SNAPSHOT) != 0) {
        TRY(session__await_read(session, ast, &result->diag));
        TRY(session_snapshot(session, &result->diag));
        TRY(session__defer_snapshot(session, &result->diag));
        TRY(session__check_stay(session, &result->diag));
        session->transaction.has_read = true;
        session__note_routine(session, ast);
        TRY(session__read_maintenance(session, &result->diag));
        TRY(may_change_definitions(session, ast) ? ddl_finish_cascades(session, &result->diag)
                                                 : STATUS_OK);
    }
    return run__reads_for_client(ast) /* before any row is sent */
               ? session__confirm_snapshot(session, ast, STATUS_OK, &result->diag)
               : STATUS_OK;
}

enum status
run__start_fetch(struct sql_session *session, struct sql_result *result)
{
    static const struct ast_statement fetch = {.kind = AST_FETCH};
    return start(session, &fetch, 0, result);
}

enum status
run__bind(struct sql_session *session, struct run *run, struct sql_result *result)
{
    const struct ast_statement *ast = run->compiled->ast;
    TRY(start(session, ast, run->start_us, result));
    refresh_context(session, run, result);
    run->is_bound = true;
    TRY(session__confirm_snapshot(session, ast, run_open(session, run, result), &result->diag));
    run->admission =
        (struct admission){.was_awaited = session->read_awaited,
                           .is_unconfirmed = session->transaction.snapshot_unconfirmed,
                           .term = session->transaction.snapshot_term};
    return STATUS_OK;
}

/* The run is judged by the snapshot of its Bind, not by one that a later message has taken. */
static void
begin_bound(struct sql_session *session, struct run *run)
{
    run->is_bound = false;
    session->cx.statement_start_us = run->start_us;
    session->read_awaited = run->admission.was_awaited;
    session->transaction.snapshot_unconfirmed = run->admission.is_unconfirmed;
    session->transaction.snapshot_term = run->admission.term;
}

bool
run__unbind(struct run *run)
{
    if (!run->is_bound) {
        return false;
    }
    run_stop(run);
    plan_unit_unref(run->unit);
    run->unit = NULL;
    run->started = run->is_bound = false;
    return true;
}

enum status
run__utility(struct sql_session *session, struct run *run, struct sql_sink *sink,
             struct sql_result *result)
{
    const struct ast_statement *ast = run->compiled->ast;
    const char *outer = session->routines.busy_with;
    if (ast->kind != AST_CALL && ast->kind != AST_DO && ast->kind != AST_EXECUTE &&
        ast->kind != AST_TRANSACTION && ast->kind != AST_SET_CONSTRAINTS &&
        ast->kind != AST_FETCH && ast->kind != AST_EXPLAIN) {
        session->routines.busy_with = ast->tag;
    }
    refresh_context(session, run, result);
    run->started = true;
    session_keep_catalogs(session);
    utility__run(session, run, sink, result);
    saved_context__look_ahead(session);
    session_drop_catalogs(session);
    session->routines.busy_with = outer;
    return result->state != SQL_FAILED        ? STATUS_OK
           : result->diag.status != STATUS_OK ? result->diag.status
                                              : STATUS_INVALID;
}

/* Does it work on definitions, and read no rows for the client or into a table? */
static bool
only_defines(const struct ast_statement *ast)
{
    return ast->kind == AST_VACUUM ||
           ((statement_kind(ast->kind)->flags & STATEMENT_WRITES) != 0 &&
            ast->kind != AST_CREATE_AS && ast->kind != AST_REFRESH);
}

/* A REPEATABLE READ transaction that begins with a definition has shown its client nothing yet.
 * So the statement runs as in READ COMMITTED, and the transaction keeps the snapshot of its
 * end. Else each wait for a writer or for auto-analyze would end in 40001. */
static enum status
run_first_definition(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    session__set_repeatable_read(session, false);
    session->transaction.says_repeatable = true;
    enum status status = run__utility(session, run, sink, result);
    session->transaction.says_repeatable = false;
    if (session->transaction.txn != NULL) {
        enum status renewed = session->transaction.snapshot_taken
                                  ? session_snapshot(session, &result->diag)
                                  : STATUS_OK;
        status = status == STATUS_OK ? renewed : status;
        session__set_repeatable_read(session, true);
    }
    return status;
}

static enum status
run_other(struct sql_session *session, struct run *run, bool is_first, struct sql_sink *sink,
          struct sql_result *result)
{
    if (!session->transaction.old_catalogs.keep) {
        catalog_release_previous(session->cx.catalog);
    }
    return is_first && session->transaction.repeatable_read && only_defines(run->compiled->ast)
               ? run_first_definition(session, run, sink, result)
               : run__utility(session, run, sink, result);
}

static void
step(struct sql_session *session, struct run *run, uint64_t row_limit, struct sql_sink *sink,
     struct sql_result *result)
{
    const struct ast_statement *ast = run->compiled->ast;
    const bool commits_itself = statement__commits_itself(ast);
    const bool resumes = run->started && !run->is_bound,
               is_first = !session->transaction.snapshot_taken;
    enum status status = run->started ? STATUS_OK : start(session, ast, run->start_us, result);
    if (run->is_bound) {
        begin_bound(session, run);
    } else if (resumes && run->start_us != 0) {
        session->cx.statement_start_us = run->start_us;
    }
    refresh_context(session, run, result);
    if (status == STATUS_OK) {
        if (ast->kind == AST_TRANSACTION) {
            run->started = run->finished = true;
            session__run_transaction(session, &ast->transaction, sink, result);
            return; /* it fails by itself */
        }
        if (!resumes) {
            session__judge_rest(session, run);
        }
        struct unsent_notice unsent = {0}, *outer = session->unsent;
        session->unsent = commits_itself ? NULL : &unsent;
        status = statement_is_query(ast) ? run_query(session, run, row_limit, sink, result)
                                         : run_other(session, run, is_first, sink, result);
        status = status == STATUS_OK ? session_check_notices(session, &result->diag) : status;
        session->unsent = outer;
        session->commits_itself = commits_itself;
        if (!commits_itself && !resumes) {
            status = session__confirm_snapshot(session, ast, status, &result->diag);
        }
        if (ast->kind == AST_FETCH) { /* it does not fix the snapshot of the transaction */
            session_end_lookup(session, is_first && status == STATUS_OK && !run->is_inner);
        }
    }
    if (status != STATUS_OK) {
        ASSERT(result->diag.status != STATUS_OK);
        STATUS_IGNORED(failure_as_cancel(session, status, &result->diag));
        result->state = SQL_FAILED;
        if (commits_itself) { /* the portal may be gone with its transaction */
            session__fail(session);
            return;
        }
        run_stop(run);
        copy_in_close(run->copy_in);
        run->copy_in = NULL;
        run->finished = run->failed = true;
        if (!run->is_inner) { /* that closes portals, also the one that it lies in */
            session__fail(session);
        }
    }
}

/* A utility statement takes the place of the EXECUTE that names it, because it may end the
 * transaction, close portals or wait for COPY data. False: the run stays as it is. */
static bool
replace_execute(struct sql_session *session, struct run *run)
{
    unsigned depth = 0;
    while (!run->started && session->transaction.block != BLOCK_FAILED &&
           depth < SQL_EXECUTE_DEPTH_MAX) {
        struct sql_prepared *named = prepared__executed_utility(session, run->compiled->ast);
        if (named == NULL) {
            break;
        }
        prepared_ref(named);
        prepared_unref(run->prepared);
        run->prepared = named;
        run->compiled = &named->statements[0];
        depth++;
    }
    return depth > 0;
}

void
run__step(struct sql_session *session, struct run *run, uint64_t row_limit,
          struct sql_sink *sink, struct sql_result *result)
{
    ASSERT(session->transaction.commit == NULL);
    diag_clear(&result->diag);
    result->empty_query = false;
    result->tag[0] = 0;
    result->state = SQL_DONE;
    if (!run->started && session__must_ask(session, run->compiled->ast)) {
        result->state = SQL_READING;
        return;
    }
    if ((!run->started || run->is_bound) && !run->is_inner) {
        activity_note_statement(&session->activity);
    }
    session->read_awaited = session->read_awaited && run->is_inner;
    trace_statement(&session->cx, run->compiled->ast);
    const bool outer_executed = session->runs_executed;
    session->runs_executed = replace_execute(session, run) || outer_executed;
    struct accounted_step accounted;
    int64_t begin_ns = run__start_clock(session);
    accounted_step_begin(session, run, begin_ns, &accounted);
    struct sql_prepared *prepared = prepared_ref(run->prepared); /* DEALLOCATE, VACUUM */
    const struct ast_statement *ast = run->compiled->ast;
    struct sql_sink *outer_sink = session->sink;
    bool is_inner = run->is_inner;
    session->sink = sink;
    struct crash_context scope;
    crash_scope_of_statement(session, prepared, run->compiled, &scope);
    session_begin_step(session, run, outer_sink != NULL);
    step(session, run, row_limit, sink, result);
    session_end_step(session, outer_sink != NULL);
    crash_context_leave(&scope);
    audited_statement(session, prepared, ast, result);
    session->sink = outer_sink;
    session->runs_executed = outer_executed;
    int64_t duration_ns = now_ns(session) - begin_ns;
    accounted_step_end(session, &accounted, duration_ns, result);
    if (!is_inner) { /* else the statement around it gets the line */
        report_slow(session, prepared, duration_ns, result);
    }
    prepared_unref(prepared);
    if (result->state != SQL_COPY_IN) {
        sql_stop_clock(session);
    }
}

enum status
run_plan_query(struct sql_session *session, const struct ast_statement *statement,
               struct query **query_out, struct plan **plan_out)
{
    struct sql_context *cx = &session->cx;
    enum status status = bind_query(cx, statement, NULL, query_out);
    for (unsigned i = 0;
         status != STATUS_OK && i < RESTARTS_MAX && session_definitions_moved(session); i++) {
        diag_clear(cx->diag);
        TRY(session_snapshot(session, cx->diag));
        status = bind_query(cx, statement, NULL, query_out);
    }
    TRY(status);
    TRY(query_authorize(cx, *query_out));
    return plan_query(cx, *query_out, plan_out);
}

/* ---- rows that a utility statement makes ---- */
void
text_rows__init(struct text_rows *rows, struct sql_sink *sink, const struct sql_context *cx,
                const char *const *names, unsigned column_count)
{
    struct arena *arena = cx->arena;
    rows->sink = sink;
    rows->cx = cx;
    rows->column_count = column_count;
    rows->columns = arena_array(arena, struct sql_column, column_count);
    for (unsigned i = 0; i < column_count; i++) {
        rows->columns[i] =
            (struct sql_column){.name = names[i], .type = TYPE_TEXT, .typmod = -1};
    }
    rows->batch.row_count = 1;
    rows->batch.column_count = column_count;
    rows->batch.columns = arena_array(arena, struct vector, column_count);
    for (unsigned i = 0; i < column_count; i++) {
        vector_init(&rows->batch.columns[i], TYPE_TEXT, 1, arena);
    }
    sink->columns(sink, rows->columns, column_count);
}

enum status
text_rows__send(struct text_rows *rows, const char *const *values)
{
    for (unsigned i = 0; i < rows->column_count; i++) {
        struct value value = {.is_null = values[i] == NULL};
        if (values[i] != NULL) {
            value.bytes = slice_from_text(values[i]);
        }
        vector_nulls(&rows->batch.columns[i], 1, rows->cx->arena)[0] = value.is_null;
        if (!value.is_null) {
            vector_set(&rows->batch.columns[i], 0, &value);
        }
    }
    return run_sink_status(rows->cx,
                           rows->sink->rows(rows->sink, &rows->batch, rows->cx->diag));
}
