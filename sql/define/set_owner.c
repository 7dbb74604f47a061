/* set_owner.c: ALTER .. OWNER TO.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"

/* A role can give an object only to a role that it may become, and that could have created
 * it. */
static enum status
check_handover(struct sql_context *cx, struct object_ref ref, uint32_t schema,
               const struct role *owner)
{
    const struct object_ref place = {ACL_SCHEMA, schema, 0};
    uint32_t rights;
    TRY(access_require(cx, ref.kind, ref.id, RIGHT_OWNER));
    TRY(access_require_member(cx, owner));
    if (ref.kind == ACL_DATABASE) {
        return access_require_attribute(cx, ROLE_CREATEDB,
                                        "permission denied to change owner of database");
    }
    if (ref.kind == ACL_TABLESPACE || ref.kind == ACL_LARGE_OBJECT ||
        ref.kind == ACL_LANGUAGE || ref.kind == ACL_EXTENSION ||
        ref.kind == ACL_EVENT_TRIGGER) {
        return STATUS_OK;
    }
    if (ref.kind == ACL_SCHEMA) {
        return access_require(cx, ACL_DATABASE, cx->database_id, RIGHT_CREATE);
    }
    TRY(access_rights(cx, owner->id, place, &rights));
    return (rights & RIGHT_CREATE) != 0 ? STATUS_OK : access_refuse(cx, place, RIGHT_CREATE);
}

static enum status
refuse_trigger_owner(struct sql_context *cx, struct object_ref ref)
{
    const char *name;
    TRY(securable_name(cx, ref, &name));
    const enum status status =
        access_deny(cx, "permission denied to change owner of event trigger \"%s\"", name);
    diag_hint(cx->diag, "The owner of an event trigger must be a superuser.");
    return status;
}

enum status
ddl_change_owner(struct sql_context *cx, struct object_ref ref, uint32_t schema,
                 const char *role)
{
    struct role owner;
    struct securable object;
    bool is_superuser;
    ddl_log_target(cx, ref);
    TRY(catalog_named_role(cx, role, &owner));
    TRY(securable_load(cx, ref, &object));
    if (object.owner == owner.id) {
        return STATUS_OK;
    }
    if (ref.kind == ACL_EVENT_TRIGGER && !owner.flags[ROLE_SUPERUSER]) {
        return refuse_trigger_owner(cx, ref);
    }
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    TRY(is_superuser ? STATUS_OK : check_handover(cx, ref, schema, &owner));
    if (ref.kind == ACL_LANGUAGE) {
        TRY(catalog_require_databases(cx, "another owner for a language"));
    } else if (ref.id < CATALOG_OBJECT_ID_END && ref.kind != ACL_DATABASE &&
               ref.kind != ACL_LARGE_OBJECT && ref.id != SCHEMA_PUBLIC) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "another owner for a built-in object is not supported");
    }
    if (object.relation_kind != 0) { /* its lock does not keep GRANT away */
        TRY(securable_lock_acls(cx, (struct object_id){ref.id}));
        TRY(session_refresh_latest(cx->session, cx->diag));
    }
    return securable_set_owner(cx, ref, owner.id);
}

static enum status
change_type_owner(struct sql_session *session, const struct ast_set_owner *ast)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    struct securable object;
    uint32_t schema, id;
    TRY(ddl__lock_type(session, &ast->object.name, TABLE_LOCK_EXCLUSIVE, &type));
    TRY(ddl_find_type(cx, &ast->object.name, &type));
    TRY(ddl__check_no_array(cx, type));
    TRY(catalog_type_schema(cx, type, &schema));
    TRY(securable_separate_type(cx, type, &id));
    TRY(securable_load(cx, (struct object_ref){ACL_TYPE, id, 0}, &object));
    if (object.relation_kind != 0 && object.relation_kind != RELATION_COMPOSITE) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "%s is a table's row type", type->sql_name);
        diag_hint(cx->diag, "Use ALTER TABLE instead.");
        return STATUS_INVALID;
    }
    return ddl_change_owner(cx, object.ref, schema, ast->role);
}

enum status
statement_set_owner(struct sql_session *session, struct run *run, struct sql_sink *sink,
                    struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_set_owner *ast = &run->compiled->ast->set_owner;
    struct sql_context *cx = session_context(session);
    if (ast->kind == AST_OWNED_FUNCTION) {
        struct user_function *function;
        struct securable object;
        struct role owner;
        TRY(ddl__find_function(cx, &ast->object, false, &function));
        TRY(catalog_named_role(cx, ast->role, &owner));
        TRY(securable_load(cx, (struct object_ref){ACL_FUNCTION, function->func.oid, 0},
                           &object));
        if (object.owner == owner.id) { /* anybody may ask for that */
            ddl_log_target(cx, object.ref);
            return STATUS_OK;
        }
        TRY(ddl__lock_routine(session, &ast->object, ROUTINE_ALTER, &function));
        return ddl_change_owner(cx, (struct object_ref){ACL_FUNCTION, function->func.oid, 0},
                                function->schema, ast->role);
    }
    if (ast->kind == AST_OWNED_BUILTIN) {
        return ddl__change_builtin_owner(session, ast->builtin, ast->role);
    }
    if (ast->kind == AST_OWNED_TYPE) {
        return change_type_owner(session, ast);
    }
    struct object_ref ref = {.kind = ast->kind == AST_OWNED_SCHEMA     ? ACL_SCHEMA
                                     : ast->kind == AST_OWNED_DATABASE ? ACL_DATABASE
                                                                       : ACL_LARGE_OBJECT};
    TRY(securable_find(cx, ref.kind, ast->object.name.name, &ref.id));
    return ddl_change_owner(cx, ref, 0, ast->role);
}
