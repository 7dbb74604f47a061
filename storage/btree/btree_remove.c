/* btree_remove.c: sorted entries go, a leaf at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree.h"
#include "storage/btree/btree_leaf.h"
#include "storage/btree/key_list.h"

struct removal {
    const struct btree *tree;
    const struct key_list *list;
    size_t at;     /* in the list: what is to go next */
    unsigned slot; /* of the last entry: in a run of dead ones, the next has moved there */
    struct warm *warm;
    btree_keep_fn keep;
    void *arg;
    size_t removed;
    struct btree_link sparse; /* the leaf, if the removals have left little on it */
};

static struct btree_entry
next_entry(const struct removal *removal)
{
    bool ignored;
    return key_list_entry(removal->list, removal->at, &ignored);
}

/* Once on its way down, and once it is empty: a merge that finds no room is not tried again at
 * each removal. */
static bool
became_sparse(const struct btree *tree, size_t used_before, const uint8_t *data)
{
    size_t limit = tree->page_size / 4;
    return btree_page_count(data) == 0 ||
           (used_before >= limit && btree_page_used(data, tree->page_size) < limit);
}

/* The leaf is latched and covers `entry`. */
static enum status
remove_entry(struct removal *removal, struct page *leaf, struct btree_entry entry,
             struct diag *diag)
{
    uint8_t *data = page_data(leaf);
    bool stays = false;
    if (removal->slot > btree_page_count(data) || !btree_leaf_has(data, removal->slot, entry)) {
        removal->slot = btree_page_lower_bound(data, entry);
        if (!btree_leaf_has(data, removal->slot, entry)) {
            return STATUS_OK; /* it is gone */
        }
    }
    TRY(removal->keep(removal->arg, entry, &stays, diag));
    if (!stays) {
        page_dirty(leaf);
        btree_leaf_remove(data, removal->slot, entry);
        removal->removed++;
    }
    return STATUS_OK;
}

/* All of the list that lies on this leaf, up to the first that cannot be decided here. */
static enum status
remove_from_leaf(struct removal *removal, struct page *leaf, struct diag *diag)
{
    const uint8_t *data = page_data(leaf);
    size_t used_before = btree_page_used(data, removal->tree->page_size);
    size_t removed_before = removal->removed;
    struct btree_entry high;
    bool bounded = btree_page_high(data, &high);
    enum status status = STATUS_OK;
    while (status == STATUS_OK && removal->at < removal->list->count) {
        struct btree_entry entry = next_entry(removal);
        if (bounded && btree_compare(entry, high) >= 0) {
            break;
        }
        key_list_prefetch(removal->list, removal->at);
        status = remove_entry(removal, leaf, entry, diag);
        removal->at += status == STATUS_OK;
    }
    if (removal->removed > removed_before && page_number(leaf).v != BTREE_ROOT.page.v &&
        became_sparse(removal->tree, used_before, data)) {
        removal->sparse = (struct btree_link){page_number(leaf), btree_page_use(data)};
    }
    return status;
}

/* One visit to a leaf. */
static enum status
remove_once(struct removal *removal, struct diag *diag)
{
    const struct btree *tree = removal->tree;
    struct btree_place start;
    struct btree_entry first = next_entry(removal);
    TRY(btree__descend(tree, first, 0, false, &start, diag));
    enum status status = STATUS_AGAIN;
    gate_enter(tree->pages);
    if (btree__latch_place(&start, 0)) {
        struct page *leaf = NULL;
        status = btree__move_right(tree, start.page, first, false, removal->warm, &leaf, diag);
        if (status == STATUS_OK) {
            status = remove_from_leaf(removal, leaf, diag);
            btree__let_go(leaf, start.page);
        }
        page_unlatch(start.page);
    }
    gate_leave(tree->pages);
    page_unpin(start.page);
    return status;
}

enum status
btree_remove_run(const struct btree *tree, const struct key_list *list, size_t *at,
                 struct warm *warm, btree_keep_fn keep, void *arg, size_t *removed_out,
                 struct diag *diag)
{
    ASSERT(!gate_held(tree->pages));
    struct removal removal = {
        .tree = tree, .list = list, .at = *at, .warm = warm, .keep = keep, .arg = arg};
    struct btree_entry first = next_entry(&removal);
    *removed_out = 0;
    if (space_page_count(tree->pages, tree->space) == 0) {
        *at = list->count;
        return STATUS_OK;
    }
    enum status status = remove_once(&removal, diag);
    *at = removal.at;
    *removed_out = removal.removed;
    if (removal.sparse.page.v != 0) {
        TRY(btree__merge_leaf(tree, removal.sparse, first, warm, diag));
    }
    if (status == STATUS_AGAIN) {
        return warm_fetch(warm, tree->pages, diag);
    }
    return status;
}
