/* partition_alter.c: ALTER TABLE of partitioned tables and of partitions. A command about a
 * column runs on each partition, too; constraints and indexes follow by partition_inherit.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "sql/define/common.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/session/session.h"

/* ---- what is refused ---- */
static enum status
refuse(struct sql_context *cx, const char *sqlstate, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, sqlstate, "%s", message);
}

static bool
inherits_constraint(const struct table_def *table, const char *name)
{
    bool found = false;
    for (unsigned i = 0; i < table->constraint_count; i++) {
        found |=
            table->constraints[i].is_inherited && strcmp(table->constraints[i].name, name) == 0;
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        found |= index->parent.v != 0 && index->constraint_name != NULL &&
                 strcmp(index->constraint_name, name) == 0;
    }
    return found;
}

/* Why a partition does not take a command about one of its columns; NULL: it does. */
static const char *
column_fault(struct arena *arena, const struct table_def *parent,
             const struct ast_alter_command *command)
{
    unsigned no = ddl_column_no(parent, command->name);
    if (no == parent->column_count) {
        return NULL;
    }
    const struct column_def *column = &parent->columns[no];
    switch (command->kind) {
    case AST_ALTER_DROP_COLUMN:
        return arena_printf(arena, "cannot drop inherited column \"%s\"", column->name);
    case AST_ALTER_COLUMN_TYPE:
        return arena_printf(arena, "cannot alter inherited column \"%s\"", column->name);
    case AST_ALTER_DROP_EXPRESSION:
        return "cannot drop generation expression from inherited column";
    case AST_ALTER_DROP_NOT_NULL:
        return column->not_null
                   ? arena_printf(arena, "column \"%s\" is marked NOT NULL in parent table",
                                  column->name)
                   : NULL;
    default:
        return NULL;
    }
}

static enum status
check_partition(struct sql_context *cx, const struct table_def *table,
                const struct ast_alter_command *command)
{
    const struct table_def *parent;
    bool drops = command->kind == AST_ALTER_DROP_CONSTRAINT;
    if (command->kind == AST_ALTER_ADD_COLUMN) {
        return refuse(cx, SQLSTATE_WRONG_OBJECT_TYPE, "cannot add column to a partition");
    }
    if ((drops || command->kind == AST_ALTER_CONSTRAINT) &&
        inherits_constraint(table, command->name)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot %s inherited constraint \"%s\" of relation \"%s\"",
                         drops ? "drop" : "alter", command->name, table->name);
    }
    TRY(catalog_table_by_id(cx, table->parent, &parent));
    if (command->kind == AST_ALTER_DROP_NOT_NULL &&
        txn_isolation(cx->txn) == ISOLATION_REPEATABLE_READ) { /* the parent may have it now */
        TRY(catalog_check_rules_unchanged(cx, parent));
    }
    const char *fault = command->name == NULL ? NULL : column_fault(cx->arena, parent, command);
    return fault == NULL ? STATUS_OK : refuse(cx, SQLSTATE_INVALID_TABLE_DEFINITION, fault);
}

static bool
is_check(const struct table_def *table, const char *name, bool *is_inherited_out)
{
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        if (constraint->kind == CONSTRAINT_CHECK && strcmp(constraint->name, name) == 0) {
            *is_inherited_out = constraint->is_inherited;
            return true;
        }
    }
    return false;
}

