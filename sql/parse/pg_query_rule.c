/* pg_query_rule.c: reads CREATE, ALTER and DROP RULE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_create(struct reader *reader, const PgQuery__RuleStmt *node, struct ast_rule *rule)
{
    if (node->event == PG_QUERY__CMD_TYPE__CMD_SELECT) {
        return parse__unsupported(reader, "CREATE RULE .. ON SELECT", -1);
    }
    rule->name = parse__text(reader, node->rulename);
    rule->event = node->event == PG_QUERY__CMD_TYPE__CMD_UPDATE   ? '2'
                  : node->event == PG_QUERY__CMD_TYPE__CMD_INSERT ? '3'
                                                                  : '4';
    rule->is_instead = node->instead;
    rule->or_replace = node->replace;
    rule->action_count = (unsigned)node->n_actions;
    rule->actions = arena_array(reader->arena, struct ast_statement *, node->n_actions + 1);
    for (size_t i = 0; i < node->n_actions; i++) {
        rule->actions[i] = arena_new(reader->arena, struct ast_statement);
        TRY(parse__statement(reader, node->actions[i], rule->actions[i]));
    }
    TRY(parse__relation(reader, node->relation, &rule->table));
    return parse__expr(reader, node->where_clause, &rule->condition);
}

enum status
parse__rule_statement(struct reader *reader, const PgQuery__Node *node,
                      struct ast_statement *statement)
{
    struct ast_rule *rule = &statement->rule;
    if (node->node_case == PG_QUERY__NODE__NODE_RULE_STMT) {
        statement->kind = AST_CREATE_RULE;
        return read_create(reader, node->rule_stmt, rule);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
        node->rename_stmt->rename_type == PG_QUERY__OBJECT_TYPE__OBJECT_RULE) {
        statement->kind = AST_ALTER_RULE;
        rule->name = parse__text(reader, node->rename_stmt->subname);
        rule->new_name = parse__text(reader, node->rename_stmt->newname);
        return parse__relation(reader, node->rename_stmt->relation, &rule->table);
    }
    if (node->node_case != PG_QUERY__NODE__NODE_DROP_STMT ||
        node->drop_stmt->remove_type != PG_QUERY__OBJECT_TYPE__OBJECT_RULE) {
        return STATUS_NOT_FOUND;
    }
    const PgQuery__List *names = node->drop_stmt->objects[0]->list;
    statement->kind = AST_DROP_RULE;
    rule->if_exists = node->drop_stmt->missing_ok;
    rule->name = parse__string(reader, names->items[names->n_items - 1]);
    parse__last_names(reader, names->n_items - 1, names->items, &rule->table);
    return STATUS_OK;
}
