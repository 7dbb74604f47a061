/* alter.c: what ALTER changes in the catalog: names, types, columns that go.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/dimensions.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"

/* ---- single fields ---- */
struct field_edit {
    unsigned column_no; /* of the catalog table */
    struct value value;
};

static void
edit_field(struct value *values, const void *arg)
{
    const struct field_edit *edit = arg;
    values[edit->column_no] = edit->value;
}

enum status
catalog__set_field(struct sql_context *cx, uint32_t index_id, const struct value *keys,
                   unsigned key_count, unsigned column_no, struct value value)
{
    struct field_edit edit = {column_no, value};
    TRY(catalog__edit_row(cx, index_id, keys, key_count, edit_field, &edit));
    return catalog__finish_change(cx);
}

static enum status
set_attribute(struct sql_context *cx, struct object_id table, unsigned attribute_no,
              unsigned column_no, struct value value)
{
    struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    return catalog__set_field(cx, ATTRIBUTE_INDEX, keys, 2, column_no, value);
}

enum status
catalog_rename_relation(struct sql_context *cx, struct object_id id, const char *name)
{
    struct value key = value_oid(id.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELNAME,
                              value_text(name));
}

enum status
catalog_rename_column(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                      const char *name)
{
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTNAME, value_text(name));
}

enum status
catalog_rename_constraint(struct sql_context *cx, struct object_id table, const char *old_name,
                          const char *name)
{
    struct value keys[] = {value_oid(table.v), value_oid(0), value_text(old_name)};
    return catalog__set_field(cx, CONSTRAINT_TABLE_INDEX, keys, 3, COL_PG_CONSTRAINT_CONNAME,
                              value_text(name));
}

enum status
catalog_rename_domain_check(struct sql_context *cx, const struct constraint_def *check,
                            const char *name)
{
    struct value key = value_oid(check->id.v);
    return catalog__set_field(cx, CONSTRAINT_ID_INDEX, &key, 1, COL_PG_CONSTRAINT_CONNAME,
                              value_text(name));
}

enum status
catalog_set_compression(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                        char method)
{
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTCOMPRESSION,
                         value_char(method));
}

enum status
catalog_set_identity(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                     char identity)
{
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTIDENTITY,
                         value_char(identity));
}

enum status
catalog_set_statistics_target(struct sql_context *cx, struct object_id table,
                              unsigned attribute_no, int32_t target)
{
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTSTATTARGET,
                         value_i32(target));
}

uint8_t
catalog__storage_flags(const struct type *type, char storage)
{
    if (storage == type->storage) {
        return 0;
    }
    return (storage == 'p' || storage == 'e' ? COLUMN_NOT_PACKED : 0) |
           (storage == 'p' || storage == 'm' ? COLUMN_STAYS_IN_ROW : 0);
}

enum status
catalog_set_storage(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                    char storage)
{
    const struct table_def *def;
    TRY(catalog_table_by_id(cx, table, &def));
    struct table_definition *definition = arena_new(cx->arena, struct table_definition);
    *definition = def->storage;
    definition->storage_flags[attribute_no - 1] =
        catalog__storage_flags(def->columns[attribute_no - 1].type, storage);
    TRY(relation_stores_rows(def) ? table_alter(cx->txn, table, definition, cx->diag)
                                  : STATUS_OK);
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTSTORAGE,
                         value_char(storage));
}

enum status
catalog_set_timing(struct sql_context *cx, const struct constraint_def *constraint)
{
    struct value key = value_oid(constraint->id.v);
    TRY(catalog__mark_triggers(cx, constraint->table));
    TRY(catalog__mark_triggers(cx, constraint->referenced));
    TRY(catalog__set_field(cx, CONSTRAINT_ID_INDEX, &key, 1, COL_PG_CONSTRAINT_CONDEFERRABLE,
                           value_bool(constraint->deferrable)));
    return catalog__set_field(cx, CONSTRAINT_ID_INDEX, &key, 1, COL_PG_CONSTRAINT_CONDEFERRED,
                              value_bool(constraint->deferred));
}

/* ---- properties of tables ---- */
static enum status
set_class(struct sql_context *cx, struct object_id id, unsigned column_no, struct value value)
{
    struct value key = value_oid(id.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, column_no, value);
}

enum status
catalog_mark_index(struct sql_context *cx, struct object_id index, enum index_mark mark,
                   bool has)
{
    struct value key = value_oid(index.v);
    return catalog__set_field(cx, INDEX_ID_INDEX, &key, 1,
                              mark == MARK_CLUSTERED ? COL_PG_INDEX_INDISCLUSTERED
                                                     : COL_PG_INDEX_INDISREPLIDENT,
                              value_bool(has));
}

enum status
catalog_set_of_type(struct sql_context *cx, struct object_id table, struct object_id type)
{
    return set_class(cx, table, COL_PG_CLASS_RELOFTYPE, value_oid(type.v));
}

