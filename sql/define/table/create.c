/* create.c: CREATE TABLE, TRUNCATE. SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/added.h"
#include "sql/bind/stored.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/rows/indexed_tables.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/foreign.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/define/table/typed.h"
#include "sql/define/tablespace.h"
#include "sql/exec/exec.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/notice.h"
#include "sql/session/routine/saved_context.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"

#include <stdio.h>

enum status
ddl__store_default(struct sql_context *cx, const struct ast_expr *ast, struct new_column *out)
{
    struct expr *expr = NULL;
    out->default_sql = NULL;
    out->default_need_count = 0;
    /* whether it fits the column's length shows when it is used */
    TRY(bind_scalar(cx, ast, out->type, out->name, &expr));
    /* PostgreSQL keeps and shows DEFAULT NULL where it applies a length to it. */
    bool has_length = out->typmod >= 0 && out->type != TYPE_INTERVAL;
    if (expr->kind == EXPR_CONST && expr->constant.is_null && !has_length) {
        return STATUS_OK;
    }
    struct stored_expr stored;
    TRY(stored_make(cx, expr, NULL, &stored));
    out->default_sql = stored.text;
    out->default_needs = stored.relations;
    out->default_need_count = stored.relation_count;
    return STATUS_OK;
}

enum status
ddl__generate_column(struct sql_context *cx, const struct ast_expr *ast,
                     const struct table_def *table, unsigned no)
{
    const struct column_def *column = &table->columns[no];
    struct expr *expr = NULL;
    struct stored_expr stored;
    TRY(bind_generated(cx, ast, table, column, &expr));
    TRY(stored_make(cx, expr, table, &stored));
    const struct new_column generated = {.default_sql = stored.text,
                                         .default_needs = stored.relations,
                                         .default_need_count = stored.relation_count};
    return catalog_set_default(cx, table, no + 1, &generated);
}

enum status
ddl__find_generated(struct sql_context *cx, const struct table_def *table, unsigned no,
                    unsigned from, unsigned *reader_out)
{
    for (unsigned i = from; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->generated || column->dropped || column->default_sql == NULL) {
            continue;
        }
        struct expr *expr = NULL;
        struct stored_expr stored;
        TRY(stored_bind(cx, column->default_sql, table, &expr));
        stored_find_columns(cx->arena, expr, table, &stored);
        for (unsigned k = 0; k < stored.column_count; k++) {
            if (stored.attributes[k] == no + 1) {
                *reader_out = i;
                return STATUS_OK;
            }
        }
    }
    *reader_out = table->column_count;
    return STATUS_OK;
}

enum status
ddl__check_column_name(struct sql_context *cx, const char *name)
{
    if (system_attribute_number(RELATION_TABLE, slice_from_text(name)) != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                         "column name \"%s\" conflicts with a system column name", name);
    }
    return STATUS_OK;
}

enum status
ddl__check_new_column(struct sql_context *cx, const struct new_column *columns, unsigned no)
{
    TRY(access_require_type(cx, columns[no].type, RIGHT_USAGE));
    TRY(added_check_type(cx, columns[no].type));
    TRY(catalog_refuse_system_row(cx, columns[no].type));
    const struct new_column *column = &columns[no];
    if (type_named(column->type)->category == 'P') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "column \"%s\" has pseudo-type %s", column->name,
                         column->type->sql_name);
    }
    for (unsigned i = 0; i < no; i++) {
        if (strcmp(columns[i].name, column->name) == 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                             "column \"%s\" specified more than once", column->name);
        }
    }
    return STATUS_OK;
}

enum status
ddl__bind_columns(struct sql_session *session, const struct ast_column_def *column,
                  struct new_column *out)
{
    struct sql_context *cx = session_context(session);
    const struct type *type;
    int32_t typmod;
    TRY(bind_type_name(cx, &column->type, &type, &typmod));
    TRY(access_require_type(cx, type, RIGHT_USAGE));
    TRY(added_check_type(cx, type));
    TRY(catalog_hold_domains(cx, type));
    uint32_t collation;
    TRY(bind_collation_of(cx, type, &column->collation, &collation));
    const struct type *info = type;
    if (type_named(info)->category == 'P') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "column \"%s\" has pseudo-type %s", column->name, info->sql_name);
    }
    if (info->column_kind == 0) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "columns of type %s are not supported", info->sql_name);
    }
    *out = (struct new_column){.name = column->name,
                               .type = type,
                               .typmod = typmod,
                               .dimensions = column->type.dimensions,
                               .generated = column->generated != NULL,
                               .not_null = column->not_null || column->serial_bytes != 0};
    out->collation = collation == type_collation(type) ? 0 : collation;
    if (column->default_expr != NULL && column->serial_bytes != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "multiple default values specified for column \"%s\"", column->name);
    }
    if (column->default_expr != NULL) {
        TRY(ddl__store_default(cx, column->default_expr, out));
    }
    return STATUS_OK;
}

