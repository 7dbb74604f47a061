/* alter_table.c: ALTER TABLE.
 *
 * The commands of a statement run in PostgreSQL's passes: what goes first, then types, new
 * columns, NOT NULL, keys, defaults, other constraints. So a constraint may name a column or a
 * key that a later command adds. Each command finds the table anew, for an earlier one has
 * changed it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/bind.h"
#include "sql/bind/relation_kinds.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/copied_ids.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/foreign.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/partition/partition.h"
#include "sql/define/rename.h"
#include "sql/define/table/rewrite_event.h"
#include "sql/define/table/table.h"
#include "sql/define/table/typed.h"
#include "sql/define/tablespace.h"
#include "sql/define/type/user_type.h"
#include "sql/exec/rewrite.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"

/* Defaults of added columns are kept in the table's definition up to this size, all
 * together, because a checkpoint stores all definitions in one file. */
#define MISSING_BYTES_MAX 2000U

/* ---- ADD COLUMN, ADD CONSTRAINT ---- */
/* The new column's value in the rows that are there: its default, evaluated for each. The
 * rewrite begins here, unless it has begun. */
static enum status
fill_column(struct sql_session *session, struct rewrite **rewrite_io, struct object_id table_id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    unsigned no = table->column_count - 1;
    const struct column_def *column = &table->columns[no];
    struct expr **values = arena_array(cx->arena, struct expr *, table->column_count);
    if (column->generated) {
        struct row_check *generated;
        unsigned count;
        TRY(stored_bind_checks(cx, table, &generated, &count));
        for (unsigned i = 0; i < count; i++) {
            if (generated[i].constraint == NULL && generated[i].column_no == no) {
                values[no] = generated[i].condition;
            }
        }
        return rewrite_rows(*rewrite_io, table, values);
    }
    TRY(stored_bind_default(cx, column, &values[no]));
    TRY(*rewrite_io == NULL ? ddl__begin_rewrite(session, table, values, rewrite_io)
                            : STATUS_OK);
    return rewrite_rows(*rewrite_io, table, values);
}

static enum status
bind_new_default(struct sql_context *cx, const struct new_column *column,
                 struct expr **expr_out)
{
    const struct column_def def = {.name = column->name,
                                   .type = column->type,
                                   .typmod = column->typmod,
                                   .default_sql = column->default_sql};
    return stored_bind_default(cx, &def, expr_out);
}

/* The role needs EXECUTE on the default's functions, also if no row gets a value. */
static enum status
require_calls(struct sql_context *cx, const struct new_column *column)
{
    struct expr *expr;
    TRY(bind_new_default(cx, column, &expr));
    return expr_require_calls(cx, expr);
}

/* A short default that is the same for all rows is computed once, into column->missing, and no
 * row is touched. *rewrites_out: each row has to be written with its value. *is_long_out: only
 * the value's size is the reason. */
static enum status
compute_missing(struct sql_context *cx, const struct table_def *table,
                struct new_column *column, bool *rewrites_out, bool *is_long_out)
{
    struct expr *expr;
    struct value value;
    struct column_value stored;
    uint8_t scratch[16];
    TRY(bind_new_default(cx, column, &expr));
    *rewrites_out = expr__is_volatile(expr);
    if (*rewrites_out) {
        return STATUS_OK;
    }
    TRY(expr_evaluate(cx, expr, &value));
    TRY(stored_value_check_labels(cx, column->type, &value));
    if (value.is_null) {
        return STATUS_OK;
    }
    value_to_column(column->type, &value, scratch, &stored);
    *is_long_out = table->storage.missing.size + stored.bytes.size > MISSING_BYTES_MAX;
    *rewrites_out = *is_long_out;
    if (!*rewrites_out) {
        column->missing =
            stored.bytes.size == 0 ? slice_from_text("") : arena_copy(cx->arena, stored.bytes);
    } else {
        runs_note_new_column(cx->session, table, column->type, stored.bytes);
    }
    return STATUS_OK;
}

/* expr_visit_fn */
static void
note_domain_check(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN;
}

/* An older snapshot may still see rows in a table that is empty now. Release 0.6.0 has accepted
 * a default that fails there, so such a one gives no value. Nor does one that may call a user's
 * function, also in a domain's CHECK, because that error could not be dropped. PostgreSQL has
 * no such value either for a domain with constraints. */
static enum status
compute_missing_if_possible(struct sql_context *cx, const struct table_def *table,
                            struct new_column *column)
{
    struct expr *expr;
    bool rewrites, is_long, has_checks = false;
    TRY(bind_new_default(cx, column, &expr));
    expr_walk(expr, 0, note_domain_check, &has_checks);
    if (expr__is_costly(expr) || (column->type->base != NULL && has_checks)) {
        return STATUS_OK;
    }
    /* An empty table must not keep its database from being a template. */
    enum status status = copied_type_check(cx, column->type);
    status =
        status == STATUS_OK ? compute_missing(cx, table, column, &rewrites, &is_long) : status;
    const bool is_of_value = status == STATUS_INVALID || status == STATUS_NOT_FOUND ||
                             status == STATUS_LIMIT || status == STATUS_UNSUPPORTED;
    if (!is_of_value || cx->diag->while_chain[0] != '\0') {
        return status;
    }
    diag_clear(cx->diag);
    return STATUS_OK;
}

