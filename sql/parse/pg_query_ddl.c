/* pg_query_ddl.c: CREATE, DROP, TRUNCATE. SPDX-License-Identifier: Apache-2.0 */
#include "base/arena_text.h"
#include "sql/parse/pg_query_adapter.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- options ---- */

static enum status
option_text(struct reader *reader, const PgQuery__Node *node, const char **text_out)
{
    *text_out = NULL;
    if (node == NULL) {
        return STATUS_OK;
    }
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_STRING:
        *text_out = arena_strdup(reader->arena, node->string->sval);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_INTEGER:
        *text_out = arena_printf(reader->arena, "%d", node->integer->ival);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_FLOAT:
        *text_out = arena_strdup(reader->arena, node->float_->fval);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_BOOLEAN:
        *text_out = node->boolean->boolval ? "true" : "false";
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_A_STAR:
        *text_out = "*";
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_TYPE_NAME: { /* a bare word that is also a type's name */
        const PgQuery__TypeName *type = node->type_name;
        *text_out = parse__string(reader, type->names[type->n_names - 1]);
        return STATUS_OK;
    }
    case PG_QUERY__NODE__NODE_LIST: {
        const PgQuery__List *list = node->list;
        struct arena_text text = {0};
        for (size_t i = 0; i < list->n_items; i++) {
            const char *item = NULL;
            TRY(option_text(reader, list->items[i], &item));
            arena_text_add(reader->arena, &text, "%s%s", i == 0 ? "" : ",",
                           item == NULL ? "" : item);
        }
        *text_out = arena_text_get(&text);
        return STATUS_OK;
    }
    default:
        return parse__unsupported(reader, "this option value", -1);
    }
}

enum status
parse__options(struct reader *reader, size_t count, PgQuery__Node **nodes,
               struct ast_option_list *list_out)
{
    list_out->count = (unsigned)count;
    /* with room for WITH CHECK OPTION */
    list_out->items = arena_array(reader->arena, struct ast_option, count + 1);
    for (size_t i = 0; i < count; i++) {
        const PgQuery__DefElem *node = nodes[i]->def_elem;
        struct ast_option *option = &list_out->items[i];
        const char *space = parse__text(reader, node->defnamespace);
        option->name = space == NULL
                           ? parse__text(reader, node->defname)
                           : arena_printf(reader->arena, "%s.%s", space, node->defname);
        option->position = parse__position(reader, node->location);
        TRY(option_text(reader, node->arg, &option->value));
        if (node->arg != NULL && node->arg->node_case == PG_QUERY__NODE__NODE_LIST) {
            option->names =
                parse__names(reader, node->arg->list->n_items, node->arg->list->items);
        }
    }
    return STATUS_OK;
}

enum status
parse__relations(struct reader *reader, size_t count, PgQuery__Node **nodes,
                 struct ast_relation_list *list_out)
{
    list_out->count = (unsigned)count;
    list_out->items = arena_array(reader->arena, struct ast_relation, count);
    for (size_t i = 0; i < count; i++) {
        TRY(parse__relation(reader, nodes[i]->range_var, &list_out->items[i]));
    }
    return STATUS_OK;
}

/* ---- CREATE TABLE ---- */

static enum status
refuse_table_features(struct reader *reader, const PgQuery__CreateStmt *node)
{
    if (node->access_method[0] != '\0' && strcmp(node->access_method, "heap") != 0) {
        enum status status =
            diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                      "access method \"%s\" does not exist", node->access_method);
        return status;
    }
    return STATUS_OK;
}

/* Room for all constraints: those of the table and of its columns. */
static size_t
constraint_room(const PgQuery__CreateStmt *node)
{
    size_t room = node->n_table_elts;
    for (size_t i = 0; i < node->n_table_elts; i++) {
        if (node->table_elts[i]->node_case == PG_QUERY__NODE__NODE_COLUMN_DEF) {
            room += node->table_elts[i]->column_def->n_constraints;
        }
    }
    return room;
}

/* The bits are PostgreSQL's. No table has extended STATISTICS. */
static enum status
read_like(struct reader *reader, const PgQuery__TableLikeClause *node,
          struct ast_create_table *create)
{
    struct ast_like *like = &create->likes[create->like_count++];
    *like = (struct ast_like){
        .column_no = create->column_count,
        .comments = (node->options & 1U << 0) != 0,
        .compression = (node->options & 1U << 1) != 0,
        .constraints = (node->options & 1U << 2) != 0,
        .defaults = (node->options & 1U << 3) != 0,
        .generated = (node->options & 1U << 4) != 0,
        .identity = (node->options & 1U << 5) != 0,
        .indexes = (node->options & 1U << 6) != 0,
        .storage = (node->options & 1U << 8) != 0,
    };
    return parse__relation(reader, node->relation, &like->table);
}

