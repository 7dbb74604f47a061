/* store_redefined.c: when each object was last redefined or maintained, as far as this run has
 * seen.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"

#define MARKS_PER_CSN 4096

static size_t
slot_no(uint32_t id)
{
    return id == 0 ? 0 : 1 + hash_word(id) % (REDEFINED_SLOTS - 1);
}

void
store_watch_definitions(struct store *store, const struct defining_column *columns)
{
    atomic_store(&store->defining_columns, columns);
}

void
store_set_relation_catalogs(struct store *store, const uint32_t *tables)
{
    atomic_store(&store->relation_catalogs, tables);
}

bool
store__is_common_catalog(struct store *store, uint32_t table)
{
    const uint32_t *id = atomic_load(&store->relation_catalogs);
    while (id != NULL && *id != 0 && *id != table) {
        id++;
    }
    return id == NULL || *id == 0;
}

uint64_t
store_common_catalog_csn(struct store *store)
{
    return atomic_load(&store->common_catalog_csn);
}

uint64_t
store_foreign_catalog_csn(struct store *store)
{
    return atomic_load(&store->foreign_catalog_csn);
}

void
store_note_redefined(struct store *store, uint32_t id)
{
    atomic_store(&store->redefined_csns[slot_no(id)], atomic_load(&store->visible_csn) + 1);
}

uint64_t
store_redefined_csn(struct store *store, uint32_t id)
{
    return atomic_load(&store->redefined_csns[slot_no(id)]);
}

static uint64_t
mark_of_last_commit(struct store *store)
{
    return atomic_load(&store->visible_csn) * MARKS_PER_CSN;
}

uint64_t
store_present_mark(struct store *store)
{
    uint64_t committed = mark_of_last_commit(store);
    uint64_t last = atomic_load(&store->last_upkeep_mark);
    return MAX(committed, last);
}

uint64_t
store_upkeep_mark(struct store *store, struct object_id table)
{
    return atomic_load(&store->upkeep_marks[slot_no(table.v)]);
}

void
store_note_upkeep(struct store *store, struct object_id table, bool needs_commit)
{
    mutex_lock(&store->objects.mu);
    if (!needs_commit || store_upkeep_mark(store, table) <= mark_of_last_commit(store)) {
        uint64_t mark = store_present_mark(store) + 1;
        atomic_store(&store->last_upkeep_mark, mark);
        atomic_store(&store->upkeep_marks[slot_no(table.v)], mark);
        atomic_fetch_add(&store->objects.version, 1);
    }
    mutex_unlock(&store->objects.mu);
}

void
store__note_catalog_row(struct store *store, const struct generation *table, struct slice tuple,
                        struct slice old)
{
    const struct defining_column *column = atomic_load(&store->defining_columns);
    for (; column != NULL && column->table != 0; column++) {
        if (column->table != table->id.v || (column->is_rewritten && slice_equal(tuple, old))) {
            continue;
        }
        struct column_value values[DEFINING_COLUMN_NO_MAX + 1];
        ASSERT(column->column_no <= DEFINING_COLUMN_NO_MAX);
        tuple_decode(tuple, table->table_def->kinds, column->column_no + 1, values);
        const struct column_value *value = &values[column->column_no];
        uint32_t id = 0;
        if (!value->is_null && value->bytes.size == sizeof(id)) {
            memcpy(&id, value->bytes.data, sizeof(id));
        }
        if (id != 0) {
            store_note_redefined(store, column->concerns_all ? 0 : id);
        }
    }
}
