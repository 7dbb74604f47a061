/* change.c: what DDL writes: rows of catalog tables and storage objects, in one
 * transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/covering.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/objects/toast.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/dimensions.h"
#include "sql/catalog/rows/indexed_tables.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/types/by_value.h"
#include "storage/heap/index/stored_keys.h"

#include <stdio.h>

enum status
catalog__finish_change(struct sql_context *cx)
{
    txn_next_command(cx->txn);
    catalog__renew(cx);
    return STATUS_OK;
}

enum status
catalog_add_schema(struct sql_context *cx, const char *name)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_NAMESPACE_OID);
    row.values[COL_PG_NAMESPACE_OID] = value_oid(id.v);
    row.values[COL_PG_NAMESPACE_NSPNAME] = value_text(name);
    row.values[COL_PG_NAMESPACE_NSPOWNER] = value_oid(sql_role(cx));
    TRY(catalog__new_acl(cx, ACL_SCHEMA, 0, &row.values[COL_PG_NAMESPACE_NSPACL]));
    row.values[COL_PG_NAMESPACE_NSPDATABASE] = value_oid(cx->database_id);
    TRY(catalog__insert(cx, PG_NAMESPACE_OID, row.values));
    return catalog__finish_change(cx);
}

enum status
catalog__add_class_row(struct sql_context *cx, const struct class_row *c)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_CLASS_OID);
    struct value *v = row.values;
    v[COL_PG_CLASS_OID] = value_oid(c->id);
    v[COL_PG_CLASS_RELNAME] = value_text(c->name);
    v[COL_PG_CLASS_RELNAMESPACE] = value_oid(c->schema);
    bool is_system = c->id < CATALOG_OBJECT_ID_END && c->kind != RELATION_INDEX;
    bool is_part = c->kind == RELATION_INDEX || c->kind == RELATION_TOAST;
    if (is_system || (!is_part && catalog__has_row_type(c->id, c->kind))) {
        v[COL_PG_CLASS_RELTYPE] = value_oid(c->id);
    }
    v[COL_PG_CLASS_RELOWNER] = value_oid(sql_role(cx));
    if (c->kind == RELATION_COMPOSITE) {
        TRY(catalog__add_securable(cx, ACL_TYPE, c->id, c->schema));
    } else if (is_system) {
        v[COL_PG_CLASS_RELACL] = catalog__system_relation_acl(cx->arena, c->id);
    } else if (!is_part) {
        TRY(catalog__new_acl(cx, c->kind == RELATION_SEQUENCE ? ACL_SEQUENCE : ACL_RELATION,
                             c->schema, &v[COL_PG_CLASS_RELACL]));
    }
    v[COL_PG_CLASS_RELAM] = value_oid(c->kind == RELATION_TABLE   ? 2u
                                      : c->kind == RELATION_INDEX ? METHOD_BTREE->oid
                                                                  : 0u);
    v[COL_PG_CLASS_RELFILENODE] =
        value_oid(c->kind == RELATION_VIEW || c->kind == RELATION_FOREIGN ? 0 : c->id);
    v[COL_PG_CLASS_RELTUPLES].f32 = c->kind == RELATION_INDEX ? 0 : -1;
    v[COL_PG_CLASS_RELPAGES] = value_i32(c->kind == RELATION_INDEX);
    /* the catalogs have all theirs from the start; others get them one by one */
    v[COL_PG_CLASS_RELHASINDEX] =
        value_bool(c->kind == RELATION_TABLE && c->id < CATALOG_OBJECT_ID_END);
    v[COL_PG_CLASS_RELPERSISTENCE] = value_char(schema_is_temporary(c->schema) ? 't' : 'p');
    v[COL_PG_CLASS_RELKIND] = value_char((char)c->kind);
    v[COL_PG_CLASS_RELNATTS] = value_i16((int)c->column_count);
    v[COL_PG_CLASS_RELHASRULES] = value_bool(c->kind == RELATION_VIEW);
    v[COL_PG_CLASS_RELISPOPULATED] = value_bool(true);
    v[COL_PG_CLASS_RELREPLIDENT] =
        value_char(c->kind == RELATION_TABLE && c->id >= CATALOG_OBJECT_ID_END ? 'd' : 'n');
    v[COL_PG_CLASS_RELOPTIONS] = value_array(cx->arena, TYPE_TEXT_ARRAY, c->options);
    return catalog__insert(cx, PG_CLASS_OID, row.values);
}

void
catalog__fill_type(struct value *values, const struct new_column *column)
{
    const struct type *type = column->type;
    values[COL_PG_ATTRIBUTE_ATTTYPID] = value_oid(type->oid);
    values[COL_PG_ATTRIBUTE_ATTLEN] = value_i16(type->length);
    values[COL_PG_ATTRIBUTE_ATTTYPMOD] = value_i32(column->typmod);
    values[COL_PG_ATTRIBUTE_ATTBYVAL] = value_bool(type_is_by_value(type));
    values[COL_PG_ATTRIBUTE_ATTALIGN] = value_char(type->align);
    values[COL_PG_ATTRIBUTE_ATTSTORAGE] = value_char(type->storage);
    values[COL_PG_ATTRIBUTE_ATTCOLLATION] =
        value_oid(column->collation != 0 ? column->collation : type_collation(type));
}

