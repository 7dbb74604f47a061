/* inheritance.c: see inheritance.h. A link is a row of rustydb_depend.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/inheritance.h"
#include "base/hash.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

/* ---- reading ---- */
static enum status
load_links(struct sql_context *cx, struct cached_table *table, bool of_children,
           struct object_id **ids_out, unsigned *count_out)
{
    struct buf ids = BUF_EMPTY;
    enum status status = catalog__collect_ids(
        cx, of_children ? DEPEND_REFERENCE_INDEX : DEPEND_OBJECT_INDEX, table->def.id,
        of_children ? COL_RUSTYDB_DEPEND_OBJID : COL_RUSTYDB_DEPEND_REFOBJID, PG_INHERITS_OID,
        &ids);
    *count_out = (unsigned)(ids.size / sizeof(**ids_out));
    if (*count_out > 0) {
        *ids_out = arena_array(&table->arena, struct object_id, *count_out);
        memcpy(*ids_out, ids.data, ids.size);
        qsort(*ids_out, *count_out, sizeof(**ids_out), catalog__compare_ids);
    }
    buf_deinit(&ids);
    return status;
}

enum status
catalog__load_inheritance(struct sql_context *cx, struct cached_table *table)
{
    struct table_def *def = &table->def;
    TRY(load_links(cx, table, false, &def->parents, &def->parent_count));
    return load_links(cx, table, true, &def->children, &def->child_count);
}

static bool
is_among(const struct buf *tables, struct object_id id)
{
    const struct table_def *table;
    for (size_t at = 0; at < tables->size; at += sizeof(void *)) {
        memcpy((void *)&table, tables->data + at, sizeof(void *));
        if (table->id.v == id.v) {
            return true;
        }
    }
    return false;
}

static const struct listed_table *
find_listed(const struct listed_table *list, struct object_id id)
{
    while (list != NULL && list->id.v != id.v) {
        list = list->next;
    }
    return list;
}

static bool
has_columns_of(const struct table_def *child, const struct table_def *parent,
               struct arena *arena)
{
    const uint16_t *map = partition_column_map(parent, child, arena);
    bool has = true;
    for (unsigned i = 0; has && i < parent->column_count; i++) {
        const struct column_def *column = &parent->columns[i];
        has = column->dropped ||
              (map[i] != COLUMN_ABSENT && child->columns[map[i]].type == column->type &&
               child->columns[map[i]].typmod == column->typmod);
    }
    return has;
}

enum status
catalog_with_listed_children(struct sql_context *cx, const struct table_def **table_io)
{
    const struct listed_table *listed = find_listed(cx->listed, (*table_io)->id);
    if (listed == NULL || (*table_io)->as_of != NULL) {
        return STATUS_OK;
    }
    struct table_def *copy = arena_new(cx->arena, struct table_def);
    *copy = **table_io;
    copy->children = arena_array(cx->arena, struct object_id, listed->child_count + 1);
    copy->child_count = 0;
    for (unsigned i = 0; i < listed->child_count; i++) {
        const struct table_def *child;
        TRY(catalog_find_table_by_id(cx, listed->children[i], &child));
        if (child != NULL && has_columns_of(child, copy, cx->arena)) {
            copy->children[copy->child_count++] = child->id;
        }
    }
    *table_io = copy;
    return STATUS_OK;
}

/* Follows the links in one direction. A table can be met twice only if it has several links in
 * the other direction, or had them when it was listed. */
static enum status
add_linked(struct sql_context *cx, bool downwards, struct buf *tables)
{
    for (size_t at = 0; at < tables->size; at += sizeof(void *)) {
        const struct table_def *table, *next;
        memcpy((void *)&table, tables->data + at, sizeof(void *));
        for (unsigned i = 0; i < (downwards ? table->child_count : table->parent_count); i++) {
            TRY(catalog_table_by_id(cx, (downwards ? table->children : table->parents)[i],
                                    &next));
            TRY(downwards ? catalog_with_listed_children(cx, &next) : STATUS_OK);
            const unsigned link_count = downwards ? next->parent_count : next->child_count;
            if ((link_count == 1 && cx->listed == NULL) || !is_among(tables, next->id)) {
                buf_append(tables, (const void *)&next, sizeof(void *));
            }
        }
    }
    return STATUS_OK;
}

