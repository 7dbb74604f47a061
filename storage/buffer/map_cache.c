/* map_cache.c: see map_cache.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/map_cache.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/env.h"

#include <stdlib.h>
#include <string.h>

#define STEPS_MAX 2048u /* frames looked at to find one that is free or clean */

/* Epoch and checksum name one writing of one map page: no slot is written twice in an epoch
 * with what a root has. */
static bool
is_page_of(const uint8_t *image, struct page_ref ref)
{
    return get_u32(image + PAGE_CHECKSUM_AT) == ref.sum &&
           get_u64(image + PAGE_EPOCH_AT) == ref.birth;
}

/* The page's frame, pinned and latched shared; NULL: it is not here, or not yet. */
static struct page *
find_frame(struct pages *pages, struct page_ref ref)
{
    uint64_t key = pool_key(SPACE_MAPS, ref.slot);
    struct page *page = pool_find(&pages->pool, key);
    if (page == NULL) {
        return NULL;
    }
    if ((atomic_load(&page->state) & FRAME_LOADING) == 0 && atomic_load(&page->key) == key) {
        latch_shared(&page->latch);
        if (is_page_of(page->data, ref)) {
            pool_touch(page, false);
            return page;
        }
        latch_release(&page->latch);
    }
    pool_unpin(page);
    return NULL;
}

const uint8_t *
pages__rebuilt_map(const struct pages *pages, struct page_ref ref)
{
    for (size_t i = 0; i < pages->rebuilt.count; i++) {
        if (pages->rebuilt.list[i].ref.slot == ref.slot) {
            return pages->rebuilt.list[i].image;
        }
    }
    return NULL;
}

static enum status
read_from_disk(struct pages *pages, struct page_identity identity, struct page_ref ref,
               uint8_t *image, struct diag *diag)
{
    const uint8_t *rebuilt = pages__rebuilt_map(pages, ref);
    if (rebuilt != NULL) {
        memcpy(image, rebuilt, pages->page_size);
        return STATUS_OK;
    }
    int64_t begun_ns = clock_monotonic_ns(pages->env->clock);
    TRY(slots_read(pages->read_slots, ref.slot, image, diag));
    pages__count_read(pages, begun_ns);
    return page_verify(image, pages->page_size, identity, ref.sum, diag);
}

enum status
pages__read_map(struct pages *pages, struct page_identity identity, struct page_ref ref,
                uint8_t *image, struct diag *diag)
{
    struct page *page = find_frame(pages, ref);
    if (page == NULL) {
        return read_from_disk(pages, identity, ref, image, diag);
    }
    memcpy(image, page->data, pages->page_size);
    latch_release(&page->latch);
    pool_unpin(page);
    return STATUS_OK;
}

/* A frame for the map page if one can be had without writing. The caller may hold a frame
 * already, so it must not wait for others that do. */
static struct page *
make_frame(struct pages *pages, struct page_ref ref)
{
    unsigned dirty_count = 0;
    struct page *page = pool_take(&pages->pool, false, STEPS_MAX, NULL, 0, &dirty_count);
    if (page != NULL &&
        !pool_link(&pages->pool, page, pool_key(SPACE_MAPS, ref.slot), FRAME_LOADING, false)) {
        pool_give_back(&pages->pool, page); /* another brings it */
        return NULL;
    }
    return page;
}

/* The reference at position `i` of a map page. */
static enum status
read_entry(struct pages *pages, struct page_identity identity, struct page_ref ref, uint32_t i,
           struct page_ref *entry_out, struct diag *diag)
{
    struct page *page = find_frame(pages, ref);
    if (page != NULL) {
        *entry_out = map_page_get(page->data, i);
        latch_release(&page->latch);
        pool_unpin(page);
        return STATUS_OK;
    }
    page = make_frame(pages, ref);
    struct staging *staging = page == NULL ? pages__borrow_staging(pages) : NULL;
    uint8_t *image = page == NULL ? staging->data : page->data;
    enum status status = read_from_disk(pages, identity, ref, image, diag);
    if (status == STATUS_OK) {
        *entry_out = map_page_get(image, i);
    }
    if (page == NULL) {
        pages__return_staging(pages, staging);
    } else {
        pool_loaded(&pages->pool, page, status == STATUS_OK);
        pool_unpin(page);
    }
    return status;
}

static enum status
descend(struct pages *pages, const struct map_root *map, uint32_t no, struct page_ref *ref_out,
        struct diag *diag)
{
    uint32_t page_size = pages->page_size, fanout = map_fanout(page_size);
    struct page_ref ref = map->top;
    for (unsigned level = map_levels(page_size, map->page_count);
         level-- > 0 && ref.slot != SLOT_ZEROS;) {
        struct page_identity identity = {.kind = PAGE_KIND_MAP,
                                         .level = (uint8_t)level,
                                         .space = map->space,
                                         .number = map_page_above(page_size, no, level)};
        uint32_t below = level == 0 ? no : map_page_above(page_size, no, level - 1);
        TRY(read_entry(pages, identity, ref, below % fanout, &ref, diag));
    }
    *ref_out = ref;
    return STATUS_OK;
}

enum status
pages__find(struct pages *pages, uint32_t space, uint32_t no, struct page_ref *ref_out,
            struct diag *diag)
{
    struct map_root map, now;
    TRY(spaces_find(&pages->spaces, space, no, ref_out, &map, diag));
    while (ref_out->slot == SLOT_NONE) {
        struct diag met;
        diag_clear(&met);
        enum status status = descend(pages, &map, no, ref_out, &met);
        if (status == STATUS_OK) {
            break;
        }
        TRY(spaces_find(&pages->spaces, space, no, ref_out, &now, diag));
        if (ref_out->slot == SLOT_NONE && now.top.slot == map.top.slot &&
            now.top.birth == map.top.birth) {
            if (diag != NULL && diag->status == STATUS_OK) {
                *diag = met;
            }
            return status;
        }
        map = now; /* a checkpoint has ended, and the slots of the older map are others' now */
    }
    return STATUS_OK;
}

void
pages__map_written(struct pages *pages, uint32_t slot, const uint8_t *image)
{
    uint64_t key = pool_key(SPACE_MAPS, slot);
    struct page *page = pool_find_locked(&pages->pool, key);
    if (page == NULL) {
        return;
    }
    pool_wait_loaded(&pages->pool, page);
    if (atomic_load(&page->key) == key) {
        latch_exclusive(&page->latch);
        memcpy(page->data, image, pages->page_size);
        latch_release(&page->latch);
    }
    pool_unpin(page);
}
