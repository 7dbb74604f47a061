/* alter_column.c: ALTER TABLE: a column goes, or gets another type.
 *
 * What is about the column goes first: indexes, constraints, its default. With another type it
 * is made again, out of its own text: the same words may mean other functions then.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/relation_kinds.h"
#include "sql/bind/stored.h"
#include "sql/bind/stored_index.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/objects/covering.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/alter_sequence.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/index/index.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/remarks.h"
#include "sql/define/table/rewrite_event.h"
#include "sql/define/table/same_bytes.h"
#include "sql/define/table/table.h"
#include "sql/define/tablespace.h"
#include "sql/define/type/user_type.h"
#include "sql/exec/rewrite.h"
#include "sql/parse/parse.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"

/* ---- what is about a column (from 0) ---- */
static bool
has_column(const uint16_t *attributes, unsigned count, unsigned no)
{
    for (unsigned i = 0; i < count; i++) {
        if (attributes[i] == no + 1) {
            return true;
        }
    }
    return false;
}

struct column_uses {
    const struct table_def *table;
    unsigned no;
    int count;
};

/* expr_visit_fn. Counts the uses of a column, less those in a row that is taken as a whole. */
static void
count_named(void *arg, struct expr *expr, unsigned depth)
{
    struct column_uses *uses = arg;
    uses->count += expr->kind == EXPR_COLUMN && expr->column.level == depth &&
                   expr->column.column_no == uses->no;
    for (unsigned i = 0; !expr_calls(expr, "record_field") && i < expr->arg_count; i++) {
        const struct expr *row = expr->args[i];
        uses->count -=
            row != NULL && (expr_is_row_of(row, uses->table) || expr_is_row_for_parent(row));
    }
}

/* Can the index do without a column that it reads? */
static bool
is_only_in_whole_rows(const struct table_def *table, const struct index_exprs *exprs,
                      unsigned no)
{
    struct column_uses uses = {table, no, 0};
    expr_walk(exprs->condition, 0, count_named, &uses);
    for (unsigned i = 0; i < exprs->count; i++) {
        expr_walk(exprs->exprs[i], 0, count_named, &uses);
    }
    return uses.count == 0;
}

/* As a key, beside it, or inside of what the index computes. If the column is to be dropped, a
 * whole row does not count: the index stays, and is rebuilt. */
static enum status
index_has(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
          unsigned no, bool drops, bool *has_out)
{
    struct index_exprs exprs;
    *has_out = false;
    TRY(stored_bind_index(cx, table, index, &exprs));
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        *has_out |= index->storage.columns[i].column_no == no;
    }
    for (unsigned i = 0; i < index->include_count; i++) {
        *has_out |= index->includes[i] == no;
    }
    for (unsigned i = 0; i < exprs.read_count; i++) {
        *has_out |=
            exprs.reads[i] == no && !(drops && is_only_in_whole_rows(table, &exprs, no));
    }
    return STATUS_OK;
}

/* The column's own indexes and CHECKs may name its sequence or an index in a constant. */
static enum status
forget_own(struct dependents *d, const struct table_def *table, unsigned no)
{
    for (unsigned i = 0; d->count > 0 && i < table->index_count; i++) {
        bool goes;
        TRY(index_has(session_context(d->session), table, &table->indexes[i], no, true, &goes));
        if (goes) {
            dependents__forget_index(d, table->indexes[i].id);
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *one = &table->constraints[i];
        if (one->kind == CONSTRAINT_CHECK && has_column(one->columns, one->column_count, no)) {
            dependents__forget_constraint(d, one);
        }
    }
    return STATUS_OK;
}

/* The keys of the table itself are gone by now, but those of partitions and those that refer to
 * one may be left. A new type would make the index again without them. */
static enum status
drop_index(struct sql_session *session, const struct table_def *table,
           const struct index_def *index, unsigned no, const struct ast_alter_command *command,
           struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct dependents dependents = {.session = session, .cascade = command->cascade};
    TRY(dependents__add_index(&dependents, table, index));
    TRY(command->kind == AST_ALTER_COLUMN_TYPE
            ? dependents__add_attached_keys(&dependents, table, index)
            : STATUS_OK);
    TRY(forget_own(&dependents, table, no));
    TRY(dependents__release(&dependents, dependents__index_name(cx, table, index), sink));
    return catalog_drop_index(cx, table, index);
}

/* One after the other: the table's definition changes with each. */
static enum status
drop_indexes(struct sql_session *session, struct object_id table_id, unsigned no,
             const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    for (;;) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, table_id, &table));
        const struct index_def *found = NULL;
        for (unsigned i = 0; i < table->index_count && found == NULL; i++) {
            bool has;
            TRY(index_has(cx, table, &table->indexes[i], no,
                          command->kind != AST_ALTER_COLUMN_TYPE, &has));
            found = has ? &table->indexes[i] : NULL;
        }
        if (found == NULL) {
            return STATUS_OK;
        }
        TRY(drop_index(session, table, found, no, command, sink));
    }
}