static enum status
read_table_elements(struct reader *reader, const PgQuery__CreateStmt *node,
                    struct ast_create_table *create)
{
    create->columns = arena_array(reader->arena, struct ast_column_def, node->n_table_elts);
    create->constraints =
        arena_array(reader->arena, struct ast_constraint, constraint_room(node));
    create->likes = arena_array(reader->arena, struct ast_like, node->n_table_elts);
    for (size_t i = 0; i < node->n_table_elts; i++) {
        const PgQuery__Node *element = node->table_elts[i];
        switch (element->node_case) {
        case PG_QUERY__NODE__NODE_COLUMN_DEF: {
            struct column_reader cr = {
                .reader = reader,
                .table_name = create->table.name,
                .column = &create->columns[create->column_count],
                .constraints = create->constraints,
                .constraint_count = &create->constraint_count,
            };
            TRY(parse__column_def(&cr, element->column_def));
            create->column_count++;
            break;
        }
        case PG_QUERY__NODE__NODE_CONSTRAINT:
            TRY(parse__constraint(reader, element->constraint,
                                  &create->constraints[create->constraint_count]));
            create->constraint_count++;
            break;
        case PG_QUERY__NODE__NODE_TABLE_LIKE_CLAUSE:
            TRY(read_like(reader, element->table_like_clause, create));
            break;
        default:
            return parse__unsupported(reader, "this element of CREATE TABLE",
                                      node->relation->location);
        }
    }
    return STATUS_OK;
}

static enum ast_on_commit
on_commit_of(PgQuery__OnCommitAction action)
{
    return action == PG_QUERY__ON_COMMIT_ACTION__ONCOMMIT_PRESERVE_ROWS
               ? AST_ON_COMMIT_PRESERVE_ROWS
           : action == PG_QUERY__ON_COMMIT_ACTION__ONCOMMIT_DELETE_ROWS
               ? AST_ON_COMMIT_DELETE_ROWS
           : action == PG_QUERY__ON_COMMIT_ACTION__ONCOMMIT_DROP ? AST_ON_COMMIT_DROP
                                                                 : AST_ON_COMMIT_NONE;
}

static enum status
read_create_table(struct reader *reader, const PgQuery__CreateStmt *node,
                  struct ast_create_table *create)
{
    TRY(refuse_table_features(reader, node));
    TRY(parse__relation(reader, node->relation, &create->table));
    create->if_not_exists = node->if_not_exists;
    create->tablespace = parse__text(reader, node->tablespacename);
    create->on_commit = on_commit_of(node->oncommit);
    if (node->of_typename != NULL) {
        create->of_type = arena_new(reader->arena, struct ast_type_name);
        TRY(parse__type(reader, node->of_typename, create->of_type));
    }
    TRY(read_table_elements(reader, node, create));
    if (node->partbound == NULL) {
        TRY(parse__relations(reader, node->n_inh_relations, node->inh_relations,
                             &create->parents));
    }
    TRY(parse__partitioning(reader, node, create));
    return parse__options(reader, node->n_options, node->options, &create->options);
}

static enum status
read_create_foreign(struct reader *reader, const PgQuery__CreateForeignTableStmt *node,
                    struct ast_statement *statement)
{
    struct ast_create_table *create = &statement->create_table;
    statement->kind = AST_CREATE_TABLE;
    statement->tag = "CREATE FOREIGN TABLE";
    create->server = parse__text(reader, node->servername);
    TRY(read_create_table(reader, node->base_stmt, create));
    return parse__foreign_options(reader, node->n_options, node->options,
                                  &create->foreign_options);
}

/* ---- CREATE INDEX ---- */

enum status
parse__index_column(struct reader *reader, const PgQuery__IndexElem *node,
                    struct ast_index_column *column)
{
    column->name = parse__text(reader, node->name);
    TRY(parse__expr(reader, node->expr, &column->expr));
    if (node->n_collation > 0) {
        parse__last_names(reader, node->n_collation, node->collation, &column->collation);
    }
    if (node->n_opclass > 0) {
        column->operator_class = parse__string(reader, node->opclass[node->n_opclass - 1]);
    }
    if (node->n_opclass > 1) {
        column->class_schema = parse__string(reader, node->opclass[node->n_opclass - 2]);
    }
    column->has_class_options = node->n_opclassopts > 0;
    column->order_given = node->ordering > PG_QUERY__SORT_BY_DIR__SORTBY_DEFAULT;
    column->descending = node->ordering == PG_QUERY__SORT_BY_DIR__SORTBY_DESC;
    column->nulls_given = node->nulls_ordering > PG_QUERY__SORT_BY_NULLS__SORTBY_NULLS_DEFAULT;
    column->nulls_first = column->nulls_given ? node->nulls_ordering ==
                                                    PG_QUERY__SORT_BY_NULLS__SORTBY_NULLS_FIRST
                                              : column->descending;
    return STATUS_OK;
}

static enum status
read_included(struct reader *reader, const PgQuery__IndexElem *node, struct ast_name *name)
{
    struct ast_index_column column = {0};
    TRY(parse__index_column(reader, node, &column));
    name->name = column.name;
    const char *what = column.collation.name != NULL   ? "a collation"
                       : column.operator_class != NULL ? "an operator class"
                       : column.order_given            ? "ASC/DESC options"
                       : column.nulls_given            ? "NULLS FIRST/LAST options"
                                                       : NULL;
    return what == NULL
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "including column does not support %s", what);
}