/* A column of an index has the `collation` of its key, whatever type the index stores. */
static enum status
add_attribute_row(struct sql_context *cx, uint32_t relation, unsigned no,
                  const struct new_column *column, const uint32_t *collation)
{
    struct catalog_row row;
    TRY(catalog__hold_column_type(cx, relation, column->type));
    catalog__row_init(cx->catalog->catalogs, &row, PG_ATTRIBUTE_OID);
    struct value *v = row.values;
    v[COL_PG_ATTRIBUTE_ATTRELID] = value_oid(relation);
    v[COL_PG_ATTRIBUTE_ATTNAME] = value_text(column->name);
    catalog__fill_type(v, column);
    v[COL_PG_ATTRIBUTE_ATTNDIMS] = dimensions_to_store(cx, relation, column);
    if (collation != NULL) {
        v[COL_PG_ATTRIBUTE_ATTCOLLATION] = value_oid(*collation);
    }
    v[COL_PG_ATTRIBUTE_ATTSTATTARGET] = value_i32(-1);
    catalog__write_missing(cx->arena, column->missing, v);
    v[COL_PG_ATTRIBUTE_ATTNUM] = value_i16((int)no);
    v[COL_PG_ATTRIBUTE_ATTCACHEOFF] = value_i32(-1);
    v[COL_PG_ATTRIBUTE_ATTNOTNULL] = value_bool(column->not_null);
    v[COL_PG_ATTRIBUTE_ATTHASDEF] = value_bool(column->default_sql != NULL);
    v[COL_PG_ATTRIBUTE_ATTIDENTITY] = value_char(column->identity);
    v[COL_PG_ATTRIBUTE_ATTGENERATED] = value_char(column->generated ? 's' : 0);
    v[COL_PG_ATTRIBUTE_ATTISLOCAL] = value_bool(true); /* attislocal */
    return catalog__insert(cx, PG_ATTRIBUTE_OID, row.values);
}

enum status
catalog__add_attribute_row(struct sql_context *cx, uint32_t relation, unsigned no,
                           const struct new_column *column)
{
    return add_attribute_row(cx, relation, no, column, NULL);
}

/* What others see must not need what is gone with this session. */
static enum status
check_needs(struct sql_context *cx, uint32_t relation, const struct new_column *column)
{
    bool temporary = object_is_temporary((struct object_id){relation});
    for (unsigned i = 0; !temporary && i < column->default_need_count; i++) {
        if (object_is_temporary(column->default_needs[i])) {
            return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "a temporary sequence in the default of a permanent table is not "
                             "supported");
        }
    }
    return STATUS_OK;
}

/* The column's default, and what it needs. */
static enum status
add_default_row(struct sql_context *cx, uint32_t relation, unsigned no,
                const struct new_column *column)
{
    struct object_id id;
    TRY(check_needs(cx, relation, column));
    TRY(catalog__part_id(cx, (struct object_id){relation}, &id));
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_ATTRDEF_OID);
    row.values[COL_PG_ATTRDEF_OID] = value_oid(id.v);
    row.values[COL_PG_ATTRDEF_ADRELID] = value_oid(relation);
    row.values[COL_PG_ATTRDEF_ADNUM] = value_i16((int)no);
    row.values[COL_PG_ATTRDEF_ADBIN] = value_text(column->default_sql);
    TRY(catalog__insert(cx, PG_ATTRDEF_OID, row.values));
    for (unsigned i = 0; i < column->default_need_count; i++) {
        struct dependency need = {.class_id = PG_ATTRDEF_OID,
                                  .object = id.v,
                                  .relation = column->default_needs[i],
                                  .type = 'n'};
        TRY(catalog__add_dependency(cx, &need));
    }
    return STATUS_OK;
}

enum status
catalog_check_column_count(struct sql_context *cx, unsigned count)
{
    return count <= TUPLE_COLUMNS_MAX
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                           "tables can have at most %d columns", TUPLE_COLUMNS_MAX);
}

static enum status
add_relation_rows(struct sql_context *cx, const struct class_row *row,
                  const struct new_column *columns)
{
    TRY(catalog__add_class_row(cx, row));
    for (unsigned i = 0; i < row->column_count; i++) {
        TRY(catalog__add_attribute_row(cx, row->id, i + 1, &columns[i]));
        if (columns[i].default_sql != NULL) {
            TRY(add_default_row(cx, row->id, i + 1, &columns[i]));
        }
    }
    return STATUS_OK;
}

enum status
catalog_add_table(struct sql_context *cx, uint32_t schema, const char *name,
                  const struct new_column *columns, unsigned column_count, const char *options,
                  uint32_t tablespace, struct object_id *id_out)
{
    TRY(catalog_check_column_count(cx, column_count));
    struct table_definition *definition = arena_new(cx->arena, struct table_definition);
    definition->column_count = column_count;
    definition->tablespace = tablespace;
    for (unsigned i = 0; i < column_count; i++) {
        TRY(catalog_hold_domains(cx, columns[i].type));
        definition->kinds[i] = columns[i].type->column_kind;
    }
    TRY(catalog__type_id(cx, schema, name, id_out));
    TRY(table_create(cx->txn, *id_out, definition, cx->diag));
    struct class_row class_row = {id_out->v,      schema,       name,
                                  RELATION_TABLE, column_count, options};
    TRY(add_relation_rows(cx, &class_row, columns));
    TRY(catalog__note_tablespace(cx, *id_out, tablespace));
    return catalog__finish_change(cx);
}

