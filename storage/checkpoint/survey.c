/* survey.c: see storage/page/survey.h.
 *
 * Rebuilding a map page. The root's bitmap has the slots of all spaces. A walk that stops at a
 * bad map page leaves some of them unvisited, and the page in each says in its header which one
 * it is. So the references of the bad page can be collected again. A reference that stays
 * unknown becomes one of zeros, and the slot that nobody claims is freed by the next root.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/page/survey.h"
#include "base/codec.h"
#include "base/env.h"
#include "base/errors.h"
#include "base/log.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define PACE_PAGES 64u

struct surveying {
    struct pages *pages;
    struct survey *survey;
    uint8_t *image;
    bool rebuilds;        /* bad map pages; else what lies below them is left out */
    struct buf unvisited; /* then: bit = slot */
};

/* ---- the list ---- */

static int
by_place(const void *a, const void *b)
{
    const struct page_identity *x = a, *y = b; /* the first field of struct bad_page */
    if (x->space != y->space) {
        return x->space < y->space ? -1 : 1;
    }
    if (x->kind != y->kind) {
        return x->kind < y->kind ? -1 : 1;
    }
    return (x->number > y->number) - (x->number < y->number);
}

static int
by_space(const void *a, const void *b)
{
    const struct page_identity *x = a, *y = b;
    return (x->space > y->space) - (x->space < y->space);
}

static bool
lists(const struct survey *survey, struct page_identity key,
      int (*compare)(const void *, const void *))
{
    return survey->bad_count > 0 &&
           bsearch(&key, survey->bad, survey->bad_count, sizeof(*survey->bad), compare) != NULL;
}

bool
survey_lists_space(const struct survey *survey, struct space_id space)
{
    return lists(survey, (struct page_identity){.space = space.v}, by_space);
}

bool
survey_lists_page(const struct survey *survey, struct space_id space, struct page_no no)
{
    struct page_identity key = {.kind = PAGE_KIND_DATA, .space = space.v, .number = no.v};
    return lists(survey, key, by_place);
}

void
survey_deinit(struct survey *survey)
{
    free(survey->bad);
    survey->bad = NULL;
    survey->bad_count = survey->bad_capacity = 0;
}

static enum status
list_bad(struct survey *survey, const struct walk_item *item, struct diag *diag)
{
    if (survey->bad_count == SURVEY_BAD_MAX) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "more than %zu pages fail their check", SURVEY_BAD_MAX);
    }
    if (survey->bad_count == survey->bad_capacity) {
        survey->bad_capacity = MAX(survey->bad_capacity * 2, (size_t)16);
        survey->bad = realloc(survey->bad, survey->bad_capacity * sizeof(*survey->bad));
        ASSERT(survey->bad != NULL);
    }
    survey->bad[survey->bad_count++] = (struct bad_page){item->identity, item->ref};
    return STATUS_OK;
}

void
bad_page_describe(struct pages *pages, const struct bad_page *bad, char *text, size_t size)
{
    char what[64] = "the checkpoint's own records";
    if (!space_is_hidden(bad->identity.space) && pages->options.describe != NULL) {
        pages->options.describe(pages->options.arg, (struct space_id){bad->identity.space},
                                what, sizeof(what));
    }
    snprintf(text, size, "%s %u of space %u (%s): %s",
             bad->identity.kind == PAGE_KIND_MAP ? "map page" : "page", bad->identity.number,
             bad->identity.space, what, slots_describe(&pages->slots, bad->ref.slot).text);
}

/* ---- the walk ---- */

/* All its references are of zeros until adopt_page() knows better. */
static void
add_rebuilt_map(struct pages *pages, const struct walk_item *item)
{
    struct rebuilt_maps *rebuilt = &pages->rebuilt;
    const struct page_identity *identity = &item->identity;
    uint32_t fanout = map_fanout(pages->page_size);
    uint32_t below = identity->level == 0 ? item->page_count
                                          : map_level_count(pages->page_size, item->page_count,
                                                            identity->level - 1u);
    uint8_t *image = malloc(pages->page_size);
    rebuilt->list = realloc(rebuilt->list, (rebuilt->count + 1) * sizeof(*rebuilt->list));
    ASSERT(image != NULL && rebuilt->list != NULL);
    map_page_zeros(image, pages->page_size, MIN(fanout, below - identity->number * fanout),
                   (struct page_ref){.slot = SLOT_ZEROS, .birth = item->ref.birth});
    put_u32(image + PAGE_CHECKSUM_AT, item->ref.sum); /* how the pool recognises a map page */
    put_u64(image + PAGE_EPOCH_AT, item->ref.birth);
    rebuilt->list[rebuilt->count++] = (struct rebuilt_map){*identity, item->ref, image};
}