static enum status
check_duplicates(struct sql_context *cx, const struct ast_create_table *statement)
{
    for (unsigned i = 0; i < statement->column_count; i++) {
        for (unsigned k = 0; k < i; k++) {
            if (strcmp(statement->columns[i].name, statement->columns[k].name) == 0) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                                 "column \"%s\" specified more than once",
                                 statement->columns[i].name);
            }
        }
    }
    return STATUS_OK;
}

/* PostgreSQL shows the place here, and none in ALTER TABLE. */
static enum status
check_primary_keys(struct sql_context *cx, const struct ast_create_table *statement)
{
    unsigned count = 0;
    for (unsigned i = 0; i < statement->constraint_count; i++) {
        count += statement->constraints[i].kind == AST_CONSTRAINT_PRIMARY;
        if (count == 2) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                      "multiple primary keys for table \"%s\" are not allowed",
                      statement->table.name);
            diag_position(cx->diag, statement->constraints[i].position);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

static enum status
sequence_type(struct sql_context *cx, const struct ast_column_def *ast,
              const struct new_column *column, const struct type **type_out)
{
    *type_out = ast->identity != 0       ? column->type
                : ast->serial_bytes == 2 ? TYPE_INT2
                : ast->serial_bytes == 4 ? TYPE_INT4
                                         : TYPE_INT8;
    return *type_out == TYPE_INT2 || *type_out == TYPE_INT4 || *type_out == TYPE_INT8
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "identity column type must be smallint, integer, or bigint");
}

enum status
ddl__add_serial_sequences(struct sql_session *session, const struct ast_create_table *statement,
                          uint32_t schema, struct new_column *columns,
                          struct object_id *sequences)
{
    struct sql_context *cx = session_context(session);
    for (unsigned i = 0; i < statement->column_count; i++) {
        const struct ast_column_def *ast = &statement->columns[i];
        if (ast->serial_bytes == 0 && ast->identity == 0) {
            continue;
        }
        const char *name;
        const struct type *type;
        TRY(sequence_type(cx, ast, &columns[i], &type));
        TRY(ddl__make_name(session, schema, statement->table.name, columns[i].name, "seq",
                           &name));
        TRY(ddl__take_sequence_name(session, schema, ast->identity_options, &name));
        TRY(ddl__add_sequence(session, schema, name, type, ast->identity_options,
                              &sequences[i]));
        TRY(ddl__note_unlogged(cx, &statement->table, sequences[i]));
        if (ast->identity != 0) {
            columns[i].identity = ast->identity;
            continue;
        }
        columns[i].default_sql =
            arena_printf(cx->arena, "nextval('%u'::regclass)", sequences[i].v);
        columns[i].default_needs = &sequences[i];
        columns[i].default_need_count = 1;
    }
    return STATUS_OK;
}

static void
mark_primary_columns(const struct ast_create_table *statement, struct new_column *columns)
{
    for (unsigned i = 0; i < statement->constraint_count; i++) {
        const struct ast_constraint *constraint = &statement->constraints[i];
        if (constraint->kind != AST_CONSTRAINT_PRIMARY) {
            continue;
        }
        for (unsigned k = 0; k < constraint->columns.count; k++) {
            for (unsigned c = 0; c < statement->column_count; c++) {
                if (strcmp(columns[c].name, constraint->columns.items[k].name) == 0) {
                    columns[c].not_null = true;
                }
            }
        }
    }
}

/* The keys that LIKE copies have no position in the statement, and are never merged. */
static bool
is_written_key(const struct ast_constraint *constraint)
{
    return constraint->position != 0 && (constraint->kind == AST_CONSTRAINT_PRIMARY ||
                                         constraint->kind == AST_CONSTRAINT_UNIQUE);
}