enum status
catalog_add_foreign_table(struct sql_context *cx, uint32_t schema, const char *name,
                          const struct new_column *columns, unsigned column_count,
                          struct object_id *id_out)
{
    for (unsigned i = 0; i < column_count; i++) {
        TRY(catalog_hold_domains(cx, columns[i].type));
    }
    TRY(catalog__type_id(cx, schema, name, id_out));
    const struct class_row row = {id_out->v,        schema,       name,
                                  RELATION_FOREIGN, column_count, NULL};
    TRY(add_relation_rows(cx, &row, columns));
    return catalog__finish_change(cx);
}

enum status
catalog__edit_row(struct sql_context *cx, uint32_t index_id, const struct value *keys,
                  unsigned key_count, catalog_edit_fn edit, const void *arg)
{
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    struct value values[CATALOG_COLUMNS_MAX];
    unsigned count = scan.table->column_count;
    for (unsigned i = 0; status == STATUS_OK && found && i < count; i++) {
        values[i] = scan.values[i];
        bool is_bytes = scan.table->columns[i].type->physical == PHYSICAL_BYTES;
        if (is_bytes && !values[i].is_null) {
            values[i].bytes = arena_copy(cx->arena, values[i].bytes);
        }
    }
    struct row_id row = scan.row;
    uint32_t table_id = scan.table->id.v;
    catalog__scan_close(&scan);
    TRY(status);
    if (!found) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INTERNAL_ERROR,
                         "cache lookup failed for relation %u", keys[0].u32);
    }
    memcpy(scan.values, values, scan.table->column_count * sizeof(*values)); /* off the page */
    edit(values, arg);
    TRY(references_hold(cx, table_id, values, scan.values));
    TRY(catalog__update(cx, table_id, row, scan.values, values));
    return references_claim_name(cx, table_id, values, scan.values);
}

static void
edit_natts(struct value *values, const void *arg)
{
    values[COL_PG_CLASS_RELNATTS].i16 = (int16_t) * (const unsigned *)arg;
}

enum status
catalog_add_column(struct sql_context *cx, const struct table_def *table,
                   const struct new_column *column)
{
    struct table_definition *definition = arena_new(cx->arena, struct table_definition);
    *definition = table->storage;
    definition->kinds[definition->column_count++] = column->type->column_kind;
    catalog__encode_missing(cx->arena, table, table->column_count, column->missing, definition);
    if (relation_stores_rows(table)) {
        TRY(table_alter(cx->txn, table->id, definition, cx->diag));
    }
    unsigned no = table->column_count + 1;
    struct value key = value_oid(table->id.v);
    TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_natts, &no));
    TRY(catalog__add_attribute_row(cx, table->id.v, no, column));
    if (table->parent.v != 0) {
        txn_next_command(cx->txn);
        TRY(catalog__link_column(cx, table->id, no, true));
    }
    if (column->default_sql != NULL) {
        TRY(add_default_row(cx, table->id.v, no, column));
    }
    return catalog__finish_change(cx);
}

static void
edit_not_null(struct value *values, const void *arg)
{
    values[COL_PG_ATTRIBUTE_ATTNOTNULL] = value_bool(*(const bool *)arg);
}

enum status
catalog_set_not_null(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                     bool not_null)
{
    struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_not_null, &not_null));
    return catalog__finish_change(cx);
}

/* A default (of one column, or of all with key_count 1), with what it needed. */
static enum status
drop_defaults(struct sql_context *cx, const struct value *keys, unsigned key_count)
{
    struct catalog_scan scan;
    struct buf ids = BUF_EMPTY;
    TRY(catalog__scan(cx, ATTRDEF_INDEX, keys, key_count, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found) {
            struct object_id id = {scan.values[COL_PG_ATTRDEF_OID].u32};
            buf_append(&ids, &id, sizeof(id));
        }
    }
    catalog__scan_close(&scan);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        struct value key = value_oid(catalog__id_at(&ids, i).v);
        status = catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1);
    }
    buf_deinit(&ids);
    TRY(status);
    return catalog__delete_where(cx, ATTRDEF_INDEX, keys, key_count);
}

static void
edit_has_default(struct value *values, const void *arg)
{
    values[COL_PG_ATTRIBUTE_ATTHASDEF] = value_bool(*(const bool *)arg);
}

enum status
catalog_set_default(struct sql_context *cx, const struct table_def *table,
                    unsigned attribute_no, const struct new_column *column)
{
    struct value keys[] = {value_oid(table->id.v), value_i16((int)attribute_no)};
    bool has_default = column->default_sql != NULL;
    TRY(drop_defaults(cx, keys, 2));
    txn_next_command(cx->txn);
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_has_default, &has_default));
    if (has_default) {
        TRY(add_default_row(cx, table->id.v, attribute_no, column));
    }
    return catalog__finish_change(cx);
}

static void
edit_generated(struct value *values, const void *arg)
{
    UNUSED(arg);
    values[COL_PG_ATTRIBUTE_ATTGENERATED] = value_char(0);
}

