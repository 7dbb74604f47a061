/* catalog_keys.h: which keys of the catalogs a commit has changed, by their hashes.
 *
 * A key is an index of a catalog table together with a value of its first column. The store has
 * a CSN for each of a fixed number of slots, and keys share them.
 *
 * Promises: if a commit adds, changes or removes a row with that key, the key's slot has at
 *           least its CSN before store_catalog_csn() does. A replaced catalog table
 *           moves store_common_catalog_csn() instead.
 * Thread:   a set belongs to whoever writes for its transaction. Any thread may ask.
 * See:      docs/adr/0103-plans-outlive-ddl.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "storage/ids.h"

#define CATALOG_KEY_SLOTS 8192U

struct store;
struct table_view;

/* The slots of the keys that a transaction has written. Zeros are an empty set. */
struct catalog_keys {
    bool has_any;
    uint64_t bits[CATALOG_KEY_SLOTS / 64];
};

/* `value` is the column as a row stores it. */
uint16_t catalog_key_slot(struct object_id index, struct slice value);
/* No commit after the returned CSN has changed a row with a key of that slot. */
uint64_t catalog_key_csn(struct store *store, uint16_t slot);

/* Adds the keys of a row of a catalog table. An empty tuple is a row that is not known. */
void catalog_keys_add(struct catalog_keys *keys, const struct table_view *catalog,
                      struct slice tuple);
void catalog_keys_clear(struct catalog_keys *keys);
/* Gives the slots that CSN, and clears the set. The caller holds state_mu. */
void catalog_keys_commit(struct catalog_keys *keys, struct store *store, struct csn csn);