static bool
same_key(const struct ast_constraint *a, const struct ast_constraint *b)
{
    bool same = is_written_key(a) && is_written_key(b) &&
                a->include.count == b->include.count && a->columns.count == b->columns.count &&
                a->deferrable == b->deferrable && a->deferred == b->deferred &&
                a->nulls_not_distinct == b->nulls_not_distinct;
    for (unsigned i = 0; same && i < a->columns.count; i++) {
        same = strcmp(a->columns.items[i].name, b->columns.items[i].name) == 0;
    }
    for (unsigned i = 0; same && i < a->include.count; i++) {
        same = strcmp(a->include.items[i].name, b->include.items[i].name) == 0;
    }
    return same;
}

/* Returns whether another constraint's index serves constraint `no`, too. As in PostgreSQL, of
 * several keys over the same columns only the primary key, or else the first, is created. */
static bool
is_redundant(const struct ast_create_table *statement, unsigned no)
{
    for (unsigned i = 0; i < statement->constraint_count; i++) {
        const struct ast_constraint *other = &statement->constraints[i];
        bool before = other->kind == AST_CONSTRAINT_PRIMARY || i < no;
        if (i != no && before && statement->constraints[no].kind != AST_CONSTRAINT_PRIMARY &&
            same_key(other, &statement->constraints[no])) {
            return true;
        }
    }
    return false;
}

/* A key without a name takes that of the first redundant key that it serves and that has
 * one. */
static struct ast_constraint
with_inherited_name(const struct ast_create_table *statement, unsigned no)
{
    struct ast_constraint key = statement->constraints[no];
    for (unsigned i = 0; key.name == NULL && i < statement->constraint_count; i++) {
        if (same_key(&key, &statement->constraints[i]) && is_redundant(statement, i)) {
            key.name = statement->constraints[i].name;
        }
    }
    return key;
}

/* The table cannot tell, because a CHECK that repeats an inherited one merges with it. Those
 * that LIKE has copied have no position, and do not count. */
static enum status
refuse_repeated_check(struct sql_context *cx, const struct ast_create_table *statement,
                      unsigned no)
{
    const struct ast_constraint *check = &statement->constraints[no];
    if (check->kind != AST_CONSTRAINT_CHECK || check->name == NULL || check->position == 0) {
        return STATUS_OK;
    }
    for (const struct ast_constraint *other = statement->constraints; other < check; other++) {
        if (other->kind == AST_CONSTRAINT_CHECK && other->name != NULL &&
            other->position != 0 && strcmp(other->name, check->name) == 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                             "check constraint \"%s\" already exists", check->name);
        }
    }
    return STATUS_OK;
}

/* In PostgreSQL's order: NOT NULL, CHECK, the primary key, other keys, foreign keys. */
static enum status
add_constraints(struct sql_session *session, const struct ast_create_table *statement,
                struct object_id table, struct sql_sink *sink)
{
    static const enum ast_constraint_kind order[] = {
        AST_CONSTRAINT_NOT_NULL, AST_CONSTRAINT_CHECK, AST_CONSTRAINT_PRIMARY,
        AST_CONSTRAINT_UNIQUE, AST_CONSTRAINT_FOREIGN};
    for (unsigned pass = 0; pass < ARRAY_SIZE(order); pass++) {
        for (unsigned i = 0; i < statement->constraint_count; i++) {
            if (statement->constraints[i].kind == order[pass] && !is_redundant(statement, i)) {
                struct ast_constraint constraint = with_inherited_name(statement, i);
                constraint.not_valid = false; /* the table has no rows */
                TRY(refuse_repeated_check(session_context(session), statement, i));
                TRY(ddl__add_constraint(session, table, &constraint, sink));
            }
        }
    }
    return STATUS_OK;
}

