/* inherit_alter.c: how ALTER TABLE and RENAME reach the tables that inherit.
 *
 * What a table gains or loses goes from each parent to its own children, because a child counts
 * its parents. Any other change is made once in each table of the tree.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/define/common.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/partition/partition.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

static const struct column_def *
column_named(const struct table_def *table, const char *name)
{
    const unsigned no = ddl_column_no(table, name);
    return no < table->column_count ? &table->columns[no] : NULL;
}

/* That of the column or else the CHECK of this name; NULL: the table has none. */
static const struct origin *
origin_of(const struct table_def *table, bool is_column, const char *name)
{
    const struct column_def *column = is_column ? column_named(table, name) : NULL;
    const struct constraint_def *check = is_column ? NULL : inherit__check_named(table, name);
    return column != NULL ? &column->origin : check != NULL ? &check->origin : NULL;
}

/* Does the command run as it is on each table of the tree? */
static bool
is_repeated(enum ast_alter_kind kind)
{
    return kind == AST_ALTER_COLUMN_DEFAULT || kind == AST_ALTER_SET_NOT_NULL ||
           kind == AST_ALTER_DROP_NOT_NULL || kind == AST_ALTER_DROP_EXPRESSION ||
           kind == AST_ALTER_STATISTICS || kind == AST_ALTER_STORAGE;
}

static bool
may_reach_children(const struct ast_alter_command *command, bool only)
{
    switch (command->kind) {
    case AST_ALTER_DROP_COLUMN:
    case AST_ALTER_DROP_CONSTRAINT:
        return true;
    case AST_ALTER_ADD_CONSTRAINT:
        return !only && (command->constraint.kind == AST_CONSTRAINT_PRIMARY ||
                         (command->constraint.kind == AST_CONSTRAINT_CHECK &&
                          !command->constraint.no_inherit));
    case AST_ALTER_ADD_COLUMN:
    case AST_ALTER_COLUMN_TYPE:
    case AST_ALTER_VALIDATE:
        return !only;
    default:
        return !only && is_repeated(command->kind);
    }
}

enum status
inherit__lock_for_alter(struct sql_session *session, struct object_id table,
                        const struct ast_alter_table *statement, enum table_lock_mode mode)
{
    struct partition_tree tree;
    for (unsigned i = 0; i < statement->command_count; i++) {
        if (may_reach_children(&statement->commands[i], statement->table.only)) {
            return inherit__lock_tree(session, table, mode, &tree);
        }
    }
    return STATUS_OK;
}

/* The newest definition of a child that the statement is about to change. */
static enum status
open_child(struct sql_session *session, struct object_id id, const struct table_def **child_out)
{
    struct sql_context *cx = session_context(session);
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(access_require(cx, ACL_RELATION, id.v, RIGHT_OWNER));
    TRY(catalog_table_by_id(cx, id, child_out));
    return ddl__check_idle(session, *child_out, "ALTER TABLE");
}

/* ---- what is refused ---- */
/* Only its own session can change a temporary table. */
static enum status
refuse_hidden_children(struct sql_context *cx, const struct table_def *table, bool only)
{
    struct partition_tree tree = {1, &table};
    TRY(only ? STATUS_OK : catalog_inheritance_tree(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        if (references_has_hidden_child(cx, tree.tables[i]->id)) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "cannot alter temporary tables of other sessions");
        }
    }
    return STATUS_OK;
}

/* Does the command change the children, or is it refused under ONLY if there are some? */
static bool
concerns_children(const struct table_def *table, const struct ast_alter_command *command,
                  bool only)
{
    const struct constraint_def *check;
    switch (command->kind) {
    case AST_ALTER_DROP_CONSTRAINT:
        return inherit__passes_down(inherit__check_named(table, command->name));
    case AST_ALTER_VALIDATE:
        check = inherit__check_named(table, command->name);
        return inherit__passes_down(check) && !check->validated;
    case AST_ALTER_ADD_CONSTRAINT:
        return may_reach_children(command,
                                  only && command->constraint.kind == AST_CONSTRAINT_PRIMARY);
    case AST_ALTER_ADD_COLUMN:
        return column_named(table, command->column.name) == NULL;
    case AST_ALTER_DROP_COLUMN:
    case AST_ALTER_COLUMN_TYPE:
    case AST_ALTER_DROP_EXPRESSION:
        return column_named(table, command->name) != NULL;
    default:
        return may_reach_children(command, only);
    }
}

