/* store_redefined.c: when each object was last redefined, as far as this run has seen.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"

static _Atomic(uint64_t) *
slot_of(struct store *store, uint32_t id)
{
    return &store->redefined_csns[id == 0 ? 0 : 1 + hash_word(id) % (REDEFINED_SLOTS - 1)];
}

void
store_watch_definitions(struct store *store, const struct defining_column *columns)
{
    atomic_store(&store->defining_columns, columns);
}

void
store_note_redefined(struct store *store, uint32_t id)
{
    atomic_store(slot_of(store, id), atomic_load(&store->visible_csn) + 1);
}

uint64_t
store_redefined_csn(struct store *store, uint32_t id)
{
    return atomic_load(slot_of(store, id));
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
