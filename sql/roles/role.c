/* role.c: CREATE ROLE, ALTER ROLE and DROP ROLE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/roles_internal.h"

enum status
roles__find(struct sql_session *session, const char *name, struct role *role_out)
{
    struct sql_context *cx = &session->cx;
    return name == NULL ? catalog_role_by_id(cx, session->role, role_out)
                        : catalog_require_role(cx, name, role_out);
}

enum status
roles__lock(struct sql_session *session)
{
    struct sql_context *cx = &session->cx;
    struct role role;
    TRY(ddl__lock_object(session, ROLE_MEMBER_OID, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    /* The session's role may have been demoted or dropped since the login. */
    TRY(roles__find(session, NULL, &role));
    if (!role.flags[ROLE_SUPERUSER]) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied");
    }
    /* Every change rewrites this row, so a REPEATABLE READ transaction fails here if its
     * snapshot lacks a change. */
    TRY(catalog_role_by_id(cx, BOOTSTRAP_ROLE, &role));
    enum status status = catalog_update_role(cx, &role);
    if (status == STATUS_CONFLICT && session->repeatable_read) {
        diag_clear(cx->diag);
        return diag_fail(cx->diag, status, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not serialize access due to concurrent update");
    }
    return status;
}

#define RESERVED_PREFIX_DETAIL "Role names starting with \"pg_\" are reserved."

static enum status
check_unreserved(struct sql_context *cx, const char *name, const char *detail)
{
    if (name == NULL || strncmp(name, "pg_", 3) != 0) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_RESERVED_NAME, "role name \"%s\" is reserved",
              name);
    diag_detail(cx->diag, "%s", detail);
    return STATUS_INVALID;
}

static enum status
check_new_name(struct sql_context *cx, const char *name)
{
    uint32_t id;
    TRY(check_unreserved(cx, name, RESERVED_PREFIX_DETAIL));
    TRY(catalog_role_id(cx, name, &id));
    return id == 0 ? STATUS_OK
                   : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                               "role \"%s\" already exists", name);
}

/* IN ROLE, ADMIN and ROLE, and ALTER GROUP's ADD USER and DROP USER. */
static enum status
change_memberships(struct sql_session *session, const struct ast_role *ast, const char *name,
                   struct sql_sink *sink)
{
    static const struct {
        const char *option;
        bool joins, admin_option;
    } clauses[] = {{"addroleto", true, false},
                   {"adminmembers", false, true},
                   {"rolemembers", false, false}};
    struct ast_role_list self = {1, &name};
    for (unsigned i = 0; i < ARRAY_SIZE(clauses); i++) {
        const struct ast_role_option *option = roles__option(ast, clauses[i].option);
        if (option != NULL) {
            struct ast_grant_role change = {.roles = clauses[i].joins ? option->roles : self,
                                            .members = clauses[i].joins ? self : option->roles,
                                            .revokes = ast->drops_members,
                                            .admin_option = clauses[i].admin_option};
            TRY(roles__change_members(session, &change, sink));
        }
    }
    return STATUS_OK;
}

enum status
statement__create_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct role role = {.name = ast->name,
                        .flags = {[ROLE_INHERIT] = true, [ROLE_LOGIN] = ast->is_user},
                        .connection_limit = -1,
                        .valid_until.is_null = true};
    TRY(roles__read_attributes(session, ast, sink, &role));
    TRY(roles__lock(session));
    TRY(check_new_name(&session->cx, ast->name));
    TRY(catalog_add_role(&session->cx, &role));
    return change_memberships(session, ast, role.name, sink);
}

enum status
statement__alter_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct sql_context *cx = &session->cx;
    struct role role;
    TRY(check_unreserved(cx, ast->name, "Cannot alter reserved roles."));
    TRY(roles__lock(session));
    TRY(roles__find(session, ast->name, &role));
    TRY(roles__read_attributes(session, ast, sink, &role));
    /* There is no single-user mode in which a cluster without a superuser could be repaired. */
    if (role.id == BOOTSTRAP_ROLE && !(role.flags[ROLE_SUPERUSER] && role.flags[ROLE_LOGIN])) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "NOSUPERUSER or NOLOGIN for the first role is not supported");
    }
    TRY(catalog_update_role(cx, &role));
    return change_memberships(session, ast, role.name, sink);
}

enum status
statement__rename_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct sql_context *cx = &session->cx;
    struct role role;
    TRY(roles__lock(session));
    TRY(roles__find(session, ast->name, &role));
    if (role.id == session->role || role.id == BOOTSTRAP_ROLE) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s cannot be renamed",
                         role.id == session->role ? "session user" : "the first role");
    }
    TRY(check_unreserved(cx, role.name, RESERVED_PREFIX_DETAIL));
    TRY(check_new_name(cx, ast->new_name));
    role.name = ast->new_name;
    return catalog_update_role(cx, &role);
}

static enum status
drop_role(struct sql_session *session, const char *name, bool if_exists, struct sql_sink *sink)
{
    struct sql_context *cx = &session->cx;
    struct role role;
    if (name == NULL || strcmp(name, "public") == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "cannot use special role specifier in DROP ROLE");
    }
    TRY(if_exists ? catalog_role_by_name(cx, name, &role)
                  : catalog_require_role(cx, name, &role));
    if (role.id == 0) {
        session__notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                        "role \"%s\" does not exist, skipping", name);
        return STATUS_OK;
    }
    if (role.id == session->role) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                         "current user cannot be dropped");
    }
    if (role.id < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                         "cannot drop role %s because it is required by the database system",
                         name);
    }
    return catalog_drop_role(cx, role.id);
}

enum status
statement__drop_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    const struct ast_drop_role *ast = &run->compiled->ast->drop_role;
    TRY(roles__lock(session));
    for (unsigned i = 0; i < ast->roles.count; i++) {
        TRY(txn_check(session->txn, session->cx.diag));
        TRY(drop_role(session, ast->roles.names[i], ast->if_exists, sink));
    }
    return STATUS_OK;
}
