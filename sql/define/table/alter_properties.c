/* alter_properties.c: ALTER TABLE .. TRIGGER, CLUSTER ON, REPLICA IDENTITY and SET LOGGED.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/define/table/rewrite_event.h"
#include "sql/define/table/table.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/session.h"

/* ---- triggers ---- */
/* `name` NULL: all triggers of the table. */
static enum status
set_trigger_modes(struct sql_context *cx, const struct table_def *table, const char *name,
                  enum trigger_mode mode)
{
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        struct trigger_def changed = *one;
        changed.mode = mode;
        if (one->mode != mode && (name == NULL || strcmp(one->name, name) == 0)) {
            TRY(catalog_put_trigger(cx, &changed, NULL));
        }
    }
    return STATUS_OK;
}

enum status
ddl__switch_user_triggers(struct sql_session *session, struct object_id relation,
                          const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, relation, &table));
    if (command->name != NULL && trigger_by_name(table, command->name) == NULL) {
        return trigger_refuse_name(cx, command->name, table);
    }
    return set_trigger_modes(cx, table, command->name,
                             command->kind == AST_ALTER_DISABLE_TRIGGER
                                 ? TRIGGER_DISABLED
                                 : (enum trigger_mode)command->number);
}

static uint32_t
last_foreign_key(const struct constraint_def *constraints, unsigned count)
{
    uint32_t last = 0;
    for (unsigned i = 0; i < count; i++) {
        if (constraints[i].kind == CONSTRAINT_FOREIGN) {
            last = MAX(last, constraints[i].id.v);
        }
    }
    return last;
}

/* PostgreSQL enforces foreign keys by triggers. Keys that are added later are enforced. */
enum status
ddl__switch_all_triggers(struct sql_session *session, struct object_id relation,
                         const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, relation, &table));
    uint32_t own = last_foreign_key(table->constraints, table->constraint_count);
    uint32_t others = last_foreign_key(table->references, table->reference_count);
    if (MAX(own, others) != 0) {
        TRY(access_require_attribute(
            cx, ROLE_SUPERUSER,
            "permission denied: foreign keys are enforced by system triggers"));
    }
    bool disables = command->kind == AST_ALTER_DISABLE_ALL_TRIGGERS;
    uint32_t last = disables ? MAX(own, others) : 0;
    TRY(set_trigger_modes(cx, table, NULL, disables ? TRIGGER_DISABLED : TRIGGER_ON_ORIGIN));
    return last == table->disabled_keys ? STATUS_OK
                                        : catalog_set_disabled_keys(cx, relation, last);
}

/* ---- marks of indexes ---- */
static enum status
find_index(struct sql_context *cx, const struct table_def *table, const char *name,
           const struct index_def **index_out)
{
    const struct table_def *owner;
    TRY(catalog_find_index(cx, table->schema_name, name, &owner, index_out));
    if (*index_out == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "index \"%s\" for table \"%s\" does not exist", name, table->name);
    }
    return owner->id.v == table->id.v
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "\"%s\" is not an index for table \"%s\"", name, table->name);
}

/* If `to` is NULL, no index keeps the mark. */
static enum status
move_mark(struct sql_context *cx, const struct table_def *table, enum index_mark mark,
          const struct index_def *to)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        bool has = to != NULL && index->id.v == to->id.v;
        if (index->marks[mark] != has) {
            TRY(catalog_mark_index(cx, index->id, mark, has));
        }
    }
    return STATUS_OK;
}

enum status
ddl__find_cluster_index(struct sql_context *cx, const struct table_def *table, const char *name,
                        const struct index_def **index_out)
{
    TRY(find_index(cx, table, name, index_out));
    const struct index_def *index = *index_out;
    if (!index_method_has(index_method_of(index), METHOD_CAN_ORDER)) {
        return diag_fail(
            cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "cannot cluster on index \"%s\" because access method does not support clustering",
            index->name);
    }
    if (index->condition != NULL || index->lacks_partitions) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "cannot cluster on %s index \"%s\"",
                         index->condition != NULL ? "partial" : "invalid", index->name);
    }
    return STATUS_OK;
}

