/* comment.c: COMMENT ON. The object is locked, so that DROP finds the comment.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/large_object.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/foreign.h"
#include "sql/define/locked_names.h"
#include "sql/define/named_object.h"
#include "sql/define/routine/function.h"
#include "sql/define/type/user_type.h"
#include "sql/func/system/object_address.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

#define FURTHER_KINDS_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 would not drop their comments */

static enum status
find_constraint(struct sql_context *cx, const struct ast_comment *ast,
                const struct table_def *table, struct comment_place *place)
{
    TRY(catalog_constraint_id(cx, table->id, ast->name, &place->object));
    place->class_id = COMMENT_ON_CONSTRAINT;
    return place->object != 0 ? STATUS_OK
                              : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                          "constraint \"%s\" for table \"%s\" does not exist",
                                          ast->name, table->name);
}

static enum status
find_rule(struct sql_context *cx, const char *name, const struct table_def *view,
          struct comment_place *place)
{
    const struct rule_def *rule = rule_by_name(view, name);
    place->object = rule != NULL ? rule->id.v : 0;
    TRY(rule != NULL ? STATUS_OK : catalog_rule_id(cx, view->id, name, &place->object));
    place->class_id = CLASS_RULE;
    return place->object != 0 ? STATUS_OK : rule_refuse_name(cx, name, view);
}

static enum status
find_role(struct sql_context *cx, const char *name, struct comment_place *place)
{
    struct role role;
    TRY(catalog_require_role(cx, name, &role));
    TRY(role.flags[ROLE_SUPERUSER]
            ? access_require_attribute(cx, ROLE_SUPERUSER, "must be superuser")
            : access_require_attribute(cx, ROLE_CREATEROLE, "must have CREATEROLE privilege"));
    *place = (struct comment_place){role.id, COMMENT_ON_ROLE, 0};
    return catalog_hold_role(cx, role.id);
}

static enum status
find_in_relation(struct sql_session *session, const struct ast_comment *ast,
                 struct comment_place *place)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index = NULL;
    place->class_id = COMMENT_ON_RELATION;
    if (ast->kind == AST_COMMENT_RELATION && ast->object == AST_OBJECT_INDEX) {
        TRY(catalog_find_index(cx, ast->relation.schema, ast->relation.name, &table, &index));
    }
    if (index != NULL) {
        TRY(access_require(cx, ACL_RELATION, index->id.v, RIGHT_OWNER));
        place->object = index->id.v;
        TRY(ddl_lock(session, table->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
        TRY(catalog_find_index(cx, ast->relation.schema, ast->relation.name, &table, &index));
        return index != NULL && index->id.v == place->object
                   ? access_require(cx, ACL_RELATION, place->object, RIGHT_OWNER)
                   : find_in_relation(session, ast, place);
    }
    TRY(ddl__get_owned(cx, &ast->relation, &table));
    if (ast->kind == AST_COMMENT_RELATION) {
        TRY(relation_check_kind(cx, table->name, table->kind, ast->object));
    }
    TRY(ddl_lock(session, table->id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, &ast->relation, table->id, &moved));
    if (moved) {
        return find_in_relation(session, ast, place);
    }
    TRY(ddl__get_owned(cx, &ast->relation, &table));
    if (ast->kind == AST_COMMENT_CONSTRAINT) {
        return find_constraint(cx, ast, table, place);
    }
    if (ast->kind == AST_COMMENT_RULE) {
        return find_rule(cx, ast->name, table, place);
    }
    if (ast->kind == AST_COMMENT_POLICY) {
        const struct policy_def *policy = policy_by_name(table, ast->name);
        if (policy == NULL) {
            return policy_refuse_name(cx, ast->name, table);
        }
        *place = (struct comment_place){policy->id.v, COMMENT_ON_POLICY, 0};
        return STATUS_OK;
    }
    if (ast->kind == AST_COMMENT_TRIGGER) {
        const struct trigger_def *trigger = trigger_by_name(table, ast->name);
        if (trigger == NULL) {
            return trigger_refuse_name(cx, ast->name, table);
        }
        *place = (struct comment_place){trigger->id.v, COMMENT_ON_TRIGGER, 0};
        return STATUS_OK;
    }
    place->object = table->id.v;
    if (ast->kind == AST_COMMENT_COLUMN) {
        unsigned no;
        TRY(system_attribute_refuse(table, ast->name, "comment on", cx->diag));
        TRY(ddl_find_column(session, table->id, ast->name, &table, &no));
        place->attribute_no = no + 1;
    }
    return STATUS_OK;
}

static enum status
find_domain_constraint(struct sql_session *session, const struct ast_comment *ast,
                       struct comment_place *place)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    const struct table_def *domain = NULL;
    TRY(ddl__lock_type(session, &ast->relation, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE, &type));
    TRY(ddl_find_type(cx, &ast->relation, &type));
    TRY(type->base != NULL ? catalog_domain(cx, type, &domain) : STATUS_OK);
    for (unsigned i = 0; domain != NULL && i < domain->constraint_count; i++) {
        if (strcmp(domain->constraints[i].name, ast->name) == 0) {
            *place =
                (struct comment_place){domain->constraints[i].id.v, COMMENT_ON_CONSTRAINT, 0};
            return STATUS_OK;
        }
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "constraint \"%s\" for domain %s does not exist", ast->name,
                     type->sql_name);
}