/* ---- DROP COLUMN ---- */
static enum status
drop_constraints(struct sql_context *cx, struct object_id table_id, const char *column,
                 enum constraint_kind kind)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, table_id, &table));
    unsigned no = ddl_column_no(table, column);
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        if (constraint->kind == kind && constraint->derived_from.v == 0 &&
            has_column(constraint->columns, constraint->column_count, no)) {
            TRY(catalog_drop_constraint(cx, table, constraint));
        }
    }
    return STATUS_OK;
}

/* Keys from the column go with it, so they need no CASCADE, whatever they refer to. */
static enum status
drop_foreign_keys(struct sql_context *cx, const struct table_def *table, const char *column)
{
    struct partition_tree tree;
    TRY(catalog_staying_tree(cx, table, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        TRY(drop_constraints(cx, tree.tables[i]->id, column, CONSTRAINT_FOREIGN));
    }
    return STATUS_OK;
}

static const char finalize_hint[] =
    "A view from before finalize also depends on columns that it does not read. Run "
    "`rusty-db-cluster finalize`, and then CREATE OR REPLACE VIEW with the same query.";

/* Is the drop of the column refused only for views that were made before finalize? */
static bool
waits_for_finalize(const struct dependents *d, const struct table_def *table, unsigned no)
{
    struct sql_context *cx = session_context(d->session);
    const char *column = dependents__column_name(cx, table, no);
    bool waits = false;
    for (const struct dependent *one = d->items; one < d->items + d->count; one++) {
        const struct table_def *view = NULL;
        if (one->needs == NULL || strcmp(one->needs, column) != 0) {
            continue;
        }
        waits = one->is_relation && catalog_table_by_id(cx, one->table, &view) == STATUS_OK &&
                view->view_query != NULL && stored_view_could_spare(cx, view, table, no);
        if (!waits) {
            break;
        }
    }
    return waits;
}

enum status
ddl__drop_column(struct sql_session *session, struct object_id table_id,
                 const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    unsigned no;
    TRY(catalog_table_by_id(cx, table_id, &table));
    if (command->if_not_exists && ddl_column_no(table, command->name) == table->column_count) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                       "column \"%s\" of relation \"%s\" does not exist, skipping",
                       command->name, table->name);
        return STATUS_OK;
    }
    TRY(system_attribute_refuse(table, command->name, "drop", cx->diag));
    TRY(ddl_find_column(session, table_id, command->name, &table, &no));
    struct dependents dependents = {.session = session, .cascade = command->cascade};
    TRY(partition__check_not_key(cx, table, no, "drop"));
    TRY(ddl__check_field_unindexed(cx, table));
    TRY(drop_foreign_keys(cx, table, command->name));
    TRY(catalog_table_by_id(cx, table_id, &table));
    TRY(dependents__spare_partitions(&dependents, table));
    TRY(dependents__add_column(&dependents, table, no));
    for (unsigned i = 0; i < table->index_count; i++) {
        bool goes;
        TRY(index_has(cx, table, &table->indexes[i], no, true, &goes));
        TRY(goes ? dependents__add_index(&dependents, table, &table->indexes[i]) : STATUS_OK);
    }
    TRY(forget_own(&dependents, table, no));
    if (!command->cascade && waits_for_finalize(&dependents, table, no)) {
        dependents.hint = finalize_hint;
    }
    TRY(dependents__release(&dependents, dependents__column_name(cx, table, no), sink));
    TRY(drop_constraints(cx, table_id, command->name, CONSTRAINT_CHECK));
    TRY(drop_indexes(session, table_id, no, command, sink));
    TRY(catalog_table_by_id(cx, table_id, &table));
    return catalog_drop_column(cx, table, no + 1);
}

