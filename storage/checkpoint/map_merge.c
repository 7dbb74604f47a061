/* map_merge.c: the map of a space, as the next root has it.
 *
 * Level by level from the leaves up. The changes of one level are the map pages of the level
 * below that were written anew; those of the leaves are the pages themselves:
 *
 *   level 1            [ 0 1 2 3 . . ]      changes: leaf 1, leaf 3 -> this page is written
 *   level 0        [leaf 0][leaf 1][leaf 2][leaf 3]
 *   pages                    ^^ ^              ^    changes: three pages -> leaves 1 and 3
 *
 * A space that became shorter loses references at the end of each level: the map pages that had
 * them are read, so that each slot is told of, and those that are left over go in the same way
 * one level further up. A space that is gone is a map that loses all.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>
#include <string.h>

struct change_list {
    struct map_change *items;
    size_t count, capacity;
};

struct merge {
    struct pages *pages;
    struct map_root old;
    unsigned old_levels, levels;
    uint32_t page_count, fanout, *extent;
    uint32_t zeros_count; /* pages without a slot, as far as the leaves are merged */
    bool listed;          /* its slots are in the bitmap */
    struct old_page {     /* read last of each level */
        bool known;
        uint32_t number;
        uint8_t *image;
    } old_pages[MAP_LEVELS_MAX];
    uint8_t *image;            /* the map page that is being made */
    struct page_ref moved_top; /* the new top, where that is a page of the old map */
};

static struct page_identity
identity_of(const struct merge *merge, unsigned level, uint32_t number)
{
    return (struct page_identity){.kind = PAGE_KIND_MAP,
                                  .level = (uint8_t)level,
                                  .space = merge->old.space,
                                  .number = number};
}

/* Map pages of the old and of the new map at `level`; pages themselves at level -1. */
static uint32_t
count_of(const struct merge *merge, uint32_t page_count, int level)
{
    return level < 0 ? page_count
                     : map_level_count(merge->pages->page_size, page_count, (unsigned)level);
}

/* References in map page `number` of `level`, in a map of `page_count` pages. */
static uint32_t
entries_of(const struct merge *merge, uint32_t page_count, unsigned level, uint32_t number)
{
    return MIN(count_of(merge, page_count, (int)level - 1) - number * merge->fanout,
               merge->fanout);
}

/* ---- the old map ---- */

static enum status
read_old(struct merge *merge, unsigned level, uint32_t number, struct page_ref ref,
         struct diag *diag)
{
    struct pages *pages = merge->pages;
    struct old_page *page = &merge->old_pages[level];
    if (page->known && page->number == number) {
        return STATUS_OK;
    }
    if (page->image == NULL) {
        page->image = malloc(pages->page_size);
        ASSERT(page->image != NULL);
    }
    page->known = false;
    if (ref.slot == SLOT_ZEROS) {
        map_page_zeros(page->image, pages->page_size,
                       entries_of(merge, merge->old.page_count, level, number), ref);
    } else {
        struct page_identity identity = identity_of(merge, level, number);
        TRY(pages__note_read(pages, pages__read_map(pages, identity, ref, page->image, diag),
                             diag));
    }
    page->known = true;
    page->number = number;
    return STATUS_OK;
}

/* What the old map had at `level`, page `number`, into merge->image. Above its top it had
 * nothing: but the first page there has the old top below it. */
static enum status
begin_page(struct merge *merge, unsigned level, uint32_t number, struct diag *diag)
{
    uint32_t page_size = merge->pages->page_size;
    memset(merge->image, 0, page_size);
    if (number >= count_of(merge, merge->old.page_count, (int)level)) {
        if (number == 0 && level == merge->old_levels && level > 0) {
            map_page_put(merge->image, 0, merge->old.top);
        }
        return STATUS_OK;
    }
    struct page_ref ref = merge->old.top;
    for (unsigned at = merge->old_levels; at-- > level;) {
        uint32_t above = number;
        for (unsigned i = level; i < at; i++) {
            above /= merge->fanout;
        }
        TRY(read_old(merge, at, above, ref, diag));
        if (at > level) {
            uint32_t below = number;
            for (unsigned i = level; i + 1 < at; i++) {
                below /= merge->fanout;
            }
            ref = map_page_get(merge->old_pages[at].image, below % merge->fanout);
        }
    }
    memcpy(merge->image, merge->old_pages[level].image, page_size);
    return STATUS_OK;
}

/* ---- the new one ---- */

static void
add_change(struct change_list *list, struct map_change change)
{
    if (list->count == list->capacity) {
        list->capacity = MAX(list->capacity * 2, 16);
        list->items = realloc(list->items, list->capacity * sizeof(*list->items));
        ASSERT(list->items != NULL);
    }
    list->items[list->count++] = change;
}

/* What was at position `i` goes. */
static void
clear_entry(struct merge *merge, unsigned level, uint32_t i)
{
    struct page_ref before = map_page_get(merge->image, i);
    merge->zeros_count -= level == 0 && before.slot == SLOT_ZEROS;
    owners_retire(&merge->pages->owners, before, merge->listed);
    map_page_put(merge->image, i, (struct page_ref){0});
}

/* References from position `from` on go. */
static void
cut_page(struct merge *merge, unsigned level, uint32_t from)
{
    for (uint32_t i = from; i < merge->fanout; i++) {
        clear_entry(merge, level, i);
    }
}