static enum status
check_only(struct sql_context *cx, const struct table_def *table,
           const struct ast_alter_command *command)
{
    const char *sqlstate = SQLSTATE_INVALID_TABLE_DEFINITION;
    bool is_inherited;
    if (command->kind == AST_ALTER_DROP_CONSTRAINT &&
        !is_check(table, command->name, &is_inherited)) {
        return STATUS_OK; /* as in PostgreSQL, a key leaves the partitions all the same */
    }
    switch (command->kind) {
    case AST_ALTER_ADD_COLUMN:
        return refuse(cx, sqlstate, "column must be added to child tables too");
    case AST_ALTER_COLUMN_TYPE:
        return diag_fail(cx->diag, STATUS_INVALID, sqlstate,
                         "type of inherited column \"%s\" must be changed in child tables too",
                         command->name);
    case AST_ALTER_DROP_EXPRESSION:
        return refuse(cx, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
    case AST_ALTER_DROP_COLUMN:
    case AST_ALTER_DROP_CONSTRAINT:
    case AST_ALTER_DROP_NOT_NULL:
        diag_fail(cx->diag, STATUS_INVALID, sqlstate,
                  "cannot %s from only the partitioned table when partitions exist",
                  command->kind == AST_ALTER_DROP_COLUMN ? "drop column" : "remove constraint");
        diag_hint(cx->diag, "Do not specify the ONLY keyword.");
        return STATUS_INVALID;
    default:
        return STATUS_OK;
    }
}

static enum status
check_constraint(struct sql_context *cx, const struct table_def *table,
                 const struct ast_constraint *constraint)
{
    if (constraint->using_index != NULL) {
        return refuse(
            cx, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
    }
    if (constraint->kind != AST_CONSTRAINT_FOREIGN || !constraint->not_valid) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
              "cannot add NOT VALID foreign key on partitioned table \"%s\" referencing "
              "relation \"%s\"",
              table->name, constraint->references.table.name);
    diag_detail(cx->diag, "This feature is not yet supported on partitioned tables.");
    return STATUS_INVALID;
}

static bool
reaches_partitions(enum ast_alter_kind kind)
{
    switch (kind) {
    case AST_ALTER_ADD_COLUMN:
    case AST_ALTER_DROP_COLUMN:
    case AST_ALTER_COLUMN_TYPE:
    case AST_ALTER_COLUMN_DEFAULT:
    case AST_ALTER_DROP_NOT_NULL:
    case AST_ALTER_DROP_EXPRESSION:
    case AST_ALTER_STATISTICS:
    case AST_ALTER_STORAGE:
    case AST_ALTER_ENABLE_ALL_TRIGGERS:
    case AST_ALTER_DISABLE_ALL_TRIGGERS:
        return true;
    default:
        return false;
    }
}

/* As in PostgreSQL, keys and triggers need only the owner of the parent. */
static bool
changes_partitions(const struct table_def *table, const struct ast_alter_command *command)
{
    bool is_inherited;
    switch (command->kind) {
    case AST_ALTER_ADD_CONSTRAINT:
        return command->constraint.kind == AST_CONSTRAINT_CHECK;
    case AST_ALTER_DROP_CONSTRAINT:
    case AST_ALTER_VALIDATE:
        return is_check(table, command->name, &is_inherited);
    case AST_ALTER_SET_NOT_NULL:
        return true;
    case AST_ALTER_ENABLE_ALL_TRIGGERS:
    case AST_ALTER_DISABLE_ALL_TRIGGERS:
        return false;
    default:
        return reaches_partitions(command->kind);
    }
}

/* A default or a CHECK in the partition of another role would run as that role. */
static enum status
require_owner_below(struct sql_context *cx, const struct table_def *table)
{
    struct partition_tree tree;
    TRY(catalog_staying_tree(cx, table, &tree));
    for (unsigned i = 1; i < tree.count; i++) {
        TRY(access_require(cx, ACL_RELATION, tree.tables[i]->id.v, RIGHT_OWNER));
    }
    return STATUS_OK;
}

/* Can a table that the command passes by no longer be read and written as a partition? */
static bool
parts_detaching(const struct ast_alter_command *command)
{
    switch (command->kind) {
    case AST_ALTER_ADD_COLUMN:
    case AST_ALTER_DROP_COLUMN:
    case AST_ALTER_COLUMN_TYPE:
    case AST_ALTER_DROP_EXPRESSION:
    case AST_ALTER_SET_NOT_NULL:
        return true;
    case AST_ALTER_ADD_CONSTRAINT:
        return command->constraint.kind == AST_CONSTRAINT_FOREIGN ||
               command->constraint.kind == AST_CONSTRAINT_PRIMARY;
    default:
        return false;
    }
}

static enum status
check_partitioned(struct sql_context *cx, const struct table_def *table,
                  const struct ast_alter_command *command, bool only)
{
    bool has_partitions = table->partitioning->count > 0;
    TRY(only && has_partitions ? check_only(cx, table, command) : STATUS_OK);
    TRY(!only && changes_partitions(table, command) ? require_owner_below(cx, table)
                                                    : STATUS_OK);
    TRY(parts_detaching(command) || command->kind == AST_ALTER_DROP_CONSTRAINT
            ? partition__leave_detaching(cx->session, table, parts_detaching(command))
            : STATUS_OK);
    switch (command->kind) {
    case AST_ALTER_ADD_CONSTRAINT:
        return check_constraint(cx, table, &command->constraint);
    case AST_ALTER_ADD_COLUMN:
        return command->column.identity == 0 || !has_partitions
                   ? STATUS_OK
                   : refuse(cx, SQLSTATE_INVALID_TABLE_DEFINITION,
                            "cannot recursively add identity column to table that has child "
                            "tables");
    case AST_ALTER_SET_OPTIONS:
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "unrecognized parameter \"%s\"", command->options.items[0].name);
    case AST_ALTER_CLUSTER_ON:
    case AST_ALTER_WITHOUT_CLUSTER:
        return refuse(cx, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "cannot mark index clustered in partitioned table");
    default:
        return STATUS_OK;
    }
}

