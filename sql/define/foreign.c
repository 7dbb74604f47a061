/* foreign.c: CREATE, ALTER and DROP of foreign-data wrappers, servers and user mappings. They
 * keep connection settings with owners and privileges.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/foreign.h"
#include "sql/define/drop/dependents.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

enum status
foreign__lock(struct sql_session *session)
{
    TRY(ddl_lock_object(session, RUSTYDB_FOREIGN_OID, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    return ddl_require_newest_catalog(session);
}

/* Applies the statement's options to the object, and writes the object. */
static enum status
store(struct sql_context *cx, const struct ast_foreign *ast, struct foreign_object *object)
{
    TRY(foreign__apply_options(cx, object, &ast->options, NULL));
    return catalog_put_foreign(cx, object);
}

/* ---- names and privileges ---- */

/* `what` exists, or does not. That is an error, or with IF [NOT] EXISTS a notice. */
static enum status
report(struct sql_session *session, bool may_skip, const char *sqlstate, const char *what)
{
    if (!may_skip) {
        return diag_fail(session_context(session)->diag, STATUS_INVALID, sqlstate, "%s", what);
    }
    session_notice(session, session_sink(session), "NOTICE",
                   strcmp(sqlstate, SQLSTATE_DUPLICATE_OBJECT) == 0 ? sqlstate
                                                                    : SQLSTATE_SUCCESS,
                   "%s, skipping", what);
    return STATUS_OK;
}

/* Reports an object that is missing, or with `must_exist` false one that is there. */
static enum status
look_up(struct sql_session *session, const struct ast_foreign *ast, const char *name,
        bool must_exist, struct foreign_object **object_out)
{
    struct sql_context *cx = session_context(session);
    enum acl_kind kind = ast->kind == ACL_WRAPPER ? ACL_WRAPPER : ACL_SERVER;
    TRY(catalog_foreign_by_name(cx, kind, name, object_out));
    if ((*object_out != NULL) == must_exist) {
        return STATUS_OK;
    }
    return report(session, ast->may_skip,
                  must_exist ? SQLSTATE_UNDEFINED_OBJECT : SQLSTATE_DUPLICATE_OBJECT,
                  arena_printf(cx->arena, "%s \"%s\" %s", securable_kind_name(kind), name,
                               must_exist ? "does not exist" : "already exists"));
}

/* Only superusers define wrappers. `action` is "create", "alter" or "change owner of". */
static enum status
require_superuser(struct sql_context *cx, const char *action, const char *wrapper)
{
    enum status status = access_require_attribute(
        cx, ROLE_SUPERUSER,
        arena_printf(cx->arena, "permission denied to %s foreign-data wrapper \"%s\"", action,
                     wrapper));
    if (status != STATUS_OK) {
        diag_hint(cx->diag, "Must be superuser to %s a foreign-data wrapper.", action);
    }
    return status;
}

static enum status
check_wrapper_owner(struct sql_context *cx, const char *wrapper, const struct role *owner)
{
    TRY(require_superuser(cx, "change owner of", wrapper));
    if (owner->flags[ROLE_SUPERUSER]) {
        return STATUS_OK;
    }
    access_deny(cx, "permission denied to change owner of foreign-data wrapper \"%s\"",
                wrapper);
    diag_hint(cx->diag, "The owner of a foreign-data wrapper must be a superuser.");
    return STATUS_INVALID;
}

static enum status
check_server_owner(struct sql_context *cx, const struct foreign_object *server,
                   const struct role *owner)
{
    const struct object_ref wrapper = {ACL_WRAPPER, server->parent, 0};
    uint32_t rights;
    bool is_superuser;
    TRY(access_require(cx, ACL_SERVER, server->id, RIGHT_OWNER));
    TRY(access_require_member(cx, owner));
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    TRY(access_rights(cx, owner->id, wrapper, &rights));
    return is_superuser || (rights & RIGHT_USAGE) != 0
               ? STATUS_OK
               : access_refuse(cx, wrapper, RIGHT_USAGE);
}

enum status
foreign__change_owner(struct sql_context *cx, uint32_t id, const char *role)
{
    struct foreign_object *object;
    struct role owner;
    TRY(catalog_foreign_by_id(cx, id, &object));
    ASSERT(object != NULL);
    TRY(catalog_named_role(cx, role, &owner));
    TRY(object->kind == ACL_WRAPPER ? check_wrapper_owner(cx, object->name, &owner)
                                    : check_server_owner(cx, object, &owner));
    return securable_set_owner(cx, (struct object_ref){object->kind, id, 0}, owner.id);
}

/* ---- user mappings ---- */

/* *found_out false: DROP .. IF EXISTS names a role that does not exist. */
static enum status
find_user(struct sql_session *session, const struct ast_foreign *ast, bool may_lack,
          struct role *user_out, bool *found_out)
{
    struct sql_context *cx = session_context(session);
    *found_out = true;
    if (ast->role != NULL && strcmp(ast->role, "public") == 0) {
        *user_out = (struct role){.id = ROLE_PUBLIC, .name = "public"};
        return STATUS_OK;
    }
    if (!may_lack || ast->role == NULL || ast->role[0] == '\0') {
        return catalog_named_role(cx, ast->role, user_out);
    }
    TRY(catalog_role_by_name(cx, ast->role, user_out));
    *found_out = user_out->id != 0;
    return *found_out
               ? STATUS_OK
               : report(session, true, SQLSTATE_UNDEFINED_OBJECT,
                        arena_printf(cx->arena, "role \"%s\" does not exist", ast->role));
}

