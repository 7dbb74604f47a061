/* alter_routine.c: ALTER and COMMENT of functions, procedures, aggregates and operators. Views
 * and other definitions know a routine by its oid, so they follow a new name or schema.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/session/statements.h"

enum status
ddl__move_routine(struct sql_session *session, const struct ast_relation *new,
                  struct user_function *function)
{
    struct sql_context *cx = session_context(session);
    struct user_function *namesakes;
    uint32_t schema = function->schema;
    const struct ast_signature to = {
        .name = {.schema = new->schema != NULL ? new->schema : function->schema_name,
                 .name = new->name != NULL ? new->name : function->func.name},
        .kind = (char)function->kind};
    TRY(ddl__place_routine(session, &to, &function->schema));
    if (new->schema != NULL &&
        (schema_is_temporary(schema) || schema_is_temporary(function->schema))) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot move objects into or out of temporary schemas");
    }
    if (new->schema != NULL && function->schema == schema) {
        return STATUS_OK;
    }
    function->func.name = to.name.name;
    const struct function_search search = {.schema = to.name.schema,
                                           .name = to.name.name,
                                           .of_operators = function->kind == ROUTINE_OPERATOR};
    TRY(catalog_find_functions(cx, &search, &namesakes));
    const struct user_function *same = user_function_like(namesakes, &function->func);
    if (same == NULL) {
        return ddl__check_namesakes(cx, namesakes, function);
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_FUNCTION,
                     "%s %s already exists in schema \"%s\"",
                     search.of_operators ? "operator" : "function",
                     ddl__written_signature(cx, &to, &same->func), to.name.schema);
}

enum status
statement_alter_routine(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function *function;
    TRY(ddl__lock_routine(session, &ast->signature, ROUTINE_ALTER, &function));
    if (ast->new_name != NULL || ast->new_schema != NULL) {
        const struct ast_relation new = {.schema = ast->new_schema, .name = ast->new_name};
        TRY(ddl__move_routine(session, &new, function));
    } else if (function->kind == ROUTINE_OPERATOR) {
        TRY(ddl__alter_operator(cx, &ast->parts, function));
    } else if (function->kind == ROUTINE_AGGREGATE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is an aggregate function", function->func.name);
    } else {
        TRY(ddl__apply_options(session, &ast->options, function));
    }
    return catalog_put_function(cx, function);
}

enum status
statement_comment_routine(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function *function;
    struct comment_place place = {.class_id = ast->signature.kind == ROUTINE_OPERATOR
                                                  ? COMMENT_ON_OPERATOR
                                                  : COMMENT_ON_FUNCTION};
    TRY(ddl__find_builtin_routine(cx, &ast->signature, &place.object));
    if (place.object != 0) {
        TRY(ddl__require_builtin_owner(cx, &place, ast->signature.name.name));
    } else {
        TRY(ddl__lock_routine(session, &ast->signature, ROUTINE_ALTER, &function));
        place.object = function->func.oid;
    }
    TRY(catalog_require_routines(cx, "COMMENT on a routine or an operator"));
    return catalog_set_comment(cx, &place, ast->comment);
}
