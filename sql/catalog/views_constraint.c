/* views_constraint.c: constraints as information_schema shows them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/catalog_internal.h"
#include "sql/catalog/views.h"

/* Database, schema and name: how the standard names anything. */
static void
set_name(struct sql_context *cx, struct value *v, const struct table_def *table,
         const char *name)
{
    v[0] = value_text(cx->database);
    v[1] = value_text(table->schema_name);
    v[2] = value_text(name);
}

static enum status
make_view(const struct table_def *view, struct sql_context *cx, uint32_t rights,
          catalog_each_fn add, struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    view_rows_init(&rows, view, cx);
    TRY(catalog__each_accessible(cx, rights, add, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

/* ---- table_constraints ---- */
static struct value *
add_constraint(struct view_rows *rows, struct sql_context *cx, const struct table_def *table,
               const char *name, const char *type)
{
    struct value *v = view_rows_add(rows);
    set_name(cx, &v[COL_TABLE_CONSTRAINTS_CONSTRAINT_CATALOG], table, name);
    set_name(cx, &v[COL_TABLE_CONSTRAINTS_TABLE_CATALOG], table, table->name);
    v[COL_TABLE_CONSTRAINTS_CONSTRAINT_TYPE] = value_text(type);
    v[COL_TABLE_CONSTRAINTS_IS_DEFERRABLE] = v[COL_TABLE_CONSTRAINTS_INITIALLY_DEFERRED] =
        value_text("NO");
    v[COL_TABLE_CONSTRAINTS_ENFORCED] = value_text("YES");
    return v;
}

/* catalog_each_fn. NOT NULL counts as a CHECK. */
static enum status
add_table_constraints(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct view_rows *rows = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        if (index->constraint != CONSTRAINT_NONE) {
            bool is_primary = index->constraint == CONSTRAINT_PRIMARY;
            struct value *v = add_constraint(rows, cx, table, index->constraint_name,
                                             is_primary ? "PRIMARY KEY" : "UNIQUE");
            v[COL_TABLE_CONSTRAINTS_IS_DEFERRABLE] =
                value_text(index->storage.deferrable ? "YES" : "NO");
            v[COL_TABLE_CONSTRAINTS_INITIALLY_DEFERRED] =
                value_text(index->deferred ? "YES" : "NO");
            v[COL_TABLE_CONSTRAINTS_NULLS_DISTINCT] =
                value_text(is_primary                          ? NULL
                           : index->storage.nulls_not_distinct ? "NO"
                                                               : "YES");
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        bool is_check = constraint->kind == CONSTRAINT_CHECK;
        struct value *v = add_constraint(rows, cx, table, constraint->name,
                                         is_check ? "CHECK" : "FOREIGN KEY");
        v[COL_TABLE_CONSTRAINTS_IS_DEFERRABLE] =
            value_text(constraint->deferrable ? "YES" : "NO");
        v[COL_TABLE_CONSTRAINTS_INITIALLY_DEFERRED] =
            value_text(constraint->deferred ? "YES" : "NO");
    }
    for (unsigned i = 0; i < table->column_count && table->kind == RELATION_TABLE; i++) {
        if (table->columns[i].not_null) {
            (void)add_constraint(
                rows, cx, table,
                arena_printf(cx->arena, "%u_%u_%u_not_null", table->schema, table->id.v, i + 1),
                "CHECK");
        }
    }
    return STATUS_OK;
}

enum status
view_table_constraints(const struct table_def *table, struct sql_context *cx,
                       struct value **values_out, unsigned *row_count_out)
{
    return make_view(table, cx, ALL_PRIVILEGES & ~RIGHT_SELECT, add_table_constraints,
                     values_out, row_count_out);
}

/* ---- key_column_usage ---- */
static struct value *
add_key_column(struct view_rows *rows, struct sql_context *cx, const struct table_def *table,
               const char *constraint, unsigned column_no)
{
    struct value *v = view_rows_add(rows);
    set_name(cx, &v[COL_KEY_COLUMN_USAGE_CONSTRAINT_CATALOG], table, constraint);
    set_name(cx, &v[COL_KEY_COLUMN_USAGE_TABLE_CATALOG], table, table->name);
    v[COL_KEY_COLUMN_USAGE_COLUMN_NAME] = value_text(table->columns[column_no].name);
    return v;
}

static const struct index_def *
find_index(const struct table_def *table, struct object_id id)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == id.v) {
            return &table->indexes[i];
        }
    }
    return NULL;
}

static enum status
add_foreign_columns(struct view_rows *rows, struct sql_context *cx,
                    const struct table_def *table, const struct constraint_def *key)
{
    const struct table_def *parent;
    TRY(catalog_table_by_id(cx, key->referenced, &parent));
    const struct index_def *index = find_index(parent, key->index);
    for (unsigned i = 0; i < key->column_count; i++) {
        struct value *v = add_key_column(rows, cx, table, key->name, key->columns[i] - 1U);
        v[COL_KEY_COLUMN_USAGE_ORDINAL_POSITION] = value_i32((int32_t)i + 1);
        for (unsigned k = 0; index != NULL && k < index->storage.column_count; k++) {
            if (index->storage.columns[k].column_no + 1U == key->referenced_columns[i]) {
                v[COL_KEY_COLUMN_USAGE_POSITION_IN_UNIQUE_CONSTRAINT] =
                    value_i32((int32_t)k + 1);
            }
        }
    }
    return STATUS_OK;
}

