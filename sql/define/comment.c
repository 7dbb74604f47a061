/* comment.c: COMMENT ON. The object is locked, so that DROP finds the comment.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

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
    TRY(catalog_table_by_id(cx, table->id, &table));
    if (ast->kind == AST_COMMENT_CONSTRAINT) {
        return find_constraint(cx, ast, table, place);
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
        TRY(ddl_find_column(session, table->id, ast->name, &table, &no));
        place->attribute_no = no + 1;
    }
    return STATUS_OK;
}

static enum status
find_place(struct sql_session *session, const struct ast_comment *ast,
           struct comment_place *place)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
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
        TRY(securable_find(cx, ACL_SCHEMA, ast->name, &place->object));
        return access_require(cx, ACL_SCHEMA, place->object, RIGHT_OWNER);
    case AST_COMMENT_TYPE:
        place->class_id = COMMENT_ON_TYPE;
        TRY(catalog_find_type(cx, ast->relation.schema, ast->relation.name, &type));
        if (type == NULL && postgres_has_type(ast->relation.schema, ast->relation.name)) {
            return postgres_refuse("type", ast->relation.name, cx->diag);
        }
        if (type == NULL) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                             "type \"%s\" does not exist", ast->relation.name);
        }
        place->object = type->oid;
        return access_require_type(cx, type, RIGHT_OWNER);
    default:
        return find_in_relation(session, ast, place);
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
    TRY(find_place(session, ast, &place));
    return catalog_set_comment(session_context(session), &place, ast->text);
}
