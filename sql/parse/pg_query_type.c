/* pg_query_type.c: base, composite and range types, lists of fields, new names of types.
 * SPDX-License-Identifier: Apache-2.0 */

#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"
#include <string.h>

enum status
parse__fields(struct reader *reader, size_t count, PgQuery__Node **nodes,
              struct ast_field_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_column_def, count + 1);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__ColumnDef *node = nodes[i]->column_def;
        if (node->coll_clause != NULL) {
            const PgQuery__CollateClause *clause = node->coll_clause;
            parse__last_names(reader, clause->n_collname, clause->collname,
                              &list_out->items[i].collation);
        }
        list_out->items[i].name = parse__text(reader, node->colname);
        list_out->items[i].position = parse__position(reader, node->location);
        TRY(parse__type(reader, node->type_name, &list_out->items[i].type));
    }
    return STATUS_OK;
}

static enum status
read_composite(struct reader *reader, const PgQuery__CompositeTypeStmt *node,
               struct ast_statement *statement)
{
    statement->kind = AST_CREATE_COMPOSITE;
    TRY(parse__relation(reader, node->typevar, &statement->create_composite.name));
    return parse__fields(reader, node->n_coldeflist, node->coldeflist,
                         &statement->create_composite.fields);
}

static enum status
read_named_option(struct reader *reader, const PgQuery__DefElem *option,
                  struct ast_type_name *to)
{
    if (option->arg != NULL && option->arg->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
        return parse__type(reader, option->arg->type_name, to);
    }
    if (option->arg != NULL && option->arg->node_case == PG_QUERY__NODE__NODE_STRING) {
        to->name = parse__string(reader, option->arg);
        return STATUS_OK;
    }
    return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "argument of %s must be a name", option->defname);
}

static enum status
read_range_option(struct reader *reader, const PgQuery__DefElem *option,
                  struct ast_create_range *range)
{
    const char *name = option->defname;
    struct ast_type_name *to = strcmp(name, "subtype") == 0                ? &range->subtype
                               : strcmp(name, "multirange_type_name") == 0 ? &range->multirange
                               : strcmp(name, "subtype_diff") == 0         ? &range->difference
                               : strcmp(name, "collation") == 0            ? &range->collation
                                                                           : NULL;
    if (strcmp(name, "canonical") == 0 || strcmp(name, "subtype_opclass") == 0) {
        return parse__unsupported(reader, "CANONICAL or SUBTYPE_OPCLASS of a range type",
                                  option->location);
    }
    if (to == NULL || to->name != NULL) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         to == NULL ? "type attribute \"%s\" not recognized"
                                    : "conflicting or redundant options",
                         name);
    }
    return read_named_option(reader, option, to);
}

enum status
parse__create_base(struct reader *reader, const PgQuery__DefineStmt *node,
                   struct ast_create_base *create)
{
    PgQuery__Node **others =
        arena_array(reader->arena, PgQuery__Node *, node->n_definition + 1);
    size_t count = 0;
    parse__last_names(reader, node->n_defnames, node->defnames, &create->name);
    create->is_shell = node->n_definition == 0;
    for (size_t i = 0; i < node->n_definition; i++) {
        const PgQuery__DefElem *option = node->definition[i]->def_elem;
        struct ast_type_name *to = strcmp(option->defname, "input") == 0 ? &create->functions[0]
                                   : strcmp(option->defname, "output") == 0
                                       ? &create->functions[1]
                                   : strcmp(option->defname, "like") == 0 ? &create->like
                                                                          : NULL;
        if (to == NULL) {
            others[count++] = node->definition[i];
        } else if (to->name != NULL) {
            return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "conflicting or redundant options");
        } else {
            TRY(read_named_option(reader, option, to));
        }
    }
    return parse__options(reader, count, others, &create->layout);
}

enum status
parse__create_type(struct reader *reader, const PgQuery__Node *node,
                   struct ast_statement *statement)
{
    if (node->node_case == PG_QUERY__NODE__NODE_COMPOSITE_TYPE_STMT) {
        return read_composite(reader, node->composite_type_stmt, statement);
    }
    const PgQuery__CreateRangeStmt *range = node->create_range_stmt;
    statement->kind = AST_CREATE_RANGE;
    parse__last_names(reader, range->n_type_name, range->type_name,
                      &statement->create_range.name);
    for (size_t i = 0; i < range->n_params; i++) {
        TRY(read_range_option(reader, range->params[i]->def_elem, &statement->create_range));
    }
    return STATUS_OK;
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

void
parse__find_empty_label(struct reader *reader, struct ast_statement *statement)
{
    struct ast_alter_enum *alter = &statement->alter_enum;
    struct slice rest = slice_make(reader->text + statement->text_offset, statement->text_size);
    for (struct slice token; (token = parse_next_token(&rest)).size > 0;) {
        const char *word = parse_is_name(token) ? parse_name_of(token, reader->arena) : "";
        if (strcmp(word, "value") == 0) { /* earlier words may be the name of the type */
            alter->renamed = alter->neighbor = NULL;
        } else if (strcmp(word, "to") == 0) {
            alter->renamed = "";
        } else if (strcmp(word, "before") == 0 || strcmp(word, "after") == 0) {
            alter->neighbor = "";
        }
    }
}