static enum status
read_create_index(struct reader *reader, const PgQuery__IndexStmt *node,
                  struct ast_create_index *create)
{
    TRY(parse__relation(reader, node->relation, &create->table));
    create->name = parse__text(reader, node->idxname);
    create->unique = node->unique;
    create->if_not_exists = node->if_not_exists;
    create->concurrently = node->concurrent;
    create->nulls_not_distinct = node->nulls_not_distinct;
    create->method = parse__text(reader, node->access_method);
    create->tablespace = parse__text(reader, node->table_space);
    create->column_count = (unsigned)node->n_index_params;
    create->columns = arena_array(reader->arena, struct ast_index_column, node->n_index_params);
    for (size_t i = 0; i < node->n_index_params; i++) {
        TRY(parse__index_column(reader, node->index_params[i]->index_elem,
                                &create->columns[i]));
    }
    create->include.count = (unsigned)node->n_index_including_params;
    create->include.items = arena_array(reader->arena, struct ast_name, create->include.count);
    for (size_t i = 0; i < node->n_index_including_params; i++) {
        TRY(read_included(reader, node->index_including_params[i]->index_elem,
                          &create->include.items[i]));
    }
    TRY(parse__expr(reader, node->where_clause, &create->where));
    return parse__options(reader, node->n_options, node->options, &create->options);
}

/* ---- DROP, TRUNCATE ---- */

static enum status
read_dotted_name(struct reader *reader, const PgQuery__Node *node,
                 struct ast_relation *relation)
{
    const PgQuery__List *names = node->list;
    if (names->n_items > 3) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "improper relation name (too many dotted names)");
    }
    relation->name = parse__string(reader, names->items[names->n_items - 1]);
    if (names->n_items >= 2) {
        relation->schema = parse__string(reader, names->items[names->n_items - 2]);
    }
    if (names->n_items == 3) {
        relation->database = parse__string(reader, names->items[0]);
    }
    return STATUS_OK;
}

static const struct ast_drop_kind *
other_kind(PgQuery__ObjectType type)
{
    static const struct {
        PgQuery__ObjectType type;
        struct ast_drop_kind kind;
    } kinds[] = {
#define KIND(type, what, form) TAGGED(type, #type, what, form)
#define TAGGED(type, tag, what, form)                                                          \
    {                                                                                          \
        PG_QUERY__OBJECT_TYPE__OBJECT_##type,                                                  \
        {                                                                                      \
            "DROP " tag, (what), AST_DROP_##form                                               \
        }                                                                                      \
    }
        KIND(TYPE, "type", TYPE),
        KIND(DOMAIN, "type", TYPE),
        KIND(FUNCTION, "function", FUNCTION),
        KIND(PROCEDURE, "procedure", FUNCTION),
        KIND(AGGREGATE, "aggregate", FUNCTION),
        KIND(ROUTINE, "routine", FUNCTION),
        KIND(RULE, "rule", OF_TABLE),
        KIND(CAST, "cast", CAST),
        KIND(OPERATOR, "operator", OPERATOR),
        KIND(TRANSFORM, "transform", TRANSFORM),
        TAGGED(OPCLASS, "OPERATOR CLASS", "operator class", CLASS),
        TAGGED(OPFAMILY, "OPERATOR FAMILY", "operator family", FAMILY),
        KIND(COLLATION, "collation", COLLATION),
        KIND(PUBLICATION, "publication", NAME),
        KIND(SUBSCRIPTION, "subscription", NAME),
        KIND(CONVERSION, "conversion", IN_SCHEMA),
        KIND(LANGUAGE, "language", LANGUAGE),
        TAGGED(ACCESS_METHOD, "ACCESS METHOD", "access method", METHOD),
        TAGGED(STATISTIC_EXT, "STATISTICS", "statistics object", IN_SCHEMA),
        TAGGED(TSCONFIGURATION, "TEXT SEARCH CONFIGURATION", "text search configuration",
               IN_SCHEMA),
        TAGGED(TSDICTIONARY, "TEXT SEARCH DICTIONARY", "text search dictionary", IN_SCHEMA),
        TAGGED(TSPARSER, "TEXT SEARCH PARSER", "text search parser", IN_SCHEMA),
        TAGGED(TSTEMPLATE, "TEXT SEARCH TEMPLATE", "text search template", IN_SCHEMA),
#undef TAGGED
#undef KIND
    };
    for (unsigned i = 0; i < ARRAY_SIZE(kinds); i++) {
        if (kinds[i].type == type) {
            return &kinds[i].kind;
        }
    }
    return NULL;
}

