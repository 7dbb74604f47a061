/* routine_query.c: one SQL statement of a routine; see routine.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/variables.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/partition/partition.h"
#include "sql/exec/spool.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/maintenance/session_checks.h"
#include "sql/session/monitor/audited.h"
#include "sql/session/portal.h"
#include "sql/session/prepared_view.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

struct kept_row {
    struct kept_row *next;
    struct batch batch;
};

static bool
is_volatile(const struct routine_call *call)
{
    return call->routine->function->func.volatility == VOLATILITY_VOLATILE;
}

const char *
routine_command_name(const struct ast_statement *ast)
{
    return statement_is_query(ast)    ? statement_kind(ast->kind)->tag
           : ast->kind == AST_EXECUTE ? "EXECUTE"
                                      : ast->tag;
}

static enum status
refuse_in_stable(struct diag *diag, const char *command)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not allowed in a non-volatile function", command);
}

/* ---- queries ---- */

static bool
changes_rows(const struct query *query)
{
    bool changes = query->table != NULL;
    for (unsigned i = 0; i < query->with_count; i++) {
        changes |= query->with[i]->query->table != NULL;
    }
    return changes;
}

struct object_id
routine_let_read(struct sql_session *session, struct object_id table)
{
    const struct object_id before = session->routines.readable;
    session->routines.readable = table;
    return before;
}

static enum status
check_unused(struct sql_context *cx, struct object_id refilled, const struct plan *plan)
{
    const struct table_def *table;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, refilled, &table));
    TRY(catalog_tree_below(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        if (plan_locks(plan, tree.tables[i]->id)) {
            return diag_fail(
                cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "this use of the table being rewritten in a function is not supported");
        }
    }
    return STATUS_OK;
}

enum status
routine_query__check_tables(const struct routine_call *call, struct sql_context *cx,
                            const struct plan_unit *unit)
{
    const struct object_id readable = call->session->routines.readable;
    for (const struct refilling *one = call->refilling; one != NULL; one = one->outer) {
        if (one->table.v != readable.v || changes_rows(unit->query)) {
            TRY(check_unused(cx, one->table, unit->plan));
        }
    }
    return STATUS_OK;
}

bool
routine_query__changes_rows(const struct routine_query *query)
{
    return query->run.unit != NULL && changes_rows(query->run.unit->query);
}

static enum status
check_plan(const struct routine_query *query, struct diag *diag)
{
    const struct compiled *compiled = query->run.compiled;
    const struct query *bound = compiled->unit->query;
    if (is_volatile(query->call) || bound->reads_only) {
        return STATUS_OK;
    }
    if (changes_rows(bound)) {
        return refuse_in_stable(diag, routine_command_name(compiled->ast));
    }
    bool locks_rows = bound->effect != NULL && strncmp(bound->effect, "SELECT", 6) == 0;
    return locks_rows ? refuse_in_stable(diag, bound->effect) : STATUS_OK;
}

/* PostgreSQL evaluates these without a query, and keeps their state between the calls. */
static bool
is_simple_expression(const struct routine_query *query)
{
    const struct query *bound = query->run.unit->query;
    const struct bind_variables *variables = query->run.compiled->params.variables;
    return variables != NULL && variables->is_expression && bound->kind == QUERY_SELECT &&
           query_is_simple(bound);
}

static enum status
open_query(struct routine_query *query, struct sql_result *result)
{
    struct sql_session *session = query->call->session;
    struct run *run = &query->run;
    run->keeps_snapshot = !is_volatile(query->call);
    if (run->keeps_snapshot) {
        (void)routine__follow_definitions(session);
    }
    TRY(prepared_compile(session, run->prepared, run->compiled, &result->diag));
    TRY(check_plan(query, &result->diag));
    TRY(run_open(session, run, result));
    if (is_simple_expression(query)) {
        run->cx.sites = query->call->sites;
        query->call->expression_no = run->prepared->routine_text_no;
    }
    query->has_result = run->unit->has_result;
    query->columns = run->unit->columns;
    query->column_count = run->unit->column_count;
    return STATUS_OK;
}

