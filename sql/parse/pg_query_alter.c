/* pg_query_alter.c: ALTER TABLE. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

static enum status
read_add_column(struct reader *reader, const PgQuery__ColumnDef *node, const char *table_name,
                struct ast_alter_command *command)
{
    command->constraints =
        arena_array(reader->arena, struct ast_constraint, node->n_constraints + 1);
    struct column_reader cr = {
        .reader = reader,
        .table_name = table_name,
        .column = &command->column,
        .constraints = command->constraints,
        .constraint_count = &command->constraint_count,
    };
    return parse__column_def(&cr, node);
}

static enum status
read_column_type(struct reader *reader, const PgQuery__ColumnDef *node,
                 struct ast_alter_command *command)
{
    if (node->coll_clause != NULL) {
        parse__last_names(reader, node->coll_clause->n_collname, node->coll_clause->collname,
                          &command->column.collation);
    }
    TRY(parse__expr(reader, node->raw_default, &command->expr));
    return parse__type(reader, node->type_name, &command->column.type);
}

static enum status
read_new_identity(struct reader *reader, const PgQuery__Constraint *node,
                  struct ast_column_def *column)
{
    struct ast_create_sequence *options = arena_new(reader->arena, struct ast_create_sequence);
    column->identity = node->generated_when[0];
    column->identity_options = options;
    return parse__sequence_options(reader, node->n_options, node->options, options);
}

/* SET GENERATED .. stands among the options of the sequence. */
static enum status
read_set_identity(struct reader *reader, const PgQuery__List *node,
                  struct ast_column_def *column)
{
    struct ast_create_sequence *options = arena_new(reader->arena, struct ast_create_sequence);
    PgQuery__Node **rest = arena_array(reader->arena, PgQuery__Node *, node->n_items + 1);
    size_t count = 0;
    for (size_t i = 0; i < node->n_items; i++) {
        const PgQuery__DefElem *element = node->items[i]->def_elem;
        if (strcmp(element->defname, "generated") == 0) {
            column->identity = (char)element->arg->integer->ival;
        } else {
            rest[count++] = node->items[i];
        }
    }
    column->identity_options = count == 0 ? NULL : options;
    return parse__sequence_options(reader, count, rest, options);
}

