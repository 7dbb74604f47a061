/* function.c: CREATE FUNCTION, DROP FUNCTION. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/function.h"
#include "sql/define/dependents.h"
#include "sql/session/function_call.h"

static enum status
unsupported(struct sql_context *cx, const char *what)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "a function %s is not supported", what);
}

static enum status
read_type(struct sql_context *cx, const struct ast_type_name *name,
          const struct type **type_out)
{
    int32_t ignored;
    const struct table_def *relation = NULL;
    TRY(bind_type_name(cx, name, type_out, &ignored));
    const struct type *named = type_named(*type_out);
    if (type_is_of_relation(named)) {
        TRY(catalog_table_by_id(cx, (struct object_id){named->oid}, &relation));
    }
    if (relation != NULL && relation->kind != RELATION_COMPOSITE) {
        return unsupported(cx, "over the row type of a table or view");
    }
    return named->category == 'P' || named == TYPE_UNKNOWN
               ? unsupported(cx,
                             arena_printf(cx->arena, "over pseudo-type %s", named->sql_name))
               : STATUS_OK;
}

static enum status
read_signature(struct sql_context *cx, const struct ast_signature *ast,
               struct user_function *out)
{
    if (ast->parameters.count > FUNC_ARGS_DECLARED_MAX) {
        return unsupported(cx, arena_printf(cx->arena, "with more than %d parameters",
                                            FUNC_ARGS_DECLARED_MAX));
    }
    out->func.name = ast->name.name;
    out->func.arg_count = ast->parameters.count;
    for (unsigned i = 0; i < ast->parameters.count; i++) {
        const char *name = ast->parameters.items[i].name;
        TRY(read_type(cx, &ast->parameters.items[i].type, &out->func.args[i]));
        out->arg_names[i] = name != NULL ? name : "";
        for (unsigned k = 0; name != NULL && k < i; k++) {
            if (strcmp(out->arg_names[k], name) == 0) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                                 "parameter name \"%s\" used more than once", name);
            }
        }
    }
    return STATUS_OK;
}

/* What calls the function relies on the type of its result and the names of its parameters. */
static enum status
check_replacement(struct sql_context *cx, const struct user_function *old,
                  const struct user_function *new)
{
    const char *changed = old->func.result->oid != new->func.result->oid
                              ? "return type of existing function"
                              : NULL;
    for (unsigned i = 0; changed == NULL && i < old->func.arg_count; i++) {
        if (old->arg_names[i][0] != '\0' && strcmp(old->arg_names[i], new->arg_names[i]) != 0) {
            changed =
                arena_printf(cx->arena, "name of input parameter \"%s\"", old->arg_names[i]);
        }
    }
    if (changed == NULL) {
        return STATUS_OK;
    }
    const char *name;
    TRY(dependents__function_name(cx, old, &name));
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
              "cannot change %s", changed);
    diag_hint(cx->diag, "Use DROP FUNCTION %s first.", name + strlen("function "));
    return STATUS_INVALID;
}

/* Gives `function` the oid of the function that it replaces, if there is one. */
static enum status
find_replaced(struct sql_session *session, bool may_replace, struct user_function *function)
{
    struct sql_context *cx = &session->cx;
    struct user_function *old;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &old));
    while (
        (old = user_function_like(old, &function->func)) != NULL &&
        (old->schema != function->schema || strcmp(old->func.name, function->func.name) != 0)) {
        old = old->next;
    }
    if (old == NULL) {
        return STATUS_OK;
    }
    if (!may_replace) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_FUNCTION,
                         "function \"%s\" already exists with same argument types",
                         old->func.name);
    }
    function->func.oid = old->func.oid;
    TRY(ddl__lock_object(session, old->func.oid, TABLE_LOCK_EXCLUSIVE));
    return check_replacement(cx, old, function);
}

static enum status
check_body(struct sql_session *session, const struct user_function *function)
{
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    struct sql_context cx = session->cx;
    cx.arena = &arena;
    struct query *ignored;
    enum status status = function__bind(&cx, function, &ignored);
    arena_deinit(&arena);
    return status;
}

enum status
statement__create_function(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = &session->cx;
    struct user_function function = {.body = ast->body, .parallel = ast->parallel};
    function.func.strict = ast->strict;
    function.func.volatility = volatility_of_letter(ast->volatility);
    TRY(ddl__schema(session, &ast->signature.name, &function.schema));
    if (schema_is_temporary(function.schema)) {
        return unsupported(cx, "in a temporary schema");
    }
    if (func_is_aggregate(ast->signature.name.name) ||
        func_parameters(ast->signature.name.name) != NULL) {
        return unsupported(
            cx, "named like an aggregate, or like a built-in function with named parameters,");
    }
    TRY(read_signature(cx, &ast->signature, &function));
    TRY(read_type(cx, &ast->result, &function.func.result));
    TRY(find_replaced(session, ast->or_replace, &function));
    TRY(catalog_put_function(cx, &function)); /* first, because the body may call it */
    bool checks = strcmp(settings_get(&session->settings, "check_function_bodies"), "on") == 0;
    return checks ? check_body(session, &function) : STATUS_OK;
}

enum status
ddl__find_function(struct sql_context *cx, const struct ast_signature *ast, bool missing_ok,
                   struct user_function **function_out)
{
    const struct function_search search = {.schema = ast->name.schema, .name = ast->name.name};
    struct user_function wanted = {0};
    TRY(catalog_find_functions(cx, &search, function_out));
    if (*function_out == NULL && missing_ok) {
        return STATUS_OK;
    }
    if (!ast->is_name_only) {
        TRY(read_signature(cx, ast, &wanted));
        *function_out = user_function_like(*function_out, &wanted.func);
        if (*function_out != NULL || missing_ok) {
            return STATUS_OK;
        }
        enum status status =
            func_is_missing(search.name, wanted.func.args, wanted.func.arg_count, cx->diag);
        cx->diag->hint[0] = '\0'; /* casts do not help here */
        return status;
    }
    if (*function_out == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                         "could not find a function named \"%s\"", search.name);
    }
    if ((*function_out)->next != NULL) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
                  "function name \"%s\" is not unique", search.name);
        diag_hint(cx->diag, "Specify the argument list to select the function unambiguously.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
ddl__drop_function(struct sql_session *session, const struct ast_drop *statement, unsigned no,
                   struct sql_sink *sink, bool *found_out)
{
    struct sql_context *cx = &session->cx;
    struct user_function *function;
    const char *name;
    TRY(ddl__find_function(cx, &statement->signatures[no], statement->if_exists, &function));
    *found_out = function != NULL;
    if (function == NULL) {
        return STATUS_OK;
    }
    struct dependents dependents = {.session = session, .cascade = statement->cascade};
    TRY(dependents__function_name(cx, function, &name));
    TRY(dependents__add_callers(&dependents, function->func.oid, name));
    TRY(dependents__release(&dependents, name, sink));
    return catalog_drop_function(cx, function->func.oid);
}
