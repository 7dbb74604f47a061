/* pg_query_comment.c: reads COMMENT ON. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_commented(struct reader *reader, const PgQuery__Node *object, struct ast_comment *comment)
{
    if (comment->kind == AST_COMMENT_DOMAIN_CONSTRAINT) {
        comment->name = parse__string(reader, object->list->items[1]);
        object = object->list->items[0];
    }
    if (object->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
        parse__last_names(reader, object->type_name->n_names, object->type_name->names,
                          &comment->relation);
        comment->types = arena_new(reader->arena, struct ast_type_name);
        comment->types->is_array = object->type_name->n_array_bounds > 0;
        return STATUS_OK;
    }
    if (object->node_case != PG_QUERY__NODE__NODE_LIST) {
        comment->name = parse__name_or_number(reader, object);
        return STATUS_OK;
    }
    const PgQuery__List *names = object->list;
    size_t count = names->n_items;
    if (comment->kind == AST_COMMENT_CAST) {
        comment->types = arena_array(reader->arena, struct ast_type_name, 2);
        TRY(parse__type(reader, names->items[0]->type_name, &comment->types[0]));
        return parse__type(reader, names->items[1]->type_name, &comment->types[1]);
    }
    if (comment->kind == AST_COMMENT_OPERATOR_CLASS ||
        comment->kind == AST_COMMENT_OPERATOR_FAMILY) {
        comment->name = parse__string(reader, names->items[0]);
        parse__last_names(reader, count - 1, names->items + 1, &comment->relation);
        return STATUS_OK;
    }
    if (comment->kind != AST_COMMENT_RELATION && comment->kind != AST_COMMENT_COLLATION) {
        comment->name = parse__string(reader, names->items[--count]);
    }
    if (count == 0) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "column name must be qualified");
    }
    parse__last_names(reader, count, names->items, &comment->relation);
    return STATUS_OK;
}

enum status
parse__named_object(struct reader *reader, PgQuery__ObjectType type,
                    const PgQuery__Node *object, struct ast_comment *name)
{
    static const struct {
        PgQuery__ObjectType type;
        enum ast_comment_kind kind;
        enum ast_object_kind object;
    } kinds[] = {
        {PG_QUERY__OBJECT_TYPE__OBJECT_TABLE, AST_COMMENT_RELATION, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_INDEX, AST_COMMENT_RELATION, AST_OBJECT_INDEX},
        {PG_QUERY__OBJECT_TYPE__OBJECT_SEQUENCE, AST_COMMENT_RELATION, AST_OBJECT_SEQUENCE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_VIEW, AST_COMMENT_RELATION, AST_OBJECT_VIEW},
        {PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW, AST_COMMENT_RELATION, AST_OBJECT_MATERIALIZED},
        {PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_TABLE, AST_COMMENT_RELATION,
         AST_OBJECT_FOREIGN_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_COLUMN, AST_COMMENT_COLUMN, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_TABCONSTRAINT, AST_COMMENT_CONSTRAINT, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA, AST_COMMENT_SCHEMA, AST_OBJECT_SCHEMA},
        {PG_QUERY__OBJECT_TYPE__OBJECT_ROLE, AST_COMMENT_ROLE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE, AST_COMMENT_DATABASE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_TRIGGER, AST_COMMENT_TRIGGER, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_POLICY, AST_COMMENT_POLICY, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_TYPE, AST_COMMENT_TYPE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN, AST_COMMENT_TYPE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_DOMCONSTRAINT, AST_COMMENT_DOMAIN_CONSTRAINT,
         AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_CAST, AST_COMMENT_CAST, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE, AST_COMMENT_TABLESPACE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_FDW, AST_COMMENT_WRAPPER, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_SERVER, AST_COMMENT_SERVER, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_LARGEOBJECT, AST_COMMENT_LARGE_OBJECT, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_RULE, AST_COMMENT_RULE, AST_OBJECT_TABLE},
        {PG_QUERY__OBJECT_TYPE__OBJECT_LANGUAGE, AST_COMMENT_LANGUAGE, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_COLLATION, AST_COMMENT_COLLATION, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_ACCESS_METHOD, AST_COMMENT_ACCESS_METHOD,
         AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_OPCLASS, AST_COMMENT_OPERATOR_CLASS, AST_OBJECT_OTHER},
        {PG_QUERY__OBJECT_TYPE__OBJECT_OPFAMILY, AST_COMMENT_OPERATOR_FAMILY, AST_OBJECT_OTHER},
    };
    size_t i = 0;
    while (i < ARRAY_SIZE(kinds) && kinds[i].type != type) {
        i++;
    }
    if (i == ARRAY_SIZE(kinds)) {
        return STATUS_NOT_FOUND;
    }
    name->kind = kinds[i].kind;
    name->object = kinds[i].object;
    return read_commented(reader, object, name);
}

enum status
parse__comment(struct reader *reader, const PgQuery__CommentStmt *node,
               struct ast_comment *comment)
{
    comment->text = parse__text(reader, node->comment);
    const enum status status =
        parse__named_object(reader, node->objtype, node->object, comment);
    return status == STATUS_NOT_FOUND
               ? parse__refuse_object(reader, "COMMENT ON", node->objtype, "")
               : status;
}