static enum status
read_alter_kind(struct reader *reader, const PgQuery__AlterTableCmd *node,
                struct ast_alter_command *command)
{
    static const struct {
        PgQuery__AlterTableType type;
        enum ast_alter_kind kind;
    } kinds[] = {
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AddConstraint, AST_ALTER_ADD_CONSTRAINT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AddColumn, AST_ALTER_ADD_COLUMN},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropConstraint, AST_ALTER_DROP_CONSTRAINT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ValidateConstraint, AST_ALTER_VALIDATE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ColumnDefault, AST_ALTER_COLUMN_DEFAULT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetNotNull, AST_ALTER_SET_NOT_NULL},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropNotNull, AST_ALTER_DROP_NOT_NULL},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropExpression, AST_ALTER_DROP_EXPRESSION},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AddIdentity, AST_ALTER_ADD_IDENTITY},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetIdentity, AST_ALTER_SET_IDENTITY},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropIdentity, AST_ALTER_DROP_IDENTITY},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropColumn, AST_ALTER_DROP_COLUMN},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AlterColumnType, AST_ALTER_COLUMN_TYPE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ChangeOwner, AST_ALTER_OWNER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableRowSecurity, AST_ALTER_ENABLE_POLICIES},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DisableRowSecurity, AST_ALTER_DISABLE_POLICIES},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ForceRowSecurity, AST_ALTER_FORCE_POLICIES},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_NoForceRowSecurity, AST_ALTER_NO_FORCE_POLICIES},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetRelOptions, AST_ALTER_SET_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ResetRelOptions, AST_ALTER_RESET_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetStatistics, AST_ALTER_STATISTICS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetStorage, AST_ALTER_STORAGE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetCompression, AST_ALTER_COMPRESSION},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetOptions, AST_ALTER_SET_COLUMN_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ResetOptions, AST_ALTER_RESET_COLUMN_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableTrig, AST_ALTER_ENABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableAlwaysTrig, AST_ALTER_ENABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableReplicaTrig, AST_ALTER_ENABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableTrigUser, AST_ALTER_ENABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DisableTrig, AST_ALTER_DISABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DisableTrigUser, AST_ALTER_DISABLE_TRIGGER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableTrigAll, AST_ALTER_ENABLE_ALL_TRIGGERS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DisableTrigAll, AST_ALTER_DISABLE_ALL_TRIGGERS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableRule, AST_ALTER_ENABLE_RULE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableAlwaysRule, AST_ALTER_ENABLE_RULE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_EnableReplicaRule, AST_ALTER_ENABLE_RULE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DisableRule, AST_ALTER_DISABLE_RULE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ReplicaIdentity, AST_ALTER_REPLICA_IDENTITY},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_ClusterOn, AST_ALTER_CLUSTER_ON},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropCluster, AST_ALTER_WITHOUT_CLUSTER},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropOids, AST_ALTER_WITHOUT_OIDS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetLogged, AST_ALTER_LOGGED},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetUnLogged, AST_ALTER_UNLOGGED},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AlterConstraint, AST_ALTER_CONSTRAINT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_SetTableSpace, AST_ALTER_SET_TABLESPACE},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AddInherit, AST_ALTER_INHERIT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropInherit, AST_ALTER_NO_INHERIT},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AddOf, AST_ALTER_OF},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DropOf, AST_ALTER_NOT_OF},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_GenericOptions, AST_ALTER_FOREIGN_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AlterColumnGenericOptions, AST_ALTER_FOREIGN_OPTIONS},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_AttachPartition, AST_ALTER_ATTACH},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DetachPartition, AST_ALTER_DETACH},
        {PG_QUERY__ALTER_TABLE_TYPE__AT_DetachPartitionFinalize, AST_ALTER_DETACH},
    };
    size_t i = 0;
    while (i < ARRAY_SIZE(kinds) && kinds[i].type != node->subtype) {
        i++;
    }
    if (i == ARRAY_SIZE(kinds)) {
        return parse__refuse_alter_command(reader, node->subtype);
    }
    command->kind = kinds[i].kind;
    return STATUS_OK;
}

static enum status
read_add_constraint(struct reader *reader, const PgQuery__Constraint *node,
                    struct ast_alter_command *command)
{
    TRY(parse__constraint(reader, node, &command->constraint));
    if (command->constraint.kind == AST_CONSTRAINT_NOT_NULL) {
        *command = (struct ast_alter_command){
            .kind = AST_ALTER_SET_NOT_NULL, .name = command->constraint.columns.items[0].name};
    }
    return STATUS_OK;
}

/* As pg_trigger.tgenabled. */
static char
enabled_letter(PgQuery__AlterTableType type)
{
    switch (type) {
    case PG_QUERY__ALTER_TABLE_TYPE__AT_EnableAlwaysTrig:
    case PG_QUERY__ALTER_TABLE_TYPE__AT_EnableAlwaysRule:
        return 'A';
    case PG_QUERY__ALTER_TABLE_TYPE__AT_EnableReplicaTrig:
    case PG_QUERY__ALTER_TABLE_TYPE__AT_EnableReplicaRule:
        return 'R';
    default:
        return 'O';
    }
}