/* STATUS_NOT_FOUND: the walk cannot go on, because the directory of spaces is unreadable. */
static enum status
visit(struct surveying *s, struct root_walk *walk, const struct walk_item *item,
      struct diag *diag)
{
    struct diag met;
    diag_clear(&met);
    if (item->ref.slot / 8 < s->unvisited.size) {
        s->unvisited.data[item->ref.slot / 8] &= (uint8_t) ~(1u << (item->ref.slot % 8));
    }
    if (++s->survey->page_count % PACE_PAGES == 0) {
        TRY(s->survey->pace(s->survey->arg, s->survey->page_count, diag));
    }
    const uint8_t *rebuilt = pages__rebuilt_map(s->pages, item->ref);
    if (rebuilt != NULL) {
        TRY(list_bad(s->survey, item, diag));
        return root_walk_enter(walk, item, rebuilt, diag);
    }
    enum status status = walk__read(s->pages, item, s->image, &met);
    if (status == STATUS_OK) {
        return root_walk_enter(walk, item, s->image, diag);
    }
    if (status != STATUS_CORRUPT && status != STATUS_IO) {
        return diag_fail(diag, status, met.sqlstate, "%s", met.message);
    }
    if (s->rebuilds && item->identity.kind == PAGE_KIND_MAP) {
        add_rebuilt_map(s->pages, item);
    }
    TRY(list_bad(s->survey, item, diag));
    return walk_item_is_directory(item) ? STATUS_NOT_FOUND : STATUS_OK;
}