/* The last `count` names of a list; a dropped relation or the like has at most a schema. */
void
parse__last_names(struct reader *reader, size_t count, PgQuery__Node **names,
                  struct ast_relation *out)
{
    out->name = parse__string(reader, names[count - 1]);
    out->schema = count > 1 ? parse__string(reader, names[count - 2]) : NULL;
}

/* "(pg_catalog.int4,text)", as PostgreSQL's notice shows what was written. */
static const char *
show_arguments(struct reader *reader, const PgQuery__ObjectWithArgs *function)
{
    struct arena_text text = {0};
    for (size_t i = 0; i < function->n_objargs; i++) {
        const PgQuery__TypeName *type = function->objargs[i]->type_name;
        arena_text_add(reader->arena, &text, "%s", i == 0 ? "" : ",");
        for (size_t k = 0; k < type->n_names; k++) {
            arena_text_add(reader->arena, &text, "%s%s", k == 0 ? "" : ".",
                           parse__string(reader, type->names[k]));
        }
        arena_text_add(reader->arena, &text, "%s", type->n_array_bounds > 0 ? "[]" : "");
    }
    return arena_printf(reader->arena, "(%s)", arena_text_get(&text));
}

static void
read_other_name(struct reader *reader, const PgQuery__Node *node, struct ast_relation *name,
                const char **detail)
{
    size_t count;
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_STRING:
        name->name = parse__string(reader, node);
        return;
    case PG_QUERY__NODE__NODE_TYPE_NAME:
        parse__last_names(reader, node->type_name->n_names, node->type_name->names, name);
        return;
    case PG_QUERY__NODE__NODE_OBJECT_WITH_ARGS:
        parse__last_names(reader, node->object_with_args->n_objname,
                          node->object_with_args->objname, name);
        *detail = show_arguments(reader, node->object_with_args);
        return;
    default: /* a list; that of a rule ends with its own name */
        count = node->list->n_items;
        if (detail != NULL) {
            *detail = parse__string(reader, node->list->items[--count]);
        }
        parse__last_names(reader, count, node->list->items, name);
    }
}

/* NONE in place of an operator's argument is a node without a type. */
static enum status
read_type_pair(struct reader *reader, size_t count, PgQuery__Node **nodes,
               struct ast_type_name *types)
{
    for (size_t i = 0; i < MIN(count, 2U); i++) {
        if (nodes[i]->node_case == PG_QUERY__NODE__NODE_TYPE_NAME) {
            TRY(parse__type(reader, nodes[i]->type_name, &types[i]));
        }
    }
    return STATUS_OK;
}

static enum status
read_other_object(struct reader *reader, const PgQuery__Node *node, struct ast_drop *drop,
                  size_t no)
{
    struct ast_relation *name = &drop->names.items[no];
    switch (drop->other->form) {
    case AST_DROP_TRANSFORM:
        name->name = parse__string(reader, node->list->items[1]);
        return read_type_pair(reader, 1, node->list->items, drop->types[no]);
    case AST_DROP_TYPE:
        read_other_name(reader, node, name, NULL);
        drop->types[no][0].is_array = node->type_name->n_array_bounds > 0;
        return STATUS_OK;
    case AST_DROP_CAST:
        return read_type_pair(reader, 2, node->list->items, drop->types[no]);
    case AST_DROP_OPERATOR:
        parse__last_names(reader, node->object_with_args->n_objname,
                          node->object_with_args->objname, name);
        return read_type_pair(reader, node->object_with_args->n_objargs,
                              node->object_with_args->objargs, drop->types[no]);
    case AST_DROP_CLASS:
    case AST_DROP_FAMILY:
        drop->details[no] = parse__string(reader, node->list->items[0]);
        parse__last_names(reader, node->list->n_items - 1, node->list->items + 1, name);
        return STATUS_OK;
    case AST_DROP_FUNCTION:
    case AST_DROP_OF_TABLE:
        read_other_name(reader, node, name, &drop->details[no]);
        return STATUS_OK;
    default:
        read_other_name(reader, node, name, NULL);
        return STATUS_OK;
    }
}

/* Of these kinds only types, routines, operators and casts can be made. IF EXISTS has an
 * answer. */
static enum status
read_other_drop(struct reader *reader, const PgQuery__DropStmt *node, struct ast_drop *drop)
{
    const struct ast_drop_kind *kind = other_kind(node->remove_type);
    bool is_type = kind != NULL && kind->form == AST_DROP_TYPE;
    bool is_function =
        kind != NULL && (kind->form == AST_DROP_FUNCTION || kind->form == AST_DROP_OPERATOR);
    if (kind == NULL || (!node->missing_ok && !is_type && !is_function &&
                         kind->form != AST_DROP_CAST && kind->form != AST_DROP_COLLATION)) {
        return parse__refuse_object(reader, "DROP", node->remove_type, "");
    }
    drop->object = AST_OBJECT_OTHER;
    drop->other = kind;
    drop->cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    drop->if_exists = node->missing_ok != 0;
    drop->names.count = (unsigned)node->n_objects;
    drop->names.items = arena_array(reader->arena, struct ast_relation, node->n_objects);
    drop->details = arena_array(reader->arena, const char *, node->n_objects);
    drop->types = arena_zalloc(reader->arena, node->n_objects * sizeof(*drop->types));
    for (size_t i = 0; i < node->n_objects; i++) {
        TRY(read_other_object(reader, node->objects[i], drop, i));
    }
    if (is_function) {
        drop->signatures = arena_array(reader->arena, struct ast_signature, node->n_objects);
        for (size_t i = 0; i < node->n_objects; i++) {
            TRY(parse__signature(reader, node->remove_type, node->objects[i]->object_with_args,
                                 &drop->signatures[i]));
        }
    }
    return STATUS_OK;
}

