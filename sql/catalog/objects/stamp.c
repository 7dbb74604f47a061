/* stamp.c: see stamp.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/stamp.h"
#include "base/hash.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/func/user_function.h"
#include "storage/heap/table.h"
#include "storage/store.h"

static const struct defining_column defining[] = {
    {PG_NAMESPACE_OID, COL_PG_NAMESPACE_OID, .concerns_all = true},
    {PG_CLASS_OID, COL_PG_CLASS_OID, .index = CLASS_OID_INDEX, .is_rewritten = true},
    {PG_ATTRIBUTE_OID, COL_PG_ATTRIBUTE_ATTRELID, .index = ATTRIBUTE_INDEX},
    {PG_ATTRDEF_OID, COL_PG_ATTRDEF_ADRELID, .index = ATTRDEF_INDEX},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONRELID, .index = CONSTRAINT_TABLE_INDEX},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONFRELID, .index = 0},
    {PG_INDEX_OID, COL_PG_INDEX_INDRELID, .index = INDEX_TABLE_INDEX},
    {PG_REWRITE_OID, COL_PG_REWRITE_EV_CLASS, .index = REWRITE_RELATION_INDEX},
    {PG_SEQUENCE_OID, COL_PG_SEQUENCE_SEQRELID, .index = SEQUENCE_INDEX},
    {RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_POLRELID, .index = POLICY_TABLE_INDEX},
    {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGRELID, .index = TRIGGER_TABLE_INDEX},
    {INHERIT_OID, COL_RUSTYDB_INHERIT_INHPARENT, .index = INHERIT_PARENT_INDEX},
    {RUSTYDB_FUNCTION_OID, COL_RUSTYDB_FUNCTION_OID, .index = FUNCTION_OID_INDEX},
    {RUSTYDB_ACL_OID, COL_RUSTYDB_ACL_OBJOID, .index = ACL_INDEX},
    {0},
};

/* Mixes in the rows of an index whose keys begin with `key`. If that is NULL, they are all
 * rows but those of temporary objects. */
static enum status
stamp_rows(struct sql_context *cx, uint32_t index, const struct value *key, uint64_t *stamp_io)
{
    struct catalog_scan scan;
    struct arena_mark mark = arena_mark(cx->arena);
    bool found = false;
    TRY(catalog__scan(cx, index, key, key != NULL, &scan));
    enum status status;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found &&
           (key != NULL || !scan.in_copy)) {
        *stamp_io = hash_word(*stamp_io ^ catalog__hash_definition(scan.table, scan.values));
    }
    catalog__scan_close(&scan);
    arena_rewind(cx->arena, mark);
    return status;
}

enum status
catalog_stamp_object(struct sql_context *cx, uint32_t id, uint64_t *stamp_io)
{
    const struct value key = value_oid(id);
    for (unsigned i = 0; i < ARRAY_SIZE(defining); i++) {
        bool exists = false;
        TRY(defining[i].index == 0 ? STATUS_OK
                                   : catalog__has_table(cx, defining[i].table, &exists));
        TRY(exists ? stamp_rows(cx, defining[i].index, &key, stamp_io) : STATUS_OK);
    }
    const struct table_def *table = NULL;
    TRY(catalog_find_table_by_id(cx, (struct object_id){id}, &table));
    if (table != NULL) {
        *stamp_io = hash_word(*stamp_io ^ (uint64_t)(int64_t)table->row_count);
        *stamp_io = hash_word(*stamp_io ^ table->reference_count);
        for (unsigned i = 0; i < table->child_count; i++) {
            *stamp_io = hash_word(*stamp_io ^ table->children[i].v);
        }
    }
    return STATUS_OK;
}

enum status
catalog_stamp_schemas(struct sql_context *cx, uint64_t *stamp_io)
{
    return stamp_rows(cx, NAMESPACE_OID_INDEX, NULL, stamp_io);
}

enum status
catalog_stamp_path(struct sql_context *cx, uint64_t *stamp_io)
{
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    if (walk.is_implicit && schema_is_temporary(walk.schema)) {
        TRY(search_path_next(cx, &walk));
    }
    while (walk.schema != 0) {
        *stamp_io = hash_word(*stamp_io ^ walk.schema ^ (uint64_t)walk.is_implicit << 32);
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

void
catalog__note_changed(const struct sql_context *cx, uint32_t id)
{
    if (cx->changed != NULL) {
        buf_append(cx->changed, &id, sizeof(id));
    }
}

enum status
catalog_truncate(struct sql_context *cx, struct object_id table)
{
    uint64_t before = table_generation_no(cx->txn, table);
    TRY(table_truncate(cx->txn, table, cx->diag));
    if (table_generation_no(cx->txn, table) != before) {
        catalog__note_changed(cx, table.v);
    }
    return STATUS_OK;
}

void
catalog__note_changed_row(const struct sql_context *cx, uint32_t table_id,
                          const struct value *values)
{
    if (table_id == RUSTYDB_FUNCTION_OID && !values[COL_RUSTYDB_FUNCTION_PROKIND].is_null &&
        (values[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_OPERATOR ||
         values[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_CAST)) {
        catalog__note_changed(cx, CHANGED_ALL);
    }
    for (unsigned i = 0; i < ARRAY_SIZE(defining); i++) {
        uint32_t id = defining[i].table == table_id ? values[defining[i].column_no].u32 : 0;
        if (id != 0 && !(defining[i].concerns_all && schema_is_temporary(id))) {
            catalog__note_changed(cx, defining[i].concerns_all ? CHANGED_ALL : id);
        }
    }
}

void
catalog_watch_definitions(struct store *store)
{
    store_watch_definitions(store, defining);
    catalog_watch_common(store);
}