static enum status
add_new_column(struct sql_session *session, const struct table_def *table,
               struct new_column *column, const struct ast_expr *generated,
               struct object_id sequence)
{
    struct sql_context *cx = session_context(session);
    struct object_id table_id = table->id;
    unsigned attribute_no = table->column_count + 1;
    struct rewrite *rewrite = NULL;
    bool is_long = false, begins_later = false;
    bool is_filled = column->default_sql != NULL || column->type->base != NULL ||
                     column->identity != 0 || generated != NULL;
    is_filled &= relation_stores_rows(table);
    runs_note_new_column(session, table, column->type, (struct slice){0});
    TRY(is_filled ? ddl__warn_field_unfilled(cx, table, column->name) : STATUS_OK);
    TRY(table->kind == RELATION_FOREIGN ? STATUS_OK
                                        : rewrite_event_fire(session, table, false));
    if (is_filled) {
        TRY(ddl__has_rows(cx, table_id, &is_filled));
    }
    if (is_filled && column->identity == 0 && generated == NULL) {
        TRY(compute_missing(cx, table, column, &is_filled, &is_long));
        begins_later =
            !is_long; /* a volatile default may read the table, with the new column */
    } else if (column->default_sql != NULL && generated == NULL) {
        TRY(require_calls(cx, column));
        TRY(relation_stores_rows(table) && !is_filled
                ? compute_missing_if_possible(cx, table, column)
                : STATUS_OK);
    }
    enum status status =
        is_filled && !begins_later ? rewrite_begin(cx, table, !is_long, &rewrite) : STATUS_OK;
    if (status == STATUS_OK) {
        status = catalog_add_column(cx, table, column);
    }
    if (status == STATUS_OK && sequence.v != 0) {
        status =
            catalog_own_sequence(cx, sequence, table_id, attribute_no, column->identity != 0);
    }
    if (status == STATUS_OK && generated != NULL) {
        status = catalog_table_by_id(cx, table_id, &table);
        status = status == STATUS_OK
                     ? ddl__generate_column(cx, generated, table, attribute_no - 1)
                     : status;
        cx->diag->position = 0; /* PostgreSQL shows no place here */
    }
    if (status == STATUS_OK && is_filled) {
        status = fill_column(session, &rewrite, table_id);
    }
    rewrite_end(rewrite);
    return status;
}

/* NOT NULL comes when the rows have their values. */
static enum status
add_filled_column(struct sql_session *session, const struct table_def *table,
                  const struct ast_column_def *ast)
{
    struct sql_context *cx = session_context(session);
    struct object_id table_id = table->id, sequence = {0};
    unsigned column_no = table->column_count;
    struct new_column column;
    TRY(relation_has_constraints(table) ? ddl__check_column_name(cx, ast->name) : STATUS_OK);
    TRY(ddl__bind_columns(session, ast, &column));
    TRY(type_sorts_as_key(column.type) ? STATUS_OK : ddl__check_field_unindexed(cx, table));
    struct ast_column_def one = *ast;
    struct ast_create_table alone = {.column_count = 1, .columns = &one};
    alone.table = (struct ast_relation){
        .schema = table->schema_name, .name = table->name, .is_unlogged = table->is_unlogged};
    TRY(ddl__add_serial_sequences(session, &alone, table->schema, &column, &sequence));
    bool not_null = column.not_null;
    column.not_null = false;
    TRY(catalog_table_by_id(cx, table_id, &table));
    TRY(add_new_column(session, table, &column, ast->generated, sequence));
    TRY(foreign__finish_column(session, table_id, ast));
    TRY(ddl__compress_column(session, table_id, ast->name, ast->compression));
    bool is_rewrite;
    TRY(rewrite_fills_column(cx, ast, &column, &is_rewrite));
    TRY(is_rewrite ? maintenance_count_rewritten(session, table_id, REWRITE_COUNTS_BY_INDEXES)
                   : STATUS_OK);
    if (not_null && column.missing.data != NULL) {
        return catalog_set_not_null(cx, table_id, column_no + 1, true);
    }
    return not_null ? ddl__set_not_null(session, table_id, column_no) : STATUS_OK;
}

