/* function.c: CREATE FUNCTION and PROCEDURE, and what all routines share: names and DROP.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/routine/function.h"
#include "sql/bind/added.h"
#include "sql/bind/stored.h"
#include "sql/catalog/objects/event_trigger.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/value_text.h"
#include "sql/session/routine/routine.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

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
    TRY(type_is_of_io(out->type->oid) ? ddl__refuse_pseudo_type(cx, out->type) : STATUS_OK);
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
    if (one->mode == PARAMETER_VARIADIC && variadic_element_of(one->type) == NULL) {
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

/* A CALL has an argument for each OUT parameter, too. */
static enum status
check_procedure_parameter(struct sql_context *cx, const struct user_parameter *first,
                          const struct user_parameter *one)
{
    for (const struct user_parameter *before = first; before < one; before++) {
        if (before->mode == PARAMETER_VARIADIC) {
            return invalid(cx, "VARIADIC parameter must be the last parameter");
        }
        if (before->default_sql != NULL && one->default_sql == NULL) {
            return invalid(
                cx, "procedure OUT parameters cannot appear after one with a default value");
        }
    }
    return STATUS_OK;
}

/* Says which type `table.column%TYPE` has been found to mean. */
static enum status
tell_reference(struct sql_context *cx, const struct ast_type_name *name,
               const struct type *type)
{
    if (name->column == NULL) {
        return STATUS_OK;
    }
    struct buf text = BUF_EMPTY;
    const enum status status = type_show(cx, type, -1, &text);
    if (status == STATUS_OK) {
        session_notice(cx->session, session_sink(cx->session), "NOTICE", SQLSTATE_SUCCESS,
                       "type reference %s%s%s.%s%%TYPE converted to %.*s",
                       name->schema != NULL ? name->schema : "",
                       name->schema != NULL ? "." : "", name->name, name->column,
                       (int)text.size, (const char *)text.data);
    }
    buf_deinit(&text);
    return status;
}

/* `modes` NULL: all parameters are IN. */
static enum status
read_signature(struct sql_context *cx, const struct ast_signature *ast, const char *modes,
               struct user_function *out)
{
    unsigned count = ast->parameters.count, input_count = 0;
    for (unsigned i = 0; i < count; i++) {
        input_count += modes == NULL || ast->kind == ROUTINE_PROCEDURE ||
                       parameter_is_input((enum parameter_mode)modes[i]);
    }
    if (input_count > FUNC_ARGS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_ARGUMENTS,
                         "functions cannot have more than %d arguments", FUNC_ARGS_MAX);
    }
    if (count - input_count > TARGETS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "functions cannot have more than %u output parameters", TARGETS_MAX);
    }
    struct user_parameter *all = arena_array(cx->arena, struct user_parameter, count + 1);
    for (unsigned i = 0; i < count; i++) {
        const struct ast_column_def *one = &ast->parameters.items[i];
        all[i].name = one->name != NULL ? one->name : "";
        all[i].mode = modes != NULL ? (enum parameter_mode)modes[i] : PARAMETER_IN;
        TRY(ddl__signature_type(cx, &one->type, &all[i].type));
        TRY(tell_reference(cx, &one->type, all[i].type));
        TRY(one->default_expr == NULL ? STATUS_OK
                                      : read_default(cx, one->default_expr, &all[i]));
        TRY(check_parameter(cx, all, &all[i]));
        TRY(ast->kind == ROUTINE_PROCEDURE ? check_procedure_parameter(cx, all, &all[i])
                                           : STATUS_OK);
    }
    out->func.name = ast->name.name;
    user_function_set_parameters(out, all, count, cx->arena);
    return STATUS_OK;
}

static enum status
check_trigger_function(struct sql_context *cx, const struct user_function *function)
{
    if (!function->is_plpgsql) {
        return invalid(cx, "SQL functions cannot return type trigger");
    }
    if (function->parameter_count > 0) {
        enum status status = invalid(cx, "trigger functions cannot have declared arguments");
        diag_hint(cx->diag, "Read the arguments of the trigger from TG_NARGS and TG_ARGV.");
        return status;
    }
    return catalog_require_triggers(cx, "a function that returns trigger");
}

static enum status
check_event_trigger_function(struct sql_context *cx, const struct user_function *function)
{
    return !function->is_plpgsql ? invalid(cx, "SQL functions cannot return type event_trigger")
           : function->parameter_count > 0
               ? invalid(cx, "event trigger functions cannot have declared arguments")
               : catalog_require_event_triggers(cx, "a function that returns event_trigger");
}

