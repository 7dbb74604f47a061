/* extension_needs.c: see extension_needs.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/extension_needs.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/rows/rows.h"

#define DEPENDS_ON_EXTENSION 'x'

/* *row_out is 0 if the object does not depend on the extension. */
static enum status
find_row(struct sql_context *cx, uint32_t object, uint32_t extension, struct row_id *row_out)
{
    const struct value key = value_oid(object);
    struct catalog_scan scan;
    enum status status;
    bool found;
    row_out->v = 0;
    TRY(catalog__scan(cx, DEPEND_OBJECT_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (scan.values[COL_RUSTYDB_DEPEND_DEPTYPE].b == DEPENDS_ON_EXTENSION &&
            scan.values[COL_RUSTYDB_DEPEND_REFOBJID].u32 == extension) {
            *row_out = scan.row;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* catalog__insert() would hold the extension as a relation. */
static enum status
add_row(struct sql_context *cx, struct object_address object, uint32_t extension)
{
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_DEPEND_OID);
    row.values[COL_RUSTYDB_DEPEND_CLASSID] = value_oid(object.class_id);
    row.values[COL_RUSTYDB_DEPEND_OBJID] = value_oid(object.id);
    row.values[COL_RUSTYDB_DEPEND_OBJSUBID] = value_i32(0);
    row.values[COL_RUSTYDB_DEPEND_REFCLASSID] = value_oid(CLASS_EXTENSION);
    row.values[COL_RUSTYDB_DEPEND_REFOBJID] = value_oid(extension);
    row.values[COL_RUSTYDB_DEPEND_REFOBJSUBID] = value_i32(0);
    row.values[COL_RUSTYDB_DEPEND_DEPTYPE] = value_char(DEPENDS_ON_EXTENSION);
    catalog__note_changed_row(cx, PG_DEPEND_OID, row.values);
    return catalog__insert_unheld(cx, row.table, row.values);
}

enum status
catalog_set_extension_need(struct sql_context *cx, struct object_address object,
                           uint32_t extension, bool is_needed)
{
    struct row_id row;
    TRY(find_row(cx, object.id, extension, &row));
    if (is_needed == (row.v != 0)) {
        return STATUS_OK;
    }
    TRY(is_needed ? add_row(cx, object, extension) : catalog__delete(cx, PG_DEPEND_OID, row));
    return catalog__finish_change(cx);
}

enum status
catalog_extension_needers(struct sql_context *cx, uint32_t extension, struct buf *objects)
{
    const struct value key = value_oid(extension);
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(cx, DEPEND_REFERENCE_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct object_address object = {scan.values[COL_RUSTYDB_DEPEND_CLASSID].u32,
                                              scan.values[COL_RUSTYDB_DEPEND_OBJID].u32, 0};
        buf_append(objects, &object, sizeof(object));
    }
    catalog__scan_close(&scan);
    return status;
}
