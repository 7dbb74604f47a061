/* catalog_keys.c: see catalog_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/catalog_keys.h"
#include "base/hash.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"

#define KEY_COLUMNS_MAX 32U /* the first column of a key is expected among so many of its row */

uint16_t
catalog_key_slot(struct object_id index, struct slice value)
{
    return (uint16_t)(hash64(value, index.v) % CATALOG_KEY_SLOTS);
}

uint64_t
catalog_key_csn(struct store *store, uint16_t slot)
{
    return atomic_load(&store->catalog_key_csns[slot]);
}

/* Returns false if the row does not tell. */
static bool
find_slot(const struct table_definition *table, const struct index_definition *index,
          struct slice tuple, uint16_t *slot_out)
{
    struct column_value values[KEY_COLUMNS_MAX];
    const unsigned no = index->columns[0].column_no;
    if (tuple.size == 0 || no >= KEY_COLUMNS_MAX) {
        return false;
    }
    table_decode_row(table, tuple, no + 1, values);
    *slot_out = catalog_key_slot(index->index,
                                 values[no].is_null ? (struct slice){0} : values[no].bytes);
    return values[no].is_null || values[no].form == COLUMN_PLAIN;
}

void
catalog_keys_add(struct catalog_keys *keys, const struct table_view *catalog,
                 struct slice tuple)
{
    keys->has_any = true;
    for (unsigned i = 0; i < catalog->index_count; i++) {
        uint16_t slot;
        if (!find_slot(catalog->table->table_def, catalog->indexes[i]->index_def, tuple,
                       &slot)) {
            memset(keys->bits, 0xff, sizeof(keys->bits));
            return;
        }
        keys->bits[slot / 64] |= UINT64_C(1) << slot % 64;
    }
}

void
catalog_keys_clear(struct catalog_keys *keys)
{
    if (keys->has_any) {
        *keys = (struct catalog_keys){0};
    }
}

void
catalog_keys_commit(struct catalog_keys *keys, struct store *store, struct csn csn)
{
    ASSERT(mutex_held(&store->state_mu));
    for (size_t i = 0; keys->has_any && i < ARRAY_SIZE(keys->bits); i++) {
        for (uint64_t bits = keys->bits[i]; bits != 0; bits &= bits - 1) {
            _Atomic(uint64_t) *slot =
                &store->catalog_key_csns[i * 64 + (size_t)__builtin_ctzll(bits)];
            atomic_store(slot, MAX(atomic_load(slot), csn.v));
        }
    }
    catalog_keys_clear(keys);
}
