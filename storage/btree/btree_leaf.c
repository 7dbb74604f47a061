/* btree_leaf.c: see btree_leaf.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_leaf.h"
#include "base/release.h"
#include "storage/page/pages_versions.h"

#define LISTS_SINCE RELEASE_NUMBER(0, 6, 1)

bool
btree_leaf_may_list(struct pages *pages)
{
    return pages_versions(pages).cluster >= LISTS_SINCE;
}

bool
btree_leaf_has(const uint8_t *page, unsigned slot, struct btree_entry entry)
{
    if (slot == btree_page_count(page)) {
        return false;
    }
    const struct btree_item item = btree_page_item(page, slot);
    return slice_equal(item.entry.key, entry.key) &&
           row_list_has(item.entry.row, item.gaps, entry.row);
}

static struct btree_item
item_of(struct slice key, const struct row_list *list)
{
    return (struct btree_item){.entry = {key, list->last},
                               .gaps = slice_make(list->gaps, list->size)};
}

/* Returns false if the item at `slot` has another key. */
static bool
load_if_of(const uint8_t *page, unsigned slot, struct slice key, struct row_list *list_out)
{
    const struct btree_item item = btree_page_item(page, slot);
    if (!slice_equal(item.entry.key, key)) {
        return false;
    }
    row_list_load(list_out, item.entry.row, item.gaps);
    return true;
}

/* With its list and the byte that has the list's size, an item is no larger than that of the
 * longest key. Splits count on that. */
static bool
fits_item(uint32_t page_size, struct slice key, const struct row_list *list)
{
    return list->size <= ROW_GAPS_MAX && key.size + list->size < btree_key_max(page_size);
}

/* Puts the list in place of the item at `slot`, as two items if it is too long for one. */
static bool
store(uint8_t *page, uint32_t page_size, unsigned slot, struct slice key, struct row_list *list)
{
    const struct btree_item old = btree_page_item(page, slot);
    const size_t room = page_size - btree_page_used(page, page_size) + btree_leaf_bytes(&old);
    struct row_list lower_list;
    struct btree_item lower = {0};
    const bool is_cut = !fits_item(page_size, key, list);
    if (is_cut) {
        row_list_cut(list, &lower_list);
        lower = item_of(key, &lower_list);
    }
    const struct btree_item upper = item_of(key, list);
    if (btree_leaf_bytes(&upper) + (is_cut ? btree_leaf_bytes(&lower) : 0) > room) {
        return false;
    }
    btree_page_replace(page, page_size, slot, &upper);
    if (is_cut) {
        btree_page_insert(page, page_size, slot, &lower);
    }
    return true;
}

/* A row between two rows of a list must join that list. Any other row may join the item before
 * it or the one behind it, but cuts neither: so rising and falling rows leave full lists. */
bool
btree_leaf_add(uint8_t *page, uint32_t page_size, unsigned slot, struct btree_entry entry,
               bool may_list)
{
    struct row_list before, behind;
    const bool shares_behind =
        slot < btree_page_count(page) && load_if_of(page, slot, entry.key, &behind);
    if (shares_behind && row_list_add(&behind, entry.row)) {
        return store(page, page_size, slot, entry.key, &behind);
    }
    if (may_list && slot > 0 && load_if_of(page, slot - 1, entry.key, &before)) {
        (void)row_list_add(&before, entry.row);
        if (fits_item(page_size, entry.key, &before)) {
            return store(page, page_size, slot - 1, entry.key, &before);
        }
    }
    if (may_list && shares_behind && fits_item(page_size, entry.key, &behind)) {
        return store(page, page_size, slot, entry.key, &behind);
    }
    if (!btree_page_fits(page, page_size, entry.key.size)) {
        return false;
    }
    btree_page_insert(page, page_size, slot, &(struct btree_item){.entry = entry});
    return true;
}

void
btree_leaf_remove(uint8_t *page, unsigned slot, struct btree_entry entry)
{
    struct btree_item item = btree_page_item(page, slot);
    if (item.gaps.size == 0) {
        btree_page_delete(page, slot);
        return;
    }
    struct row_list list;
    row_list_load(&list, item.entry.row, item.gaps);
    row_list_remove(&list, entry.row);
    item = item_of(entry.key, &list);
    btree_page_shrink(page, slot, &item);
}