/* The owner of a server manages all its mappings. A role with USAGE manages its own. */
static enum status
require_mapping_right(struct sql_context *cx, uint32_t server, uint32_t user)
{
    return access_require(cx, ACL_SERVER, server,
                          user == sql_role(cx) ? RIGHT_OWNER | RIGHT_USAGE : RIGHT_OWNER);
}

static enum status
change_mapping(struct sql_session *session, const struct ast_statement *statement)
{
    struct sql_context *cx = session_context(session);
    const struct ast_foreign *ast = &statement->foreign;
    bool creates = statement->kind == AST_CREATE_FOREIGN, found;
    const struct ast_foreign of_server = {.kind = ACL_SERVER,
                                          .may_skip = ast->may_skip && !creates};
    struct foreign_object *server = NULL, *mapping;
    struct role user;
    TRY(find_user(session, ast, of_server.may_skip, &user, &found));
    TRY(found ? look_up(session, &of_server, ast->names[0], true, &server) : STATUS_OK);
    if (server == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_user_mapping(cx, server->id, user.id, &mapping));
    TRY(creates || mapping != NULL ? require_mapping_right(cx, server->id, user.id)
                                   : STATUS_OK);
    if (creates == (mapping != NULL)) {
        return report(session, ast->may_skip,
                      creates ? SQLSTATE_DUPLICATE_OBJECT : SQLSTATE_UNDEFINED_OBJECT,
                      arena_printf(cx->arena, "user mapping for \"%s\" %s for server \"%s\"",
                                   user.name, creates ? "already exists" : "does not exist",
                                   server->name));
    }
    struct foreign_object fresh = {.kind = ACL_USER_MAPPING,
                                   .name = "",
                                   .parent = server->id,
                                   .role = user.id,
                                   .options.is_null = true};
    return statement->kind == AST_DROP_FOREIGN ? catalog_drop_foreign(cx, mapping->id)
                                               : store(cx, ast, creates ? &fresh : mapping);
}

/* ---- wrappers and servers ---- */

static enum status
create(struct sql_session *session, const struct ast_foreign *ast)
{
    struct sql_context *cx = session_context(session);
    struct foreign_object *rival, object = {.kind = (enum acl_kind)ast->kind,
                                            .name = ast->names[0],
                                            .type = ast->type,
                                            .version = ast->version,
                                            .options.is_null = true};
    TRY(object.kind == ACL_WRAPPER ? require_superuser(cx, "create", object.name) : STATUS_OK);
    TRY(look_up(session, ast, object.name, false, &rival));
    if (rival != NULL) {
        return STATUS_OK;
    }
    if (object.kind == ACL_SERVER) {
        TRY(securable_find(cx, ACL_WRAPPER, ast->wrapper, &object.parent));
        TRY(access_require(cx, ACL_WRAPPER, object.parent, RIGHT_USAGE));
    }
    return store(cx, ast, &object);
}

enum status
foreign__add_member(struct sql_session *session, const char *name, uint32_t extension)
{
    const struct ast_foreign ast = {.kind = ACL_WRAPPER};
    struct foreign_object *rival,
        wrapper = {
            .kind = ACL_WRAPPER, .name = name, .parent = extension, .options.is_null = true};
    TRY(foreign__lock(session));
    TRY(look_up(session, &ast, name, false, &rival));
    return catalog_put_foreign(session_context(session), &wrapper);
}

static enum status
alter(struct sql_session *session, const struct ast_foreign *ast)
{
    struct sql_context *cx = session_context(session);
    struct foreign_object *object, *rival;
    if (ast->kind == ACL_WRAPPER && !ast->sets_owner && ast->new_name == NULL) {
        TRY(require_superuser(cx, "alter", ast->names[0]));
    }
    TRY(look_up(session, ast, ast->names[0], true, &object));
    ASSERT(object != NULL);
    if (ast->sets_owner) {
        return foreign__change_owner(cx, object->id, ast->role);
    }
    TRY(access_require(cx, object->kind, object->id, RIGHT_OWNER));
    if (ast->clears_functions && object->parent != 0) {
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "removing the handler or validator of an extension's wrapper is not supported");
    }
    if (ast->new_name != NULL) {
        TRY(look_up(session, ast, ast->new_name, false, &rival));
        object->name = ast->new_name;
    }
    object->version = ast->sets_version ? ast->version : object->version;
    return store(cx, ast, object);
}

static enum status
drop(struct sql_session *session, const struct ast_foreign *ast, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct securable_list list = {0, arena_array(cx->arena, struct securable, ast->name_count)};
    for (unsigned i = 0; i < ast->name_count; i++) {
        struct foreign_object *object;
        TRY(look_up(session, ast, ast->names[i], true, &object));
        if (object != NULL) {
            TRY(access_require(cx, object->kind, object->id, RIGHT_OWNER));
            list.items[list.count++].ref = (struct object_ref){object->kind, object->id, 0};
        }
    }
    struct dependents dependents = {.session = session, .cascade = ast->cascade};
    return dependents__drop_together(&dependents, &list, sink);
}

enum status
statement_foreign(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(result);
    const struct ast_statement *statement = run->compiled->ast;
    const struct ast_foreign *ast = &statement->foreign;
    TRY(foreign__lock(session));
    return ast->kind == ACL_USER_MAPPING           ? change_mapping(session, statement)
           : statement->kind == AST_CREATE_FOREIGN ? create(session, ast)
           : statement->kind == AST_ALTER_FOREIGN  ? alter(session, ast)
                                                   : drop(session, ast, sink);
}
