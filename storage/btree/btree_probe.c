/* btree_probe.c: see btree_probe.h. Until a probe has arrived, its `leaf` is the page that it
 * reads next. It follows no right link: a probe that meets a split gives a useless hint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_probe.h"

#define CACHE_LINE_BYTES 64U
#define FRAMES_PER_PIN                                                                         \
    256U               /* the leaves that are pinned together are a small share of the pool */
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
    for (unsigned i = 0; i < count; i++) {
        page_prefetch_frame(tree->pages, tree->space, probes[i].leaf.page);
    }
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

static bool
is_expected(const uint8_t *page, unsigned level, const struct btree_probe *probe)
{
    return btree_page_use(page) == probe->leaf.use && btree_page_level(page) == level;
}

/* ---- inner pages ---- */

/* All these probes have come to `page`, which should be of that level. */
static void
read_inner_page(const uint8_t *page, unsigned level, struct btree_probe *probes, unsigned count)
{
    const bool is_there = is_expected(page, level, probes);
    for (unsigned i = 0; i < count; i++) {
        const struct btree_entry entry = {.key = probes[i].key};
        probes[i].leaf = is_there
                             ? btree_page_item(page, btree_page_child_slot(page, entry)).child
                             : (struct btree_link){.page = {PAGE_NO_NONE}};
    }
}

static enum status
read_inner_level(const struct btree *tree, unsigned level, struct btree_probe *probes,
                 unsigned count, struct diag *diag)
{
    prefetch_slots(tree, probes, count);
    for (unsigned first = 0, end = 0; first < count; first = end) {
        struct page *page = NULL;
        end = end_of_run(probes, first, count);
        if (!is_lost(&probes[first])) {
            TRY(page_pin(tree->pages, tree->space, probes[first].leaf.page, 0, &page, diag));
            page_latch_shared(page);
            read_inner_page(page_data(page), level, probes + first, end - first);
            page_unlatch(page);
            page_unpin(page);
        }
    }
    return STATUS_OK;
}

/* ---- leaves ---- */

/* Pinned and latched, or NULL. It never waits, because the caller holds other latches. */
static struct page *
try_leaf(const struct btree *tree, const struct btree_probe *probe)
{
    struct page *page =
        is_lost(probe) ? NULL : page_pin_resident(tree->pages, tree->space, probe->leaf.page);
    if (page != NULL && !page_try_latch_shared(page)) {
        page_unpin(page);
        return NULL;
    }
    return page;
}

static void
list_rows(const struct btree_search *search, struct btree_probe *probe)
{
    for (unsigned slot = search->low; slot < btree_page_count(search->page); slot++) {
        const struct btree_item item = btree_page_item(search->page, slot);
        const struct slice start = {item.entry.key.data,
                                    MIN(item.entry.key.size, probe->key.size)};
        if (btree_compare_keys(start, probe->key) != 0) {
            return;
        }
        struct row_id rows[ROW_LIST_MAX];
        const unsigned count = row_list_read(item.entry.row, item.gaps, rows);
        for (unsigned i = 0; i < count; i++) {
            probe->rows[probe->row_count++] = rows[i];
            if (probe->row_count == PROBE_ROWS_MAX) {
                return;
            }
        }
    }
}

static void
read_leaves(const struct btree *tree, struct btree_probe *probes, unsigned count)
{
    struct page *leaves[PROBES_MAX];
    struct btree_search searches[PROBES_MAX];
    prefetch_slots(tree, probes, count);
    for (unsigned i = 0; i < count; i++) {
        leaves[i] = try_leaf(tree, &probes[i]);
        const bool is_there =
            leaves[i] != NULL && is_expected(page_data(leaves[i]), 0, &probes[i]);
        searches[i] = (struct btree_search){.page = is_there ? page_data(leaves[i]) : NULL,
                                            .key = probes[i].key};
    }
    btree_pages_search(searches, count);
    for (unsigned i = 0; i < count; i++) {
        if (searches[i].page != NULL) {
            list_rows(&searches[i], &probes[i]);
        }
        if (leaves[i] != NULL) {
            page_unlatch(leaves[i]);
            page_unpin(leaves[i]);
        }
    }
}

enum status
btree_probe_all(const struct btree *tree, struct btree_probe *probes, unsigned count,
                struct diag *diag)
{
    ASSERT(count <= PROBES_MAX);
    const bool is_empty = space_page_count(tree->pages, tree->space) == 0;
    for (unsigned i = 0; i < count; i++) {
        probes[i].leaf = is_empty ? (struct btree_link){.page = {PAGE_NO_NONE}} : BTREE_ROOT;
        probes[i].row_count = 0;
    }
    if (is_empty || count == 0) {
        return STATUS_OK;
    }
    struct page *root = NULL;
    TRY(page_pin(tree->pages, tree->space, BTREE_ROOT.page, 0, &root, diag));
    page_latch_shared(root);
    unsigned level = btree_page_level(page_data(root));
    if (level > 0) {
        read_inner_page(page_data(root), level, probes, count);
    }
    page_unlatch(root);
    page_unpin(root);
    for (; level > 1; level--) {
        TRY(read_inner_level(tree, level - 1, probes, count, diag));
    }
    const unsigned together = MAX(pages_frame_count(tree->pages) / FRAMES_PER_PIN, 1U);
    for (unsigned first = 0; first < count; first += together) {
        read_leaves(tree, probes + first, MIN(together, count - first));
    }
    return STATUS_OK;
}