enum status
catalog_drop_expression(struct sql_context *cx, const struct table_def *table,
                        unsigned attribute_no)
{
    static const struct new_column none = {0};
    struct value keys[] = {value_oid(table->id.v), value_i16((int)attribute_no)};
    TRY(catalog_set_default(cx, table, attribute_no, &none));
    txn_next_command(cx->txn);
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_generated, NULL));
    return catalog__finish_change(cx);
}

/* Frees the text. */
static struct value
take_vector(struct arena *arena, const struct type *type, struct buf *text)
{
    struct value value = value_array(arena, type, arena_strndup(arena, text->data, text->size));
    buf_deinit(text);
    return value;
}

static const struct type *
new_key_type(const struct table_def *table, const struct new_index *index,
             const struct index_column *column, unsigned no)
{
    return column->column_no == COLUMN_COMPUTED ? index->program->computed[no].type
                                                : table->columns[column->column_no].type;
}

static uint32_t
key_collation(const struct table_def *table, const struct new_index *index, unsigned no,
              uint16_t column_no, const struct type *type)
{
    return index->collations[no] != 0 ? index->collations[no]
                                      : index_usual_collation(table, column_no, type);
}

static enum status
resolve_classes(struct sql_context *cx, const struct table_def *table,
                const struct new_index *index, const struct index_definition *definition,
                const struct operator_class **classes_out)
{
    for (unsigned i = 0; i < definition->column_count; i++) {
        const struct type *type = new_key_type(table, index, &definition->columns[i], i);
        TRY(operator_class_resolve(cx, index->method != NULL ? index->method : METHOD_BTREE,
                                   index->class_names[i], type, &classes_out[i]));
    }
    return STATUS_OK;
}

/* The index as it will be, for texts about it. */
static void
describe_new_index(const struct new_index *index, const struct index_definition *definition,
                   struct index_def *out)
{
    *out = (struct index_def){.id = definition->index,
                              .name = index->name,
                              .storage = *definition,
                              .cast_keys = index->cast_keys,
                              .include_count = index->include_count};
    memcpy(out->includes, index->includes, sizeof(out->includes));
    if (index->program != NULL) {
        out->expressions = index->program->expressions;
        out->condition = index->program->condition;
        for (unsigned i = 0; i < index->column_count; i++) {
            out->computed[i] = index->program->computed[i].type;
        }
    }
}

enum status
catalog__add_index_row(struct sql_context *cx, const struct table_def *table,
                       const struct index_definition *definition, const struct new_index *index)
{
    const struct operator_class *classes[INDEX_COLUMNS_MAX];
    TRY(resolve_classes(cx, table, index, definition, classes));
    struct index_def def;
    describe_new_index(index, definition, &def);
    struct buf collation = BUF_EMPTY, class = BUF_EMPTY;
    for (unsigned i = 0; i < definition->column_count; i++) {
        const struct index_column *column = &definition->columns[i];
        const char *gap = i == 0 ? "" : " ";
        const struct type *type = new_key_type(table, index, column, i);
        buf_printf(&collation, "%s%u", gap,
                   key_collation(table, index, i, column->column_no, type));
        buf_printf(&class, "%s%u", gap, classes[i]->oid);
    }
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_INDEX_OID);
    struct value *v = row.values;
    v[COL_PG_INDEX_INDEXRELID] = value_oid(definition->index.v);
    v[COL_PG_INDEX_INDRELID] = value_oid(definition->table.v);
    v[COL_PG_INDEX_INDNATTS] =
        value_i16((int)(definition->column_count + index->include_count));
    v[COL_PG_INDEX_INDNKEYATTS] = value_i16((int)definition->column_count);
    v[COL_PG_INDEX_INDISUNIQUE] = value_bool(definition->unique || definition->deferrable);
    v[COL_PG_INDEX_INDNULLSNOTDISTINCT] = value_bool(definition->nulls_not_distinct);
    v[COL_PG_INDEX_INDIMMEDIATE] = value_bool(!definition->deferrable);
    v[COL_PG_INDEX_INDISPRIMARY] = value_bool(index->constraint == CONSTRAINT_PRIMARY);
    v[COL_PG_INDEX_INDISVALID] = v[COL_PG_INDEX_INDISREADY] = v[COL_PG_INDEX_INDISLIVE] =
        value_bool(true); /* valid, ready, live */
    catalog__fill_index_keys(cx->arena, &def, v);
    v[COL_PG_INDEX_INDCOLLATION] = take_vector(cx->arena, TYPE_OIDVECTOR, &collation);
    v[COL_PG_INDEX_INDCLASS] = take_vector(cx->arena, TYPE_OIDVECTOR, &class);
    v[COL_PG_INDEX_INDEXPRS] = value_text(def.expressions);
    v[COL_PG_INDEX_INDPRED] = value_text(def.condition);
    return catalog__insert(cx, PG_INDEX_OID, row.values);
}

