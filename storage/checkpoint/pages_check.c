/* pages_check.c: are maps, slots and pages what they should be? See storage/page/pages.h.
 *
 * It runs beside writers and evictions, but not beside a checkpoint. So the newest root and the
 * pinned ones stay as they are, and each of their slots can be held against the bitmaps. Places
 * since then come and go: they are counted again if something moved meanwhile. A page that is
 * being written while it is read looks damaged for an instant: it is read again, with its new
 * place.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "base/errors.h"
#include "base/log.h"
#include "base/thread.h"
#include "storage/checkpoint/checkpoint_internal.h"

#include <stdlib.h>
#include <string.h>

#define TRIES_MAX 10

/* ---- owners ---- */

struct census {
    struct pages *pages;
    uint8_t *seen; /* bit = slot that has an owner */
    uint32_t slot_count;
    uint64_t seen_count, listed_count; /* listed: needed by the newest root's spaces */
    bool good;
    struct diag *diag;
};

static void
refuse(struct census *census, uint32_t space, uint32_t slot, const char *what)
{
    census->good = false;
    STATUS_IGNORED(diag_fail(census->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                             "slot %u, which space %u needs, %s", slot, space, what));
}

static void
own(struct census *census, uint32_t space, uint32_t slot)
{
    if (slot >= census->slot_count || !slots_is_used(&census->pages->slots, slot)) {
        refuse(census, space, slot, "counts as free");
    } else if ((census->seen[slot / 8] >> (slot % 8) & 1) != 0) {
        refuse(census, space, slot, "has another owner, too");
    } else {
        census->seen[slot / 8] |= (uint8_t)(1u << (slot % 8));
        census->seen_count++;
    }
}

static bool
own_item(void *arg, const struct walk_item *item)
{
    struct census *census = arg;
    bool listed = !space_is_hidden(item->identity.space);
    if (census->good) {
        own(census, item->identity.space, item->ref.slot);
        census->listed_count += listed;
    }
    if (census->good && listed != owners_newest_has(&census->pages->owners, item->ref.slot)) {
        refuse(census, item->identity.space, item->ref.slot, "is not what the bitmap says");
    }
    return census->good && item->identity.kind == PAGE_KIND_MAP;
}

static uint64_t
count_bits(const struct buf *bits)
{
    uint64_t count = 0;
    for (size_t i = 0; i < bits->size; i++) {
        count += (uint64_t)__builtin_popcount(bits->data[i]);
    }
    return count;
}

static enum status
count_roots(struct census *census)
{
    struct pages *pages = census->pages;
    if (pages->record.sequence > 0) {
        TRY(walk__root(pages, &pages->record, false, own_item, census, census->diag));
    }
    if (census->good && census->listed_count != count_bits(&pages->owners.newest)) {
        census->good = false;
        STATUS_IGNORED(diag_fail(census->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                                 "the bitmap has slots that no space needs"));
    }
    for (unsigned i = 0; i < pages->owners.pin_count; i++) {
        const struct slot_list *dead = &pages->owners.pins[i].dead;
        for (size_t k = 0; k < dead->count && census->good; k++) {
            own(census, 0, dead->items[k].slot);
        }
    }
    return STATUS_OK;
}

static bool
own_placed(void *arg, const struct placed_page *page)
{
    struct census *census = arg;
    own(census, page->space, page->ref.slot);
    return census->good;
}

/* Each slot has one owner, and none is taken by nobody. */
static bool
count_placed(struct census *census)
{
    struct pages *pages = census->pages;
    uint64_t all = 0, free_count = 0;
    placed_each(&pages->spaces.placed, own_placed, census);
    spaces_each_temporary(&pages->spaces, own_placed, census);
    slots_counts(&pages->slots, &all, &free_count);
    uint64_t owned = census->seen_count + 1; /* slot 0 */
    if (census->good && all - free_count != owned) {
        census->good = false;
        STATUS_IGNORED(diag_fail(census->diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                                 "%llu slots are in use but only %llu have an owner",
                                 (unsigned long long)(all - free_count),
                                 (unsigned long long)owned));
    }
    return census->good;
}

/* What was seen of the roots goes into each try anew. An answer counts only if no page was
 * written meanwhile. */
