/* constraint.c: constraints of tables. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/index/index.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/table/remarks.h"
#include "sql/define/table/table.h"
#include "sql/define/table/trigger.h"
#include "sql/define/tablespace.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/routine/nested.h"
#include "sql/session/session.h"
#include "sql/settings/options.h"
#include "storage/txn/snapshot.h"

#include <stdio.h>

static void find_constraint(const struct table_def *table, const char *name,
                            const struct constraint_def **constraint_out,
                            const struct index_def **key_out);

/* ---- NOT NULL, columns ---- */
/* 23502 when a row has a NULL in the column. */
static enum status
check_no_nulls(struct sql_context *cx, const struct table_def *table, unsigned column_no)
{
    struct table_scan *scan = NULL;
    TRY(table_scan_open(cx->txn, table->id, &scan, cx->diag));
    struct row_view rows[64];
    struct column_value *values =
        arena_array(cx->arena, struct column_value, table->column_count);
    unsigned count = 0;
    enum status status = STATUS_OK;
    do {
        status = table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, cx->diag);
        for (unsigned i = 0; status == STATUS_OK && i < count; i++) {
            table_decode_row(&table->storage, rows[i].tuple, column_no + 1, values);
            if (values[column_no].is_null) {
                status = diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_NOT_NULL_VIOLATION,
                                   "column \"%s\" of relation \"%s\" contains null values",
                                   table->columns[column_no].name, table->name);
                catalog_name_table(cx->diag, table);
                snprintf(cx->diag->column_name, sizeof(cx->diag->column_name), "%s",
                         table->columns[column_no].name);
            }
        }
        if (status == STATUS_OK) {
            status = txn_check(cx->txn, cx->diag);
        }
    } while (status == STATUS_OK && count > 0);
    table_scan_close(scan);
    return status;
}

unsigned
ddl_column_no(const struct table_def *table, const char *name)
{
    unsigned no = 0;
    while (no < table->column_count &&
           (table->columns[no].dropped || strcmp(table->columns[no].name, name) != 0)) {
        no++;
    }
    return no;
}

static enum status
find_key_column(struct sql_context *cx, const struct table_def *table, const char *name,
                int position, unsigned *no_out)
{
    TRY(system_attribute_refuse(table, name, "index", cx->diag));
    *no_out = ddl_column_no(table, name);
    if (*no_out < table->column_count) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
              "column \"%s\" named in key does not exist", name);
    diag_position(cx->diag, position);
    return STATUS_NOT_FOUND;
}

static enum status
constraint_columns(struct sql_context *cx, const struct table_def *table,
                   const struct ast_constraint *constraint, struct new_index *index)
{
    const char *what = constraint->kind == AST_CONSTRAINT_PRIMARY ? "primary key" : "unique";
    TRY(ddl__check_key_size(cx, constraint->columns.count + constraint->include.count));
    for (unsigned i = 0; i < constraint->columns.count; i++) {
        const char *name = constraint->columns.items[i].name;
        unsigned no;
        TRY(find_key_column(cx, table, name, constraint->position, &no));
        for (unsigned k = 0; k < i; k++) {
            if (index->columns[k].column_no == no) {
                diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                          "column \"%s\" appears twice in %s constraint", name, what);
                diag_position(cx->diag, constraint->position);
                return STATUS_INVALID;
            }
        }
        index->columns[index->column_count++] =
            (struct index_column){.column_no = (uint16_t)no};
    }
    for (unsigned i = 0; i < constraint->include.count; i++) {
        unsigned no;
        TRY(find_key_column(cx, table, constraint->include.items[i].name, constraint->position,
                            &no));
        index->includes[index->include_count++] = (uint16_t)no;
    }
    return STATUS_OK;
}

enum status
ddl__set_not_null(struct sql_session *session, struct object_id table_id, unsigned column_no)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    if (table->columns[column_no].not_null) {
        return STATUS_OK;
    }
    txn_look_at_newest(cx->txn); /* under REPEATABLE READ, too, all rows must comply */
    enum status status =
        relation_stores_rows(table) ? check_no_nulls(cx, table, column_no) : STATUS_OK;
    txn_look_again(cx->txn);
    TRY(status);
    return catalog_set_not_null(cx, table_id, column_no + 1, true);
}

/* ---- CHECK ---- */
enum status
ddl__has_rows(struct sql_context *cx, struct object_id table, bool *has_out)
{
    struct table_scan *scan = NULL;
    struct row_view row;
    unsigned count = 0;
    txn_look_at_newest(cx->txn);
    enum status status = table_scan_open(cx->txn, table, &scan, cx->diag);
    if (status == STATUS_OK) {
        status = table_scan_next(scan, &row, 1, &count, cx->diag);
    }
    table_scan_close(scan);
    txn_look_again(cx->txn);
    *has_out = count > 0;
    return status;
}

