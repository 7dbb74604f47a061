/* type_names.c: keeps row types and other types from getting the same name.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "storage/txn/snapshot.h"

static bool
takes_type_name(uint32_t table, const struct value *values)
{
    return table == RUSTYDB_TYPE_OID ||
           (table == PG_CLASS_OID && catalog__kind_of(values) != RELATION_INDEX &&
            values[COL_PG_CLASS_RELKIND].b != RELATION_SEQUENCE);
}

/* Row types and other types share their names, but lie in two catalog tables, which no unique
 * index spans. So a new name is looked for in the other table. */
struct type_name {
    uint32_t other_index; /* 0: the row takes no new name of a type */
    struct value keys[2]; /* name and schema */
};

static struct type_name
new_type_name(uint32_t table, const struct value *values, const struct value *before)
{
    bool of_relation = table == PG_CLASS_OID;
    int name = of_relation ? (int)COL_PG_CLASS_RELNAME : (int)COL_RUSTYDB_TYPE_TYPNAME;
    int schema =
        of_relation ? (int)COL_PG_CLASS_RELNAMESPACE : (int)COL_RUSTYDB_TYPE_TYPNAMESPACE;
    if (!takes_type_name(table, values) || values[0].u32 < CATALOG_OBJECT_ID_END ||
        (before != NULL && before[schema].u32 == values[schema].u32 &&
         slice_equal(before[name].bytes, values[name].bytes))) {
        return (struct type_name){0};
    }
    return (struct type_name){of_relation ? TYPE_NAME_INDEX : CLASS_NAME_INDEX,
                              {values[name], values[schema]}};
}

/* In the newest committed rows. */
static enum status
find_type_name(struct sql_context *cx, const struct type_name *name, bool *found_out)
{
    struct snapshot own = txn_snapshot(cx->txn);
    struct catalog_scan scan;
    bool found = false;
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    enum status status = catalog__scan(cx, name->other_index, name->keys, 2, &scan);
    if (status == STATUS_OK) {
        status = catalog__scan_next(cx, &scan, &found);
        found = status == STATUS_OK && found && takes_type_name(scan.table->id.v, scan.values);
        catalog__scan_close(&scan);
    }
    txn_look_through(cx->txn, own);
    *found_out = found;
    return status;
}

enum status
catalog__check_type_name(struct sql_context *cx, uint32_t table, const struct value *values,
                         const struct value *before)
{
    const struct type_name name = new_type_name(table, values, before);
    bool found = false;
    TRY(name.other_index == 0 ? STATUS_OK : find_type_name(cx, &name, &found));
    return !found ? STATUS_OK
                  : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                              "type \"%.*s\" already exists", (int)name.keys[0].bytes.size,
                              (const char *)name.keys[0].bytes.data);
}

enum status
references_claim_name(struct sql_context *cx, uint32_t table, const struct value *values,
                      const struct value *before)
{
    const struct type_name name = new_type_name(table, values, before);
    bool found = false;
    if (name.other_index == 0 || schema_is_temporary(name.keys[1].u32)) {
        return STATUS_OK;
    }
    TRY(catalog__await_key(cx, name.other_index, name.keys));
    TRY(find_type_name(cx, &name, &found));
    if (!found) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_UNIQUE_VIOLATION,
              "duplicate key value violates unique constraint \"pg_type_typname_nsp_index\"");
    diag_detail(cx->diag, "Key (typname, typnamespace)=(%.*s, %u) already exists.",
                (int)name.keys[0].bytes.size, (const char *)name.keys[0].bytes.data,
                name.keys[1].u32);
    return STATUS_CONFLICT;
}
