/* partition_change.c: what DDL writes about partitions: keys, bounds, and the links from
 * tables, indexes and constraints to those of the parent. See partition.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"

static enum status
set_class(struct sql_context *cx, struct object_id id, unsigned column_no, struct value value)
{
    struct value key = value_oid(id.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, column_no, value);
}

/* ---- partitioned tables and indexes ---- */
static void
edit_partitioned(struct value *values, const void *arg)
{
    UNUSED(arg);
    bool is_table = values[COL_PG_CLASS_RELKIND].b == RELATION_TABLE;
    values[COL_PG_CLASS_RELKIND] =
        value_char(is_table ? RELKIND_PARTITIONED_TABLE : RELKIND_PARTITIONED_INDEX);
    values[COL_PG_CLASS_RELFILENODE] = value_oid(0);
    values[COL_PG_CLASS_RELPAGES] = value_i32(0);
    values[COL_PG_CLASS_RELAM].u32 *= !is_table;
}

enum status
catalog__mark_partitioned(struct sql_context *cx, struct object_id relation)
{
    struct value key = value_oid(relation.v);
    TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_partitioned, NULL));
    return catalog__finish_change(cx);
}

enum status
catalog_set_partition_key(struct sql_context *cx, struct object_id table,
                          const struct partitioning *p)
{
    const char *numbers = "", *types = "", *classes = "", *collations = "";
    for (unsigned i = 0; i < p->key_count; i++) {
        const struct type *type = p->keys[i].type;
        TRY(references_hold_type(cx, type, 0));
        numbers =
            arena_printf(cx->arena, "%s %u", numbers, (uint16_t)(p->keys[i].column_no + 1));
        types = arena_printf(cx->arena, "%s %u", types, type->oid);
        classes = arena_printf(cx->arena, "%s %u", classes,
                               operator_class_default(METHOD_BTREE, type)->oid);
        collations = arena_printf(cx->arena, "%s %u", collations, p->keys[i].collation);
    }
    struct catalog_row row;
    struct value *v = row.values;
    catalog__row_init(cx->catalog->catalogs, &row, PARTITION_KEY_OID);
    v[COL_RUSTYDB_PARTITION_KEY_PARTRELID] = value_oid(table.v);
    v[COL_RUSTYDB_PARTITION_KEY_PARTSTRAT] = value_char((char)p->strategy);
    v[COL_RUSTYDB_PARTITION_KEY_PARTATTRS] =
        value_array(cx->arena, TYPE_INT2VECTOR, numbers + (*numbers != 0));
    v[COL_RUSTYDB_PARTITION_KEY_PARTTYPES] =
        value_array(cx->arena, TYPE_OIDVECTOR, types + (*types != 0));
    v[COL_RUSTYDB_PARTITION_KEY_PARTCLASS] =
        value_array(cx->arena, TYPE_OIDVECTOR, classes + (*classes != 0));
    v[COL_RUSTYDB_PARTITION_KEY_PARTCOLLATION] =
        value_array(cx->arena, TYPE_OIDVECTOR, collations + (*collations != 0));
    v[COL_RUSTYDB_PARTITION_KEY_PARTEXPRS] = value_text(p->expressions);
    TRY(catalog__insert(cx, PARTITION_KEY_OID, v));
    return catalog__mark_partitioned(cx, table);
}

/* The column whose values the key has, or COLUMN_COMPUTED. A key such as price::numeric counts
 * as its column, because release 0.6.0 allowed unique indexes with it. */
static enum status
column_of_key(struct sql_context *cx, const struct table_def *table, unsigned key_no,
              uint16_t *column_no_out)
{
    const struct partitioning *p = table->partitioning;
    struct sql_context compared = sql_context_of_compared_text(cx);
    struct buf key = BUF_EMPTY, name = BUF_EMPTY;
    unsigned text_no = 0;
    *column_no_out = p->keys[key_no].column_no;
    if (*column_no_out != COLUMN_COMPUTED) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < key_no; i++) {
        text_no += p->keys[i].column_no == COLUMN_COMPUTED;
    }
    const enum status status = cx->catalog->catalogs->show_index_key(
        &compared, table, &(struct index_def){.expressions = p->expressions}, text_no, false,
        &key, &(uint32_t){0});
    for (unsigned i = 0; i < table->column_count; i++) {
        name.size = 0;
        catalog_quote_identifier(table->columns[i].name, &name);
        if (slice_equal(buf_slice(&name), buf_slice(&key))) {
            *column_no_out = (uint16_t)i;
        }
    }
    buf_deinit(&key);
    buf_deinit(&name);
    return status;
}