/* The table with its columns and their sequences. */
static enum status
add_table(struct sql_session *session, const struct ast_create_table *statement,
          uint32_t schema, struct object_id *table_out)
{
    struct sql_context *cx = session_context(session);
    const char *options;
    TRY(storage_options(cx, &statement->options, OPTIONS_OF_TABLE, &options));
    struct new_column *columns =
        arena_array(cx->arena, struct new_column, statement->column_count + 1);
    for (unsigned i = 0; i < statement->column_count; i++) {
        struct ast_column_def column = statement->columns[i];
        column.default_expr = column.serial_bytes == 0 ? NULL : column.default_expr;
        TRY(ddl__check_column_name(session_context(session), column.name));
        TRY(ddl__bind_columns(session, &column, &columns[i]));
    }
    struct object_id *sequences =
        arena_array(cx->arena, struct object_id, statement->column_count + 1);
    TRY(ddl__add_serial_sequences(session, statement, schema, columns, sequences));
    for (unsigned i = 0; i < statement->column_count; i++) { /* they may name the sequences */
        const struct ast_expr *given = statement->columns[i].default_expr;
        TRY(given == NULL ? STATUS_OK : ddl__store_default(cx, given, &columns[i]));
    }
    mark_primary_columns(statement, columns);
    const char *name = statement->table.name;
    if (statement->server != NULL) {
        TRY(catalog_add_foreign_table(cx, schema, name, columns, statement->column_count,
                                      table_out));
    } else {
        uint32_t tablespace;
        TRY(ddl__choose_tablespace(session, statement->tablespace, schema, &tablespace));
        TRY(catalog_add_table(cx, schema, name, columns, statement->column_count, options,
                              tablespace, table_out));
    }
    struct object_id table = *table_out;
    TRY(ddl__note_unlogged(cx, &statement->table, table));
    temporary__note(session, table, statement->on_commit);
    TRY(table_lock(cx->txn, table, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    for (unsigned i = 0; i < statement->column_count; i++) {
        if (sequences[i].v != 0) {
            TRY(catalog_own_sequence(cx, sequences[i], table, i + 1, columns[i].identity != 0));
        }
    }
    for (unsigned i = 0; i < statement->column_count; i++) {
        if (statement->columns[i].generated != NULL) {
            const struct table_def *made;
            TRY(catalog_table_by_id(cx, table, &made));
            TRY(ddl__generate_column(cx, statement->columns[i].generated, made, i));
        }
    }
    return STATUS_OK;
}

enum status
ddl__create_table(struct sql_session *session, const struct ast_create_table *statement,
                  struct sql_sink *sink)
{
    struct ast_create_table with_likes, with_parent;
    struct inherited_columns *inherited = NULL;
    struct sql_context *cx = session_context(session);
    TRY(catalog_check_column_count(cx, statement->column_count));
    uint32_t schema;
    TRY(ddl__schema(session, &statement->table, &schema));
    TRY(temporary__check_on_commit(cx, schema, statement->on_commit));
    bool taken = false;
    TRY(ddl__check_free_name(session, schema, statement->table.name, statement->if_not_exists,
                             sink, &taken));
    if (taken) {
        return STATUS_OK;
    }
    TRY(foreign__begin_create(session, statement, schema));
    if (statement->like_count > 0) {
        TRY(ddl__add_likes(session, statement, &with_likes));
        statement = &with_likes;
    }
    TRY(check_duplicates(cx, statement));
    if (statement->partition_of != NULL) {
        TRY(partition__begin_create(session, statement, schema, &with_parent));
        statement = &with_parent;
    } else if (statement->of_type != NULL) {
        TRY(typed__begin_create(session, statement, &with_parent));
        statement = &with_parent;
    } else if (statement->parents.count > 0) {
        TRY(inherit__begin_create(session, statement, schema, &with_parent, &inherited));
        statement = &with_parent;
    }
    /* LIKE and the parents may have waited for a transaction that took the name. */
    TRY(ddl__check_free_name(session, schema, statement->table.name, statement->if_not_exists,
                             sink, &taken));
    if (taken) {
        return STATUS_OK;
    }
    TRY(check_primary_keys(cx, statement));
    struct object_id table;
    TRY(add_table(session, statement, schema, &table));
    TRY(foreign__finish_create(session, statement, table));
    TRY(statement->of_type == NULL ? STATUS_OK
                                   : typed__attach(session, table, statement->of_type));
    TRY(partition__create(session, statement, table));
    TRY(inherited == NULL ? STATUS_OK : inherit__finish_create(inherited, table));
    for (unsigned i = 0; i < statement->column_count; i++) {
        const struct ast_column_def *column = &statement->columns[i];
        TRY(ddl__compress_column(session, table, column->name, column->compression));
    }
    TRY(ddl__keep_toast_options(cx, table, &statement->options));
    TRY(add_constraints(session, statement, table, sink));
    TRY(ddl__finish_likes(session, statement, table, sink));
    return partition__add(session, table, statement->partitions, statement->partition_count);
}

enum status
statement_create_table(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(result);
    return ddl__create_table(session, &run->compiled->ast->create_table, sink);
}

/* ---- TRUNCATE ---- */
static enum status
restart_sequence(void *arg, struct sql_context *cx, const struct table_def *sequence)
{
    UNUSED(arg);
    TRY(access_require(cx, ACL_RELATION, sequence->id.v, RIGHT_OWNER));
    return sequence_restart(cx->txn, sequence->id, cx->diag);
}

/* Tables to be emptied, each once. */
struct emptied {
    struct sql_session *session;
    struct sql_sink *sink;
    bool cascade;
    unsigned count;
    struct object_id *tables;
};

static bool
is_emptied(const struct emptied *emptied, struct object_id table)
{
    for (unsigned i = 0; i < emptied->count; i++) {
        if (emptied->tables[i].v == table.v) {
            return true;
        }
    }
    return false;
}

static void
note_emptied(struct emptied *emptied, struct object_id table)
{
    struct object_id *grown = arena_array(session_context(emptied->session)->arena,
                                          struct object_id, emptied->count + 1);
    if (emptied->count > 0) {
        memcpy(grown, emptied->tables, emptied->count * sizeof(*grown));
    }
    grown[emptied->count++] = table;
    emptied->tables = grown;
}

static void
tell_cascade(const struct emptied *emptied, const struct table_def *table)
{
    session_notice(emptied->session, emptied->sink, "NOTICE", SQLSTATE_SUCCESS,
                   "truncate cascades to table \"%s\"", table->name);
}

/* The privilege on a table counts for its partitions, except by CASCADE, and for its children,
 * which CASCADE does not reach. */
static enum status
add_partitions(struct emptied *emptied, const struct table_def *table, bool by_cascade)
{
    struct partition_tree tree;
    TRY(table->child_count > 0 && !by_cascade
            ? inherit__lock_tree(emptied->session, table->id, TABLE_LOCK_ACCESS_EXCLUSIVE,
                                 &tree)
            : catalog_staying_tree(session_context(emptied->session), table, &tree));
    for (unsigned i = 1; i < tree.count; i++) {
        TRY(ddl__check_idle(emptied->session, tree.tables[i], "TRUNCATE"));
        if (is_emptied(emptied, tree.tables[i]->id)) {
            continue;
        }
        note_emptied(emptied, tree.tables[i]->id);
        if (by_cascade) {
            TRY(access_require(session_context(emptied->session), ACL_RELATION,
                               tree.tables[i]->id.v, RIGHT_TRUNCATE));
            tell_cascade(emptied, tree.tables[i]);
        }
    }
    return STATUS_OK;
}

static enum status
refuse_only(struct sql_context *cx)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
              "cannot truncate only a partitioned table");
    diag_hint(
        cx->diag,
        "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
    return STATUS_INVALID;
}

static enum status
lock_emptied(struct emptied *emptied, struct object_id table)
{
    note_emptied(emptied, table);
    TRY(access_require(session_context(emptied->session), ACL_RELATION, table.v,
                       RIGHT_TRUNCATE));
    return ddl_lock(emptied->session, table, TABLE_LOCK_ACCESS_EXCLUSIVE);
}

static enum status
refuse_referenced(struct sql_context *cx, const struct table_def *child,
                  const struct table_def *parent)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot truncate a table referenced in a foreign key constraint");
    diag_detail(cx->diag, "Table \"%s\" references \"%s\".", child->name, parent->name);
    diag_hint(cx->diag, "Truncate table \"%s\" at the same time, or use TRUNCATE ... CASCADE.",
              child->name);
    return STATUS_INVALID;
}

