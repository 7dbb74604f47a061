/* bloat.c: see bloat.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/bloat.h"
#include "storage/btree/btree_sample.h"
#include "storage/heap/heap.h"
#include "storage/store_shared.h"

#include <math.h>

#define SAMPLE_PAGES 64U
#define EMPTY_PAGES_MAX 16U /* that are passed at each place of the sample */

static double
share_returned(double pages, double rebuilt_pages)
{
    return pages > rebuilt_pages ? 1 - rebuilt_pages / pages : 0;
}

static enum status
measure_index(struct store *store, const struct generation *index, struct bloat *bloat,
              struct diag *diag)
{
    struct btree tree = btree_of(store, index);
    struct btree_sample sample;
    bloat->bytes = space_bytes(tree.pages, tree.space);
    if (generation_index_state(index) == INDEX_COMPLETE) {
        TRY(btree_sample(&tree, &sample, diag));
        double room = sample.leaves * (tree.page_size - BTREE_SLOTS_AT);
        bloat->fill = room > 0 ? sample.entry_bytes / room : NAN;
        double pages_per_leaf = 1 + sample.inner_pages / MAX(sample.leaves, 1);
        bloat->share = share_returned((double)bloat->bytes / tree.page_size,
                                      ceil(sample.rebuilt_leaves * pages_per_leaf));
    }
    return STATUS_OK;
}

/* Of the pages that have versions; the others take no room on disk after a vacuum. */
struct heap_sample {
    double pages, versions, version_bytes;
};

static enum status
add_page(struct pages *pages, struct space_id heap, uint32_t no, struct heap_sample *sample,
         struct diag *diag)
{
    uint32_t page_size = pages_page_size(pages);
    size_t overhead = page_size - HEAP_LINES_AT - heap_tuple_max(page_size);
    double versions_before = sample->versions;
    struct page *page = NULL;
    struct version version;
    TRY(page_pin(pages, heap, (struct page_no){no}, PIN_SCAN, &page, diag));
    page_latch_shared(page);
    for (unsigned line = 0; line < heap_page_line_count(page_data(page)); line++) {
        if (heap_page_read(page_data(page), page_size, line, &version)) {
            sample->versions++;
            sample->version_bytes += (double)(overhead + version.tuple.size);
        }
    }
    page_unlatch(page);
    page_unpin(page);
    sample->pages += sample->versions > versions_before;
    return STATUS_OK;
}

static enum status
sample_heap(struct pages *pages, struct space_id heap, struct heap_sample *sample,
            struct diag *diag)
{
    uint64_t count = space_page_count(pages, heap), places = MIN(count, (uint64_t)SAMPLE_PAGES);
    for (uint64_t i = 0; i < places; i++) {
        uint64_t no = i * count / places;
        uint64_t end = MIN((i + 1) * count / places, no + EMPTY_PAGES_MAX);
        for (double before = sample->pages; no < end && sample->pages == before; no++) {
            TRY(add_page(pages, heap, (uint32_t)no, sample, diag));
        }
    }
    return STATUS_OK;
}

/* The number of live rows is exact; the sample tells how many fit a page. */
static enum status
measure_table(struct store *store, const struct body *body, struct bloat *bloat,
              struct diag *diag)
{
    struct pages *pages = store->pages;
    struct heap_sample sample = {0};
    double page_size = pages_page_size(pages), room = page_size - HEAP_LINES_AT;
    double rows =
        (double)(atomic_load(&body->live_rows) + MAX(0, atomic_load(&body->pending_rows)));
    bloat->bytes = space_bytes(pages, body->heap);
    TRY(sample_heap(pages, body->heap, &sample, diag));
    double stored_pages = (double)bloat->bytes / page_size;
    if (sample.versions > 0) {
        double per_page = floor(room * sample.versions / sample.version_bytes);
        bloat->fill = sample.version_bytes / (sample.pages * room);
        bloat->share = share_returned(stored_pages, MAX(ceil(rows / per_page), 1));
    } else if (rows <= 0) {
        bloat->share = share_returned(stored_pages, 1);
    }
    uint64_t map_bytes = space_bytes(pages, body->row_map);
    if (map_bytes > 0) { /* it is taken to stay as it is */
        bloat->share *= (double)bloat->bytes / (double)(bloat->bytes + map_bytes);
        bloat->bytes += map_bytes;
    }
    return STATUS_OK;
}

enum status
object_bloat(struct store *store, struct object_id object, struct bloat *bloat_out,
             struct diag *diag)
{
    struct generation *generation = objects_pin(store, object);
    *bloat_out = (struct bloat){.fill = NAN, .share = NAN};
    if (generation == NULL) {
        return STATUS_OK;
    }
    ASSERT(object_kind_has_pages(generation->kind));
    enum status status = generation->kind == OBJECT_INDEX
                             ? measure_index(store, generation, bloat_out, diag)
                             : measure_table(store, generation->body, bloat_out, diag);
    generation_unpin(generation);
    return status;
}