/* The index of a key is a new relation in the table's schema. */
static enum status
add_constraint_if_allowed(struct sql_session *session, const struct table_def *table,
                          const struct ast_constraint *constraint, struct sql_sink *sink)
{
    if (constraint->kind != AST_CONSTRAINT_CHECK &&
        constraint->kind != AST_CONSTRAINT_FOREIGN && constraint->using_index == NULL) {
        TRY(access_require(session_context(session), ACL_SCHEMA, table->schema, RIGHT_CREATE));
    }
    if (constraint->kind == AST_CONSTRAINT_CHECK && constraint->name != NULL &&
        table->parent.v != 0) {
        /* Only CREATE TABLE merges the check of a partition with its parent's. */
        TRY(ddl__check_constraint_name(session_context(session), table, constraint->name));
    }
    return ddl__add_constraint(session, table->id, constraint, sink);
}

enum status
ddl__add_column(struct sql_session *session, struct object_id table_id,
                const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    for (unsigned i = 0; i < table->column_count; i++) {
        if (table->columns[i].dropped ||
            strcmp(table->columns[i].name, command->column.name) != 0) {
            continue;
        }
        if (command->if_not_exists) {
            session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_COLUMN,
                           "column \"%s\" of relation \"%s\" already exists, skipping",
                           command->column.name, table->name);
            return STATUS_OK;
        }
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                         "column \"%s\" of relation \"%s\" already exists",
                         command->column.name, table->name);
    }
    TRY(catalog_check_column_count(cx, table->column_count + 1));
    return add_filled_column(session, table, &command->column);
}

/* PostgreSQL shows no place in the text here, and has words of its own for a primary key. */
static enum status
alter_add_constraint(struct sql_session *session, struct object_id table_id,
                     const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct ast_constraint *constraint = &command->constraint;
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    for (unsigned i = 0; i < constraint->columns.count; i++) {
        const char *name = constraint->columns.items[i].name;
        if (constraint->kind == AST_CONSTRAINT_PRIMARY &&
            ddl_column_no(table, name) == table->column_count) {
            TRY(system_attribute_refuse(table, name, "alter", cx->diag));
            return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" of relation \"%s\" does not exist", name,
                             table->name);
        }
    }
    enum status status = add_constraint_if_allowed(session, table, constraint, sink);
    if (constraint->using_index == NULL) {
        cx->diag->position = 0;
    }
    return status;
}

/* ---- what is said of a column ---- */
enum status
ddl_find_column(struct sql_session *session, struct object_id table_id, const char *name,
                const struct table_def **table_out, unsigned *no_out)
{
    struct sql_context *cx = session_context(session);
    TRY(catalog_table_by_id(cx, table_id, table_out));
    TRY(system_attribute_refuse(*table_out, name, "alter", cx->diag));
    *no_out = ddl_column_no(*table_out, name);
    return *no_out < (*table_out)->column_count
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                           "column \"%s\" of relation \"%s\" does not exist", name,
                           (*table_out)->name);
}

static enum status
refuse_identity(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    return table->columns[no].identity == 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "column \"%s\" of relation \"%s\" is an identity column",
                           table->columns[no].name, table->name);
}

static enum status
drop_expression(struct sql_session *session, struct object_id table_id,
                const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    if (table->columns[no].generated) {
        return catalog_drop_expression(cx, table, no + 1);
    }
    if (command->if_not_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "column \"%s\" of relation \"%s\" is not a stored generated column, "
                       "skipping",
                       command->name, table->name);
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "column \"%s\" of relation \"%s\" is not a stored generated column",
                     command->name, table->name);
}

static enum status
alter_default(struct sql_session *session, struct object_id table_id,
              const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    UNUSED(sink);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    enum status status = refuse_identity(cx, table, no);
    if (status != STATUS_OK && command->expr == NULL) {
        diag_hint(cx->diag, "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead.");
    }
    TRY(status);
    if (table->columns[no].generated) {
        status = diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "column \"%s\" of relation \"%s\" is a generated column",
                           command->name, table->name);
        if (command->expr == NULL) {
            diag_hint(cx->diag,
                      "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead.");
        }
        return status;
    }
    struct new_column column = {.name = table->columns[no].name,
                                .type = table->columns[no].type,
                                .typmod = table->columns[no].typmod};
    if (command->expr != NULL) {
        status = ddl__store_default(cx, command->expr, &column);
        cx->diag->position = 0; /* PostgreSQL shows no place here */
        TRY(status);
    }
    return catalog_set_default(cx, table, no + 1, &column);
}

static enum status
set_not_null(struct sql_session *session, struct object_id table_id,
             const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    return ddl__set_not_null(session, table_id, no);
}

static enum status
drop_not_null(struct sql_session *session, struct object_id table_id,
              const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    UNUSED(sink);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    TRY(refuse_identity(cx, table, no));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        for (unsigned k = 0; k < index->storage.column_count; k++) {
            bool is_primary = index->constraint == CONSTRAINT_PRIMARY;
            if ((is_primary || index->marks[MARK_REPLICA_IDENTITY]) &&
                index->storage.columns[k].column_no == no) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                                 "column \"%s\" is in %s", command->name,
                                 is_primary ? "a primary key"
                                            : "index used as replica identity");
            }
        }
    }
    return table->columns[no].not_null ? catalog_set_not_null(cx, table_id, no + 1, false)
                                       : STATUS_OK;
}

