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
invalid(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION, "%s",
                     message);
}

static enum status
find_step(struct sql_context *cx, const struct user_function *function,
          const struct ast_relation *name, struct func wanted, struct func *step_out)
{
    wanted.name = name->name;
    TRY(user_aggregate_find_step(cx, name->schema, &wanted, step_out));
    TRY(added_check_function(cx, step_out));
    TRY(access_require(cx, ACL_FUNCTION, step_out->oid, RIGHT_EXECUTE));
    return ddl__check_aggregate_type(cx, &function->func, step_out->result, "result");
}

/* A step that gives the next state; `role` names it in errors. `wanted` begins with a state. */
static enum status
find_state_step(struct sql_context *cx, const struct user_function *function,
                const struct ast_relation *name, struct func wanted, const char *role,
                struct func *step_out)
{
    TRY(find_step(cx, function, name, wanted, step_out));
    return step_out->result->oid == wanted.args[0]->oid
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                           "return type of %s function %s%s%s is not %s", role,
                           name->schema != NULL ? name->schema : "",
                           name->schema != NULL ? "." : "", name->name,
                           wanted.args[0]->sql_name);
}

static enum status
find_final(struct sql_context *cx, const struct user_function *function,
           const struct ast_aggregate_steps *ast, struct func *step_out)
{
    bool has_extra = false;
    TRY(ast->final_extra.name == NULL ? STATUS_OK
                                      : option_bool(cx, &ast->final_extra, &has_extra));
    TRY(has_extra ? catalog_require_routines(cx, "FINALFUNC_EXTRA") : STATUS_OK);
    TRY(find_step(cx, function, &ast->final,
                  user_aggregate_final_signature(cx->arena, function, has_extra), step_out));
    return has_extra && step_out->strict
               ? invalid(cx, "final function with extra arguments must not be declared STRICT")
               : STATUS_OK;
}

/* Sets the steps and the result. *is_strict_out: of the transition function. */
static enum status
read_steps(struct sql_context *cx, const struct ast_aggregate_steps *ast,
           struct user_function *function, bool *is_strict_out)
{
    struct aggregate_steps *steps = &function->steps;
    struct func step;
    int32_t ignored;
    TRY(bind_type_name(cx, &ast->state_type, &steps->state_type, &ignored));
    TRY(ddl__check_aggregate_type(cx, &function->func, steps->state_type, "transition"));
    TRY(access_require_type(cx, steps->state_type, RIGHT_USAGE));
    TRY(added_check_type(cx, steps->state_type));
    TRY(find_state_step(cx, function, &ast->transition,
                        user_aggregate_step_signature(cx->arena, function), "transition",
                        &step));
    *is_strict_out = step.strict;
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

static enum status
read_moving_steps(struct sql_context *cx, const struct ast_aggregate *ast,
                  struct user_function *function)
{
    struct user_function moving = *function;
    struct func inverse;
    bool is_strict;
    moving.steps = (struct aggregate_steps){0};
    TRY(read_steps(cx, &ast->moving, &moving, &is_strict));
    TRY(find_state_step(cx, &moving, &ast->inverse,
                        user_aggregate_step_signature(cx->arena, &moving), "inverse transition",
                        &inverse));
    if (inverse.strict != is_strict) {
        return invalid(cx, "strictness of aggregate's forward and inverse transition functions "
                           "must match");
    }
    if (moving.func.result->oid != function->func.result->oid) {
        return invalid(cx, arena_printf(cx->arena,
                                        "moving-aggregate implementation returns type %s, but "
                                        "plain implementation returns type %s",
                                        moving.func.result->sql_name,
                                        function->func.result->sql_name));
    }
    function->hints.moving = moving.steps;
    function->hints.inverse = inverse.oid;
    return STATUS_OK;
}

/* Both its operands have exactly the type of the aggregate's parameter. */
static enum status
read_sort_operator(struct sql_context *cx, const struct ast_relation *name,
                   struct user_function *function)
{
    if (function->func.arg_count != 1) {
        return invalid(cx,
                       "sort operator can only be specified for single-argument aggregates");
    }
    const struct type *type = function->func.args[0];
    const struct func wanted = {.arg_count = 2, .args = FUNC_TYPES(type, type)};
    TRY(ddl__find_any_operator(cx, name, wanted, &function->hints.sort_operator));
    if (function->hints.sort_operator == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                         "operator does not exist: %s %s%s%s %s", type->sql_name,
                         name->schema != NULL ? name->schema : "",
                         name->schema != NULL ? "." : "", name->name, type->sql_name);
    }
    return STATUS_OK;
}