static enum status
next_of_query(struct routine_query *query, struct batch **batch_out)
{
    struct sql_session *session = query->call->session;
    struct run *run = &query->run;
    if (query->portal_name != NULL && is_volatile(query->call)) { /* a loop is a cursor */
        run__renew_present(session, run);
    }
    saved_context__look_back(session, run->unit->catalog);
    txn_look_through(session->transaction.txn, run->snapshot);
    run->cx.diag = session->cx.diag;
    do {
        TRY(execution_next(run->execution, batch_out));
    } while (*batch_out != NULL && ((*batch_out)->row_count == 0 || !query->has_result));
    if (run->unit->query->table != NULL) {
        query->row_count = execution_changed_count(run->execution);
    } else if (*batch_out != NULL) {
        query->row_count += (*batch_out)->row_count;
    }
    if (*batch_out == NULL) {
        run_keep_execution(run);
    } else if (execution_has_changes_left(run->execution)) {
        return STATUS_OK;
    }
    return foreign_keys_check(session, session->cx.diag);
}

/* ---- expressions ---- */

bool
routine_query__is_direct(const struct routine_call *call, const struct compiled *compiled)
{
    struct sql_session *session = call->session;
    const struct plan_unit *unit = compiled->unit;
    return unit != NULL && unit->is_direct && unit->idle != NULL &&
           session->transaction.has_read && session->cx.catalog != NULL &&
           !catalog_has_changes(session->cx.catalog) && !session_definitions_moved(session) &&
           plan_unit_stands(session, unit);
}

enum status
routine_query__compute(const struct routine_call *call, const struct compiled *compiled,
                       const struct value *params, struct variable_bytes *variables,
                       struct arena *arena, struct value *values_out)
{
    struct sql_context *cx = &call->session->cx; /* a copy would cost as much as the rest */
    struct arena *const outer_arena = cx->arena;
    const struct value *const outer_params = cx->params;
    const unsigned outer_count = cx->param_count;
    struct variable_bytes *const outer_variables = cx->variables;
    cx->arena = arena;
    cx->params = params;
    cx->param_count = compiled->params.count;
    cx->variables = variables;
    enum status status = execution_compute_directly(compiled->unit->idle, cx, values_out);
    cx->arena = outer_arena;
    cx->params = outer_params;
    cx->param_count = outer_count;
    cx->variables = outer_variables;
    return status;
}

/* ---- utility statements ---- */

static void
keep_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    struct routine_query *query = CONTAINER_OF(sink, struct routine_query, sink);
    struct sql_column *copy = arena_array(&query->arena, struct sql_column, count + 1);
    for (unsigned i = 0; i < count; i++) { /* a cursor may be closed before they are read */
        copy[i] = columns[i];
        copy[i].name = arena_strdup(&query->arena, columns[i].name);
    }
    query->has_result = true;
    query->columns = copy;
    query->column_count = count;
}

static enum status
keep_rows(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    struct routine_query *query = CONTAINER_OF(sink, struct routine_query, sink);
    struct sql_context cx = query->run.cx;
    cx.diag = diag;
    for (unsigned row = 0; row < batch->row_count; row++) {
        struct kept_row *kept = arena_new(&query->arena, struct kept_row);
        kept->batch =
            (struct batch){1, batch->column_count,
                           arena_array(&query->arena, struct vector, batch->column_count)};
        for (unsigned i = 0; i < batch->column_count; i++) {
            struct value value;
            vector_get(&batch->columns[i], row, &value);
            if (!value.is_null && batch->columns[i].type->physical == PHYSICAL_BYTES) {
                value.bytes = arena_copy(&query->arena, value.bytes);
            }
            vector_set_constant(&kept->batch.columns[i], batch->columns[i].type, &value,
                                &query->arena);
        }
        *query->kept_end = kept;
        query->kept_end = &kept->next;
        query->row_count++;
        if (cx.memory_limit_bytes != 0 && query->arena.used_bytes > cx.memory_limit_bytes) {
            return sql_out_of_memory(&cx);
        }
    }
    return STATUS_OK;
}

