/* free_space.c: see free_space.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/free_space.h"

#include <stdlib.h>

#define CLASSES 256u   /* a byte says how many of so many parts of the page are free */
#define CLASS_MIN 8u   /* crumbs are not worth a visit */
#define MAPS_TRIED 16u /* map pages looked at before the heap grows */

void
free_space_init(struct free_space *known)
{
    *known = (struct free_space){0};
    mutex_init(&known->mu, LOCK_RANK_LEAF);
}

void
free_space_deinit(struct free_space *known)
{
    mutex_deinit(&known->mu);
    free(known->most);
}

static uint32_t
notes_per_page(const struct heap *heap)
{
    return heap->page_size - PAGE_HEADER_BYTES;
}

/* ---- what is known of the map's pages ---- */

/* Map pages that nobody has looked at may hold anything. */
static void
grow(struct free_space *known, uint32_t count)
{
    if (count > known->capacity) {
        known->capacity = MAX(count, known->capacity * 2 + 8);
        known->most = realloc(known->most, known->capacity);
        ASSERT(known->most != NULL);
    }
    if (count > known->count) {
        memset(known->most + known->count, CLASSES - 1, count - known->count);
        known->count = count;
    }
}

/* Under the exclusive latch of the map page, as are all who change it. `least`: a note, which
 * may be below others on the page. */
static void
remember(struct free_space *known, uint32_t map, uint8_t class, bool least)
{
    mutex_lock(&known->mu);
    grow(known, map + 1);
    known->most[map] = least ? MAX(known->most[map], class) : class;
    mutex_unlock(&known->mu);
}

static uint32_t
first_with(struct free_space *known, uint32_t count, uint8_t class)
{
    mutex_lock(&known->mu);
    grow(known, count);
    uint32_t map = 0;
    while (map < count && known->most[map] < class) {
        map++;
    }
    mutex_unlock(&known->mu);
    return map;
}

/* ---- the map ---- */

enum status
free_space_reach(const struct heap *heap, struct page_no no, struct warm *warm,
                 struct diag *diag)
{
    struct page_no map = {no.v / notes_per_page(heap)};
    TRY(warm_reach(warm, heap->pages, heap->free_map, map, diag));
    return warm_keep(warm, heap->pages, heap->free_map, map, diag);
}

void
free_space_note(const struct heap *heap, struct page_no no, size_t room)
{
    uint32_t map = no.v / notes_per_page(heap);
    size_t class = MIN(room * CLASSES / heap->page_size, CLASSES - 1);
    struct page *page = NULL;
    if (map >= space_page_count(heap->pages, heap->free_map) ||
        page_pin(heap->pages, heap->free_map, (struct page_no){map}, PIN_IN_GATE, &page,
                 NULL) != STATUS_OK) {
        return; /* vacuum will see it */
    }
    uint8_t note = class < CLASS_MIN ? 0 : (uint8_t) class;
    page_latch_exclusive(page);
    uint8_t *at = page_data(page) + PAGE_HEADER_BYTES + no.v % notes_per_page(heap);
    if (*at != note) {
        page_dirty(page);
        *at = note;
        remember(heap->free_space, map, note, true);
    }
    page_unlatch(page);
    page_unpin(page);
}

/* The first note of at least `class`; `count`: there is none, and *most_out is the highest. */
static uint32_t
search(const uint8_t *notes, uint32_t count, uint8_t class, uint8_t *most_out)
{
    *most_out = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (notes[i] >= class) {
            return i;
        }
        *most_out = MAX(*most_out, notes[i]);
    }
    return count;
}

static struct page_no
take_from(const struct heap *heap, uint32_t map, struct page *page, uint8_t class)
{
    uint32_t count = notes_per_page(heap);
    struct page_no found = {PAGE_NO_NONE};
    uint8_t most;
    page_latch_exclusive(page);
    uint8_t *notes = page_data(page) + PAGE_HEADER_BYTES;
    uint32_t at = search(notes, count, class, &most);
    if (at < count) {
        page_dirty(page);
        notes[at] = 0;
        found.v = map * count + at;
    } else {
        remember(heap->free_space, map, most, false);
    }
    page_unlatch(page);
    return found;
}

enum status
free_space_find(const struct heap *heap, struct warm *warm, size_t need, struct page_no *no_out,
                struct diag *diag)
{
    uint32_t maps = space_page_count(heap->pages, heap->free_map);
    uint8_t class =
        (uint8_t)MAX(MIN(need * CLASSES / heap->page_size + 1, CLASSES - 1), CLASS_MIN);
    no_out->v = PAGE_NO_NONE;
    for (unsigned tries = 0; tries < MAPS_TRIED && no_out->v == PAGE_NO_NONE; tries++) {
        struct page *page = NULL;
        uint32_t map = first_with(heap->free_space, maps, class);
        if (map == maps) {
            break;
        }
        TRY(warm_pin(warm, heap->pages, heap->free_map, (struct page_no){map}, &page, diag));
        *no_out = take_from(heap, map, page, class);
        page_unpin(page);
    }
    return STATUS_OK;
}
