/* btree_probe.c: see btree_probe.h. Until a probe has arrived, its `leaf` is the page that it
 * reads next. It follows no right link: a probe that meets a split gives a useless hint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_probe.h"

#define CACHE_LINE_BYTES 64U
#define SLOTS_SHARE 6U /* of a full page of short keys, one such part is header and slots */

static bool
is_lost(const struct btree_probe *probe)
{
    return probe->leaf.page.v == PAGE_NO_NONE;
}

/* The end of the probes from `first` on that read the same page next. */
static unsigned
end_of_run(const struct btree_probe *probes, unsigned first, unsigned count)
{
    unsigned end = first + 1;
    while (end < count && btree_link_equal(probes[end].leaf, probes[first].leaf)) {
        end++;
    }
    return end;
}

static void
prefetch_slots(const struct btree *tree, const struct btree_probe *probes, unsigned count)
{
    for (unsigned i = 0; i < count; i = end_of_run(probes, i, count)) {
        const uint8_t *data = is_lost(&probes[i]) ? NULL
                                                  : page_address_hint(tree->pages, tree->space,
                                                                      probes[i].leaf.page);
        for (size_t at = 0; data != NULL && at < tree->page_size / SLOTS_SHARE;
             at += CACHE_LINE_BYTES) {
            __builtin_prefetch(data + at);
        }
    }
}

static struct row_id
first_row(const uint8_t *leaf, struct slice key)
{
    const unsigned slot = btree_page_lower_bound(leaf, (struct btree_entry){.key = key});
    if (slot == btree_page_count(leaf)) {
        return (struct row_id){0};
    }
    const struct btree_item item = btree_page_item(leaf, slot);
    const struct slice start = {item.entry.key.data, MIN(item.entry.key.size, key.size)};
    return btree_compare_keys(start, key) == 0 ? btree_item_first(&item).row
                                               : (struct row_id){0};
}

/* The cursor verifies a hint by the first item and the high key. */
static void
prefetch_fences(const uint8_t *leaf)
{
    struct btree_entry high;
    if (btree_page_high(leaf, &high)) {
        __builtin_prefetch(high.key.data);
    }
    if (btree_page_count(leaf) > 0) {
        __builtin_prefetch(btree_page_item(leaf, 0).entry.key.data);
    }
}

/* All these probes have come to `page`, which should be of that level. */
static void
read_page(const uint8_t *page, unsigned level, struct btree_probe *probes, unsigned count)
{
    const bool is_there =
        btree_page_use(page) == probes[0].leaf.use && btree_page_level(page) == level;
    if (is_there && level == 0) {
        prefetch_fences(page);
    }
    for (unsigned i = 0; i < count; i++) {
        const struct btree_entry entry = {.key = probes[i].key};
        if (!is_there) {
            probes[i].leaf.page.v = PAGE_NO_NONE;
        } else if (level == 0) {
            probes[i].row = first_row(page, entry.key);
        } else {
            probes[i].leaf = btree_page_item(page, btree_page_child_slot(page, entry)).child;
        }
    }
}

static enum status
read_level(const struct btree *tree, unsigned level, struct btree_probe *probes, unsigned count,
           struct diag *diag)
{
    prefetch_slots(tree, probes, count);
    for (unsigned first = 0, end = 0; first < count; first = end) {
        struct page *page = NULL;
        end = end_of_run(probes, first, count);
        if (is_lost(&probes[first])) {
            continue;
        }
        if (level == 0) {
            page = page_pin_resident(tree->pages, tree->space, probes[first].leaf.page);
        } else {
            TRY(page_pin(tree->pages, tree->space, probes[first].leaf.page, 0, &page, diag));
        }
        if (page != NULL) {
            page_latch_shared(page);
            read_page(page_data(page), level, probes + first, end - first);
            page_unlatch(page);
            page_unpin(page);
        }
    }
    return STATUS_OK;
}

enum status
btree_probe_all(const struct btree *tree, struct btree_probe *probes, unsigned count,
                struct diag *diag)
{
    const bool is_empty = space_page_count(tree->pages, tree->space) == 0;
    for (unsigned i = 0; i < count; i++) {
        probes[i].leaf = is_empty ? (struct btree_link){.page = {PAGE_NO_NONE}} : BTREE_ROOT;
        probes[i].row.v = 0;
    }
    if (is_empty || count == 0) {
        return STATUS_OK;
    }
    struct page *root = NULL;
    TRY(page_pin(tree->pages, tree->space, BTREE_ROOT.page, 0, &root, diag));
    page_latch_shared(root);
    unsigned level = btree_page_level(page_data(root));
    read_page(page_data(root), level, probes, count);
    page_unlatch(root);
    page_unpin(root);
    while (level-- > 0) {
        TRY(read_level(tree, level, probes, count, diag));
    }
    return STATUS_OK;
}