static enum status
read_result(struct sql_context *cx, const struct ast_create_function *ast,
            struct user_function *out)
{
    out->returns_set = ast->returns_set;
    if (out->kind == ROUTINE_PROCEDURE) {
        out->func.result = out->output_count > 0 ? TYPE_RECORD : TYPE_VOID;
        return out->output_count > 0
                   ? catalog_require_routines(cx, "a procedure with output parameters")
                   : STATUS_OK;
    }
    int32_t ignored;
    if (out->output_count == 0) {
        TRY(ast->result.name == NULL
                ? invalid(cx, "function result type must be specified")
                : ddl__signature_type(cx, &ast->result, &out->func.result));
        return ast->returns_set                         ? STATUS_OK
               : out->func.result == TYPE_TRIGGER       ? check_trigger_function(cx, out)
               : out->func.result == TYPE_EVENT_TRIGGER ? check_event_trigger_function(cx, out)
                                                        : STATUS_OK;
    }
    out->func.result = out->output_count > 1 ? TYPE_RECORD : out->outputs[0].type;
    const struct type *written = out->func.result;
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
    if (!same_result && new->kind == ROUTINE_PROCEDURE) {
        return invalid(cx, "cannot change whether a procedure has output parameters");
    }
    if (!same_result || (user_function_has_output_row(old) && !same_outputs(old, new))) {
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
check_same_aggregate_kind(struct sql_context *cx, const struct user_function *old,
                          const struct user_function *new)
{
    static const char *const kinds[] = {[AGGREGATE_PLAIN] = "an ordinary aggregate function",
                                        [AGGREGATE_ORDERED_SET] = "an ordered-set aggregate",
                                        [AGGREGATE_HYPOTHETICAL] =
                                            "a hypothetical-set aggregate"};
    if (old->aggregate_kind != new->aggregate_kind) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot change routine kind");
        diag_detail(cx->diag, "\"%s\" is %s.", old->func.name, kinds[old->aggregate_kind]);
        return STATUS_INVALID;
    }
    return old->direct_count == new->direct_count
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                           "cannot change number of direct arguments of an aggregate function");
}

static enum status
check_replacement(struct sql_context *cx, const struct user_function *old,
                  const struct user_function *new)
{
    const char *name;
    TRY(ddl__check_redefinable(cx, old));
    if (old->kind != new->kind) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot change routine kind");
        diag_detail(cx->diag, "\"%s\" is %s.", old->func.name,
                    old->kind == ROUTINE_AGGREGATE   ? "an aggregate function"
                    : old->kind == ROUTINE_PROCEDURE ? "a procedure"
                                                     : "a function");
        return STATUS_INVALID;
    }
    TRY(check_same_aggregate_kind(cx, old, new));
    TRY(dependents__function_name(cx, old, &name));
    enum status status = compare_signatures(cx, old, new);
    if (status != STATUS_OK) {
        diag_hint(cx->diag, "Use DROP %s %s first.",
                  old->kind == ROUTINE_AGGREGATE   ? "AGGREGATE"
                  : old->kind == ROUTINE_PROCEDURE ? "PROCEDURE"
                                                   : "FUNCTION",
                  name + strlen("function "));
    }
    return status;
}

static bool
has_same_name(const struct user_function *a, const struct user_function *b)
{
    return a->schema == b->schema && strcmp(a->func.name, b->func.name) == 0;
}

static enum status
check_builtin_aggregates(struct sql_context *cx, const struct user_function *new)
{
    return new->kind == ROUTINE_AGGREGATE || !func_is_aggregate(new->func.name)
               ? STATUS_OK
               : catalog_require_routines(cx, "a function named like a built-in aggregate");
}

static bool
takes_as_many(const struct user_function *aggregate, const struct user_function *other)
{
    return aggregate->variadic_element == NULL
               ? other->func.arg_count == aggregate->func.arg_count
               : other->func.arg_count >= aggregate->func.arg_count ||
                     other->variadic_element != NULL;
}

enum status
ddl__check_namesakes(struct sql_context *cx, const struct user_function *all,
                     const struct user_function *new)
{
    TRY(check_builtin_aggregates(cx, new));
    for (const struct user_function *one = all; one != NULL; one = one->next) {
        if (has_same_name(one, new) &&
            (one->kind == ROUTINE_AGGREGATE) != (new->kind == ROUTINE_AGGREGATE) &&
            (one->kind == ROUTINE_AGGREGATE ? takes_as_many(one, new)
                                            : takes_as_many(new, one))) {
            return catalog_require_routines(
                cx, "a function with the name and the number of parameters of an aggregate");
        }
    }
    return STATUS_OK;
}

