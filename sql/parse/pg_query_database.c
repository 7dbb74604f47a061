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

/* ---- UPDATE pg_database SET datistemplate = false WHERE datname = '..' ---- */

static bool
is_datname(const PgQuery__Node *node)
{
    const PgQuery__ColumnRef *column =
        node != NULL && node->node_case == PG_QUERY__NODE__NODE_COLUMN_REF ? node->column_ref
                                                                           : NULL;
    return column != NULL && column->n_fields == 1 &&
           column->fields[0]->node_case == PG_QUERY__NODE__NODE_STRING &&
           strcmp(column->fields[0]->string->sval, "datname") == 0;
}

static bool
is_constant(const PgQuery__Node *node, PgQuery__AConst__ValCase kind)
{
    return node != NULL && node->node_case == PG_QUERY__NODE__NODE_A_CONST &&
           node->a_const->val_case == kind;
}

/* NULL: the condition is not `datname = 'name'`. */
static const char *
named_database(const PgQuery__Node *where)
{
    const PgQuery__AExpr *test =
        where != NULL && where->node_case == PG_QUERY__NODE__NODE_A_EXPR ? where->a_expr : NULL;
    bool names = test != NULL && test->kind == PG_QUERY__A__EXPR__KIND__AEXPR_OP &&
                 test->n_name == 1 && strcmp(test->name[0]->string->sval, "=") == 0 &&
                 is_datname(test->lexpr) &&
                 is_constant(test->rexpr, PG_QUERY__A__CONST__VAL_SVAL);
    return names ? test->rexpr->a_const->sval->sval : NULL;
}

static bool
only_sets_template_flag(const PgQuery__UpdateStmt *update)
{
    const PgQuery__RangeVar *table = update->relation;
    const PgQuery__ResTarget *target = update->target_list[0]->res_target;
    return strcmp(table->relname, "pg_database") == 0 && table->catalogname[0] == '\0' &&
           strcmp(table->schemaname, "pg_catalog") == 0 && update->with_clause == NULL &&
           update->n_from_clause == 0 && update->n_returning_list == 0 &&
           update->n_target_list == 1 && strcmp(target->name, "datistemplate") == 0 &&
           target->n_indirection == 0 &&
           is_constant(target->val, PG_QUERY__A__CONST__VAL_BOOLVAL);
}

bool
parse__template_update(struct reader *reader, const PgQuery__Node *node,
                       struct ast_statement *statement)
{
    const PgQuery__UpdateStmt *update =
        node->node_case == PG_QUERY__NODE__NODE_UPDATE_STMT ? node->update_stmt : NULL;
    const char *name = update != NULL && only_sets_template_flag(update)
                           ? named_database(update->where_clause)
                           : NULL;
    if (name == NULL) {
        return false;
    }
    const bool is_template = update->target_list[0]->res_target->val->a_const->boolval->boolval;
    struct ast_database_option *option = arena_new(reader->arena, struct ast_database_option);
    *option = (struct ast_database_option){.name = "is_template",
                                           .text = is_template ? "true" : "false"};
    statement->kind = AST_ALTER_DATABASE;
    statement->tag = "UPDATE 1";
    statement->database = (struct ast_database){.name = arena_strdup(reader->arena, name),
                                                .if_exists = true,
                                                .option_count = 1,
                                                .options = option};
    return true;
}
