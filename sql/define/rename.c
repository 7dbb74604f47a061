/* rename.c: ALTER .. RENAME. Nothing else changes: definitions know numbers, not names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/rename.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/define/table/trigger.h"
#include "sql/define/table/typed.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

enum status
ddl__find_relation(struct sql_context *cx, const struct ast_relation *name,
                   const struct table_def **table_out, const struct index_def **index_out)
{
    *index_out = NULL;
    TRY(catalog_find_table(cx, name->schema, name->name, table_out));
    if (*table_out == NULL) {
        TRY(catalog_find_index(cx, name->schema, name->name, table_out, index_out));
    }
    return *table_out == NULL
               ? STATUS_OK
               : access_require(cx, ACL_RELATION,
                                *index_out != NULL ? (*index_out)->id.v : (*table_out)->id.v,
                                RIGHT_OWNER);
}

static enum status
check_kind(struct sql_context *cx, const struct ast_rename *ast, const struct table_def *table,
           const struct index_def *index)
{
    if (table->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", ast->relation.name);
    }
    bool takes_any = ast->object == AST_OBJECT_TABLE || ast->object == AST_OBJECT_INDEX;
    return takes_any
               ? STATUS_OK
               : relation_check_kind(cx, ast->relation.name,
                                     index != NULL ? RELATION_INDEX : table->kind, ast->object);
}

static enum status
rename_relation(struct sql_session *session, const struct ast_rename *ast)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index;
    bool taken = false;
    TRY(ddl__find_relation(cx, &ast->relation, &table, &index));
    if (table == NULL) { /* dropped while this statement waited for its lock */
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "relation \"%s\" does not exist", ast->relation.name);
    }
    TRY(check_kind(cx, ast, table, index));
    TRY(access_require(cx, ACL_SCHEMA, table->schema, RIGHT_CREATE));
    TRY(ddl__check_free_name(session, table->schema, ast->new_name, false, NULL, &taken));
    if (index != NULL && index->constraint_name != NULL) {
        TRY(catalog_rename_constraint(cx, table->id, index->constraint_name, ast->new_name));
    }
    return catalog_rename_relation(cx, index != NULL ? index->id : table->id, ast->new_name);
}

static enum status
rename_column(struct sql_session *session, const struct ast_rename *ast,
              const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    TRY(system_attribute_refuse(table, ast->name, "rename", cx->diag));
    unsigned no = ddl_column_no(table, ast->name);
    if (no == table->column_count) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                         "column \"%s\" does not exist", ast->name);
    }
    TRY(relation_stores_rows(table) ? ddl__check_column_name(cx, ast->new_name) : STATUS_OK);
    if (ddl_column_no(table, ast->new_name) < table->column_count) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                         "column \"%s\" of relation \"%s\" already exists", ast->new_name,
                         table->name);
    }
    TRY(partition__rename_below(cx, table, ast));
    TRY(inherit__rename_below(session, table, ast));
    return catalog_rename_column(cx, table->id, no + 1, ast->new_name);
}