static bool
check_placed(const struct census *roots, struct diag *diag)
{
    struct spaces *spaces = &roots->pages->spaces;
    for (unsigned tries = 0; tries < TRIES_MAX; tries++) {
        uint64_t ended = atomic_load(&spaces->ended_count);
        uint64_t all = slots_end(&roots->pages->slots);
        struct diag mine;
        struct census census = *roots;
        diag_clear(&mine);
        census.diag = &mine;
        census.seen = calloc(1, all / 8 + 1);
        ASSERT(census.seen != NULL);
        memcpy(census.seen, roots->seen, roots->slot_count / 8);
        census.slot_count = (uint32_t)all;
        bool good = count_placed(&census);
        free(census.seen);
        if (good) {
            return true;
        }
        if (atomic_load(&spaces->begun_count) == ended) {
            *diag = mine;
            return false;
        }
        thread_sleep_us(100);
    }
    return true; /* there was no quiet instant */
}

static bool
check_owners(struct pages *pages, struct diag *diag)
{
    uint64_t all = slots_end(&pages->slots);
    struct census census = {
        .pages = pages, .good = true, .diag = diag, .slot_count = (uint32_t)all};
    census.seen = calloc(1, all / 8 + 1);
    ASSERT(census.seen != NULL);
    bool good = count_roots(&census) == STATUS_OK && census.good;
    good = good && check_placed(&census, diag);
    free(census.seen);
    return good;
}

/* ---- pages ---- */

/* A page without a slot is right only while it is in memory. */
static bool
in_pool(struct pages *pages, struct page_identity identity)
{
    struct page *page =
        pool_find_locked(&pages->pool, pool_key(identity.space, identity.number));
    if (page != NULL) {
        pool_unpin(page);
    }
    return page != NULL;
}

static bool
check_page(struct pages *pages, uint32_t id, uint32_t no, uint8_t *image, struct diag *diag)
{
    struct walk_item item = {.identity = {.kind = PAGE_KIND_DATA, .space = id, .number = no}};
    struct diag mine;
    for (unsigned tries = 0; tries < TRIES_MAX; tries++) {
        diag_clear(&mine);
        enum status status = pages__find(pages, id, no, &item.ref, &mine);
        if (status == STATUS_OK) {
            status = walk__read(pages, &item, image, &mine);
        }
        if (status == STATUS_OK || no >= spaces_page_count(&pages->spaces, id) ||
            (status == STATUS_NOT_FOUND && in_pool(pages, item.identity))) {
            return true;
        }
        thread_sleep_us(1000);
    }
    STATUS_IGNORED(
        diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED, "%s", mine.message));
    return false;
}

static bool
check_blob_page(void *arg, const struct walk_item *item)
{
    struct census *census = arg;
    if (census->good && item->identity.kind == PAGE_KIND_BLOB) {
        struct staging *staging = pages__borrow_staging(census->pages);
        census->good =
            walk__read(census->pages, item, staging->data, census->diag) == STATUS_OK;
        pages__return_staging(census->pages, staging);
    }
    return census->good && space_is_hidden(item->identity.space) &&
           item->identity.kind == PAGE_KIND_MAP;
}

/* Map pages were read by check_owners(). */
static bool
check_deeply(struct pages *pages, struct diag *diag)
{
    size_t count = 0;
    struct space **list = spaces_list(&pages->spaces, &count);
    struct staging *staging = pages__borrow_staging(pages);
    bool good = true;
    for (size_t i = 0; i < count && good; i++) {
        uint32_t page_count = spaces_page_count(&pages->spaces, list[i]->id);
        for (uint32_t no = 0; no < page_count && good; no++) {
            good = check_page(pages, list[i]->id, no, staging->data, diag);
        }
    }
    pages__return_staging(pages, staging);
    free(list);
    struct census blobs = {.pages = pages, .good = good, .diag = diag};
    return good && (pages->record.sequence == 0 ||
                    (walk__root(pages, &pages->record, false, check_blob_page, &blobs, diag) ==
                         STATUS_OK &&
                     blobs.good));
}

bool
pages_check(struct pages *pages, bool deep, struct diag *diag)
{
    struct diag mine = {0};
    struct diag *to = diag == NULL ? &mine : diag;
    pages__begin_run(pages);
    bool good = pages__refuse_damaged(pages, to) == STATUS_OK;
    good = good && check_owners(pages, to);
    good = good && (!deep || check_deeply(pages, to));
    pages__end_run(pages);
    if (!good) {
        log_error(pages->env->log, "storage", "check of pages failed: %s", to->message);
    }
    return good;
}