enum status
ddl__check_rows(struct sql_session *session, const struct table_def *table, uint32_t role,
                const char *condition, const char *name)
{
    if (table->kind == RELATION_FOREIGN) {
        return STATUS_OK; /* its constraints are only declared */
    }
    struct sql_context *cx = session_context(session);
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "SELECT 1 FROM ONLY ");
    ddl__append_table(table, &text);
    buf_append_text(&text, " WHERE (");
    enum status status = stored_show(&exact, table, condition, false, &text);
    buf_append_text(&text, ") IS FALSE LIMIT 1");
    struct nested_statement statement = {.text = arena_strndup(cx->arena, text.data, text.size),
                                         .newest = true,
                                         .acting = {.role = role, .exempt = {table->id.v}}};
    buf_deinit(&text);
    uint64_t count = 0;
    TRY(status);
    TRY(nested__run(session, &statement, NULL, &count));
    if (count == 0) {
        return STATUS_OK;
    }
    status = diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
                       "check constraint \"%s\" of relation \"%s\" is violated by some row",
                       name, table->name);
    catalog_name_table(cx->diag, table);
    snprintf(cx->diag->constraint_name, sizeof(cx->diag->constraint_name), "%s", name);
    return status;
}

enum status
ddl__check_constraint_name(struct sql_context *cx, const struct table_def *table,
                           const char *name)
{
    const struct constraint_def *constraint;
    const struct index_def *key;
    const struct trigger_def *trigger;
    find_constraint(table, name, &constraint, &key);
    TRY(ddl__find_constraint_trigger(cx, table, name, &trigger));
    return constraint == NULL && key == NULL && trigger == NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                           "constraint \"%s\" for relation \"%s\" already exists", name,
                           table->name);
}

/* expr_visit_fn */
/* What a condition reads beside the columns of its table. */
struct other_reads {
    bool row, tableoid;
};

static void
note_reads(void *reads_io, struct expr *expr, unsigned depth)
{
    struct other_reads *reads = reads_io;
    UNUSED(depth);
    reads->row |= expr->kind == EXPR_FUNC && expr->op.is_whole_row;
    reads->tableoid |= expr->is_own_tableoid;
}

/* The name that was given, or one of PostgreSQL's making: with the column if the condition
 * reads nothing else. */
static enum status
check_name(struct sql_session *session, const struct table_def *table,
           const struct ast_constraint *constraint, const struct expr *condition,
           const struct stored_expr *stored, const char **name_out)
{
    struct sql_context *cx = session_context(session);
    *name_out = constraint->name;
    if (constraint->name == NULL) {
        struct other_reads reads = {0};
        expr_walk(condition, 0, note_reads, &reads);
        const char *column = reads.row || stored->column_count + reads.tableoid != 1 ? NULL
                             : reads.tableoid ? "tableoid"
                                              : table->columns[stored->attributes[0] - 1].name;
        return ddl__make_constraint_name(session, table, column, "check", name_out);
    }
    return ddl__check_constraint_name(cx, table, constraint->name);
}

enum status
ddl__add_check(struct sql_session *session, struct object_id table_id,
               const struct ast_constraint *constraint, struct origin origin)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    struct expr *condition = NULL;
    struct stored_expr stored;
    if (constraint->no_inherit && table->partitioning != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot add NO INHERIT constraint to partitioned table \"%s\"",
                         table->name);
    }
    TRY(bind_check(cx, constraint->check, table, &condition));
    TRY(stored_make(cx, condition, table, &stored));
    struct constraint_def added = {.table = table_id,
                                   .kind = CONSTRAINT_CHECK,
                                   .name = constraint->name,
                                   .origin = origin,
                                   .validated = !constraint->not_valid,
                                   .no_inherit = constraint->no_inherit,
                                   .condition = stored.text,
                                   .column_count = stored.column_count,
                                   .columns = stored.attributes};
    bool is_merged = false;
    TRY(added.name != NULL ? inherit__merge_check(session, table, &added, &is_merged)
                           : STATUS_OK);
    if (is_merged) {
        return STATUS_OK;
    }
    TRY(check_name(session, table, constraint, condition, &stored, &added.name));
    bool has_rows = false;
    TRY(relation_stores_rows(table) ? ddl__has_rows(cx, table_id, &has_rows) : STATUS_OK);
    TRY(catalog_add_constraint(cx, table, &added)); /* first: its functions may write rows */
    return added.validated && has_rows
               ? ddl__check_rows(session, table, 0, added.condition, added.name)
               : STATUS_OK;
}

