/* set_schema.c: ALTER .. SET SCHEMA of tables, views and sequences.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

struct move {
    const struct table_def *table;
    uint32_t schema;
};

/* Sequences that columns of the table own go with it. */
static enum status
move_owned(void *arg, struct sql_context *cx, const struct table_def *sequence)
{
    const struct move *move = arg;
    return catalog_move_relation(cx, sequence, move->schema);
}

static enum status
check_name(struct sql_context *cx, uint32_t schema, const char *schema_name, const char *name)
{
    bool taken = false;
    TRY(catalog_name_taken(cx, schema, name, &taken));
    return taken
               ? diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_TABLE,
                           "relation \"%s\" already exists in schema \"%s\"", name, schema_name)
               : STATUS_OK;
}

static enum status
check_not_owned(struct sql_context *cx, const struct table_def *sequence)
{
    struct object_id owner = {0};
    unsigned no = 0;
    const struct table_def *table;
    TRY(catalog_sequence_owner(cx, sequence->id, &owner, &no));
    if (owner.v == 0) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, owner, &table));
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot move an owned sequence into another schema");
    diag_detail(cx->diag, "Sequence \"%s\" is linked to table \"%s\".", sequence->name,
                table->name);
    return STATUS_UNSUPPORTED;
}

enum status
ddl__move_relation(struct sql_context *cx, const struct table_def *table, uint32_t schema,
                   const char *schema_name)
{
    TRY(check_name(cx, schema, schema_name, table->name));
    for (unsigned i = 0; i < table->index_count; i++) {
        TRY(check_name(cx, schema, schema_name, table->indexes[i].name));
    }
    TRY(catalog_each_owned_sequence(cx, table->id, move_owned, &(struct move){table, schema}));
    return catalog_move_relation(cx, table, schema);
}

enum status
statement_set_schema(struct sql_session *session, struct run *run, struct sql_sink *sink,
                     struct sql_result *result)
{
    UNUSED(result);
    const struct ast_set_schema *ast = &run->compiled->ast->set_schema;
    const struct ast_relation *name = &ast->relation;
    struct sql_context *cx = session_context(session);
    struct move move = {0};
    TRY(catalog_find_table(cx, name->schema, name->name, &move.table));
    if (move.table == NULL && ast->if_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "relation \"%s\" does not exist, skipping", name->name);
        return STATUS_OK;
    }
    TRY(ddl__get_owned(cx, name, &move.table));
    TRY(ddl_lock(session, move.table->id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, name, move.table->id, &moved));
    if (moved) {
        return statement_set_schema(session, run, sink, result);
    }
    TRY(ddl__get_owned(cx, name, &move.table));
    if (ast->object == AST_OBJECT_FOREIGN_TABLE) {
        TRY(relation_check_kind(cx, name->name, move.table->kind, ast->object));
    }
    TRY(ddl__check_idle(session, move.table, "ALTER TABLE"));
    if (move.table->kind == RELATION_SEQUENCE) {
        TRY(check_not_owned(cx, move.table));
    }
    const struct ast_relation target = {.schema = ast->schema, .name = name->name};
    TRY(ddl__schema(session, &target, &move.schema));
    if (move.schema == move.table->schema) {
        return STATUS_OK;
    }
    if (schema_is_temporary(move.schema) || schema_is_temporary(move.table->schema)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot move objects into or out of temporary schemas");
    }
    return ddl__move_relation(cx, move.table, move.schema, ast->schema);
}
