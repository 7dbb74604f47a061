/* routine_sql.c: bodies in LANGUAGE sql. The statements run in order, and the last one gives
 * the result.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/added.h"
#include "sql/bind/call_body.h"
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
    const bool may_inline = call_body_may_be_inlined(routine->function) &&
                            (routine->texts.size == 0 || body_of(routine)->count == 1);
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

/* The calling query would misread a field that has got another type: follow_result_type(). */
static enum status
check_result(const struct routine_call *call, const struct type *type)
{
    const struct type *declared = call->routine->function->func.result;
    if (type == declared || type->oid != declared->oid ||
        !type_has_retyped_field(declared, type)) {
        return STATUS_OK;
    }
    return diag_fail(call->session->cx.diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                     "an attribute of type %s has changed its type since the query began",
                     declared->sql_name);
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
            TRY(value.is_null ? STATUS_OK : check_result(call, batch->columns[0].type));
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

/* A plan that a call site keeps goes on with its version of the result type. */
static void
bind_for(struct compiled *compiled, const struct user_function *function)
{
    if (compiled->params.routine != function) {
        compiled->params.routine = function;
        if (compiled->keeps_plan) {
            return;
        }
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
    if (now == declared ||
        (now->field_count == declared->field_count && type_has_retyped_field(declared, now))) {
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

enum status
routine_sql__run(struct routine_call *call)
{
    struct sql_prepared *body = body_of(call->routine);
    for (unsigned i = 0; i < body->count; i++) {
        struct compiled *compiled = call_site_statement(call->site, call->routine, i);
        struct routine_query query;
        call->statement_no = is_one_expression(call->routine) ? 0 : i + 1;
        TRY(compiled->params.gives_result ? follow_result_type(call, compiled) : STATUS_OK);
        enum status status = routine_query__open(&query, call, body, compiled, call->args);
        if (status == STATUS_OK) {
            call_site_keep_plan(call->site, call->routine, i);
        }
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