/* The grammar has a statement of its own for it, with one name. */
static enum status
read_drop_subscription(struct reader *reader, const PgQuery__DropSubscriptionStmt *node,
                       struct ast_statement *statement)
{
    PgQuery__String name = {.sval = node->subname};
    PgQuery__Node object = {.node_case = PG_QUERY__NODE__NODE_STRING, .string = &name};
    PgQuery__DropStmt drop = {.n_objects = 1, .objects = (PgQuery__Node *[]){&object}};
    drop.remove_type = PG_QUERY__OBJECT_TYPE__OBJECT_SUBSCRIPTION;
    drop.missing_ok = node->missing_ok;
    statement->kind = AST_DROP;
    TRY(read_other_drop(reader, &drop, &statement->drop));
    statement->tag = statement->drop.other->tag;
    return STATUS_OK;
}

static enum status
read_drop(struct reader *reader, const PgQuery__DropStmt *node, struct ast_statement *statement)
{
    struct ast_drop *drop = &statement->drop;
    switch (node->remove_type) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_TABLE:
        drop->object = AST_OBJECT_TABLE;
        statement->tag = "DROP TABLE";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_INDEX:
        drop->object = AST_OBJECT_INDEX;
        statement->tag = "DROP INDEX";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_SEQUENCE:
        drop->object = AST_OBJECT_SEQUENCE;
        statement->tag = "DROP SEQUENCE";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_VIEW:
        drop->object = AST_OBJECT_VIEW;
        statement->tag = "DROP VIEW";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW:
        drop->object = AST_OBJECT_MATERIALIZED;
        statement->tag = "DROP MATERIALIZED VIEW";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_TABLE:
        drop->object = AST_OBJECT_FOREIGN_TABLE;
        statement->tag = "DROP FOREIGN TABLE";
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA:
        drop->object = AST_OBJECT_SCHEMA;
        statement->tag = "DROP SCHEMA";
        break;
    default:
        TRY(read_other_drop(reader, node, drop));
        statement->tag = drop->other->tag;
        return STATUS_OK;
    }
    drop->if_exists = node->missing_ok;
    drop->concurrently = node->concurrent;
    drop->cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    drop->names.count = (unsigned)node->n_objects;
    drop->names.items = arena_array(reader->arena, struct ast_relation, node->n_objects);
    for (size_t i = 0; i < node->n_objects; i++) {
        if (drop->object == AST_OBJECT_SCHEMA) {
            drop->names.items[i].name = parse__string(reader, node->objects[i]);
            continue;
        }
        TRY(read_dotted_name(reader, node->objects[i], &drop->names.items[i]));
    }
    return STATUS_OK;
}

/* ---- CREATE SEQUENCE ---- */

static enum status
read_int64(struct reader *reader, const PgQuery__DefElem *element, int64_t *value_out)
{
    if (element->arg->node_case == PG_QUERY__NODE__NODE_INTEGER) {
        *value_out = element->arg->integer->ival;
        return STATUS_OK;
    }
    const char *text = NULL;
    TRY(option_text(reader, element->arg, &text));
    char *end = NULL;
    *value_out = strtoll(text, &end, 10);
    char again[32];
    (void)snprintf(again, sizeof(again), "%lld", (long long)*value_out);
    if (end == text || *end != '\0' || strcmp(again, text) != 0) {
        return diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                         "value \"%s\" is out of range for type bigint", text);
    }
    return STATUS_OK;
}

static enum status
read_owned_by(struct reader *reader, const PgQuery__DefElem *element,
              struct ast_create_sequence *create)
{
    const PgQuery__List *names = element->arg->list;
    create->has_owner = true;
    if (names->n_items >= 2) {
        create->owned_by_schema =
            names->n_items > 2 ? parse__string(reader, names->items[names->n_items - 3]) : NULL;
        create->owned_by_table = parse__string(reader, names->items[names->n_items - 2]);
        create->owned_by_column = parse__string(reader, names->items[names->n_items - 1]);
        return STATUS_OK;
    }
    if (strcmp(parse__string(reader, names->items[0]), "none") == 0) {
        return STATUS_OK;
    }
    diag_fail(reader->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "invalid OWNED BY option");
    diag_hint(reader->diag, "Specify OWNED BY table.column or OWNED BY NONE.");
    return STATUS_INVALID;
}

