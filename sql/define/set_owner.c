/* set_owner.c: ALTER SCHEMA, TYPE, DOMAIN and FUNCTION .. OWNER TO, which a dump has for each
 * such object. One role owns all objects, so the statement only checks object and role.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/function.h"

enum status
statement__set_owner(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_set_owner *ast = &run->compiled->ast->set_owner;
    struct sql_context *cx = &session->cx;
    TRY(ddl__check_owner(cx, ast->role));
    if (ast->kind == AST_OWNED_FUNCTION) {
        struct user_function *function;
        return ddl__find_function(cx, &ast->object, false, &function);
    }
    if (ast->kind == AST_OWNED_TYPE) {
        const struct type *type;
        return ddl__find_type(cx, &ast->object.name, &type);
    }
    uint32_t schema;
    TRY(catalog_schema_id(cx, ast->object.name.name, &schema));
    return schema != 0 ? STATUS_OK
                       : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                                   "schema \"%s\" does not exist", ast->object.name.name);
}