/* Gives `function` the oid of the function that it replaces, if there is one. Looks again after
 * each wait, in which that one may have got another name or owner. */
static enum status
find_replaced(struct sql_session *session, bool may_replace, struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;;) {
        struct user_function *all;
        TRY(catalog_functions_named(cx, function->func.name, &all));
        struct user_function *old = all;
        while ((old = user_function_like(old, &function->func)) != NULL &&
               !has_same_name(old, function)) {
            old = old->next;
        }
        if (old == NULL) {
            return ddl__check_namesakes(cx, all, function);
        }
        if (!may_replace && !operator_is_shell(old)) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_FUNCTION,
                             old->kind == ROUTINE_OPERATOR
                                 ? "operator %s already exists"
                                 : "function \"%s\" already exists with same argument types",
                             old->func.name);
        }
        TRY(access_require(cx, ACL_FUNCTION, old->func.oid, RIGHT_OWNER));
        if (old->func.oid == locked) {
            function->func.oid = locked;
            return operator_is_shell(old) ? STATUS_OK : check_replacement(cx, old, function);
        }
        locked = old->func.oid;
        TRY(ddl_lock_object(session, locked, TABLE_LOCK_EXCLUSIVE));
    }
}

enum status
ddl__store_routine(struct sql_session *session, bool may_replace,
                   struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    const struct func *func = &function->func;
    for (unsigned i = 0; i < func->arg_count; i++) {
        TRY(access_require_type(cx, func->args[i], RIGHT_USAGE));
    }
    TRY(access_require_type(cx, func->result, RIGHT_USAGE));
    TRY(added_check_type(cx, func->result));
    for (unsigned i = 0; i < function->parameter_count; i++) {
        TRY(added_check_type(cx, function->parameters[i].type));
    }
    TRY(find_replaced(session, may_replace, function));
    return catalog_put_function(cx, function);
}

/* Release 0.6.0 looks at these names before it looks at types. */
static enum status
check_name(struct sql_context *cx, const struct ast_signature *ast)
{
    const char *name = ast->name.name;
    if (ast->kind != ROUTINE_AGGREGATE) {
        return func_parameters(name) != NULL
                   ? catalog_require_routines(
                         cx, "a function named like a built-in one with named parameters")
                   : STATUS_OK;
    }
    if (type_by_name(name) != NULL) { /* a call with one argument may be a cast */
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "an aggregate named like a built-in type is not supported");
    }
    return func_is_aggregate(name) || builtin_proc_has_name(name)
               ? catalog_require_routines(cx, "an aggregate named like a built-in function")
               : STATUS_OK;
}

enum status
ddl__place_routine(struct sql_session *session, const struct ast_signature *ast,
                   uint32_t *schema_out)
{
    struct sql_context *cx = session_context(session);
    TRY(ddl__schema(session, &ast->name, schema_out));
    if (schema_is_temporary(*schema_out) && ast->kind == ROUTINE_OPERATOR) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "operators in a temporary schema are not supported");
    }
    return check_name(cx, ast);
}

enum status
ddl__begin_routine(struct sql_session *session, const struct ast_create_function *ast,
                   struct user_function *function_out)
{
    struct sql_context *cx = session_context(session);
    *function_out = (struct user_function){
        .kind = (enum routine_kind)ast->signature.kind,
        .parallel = ast->options.parallel != 0 ? ast->options.parallel : (char)'u'};
    TRY(ddl__place_routine(session, &ast->signature, &function_out->schema));
    return read_signature(cx, &ast->signature, ast->modes, function_out);
}

enum status
statement_create_function(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function function;
    TRY(ddl__begin_routine(session, ast, &function));
    function.is_plpgsql = ast->is_plpgsql;
    function.func.volatility = VOLATILITY_VOLATILE;
    TRY(read_result(cx, ast, &function));
    TRY(tell_reference(cx, &ast->result, function.func.result));
    TRY(ast->is_internal ? STATUS_OK : ddl__check_pseudo_types(cx, &function));
    TRY(ddl__apply_options(session, &ast->options, &function));
    if (ast->is_internal) {
        return ddl__create_internal(session, ast, &function);
    }
    TRY(access_require(cx, ACL_LANGUAGE, catalog_language_of(&function), RIGHT_USAGE));
    TRY(ddl__store_with_body(session, ast, &function)); /* a quoted body may call it */
    bool checks =
        strcmp(settings_get(session_settings(session), "check_function_bodies"), "on") == 0;
    return checks ? routine__check(session, run, &function) : STATUS_OK;
}

