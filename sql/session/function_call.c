/* function_call.c: see function_call.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/function_call.h"
#include "sql/session/session_internal.h"
#include "sql/types/array.h"

struct planned_function {
    struct user_function *function;
    struct plan *plan;
    struct acting acting;
};

static void
use_search_path(struct sql_context *cx, const struct user_function *function)
{
    cx->search_path = function->search_path != NULL ? &function->search_path : cx->search_path;
}

static enum status
bind_body(struct sql_context *cx, const struct user_function *function,
          struct query **query_out)
{
    struct parsed_script script;
    TRY(parse_script(function->body, cx->arena, &script, cx->diag));
    struct ast_statement *body = script.count == 1 ? script.statements[0] : NULL;
    if (body != NULL && body->kind == AST_UNSUPPORTED) {
        *cx->diag = *body->unsupported;
        return STATUS_UNSUPPORTED;
    }
    if (body != NULL && body->kind == AST_SELECT && !statement__needs_primary(body) &&
        statement__config_set(body) == NULL) {
        TRY(bind_function_body(cx, function, &body->select, query_out));
        if ((*query_out)->reads_only) {
            return STATUS_OK;
        }
    }
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "a function body other than one SELECT without effects is not supported");
}

enum status
function__bind(struct sql_context *cx, const struct user_function *function,
               struct query **query_out)
{
    use_search_path(cx, function);
    enum status status = bind_body(cx, function, query_out);
    if (status != STATUS_OK) {
        cx->diag->position = 0; /* it is not a place in the client's text */
        diag_while(cx->diag, "SQL function \"%s\"", function->func.name);
    }
    return status;
}

/* The plans of all functions that a query calls are bounded together, like its own plan. */
static enum status
plan_body(struct sql_context *cx, struct planned_function *planned)
{
    size_t budget_before = cx->arena->budget_bytes;
    struct query *query = NULL;
    cx->arena->budget_bytes = cx->memory_limit_bytes;
    enum status status = function__bind(cx, planned->function, &query);
    if (status == STATUS_OK) {
        status = query_authorize(cx, query);
    }
    if (status == STATUS_OK) {
        status = plan_query(cx, query, &planned->plan);
    }
    cx->arena->budget_bytes = budget_before;
    return status;
}

enum status
function__enter(struct sql_context *cx, const struct user_function *function)
{
    struct securable object;
    cx->acting = (struct acting){.role = cx->acting.role};
    use_search_path(cx, function);
    if (function->security_definer) {
        TRY(securable_load(cx, (struct object_ref){ACL_FUNCTION, function->func.oid, 0},
                           &object));
        cx->acting.role = object.owner;
    }
    return STATUS_OK;
}

static enum status
plan_call(struct func_call *call, uint32_t oid)
{
    struct sql_context cx = *call->cx;
    cx.arena = call->state_arena;
    cx.params = NULL;
    cx.param_count = 0;
    struct planned_function *planned = arena_new(cx.arena, struct planned_function);
    TRY(user_function_get(&cx, oid, &planned->function));
    TRY(call->aggregate == NULL ? access_require(&cx, ACL_FUNCTION, oid, RIGHT_EXECUTE)
                                : STATUS_OK);
    TRY(function__enter(&cx, planned->function));
    planned->acting = cx.acting;
    TRY(plan_body(&cx, planned));
    if (plan_locks(planned->plan, cx.refilled)) { /* it would find the table empty */
        return diag_fail(cx.diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a function that reads the table being rewritten is not supported");
    }
    call->state = planned;
    return STATUS_OK;
}

/* Leaves *value_io as it is if there is no row. */
static enum status
read_value(struct execution *execution, struct arena *arena, struct value *value_io)
{
    struct batch *batch;
    do {
        TRY(execution_next(execution, &batch));
    } while (batch != NULL && batch->row_count == 0);
    if (batch != NULL) {
        vector_get(&batch->columns[0], 0, value_io);
        if (!value_io->is_null && batch->columns[0].type->physical == PHYSICAL_BYTES) {
            value_io->bytes = arena_copy(arena, value_io->bytes);
        }
    }
    return STATUS_OK;
}

static enum status
add_rows(struct sql_context *cx, struct execution *execution, struct array_builder *rows)
{
    for (;;) {
        struct batch *batch;
        TRY(execution_next(execution, &batch));
        if (batch == NULL) {
            return STATUS_OK;
        }
        TRY(array_check_count((uint64_t)rows->count + batch->row_count, cx->diag));
        for (unsigned i = 0; i < batch->row_count; i++) {
            struct value row;
            vector_get(&batch->columns[0], i, &row);
            array_add(rows, &row);
            if (rows->bytes.size > TUPLE_VALUE_MAX ||
                (cx->memory_limit_bytes != 0 && rows->bytes.size > cx->memory_limit_bytes)) {
                return sql_out_of_memory(cx);
            }
        }
    }
}

/* Gives the argument of user_function_rows. */
static enum status
read_rows(struct func_call *call, struct execution *execution, const struct type *type,
          struct value *rows_out)
{
    struct array_builder rows;
    array_begin(&rows, type);
    enum status status = add_rows(call->cx, execution, &rows);
    if (status != STATUS_OK) {
        array_abandon(&rows);
        return status;
    }
    *rows_out = (struct value){.bytes = array_finish(&rows, call->arena)};
    return STATUS_OK;
}

enum status
function__call(struct func_call *call, uint32_t oid, const struct value *args,
               struct value *result_out)
{
    TRY(call->state == NULL ? plan_call(call, oid) : STATUS_OK);
    const struct planned_function *planned = call->state;
    const struct func *func = &planned->function->func;
    *result_out = (struct value){.is_null = true};
    for (unsigned i = 0; func->strict && i < func->arg_count; i++) {
        if (args[i].is_null) {
            return STATUS_OK;
        }
    }
    struct arena arena;
    arena_init(&arena);
    struct sql_context cx = *call->cx;
    cx.arena = &arena;
    cx.params = args;
    cx.acting = planned->acting;
    use_search_path(&cx, planned->function);
    cx.param_types = func->args;
    cx.param_count = func->arg_count;
    struct execution *execution;
    enum status status = execution_open(&cx, planned->plan, &execution);
    if (status == STATUS_OK) {
        status = planned->function->returns_set
                     ? read_rows(call, execution, func->result, result_out)
                     : read_value(execution, call->arena, result_out);
    }
    execution_close(execution);
    arena_deinit(&arena);
    return status;
}