/* ---- ALTER COLUMN TYPE ---- */
struct type_change {
    struct sql_session *session;
    const struct ast_alter_command *command;
    const struct table_def *old;
    unsigned no;
    struct column_def column;      /* as it will be */
    struct expr *value;            /* out of the old row */
    bool keeps_rows;               /* no row needs to be touched */
    bool keeps_values;             /* nor an index or a foreign key */
    struct new_column new_default; /* default_sql NULL: none */
    struct ast_expr *generated;    /* the expression of a generated column; else NULL */
    const char **checks; /* texts, by constraint of the old definition; NULL: untouched */
    unsigned key_count;  /* foreign keys from and to the column */
    const struct constraint_def **keys;
};

static void
add_key(struct type_change *change, const struct constraint_def *key)
{
    for (unsigned i = 0; i < change->key_count; i++) {
        if (change->keys[i]->id.v == key->id.v) {
            return; /* it refers to its own table */
        }
    }
    change->keys[change->key_count++] = key;
}

static bool
refers_from(const struct constraint_def *key, unsigned no)
{
    return key->kind == CONSTRAINT_FOREIGN && has_column(key->columns, key->column_count, no);
}

/* The foreign keys from the column, and those whose index has the column. */
static enum status
collect_keys(struct type_change *change)
{
    struct sql_context *cx = session_context(change->session);
    const struct table_def *table = change->old;
    change->key_count = 0;
    change->keys = arena_array(cx->arena, const struct constraint_def *,
                               table->constraint_count + table->reference_count + 1);
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        if (key->derived_from.v == 0 && refers_from(key, change->no)) {
            add_key(change, key);
        }
    }
    for (unsigned i = 0; i < table->reference_count; i++) {
        const struct constraint_def *key = &table->references[i];
        bool loses_index = has_column(key->referenced_columns, key->column_count, change->no);
        for (unsigned k = 0; !loses_index && k < table->index_count; k++) {
            if (table->indexes[k].id.v == key->index.v) {
                TRY(index_has(cx, table, &table->indexes[k], change->no, false, &loses_index));
            }
        }
        if (loses_index) {
            add_key(change, key);
        }
    }
    return STATUS_OK;
}

/* Tables at the other end of the column's foreign keys change, too: they are locked. The keys
 * are read again after the wait. */
