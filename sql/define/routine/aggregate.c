/* aggregate.c: CREATE AGGREGATE. An aggregate is owned, granted and dropped like a function.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/added.h"
#include "sql/catalog/objects/functions.h"
#include "sql/define/routine/function.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/polymorphic.h"
#include "sql/func/value_text.h"
#include "sql/session/routine/nested.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

static enum status
find_step(struct sql_context *cx, const struct user_function *function,
          const struct ast_relation *name, bool with_inputs, struct func *step_out)
{
    struct func wanted = user_aggregate_step_signature(cx->arena, function, with_inputs);
    wanted.name = name->name;
    TRY(user_aggregate_find_step(cx, name->schema, &wanted, step_out));
    TRY(added_check_function(cx, step_out));
    TRY(access_require(cx, ACL_FUNCTION, step_out->oid, RIGHT_EXECUTE));
    return ddl__check_aggregate_type(cx, &function->func, step_out->result, "result");
}

static enum status
find_final(struct sql_context *cx, const struct user_function *function,
           const struct ast_aggregate *ast, struct func *step_out)
{
    bool has_extra = false;
    TRY(ast->final_extra.name == NULL ? STATUS_OK
                                      : option_bool(cx, &ast->final_extra, &has_extra));
    TRY(has_extra ? catalog_require_routines(cx, "FINALFUNC_EXTRA") : STATUS_OK);
    TRY(find_step(cx, function, &ast->final, has_extra, step_out));
    return has_extra && step_out->strict
               ? diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "final function with extra arguments must not be declared STRICT")
               : STATUS_OK;
}

static enum status
read_steps(struct sql_context *cx, const struct ast_aggregate *ast,
           struct user_function *function)
{
    struct aggregate_steps *steps = &function->steps;
    struct func step;
    int32_t ignored;
    TRY(bind_type_name(cx, &ast->state_type, &steps->state_type, &ignored));
    TRY(ddl__check_aggregate_type(cx, &function->func, steps->state_type, "transition"));
    TRY(access_require_type(cx, steps->state_type, RIGHT_USAGE));
    TRY(added_check_type(cx, steps->state_type));
    TRY(find_step(cx, function, &ast->transition, true, &step));
    if (step.result->oid != steps->state_type->oid) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "return type of transition function %s is not %s",
                         ast->transition.name, steps->state_type->sql_name);
    }
    steps->transition = step.oid;
    steps->initial = ast->initial;
    TRY(user_aggregate_check_start(function, &step, cx->diag));
    if (ast->final.name != NULL) {
        TRY(find_final(cx, function, ast, &step));
        steps->final = step.oid;
    }
    function->func.result = step.result;
    return STATUS_OK;
}

/* Reading a value checks no domain, and a cast does. Only a type of a user can hold one. */
static enum status
check_initial_state(struct sql_session *session, const struct aggregate_steps *steps)
{
    if (steps->initial == NULL || type_is_polymorphic(steps->state_type)) {
        return STATUS_OK;
    }
    struct sql_context *cx = session_context(session);
    const struct value_source source = {steps->state_type, -1, slice_from_text(steps->initial)};
    struct value ignored;
    TRY(value_read(cx, &source, cx->arena, &ignored, cx->diag));
    if (steps->state_type->oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    uint64_t row_count;
    buf_append_text(&text, "SELECT ");
    func_quote_literal(slice_from_text(steps->initial), &text);
    buf_append_text(&text, "::");
    enum status status = type_show(cx, steps->state_type, -1, &text);
    buf_u8(&text, 0);
    if (status == STATUS_OK) {
        status =
            nested__run(session, &(struct nested_statement){.text = (const char *)text.data},
                        NULL, &row_count);
    }
    buf_deinit(&text);
    return status;
}

enum status
statement_create_aggregate(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function function;
    TRY(ddl__begin_routine(session, ast, &function));
    for (unsigned i = 0; i < function.func.arg_count; i++) {
        TRY(ddl__check_aggregate_type(cx, &function.func, function.func.args[i], "input"));
    }
    if (function.variadic_element != NULL ||
        function.func.arg_count >= FUNC_ARGS_DECLARED_MAX) {
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "an aggregate with VARIADIC or more than %d parameters is not supported",
            FUNC_ARGS_DECLARED_MAX - 1);
    }
    function.body = "aggregate_dummy"; /* as pg_proc has it in PostgreSQL */
    TRY(read_steps(cx, &ast->aggregate, &function));
    TRY(check_initial_state(session, &function.steps));
    return ddl__store_routine(session, ast->or_replace, &function);
}