static enum status
change_owner(struct sql_session *session, struct object_id id,
             const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *relation;
    const struct index_def *index;
    struct role role;
    struct object_id linked;
    unsigned no;
    TRY(catalog_named_role(cx, command->name, &role));
    TRY(catalog_index_by_id(cx, id.v, &relation, &index));
    TRY(index != NULL ? STATUS_OK : catalog_table_by_id(cx, id, &relation));
    if (relation->owner == role.id) {
        return STATUS_OK;
    }
    if (index != NULL) {
        session_notice(session, sink, "WARNING", SQLSTATE_WRONG_OBJECT_TYPE,
                       "cannot change owner of index \"%s\"", index->name);
        return STATUS_OK;
    }
    TRY(catalog_sequence_owner(cx, id, &linked, &no));
    if (relation->kind == RELATION_SEQUENCE && linked.v != 0) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, linked, &table));
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot change owner of sequence \"%s\"", relation->name);
        diag_detail(cx->diag, "Sequence \"%s\" is linked to table \"%s\".", relation->name,
                    table->name);
        return STATUS_UNSUPPORTED;
    }
    return ddl_change_owner(cx, (struct object_ref){ACL_RELATION, id.v, 0}, relation->schema,
                            command->name);
}

static enum status
set_row_security(struct sql_session *session, struct object_id id,
                 const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    UNUSED(sink);
    const struct table_def *table;
    enum ast_alter_kind kind = command->kind;
    TRY(catalog_table_by_id(cx, id, &table));
    return catalog_set_row_security(cx, id,
                                    table->row_security ? kind != AST_ALTER_DISABLE_POLICIES
                                                        : kind == AST_ALTER_ENABLE_POLICIES,
                                    table->forces_row_security
                                        ? kind != AST_ALTER_NO_FORCE_POLICIES
                                        : kind == AST_ALTER_FORCE_POLICIES);
}

static enum status
alter_foreign_options(struct sql_session *session, struct object_id id,
                      const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    return foreign__alter_options(session, id, command->name, &command->column.foreign_options);
}

/* ---- all ---- */
/* PostgreSQL's order of work within one statement. */
enum pass {
    PASS_DROP,
    PASS_TYPE,
    PASS_ADD_COLUMN,
    PASS_NOT_NULL,
    PASS_KEY,
    PASS_COLUMN,
    PASS_CONSTRAINT,
    PASS_PROPERTY,
    PASS_COUNT
};

