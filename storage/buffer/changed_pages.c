/* changed_pages.c: see changed_pages.h. A change is first in a frame, then in the table of
 * places since the newest root, then in the maps. They are asked in this order, so that a page
 * on its way from one to the next is not missed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/buffer/changed_pages.h"
#include "storage/buffer/map_cache.h"

#include <stdlib.h>

uint64_t
pages_epoch(const struct pages *pages)
{
    return atomic_load(&pages->epoch);
}

void
changed_pages_init(struct changed_pages *changed, struct pages *pages, struct space_id space,
                   uint64_t since)
{
    *changed = (struct changed_pages){.pages = pages,
                                      .space = space,
                                      .since = since,
                                      .page_count = space_page_count(pages, space),
                                      .image = malloc(pages->page_size)};
    ASSERT(changed->image != NULL);
}

void
changed_pages_deinit(struct changed_pages *changed)
{
    free(changed->image);
}

/* 0: the frame has nothing that is not on disk, or there is none. */
static uint64_t
epoch_in_memory(struct pages *pages, struct space_id space, uint32_t no)
{
    struct page *page = pool_find(&pages->pool, pool_key(space.v, no));
    if (page == NULL) {
        return 0;
    }
    bool changed = (atomic_load(&page->state) & (FRAME_DIRTY | FRAME_BUSY)) != 0;
    uint64_t epoch = changed ? atomic_load(&page->dirty_epoch) : 0;
    pool_unpin(page);
    return epoch;
}

/* Goes down the map towards page `no` until a reference tells enough of all below it. */
static enum status
descend(struct changed_pages *changed, const struct map_root *map, uint32_t no,
        struct diag *diag)
{
    uint32_t page_size = changed->pages->page_size, fanout = map_fanout(page_size);
    struct page_ref ref = map->top;
    unsigned level = map_levels(page_size, map->page_count);
    uint64_t span = 1;
    for (unsigned i = 0; i < level; i++) {
        span *= fanout;
    }
    changed->map = *map;
    changed->birth = ref.birth;
    while (level > 0 && ref.birth >= changed->since && ref.slot != SLOT_ZEROS) {
        level--;
        struct page_identity identity = {.kind = PAGE_KIND_MAP,
                                         .level = (uint8_t)level,
                                         .space = map->space,
                                         .number = map_page_above(page_size, no, level)};
        changed->to = 0; /* unless it can be read */
        TRY(pages__read_map(changed->pages, identity, ref, changed->image, diag));
        changed->birth = 0;
        if (level > 0) {
            uint32_t below = map_page_above(page_size, no, level - 1);
            ref = map_page_get(changed->image, below % fanout);
            changed->birth = ref.birth;
            span /= fanout;
        }
    }
    changed->from = (uint32_t)(no / span * span);
    changed->to = (uint32_t)MIN(changed->from + span, (uint64_t)map->page_count);
    return STATUS_OK;
}

static bool
is_known(const struct changed_pages *changed, const struct map_root *map, uint32_t no)
{
    return no >= changed->from && no < changed->to && changed->map.top.slot == map->top.slot &&
           changed->map.top.birth == map->top.birth;
}

/* The epoch that places or maps name; 0: the page has come or gone this instant. */
static enum status
epoch_on_disk(struct changed_pages *changed, uint32_t no, uint64_t *epoch_out,
              struct diag *diag)
{
    struct page_ref ref;
    struct map_root map, before = {0};
    *epoch_out = 0;
    for (;;) {
        enum status status =
            spaces_find(&changed->pages->spaces, changed->space.v, no, &ref, &map, NULL);
        if (status != STATUS_OK || ref.slot != SLOT_NONE) {
            *epoch_out = ref.birth;
            return STATUS_OK;
        }
        if (!is_known(changed, &map, no)) {
            struct diag met;
            diag_clear(&met);
            status = descend(changed, &map, no, &met);
            if (status != STATUS_OK && before.top.slot == map.top.slot &&
                before.top.birth == map.top.birth) {
                return pages__note_read(
                    changed->pages, diag_fail(diag, status, met.sqlstate, "%s", met.message),
                    diag);
            }
            before = map;
            if (status != STATUS_OK) { /* of an older root: its slots may be others' now */
                continue;
            }
        }
        *epoch_out = changed->birth != 0
                         ? changed->birth
                         : map_page_get(changed->image, no - changed->from).birth;
        return STATUS_OK;
    }
}

enum status
changed_pages_next(struct changed_pages *changed, struct page_no *no_out, uint64_t *epoch_out,
                   struct diag *diag)
{
    no_out->v = PAGE_NO_NONE;
    while (changed->next < changed->page_count) {
        uint32_t no = changed->next++;
        uint64_t epoch = epoch_in_memory(changed->pages, changed->space, no);
        if (epoch == 0) {
            TRY(epoch_on_disk(changed, no, &epoch, diag));
        }
        if (epoch == 0 || epoch >= changed->since) {
            no_out->v = no;
            *epoch_out = epoch == 0 ? changed->since : epoch;
            return STATUS_OK;
        }
    }
    return STATUS_OK;
}