const char *
ddl__written_signature(struct sql_context *cx, const struct ast_signature *ast,
                       const struct func *func)
{
    if (ast->kind == ROUTINE_OPERATOR) {
        const char *left = func->arg_count == 2 ? func->args[0]->sql_name : NULL;
        return arena_printf(cx->arena, "%s%s%s %s", left != NULL ? left : "",
                            left != NULL ? " " : "", ast->name.name,
                            func->args[left != NULL]->sql_name);
    }
    const char *types = ast->kind == ROUTINE_AGGREGATE && func->arg_count == 0 ? "*" : "";
    for (unsigned i = 0; i < func->arg_count; i++) {
        types = arena_printf(cx->arena, "%s%s%s", types, i == 0 ? "" : ", ",
                             func->args[i]->sql_name);
    }
    return arena_printf(cx->arena, "%s(%s)", ast->name.name, types);
}

enum status
ddl__refuse_ambiguous(struct sql_context *cx, const struct ast_signature *ast)
{
    const char *noun = routine_kind_name(ast->kind);
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
              "%s name \"%s\" is not unique", noun, ast->name.name);
    if (ast->is_name_only) {
        diag_hint(cx->diag, "Specify the argument list to select the %s unambiguously.", noun);
    }
    return STATUS_INVALID;
}

static bool
names_builtin(const struct ast_signature *ast)
{
    return ast->kind != ROUTINE_PROCEDURE &&
           postgres_has(POSTGRES_FUNCTION, ast->name.schema, ast->name.name);
}

static enum status
refuse_builtin(struct sql_context *cx, const char *written)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "this use of PostgreSQL's function %s is not supported", written);
}

static enum status
find_by_name(struct sql_context *cx, const struct ast_signature *ast, bool missing_ok,
             struct user_function **function_io)
{
    const char *noun = routine_kind_name(ast->kind != 0 ? ast->kind : ROUTINE_FUNCTION);
    struct user_function *one = *function_io;
    for (*function_io = NULL; one != NULL; one = one->next) {
        if (routine_is_called(one, ast->kind) && *function_io != NULL) {
            return ddl__refuse_ambiguous(cx, ast);
        }
        *function_io = routine_is_called(one, ast->kind) ? one : *function_io;
    }
    if (*function_io == NULL && !missing_ok && names_builtin(ast)) {
        return refuse_builtin(cx, ast->name.name);
    }
    return *function_io != NULL || missing_ok
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                           "could not find a %s named \"%s\"", noun, ast->name.name);
}

/* A list without modes may also name the OUT parameters of a procedure. */
static enum status
find_by_types(struct sql_context *cx, const struct ast_signature *ast,
              const struct func *wanted, struct user_function **function_io)
{
    struct user_function *one = *function_io;
    bool counts_outputs = !ast->has_modes && (ast->kind == ROUTINE_PROCEDURE || ast->kind == 0);
    *function_io = user_function_like(one, wanted);
    for (; counts_outputs && one != NULL; one = one->next) {
        bool fits = one != *function_io && one->parameter_count == wanted->arg_count &&
                    one->func.arg_count < one->parameter_count &&
                    routine_is_called(one, ast->kind);
        for (unsigned i = 0; fits && i < wanted->arg_count; i++) {
            fits = one->parameters[i].type->oid == wanted->args[i]->oid;
        }
        if (fits && *function_io != NULL) {
            return ddl__refuse_ambiguous(cx, ast);
        }
        *function_io = fits ? one : *function_io;
    }
    return STATUS_OK;
}

/* The type, or a part of `schema.table.column%TYPE`, does not exist. */
static bool
lacks_type(const struct diag *diag)
{
    return strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_OBJECT) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_INVALID_SCHEMA_NAME) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_TABLE) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_COLUMN) == 0;
}

