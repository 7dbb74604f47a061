/* function.c: CREATE FUNCTION, DROP FUNCTION. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/function.h"
#include "sql/bind/stored.h"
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
    TRY(bind_type_name(cx, name, type_out, &ignored));
    const struct type *named = type_named(*type_out);
    return named->category == 'P' || named == TYPE_UNKNOWN
               ? unsupported(cx,
                             arena_printf(cx->arena, "over pseudo-type %s", named->sql_name))
               : STATUS_OK;
}

static enum status
invalid(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION, "%s",
                     message);
}

static enum status
read_default(struct sql_context *cx, const struct ast_expr *ast, struct user_parameter *out)
{
    struct expr *expr;
    struct stored_expr stored;
    if (!parameter_is_input(out->mode)) {
        return invalid(cx, "only input parameters can have default values");
    }
    TRY(bind_parameter_default(cx, ast, out->type, &expr));
    TRY(stored_make(cx, expr, NULL, &stored));
    out->default_sql = stored.text;
    return STATUS_OK;
}

/* Checks a parameter against those before it. */
static enum status
check_parameter(struct sql_context *cx, const struct user_parameter *first,
                const struct user_parameter *one)
{
    if (one->mode == PARAMETER_VARIADIC &&
        (!type_is_array(one->type) || one->type->element_type->array_type != one->type)) {
        return invalid(cx, "VARIADIC parameter must be an array");
    }
    for (const struct user_parameter *before = first; before < one; before++) {
        bool both_in = parameter_is_input(before->mode) && parameter_is_input(one->mode);
        bool both_out = parameter_is_output(before->mode) && parameter_is_output(one->mode);
        if (both_in && before->mode == PARAMETER_VARIADIC) {
            return invalid(cx, "VARIADIC parameter must be the last input parameter");
        }
        if ((both_in || both_out) && one->name[0] != '\0' &&
            strcmp(before->name, one->name) == 0) {
            return invalid(cx,
                           arena_printf(cx->arena, "parameter name \"%s\" used more than once",
                                        one->name));
        }
        if (both_in && before->default_sql != NULL && one->default_sql == NULL) {
            return invalid(
                cx, "input parameters after one with a default value must also have defaults");
        }
    }
    return STATUS_OK;
}

/* `modes` NULL: all parameters are IN. */
static enum status
read_signature(struct sql_context *cx, const struct ast_signature *ast, const char *modes,
               struct user_function *out)
{
    unsigned count = ast->parameters.count, input_count = 0;
    if (count > FUNC_ARGS_MAX) {
        return unsupported(
            cx, arena_printf(cx->arena, "with more than %d parameters", FUNC_ARGS_MAX));
    }
    struct user_parameter *all = arena_array(cx->arena, struct user_parameter, count + 1);
    for (unsigned i = 0; i < count; i++) {
        const struct ast_column_def *one = &ast->parameters.items[i];
        all[i].name = one->name != NULL ? one->name : "";
        all[i].mode = modes != NULL ? (enum parameter_mode)modes[i] : PARAMETER_IN;
        TRY(read_type(cx, &one->type, &all[i].type));
        TRY(one->default_expr == NULL ? STATUS_OK
                                      : read_default(cx, one->default_expr, &all[i]));
        TRY(check_parameter(cx, all, &all[i]));
        input_count += parameter_is_input(all[i].mode);
    }
    if (input_count > FUNC_ARGS_DECLARED_MAX) {
        return unsupported(cx, arena_printf(cx->arena, "with more than %d input parameters",
                                            FUNC_ARGS_DECLARED_MAX));
    }
    out->func.name = ast->name.name;
    user_function_set_parameters(out, all, count, cx->arena);
    return STATUS_OK;
}

