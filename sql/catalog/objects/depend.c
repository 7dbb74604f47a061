/* depend.c: the stored rows of pg_depend: what goes with a relation, and what holds it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"

enum status
catalog__add_dependency(struct sql_context *cx, const struct dependency *d)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_DEPEND_OID);
    row.values[COL_RUSTYDB_DEPEND_CLASSID] = value_oid(d->class_id);
    row.values[COL_RUSTYDB_DEPEND_OBJID] = value_oid(d->object);
    row.values[COL_RUSTYDB_DEPEND_OBJSUBID] = value_i32(d->object_no);
    row.values[COL_RUSTYDB_DEPEND_REFCLASSID] = value_oid(PG_CLASS_OID);
    row.values[COL_RUSTYDB_DEPEND_REFOBJID] = value_oid(d->relation.v);
    row.values[COL_RUSTYDB_DEPEND_REFOBJSUBID] = value_i32((int32_t)d->attribute_no);
    row.values[COL_RUSTYDB_DEPEND_DEPTYPE] = value_char(d->type);
    return catalog__insert(cx, PG_DEPEND_OID, row.values);
}

enum status
catalog_own_sequence(struct sql_context *cx, struct object_id sequence, struct object_id table,
                     unsigned attribute_no, bool is_identity)
{
    struct dependency owned = {.class_id = PG_CLASS_OID,
                               .object = sequence.v,
                               .relation = table,
                               .attribute_no = attribute_no,
                               .type = is_identity ? 'i' : 'a'};
    TRY(catalog__add_dependency(cx, &owned));
    struct securable of_table;
    TRY(securable_load(cx, (struct object_ref){ACL_RELATION, table.v, 0}, &of_table));
    TRY(securable_set_owner(cx, (struct object_ref){ACL_SEQUENCE, sequence.v, 0},
                            of_table.owner));
    return catalog__finish_change(cx);
}

enum status
catalog_disown_sequence(struct sql_context *cx, struct object_id sequence)
{
    struct value key = value_oid(sequence.v);
    TRY(catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

enum status
catalog_sequence_owner(struct sql_context *cx, struct object_id sequence,
                       struct object_id *table_out, unsigned *attribute_no_out)
{
    table_out->v = 0;
    *attribute_no_out = 0;
    struct value key = value_oid(sequence.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, DEPEND_OBJECT_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        table_out->v = scan.values[COL_RUSTYDB_DEPEND_REFOBJID].u32;
        *attribute_no_out = (unsigned)scan.values[COL_RUSTYDB_DEPEND_REFOBJSUBID].i32;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_owned_sequences(struct sql_context *cx, struct object_id table, struct buf *ids)
{
    return catalog__collect_ids(cx, DEPEND_REFERENCE_INDEX, table, COL_RUSTYDB_DEPEND_OBJID,
                                PG_CLASS_OID, ids);
}

enum status
catalog__collect_ids(struct sql_context *cx, uint32_t index_id, struct object_id key,
                     unsigned column_no, uint32_t class_id, struct buf *ids)
{
    struct value key_value = value_oid(key.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, index_id, &key_value, 1, &scan));
    scan.column_count = column_no + 1;
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found &&
            (class_id == 0 || scan.values[COL_RUSTYDB_DEPEND_CLASSID].u32 == class_id)) {
            struct object_id id = {scan.values[column_no].u32};
            buf_append(ids, &id, sizeof(id));
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* Sets the table and column of *user_io if `table` has the default. */
static enum status
find_default(struct sql_context *cx, struct object_id table, struct object_id id,
             struct default_user *user_io)
{
    const struct value key = value_oid(table.v);
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(cx, ATTRDEF_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (scan.values[COL_PG_ATTRDEF_OID].u32 == id.v) {
            user_io->table = table;
            user_io->attribute_no = (unsigned)scan.values[COL_PG_ATTRDEF_ADNUM].i16;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* Appends the column that has the default `id`, which needs `relation`. */
static enum status
add_default_user(struct sql_context *cx, struct object_id relation, struct object_id id,
                 struct buf *users)
{
    struct default_user user = {.relation = relation};
    struct buf tables = BUF_EMPTY;
    enum status status = mentions_find(cx, (struct sought){.ids = {id.v}}, &tables);
    for (size_t i = 0; status == STATUS_OK && i < tables.size / sizeof(id); i++) {
        status = find_default(cx, catalog__id_at(&tables, i), id, &user);
    }
    buf_append(users, &user, user.table.v != 0 ? sizeof(user) : 0);
    buf_deinit(&tables);
    return status;
}

enum status
catalog_default_users(struct sql_context *cx, struct object_id relation, struct buf *users)
{
    struct buf relations = BUF_EMPTY, defaults = BUF_EMPTY;
    buf_append(&relations, &relation, sizeof(relation));
    enum status status = catalog_owned_sequences(cx, relation, &relations);
    size_t count = relations.size / sizeof(relation);
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        buf_clear(&defaults);
        status = catalog__collect_ids(cx, DEPEND_REFERENCE_INDEX, catalog__id_at(&relations, i),
                                      COL_RUSTYDB_DEPEND_OBJID, PG_ATTRDEF_OID, &defaults);
        for (size_t k = 0; status == STATUS_OK && k < defaults.size / sizeof(relation); k++) {
            status = add_default_user(cx, catalog__id_at(&relations, i),
                                      catalog__id_at(&defaults, k), users);
        }
    }
    buf_deinit(&relations);
    buf_deinit(&defaults);
    return status;
}