static enum status
read_sequence_option(struct reader *reader, const PgQuery__DefElem *element,
                     struct ast_create_sequence *create)
{
    const char *name = element->defname;
    if (strcmp(name, "as") == 0) {
        create->has_type = true;
        return parse__type(reader, element->arg->type_name, &create->type);
    }
    if (strcmp(name, "sequence_name") == 0 &&
        create->sequence.name == NULL) { /* of an identity */
        return read_dotted_name(reader, element->arg, &create->sequence);
    }
    if (strcmp(name, "owned_by") == 0) {
        return read_owned_by(reader, element, create);
    }
    if (strcmp(name, "cycle") == 0) {
        create->has_cycle = true;
        create->cycle = element->arg != NULL && element->arg->boolean->boolval;
        return STATUS_OK;
    }
    if (strcmp(name, "restart") == 0) {
        create->restarts = true;
        create->has_restart = element->arg != NULL;
        return element->arg == NULL ? STATUS_OK : read_int64(reader, element, &create->restart);
    }
    struct sequence_number {
        const char *name;
        bool *has, *has_not;
        int64_t *value;
    } numbers[] = {
        {"start", &create->has_start, NULL, &create->start},
        {"increment", &create->has_increment, NULL, &create->increment},
        {"minvalue", &create->has_min, &create->no_min, &create->min},
        {"maxvalue", &create->has_max, &create->no_max, &create->max},
        {"cache", &create->has_cache, NULL, &create->cache},
    };
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        if (strcmp(name, numbers[i].name) != 0) {
            continue;
        }
        if (element->arg == NULL && numbers[i].has_not != NULL) {
            *numbers[i].has_not = true;
            return STATUS_OK;
        }
        *numbers[i].has = true;
        return read_int64(reader, element, numbers[i].value);
    }
    return parse__unsupported(reader, "this option of CREATE SEQUENCE", element->location);
}

enum status
parse__sequence_options(struct reader *reader, size_t count, PgQuery__Node **nodes,
                        struct ast_create_sequence *create)
{
    for (size_t i = 0; i < count; i++) {
        TRY(read_sequence_option(reader, nodes[i]->def_elem, create));
    }
    return STATUS_OK;
}

static enum status
read_alter_sequence(struct reader *reader, const PgQuery__AlterSeqStmt *node,
                    struct ast_create_sequence *alter)
{
    alter->if_not_exists = node->missing_ok;
    TRY(parse__relation(reader, node->sequence, &alter->sequence));
    return parse__sequence_options(reader, node->n_options, node->options, alter);
}

static enum status
read_create_sequence(struct reader *reader, const PgQuery__CreateSeqStmt *node,
                     struct ast_create_sequence *create)
{
    TRY(parse__relation(reader, node->sequence, &create->sequence));
    create->if_not_exists = node->if_not_exists;
    return parse__sequence_options(reader, node->n_options, node->options, create);
}

static enum status
read_schema_element(struct reader *reader, const PgQuery__Node *node, const char *schema,
                    struct ast_statement *element)
{
    TRY(parse__statement(reader, node, element));
    if (element->kind == AST_UNSUPPORTED) {
        *reader->diag = *element->unsupported;
        return STATUS_UNSUPPORTED;
    }
    struct ast_relation *name =
        element->kind == AST_CREATE_TABLE      ? &element->create_table.table
        : element->kind == AST_CREATE_VIEW     ? &element->create_view.view
        : element->kind == AST_CREATE_INDEX    ? &element->create_index.table
        : element->kind == AST_CREATE_SEQUENCE ? &element->create_sequence.sequence
                                               : NULL;
    if (name == NULL) {
        return parse__unsupported(reader, "this element of CREATE SCHEMA", -1);
    }
    if (name->schema != NULL && strcmp(name->schema, schema) != 0) {
        return diag_fail(
            reader->diag, STATUS_INVALID, SQLSTATE_INVALID_SCHEMA_DEFINITION,
            "CREATE specifies a schema (%s) different from the one being created (%s)",
            name->schema, schema);
    }
    name->schema = schema;
    return STATUS_OK;
}

/* The role given is the owner, and has given the schema its name if that has none. */
static enum status
read_create_schema(struct reader *reader, const PgQuery__CreateSchemaStmt *node,
                   struct ast_create_schema *create)
{
    create->if_not_exists = node->if_not_exists;
    create->name = parse__text(reader, node->schemaname);
    create->owner = node->authrole == NULL ? NULL : parse__role_name(reader, node->authrole);
    if (create->name == NULL && node->authrole != NULL) {
        create->name = parse__text(reader, node->authrole->rolename);
    }
    if (create->name == NULL && node->n_schema_elts > 0) {
        return parse__unsupported(reader, "an element of a schema named after the current user",
                                  -1);
    }
    create->element_count = (unsigned)node->n_schema_elts;
    create->elements = arena_array(reader->arena, struct ast_statement, node->n_schema_elts);
    for (size_t i = 0; i < node->n_schema_elts; i++) {
        TRY(read_schema_element(reader, node->schema_elts[i], create->name,
                                &create->elements[i]));
    }
    return STATUS_OK;
}

