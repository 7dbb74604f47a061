/* covering.c: see covering.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/covering.h"
#include "base/release.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/change.h"
#include "storage/heap/index/stored_keys.h"
#include "storage/page/pages_versions.h"

#define COVERING_SINCE RELEASE_NUMBER(0, 6, 1)
#define TYPMOD_BASE 4
#define CHARACTERS_MAX 1000 /* 31 such columns are far below the limit of a key */

static bool
has_bounded_size(const struct column_def *column)
{
    if (column->type == TYPE_VARCHAR || column->type == TYPE_BPCHAR) {
        return column->typmod >= TYPMOD_BASE && column->typmod <= TYPMOD_BASE + CHARACTERS_MAX;
    }
    return column->type == TYPE_NUMERIC ? column->typmod >= TYPMOD_BASE
                                        : column_kind_size(column->type->column_kind) != 0;
}

struct index_definition
covering_definition(const struct table_def *table, const struct index_def *index)
{
    struct index_definition keys = index->storage;
    if (index->include_count == 0 || index_is_unique(index) ||
        index_method_of(index) != METHOD_BTREE) {
        return keys;
    }
    for (unsigned i = 0; i < index->include_count; i++) {
        const uint16_t no = index->includes[i];
        ASSERT(keys.column_count < INDEX_COLUMNS_MAX);
        keys.columns[keys.column_count++] =
            (struct index_column){.column_no = no, .kind = table->storage.kinds[no]};
        if (!has_bounded_size(&table->columns[no]) ||
            index_keys_for_column(&keys, &table->storage, no) != keys.column_count) {
            keys.column_count--;
        }
    }
    return keys;
}

struct index_definition
covering_definition_to_build(const struct sql_context *cx, const struct table_def *table,
                             const struct index_def *index)
{
    return pages_versions(store_pages(cx->store)).cluster >= COVERING_SINCE
               ? covering_definition(table, index)
               : index->storage;
}

static bool
stores_for_include(struct txn *txn, const struct index_def *index, unsigned column_no)
{
    const struct index_definition *stored = index_stored_definition(txn, index->id);
    bool stores = false;
    for (unsigned i = index->storage.column_count; stored != NULL && i < stored->column_count;
         i++) {
        stores |= stored->columns[i].column_no == column_no;
    }
    return stores;
}

enum status
covering_follow_type(struct sql_context *cx, const struct table_def *table, unsigned column_no)
{
    if (has_bounded_size(&table->columns[column_no])) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        if (stores_for_include(cx->txn, &table->indexes[i], column_no)) {
            TRY(catalog_rebuild_index(cx, table, &table->indexes[i], NULL));
        }
    }
    return STATUS_OK;
}