static const char *
fault_for_parents(struct arena *arena, const struct table_def *table,
                  const struct ast_alter_command *command)
{
    const enum ast_alter_kind kind = command->kind;
    if (kind == AST_ALTER_DROP_CONSTRAINT) {
        const struct constraint_def *check = inherit__check_named(table, command->name);
        return check == NULL || check->origin.parent_count == 0
                   ? NULL
                   : arena_printf(arena,
                                  "cannot drop inherited constraint \"%s\" of relation \"%s\"",
                                  check->name, table->name);
    }
    if (kind != AST_ALTER_DROP_COLUMN && kind != AST_ALTER_COLUMN_TYPE &&
        kind != AST_ALTER_DROP_EXPRESSION) {
        return NULL;
    }
    const struct column_def *column = column_named(table, command->name);
    if (column == NULL || column->origin.parent_count == 0) {
        return NULL;
    }
    return kind == AST_ALTER_DROP_EXPRESSION
               ? "cannot drop generation expression from inherited column"
               : arena_printf(arena, "cannot %s inherited column \"%s\"",
                              kind == AST_ALTER_DROP_COLUMN ? "drop" : "alter", column->name);
}

static const char *
fault_for_children(struct arena *arena, const struct table_def *table,
                   const struct ast_alter_command *command, bool only)
{
    const struct constraint_def *check;
    switch (command->kind) {
    case AST_ALTER_ADD_COLUMN:
        return column_named(table, command->column.name) != NULL ? NULL
               : only ? "column must be added to child tables too"
               : command->column.identity != 0
                   ? "cannot recursively add identity column to table that has child tables"
                   : NULL;
    case AST_ALTER_COLUMN_TYPE:
        return only && column_named(table, command->name) != NULL
                   ? arena_printf(
                         arena,
                         "type of inherited column \"%s\" must be changed in child tables too",
                         command->name)
                   : NULL;
    case AST_ALTER_VALIDATE:
        check = inherit__check_named(table, command->name);
        return only && inherit__passes_down(check) && !check->validated
                   ? "constraint must be validated on child tables too"
                   : NULL;
    default:
        return NULL;
    }
}

enum status
inherit__check_command(struct sql_context *cx, const struct table_def *table,
                       const struct ast_alter_command *command, bool only)
{
    const char *fault =
        table->parent_count > 0 ? fault_for_parents(cx->arena, table, command) : NULL;
    if (table->child_count > 0 && only && command->kind == AST_ALTER_DROP_EXPRESSION) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
    }
    if (fault == NULL && table->child_count > 0) {
        fault = fault_for_children(cx->arena, table, command, only);
    }
    if (fault != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION, "%s",
                         fault);
    }
    return concerns_children(table, command, only) ? refuse_hidden_children(cx, table, only)
                                                   : STATUS_OK;
}

/* ---- what a parent gains ---- */
static enum status
merge_column(struct sql_session *session, const struct column_def *added,
             const struct table_def *child, const struct column_def *own)
{
    struct sql_context *cx = session_context(session);
    TRY(partition__require_type(cx, added, child, own));
    session_notice(session, session_sink(session), "NOTICE", SQLSTATE_SUCCESS,
                   "merging definition of column \"%s\" for child \"%s\"", own->name,
                   child->name);
    return catalog_set_column_origin(
        cx, child->id, own->attribute_no,
        (struct origin){own->origin.is_local, own->origin.parent_count + 1});
}

