/* pg_query_role.c: reads CREATE, ALTER and DROP ROLE, and GRANT and REVOKE of roles.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

const char *
parse__role_name(struct reader *reader, const PgQuery__RoleSpec *node)
{
    return node->roletype == PG_QUERY__ROLE_SPEC_TYPE__ROLESPEC_PUBLIC ? "public"
           : node->roletype == PG_QUERY__ROLE_SPEC_TYPE__ROLESPEC_SESSION_USER
               ? ""
               : parse__text(reader, node->rolename);
}

struct ast_role_list
parse__roles(struct reader *reader, size_t count, PgQuery__Node **nodes)
{
    struct ast_role_list list = {(unsigned)count,
                                 arena_array(reader->arena, const char *, count)};
    for (size_t i = 0; i < count; i++) {
        list.names[i] = nodes[i]->node_case == PG_QUERY__NODE__NODE_ACCESS_PRIV
                            ? parse__text(reader, nodes[i]->access_priv->priv_name)
                            : parse__role_name(reader, nodes[i]->role_spec);
    }
    return list;
}

static void
read_options(struct reader *reader, size_t count, PgQuery__Node **nodes, struct ast_role *role)
{
    role->option_count = (unsigned)count;
    role->options = arena_array(reader->arena, struct ast_role_option, count + 1);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__DefElem *node = nodes[i]->def_elem;
        struct ast_role_option *option = &role->options[i];
        *option = (struct ast_role_option){.name = parse__text(reader, node->defname),
                                           .position = parse__position(reader, node->location)};
        switch (node->arg == NULL ? PG_QUERY__NODE__NODE__NOT_SET : node->arg->node_case) {
        case PG_QUERY__NODE__NODE_BOOLEAN:
            option->number = node->arg->boolean->boolval;
            break;
        case PG_QUERY__NODE__NODE_INTEGER:
            option->number = node->arg->integer->ival;
            break;
        case PG_QUERY__NODE__NODE_STRING:
            option->text = arena_strdup(reader->arena, node->arg->string->sval);
            break;
        case PG_QUERY__NODE__NODE_LIST:
            option->roles =
                parse__roles(reader, node->arg->list->n_items, node->arg->list->items);
            break;
        default: /* PASSWORD NULL */
            break;
        }
    }
}

static enum status
read_grant(struct reader *reader, const PgQuery__GrantRoleStmt *node,
           struct ast_statement *statement)
{
    for (size_t i = 0; i < node->n_granted_roles; i++) {
        if (node->granted_roles[i]->access_priv->n_cols > 0) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_GRANT_OPERATION,
                             "column names cannot be included in GRANT/REVOKE ROLE");
        }
    }
    statement->kind = AST_GRANT_ROLE;
    statement->tag = node->is_grant ? NULL : "REVOKE ROLE";
    statement->grant_role = (struct ast_grant_role){
        .roles = parse__roles(reader, node->n_granted_roles, node->granted_roles),
        .members = parse__roles(reader, node->n_grantee_roles, node->grantee_roles),
        .grantor = node->grantor == NULL ? NULL : parse__role_name(reader, node->grantor),
        .revokes = !node->is_grant,
        .admin_option = node->admin_opt,
    };
    return STATUS_OK;
}

static enum status
read_setting(struct reader *reader, const PgQuery__AlterRoleSetStmt *node,
             struct ast_statement *statement)
{
    statement->kind = AST_ROLE_SETTING;
    statement->role_setting = (struct ast_role_setting){
        .has_role = node->role != NULL,
        .role = node->role == NULL ? NULL : parse__role_name(reader, node->role),
        .database = parse__text(reader, node->database),
        .set = arena_new(reader->arena, struct ast_set),
    };
    return parse__set(reader, node->setstmt, statement->role_setting.set);
}

enum status
parse__role_statement(struct reader *reader, const PgQuery__Node *node,
                      struct ast_statement *statement)
{
    struct ast_role *role = &statement->role;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_CREATE_ROLE_STMT:
        statement->kind = AST_CREATE_ROLE;
        role->name = parse__text(reader, node->create_role_stmt->role);
        role->is_user =
            node->create_role_stmt->stmt_type == PG_QUERY__ROLE_STMT_TYPE__ROLESTMT_USER;
        read_options(reader, node->create_role_stmt->n_options, node->create_role_stmt->options,
                     role);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_ALTER_ROLE_STMT:
        statement->kind = AST_ALTER_ROLE;
        role->name = parse__role_name(reader, node->alter_role_stmt->role);
        role->drops_members = node->alter_role_stmt->action < 0;
        read_options(reader, node->alter_role_stmt->n_options, node->alter_role_stmt->options,
                     role);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_ALTER_ROLE_SET_STMT:
        return read_setting(reader, node->alter_role_set_stmt, statement);
    case PG_QUERY__NODE__NODE_ALTER_DATABASE_SET_STMT:
        statement->tag = "ALTER DATABASE";
        return read_setting(
            reader,
            &(PgQuery__AlterRoleSetStmt){.database = node->alter_database_set_stmt->dbname,
                                         .setstmt = node->alter_database_set_stmt->setstmt},
            statement);
    case PG_QUERY__NODE__NODE_RENAME_STMT:
        if (node->rename_stmt->rename_type != PG_QUERY__OBJECT_TYPE__OBJECT_ROLE) {
            return STATUS_NOT_FOUND;
        }
        statement->kind = AST_RENAME_ROLE;
        role->name = parse__text(reader, node->rename_stmt->subname);
        role->new_name = parse__text(reader, node->rename_stmt->newname);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_DROP_ROLE_STMT:
        statement->kind = AST_DROP_ROLE;
        statement->drop_role.if_exists = node->drop_role_stmt->missing_ok;
        statement->drop_role.roles =
            parse__roles(reader, node->drop_role_stmt->n_roles, node->drop_role_stmt->roles);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_GRANT_ROLE_STMT:
        return read_grant(reader, node->grant_role_stmt, statement);
    default:
        return parse__privilege_statement(reader, node, statement);
    }
}