static void
pass_notice(struct sql_sink *sink, const char *severity, const struct diag *diag)
{
    struct sql_sink *client =
        CONTAINER_OF(sink, struct routine_query, sink)->call->session->sink;
    if (client != NULL && client->notice != NULL) {
        client->notice(client, severity, diag);
    }
}

/* These end the transaction or talk to the client. */
static const char *
refused_name(const struct ast_statement *ast)
{
    return ast->kind == AST_TRANSACTION ? "transaction control"
           : ast->kind == AST_COPY      ? "COPY"
                                        : NULL;
}

/* Other statements do not register their tables (struct held_tables). */
static enum status
check_may_define(const struct sql_session *session, const char *command, struct diag *diag)
{
    const char *outer = session->routines.busy_with;
    if (outer != NULL) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "%s in a function that %s calls is not supported", command, outer);
        diag_hint(diag, "Call the function from a query, CALL or DO.");
        return STATUS_UNSUPPORTED;
    }
    return STATUS_OK;
}

static enum status
check_utility(const struct routine_query *query, bool defines, struct diag *diag)
{
    const struct sql_session *session = query->call->session;
    const struct ast_statement *ast = query->run.compiled->ast;
    if (refused_name(ast) != NULL) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s in a function or procedure is not supported", refused_name(ast));
    }
    if (!is_volatile(query->call)) {
        return refuse_in_stable(diag, routine_command_name(ast));
    }
    return defines ? check_may_define(session, ast->tag, diag) : STATUS_OK;
}

static enum status
spool_executed(struct routine_query *query, struct routine_query *named,
               struct sql_result *result)
{
    struct run *run = &query->run;
    TRY(open_query(named, result));
    if (named->has_result) {
        keep_columns(&query->sink, named->columns, named->column_count);
    }
    run->cx.diag = &result->diag;
    for (;;) {
        struct batch *batch;
        TRY(next_of_query(named, &batch));
        if (batch == NULL) {
            return STATUS_OK;
        }
        TRY(run_spool_rows(run, batch));
        query->row_count += batch->row_count;
    }
}

/* The prepared query runs whole, as one of the routine. */
static enum status
run_execute(struct routine_query *query, struct sql_result *result)
{
    struct routine_query named = {.call = query->call};
    TRY(run_init_execute(query->call->session, &query->run.compiled->ast->execute, &named.run));
    const enum status status =
        named.run.compiled != NULL ? spool_executed(query, &named, result) : STATUS_OK;
    run_close(&named.run);
    return status;
}

static bool
may_define(const struct ast_statement *ast)
{
    return (statement_kind(ast->kind)->flags & STATEMENT_WRITES) != 0 ||
           (ast->kind == AST_EXPLAIN && ast->explain.statement->kind == AST_CREATE_AS) ||
           (ast->kind == AST_DISCARD && ast->discard.target == AST_DISCARD_TEMP);
}

static enum status
run_utility(struct routine_query *query, struct sql_result *result)
{
    struct sql_session *session = query->call->session;
    struct run *run = &query->run;
    const struct ast_statement *ast = run->compiled->ast;
    const bool defines = may_define(ast);
    TRY(check_utility(query, defines, &result->diag));
    TRY(routine_effects__expect(session, ast));
    if (ast->kind == AST_EXECUTE) {
        return run_execute(query, result);
    }
    query->sink =
        (struct sql_sink){.columns = keep_columns, .rows = keep_rows, .notice = pass_notice};
    session->routines.definition_count += defines;
    if (defines) {
        catalog_release_previous(session->cx.catalog);
    }
    enum status status = run__utility(session, run, &query->sink, result);
    audited_statement(session, run->prepared, ast, result);
    if (ast->kind == AST_CREATE_AS) {
        query->row_count = run->row_count;
    }
    return status;
}

