/* change.c: ALTER EXTENSION, DROP EXTENSION and COMMENT ON EXTENSION.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/extensions/extension.h"
#include "sql/session/statements.h"

/* Finds and locks an extension that the current role owns. Looks again after each wait, in
 * which the name may have lost its extension or got another. NULL: there is none. */
static enum status
lock_if_exists(struct sql_session *session, const char *name,
               struct installed_extension **extension_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = (*extension_out)->id) {
        TRY(catalog_extension_by_name(cx, name, extension_out));
        if (*extension_out == NULL) {
            return STATUS_OK;
        }
        uint32_t id = (*extension_out)->id;
        TRY(access_require(cx, ACL_EXTENSION, id, RIGHT_OWNER));
        if (id == locked || id < CATALOG_OBJECT_ID_END) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

static enum status
refuse_missing(struct sql_context *cx, const char *name)
{
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "extension \"%s\" does not exist", name);
}

static enum status
lock_existing(struct sql_session *session, const char *name,
              struct installed_extension **extension_out)
{
    TRY(lock_if_exists(session, name, extension_out));
    if (*extension_out == NULL) {
        (void)refuse_missing(session_context(session), name);
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

enum status
ddl__hold_extension(struct sql_session *session, const char *name,
                    struct installed_extension **extension_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = (*extension_out)->id) {
        TRY(catalog_extension_by_name(cx, name, extension_out));
        if (*extension_out == NULL) {
            (void)refuse_missing(cx, name);
            return STATUS_NOT_FOUND;
        }
        if ((*extension_out)->id == locked || (*extension_out)->id < CATALOG_OBJECT_ID_END) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, (*extension_out)->id, TABLE_LOCK_ACCESS_SHARE));
    }
}

/* For an extension that every database has. */
static enum status
refuse_fixed(struct sql_context *cx, const char *what, const char *name)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s extension \"%s\" is not supported", what, name);
}

static enum status
refuse_moving(struct sql_context *cx, const char *name)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "extension \"%s\" does not support SET SCHEMA", name);
}

static enum status
refuse_stray(struct sql_context *cx, const struct installed_extension *installed,
             const char *name)
{
    const char *schema;
    TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, installed->schema, 0}, &schema));
    enum status status = refuse_moving(cx, installed->name);
    diag_detail(cx->diag, "%s is not in the extension's schema \"%s\"", name, schema);
    return status;
}

static enum status
move_function(struct sql_session *session, const struct installed_extension *installed,
              uint32_t oid, const char *schema)
{
    struct sql_context *cx = session_context(session);
    struct user_function *function;
    TRY(ddl_lock_object(session, oid, TABLE_LOCK_EXCLUSIVE));
    TRY(access_require(cx, ACL_FUNCTION, oid, RIGHT_OWNER));
    TRY(user_function_get(cx, oid, &function));
    if (function->schema != installed->schema) {
        const char *name;
        TRY(dependents__function_name(cx, function, &name));
        return refuse_stray(cx, installed, name);
    }
    TRY(ddl__move_routine(session, &(struct ast_relation){.schema = schema}, function));
    return catalog_put_function(cx, function);
}

static enum status
move_type(struct sql_session *session, const struct installed_extension *installed,
          const struct type *type, uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    uint32_t before;
    TRY(ddl_lock_object(session, type->oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(access_require(cx, ACL_TYPE, type->oid, RIGHT_OWNER));
    TRY(catalog_type_schema(cx, type, &before));
    if (before != installed->schema) {
        return refuse_stray(cx, installed, dependents__type_name(cx, type));
    }
    return ddl__move_type(session, type, schema, type->name);
}

/* A sequence that a column owns goes with its table, if that is a member, too. */
static enum status
move_relation(struct sql_session *session, const struct installed_extension *installed,
              struct object_address member, uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    const struct object_id id = {member.id};
    const struct table_def *table;
    struct installed_extension *of_owner = NULL;
    struct object_identity identity;
    struct object_id owner = {0};
    const char *name;
    TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(table->kind == RELATION_SEQUENCE
            ? catalog_sequence_owner(cx, id, &owner, &(unsigned){0})
            : STATUS_OK);
    TRY(owner.v != 0 ? catalog_extension_of_member(cx, owner.v, &of_owner) : STATUS_OK);
    if (of_owner != NULL && of_owner->id == installed->id) {
        return STATUS_OK;
    }
    if (table->schema != installed->schema) {
        TRY(catalog_identify(cx, member, &identity));
        return refuse_stray(cx, installed, identity.description);
    }
    if (owner.v != 0) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot move an owned sequence into another schema");
    }
    TRY(ddl__check_idle(session, table, "ALTER EXTENSION"));
    TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, schema, 0}, &name));
    return ddl__move_relation(cx, table, schema, name);
}

static enum status
move_added(struct sql_session *session, const struct installed_extension *installed,
           struct object_address member, uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    const char *name;
    switch (member.class_id) {
    case CLASS_RELATION:
        return move_relation(session, installed, member, schema);
    case CLASS_TYPE:
        TRY(catalog_type_by_oid(cx, member.id, &type));
        return type == NULL ? STATUS_OK : move_type(session, installed, type, schema);
    case CLASS_ROUTINE:
    case CLASS_OPERATOR:
        TRY(securable_name(cx, (struct object_ref){ACL_SCHEMA, schema, 0}, &name));
        return move_function(session, installed, member.id, name);
    default:
        return STATUS_OK; /* it lies in no schema */
    }
}