static enum status
read_hints(struct sql_context *cx, const struct ast_aggregate *ast,
           struct user_function *function)
{
    if (ast->serial.name != NULL || ast->deserial.name != NULL) { /* no state is `internal` */
        return invalid(cx, ast->serial.name == NULL || ast->deserial.name == NULL
                               ? "must specify both or neither of serialization and "
                                 "deserialization functions"
                               : "serialization functions may be specified only when the "
                                 "aggregate transition data type is internal");
    }
    function->hints = (struct aggregate_hints){.space = ast->plain.space,
                                               .moving_space = ast->moving.space,
                                               .final_modify = ast->plain.final_modify,
                                               .moving_final_modify = ast->moving.final_modify};
    if (ast->combine.name != NULL) {
        const struct type *state = function->steps.state_type;
        const struct func wanted = {.arg_count = 2, .args = FUNC_TYPES(state, state)};
        struct func step;
        TRY(find_state_step(cx, function, &ast->combine, wanted, "combine", &step));
        function->hints.combine = step.oid;
    }
    TRY(ast->inverse.name != NULL ? read_moving_steps(cx, ast, function) : STATUS_OK);
    return ast->sort_operator.name != NULL
               ? read_sort_operator(cx, &ast->sort_operator, function)
               : STATUS_OK;
}

static enum status
read_kind(struct sql_context *cx, const struct ast_aggregate *ast,
          struct user_function *function)
{
    bool is_hypothetical = false;
    TRY(ast->hypothetical.name == NULL ? STATUS_OK
                                       : option_bool(cx, &ast->hypothetical, &is_hypothetical));
    if (!ast->is_ordered) {
        return is_hypothetical ? invalid(cx, "only ordered-set aggregates can be hypothetical")
                               : STATUS_OK;
    }
    if (function->variadic_element != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a variadic ordered-set aggregate must use VARIADIC type ANY");
    }
    const struct func *func = &function->func;
    const unsigned sorted_count = func->arg_count - ast->direct_count;
    bool matches = ast->direct_count >= sorted_count;
    for (unsigned i = ast->direct_count; matches && i < func->arg_count; i++) {
        matches = func->args[i]->oid == func->args[i - sorted_count]->oid;
    }
    function->aggregate_kind = is_hypothetical ? AGGREGATE_HYPOTHETICAL : AGGREGATE_ORDERED_SET;
    function->direct_count = ast->direct_count;
    return matches || !is_hypothetical
               ? STATUS_OK
               : invalid(cx, "a hypothetical-set aggregate must have direct arguments matching "
                             "its aggregated arguments");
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
    if (function.func.arg_count >= FUNC_ARGS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_ARGUMENTS,
                         "aggregates cannot have more than %d arguments", FUNC_ARGS_MAX - 1);
    }
    TRY(read_kind(cx, &ast->aggregate, &function));
    if (function.variadic_element != NULL ||
        function.func.arg_count >= FUNC_ARGS_DECLARED_MAX) {
        TRY(catalog_require_routines(cx, "an aggregate with VARIADIC or so many parameters"));
    }
    function.body = "aggregate_dummy"; /* as pg_proc has it in PostgreSQL */
    TRY(read_steps(cx, &ast->aggregate.plain, &function, &(bool){false}));
    TRY(read_hints(cx, &ast->aggregate, &function));
    TRY(check_initial_state(session, &function.steps));
    TRY(check_initial_state(session, &function.hints.moving));
    return ddl__store_routine(session, ast->or_replace, &function);
}