static const struct {
    enum pass pass;
    alter_command_fn *run; /* NULL: see run_passes() and run_command() */
    const char *kinds;     /* of the relations that take it: enum relation_kind */
    const char *action;
} commands[] = {
    [AST_ALTER_ADD_CONSTRAINT] = {PASS_CONSTRAINT, alter_add_constraint, "rf",
                                  "ADD CONSTRAINT"},
    [AST_ALTER_ADD_COLUMN] = {PASS_ADD_COLUMN, ddl__add_column, "rf", "ADD COLUMN"},
    [AST_ALTER_DROP_CONSTRAINT] = {PASS_DROP, ddl__drop_constraint, "rf", "DROP CONSTRAINT"},
    [AST_ALTER_VALIDATE] = {PASS_PROPERTY, ddl__validate_constraint, "rf",
                            "VALIDATE CONSTRAINT"},
    [AST_ALTER_CONSTRAINT] = {PASS_PROPERTY, ddl__alter_constraint, "r", "ALTER CONSTRAINT"},
    [AST_ALTER_COLUMN_DEFAULT] = {PASS_COLUMN, alter_default, "rvf",
                                  "ALTER COLUMN ... SET DEFAULT"},
    [AST_ALTER_SET_NOT_NULL] = {PASS_NOT_NULL, set_not_null, "rf",
                                "ALTER COLUMN ... SET NOT NULL"},
    [AST_ALTER_DROP_NOT_NULL] = {PASS_DROP, drop_not_null, "rf",
                                 "ALTER COLUMN ... DROP NOT NULL"},
    [AST_ALTER_DROP_EXPRESSION] = {PASS_DROP, drop_expression, "rf",
                                   "ALTER COLUMN ... DROP EXPRESSION"},
    [AST_ALTER_ADD_IDENTITY] = {PASS_COLUMN, ddl__add_identity, "rf",
                                "ALTER COLUMN ... ADD IDENTITY"},
    [AST_ALTER_SET_IDENTITY] = {PASS_PROPERTY, ddl__set_identity, "rf", "ALTER COLUMN ... SET"},
    [AST_ALTER_DROP_IDENTITY] = {PASS_DROP, ddl__drop_identity, "rf",
                                 "ALTER COLUMN ... DROP IDENTITY"},
    [AST_ALTER_DROP_COLUMN] = {PASS_DROP, ddl__drop_column, "rf", "DROP COLUMN"},
    [AST_ALTER_COLUMN_TYPE] = {PASS_TYPE, NULL, "rf", "ALTER COLUMN ... SET DATA TYPE"},
    [AST_ALTER_STATISTICS] = {PASS_COLUMN, ddl__set_statistics, "rmfi",
                              "ALTER COLUMN ... SET STATISTICS"},
    [AST_ALTER_STORAGE] = {PASS_COLUMN, ddl__set_storage, "rmf",
                           "ALTER COLUMN ... SET STORAGE"},
    [AST_ALTER_COMPRESSION] = {PASS_COLUMN, ddl__set_compression, "rm",
                               "ALTER COLUMN ... SET COMPRESSION"},
    [AST_ALTER_SET_COLUMN_OPTIONS] = {PASS_PROPERTY, ddl__alter_column_options, "rmf",
                                      "ALTER COLUMN ... SET"},
    [AST_ALTER_RESET_COLUMN_OPTIONS] = {PASS_PROPERTY, ddl__alter_column_options, "rmf",
                                        "ALTER COLUMN ... RESET"},
    [AST_ALTER_ENABLE_TRIGGER] = {PASS_PROPERTY, ddl__switch_user_triggers, "rf",
                                  "ENABLE TRIGGER"},
    [AST_ALTER_DISABLE_TRIGGER] = {PASS_PROPERTY, ddl__switch_user_triggers, "rf",
                                   "DISABLE TRIGGER"},
    [AST_ALTER_ENABLE_ALL_TRIGGERS] = {PASS_PROPERTY, ddl__switch_all_triggers, "rf",
                                       "ENABLE TRIGGER ALL"},
    [AST_ALTER_DISABLE_ALL_TRIGGERS] = {PASS_PROPERTY, ddl__switch_all_triggers, "rf",
                                        "DISABLE TRIGGER ALL"},
    [AST_ALTER_ENABLE_RULE] = {PASS_PROPERTY, ddl__switch_rule, "r", "ENABLE RULE"},
    [AST_ALTER_DISABLE_RULE] = {PASS_PROPERTY, ddl__switch_rule, "r", "DISABLE RULE"},
    [AST_ALTER_REPLICA_IDENTITY] = {PASS_PROPERTY, ddl__set_replica_identity, "rm",
                                    "REPLICA IDENTITY"},
    [AST_ALTER_CLUSTER_ON] = {PASS_PROPERTY, ddl__set_cluster, "rm", "CLUSTER ON"},
    [AST_ALTER_WITHOUT_CLUSTER] = {PASS_PROPERTY, ddl__set_cluster, "rm",
                                   "SET WITHOUT CLUSTER"},
    [AST_ALTER_WITHOUT_OIDS] = {PASS_DROP, NULL, "rf", "SET WITHOUT OIDS"},
    [AST_ALTER_LOGGED] = {PASS_PROPERTY, ddl__set_logged, "rS", "SET LOGGED"},
    [AST_ALTER_UNLOGGED] = {PASS_PROPERTY, ddl__set_logged, "rS", "SET UNLOGGED"},
    [AST_ALTER_ENABLE_POLICIES] = {PASS_COLUMN, set_row_security, "r", "ENABLE ROW SECURITY"},
    [AST_ALTER_DISABLE_POLICIES] = {PASS_COLUMN, set_row_security, "r", "DISABLE ROW SECURITY"},
    [AST_ALTER_FORCE_POLICIES] = {PASS_COLUMN, set_row_security, "r", "FORCE ROW SECURITY"},
    [AST_ALTER_NO_FORCE_POLICIES] = {PASS_COLUMN, set_row_security, "r",
                                     "NO FORCE ROW SECURITY"},
    [AST_ALTER_SET_OPTIONS] = {PASS_COLUMN, NULL, "rmvi", "SET"},
    [AST_ALTER_RESET_OPTIONS] = {PASS_COLUMN, NULL, "rmvi", "RESET"},
    [AST_ALTER_SET_TABLESPACE] = {PASS_COLUMN, NULL, "rmi", "SET TABLESPACE"},
    [AST_ALTER_OWNER] = {PASS_COLUMN, change_owner, "rmviSf", "OWNER TO"},
    [AST_ALTER_INHERIT] = {PASS_PROPERTY, inherit__add_parent, "rf", "INHERIT"},
    [AST_ALTER_NO_INHERIT] = {PASS_PROPERTY, inherit__drop_parent, "rf", "NO INHERIT"},
    [AST_ALTER_OF] = {PASS_PROPERTY, typed__alter, "r", "OF"},
    [AST_ALTER_NOT_OF] = {PASS_PROPERTY, typed__alter, "r", "NOT OF"},
    [AST_ALTER_FOREIGN_OPTIONS] = {PASS_PROPERTY, alter_foreign_options, "rmvSf", "OPTIONS"},
    [AST_ALTER_ATTACH] = {PASS_PROPERTY, NULL, "ri", "ATTACH PARTITION"},
    [AST_ALTER_DETACH] = {PASS_PROPERTY, NULL, "r", "DETACH PARTITION"},
    [AST_ALTER_ADD_PARTITION] = {PASS_PROPERTY, NULL, "r", "ADD PARTITION"},
    [AST_ALTER_DROP_PARTITION] = {PASS_PROPERTY, NULL, "r", "DROP PARTITION"},
};