static enum status
list_linked(struct sql_context *cx, const struct table_def *table, bool downwards,
            struct partition_tree *tree_out)
{
    struct buf tables = BUF_EMPTY;
    buf_append(&tables, (const void *)&table, sizeof(void *));
    enum status status = add_linked(cx, downwards, &tables);
    tree_out->count = (unsigned)(tables.size / sizeof(void *));
    tree_out->tables = arena_array(cx->arena, const struct table_def *, tree_out->count);
    memcpy((void *)tree_out->tables, tables.data, tables.size);
    buf_deinit(&tables);
    return status;
}

enum status
catalog_inheritance_tree(struct sql_context *cx, const struct table_def *table,
                         struct partition_tree *tree_out)
{
    return list_linked(cx, table, true, tree_out);
}

enum status
catalog_tree_below(struct sql_context *cx, const struct table_def *table,
                   struct partition_tree *tree_out)
{
    return table->child_count > 0 ? catalog_inheritance_tree(cx, table, tree_out)
                                  : catalog_partition_tree(cx, table, tree_out);
}

enum status
catalog_inherits_from(struct sql_context *cx, const struct table_def *table,
                      struct object_id ancestor, bool *inherits_out)
{
    struct partition_tree above;
    *inherits_out = false;
    TRY(list_linked(cx, table, false, &above));
    for (unsigned i = 1; i < above.count; i++) {
        *inherits_out |= above.tables[i]->id.v == ancestor.v;
    }
    return STATUS_OK;
}

bool
table_has_parent(const struct table_def *table, struct object_id parent)
{
    bool has = false;
    for (unsigned i = 0; i < table->parent_count; i++) {
        has |= table->parents[i].v == parent.v;
    }
    return has;
}

static uint64_t
digest_of_row(const struct catalog_scan *scan)
{
    const struct value *v = scan->values;
    if (scan->table->id.v == PG_CLASS_OID) {
        return v[COL_PG_CLASS_RELISPARTITION].b;
    }
    if (scan->table->id.v == PG_ATTRIBUTE_OID) {
        return hash64(v[COL_PG_ATTRIBUTE_ATTNAME].bytes,
                      (uint64_t)v[COL_PG_ATTRIBUTE_ATTTYPID].u32 << 32 |
                          (uint32_t)v[COL_PG_ATTRIBUTE_ATTTYPMOD].i32);
    }
    return v[COL_PG_CONSTRAINT_CONTYPE].b == CONSTRAINT_CHECK &&
                   !v[COL_PG_CONSTRAINT_CONNOINHERIT].b
               ? hash64(v[COL_PG_CONSTRAINT_CONNAME].bytes, v[COL_PG_CONSTRAINT_OID].u32)
               : 0;
}