static enum status
add_constraint_row(struct sql_context *cx, const struct table_def *table, const char *name,
                   enum constraint_kind kind, const struct index_definition *index,
                   bool deferred)
{
    struct object_id id = index->index; /* the key of a catalog has the id of its index */
    TRY(id.v < CATALOG_OBJECT_ID_END ? STATUS_OK : catalog__part_id(cx, table->id, &id));
    uint16_t numbers[INDEX_COLUMNS_MAX];
    for (unsigned i = 0; i < index->column_count; i++) {
        numbers[i] = (uint16_t)(index->columns[i].column_no + 1);
    }
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_CONSTRAINT_OID);
    struct value *v = row.values;
    v[COL_PG_CONSTRAINT_OID] = value_oid(id.v);
    v[COL_PG_CONSTRAINT_CONNAME] = value_text(name);
    v[COL_PG_CONSTRAINT_CONNAMESPACE] = value_oid(table->schema);
    v[COL_PG_CONSTRAINT_CONTYPE] = value_char((char)kind);
    v[COL_PG_CONSTRAINT_CONDEFERRABLE] = value_bool(index->deferrable);
    v[COL_PG_CONSTRAINT_CONDEFERRED] = value_bool(deferred);
    v[COL_PG_CONSTRAINT_CONVALIDATED] = value_bool(true);
    v[COL_PG_CONSTRAINT_CONRELID] = value_oid(table->id.v);
    v[COL_PG_CONSTRAINT_CONINDID] = value_oid(index->index.v);
    v[COL_PG_CONSTRAINT_CONFUPDTYPE] = v[COL_PG_CONSTRAINT_CONFDELTYPE] =
        v[COL_PG_CONSTRAINT_CONFMATCHTYPE] = value_char(' ');
    v[COL_PG_CONSTRAINT_CONISLOCAL] = v[COL_PG_CONSTRAINT_CONNOINHERIT] = value_bool(true);
    v[COL_PG_CONSTRAINT_CONKEY] = catalog__numbers(cx->arena, numbers, index->column_count);
    TRY(catalog__insert(cx, PG_CONSTRAINT_OID, row.values));
    if (!index->deferrable) {
        return STATUS_OK;
    }
    txn_next_command(cx->txn);
    TRY(catalog__mark_triggers(cx, table->id));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

enum status
catalog_add_key(struct sql_context *cx, const struct table_def *table,
                const struct index_def *index, const char *name, enum constraint_kind kind)
{
    struct value key = value_oid(index->id.v);
    TRY(add_constraint_row(cx, table, name, kind, &index->storage, false));
    TRY(catalog_drop_key_casts(cx, index)); /* pg_dump reads the constraint from indkey */
    return catalog__set_field(cx, INDEX_ID_INDEX, &key, 1, COL_PG_INDEX_INDISPRIMARY,
                              value_bool(kind == CONSTRAINT_PRIMARY));
}

static void
edit_has_index(struct value *values, const void *arg)
{
    values[COL_PG_CLASS_RELHASINDEX] = value_bool(*(const bool *)arg);
}

enum status
catalog_note_has_index(struct sql_context *cx, struct object_id table)
{
    const struct value key = value_oid(table.v);
    const bool has_index = true;
    TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_has_index, &has_index));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

/* "Key (a, b)=(1, x) is duplicated." of a row that the build stumbled over. */
static void
describe_duplicate(struct sql_context *cx, const struct table_def *table,
                   const struct index_def *index, struct row_id row)
{
    struct buf tuple = BUF_EMPTY, text = BUF_EMPTY;
    bool found = false;
    struct diag ignored;
    diag_clear(&ignored);
    if (table_fetch(cx->txn, table->id, row, &tuple, &found, &ignored) == STATUS_OK && found) {
        unsigned count = table->storage.column_count;
        struct column_value *columns = arena_array(cx->arena, struct column_value, count);
        table_decode_row(&table->storage, buf_slice(&tuple), count, columns);
        cx->catalog->catalogs->show_key(cx, table, index, columns, &text);
        diag_detail(cx->diag, text.size == 0 ? "Duplicate keys exist." : "%.*s is duplicated.",
                    (int)text.size, (const char *)text.data);
    }
    buf_deinit(&tuple);
    buf_deinit(&text);
}

/* Gives a duplicate that the build has met PostgreSQL's words. */
static enum status
report_build(struct sql_context *cx, const struct table_def *table,
             const struct index_def *index, enum status status,
             const struct change_result *result)
{
    if (status == STATUS_CONFLICT &&
        strcmp(cx->diag->sqlstate, SQLSTATE_UNIQUE_VIOLATION) == 0) {
        diag_clear(cx->diag);
        diag_fail(cx->diag, status, SQLSTATE_UNIQUE_VIOLATION,
                  "could not create unique index \"%s\"", index->name);
        catalog_name_table(cx->diag, table);
        snprintf(cx->diag->constraint_name, sizeof(cx->diag->constraint_name), "%s",
                 index->name);
        if (result->conflicting_row.v != 0) {
            describe_duplicate(cx, table, index, result->conflicting_row);
        }
    }
    return status;
}

static enum status
build_index(struct sql_context *cx, const struct table_def *table,
            const struct index_definition *definition, const struct new_index *index,
            const struct operator_class *first_class)
{
    struct change_result result = {0};
    struct index_def *def = arena_new(cx->arena, struct index_def);
    describe_new_index(index, definition, def);
    def->classes[0] = first_class; /* it tells the access method */
    const struct index_definition stored = covering_definition_to_build(cx, table, def);
    enum status status = (index->concurrently ? index_create_concurrently : index_create)(
        cx->txn, &stored, &result, cx->diag);
    return report_build(cx, table, def, status, &result);
}

