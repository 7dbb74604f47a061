/* composite.c: CREATE TYPE .. AS (..), and ALTER TYPE .. ADD, DROP and ALTER ATTRIBUTE.
 * Attributes are the columns of a relation without rows.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/rule.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/define/table/table.h"
#include "sql/define/table/typed.h"
#include "sql/define/type/user_type.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

#define FIELD_COLLATION_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 would ignore it */

enum status
statement_create_composite(struct sql_session *session, struct run *run, struct sql_sink *sink,
                           struct sql_result *result)
{
    UNUSED(result);
    const struct ast_create_composite *ast = &run->compiled->ast->create_composite;
    struct sql_context *cx = session_context(session);
    unsigned count = ast->fields.count;
    uint32_t schema;
    bool taken;
    TRY(ddl__schema(session, &ast->name, &schema));
    TRY(ddl__check_free_or_shell(cx, schema, ast->name.name));
    TRY(ddl__check_free_name(session, schema, ast->name.name, false, sink, &taken));
    TRY(catalog_check_column_count(cx, count));
    struct new_column *fields = arena_array(cx->arena, struct new_column, count + 1);
    for (unsigned i = 0; i < count; i++) {
        enum status status = ddl__bind_columns(session, &ast->fields.items[i], &fields[i]);
        cx->diag->position = 0; /* PostgreSQL shows no place here */
        TRY(status);
        TRY(ddl__check_new_column(cx, fields, i));
        TRY(fields[i].collation == 0
                ? STATUS_OK
                : catalog_require_release(cx, FIELD_COLLATION_SINCE, "COLLATE of a field"));
    }
    return catalog_add_composite(cx, schema, ast->name.name, fields, count);
}

/* ---- values that are kept ---- */

struct row_type_use {
    struct sql_context *cx;
    const struct table_def *relation;
    const char
        *texts[3]; /* stored texts with these select the field, or have constants of the type */
};

static bool
is_used_in(const struct row_type_use *use, const char *text)
{
    for (size_t i = 0; text != NULL && i < ARRAY_SIZE(use->texts); i++) {
        if (strstr(text, use->texts[i]) != NULL) {
            return true;
        }
    }
    return false;
}

static enum status
refuse(struct sql_context *cx, const struct table_def *relation, const char *user)
{
    bool is_type = relation->kind == RELATION_COMPOSITE;
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "cannot alter %s \"%s\" because %s uses %s",
                     is_type                              ? "type"
                     : relation->kind == RELATION_FOREIGN ? "foreign table"
                                                          : "table",
                     relation->name, user, is_type ? "it" : "its row type");
}

static enum status
check_values(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct row_type_use *use = arg;
    bool used = is_used_in(use, table->view_query);
    bool has_rows = relation_stores_rows(table);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if ((has_rows && type_contains(column->type, use->relation->id.v)) ||
            is_used_in(use, column->default_sql)) {
            return refuse(
                cx, use->relation,
                arena_printf(cx->arena, "column \"%s.%s\"", table->name, column->name));
        }
    }
    for (const struct rule_def *rule = table->rules; rule != NULL; rule = rule->next) {
        used |= is_used_in(use, rule->condition) || is_used_in(use, rule->actions);
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        used |= is_used_in(use, table->constraints[i].condition);
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        used |= is_used_in(use, index->expressions) || is_used_in(use, index->condition);
        for (unsigned k = 0; k < index->storage.column_count; k++) {
            used |=
                has_rows && type_contains(index_key_type(table, index, k), use->relation->id.v);
        }
    }
    return used ? refuse(cx, use->relation, arena_printf(cx->arena, "\"%s\"", table->name))
                : STATUS_OK;
}

static enum status
check_domain(void *arg, const struct type *type, uint32_t schema)
{
    const struct row_type_use *use = arg;
    const struct table_def *domain;
    UNUSED(schema);
    if (type->base == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_domain(use->cx, type, &domain));
    return check_values(arg, use->cx, domain);
}