static enum pass
pass_of_constraint(const struct ast_constraint *constraint)
{
    return constraint->kind == AST_CONSTRAINT_CHECK ||
                   constraint->kind == AST_CONSTRAINT_FOREIGN
               ? PASS_CONSTRAINT
               : PASS_KEY;
}

/* A default goes before the column's type changes, and comes after it. */
static enum pass
pass_of(const struct ast_alter_command *command)
{
    if (command->kind == AST_ALTER_ADD_CONSTRAINT) {
        return pass_of_constraint(&command->constraint);
    }
    return command->kind == AST_ALTER_COLUMN_DEFAULT && command->expr == NULL
               ? PASS_DROP
               : commands[command->kind].pass;
}

struct altered_relation {
    struct object_id id;
    enum relation_kind kind;
    const struct table_def *table; /* itself, or the table of an index; NULL: there is none */
    bool only;                     /* ONLY was written */
};

/* Finds the relation, and checks that it takes all commands. */
static enum status
find_altered(struct sql_context *cx, const struct ast_alter_table *statement,
             struct altered_relation *out)
{
    const char *name = statement->table.name;
    const struct index_def *index;
    TRY(ddl__find_relation(cx, &statement->table, &out->table, &index));
    if (out->table == NULL) {
        return statement->if_exists
                   ? STATUS_OK
                   : catalog_get_table(cx, statement->table.schema, name, &out->table);
    }
    out->only = statement->table.only;
    out->id = index != NULL ? index->id : out->table->id;
    out->kind = index != NULL ? RELATION_INDEX : out->table->kind;
    if (out->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", name);
    }
    if (statement->object != AST_OBJECT_TABLE) {
        TRY(relation_check_kind(cx, name, out->kind, statement->object));
    }
    for (unsigned i = 0; i < statement->command_count; i++) {
        enum ast_alter_kind kind = statement->commands[i].kind;
        if (strchr(commands[kind].kinds, (int)out->kind) == NULL) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                      "ALTER action %s cannot be performed on relation \"%s\"",
                      commands[kind].action, name);
            return relation_refuse_kind(cx, out->kind);
        }
        if (statement->commands[i].column_no != 0 && index == NULL) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "cannot refer to non-index column by number");
        }
    }
    return STATUS_OK;
}

/* An earlier command of the statement may have changed the definition. */
static enum status
set_tablespace(struct sql_session *session, const struct altered_relation *relation,
               const char *name)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index = NULL;
    TRY(relation->kind == RELATION_INDEX
            ? catalog_index_by_id(cx, relation->id.v, &table, &index)
            : catalog_table_by_id(cx, relation->id, &table));
    return ddl__set_tablespace(session, table, index, name);
}

static enum status
run_command(struct sql_session *session, const struct altered_relation *relation,
            const struct ast_alter_command *command, struct sql_sink *sink)
{
    switch (command->kind) {
    case AST_ALTER_SET_OPTIONS:
    case AST_ALTER_RESET_OPTIONS:
        return ddl__alter_options(session_context(session), relation->id, relation->kind,
                                  command);
    case AST_ALTER_WITHOUT_OIDS: /* no table has oids */
        return STATUS_OK;
    case AST_ALTER_SET_TABLESPACE:
        return set_tablespace(session, relation, command->name);
    default:
        return commands[command->kind].run(session, relation->id, command, sink);
    }
}

enum status
ddl__run_command(struct sql_session *session, struct object_id table,
                 const struct ast_alter_command *command)
{
    return commands[command->kind].run(session, table, command, session_sink(session));
}

/* Runs the command on the relation, and on the children of a table. */
static enum status
run_with_children(struct sql_session *session, const struct altered_relation *relation,
                  const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *before;
    if (relation->kind != RELATION_TABLE) {
        return run_command(session, relation, command, sink);
    }
    TRY(catalog_table_by_id(cx, relation->id, &before));
    TRY(inherit__check_command(cx, before, command, relation->only));
    if (command->kind == AST_ALTER_DROP_COLUMN) { /* their defaults may need its sequence */
        TRY(inherit__alter_below(session, before, command, relation->only));
        return run_command(session, relation, command, sink);
    }
    TRY(run_command(session, relation, command, sink));
    return inherit__alter_below(session, before, command, relation->only);
}