static enum status
read_truncate(struct reader *reader, const PgQuery__TruncateStmt *node,
              struct ast_truncate *truncate_out)
{
    truncate_out->restart_identity = node->restart_seqs;
    truncate_out->cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    return parse__relations(reader, node->n_relations, node->relations, &truncate_out->tables);
}

/* ---- CREATE TABLE AS ---- */
static enum status
read_into(struct reader *reader, const PgQuery__IntoClause *into, struct ast_create_as *create)
{
    TRY(parse__relation(reader, into->rel, &create->table));
    create->on_commit = on_commit_of(into->on_commit);
    create->columns = parse__names(reader, into->n_col_names, into->col_names);
    create->without_data = into->skip_data;
    create->tablespace = parse__text(reader, into->table_space_name);
    return parse__options(reader, into->n_options, into->options, &create->options);
}

enum status
parse__select_into(struct reader *reader, const PgQuery__SelectStmt *node,
                   struct ast_create_as *create)
{
    PgQuery__SelectStmt query = *node;
    query.into_clause = NULL;
    create->query = arena_new(reader->arena, struct ast_statement);
    create->query->kind = AST_SELECT;
    create->query->tag = statement_kind(AST_SELECT)->tag;
    TRY(read_into(reader, node->into_clause, create));
    unsigned params_before = reader->params_read;
    TRY(parse__select(reader, &query, &create->query->select));
    create->has_params = reader->params_read > params_before;
    return STATUS_OK;
}

static enum status
read_create_as(struct reader *reader, const PgQuery__CreateTableAsStmt *node,
               struct ast_statement *statement)
{
    struct ast_create_as *create = &statement->create_as;
    create->is_materialized = node->objtype == PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW;
    statement->tag = create->is_materialized ? "CREATE MATERIALIZED VIEW" : NULL;
    create->if_not_exists = node->if_not_exists;
    create->query = arena_new(reader->arena, struct ast_statement);
    TRY(read_into(reader, node->into, create));
    unsigned params_before = reader->params_read;
    TRY(parse__statement(reader, node->query, create->query));
    create->has_params = reader->params_read > params_before;
    return STATUS_OK;
}

/* ---- CREATE VIEW ---- */
static enum status
read_create_view(struct reader *reader, const PgQuery__ViewStmt *node,
                 struct ast_create_view *create)
{
    TRY(parse__relation(reader, node->view, &create->view));
    create->or_replace = node->replace;
    create->columns = parse__names(reader, node->n_aliases, node->aliases);
    create->query = arena_new(reader->arena, struct ast_statement);
    TRY(parse__options(reader, node->n_options, node->options, &create->options));
    if (node->with_check_option > PG_QUERY__VIEW_CHECK_OPTION__NO_CHECK_OPTION) {
        bool is_local =
            node->with_check_option == PG_QUERY__VIEW_CHECK_OPTION__LOCAL_CHECK_OPTION;
        create->options.items[create->options.count++] = (struct ast_option){
            .name = "check_option", .value = is_local ? "local" : "cascaded"};
    }
    TRY(parse__statement(reader, node->query, create->query));
    return create->query->kind != AST_CREATE_AS
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "views must not contain SELECT INTO");
}

/* ---- enums ---- */

static void
read_create_enum(struct reader *reader, const PgQuery__CreateEnumStmt *node,
                 struct ast_create_enum *create)
{
    parse__last_names(reader, node->n_type_name, node->type_name, &create->name);
    create->labels.count = (unsigned)node->n_vals;
    create->labels.items = arena_array(reader->arena, struct ast_name, node->n_vals + 1);
    for (size_t i = 0; i < node->n_vals; i++) {
        create->labels.items[i].name = parse__string(reader, node->vals[i]);
    }
}

static enum status
read_alter_enum(struct reader *reader, const PgQuery__AlterEnumStmt *node,
                struct ast_statement *statement)
{
    struct ast_alter_enum *alter = &statement->alter_enum;
    parse__last_names(reader, node->n_type_name, node->type_name, &alter->name);
    alter->label = arena_strdup(reader->arena, node->new_val);
    alter->renamed = parse__text(reader, node->old_val);
    alter->neighbor = parse__text(reader, node->new_val_neighbor);
    alter->is_after = node->new_val_is_after != 0;
    alter->if_not_exists = node->skip_if_new_val_exists != 0;
    if (alter->renamed == NULL && alter->neighbor == NULL) {
        parse__find_empty_label(reader, statement);
    }
    return STATUS_OK;
}

static enum status
read_define(struct reader *reader, const PgQuery__DefineStmt *node,
            struct ast_statement *statement)
{
    switch (node->kind) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_AGGREGATE:
        statement->kind = AST_CREATE_AGGREGATE;
        return parse__create_aggregate(reader, node, &statement->create_function);
    case PG_QUERY__OBJECT_TYPE__OBJECT_OPERATOR:
        statement->kind = AST_CREATE_OPERATOR;
        return parse__create_operator(reader, node, &statement->create_function);
    case PG_QUERY__OBJECT_TYPE__OBJECT_TYPE:
        statement->kind = AST_CREATE_BASE;
        return parse__create_base(reader, node, &statement->create_base);
    default:
        return STATUS_NOT_FOUND;
    }
}