/* `command` adds the column as `added` is in the table that the statement names. */
static enum status
add_column_below(struct sql_session *session, const struct table_def *parent,
                 const struct column_def *added, const struct ast_alter_command *command)
{
    for (unsigned i = 0; i < parent->child_count; i++) {
        const struct table_def *child;
        TRY(open_child(session, parent->children[i], &child));
        const struct column_def *own = column_named(child, added->name);
        if (own != NULL) {
            TRY(merge_column(session, added, child, own));
            continue;
        }
        TRY(ddl__add_column(session, child->id, command, NULL));
        TRY(catalog_set_column_origin(session_context(session), child->id,
                                      child->column_count + 1, ORIGIN_OF_PARENT));
        TRY(add_column_below(session, child, added, command));
    }
    return STATUS_OK;
}

/* The children of a serial column use the parent's sequence. */
static enum status
pass_column(struct sql_session *session, const struct table_def *before,
            const struct ast_column_def *written)
{
    const struct table_def *table;
    struct ast_create_table all;
    TRY(catalog_table_by_id(session_context(session), before->id, &table));
    if (table->column_count == before->column_count) {
        return STATUS_OK; /* IF NOT EXISTS has found it */
    }
    TRY(partition__columns_of(session, table, &all));
    struct ast_alter_command command = {.kind = AST_ALTER_ADD_COLUMN,
                                        .column = all.columns[all.column_count - 1]};
    command.column.type.dimensions = written->type.dimensions;
    command.column.compression = written->compression;
    return add_column_below(session, table, &table->columns[before->column_count], &command);
}

/* Passes down the CHECKs that the table has gained. One that was merged is no gain. */
static enum status
pass_checks(struct sql_session *session, const struct table_def *before, bool only)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *child;
    TRY(catalog_table_by_id(cx, before->id, &table));
    for (unsigned k = 0; k < table->constraint_count; k++) {
        const struct constraint_def *check = &table->constraints[k];
        if (!inherit__passes_down(check) || inherit__check_named(before, check->name) != NULL) {
            continue;
        }
        for (unsigned i = 0; i < table->child_count; i++) {
            if (only) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                                 "constraint must be added to child tables too");
            }
            TRY(open_child(session, table->children[i], &child));
            TRY(inherit__copy_check(session, table, check, child->id));
            TRY(pass_checks(session, child, false));
        }
    }
    return STATUS_OK;
}

/* ---- what a parent loses ---- */
/* A child keeps what it has declared itself or has from another parent, and all under ONLY. */
static enum status
drop_below(struct sql_session *session, const struct table_def *parent,
           const struct ast_alter_command *command, bool only)
{
    struct sql_context *cx = session_context(session);
    const bool is_column = command->kind == AST_ALTER_DROP_COLUMN;
    for (unsigned i = 0; i < parent->child_count; i++) {
        const struct table_def *child;
        TRY(open_child(session, parent->children[i], &child));
        const struct origin *had = origin_of(child, is_column, command->name);
        if (had == NULL) {
            continue; /* CASCADE has taken it */
        }
        const struct origin origin = {had->is_local || only, had->parent_count - 1};
        if (origin.is_local || origin.parent_count > 0) {
            TRY(is_column ? catalog_set_column_origin(
                                cx, child->id, ddl_column_no(child, command->name) + 1, origin)
                          : catalog_set_check_origin(
                                cx, inherit__check_named(child, command->name)->id, origin));
            continue;
        }
        TRY(drop_below(session, child, command, false));
        TRY((is_column ? ddl__drop_column : ddl__drop_constraint)(session, child->id, command,
                                                                  session_sink(session)));
    }
    return STATUS_OK;
}

