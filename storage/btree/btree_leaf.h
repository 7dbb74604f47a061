/* btree_leaf.h: the entries of a leaf, whose items may each have a list of rows for their key.
 *
 * In all functions, `slot` is what btree_page_lower_bound() gives for the entry, and the
 * entry's key does not lie on the page.
 *
 * Promises: a removal needs no room, and moves no other item and no high key.
 * Does not: latch or dirty.
 * Thread:   the caller holds the latch, exclusive for changes.
 * See:      docs/adr/0121-lists-of-rows.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree_page.h"

/* May leaves get lists? Not while the cluster may go back to a release without them. */
bool btree_leaf_may_list(struct pages *pages);

bool btree_leaf_has(const uint8_t *page, unsigned slot, struct btree_entry entry);
/* Adds an entry that the leaf lacks. With `may_list` it joins an item of its key if it can.
 * Returns false, and changes nothing, if the leaf has no room. */
bool btree_leaf_add(uint8_t *page, uint32_t page_size, unsigned slot, struct btree_entry entry,
                    bool may_list);
/* The leaf has the entry. */
void btree_leaf_remove(uint8_t *page, unsigned slot, struct btree_entry entry);
