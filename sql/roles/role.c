/* role.c: CREATE ROLE, ALTER ROLE and DROP ROLE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/roles/md5_password.h"
#include "sql/roles/roles_internal.h"

enum status
roles__find_all(struct sql_context *cx, const struct ast_role_list *list, bool takes_public,
                struct role_set *set_out)
{
    *set_out =
        (struct role_set){0, list->count, arena_array(cx->arena, uint32_t, list->count + 1)};
    for (unsigned i = 0; i < list->count; i++) {
        struct role role = {.id = ROLE_PUBLIC};
        const char *name = list->names[i];
        TRY(txn_check(cx->txn, cx->diag));
        if (!takes_public || name == NULL || strcmp(name, "public") != 0) {
            TRY(catalog_named_role(cx, name, &role));
        }
        if (!role_set_has(set_out, role.id)) {
            set_out->ids[set_out->count++] = role.id;
        }
    }
    return STATUS_OK;
}

enum status
roles__lock(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    struct role role;
    TRY(ddl_lock_object(session, ROLE_MEMBER_OID, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    /* Every change rewrites this row, so a REPEATABLE READ transaction fails here if its
     * snapshot lacks a change. */
    TRY(catalog_role_by_id(cx, BOOTSTRAP_ROLE, &role));
    enum status status = catalog_update_role(cx, &role);
    if (status == STATUS_CONFLICT && session_is_repeatable_read(session)) {
        diag_clear(cx->diag);
        return diag_fail(cx->diag, status, SQLSTATE_SERIALIZATION_FAILURE,
                         "could not serialize access due to concurrent update");
    }
    return status;
}

enum status
roles__await_lock(struct sql_context *cx)
{
    const struct gentle_lock lock = {{ROLE_MEMBER_OID}, TABLE_LOCK_SHARE_ROW_EXCLUSIVE};
    return table_lock_await(cx->txn, lock, cx->diag);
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

enum status
roles__check_alterable(struct sql_context *cx, const char *name)
{
    return check_unreserved(cx, name, "Cannot alter reserved roles.");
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

static enum status
check_create(struct sql_context *cx, const struct role *role)
{
    const char *what = role->flags[ROLE_SUPERUSER]     ? "superusers"
                       : role->flags[ROLE_REPLICATION] ? "replication users"
                       : role->flags[ROLE_BYPASSRLS]   ? "bypassrls users"
                                                       : NULL;
    return what == NULL ? access_require_attribute(cx, ROLE_CREATEROLE,
                                                   "permission denied to create role")
                        : access_require_attribute(
                              cx, ROLE_SUPERUSER,
                              arena_printf(cx->arena, "must be superuser to create %s", what));
}

/* Any role may change its own password. Memberships have their own check. */
static enum status
check_alter(struct sql_context *cx, const struct ast_role *ast, const struct role *role)
{
    const char *what =
        role->flags[ROLE_SUPERUSER] || roles__option(ast, "superuser") != NULL
            ? "alter superuser roles or change superuser"
        : role->flags[ROLE_REPLICATION] || roles__option(ast, "isreplication") != NULL
            ? "alter replication roles or change replication"
        : roles__option(ast, "bypassrls") != NULL ? "change bypassrls"
                                                  : NULL;
    if (what != NULL) {
        return access_require_attribute(
            cx, ROLE_SUPERUSER,
            arena_printf(cx->arena, "must be superuser to %s attribute", what));
    }
    bool is_own_password = role->id == sql_role(cx) && ast->option_count == 1 &&
                           roles__option(ast, "password") != NULL;
    return is_own_password ? STATUS_OK
                           : access_require_attribute(cx, ROLE_CREATEROLE, "permission denied");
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
statement_create_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct role role = {.name = ast->name,
                        .flags = {[ROLE_INHERIT] = true, [ROLE_LOGIN] = ast->is_user},
                        .connection_limit = -1,
                        .valid_until.is_null = true};
    TRY(roles__read_attributes(session, ast, sink, &role));
    TRY(check_create(cx, &role));
    TRY(roles__lock(session));
    TRY(check_new_name(cx, ast->name));
    TRY(catalog_add_role(cx, &role));
    return change_memberships(session, ast, role.name, sink);
}

enum status
statement_alter_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct sql_context *cx = session_context(session);
    struct role role;
    TRY(roles__check_alterable(cx, ast->name));
    /* A role that can only change its own password must not hold up all other changes. */
    bool manages_roles;
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_CREATEROLE, &manages_roles));
    TRY(manages_roles ? roles__lock(session) : STATUS_OK);
    TRY(catalog_named_role(cx, ast->name, &role));
    TRY(check_alter(cx, ast, &role));
    TRY(roles__read_attributes(session, ast, sink, &role));
    /* There is no single-user mode in which a cluster without a superuser could be repaired. */
    if (role.id == BOOTSTRAP_ROLE && !(role.flags[ROLE_SUPERUSER] && role.flags[ROLE_LOGIN])) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "NOSUPERUSER or NOLOGIN for the first role is not supported");
    }
    TRY(catalog_update_role(cx, &role));
    return change_memberships(session, ast, ast->name, sink);
}