static enum status
find_keys(struct type_change *change)
{
    const struct table_def *table = change->old;
    struct object_id id = table->id;
    TRY(collect_keys(change));
    for (unsigned i = 0; i < change->key_count; i++) {
        if (change->keys[i]->table.v != id.v) {
            TRY(ddl_lock(change->session, change->keys[i]->table, TABLE_LOCK_ACCESS_EXCLUSIVE));
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        if (refers_from(key, change->no) && key->referenced.v != id.v) {
            TRY(ddl_lock(change->session, key->referenced, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
        }
    }
    TRY(catalog_table_by_id(session_context(change->session), id, &change->old));
    return collect_keys(change);
}

static enum status
show(struct type_change *change, const char *stored_text, const char **text_out)
{
    struct sql_context stored = sql_context_of_reread_text(session_context(change->session));
    struct buf text = BUF_EMPTY;
    enum status status = stored_show(&stored, change->old, stored_text, false, &text);
    *text_out = arena_strndup(session_context(change->session)->arena, text.data, text.size);
    buf_deinit(&text);
    return status;
}

/* The default for the new type; before any row is touched. */
static enum status
convert_default(struct type_change *change, const char *stored_text)
{
    struct sql_context *cx = session_context(change->session);
    struct new_column *column = &change->new_default;
    struct ast_expr *ast;
    const char *text;
    TRY(show(change, stored_text, &text));
    TRY(parse_expression(text, cx->arena, &ast, cx->diag));
    if (change->column.generated) {
        change->generated = ast;
        return STATUS_OK;
    }
    *column = (struct new_column){.name = change->column.name,
                                  .type = change->column.type,
                                  .typmod = change->column.typmod};
    enum status status = ddl__store_default(cx, ast, column);
    if (status != STATUS_OK && strcmp(cx->diag->sqlstate, SQLSTATE_DATATYPE_MISMATCH) == 0) {
        struct buf type = BUF_EMPTY;
        type_format(column->type, -1, &type);
        diag_clear(cx->diag);
        diag_fail(cx->diag, status, SQLSTATE_DATATYPE_MISMATCH,
                  "default for column \"%s\" cannot be cast automatically to type %.*s",
                  column->name, (int)type.size, (const char *)type.data);
        buf_deinit(&type);
    }
    return status;
}

/* Takes away what is about the column, and keeps what is needed to make it again. */
static enum status
take_away(struct type_change *change)
{
    static const struct new_column none = {0};
    struct sql_context *cx = session_context(change->session);
    const struct table_def *old = change->old;
    const struct column_def *column = &old->columns[change->no];
    change->checks = arena_array(cx->arena, const char *, old->constraint_count + 1);
    for (unsigned i = 0; i < old->constraint_count; i++) {
        const struct constraint_def *check = &old->constraints[i];
        if (check->kind == CONSTRAINT_CHECK &&
            has_column(check->columns, check->column_count, change->no)) {
            TRY(show(change, check->condition, &change->checks[i]));
            TRY(catalog_drop_constraint(cx, old, check));
        }
    }
    if (column->default_sql != NULL && column->identity == 0) {
        TRY(convert_default(change, column->default_sql));
        TRY(catalog_set_default(cx, old, change->no + 1, &none));
    }
    for (unsigned i = 0; i < change->key_count && !change->keeps_values; i++) {
        TRY(catalog_drop_constraint(cx, old, change->keys[i]));
    }
    return change->keeps_values
               ? STATUS_OK
               : drop_indexes(change->session, old->id, change->no, change->command, NULL);
}

static enum status
set_types(struct sql_context *cx, const struct type_change *changes, unsigned count)
{
    for (const struct type_change *change = changes; change < changes + count; change++) {
        const struct table_def *table;
        struct object_id id = change->old->id;
        TRY(change->keeps_rows ? STATUS_OK : catalog_drop_missing(cx, id, change->no + 1));
        TRY(catalog_table_by_id(cx, id, &table));
        const struct new_column as = {.type = change->column.type,
                                      .typmod = change->column.typmod,
                                      .collation = change->column.collation,
                                      .dimensions = change->command->column.type.dimensions};
        TRY(catalog_set_type(cx, table, change->no + 1, &as));
    }
    return STATUS_OK;
}

enum status
ddl__begin_rewrite(struct sql_session *session, const struct table_def *table,
                   struct expr *const *values, struct rewrite **rewrite_out)
{
    struct sql_context *cx = session_context(session);
    bool calls = false;
    for (unsigned i = 0; i < table->column_count; i++) {
        calls |= values[i] != NULL && expr__is_costly(values[i]);
    }
    if (!calls || cx->refilled.v != 0) { /* then the tables around it are half changed */
        return rewrite_begin(cx, table, true, rewrite_out);
    }
    const struct object_id before = routine_let_read(session, table->id);
    const enum status status = rewrite_compute_first(cx, table, values, rewrite_out);
    routine_let_read(session, before);
    TRY(status);
    TRY(ddl__check_idle(session, table,
                        "ALTER TABLE")); /* a function may leave a cursor open */
    return rewrite_empty(*rewrite_out);
}

static bool
keep_all_rows(const struct type_change *changes, unsigned count)
{
    bool keep = true;
    for (unsigned i = 0; i < count; i++) {
        keep &= changes[i].keeps_rows;
    }
    return keep;
}

/* All columns in one pass, so that each USING reads the row as it was before the statement. */
static enum status
rewrite_table(struct sql_context *cx, struct object_id id, const struct type_change *changes,
              unsigned count)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, id, &table));
    struct expr **values = arena_array(cx->arena, struct expr *, table->column_count);
    for (unsigned i = 0; i < count; i++) {
        values[changes[i].no] = changes[i].keeps_rows ? NULL : changes[i].value;
    }
    if (keep_all_rows(changes, count)) {
        return set_types(cx, changes, count);
    }
    TRY(rewrite_event_fire(changes->session, table, true));
    struct rewrite *rewrite = NULL;
    enum status status = ddl__begin_rewrite(changes->session, table, values, &rewrite);
    if (status == STATUS_OK) {
        status = set_types(cx, changes, count);
    }
    if (status == STATUS_OK) {
        status = catalog_table_by_id(cx, id, &table);
    }
    if (status == STATUS_OK) {
        status = rewrite_rows(rewrite, table, values);
    }
    rewrite_end(rewrite);
    return status;
}