enum status
ddl__mark_clustered(struct sql_context *cx, const struct table_def *table,
                    const struct index_def *index)
{
    return move_mark(cx, table, MARK_CLUSTERED, index);
}

enum status
ddl__set_cluster(struct sql_session *session, struct object_id relation,
                 const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index = NULL;
    TRY(catalog_table_by_id(cx, relation, &table));
    TRY(command->kind == AST_ALTER_WITHOUT_CLUSTER
            ? STATUS_OK
            : ddl__find_cluster_index(cx, table, command->name, &index));
    return ddl__mark_clustered(cx, table, index);
}

static enum status
check_identifies_rows(struct sql_context *cx, const struct table_def *table,
                      const struct index_def *index)
{
    const char *fault = !index_is_unique(index)      ? "non-unique"
                        : index->storage.deferrable  ? "non-immediate"
                        : index_computes_keys(index) ? "expression"
                        : index->condition != NULL   ? "partial"
                                                     : NULL;
    if (fault != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID,
                         index_is_unique(index) ? SQLSTATE_FEATURE_NOT_SUPPORTED
                                                : SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot use %s index \"%s\" as replica identity", fault, index->name);
    }
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const struct column_def *column = &table->columns[index->storage.columns[i].column_no];
        if (!column->not_null) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "index \"%s\" cannot be used as replica identity because column "
                             "\"%s\" is nullable",
                             index->name, column->name);
        }
    }
    return STATUS_OK;
}

enum status
ddl__set_replica_identity(struct sql_session *session, struct object_id relation,
                          const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index = NULL;
    TRY(catalog_table_by_id(cx, relation, &table));
    if (command->name != NULL) {
        TRY(find_index(cx, table, command->name, &index));
        TRY(check_identifies_rows(cx, table, index));
    }
    TRY(move_mark(cx, table, MARK_REPLICA_IDENTITY, index));
    return catalog_set_replica_identity(cx, relation, (char)command->number);
}

/* ---- LOGGED, UNLOGGED ---- */
enum status
ddl__note_unlogged(struct sql_context *cx, const struct ast_relation *name,
                   struct object_id relation)
{
    if (name->is_unlogged && object_is_temporary(relation)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                  "only temporary relations may be created in temporary schemas");
        diag_position(cx->diag, name->position);
        return STATUS_INVALID;
    }
    return name->is_unlogged ? catalog_set_unlogged(cx, relation, true) : STATUS_OK;
}

/* A logged table must not refer to an unlogged one. */
static enum status
check_foreign_keys(struct sql_context *cx, const struct table_def *table, bool unlogged)
{
    const struct constraint_def *keys = unlogged ? table->references : table->constraints;
    unsigned count = unlogged ? table->reference_count : table->constraint_count;
    for (unsigned i = 0; i < count; i++) {
        const struct table_def *other;
        if (keys[i].kind != CONSTRAINT_FOREIGN || keys[i].table.v == keys[i].referenced.v) {
            continue;
        }
        TRY(catalog_table_by_id(cx, unlogged ? keys[i].table : keys[i].referenced, &other));
        if (other->is_unlogged != unlogged) {
            return diag_fail(
                cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                "could not change table \"%s\" to %s because it references %s table \"%s\"",
                table->name, unlogged ? "unlogged" : "logged", unlogged ? "logged" : "unlogged",
                other->name);
        }
    }
    return STATUS_OK;
}

enum status
ddl__set_logged(struct sql_session *session, struct object_id relation,
                const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    bool unlogged = command->kind == AST_ALTER_UNLOGGED;
    TRY(catalog_table_by_id(cx, relation, &table));
    if (object_is_temporary(relation)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot change logged status of table \"%s\" because it is temporary",
                         table->name);
    }
    if (table->is_unlogged == unlogged) {
        return STATUS_OK;
    }
    TRY(check_foreign_keys(cx, table, unlogged));
    TRY(rewrite_event_fire(session, table, false));
    /* PostgreSQL changes it by a rewrite, which a partitioned table never gets. */
    TRY(table->partitioning == NULL ? catalog_set_unlogged(cx, relation, unlogged) : STATUS_OK);
    return maintenance_count_rewritten(session, relation, REWRITE_COUNTS_BY_INDEXES);
}