/* *added_out false: IF NOT EXISTS has found the column, so its constraints are left out. */
static enum status
run_add_column(struct sql_session *session, const struct altered_relation *relation,
               const struct ast_alter_command *command, struct sql_sink *sink, bool *added_out)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(session_context(session), relation->id, &table));
    /* A rewrite would lose the deferred checks of rows that a function has written by now. */
    TRY(ddl__check_idle(session, table, "ALTER TABLE"));
    *added_out = ddl_column_no(table, command->column.name) == table->column_count;
    return run_with_children(session, relation, command, sink);
}

/* Those constraints of a new column that belong to `pass`. */
static enum status
add_column_constraints(struct sql_session *session, const struct altered_relation *relation,
                       const struct ast_alter_command *command, enum pass pass,
                       struct sql_sink *sink)
{
    for (unsigned i = 0; i < command->constraint_count; i++) {
        if (pass_of_constraint(&command->constraints[i]) == pass) {
            const struct ast_alter_command add = {.kind = AST_ALTER_ADD_CONSTRAINT,
                                                  .constraint = command->constraints[i]};
            TRY(run_with_children(session, relation, &add, sink));
        }
    }
    return STATUS_OK;
}

static bool
names_column(const struct ast_expr *expr, const char *name)
{
    if (expr == NULL || thread_check_stack(NULL) != STATUS_OK) {
        return false;
    }
    bool names = expr->kind == AST_CASE && names_column(expr->case_of.operand, name);
    if (expr->kind == AST_COLUMN && expr->column.name_count > 0) {
        names = strcmp(expr->column.names[expr->column.name_count - 1], name) == 0;
    }
    for (unsigned i = 0; !names && i < expr->args.count; i++) {
        names = names_column(expr->args.items[i], name);
    }
    return names;
}

/* A column that the USING of another one reads is dropped after the change of types. */
static enum pass
pass_within(const struct ast_alter_table *statement, const struct ast_alter_command *command)
{
    for (unsigned i = 0; command->kind == AST_ALTER_DROP_COLUMN && i < statement->command_count;
         i++) {
        const struct ast_alter_command *other = &statement->commands[i];
        if (other->kind == AST_ALTER_COLUMN_TYPE && strcmp(other->name, command->name) != 0 &&
            names_column(other->expr, command->name)) {
            return PASS_TYPE;
        }
    }
    return pass_of(command);
}

static enum status
run_passes(struct sql_session *session, const struct altered_relation *relation,
           const struct ast_alter_table *statement, struct sql_sink *sink)
{
    struct object_id id = relation->id;
    bool *added = arena_array(session_context(session)->arena, bool, statement->command_count);
    for (enum pass pass = 0; pass < PASS_COUNT; pass++) {
        TRY(pass == PASS_TYPE ? inherit__alter_types(session, id, statement, sink) : STATUS_OK);
        for (unsigned i = 0; i < statement->command_count; i++) {
            TRY(added[i] ? add_column_constraints(session, relation, &statement->commands[i],
                                                  pass, sink)
                         : STATUS_OK);
        }
        for (unsigned i = 0; i < statement->command_count; i++) {
            const struct ast_alter_command *command = &statement->commands[i];
            if (command->kind != AST_ALTER_COLUMN_TYPE &&
                pass_within(statement, command) == pass) {
                TRY(pass == PASS_ADD_COLUMN
                        ? run_add_column(session, relation, command, sink, &added[i])
                        : run_with_children(session, relation, command, sink));
            }
        }
    }
    return STATUS_OK;
}

enum status
ddl__run_commands(struct sql_session *session, struct object_id table,
                  const struct ast_alter_table *statement, struct sql_sink *sink)
{
    const struct altered_relation relation = {.id = table, .kind = RELATION_TABLE};
    return run_passes(session, &relation, statement, sink);
}

/* Runs the commands of the passes from `first` to `last` on a partitioned table, and then on
 * its partitions. All have their new types before anything is added: a new key can then take
 * over an equal one of a partition, which a key that is only made again must not. */
static enum status
alter_tree(struct sql_session *session, const struct altered_relation *relation,
           const struct ast_alter_table *statement, enum pass first, enum pass last,
           struct sql_sink *sink)
{
    struct ast_alter_table part = *statement;
    part.commands = arena_array(session_context(session)->arena, struct ast_alter_command,
                                part.command_count);
    part.command_count = 0;
    for (unsigned i = 0; i < statement->command_count; i++) {
        enum pass pass = pass_of(&statement->commands[i]);
        if (pass >= first && pass <= last) {
            part.commands[part.command_count++] = statement->commands[i];
        }
    }
    if (part.command_count == 0) {
        return STATUS_OK;
    }
    TRY(run_passes(session, relation, &part, sink));
    return partition__alter_below(session, relation->id, &part);
}