static enum status
read_alter_command(struct reader *reader, const PgQuery__AlterTableCmd *node,
                   const char *table_name, struct ast_alter_command *command)
{
    TRY(read_alter_kind(reader, node, command));
    command->name = parse__text(reader, node->name);
    command->if_not_exists = node->missing_ok;
    command->cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    switch (command->kind) {
    case AST_ALTER_ADD_CONSTRAINT:
        return read_add_constraint(reader, node->def->constraint, command);
    case AST_ALTER_ADD_COLUMN:
        return read_add_column(reader, node->def->column_def, table_name, command);
    case AST_ALTER_COLUMN_TYPE:
        return read_column_type(reader, node->def->column_def, command);
    case AST_ALTER_ADD_IDENTITY:
        return read_new_identity(reader, node->def->constraint, &command->column);
    case AST_ALTER_SET_IDENTITY:
        return read_set_identity(reader, node->def->list, &command->column);
    case AST_ALTER_COLUMN_DEFAULT:
        return parse__expr(reader, node->def, &command->expr);
    case AST_ALTER_ENABLE_TRIGGER:
    case AST_ALTER_ENABLE_RULE:
        command->number = enabled_letter(node->subtype);
        return STATUS_OK;
    case AST_ALTER_REPLICA_IDENTITY:
        command->number = node->def->replica_identity_stmt->identity_type[0];
        command->name = parse__text(reader, node->def->replica_identity_stmt->name);
        return STATUS_OK;
    case AST_ALTER_SET_COLUMN_OPTIONS:
    case AST_ALTER_RESET_COLUMN_OPTIONS:
    case AST_ALTER_SET_OPTIONS:
    case AST_ALTER_RESET_OPTIONS:
        return parse__options(reader, node->def->list->n_items, node->def->list->items,
                              &command->options);
    case AST_ALTER_FOREIGN_OPTIONS:
        return parse__foreign_options(reader, node->def->list->n_items, node->def->list->items,
                                      &command->column.foreign_options);
    case AST_ALTER_STATISTICS:
        command->number = node->def->integer->ival;
        command->column_no = (unsigned)node->num;
        return STATUS_OK;
    case AST_ALTER_STORAGE:
    case AST_ALTER_COMPRESSION:
        command->word = parse__string(reader, node->def);
        return STATUS_OK;
    case AST_ALTER_CONSTRAINT:
        command->name = parse__text(reader, node->def->constraint->conname);
        command->constraint.deferrable = node->def->constraint->deferrable;
        command->constraint.deferred = node->def->constraint->initdeferred;
        return STATUS_OK;
    case AST_ALTER_ATTACH:
    case AST_ALTER_DETACH:
        command->partition.finalize =
            node->subtype == PG_QUERY__ALTER_TABLE_TYPE__AT_DetachPartitionFinalize;
        return parse__partition_command(reader, node->def->partition_cmd, &command->partition);
    case AST_ALTER_INHERIT:
    case AST_ALTER_NO_INHERIT:
        return parse__relation(reader, node->def->range_var, &command->parent);
    case AST_ALTER_OF:
        return parse__type(reader, node->def->type_name, &command->column.type);
    case AST_ALTER_OWNER:
        command->name = parse__role_name(reader, node->newowner);
        return STATUS_OK;
    default:
        return STATUS_OK;
    }
}

/* Relations of other kinds change their owner and their name like tables do. */
static const struct altered_kind {
    PgQuery__ObjectType type;
    enum ast_object_kind object;
    const char *tag;
} altered_kinds[] = {
    {PG_QUERY__OBJECT_TYPE__OBJECT_TABLE, AST_OBJECT_TABLE, "ALTER TABLE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_INDEX, AST_OBJECT_INDEX, "ALTER INDEX"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_SEQUENCE, AST_OBJECT_SEQUENCE, "ALTER SEQUENCE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_VIEW, AST_OBJECT_VIEW, "ALTER VIEW"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_MATVIEW, AST_OBJECT_MATERIALIZED, "ALTER MATERIALIZED VIEW"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_FOREIGN_TABLE, AST_OBJECT_FOREIGN_TABLE,
     "ALTER FOREIGN TABLE"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA, AST_OBJECT_SCHEMA, "ALTER SCHEMA"},
    {PG_QUERY__OBJECT_TYPE__OBJECT_TYPE, AST_OBJECT_TABLE, "ALTER TYPE"}, /* its attributes */
};

static const struct altered_kind *
find_altered_kind(PgQuery__ObjectType type)
{
    for (size_t i = 0; i < ARRAY_SIZE(altered_kinds); i++) {
        if (altered_kinds[i].type == type) {
            return &altered_kinds[i];
        }
    }
    return NULL;
}

static enum status
read_renamed(struct reader *reader, const PgQuery__RenameStmt *node, struct ast_rename *rename)
{
    switch (node->rename_type) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_ATTRIBUTE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_COLUMN:
        rename->kind = AST_RENAME_COLUMN;
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_TABCONSTRAINT:
        rename->kind = AST_RENAME_CONSTRAINT;
        break;
    case PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA:
        rename->kind = AST_RENAME_SCHEMA;
        return STATUS_OK;
    default:
        rename->kind = AST_RENAME_RELATION;
    }
    return parse__relation(reader, node->relation, &rename->relation);
}

