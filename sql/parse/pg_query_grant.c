/* pg_query_grant.c: reads GRANT, REVOKE, ALTER DEFAULT PRIVILEGES, REASSIGN and DROP OWNED.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static char
kind_letter(PgQuery__ObjectType type)
{
    switch (type) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_TABLE:
        return 'r';
    case PG_QUERY__OBJECT_TYPE__OBJECT_SEQUENCE:
        return 's';
    case PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA:
        return 'n';
    case PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE:
        return 'd';
    case PG_QUERY__OBJECT_TYPE__OBJECT_FUNCTION:
    case PG_QUERY__OBJECT_TYPE__OBJECT_PROCEDURE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_ROUTINE:
        return 'f';
    case PG_QUERY__OBJECT_TYPE__OBJECT_TYPE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN:
        return 'T';
    case PG_QUERY__OBJECT_TYPE__OBJECT_LANGUAGE:
        return 'l';
    case PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE:
        return 't';
    case PG_QUERY__OBJECT_TYPE__OBJECT_FDW:
        return 'F';
    case PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_SERVER:
        return 'S';
    case PG_QUERY__OBJECT_TYPE__OBJECT_LARGEOBJECT:
        return 'L';
    default:
        return 0;
    }
}

static struct ast_name_list *
read_names(struct reader *reader, size_t count, PgQuery__Node **nodes)
{
    struct ast_name_list *list = arena_new(reader->arena, struct ast_name_list);
    *list = parse__names(reader, count, nodes);
    return list;
}

static enum status
read_object(struct reader *reader, PgQuery__ObjectType type, const PgQuery__Node *node,
            struct ast_signature *object)
{
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_RANGE_VAR:
        return parse__relation(reader, node->range_var, &object->name);
    case PG_QUERY__NODE__NODE_OBJECT_WITH_ARGS:
        return parse__signature(reader, type, node->object_with_args, object);
    case PG_QUERY__NODE__NODE_LIST:
        parse__last_names(reader, node->list->n_items, node->list->items, &object->name);
        return STATUS_OK;
    default:
        object->name.name = parse__name_or_number(reader, node);
        return STATUS_OK;
    }
}

static enum status
read_grant(struct reader *reader, const PgQuery__GrantStmt *node, struct ast_grant *grant)
{
    *grant = (struct ast_grant){
        .kind = kind_letter(node->objtype),
        .of_domains = node->objtype == PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN,
        .routine_kind = parse__routine_kind(node->objtype),
        .objects = arena_array(reader->arena, struct ast_signature, node->n_objects + 1),
        .privilege_count = (unsigned)node->n_privileges,
        .privileges = arena_array(reader->arena, struct ast_privilege, node->n_privileges + 1),
        .grantees = parse__roles(reader, node->n_grantees, node->grantees),
        .grantor = node->grantor == NULL ? NULL : parse__role_name(reader, node->grantor),
        .revokes = !node->is_grant,
        .grant_option = node->grant_option,
        .cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE,
    };
    if (grant->kind == 0) {
        return parse__refuse_object(reader, node->is_grant ? "GRANT ON" : "REVOKE ON",
                                    node->objtype, "");
    }
    for (size_t i = 0; i < node->n_privileges; i++) {
        const PgQuery__AccessPriv *one = node->privileges[i]->access_priv;
        grant->privileges[i] = (struct ast_privilege){
            parse__text(reader, one->priv_name), read_names(reader, one->n_cols, one->cols)};
    }
    if (node->targtype == PG_QUERY__GRANT_TARGET_TYPE__ACL_TARGET_ALL_IN_SCHEMA) {
        grant->schemas = read_names(reader, node->n_objects, node->objects);
        return STATUS_OK;
    }
    grant->object_count = (unsigned)node->n_objects;
    for (size_t i = 0; i < node->n_objects; i++) {
        TRY(read_object(reader, node->objtype, node->objects[i], &grant->objects[i]));
    }
    return STATUS_OK;
}

static enum status
read_defaults(struct reader *reader, const PgQuery__AlterDefaultPrivilegesStmt *node,
              struct ast_grant *grant)
{
    TRY(read_grant(reader, node->action, grant));
    for (size_t i = 0; i < node->n_options; i++) {
        const PgQuery__DefElem *option = node->options[i]->def_elem;
        const PgQuery__List *list = option->arg->list;
        bool of_schemas = strcmp(option->defname, "schemas") == 0;
        if (of_schemas ? grant->schemas != NULL : grant->creators.count > 0) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "conflicting or redundant options");
        }
        if (of_schemas) {
            grant->schemas = read_names(reader, list->n_items, list->items);
        } else {
            grant->creators = parse__roles(reader, list->n_items, list->items);
        }
    }
    return STATUS_OK;
}

enum status
parse__privilege_statement(struct reader *reader, const PgQuery__Node *node,
                           struct ast_statement *statement)
{
    struct ast_owned_by *owned = &statement->owned_by;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_GRANT_STMT:
        statement->kind = AST_GRANT;
        statement->tag = node->grant_stmt->is_grant ? NULL : "REVOKE";
        return read_grant(reader, node->grant_stmt, &statement->grant);
    case PG_QUERY__NODE__NODE_ALTER_DEFAULT_PRIVILEGES_STMT:
        statement->kind = AST_DEFAULT_PRIVILEGES;
        return read_defaults(reader, node->alter_default_privileges_stmt, &statement->grant);
    case PG_QUERY__NODE__NODE_REASSIGN_OWNED_STMT:
        statement->kind = AST_REASSIGN_OWNED;
        owned->roles = parse__roles(reader, node->reassign_owned_stmt->n_roles,
                                    node->reassign_owned_stmt->roles);
        owned->new_owner = parse__role_name(reader, node->reassign_owned_stmt->newrole);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_DROP_OWNED_STMT:
        statement->kind = AST_DROP_OWNED;
        owned->roles =
            parse__roles(reader, node->drop_owned_stmt->n_roles, node->drop_owned_stmt->roles);
        owned->cascade =
            node->drop_owned_stmt->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
        return STATUS_OK;
    default:
        return STATUS_NOT_FOUND;
    }
}
