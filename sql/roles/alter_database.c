/* alter_database.c: ALTER DATABASE .. CONNECTION LIMIT. A login applies the limit (login.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/roles_internal.h"

static enum status
check_option(struct sql_context *cx, const struct ast_role *ast, unsigned no)
{
    const struct ast_role_option *option = &ast->options[no];
    if (strcmp(option->name, "connection_limit") != 0) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "ALTER DATABASE with the option \"%s\" is not supported", option->name);
    } else if (no > 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                  "conflicting or redundant options");
    } else if (option->text != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "connection_limit requires an integer value");
    } else {
        return option->number >= -1
                   ? STATUS_OK
                   : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                               "invalid connection limit: %d", option->number);
    }
    diag_position(cx->diag, option->position);
    return cx->diag->status;
}

enum status
statement_alter_database(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    const struct ast_role *ast = &run->compiled->ast->role;
    uint32_t id;
    UNUSED(sink);
    UNUSED(result);
    for (unsigned i = 0; i < ast->option_count; i++) {
        TRY(check_option(cx, ast, i));
    }
    TRY(securable_find(cx, ACL_DATABASE, ast->name, &id));
    TRY(access_require(cx, ACL_DATABASE, id, RIGHT_OWNER));
    return ast->option_count == 0 ? STATUS_OK
                                  : catalog_limit_database(cx, id, ast->options[0].number);
}