enum status
parse__rename(struct reader *reader, const PgQuery__RenameStmt *node,
              struct ast_statement *statement)
{
    PgQuery__ObjectType type = node->rename_type;
    if (parse__moved_type(reader, type, node->object, statement)) {
        statement->move_type.new_name = parse__text(reader, node->newname);
        return STATUS_OK;
    }
    if (type == PG_QUERY__OBJECT_TYPE__OBJECT_DOMCONSTRAINT) {
        statement->kind = AST_ALTER_DOMAIN;
        statement->alter_domain =
            (struct ast_alter_domain){.kind = AST_DOMAIN_RENAME_CHECK,
                                      .constraint = parse__text(reader, node->subname),
                                      .new_name = parse__text(reader, node->newname)};
        parse__last_names(reader, node->object->list->n_items, node->object->list->items,
                          &statement->alter_domain.name);
        return STATUS_OK;
    }
    if (type == PG_QUERY__OBJECT_TYPE__OBJECT_COLUMN ||
        type == PG_QUERY__OBJECT_TYPE__OBJECT_ATTRIBUTE) {
        type = node->relation_type;
    } else if (type == PG_QUERY__OBJECT_TYPE__OBJECT_TABCONSTRAINT) {
        type = PG_QUERY__OBJECT_TYPE__OBJECT_TABLE;
    }
    const struct altered_kind *kind = find_altered_kind(type);
    if (kind == NULL) {
        return parse__refuse_object(reader, "ALTER", type, " .. RENAME");
    }
    statement->tag = kind->tag;
    statement->rename.object = kind->object;
    statement->rename.cascade = node->behavior == PG_QUERY__DROP_BEHAVIOR__DROP_CASCADE;
    statement->rename.name = parse__text(reader, node->subname);
    statement->rename.new_name = parse__text(reader, node->newname);
    statement->rename.if_exists = node->missing_ok;
    return read_renamed(reader, node, &statement->rename);
}

enum status
parse__set_schema(struct reader *reader, const PgQuery__AlterObjectSchemaStmt *node,
                  struct ast_statement *statement)
{
    const struct altered_kind *kind = find_altered_kind(node->object_type);
    if (parse__moved_type(reader, node->object_type, node->object, statement)) {
        statement->move_type.new_schema = parse__text(reader, node->newschema);
        return STATUS_OK;
    }
    if (kind == NULL || node->relation == NULL) {
        return parse__refuse_object(reader, "ALTER", node->object_type, " .. SET SCHEMA");
    }
    statement->tag = kind->tag;
    statement->set_schema.object = kind->object;
    statement->set_schema.schema = parse__text(reader, node->newschema);
    statement->set_schema.if_exists = node->missing_ok;
    return parse__relation(reader, node->relation, &statement->set_schema.relation);
}

enum status
parse__alter_table(struct reader *reader, const PgQuery__AlterTableStmt *node,
                   struct ast_statement *statement)
{
    struct ast_alter_table *alter = &statement->alter_table;
    const struct altered_kind *kind = find_altered_kind(node->objtype);
    if (kind == NULL) {
        return parse__refuse_object(reader, "ALTER", node->objtype, "");
    }
    statement->tag = kind->tag;
    TRY(parse__relation(reader, node->relation, &alter->table));
    alter->object = kind->object;
    if (node->objtype == PG_QUERY__OBJECT_TYPE__OBJECT_TYPE) {
        statement->kind = AST_ALTER_COMPOSITE;
    }
    alter->if_exists = node->missing_ok;
    alter->command_count = (unsigned)node->n_cmds;
    alter->commands = arena_array(reader->arena, struct ast_alter_command, node->n_cmds);
    for (size_t i = 0; i < node->n_cmds; i++) {
        TRY(read_alter_command(reader, node->cmds[i]->alter_table_cmd, alter->table.name,
                               &alter->commands[i]));
    }
    return STATUS_OK;
}
