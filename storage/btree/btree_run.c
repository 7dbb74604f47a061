/* btree_run.c: sorted entries, a leaf at a time. What is not plain sailing (a full leaf, a key
 * that is there already) is left to btree_insert(), which knows about splits and questions.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree.h"
#include "storage/btree/btree_leaf.h"
#include "storage/btree/key_list.h"

/* May `entry` go to `slot` of the leaf without a question? The leaf covers (key, row 0), so
 * entries of the same key begin on it; they may go on to its right. */
static bool
key_is_new(const uint8_t *data, unsigned slot, struct btree_entry entry)
{
    struct btree_entry high;
    if (slot > 0 && slice_equal(btree_page_item(data, slot - 1).entry.key, entry.key)) {
        return false;
    }
    if (slot < btree_page_count(data)) {
        return !slice_equal(btree_page_item(data, slot).entry.key, entry.key);
    }
    return !btree_page_high(data, &high) || !slice_equal(high.key, entry.key);
}

/* The leaf is latched. False: the entry is not for it, or not for us. */
static bool
put(const struct btree *tree, uint8_t *data, struct btree_entry entry, bool checked,
    bool may_list)
{
    struct btree_entry high;
    if (btree_page_high(data, &high) && btree_compare(entry, high) >= 0) {
        return false;
    }
    unsigned slot = btree_page_lower_bound(data, entry);
    if (checked) {
        return key_is_new(data, slot, entry) &&
               btree_leaf_add(data, tree->page_size, slot, entry, false);
    }
    return btree_leaf_has(data, slot, entry) ||
           btree_leaf_add(data, tree->page_size, slot, entry, may_list);
}

static size_t
fill_leaf(const struct btree *tree, struct page *leaf, const struct key_list *list, size_t at,
          bool unique)
{
    const bool may_list = btree_leaf_may_list(tree->pages);
    size_t done = 0;
    page_dirty(leaf);
    while (at + done < list->count) {
        bool has_null;
        struct btree_entry entry = key_list_entry(list, at + done, &has_null);
        key_list_prefetch(list, at + done);
        if (entry.key.size > btree_key_max(tree->page_size) ||
            !put(tree, page_data(leaf), entry, unique && !has_null, may_list)) {
            break;
        }
        done++;
    }
    if (done > 0) {
        btree__note_last_leaf(tree, leaf);
    }
    return done;
}

enum status
btree_insert_run(const struct btree *tree, const struct key_list *list, size_t at, bool unique,
                 const struct btree_hooks *hooks, size_t *done_out, struct diag *diag)
{
    bool ignored;
    struct btree_place start;
    struct btree_entry from = key_list_entry(list, at, &ignored);
    *done_out = 0;
    if (unique) {
        from.row.v = 0; /* all entries of the key are there or further right */
    }
    enum status status = btree__find_start(tree, from, 0, &start, diag);
    if (status == STATUS_AGAIN) {
        return STATUS_OK; /* no root yet */
    }
    TRY(status);
    status = btree__enter_admitted(tree, hooks, diag);
    if (status == STATUS_OK) {
        struct page *leaf = NULL;
        if (btree__latch_place(&start, 0)) {
            status = btree__move_right(tree, start.page, from, false, hooks->warm, &leaf, diag);
            if (status == STATUS_OK) {
                *done_out = fill_leaf(tree, leaf, list, at, unique);
                btree__let_go(leaf, start.page);
            }
            page_unlatch(start.page);
        }
        gate_leave(tree->pages);
    }
    page_unpin(start.page);
    return status;
}
