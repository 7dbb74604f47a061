/* identity.c: ALTER COLUMN .. ADD GENERATED, SET GENERATED, DROP IDENTITY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/alter_sequence.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/table/table.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

static enum status
refuse(struct sql_context *cx, const struct table_def *table, unsigned no, const char *what)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "column \"%s\" of relation \"%s\" %s", table->columns[no].name,
                     table->name, what);
}

enum status
ddl__take_sequence_name(struct sql_session *session, uint32_t schema,
                        const struct ast_create_sequence *options, const char **name_io)
{
    if (options == NULL || options->sequence.name == NULL) {
        return STATUS_OK;
    }
    uint32_t named = schema;
    bool taken;
    TRY(options->sequence.schema == NULL ? STATUS_OK
                                         : ddl__schema(session, &options->sequence, &named));
    if (named != schema) {
        return diag_fail(session_context(session)->diag, STATUS_UNSUPPORTED,
                         SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "SEQUENCE NAME in another schema than the table's is not supported");
    }
    *name_io = options->sequence.name;
    return ddl__check_free_name(session, schema, *name_io, false, NULL, &taken);
}

enum status
ddl__add_identity(struct sql_session *session, struct object_id table_id,
                  const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    const struct column_def *column = &table->columns[no];
    if (!type_is_integer(column->type)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "identity column type must be smallint, integer, or bigint");
    }
    if (!column->not_null) {
        return refuse(cx, table, no, "must be declared NOT NULL before identity can be added");
    }
    if (column->identity != 0) {
        return refuse(cx, table, no, "is already an identity column");
    }
    if (column->default_sql != NULL) {
        return refuse(cx, table, no, "already has a default value");
    }
    const char *name;
    struct object_id sequence;
    TRY(ddl__make_name(session, table->schema, table->name, column->name, "seq", &name));
    TRY(ddl__take_sequence_name(session, table->schema, command->column.identity_options,
                                &name));
    TRY(ddl__add_sequence(session, table->schema, name, column->type,
                          command->column.identity_options, &sequence));
    TRY(table->is_unlogged ? catalog_set_unlogged(cx, sequence, true) : STATUS_OK);
    TRY(catalog_own_sequence(cx, sequence, table_id, no + 1, true));
    return catalog_set_identity(cx, table_id, no + 1, command->column.identity);
}

enum status
ddl__identity_sequence(struct sql_context *cx, struct object_id table, unsigned no,
                       const struct table_def **sequence_out)
{
    const struct table_def *def;
    TRY(catalog_table_by_id(cx, table, &def));
    return catalog_table_by_id(cx, def->columns[no].identity_sequence, sequence_out);
}

enum status
ddl__set_identity(struct sql_session *session, struct object_id table_id,
                  const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *sequence;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    if (table->columns[no].identity == 0) {
        return refuse(cx, table, no, "is not an identity column");
    }
    if (command->column.identity_options != NULL) {
        TRY(ddl__identity_sequence(cx, table_id, no, &sequence));
        TRY(ddl__change_sequence(session, command->column.identity_options, sequence));
    }
    return command->column.identity == 0
               ? STATUS_OK
               : catalog_set_identity(cx, table_id, no + 1, command->column.identity);
}

enum status
ddl__drop_identity(struct sql_session *session, struct object_id table_id,
                   const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *sequence;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    if (table->columns[no].identity == 0 && command->if_not_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "column \"%s\" of relation \"%s\" is not an identity column, skipping",
                       command->name, table->name);
        return STATUS_OK;
    }
    if (table->columns[no].identity == 0) {
        return refuse(cx, table, no, "is not an identity column");
    }
    TRY(ddl__identity_sequence(cx, table_id, no, &sequence));
    struct dependents dependents = {.session = session};
    TRY(dependents__add_relation(&dependents, sequence));
    TRY(dependents__add_views(&dependents, &sequence, 1));
    TRY(dependents__release(
        &dependents, arena_printf(cx->arena, "sequence %s", dependents__name(cx, sequence)),
        sink));
    TRY(catalog_drop_relation(cx, sequence));
    return catalog_set_identity(cx, table_id, no + 1, 0);
}
