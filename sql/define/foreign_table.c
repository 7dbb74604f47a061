/* foreign_table.c: what CREATE TABLE and ALTER TABLE do beyond their usual work for a foreign
 * table; see foreign.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/foreign.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

#define FOREIGN_TABLES_SINCE RELEASE_NUMBER(0, 6, 1)

static enum status
refuse(struct sql_context *cx, const char *what)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "%s is not supported for foreign tables", what);
}

enum status
foreign__refuse(struct sql_context *cx, const struct table_def *table, const char *what)
{
    return table->kind == RELATION_FOREIGN ? refuse(cx, what) : STATUS_OK;
}

static enum status
refuse_keys(struct sql_context *cx, const struct ast_constraint *constraints, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        enum ast_constraint_kind kind = constraints[i].kind;
        if (kind != AST_CONSTRAINT_CHECK && kind != AST_CONSTRAINT_NOT_NULL) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "%s constraints are not supported on foreign tables",
                      kind == AST_CONSTRAINT_PRIMARY  ? "primary key"
                      : kind == AST_CONSTRAINT_UNIQUE ? "unique"
                                                      : "foreign key");
            diag_position(cx->diag, constraints[i].position);
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

enum status
foreign__begin_create(struct sql_session *session, const struct ast_create_table *statement,
                      uint32_t schema)
{
    struct sql_context *cx = session_context(session);
    if (statement->server == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_require_release(cx, FOREIGN_TABLES_SINCE, "CREATE FOREIGN TABLE"));
    if (statement->like_count > 0) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "LIKE is not supported for creating foreign tables");
        diag_position(cx->diag, statement->likes[0].table.position);
        return STATUS_UNSUPPORTED;
    }
    TRY(statement->partition_of != NULL ? refuse(cx, "partitioning") : STATUS_OK);
    TRY(statement->parents.count > 0 ? refuse(cx, "inheritance") : STATUS_OK);
    TRY(schema_is_temporary(schema) ? refuse(cx, "a temporary schema") : STATUS_OK);
    TRY(refuse_keys(cx, statement->constraints, statement->constraint_count));
    return foreign__lock(session);
}

enum status
foreign__finish_create(struct sql_session *session, const struct ast_create_table *statement,
                       struct object_id table)
{
    struct sql_context *cx = session_context(session);
    if (statement->server != NULL) {
        struct foreign_object object = {
            .id = table.v, .kind = ACL_RELATION, .name = "", .options.is_null = true};
        TRY(securable_find(cx, ACL_SERVER, statement->server, &object.parent));
        TRY(access_require(cx, ACL_SERVER, object.parent, RIGHT_USAGE));
        TRY(foreign__apply_options(cx, &object, &statement->foreign_options, NULL));
        TRY(catalog_put_foreign(cx, &object));
    }
    for (unsigned i = 0; i < statement->column_count; i++) {
        TRY(foreign__finish_column(session, table, &statement->columns[i]));
    }
    return STATUS_OK;
}

enum status
foreign__finish_column(struct sql_session *session, struct object_id table,
                       const struct ast_column_def *column)
{
    const struct table_def *relation;
    if (column->foreign_options.count == 0) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(session_context(session), table, &relation));
    if (relation->kind == RELATION_FOREIGN) {
        return foreign__alter_options(session, table, column->name, &column->foreign_options);
    }
    /* PostgreSQL refuses them, but release 0.6.0 has accepted them. */
    session_notice(
        session, session_sink(session), "WARNING", SQLSTATE_WARNING,
        "OPTIONS of column \"%s\" are ignored, because \"%s\" is not a foreign table",
        column->name, relation->name);
    return STATUS_OK;
}

enum status
foreign__check_alter(struct sql_context *cx, const struct table_def *table,
                     const struct ast_alter_table *statement)
{
    for (unsigned i = 0; table->kind == RELATION_FOREIGN && i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        if (command->kind == AST_ALTER_INHERIT || command->kind == AST_ALTER_NO_INHERIT) {
            return refuse(cx, "inheritance");
        }
        if (command->kind == AST_ALTER_COLUMN_TYPE && command->expr != NULL) {
            return relation_check_kind(cx, table->name, table->kind, AST_OBJECT_TABLE);
        }
        TRY(refuse_keys(cx, &command->constraint, command->kind == AST_ALTER_ADD_CONSTRAINT));
        TRY(refuse_keys(cx, command->constraints, command->constraint_count));
    }
    return STATUS_OK;
}

enum status
foreign__alter_options(struct sql_session *session, struct object_id table, const char *column,
                       const struct ast_foreign_options *changes)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *relation;
    struct foreign_object *object;
    if (changes->count == 0) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, table, &relation));
    TRY(catalog_foreign_by_id(cx, table.v, &object));
    if (object == NULL) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "ALTER action %sOPTIONS cannot be performed on relation \"%s\"",
                  column != NULL ? "ALTER COLUMN ... " : "", relation->name);
        return relation_refuse_kind(cx, relation->kind);
    }
    if (column == NULL) {
        TRY(foreign__apply_options(cx, object, changes, NULL));
        return catalog_put_foreign(cx, object);
    }
    struct value options;
    unsigned no;
    TRY(ddl_find_column(session, table, column, &relation, &no));
    TRY(catalog_foreign_column_options(cx, table, no + 1, &options));
    TRY(foreign__apply_options(cx, object, changes, &options));
    return catalog_set_foreign_column_options(cx, table, no + 1, options);
}