static void
change_entry(struct merge *merge, unsigned level, const struct map_change *change)
{
    uint32_t i = change->no % merge->fanout;
    clear_entry(merge, level, i);
    merge->zeros_count += level == 0 && change->ref.slot == SLOT_ZEROS;
    owners_adopt(&merge->pages->owners, change->ref, merge->listed);
    map_page_put(merge->image, i, change->ref);
}

static enum status
write_page(struct merge *merge, unsigned level, uint32_t number, struct change_list *written,
           struct diag *diag)
{
    struct pages *pages = merge->pages;
    uint64_t epoch = placed_epoch(&pages->spaces.placed) - 1; /* the cut's */
    struct page_ref ref = {.birth = (uint32_t)epoch};
    if (map_page_is_zeros(merge->image, entries_of(merge, merge->page_count, level, number))) {
        ref.slot = SLOT_ZEROS;
        add_change(written, (struct map_change){.no = number, .ref = ref});
        return STATUS_OK;
    }
    TRY(owners_take(&pages->owners, merge->extent, &ref.slot, diag));
    ref.sum = page_stamp(merge->image, pages->page_size, atomic_load(&pages->format),
                         identity_of(merge, level, number), epoch);
    struct iovec part = {.iov_base = merge->image, .iov_len = pages->page_size};
    TRY(pages__note(pages, pages__write_slots(pages, ref.slot, &part, 1, diag), diag));
    pages__map_written(pages, ref.slot, merge->image);
    add_change(written, (struct map_change){.no = number, .ref = ref});
    return STATUS_OK;
}

/* All map pages of `level` that are above a change, or lose something. */
static enum status
merge_level(struct merge *merge, unsigned level, const struct map_change *changes, size_t count,
            struct change_list *written, struct diag *diag)
{
    uint32_t below = count_of(merge, merge->page_count, (int)level - 1);
    uint32_t old_below = count_of(merge, merge->old.page_count, (int)level - 1);
    uint32_t here = count_of(merge, merge->page_count, (int)level);
    uint32_t old_here = count_of(merge, merge->old.page_count, (int)level);
    uint32_t losing = below < old_below ? below / merge->fanout : old_here;
    for (size_t k = 0; k < count || losing < old_here;) {
        uint32_t changed = k < count ? changes[k].no / merge->fanout : UINT32_MAX;
        uint32_t number = losing < old_here ? MIN(losing, changed) : changed;
        TRY(begin_page(merge, level, number, diag));
        if (number == losing && losing < old_here) {
            cut_page(merge, level, MAX(below, number * merge->fanout) - number * merge->fanout);
            losing++;
        }
        for (; k < count && changes[k].no / merge->fanout == number; k++) {
            change_entry(merge, level, &changes[k]);
        }
        if (number < here) {
            TRY(write_page(merge, level, number, written, diag));
        } else if (number == 0 && level == merge->levels) { /* one level too many */
            merge->moved_top = map_page_get(merge->image, 0);
        }
    }
    return STATUS_OK;
}

static void
settle_top(struct merge *merge, const struct change_list *written, struct map_root *new_out)
{
    struct owners *owners = &merge->pages->owners;
    *new_out = (struct map_root){.space = merge->old.space,
                                 .page_count = merge->page_count,
                                 .zeros_count = merge->zeros_count,
                                 .top = merge->old.top};
    if (merge->levels < merge->old_levels) {
        owners_retire(owners, merge->old.top, merge->listed);
        new_out->top = merge->moved_top;
    } else if (written->count > 0) { /* the top alone */
        ASSERT(written->count == 1 && written->items[0].no == 0);
        if (merge->levels == merge->old_levels) { /* else a page above it has told of it */
            owners_retire(owners, merge->old.top, merge->listed);
        }
        owners_adopt(owners, written->items[0].ref, merge->listed);
        new_out->top = written->items[0].ref;
    }
}

static enum status
merge_levels(struct merge *merge, const struct map_change *changes, size_t count,
             struct map_root *new_out, struct diag *diag)
{
    struct change_list below = {0};
    enum status status = STATUS_OK;
    unsigned levels = MAX(merge->old_levels, merge->levels);
    for (unsigned level = 0; level < levels && status == STATUS_OK; level++) {
        struct change_list written = {0};
        status = merge_level(merge, level, level == 0 ? changes : below.items,
                             level == 0 ? count : below.count, &written, diag);
        free(below.items);
        below = written;
    }
    if (status == STATUS_OK) {
        settle_top(merge, &below, new_out);
    }
    free(below.items);
    return status;
}

enum status
map__merge(struct pages *pages, const struct map_root *old, uint32_t page_count,
           const struct map_change *changes, size_t change_count, uint32_t *extent,
           struct map_root *new_out, struct diag *diag)
{
    *new_out = *old;
    if (change_count == 0 && page_count == old->page_count) {
        return STATUS_OK;
    }
    struct staging *staging = pages__borrow_staging(pages);
    struct merge merge = {.pages = pages,
                          .old = *old,
                          .old_levels = map_levels(pages->page_size, old->page_count),
                          .levels = map_levels(pages->page_size, page_count),
                          .page_count = page_count,
                          .zeros_count = old->zeros_count,
                          .fanout = map_fanout(pages->page_size),
                          .extent = extent,
                          .listed = !space_is_hidden(old->space),
                          .image = staging->data};
    enum status status = merge_levels(&merge, changes, change_count, new_out, diag);
    for (unsigned level = 0; level < MAP_LEVELS_MAX; level++) {
        free(merge.old_pages[level].image);
    }
    pages__return_staging(pages, staging);
    return status;
}
