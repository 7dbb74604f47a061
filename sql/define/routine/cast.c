/* cast.c: CREATE and DROP CAST. A cast is stored and dropped like a function whose parameters
 * are its source and its target. It has no owner: those of the two types decide.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/routine/function.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/polymorphic.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

static enum status
read_types(struct sql_context *cx, const struct ast_type_name *names, const struct type **types)
{
    int32_t ignored;
    TRY(bind_type_name(cx, &names[0], &types[0], &ignored));
    return bind_type_name(cx, &names[1], &types[1], &ignored);
}

static enum status
require_owner(struct sql_context *cx, const struct type *const *types)
{
    for (unsigned i = 0; i < 2; i++) {
        enum status status = access_require_type(cx, types[i], RIGHT_OWNER);
        if (status == STATUS_OK ||
            strcmp(cx->diag->sqlstate, SQLSTATE_INSUFFICIENT_PRIVILEGE) != 0) {
            return status;
        }
        diag_clear(cx->diag);
    }
    return access_deny(cx, "must be owner of %s or %s", dependents__type_name(cx, types[0]),
                       dependents__type_name(cx, types[1]));
}

static const char *
written_cast(struct sql_context *cx, const struct type *const *types)
{
    return arena_printf(cx->arena, "cast from %s to %s", dependents__type_name(cx, types[0]),
                        dependents__type_name(cx, types[1]));
}

static enum status
invalid(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION, "%s",
                     message);
}

static enum status
unsupported(struct sql_context *cx, const char *what)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not supported", what);
}

static bool
has_same_bytes(const struct type *from, const struct type *to)
{
    return from == to || cast_find(from, to, CAST_IMPLICIT).method == CAST_RELABEL;
}

static enum status
check_function(struct sql_context *cx, const struct user_function *function,
               const struct type *const *types)
{
    const struct func *func = &function->func;
    if (func->arg_count < 1 || func->arg_count > 3) {
        return invalid(cx, "cast function must take one to three arguments");
    }
    if (func->args[0] == TYPE_ANY) {
        return unsupported(cx, "a cast function with a parameter of the type \"any\"");
    }
    if (type_is_polymorphic(func->args[0])
            ? !polymorphic_takes(func->args[0], types[0])
            : !has_same_bytes(types[0], func->args[0]) &&
                  !(func->args[0] == TYPE_RECORD && type_is_composite(types[0]))) {
        return invalid(cx, "argument of cast function must match or be binary-coercible from "
                           "source data type");
    }
    if (func->arg_count > 1 && func->args[1] != TYPE_INT4) {
        return invalid(cx, "second argument of cast function must be type integer");
    }
    if (func->arg_count > 2 && func->args[2] != TYPE_BOOL) {
        return invalid(cx, "third argument of cast function must be type boolean");
    }
    if (!has_same_bytes(func->result, types[1])) {
        return invalid(cx, "return data type of cast function must match or be "
                           "binary-coercible to target data type");
    }
    if (function->kind != ROUTINE_FUNCTION) {
        return invalid(cx, "cast function must be a normal function");
    }
    if (function->returns_set) {
        return invalid(cx, "cast function must not return a set");
    }
    /* to_json() would call it, and no other built-in function fits. */
    return types[1] == TYPE_JSON && type_may_have_json_cast(types[0]) &&
                   func->oid < CATALOG_OBJECT_ID_END
               ? unsupported(cx, "a built-in function as the cast of such a type to json")
               : STATUS_OK;
}

static enum status
read_function(struct sql_context *cx, const struct ast_signature *ast,
              const struct type *const *types, struct user_function **function_out)
{
    uint32_t oid;
    TRY(ddl__find_any_function(cx, ast, "CREATE CAST", &oid));
    TRY(ddl__describe_any_function(cx, oid, function_out));
    const struct user_function *function = *function_out;
    TRY(check_function(cx, function, types));
    TRY(function->library != NULL ? ddl__refuse_pseudo_parameters(cx, &function->func)
                                  : STATUS_OK);
    return ddl__check_plain_builtin(cx, function, "a cast");
}

static enum status
check_binary(struct sql_context *cx, const struct type *const *types)
{
    TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                 "must be superuser to create a cast WITHOUT FUNCTION"));
    const struct type *from = types[0], *to = types[1];
    if (from->length != to->length || from->align != to->align) {
        return invalid(cx, "source and target data types are not physically compatible");
    }
    const char *kind = type_is_composite(from) || type_is_composite(to) ? "composite"
                       : from->category == 'E' || to->category == 'E'   ? "enum"
                       : type_is_array(from) || type_is_array(to)       ? "array"
                                                                        : NULL;
    if (from != type_without_domain(from) || to != type_without_domain(to)) {
        return invalid(cx, "domain data types must not be marked binary-compatible");
    }
    return kind == NULL
               ? STATUS_OK
               : invalid(cx, arena_printf(cx->arena, "%s data types are not binary-compatible",
                                          kind));
}