static bool
names_collation(const struct table_def *table, const struct index_def *index)
{
    bool names = false;
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        names |= index_names_collation(table, index, i);
    }
    return names;
}

static enum status
read_index(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
           struct ast_create_index **ast_out)
{
    struct buf text = BUF_EMPTY;
    struct parsed_script script;
    const enum status status = catalog_index_definition(cx, table, index, false, &text);
    const char *kept = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(status);
    TRY(parse_script(kept, cx->arena, &script, cx->diag));
    *ast_out = &script.statements[0]->create_index;
    return STATUS_OK;
}

static bool
is_valid_index(const struct sql_context *cx, const struct table_def *table,
               const struct ast_create_index *ast)
{
    struct diag ignored = {0};
    struct sql_context quiet = *cx;
    struct bound_key key;
    quiet.diag = &ignored;
    for (unsigned i = 0; i < ast->column_count; i++) {
        if (ast->columns[i].name == NULL &&
            bind_index_expr(&quiet, ast->columns[i].expr, table, &key) != STATUS_OK) {
            return false;
        }
    }
    return ast->where == NULL ||
           bind_index_condition(&quiet, ast->where, table, &key) == STATUS_OK;
}

/* Does a key in index_def.cast_keys lose its cast? It must stay the column itself. */
static bool
loses_cast(const struct type_change *change, const struct table_def *now, unsigned column_no)
{
    const struct column_def *column = &now->columns[column_no];
    return column->typmod < 0 || column->type->oid != change->old->columns[column_no].type->oid;
}

/* An index with expressions or collations: from its own text, as a default is. It may get the
 * text of release 0.6.0, as a CHECK does: see read_check(). */
static enum status
restore_computed(struct type_change *change, const struct index_def *old, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(change->session);
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct sql_context compared = sql_context_of_compared_text(cx);
    struct ast_create_index *ast, *plain;
    const struct table_def *table;
    TRY(read_index(&exact, change->old, old, &ast));
    TRY(read_index(&compared, change->old, old, &plain));
    TRY(catalog_table_by_id(cx, change->old->id, &table));
    if (!is_valid_index(cx, table, ast) && is_valid_index(cx, table, plain)) {
        ast = plain;
    }
    for (unsigned i = 0; i < ast->column_count; i++) {
        const unsigned no = old->storage.columns[i].column_no;
        if (no != COLUMN_COMPUTED && loses_cast(change, table, no)) {
            ast->columns[i] = plain->columns[i];
        }
    }
    TRY(ddl__name_tablespace(cx, old->storage.tablespace, &ast->tablespace));
    const enum status status = ddl__create_index(change->session, ast, sink);
    cx->diag->position = 0; /* it is in no text of the client's */
    return status;
}

/* PostgreSQL makes the indexes of the column again, without ONLY, even if values stay.
 * Those of partitions lose their names by that. */
