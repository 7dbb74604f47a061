/* pg_query_foreign.c: reads CREATE, ALTER and DROP of foreign-data wrappers, servers and user
 * mappings, and the options of foreign tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

/* Fills what all these statements have. `kind` is a letter of enum acl_kind. */
static struct ast_foreign *
begin(struct reader *reader, struct ast_statement *statement, enum ast_statement_kind verb,
      char kind, const char *name)
{
    static const char *const tags[][3] = {
        {"CREATE FOREIGN DATA WRAPPER", "CREATE SERVER", "CREATE USER MAPPING"},
        {"ALTER FOREIGN DATA WRAPPER", "ALTER SERVER", "ALTER USER MAPPING"},
        {"DROP FOREIGN DATA WRAPPER", "DROP SERVER", "DROP USER MAPPING"}};
    struct ast_foreign *ast = &statement->foreign;
    unsigned verb_no = verb == AST_CREATE_FOREIGN ? 0 : verb == AST_ALTER_FOREIGN ? 1 : 2;
    statement->kind = verb;
    statement->tag = tags[verb_no][kind == 'F' ? 0 : kind == 'S' ? 1 : 2];
    *ast = (struct ast_foreign){
        .kind = kind, .name_count = 1, .names = arena_new(reader->arena, const char *)};
    ast->names[0] = parse__text(reader, name);
    return ast;
}

enum status
parse__foreign_options(struct reader *reader, size_t count, PgQuery__Node **nodes,
                       struct ast_foreign_options *options_out)
{
    options_out->count = (unsigned)count;
    options_out->items =
        count == 0 ? NULL : arena_array(reader->arena, struct ast_foreign_option, count);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__DefElem *one = nodes[i]->def_elem;
        options_out->items[i] = (struct ast_foreign_option){
            .action = one->defaction == PG_QUERY__DEF_ELEM_ACTION__DEFELEM_SET ? AST_OPTION_SET
                      : one->defaction == PG_QUERY__DEF_ELEM_ACTION__DEFELEM_DROP
                          ? AST_OPTION_DROP
                          : AST_OPTION_ADD,
            .name = parse__text(reader, one->defname),
            .value = one->arg == NULL ? NULL : parse__string(reader, one->arg)};
    }
    return parse__check_key_count(reader, count);
}

/* NO HANDLER and NO VALIDATOR have no argument. */
static enum status
refuse_functions(struct reader *reader, size_t count, PgQuery__Node **nodes)
{
    for (size_t i = 0; i < count; i++) {
        const PgQuery__DefElem *one = nodes[i]->def_elem;
        if (one->arg != NULL) {
            return parse__unsupported(
                reader,
                arena_printf(reader->arena, "a foreign-data wrapper with a %s", one->defname),
                one->location);
        }
    }
    return STATUS_OK;
}

static enum status
read_create(struct reader *reader, const PgQuery__Node *node, struct ast_statement *statement)
{
    struct ast_foreign *ast;
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_FDW_STMT) {
        const PgQuery__CreateFdwStmt *wrapper = node->create_fdw_stmt;
        TRY(refuse_functions(reader, wrapper->n_func_options, wrapper->func_options));
        ast = begin(reader, statement, AST_CREATE_FOREIGN, 'F', wrapper->fdwname);
        return parse__foreign_options(reader, wrapper->n_options, wrapper->options,
                                      &ast->options);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_FOREIGN_SERVER_STMT) {
        const PgQuery__CreateForeignServerStmt *server = node->create_foreign_server_stmt;
        ast = begin(reader, statement, AST_CREATE_FOREIGN, 'S', server->servername);
        ast->wrapper = parse__text(reader, server->fdwname);
        ast->type = parse__text(reader, server->servertype);
        ast->version = parse__text(reader, server->version);
        ast->may_skip = server->if_not_exists;
        return parse__foreign_options(reader, server->n_options, server->options,
                                      &ast->options);
    }
    const PgQuery__CreateUserMappingStmt *mapping = node->create_user_mapping_stmt;
    ast = begin(reader, statement, AST_CREATE_FOREIGN, 'U', mapping->servername);
    ast->role = parse__role_name(reader, mapping->user);
    ast->may_skip = mapping->if_not_exists;
    return parse__foreign_options(reader, mapping->n_options, mapping->options, &ast->options);
}