/* The table if it is not in the list, or else a partition that stays out because it is being
 * detached; 0: none. */
static enum status
find_left_out(const struct emptied *emptied, struct object_id id, struct object_id *found_out)
{
    const struct table_def *table;
    *found_out = is_emptied(emptied, id) ? (struct object_id){0} : id;
    TRY(thread_check_stack(session_context(emptied->session)->diag));
    TRY(catalog_table_by_id(session_context(emptied->session), id, &table));
    const struct partitioning *p = table->partitioning;
    for (unsigned i = 0; found_out->v == 0 && p != NULL && i < p->count; i++) {
        if (p->partitions[i].is_detaching || p->partitions[i].is_partitioned) {
            TRY(find_left_out(emptied, p->partitions[i].table, found_out));
        }
    }
    return STATUS_OK;
}

/* Tables that refer to one of the list must be in it, or come into it by CASCADE. A table comes
 * in only if it still refers after the wait for its lock. */
static enum status
add_referring(struct emptied *emptied, struct object_id table)
{
    struct sql_context *cx = session_context(emptied->session);
    for (struct object_id locked = {0};;) {
        const struct table_def *parent, *child;
        TRY(catalog_table_by_id(cx, table, &parent));
        struct object_id id = {0};
        for (unsigned i = 0; id.v == 0 && i < parent->reference_count; i++) {
            TRY(find_left_out(emptied, parent->references[i].table, &id));
        }
        if (id.v == 0) {
            return STATUS_OK;
        }
        TRY(catalog_table_by_id(cx, id, &child));
        if (!emptied->cascade) {
            return refuse_referenced(cx, child, parent);
        }
        if (id.v != locked.v) {
            TRY(access_require(cx, ACL_RELATION, id.v, RIGHT_TRUNCATE));
            TRY(ddl_lock_object(emptied->session, id.v, TABLE_LOCK_ACCESS_EXCLUSIVE));
            locked = id;
            continue;
        }
        tell_cascade(emptied, child);
        TRY(lock_emptied(emptied, id));
        TRY(catalog_table_by_id(cx, id, &child));
        TRY(ddl__check_idle(emptied->session, child, "TRUNCATE"));
        TRY(add_partitions(emptied, child, true));
    }
}