static enum status
add_to_digest(struct sql_context *cx, uint32_t index, struct object_id table,
              uint64_t *digest_io)
{
    const struct value key = value_oid(table.v);
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(cx, index, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *digest_io += digest_of_row(&scan);
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_heritage_digest(struct sql_context *cx, struct object_id table, uint64_t *digest_out)
{
    static const uint32_t indexes[] = {CLASS_OID_INDEX, ATTRIBUTE_INDEX,
                                       CONSTRAINT_TABLE_INDEX};
    const struct snapshot own = txn_snapshot(cx->txn);
    enum status status = STATUS_OK;
    *digest_out = 0;
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(indexes); i++) {
        status = add_to_digest(cx, indexes[i], table, digest_out);
    }
    txn_look_through(cx->txn, own);
    return status;
}

/* ---- changes ---- */
struct found_links {
    int32_t last_no;   /* the greatest pg_inherits.inhseqno of the table */
    struct row_id row; /* of its link to the parent, if it has one */
};

static enum status
find_links(struct sql_context *cx, struct object_id table, struct object_id parent,
           struct found_links *out)
{
    const struct value key = value_oid(table.v);
    struct catalog_scan scan;
    enum status status;
    bool found;
    *out = (struct found_links){0};
    TRY(catalog__scan(cx, DEPEND_OBJECT_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct value *v = scan.values;
        if (v[COL_RUSTYDB_DEPEND_CLASSID].u32 == PG_INHERITS_OID) {
            out->last_no = MAX(out->last_no, v[COL_RUSTYDB_DEPEND_OBJSUBID].i32);
            out->row = v[COL_RUSTYDB_DEPEND_REFOBJID].u32 == parent.v ? scan.row : out->row;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_has_left_parent(struct sql_context *cx, struct object_id id, bool *has_out)
{
    const struct table_def *table;
    *has_out = false;
    TRY(catalog_find_table_by_id(cx, id, &table));
    const struct snapshot own = txn_snapshot(cx->txn);
    enum status status = STATUS_OK;
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    for (unsigned i = 0; status == STATUS_OK && table != NULL && i < table->parent_count; i++) {
        struct found_links links;
        status = find_links(cx, id, table->parents[i], &links);
        *has_out |= links.row.v == 0;
    }
    txn_look_through(cx->txn, own);
    return status;
}

enum status
catalog_add_parent(struct sql_context *cx, struct object_id table, struct object_id parent)
{
    struct value key = value_oid(parent.v), *row;
    struct found_links links;
    if (object_is_temporary(table) && !object_is_temporary(parent)) {
        cx->temporary->has_permanent_parent = true;
    }
    TRY(find_links(cx, table, parent, &links));
    TRY(catalog__add_dependency(cx, &(struct dependency){.class_id = PG_INHERITS_OID,
                                                         .object = table.v,
                                                         .object_no = links.last_no + 1,
                                                         .relation = parent,
                                                         .type = 'n'}));
    catalog__note_changed(cx, parent.v);
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    return row[COL_PG_CLASS_RELHASSUBCLASS].b
               ? catalog__finish_change(cx)
               : catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELHASSUBCLASS,
                                    value_bool(true));
}

enum status
catalog_drop_parent(struct sql_context *cx, struct object_id table, struct object_id parent)
{
    struct found_links links;
    TRY(find_links(cx, table, parent, &links));
    TRY(catalog__delete(cx, PG_DEPEND_OID, links.row));
    catalog__note_changed(cx, parent.v);
    return catalog__finish_change(cx);
}

enum status
catalog_note_no_children(struct sql_context *cx, const struct table_def *table)
{
    struct value key = value_oid(table->id.v), *row = NULL;
    if (table->child_count == 0 && !references_has_hidden_child(cx, table->id) &&
        (table->partitioning == NULL || table->partitioning->count == 0)) {
        TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    }
    return row == NULL || !row[COL_PG_CLASS_RELHASSUBCLASS].b
               ? STATUS_OK
               : catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELHASSUBCLASS,
                                    value_bool(false));
}

/* catalog_edit_fn */
static void
edit_column(struct value *values, const void *arg)
{
    const struct origin *origin = arg;
    values[COL_PG_ATTRIBUTE_ATTISLOCAL] = value_bool(origin->is_local);
    values[COL_PG_ATTRIBUTE_ATTINHCOUNT] = value_i32(origin->parent_count);
}

enum status
catalog_set_column_origin(struct sql_context *cx, struct object_id table, unsigned attribute_no,
                          struct origin origin)
{
    const struct value keys[] = {value_oid(table.v), value_i16((int)attribute_no)};
    TRY(catalog__edit_row(cx, ATTRIBUTE_INDEX, keys, 2, edit_column, &origin));
    return catalog__finish_change(cx);
}

/* catalog_edit_fn */
static void
edit_check(struct value *values, const void *arg)
{
    const struct origin *origin = arg;
    values[COL_PG_CONSTRAINT_CONISLOCAL] = value_bool(origin->is_local);
    values[COL_PG_CONSTRAINT_CONINHCOUNT] = value_i32(origin->parent_count);
}

enum status
catalog_set_check_origin(struct sql_context *cx, struct object_id check, struct origin origin)
{
    const struct value key = value_oid(check.v);
    TRY(catalog__edit_row(cx, CONSTRAINT_ID_INDEX, &key, 1, edit_check, &origin));
    return catalog__finish_change(cx);
}

enum status
catalog_mark_key_as_copy(struct sql_context *cx, struct object_id key)
{
    const struct value id = value_oid(key.v);
    TRY(catalog__set_field(cx, CONSTRAINT_ID_INDEX, &id, 1, COL_PG_CONSTRAINT_CONNOINHERIT,
                           value_bool(false)));
    return catalog__finish_change(cx);
}