enum status
routine_query__define(struct routine_call *call,
                      enum status (*change)(struct routine_call *call))
{
    struct sql_session *session = call->session;
    struct sql_context *cx = &session->cx;
    const char *name = call->routine->function->func.name;
    TRY(check_may_define(session, name, cx->diag));
    TRY(session_snapshot(session, cx->diag));
    TRY(session_forbid_read_only(session, name));
    TRY(session_forbid_maintenance(session, name));
    session->routines.definition_count++;
    catalog_release_previous(cx->catalog);
    cx->arena = &call->routine->arena;
    session_keep_catalogs(session);
    const enum status status = change(call);
    saved_context__look_ahead(session);
    session_drop_catalogs(session);
    return status;
}

/* A SET behind a COMMIT comes before the snapshot, so that it may set the isolation level. */
static enum status
run_early_set(struct routine_query *query, struct sql_result *result)
{
    struct sql_session *session = query->call->session;
    session__forget_snapshot(session);
    enum status status = run_utility(query, result);
    enum status renewed = routine__renew_snapshot(session, &result->diag);
    return status != STATUS_OK ? status : renewed;
}

/* ---- both ---- */

static enum status
take_snapshot(const struct routine_call *call, struct diag *diag)
{
    struct sql_session *session = call->session;
    if (call->may_commit && !session->transaction.has_read) {
        TRY(session__defer_snapshot(session, diag));
        session->transaction.has_read = true;
    }
    if (is_volatile(call)) {
        TRY(session_snapshot(session, diag));
        TRY(session__read_maintenance(session, diag));
    }
    return STATUS_OK;
}

enum status
routine_query__plan_for_later(struct routine_call *call, struct sql_prepared *prepared)
{
    struct sql_session *session = call->session;
    struct diag *diag = session->cx.diag;
    const struct ast_statement *ast = prepared->statements[0].ast;
    if (!is_volatile(call)) {
        return refuse_in_stable(diag, routine_command_name(ast));
    }
    TRY(txn_check(session->transaction.txn, diag));
    TRY(take_snapshot(call, diag));
    if (ast->kind == AST_EXECUTE) {
        TRY(prepared_view_realize(session, ast->execute.name, diag));
    }
    return prepared_compile(session, prepared, &prepared->statements[0], diag);
}

static enum status
open_statement(struct routine_query *query, struct sql_result *result)
{
    struct sql_session *session = query->call->session;
    const struct ast_statement *ast = query->run.compiled->ast;
    if (ast->kind == AST_UNSUPPORTED) {
        result->diag = *ast->unsupported;
        return STATUS_UNSUPPORTED;
    }
    TRY(txn_check(session->transaction.txn, &result->diag));
    if (query->call->may_commit && !session->transaction.has_read && ast->kind == AST_SET &&
        session->transaction.savepoints == NULL) {
        return run_early_set(query, result);
    }
    TRY(take_snapshot(query->call, &result->diag));
    return statement_is_query(ast) ? open_query(query, result) : run_utility(query, result);
}

enum status
routine_query__open(struct routine_query *query, struct routine_call *call,
                    struct sql_prepared *prepared, struct compiled *compiled,
                    const struct value *params)
{
    struct sql_session *session = call->session;
    struct diag *diag = session->cx.diag;
    struct arena *arena = session->cx.arena;
    struct sql_result result;
    *query = (struct routine_query){.call = call, .kept_end = &query->kept};
    arena_init(&query->arena);
    compiled->params.trigger = call->trigger;
    run_init(&query->run, session, prepared, compiled, &query->arena);
    query->run.cx.params = params;
    query->run.cx.param_types = compiled->params.types;
    query->run.cx.param_count = compiled->params.count;
    diag_clear(&result.diag);
    result.state = SQL_DONE;
    session->cx.diag = &result.diag;
    session->cx.arena = &query->arena;
    enum status status = open_statement(query, &result);
    session->cx.diag = diag;
    session->cx.arena = arena;
    if (status != STATUS_OK) {
        *diag = result.diag;
    }
    return status;
}