/* ---- PRIMARY KEY, UNIQUE ---- */
/* Why the index cannot be that of a constraint; NULL: it can. */
static const char *
index_fault(struct arena *arena, const struct table_def *table, const struct index_def *index)
{
    if (!index->storage.unique) {
        return arena_printf(arena, "\"%s\" is not a unique index", index->name);
    }
    if (index_computes_keys(index)) {
        return arena_printf(arena, "index \"%s\" contains expressions", index->name);
    }
    if (index->condition != NULL) {
        return arena_printf(arena, "\"%s\" is a partial index", index->name);
    }
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const struct index_column *column = &index->storage.columns[i];
        if (column->descending || column->nulls_first || index_class_name(index, i) != NULL ||
            index_names_collation(table, index, i)) {
            return arena_printf(
                arena, "index \"%s\" column number %u does not have default sorting behavior",
                index->name, i + 1);
        }
        for (unsigned k = 0; k < i; k++) { /* a dump with UNIQUE (c, c) would not restore */
            if (index->storage.columns[k].column_no == column->column_no) {
                return arena_printf(arena, "index \"%s\" contains a column twice", index->name);
            }
        }
    }
    return NULL;
}

static enum status
find_key_index(struct sql_context *cx, const struct table_def *table, const char *name,
               const struct index_def **index_out)
{
    const struct table_def *owner;
    TRY(catalog_find_index(cx, table->schema_name, name, &owner, index_out));
    if (*index_out == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "index \"%s\" does not exist", name);
    }
    if ((*index_out)->constraint != CONSTRAINT_NONE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "index \"%s\" is already associated with a constraint", name);
    }
    if (owner->id.v != table->id.v) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "index \"%s\" does not belong to table \"%s\"", name, table->name);
    }
    const char *fault = index_fault(cx->arena, table, *index_out);
    if (fault == NULL) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE, "%s", fault);
    diag_detail(cx->diag,
                "Cannot create a primary key or unique constraint using such an index.");
    return STATUS_INVALID;
}

/* Storage knows from its creation on whether an index is deferrable, so it is made again. */
static enum status
remake_deferrable(struct sql_session *session, struct object_id index_id,
                  const struct ast_constraint *constraint, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *old;
    struct remark *remarks;
    TRY(catalog_index_by_id(cx, index_id.v, &table, &old));
    if (old->parent.v != 0) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a DEFERRABLE constraint using an attached index is not supported");
    }
    struct new_index index = {.name = old->name,
                              .tablespace = old->storage.tablespace,
                              .unique = true,
                              .nulls_not_distinct = old->storage.nulls_not_distinct,
                              .deferrable = true,
                              .deferred = constraint->deferred,
                              .constraint = constraint->kind == AST_CONSTRAINT_PRIMARY
                                                ? CONSTRAINT_PRIMARY
                                                : CONSTRAINT_UNIQUE,
                              .column_count = old->storage.column_count,
                              .include_count = old->include_count};
    memcpy(index.columns, old->storage.columns, sizeof(index.columns));
    memcpy(index.includes, old->includes, sizeof(index.includes));
    struct dependents dependents = {.session = session,
                                    .hint = "A DEFERRABLE constraint makes its index again."};
    TRY(dependents__add_index(&dependents, table, old));
    TRY(dependents__release(&dependents, dependents__index_name(cx, table, old), sink));
    TRY(remarks_save(cx, table->id, &remarks));
    TRY(catalog_drop_index(cx, table, old));
    TRY(catalog_table_by_id(cx, table->id, &table));
    TRY(catalog_add_index(cx, table, &index, &index_id));
    TRY(maintenance_count_indexed(session, table, index_id));
    return remarks_restore(cx, remarks);
}

/* USING INDEX: the index takes the name of the constraint. */
static enum status
add_key_of_index(struct sql_session *session, const struct table_def *table,
                 const struct ast_constraint *constraint, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    bool primary = constraint->kind == AST_CONSTRAINT_PRIMARY, taken;
    const struct index_def *index;
    enum status status = find_key_index(cx, table, constraint->using_index, &index);
    if (status != STATUS_OK) {
        diag_position(cx->diag, constraint->position);
        return status;
    }
    const char *name = constraint->name != NULL ? constraint->name : index->name;
    TRY(ddl__check_constraint_name(cx, table, name));
    if (strcmp(name, index->name) != 0) {
        session_notice(
            session, sink, "NOTICE", SQLSTATE_SUCCESS,
            "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"%s\" to \"%s\"",
            index->name, name);
        TRY(ddl__check_free_name(session, table->schema, name, false, sink, &taken));
        TRY(catalog_rename_relation(cx, index->id, name));
    }
    for (unsigned i = 0; primary && i < index->storage.column_count; i++) {
        TRY(ddl__set_not_null(session, table->id, index->storage.columns[i].column_no));
    }
    return constraint->deferrable
               ? remake_deferrable(session, index->id, constraint, sink)
               : catalog_add_key(cx, table, index, name,
                                 primary ? CONSTRAINT_PRIMARY : CONSTRAINT_UNIQUE);
}

