/* btree_probe.c: see btree_probe.h. Until a probe has arrived, its `leaf` is the page that it
 * reads next. It follows no right link: a probe that meets a split gives a useless hint.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_probe.h"
#include "base/prefetch.h"

#define CACHE_LINE_BYTES 64U
#define FRAMES_PER_PIN                                                                         \
    256U               /* the pages that are pinned together are a small share of the pool */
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
            prefetch_line(data + at);
        }
    }
}

static bool
is_expected(const uint8_t *page, unsigned level, const struct btree_probe *probe)
{
    return btree_page_use(page) == probe->leaf.use && btree_page_level(page) == level;
}

/* The pages of one level that a few probes read together. Neighbours that have come to the same
 * page share the first one's pin and latch. */
struct step {
    struct btree_probe *probes;
    unsigned count;
    struct page *pages[PROBES_MAX]; /* pinned, or NULL */
    bool is_latched[PROBES_MAX];
    struct btree_search searches[PROBES_MAX];
};

static enum status
pin_pages(const struct btree *tree, unsigned level, struct step *step, struct diag *diag)
{
    for (unsigned i = 0; i < step->count; i = end_of_run(step->probes, i, step->count)) {
        const struct page_no no = step->probes[i].leaf.page;
        if (is_lost(&step->probes[i])) {
            continue;
        }
        if (level == 0) {
            step->pages[i] = page_pin_resident(tree->pages, tree->space, no);
        } else {
            TRY(page_pin(tree->pages, tree->space, no, 0, &step->pages[i], diag));
        }
    }
    return STATUS_OK;
}

/* It never waits for a latch, because it holds others. */
static void
latch_pages(unsigned level, struct step *step)
{
    for (unsigned i = 0; i < step->count;) {
        struct page *page = step->pages[i];
        step->is_latched[i] = page != NULL && page_try_latch_shared(page);
        const bool is_there =
            step->is_latched[i] && is_expected(page_data(page), level, &step->probes[i]);
        for (const unsigned end = end_of_run(step->probes, i, step->count); i < end; i++) {
            step->searches[i].page = is_there ? page_data(page) : NULL;
        }
    }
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

/* The pages of the searches are latched. */
static void
search_pages(unsigned level, struct btree_search *searches, struct btree_probe *probes,
             unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        searches[i].key = probes[i].key;
    }
    btree_pages_search(searches, count, level);
    for (unsigned i = 0; i < count; i++) {
        const struct btree_search *search = &searches[i];
        if (level > 0) {
            probes[i].leaf = search->low > 0
                                 ? btree_page_item(search->page, search->low - 1).child
                                 : (struct btree_link){.page = {PAGE_NO_NONE}};
        } else if (search->page != NULL) {
            probes[i].slot = search->low;
            list_rows(search, &probes[i]);
        }
    }
}

static enum status
read_level(const struct btree *tree, unsigned level, struct btree_probe *probes, unsigned count,
           struct diag *diag)
{
    struct step step;
    step.probes = probes;
    step.count = count;
    memset(step.pages, 0, sizeof(step.pages));
    memset(step.is_latched, 0, sizeof(step.is_latched));
    prefetch_slots(tree, probes, count);
    const enum status status = pin_pages(tree, level, &step, diag);
    if (status == STATUS_OK) {
        latch_pages(level, &step);
        search_pages(level, step.searches, probes, count);
    }
    for (unsigned i = 0; i < count; i++) {
        if (step.is_latched[i]) {
            page_unlatch(step.pages[i]);
        }
        page_unpin(step.pages[i]);
    }
    return status;
}

/* Returns its level. */
static unsigned
read_root(struct page *root, struct btree_probe *probes, unsigned count)
{
    struct btree_search searches[PROBES_MAX];
    page_latch_shared(root);
    const unsigned level = btree_page_level(page_data(root));
    for (unsigned i = 0; i < count; i++) {
        searches[i].page = page_data(root);
    }
    search_pages(level, searches, probes, count);
    page_unlatch(root);
    return level;
}

enum status
btree_probe_all(const struct btree *tree, struct btree_probe *probes, unsigned count,
                struct diag *diag)
{
    ASSERT(count <= PROBES_MAX);
    const bool is_empty = space_page_count(tree->pages, tree->space) == 0;
    for (unsigned i = 0; i < count; i++) {
        probes[i].leaf = is_empty ? (struct btree_link){.page = {PAGE_NO_NONE}} : BTREE_ROOT;
        probes[i].slot = probes[i].row_count = 0;
    }
    if (is_empty || count == 0) {
        return STATUS_OK;
    }
    struct page *root = NULL;
    TRY(page_pin(tree->pages, tree->space, BTREE_ROOT.page, 0, &root, diag));
    unsigned level = read_root(root, probes, count);
    page_unpin(root);
    const unsigned together = MAX(pages_frame_count(tree->pages) / FRAMES_PER_PIN, 1U);
    for (; level > 0; level--) {
        for (unsigned first = 0; first < count; first += together) {
            TRY(read_level(tree, level - 1, probes + first, MIN(together, count - first),
                           diag));
        }
    }
    return STATUS_OK;
}