static enum status
find_type(struct sql_context *cx, const struct ast_comment *ast, uint32_t *id_out)
{
    const struct type *type;
    const bool is_array = ast->types->is_array;
    TRY(catalog_find_defining_type(cx, ast->relation.schema, ast->relation.name, &type));
    if (type == NULL && postgres_has_type(ast->relation.schema, ast->relation.name)) {
        return postgres_refuse("type", ast->relation.name, cx->diag);
    }
    type = is_array && type != NULL ? type->array_type : type;
    if (type == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "type \"%s%s\" does not exist", ast->relation.name,
                         is_array ? "[]" : "");
    }
    if (oid_is_temporary(type->oid) && !object_is_temporary((struct object_id){type->oid})) {
        /* It would outlive the session. */
        return diag_fail(
            cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "a comment on the array type of a temporary relation is not supported");
    }
    *id_out = type->oid;
    return access_require_type(cx, type, RIGHT_OWNER);
}

static enum status
find_owned(struct sql_context *cx, enum acl_kind kind, const char *name, uint32_t *id_out)
{
    TRY(securable_find(cx, kind, name, id_out));
    return access_require(cx, kind, *id_out, RIGHT_OWNER);
}

static enum status
find_tablespace(struct sql_session *session, const char *name, uint32_t *id_out)
{
    for (uint32_t locked = 0;; locked = *id_out) { /* the name may move during the wait */
        TRY(find_owned(session_context(session), ACL_TABLESPACE, name, id_out));
        if (*id_out == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock_object(session, *id_out, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
    }
}

/* The object's row is written, so that whoever unlinks it sees the comment or gets 40001. */
static enum status
find_large_object(struct sql_context *cx, const char *name, uint32_t *id_out)
{
    struct large_object object;
    TRY(find_owned(cx, ACL_LARGE_OBJECT, name, id_out));
    TRY(large_object_lock(cx, *id_out, &object));
    return large_object_resize(cx, &object, object.size);
}

/* The kinds of objects that release 0.6.0 cannot comment. */
static enum status
find_further(struct sql_session *session, const struct ast_comment *ast,
             struct comment_place *place)
{
    struct sql_context *cx = session_context(session);
    const bool is_server = ast->kind == AST_COMMENT_SERVER;
    TRY(catalog_require_release(cx, FURTHER_KINDS_SINCE, "COMMENT on such an object"));
    switch (ast->kind) {
    case AST_COMMENT_DOMAIN_CONSTRAINT:
        return find_domain_constraint(session, ast, place);
    case AST_COMMENT_CAST:
        place->class_id = COMMENT_ON_CAST;
        return ddl__lock_commented_cast(session, ast->types, &place->object);
    case AST_COMMENT_TABLESPACE:
        place->class_id = COMMENT_ON_TABLESPACE;
        return find_tablespace(session, ast->name, &place->object);
    case AST_COMMENT_LARGE_OBJECT:
        place->class_id = COMMENT_ON_LARGE_OBJECT;
        return find_large_object(cx, ast->name, &place->object);
    case AST_COMMENT_RULE:
        return find_in_relation(session, ast, place);
    case AST_COMMENT_WRAPPER:
    case AST_COMMENT_SERVER:
        place->class_id = is_server ? COMMENT_ON_SERVER : COMMENT_ON_WRAPPER;
        TRY(foreign__lock(session));
        return find_owned(cx, is_server ? ACL_SERVER : ACL_WRAPPER, ast->name, &place->object);
    default:
        TRY(ddl__find_builtin_object(session, ast, place));
        return ddl__require_builtin_owner(
            cx, place,
            ast->name != NULL && ast->relation.name != NULL
                ? arena_printf(cx->arena, "%s.%s", ast->name, ast->relation.name)
                : ast->relation.name);
    }
}

enum status
ddl__lock_named_object(struct sql_session *session, const struct ast_comment *ast,
                       struct comment_place *place)
{
    struct sql_context *cx = session_context(session);
    struct database database;
    switch (ast->kind) {
    case AST_COMMENT_ROLE:
        return find_role(cx, ast->name, place);
    case AST_COMMENT_DATABASE:
        TRY(ddl_lock_own_database(session, ast->name, TABLE_LOCK_ACCESS_SHARE, &database));
        *place = (struct comment_place){database.id, COMMENT_ON_DATABASE, 0};
        return catalog_require_databases(cx, "COMMENT ON DATABASE");
    case AST_COMMENT_SCHEMA:
        place->class_id = COMMENT_ON_SCHEMA;
        return find_owned(cx, ACL_SCHEMA, ast->name, &place->object);
    case AST_COMMENT_TYPE:
        place->class_id = COMMENT_ON_TYPE;
        return find_type(cx, ast, &place->object);
    case AST_COMMENT_RELATION:
    case AST_COMMENT_COLUMN:
    case AST_COMMENT_CONSTRAINT:
    case AST_COMMENT_POLICY:
    case AST_COMMENT_TRIGGER:
        return find_in_relation(session, ast, place);
    default:
        return find_further(session, ast, place);
    }
}

enum status
statement_comment(struct sql_session *session, struct run *run, struct sql_sink *sink,
                  struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    const struct ast_comment *ast = &run->compiled->ast->comment;
    struct comment_place place = {0};
    TRY(ddl__lock_named_object(session, ast, &place));
    return catalog_set_comment(session_context(session), &place, ast->text);
}
