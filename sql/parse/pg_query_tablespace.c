/* pg_query_tablespace.c: reads CREATE, ALTER and DROP TABLESPACE, and MOVE TABLESPACE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"

#include <strings.h>

static enum status
read_create(struct reader *reader, const PgQuery__CreateTableSpaceStmt *node,
            struct ast_tablespace *tablespace)
{
    tablespace->name = parse__text(reader, node->tablespacename);
    tablespace->location = arena_strdup(reader->arena, node->location);
    tablespace->has_owner = node->owner != NULL;
    tablespace->owner = node->owner != NULL ? parse__role_name(reader, node->owner) : NULL;
    return node->n_options == 0 ? STATUS_OK
                                : parse__unsupported(reader, "WITH of a tablespace", -1);
}

enum status
parse__tablespace_statement(struct reader *reader, const PgQuery__Node *node,
                            struct ast_statement *statement)
{
    struct ast_tablespace *tablespace = &statement->tablespace;
    if (node->node_case == PG_QUERY__NODE__NODE_CREATE_TABLE_SPACE_STMT) {
        statement->kind = AST_CREATE_TABLESPACE;
        return read_create(reader, node->create_table_space_stmt, tablespace);
    }
    if (node->node_case == PG_QUERY__NODE__NODE_DROP_TABLE_SPACE_STMT) {
        statement->kind = AST_DROP_TABLESPACE;
        tablespace->name = parse__text(reader, node->drop_table_space_stmt->tablespacename);
        tablespace->if_exists = node->drop_table_space_stmt->missing_ok;
        return STATUS_OK;
    }
    if (node->node_case == PG_QUERY__NODE__NODE_RENAME_STMT &&
        node->rename_stmt->rename_type == PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE) {
        statement->kind = AST_ALTER_TABLESPACE;
        tablespace->name = parse__text(reader, node->rename_stmt->subname);
        tablespace->new_name = parse__text(reader, node->rename_stmt->newname);
        return STATUS_OK;
    }
    if (node->node_case == PG_QUERY__NODE__NODE_ALTER_OWNER_STMT &&
        node->alter_owner_stmt->object_type == PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE) {
        statement->kind = AST_ALTER_TABLESPACE;
        tablespace->name = parse__string(reader, node->alter_owner_stmt->object);
        tablespace->has_owner = true;
        tablespace->owner = parse__role_name(reader, node->alter_owner_stmt->newowner);
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

static bool
spells(struct slice token, const char *word)
{
    return token.size == strlen(word) &&
           strncasecmp((const char *)token.data, word, token.size) == 0;
}

/* Only the end of ALTER TABLE or ALTER INDEX is looked at: elsewhere, `move` may be a name. */
const char *
parse__without_move_tablespace(const char *text, struct arena *arena)
{
    char *plain = NULL;
    struct slice rest = slice_from_text(text);
    bool may_have = strcasestr(text, "tablespace") != NULL &&
                    parse_limits_check(rest, NULL, &(struct diag){0}) == STATUS_OK;
    while (may_have && rest.size > 0) {
        struct slice last[3] = {0}, token = parse_next_token(&rest);
        bool alters = spells(token, "alter");
        for (; token.size > 0 && token.data[0] != ';'; token = parse_next_token(&rest)) {
            last[0] = last[1];
            last[1] = last[2];
            last[2] = token;
        }
        if (alters && spells(last[0], "move") && spells(last[1], "tablespace")) {
            plain = plain != NULL ? plain : arena_strdup(arena, text);
            memcpy(plain + ((const char *)last[0].data - text), "SET ", last[0].size);
        }
    }
    return plain;
}