static enum status
fire_triggers(const struct emptied *emptied, bool is_before)
{
    struct sql_context *cx = session_context(emptied->session);
    struct held_tables held = {.ids = emptied->tables, .count = emptied->count};
    for (unsigned i = 0; i < emptied->count; i++) {
        const struct table_def *table;
        const uint64_t definition_count = saved_context_definition_count(emptied->session);
        TRY(catalog_table_by_id(cx, emptied->tables[i], &table));
        run_hold_tables(emptied->session, &held);
        const enum status status = triggers_fire_truncate(cx, table, is_before);
        run_release_tables(emptied->session, &held);
        TRY(status);
        if (definition_count != saved_context_definition_count(emptied->session)) {
            TRY(session_snapshot(emptied->session, cx->diag));
        }
    }
    return STATUS_OK;
}

static enum status
forget_counts(struct sql_context *cx, const struct table_def *table)
{
    if (table->partitioning != NULL) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        TRY(catalog_set_index_counts(cx, table->indexes[i].id, -1, 0));
    }
    indexed_table_forget_counts(cx, table->id);
    return table->row_count >= 0 ? catalog_set_counts(cx, table->id, -1, 0) : STATUS_OK;
}

enum status
statement_truncate(struct sql_session *session, struct run *run, struct sql_sink *sink,
                   struct sql_result *result)
{
    const struct ast_truncate *statement = &run->compiled->ast->truncate;
    UNUSED(result);
    struct sql_context *cx = session_context(session);
    struct emptied emptied = {.session = session, .sink = sink, .cascade = statement->cascade};
    for (unsigned i = 0; i < statement->tables.count; i++) {
        const struct ast_relation *relation = &statement->tables.items[i];
        const struct table_def *table;
        TRY(ddl_find_table(session, relation, "TRUNCATE", &table));
        if (!is_emptied(&emptied, table->id)) {
            TRY(lock_emptied(&emptied, table->id));
            bool moved;
            TRY(ddl_name_moved(cx, relation, table->id, &moved));
            if (moved) {
                return statement_truncate(session, run, sink, result);
            }
        }
        TRY(ddl_find_table(session, relation, "TRUNCATE", &table));
        TRY(ddl__check_idle(session, table, "TRUNCATE"));
        TRY(relation->only && table->partitioning != NULL ? refuse_only(cx) : STATUS_OK);
        TRY(relation->only ? STATUS_OK : add_partitions(&emptied, table, false));
    }
    for (unsigned i = 0; i < emptied.count; i++) {
        TRY(add_referring(&emptied, emptied.tables[i]));
    }
    TRY(fire_triggers(&emptied, true));
    for (unsigned i = 0; i < emptied.count; i++) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, emptied.tables[i], &table));
        TRY(catalog_truncate(cx, emptied.tables[i]));
        TRY(forget_counts(cx, table));
        if (statement->restart_identity) {
            TRY(catalog_each_owned_sequence(cx, emptied.tables[i], restart_sequence, NULL));
        }
    }
    return fire_triggers(&emptied, false);
}
