/* btree_sample.c: see btree_sample.h. A page shares its budget of leaves among its children. If
 * it has more children than that, some are read, and each stands for those that are left out.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_sample.h"

#include <math.h>

struct sampling {
    const struct btree *tree;
    struct btree_sample sum;
    size_t longest_key;
};

struct visit {
    struct btree_link link;
    unsigned budget; /* leaves to read below this page */
    double weight;   /* how many pages of its level this page stands for */
};

static void
add_leaf(struct sampling *sampling, const uint8_t *page, double weight)
{
    unsigned count = btree_page_count(page);
    size_t bytes = 0, entries = 0;
    for (unsigned slot = 0; slot < count; slot++) {
        const struct btree_item item = btree_page_item(page, slot);
        sampling->longest_key = MAX(sampling->longest_key, item.entry.key.size);
        bytes += btree_leaf_bytes(&item);
        entries += row_list_count(item.gaps);
    }
    sampling->sum.leaves += weight;
    sampling->sum.entries += weight * (double)entries;
    sampling->sum.entry_bytes += weight * (double)bytes;
}

/* Returns the number of children that it has chosen. */
static unsigned
choose_children(const uint8_t *page, struct visit parent, struct visit *children_out)
{
    unsigned count = btree_page_count(page), chosen = MIN(count, parent.budget);
    for (unsigned i = 0; i < chosen; i++) {
        children_out[i] = (struct visit){
            .link = btree_page_item(page, (2 * i + 1) * count / (2 * chosen)).child,
            .budget = parent.budget / chosen,
            .weight = parent.weight * count / chosen};
    }
    return chosen;
}

/* A page that was freed since its parent was read is left out. */
static enum status
visit_page(struct sampling *sampling, struct visit visit, unsigned parent_level,
           struct diag *diag)
{
    struct visit children[BTREE_SAMPLE_LEAVES];
    struct page *page = NULL;
    unsigned child_count = 0;
    TRY(page_pin(sampling->tree->pages, sampling->tree->space, visit.link.page, PIN_SCAN, &page,
                 diag));
    page_latch_shared(page);
    const uint8_t *data = page_data(page);
    unsigned level = btree_page_level(data);
    bool is_current = btree_page_use(data) == visit.link.use && level < parent_level;
    if (is_current && level == 0) {
        add_leaf(sampling, data, visit.weight);
    } else if (is_current) {
        sampling->sum.inner_pages += visit.weight;
        child_count = choose_children(data, visit, children);
    }
    page_unlatch(page);
    page_unpin(page);
    for (unsigned i = 0; i < child_count; i++) {
        TRY(visit_page(sampling, children[i], level, diag));
    }
    return STATUS_OK;
}

enum status
btree_sample(const struct btree *tree, struct btree_sample *sample_out, struct diag *diag)
{
    struct sampling sampling = {.tree = tree};
    struct btree_sample *sum = &sampling.sum;
    if (space_page_count(tree->pages, tree->space) > 0) {
        struct visit root = {.link.page.v = 0, .budget = BTREE_SAMPLE_LEAVES, .weight = 1};
        TRY(visit_page(&sampling, root, BTREE_LEVELS_MAX, diag));
    }
    sum->rebuilt_leaves = MIN(sum->leaves, 1);
    if (sum->entries > 0) {
        size_t room = tree->page_size - BTREE_SLOTS_AT -
                      btree_build_reserve_bytes(tree->page_size, sampling.longest_key);
        double per_leaf = floor((double)room * sum->entries / sum->entry_bytes);
        sum->rebuilt_leaves = ceil(sum->entries / per_leaf);
    }
    *sample_out = *sum;
    return STATUS_OK;
}