/* An attribute of a type is renamed in its tables, too. */
static enum status
rename_with_typed_tables(struct sql_session *session, const struct ast_rename *ast,
                         const struct table_def *relation)
{
    struct sql_context *cx = session_context(session);
    struct typed_tables tables = {0};
    TRY(typed__refuse(cx, relation, "rename column of typed table"));
    TRY(relation->kind == RELATION_COMPOSITE
            ? typed__lock_tables(session, relation->id, ast->cascade, &tables)
            : STATUS_OK);
    TRY(rename_column(session, ast, relation));
    struct ast_rename with_children = *ast;
    with_children.relation.only = false;
    for (unsigned i = 0; i < tables.count; i++) {
        const struct table_def *table;
        TRY(ddl__lock_tree(session, tables.ids[i], TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(catalog_table_by_id(cx, tables.ids[i], &table));
        TRY(rename_column(session, &with_children, table));
    }
    return STATUS_OK;
}

static enum status
rename_constraint(struct sql_session *session, const struct ast_rename *ast,
                  const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (strcmp(table->constraints[i].name, ast->name) == 0) {
            TRY(ddl__check_constraint_name(cx, table, ast->new_name));
            TRY(partition__rename_below(cx, table, ast));
            TRY(inherit__rename_below(session, table, ast));
            return catalog_rename_constraint(cx, table->id, ast->name, ast->new_name);
        }
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (index->constraint_name == NULL || strcmp(index->constraint_name, ast->name) != 0) {
            continue;
        }
        bool taken = false;
        TRY(ddl__check_free_name(session, table->schema, ast->new_name, false, NULL, &taken));
        TRY(ddl__check_constraint_name(cx, table, ast->new_name));
        TRY(catalog_rename_constraint(cx, table->id, ast->name, ast->new_name));
        return catalog_rename_relation(cx, index->id, ast->new_name);
    }
    const struct trigger_def *trigger;
    TRY(ddl__find_constraint_trigger(cx, table, ast->name, &trigger));
    if (trigger != NULL) {
        TRY(ddl__check_constraint_name(cx, table, ast->new_name));
        return catalog_rename_constraint(cx, table->id, ast->name, ast->new_name);
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "constraint \"%s\" for table \"%s\" does not exist", ast->name,
                     table->name);
}

static enum status
rename_schema(struct sql_context *cx, const struct ast_rename *ast)
{
    uint32_t id = 0, other = 0;
    TRY(catalog_schema_id(cx, ast->name, &id));
    if (id == 0 || schema_is_temporary(id)) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                         "schema \"%s\" does not exist", ast->name);
    }
    TRY(catalog_schema_id(cx, ast->new_name, &other));
    if (other != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_SCHEMA,
                         "schema \"%s\" already exists", ast->new_name);
    }
    TRY(access_require(cx, ACL_SCHEMA, id, RIGHT_OWNER));
    TRY(access_require(cx, ACL_DATABASE, cx->database_id, RIGHT_CREATE));
    if (id == SCHEMA_PUBLIC) { /* release 0.6.0 knows its name by its id */
        TRY(catalog_require_databases(cx, "another name for the schema \"public\""));
    } else if (id < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "another name for the schema \"%s\" is not supported", ast->name);
    }
    return catalog_rename_schema(cx, id, ast->new_name);
}

/* Statements know an index by its id, so they go on while it gets another name. An index has no
 * lock of its own: that of its table stands for it. */
static enum table_lock_mode
lock_mode_of(const struct ast_rename *ast, const struct index_def *index)
{
    return ast->object == AST_OBJECT_INDEX && index != NULL ? TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE
                                                            : TABLE_LOCK_ACCESS_EXCLUSIVE;
}

enum status
statement_rename(struct sql_session *session, struct run *run, struct sql_sink *sink,
                 struct sql_result *result)
{
    UNUSED(result);
    const struct ast_rename *ast = &run->compiled->ast->rename;
    struct sql_context *cx = session_context(session);
    const struct table_def *table = NULL;
    const struct index_def *index;
    if (ast->kind == AST_RENAME_SCHEMA) {
        return rename_schema(cx, ast);
    }
    TRY(ddl__find_relation(cx, &ast->relation, &table, &index));
    if (table == NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "relation \"%s\" does not exist, skipping", ast->relation.name);
        return STATUS_OK;
    }
    if (table == NULL) {
        return catalog_get_table(cx, ast->relation.schema, ast->relation.name, &table);
    }
    const enum table_lock_mode mode = lock_mode_of(ast, index);
    TRY(ddl_lock(session, table->id, mode));
    bool moved;
    TRY(ddl_name_moved(cx, &ast->relation, table->id, &moved));
    TRY(ddl__find_relation(cx, &ast->relation, &table, &index));
    if (moved || lock_mode_of(ast, index) != mode) {
        return statement_rename(session, run, sink, result);
    }
    if (ast->kind == AST_RENAME_RELATION) {
        return rename_relation(session, ast);
    }
    bool is_view = ast->kind == AST_RENAME_COLUMN && table != NULL && index == NULL &&
                   (table->view_query != NULL || table->kind == RELATION_COMPOSITE);
    if (!is_view && (table == NULL || table->kind != RELATION_FOREIGN)) {
        TRY(ddl_find_table(session, &ast->relation, "ALTER TABLE", &table));
    }
    return ast->kind == AST_RENAME_COLUMN ? rename_with_typed_tables(session, ast, table)
                                          : rename_constraint(session, ast, table);
}
