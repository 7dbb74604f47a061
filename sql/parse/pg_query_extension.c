/* pg_query_extension.c: reads CREATE, ALTER and DROP EXTENSION, and COMMENT and DEPENDS ON
 * EXTENSION.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_options(struct reader *reader, size_t count, PgQuery__Node **options,
             struct ast_extension *extension)
{
    for (size_t i = 0; i < count; i++) {
        const PgQuery__DefElem *option = options[i]->def_elem;
        const char **text = strcmp(option->defname, "schema") == 0        ? &extension->schema
                            : strcmp(option->defname, "new_version") == 0 ? &extension->version
                                                                          : NULL;
        if (text != NULL ? *text != NULL : extension->cascade) {
            diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                      "conflicting or redundant options");
            diag_position(reader->diag, parse__position(reader, option->location));
            return STATUS_INVALID;
        }
        if (text != NULL) {
            *text = parse__string(reader, option->arg);
        } else {
            extension->cascade = true;
        }
    }
    return STATUS_OK;
}

/* The nodes that other kinds of objects have, too. */
static enum status
read_general_form(struct reader *reader, const PgQuery__Node *node,
                  struct ast_statement *statement)
{
    const PgQuery__ObjectType type = PG_QUERY__OBJECT_TYPE__OBJECT_EXTENSION;
    struct ast_extension *extension = &statement->extension;
    if (node->node_case == PG_QUERY__NODE__NODE_DROP_STMT &&
        node->drop_stmt->remove_type == type) {
        const PgQuery__DropStmt *drop = node->drop_stmt;
        statement->kind = AST_DROP_EXTENSION;
        extension->dropped = parse__names(reader, drop->n_objects, drop->objects);
        extension->if_exists = drop->missing_ok;
        extension->cascade = drop->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    } else if (node->node_case == PG_QUERY__NODE__NODE_COMMENT_STMT &&
               node->comment_stmt->objtype == type) {
        statement->kind = AST_COMMENT_EXTENSION;
        extension->name = parse__string(reader, node->comment_stmt->object);
        extension->comment = parse__text(reader, node->comment_stmt->comment);
    } else if (node->node_case == PG_QUERY__NODE__NODE_ALTER_OBJECT_SCHEMA_STMT &&
               node->alter_object_schema_stmt->object_type == type) {
        statement->kind = AST_ALTER_EXTENSION;
        extension->name = parse__string(reader, node->alter_object_schema_stmt->object);
        extension->schema = parse__text(reader, node->alter_object_schema_stmt->newschema);
    } else {
        return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

static enum status
read_depends(struct reader *reader, const PgQuery__AlterObjectDependsStmt *node,
             struct ast_statement *statement)
{
    struct ast_depends *depends = &statement->depends;
    statement->kind = AST_DEPENDS;
    *depends = (struct ast_depends){.extension = parse__text(reader, node->extname->sval),
                                    .removes = node->remove};
    switch (node->object_type) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_INDEX:
        statement->tag = "ALTER INDEX";
        depends->object.object = AST_OBJECT_INDEX;
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW:
        statement->tag = "ALTER MATERIALIZED VIEW";
        depends->object.object = AST_OBJECT_MATERIALIZED;
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_TRIGGER:
        statement->tag = "ALTER TRIGGER";
        depends->object.kind = AST_COMMENT_TRIGGER;
        depends->object.name = parse__string(reader, node->object->list->items[0]);
        break;
    default:
        statement->tag = parse__alter_routine_tag(node->object_type);
        return parse__signature(reader, node->object_type, node->object->object_with_args,
                                &depends->routine);
    }
    return parse__relation(reader, node->relation, &depends->object.relation);
}

static enum status
read_member(struct reader *reader, const PgQuery__AlterExtensionContentsStmt *node,
            struct ast_extension *extension)
{
    struct ast_member *member = arena_new(reader->arena, struct ast_member);
    *member =
        (struct ast_member){.is_domain = node->objtype == PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN,
                            .leaves = node->action < 0};
    extension->name = parse__text(reader, node->extname);
    extension->member = member;
    if (node->object->node_case == PG_QUERY__NODE__NODE_OBJECT_WITH_ARGS) {
        return parse__signature(reader, node->objtype, node->object->object_with_args,
                                &member->routine);
    }
    switch (node->objtype) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_EXTENSION:
    case PG_QUERY__OBJECT_TYPE__OBJECT_INDEX:
    case PG_QUERY__OBJECT_TYPE__OBJECT_PUBLICATION:
    case PG_QUERY__OBJECT_TYPE__OBJECT_ROLE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_STATISTIC_EXT:
    case PG_QUERY__OBJECT_TYPE__OBJECT_SUBSCRIPTION:
    case PG_QUERY__OBJECT_TYPE__OBJECT_TABLESPACE:
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "cannot add an object of this type to an extension");
    case PG_QUERY__OBJECT_TYPE__OBJECT_EVENT_TRIGGER:
        member->event_trigger = parse__string(reader, node->object);
        return STATUS_OK;
    default:
        break;
    }
    const enum status status =
        parse__named_object(reader, node->objtype, node->object, &member->object);
    const char *verb = member->leaves ? "ALTER EXTENSION .. DROP" : "ALTER EXTENSION .. ADD";
    return status == STATUS_NOT_FOUND ? parse__refuse_object(reader, verb, node->objtype, "")
                                      : status;
}

enum status
parse__extension_statement(struct reader *reader, const PgQuery__Node *node,
                           struct ast_statement *statement)
{
    struct ast_extension *extension = &statement->extension;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_CREATE_EXTENSION_STMT:
        statement->kind = AST_CREATE_EXTENSION;
        extension->name = parse__text(reader, node->create_extension_stmt->extname);
        extension->if_exists = node->create_extension_stmt->if_not_exists;
        return read_options(reader, node->create_extension_stmt->n_options,
                            node->create_extension_stmt->options, extension);
    case PG_QUERY__NODE__NODE_ALTER_EXTENSION_STMT:
        statement->kind = AST_ALTER_EXTENSION;
        extension->name = parse__text(reader, node->alter_extension_stmt->extname);
        return read_options(reader, node->alter_extension_stmt->n_options,
                            node->alter_extension_stmt->options, extension);
    case PG_QUERY__NODE__NODE_ALTER_OBJECT_DEPENDS_STMT:
        return read_depends(reader, node->alter_object_depends_stmt, statement);
    case PG_QUERY__NODE__NODE_ALTER_EXTENSION_CONTENTS_STMT:
        statement->kind = AST_ALTER_EXTENSION;
        return read_member(reader, node->alter_extension_contents_stmt, extension);
    default:
        return read_general_form(reader, node, statement);
    }
}