enum status
parse__definition(struct reader *reader, const PgQuery__Node *node,
                  struct ast_statement *statement)
{
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_CREATE_STMT:
        statement->kind = AST_CREATE_TABLE;
        return read_create_table(reader, node->create_stmt, &statement->create_table);
    case PG_QUERY__NODE__NODE_CREATE_FOREIGN_TABLE_STMT:
        return read_create_foreign(reader, node->create_foreign_table_stmt, statement);
    case PG_QUERY__NODE__NODE_INDEX_STMT:
        statement->kind = AST_CREATE_INDEX;
        return read_create_index(reader, node->index_stmt, &statement->create_index);
    case PG_QUERY__NODE__NODE_DROP_SUBSCRIPTION_STMT:
        return read_drop_subscription(reader, node->drop_subscription_stmt, statement);
    case PG_QUERY__NODE__NODE_DROP_STMT:
        statement->kind = AST_DROP;
        return read_drop(reader, node->drop_stmt, statement);
    case PG_QUERY__NODE__NODE_ALTER_TABLE_STMT:
        statement->kind = AST_ALTER_TABLE;
        return parse__alter_table(reader, node->alter_table_stmt, statement);
    case PG_QUERY__NODE__NODE_RENAME_STMT:
        statement->kind = AST_RENAME;
        return parse__rename(reader, node->rename_stmt, statement);
    case PG_QUERY__NODE__NODE_ALTER_OBJECT_SCHEMA_STMT:
        statement->kind = AST_SET_SCHEMA;
        return parse__set_schema(reader, node->alter_object_schema_stmt, statement);
    case PG_QUERY__NODE__NODE_CREATE_SCHEMA_STMT:
        statement->kind = AST_CREATE_SCHEMA;
        return read_create_schema(reader, node->create_schema_stmt, &statement->create_schema);
    case PG_QUERY__NODE__NODE_ALTER_SEQ_STMT:
        statement->kind = AST_ALTER_SEQUENCE;
        return read_alter_sequence(reader, node->alter_seq_stmt, &statement->create_sequence);
    case PG_QUERY__NODE__NODE_CREATE_TABLE_AS_STMT:
        statement->kind = AST_CREATE_AS;
        return read_create_as(reader, node->create_table_as_stmt, statement);
    case PG_QUERY__NODE__NODE_COMMENT_STMT:
        statement->kind = AST_COMMENT;
        return parse__comment(reader, node->comment_stmt, &statement->comment);
    case PG_QUERY__NODE__NODE_VIEW_STMT:
        statement->kind = AST_CREATE_VIEW;
        return read_create_view(reader, node->view_stmt, &statement->create_view);
    case PG_QUERY__NODE__NODE_CREATE_SEQ_STMT:
        statement->kind = AST_CREATE_SEQUENCE;
        return read_create_sequence(reader, node->create_seq_stmt, &statement->create_sequence);
    case PG_QUERY__NODE__NODE_CREATE_CAST_STMT:
        statement->kind = AST_CREATE_CAST;
        return parse__create_cast(reader, node->create_cast_stmt, &statement->create_cast);
    case PG_QUERY__NODE__NODE_DEFINE_STMT:
        return read_define(reader, node->define_stmt, statement);
    case PG_QUERY__NODE__NODE_COMPOSITE_TYPE_STMT:
    case PG_QUERY__NODE__NODE_CREATE_RANGE_STMT:
        return parse__create_type(reader, node, statement);
    case PG_QUERY__NODE__NODE_CREATE_ENUM_STMT:
        statement->kind = AST_CREATE_ENUM;
        read_create_enum(reader, node->create_enum_stmt, &statement->create_enum);
        return STATUS_OK;
    case PG_QUERY__NODE__NODE_ALTER_ENUM_STMT:
        statement->kind = AST_ALTER_ENUM;
        return read_alter_enum(reader, node->alter_enum_stmt, statement);
    case PG_QUERY__NODE__NODE_CREATE_DOMAIN_STMT:
        statement->kind = AST_CREATE_DOMAIN;
        return parse__create_domain(reader, node->create_domain_stmt,
                                    &statement->create_domain);
    case PG_QUERY__NODE__NODE_ALTER_DOMAIN_STMT:
        statement->kind = AST_ALTER_DOMAIN;
        return parse__alter_domain(reader, node->alter_domain_stmt, &statement->alter_domain);
    case PG_QUERY__NODE__NODE_TRUNCATE_STMT:
        statement->kind = AST_TRUNCATE;
        return read_truncate(reader, node->truncate_stmt, &statement->truncate);
    default:
        return STATUS_NOT_FOUND;
    }
}
