/* routine_sql.c: bodies in LANGUAGE sql. The statements run in order, and the last one gives
 * the result.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/added.h"
#include "sql/catalog/rows/change.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"

static struct sql_prepared *
body_of(const struct routine *routine)
{
    return *(struct sql_prepared **)routine->texts.data;
}

static bool
gives_rows(const struct sql_prepared *body)
{
    const struct ast_statement *last =
        body->count > 0 ? body->statements[body->count - 1].ast : NULL;
    return last != NULL &&
           (last->kind == AST_UNSUPPORTED || (statement_is_query(last) && last->returns_rows));
}

static enum status
read_statements(struct sql_session *session, struct routine *routine)
{
    const struct user_function *function = routine->function;
    const struct func *func = &function->func;
    struct sql_prepared *body;
    TRY(routine__add_text(session, routine, function->body, &body));
    if (func->result != TYPE_VOID && !gives_rows(body) && !routine->is_sample) {
        diag_fail(session->cx.diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                  "return type mismatch in function declared to return %s",
                  func->result->sql_name);
        diag_detail(session->cx.diag, "Function's final statement must be SELECT or "
                                      "INSERT/UPDATE/DELETE RETURNING.");
        return STATUS_INVALID;
    }
    for (unsigned i = 0; i < body->count; i++) {
        struct bind_params *params = &body->statements[i].params;
        *params = bind_params_of_routine(function, &body->arena);
        params->is_ascii = routine->is_ascii;
        params->is_definition = routine->is_checked;
        params->gives_result = i + 1 == body->count && func->result != TYPE_VOID;
    }
    return STATUS_OK;
}

/* PostgreSQL reads and binds a body when it tries to inline the call, or else before it runs
 * the first statement. */
static const char *
phase_of_reading(const struct routine *routine)
{
    const struct user_function *function = routine->function;
    const struct func *func = &function->func;
    const bool may_inline =
        function->kind == ROUTINE_FUNCTION && !function->security_definer &&
        function->setting_count == 0 &&
        (routine->texts.size == 0 || body_of(routine)->count == 1) &&
        (function->returns_set ? func->volatility != VOLATILITY_VOLATILE && !func->strict
                               : func->result != TYPE_RECORD);
    return may_inline ? " during inlining" : " during startup";
}

static enum status
name_function(struct sql_session *session, const struct routine *routine, enum status status)
{
    struct diag *diag = session->cx.diag;
    if (status == STATUS_OK) {
        return status;
    }
    const char *phase = diag->position > 0 ? phase_of_reading(routine) : "";
    if (!routine__place_error(routine, diag)) {
        routine__add_context(diag, "SQL function \"%s\"%s", routine->function->func.name,
                             phase);
    }
    return status;
}

enum status
routine_sql__read(struct sql_session *session, struct routine *routine)
{
    return name_function(session, routine, read_statements(session, routine));
}

enum status
routine_sql__check(struct routine_call *call)
{
    struct sql_session *session = call->session;
    struct sql_prepared *body = body_of(call->routine);
    for (struct compiled *one = body->statements; one < body->statements + body->count; one++) {
        if (one->ast->kind == AST_UNSUPPORTED || statement_is_query(one->ast)) {
            TRY(name_function(session, call->routine,
                              prepared_compile(session, body, one, session->cx.diag)));
            TRY(name_function(session, call->routine,
                              added_check_query(&session->cx, one->unit->query)));
        }
    }
    return STATUS_OK;
}

static enum status
give_rows(struct routine_call *call, struct routine_query *query)
{
    bool wants_all = call->routine->function->returns_set;
    for (bool wants_more = true; wants_more; wants_more = wants_all) {
        struct batch *batch;
        TRY(routine_query__next(query, &batch));
        if (batch == NULL) {
            break;
        }
        for (unsigned row = 0; row < (wants_all ? batch->row_count : 1); row++) {
            struct value value;
            vector_get(&batch->columns[0], row, &value);
            TRY(routine__give(call, &value));
        }
    }
    return STATUS_OK;
}

/* PostgreSQL puts such a body in the place of its call, so its errors have no context. */
static bool
is_one_expression(const struct routine *routine)
{
    const struct sql_prepared *body = body_of(routine);
    const struct ast_statement *first = body->statements[0].ast;
    return !routine->function->security_definer && routine->function->setting_count == 0 &&
           body->count == 1 && first->kind == AST_SELECT && first->select.from.count == 0 &&
           first->select.with.count == 0 && routine->function->kind == ROUTINE_FUNCTION;
}