enum status
catalog_rebuild_index(struct sql_context *cx, const struct table_def *table,
                      const struct index_def *index,
                      const struct index_computation *computation)
{
    struct change_result result = {0};
    if (table->partitioning == NULL) {
        catalog__note_changed(cx, table->id.v);
    }
    const struct index_definition keys = covering_definition_to_build(cx, table, index);
    enum status status =
        index->include_count > 0
            ? index_rebuild_with_keys(cx->txn, &keys, index->storage.column_count, computation,
                                      &result, cx->diag)
            : index_rebuild(cx->txn, table->id, index->id, computation, &result, cx->diag);
    return report_build(cx, table, index, status, &result);
}

/* The columns of an index are called as those of the table, or as what they compute. */
static enum status
add_index_attributes(struct sql_context *cx, const struct table_def *table, uint32_t id,
                     const struct new_index *index, const struct operator_class *const *classes)
{
    unsigned count = index->column_count;
    for (unsigned i = 0; i < count + index->include_count; i++) {
        uint16_t no = i < count ? index->columns[i].column_no : index->includes[i - count];
        struct new_column copy;
        if (no == COLUMN_COMPUTED) {
            copy = (struct new_column){.name = index->program->computed[i].name,
                                       .type = index->program->computed[i].type,
                                       .typmod = index->program->computed[i].typmod};
        } else {
            const struct column_def *column = &table->columns[no];
            copy = (struct new_column){
                .name = column->name, .type = column->type, .typmod = column->typmod};
            copy.typmod = i < count && (index->cast_keys >> i & 1) != 0 ? -1 : copy.typmod;
            TRY(dimensions_of_column(cx, table, no, &copy.dimensions));
        }
        const uint32_t collation =
            i < count ? key_collation(table, index, i, no, copy.type) : 0;
        const struct type *key =
            i < count ? operator_class_key_type(classes[i], copy.type, no == COLUMN_COMPUTED)
                      : copy.type;
        if (key != copy.type || (i < count && classes[i]->key_type != NULL)) {
            copy.type = key;
            copy.typmod = -1;
        }
        TRY(add_attribute_row(cx, id, i + 1, &copy, &collation));
    }
    return STATUS_OK;
}

enum status
catalog_add_index(struct sql_context *cx, const struct table_def *table,
                  const struct new_index *index, struct object_id *id_out)
{
    struct index_definition definition = {.table = table->id,
                                          .tablespace = index->tablespace,
                                          .unique = index->unique && !index->deferrable,
                                          .deferrable = index->deferrable,
                                          .nulls_not_distinct = index->nulls_not_distinct,
                                          .column_count = index->column_count};
    const struct operator_class *classes[INDEX_COLUMNS_MAX] = {0};
    memcpy(definition.columns, index->columns, sizeof(definition.columns));
    TRY(resolve_classes(cx, table, index, &definition, classes));
    TRY(table->partitioning == NULL ? STATUS_OK : catalog__check_unique_key(cx, table, index));
    for (unsigned i = 0; i < index->column_count; i++) {
        const struct type *type = new_key_type(table, index, &index->columns[i], i);
        TRY(catalog__check_key_type(cx, type));
        definition.columns[i].kind = type->column_kind;
        definition.columns[i].terms = (uint8_t)classes[i]->terms;
    }
    TRY(catalog__part_id(cx, table->id, &definition.index));
    if (index->program != NULL) {
        definition.program = index->program->code;
        definition.read_count = index->program->read_count;
        memcpy(definition.reads, index->program->reads,
               definition.read_count * sizeof(definition.reads[0]));
    }
    TRY(build_index(cx, table, &definition, index, classes[0]));
    uint32_t id = definition.index.v;
    struct class_row class_row = {id,
                                  table->schema,
                                  index->name,
                                  RELATION_INDEX,
                                  index->column_count + index->include_count,
                                  index->options};
    TRY(catalog__add_class_row(cx, &class_row));
    TRY(add_index_attributes(cx, table, id, index, classes));
    TRY(catalog__add_index_row(cx, table, &definition, index));
    if (index->constraint != CONSTRAINT_NONE) {
        TRY(add_constraint_row(cx, table, index->name, index->constraint, &definition,
                               index->deferred));
    }
    txn_next_command(cx->txn);
    TRY(index->spares_table_row ? STATUS_OK : catalog_note_has_index(cx, table->id));
    if (index->method != NULL && index->method != METHOD_BTREE) {
        const struct value key = value_oid(id);
        TRY(catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELAM,
                               value_oid(index->method->oid)));
    }
    TRY(catalog__note_tablespace(cx, definition.index, index->tablespace));
    *id_out = definition.index;
    txn_next_command(cx->txn);
    TRY(securable_set_owner(cx, (struct object_ref){ACL_RELATION, id_out->v, 0}, table->owner));
    TRY(table->partitioning == NULL ? STATUS_OK : catalog__mark_partitioned(cx, *id_out));
    return table->is_unlogged ? catalog_set_unlogged(cx, definition.index, true)
                              : catalog__finish_change(cx);
}

struct sequence_row {
    const struct type *type;
    const struct sequence_definition *definition;
};