enum status
ddl__check_field_unused(struct sql_context *cx, const struct table_def *relation, unsigned no)
{
    const struct type *type;
    TRY(references_check_values(cx, relation->id.v, relation->name));
    TRY(catalog_used_row_type(cx, relation, &type));
    if (type == NULL) {
        return STATUS_OK;
    }
    struct row_type_use use = {
        cx,
        relation,
        {arena_printf(cx->arena, STORED_FIELD_FORMAT, type->oid, no + 1),
         arena_printf(cx->arena, "'::" STORED_TYPE_FORMAT, type->oid),
         arena_printf(cx->arena, "'::" STORED_TYPE_FORMAT, type->array_type->oid)}};
    struct user_function *routine;
    TRY(catalog_find_functions(cx, &(struct function_search){0}, &routine));
    for (; routine != NULL; routine = routine->next) {
        const char *defaults = catalog_default_list(cx->arena, routine);
        if (is_used_in(&use, function_stored_body(routine)) ||
            (defaults != NULL && strstr(defaults, use.texts[0]) != NULL)) {
            return refuse(cx, relation,
                          arena_printf(cx->arena, "function %s", routine->func.name));
        }
    }
    TRY(mentions_each_holder(cx, type->oid, check_values, &use));
    return catalog_each_type(cx, check_domain, &use);
}

/* Stored values keep a dropped field, and so their keys would differ from those of equal new
 * values. */
static enum status
check_keys(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct row_type_use *use = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        for (unsigned k = 0; k < index->storage.column_count; k++) {
            if (type_contains(index_key_type(table, index, k), use->relation->id.v)) {
                return refuse(cx, use->relation,
                              arena_printf(cx->arena, "index \"%s\"", index->name));
            }
        }
    }
    return STATUS_OK;
}

enum status
ddl__check_field_unindexed(struct sql_context *cx, const struct table_def *relation)
{
    const struct type *type;
    struct row_type_use use = {.relation = relation};
    TRY(references_check_values(cx, relation->id.v, relation->name));
    TRY(catalog_used_row_type(cx, relation, &type));
    return type == NULL ? STATUS_OK : mentions_each_holder(cx, type->oid, check_keys, &use);
}

struct added_field {
    const struct table_def *relation;
    const char *name;
};

static enum status
warn_of_values(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct added_field *added = arg;
    for (unsigned i = 0; relation_stores_rows(table) && i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped && type_contains(column->type, added->relation->id.v)) {
            session_notice(cx->session, session_sink(cx->session), "WARNING", SQLSTATE_WARNING,
                           "values in column \"%s.%s\" get NULL for the new column \"%s\" of "
                           "their row type \"%s\"",
                           table->name, column->name, added->name, added->relation->name);
        }
    }
    return STATUS_OK;
}

enum status
ddl__warn_field_unfilled(struct sql_context *cx, const struct table_def *relation,
                         const char *name)
{
    const struct type *type;
    struct added_field added = {relation, name};
    TRY(catalog_used_row_type(cx, relation, &type));
    return type == NULL ? STATUS_OK
                        : mentions_each_holder(cx, type->oid, warn_of_values, &added);
}

/* ---- ALTER TYPE ---- */

static enum status
alter_attribute(struct sql_session *session, struct object_id id,
                const struct ast_alter_command *command)
{
    struct sql_context *cx = session_context(session);
    struct ast_column_def ast = command->column;
    const struct table_def *relation;
    struct new_column field;
    unsigned no;
    ast.name = command->name;
    TRY(ddl_find_column(session, id, command->name, &relation, &no));
    TRY(ddl__bind_columns(session, &ast, &field));
    TRY(ddl__check_field_unused(cx, relation, no));
    return catalog_set_type(cx, relation, no + 1, &field);
}

enum status
statement_alter_composite(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    const struct ast_alter_table *ast = &run->compiled->ast->alter_table;
    struct sql_context *cx = session_context(session);
    const struct table_def *relation;
    TRY(ddl__get_owned(cx, &ast->table, &relation));
    if (relation->kind != RELATION_COMPOSITE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a composite type", relation->name);
    }
    struct object_id id = relation->id;
    TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, &ast->table, id, &moved));
    if (moved) {
        return statement_alter_composite(session, run, sink, result);
    }
    TRY(ddl__get_owned(cx, &ast->table, &relation));
    for (unsigned i = 0; i < ast->command_count; i++) {
        const struct ast_alter_command *command = &ast->commands[i];
        if (command->column.serial_bytes != 0) {
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                             "type \"serial\" does not exist");
        }
        struct typed_tables tables;
        TRY(typed__lock_tables(session, id, command->cascade, &tables));
        TRY(command->kind == AST_ALTER_ADD_COLUMN ? ddl__add_column(session, id, command, sink)
            : command->kind == AST_ALTER_DROP_COLUMN
                ? ddl__drop_column(session, id, command, sink)
                : alter_attribute(session, id, command));
        for (unsigned k = 0; k < tables.count; k++) {
            TRY(ddl__alter_with_type(session, tables.ids[k], command));
        }
    }
    return STATUS_OK;
}