static enum status
complete_indexes(struct type_change *change)
{
    struct sql_context *cx = session_context(change->session);
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, change->old->id, &table));
    TRY(covering_follow_type(cx, table, change->no));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        bool has = false;
        TRY(index->lacks_partitions || index->parent.v != 0 || index->cast_keys != 0
                ? index_has(cx, table, index, change->no, false, &has)
                : STATUS_OK);
        TRY(has && index_is_plain(index) && loses_cast(change, table, change->no)
                ? catalog_drop_key_casts(cx, index)
                : STATUS_OK);
        TRY(has && index->parent.v != 0 ? partition__rename_attached(change->session, index->id)
                                        : STATUS_OK);
        TRY(has && index->lacks_partitions
                ? partition__build_lacking(change->session, index->id)
                : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
restore_indexes(struct type_change *change, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(change->session);
    for (unsigned i = 0; i < change->old->index_count; i++) {
        const struct index_def *old = &change->old->indexes[i];
        bool has;
        TRY(index_has(cx, change->old, old, change->no, false, &has));
        if (!has) {
            continue;
        }
        if (!index_is_plain(old) || old->cast_keys != 0 || names_collation(change->old, old)) {
            TRY(restore_computed(change, old, sink));
            continue;
        }
        struct new_index index = {.name = old->name,
                                  .tablespace = old->storage.tablespace,
                                  .include_count = old->include_count,
                                  .unique = index_is_unique(old),
                                  .nulls_not_distinct = old->storage.nulls_not_distinct,
                                  .deferrable = old->storage.deferrable,
                                  .deferred = old->deferred,
                                  .constraint = old->constraint,
                                  .column_count = old->storage.column_count};
        index.method = index_method_of(old);
        for (unsigned k = 0; k < index.column_count; k++) {
            index.class_names[k] = index_class_name(old, k);
        }
        memcpy(index.columns, old->storage.columns, sizeof(index.columns));
        memcpy(index.includes, old->includes, sizeof(index.includes));
        const struct table_def *table;
        struct object_id id;
        TRY(catalog_table_by_id(cx, change->old->id, &table));
        TRY(catalog_add_index(cx, table, &index, &id));
        TRY(maintenance_count_indexed(change->session, table, id));
    }
    return STATUS_OK;
}

static enum status
restore_keys(struct type_change *change)
{
    for (unsigned i = 0; i < change->key_count && !change->keeps_values; i++) {
        const struct constraint_def *key = change->keys[i];
        const struct partitioning *p = change->old->partitioning;
        /* see partition__check_waiting_keys() */
        bool waits = key->referenced.v == change->old->id.v && p != NULL && p->count > 0;
        TRY(ddl__restore_foreign_key(change->session, key, !waits));
        TRY(waits || key->table.v == change->old->id.v
                ? STATUS_OK /* its partitions change later */
                : partition__pass_down(change->session, key->table, false));
    }
    return STATUS_OK;
}

static bool
is_valid_check(const struct sql_context *cx, const struct table_def *table, const char *text)
{
    struct diag ignored = {0};
    struct sql_context quiet = *cx;
    struct ast_expr *ast;
    struct expr *condition;
    quiet.diag = &ignored;
    return parse_expression(text, cx->arena, &ast, &ignored) == STATUS_OK &&
           bind_check(&quiet, ast, table, &condition) == STATUS_OK;
}

/* Release 0.6.0 left a cast to the column's old type out, and so accepted a new type that has
 * no such cast. The CHECK then gets the text of that release. */
static enum status
read_check(struct type_change *change, unsigned no, struct ast_expr **ast_out)
{
    struct sql_context *cx = session_context(change->session);
    const struct table_def *old = change->old, *table;
    const char *text = change->checks[no], *plain;
    TRY(stored_plain_text(cx, old, old->constraints[no].condition, &plain));
    TRY(catalog_table_by_id(cx, old->id, &table));
    if (strcmp(text, plain) != 0 && !is_valid_check(cx, table, text) &&
        is_valid_check(cx, table, plain)) {
        text = plain;
    }
    return parse_expression(text, cx->arena, ast_out, cx->diag);
}

static enum status
restore_checks(struct type_change *change, bool validated)
{
    struct sql_context *cx = session_context(change->session);
    for (unsigned i = 0; i < change->old->constraint_count; i++) {
        const struct constraint_def *old = &change->old->constraints[i];
        if (change->checks[i] == NULL || old->validated != validated) {
            continue;
        }
        struct ast_constraint check = {.kind = AST_CONSTRAINT_CHECK,
                                       .name = old->name,
                                       .not_valid = !old->validated,
                                       .no_inherit = old->no_inherit};
        TRY(read_check(change, i, &check.check));
        enum status status =
            ddl__add_check(change->session, change->old->id, &check,
                           change->old->parent_count > 0 ? old->origin : ORIGIN_LOCAL);
        cx->diag->position = 0; /* it is in no text of the client's */
        TRY(status);
    }
    return STATUS_OK;
}

static enum status
check_new_type(struct type_change *change, const struct ast_alter_command *command)
{
    struct sql_context *cx = session_context(change->session);
    struct ast_column_def ast = command->column;
    struct new_column column;
    ast.name = command->name;
    enum status status = ddl__bind_columns(change->session, &ast, &column);
    cx->diag->position = 0; /* PostgreSQL shows no place here */
    TRY(status);
    change->column = change->old->columns[change->no];
    change->column.type = column.type;
    change->column.typmod = column.typmod;
    change->column.collation = column.collation;
    if (change->column.identity != 0 && column.type != TYPE_INT2 && column.type != TYPE_INT4 &&
        column.type != TYPE_INT8) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "identity column type must be smallint, integer, or bigint");
    }
    if (change->column.generated && command->expr != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "cannot specify USING when altering type of generated column");
    }
    if (change->old->kind == RELATION_FOREIGN) { /* it has no values to convert */
        change->keeps_rows = change->keeps_values = true;
        return STATUS_OK;
    }
    TRY(bind_conversion(cx, command->expr, change->old, &change->column, &change->value));
    const struct column_def *old = &change->old->columns[change->no];
    change->keeps_rows = same_bytes_as_column(cx, change->value, change->no);
    change->keeps_values = change->keeps_rows && old->collation == change->column.collation &&
                           same_bytes_compare_alike(old->type, change->column.type);
    return STATUS_OK;
}

