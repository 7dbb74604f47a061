/* pg_query_database.c: reads CREATE, ALTER and DROP DATABASE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static struct ast_database_option
read_option(struct reader *reader, const PgQuery__DefElem *node)
{
    struct ast_database_option option = {.name = parse__text(reader, node->defname),
                                         .position = parse__position(reader, node->location)};
    switch (node->arg == NULL ? PG_QUERY__NODE__NODE__NOT_SET : node->arg->node_case) {
    case PG_QUERY__NODE__NODE_INTEGER:
        option.is_integer = true;
        option.number = node->arg->integer->ival;
        option.text = arena_printf(reader->arena, "%d", option.number);
        break;
    case PG_QUERY__NODE__NODE_FLOAT:
        option.text = parse__text(reader, node->arg->float_->fval);
        break;
    case PG_QUERY__NODE__NODE_STRING:
        option.text = arena_strdup(reader->arena, node->arg->string->sval);
        break;
    default:
        break;
    }
    return option;
}

static struct ast_database
read_database(struct reader *reader, const char *name, size_t count, PgQuery__Node **options)
{
    struct ast_database database = {
        .name = parse__text(reader, name),
        .option_count = (unsigned)count,
        .options = arena_array(reader->arena, struct ast_database_option, count + 1)};
    for (size_t i = 0; i < count; i++) {
        database.options[i] = read_option(reader, options[i]->def_elem);
    }
    return database;
}

enum status
parse__database_statement(struct reader *reader, const PgQuery__Node *node,
                          struct ast_statement *statement)
{
    struct ast_database *database = &statement->database;
    if (node->node_case == PG_QUERY__NODE__NODE_CREATEDB_STMT) {
        const PgQuery__CreatedbStmt *create = node->createdb_stmt;
        statement->kind = AST_CREATE_DATABASE;
        *database = read_database(reader, create->dbname, create->n_options, create->options);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_DATABASE_STMT) {
        const PgQuery__AlterDatabaseStmt *alter = node->alter_database_stmt;
        statement->kind = AST_ALTER_DATABASE;
        *database = read_database(reader, alter->dbname, alter->n_options, alter->options);
    } else if (node->node_case == PG_QUERY__NODE__NODE_DROPDB_STMT) {
        const PgQuery__DropdbStmt *drop = node->dropdb_stmt;
        statement->kind = AST_DROP_DATABASE;
        *database = read_database(reader, drop->dbname, drop->n_options, drop->options);
        database->if_exists = drop->missing_ok;
    } else if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
               node->rename_stmt->rename_type == PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE) {
        statement->kind = AST_ALTER_DATABASE;
        *database = read_database(reader, node->rename_stmt->subname, 0, NULL);
        database->new_name = parse__text(reader, node->rename_stmt->newname);
    } else {
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}