enum status
routine_query__begin_loop(struct routine_query *query, bool *is_paced_out)
{
    struct run *run = &query->run;
    struct sql_session *session = query->call->session;
    *is_paced_out = false;
    query->portal_name = portal_unused_name(session, &query->arena);
    query->created_us = session->cx.statement_start_us;
    query->outer_listed = session->routines.listed_loop;
    session->routines.listed_loop = query;
    if (query->call->may_commit) {
        arena_init(&query->batch_arena);
        query->outer_loop = query->call->loops;
        query->call->loops = query;
    }
    if (run->execution == NULL || routine_query__changes_rows(query)) {
        return STATUS_OK;
    }
    run->cx.diag = session->cx.diag;
    TRY(run_pace(run));
    *is_paced_out =
        run->is_paced || !run->unit->query->reads_only || plan_runs_routine(run->unit->plan);
    return STATUS_OK;
}

const struct routine_query *
routine_query_innermost_loop(const struct sql_session *session)
{
    return session->routines.listed_loop;
}

enum status
routine_refuse_loop_commit(struct diag *diag)
{
    return diag_fail(
        diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot perform transaction commands inside a cursor loop that is not read-only");
}

enum status
routine_query__keep_rest(struct routine_query *query)
{
    struct run *run = &query->run;
    struct diag *diag = query->call->session->cx.diag;
    if (routine_query__changes_rows(query)) {
        return routine_refuse_loop_commit(diag);
    }
    for (struct batch *batch; run->execution != NULL;) {
        TRY(next_of_query(query, &batch));
        if (batch != NULL) {
            TRY(run_spool_rows(run, batch));
        }
    }
    return STATUS_OK;
}

/* A COMMIT may end the execution while its loop is in the middle of a batch. */
static enum status
next_of_loop(struct routine_query *query, struct batch **batch_out)
{
    struct batch *lent;
    TRY(next_of_query(query, &lent));
    arena_reset(&query->batch_arena);
    if (lent != NULL) {
        *batch_out = arena_new(&query->batch_arena, struct batch);
        run_copy_batch(&query->batch_arena, lent, 0, *batch_out);
    }
    return STATUS_OK;
}

enum status
routine_query__next(struct routine_query *query, struct batch **batch_out)
{
    *batch_out = NULL;
    if (query->run.execution != NULL) {
        return query->call->loops == query ? next_of_loop(query, batch_out)
                                           : next_of_query(query, batch_out);
    }
    if (query->run.spool != NULL) {
        query->run.cx.diag = query->call->session->cx.diag;
        return spool_next(query->run.spool, batch_out);
    }
    if (query->kept != NULL) {
        *batch_out = &query->kept->batch;
        query->kept = query->kept->next;
    }
    return STATUS_OK;
}

enum status
routine_query__finish(struct routine_query *query)
{
    struct batch *batch;
    do {
        TRY(routine_query__next(query, &batch));
    } while (batch != NULL);
    return STATUS_OK;
}

void
routine_query__close(struct routine_query *query)
{
    struct compiled *compiled = query->run.compiled;
    if (compiled->unit != NULL && compiled->unit->now_was_read && !compiled->keeps_plan) {
        plan_unit_unref(compiled->unit);
        compiled->unit = NULL;
    }
    if (query->portal_name != NULL) {
        query->call->session->routines.listed_loop = query->outer_listed;
        query->portal_name = NULL;
    }
    if (query->call->loops == query) {
        query->call->loops = query->outer_loop;
        arena_deinit(&query->batch_arena);
    }
    run_close(&query->run);
    arena_deinit(&query->arena);
}