enum status
catalog_set_replica_identity(struct sql_context *cx, struct object_id table, char identity)
{
    return set_class(cx, table, COL_PG_CLASS_RELREPLIDENT, value_char(identity));
}

enum status
catalog_set_disabled_keys(struct sql_context *cx, struct object_id table, uint32_t last_id)
{
    return set_class(cx, table, COL_PG_CLASS_RELDISABLEDKEYS,
                     (struct value){.is_null = last_id == 0, .u32 = last_id});
}

enum status
catalog_set_unlogged(struct sql_context *cx, struct object_id relation, bool unlogged)
{
    struct buf ids = BUF_EMPTY;
    buf_append(&ids, &relation, sizeof(relation));
    enum status status =
        catalog__collect_ids(cx, INDEX_TABLE_INDEX, relation, COL_PG_INDEX_INDEXRELID, 0, &ids);
    if (status == STATUS_OK) {
        status = catalog_owned_sequences(cx, relation, &ids);
    }
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(relation); i++) {
        status = set_class(cx, catalog__id_at(&ids, i), COL_PG_CLASS_RELPERSISTENCE,
                           value_char(unlogged ? 'u' : 'p'));
    }
    buf_deinit(&ids);
    return status;
}

/* ---- options ---- */
static enum status
read_options(struct sql_context *cx, uint32_t index_id, const struct value *keys,
             unsigned key_count, unsigned column_no, char ***options_out, unsigned *count_out)
{
    struct value option;
    struct catalog_scan scan;
    bool found = false;
    *options_out = NULL;
    *count_out = 0;
    TRY(catalog__scan(cx, index_id, keys, key_count, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found && !scan.values[column_no].is_null) {
        struct array array = array_open(TYPE_TEXT_ARRAY, scan.values[column_no].bytes);
        *options_out = arena_array(cx->arena, char *, array.count + 1);
        while (array_next(&array, &option)) {
            (*options_out)[(*count_out)++] =
                arena_strndup(cx->arena, option.bytes.data, option.bytes.size);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_options(struct sql_context *cx, struct object_id relation, char ***options_out,
                unsigned *count_out)
{
    struct value key = value_oid(relation.v);
    return read_options(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELOPTIONS, options_out,
                        count_out);
}

enum status
catalog_column_options(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                       char ***options_out, unsigned *count_out)
{
    struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    return read_options(cx, ATTRIBUTE_INDEX, keys, 2, COL_PG_ATTRIBUTE_ATTOPTIONS, options_out,
                        count_out);
}

enum status
catalog_set_column_options(struct sql_context *cx, struct object_id table,
                           unsigned attribute_no, const char *options)
{
    return set_attribute(cx, table, attribute_no, COL_PG_ATTRIBUTE_ATTOPTIONS,
                         value_array(cx->arena, TYPE_TEXT_ARRAY, options));
}

enum status
catalog_set_options(struct sql_context *cx, struct object_id relation, const char *options)
{
    struct value key = value_oid(relation.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELOPTIONS,
                              value_array(cx->arena, TYPE_TEXT_ARRAY, options));
}

/* ---- SET SCHEMA ---- */
static void
edit_class_schema(struct value *values, const void *arg)
{
    values[COL_PG_CLASS_RELNAMESPACE] = value_oid(*(const uint32_t *)arg);
}

static void
edit_constraint_schema(struct value *values, const void *arg)
{
    values[COL_PG_CONSTRAINT_CONNAMESPACE] = value_oid(*(const uint32_t *)arg);
}

static enum status
move_class(struct sql_context *cx, struct object_id id, uint32_t schema)
{
    struct value key = value_oid(id.v);
    return catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_class_schema, &schema);
}

static enum status
move_constraint(struct sql_context *cx, struct object_id table, const char *name,
                uint32_t schema)
{
    struct value keys[] = {value_oid(table.v), value_oid(0), value_text(name)};
    return catalog__edit_row(cx, CONSTRAINT_TABLE_INDEX, keys, 3, edit_constraint_schema,
                             &schema);
}

enum status
catalog_move_relation(struct sql_context *cx, const struct table_def *relation, uint32_t schema)
{
    TRY(move_class(cx, relation->id, schema));
    for (unsigned i = 0; i < relation->index_count; i++) {
        const struct index_def *index = &relation->indexes[i];
        TRY(move_class(cx, index->id, schema));
        if (index->constraint_name != NULL) {
            TRY(move_constraint(cx, relation->id, index->constraint_name, schema));
        }
    }
    for (unsigned i = 0; i < relation->constraint_count; i++) {
        TRY(move_constraint(cx, relation->id, relation->constraints[i].name, schema));
    }
    return catalog__finish_change(cx);
}

enum status
catalog_rename_schema(struct sql_context *cx, uint32_t schema, const char *name)
{
    struct value key = value_oid(schema);
    return catalog__set_field(cx, NAMESPACE_OID_INDEX, &key, 1, COL_PG_NAMESPACE_NSPNAME,
                              value_text(name));
}

enum status
catalog_drop_schema(struct sql_context *cx, uint32_t schema)
{
    struct value key = value_oid(schema);
    TRY(catalog__delete_where(cx, NAMESPACE_OID_INDEX, &key, 1));
    TRY(catalog__drop_comments(cx, schema));
    TRY(catalog__delete_where(cx, DEFAULT_ACL_KEY_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

/* ---- columns ---- */
/* The row stays: numbers of columns never change. Its length says what to skip in old rows. */
static void
edit_dropped(struct value *values, const void *arg)
{
    const struct value *left = arg;
    values[COL_PG_ATTRIBUTE_ATTNAME] = left[0];
    values[COL_PG_ATTRIBUTE_ATTLEN] = left[1];
    values[COL_PG_ATTRIBUTE_ATTTYPID] = value_oid(0);
    values[COL_PG_ATTRIBUTE_ATTSTATTARGET] = value_i32(0);
    values[COL_PG_ATTRIBUTE_ATTNOTNULL] = values[COL_PG_ATTRIBUTE_ATTHASDEF] =
        value_bool(false);
    values[COL_PG_ATTRIBUTE_ATTIDENTITY] = value_char(0);
    values[COL_PG_ATTRIBUTE_ATTGENERATED] = value_char(0);
    values[COL_PG_ATTRIBUTE_ATTISDROPPED] = value_bool(true);
    values[COL_PG_ATTRIBUTE_ATTACL].is_null = true;
}

enum status
catalog_drop_column(struct sql_context *cx, const struct table_def *table,
                    unsigned attribute_no)
{
    static const struct new_column none = {0};
    TRY(references_check_others(cx, table->id.v, attribute_no,
                                table->columns[attribute_no - 1].name));
    TRY(catalog_set_default(cx, table, attribute_no, &none));
    TRY(catalog_drop_missing(cx, table->id, attribute_no));
    TRY(catalog__drop_owned_sequences(cx, table->id, attribute_no));
    struct comment_place place = {table->id.v, COMMENT_ON_RELATION, attribute_no};
    TRY(catalog_set_comment(cx, &place, NULL));
    struct value keys[] = {value_oid(table->id.v), value_i16((int)attribute_no)};
    TRY(catalog__delete_statistics(cx, keys, 2));
    const char *name = arena_printf(cx->arena, "........pg.dropped.%u........", attribute_no);
    int size = (int)column_kind_size(
        table->storage.kinds[attribute_no - 1]); /* not typlen: an enum takes 8 */
    const struct value left[] = {value_text(name), value_i16(size == 0 ? -1 : size)};
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_dropped, left));
    return catalog__finish_change(cx);
}

struct new_type {
    const struct new_column *as;
    struct value dimensions;
};

static void
edit_type(struct value *values, const void *arg)
{
    const struct new_type *new_type = arg;
    catalog__fill_type(values, new_type->as);
    values[COL_PG_ATTRIBUTE_ATTNDIMS] = new_type->dimensions;
    values[COL_PG_ATTRIBUTE_ATTCOMPRESSION] = value_char(0);
}

enum status
catalog_set_type(struct sql_context *cx, const struct table_def *table, unsigned attribute_no,
                 const struct new_column *as)
{
    unsigned no = attribute_no - 1;
    const struct type *type = as->type;
    const struct new_type new_type = {as, dimensions_to_store(cx, table->id.v, as)};
    enum column_kind kind = type->column_kind;
    TRY(references_check_others(cx, table->id.v, attribute_no, table->columns[no].name));
    TRY(catalog__hold_column_type(cx, table->id.v, type));
    TRY(catalog_hold_domains(cx, type));
    if ((table->storage.kinds[no] != kind || table->storage.storage_flags[no] != 0) &&
        relation_stores_rows(table)) {
        struct table_definition *definition = arena_new(cx->arena, struct table_definition);
        *definition = table->storage;
        definition->kinds[no] = kind;
        definition->storage_flags[no] = 0;
        TRY(table_alter(cx->txn, table->id, definition, cx->diag));
    }
    struct value keys[] = {value_oid(table->id.v), value_i16((int)attribute_no)};
    TRY(catalog__delete_statistics(cx, keys, 2)); /* of the old type */
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_type, &new_type));
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_definition *index = &table->indexes[i].storage;
        for (unsigned k = 0; k < index->column_count; k++) {
            struct value column[] = {value_oid(index->index.v), value_i16((int)k + 1)};
            if (index->columns[k].column_no == no) {
                TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, column, 2, edit_type, &new_type));
            }
        }
    }
    return catalog__finish_change(cx);
}
