/* toast.c: see toast.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/toast.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "storage/page/pages_versions.h"

#define TOAST_THRESHOLD_BYTES 2000 /* PostgreSQL's, without the header of a row */
#define TYPMOD_OFFSET 4            /* of the length in a typmod */
#define CHARACTER_BYTES_MAX 4

enum status
catalog_toast_of(struct sql_context *cx, struct object_id relation, struct object_id *toast_out)
{
    struct value key = value_oid(relation.v), *row;
    TRY(catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row));
    toast_out->v = row != NULL ? row[COL_PG_CLASS_RELTOASTRELID].u32 : 0;
    return STATUS_OK;
}

/* Can a row be so long that PostgreSQL would move values out of it? */
static bool
may_have_long_rows(const struct table_def *table)
{
    int64_t bytes = 0;
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (column->dropped || column->type->storage == 'p') {
            continue;
        }
        if (column->typmod < 0 || type_named(column->type) != column->type) {
            return true;
        }
        if (column->type == TYPE_VARCHAR || column->type == TYPE_BPCHAR) {
            bytes += (int64_t)(column->typmod - TYPMOD_OFFSET) * CHARACTER_BYTES_MAX;
        }
    }
    return bytes > TOAST_THRESHOLD_BYTES;
}

static enum status
add_toast_row(struct sql_context *cx, const struct table_def *table, const char *options)
{
    struct object_id id;
    struct value key = value_oid(table->id.v);
    TRY(catalog__part_id(cx, table->id, &id));
    const struct class_row row = {.id = id.v,
                                  .schema = SCHEMA_TOAST,
                                  .name = arena_printf(cx->arena, "pg_toast_%u", table->id.v),
                                  .kind = RELATION_TOAST,
                                  .options = options};
    TRY(catalog__add_class_row(cx, &row));
    txn_next_command(cx->txn);
    TRY(securable_set_owner(cx, (struct object_ref){ACL_RELATION, id.v, 0}, table->owner));
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELTOASTRELID,
                              value_oid(id.v));
}

enum status
catalog_set_toast_options(struct sql_context *cx, struct object_id table, const char *options)
{
    const struct table_def *def;
    struct object_id toast;
    TRY(catalog_toast_of(cx, table, &toast));
    if (toast.v != 0) {
        return catalog_set_options(cx, toast, options);
    }
    if (options == NULL || pages_versions(store_pages(cx->store)).cluster < TOAST_ROWS_SINCE) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, table, &def));
    return def->partitioning == NULL && may_have_long_rows(def)
               ? add_toast_row(cx, def, options)
               : STATUS_OK;
}