static enum status
read_alter(struct reader *reader, const PgQuery__Node *node, struct ast_statement *statement)
{
    struct ast_foreign *ast;
    if (node->node_case == PG_QUERY__NODE__NODE_ALTER_FDW_STMT) {
        const PgQuery__AlterFdwStmt *wrapper = node->alter_fdw_stmt;
        TRY(refuse_functions(reader, wrapper->n_func_options, wrapper->func_options));
        ast = begin(reader, statement, AST_ALTER_FOREIGN, 'F', wrapper->fdwname);
        ast->clears_functions = wrapper->n_func_options > 0;
        return parse__foreign_options(reader, wrapper->n_options, wrapper->options,
                                      &ast->options);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_ALTER_FOREIGN_SERVER_STMT) {
        const PgQuery__AlterForeignServerStmt *server = node->alter_foreign_server_stmt;
        ast = begin(reader, statement, AST_ALTER_FOREIGN, 'S', server->servername);
        ast->version = parse__text(reader, server->version);
        ast->sets_version = server->has_version;
        return parse__foreign_options(reader, server->n_options, server->options,
                                      &ast->options);
    }
    const PgQuery__AlterUserMappingStmt *mapping = node->alter_user_mapping_stmt;
    ast = begin(reader, statement, AST_ALTER_FOREIGN, 'U', mapping->servername);
    ast->role = parse__role_name(reader, mapping->user);
    return parse__foreign_options(reader, mapping->n_options, mapping->options, &ast->options);
}

/* 0: the object is neither a wrapper nor a server. */
static char
kind_of(PgQuery__ObjectType type)
{
    return type == PG_QUERY__OBJECT_TYPE__OBJECT_FDW              ? 'F'
           : type == PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_SERVER ? 'S'
                                                                  : 0;
}

static void
read_drop(struct reader *reader, const PgQuery__DropStmt *node, struct ast_statement *statement)
{
    struct ast_foreign *ast =
        begin(reader, statement, AST_DROP_FOREIGN, kind_of(node->remove_type), NULL);
    ast->name_count = (unsigned)node->n_objects;
    ast->names = arena_array(reader->arena, const char *, node->n_objects);
    for (size_t i = 0; i < node->n_objects; i++) {
        ast->names[i] = parse__string(reader, node->objects[i]);
    }
    ast->may_skip = node->missing_ok;
    ast->cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
}

/* The statements that the grammar shares among many kinds of objects. */
static enum status
read_generic(struct reader *reader, const PgQuery__Node *node, struct ast_statement *statement)
{
    struct ast_foreign *ast = &statement->foreign;
    if (node->node_case == PG_QUERY__NODE__NODE_DROP_STMT &&
        kind_of(node->drop_stmt->remove_type) != 0) {
        read_drop(reader, node->drop_stmt, statement);
    } else if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
               kind_of(node->rename_stmt->rename_type) != 0) {
        begin(reader, statement, AST_ALTER_FOREIGN, kind_of(node->rename_stmt->rename_type),
              node->rename_stmt->object->string->sval);
        ast->new_name = parse__text(reader, node->rename_stmt->newname);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_OWNER_STMT &&
               kind_of(node->alter_owner_stmt->object_type) != 0) {
        begin(reader, statement, AST_ALTER_FOREIGN,
              kind_of(node->alter_owner_stmt->object_type),
              node->alter_owner_stmt->object->string->sval);
        ast->role = parse__role_name(reader, node->alter_owner_stmt->newowner);
        ast->sets_owner = true;
    } else {
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

enum status
parse__foreign_statement(struct reader *reader, const PgQuery__Node *node,
                         struct ast_statement *statement)
{
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_CREATE_FDW_STMT:
    case PG_QUERY__NODE__NODE_CREATE_FOREIGN_SERVER_STMT:
    case PG_QUERY__NODE__NODE_CREATE_USER_MAPPING_STMT:
        return read_create(reader, node, statement);
    case PG_QUERY__NODE__NODE_ALTER_FDW_STMT:
    case PG_QUERY__NODE__NODE_ALTER_FOREIGN_SERVER_STMT:
    case PG_QUERY__NODE__NODE_ALTER_USER_MAPPING_STMT:
        return read_alter(reader, node, statement);
    case PG_QUERY__NODE__NODE_DROP_USER_MAPPING_STMT:
        begin(reader, statement, AST_DROP_FOREIGN, 'U',
              node->drop_user_mapping_stmt->servername);
        statement->foreign.role = parse__role_name(reader, node->drop_user_mapping_stmt->user);
        statement->foreign.may_skip = node->drop_user_mapping_stmt->missing_ok;
        return STATUS_OK;
    default:
        return read_generic(reader, node, statement);
    }
}