/* ---- changes of the whole tree ---- */
static enum status
repeat_below(struct sql_session *session, const struct table_def *table,
             const struct ast_alter_command *command)
{
    struct partition_tree tree;
    TRY(catalog_inheritance_tree(session_context(session), table, &tree));
    for (unsigned i = 1; i < tree.count; i++) {
        TRY(open_child(session, tree.tables[i]->id, &table));
        TRY(ddl__run_command(session, table->id, command));
    }
    return STATUS_OK;
}

/* The key stays with the table, but its columns become NOT NULL in the children, too. */
static enum status
pass_primary_key(struct sql_session *session, struct object_id id)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(session_context(session), id, &table));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *key = &table->indexes[i];
        for (unsigned k = 0;
             key->constraint == CONSTRAINT_PRIMARY && k < key->storage.column_count; k++) {
            const struct ast_alter_command command = {
                .kind = AST_ALTER_SET_NOT_NULL,
                .name = table->columns[key->storage.columns[k].column_no].name};
            TRY(repeat_below(session, table, &command));
        }
    }
    return STATUS_OK;
}

enum status
inherit__alter_below(struct sql_session *session, const struct table_def *before,
                     const struct ast_alter_command *command, bool only)
{
    const struct constraint_def *check;
    if (before->child_count == 0) {
        return STATUS_OK;
    }
    switch (command->kind) {
    case AST_ALTER_ADD_COLUMN:
        return pass_column(session, before, &command->column);
    case AST_ALTER_ADD_CONSTRAINT:
        return command->constraint.kind == AST_CONSTRAINT_PRIMARY && !only
                   ? pass_primary_key(session, before->id)
                   : pass_checks(session, before, only);
    case AST_ALTER_DROP_COLUMN:
        return column_named(before, command->name) != NULL
                   ? drop_below(session, before, command, only)
                   : STATUS_OK;
    case AST_ALTER_DROP_CONSTRAINT:
        return inherit__passes_down(inherit__check_named(before, command->name))
                   ? drop_below(session, before, command, only)
                   : STATUS_OK;
    case AST_ALTER_VALIDATE:
        check = inherit__check_named(before, command->name);
        return inherit__passes_down(check) && !check->validated
                   ? repeat_below(session, before, command)
                   : STATUS_OK;
    default:
        return is_repeated(command->kind) && !only ? repeat_below(session, before, command)
                                                   : STATUS_OK;
    }
}

/* Does a table of the tree have the column or CHECK from a parent outside of the tree, too? */
static bool
has_other_source(const struct partition_tree *tree, const struct table_def *table,
                 struct origin origin)
{
    if (table == tree->tables[0]) {
        return origin.parent_count > 0;
    }
    int32_t inside = 0;
    for (unsigned i = 0; origin.parent_count > 1 && i < tree->count; i++) {
        inside += table_has_parent(table, tree->tables[i]->id);
    }
    return origin.parent_count > MAX(inside, 1);
}

static enum status
check_retypable(struct sql_context *cx, const struct partition_tree *tree,
                const struct ast_alter_command *command, bool only)
{
    TRY(inherit__check_command(cx, tree->tables[0], command, only));
    for (unsigned i = 1; i < tree->count; i++) {
        const struct table_def *child = tree->tables[i];
        const struct column_def *column = column_named(child, command->name);
        if (column != NULL && has_other_source(tree, child, column->origin)) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                             "cannot alter inherited column \"%s\" of relation \"%s\"",
                             column->name, child->name);
        }
    }
    return STATUS_OK;
}

/* The number of the first command that changes the type of a column that the CHECK reads. */
static unsigned
first_retyping(const struct table_def *table, const struct constraint_def *check,
               const struct ast_alter_table *statement)
{
    for (unsigned i = 0; i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        for (unsigned k = 0; command->kind == AST_ALTER_COLUMN_TYPE && k < check->column_count;
             k++) {
            if (check->columns[k] == ddl_column_no(table, command->name) + 1) {
                return i;
            }
        }
    }
    return statement->command_count;
}

/* PostgreSQL makes the CHECKs anew, so a child merges those of its further parents, and then
 * its own. */