static enum status
refuse_policies(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    struct policy_def *policy;
    const char *name;
    TRY(catalog_policies_over(cx, table->id, no + 1, &policy));
    if (policy == NULL) {
        return STATUS_OK;
    }
    TRY(dependents__policy_name(cx, policy, &name));
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used in a policy definition");
    diag_detail(cx->diag, "%s depends on column \"%s\"", name, table->columns[no].name);
    return STATUS_UNSUPPORTED;
}

static enum status
refuse_triggers(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    struct trigger_def *trigger;
    const char *name;
    TRY(catalog_triggers_over(cx, table->id, no + 1, &trigger));
    if (trigger == NULL) {
        return STATUS_OK;
    }
    TRY(dependents__trigger_name(cx, trigger, &name));
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used in a trigger definition");
    diag_detail(cx->diag, "%s depends on column \"%s\"", name, table->columns[no].name);
    return STATUS_UNSUPPORTED;
}

static enum status
refuse_routines(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    struct user_function *routine;
    const char *name;
    TRY(catalog_functions_over(cx, table->id, no + 1, &routine));
    if (routine == NULL) {
        return STATUS_OK;
    }
    TRY(dependents__function_name(cx, routine, &name));
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a function or procedure");
    diag_detail(cx->diag, "%s depends on column \"%s\"", name, table->columns[no].name);
    return STATUS_UNSUPPORTED;
}

static enum status
refuse_rules(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    struct rule_def *rule;
    const char *name;
    TRY(catalog_rules_over(cx, table->id, no + 1, &rule));
    if (rule == NULL) {
        return STATUS_OK;
    }
    TRY(dependents__rule_name(cx, rule, &name));
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a view or rule");
    diag_detail(cx->diag, "%s depends on column \"%s\"", name, table->columns[no].name);
    return STATUS_INVALID;
}