static enum status
walk_all(struct surveying *s, const struct root_record *record, struct diag *diag)
{
    struct root_walk walk;
    struct walk_item item;
    unsigned count = 0;
    enum status status = STATUS_OK;
    s->survey->bad_count = 0;
    root_walk_init(&walk, record);
    while (status == STATUS_OK &&
           (status = root_walk_next(&walk, &item, 1, &count, diag)) == STATUS_OK && count > 0) {
        status = visit(s, &walk, &item, diag);
    }
    root_walk_deinit(&walk);
    if (s->survey->bad_count > 1) {
        qsort(s->survey->bad, s->survey->bad_count, sizeof(*s->survey->bad), by_place);
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* ---- while the node serves ---- */

enum status
pages_survey_pin(struct pages *pages, uint64_t pin_id, struct survey *survey, struct diag *diag)
{
    struct root_record record;
    TRY(pins__record(pages, pin_id, &record, diag));
    struct surveying s = {.pages = pages, .survey = survey, .image = malloc(pages->page_size)};
    ASSERT(s.image != NULL);
    enum status status = walk_all(&s, &record, diag);
    free(s.image);
    return status;
}

/* The old maps may be unreadable, so they are not merged but forgotten. No bitmap has their
 * slots, so the next start finds them free. */
static void
forget_byte_strings(struct pages *pages)
{
    struct hidden *strings[] = {&pages->directory, &pages->meta, &pages->bitmap};
    pages__begin_run(pages);
    for (size_t i = 0; i < ARRAY_SIZE(strings); i++) {
        strings[i]->root = (struct map_root){.space = strings[i]->root.space};
    }
    atomic_store(&pages->spaces.changed, true);
    pages__end_run(pages);
}

bool
pages_rewrite_from_memory(struct pages *pages, const struct bad_page *bad)
{
    if (space_is_hidden(bad->identity.space)) {
        forget_byte_strings(pages);
        return true;
    }
    struct page *page = NULL;
    gate_enter(pages);
    bool found =
        bad->identity.kind == PAGE_KIND_DATA &&
        page_pin(pages, (struct space_id){bad->identity.space},
                 (struct page_no){bad->identity.number}, PIN_IN_GATE, &page, NULL) == STATUS_OK;
    if (found) {
        page_latch_exclusive(page);
        page_dirty(page);
        page_unlatch(page);
        page_unpin(page);
    }
    gate_leave(pages);
    return found;
}

bool
pages_newest_root_has(struct pages *pages, const struct bad_page *bad)
{
    pages__begin_run(pages);
    bool has = owners_newest_has(&pages->owners, bad->ref.slot);
    pages__end_run(pages);
    return has;
}

/* ---- for a repair ---- */

/* Enters the page in `slot` into the rebuilt map page above it, if there is one. */
static void
adopt_page(struct surveying *s, uint32_t slot)
{
    struct pages *pages = s->pages;
    const uint8_t *image = s->image;
    if (slots_read(&pages->slots, slot, s->image, NULL) != STATUS_OK) {
        return;
    }
    struct page_identity own = {.kind = (enum page_kind)image[PAGE_KIND_AT],
                                .level = image[PAGE_LEVEL_AT],
                                .space = get_u32(image + PAGE_SPACE_AT),
                                .number = get_u32(image + PAGE_NUMBER_AT)};
    struct page_ref ref = {.slot = slot,
                           .sum = get_u32(image + PAGE_CHECKSUM_AT),
                           .birth = (uint32_t)get_u64(image + PAGE_EPOCH_AT)};
    if (page_verify(image, pages->page_size, own, ref.sum, NULL) != STATUS_OK) {
        return;
    }
    uint32_t fanout = map_fanout(pages->page_size);
    unsigned level = own.kind == PAGE_KIND_MAP ? own.level + 1u : 0;
    for (size_t i = 0; i < pages->rebuilt.count; i++) {
        const struct rebuilt_map *map = &pages->rebuilt.list[i];
        if (map->identity.space == own.space && map->identity.level == level &&
            map->identity.number == own.number / fanout &&
            map_page_get(map->image, own.number % fanout).slot == SLOT_ZEROS) {
            map_page_put(map->image, own.number % fanout, ref);
        }
    }
}

static bool
has_bit(const struct buf *bits, size_t slot)
{
    return (bits->data[slot / 8] >> (slot % 8) & 1) != 0;
}

/* A rebuilt map page may lead to another bad one: the walk is repeated until none is new. */
enum status
pages_survey_newest(struct pages *pages, struct survey *survey, struct diag *diag)
{
    struct surveying s = {
        .pages = pages, .survey = survey, .image = malloc(pages->page_size), .rebuilds = true};
    ASSERT(s.image != NULL);
    enum status status = STATUS_OK;
    for (bool again = pages->record.sequence > 0; again;) {
        size_t known = pages->rebuilt.count;
        buf_clear(&s.unvisited);
        buf_append(&s.unvisited, pages->owners.newest.data, pages->owners.newest.size);
        status = walk_all(&s, &pages->record, diag);
        again = status == STATUS_OK && pages->rebuilt.count > known;
        for (size_t slot = 0; again && slot < s.unvisited.size * 8; slot++) {
            if (has_bit(&s.unvisited, slot)) {
                adopt_page(&s, (uint32_t)slot);
            }
        }
    }
    free(s.image);
    pages->rebuilt.unclaimed = s.unvisited;
    return status;
}

enum status
pages_release_unreadable_pins(struct pages *pages, struct diag *diag)
{
    uint64_t oldest_birth = UINT64_MAX;
    for (size_t i = 0; i < pages->rebuilt.count; i++) {
        oldest_birth = MIN(oldest_birth, pages->rebuilt.list[i].ref.birth);
    }
    for (unsigned i = pages->owners.pin_count; i-- > 0;) {
        struct pin_info pin = pages->owners.pins[i].info;
        if (pin.epoch >= oldest_birth) {
            log_warning(pages->env->log, "storage",
                        "the pinned checkpoint \"%s\" has a bad map page and is released",
                        pin.name);
            TRY(pages_unpin(pages, pin.id, diag));
        }
    }
    return STATUS_OK;
}

void
survey__retire_unclaimed(struct pages *pages)
{
    const struct buf *unclaimed = &pages->rebuilt.unclaimed;
    for (size_t slot = 0; slot < unclaimed->size * 8; slot++) {
        if (has_bit(unclaimed, slot)) {
            owners_retire(&pages->owners, (struct page_ref){.slot = (uint32_t)slot}, true);
        }
    }
}

void
survey__forget(struct pages *pages)
{
    struct rebuilt_maps *rebuilt = &pages->rebuilt;
    buf_deinit(&rebuilt->unclaimed);
    if (rebuilt->count == 0) {
        return; /* no write: other threads read the count */
    }
    for (size_t i = 0; i < rebuilt->count; i++) {
        free(rebuilt->list[i].image);
    }
    free(rebuilt->list);
    *rebuilt = (struct rebuilt_maps){0};
}
