/* standard_body.c: CREATE FUNCTION and PROCEDURE with RETURN or BEGIN ATOMIC, and the relations
 * that a routine depends on.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/stored.h"
#include "sql/bind/stored_body.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/routine/function.h"
#include "sql/func/instance.h"
#include "sql/session/session.h"

/* The end of a session drops its temporary objects without looking for dependents. */
static enum status
refuse_temporary(struct sql_context *cx, const struct user_function *function,
                 const struct buf *needs)
{
    struct column_need need;
    for (size_t at = 0; at < needs->size; at += sizeof(need)) {
        memcpy(&need, needs->data + at, sizeof(need));
        if (object_is_temporary(need.relation) && !schema_is_temporary(function->schema)) {
            diag_fail(
                cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                "a permanent routine that depends on a temporary relation is not supported");
            diag_hint(cx->diag, "Create the routine in the schema pg_temp.");
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

static enum status
add_needs_of_defaults(struct sql_context *cx, const struct user_function *function,
                      struct buf *needs)
{
    for (unsigned i = 0; i < function->parameter_count; i++) {
        const char *text = function->parameters[i].default_sql;
        struct expr *expr;
        unsigned count;
        if (text == NULL) {
            continue;
        }
        TRY(stored_bind(cx, text, NULL, &expr));
        const struct object_id *relations = bind_named_relations(expr, cx->arena, &count);
        for (unsigned no = 0; no < count; no++) {
            buf_append(needs, &(struct column_need){.relation = relations[no]},
                       sizeof(struct column_need));
        }
    }
    return STATUS_OK;
}

static enum status
store(struct sql_session *session, const struct ast_create_function *ast,
      struct user_function *function, struct buf *needs)
{
    struct sql_context *cx = session_context(session);
    TRY(add_needs_of_defaults(cx, function, needs));
    if (ast->body == NULL) {
        if (user_function_is_polymorphic(function)) {
            return diag_fail(
                cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FUNCTION_DEFINITION,
                "SQL function with unquoted function body cannot have polymorphic arguments");
        }
        TRY(catalog_require_routines(cx, "a function body with RETURN or BEGIN ATOMIC"));
        TRY(stored_body_make(cx, ast, function, needs));
    }
    TRY(refuse_temporary(cx, function, needs));
    TRY(ddl__store_routine(session, ast->or_replace, function));
    return catalog_set_function_needs(cx, function->func.oid, needs);
}

enum status
ddl__store_with_body(struct sql_session *session, const struct ast_create_function *ast,
                     struct user_function *function)
{
    struct buf needs = BUF_EMPTY;
    function->body = ast->body;
    enum status status = store(session, ast, function, &needs);
    buf_deinit(&needs);
    return status;
}