enum status
partition__check_alter(struct sql_context *cx, const struct table_def *table,
                       const struct ast_alter_table *statement)
{
    if (table_is_detaching(table)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "cannot alter partition \"%s\" with an incomplete detach", table->name);
        return partition__hint_finalize(cx);
    }
    for (unsigned i = 0; i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        TRY(table->parent.v == 0 ? STATUS_OK : check_partition(cx, table, command));
        TRY(table->partitioning == NULL
                ? STATUS_OK
                : check_partitioned(cx, table, command, statement->table.only));
    }
    return STATUS_OK;
}

enum status
partition__check_drop_index(struct sql_context *cx, const struct index_def *index)
{
    const char *schema, *parent;
    if (index->parent.v == 0) {
        return STATUS_OK;
    }
    TRY(catalog_relation_name(cx, index->parent.v, &schema, &parent));
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop index %s because index %s requires it", index->name, parent);
    diag_hint(cx->diag, "You can drop index %s instead.", parent);
    return STATUS_INVALID;
}

/* ---- what reaches the partitions ---- */
static bool
sets_default(const struct ast_alter_table *statement, const char *column)
{
    for (unsigned i = 0; i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        if (command->kind == AST_ALTER_COLUMN_DEFAULT && strcmp(command->name, column) == 0) {
            return true;
        }
    }
    return false;
}

/* A new column is added as the parent has it now: a serial one with the parent's sequence. But
 * existing rows get the default that ADD COLUMN names, not that of a SET DEFAULT behind it. */
static enum status
take_new_column(struct sql_session *session, const struct table_def *parent,
                const struct ast_alter_table *statement, struct ast_alter_command *command)
{
    const struct ast_column_def written = command->column;
    bool has_other_default = sets_default(statement, written.name);
    struct ast_create_table all;
    if (has_other_default && written.serial_bytes != 0) {
        return refuse(session_context(session), SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "adding a serial column to a partitioned table and changing its default "
                      "in one statement is not supported");
    }
    TRY(partition__columns_of(session, parent, &all));
    for (unsigned i = 0; i < all.column_count; i++) {
        if (strcmp(all.columns[i].name, command->column.name) == 0) {
            command->column = all.columns[i];
        }
    }
    command->column.type.dimensions = written.type.dimensions;
    command->column.compression = written.compression;
    if (has_other_default) {
        command->column.default_expr = written.default_expr;
    }
    command->constraint_count = 0;
    return STATUS_OK;
}

