/* membership.c: GRANT and REVOKE of roles.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/roles_internal.h"

/* The change of one membership. */
struct member_change {
    struct role role, member, grantor;
    bool admin_option;
    struct role_member old;
};

static enum status
add_member(struct sql_session *session, const struct member_change *c, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    if (c->role.id == ROLE_DATABASE_OWNER_OID || c->member.id == ROLE_DATABASE_OWNER_OID) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "role \"pg_database_owner\" cannot %s",
                         c->role.id == ROLE_DATABASE_OWNER_OID ? "have explicit members"
                                                               : "be a member of any role");
    }
    bool is_cycle;
    TRY(catalog_is_member(cx, c->member.id, c->role.id, &is_cycle));
    if (is_cycle) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                         "role \"%s\" is a member of role \"%s\"", c->role.name,
                         c->member.name);
    }
    if (c->old.role != 0 && (c->old.is_admin || !c->admin_option)) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "role \"%s\" is already a member of role \"%s\"", c->member.name,
                       c->role.name);
        return STATUS_OK;
    }
    struct role_member added = {c->role.id, c->member.id, c->grantor.id, c->admin_option};
    return catalog_set_membership(cx, &added);
}

static enum status
remove_member(struct sql_session *session, const struct member_change *c, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    if (c->old.role == 0) {
        session_notice(session, sink, "WARNING", SQLSTATE_WARNING,
                       "role \"%s\" is not a member of role \"%s\"", c->member.name,
                       c->role.name);
        return STATUS_OK;
    }
    if (!c->admin_option) {
        return catalog_drop_membership(cx, c->role.id, c->member.id);
    }
    struct role_member kept = c->old;
    kept.is_admin = false;
    return catalog_set_membership(cx, &kept);
}

static enum status
check_admin(struct sql_context *cx, const struct member_change *c)
{
    bool creates_roles, is_admin;
    if (c->role.flags[ROLE_SUPERUSER]) {
        return access_require_attribute(cx, ROLE_SUPERUSER,
                                        "must be superuser to alter superusers");
    }
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_CREATEROLE, &creates_roles));
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_ADMIN, c->role.id, &is_admin));
    if (!creates_roles && !is_admin) {
        return access_deny(cx, "must have admin option on role \"%s\"", c->role.name);
    }
    return c->grantor.id == sql_role(cx)
               ? STATUS_OK
               : access_require_attribute(cx, ROLE_SUPERUSER,
                                          "must be superuser to set grantor");
}

/* As in PostgreSQL 15, a member's INHERIT holds for all its roles, and it may SET each. */
static enum status
check_options(struct sql_context *cx, const struct ast_grant_role *change,
              const struct role *member)
{
    const bool inherits = member->flags[ROLE_INHERIT];
    if (change->set == AST_MEMBER_FALSE) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "GRANT .. WITH SET FALSE is not supported");
    }
    if (change->inherit != (inherits ? AST_MEMBER_FALSE : AST_MEMBER_TRUE)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "GRANT .. WITH INHERIT %s is not supported for role \"%s\", which is %s",
              inherits ? "FALSE" : "TRUE", member->name, inherits ? "INHERIT" : "NOINHERIT");
    diag_hint(cx->diag,
              "ALTER ROLE .. INHERIT or NOINHERIT decides for all roles of a member.");
    return STATUS_UNSUPPORTED;
}

enum status
roles__change_members(struct sql_session *session, const struct ast_grant_role *change,
                      struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct member_change c = {.admin_option = change->admin_option};
    struct role *members = arena_array(cx->arena, struct role, change->members.count);
    TRY(catalog_named_role(cx, change->grantor, &c.grantor));
    for (unsigned k = 0; k < change->members.count; k++) {
        TRY(catalog_named_role(cx, change->members.names[k], &members[k]));
        TRY(check_options(cx, change, &members[k]));
    }
    for (unsigned i = 0; i < change->roles.count; i++) {
        TRY(catalog_named_role(cx, change->roles.names[i], &c.role));
        TRY(check_admin(cx, &c));
        for (unsigned k = 0; k < change->members.count; k++) {
            TRY(txn_check(cx->txn, cx->diag));
            c.member = members[k];
            TRY(catalog_find_membership(cx, c.role.id, c.member.id, &c.old));
            TRY(change->revokes ? remove_member(session, &c, sink)
                                : add_member(session, &c, sink));
        }
    }
    return STATUS_OK;
}

enum status
statement_grant_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    TRY(roles__lock(session));
    return roles__change_members(session, &run->compiled->ast->grant_role, sink);
}
