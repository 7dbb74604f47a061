/* default_privileges.c: ALTER DEFAULT PRIVILEGES.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/roles_internal.h"

static enum status
change_entry(struct sql_context *cx, struct acl_change change, struct default_acl entry)
{
    TRY(txn_check(cx->txn, cx->diag));
    TRY(default_acl_load(cx, &entry));
    struct securable object = {.owner = entry.role, .acl = entry.acl};
    change.grantor = entry.role;
    TRY(roles__change_acl(cx, &change, &object));
    entry.acl = object.acl;
    return default_acl_store(cx, &entry);
}

static enum status
change_for_role(struct sql_context *cx, const struct ast_grant *ast,
                const struct acl_change *change, const char *name)
{
    struct role role;
    TRY(catalog_named_role(cx, name, &role));
    TRY(access_require_member(cx, &role));
    struct default_acl entry = {.role = role.id, .kind = (enum acl_kind)ast->kind};
    if (ast->schemas == NULL) {
        return change_entry(cx, *change, entry);
    }
    if (entry.kind == ACL_SCHEMA) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                         "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
    }
    for (unsigned i = 0; i < ast->schemas->count; i++) {
        TRY(securable_find(cx, ACL_SCHEMA, ast->schemas->items[i].name, &entry.schema));
        TRY(change_entry(cx, *change, entry));
    }
    return STATUS_OK;
}

enum status
statement_default_privileges(struct sql_session *session, struct run *run,
                             struct sql_sink *sink, struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_grant *ast = &run->compiled->ast->grant;
    struct sql_context *cx = session_context(session);
    struct acl_change change;
    for (unsigned i = 0; i < ast->privilege_count; i++) {
        if (ast->privileges[i].columns->count > 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                             "default privileges cannot be set for columns");
        }
    }
    TRY(roles__read_change(cx, ast, acl_valid_privileges(ast->kind), &change));
    for (unsigned i = 0; i < ast->creators.count; i++) {
        TRY(change_for_role(cx, ast, &change, ast->creators.names[i]));
    }
    return ast->creators.count > 0 ? STATUS_OK : change_for_role(cx, ast, &change, NULL);
}