static enum status
set_schema(struct sql_session *session, struct installed_extension *installed, const char *name)
{
    struct sql_context *cx = session_context(session);
    const struct extension *extension = extension_by_name(installed->name);
    struct installed_extension *holder;
    uint32_t schema;
    TRY(securable_find(cx, ACL_SCHEMA, name, &schema));
    TRY(access_require(cx, ACL_SCHEMA, schema, RIGHT_CREATE));
    TRY(catalog_extension_of_member(cx, schema, &holder));
    if (holder != NULL && holder->id == installed->id) {
        return diag_fail(
            cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot move extension \"%s\" into schema \"%s\" because the extension "
            "contains the schema",
            installed->name, name);
    }
    if (schema == installed->schema) {
        return STATUS_OK;
    }
    if (extension == NULL || extension->fixed_id != 0) {
        return refuse_moving(cx, installed->name);
    }
    if (schema == SCHEMA_PG_CATALOG) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "moving an extension into pg_catalog is not supported");
    }
    struct member_types types;
    TRY(catalog_extension_types(cx, installed, &types));
    for (unsigned i = 0; i < types.count; i++) {
        TRY(move_type(session, installed, types.items[i], schema));
    }
    for (unsigned i = types.count; i < installed->member_count; i++) {
        TRY(move_function(session, installed, installed->members[i], name));
    }
    for (unsigned i = 0; i < installed->added_count; i++) {
        TRY(move_added(session, installed, installed->added[i], schema));
    }
    installed->schema = schema;
    return catalog_put_extension(cx, installed);
}

enum status
statement_alter_extension(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(result);
    const struct ast_extension *ast = &run->compiled->ast->extension;
    struct installed_extension *installed;
    TRY(lock_existing(session, ast->name, &installed));
    if (ast->member != NULL) {
        return ddl__alter_membership(session, installed, ast->member);
    }
    if (ast->schema != NULL) {
        return set_schema(session, installed, ast->schema);
    }
    const struct extension *extension = extension_by_name(installed->name);
    const char *version = ast->version != NULL ? ast->version
                          : extension != NULL  ? extension->version
                                               : installed->version;
    if (strcmp(version, installed->version) != 0) {
        return ddl__update_extension(session, installed, version);
    }
    session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                   "version \"%s\" of extension \"%s\" is already installed",
                   installed->version, ast->name);
    return STATUS_OK;
}

enum status
statement_comment_extension(struct sql_session *session, struct run *run, struct sql_sink *sink,
                            struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_extension *ast = &run->compiled->ast->extension;
    struct sql_context *cx = session_context(session);
    struct installed_extension *installed;
    TRY(lock_existing(session, ast->name, &installed));
    bool can_store;
    TRY(catalog_can_store_extensions(cx, &can_store));
    if (!can_store && ast->comment != NULL &&
        strcmp(ast->comment, extension_by_name(ast->name)->comment) == 0) {
        return STATUS_OK; /* old dumps repeat the comment that plpgsql has */
    }
    TRY(catalog_require_extensions(cx, "COMMENT ON EXTENSION"));
    const struct comment_place place = {installed->id, COMMENT_ON_EXTENSION, 0};
    return catalog_set_comment(cx, &place, ast->comment);
}

/* Release 0.6.0 answers each DROP EXTENSION IF EXISTS with a notice. So the statement skips a
 * built-in extension that the current role cannot drop. */
static enum status
is_kept(struct sql_context *cx, const char *name, bool *is_kept_out)
{
    const struct extension *extension = extension_by_name(name);
    struct installed_extension *installed;
    uint32_t rights = 0;
    TRY(catalog_extension_by_name(cx, name, &installed));
    *is_kept_out = installed != NULL && extension != NULL && extension->is_built_in;
    if (*is_kept_out && extension->fixed_id == 0) {
        TRY(access_rights(cx, sql_role(cx),
                          (struct object_ref){ACL_EXTENSION, installed->id, 0}, &rights));
        *is_kept_out = (rights & RIGHT_OWNER) == 0;
    }
    return STATUS_OK;
}

static void
add_once(struct securable_list *list, uint32_t id)
{
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].ref.id == id) {
            return;
        }
    }
    list->items[list->count++].ref = (struct object_ref){ACL_EXTENSION, id, 0};
}

enum status
statement_drop_extension(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    UNUSED(result);
    const struct ast_extension *ast = &run->compiled->ast->extension;
    struct sql_context *cx = session_context(session);
    struct securable_list list = {
        .items = arena_array(cx->arena, struct securable, ast->dropped.count)};
    txn_grant_reserve(cx->txn);
    for (unsigned i = 0; i < ast->dropped.count; i++) {
        const char *name = ast->dropped.items[i].name;
        struct installed_extension *installed;
        bool skips = false;
        TRY(ast->if_exists ? is_kept(cx, name, &skips) : STATUS_OK);
        if (skips) {
            session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                           "extension \"%s\" is built in, skipping", name);
            continue;
        }
        TRY(lock_if_exists(session, name, &installed));
        if (installed == NULL) {
            TRY(ast->if_exists ? STATUS_OK : refuse_missing(cx, name));
            session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                           "extension \"%s\" does not exist, skipping", name);
            continue;
        }
        if (installed->id < CATALOG_OBJECT_ID_END) {
            return refuse_fixed(cx, "dropping", name);
        }
        add_once(&list, installed->id);
    }
    struct dependents dependents = {.session = session, .cascade = ast->cascade};
    return dependents__drop_together(&dependents, &list, sink);
}
