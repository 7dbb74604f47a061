/* index_text.c: the definitions of indexes and keys as SQL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/text/constraint_text.h"
#include "sql/func/value_text.h"

static enum status
append_class(struct sql_context *cx, const struct operator_class *class, struct buf *out)
{
    bool is_visible = true;
    TRY(class->extension == NULL ? STATUS_OK
                                 : operator_class_is_visible(cx, class, &is_visible));
    buf_append_text(out, " ");
    if (!is_visible) {
        uint32_t schema;
        const char *name;
        TRY(operator_class_schema(cx, class, &schema));
        TRY(catalog__schema_name(cx, schema, cx->arena, &name));
        catalog_show_identifier(cx, name, out);
        buf_append_text(out, ".");
    }
    catalog_show_identifier(cx, class->name, out);
    return STATUS_OK;
}

/* *collation_out: as of catalog_index_key_fn; 0 for a plain column. */
static enum status
append_key(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
           unsigned no, bool pretty, struct buf *out, uint32_t *collation_out)
{
    uint16_t column_no = index->storage.columns[no].column_no;
    *collation_out = 0;
    if (!index_key_has_text(index, no)) {
        catalog_show_identifier(cx, table->columns[column_no].name, out);
        return STATUS_OK;
    }
    unsigned text_no = 0;
    for (unsigned i = 0; i < no; i++) {
        text_no += index_key_has_text(index, i);
    }
    return cx->catalog->catalogs->show_index_key(cx, table, index, text_no, pretty, out,
                                                 collation_out);
}

enum status
catalog_index_column(struct sql_context *cx, const struct table_def *table,
                     const struct index_def *index, unsigned no, bool pretty, struct buf *out)
{
    return append_key(cx, table, index, no, pretty, out, &(uint32_t){0});
}

static void
append_order(const struct index_column *column, struct buf *out)
{
    if (column->descending) {
        buf_append_text(out, column->nulls_first ? " DESC" : " DESC NULLS LAST");
    } else if (column->nulls_first) {
        buf_append_text(out, " NULLS FIRST");
    }
}

static void
append_names(const struct sql_context *cx, const struct table_def *table,
             const uint16_t *columns, unsigned count, struct buf *out)
{
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        catalog_show_identifier(cx, table->columns[columns[i]].name, out);
    }
}

static void
append_include(const struct sql_context *cx, const struct table_def *table,
               const struct index_def *index, struct buf *out)
{
    if (index->include_count > 0) {
        buf_append_text(out, " INCLUDE (");
        append_names(cx, table, index->includes, index->include_count, out);
        buf_append_text(out, ")");
    }
}

/* Values are numbers and Boolean words. They are quoted unless they are plain identifiers. */
static enum status
append_options(struct sql_context *cx, const struct index_def *index, struct buf *out)
{
    char **options;
    unsigned count;
    TRY(catalog_options(cx, index->id, &options, &count));
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(out, i == 0 ? " WITH (" : ", ");
        catalog_show_identifier(cx, strsep(&options[i], "="), out);
        buf_append_text(out, "=");
        size_t start = out->size;
        catalog_show_identifier(cx, options[i], out);
        if (out->data[start] == '"') {
            out->data[start] = out->data[out->size - 1] = '\'';
        }
    }
    buf_append_text(out, count > 0 ? ")" : "");
    return STATUS_OK;
}

enum status
catalog_index_definition(struct sql_context *cx, const struct table_def *table,
                         const struct index_def *index, bool pretty, struct buf *out)
{
    buf_append_text(out, index_is_unique(index) ? "CREATE UNIQUE INDEX " : "CREATE INDEX ");
    catalog_show_identifier(cx, index->name, out);
    buf_append_text(out, table->partitioning != NULL ? " ON ONLY " : " ON ");
    if (pretty) { /* with a schema only outside the search path */
        TRY(value_show(cx, TYPE_REGCLASS, &(struct value){.u32 = table->id.v}, out));
    } else {
        catalog_show_identifier(cx, table->schema_name, out);
        buf_append_text(out, ".");
        catalog_show_identifier(cx, table->name, out);
    }
    buf_append_text(out, " USING ");
    catalog_show_identifier(cx, index_method_of(index)->name, out);
    buf_append_text(out, " (");
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        uint32_t implied;
        TRY(append_key(cx, table, index, i, pretty, out, &implied));
        if (index_names_collation(table, index, i) && index->collations[i] != implied) {
            TRY(catalog_show_collate_clause(cx, index->collations[i], out));
        }
        TRY(index_class_name(index, i) == NULL ? STATUS_OK
                                               : append_class(cx, index->classes[i], out));
        append_order(&index->storage.columns[i], out);
    }
    buf_append_text(out, ")");
    append_include(cx, table, index, out);
    buf_append_text(out, index->storage.nulls_not_distinct ? " NULLS NOT DISTINCT" : "");
    TRY(append_options(cx, index, out));
    if (index->condition != NULL) {
        buf_append_text(out, " WHERE ");
        TRY(cx->catalog->catalogs->show_expression(cx, table, index->condition, pretty, out));
    }
    return STATUS_OK;
}

void
catalog_key_definition(const struct sql_context *cx, const struct table_def *table,
                       const struct index_def *index, struct buf *out)
{
    uint16_t columns[INDEX_COLUMNS_MAX];
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        columns[i] = index->storage.columns[i].column_no; /* keys have no others */
    }
    buf_append_text(out, index->constraint == CONSTRAINT_PRIMARY ? "PRIMARY KEY ("
                         : index->storage.nulls_not_distinct     ? "UNIQUE NULLS NOT DISTINCT ("
                                                                 : "UNIQUE (");
    append_names(cx, table, columns, index->storage.column_count, out);
    buf_append_text(out, ")");
    append_include(cx, table, index, out);
    catalog__append_timing(index->storage.deferrable, index->deferred, out);
}