static enum status
add_key(struct sql_session *session, struct object_id table_id,
        const struct ast_constraint *constraint, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    bool primary = constraint->kind == AST_CONSTRAINT_PRIMARY;
    const char *options;
    TRY(index_options(cx, &constraint->options, METHOD_BTREE, &options));
    for (unsigned i = 0; primary && i < table->index_count; i++) {
        if (table->indexes[i].constraint == CONSTRAINT_PRIMARY) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                             "multiple primary keys for table \"%s\" are not allowed",
                             table->name);
        }
    }
    if (constraint->using_index != NULL) {
        return add_key_of_index(session, table, constraint, sink);
    }
    struct new_index index = {
        .options = options,
        .name = constraint->name,
        .unique = true,
        .nulls_not_distinct = constraint->nulls_not_distinct,
        .deferrable = constraint->deferrable,
        .deferred = constraint->deferred,
        .constraint = primary ? CONSTRAINT_PRIMARY : CONSTRAINT_UNIQUE,
    };
    TRY(ddl__choose_tablespace(session, constraint->tablespace, table->schema,
                               &index.tablespace));
    TRY(constraint_columns(cx, table, constraint, &index));
    if (index.name == NULL && primary) {
        TRY(ddl__make_name(session, table->schema, table->name, NULL, "pkey", &index.name));
    } else if (index.name == NULL) {
        struct index_column named[INDEX_COLUMNS_MAX];
        memcpy(named, index.columns, sizeof(named));
        for (unsigned i = 0; i < index.include_count; i++) {
            named[index.column_count + i].column_no = index.includes[i];
        }
        TRY(ddl__make_name(session, table->schema, table->name,
                           ddl__column_names(cx->arena, table, named,
                                             index.column_count + index.include_count),
                           "key", &index.name));
    }
    bool taken = false;
    TRY(ddl__check_free_name(session, table->schema, index.name, false, sink, &taken));
    TRY(ddl__check_constraint_name(cx, table, index.name));
    struct object_id id;
    TRY(catalog_add_index(cx, table, &index, &id));
    TRY(maintenance_count_indexed(session, table, id));
    for (unsigned i = 0; primary && i < index.column_count; i++) {
        TRY(ddl__set_not_null(session, table_id, index.columns[i].column_no));
    }
    return STATUS_OK;
}

/* ---- all ---- */
static enum status
add_not_null(struct sql_session *session, struct object_id table_id, const char *column)
{
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, column, &table, &no));
    return ddl__set_not_null(session, table_id, no);
}

enum status
ddl__add_constraint(struct sql_session *session, struct object_id table,
                    const struct ast_constraint *constraint, struct sql_sink *sink)
{
    switch (constraint->kind) {
    case AST_CONSTRAINT_CHECK:
        return ddl__add_check(session, table, constraint, ORIGIN_LOCAL);
    case AST_CONSTRAINT_FOREIGN:
        return ddl__add_foreign_key(session, table, constraint);
    case AST_CONSTRAINT_NOT_NULL:
        return add_not_null(session, table, constraint->columns.items[0].name);
    default:
        return add_key(session, table, constraint, sink);
    }
}

/* ---- DROP CONSTRAINT, VALIDATE CONSTRAINT ---- */
/* The constraint's own definition, or that of the index that it has; neither: there is none. */
static void
find_constraint(const struct table_def *table, const char *name,
                const struct constraint_def **constraint_out, const struct index_def **key_out)
{
    *constraint_out = NULL;
    *key_out = NULL;
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (strcmp(table->constraints[i].name, name) == 0) {
            *constraint_out = &table->constraints[i];
        }
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].constraint_name != NULL &&
            strcmp(table->indexes[i].constraint_name, name) == 0) {
            *key_out = &table->indexes[i];
        }
    }
}

static enum status
no_constraint(struct sql_context *cx, const struct table_def *table, const char *name)
{
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "constraint \"%s\" of relation \"%s\" does not exist", name, table->name);
}

