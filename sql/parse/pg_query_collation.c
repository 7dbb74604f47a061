/* pg_query_collation.c: reads CREATE and ALTER COLLATION.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

#define COLLATION PG_QUERY__OBJECT_TYPE__OBJECT_COLLATION

/* `FROM c` gives a list of names, and `(from = c)` gives a type name or a string. */
static enum status
read_source(struct reader *reader, const PgQuery__Node *value, struct ast_relation *from)
{
    switch (value != NULL ? value->node_case : PG_QUERY__NODE__NODE__NOT_SET) {
    case PG_QUERY__NODE__NODE_LIST:
        parse__last_names(reader, value->list->n_items, value->list->items, from);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_TYPE_NAME:
        parse__last_names(reader, value->type_name->n_names, value->type_name->names, from);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_STRING:
        from->name = parse__string(reader, value);
        return STATUS_OK;
    default:
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         value == NULL ? "from requires a parameter"
                                       : "argument of from must be a name");
    }
}

static enum status
read_create(struct reader *reader, const PgQuery__DefineStmt *node, struct ast_collation *out)
{
    parse__last_names(reader, node->n_defnames, node->defnames, &out->name);
    out->if_not_exists = node->if_not_exists;
    for (size_t i = 0; i < node->n_definition; i++) {
        const PgQuery__DefElem *option = node->definition[i]->def_elem;
        TRY(strcmp(option->defname, "from") == 0 ? read_source(reader, option->arg, &out->from)
                                                 : STATUS_OK);
    }
    return parse__options(reader, node->n_definition, node->definition, &out->options);
}

static struct ast_collation
read_move(struct reader *reader, enum ast_collation_action action, const PgQuery__Node *object,
          const char *target)
{
    struct ast_collation move = {.action = action, .target = parse__text(reader, target)};
    parse__last_names(reader, object->list->n_items, object->list->items, &move.name);
    return move;
}

enum status
parse__collation_statement(struct reader *reader, const PgQuery__Node *node,
                           struct ast_statement *statement)
{
    struct ast_collation ast = {.action = AST_COLLATION_CREATE};
    if (node->node_case == PG_QUERY__NODE__NODE_DEFINE_STMT &&
        node->define_stmt->kind == COLLATION) {
        TRY(read_create(reader, node->define_stmt, &ast));
    } else if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
               node->rename_stmt->rename_type == COLLATION) {
        ast = read_move(reader, AST_COLLATION_RENAME, node->rename_stmt->object,
                        node->rename_stmt->newname);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_OBJECT_SCHEMA_STMT &&
               node->alter_object_schema_stmt->object_type == COLLATION) {
        ast =
            read_move(reader, AST_COLLATION_SET_SCHEMA, node->alter_object_schema_stmt->object,
                      node->alter_object_schema_stmt->newschema);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_COLLATION_STMT) {
        const PgQuery__AlterCollationStmt *refresh = node->alter_collation_stmt;
        ast.action = AST_COLLATION_REFRESH;
        parse__last_names(reader, refresh->n_collname, refresh->collname, &ast.name);
    } else {
        return STATUS_NOT_FOUND;
    }
    statement->kind = AST_COLLATION;
    statement->collation = ast;
    statement->tag = ast.action == AST_COLLATION_CREATE ? "CREATE COLLATION" : NULL;
    return STATUS_OK;
}