enum status
catalog__check_unique_key(struct sql_context *cx, const struct table_def *table,
                          const struct new_index *index)
{
    const char *kind = index->constraint == CONSTRAINT_PRIMARY ? "PRIMARY KEY" : "UNIQUE";
    for (unsigned i = 0; index->unique && i < table->partitioning->key_count; i++) {
        uint16_t no;
        bool found = false;
        TRY(column_of_key(cx, table, i, &no));
        if (no == COLUMN_COMPUTED) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "unsupported %s constraint with partition key definition", kind);
            diag_detail(
                cx->diag,
                "%s constraints cannot be used when partition keys include expressions.", kind);
            return STATUS_UNSUPPORTED;
        }
        for (unsigned k = 0; k < index->column_count; k++) {
            found |= index->columns[k].column_no == no;
        }
        if (!found) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "unique constraint on partitioned table must include all partitioning "
                      "columns");
            diag_detail(
                cx->diag,
                "%s constraint on table \"%s\" lacks column \"%s\" which is part of the "
                "partition key.",
                kind, table->name, table->columns[no].name);
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

enum status
catalog_set_index_complete(struct sql_context *cx, struct object_id index, bool is_complete)
{
    struct value key = value_oid(index.v);
    return catalog__set_field(cx, INDEX_ID_INDEX, &key, 1, COL_PG_INDEX_INDISVALID,
                              value_bool(is_complete));
}

/* ---- links ---- */
struct link {
    struct object_id parent; /* 0: none */
    const char *bound;       /* of a table */
};

static void
edit_class_link(struct value *values, const void *arg)
{
    const struct link *link = arg;
    values[COL_PG_CLASS_RELISPARTITION] = value_bool(link->parent.v != 0);
    values[COL_PG_CLASS_RELPARTBOUND] = value_text(link->bound);
}

static enum status
set_link(struct sql_context *cx, struct object_id relation, struct link link)
{
    struct value key = value_oid(relation.v), parent = value_oid(link.parent.v), *row;
    TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_class_link, &link));
    if (link.parent.v == 0) {
        TRY(catalog__delete_where(cx, INHERIT_INDEX, &key, 1));
        return catalog__finish_change(cx);
    }
    TRY(catalog__insert(cx, INHERIT_OID, (struct value[]){key, parent}));
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &parent, 1, &row));
    return row[COL_PG_CLASS_RELHASSUBCLASS].b
               ? catalog__finish_change(cx)
               : set_class(cx, link.parent, COL_PG_CLASS_RELHASSUBCLASS, value_bool(true));
}

static void
edit_column_link(struct value *values, const void *is_inherited)
{
    values[COL_PG_ATTRIBUTE_ATTISLOCAL] = value_bool(!*(const bool *)is_inherited);
    values[COL_PG_ATTRIBUTE_ATTINHCOUNT] = value_i32(*(const bool *)is_inherited);
}

enum status
catalog__link_column(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                     bool is_inherited)
{
    struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    return catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_column_link, &is_inherited);
}

static enum status
link_table(struct sql_context *cx, const struct table_def *table, struct link link)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped) {
            TRY(catalog__link_column(cx, table->id, i + 1, link.parent.v != 0));
        }
    }
    return set_link(cx, table->id, link);
}

static void
edit_constraint_link(struct value *values, const void *arg)
{
    const struct constraint_def *parent = arg;
    bool is_check = values[COL_PG_CONSTRAINT_CONTYPE].b == CONSTRAINT_CHECK;
    values[COL_PG_CONSTRAINT_CONISLOCAL] = value_bool(parent == NULL);
    values[COL_PG_CONSTRAINT_CONINHCOUNT] = value_i32(parent != NULL);
    values[COL_PG_CONSTRAINT_CONPARENTID] =
        value_oid(parent == NULL || is_check ? 0 : parent->id.v);
}

enum status
catalog_set_constraint_parent(struct sql_context *cx, struct object_id constraint,
                              const struct constraint_def *parent)
{
    struct value key = value_oid(constraint.v);
    TRY(catalog__edit_row(cx, CONSTRAINT_ID_INDEX, &key, 1, edit_constraint_link, parent));
    return catalog__finish_change(cx);
}

enum status
catalog_set_index_parent(struct sql_context *cx, const struct index_def *index,
                         const struct index_def *parent)
{
    if (parent == NULL && index->constraint != CONSTRAINT_NONE) {
        TRY(catalog_set_constraint_parent(cx, index->constraint_id, NULL));
    } else if (parent != NULL && parent->constraint != CONSTRAINT_NONE) {
        const struct constraint_def key = {.id = parent->constraint_id};
        TRY(catalog_set_constraint_parent(cx, index->constraint_id, &key));
    }
    return set_link(cx, index->id,
                    (struct link){.parent.v = parent == NULL ? 0 : parent->id.v});
}

enum status
catalog_attach_partition(struct sql_context *cx, const struct table_def *parent,
                         const struct table_def *table, const struct partition *partition)
{
    const char *text = catalog__bound_text(cx->arena, parent->partitioning, partition);
    return link_table(cx, table, (struct link){parent->id, text});
}