/* The columns of a view have the types that they had when it was made. */
static enum status
refuse_views(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    struct buf views = BUF_EMPTY;
    const struct table_def *view = NULL;
    enum status status = catalog_view_users(cx, table->id, no + 1, &views);
    if (status == STATUS_OK && views.size > 0) {
        struct object_id id;
        memcpy(&id, views.data, sizeof(id));
        status = catalog_table_by_id(cx, id, &view);
    }
    buf_deinit(&views);
    if (status != STATUS_OK || view == NULL) {
        return status;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a view or rule");
    diag_detail(cx->diag, "rule _RETURN on %s %s depends on column \"%s\"",
                relation_words_of(view->kind)->name, dependents__name(cx, view),
                table->columns[no].name);
    if (stored_view_could_spare(cx, view, table, no)) {
        diag_hint(cx->diag, "%s", finalize_hint);
    }
    return STATUS_INVALID;
}

static enum status
refuse_generated(struct sql_context *cx, const struct table_def *table, unsigned no)
{
    unsigned reader;
    TRY(ddl__find_generated(cx, table, no, 0, &reader));
    if (reader == table->column_count) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a generated column");
    diag_detail(cx->diag, "Column \"%s\" is used by generated column \"%s\".",
                table->columns[no].name, table->columns[reader].name);
    return STATUS_INVALID;
}

/* USING may give NULL, and PostgreSQL's error is that of SET NOT NULL. */
static bool
checks_not_null_later(const struct type_change *change)
{
    return change->column.not_null && change->command->expr != NULL;
}

/* Leaves the default, the indexes and the constraints of the column dropped. */
static enum status
begin_change(struct type_change *change, struct object_id table_id)
{
    struct sql_session *session = change->session;
    struct sql_context *cx = session_context(session);
    TRY(ddl_find_column(session, table_id, change->command->name, &change->old, &change->no));
    TRY(partition__check_not_key(cx, change->old, change->no, "alter"));
    TRY(refuse_views(cx, change->old, change->no));
    TRY(refuse_rules(cx, change->old, change->no));
    TRY(refuse_policies(cx, change->old, change->no));
    TRY(refuse_triggers(cx, change->old, change->no));
    TRY(refuse_routines(cx, change->old, change->no));
    TRY(ddl__check_field_unused(cx, change->old, change->no));
    TRY(refuse_generated(cx, change->old, change->no));
    TRY(find_keys(change));
    TRY(check_new_type(change, change->command));
    TRY(take_away(change));
    return checks_not_null_later(change)
               ? catalog_set_not_null(cx, table_id, change->no + 1, false)
               : STATUS_OK;
}

/* NOT NULL, the default and the sequence of an identity, once the rows have the new type. */
static enum status
restore_column(struct type_change *change, struct object_id table_id)
{
    struct sql_session *session = change->session;
    struct sql_context *cx = session_context(session);
    if (checks_not_null_later(change)) {
        TRY(ddl__set_not_null(session, table_id, change->no));
    }
    if (change->new_default.default_sql != NULL || change->generated != NULL) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, table_id, &table));
        TRY(change->generated != NULL
                ? ddl__generate_column(cx, change->generated, table, change->no)
                : catalog_set_default(cx, table, change->no + 1, &change->new_default));
    }
    if (change->column.identity != 0) { /* its sequence gets the range of the new type */
        const struct ast_create_sequence options = {.has_type = true,
                                                    .type = change->command->column.type};
        const struct table_def *sequence;
        TRY(ddl__identity_sequence(cx, table_id, change->no, &sequence));
        TRY(ddl__change_sequence(session, &options, sequence));
    }
    return STATUS_OK;
}

static enum status
list_changes(struct sql_session *session, const struct ast_alter_table *statement,
             struct type_change *changes_out, unsigned *count_out)
{
    *count_out = 0;
    for (unsigned i = 0; i < statement->command_count; i++) {
        const struct ast_alter_command *command = &statement->commands[i];
        if (command->kind != AST_ALTER_COLUMN_TYPE) {
            continue;
        }
        for (unsigned k = 0; k < *count_out; k++) {
            if (strcmp(changes_out[k].command->name, command->name) == 0) {
                return diag_fail(session_context(session)->diag, STATUS_INVALID,
                                 SQLSTATE_FEATURE_NOT_SUPPORTED,
                                 "cannot alter type of column \"%s\" twice", command->name);
            }
        }
        changes_out[(*count_out)++] =
            (struct type_change){.session = session, .command = command};
    }
    return STATUS_OK;
}

/* A constraint or index may be about several of the columns, so all of them change first. */
enum status
ddl__alter_types(struct sql_session *session, struct object_id table_id,
                 const struct ast_alter_table *statement, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    struct type_change *changes =
        arena_array(cx->arena, struct type_change, statement->command_count);
    struct remark *remarks = NULL;
    unsigned count;
    TRY(list_changes(session, statement, changes, &count));
    if (count == 0) {
        return STATUS_OK;
    }
    TRY(remarks_save(cx, table_id, &remarks));
    for (unsigned i = 0; i < count; i++) {
        TRY(begin_change(&changes[i], table_id));
    }
    TRY(rewrite_table(cx, table_id, changes, count));
    for (unsigned i = 0; i < count; i++) {
        TRY(restore_column(&changes[i], table_id));
    }
    for (unsigned i = 0; i < count; i++) {
        TRY(changes[i].keeps_values ? complete_indexes(&changes[i])
                                    : restore_indexes(&changes[i], sink));
    }
    TRY(keep_all_rows(changes, count)
            ? STATUS_OK
            : maintenance_count_rewritten(session, table_id, REWRITE_COUNTS_BY_INDEXES));
    for (unsigned i = 0; i < count; i++) {
        TRY(restore_keys(&changes[i]));
        TRY(restore_checks(&changes[i], false));
    }
    for (unsigned i = 0; i < count; i++) { /* last, because their functions may write rows */
        TRY(restore_checks(&changes[i], true));
    }
    return remarks_restore(cx, remarks);
}