static void
fill_sequence(struct value *values, const void *arg)
{
    const struct sequence_row *row = arg;
    const struct sequence_definition *definition = row->definition;
    values[COL_PG_SEQUENCE_SEQTYPID] = value_oid(row->type->oid);
    values[COL_PG_SEQUENCE_SEQSTART] = value_i64(definition->start);
    values[COL_PG_SEQUENCE_SEQINCREMENT] = value_i64(definition->increment);
    values[COL_PG_SEQUENCE_SEQMAX] = value_i64(definition->max);
    values[COL_PG_SEQUENCE_SEQMIN] = value_i64(definition->min);
    values[COL_PG_SEQUENCE_SEQCACHE] = value_i64(definition->cache);
    values[COL_PG_SEQUENCE_SEQCYCLE] = value_bool(definition->cycle);
}

enum status
catalog_set_sequence(struct sql_context *cx, struct object_id sequence, const struct type *type,
                     const struct sequence_definition *definition)
{
    struct value key = value_oid(sequence.v);
    struct sequence_row row = {type, definition};
    TRY(catalog__edit_row(cx, SEQUENCE_INDEX, &key, 1, fill_sequence, &row));
    return catalog__finish_change(cx);
}

enum status
catalog_add_sequence(struct sql_context *cx, uint32_t schema, const char *name,
                     const struct type *type, const struct sequence_definition *definition,
                     struct object_id *id_out)
{
    TRY(catalog__relation_id(cx, schema, id_out));
    TRY(sequence_create(cx->txn, *id_out, definition, cx->diag));
    static const struct new_column columns[] = {
        {.name = "last_value", .type = TYPE_INT8, .typmod = -1, .not_null = true},
        {.name = "log_cnt", .type = TYPE_INT8, .typmod = -1, .not_null = true},
        {.name = "is_called", .type = TYPE_BOOL, .typmod = -1, .not_null = true},
    };
    struct class_row class_row = {id_out->v,           schema, name, RELATION_SEQUENCE,
                                  ARRAY_SIZE(columns), NULL};
    TRY(catalog__add_class_row(cx, &class_row));
    for (unsigned i = 0; i < ARRAY_SIZE(columns); i++) {
        TRY(catalog__add_attribute_row(cx, id_out->v, i + 1, &columns[i]));
    }
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_SEQUENCE_OID);
    row.values[COL_PG_SEQUENCE_SEQRELID] = value_oid(id_out->v);
    fill_sequence(row.values, &(struct sequence_row){type, definition});
    TRY(catalog__insert(cx, PG_SEQUENCE_OID, row.values));
    return catalog__finish_change(cx);
}

/* The rows that every relation has. */
enum status
catalog__delete_relation_rows(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    struct object_id toast;
    if (object_is_temporary((struct object_id){id})) {
        cx->temporary->may_be_empty = true;
    }
    TRY(catalog_toast_of(cx, (struct object_id){id}, &toast));
    TRY(toast.v != 0 ? catalog__delete_relation_rows(cx, toast.v) : STATUS_OK);
    TRY(catalog__delete_where(cx, CLASS_OID_INDEX, &key, 1));
    TRY(catalog__delete_where(cx, ATTRIBUTE_INDEX, &key, 1));
    TRY(catalog__delete_statistics(cx, &key, 1));
    TRY(catalog__drop_comments(cx, id));
    if (catalog__has_row_type(id, RELATION_TABLE)) {
        TRY(catalog__drop_comments(cx, row_array_oid(id)));
    }
    TRY(catalog__drop_securable(cx, id));
    return catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1);
}

static enum status
delete_index_rows(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, INDEX_ID_INDEX, &key, 1));
    return catalog__delete_relation_rows(cx, id);
}

static enum status
drop_sequence(struct sql_context *cx, struct object_id sequence)
{
    struct value key = value_oid(sequence.v);
    TRY(object_drop(cx->txn, sequence, cx->diag));
    TRY(catalog__delete_where(cx, SEQUENCE_INDEX, &key, 1));
    return catalog__delete_relation_rows(cx, sequence.v);
}

enum status
catalog__drop_owned_sequences(struct sql_context *cx, struct object_id table,
                              unsigned attribute_no)
{
    struct buf ids = BUF_EMPTY;
    enum status status = catalog_owned_sequences(cx, table, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        struct object_id owner;
        unsigned no = 0;
        status = catalog_sequence_owner(cx, catalog__id_at(&ids, i), &owner, &no);
        if (status == STATUS_OK && (attribute_no == 0 || attribute_no == no)) {
            status = drop_sequence(cx, catalog__id_at(&ids, i));
        }
    }
    buf_deinit(&ids);
    return status;
}

