/* pg_query_policy.c: reads CREATE, ALTER and DROP POLICY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

/* Reads what CREATE and ALTER have in common. */
static enum status
read_policy(struct reader *reader, const PgQuery__AlterPolicyStmt *node,
            struct ast_policy *policy)
{
    policy->name = parse__text(reader, node->policy_name);
    policy->roles = parse__roles(reader, node->n_roles, node->roles);
    policy->table = arena_new(reader->arena, struct ast_relation);
    TRY(parse__relation(reader, node->table, policy->table));
    TRY(parse__expr(reader, node->qual, &policy->conditions[0]));
    return parse__expr(reader, node->with_check, &policy->conditions[1]);
}

static enum status
read_create(struct reader *reader, const PgQuery__CreatePolicyStmt *node,
            struct ast_policy *policy)
{
    const PgQuery__AlterPolicyStmt common = {.policy_name = node->policy_name,
                                             .table = node->table,
                                             .n_roles = node->n_roles,
                                             .roles = node->roles,
                                             .qual = node->qual,
                                             .with_check = node->with_check};
    char verb = node->cmd_name[0];
    policy->command = verb == 's'   ? 'r'
                      : verb == 'i' ? 'a'
                      : verb == 'u' ? 'w'
                      : verb == 'd' ? 'd'
                                    : '*';
    policy->is_permissive = node->permissive;
    return read_policy(reader, &common, policy);
}

enum status
parse__policy_statement(struct reader *reader, const PgQuery__Node *node,
                        struct ast_statement *statement)
{
    struct ast_policy *policy = &statement->policy;
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_POLICY_STMT) {
        statement->kind = AST_CREATE_POLICY;
        return read_create(reader, node->create_policy_stmt, policy);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_ALTER_POLICY_STMT) {
        statement->kind = AST_ALTER_POLICY;
        return read_policy(reader, node->alter_policy_stmt, policy);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
        node->rename_stmt->rename_type == PG_QUERY__OBJECT_TYPE__OBJECT_POLICY) {
        const PgQuery__AlterPolicyStmt common = {.policy_name = node->rename_stmt->subname,
                                                 .table = node->rename_stmt->relation};
        statement->kind = AST_ALTER_POLICY;
        policy->new_name = parse__text(reader, node->rename_stmt->newname);
        return read_policy(reader, &common, policy);
    }
    if (node->node_case != PG_QUERY__NODE__NODE_DROP_STMT ||
        node->drop_stmt->remove_type != PG_QUERY__OBJECT_TYPE__OBJECT_POLICY) {
        return STATUS_NOT_FOUND;
    }
    const PgQuery__List *names = node->drop_stmt->objects[0]->list;
    statement->kind = AST_DROP_POLICY;
    policy->if_exists = node->drop_stmt->missing_ok;
    policy->name = parse__string(reader, names->items[names->n_items - 1]);
    policy->table = arena_new(reader->arena, struct ast_relation);
    parse__last_names(reader, names->n_items - 1, names->items, policy->table);
    return STATUS_OK;
}