/* PostgreSQL's modes. Options of a view decide who sees its rows. */
static enum table_lock_mode
lock_mode_of(const struct ast_alter_command *command, enum relation_kind kind)
{
    switch (command->kind) {
    case AST_ALTER_VALIDATE:
    case AST_ALTER_STATISTICS:
    case AST_ALTER_SET_COLUMN_OPTIONS:
    case AST_ALTER_RESET_COLUMN_OPTIONS:
    case AST_ALTER_CLUSTER_ON:
    case AST_ALTER_WITHOUT_CLUSTER:
        return TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE;
    case AST_ALTER_SET_OPTIONS:
    case AST_ALTER_RESET_OPTIONS:
        return kind == RELATION_VIEW ? TABLE_LOCK_ACCESS_EXCLUSIVE
                                     : TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE;
    case AST_ALTER_ENABLE_TRIGGER:
    case AST_ALTER_DISABLE_TRIGGER:
    case AST_ALTER_ENABLE_ALL_TRIGGERS:
    case AST_ALTER_DISABLE_ALL_TRIGGERS:
        return TABLE_LOCK_SHARE_ROW_EXCLUSIVE;
    case AST_ALTER_ADD_CONSTRAINT:
        return command->constraint.kind == AST_CONSTRAINT_FOREIGN
                   ? TABLE_LOCK_SHARE_ROW_EXCLUSIVE
                   : TABLE_LOCK_ACCESS_EXCLUSIVE;
    default:
        return TABLE_LOCK_ACCESS_EXCLUSIVE;
    }
}

/* The table and the tables below it, in the strongest mode that a command needs. */
static enum status
lock_altered(struct sql_session *session, const struct ast_alter_table *statement,
             const struct altered_relation *relation)
{
    struct object_id id = relation->table->id;
    enum table_lock_mode mode = TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE;
    for (unsigned i = 0; i < statement->command_count; i++) {
        mode = MAX(mode, lock_mode_of(&statement->commands[i], relation->kind));
    }
    TRY(ddl__lock_tree(session, id, mode));
    const struct table_def *table; /* it may have been dropped during the wait */
    TRY(catalog_find_table_by_id(session_context(session), id, &table));
    return table == NULL ? STATUS_OK : inherit__lock_for_alter(session, id, statement, mode);
}

static enum status
alter_locked(struct sql_session *session, const struct altered_relation *relation,
             const struct ast_alter_table *statement, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    TRY(ddl__check_idle(session, relation->table, "ALTER TABLE"));
    if (relation->kind != RELATION_TABLE) {
        return run_passes(session, relation, statement, sink);
    }
    TRY(partition__check_alter(cx, relation->table, statement));
    if (!table_has_tables_below(relation->table)) {
        return run_passes(session, relation, statement, sink);
    }
    cx->refilled = relation->id; /* the tables below it change one after another */
    enum status status = alter_tree(session, relation, statement, 0, PASS_TYPE, sink);
    if (status == STATUS_OK) {
        status = alter_tree(session, relation, statement, PASS_TYPE + 1, PASS_COUNT, sink);
    }
    cx->refilled.v = 0;
    return status;
}

enum status
ddl__alter_table(struct sql_session *session, const struct ast_alter_table *statement,
                 struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct altered_relation relation;
    struct object_id locked = {0};
    TRY(find_altered(cx, statement, &relation));
    if (relation.table != NULL && partition__is_command(statement)) {
        return partition__run_command(session, statement, relation.table, relation.id, sink);
    }
    /* After a wait for the lock, the name may be that of another relation. */
    while (relation.table != NULL && relation.table->id.v != locked.v) {
        locked = relation.table->id;
        TRY(lock_altered(session, statement, &relation));
        TRY(find_altered(cx, statement, &relation));
    }
    if (relation.table == NULL) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "relation \"%s\" does not exist, skipping", statement->table.name);
        return STATUS_OK;
    }
    TRY(typed__check_alter(cx, relation.table, statement));
    TRY(foreign__check_alter(cx, relation.table, statement));
    return alter_locked(session, &relation, statement, sink);
}

enum status
ddl__alter_with_type(struct sql_session *session, struct object_id id,
                     const struct ast_alter_command *command)
{
    struct sql_context *cx = session_context(session);
    struct ast_alter_command copy = *command;
    const struct ast_alter_table statement = {.command_count = 1, .commands = &copy};
    struct altered_relation relation = {.id = id, .kind = RELATION_TABLE};
    TRY(catalog_table_by_id(cx, id, &relation.table));
    TRY(lock_altered(session, &statement, &relation));
    TRY(catalog_table_by_id(cx, id, &relation.table));
    return alter_locked(session, &relation, &statement, session_sink(session));
}

enum status
statement_alter_table(struct sql_session *session, struct run *run, struct sql_sink *sink,
                      struct sql_result *result)
{
    UNUSED(result);
    const struct ast_alter_table *statement = &run->compiled->ast->alter_table;
    TRY(ddl__alter_table(session, statement, sink));
    if (statement->command_count == 1 &&
        statement->commands[0].kind == AST_ALTER_SET_TABLESPACE) {
        maintenance_open_way_back(session);
    }
    return STATUS_OK;
}