enum status
ddl__drop_constraint(struct sql_session *session, struct object_id table_id,
                     const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct constraint_def *constraint;
    const struct index_def *key;
    TRY(catalog_table_by_id(cx, table_id, &table));
    find_constraint(table, command->name, &constraint, &key);
    TRY(ddl__keep_trigger_constraint(cx, table, command->name));
    if (constraint == NULL && key == NULL && command->if_not_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "constraint \"%s\" of relation \"%s\" does not exist, skipping",
                       command->name, table->name);
        return STATUS_OK;
    }
    if (constraint == NULL && key == NULL) {
        return no_constraint(cx, table, command->name);
    }
    if (constraint != NULL && constraint->derived_from.v != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot drop inherited constraint \"%s\" of relation \"%s\"",
                         constraint->name, table->name);
    }
    if (constraint != NULL) {
        return catalog_drop_constraint(cx, table, constraint);
    }
    struct dependents dependents = {.session = session, .cascade = command->cascade};
    TRY(dependents__add_index(&dependents, table, key));
    TRY(dependents__release(&dependents,
                            arena_printf(cx->arena, "constraint %s on table %s", command->name,
                                         dependents__name(cx, table)),
                            sink));
    return catalog_drop_index(cx, table, key);
}

enum status
ddl__validate_constraint(struct sql_session *session, struct object_id table_id,
                         const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct constraint_def *constraint;
    const struct index_def *key;
    TRY(catalog_table_by_id(cx, table_id, &table));
    find_constraint(table, command->name, &constraint, &key);
    const struct trigger_def *trigger;
    TRY(ddl__find_constraint_trigger(cx, table, command->name, &trigger));
    if (key != NULL || trigger != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "constraint \"%s\" of relation \"%s\" is not a foreign key or check "
                         "constraint",
                         command->name, table->name);
    }
    if (constraint == NULL) {
        return no_constraint(cx, table, command->name);
    }
    if (constraint->validated) {
        return STATUS_OK;
    }
    constraint = table_declared_key(table, constraint);
    if (constraint->kind == CONSTRAINT_FOREIGN &&
        !table_lock_held(cx->txn, constraint->referenced, TABLE_LOCK_ROW_SHARE)) {
        /* The check names that table. After a wait, names and definitions are read again. */
        TRY(ddl_lock(session, constraint->referenced, TABLE_LOCK_ROW_SHARE));
        return ddl__validate_constraint(session, table_id, command, sink);
    }
    TRY(constraint->kind == CONSTRAINT_FOREIGN
            ? ddl__check_references(session, constraint)
            : ddl__check_rows(session, table, 0, constraint->condition, constraint->name));
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (constraint_declared_id(&table->constraints[i]).v == constraint->id.v) {
            TRY(catalog_set_validated(cx, &table->constraints[i]));
        }
    }
    return STATUS_OK;
}

static enum status
refuse_derived(struct sql_context *cx, const struct table_def *table,
               const struct constraint_def *key)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot alter constraint \"%s\" on relation \"%s\"", key->name, table->name);
    diag_detail(cx->diag,
                "Constraint \"%s\" is derived from constraint \"%s\" of relation \"%s\".",
                key->name, table_declared_key(table, key)->name, table->name);
    diag_hint(cx->diag, "You may alter the constraint it derives from, instead.");
    return STATUS_INVALID;
}

enum status
ddl__alter_constraint(struct sql_session *session, struct object_id relation,
                      const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct constraint_def *constraint;
    const struct index_def *key;
    TRY(catalog_table_by_id(cx, relation, &table));
    find_constraint(table, command->name, &constraint, &key);
    const struct trigger_def *trigger;
    TRY(ddl__find_constraint_trigger(cx, table, command->name, &trigger));
    if (constraint == NULL && key == NULL && trigger == NULL) {
        return no_constraint(cx, table, command->name);
    }
    if (constraint == NULL || constraint->kind != CONSTRAINT_FOREIGN) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "constraint \"%s\" of relation \"%s\" is not a foreign key constraint",
                         command->name, table->name);
    }
    TRY(constraint->derived_from.v != 0 ? refuse_derived(cx, table, constraint) : STATUS_OK);
    for (unsigned i = 0; i < table->constraint_count; i++) {
        struct constraint_def changed = table->constraints[i];
        changed.deferrable = command->constraint.deferrable;
        changed.deferred = command->constraint.deferred;
        if (constraint_declared_id(&changed).v == constraint->id.v) {
            TRY(catalog_set_timing(cx, &changed));
        }
    }
    return STATUS_OK;
}
