/* procedure.c: CALL; see procedure.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/procedure.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/function_call.h"
#include "sql/session/nested.h"
#include "sql/session/session_internal.h"

struct procedure_call {
    struct sql_session *session;
    const struct user_function *procedure;
    const struct value *args; /* NULL: the body is only planned */
};

static enum status
plan_statement(const struct procedure_call *call, struct sql_prepared *prepared)
{
    struct sql_session *session = call->session;
    struct compiled *compiled = &prepared->statements[0];
    struct diag *diag = session->cx.diag;
    if (compiled->ast->kind != AST_UNSUPPORTED && !statement__is_query(compiled->ast)) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a procedure with a statement other than SELECT, INSERT, UPDATE, "
                         "DELETE or MERGE is not supported");
    }
    compiled->params.routine = call->procedure;
    TRY(prepared__compile(session, prepared, compiled, diag));
    return compiled->params.count <= call->procedure->func.arg_count
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_PARAMETER,
                           "there is no parameter $%u", compiled->params.count);
}

static enum status
run_statement(const struct procedure_call *call, struct sql_prepared *prepared)
{
    struct sql_session *session = call->session;
    const struct compiled *compiled = &prepared->statements[0];
    const struct func *func = &call->procedure->func;
    const struct nested_statement statement = {
        .param_count = func->arg_count, .param_types = func->args, .params = call->args};
    uint64_t row_count;
    if (!compiled->unit->query->reads_only) {
        TRY(session__forbid_read_only(session, compiled->ast->tag));
        TRY(session__forbid_maintenance(session, compiled->ast->tag));
    }
    TRY(nested__run_prepared(session, prepared, &statement, NULL, &row_count));
    struct arena *arena = session->cx.arena;
    struct diag *diag = session->cx.diag;
    enum status status = foreign_keys__check(session, diag);
    session->cx.arena = arena;
    session->cx.diag = diag;
    return status;
}

static enum status
each_statement(const struct procedure_call *call, struct sql_prepared *body)
{
    const struct func *func = &call->procedure->func;
    uint32_t types[FUNC_ARGS_DECLARED_MAX] = {0};
    for (unsigned i = 0; i < func->arg_count; i++) {
        types[i] = func->args[i]->oid;
    }
    for (unsigned i = 0; i < body->count; i++) {
        struct sql_prepared *one = prepared__within(
            call->session, body, body->statements[i].ast, types, func->arg_count);
        enum status status = plan_statement(call, one);
        if (status == STATUS_OK && call->args != NULL) {
            status = run_statement(call, one);
        }
        prepared__unref(one);
        if (status != STATUS_OK) {
            diag_while(call->session->cx.diag,
                       call->args != NULL ? "SQL function \"%s\" statement %u"
                                          : "SQL function \"%s\"",
                       func->name, i + 1);
            return status;
        }
    }
    return STATUS_OK;
}

/* The session takes the procedure's role and search path for the time of its body. */
static enum status
visit_body(const struct procedure_call *call)
{
    struct sql_context *cx = &call->session->cx;
    const struct acting acting = cx->acting;
    const char *const *search_path = cx->search_path;
    struct sql_prepared *body = NULL;
    enum status status = function__enter(cx, call->procedure);
    if (status == STATUS_OK) {
        status = prepared__read(call->session, call->procedure->body, NULL, 0, &body, cx->diag);
    }
    if (status == STATUS_OK) {
        status = each_statement(call, body);
        prepared__unref(body);
    }
    if (status != STATUS_OK) {
        cx->diag->position = 0; /* it is not a place in the client's text */
    }
    cx->acting = acting;
    cx->search_path = search_path;
    return status;
}

enum status
procedure__check(struct sql_session *session, const struct user_function *procedure)
{
    return visit_body(&(struct procedure_call){.session = session, .procedure = procedure});
}

/* The query of a CALL has one row: the oid of the procedure, then its arguments. */
static enum status
read_arguments(struct sql_session *session, struct run *run, struct sql_result *result,
               struct value *values_out)
{
    struct batch *batch;
    TRY(run__open(session, run, result));
    do {
        TRY(execution_next(run->execution, &batch));
        ASSERT(batch != NULL);
    } while (batch->row_count == 0);
    for (unsigned i = 0; i < run->unit->column_count; i++) {
        struct value *value = &values_out[i];
        vector_get(&batch->columns[i], 0, value);
        if (!value->is_null && batch->columns[i].type->physical == PHYSICAL_BYTES) {
            value->bytes = arena_copy(run->cx.arena, value->bytes);
        }
    }
    run__stop(run);
    return STATUS_OK;
}

enum status
statement__call(struct sql_session *session, struct run *run, struct sql_sink *sink,
                struct sql_result *result)
{
    UNUSED(sink);
    struct sql_context *cx = &session->cx;
    struct value values[FUNC_ARGS_DECLARED_MAX + 1] = {0};
    struct user_function *procedure;
    TRY(read_arguments(session, run, result, values));
    TRY(user_function_get(cx, values[0].u32, &procedure));
    TRY(access_require(cx, ACL_FUNCTION, procedure->func.oid, RIGHT_EXECUTE));
    return visit_body(&(struct procedure_call){session, procedure, values + 1});
}
