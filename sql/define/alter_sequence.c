/* alter_sequence.c: ALTER SEQUENCE: its options, its value, its owner.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/alter_sequence.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

/* OWNED BY table.column, or NONE. */
static enum status
change_owner(struct sql_session *session, const struct ast_create_sequence *ast,
             const struct table_def *sequence)
{
    struct sql_context *cx = session_context(session);
    struct object_id owner;
    unsigned attribute_no = 0;
    const struct table_def *table;
    TRY(catalog_sequence_owner(cx, sequence->id, &owner, &attribute_no));
    if (owner.v != 0) {
        TRY(catalog_table_by_id(cx, owner, &table));
        if (table->columns[attribute_no - 1].identity_sequence.v == sequence->id.v) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "cannot change ownership of identity sequence");
            diag_detail(cx->diag, "Sequence \"%s\" is linked to table \"%s\".", sequence->name,
                        table->name);
            return STATUS_INVALID;
        }
        TRY(catalog_disown_sequence(cx, sequence->id));
    }
    return ast->owned_by_table == NULL ? STATUS_OK
                                       : ddl__own_sequence(session, ast, sequence->id);
}

static bool
changes_generator(const struct ast_create_sequence *ast)
{
    return ast->has_type || ast->has_start || ast->has_increment || ast->has_min ||
           ast->has_max || ast->no_min || ast->no_max || ast->has_cache || ast->has_cycle ||
           ast->restarts;
}

/* The value stays where it is, unless it begins anew or the new bounds leave it out. A changed
 * generator belongs to the transaction, so a rollback also takes back the values drawn from it.
 * A statement without such options therefore leaves the generator alone. */
enum status
ddl__change_sequence(struct sql_session *session, const struct ast_create_sequence *ast,
                     const struct table_def *sequence)
{
    struct sql_context *cx = session_context(session);
    const struct type *type, *old_type;
    struct sequence_definition definition;
    int64_t value = 0;
    bool is_called = false;
    if (!changes_generator(ast)) {
        return STATUS_OK;
    }
    TRY(ddl_lock(session, sequence->id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_table_by_id(cx, sequence->id, &sequence)); /* it may have been dropped */
    TRY(catalog_read_sequence(cx, sequence->id, &old_type, &definition));
    type = old_type;
    if (ast->has_type) {
        int32_t typmod;
        TRY(bind_type_name(cx, &ast->type, &type, &typmod));
    }
    TRY(ddl__sequence_options(cx, ast, old_type, type, &definition));
    TRY(sequence_read(cx->txn, sequence->id, &value, &is_called, cx->diag));
    if (ast->restarts) {
        value = ast->has_restart ? ast->restart : definition.start;
        is_called = false;
    }
    if (value < definition.min || value > definition.max) {
        bool is_low = value < definition.min;
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "RESTART value (%lld) cannot be %s than %s (%lld)", (long long)value,
                         is_low ? "less" : "greater", is_low ? "MINVALUE" : "MAXVALUE",
                         (long long)(is_low ? definition.min : definition.max));
    }
    TRY(sequence_create(cx->txn, sequence->id, &definition, cx->diag));
    if (is_called || value != definition.start) {
        TRY(sequence_set(cx->txn, sequence->id, value, is_called, cx->diag));
    }
    return catalog_set_sequence(cx, sequence->id, type, &definition);
}

/* Statements that drop the table or give it away rely on its list of sequences. Like them, this
 * locks the table before the sequence. */
static enum status
lock_old_owner(struct sql_session *session, struct object_id sequence)
{
    struct object_id table;
    unsigned attribute_no;
    TRY(catalog_sequence_owner(session_context(session), sequence, &table, &attribute_no));
    return table.v == 0 ? STATUS_OK : ddl_lock(session, table, TABLE_LOCK_ACCESS_SHARE);
}

enum status
statement_alter_sequence(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    const struct ast_create_sequence *ast = &run->compiled->ast->create_sequence;
    struct sql_context *cx = session_context(session);
    const struct table_def *sequence;
    TRY(catalog_find_table(cx, ast->sequence.schema, ast->sequence.name, &sequence));
    if (sequence == NULL && ast->if_not_exists) { /* IF EXISTS here */
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "relation \"%s\" does not exist, skipping", ast->sequence.name);
        return STATUS_OK;
    }
    TRY(ddl__get_owned(cx, &ast->sequence, &sequence));
    if (sequence->kind != RELATION_SEQUENCE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a sequence", sequence->name);
    }
    TRY(ast->has_owner ? lock_old_owner(session, sequence->id) : STATUS_OK);
    TRY(ddl_lock(session, sequence->id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    bool moved;
    TRY(ddl_name_moved(cx, &ast->sequence, sequence->id, &moved));
    if (moved) {
        return statement_alter_sequence(session, run, sink, result);
    }
    TRY(ddl__get_owned(cx, &ast->sequence, &sequence));
    TRY(ast->has_owner ? lock_old_owner(session, sequence->id)
                       : STATUS_OK); /* may be another */
    TRY(ddl__change_sequence(session, ast, sequence));
    TRY(catalog_table_by_id(cx, sequence->id, &sequence));
    return ast->has_owner ? change_owner(session, ast, sequence) : STATUS_OK;
}