enum status
catalog_drop_relation(struct sql_context *cx, const struct table_def *table)
{
    for (const struct policy_def *policy = table->policies; policy != NULL;
         policy = policy->next) {
        TRY(catalog_drop_policy(cx, policy->id));
    }
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        TRY(catalog_drop_trigger(cx, one->id));
    }
    for (const struct rule_def *one = table->rules; one != NULL; one = one->next) {
        TRY(catalog_drop_rule(cx, one->id));
    }
    TRY(catalog_drop_triggers_from(cx, table->id));
    TRY(references_check_others(cx, table->id.v, 0, table->name));
    if (table->kind == RELATION_SEQUENCE) {
        TRY(drop_sequence(cx, table->id));
        return catalog__finish_change(cx);
    }
    struct value key = value_oid(table->id.v);
    TRY(drop_defaults(cx, &key, 1));
    if (table->kind == RELATION_VIEW) {
        TRY(catalog__drop_view(cx, table->id));
        return catalog__finish_change(cx);
    }
    if (table->kind == RELATION_COMPOSITE) {
        return catalog_drop_type(cx, catalog_row_type(cx, table));
    }
    if (table->kind == RELATION_FOREIGN) {
        TRY(catalog__delete_where(cx, FOREIGN_OID_INDEX, &key, 1));
    } else {
        ASSERT(relation_stores_rows(table));
        TRY(catalog__drop_partitions(cx, table));
        TRY(object_drop(cx->txn, table->id, cx->diag)); /* takes its indexes along */
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        TRY(delete_index_rows(cx, table->indexes[i].id.v));
    }
    TRY(catalog__drop_constraints(cx, table->id));
    TRY(catalog__drop_owned_sequences(cx, table->id, 0));
    TRY(table->kind == RELATION_MATERIALIZED ? catalog__drop_view(cx, table->id)
                                             : catalog__delete_relation_rows(cx, table->id.v));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_index(struct sql_context *cx, const struct table_def *table,
                   const struct index_def *index)
{
    TRY(catalog__drop_attached_indexes(cx, table, index));
    if (index->constraint != CONSTRAINT_NONE) {
        struct value keys[] = {value_oid(table->id.v), value_oid(0),
                               value_text(index->constraint_name)};
        uint32_t constraint;
        TRY(catalog_constraint_id(cx, table->id, index->constraint_name, &constraint));
        TRY(catalog__drop_comments(cx, constraint));
        TRY(catalog__delete_where(cx, CONSTRAINT_TABLE_INDEX, keys, 3));
    }
    TRY(object_drop(cx->txn, index->id, cx->diag));
    TRY(delete_index_rows(cx, index->id.v));
    if (table->index_count == 1) {
        struct value key = value_oid(table->id.v);
        bool has_index = false;
        TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_has_index, &has_index));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_read_sequence(struct sql_context *cx, struct object_id sequence,
                      const struct type **type_out, struct sequence_definition *definition_out)
{
    struct value key = value_oid(sequence.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, SEQUENCE_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        *type_out = type_by_oid(scan.values[COL_PG_SEQUENCE_SEQTYPID].u32);
        *definition_out = (struct sequence_definition){
            .start = scan.values[COL_PG_SEQUENCE_SEQSTART].i64,
            .increment = scan.values[COL_PG_SEQUENCE_SEQINCREMENT].i64,
            .max = scan.values[COL_PG_SEQUENCE_SEQMAX].i64,
            .min = scan.values[COL_PG_SEQUENCE_SEQMIN].i64,
            .cache = scan.values[COL_PG_SEQUENCE_SEQCACHE].i64,
            .cycle = scan.values[COL_PG_SEQUENCE_SEQCYCLE].b != 0,
        };
    }
    catalog__scan_close(&scan);
    if (status == STATUS_OK && !found) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "cache lookup failed for sequence %u", sequence.v);
    }
    return status;
}

struct counts {
    double rows;
    int32_t pages;
};

static void
edit_counts(struct value *values, const void *arg)
{
    const struct counts *counts = arg;
    values[COL_PG_CLASS_RELTUPLES].f32 = (float)counts->rows;
    values[COL_PG_CLASS_RELPAGES].i32 = counts->pages;
}

enum status
catalog_set_counts(struct sql_context *cx, struct object_id table, double rows, int32_t pages)
{
    struct counts counts = {rows, pages};
    struct value key = value_oid(table.v);
    const struct table_def *before = NULL;
    struct sql_context writer = *cx;
    TRY(catalog_find_table_by_id(cx, table, &before));
    if (before != NULL && (float)before->row_count == (float)rows) {
        writer.changed = NULL; /* the same count is no change for prepared statements */
    }
    TRY(catalog__edit_row(&writer, CLASS_OID_INDEX, &key, 1, edit_counts, &counts));
    indexed_table_forget_counts(cx, table);
    return catalog__finish_change(cx);
}

enum status
catalog_get_counts(struct sql_context *cx, struct object_id relation, double *rows_out,
                   int32_t *pages_out)
{
    struct value key = value_oid(relation.v), *row;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    *rows_out = row != NULL ? (double)row[COL_PG_CLASS_RELTUPLES].f32 : -1;
    *pages_out = row != NULL ? row[COL_PG_CLASS_RELPAGES].i32 : 0;
    return STATUS_OK;
}

enum status
catalog_set_index_counts(struct sql_context *cx, struct object_id index, double rows,
                         int32_t pages)
{
    struct counts counts = {rows, pages};
    struct value key = value_oid(index.v), *row;
    struct sql_context writer = *cx;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    if (row == NULL || (row[COL_PG_CLASS_RELTUPLES].f32 == (float)rows &&
                        row[COL_PG_CLASS_RELPAGES].i32 == pages)) {
        return STATUS_OK;
    }
    writer.changed = NULL; /* no plan reads these */
    TRY(catalog__edit_row(&writer, CLASS_OID_INDEX, &key, 1, edit_counts, &counts));
    return catalog__finish_change(cx);
}
