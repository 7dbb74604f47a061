/* pg_query_type.c: CREATE TYPE .. AS (..), lists of fields, new names of types.
 * SPDX-License-Identifier: Apache-2.0 */

#include "sql/parse/pg_query_adapter.h"

enum status
parse__fields(struct reader *reader, size_t count, PgQuery__Node **nodes,
              struct ast_field_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_column_def, count + 1);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__ColumnDef *node = nodes[i]->column_def;
        if (node->coll_clause != NULL) {
            return parse__unsupported(reader, "COLLATE of a field",
                                      node->coll_clause->location);
        }
        list_out->items[i].name = parse__text(reader, node->colname);
        list_out->items[i].position = parse__position(reader, node->location);
        TRY(parse__type(reader, node->type_name, &list_out->items[i].type));
    }
    return STATUS_OK;
}

enum status
parse__create_composite(struct reader *reader, const PgQuery__CompositeTypeStmt *node,
                        struct ast_statement *statement)
{
    statement->kind = AST_CREATE_COMPOSITE;
    TRY(parse__relation(reader, node->typevar, &statement->create_composite.name));
    return parse__fields(reader, node->n_coldeflist, node->coldeflist,
                         &statement->create_composite.fields);
}

bool
parse__moved_type(struct reader *reader, PgQuery__ObjectType kind, const PgQuery__Node *name,
                  struct ast_statement *statement)
{
    bool is_domain = kind == PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN;
    if (!is_domain && kind != PG_QUERY__OBJECT_TYPE__OBJECT_TYPE) {
        return false;
    }
    statement->kind = AST_MOVE_TYPE;
    statement->tag = is_domain ? "ALTER DOMAIN" : "ALTER TYPE";
    statement->move_type.is_domain = is_domain;
    parse__last_names(reader, name->list->n_items, name->list->items,
                      &statement->move_type.type);
    return true;
}