enum status
ddl__find_function(struct sql_context *cx, const struct ast_signature *ast, bool missing_ok,
                   struct user_function **function_out)
{
    const struct function_search search = {.schema = ast->name.schema,
                                           .name = ast->name.name,
                                           .of_operators = ast->kind == ROUTINE_OPERATOR};
    struct user_function wanted = {0};
    TRY(catalog_find_functions(cx, &search, function_out));
    if (*function_out == NULL && missing_ok) {
        return STATUS_OK;
    }
    TRY(*function_out == NULL ? catalog_refuse_unbuilt_function(cx, search.schema, search.name)
                              : STATUS_OK);
    if (ast->is_name_only) {
        return find_by_name(cx, ast, missing_ok, function_out);
    }
    enum status status = read_signature(cx, ast, NULL, &wanted);
    if (status != STATUS_OK && missing_ok &&
        (status == STATUS_UNSUPPORTED || lacks_type(cx->diag))) {
        diag_clear(cx->diag); /* nothing has a parameter of a type that is not here */
        *function_out = NULL;
        return STATUS_OK;
    }
    TRY(status);
    TRY(find_by_types(cx, ast, &wanted.func, function_out));
    if (search.of_operators && search.schema == NULL &&
        builtin_operator_like(&wanted.func) != NULL &&
        (*function_out == NULL || !(*function_out)->hides_builtin)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a change of a built-in operator is not supported");
    }
    if (*function_out == NULL ? missing_ok : routine_is_called(*function_out, ast->kind)) {
        return STATUS_OK;
    }
    const char *noun = routine_kind_name(ast->kind != 0 ? ast->kind : ROUTINE_FUNCTION);
    const char *written = ddl__written_signature(cx, ast, &wanted.func);
    if (*function_out == NULL && names_builtin(ast) &&
        builtin_proc_is_in_postgres(ast->name.name, wanted.func.args, wanted.func.arg_count)) {
        return refuse_builtin(cx, written);
    }
    if (search.schema != NULL && !search.of_operators) {
        written = arena_printf(cx->arena, "%s.%s", search.schema, written);
    }
    if (*function_out == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                         search.of_operators ? "%s does not exist: %s" : "%s %s does not exist",
                         noun, written);
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                     ast->kind == ROUTINE_AGGREGATE ? "function %s is not an %s"
                                                    : "%s is not a %s",
                     written, noun);
}

/* Looks again after each wait, in which the name may have lost its routine or got another. */
enum status
ddl__lock_routine(struct sql_session *session, const struct ast_signature *ast,
                  enum routine_change change, struct user_function **function_out)
{
    struct sql_context *cx = session_context(session);
    bool missing_ok = change == ROUTINE_DROP_IF_EXISTS,
         drops = missing_ok || change == ROUTINE_DROP;
    for (uint32_t locked = 0;; locked = (*function_out)->func.oid) {
        TRY(ddl__find_function(cx, ast, missing_ok, function_out));
        const struct user_function *function = *function_out;
        if (function == NULL) {
            return STATUS_OK;
        }
        TRY(drops ? access_require_drop(cx, ACL_FUNCTION, function->func.oid, function->schema)
                  : access_require(cx, ACL_FUNCTION, function->func.oid, RIGHT_OWNER));
        if (function->func.oid == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, function->func.oid,
                            drops ? TABLE_LOCK_ACCESS_EXCLUSIVE : TABLE_LOCK_EXCLUSIVE));
    }
}

enum status
ddl__claim_function(struct sql_session *session, const struct ast_drop *statement, unsigned no,
                    uint32_t *oid_out)
{
    struct sql_context *cx = session_context(session);
    struct user_function *function;
    TRY(ddl__lock_routine(session, &statement->signatures[no],
                          statement->if_exists ? ROUTINE_DROP_IF_EXISTS : ROUTINE_DROP,
                          &function));
    *oid_out = function != NULL ? function->func.oid : 0;
    if (function == NULL) {
        return STATUS_OK;
    }
    if (statement->signatures[no].kind == ROUTINE_FUNCTION &&
        function->kind == ROUTINE_AGGREGATE) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "\"%s\" is an aggregate function", function->func.name);
        diag_hint(cx->diag, "Use DROP AGGREGATE to drop aggregate functions.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
ddl__drop_function(struct sql_session *session, uint32_t oid, const struct drop_list *list,
                   struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct user_function *function;
    const char *name;
    TRY(catalog_find_functions(cx, &(struct function_search){.oid = oid}, &function));
    if (function == NULL) {
        return STATUS_OK;
    }
    struct dependents dependents = {
        .session = session, .cascade = list->cascade, .named = list, .dropped = oid};
    TRY(dependents__function_name(cx, function, &name));
    TRY(dependents__refuse_member(&dependents, oid, name));
    TRY(dependents__add_callers(&dependents, oid, name));
    TRY(dependents__release(&dependents, name, sink));
    return catalog_drop_function(cx, oid);
}