/* Partitions have copies of the row triggers, under the same names. */
static bool
switches_row_trigger(const struct table_def *parent, const struct ast_alter_command *command)
{
    if (command->kind != AST_ALTER_ENABLE_TRIGGER &&
        command->kind != AST_ALTER_DISABLE_TRIGGER) {
        return false;
    }
    if (command->name == NULL) {
        return table_has_trigger(parent, TRIGGER_ROW);
    }
    const struct trigger_def *trigger = trigger_by_name(parent, command->name);
    return trigger != NULL && (trigger->type & TRIGGER_ROW) != 0;
}

static enum status
make_statement(struct sql_session *session, const struct table_def *parent,
               const struct ast_alter_table *statement, struct ast_alter_table *out)
{
    *out = (struct ast_alter_table){.commands = arena_array(session_context(session)->arena,
                                                            struct ast_alter_command,
                                                            statement->command_count)};
    for (unsigned i = 0; !statement->table.only && i < statement->command_count; i++) {
        if (reaches_partitions(statement->commands[i].kind) ||
            switches_row_trigger(parent, &statement->commands[i])) {
            struct ast_alter_command *command = &out->commands[out->command_count++];
            *command = statement->commands[i];
            TRY(command->kind == AST_ALTER_ADD_COLUMN
                    ? take_new_column(session, parent, statement, command)
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

enum status
partition__alter_below(struct sql_session *session, struct object_id id,
                       const struct ast_alter_table *statement)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    struct ast_alter_table below;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, id, &table));
    if (table->partitioning == NULL) {
        return STATUS_OK;
    }
    TRY(make_statement(session, table, statement, &below));
    TRY(catalog_staying_tree(cx, table, &tree));
    for (unsigned i = 1; below.command_count > 0 && i < tree.count; i++) {
        TRY(ddl__check_idle(session, tree.tables[i], "ALTER TABLE"));
        TRY(ddl__run_commands(session, tree.tables[i]->id, &below, NULL));
    }
    TRY(partition__pass_down(session, id, statement->table.only));
    return partition__check_waiting_keys(session, &tree);
}

/* ---- RENAME ---- */
enum status
partition__rename_below(struct sql_context *cx, const struct table_def *table,
                        const struct ast_rename *rename)
{
    bool is_column = rename->kind == AST_RENAME_COLUMN, is_inherited = table->parent.v != 0;
    const char *what = is_column ? "column" : "constraint";
    struct partition_tree tree;
    if (table->parent.v == 0 && table->partitioning == NULL) {
        return STATUS_OK;
    }
    if (!is_column && !is_check(table, rename->name, &is_inherited)) {
        return STATUS_OK; /* keys are linked by their ids */
    }
    if (is_inherited) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot rename inherited %s \"%s\"", what, rename->name);
    }
    TRY(partition__leave_detaching(cx->session, table, is_column));
    TRY(catalog_staying_tree(cx, table, &tree));
    if (rename->relation.only && tree.count > 1) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "inherited %s \"%s\" must be renamed in child tables too", what,
                         rename->name);
    }
    for (unsigned i = 1; i < tree.count; i++) {
        const struct table_def *below = tree.tables[i];
        TRY(access_require(cx, ACL_RELATION, below->id.v, RIGHT_OWNER));
        TRY(is_column ? STATUS_OK : ddl__check_constraint_name(cx, below, rename->new_name));
        TRY(is_column
                ? catalog_rename_column(cx, below->id, ddl_column_no(below, rename->name) + 1,
                                        rename->new_name)
                : catalog_rename_constraint(cx, below->id, rename->name, rename->new_name));
    }
    return STATUS_OK;
}
