/* internal.c: functions in the language internal, which give a base type the input and the
 * output of a built-in type (func/base_type.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/define/routine/function.h"
#include "sql/func/builtin_proc.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"
#include "sql/types/postgres_names.h"

enum status
ddl__signature_type(struct sql_context *cx, const struct ast_type_name *name,
                    const struct type **type_out)
{
    int32_t ignored;
    if (!ast_type_is_bare(name)) {
        return bind_type_name(cx, name, type_out, &ignored);
    }
    *type_out = signature_type_by_name(slice_from_text(name->name));
    if (type_is_of_io(type_oid(*type_out)) &&
        (name->schema == NULL || strcmp(name->schema, "pg_catalog") == 0)) {
        return STATUS_OK;
    }
    TRY(catalog_find_defining_type(cx, name->schema, name->name, type_out));
    const enum status status = *type_out != NULL && type_is_shell(*type_out)
                                   ? STATUS_OK
                                   : bind_type_name(cx, name, type_out, &ignored);
    /* Only here may a type's name be that of a system relation. */
    const struct table_def *table =
        status == STATUS_UNSUPPORTED ? bind_relation_as_type(cx, name) : NULL;
    if (table == NULL || table->id.v >= CATALOG_OBJECT_ID_END) {
        return status;
    }
    diag_clear(cx->diag);
    TRY(catalog_require_routines(cx, "a routine with rows of a system relation"));
    return catalog_type_by_oid(cx, table->id.v, type_out);
}

const struct type *
ddl__served_type(const struct user_function *function, enum base_function role)
{
    const struct func *func = &function->func;
    const bool takes_modifier = role == BASE_INPUT && func->arg_count == 3 &&
                                func->args[1] == TYPE_OID && func->args[2] == TYPE_INT4;
    if (!user_function_is_internal(function) || (func->arg_count != 1 && !takes_modifier)) {
        return NULL;
    }
    const struct type *text = role == BASE_INPUT ? func->args[0] : func->result,
                      *served = role == BASE_INPUT ? func->result : func->args[0];
    return text->oid == CSTRING_OID && type_is_user_base(served) ? served : NULL;
}

enum status
ddl__create_internal(struct sql_session *session, const struct ast_create_function *ast,
                     struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                 "permission denied for language internal"));
    function->library = "";
    function->body = ast->body[0] != '\0' ? ast->body : function->func.name;
    function->cost = function->cost > 0 ? function->cost : 1;
    const enum base_function role =
        function->func.result->oid == CSTRING_OID ? BASE_OUTPUT : BASE_INPUT;
    const struct type *served = ddl__served_type(function, role);
    if (served != NULL && type_is_shell(served)) {
        const struct ast_type_name *written =
            role == BASE_INPUT ? &ast->result : &ast->signature.parameters.items[0].type;
        session_notice(session, session_sink(session), "NOTICE", SQLSTATE_WRONG_OBJECT_TYPE,
                       "%s type %s%s%s is only a shell",
                       role == BASE_INPUT ? "return" : "argument",
                       written->schema != NULL ? written->schema : "",
                       written->schema != NULL ? "." : "", written->name);
    }
    if (!postgres_has(POSTGRES_FUNCTION, NULL, function->body) &&
        !builtin_proc_has_name(function->body)) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                         "there is no built-in function named \"%s\"", function->body);
    }
    if (served == NULL || base_type_by_function(role, function->body) == NULL ||
        function->kind != ROUTINE_FUNCTION || function->returns_set ||
        function->output_count > 0 || function->default_count > 0) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "CREATE FUNCTION in language \"internal\" is not supported, except for the "
                  "input and output of a base type");
        return STATUS_UNSUPPORTED;
    }
    return ddl__store_routine(session, ast->or_replace, function);
}