enum status
catalog_inherit_storage(struct sql_context *cx, const struct table_def *parent,
                        const struct table_def *table)
{
    const uint16_t *map = partition_column_map(table, parent, cx->arena);
    for (unsigned i = 0; i < table->column_count; i++) {
        char storage = parent->columns[map[i]].storage_mode;
        char compression = parent->columns[map[i]].compression;
        if (storage != table->columns[i].type->storage) {
            TRY(catalog_set_storage(cx, table->id, i + 1, storage));
        }
        if (compression != 0) {
            TRY(catalog_set_compression(cx, table->id, i + 1, compression));
        }
    }
    return STATUS_OK;
}

enum status
catalog_index_column_name(struct sql_context *cx, struct object_id index, unsigned no,
                          const char **name_out)
{
    struct value keys[] = {value_oid(index.v), value_i16((int16_t)(no + 1))}, *row;
    TRY(catalog__read_row(cx, ATTRIBUTE_INDEX, keys, 2, &row));
    const struct slice name = row[COL_PG_ATTRIBUTE_ATTNAME].bytes;
    *name_out = arena_strndup(cx->arena, name.data, name.size);
    return STATUS_OK;
}

enum status
catalog_begin_detach(struct sql_context *cx, const struct table_def *table)
{
    const char *marked = arena_printf(cx->arena, "%s" PARTITION_DETACHING_MARK, table->bound);
    return set_class(cx, table->id, COL_PG_CLASS_RELPARTBOUND, value_text(marked));
}

enum status
catalog_set_parted(struct sql_context *cx, const struct table_def *table)
{
    const int size = (int)(strlen(table->bound) - strlen(PARTITION_DETACHING_MARK));
    const char *marked =
        arena_printf(cx->arena, "%.*s" PARTITION_PARTED_MARK, size, table->bound);
    return set_class(cx, table->id, COL_PG_CLASS_RELPARTBOUND, value_text(marked));
}

enum status
catalog_detach_partition(struct sql_context *cx, const struct table_def *table)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].parent.v != 0) {
            TRY(catalog_set_index_parent(cx, &table->indexes[i], NULL));
        }
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (table->constraints[i].is_inherited) {
            TRY(catalog_set_constraint_parent(cx, table->constraints[i].id, NULL));
        }
    }
    return link_table(cx, table, (struct link){0});
}

/* ---- what goes with a partitioned table, or with its index or constraint ---- */
static enum status
lock_partition(struct sql_context *cx, const struct partition *partition,
               const struct table_def **table_out)
{
    TRY(thread_check_stack(cx->diag));
    TRY(table_lock(cx->txn, partition->table, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT,
                   cx->diag));
    return catalog_table_by_id(cx, partition->table, table_out);
}

enum status
catalog__drop_partitions(struct sql_context *cx, const struct table_def *table)
{
    struct value key = value_oid(table->id.v);
    const struct table_def *partition;
    if (table->partitioning != NULL) { /* the statement may have dropped some already */
        TRY(catalog_table_by_id(cx, table->id, &table));
        for (unsigned i = 0; i < table->partitioning->count; i++) {
            TRY(lock_partition(cx, &table->partitioning->partitions[i], &partition));
            TRY(catalog_drop_relation(cx, partition));
        }
        TRY(catalog__delete_where(cx, PARTITION_KEY_INDEX, &key, 1));
    }
    if (table->parent.v == 0) {
        return STATUS_OK;
    }
    TRY(table_lock(cx->txn, table->parent, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT, cx->diag));
    for (unsigned i = 0; i < table->index_count; i++) {
        struct value index = value_oid(table->indexes[i].id.v);
        TRY(catalog__delete_where(cx, INHERIT_INDEX, &index, 1));
    }
    return catalog__delete_where(cx, INHERIT_INDEX, &key, 1);
}

enum status
catalog__drop_attached_indexes(struct sql_context *cx, const struct table_def *table,
                               const struct index_def *index)
{
    struct value key = value_oid(index->id.v);
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        const struct table_def *partition;
        TRY(lock_partition(cx, &table->partitioning->partitions[i], &partition));
        const struct index_def *attached = partition_index(partition, index->id);
        TRY(attached == NULL ? STATUS_OK : catalog_drop_index(cx, partition, attached));
    }
    return index->parent.v == 0 ? STATUS_OK : catalog__delete_where(cx, INHERIT_INDEX, &key, 1);
}

enum status
catalog_drop_derived_keys(struct sql_context *cx, const struct constraint_def *key)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, key->table, &table));
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (table->constraints[i].derived_from.v == key->id.v) {
            TRY(catalog_drop_constraint(cx, table, &table->constraints[i]));
        }
    }
    return STATUS_OK;
}

enum status
catalog__drop_inherited(struct sql_context *cx, const struct constraint_def *constraint)
{
    const struct table_def *table, *partition;
    TRY(catalog_drop_derived_keys(cx, constraint));
    TRY(catalog_table_by_id(cx, constraint->table, &table));
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        TRY(lock_partition(cx, &table->partitioning->partitions[i], &partition));
        const struct constraint_def *inherited = partition_constraint(partition, constraint);
        TRY(inherited == NULL ? STATUS_OK : catalog_drop_constraint(cx, partition, inherited));
    }
    return STATUS_OK;
}