static bool
is_volatile(const struct routine_call *call)
{
    return call->routine->function->func.volatility == VOLATILITY_VOLATILE;
}

static void
bind_for(struct compiled *compiled, const struct user_function *function)
{
    if (compiled->params.routine != function) {
        compiled->params.routine = function;
        plan_unit_unref(compiled->unit);
        compiled->unit = NULL;
    }
}

/* Under an open query, `SELECT *` gives the newest columns, so the result has them, too. The
 * query finds its fields by their attribute numbers, unless one has got another type. */
static enum status
follow_result_type(struct routine_call *call, struct compiled *compiled)
{
    struct routine *routine = call->routine;
    struct sql_context *cx = &call->session->cx;
    const struct type *declared = routine->function->func.result, *now = declared;
    if (catalog_number(cx->catalog) != routine->catalog) {
        TRY(bind_renew_type(cx, &now));
    }
    if (now == declared || type_has_retyped_field(declared, now)) {
        bind_for(compiled, routine->function);
        return STATUS_OK;
    }
    if (routine->renewed == NULL || routine->renewed->func.result != now) {
        routine->renewed = arena_new(&routine->arena, struct user_function);
        *routine->renewed = *routine->function;
        routine->renewed->func.result = now;
    }
    bind_for(compiled, routine->renewed);
    return STATUS_OK;
}

static bool
may_fit_former_tables(const struct diag *diag)
{
    return strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_TABLE) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_COLUMN) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_INVALID_FUNCTION_DEFINITION) == 0;
}

static enum status
find_new_relation(struct sql_context *cx, const struct plan *plan, bool *found_out)
{
    *found_out = false;
    for (unsigned i = 0; !*found_out && plan_locked_object(plan, i).v != 0; i++) {
        TRY(catalog_is_newly_named(cx, plan_locked_object(plan, i), found_out));
    }
    return STATUS_OK;
}

/* In PostgreSQL a function in SQL keeps its plan while the calling query is open. So it uses
 * the former tables if the transaction has changed one in a way that the body does not fit, or
 * if a name means another relation than in the query's earlier call.
 * The caller closes `query` in any case. */
static enum status
open_statement(struct routine_call *call, struct compiled *compiled,
               struct routine_query *query)
{
    struct sql_session *session = call->session;
    struct sql_prepared *body = body_of(call->routine);
    const enum status status = routine_query__open(query, call, body, compiled, call->args);
    if (is_volatile(call) || !catalog_is_own_present(session->cx.catalog)) {
        return status;
    }
    if (status == STATUS_OK) {
        bool is_new = false;
        const struct plan_unit *unit = query->run.unit;
        TRY(unit != NULL ? find_new_relation(&session->cx, unit->plan, &is_new) : STATUS_OK);
        if (!is_new || !call->is_repeated) {
            call->uses_new_relations |= is_new;
            return STATUS_OK;
        }
    } else if (!may_fit_former_tables(session->cx.diag)) {
        return status;
    }
    struct catalog *former = catalog_with_former_tables(session->cx.catalog);
    routine_query__close(query);
    diag_clear(session->cx.diag);
    saved_context__look_back(session, former);
    bind_for(compiled, call->routine->function);
    return routine_query__open(query, call, body, compiled, call->args);
}

enum status
routine_sql__run(struct routine_call *call)
{
    struct sql_prepared *body = body_of(call->routine);
    for (unsigned i = 0; i < body->count; i++) {
        struct compiled *compiled = &body->statements[i];
        struct routine_query query;
        call->statement_no = is_one_expression(call->routine) ? 0 : i + 1;
        TRY(compiled->params.gives_result && !is_volatile(call)
                ? follow_result_type(call, compiled)
                : STATUS_OK);
        enum status status = open_statement(call, compiled, &query);
        if (status == STATUS_OK && compiled->params.gives_result) {
            status = give_rows(call, &query);
        }
        if (status == STATUS_OK) {
            status = routine_query__finish(&query);
        }
        routine_query__close(&query);
        if (status != STATUS_OK) {
            struct diag *diag = call->session->cx.diag;
            if (diag->position > 0 && statement_is_query(compiled->ast)) {
                return name_function(call->session, call->routine, status);
            }
            routine__quote_query(diag, body->text);
            if (call->statement_no != 0) {
                routine__add_context(diag, "SQL function \"%s\" statement %u",
                                     call->routine->function->func.name, i + 1);
            }
            return status;
        }
    }
    return STATUS_OK;
}
