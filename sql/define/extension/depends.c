/* depends.c: ALTER .. [NO] DEPENDS ON EXTENSION, of a routine, an index, a materialized view or
 * a trigger. DROP EXTENSION takes such an object along (drop/dependents_extension.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/extension_needs.h"
#include "sql/define/common.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/session/statements.h"

static enum status
lock_dependent(struct sql_session *session, const struct ast_depends *ast,
               struct object_address *object_out)
{
    struct user_function *function;
    struct comment_place place = {0};
    if (ast->routine.name.name == NULL) {
        TRY(ddl__lock_named_object(session, &ast->object, &place));
        *object_out = (struct object_address){place.class_id, place.object, 0};
        return STATUS_OK;
    }
    TRY(ddl__lock_routine(session, &ast->routine, ROUTINE_ALTER, &function));
    *object_out = (struct object_address){CLASS_ROUTINE, function->func.oid, 0};
    return STATUS_OK;
}

enum status
statement_depends(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_depends *ast = &run->compiled->ast->depends;
    struct sql_context *cx = session_context(session);
    struct installed_extension *extension;
    struct object_address object;
    TRY(catalog_require_extensions(cx, "DEPENDS ON EXTENSION"));
    TRY(lock_dependent(session, ast, &object));
    TRY(ddl__hold_extension(session, ast->extension, &extension));
    if (object.id < CATALOG_OBJECT_ID_END ||
        object_is_temporary((struct object_id){object.id})) {
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "DEPENDS ON EXTENSION for a temporary or built-in object is not supported");
    }
    if (cx->ddl_log != NULL) {
        cx->ddl_log->target = object;
    }
    return catalog_set_extension_need(cx, object, extension->id, !ast->removes);
}