static enum status
read_result(struct sql_context *cx, const struct ast_create_function *ast,
            struct user_function *out)
{
    out->returns_set = ast->returns_set;
    if (out->output_count == 0) {
        return ast->result.name == NULL ? invalid(cx, "function result type must be specified")
                                        : read_type(cx, &ast->result, &out->func.result);
    }
    out->func.result = out->output_count > 1 ? TYPE_RECORD : out->outputs[0].type;
    const struct type *written = out->func.result;
    int32_t ignored;
    TRY(ast->result.name == NULL ? STATUS_OK
                                 : bind_type_name(cx, &ast->result, &written, &ignored));
    return written == out->func.result
               ? STATUS_OK
               : invalid(cx, arena_printf(
                                 cx->arena,
                                 "function result type must be %s because of OUT parameters",
                                 out->func.result->sql_name));
}

static bool
same_outputs(const struct user_function *a, const struct user_function *b)
{
    bool same = a->output_count == b->output_count;
    for (unsigned i = 0; same && i < a->output_count; i++) {
        same = a->outputs[i].type->oid == b->outputs[i].type->oid &&
               strcmp(a->outputs[i].name, b->outputs[i].name) == 0;
    }
    return same;
}

/* Callers rely on the type of the result, the names of parameters, and that defaults exist. */
static enum status
compare_signatures(struct sql_context *cx, const struct user_function *old,
                   const struct user_function *new)
{
    bool same_result =
        old->func.result->oid == new->func.result->oid && old->returns_set == new->returns_set;
    if (!same_result || (old->output_count > 1 && !same_outputs(old, new))) {
        enum status status = invalid(cx, "cannot change return type of existing function");
        if (same_result) {
            diag_detail(cx->diag, "Row type defined by OUT parameters is different.");
        }
        return status;
    }
    for (unsigned i = 0; i < old->func.arg_count; i++) {
        const char *name = old->inputs[i]->name;
        if (name[0] != '\0' && strcmp(name, new->inputs[i]->name) != 0) {
            return invalid(
                cx,
                arena_printf(cx->arena, "cannot change name of input parameter \"%s\"", name));
        }
    }
    return new->default_count < old->default_count
               ? invalid(cx, "cannot remove parameter defaults from existing function")
               : STATUS_OK;
}

static enum status
check_replacement(struct sql_context *cx, const struct user_function *old,
                  const struct user_function *new)
{
    const char *name;
    TRY(dependents__function_name(cx, old, &name));
    enum status status = compare_signatures(cx, old, new);
    if (status != STATUS_OK) {
        diag_hint(cx->diag, "Use DROP FUNCTION %s first.", name + strlen("function "));
    }
    return status;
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
    TRY(access_require(cx, ACL_FUNCTION, old->func.oid, RIGHT_OWNER));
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

static enum status
check_usage(struct sql_context *cx, const struct func *func)
{
    TRY(access_require(cx, ACL_LANGUAGE, LANGUAGE_SQL_OID, RIGHT_USAGE));
    for (unsigned i = 0; i < func->arg_count; i++) {
        TRY(access_require_type(cx, func->args[i], RIGHT_USAGE));
    }
    return access_require_type(cx, func->result, RIGHT_USAGE);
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
    function.security_definer = ast->security_definer;
    function.search_path =
        ast->search_path == NULL ? NULL : utility__set_text(cx->arena, ast->search_path);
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
    TRY(read_signature(cx, &ast->signature, ast->modes, &function));
    TRY(read_result(cx, ast, &function));
    TRY(check_usage(cx, &function.func));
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
        TRY(read_signature(cx, ast, NULL, &wanted));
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
    TRY(access_require_drop(cx, ACL_FUNCTION, function->func.oid, function->schema));
    struct dependents dependents = {.session = session, .cascade = statement->cascade};
    TRY(dependents__function_name(cx, function, &name));
    TRY(dependents__add_callers(&dependents, function->func.oid, name));
    TRY(dependents__release(&dependents, name, sink));
    return catalog_drop_function(cx, function->func.oid);
}