/* catalog_each_fn */
static enum status
add_key_columns(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct view_rows *rows = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        for (unsigned k = 0;
             index->constraint != CONSTRAINT_NONE && k < index->storage.column_count; k++) {
            struct value *v = add_key_column(rows, cx, table, index->constraint_name,
                                             index->storage.columns[k].column_no);
            v[COL_KEY_COLUMN_USAGE_ORDINAL_POSITION] = value_i32((int32_t)k + 1);
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (table->constraints[i].kind == CONSTRAINT_FOREIGN) {
            TRY(add_foreign_columns(rows, cx, table, &table->constraints[i]));
        }
    }
    return STATUS_OK;
}

enum status
view_key_column_usage(const struct table_def *table, struct sql_context *cx,
                      struct value **values_out, unsigned *row_count_out)
{
    return make_view(table, cx, ALL_PRIVILEGES, add_key_columns, values_out, row_count_out);
}

/* ---- constraint_column_usage ---- */
/* `owner` has the constraint, `table` the column. */
static void
add_used_column(struct view_rows *rows, struct sql_context *cx, const struct table_def *owner,
                const char *constraint, const struct table_def *table, unsigned column_no)
{
    struct value *v = view_rows_add(rows);
    set_name(cx, &v[COL_CONSTRAINT_COLUMN_USAGE_TABLE_CATALOG], table, table->name);
    v[COL_CONSTRAINT_COLUMN_USAGE_COLUMN_NAME] = value_text(table->columns[column_no].name);
    set_name(cx, &v[COL_CONSTRAINT_COLUMN_USAGE_CONSTRAINT_CATALOG], owner, constraint);
}

/* catalog_each_fn. Those that a foreign key uses are the ones it refers to. */
static enum status
add_used_columns(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct view_rows *rows = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        for (unsigned k = 0;
             index->constraint != CONSTRAINT_NONE && k < index->storage.column_count; k++) {
            add_used_column(rows, cx, table, index->constraint_name, table,
                            index->storage.columns[k].column_no);
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *constraint = &table->constraints[i];
        bool is_key = constraint->kind == CONSTRAINT_FOREIGN;
        const uint16_t *columns = is_key ? constraint->referenced_columns : constraint->columns;
        const struct table_def *used = table;
        if (is_key) {
            TRY(catalog_table_by_id(cx, constraint->referenced, &used));
        }
        for (unsigned k = 0; k < constraint->column_count; k++) {
            add_used_column(rows, cx, table, constraint->name, used, columns[k] - 1U);
        }
    }
    return STATUS_OK;
}

enum status
view_constraint_column_usage(const struct table_def *table, struct sql_context *cx,
                             struct value **values_out, unsigned *row_count_out)
{
    return make_view(table, cx, RIGHT_OWNER, add_used_columns, values_out, row_count_out);
}

/* ---- referential_constraints ---- */
static const char *
rule_name(enum key_action action)
{
    return action == KEY_CASCADE       ? "CASCADE"
           : action == KEY_SET_NULL    ? "SET NULL"
           : action == KEY_SET_DEFAULT ? "SET DEFAULT"
           : action == KEY_RESTRICT    ? "RESTRICT"
                                       : "NO ACTION";
}

/* catalog_each_fn */
static enum status
add_references(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct view_rows *rows = arg;
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *key = &table->constraints[i];
        if (key->kind != CONSTRAINT_FOREIGN) {
            continue;
        }
        const struct table_def *parent;
        TRY(catalog_table_by_id(cx, key->referenced, &parent));
        const struct index_def *index = find_index(parent, key->index);
        struct value *v = view_rows_add(rows);
        set_name(cx, &v[COL_REFERENTIAL_CONSTRAINTS_CONSTRAINT_CATALOG], table, key->name);
        if (index != NULL && index->constraint_name != NULL) {
            set_name(cx, &v[COL_REFERENTIAL_CONSTRAINTS_UNIQUE_CONSTRAINT_CATALOG], parent,
                     index->constraint_name);
        }
        v[COL_REFERENTIAL_CONSTRAINTS_MATCH_OPTION] =
            value_text(key->match == 'f' ? "FULL" : "NONE");
        v[COL_REFERENTIAL_CONSTRAINTS_UPDATE_RULE] = value_text(rule_name(key->on_update));
        v[COL_REFERENTIAL_CONSTRAINTS_DELETE_RULE] = value_text(rule_name(key->on_delete));
    }
    return STATUS_OK;
}

enum status
view_referential_constraints(const struct table_def *table, struct sql_context *cx,
                             struct value **values_out, unsigned *row_count_out)
{
    return make_view(table, cx, ALL_PRIVILEGES & ~RIGHT_SELECT, add_references, values_out,
                     row_count_out);
}
