/* role_setting.c: ALTER ROLE .. SET and ALTER DATABASE .. SET. A login applies the values
 * (sql/session/identity.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/role_setting.h"
#include "sql/roles/roles_internal.h"

#include <ctype.h>

static enum status
find_target(struct sql_context *cx, const struct ast_role_setting *ast,
            struct role_setting *setting)
{
    struct role role;
    TRY(ast->database == NULL
            ? STATUS_OK
            : securable_find(cx, ACL_DATABASE, ast->database, &setting->database));
    if (!ast->has_role) {
        return ast->database != NULL
                   ? access_require(cx, ACL_DATABASE, setting->database, RIGHT_OWNER)
                   : access_require_attribute(cx, ROLE_SUPERUSER,
                                              "must be superuser to alter settings globally");
    }
    TRY(roles__check_alterable(cx, ast->role));
    TRY(catalog_named_role(cx, ast->role, &role));
    setting->role = role.id;
    if (role.flags[ROLE_SUPERUSER]) {
        return access_require_attribute(cx, ROLE_SUPERUSER,
                                        "must be superuser to alter superusers");
    }
    return role.id == sql_role(cx)
               ? STATUS_OK
               : access_require_attribute(cx, ROLE_CREATEROLE, "permission denied");
}

static enum status
reset_all(struct sql_context *cx, const struct role_setting *target)
{
    struct role_setting *one;
    TRY(catalog_role_settings(cx, target->role, target->database, &one));
    for (bool may; one != NULL; one = one->next) {
        one->value = NULL;
        TRY(session_may_store_setting(cx, one->name, &may));
        TRY(may ? catalog_put_role_setting(cx, one) : STATUS_OK);
    }
    return STATUS_OK;
}

/* Tries the value on the session's own settings, and gives the name one spelling. */
static enum status
check_value(struct sql_session *session, struct role_setting *setting)
{
    struct sql_context *cx = session_context(session);
    struct settings *settings = session_settings(session);
    size_t mark = settings_mark(settings);
    if (settings_role_id(setting->name) != SETTING_ROLE) { /* that is checked at the login */
        TRY(settings_set(settings, setting->name, setting->value, true, true, cx->diag));
        settings_rollback(settings, mark);
    }
    char *name = arena_strdup(cx->arena, settings_name(settings, setting->name));
    bool is_custom = strchr(name, '.') != NULL;
    for (char *at = name; is_custom && *at != '\0'; at++) {
        *at = (char)tolower((uint8_t)*at);
    }
    setting->name = name;
    /* The trial takes the value that is shown, but any stored value means read_only. */
    if (strcmp(name, setting_table[SETTING_MAINTENANCE_MODE].name) == 0) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CANT_CHANGE_RUNTIME_PARAM,
                  "parameter \"%s\" cannot be set for a role or database", name);
        diag_hint(cx->diag, "Use ALTER SYSTEM.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
roles_store_setting(struct sql_session *session, const struct ast_role_setting *ast)
{
    struct sql_context *cx = session_context(session);
    struct role_setting setting = {.name = ast->set->name};
    bool may;
    TRY(find_target(cx, ast, &setting));
    if (ast->database != NULL) { /* so that DROP DATABASE finds the setting */
        TRY(ddl_lock_object(session, setting.database, TABLE_LOCK_ACCESS_SHARE));
        TRY(find_target(cx, ast, &setting));
    }
    if (ast->set->kind == AST_SET_RESET_ALL) {
        return reset_all(cx, &setting);
    }
    if (ast->set->kind != AST_SET_VALUE && ast->set->kind != AST_SET_CURRENT &&
        ast->set->kind != AST_SET_RESET && ast->set->kind != AST_SET_DEFAULT) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "this form of SET for a role or database is not supported");
    }
    TRY(set_statement_value(cx, ast->set, &setting.value));
    TRY(session_may_store_setting(cx, setting.name, &may));
    if (!may) {
        return access_deny(cx, "permission denied to set parameter \"%s\"", setting.name);
    }
    TRY(check_value(session, &setting));
    TRY(settings_check_of_extension(cx, setting.name, &setting.value));
    TRY(session_check_stored_value(cx, setting.name, setting.value));
    return catalog_put_role_setting(cx, &setting);
}

enum status
statement_role_setting(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    return roles_store_setting(session, &run->compiled->ast->role_setting);
}