static enum status
check_types(struct sql_context *cx, const struct type *const *types, struct sql_sink *sink)
{
    static const char *const sides[] = {"source", "target"};
    for (unsigned i = 0; i < 2; i++) {
        if (type_named(types[i])->category == 'P' || types[i] == TYPE_UNKNOWN) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "%s data type %s is a pseudo-type", sides[i], types[i]->sql_name);
        }
    }
    TRY(require_owner(cx, types));
    bool is_source = types[0]->base != NULL && type_named(types[0]) == types[0];
    if (is_source || (types[1]->base != NULL && type_named(types[1]) == types[1])) {
        session_notice(cx->session, sink, "WARNING", SQLSTATE_WRONG_OBJECT_TYPE,
                       "cast will be ignored because the %s data type is a domain",
                       sides[!is_source]);
    }
    return STATUS_OK;
}

enum status
statement_create_cast(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_create_cast *ast = &run->compiled->ast->create_cast;
    struct sql_context *cx = session_context(session);
    const struct type *types[2];
    const struct user_function *old;
    TRY(catalog_require_routines(cx, "CREATE CAST"));
    TRY(read_types(cx, ast->types, types));
    TRY(check_types(cx, types, sink));
    struct user_function cast = {.func = {.name = USER_CAST_NAME, .result = types[1]},
                                 .kind = ROUTINE_CAST,
                                 .schema = SCHEMA_PG_CATALOG,
                                 .body = ast->is_binary ? BINARY_CAST_BODY : "",
                                 .cast_context = ast->is_implicit     ? CAST_IMPLICIT
                                                 : ast->is_assignment ? CAST_ASSIGNMENT
                                                                      : CAST_EXPLICIT};
    struct user_function *function = NULL;
    TRY(ast->function.name.name != NULL ? read_function(cx, &ast->function, types, &function)
        : ast->is_binary                ? check_binary(cx, types)
                                        : STATUS_OK);
    cast.parts.function = function != NULL ? function->func.oid : 0;
    if (types[0] == types[1] && (function == NULL || function->func.arg_count < 2)) {
        return invalid(cx, "source data type and target data type are the same");
    }
    TRY(user_cast_find(cx, types[0], types[1], &old));
    if (old != NULL || cast_is_listed(types[0], types[1])) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "%s already exists", written_cast(cx, types));
    }
    if (types[0] == types[1]) {
        return unsupported(cx, "a cast that applies a length to its own type");
    }
    if (ast->is_binary && binary_cast_method(types[0], types[1]) == CAST_NONE) {
        return unsupported(
            cx, arena_printf(cx->arena, "WITHOUT FUNCTION for a %s", written_cast(cx, types)));
    }
    struct user_parameter sides[] = {{"", types[0], PARAMETER_IN, NULL},
                                     {"", types[1], PARAMETER_IN, NULL}};
    user_function_set_parameters(&cast, sides, 2, cx->arena);
    return ddl__store_routine(session, false, &cast);
}

/* *cast_out NULL: no user has made it. */
static enum status
lock_cast(struct sql_session *session, const struct type *const *types,
          const struct user_function **cast_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = (*cast_out)->func.oid) { /* it may go during the wait */
        TRY(user_cast_find(cx, types[0], types[1], cast_out));
        if (*cast_out == NULL || (*cast_out)->func.oid == locked) {
            return STATUS_OK;
        }
        TRY(require_owner(cx, types));
        TRY(ddl_lock_object(session, (*cast_out)->func.oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

static enum status
refuse_missing(struct sql_context *cx, const char *command, const struct type *const *types)
{
    return cast_is_listed(types[0], types[1])
               ? unsupported(cx, arena_printf(cx->arena,
                                              "%s of a built-in cast or of one of an extension",
                                              command))
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                           "%s does not exist", written_cast(cx, types));
}

enum status
ddl__lock_commented_cast(struct sql_session *session, const struct ast_type_name *names,
                         uint32_t *id_out)
{
    struct sql_context *cx = session_context(session);
    const struct type *types[2];
    const struct user_function *cast;
    TRY(read_types(cx, names, types));
    TRY(lock_cast(session, types, &cast));
    *id_out = cast != NULL ? cast->func.oid : 0;
    return cast != NULL ? STATUS_OK : refuse_missing(cx, "COMMENT or the membership", types);
}

enum status
ddl__drop_cast(struct sql_session *session, const struct ast_drop *statement,
               struct sql_sink *sink, bool *found_out)
{
    struct sql_context *cx = session_context(session);
    const struct type *types[2];
    const struct user_function *cast;
    *found_out = false;
    enum status status = read_types(cx, statement->types[0], types);
    if (status != STATUS_OK && statement->if_exists) {
        diag_clear(cx->diag); /* ddl__drop_absent() tells which type is missing */
        return STATUS_OK;
    }
    TRY(status);
    TRY(lock_cast(session, types, &cast));
    if (cast == NULL) {
        return statement->if_exists ? STATUS_OK : refuse_missing(cx, "DROP CAST", types);
    }
    struct dependents dependents = {.session = session, .cascade = statement->cascade};
    const char *name;
    *found_out = true;
    TRY(dependents__function_name(cx, cast, &name));
    TRY(dependents__refuse_member(&dependents, cast->func.oid, name));
    TRY(dependents__add_callers(&dependents, cast->func.oid, name));
    TRY(dependents__release(&dependents, name, sink));
    return catalog_drop_function(cx, cast->func.oid);
}