static enum status
store_acls(struct sql_context *cx, const struct role_use *use)
{
    struct sql_context other = catalog_context_in(cx, use->database.id);
    struct sql_context *in = use->database.id == cx->database_id ? cx : &other;
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < use->objects.count; i++) {
        const struct securable *object = &use->objects.items[i];
        status = object->has_acl ? securable_store(in, object) : STATUS_OK;
    }
    catalog_unref(other.catalog);
    return status;
}

enum status
statement_rename_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_role *ast = &run->compiled->ast->role;
    struct sql_context *cx = session_context(session);
    struct role role;
    TRY(roles__lock(session));
    TRY(catalog_named_role(cx, ast->name, &role));
    const char *fixed = role.id == sql_session_role(cx) ? "session user"
                        : role.id == sql_role(cx)       ? "current user"
                        : role.id == BOOTSTRAP_ROLE     ? "the first role"
                                                        : NULL;
    if (fixed != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "%s cannot be renamed", fixed);
    }
    TRY(check_unreserved(cx, role.name, RESERVED_PREFIX_DETAIL));
    TRY(check_new_name(cx, ast->new_name));
    TRY(role.flags[ROLE_SUPERUSER]
            ? access_require_attribute(cx, ROLE_SUPERUSER,
                                       "must be superuser to rename superusers")
            : access_require_attribute(cx, ROLE_CREATEROLE,
                                       "permission denied to rename role"));
    /* ACLs hold names: they are read under the old one and written under the new one. */
    struct role_uses uses;
    TRY(ddl_lock_object(session, DATABASE_LIST_LOCK_ID, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(roles__lock_uses(session, role.id, ROLE_LOCK_RENAME, &uses));
    role.name = ast->new_name;
    if (role.verifier != NULL && md5_password_is(role.verifier)) { /* the name is its salt */
        role.verifier = NULL;
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "MD5 password cleared because of role rename");
    }
    TRY(catalog_update_role(cx, &role));
    for (unsigned i = 0; i < uses.count; i++) {
        TRY(store_acls(cx, &uses.items[i]));
    }
    return STATUS_OK;
}

static enum status
check_droppable(struct sql_context *cx, const struct role *role)
{
    if (role->id == sql_role(cx) || role->id == sql_session_role(cx)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                         "%s user cannot be dropped",
                         role->id == sql_role(cx) ? "current" : "session");
    }
    if (role->flags[ROLE_SUPERUSER]) {
        TRY(access_require_attribute(cx, ROLE_SUPERUSER,
                                     "must be superuser to drop superusers"));
    }
    if (role->id < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
                         "cannot drop role %s because it is required by the database system",
                         role->name);
    }
    return STATUS_OK;
}

/* Looks again after the wait, because the caller may lack roles__lock(). The id becomes 0 if
 * there is no such role. */
static enum status
lock_droppable(struct sql_session *session, const char *name, bool if_exists,
               struct role *role_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = role_out->id) {
        TRY(if_exists ? catalog_role_by_name(cx, name, role_out)
                      : catalog_require_role(cx, name, role_out));
        TRY(role_out->id == 0 ? STATUS_OK : check_droppable(cx, role_out));
        if (role_out->id == 0 || role_out->id == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, role_out->id, ROLE_LOCK_DROP));
    }
}

static enum status
drop_role(struct sql_session *session, const char *name, bool if_exists, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct role role;
    if (name == NULL || name[0] == '\0' || strcmp(name, "public") == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "cannot use special role specifier in DROP ROLE");
    }
    TRY(lock_droppable(session, name, if_exists, &role));
    if (role.id == 0) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "role \"%s\" does not exist, skipping", name);
        return STATUS_OK;
    }
    TRY(roles__check_unused(session, &role));
    return catalog_drop_role(cx, role.id);
}

/* Goes without the lock if its holder waits for this transaction, as after a DROP OWNED. That
 * is safe: a drop makes no cycle of memberships, and a new membership holds its two roles. */
static enum status
lock_unless_deadlocked(struct sql_session *session)
{
    struct diag *diag = session_context(session)->diag;
    const enum status status = roles__lock(session);
    if (status == STATUS_OK || strcmp(diag->sqlstate, SQLSTATE_DEADLOCK_DETECTED) != 0) {
        return status;
    }
    diag_clear(diag);
    return session_refresh_latest(session, diag);
}

enum status
statement_drop_role(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    struct sql_context *cx = session_context(session);
    UNUSED(result);
    const struct ast_drop_role *ast = &run->compiled->ast->drop_role;
    TRY(access_require_attribute(cx, ROLE_CREATEROLE, "permission denied to drop role"));
    TRY(lock_unless_deadlocked(session));
    for (unsigned i = 0; i < ast->roles.count; i++) {
        TRY(txn_check(session_txn(session), cx->diag));
        TRY(drop_role(session, ast->roles.names[i], ast->if_exists, sink));
    }
    return STATUS_OK;
}