static void
tell_of_merges(struct sql_session *session, const struct table_def *child,
               const struct ast_alter_table *statement, bool of_own)
{
    for (unsigned no = 0; no < statement->command_count; no++) {
        for (unsigned k = 0; k < child->constraint_count; k++) {
            const struct constraint_def *check = &child->constraints[k];
            if (!inherit__passes_down(check) || check->origin.parent_count == 0 ||
                first_retyping(child, check, statement) != no) {
                continue;
            }
            for (int n = of_own ? check->origin.is_local : check->origin.parent_count - 1;
                 n > 0; n--) {
                session_notice(session, session_sink(session), "NOTICE", SQLSTATE_SUCCESS,
                               "merging constraint \"%s\" with inherited definition",
                               check->name);
            }
        }
    }
}

enum status
inherit__alter_types(struct sql_session *session, struct object_id id,
                     const struct ast_alter_table *statement, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct partition_tree tree = {0};
    const struct table_def *table;
    for (unsigned i = 0; i < statement->command_count; i++) {
        if (statement->commands[i].kind == AST_ALTER_COLUMN_TYPE) {
            TRY(catalog_table_by_id(cx, id, &table));
            TRY(catalog_inheritance_tree(cx, table, &tree));
            TRY(check_retypable(cx, &tree, &statement->commands[i], statement->table.only));
        }
    }
    for (unsigned pass = 0; pass < 2; pass++) {
        for (unsigned i = 1; i < tree.count; i++) {
            tell_of_merges(session, tree.tables[i], statement, pass == 1);
        }
    }
    TRY(ddl__alter_types(session, id, statement, sink));
    for (unsigned i = 1; i < tree.count; i++) {
        TRY(open_child(session, tree.tables[i]->id, &table));
        TRY(ddl__alter_types(session, table->id, statement, sink));
    }
    return STATUS_OK;
}

/* ---- RENAME ---- */
static enum status
rename_in_child(struct sql_context *cx, const struct table_def *child,
                const struct ast_rename *rename)
{
    TRY(access_require(cx, ACL_RELATION, child->id.v, RIGHT_OWNER));
    if (rename->kind != AST_RENAME_COLUMN) {
        TRY(ddl__check_constraint_name(cx, child, rename->new_name));
        return catalog_rename_constraint(cx, child->id, rename->name, rename->new_name);
    }
    if (column_named(child, rename->new_name) != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                         "column \"%s\" of relation \"%s\" already exists", rename->new_name,
                         child->name);
    }
    return catalog_rename_column(cx, child->id, ddl_column_no(child, rename->name) + 1,
                                 rename->new_name);
}

enum status
inherit__rename_below(struct sql_session *session, const struct table_def *table,
                      const struct ast_rename *rename)
{
    struct sql_context *cx = session_context(session);
    const bool is_column = rename->kind == AST_RENAME_COLUMN;
    const char *what = is_column ? "column" : "constraint";
    struct partition_tree tree;
    if (!is_column && !inherit__passes_down(inherit__check_named(table, rename->name))) {
        return STATUS_OK;
    }
    if (table->parent_count == 0 && table->child_count == 0) {
        return refuse_hidden_children(cx, table, true);
    }
    if (rename->relation.only && table->child_count > 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "inherited %s \"%s\" must be renamed in child tables too", what,
                         rename->name);
    }
    TRY(inherit__lock_tree(session, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE, &tree));
    TRY(refuse_hidden_children(cx, tree.tables[0], false));
    for (unsigned i = 0; i < tree.count; i++) {
        const struct table_def *one = tree.tables[i];
        const struct origin *origin = origin_of(one, is_column, rename->name);
        if (origin == NULL) {
            continue;
        }
        if (has_other_source(&tree, one, *origin)) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                             "cannot rename inherited %s \"%s\"", what, rename->name);
        }
        TRY(i == 0 ? STATUS_OK : rename_in_child(cx, one, rename));
    }
    return STATUS_OK;
}
