/* operator.c: CREATE OPERATOR. An operator is stored, owned and dropped like a function.
 * See: ADR 0078.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/routine/function.h"
#include "sql/func/proc_name.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

/* Gives the operator its function, which has exactly its operands as parameters. */
static enum status
read_function(struct sql_context *cx, const struct ast_create_function *ast,
              struct user_function *out)
{
    struct ast_signature signature = ast->signature;
    struct user_function *function;
    signature.name = ast->parts.function;
    signature.kind = ROUTINE_FUNCTION;
    for (unsigned i = 0; i < out->func.arg_count; i++) {
        TRY(access_require_type(cx, out->func.args[i], RIGHT_USAGE));
    }
    TRY(ddl__find_any_function(cx, &signature, &out->parts.function));
    TRY(access_require(cx, ACL_FUNCTION, out->parts.function, RIGHT_EXECUTE));
    TRY(catalog_find_functions(cx, &(struct function_search){.oid = out->parts.function},
                               &function));
    if (function == NULL || function->kind != ROUTINE_FUNCTION || function->returns_set) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "an operator over a built-in, aggregate or set-returning function is not "
                  "supported");
        diag_hint(cx->diag, "Call it in a function of your own that returns one value.");
        return STATUS_UNSUPPORTED;
    }
    out->func.result = function->func.result;
    TRY(user_function_is_io(function) ? ddl__refuse_pseudo_type(cx, out->func.result)
                                      : STATUS_OK);
    return function->library != NULL ? ddl__refuse_pseudo_parameters(cx, &out->func)
                                     : STATUS_OK;
}

/* `what`: "restriction" or "join". */
static enum status
read_estimator(struct sql_context *cx, const struct user_function *of, const char *what,
               const struct ast_relation *name, uint32_t *oid_out)
{
    if (name->name == NULL) {
        return STATUS_OK;
    }
    if (of->func.arg_count != 2 || of->func.result != TYPE_BOOL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                         "only %s operators can have %s selectivity",
                         of->func.result != TYPE_BOOL ? "boolean" : "binary", what);
    }
    const char *signature =
        arena_printf(cx->arena, "%s.%s(internal, oid, internal, %s)",
                     name->schema != NULL ? name->schema : "pg_catalog", name->name,
                     strcmp(what, "join") == 0 ? "smallint, internal" : "integer");
    return proc_by_signature(cx, slice_from_text(signature), cx->arena, oid_out, cx->diag);
}

enum status
statement_create_operator(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_create_function *ast = &run->compiled->ast->create_function;
    struct sql_context *cx = session_context(session);
    struct user_function made;
    TRY(ddl__begin_routine(session, ast, &made));
    made.body = "";
    TRY(read_function(cx, ast, &made));
    TRY(read_estimator(cx, &made, "restriction", &ast->parts.restriction,
                       &made.parts.restriction));
    TRY(read_estimator(cx, &made, "join", &ast->parts.join, &made.parts.join));
    TRY(ddl__store_routine(session, false, &made));
    return securable_set_owner(cx, (struct object_ref){ACL_FUNCTION, made.func.oid, 0},
                               sql_role(cx));
}
